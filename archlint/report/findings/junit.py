"""The `junit` format: a suite for each file, with a failed test case for each finding, or one passed case.

`time` is always 0: JUnit readers need the attribute, and a report has no timings.
"""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Iterator

from msgspec import Struct

from archlint.engine.exit_codes import fails_as_unchecked
from archlint.engine.reporting.causes import distinct_findings
from archlint.report.findings.changed_files import unchecked_file_line
from archlint.report.findings.folding import advice_mark
from archlint.report.findings.notes import notes
from archlint.report.footer import fault_line, production_lines
from archlint.report.style import visible
lazy from archlint.engine.findings.results import Fault, Report, ReportedFinding
lazy from archlint.report import RenderOptions

_MARKUP = str.maketrans({"&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&quot;"})
_FILE_SUFFIX = re.compile(r"(\.archlint)?\.(ya?ml|json)\Z")
"""A JUnit reader would take this suffix for the name of a class, and the rest for its package."""
_NEVER_XML = re.compile("[\ud800-\udfff\ufffe\uffff]")
"""Characters that XML 1.0 cannot hold, even as a reference. `visible` has already escaped the control characters."""


class _Suite(Struct, frozen=True):
    name: str
    cases: list[str]
    failures: int = 0
    errors: int = 0
    skipped: int = 0

    @property
    def counts(self) -> str:
        """Return the XML attributes that count the tests, failures and errors."""
        return f'tests="{len(self.cases)}" failures="{self.failures}" errors="{self.errors}"'


def render(report: Report, options: RenderOptions) -> str:
    suites = [*_suites(report), *_unchecked_file_suites(report, options)]
    cases = sum(len(suite.cases) for suite in suites)
    failures = sum(suite.failures for suite in suites)
    errors = sum(suite.errors for suite in suites)
    lines = [
        '<?xml version="1.0" encoding="UTF-8"?>',
        f'<testsuites name="archlint" tests="{cases}" failures="{failures}" errors="{errors}" time="0">',
        *(line for suite in suites for line in _suite_lines(suite)),
        "</testsuites>",
    ]
    return "\n".join(lines) + "\n"


def _suites(report: Report) -> Iterator[_Suite]:
    """Yield a suite for each file that was read, was not read or has findings, and one for faults.

    There is always a suite, because JUnit readers treat a report without one as an error.
    """
    by_file: defaultdict[str, list[ReportedFinding]] = defaultdict(list)
    for finding in distinct_findings(report.findings):
        by_file[finding.file].append(finding)
    checked = set(report.sources) - {verdict.file for verdict in report.not_judged}
    has_verdict = not report.summary.no_verdict
    # Without a verdict, a file that has no findings must not appear to pass.
    for file in sorted({*checked, *by_file} if has_verdict else by_file):
        yield _file_suite(report.location_of(file), by_file[file])

    unread = report.inventory.of("unread") if report.inventory and has_verdict else ()
    for entry in unread:
        outcome = f'<skipped message="{_escape(f"{entry.form}: {entry.reason}")}"/>'
        yield _Suite(entry.path, [_case(entry.path, "not read", outcome)], skipped=1)
    for line in production_lines(report):
        outcome = f'<skipped message="{_escape(line)}"/>'
        yield _Suite("production environments", [_case("production environments", "not read", outcome)], skipped=1)
    if report.faults:
        yield _Suite("archlint", [_fault_case(fault) for fault in report.faults], errors=len(report.faults))
    elif why := report.summary.no_verdict:
        outcome = f'<skipped message="{_escape(why)}"/>'
        yield _Suite("archlint", [_case("archlint", "no verdict", outcome)], skipped=1)
    elif not report.sources and not by_file:
        yield _Suite("archlint", [_case("archlint", "no manifest")])


def _unchecked_file_suites(report: Report, options: RenderOptions) -> Iterator[_Suite]:
    """Yield a suite for each unchecked file: failed if that fails the run, otherwise skipped."""
    fails = fails_as_unchecked(report, options.fail_on)
    for verdict in report.not_judged:
        file = report.location_of(verdict.file)
        message = f'message="{_escape(unchecked_file_line(verdict))}"'
        outcome = f'<failure type="not-judged" {message}/>' if fails else f"<skipped {message}/>"
        yield _Suite(file, [_case(file, "not judged", outcome, file=file)], failures=int(fails), skipped=int(not fails))


def _file_suite(file: str, findings: list[ReportedFinding]) -> _Suite:
    """Return the suite of a file: a failed case for each finding, or one passed case."""
    if not findings:
        return _Suite(file, [_case(file, "no findings", file=file)])
    seen: Counter[str] = Counter()
    cases = []
    for finding in findings:
        name = f"{finding.code}[{finding.name}] {finding.path}".rstrip()
        seen[name] += 1
        cases.append(_failed_case(file, name if seen[name] == 1 else f"{name} ({seen[name]})", finding))
    return _Suite(file, cases, failures=len(cases))


def _suite_lines(suite: _Suite) -> Iterator[str]:
    yield f' <testsuite name="{_escape(suite.name)}" {suite.counts} skipped="{suite.skipped}" time="0">'
    yield from suite.cases
    yield " </testsuite>"


def _failed_case(file: str, name: str, finding: ReportedFinding) -> str:
    """Return the XML of the failed test case for a finding."""
    place = finding.place
    details = "\n".join(
        [
            f"{_escape(file)}:{place.line}:{place.column}: {_escape(finding.full_message)}",
            *(_escape(f"{label}: {text}") for label, text in notes(finding)),
        ]
    )
    message = _escape(finding.full_message + advice_mark(finding))
    failure = f'<failure type="{finding.severity.label}" message="{message}">{details}</failure>'
    return _case(file, name, failure, file=file, line=str(place.line))


def _fault_case(fault: Fault) -> str:
    text = _escape(fault_line(fault))
    return _case("archlint", f"{fault.kind} {fault.name}", f'<error type="fault" message="{text}">{text}</error>')


def _case(group: str, name: str, outcome: str = "", **location: str) -> str:
    """Return the XML of a test case. `outcome` is its inner XML; without it the case has passed."""
    values = {"classname": _FILE_SUFFIX.sub("", group).replace(".", "_"), "name": name, **location, "time": "0"}
    attributes = " ".join(f'{key}="{_escape(value)}"' for key, value in values.items())
    return f"  <testcase {attributes}>{outcome}</testcase>" if outcome else f"  <testcase {attributes}/>"


def _escape(text: str) -> str:
    """Return the text on one line, escaped for an XML attribute or element."""
    return _NEVER_XML.sub(lambda match: f"\\u{ord(match.group()):04x}", visible(text)).translate(_MARKUP)
