"""The default text: the worst findings whole, each with its place and its fix. Nothing is cut."""

import datetime
import re
from functools import cache
from pathlib import Path

import pytest

from archlint.cli.guard.old_reports import is_report
from archlint.cli.main import main
from archlint.engine.findings.results import Fault, Question, Since
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.session import Request, run
from archlint.plugin import ERROR, INFO, WARNING
from archlint.report import TEXT_FORMATS, RenderOptions, render

FIXTURES = Path(__file__).resolve().parents[2] / "fixtures"
SYSTEMS = [*sorted(FIXTURES.glob("systems/*.archlint.yaml")), *sorted(FIXTURES.glob("imports/**/*.draft.yaml"))]
RISKY = sorted(FIXTURES.glob("checks/*/risky.yaml"))
HEADLINE = re.compile(r"^(.+):(\d+):(\d+): (?:error|warning|info) ([A-Z]{3}\d{3})", re.MULTILINE)
LONG = "parcel-tracking-production-notification-dispatcher-for-the-customer-portal"


def text(report, **options):
    return render(report, "text", RenderOptions(**options)).splitlines()


def flat(lines):
    return " ".join(" ".join(lines).split())


def codes(lines):
    return [code for *_, code in HEADLINE.findall("\n".join(lines))]


@cache
def judged(file):
    return run(Request(today=datetime.date(2026, 11, 15), paths=(str(file),)))


def assert_nothing_is_cut(report):
    findings = distinct_findings(report.findings)
    for columns in (60, 100, 200):
        options = RenderOptions(columns=columns, width=columns)
        lines = text(report, columns=columns)
        assert is_report("\n".join(lines), "text")
        assert all(len(line) <= columns or HEADLINE.match(line) or " " not in line.strip() for line in lines)
        for block in "\n".join(lines).split("\n\n"):
            if found := HEADLINE.match(block):
                place = (found[1], int(found[2]), int(found[3]), found[4])
                here = [finding for finding in findings if finding.order[:4] == place]
                assert any(flat([own.message]) in flat([block]) and flat([own.remedy]) in flat([block]) for own in here)
        for format in set(TEXT_FORMATS) - {"text"}:
            whole = flat([render(report, format, options)])
            assert all(flat([own.message]) in whole and own.file in whole for own in findings if not own.cause)


@pytest.mark.tier("ci", one_in=10)
@pytest.mark.parametrize("file", [*SYSTEMS, *RISKY], ids=lambda file: f"{file.parent.name}-{file.name.split('.')[0]}")
def test_no_text_format_cuts_a_name_a_path_or_a_sentence(file):
    assert_nothing_is_cut(judged(file))


def test_long_names_and_texts_stay_whole(make_finding, make_report):
    file, message = f"deploy/{LONG}/{LONG}.yaml", f"{LONG} calls {LONG}-db " + "again " * 900
    report = make_report(make_finding(file=file, component=LONG, message=message, remedy=f"Stop {LONG}.", harm=3))
    assert_nothing_is_cut(report)
    assert text(report, columns=60)[0].startswith(f"{file}:")


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: f"{file.parent.name}-{file.name.partition('.')[0]}")
def test_it_has_80_lines_at_most_and_starts_with_the_worst(file):
    report = judged(file)
    lines = text(report)
    assert len(lines) <= 80
    if risks := [finding for finding in report.unsuppressed if finding.harm or finding.severity > INFO]:
        assert f": {max(finding.severity for finding in risks).label} " in lines[0]


def test_the_worst_comes_first_by_severity_then_priority_and_exposure_within_a_code(make_finding, make_report):
    findings = [
        make_finding(code="AAA001", severity=INFO, priority=12, harm=5),
        make_finding(code="AAA002", severity=ERROR, priority=5, harm=3),
        make_finding(code="AAA003", severity=ERROR, priority=9, harm=5),
        make_finding(code="AAA004", severity=WARNING, priority=1, harm=3),
        make_finding(code="AAA003", severity=ERROR, priority=9, harm=5, exposure=2.0, message="twice the limit"),
    ]
    lines = text(make_report(*findings))
    assert codes(lines) == ["AAA003", "AAA003", "AAA002", "AAA004", "AAA001"]
    assert lines[1] == "  twice the limit."


