"""Finds the risks that a change only redistributes, by splitting or merging the calls or publishes to one target."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator
from functools import cache

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.send_counts import amounts_of, comparable_totals, pace_of
from archlint.engine.findings.places import route_of
from archlint.system.elements import Send
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.matching.finding_keys import FindingKey
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

_KeyedFindings = Iterable[tuple["FindingKey", "ReportedFinding"]]


def redistributed(
    pairing: ElementPairing, keyed_base: _KeyedFindings, keyed_head: _KeyedFindings
) -> Iterator[tuple[ReportedFinding, list[ReportedFinding]]]:
    """Yield each finding on a split or merged call or publish with its base findings, unless its traffic grows."""
    base_groups = _by_key_and_target(pairing.base, keyed_base)
    for key, group in _by_key_and_target(pairing.head, keyed_head).items():
        base_group = base_groups.get(key)
        if not base_group or len(base_group) == len(group):
            continue
        base_total, total = comparable_totals(amounts_of(base_group), amounts_of(group))
        # With fewer findings and a lower total, one of the sends was fixed or deleted.
        is_partly_gone = len(group) < len(base_group) and exceeds(base_total, total)
        if not exceeds(total, base_total) and not is_partly_gone:
            yield from ((finding, list(base_group.values())) for finding in group.values())


def _by_key_and_target(
    snapshot: RevisionSnapshot, keyed_findings: _KeyedFindings
) -> dict[Hashable, dict[Send, ReportedFinding]]:
    """Group the findings on calls and publishes, so that `calls[db]` and `calls[db#2]` share one for each key."""

    @cache
    def sends_in(name: str) -> dict[str, Send]:
        system = snapshot.analyses.systems.get(name)
        return {route_of(send): send for send in system.sends} if system else {}

    groups: dict[Hashable, dict[Send, ReportedFinding]] = defaultdict(dict)
    for finding_key, finding in keyed_findings:
        system, route = finding.subject
        if send := sends_in(system).get(route):
            unnumbered_route = tuple(step.partition("#")[0] for step in finding_key.subject)
            group_key = (finding_key.system, finding_key.rule, finding_key.key, unnumbered_route, pace_of(send))
            groups[group_key][send] = finding
    return groups
