"""Whole screens of ordinary manifests.

`UPDATE_GOLDEN=1 pytest tests/report/findings/test_text_screens.py` writes them again.
"""

import datetime
import os
import re
from functools import cache
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.engine.exit_codes import fails_run
from archlint.engine.reporting.causes import distinct_findings
from archlint.manifest.field_paths import parse_route, resolve
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.report import TEXT_FORMATS, RenderOptions, render
from archlint.testing import lint
from tests.support.questions import first_questions

SCREENS = Path(__file__).parent / "screens"
NAMES = ("chat", "invoices", "parcels", "recipes", "tickets")
TODAY = datetime.date(2026, 11, 15)
HEAD = "archlint: 1\nsystem: {name: shop}\n"


@cache
def report_of(name, profile="standard"):
    return lint((SCREENS / f"{name}.archlint.yaml").read_text(), today=TODAY, profile=profile, name="archlint.yaml")


def screen(report, **options):
    return render(report, "text", RenderOptions(**options))


def lacking(text, **options):
    return {entry.owner: entry.fields for entry in lint(HEAD + text, **options).missing_fields}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", NAMES)
def test_the_screen_is_what_its_file_holds(name, monkeypatch, capsys):
    monkeypatch.chdir(SCREENS)
    main(["check", f"{name}.archlint.yaml", "--isolated", "--today", TODAY.isoformat()])
    shown = capsys.readouterr().out
    if os.environ.get("UPDATE_GOLDEN"):
        Path(f"{name}.txt").write_bytes(shown.encode())
    assert shown == Path(f"{name}.txt").read_bytes().decode()


@pytest.mark.tier("ci")
@pytest.mark.parametrize("columns", [60, 80, 120])
@pytest.mark.parametrize("name", NAMES)
def test_each_finding_has_its_name_and_its_marked_line(name, columns):
    report = report_of(name)
    source = report.sources["archlint.yaml"].splitlines()
    text = screen(report, columns=columns)
    blocks = [block.splitlines() for block in text.split("\n\n") if block.startswith("archlint.yaml:")]
    assert blocks
    for header, *lines in blocks:
        number, column = map(int, re.fullmatch(r"\S+?:(\d+):(\d+): \w+ \S+ [a-z0-9-]+", header).groups())
        at = next(at for at, line in enumerate(lines) if line.startswith(f"  {number} | "))
        mark = re.search(r"\^+", lines[at + 1])
        assert source[number - 1][column - 1 :].startswith(lines[at][mark.start() : mark.end()])
        assert max(map(len, lines)) <= columns
    assert re.search(r"(Passed|Failed)[.:]", text.splitlines()[-1])


