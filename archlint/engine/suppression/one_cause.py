"""Decides which further findings an ignore or a waiver accepts: those of its check with the same cause."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.engine.findings.results import Cause, ReportedFinding
from archlint.engine.reporting.causes import is_cause_of_target, is_source_line_cause, shared_value
from archlint.engine.suppression.shared_values import names_all
from archlint.records import replace


class AcceptedCauses:
    """The findings that an ignore or a waiver accepts at their own place, by their causes."""

    def __init__(self, accepted: Iterable[ReportedFinding] = ()) -> None:
        self._by_cause: dict[Cause, list[ReportedFinding]] = {}
        for finding in accepted:
            self.add(finding)

    def add(self, accepted: ReportedFinding) -> None:
        for cause in ((accepted.system, accepted.path), *accepted.causes):
            self._by_cause.setdefault((accepted.code, *cause), []).append(accepted)

    def extend_to(self, finding: ReportedFinding) -> ReportedFinding:
        """Return the finding suppressed if its cause is accepted, and else as it is."""
        covering = [] if finding.suppressed else [accepted.suppressed for accepted in self.covering(finding)]
        # In the gate, only an ignore that the change adds reaches a place that it adds.
        suppression = max(filter(None, covering), key=lambda suppression: suppression.is_new, default=None)
        if suppression is None:
            return finding
        return replace(finding, suppressed=replace(suppression, is_extended=suppression.by == "inline"))

    def covering(self, finding: ReportedFinding) -> Iterator[ReportedFinding]:
        """Yield the accepted findings whose ignore or waiver accepts this finding too."""
        for cause in finding.causes:
            for accepted in self._by_cause.get((finding.code, *cause), ()):
                if finding.severity > accepted.severity:
                    continue
                if _follows_from(finding, accepted) or _is_other_place(finding, accepted, cause):
                    yield accepted


def _follows_from(finding: ReportedFinding, accepted: ReportedFinding) -> bool:
    """Return whether `accepted` is reported at the finding's cause, such as the host that its component runs on."""
    return finding.is_consequence and finding.causes[0] == (accepted.system, accepted.path)


def _is_other_place(finding: ReportedFinding, accepted: ReportedFinding, cause: Cause) -> bool:
    """Return whether the ignore comment on `accepted` also covers this finding, which shares its `cause`."""
    # A waiver says by its `path` how far it reaches.
    if accepted.suppressed is None or accepted.suppressed.by != "inline" or cause not in accepted.causes:
        return False
    if (finding.system, finding.rule, finding.key) != (accepted.system, accepted.rule, accepted.key):
        return False
    # Each component can change its own value, so an ignore covers the others only if it says so.
    if shared_value(cause):
        return names_all(accepted.suppressed.reason or "", cause)
    # A line of a template or module takes its own ignore. One at a call or a release is for that alone.
    is_shared_line = is_source_line_cause(cause) and finding.excerpt is not None
    if is_shared_line or finding.module_call != accepted.module_call:
        return False
    if finding.component == accepted.component:
        return True
    # Accepting one service's outage doesn't accept its host's, and each caller of a dependency has its own timeout.
    if accepted.is_consequence or is_cause_of_target(cause):
        return False
    return finding.priority <= accepted.priority  # a risk of an admin tool says nothing about the checkout
