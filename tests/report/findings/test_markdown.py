from __future__ import annotations

import re
from html.parser import HTMLParser
from typing import TYPE_CHECKING

import pytest
from markdown_it import MarkdownIt

from archlint.cli.overwrite_guard.old_reports import is_report
from archlint.common.notes import Note
from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.engine.findings.results import (
    Fault,
    FileVerdict,
    FindingRemark,
    NotEvaluated,
    Report,
    ReportedFinding,
    Since,
    Suppressed,
)
from archlint.plugin import Severity
from archlint.report import RenderOptions, render
from archlint.report.findings.comment_text import text_of

if TYPE_CHECKING:
    from tests.report.conftest import MakeFinding, MakeReport

LARGEST_COMMENT = 65_536


class Page(HTMLParser):
    """What a reader sees: all text, and every tag."""

    def __init__(self) -> None:
        super().__init__()
        self.tags: list[str] = []
        self.text = ""

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.tags.append(tag)

    def handle_data(self, data: str) -> None:
        self.text += data

    @property
    def lines(self) -> list[str]:
        return [line for line in self.text.splitlines() if line]


def markdown(report: Report, **options: bool) -> str:
    return render(report, "markdown", RenderOptions(**options))


def page_of(text: str) -> Page:
    page = Page()
    page.feed(MarkdownIt("commonmark").enable(["table", "strikethrough"]).render(text))
    return page


def test_a_finding_has_its_fix_in_the_open_and_its_figures_folded(
    make_report: MakeReport, rich_finding: ReportedFinding
) -> None:
    text = markdown(make_report(rich_finding))
    shown, folded = map(page_of, text.split("<details>"))
    assert shown.lines == [
        "archlint: failed, 1 error in 1 file, 14 components",
        "error shop.archlint.yaml:5 ABC001: checkout needs 1,000 slots at peak, its 12 replicas hold 768.",
        "Fix: Raise replicas to 16.",
    ]
    assert "table" not in shown.tags
    for line in (
        "ABC001 too-few-slots at shop.archlint.yaml:5 services.checkout.replicas",
        "demand: 1,000 slots",
        "formula: demand = peak × service time = 10k/s × 100ms",
        "clears when: services.checkout.capacity.service_time = 76ms",
        "related: the peak is stated here (shop.archlint.yaml:6)",
        "see: https://example.org/ABC001",
    ):
        assert line in folded.lines
    assert is_report(text, "markdown")


def test_a_clean_report_is_two_lines(make_report: MakeReport) -> None:
    assert markdown(make_report()) == (
        "### archlint: passed, no findings in 1 file, 14 components\n\n<sub>Ran 30 checks as of 2026-11-15.</sub>\n"
    )


def test_findings_are_ordered_by_severity_and_information_is_folded(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    order = (Severity.INFO, Severity.ERROR, Severity.WARNING, Severity.ERROR)
    report = make_report(*(make_finding(severity=s, message=str(n)) for n, s in enumerate(order)))
    parts = [re.findall(r"(?m)^\*\*(\w+)\*\* .*: (\d)", part) for part in markdown(report).split("<details>")]
    assert parts == [[("error", "1"), ("error", "3"), ("warning", "2")], [("info", "0")]]
    assert "<details>" not in render(report, "markdown", RenderOptions(fail_on="info"))


@pytest.mark.parametrize(
    "text",
    [
        "a | b",
        "a \\| b \\ c",
        "<b>bold</b> <script>alert(1)</script> &amp; <!-- x",
        "*f* _g_ ~~h~~ [i](http://j) ![k](l)",
        "one ` backtick | and \\",
        "# no heading $x$",
        "</details> </summary>",
        "- no list",
        "1. no list",
        "> no quotation",
        "    no code",
    ],
)
def test_text_is_shown_as_it_is(text: str, make_report: MakeReport, make_finding: MakeFinding) -> None:
    finding = make_finding(message=text, hint=text, remark_records=(FindingRemark(text),), formula=text)
    page = page_of(markdown(make_report(finding, note_records=(Note(text),))))
    assert page.text.count(text.strip()) == 5
    assert not {"b", "script", "em", "s", "a", "img", "h1", "ol", "pre", "blockquote"} & set(page.tags)
    assert (page.tags.count("details"), page.tags.count("ul")) == (1, 3)


def test_what_stands_in_backticks_is_code(make_report: MakeReport, make_finding: MakeFinding) -> None:
    page = page_of(markdown(make_report(make_finding(message="`a|<b>` and `c_d`"))))
    assert page.lines[1].endswith("ABC001: a|<b> and c_d.")
    assert "b" not in page.tags


def test_a_route_or_a_file_cannot_end_its_code(make_report: MakeReport, make_finding: MakeFinding) -> None:
    page = page_of(markdown(make_report(make_finding(path='["a`b|c"]', file="d`e|f.yaml", formula="x"))))
    assert """d'e|f.yaml:5 ["a'b|c"]""" in page.text


@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("see main.tf:3 and /runner/db/main.tf:7:2.", "see `pay/main.tf:3` and `db/main.tf:7:2`."),
        ("main.tf is new", "`pay/main.tf` is new"),
        (
            "add `--exclude main.tf` or `--exclude /runner/db/main.tf`",
            "add `--exclude main.tf` or `--exclude db/main.tf`",
        ),
        ("main.tfvars, old/main.tf and main.tf.json in k8s", "main.tfvars, old/main.tf and main.tf.json in k8s"),
    ],
)
def test_each_path_starts_at_the_repository(text: str, shown: str, make_report: MakeReport) -> None:
    locations = {"main.tf": "pay/main.tf", "/runner/db/main.tf": "db/main.tf", "k8s": "pay/k8s"}
    assert f"\n- {shown}\n" in markdown(make_report(note_records=(Note(text),), locations=locations))


