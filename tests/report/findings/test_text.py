"""The default text: the worst findings whole, and one line for each other. Nothing is cut, and no warning is hidden."""

import datetime
import re
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.cli.main import main
from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.engine.findings.answer_line import AnswerLine
from archlint.engine.findings.needed_ignores import IgnoreChoice, NeededIgnore
from archlint.engine.findings.results import Fault, Question, Since, UnknownLimits
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import ERROR, INFO, WARNING
from archlint.report import TEXT_FORMATS, RenderOptions, render

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
SYSTEMS = [*sorted(FIXTURES.glob("systems/*.archlint.yaml")), *sorted(FIXTURES.glob("imports/**/*.draft.yaml"))]
RISKY = sorted(FIXTURES.glob("checks/*/risky.yaml"))
ANSWER = re.compile(r"    [a-z]\S+: ")
HEADLINE = re.compile(r"^ *(.+):(\d+):(\d+): (?:error|warning|info) ([A-Z]{3}\d{3})", re.MULTILINE)
OTHER_PLACES = re.compile(r"Also at (.*?\))\.")
LONG = "parcel-tracking-production-notification-dispatcher-for-the-customer-portal"


def text(report, **options):
    return render(report, "text", RenderOptions(**options)).splitlines()


def flat(lines):
    return " ".join(" ".join(lines).split())


def codes(lines):
    return [code for *_, code in HEADLINE.findall("\n".join(lines))]


def judged(file):
    return run(Request(today=datetime.date(2026, 11, 15), paths=(str(file),)))


def is_whole(finding, block):
    fixes = [alternative.full_text for alternative in finding.alternatives]
    parts = (finding.message, *fixes, finding.hint, finding.how_to_accept)
    return all(flat([part]).lower() in flat([block]).lower() for part in parts)


def assert_nothing_is_cut(report):
    findings = distinct_findings(report.findings)
    for columns in (60, 100, 200):
        options = RenderOptions(columns=columns)
        lines = text(report, columns=columns)
        assert is_report("\n".join(lines), "text")
        prose = [line for line in lines if not HEADLINE.match(line) and not ANSWER.match(line)]
        assert all(len(line) <= columns or " " not in line.strip() for line in prose)
        for block in "\n".join(lines).split("\n\n"):
            if found := HEADLINE.match(block):
                place = (found[1], int(found[2]), int(found[3]), found[4])
                here = [finding for finding in findings if finding.order[:4] == place]
                assert any(is_whole(finding, block) for finding in here)
        whole = "\n".join(lines)
        risks = [finding for finding in findings if finding.severity > INFO and not finding.unproven]
        for risk in risks:
            place = f"{risk.file}:{risk.place.line}:{risk.place.column}" if len(risks) <= 20 else ""
            is_other_place = any(f" {place} (" in f" {places}" for places in OTHER_PLACES.findall(flat(lines)))
            assert f"{place}: {risk.severity.label} {risk.selector}" in whole or (place and is_other_place)
        for format in set(TEXT_FORMATS) - {"text"}:
            whole = flat([render(report, format, options)])
            assert all(flat([own.message]) in whole and own.file in whole for own in findings if not own.cause)


@pytest.mark.tier("ci", one_in=10)
@pytest.mark.parametrize("file", [*SYSTEMS, *RISKY], ids=lambda file: f"{file.parent.name}-{file.name.split('.')[0]}")
def test_no_text_format_cuts_a_name_a_path_or_a_sentence(file):
    assert_nothing_is_cut(judged(file))


def test_long_names_and_texts_stay_whole(make_finding, make_report):
    file = f"deploy/{LONG}/{LONG}.yaml"
    message = f"{LONG} calls {LONG}-db " + "again " * 900
    report = make_report(make_finding(file=file, component=LONG, message=message, hint=f"Stop {LONG}.", harm=3))
    assert_nothing_is_cut(report)
    assert text(report, columns=60)[0].startswith(f"{file}:")


SCREEN_LINES = 65
"""The manual's "about 60 lines". The layout estimates its room, so it may need a few more."""
TYPICAL_FINDING_LINES = 10
"""A header, a message, a source line and two fixes."""
LISTED_FINDINGS = 20
"""The errors and warnings that a screen has room for."""


