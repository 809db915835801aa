"""A report that a configuration names may replace only an empty file or an older report of the same format.

A repository brings its configuration, so the name of the file is not the choice of the person who runs archlint.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Callable

from archlint.cli.output import is_stream
from archlint.files.boundary import reject_link_out
from archlint.files.errors import UsageError
from archlint.manifest.text.decoding import decode_lossy
from archlint.report.comment_heading import HEADING_START

_COLOUR = re.compile(r"\x1b\[[\d;]*m")
_SEVERITY, _CODE = r"(?:error|warning|info)", r"[A-Z]{2,}\d{3}"
_FINDING = rf".+:\d+:\d+: {_SEVERITY} {_CODE}"
_DATED = (
    r"(?:Ran [\d,]+ checks? as of|Judged as of|, dated) \d{4}-\d\d-\d\d(?: with [\d,]+ checks?)?"
    r"(?:; [\d,]+ findings? suppressed)?\.?"
)
_COUNTS = r"(?:[Nn]o findings|[\d,]+ (?:errors?|warnings?|info))(?:[,;.]| in )|[Nn]o verdict: "
_OUTCOME = (
    r"(?:Passed(?:: (?:only|no) .+|, but no .+)?|Failed: (?:not all|a|errors|warnings|all) .+|Incomplete|No verdict)\.?"
)
_PASSED_CHANGE = (
    r"(?:nothing differs from|no finding is new since|(?>\d.*? since)) (?=.*\.$).+\. (?:Passed(?:: .+)?|Incomplete)\.$"
)
"""The last line of a change that is not stopped, and often the only one."""
# These two match `--quiet` reports and the wording of earlier releases. Never remove a pattern.
_TEXT_STARTS = (
    _FINDING,
    r"Read (?:.|\n  )+:\s+[\d,]+\s+files?,\s+[\d,]+\s+component",
    rf"{_SEVERITY} {_CODE}\[",
    rf"(?:.+\n){{0,2}} ++\S+:\d++ ++{_SEVERITY} .*\b{_CODE}",
    rf" *[\d,]+  {_CODE}\[",
    rf"Fix first: {_CODE}|Worth stating next|not evaluated:\n  {_CODE}|fault: .+ failed: ",
    r"[\d,]+ questions? (?:is|are) left on",
    rf"Roles of files \(`roles` |assumed: (?s:.*){_DATED}",
    rf"(?:Accepted|Not new): .*\S\s+{_CODE}",
    r"Not shown: [\d,]+ info \(--format",
    _COUNTS,
    rf"(?:accepted|not new): .+ {_CODE}|nothing differs from |(?:no finding is new|\d.* (?:accepted|fixed)) since ",
    _PASSED_CHANGE,
    r".+:\d+: (?:Blocked|Risk|Advice|Note): ",
    r"(?:Not judged|Unused, so not compared):\s+\S(?s:.*)\)\.\n|[\d,]+ files? not judged; ",
    r"assumed: (?s:.*) (?:since|from) ",
    rf"[A-Z][\w ,]+:\s+\S+:\d+(?::\d+)?\s+{_CODE}",
    rf".+:\d+:\d+: {_SEVERITY} not-shown-safe\n",
    rf"(?:Not (?:checked|compared|read|judged)|Environment|Set aside|Left out as not production)[:, ](?s:.*){_DATED}",
    _DATED,
    r"No more questions\. archlint |Questions may (?:follow once|be missing,) |The selected checks raise no ",
    r"Only less likely risks are left ",
    r"Good to know \(--format full shows",
    rf"(?:assumed|Not (?:checked|compared|read|judged)|Environment|Set aside|Left out as not production)[:, ]"
    rf"(?s:.*)\n(?:{_COUNTS})",
    rf"(?:[A-Z][\w ,]+:|This change) (?s:.*)\n{_PASSED_CHANGE}",
)
_TEXT_ENDS = (
    _FINDING,
    r"  +\S",
    rf".*{_DATED}$",
    r"(?:not evaluated|fault|Environment|Set aside|Left out as not production|Not read|Not shown):(?: |$)",
    _PASSED_CHANGE,
    r"Not judged: ",
    r".+:\d+: (?:Advice|Note): ",
    r"checked [\d,]+ of ",
    _COUNTS,
    r"nothing differs from |no finding is new since |\d.* since |[\d,]+ files? not judged; ",
    rf"{_OUTCOME}$",
    rf" *[\d,]+  {_CODE}\[",
)

# The current wording. These patterns match lines after wrapping is undone.
_CHANGE_COUNTS = (
    r"[Nn]o (?:new findings|changes) since |[\d,]+ (?:new finding|finding|existing risk|waiver|caution).* since "
    r"|[\d,]+ (?:blocking edit|code change|places? in the code).* since |[\d,]+ open questions?; "
    r"|[\d,]+ files? not checked; |[Tt]his change relaxes the checks; "
)
_VERDICT = re.compile(
    rf"(?:Passed|Failed|Incomplete|Needs review): (?:{_COUNTS}|{_CHANGE_COUNTS})|No verdict: |\d[\w, ]+; no verdict: "
    r"|Failed: (?:some checks couldn't run|a system couldn't be checked|a file is invalid and|a changed file wasn't)"
)
"""The last line of the `text` format."""
_DATE_AND_STATUS = re.compile(rf"{_DATED}\n(?:Passed|Failed|Incomplete|Needs review|No verdict)[.:]")
"""The last two lines of the other text formats."""
_FIRST_LINE = re.compile(
    # Findings and headings
    rf".+:\d+:\d+: {_SEVERITY} (?:{_CODE}|not-shown-safe)|.+ {_CODE}\["
    r"|.+:\d+: (?:Blocked|Risk|Advice|Note): |Questions about this change|Not blocking$|See `--format full`"
    r"|Read .+: [\d,]+ files?, |(?:For information|Missing information|File roles) \(|Other questions"
    r"|Missing information\.? [A-Z]"
    r"|No more questions|Questions may (?:follow once|be missing,) |The selected checks raise no "
    r"|Only less likely risks are left "
    # What a change suppresses, relaxes or edits
    r"|(?:Suppressed|Suppressed earlier, but now worse|Extended|Expired|Not blocking): |This change "
    rf"|.+:\d+: {_CODE} is no longer checked: |[A-Z][a-z ]+: .+:\d|Deleted, and not covered by any check: "
    # The scope of the run
    r"|(?:assumed|fault|Other systems read|Not (?:fully )?read|Not shown|Unused, so not compared|Environment|Skipped): "
    r"|Not checked[:, ]|'.+ accepted [\d,]+ risks? in |If .+ deploys to production, "
    # The verdict and its remarks
    rf"|{_VERDICT.pattern}|{_COUNTS}|{_CHANGE_COUNTS}|Use `--fail-on warning`|No service or job was found"
    r"|The change can be merged|Checked environments? '"
    r"|(?:Warnings also fail|Any finding fails|Findings don't fail) this run|`archlint check --fix` can fix"
)


def reject_other_file(path: str, format: str) -> None:
    """Raise UsageError if the file at `path` is neither empty nor a report in `format`."""
    reject_link_out(path)
    if is_stream(path) or not os.path.isfile(path):
        return
    try:
        with open(path, "rb") as stream:
            content = stream.read()
    except OSError as error:
        raise UsageError(f"cannot write {path}: {error.strerror}") from error
    if not is_report(decode_lossy(content), format):
        raise UsageError(
            f"won't overwrite {path} (`output` in the configuration), which isn't an archlint {format} report; "
            "delete it or choose another file"
        )


def is_report(text: str, format: str) -> bool:
    """Return whether the text is an archlint report in this format, of any release.

    An empty text counts: some formats write nothing if there is no finding.
    """
    text = _COLOUR.sub("", text).lstrip("\ufeff").replace("\r\n", "\n").strip("\n")
    try:
        return not text.strip() or _SHAPES.get(format, _is_text_report)(text)
    except ValueError, LookupError, TypeError, RecursionError:  # no JSON, or JSON with other keys
        return False


def _is_text_report(text: str) -> bool:
    """Return whether the text starts and ends like a text report."""
    return _is_current_report(text) or _is_quiet_or_earlier_report(text)


def _is_current_report(text: str) -> bool:
    """Return whether the text starts and ends like this release's text report, after joining wrapped lines."""
    lines = text.replace("\n  ", " ").split("\n")
    end = _VERDICT.match(lines[-1]) or _DATE_AND_STATUS.match("\n".join(lines[-2:]))
    return bool(end and _FIRST_LINE.match(lines[0]))