def test_nobody_is_notified(make_report: MakeReport, make_finding: MakeFinding) -> None:
    text = markdown(make_report(make_finding(message="owned by @payments, see a@b")))
    assert not re.search(r"@\w", text)


def test_controls_and_line_breaks_are_escaped(make_report: MakeReport, make_finding: MakeFinding) -> None:
    page = page_of(markdown(make_report(make_finding(message="a\n\x1b[2Jb"))))
    assert page.lines[1].endswith(": a \\x1b[2Jb.")


def stopping(make_finding: MakeFinding, line: int, message: str) -> ReportedFinding:
    ignore = NeededIgnore(("ABC001",), "shop.archlint.yaml", line)
    return make_finding(message=message, summary="short", hint="Fix it.", needed_ignores=(ignore,), at=(line, 1, 2))


def test_findings_of_one_cause_are_one_with_all_their_ignores(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    report = make_report(*(stopping(make_finding, line, "it breaks") for line in (1, 2, 3)))
    assert page_of(markdown(report)).lines[1:-1] == [
        "error shop.archlint.yaml:1 ABC001: it breaks.",
        "Also at shop.archlint.yaml:2 (checkout), shop.archlint.yaml:3 (checkout).",
        "Fix: Fix it.",
        "To suppress it, add this above each of shop.archlint.yaml:1, shop.archlint.yaml:2 and shop.archlint.yaml:3: "
        "# archlint: ignore[ABC001] REASON.",
    ]


def test_findings_without_room_for_their_whole_form_keep_their_ignores(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    text = markdown(make_report(*(stopping(make_finding, n, f"{n} " + "x" * 300) for n in range(1, 91))))
    assert "Other findings:" in text
    assert re.findall(r"add this above shop.archlint.yaml:(\d+)", text) == [str(n) for n in range(1, 91)]


def test_a_large_report_fits_into_a_comment_and_says_what_it_leaves_out(
    make_report: MakeReport, make_finding: MakeFinding
) -> None:
    findings = [make_finding(message=f"{n} " + "x" * 150, hint="y" * 300, formula="z" * 200) for n in range(1000)]
    files = tuple(FileVerdict(f"{n}.bicep", "not-judged", f"reason {n}", "advice") for n in range(1000))
    since = Since("main", files=files, switched_off=tuple(f"check {n} is off" for n in range(1000)))
    text = markdown(make_report(*findings, since=since, note_records=(Note("n" * 100),) * 1000))
    assert LARGEST_COMMENT * 0.8 < len(text) < LARGEST_COMMENT - 1000
    assert f"\n{1000 - text.count('**error**')} findings not shown, none more severe than these" in text
    assert f"More files were not checked, for {1000 - text.count('Not checked:')} other reasons" in text


def test_all_files_that_are_not_judged_are_named_in_the_open(make_report: MakeReport) -> None:
    files = tuple(FileVerdict(f"{n}.bicep", "not-judged", "it has no reader", "describe it") for n in range(7))
    assert page_of(markdown(make_report(since=Since("main", files=files)))).lines == [
        "archlint: incomplete, 7 files not checked",
        f"Not checked: {', '.join(file.file for file in files)} (it has no reader). Describe it.",
        "Details",
        "Compared with main. Unchecked files don't block a change unless you pass --fail-on-not-judged.",
    ]


def test_suppressed_findings_are_left_out_and_counted(make_report: MakeReport, make_finding: MakeFinding) -> None:
    text = markdown(make_report(make_finding(suppressed=Suppressed("inline"))))
    assert text.startswith("### archlint: passed, no findings in 1 file")
    assert "30 checks as of 2026-11-15; 1 finding suppressed" in text
    assert "ABC001" not in text


def test_what_could_not_be_judged_is_one_line_or_all(
    make_report: MakeReport, unknowns: tuple[NotEvaluated, ...]
) -> None:
    report = make_report(not_evaluated=unknowns)
    brief = page_of(markdown(report))
    whole = page_of(markdown(report, show_unknown=True))
    assert "Not checked: peak load ('basket', 'search'), " in brief.text
    listed = "search: calls[index].timeout, latency, load.peak, odd_field"
    assert listed not in brief.text
    assert listed in whole.text


def test_faults_and_assumptions_are_named(make_report: MakeReport) -> None:
    fault = Fault("check", "ABC001", "failed on service `a`: ValueError: no")
    text = page_of(markdown(make_report(faults=(fault,), assumptions=("services.a.replicas=3",)))).text
    assert "fault: check ABC001 failed: failed on service a: ValueError: no" in text
    assert "Assumed: services.a.replicas=3" in text


def test_a_url_stays_whole() -> None:
    shown = MarkdownIt().renderInline(text_of("see (https://example.org/a_b?c=1&d=2#e). *So*"))
    url = "https://example.org/a_b?c=1&amp;d=2#e"
    assert shown == f'see (<a href="{url}">{url}</a>). *So*'