def most_lines(report, lines):
    """Return the limit on a report's lines: one screen, plus what the layout may neither cut nor hide."""
    blocks = [block for block in "\n".join(lines).split("\n\n") if HEADLINE.match(block)]
    worst_finding_lines = len(blocks[0].splitlines()) if blocks else 0
    risk_count = sum(finding.severity > INFO for finding in distinct_findings(report.unsuppressed))
    return SCREEN_LINES + max(0, worst_finding_lines - TYPICAL_FINDING_LINES) + max(0, risk_count - LISTED_FINDINGS)


@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: f"{file.parent.name}-{file.name.partition('.')[0]}")
def test_it_fits_a_screen_and_starts_with_the_worst(file, monkeypatch):
    monkeypatch.chdir(file.parent)  # a long path would wrap the one-line findings
    report = judged(file.name)
    lines = text(report)
    assert len(lines) <= most_lines(report, lines)
    if risks := [finding for finding in report.unsuppressed if finding.harm or finding.severity > INFO]:
        assert f": {max(finding.severity for finding in risks).label} " in next(filter(HEADLINE.match, lines))


def test_the_worst_comes_first_by_severity_then_priority_and_exposure_within_a_code(make_finding, make_report):
    findings = [
        make_finding(code="AAA001", severity=WARNING, priority=12, harm=5),
        make_finding(code="AAA002", severity=ERROR, priority=5, harm=3),
        make_finding(code="AAA003", severity=ERROR, priority=9, harm=5),
        make_finding(code="AAA004", severity=WARNING, priority=1, harm=3),
        make_finding(code="AAA003", severity=ERROR, priority=9, harm=5, exposure=2.0, message="twice the limit"),
    ]
    lines = text(make_report(*findings))
    whole = [line for line in lines if not line.startswith(" ")]
    assert codes(whole) == ["AAA003", "AAA002", "AAA001"]  # of different checks
    assert codes(lines)[3:] == ["AAA003", "AAA004"]
    assert lines[1] == "  twice the limit."


def test_a_warning_about_the_manifest_stands_after_risks(make_finding, make_report):
    about = make_finding(code="MAN010", severity=WARNING, harm=0)
    worse = make_finding(code="ABC002", severity=WARNING, harm=2)
    assert codes(text(make_report(about, worse))) == ["ABC002", "MAN010"]


@pytest.mark.parametrize(
    ("others", "options", "expected"),
    [((), {}, ["ABC001"]), ((WARNING,), {}, ["ABC002"]), ((WARNING,), {"fail_on": "info"}, ["ABC002", "ABC001"])],
)
def test_other_information_gets_a_line_only_where_there_is_no_warning_or_it_fails_the_run(
    make_finding, make_report, others, options, expected
):
    warnings = (make_finding(code="ABC002", severity=severity, harm=2) for severity in others)
    lines = text(make_report(make_finding(severity=INFO, harm=2), *warnings), **options)
    assert codes(lines) == expected
    assert "1 info." in flat(lines)


def questions(count):
    def question(number):
        path = f"datastores.db{number}.nodes"
        asked = Question("a.yaml", 3, "shop", path, "how many?", "3", (), 1, 9, "nodes", risk="single point")
        return replace(
            asked, answer_lines=(AnswerLine(path, "3"),), in_short="Under 2 risks overload.", turn=(1, number)
        )

    return [question(number) for number in range(count)]


@pytest.mark.parametrize(("warnings", "is_asked"), [(20, True), (21, False)])
def test_nothing_is_asked_above_twenty_errors_and_warnings(make_finding, make_report, warnings, is_asked):
    lines = range(1, warnings + 1)
    findings = [
        make_finding(severity=WARNING, harm=3, at=(line, 1, 2), message=f"needs {line} slots") for line in lines
    ]
    assert ("Missing information" in flat(text(make_report(*findings, questions=questions(3))))) == is_asked


def test_a_change_is_asked_no_questions(make_report):
    questions = [Question("a.yaml", 3, "shop", "datastores.db.size", "how large?", "", (), 1, 9, "size")]
    assert "large?" not in flat(text(make_report(questions=questions, since=Since("main"))))


def test_each_mistake_of_a_manifest_is_shown(make_finding, make_report):
    wrong = [make_finding(code="MAN002", severity=ERROR, harm=0, message=f"`{name}` is no field") for name in "ab"]
    assert {"  `a` is no field.", "  `b` is no field."} <= set(text(make_report(*wrong)))


