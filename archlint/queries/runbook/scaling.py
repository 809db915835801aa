"""Finds how many instances are safe to run, by running all checks on the manifest with that number."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.analysis.load.instances import fewest
from archlint.analysis.operations.platforms import platform_of
from archlint.analysis.values import Known
from archlint.engine.findings.results import ReportedFinding
from archlint.manifest.routes import format_route
from archlint.queries.runbook.advice import most_instances
from archlint.queries.trials import CheckRuns, added_by_advice
from archlint.records import dataclass
from archlint.system.elements import Component, Service, stated

RUNS = 24
"""The most trials. A service that is not judged by then gets no advice to grow."""

Counts = Mapping[Component, int]


@dataclass(frozen=True, slots=True)
class Growth:
    """`safe`: numbers of instances that bring no finding. `refused`: the smallest that was tried and brings one."""

    safe: Mapping[Component, int]
    refused: Mapping[Component, tuple[int, ReportedFinding]]


def growth(components: list[Component], runs: CheckRuns) -> Growth:
    """Return how many instances each service can run without a new finding, and the counts that cause one.

    Tries all services at once with all checks. Only the checks that object then run again, to find the cause.
    """
    now, targets = _instance_ranges(components)
    if not targets:
        return Growth({}, {})
    before = _findings_with_counts(now, runs)
    worse = added_by_advice(_findings_with_counts(now | targets, runs), before)
    if not worse:
        return Growth(targets, {})
    runs = runs.of_checks({finding.code for finding in worse})
    # A finding that one more instance eases is a shortage, not a harm of growing.
    one_more = {service: count + 1 for service, count in targets.items()}
    further = {finding.fingerprint: finding for finding in _findings_with_counts(one_more, runs)}
    shortages = {finding.fingerprint for finding in worse if _eases(finding, further.get(finding.fingerprint))}
    before = _findings_with_counts(now, runs)

    def harms(counts: Counts) -> list[ReportedFinding]:
        findings = added_by_advice(_findings_with_counts({**now, **counts}, runs), before)
        return [finding for finding in findings if finding.fingerprint not in shortages]

    return _search(now, targets, harms)


def _search(now: Counts, targets: Counts, harms: Callable[[Counts], list[ReportedFinding]]) -> Growth:
    """Halve each group of services that causes a finding, and at last the step of one service."""
    safe: dict[Component, int] = {}
    refused: dict[Component, tuple[int, ReportedFinding]] = {}
    waiting = [dict(targets)]
    for _ in range(RUNS):
        if not waiting:
            break
        group = waiting.pop(0)
        worse = harms(safe | group)
        counts = list(group.items())
        if not worse:
            safe |= group
        elif len(counts) > 1:
            waiting += [dict(counts[::2]), dict(counts[1::2])]
        else:
            service, count = counts[0]
            refused[service] = count, worse[0]
            if (fewer := (now[service] + count) // 2) > now[service]:
                waiting.append({service: fewer})
    return Growth(safe, refused)


def _eases(finding: ReportedFinding, further: ReportedFinding | None) -> bool:
    """Return whether the finding has a lower exposure with one more instance."""
    return further is not None and (further.exposure or 0) < (finding.exposure or 0)


def _instance_ranges(components: list[Component]) -> tuple[dict[Component, int], dict[Component, int]]:
    """Return the fewest and the most instances of each service that can grow."""
    now: dict[Component, int] = {}
    targets: dict[Component, int] = {}
    for part in components:
        if isinstance(part, Service) and platform_of(part) not in ("provider", "lambda"):
            least, most = fewest(part), most_instances(part)
            if isinstance(least, Known) and most is not None and most > least.value:
                now[part], targets[part] = max(1, least.value), most
    return now, targets


def _findings_with_counts(counts: Counts, runs: CheckRuns) -> list[ReportedFinding]:
    """Run the checks with these numbers of replicas, and return the findings."""
    changed = {part: count for part, count in counts.items() if stated(part.spec, "replicas") != count}
    routes = {part: format_route((*part.path, "replicas"), part.system.document.data) for part in changed}
    overrides = tuple(f"{part.system.name}:{routes[part]}={count}" for part, count in changed.items())
    return runs.findings(overrides)
