"""The ignore for all components that have one value, such as a runtime: `ignore[OPS103] all nodejs16.x: reason`."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.engine.findings.needed_ignores import PLACEHOLDER, WITHOUT_IGNORE_COMMENTS
from archlint.engine.findings.results import Cause, ReportedFinding
from archlint.engine.reporting.causes import shared_value, shared_value_cause


def names_all(reason: str, cause: Cause) -> bool:
    """Return whether the reason of an ignore starts by naming all components with the value of this cause."""
    return reason.startswith(_reason_prefix(cause))


def takes_no_comment(finding: ReportedFinding) -> bool:
    """Return whether the finding stands in a deployment file that can't hold an ignore comment."""
    return finding.excerpt is not None and finding.file.endswith(WITHOUT_IGNORE_COMMENTS)


def reason_for_all(finding: ReportedFinding, others: Iterable[ReportedFinding]) -> str:
    """Return a placeholder reason with which one ignore covers all findings on the same value, such as a runtime.

    Return "" if none of the `others` has that value on another line.
    """
    cause = shared_value_cause(finding)
    if cause is None:
        return ""
    other_lines = {(other.file, other.place.line) for other in others if cause in other.causes}
    other_lines.discard((finding.file, finding.place.line))
    return _reason_prefix(cause) + PLACEHOLDER if other_lines else ""


def _reason_prefix(cause: Cause) -> str:
    """Return "all VALUE: ". A reason that starts so extends an ignore to every component with that value."""
    return f"all {shared_value(cause)}: "