def test_many_warnings_get_one_line_for_each_check_and_take_none_from_an_error(make_finding, make_report):
    def findings(code, severity, count):
        given = {"code": code, "severity": severity, "harm": 3, "summary": "db is single"}
        return [make_finding(file=f"{number:02}.yaml", message=f"down {number}m", **given) for number in range(count)]

    report = make_report(*findings("AAA001", ERROR, 3), *findings("AAA002", WARNING, 40))
    assert [line for line in text(report) if line.startswith("  0")] == [
        "  01.yaml:5:5: error AAA001 db is single",
        "  02.yaml:5:5: error AAA001 db is single",
        "  01.yaml:5:5: warning AAA002 db is single (and 38 more like this)",
    ]


def test_the_gate_says_how_to_accept_each_of_many_findings(make_finding, make_report):
    waivers = [NeededIgnore(("ABC001",), "a.yaml", waiver=str(line)) for line in range(1, 31)]
    findings = [
        make_finding(at=(line, 1, 2), message=f"down {line}m", ignore_choices=(IgnoreChoice(waiver, waiver),))
        for line, waiver in enumerate(waivers, 1)
    ]
    lines = text(make_report(*findings, since=Since("main")))
    assert lines.count("  To accept the higher level, add under `waivers` in a.yaml:") == 30
    assert all(f"    `- {line}`" in lines for line in range(1, 31))


@pytest.mark.parametrize(
    ("severity", "options", "verdict"),
    [
        (ERROR, {}, "Failed: 1 error."),
        (WARNING, {}, "Passed: 1 warning. Use `--fail-on warning` to fail on warnings."),
        (WARNING, {"fail_on": "warning"}, "Failed: 1 warning. Warnings also fail this run."),
        (INFO, {"fail_on": "warning"}, "Passed: 1 info."),
        (ERROR, {"fail_on": "never"}, "Passed: 1 error. Findings don't fail this run (`--fail-on never`)."),
    ],
)
def test_the_last_lines_say_whether_the_run_passed(make_finding, make_report, severity, options, verdict):
    assert verdict in flat(text(make_report(make_finding(severity=severity, harm=3)), **options))


@pytest.mark.parametrize(
    ("given", "shown"),
    [
        ({"assumptions": ("services.web.replicas = 2",)}, "services.web.replicas = 2"),
        ({"uncompared_ceilings": ("`iops` on 'db'", "`iops` on 'logs'", "`iops` on 'carts'")}, "`iops` on 'db'"),
        ({"unknown_limits": (UnknownLimits("search", "Solr"),)}, "technology limits ('search')"),
    ],
)
def test_a_screen_without_findings_names_what_it_rests_on_and_is_known_as_a_report(make_report, given, shown):
    screen = "\n".join(text(replace(make_report(), **given)))
    assert shown in screen
    assert is_report(screen, "text")


def test_a_check_that_fails_is_no_pass(make_report):
    assert "Failed: some checks couldn't run." in flat(text(make_report(faults=(Fault("check", "ABC001", "broke"),))))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("command", ["impact", "impact --of NAME", "slo", "headroom", "cost"])
def test_answers_cut_no_name(command, tmp_path, capsys):
    manifest = (FIXTURES / "answers/rides.archlint.yaml").read_text()
    names = ("rides-db", "dispatch", "quotes", "book")
    renamed = re.sub(rf"(?<![\w-])({'|'.join(names)})(?![\w-])", rf"{LONG}-\1", manifest)
    (tmp_path / "archlint.yaml").write_text(renamed)
    assert main([*command.replace("NAME", f"{LONG}-rides-db").split(), str(tmp_path)]) == 0
    shown = set(re.findall(r"parcel-[\w-]*", capsys.readouterr().out))
    assert shown
    assert shown <= {f"{LONG}-{name}" for name in names}


def screen_of(body, folder):
    file = folder / "archlint.yaml"
    file.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{body}")
    return flat(text(run(Request(datetime.date(2026, 11, 15), paths=(str(file),)))))


def test_every_error_of_a_manifest_is_shown_with_its_own_line(tmp_path):
    services = "".join(f"  s{count}: {{threads: {count}}}\n" for count in range(1, 41))
    screen = screen_of(f"services:\n{services}", tmp_path)
    assert re.findall(r"concurrency: ([0-9]+)", screen) == [str(count) for count in range(1, 41)]


def test_an_unknown_technology_is_shown_with_the_nearest_name(tmp_path):
    assert "did you mean `postgresql`?" in screen_of("datastores: {db: {technology: postgersql}}\n", tmp_path)
