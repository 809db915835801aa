"""Decides which further findings an ignore or a waiver accepts: those of its check with the same cause."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.engine.findings.priority import loses_stored_data, store_of
from archlint.engine.findings.results import Cause, ReportedFinding
from archlint.engine.reporting.causes import is_cause_of_target, is_mismatch, is_source_line_cause, shared_value
from archlint.engine.suppression.shared_values import names_all


class AcceptedCauses:
    """The findings that an ignore or a waiver accepts at their own place, by their causes."""

    def __init__(self, accepted: Iterable[ReportedFinding] = ()) -> None:
        self._by_cause: dict[Cause, list[ReportedFinding]] = {}
        for finding in accepted:
            self.add(finding)

    def add(self, accepted: ReportedFinding) -> None:
        """Index a finding under each of its causes, and under its own place, which may be the cause of others."""
        for cause in ((accepted.system, accepted.path), *accepted.causes):
            self._by_cause.setdefault((accepted.code, *cause), []).append(accepted)

    def extend_to(self, finding: ReportedFinding) -> ReportedFinding:
        """Return the finding suppressed if its cause is accepted, and else as it is."""
        if finding.suppressed:
            return finding
        suppressions = [accepted.suppressed for accepted in self.covering(finding) if accepted.suppressed]
        if not suppressions:
            return finding
        # Prefer a new ignore, because the gate doesn't extend an old one to a place that the change adds.
        suppression = max(suppressions, key=lambda candidate: candidate.is_new)
        is_extended = suppression.by == "inline"
        others = tuple(
            replace(other, is_extended=is_extended) for other in suppression.others if other.by == suppression.by
        )
        return replace(finding, suppressed=replace(suppression, is_extended=is_extended, others=others))

    def covering(self, finding: ReportedFinding) -> Iterator[ReportedFinding]:
        """Yield the accepted findings whose ignore or waiver accepts this finding too."""
        for cause in finding.causes:
            for accepted in self._by_cause.get((finding.code, *cause), ()):
                if finding.severity > accepted.severity or _needs_own_comment(finding, accepted):
                    continue
                if _follows_from(finding, accepted) or _ignore_extends_to(finding, accepted, cause):
                    yield accepted


def _needs_own_comment(finding: ReportedFinding, accepted: ReportedFinding) -> bool:
    """Return whether a change adds the ignore comment on `accepted`, and the finding risks another store's data."""
    suppression = accepted.suppressed
    is_new_comment = suppression is not None and suppression.by == "inline" and suppression.is_new
    return is_new_comment and loses_stored_data(finding) and store_of(finding) != store_of(accepted)


def _follows_from(finding: ReportedFinding, accepted: ReportedFinding) -> bool:
    """Return whether `accepted` is reported at the finding's cause, such as the host that its component runs on."""
    return finding.is_consequence and finding.causes[0] == (accepted.system, accepted.path)


def _ignore_extends_to(finding: ReportedFinding, accepted: ReportedFinding, cause: Cause) -> bool:
    """Return whether the ignore comment on `accepted` also covers this finding, which shares its `cause`."""
    # Only ignore comments extend like this. A waiver's `path` already says what it covers.
    if accepted.suppressed is None or accepted.suppressed.by != "inline" or cause not in accepted.causes:
        return False
    if (finding.system, finding.rule, finding.key) != (accepted.system, accepted.rule, accepted.key):
        return False
    if is_mismatch(finding):  # they are listed together, but each is a separate fact
        return False
    # Each component can change its own value, so an ignore covers the others only if it says so.
    if shared_value(cause):
        return names_all(accepted.suppressed.reason or "", cause)
    # A line in a template or module takes its own ignore. One at a module call or a release covers only that use.
    is_template_line = is_source_line_cause(cause) and finding.excerpt is not None
    if is_template_line or finding.module_call != accepted.module_call:
        return False
    return finding.component == accepted.component or _extends_to_other_component(finding, accepted, cause)


def _extends_to_other_component(finding: ReportedFinding, accepted: ReportedFinding, cause: Cause) -> bool:
    """Return whether accepting a risk for one component also accepts it for the component of `finding`."""
    if accepted.is_consequence:
        return False  # accepting one service's outage doesn't accept its host's
    if is_cause_of_target(cause):
        return False  # each caller of a dependency has its own timeout
    return finding.priority <= accepted.priority  # a risk of an admin tool says nothing about the checkout
