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
    r"Ran [\d,]+ checks? as of \d{4}-\d\d-\d\d(?:; [\d,]+ existing findings?)?(?:; [\d,]+ findings? suppressed)?\.?"
)
_COUNTS = r"(?:[Nn]o (?:new )?findings|[\d,]+ (?:errors?|warnings?|info))(?:[,;.]| in )|[Nn]o verdict: "
_STATUS = r"(?:Passed|Failed|Incomplete|Needs review|No verdict)[.:]"

_STATISTICS_ROW = rf" *[\d,]+  {_CODE}\["
_QUIET_STARTS = (
    _FINDING,
    rf"{_SEVERITY} {_CODE}\[",
    rf"(?:.+\n){{0,2}} ++\S+:\d++ ++{_SEVERITY} .*\b{_CODE}",
    rf".+:\d+:\d+: {_SEVERITY} not-shown-safe\n",
    r".+:\d+: (?:Blocked|Risk|Advice|Note):\s",
    r"fault: .+ failed: ",
    _STATISTICS_ROW,
)
_QUIET_ENDS = (_FINDING, r"  +\S", r".+:\d+: (?:Advice|Note): ", r"fault: ", _STATISTICS_ROW)

# These patterns match lines after wrapping is undone.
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
_DATE_AND_STATUS = re.compile(rf"{_DATED}\n{_STATUS}")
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
    """Return whether the text is an archlint report in this format.

    An empty text counts: some formats write nothing if there is no finding.
    """
    text = _COLOUR.sub("", text).lstrip("\ufeff").replace("\r\n", "\n").strip("\n")
    try:
        return not text.strip() or _SHAPES.get(format, _is_text_report)(text)
    except ValueError, LookupError, TypeError, RecursionError:  # no JSON, or JSON with other keys
        return False


def _is_text_report(text: str) -> bool:
    """Return whether the text starts and ends like a text report."""
    return _is_report_with_verdict(text) or _is_quiet_report(text)


def _is_report_with_verdict(text: str) -> bool:
    """Return whether the text starts and ends like a text report without `--quiet`, after joining wrapped lines."""
    lines = text.replace("\n  ", " ").split("\n")
    end = _VERDICT.match(lines[-1]) or _DATE_AND_STATUS.match("\n".join(lines[-2:]))
    return bool(end and _FIRST_LINE.match(lines[0]))


def _is_quiet_report(text: str) -> bool:
    """Return whether the text starts and ends like a `--quiet` report."""
    # A report with a date isn't quiet, so an indented last line is a note that somebody added.
    if re.search(rf"{_DATED}\n", text):
        return False
    last_line = text.rpartition("\n")[2]
    has_end = any(re.match(end, last_line) for end in _QUIET_ENDS)
    return has_end and any(re.match(start, text) for start in _QUIET_STARTS)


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
    end = r"</sub>(?:\n\n</details>)?\Z"
    return text.startswith(HEADING_START) and re.search(end, text) is not None


_SHAPES: dict[str, Callable[[str], bool]] = {
    "json": _is_json_report,
    "sarif": _is_sarif_report,
    "gitlab": _is_gitlab_report,
    "junit": _is_junit_report,
    "github": _is_github_report,
    "markdown": _is_markdown_report,
}
