"""Finds how many instances are safe to run, by running all checks on the manifest with that number."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.analysis.load.instances import fewest
from archlint.analysis.operations.platforms import platform_of
from archlint.analysis.values import Known
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.request import Request
from archlint.engine.trials import Trials
from archlint.manifest.field_paths import format_route
from archlint.queries.runbook.advice import most_instances
from archlint.queries.trials import advice_trials, outage_findings
from archlint.records import dataclass, replace
from archlint.system.elements import Component, Service, stated

RUNS = 24
"""The most trials of the search. A service that is not checked by then gets no advice to scale."""

Counts = Mapping[Component, int]


@dataclass(frozen=True, slots=True)
class ScalingLimits:
    """Instance counts by service. `safe` causes no finding, and `unsafe` is the smallest tested count that does.

    The services in `only_with_others` are unsafe only because the others grow to their `safe` numbers too.
    """

    safe: Mapping[Component, int]
    unsafe: Mapping[Component, tuple[int, ReportedFinding]]
    only_with_others: frozenset[Component] = frozenset()


def growth(components: list[Component], request: Request, trials: Trials[str]) -> ScalingLimits:
    """Return how many instances each service can run without a new finding, and the counts that cause one.

    All services are first scaled at once, with all checks. Only the checks that report something run again, to find the
    cause.
    """
    current, targets = _instance_ranges(components)
    if not targets:
        return ScalingLimits({}, {})
    worse = _added_by_growth(current, targets, trials)
    if not worse:
        return ScalingLimits(targets, {})
    codes = tuple(sorted({finding.code for finding in worse}))
    narrow_trials = advice_trials(replace(request, select=codes, extend_select=()))
    # A finding that one more instance eases is a shortage, not a harm of growing.
    shortages = _eased_by_one_more(worse, targets, narrow_trials)

    def harms(counts: Counts) -> list[ReportedFinding]:
        added = _added_by_growth(current, counts, narrow_trials)
        return [
            finding for finding in added if finding.fingerprint not in shortages and not _needs_more(finding, counts)
        ]

    return _with_harms_alone(_search(current, targets, harms), harms)


def _eased_by_one_more(findings: list[ReportedFinding], counts: Counts, trials: Trials[str]) -> set[str]:
    """Return the fingerprints of the findings that get milder if each service has one instance more than `counts`."""
    overrides = _overrides({service: count + 1 for service, count in counts.items()})
    after = {finding.fingerprint: finding for finding in outage_findings(trials.findings(overrides))}
    return {finding.fingerprint for finding in findings if _eases(finding, after.get(finding.fingerprint))}


def _with_harms_alone(result: ScalingLimits, harms: Callable[[Counts], list[ReportedFinding]]) -> ScalingLimits:
    """Retest each unsafe count with only that service scaled. If it passes, add it to `only_with_others`."""
    unsafe = dict(result.unsafe)
    harmless = set()
    for service, (count, _) in result.unsafe.items():
        if worse := harms({service: count}):
            unsafe[service] = count, worse[0]
        else:
            harmless.add(service)
    return ScalingLimits(result.safe, unsafe, frozenset(harmless))


def _added_by_growth(current: Counts, counts: Counts, trials: Trials[str]) -> list[ReportedFinding]:
    """Return the risks that are new or worse if some services grow to these counts, the worst first."""
    added = outage_findings(
        trials.try_change(_overrides({**current, **counts}), since=_overrides(current)).new_or_worse()
    )
    # The DEC checks price these instances for a whole month, which is no reason not to scale in an incident.
    return [finding for finding in added if not finding.code.startswith("DEC")]


def _search(current: Counts, targets: Counts, harms: Callable[[Counts], list[ReportedFinding]]) -> ScalingLimits:
    """Find safe instance counts by bisection, in at most `RUNS` trials.

    A group of services that causes a finding is split in two. For a single service, the increase is halved.
    """
    safe: dict[Component, int] = {}
    unsafe: dict[Component, tuple[int, ReportedFinding]] = {}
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
            unsafe[service] = count, worse[0]
            if (fewer := (current[service] + count) // 2) > current[service]:
                waiting.append({service: fewer})
    return ScalingLimits(safe, unsafe)


def _eases(finding: ReportedFinding, with_one_more: ReportedFinding | None) -> bool:
    """Return whether the finding has a lower exposure with one more instance."""
    return with_one_more is not None and (with_one_more.exposure or 0) < (finding.exposure or 0)


def _needs_more(finding: ReportedFinding, counts: Counts) -> bool:
    """Return whether even more instances of a service that has grown would clear the finding."""
    count_by_path = {
        _replicas_route(part): count for part, count in counts.items() if part.system.name == finding.system
    }
    for fix in finding.clears_when:
        if fix.path in count_by_path and fix.value.isdigit() and int(fix.value) > count_by_path[fix.path]:
            return True
    return False


def _replicas_route(service: Component) -> str:
    return format_route((*service.path, "replicas"), service.system.document.data)


def _instance_ranges(components: list[Component]) -> tuple[dict[Component, int], dict[Component, int]]:
    """Return the fewest and the most instances of each service that can grow."""
    current: dict[Component, int] = {}
    targets: dict[Component, int] = {}
    for part in components:
        if isinstance(part, Service) and platform_of(part) not in ("provider", "lambda"):
            least = fewest(part)
            most = most_instances(part)
            if isinstance(least, Known) and most is not None and most > least.value:
                current[part] = max(1, least.value)
                targets[part] = most
    return current, targets


def _overrides(counts: Counts) -> tuple[str, ...]:
    """Return the texts for `--set` that give the services these numbers of replicas."""
    changed = {part: count for part, count in counts.items() if stated(part.spec, "replicas") != count}
    return tuple(f"{part.system.name}:{_replicas_route(part)}={count}" for part, count in changed.items())