@pytest.mark.parametrize("profile", ["standard", "strict"])
@pytest.mark.parametrize("format", TEXT_FORMATS)
def test_all_text_formats_end_with_the_verdict(format, profile):
    text = render(report_of("tickets", profile), format, RenderOptions(show_unknown=True))
    verdict = r"Failed: \d errors?, \d warnings, \d info\." if format == "text" else r"Failed\."
    assert re.fullmatch(verdict, text.splitlines()[-1])
    assert "pairs" not in text
    assert is_report(text, format)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("configuration", "outcome"), [("", "Passed: 4 warnings"), ('fail-on = "warning"', "Failed: 4 warnings")]
)
def test_the_page_for_reviews_has_the_verdict_of_the_screen(configuration, outcome, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    Path("archlint.toml").write_text(configuration)
    Path("archlint.yaml").write_bytes((SCREENS / "parcels.archlint.yaml").read_bytes())
    main(["check"])
    verdict = capsys.readouterr().out.splitlines()[-1]
    assert outcome in verdict
    assert main(["report"]) == 0
    assert verdict in re.sub("</?code>", "`", capsys.readouterr().out)


def test_a_source_and_an_assumption_have_their_own_lines_without_ids():
    report = report_of("invoices")
    finding = next(finding for finding in report.findings if finding.code == "PRM074")
    assert finding.source.limit == "sqs/visibility_timeout"
    assert f"  Source: {finding.source.title} ({finding.source.year}).\n" in screen(report, columns=200)
    assert f"  Assumes: {'; '.join(finding.assumptions)}.\n" in screen(report, columns=200)
    assert "sqs/visibility_timeout" not in screen(report) + render(report, "markdown", RenderOptions())
    assert "sqs/visibility_timeout" in render(report, "json", RenderOptions())


def test_the_marked_line_shows_no_secret():
    service = '{replicas: 1, description: "postgres://app:hunter2secret@db/app"}  # password: opensesame1'
    text = screen(lint(f"{HEAD}flows: {{buy: {{entry: web, slo: 99.9%}}}}\nservices:\n  web: {service}\n"), columns=200)
    assert "web: {replicas: 1," in text
    assert "hunter2secret" not in text
    assert "opensesame1" not in text


@pytest.mark.parametrize(
    ("text", "is_plain"),
    [("", False), ("externals: {bank: {}}", False), ("services: {web: {}}", True), ("jobs: {night: {}}", True)],
)
def test_a_pass_without_a_workload_is_not_plain(text, is_plain):
    last_line = screen(lint(HEAD + text, select=("LAW120",))).splitlines()[-1]
    assert last_line.startswith("Passed: no findings")
    assert last_line.endswith("1 component." if is_plain else "No service or job was found to check.")


@pytest.mark.parametrize("name", NAMES)
def test_no_field_that_is_called_missing_is_stated(name):
    report = report_of(name)
    system = next(iter(report.scope.unevaluated.values()))[0].system
    data = system.document.data
    assert report.missing_fields
    for entry in report.missing_fields:
        owner = system.components.get(entry.owner) or system.flows.get(entry.owner.removeprefix("flow "))
        stated = data if owner is None else value_at(data, owner.path)
        for field in (field for field in entry.fields if "*" not in field):
            assert value_at(stated, resolve(parse_route(field), stated, absent=True)) is ABSENT, (entry.owner, field)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", NAMES)
def test_strict_shows_each_component_once_and_machine_formats_keep_each_warning(name):
    report = report_of(name, "strict")
    unproven = [finding for finding in report.findings if finding.unproven]
    for format in ("text", "concise"):
        text = render(report, format, RenderOptions())
        named = re.findall(r"not-shown-safe\]?\s+Can't verify that (\w+ )?'(\S+)'", text)
        owners = [kind + name for kind, name in named]
        assert len(owners) == len(set(owners)) < len(unproven)
        assert {entry.owner for finding in unproven for entry in finding.missing_fields} <= set(owners)
    assert render(report, "json", RenderOptions()).count('"unproven": true') == len(unproven)


@pytest.mark.parametrize(
    ("text", "code", "expected"),
    [
        (
            "services: {web: {publishes: [{to: log/views, rate: 9/s}]}}\n"
            "brokers: {log: {technology: kafka, topics: {views: {partitions: 3}}}}",
            "LIM195",
            {"web": ("publishes[log/views].size",)},
        ),
        (
            "services: {a: {replicas: 2, calls: [{to: db, pool: {size: 5}}]}, b: {replicas: 2, calls: [db]}}\n"
            "datastores: {db: {technology: postgresql, connections: {max: 100}}}",
            "LAW022",
            {"b": ("calls[db].pool.size",)},
        ),
        (
            "services: {api: {calls: [{to: bank, timeout: 5s, retries: 3}]}}\nexternals: {bank: {}}",
            "PRM082",
            {"system shop": ("clients.*.calls[api].timeout",)},
        ),
        (
            "services: {web: {calls: [api]}, api: {calls: [{to: bank, timeout: 5s, retries: 3}]}}\n"
            "externals: {bank: {}}",
            "PRM082",
            {"web": ("calls[api].timeout",)},
        ),
    ],
)
def test_a_missing_field_is_named_at_the_component_that_has_to_state_it(text, code, expected):
    assert lacking(text, select=(code,)) == expected


@cache
def crowded_report():
    """Return a report with more errors than fit on a screen, and with warnings, information and questions."""
    text = (SCREENS / "tickets.archlint.yaml").read_text()
    consumers = (
        f"  worker-{number}: {{consumes: [{{from: jobs/work, lease: 1s, processing: {{p99: {number}m}}}}]}}\n"
        for number in range(1, 21)
    )
    text = text.replace("\nservices:\n", "\nservices:\n" + "".join(consumers))
    return lint(text + "brokers: {jobs: {technology: sqs, topics: {work: {}}}}\n", today=TODAY, name="archlint.yaml")


@pytest.mark.tier("ci")
@pytest.mark.parametrize("fail_on", ["error", "warning", "info"])
@pytest.mark.parametrize("name", [*NAMES, "crowded"])
def test_what_fails_the_run_is_not_left_out_for_a_question_or_information(name, fail_on):
    report = crowded_report() if name == "crowded" else report_of(name)
    failing = [finding for finding in distinct_findings(report.findings) if fails_run(finding, fail_on)]
    for columns in (60, 100):
        text = screen(report, fail_on=fail_on, columns=columns)
        assert all(f": {finding.severity.label} {finding.selector}" in text for finding in failing)
        if name == "crowded":
            assert first_questions(report)
            assert "Missing information" not in text


@pytest.mark.parametrize("name", NAMES)
def test_the_end_has_three_lines_at_most(name):
    *not_checked, verdict = screen(report_of(name)).rpartition("\n\n")[2].splitlines()
    assert len(not_checked) <= 2
    assert not_checked[0].startswith("Not checked: ")
    assert re.search(r"(Passed|Failed)[.:]", verdict)


def test_an_error_stands_above_the_note_on_an_unknown_technology():
    call = "{to: bank, retries: 2, idempotency: none}"
    text = screen(
        lint(f"{HEAD}services: {{web: {{technology: home-made, calls: [{call}]}}}}\nexternals: {{bank: {{}}}}")
    )
    assert text.index("error PRM070") < text.index("info MAN015")