def test_a_warning_about_the_manifest_stands_after_risks_and_before_information(make_finding, make_report):
    about, risk = make_finding(code="MAN010", severity=WARNING, harm=0), make_finding(severity=INFO, harm=2, priority=5)
    worse = make_finding(code="ABC002", severity=WARNING, harm=2)
    assert codes(text(make_report(about, risk, worse))) == ["ABC002", "MAN010", "ABC001"]


def test_three_questions_of_different_kinds_are_asked(make_report):
    def question(path, kind, system="shop"):
        words = kind.replace("{name}", "x")
        return Question(
            "a.yaml", 3, system, path, words, "3", (), 1, 9, kind, answer_lines=(f"{path}: 3, for example",)
        )

    asked = ("who owns {name}?", "who owns {name}?", "how large is {name}?", "where is {name}?", "why is {name}?")
    report = make_report(questions=[question(f"datastores.db{at}.f{at}", kind) for at, kind in enumerate(asked)])
    lines = text(report)
    assert lines[:8] == [
        "Worth stating next",
        "- Who owns x?",
        "  datastores.db0.f0: 3, for example",
        "- How large is x?",
        "  datastores.db2.f2: 3, for example",
        "- Where is x?",
        "  datastores.db3.f3: 3, for example",
        "",
    ]


def test_a_change_is_asked_no_questions(make_report):
    questions = [Question("a.yaml", 3, "shop", "datastores.db.size", "how large?", "", (), 1, 9, "size")]
    assert "large?" not in flat(text(make_report(questions=questions, since=Since("main"))))


def test_each_mistake_of_a_manifest_is_shown(make_finding, make_report):
    wrong = [make_finding(code="MAN002", severity=ERROR, harm=0, message=f"`{name}` is no field") for name in "ab"]
    assert {"  `a` is no field.", "  `b` is no field."} <= set(text(make_report(*wrong)))


@pytest.mark.parametrize("warnings", [1, 5, 9, 20])
def test_information_gets_only_the_room_that_risks_leave_and_the_rest_is_counted(make_finding, make_report, warnings):
    def finding(at):
        return make_finding(code=f"AAA{at:03}", severity=WARNING if at < warnings else INFO, harm=3, message="a " * 90)

    lines = text(make_report(*map(finding, range(warnings + 20))))
    shown = codes(lines)
    assert len(lines) <= 80
    assert shown == [f"AAA{at:03}" for at in range(len(shown))]
    rest = flat(lines).partition("Not shown: ")[2].partition(" (--format")[0]
    assert len(shown) + sum(map(int, re.findall(r"(\d+) (?:warning|info)", rest))) == warnings + 20


def test_further_places_with_the_same_words_are_named(make_finding, make_report):
    places = (make_finding(severity=WARNING, harm=3, file=f"{at:02}.yaml", component=f"db{at}") for at in range(40))
    lines = text(make_report(*places))
    assert codes(lines) == ["ABC001"]
    assert "Also at 01.yaml:5:5 (db1), 02.yaml:5:5 (db2), 03.yaml:5:5 (db3), and 36 more places." in flat(lines)


@pytest.mark.parametrize(
    ("severity", "options", "verdict"),
    [
        (ERROR, {}, "Failed: errors fail this run."),
        (WARNING, {}, "Passed: only errors fail (--fail-on warning changes that)."),
        (WARNING, {"fail_on": "warning"}, "Failed: warnings and errors fail this run."),
        (INFO, {"fail_on": "warning"}, "1 info. Passed."),
        (ERROR, {"fail_on": "never"}, "Passed: no finding fails this run"),
    ],
)
def test_the_last_lines_say_whether_the_run_passed(make_finding, make_report, severity, options, verdict):
    assert verdict in flat(text(make_report(make_finding(severity=severity, harm=3)), **options))


def test_a_check_that_fails_is_no_pass(make_report):
    assert "Failed: not all checks could run." in flat(text(make_report(faults=(Fault("check", "ABC001", "broke"),))))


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
    assert "write `technology: postgresql`" in screen_of("datastores: {db: {technology: postgersql}}\n", tmp_path)
