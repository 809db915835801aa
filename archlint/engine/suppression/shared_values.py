"""The ignore for all components that have one value, such as a runtime: `ignore[OPS103] all nodejs16.x: reason`."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.results import Cause, ReportedFinding
from archlint.engine.reporting.causes import shared_value, shared_value_cause


def names_all(reason: str, cause: Cause) -> bool:
    """Return whether the reason of an ignore starts by naming all components with the value of this cause."""
    return reason.startswith(_subject(cause))


def reason_for_all(finding: ReportedFinding, others: Iterable[ReportedFinding]) -> str:
    """Return the reason to suggest for one ignore of the finding and the others with its value.

    Return "" if none has that value on another line.
    """
    cause = shared_value_cause(finding)
    if cause is None:
        return ""
    lines = {(other.file, other.place.line) for other in others if cause in other.causes}
    lines.discard((finding.file, finding.place.line))
    return _subject(cause) + PLACEHOLDER if lines else ""


def _subject(cause: Cause) -> str:
    return f"all {shared_value(cause)}: "
