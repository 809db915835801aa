"""Why a finding is not new: the table `REASONS`, at the end of this file.

A report has the sentence of the reason, in JSON as `suppressed.reason`. Its row names the function that decided.

To add a reason, write such a function and give it a row. Add the same row, in the same place, to the table in
docs/reference/gate-rules.md. tests/gate/deciding/test_reasons.py compares the two, and takes your case.
`change.matching.pair(finding.system)` has both snapshots of the system. Read a fact that excuses a finding from the
base snapshot, or a change can excuse itself.

Two rules need more than one comparison, and so have no row: a new environment inherits the findings of the primary one
(environments/merging.py), and a change that harms another team is new despite any reason (teams/attribution.py).
"""

from __future__ import annotations

from collections.abc import Callable

from msgspec import Struct

from archlint.analysis.requests.covers import runs_nothing
from archlint.engine.findings.between_systems import subject_of, target_in_other_system
from archlint.engine.findings.fingerprint import COMPONENT, Route, route_steps
from archlint.engine.findings.priority import LOSS_OF_DATA, is_practice, is_single_point
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.worsened_findings import has_less_exposure
from archlint.gate.deciding.fixed_findings import FixedFindings
from archlint.gate.matching.finding_keys import has_more_room, is_margin_of, is_milder_for_one_instance, is_same_limit
from archlint.manifest.models import EDGE_KEYS
from archlint.plugin import WARNING, Trait
from archlint.system.elements import Component
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.deciding.copied_parts import is_copied_in
lazy from archlint.gate.deciding.documented_risks import DocumentedRisks
lazy from archlint.gate.deciding.moved_entries import behind_moved_entries
lazy from archlint.gate.deciding.raised_stakes import has_more_at_stake
lazy from archlint.gate.deciding.repaired_neighbours import is_revealed_by_repair
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.production.changes import Revisions
lazy from archlint.production.identity import Address
lazy from archlint.production.model import Production
lazy from archlint.production.verdicts.alarms import SEVERAL

_MIN_SIBLINGS = 2
RAISES_STAKES = "it only has more at stake, which doesn't block for this risk"
REACHES_MORE_FLOWS = "it only reaches more flows, which doesn't block for this risk"


class NotNewReason(Struct, frozen=True):
    """One reason why a finding is not new. `sentence` is what reports say."""

    sentence: str
    applies: Callable[[ReportedFinding, RevisionPair], bool] | None
    """None for the reason that needs the other parents of a merge. The caller of `why_not_new` decides that one."""
    is_listed: bool = True
    """Whether reports list it as "Not blocking". Then only more severe findings of its component count as fixed."""
    is_rest_of_fixed: bool = False
    """Whether all findings of its component may count as fixed although it is listed."""
    for_changes: bool = False
    """Whether it also excuses a finding of the checks of changes."""
    is_documented: bool = False
    """Whether the verdict counts the finding, and a reviewer is asked to confirm it."""


