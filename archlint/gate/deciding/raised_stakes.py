"""Recognises an existing finding without an exposure, whose harm a change still makes larger."""

from __future__ import annotations

from archlint.analysis.duplicates.harm import Harm, harm_at_targets
from archlint.engine.findings.places import route_of
from archlint.engine.running.worse import has_worsened
from archlint.plugin import Known
from archlint.system.elements import Caller
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.revision_pair import RevisionPair

_NOTABLE_GROWTH = 2


def has_more_at_stake(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether its component's load more than doubles, or its messages now lead to another harmful write."""
    base_finding = change.matching_as_written.base_finding_of[finding.fingerprint]
    base_load, base_writes = _load_and_writes(base_finding, change.base.analyses)
    load, writes = _load_and_writes(finding, change.head.analyses)
    return has_worsened(load, base_load, tolerance=_NOTABLE_GROWTH) or writes > base_writes


def _load_and_writes(finding: ReportedFinding, analyses: Analyses) -> tuple[float | None, int]:
    """Return the peak load of the finding's component, and the harmful writes of the consumers of its publish."""
    system = analyses.systems.get(finding.system)
    component = system.components.get(finding.component) if system else None
    if component is None:
        return None, 0
    load = analyses.load.requests(component)
    publishes = component.publishes if isinstance(component, Caller) else ()
    topics = (publish.topic for publish in publishes if finding.path.startswith(route_of(publish)))
    consumers = {consume.consumer for topic in filter(None, topics) for consume in topic.consumers}
    calls = (call for consumer in consumers for call in consumer.calls)
    writes = sum(call.may_write and harm_at_targets(call) >= Harm.HARMFUL for call in calls)
    return load.value if isinstance(load, Known) else None, writes