def _is_quiet_or_earlier_report(text: str) -> bool:
    """Return whether the text starts and ends like a `--quiet` report, or like one from an earlier release."""
    # Check all lines after the one with the date, because somebody may have added notes.
    *before_date, after_date = re.split(rf"{_DATED}\n", text)
    lines = after_date.split("\n")
    last_lines = lines if before_date else lines[-1:]
    has_end = all(any(re.match(end, line) for end in _TEXT_ENDS) for line in last_lines)
    return has_end and any(re.match(start, text) for start in _TEXT_STARTS)


def _is_json_report(text: str) -> bool:
    report = json.loads(text)
    return report["tool"]["name"] == "archlint" and isinstance(report["findings"], list)


def _is_sarif_report(text: str) -> bool:
    return {run["tool"]["driver"]["name"] for run in json.loads(text)["runs"]} == {"archlint"}


def _is_gitlab_report(text: str) -> bool:
    issues = json.loads(text)
    return isinstance(issues, list) and all(re.match(r"v\d+:[0-9a-f]{16}", issue["fingerprint"]) for issue in issues)


def _is_junit_report(text: str) -> bool:
    return re.match(r'<\?xml [^>]*>\s*<testsuites name="archlint"', text) is not None


def _is_github_report(text: str) -> bool:
    return all(
        re.match(rf"::(?:error|warning|notice) .*title=(?:archlint::|{_CODE} )", line) for line in text.split("\n")
    )


def _is_markdown_report(text: str) -> bool:
    end = rf"</sub>(?:\n\n\*\*{_OUTCOME}\*\*|\n\n</details>)?\Z"
    return text.startswith(HEADING_START) and re.search(end, text) is not None


_SHAPES: dict[str, Callable[[str], bool]] = {
    "json": _is_json_report,
    "sarif": _is_sarif_report,
    "gitlab": _is_gitlab_report,
    "junit": _is_junit_report,
    "github": _is_github_report,
    "markdown": _is_markdown_report,
}