def _existed_before(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the base revision, as it was written, had the finding and it is no worse now."""
    existed = change.matching_as_written.existed_before(finding)
    return existed and not change.matching.newly_affected(finding) and not only_raises_stakes(finding, change)


def only_raises_stakes(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether a manifest edit adds to the harm of an existing finding that has no exposure to show it."""
    if finding.exposure is not None or finding.severity < WARNING or not finding.harm or finding.address:
        return False
    if not change.edits.declared or not change.matching_as_written.existed_before(finding):
        return False
    return has_more_at_stake(finding, change)


def _only_reaches_more_flows(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding is no worse, except that it reaches more flows in a way that doesn't block."""
    # `_existed_before` is tried first, and takes the existing findings that affect no new flow.
    return change.matching_as_written.existed_before(finding)


def _has_same_facts(finding: ReportedFinding, change: RevisionPair) -> bool:
    return change.differs_only_by_form(finding)


def _is_in_first_manifest(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding comes with the team's first manifest, a plain one, and harms no other system."""
    is_plain = change.matching.pair(finding.system).head_draft is None
    return is_plain and change.analysis(_adds_first_manifest) and not _is_harm_of_new_system(finding, change)


def _adds_first_manifest(change: RevisionPair) -> bool:
    request = change.context.request
    had_manifests = request.others.replaced or any(not source.is_other for source in change.base.sources)
    return not had_manifests and change.context.options.allow_new_ignores


def _is_only_documented(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the base files would have had the finding with the facts that the change adds."""
    is_first_live_manifest = change.matching_as_written.pair(finding.system).base_draft is None
    # A finding without harm is a mistake in the manifest itself. It is new, unless the whole manifest is.
    can_have_existed = bool(finding.harm) or is_first_live_manifest or _is_newly_linked(finding, change)
    with_documented_base = change.matching
    existed = with_documented_base.existed_before(finding) and can_have_existed
    if not existed and not _follows_from_declared_values(finding, change):
        return False
    return not _is_harm_of_new_system(finding, change)


def _is_newly_linked(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding's component has a workload that it didn't have in the base manifest."""
    pair = change.matching_as_written.pair(finding.system)
    if pair.base_draft is None or pair.head_draft is None:
        return False
    address = pair.head_draft.addresses.get(finding.component)
    return address is not None and address != pair.base_draft.addresses.get(finding.component)


def _follows_from_declared_values(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding only follows from fields that were unset, or from updated peaks."""
    # A new safeguard is a newly declared value too, but what remains after it is a partial fix.
    # It is left to `_is_left_by_repair`, so that the report shows the fix.
    return finding in (documented_risks_of(change) or ()) and not _is_left_by_repair(finding, change)


def documented_risks_of(change: RevisionPair) -> DocumentedRisks | None:
    """Return the existing risks that manifest edits only document, or None if no manifest is edited."""
    if not change.edits.pairs_with_edited_manifest:
        return None
    return change.analysis(DocumentedRisks)


def _is_harm_of_new_system(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the change adds a system, and another system suffers from the finding."""
    edited_systems = {pair.name: pair for pair in change.edits.pairs} if change.context.request.others.joined else {}
    if change.joined is None:
        return False
    adds_system = any(pair.base is None for pair in edited_systems.values())
    if not adds_system:
        return False
    is_in_unedited_system = finding.system not in edited_systems
    if is_in_unedited_system:
        return True

    workspace = change.joined.head.workspace
    subject = subject_of(finding, workspace)
    if finding.harm < LOSS_OF_DATA or not isinstance(subject, Component):
        return False
    # A repeated write or a shared consumer group is reported at our link, but damages another team's data.
    other_files = {system.document.name for system in workspace.systems.values() if system is not subject.system}
    is_at_call = route_steps(finding.path)[2:3] == ("calls",)
    if is_at_call:
        return target_in_other_system(finding, subject) is not None
    return any(related.file in other_files for related in finding.related)


def _follows_from_other_guess(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the base has the finding too when it is given the entry points guessed for the head."""
    with_entries = change.copies.base_with_head_entries
    return with_entries is not None and change.match(with_entries, change.head).existed_before(finding)


def _is_left_by_repair(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding is the remainder of a worse one on its component that the change partly fixed."""
    if change.matching.has_blocking_new_harm(finding):
        return False
    base_findings = change.matching.base_findings_of(finding.system, finding.component) if finding.component else []
    was_in_base = finding.fingerprint in change.matching.base_finding_of
    fixed = change.analysis(FixedFindings)
    # 1. An exceeded limit is now only close to being reached.
    if same_limit := [base for base in base_findings if is_same_limit(finding, base)]:
        return not was_in_base and all(has_more_room(finding, other) for other in same_limit)
    # 2. An overloaded component gets more capacity, and now lacks only a margin.
    overloads = (base for base in base_findings if is_margin_of(finding, base) and not was_in_base)
    if any(fixed.is_cleared(base) or change.matching.has_become_milder(base) for base in overloads):
        return True
    # 3. Adding a second instance turns an info finding into a warning.
    if was_in_base and any(
        is_milder_for_one_instance(finding, other) and fixed.is_cleared(other) for other in base_findings
    ):
        return True
    # 4. A fixed finding was hiding it. That never applies to a mistake in the manifest itself.
    if finding.mistake or not finding.harm:
        return False
    # An exposure that the base already reported wasn't hidden.
    if was_in_base and finding.exposure is not None:
        return False
    return any(_was_masked_by(base, finding, change) for base in base_findings if fixed.is_cleared(base))


def _was_masked_by(fixed: ReportedFinding, finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether a fixed, worse finding was hiding this finding.

    Either both have the same cause, or the new finding has no exposure and its field is unchanged.
    """
    was_worse = (fixed.severity, fixed.priority) > (finding.severity, finding.priority)
    pair = change.matching.pair(finding.system)
    base_causes = {tuple(pair.renamed(str(part)) for part in cause) for cause in fixed.causes}
    if not base_causes.isdisjoint(finding.causes):
        is_equally_urgent = (fixed.severity, fixed.priority) == (finding.severity, finding.priority)
        return was_worse or (is_equally_urgent and has_less_exposure(finding, fixed))
    return (
        was_worse and finding.exposure is None and not change.causes(finding.system).touches(route_steps(finding.path))
    )


def _was_masked_by_neighbour(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the risk is unchanged, and only shows because the change repairs another component."""
    if Trait.MASKED_BY_NEIGHBOURS not in finding.traits and not is_single_point(finding):
        return False
    return is_revealed_by_repair(finding, change)


def _is_imported(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding is about a resource that the change only imports, so that it ran before."""
    pair = change.matching.pair(finding.system)
    if pair.revisions is None or pair.head_draft is None:
        return False
    addresses = [pair.address_of(finding)]
    if not pair.is_added(finding.component):
        # A datastore's outage is also reported at its callers. Such a cause ends with (name, "component.loss").
        lost = (str(cause[-2]) for cause in finding.causes if cause[-1] == "component.loss")
        addresses += map(pair.head_draft.addresses.get, lost)
    return any(pair.revisions.is_imported(address) for address in addresses if address)


def _was_undecided(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the base revision had the finding on a resource that may or may not have been deployed.

    Such a resource had an unresolved `count`, `for_each` or condition, and the base has a placeholder for it.
    """
    pair = change.matching.pair(finding.system)
    if (placeholder := pair.decided.get(finding.component)) is None:
        return False
    base_findings = change.matching.base_findings_of(finding.system, pair.renamed(placeholder))
    # Such a resource gets milder findings, so only exposures are compared.
    return any(
        base.selector == finding.selector and not has_worsened(finding.exposure, base.exposure)
        for base in base_findings
    )


def _follows_from_lost_part(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding appears only because a part of production is no longer read."""
    coverage = change.coverage_diff(finding.system)
    is_about_the_change = finding.code in change.codes_of_changes
    if is_about_the_change:
        # An object only seems removed if its file has moved to a folder that isn't read.
        return finding.is_removed and coverage.is_moved_and_skipped(finding.file)
    return bool(coverage.lost) and all(map(coverage.follows_from_lost, change.causes(finding.system).suspects(finding)))


def _was_unread(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding comes only from values in a part that the base revision could not read."""
    coverage = change.coverage_diff(finding.system)
    if not coverage.regained:
        return False
    edits = change.causes(finding.system).suspects(finding)
    if is_copied_in(finding, change.matching.pair(finding.system), coverage.regained, change.context.file):
        # The local copy of a remote chart or module isn't an edit, so drop the new values of added files.
        edits = [edit for edit in edits if edit.before or change.context.file(edit.file).base]
    return all(map(coverage.follows_from_regained, edits))


def _was_unknown(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding comes only from values that a variable or a function hid before."""
    pair = change.matching.pair(finding.system)
    if pair.revisions is None:
        return False
    return change.causes(finding.system).only_become_known(finding)


def _follows_from_first_alarms(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether a missing alarm of an unchanged resource shows only because the change adds the first alarms."""
    # A missing alarm can be seen only in files that hold the monitoring.
    pair = change.matching.pair(finding.system)
    if pair.revisions is None or not finding.path.endswith((".alert", ".alert_at")):
        return False
    base_alarms = _alarms_of(pair.revisions.before)
    alarms_needed_to_report = SEVERAL if finding.path.endswith(".alert_at") else 1
    if len(base_alarms) >= alarms_needed_to_report:
        return False
    only_adds_alarms = base_alarms < _alarms_of(pair.revisions.after)
    return only_adds_alarms and _is_unchanged(pair.address_of(finding), pair.revisions)


def _alarms_of(production: Production) -> set[Address]:
    """Return the addresses of production's alarms, except those that only drive an autoscaler."""
    alarms = (alarm for monitoring in production.monitoring for alarm in monitoring.alarms)
    return {alarm.resource.address for alarm in alarms if not alarm.scales}


def _is_unchanged(address: Address | None, revisions: Revisions) -> bool:
    """Return whether both revisions have the resource at this address with the same content."""
    for resource in revisions.resources:
        if resource.address == address and resource.before and resource.after:
            return bool(resource.before.body.part.value == resource.after.body.part.value)
    return False


def _is_unused(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding says that nothing uses a component, or is on an unchanged one that nothing uses now.

    An added component isn't excused, because its risks would no longer count as new when it is first used.
    """
    if Trait.UNUSED_COMPONENT in finding.traits:
        return True
    is_unused = (finding.system, finding.component) in change.analysis(_newly_unused)
    return is_unused and not change.causes(finding.system).touches((COMPONENT, finding.component.partition("/")[0]))


def _newly_unused(change: RevisionPair) -> set[tuple[str, str]]:
    """Return the system and name of each component that is unused in the head, but wasn't in the base."""
    unused = (finding for finding in change.head.report.findings if Trait.UNUSED_COMPONENT in finding.traits)
    return {(finding.system, finding.component) for finding in unused if not change.matching.existed_before(finding)}


def _only_has_new_caller(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether a missing practice got more severe only because its unchanged component has new users."""
    # A missing practice is info until a flow needs its component, and a draft finds flows automatically.
    base_finding = change.matching.base_finding_of.get(finding.fingerprint)
    if not is_practice(finding):
        return False
    if base_finding is not None and has_less_exposure(base_finding, finding):
        return False
    pair = change.matching.pair(finding.system)
    edits = change.causes(finding.system)
    component_route = route_steps(finding.path)[:2]
    if edits.touches(component_route):
        return False

    # The new users come from a component that the deployment files add.
    adds_component = any(route[0] == COMPONENT and pair.is_added(route[1]) for route in edits.fields if route[1:])
    has_deployment_files = pair.revisions is not None
    only_severity_rose = base_finding is not None and finding.exposure is None
    if adds_component and has_deployment_files and only_severity_rose:
        return True
    # Or they come from a moved entry point. Some checks are silent until users are affected, so a base finding is only
    # required for a deployed object, which may have edits that no field shows.
    is_on_deployed_object = finding.address is not None
    if is_on_deployed_object and base_finding is None:
        return False
    return finding.component in behind_moved_entries(pair)


def _already_lacked_practice(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether a workload always lacked this practice, and only more instances or a declared use expose that."""
    pair = change.matching.pair(finding.system)
    route = route_steps(finding.path)
    field_keys = route[2:]
    is_of_workload = route[0] == COMPONENT and set(field_keys).isdisjoint(EDGE_KEYS)
    if not is_practice(finding) or not is_of_workload:
        return False
    if pair.base is None or pair.is_added(finding.component):
        return False

    was_reported = finding.fingerprint in change.matching.base_finding_of
    edits = change.causes(finding.system)
    # A deployed object may have edits that no field shows, so only a base finding proves that it lacked the practice.
    is_on_deployed_object = finding.address is not None
    if is_on_deployed_object and not was_reported:
        return False
    if field_keys and edits.touches(route):
        return False
    has_left_shared_finding = Trait.WHOLE_HOST in finding.traits and finding.exposure is None and not was_reported
    if has_left_shared_finding and any(field[:2] == route[:2] and "domains" in field for field in edits.fields):
        return True

    def only_exposes_it(field: ChangedField) -> bool:
        # Some practices, such as spreading, aren't reported at all for one instance.
        return _adds_instances(field, route) or (was_reported and _declares_use(field))

    return edits.follows_only_from(finding, only_exposes_it)


def _adds_instances(field: ChangedField, workload: Route) -> bool:
    """Return whether the edit raises the replica or node count of a workload that was already running."""
    if field.route[:2] != workload[:2] or field.route[2:3] not in (("replicas",), ("nodes",)):
        return False
    base = field.base.value if field.base else None
    head = field.head.value if field.head else None
    return isinstance(base, int) and isinstance(head, int) and 0 < base < head


def _declares_use(field: ChangedField) -> bool:
    """Return whether a manifest adds a flow or a link."""
    head = field.head
    if field.base is not None or head is None or not head.is_whole or head.snapshot.is_drafted(head.path):
        return False
    return head.path[-2] in ("flows", *EDGE_KEYS)


def _is_scaled_to_zero(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding only warns of a service's 0 replicas, in a change that scales one to 0."""
    if finding.harm or finding.severity > WARNING or route_steps(finding.path)[2:3] != ("replicas",):
        return False
    # The service may also be an idle alternative to the one that the change stops.
    stopping = (pair.head for pair in change.edits.pairs_with_stopped_service if pair.name == finding.system)
    services = (head.system.components.get(finding.component) for head in stopping if head and head.system)
    return any(service is not None and runs_nothing(service) for service in services)


def _is_like_siblings(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether an added component only skips a practice that at least two existing ones of its kind skip too."""
    pair = change.matching.pair(finding.system)
    if Trait.WHOLE_HOST in finding.traits and (
        base_finding := change.matching.base_finding_of.get(finding.fingerprint)
    ):
        # Siblings on a host share one finding. Only existing components have edits of single fields.
        field = route_steps(finding.path)[2:]
        edits_existing = any(route[2:] == field for route in change.causes(finding.system).fields)
        if not is_practice(finding) or edits_existing:
            return False
        # The exposure of such a finding counts the components that it covers.
        base_count = base_finding.exposure or 1
        head_count = finding.exposure or 1
        return _MIN_SIBLINGS <= base_count < head_count
    if not is_practice(finding) or not pair.is_added(finding.component):
        return False
    siblings = {
        other.component
        for other in change.head.report.findings
        if (other.system, other.selector) == (finding.system, finding.selector)
        and other.fingerprint in change.matching.base_finding_of
        and pair.kind_of(other.component) == pair.kind_of(finding.component)
    }
    return len(siblings) >= _MIN_SIBLINGS


# The first reason that applies counts. The order decides the sentence and the flags, never whether a finding is new.
REASONS = (
    # The same risk, no worse. These come first, so that no other reason lists a finding that nobody needs to hear of.
    NotNewReason("already existed at {revision}", _existed_before, is_listed=False, for_changes=True),
    NotNewReason("only names or formatting changed", _has_same_facts, is_listed=False),
    NotNewReason(RAISES_STAKES, only_raises_stakes),
    NotNewReason(REACHES_MORE_FLOWS, _only_reaches_more_flows),
    # Production had the risk, whatever the change edits.
    NotNewReason("it already exists on the merged branch", None, for_changes=True),
    NotNewReason("the change adds the first manifest", _is_in_first_manifest),
    NotNewReason("the change only documents an existing risk", _is_only_documented, is_documented=True),
    NotNewReason("only the inferred entry points changed", _follows_from_other_guess),
    # After those above, which show that nothing was repaired. Before those below, which would hide the repair.
    NotNewReason(
        "it remains from a more severe finding that was partly fixed", _is_left_by_repair, is_rest_of_fixed=True
    ),
    NotNewReason("it only shows now because another component was improved", _was_masked_by_neighbour),
    # One revision could not be seen. From the whole resource down to one value, because the larger cause explains more.
    NotNewReason("the resource is imported and was already running", _is_imported),
    NotNewReason("the resource may already have been deployed", _was_undecided),
    NotNewReason("it is caused by files that are no longer read", _follows_from_lost_part, for_changes=True),
    NotNewReason("its files weren't read before", _was_unread),
    NotNewReason("the value was unknown before", _was_unknown),
    NotNewReason("this alarm was already missing", _follows_from_first_alarms),
    # Nobody suffers from it. A component comes one commit before its first use, and goes one commit after its last.
    NotNewReason("the component is currently unused", _is_unused),
    # The checks of changes report the same edit, and one ignore comment must be enough to accept it.
    NotNewReason("scaling a service to 0 is reported separately", _is_scaled_to_zero, is_listed=False),
    # Last, because these risks do grow. They hold only for missing practices.
    NotNewReason("the component is unchanged and only gained a new caller", _only_has_new_caller),
    NotNewReason("the component already lacked this practice", _already_lacked_practice),
    NotNewReason("at least two similar components already have this finding", _is_like_siblings),
)


def why_not_new(finding: ReportedFinding, change: RevisionPair, is_merged: bool) -> NotNewReason | None:
    """Return the first reason why the finding is not new, or None if it is new."""
    is_of_change = finding.code in change.codes_of_changes
    for reason in REASONS:
        if is_of_change and not reason.for_changes:
            continue
        applies = reason.applies(finding, change) if reason.applies else is_merged
        if applies:
            return reason
    return None
