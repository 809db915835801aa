"""Finds how many instances are safe to run, by running all checks on the manifest with that number."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import fewest
from archlint.analysis.values import Known
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.request import Request
from archlint.engine.trials import Trials
from archlint.plugin import ERROR
from archlint.queries.runbook.instance_counts import (
    Demand,
    Limit,
    advised_counts,
    demand_for,
    instance_limits,
    most_instances,
    replicas_for_relief,
    replicas_route,
    with_conflict,
)
from archlint.queries.trials import advice_trials, outage_findings
from archlint.system.elements import Component, Service, stated

RUNS = 24
"""The most trials of the search. A service that is not checked by then gets no advice to scale."""

Counts = Mapping[Component, int]


class Scaling(Struct, frozen=True):
    """The advice on one service's instances: the count to scale to, its `trade_offs`, and the counts to `avoid`."""

    count: int | None
    trade_offs: tuple[str, ...]
    avoid: tuple[str, ...]


class _Harm(Struct, frozen=True):
    """The smallest tested `count` that causes a finding. Unless `is_alone`, other services have to grow too."""

    count: int
    finding: ReportedFinding
    is_alone: bool = True

    @property
    def condition(self) -> str:
        return "" if self.is_alone else " if you also scale out other services"

    @property
    def text(self) -> str:
        return f"{self.finding.summary or self.finding.message} ({self.finding.code})"


def scaling_advice(
    components: list[Component], analyses: Analyses, request: Request, trials: Trials[str]
) -> dict[Component, Scaling]:
    """Return the scaling advice for each service.

    Growth up to the count for peak load is tested first, because too few consumers hide the load on their dependencies.
    Only an error forbids that growth, and a warning is a trade-off.
    """
    services: list[Component] = [part for part in components if isinstance(part, Service)]
    advised = advised_counts(trials.findings(()))
    demands = {service: demand_for(service, analyses, advised) for service in services}
    current, targets = _instance_ranges(demands)
    at_peak = {service: min(demands[service].at_peak, count) for service, count in targets.items()}
    safe, unsafe = _try_growth(current, at_peak, request, trials)
    peak_harms = dict(unsafe)
    errors = {service: harm for service, harm in unsafe if harm.finding.severity == ERROR}
    reached = current | safe | {service: at_peak[service] for service in peak_harms if service not in errors}

    further = {service: count for service, count in targets.items() if reached[service] >= at_peak[service]}
    safe, unsafe = _try_growth(reached, further, request, trials)
    counts = {service: count for service, count in (reached | safe).items() if count > current[service]}
    harms = dict(unsafe) | errors
    return {
        service: _advice(service, demand, counts.get(service), peak_harms.get(service), harms.get(service))
        for service, demand in demands.items()
    }


def _advice(
    service: Component, demand: Demand, count: int | None, up_to_peak: _Harm | None, forbidden: _Harm | None
) -> Scaling:
    """Return the advice to scale to `count`, given the harm of serving the peak and the harm that forbids more."""
    if count is not None and count < replicas_for_relief(service):
        count = None  # it would cause a rebalance, and add no throughput
    limits = list(instance_limits(service))
    if forbidden is not None:
        warning = f"Do not run {forbidden.count} instances{forbidden.condition}. At that scale, {forbidden.text}"
        limits.append(Limit(forbidden.count - 1, warning, f"fix {forbidden.finding.code}"))
    trade_offs = []
    if up_to_peak is not None and count is not None and up_to_peak.count <= count:
        trade_offs.append(f"with {up_to_peak.count} or more instances{up_to_peak.condition}, {up_to_peak.text}")
    if count is not None and count < demand.at_peak:
        trade_offs.append(f"peak load still needs {demand.at_peak} instances")
    return Scaling(count, tuple(trade_offs), tuple(with_conflict(limit, demand) for limit in sorted(limits)))


def _try_growth(
    current: Counts, counts: Counts, request: Request, trials: Trials[str]
) -> tuple[dict[Component, int], list[tuple[Component, _Harm]]]:
    """Return how far each service can grow towards `counts` without a new finding, and the counts that cause one.

    All services are first scaled at once, with all checks. Only the checks that report something run again, to find the
    cause.
    """
    targets = {service: count for service, count in counts.items() if count > current[service]}
    worse = _added_by_growth(current, targets, trials) if targets else []
    if not worse:
        return targets, []
    codes = tuple(sorted({finding.code for finding in worse}))
    narrow_trials = advice_trials(replace(request, select=codes, extend_select=()))
    # A finding that one more instance eases is a shortage, not a harm of growing.
    shortages = _eased_by_one_more(worse, {**current, **targets}, narrow_trials)

    def harms(counts: Counts) -> list[ReportedFinding]:
        added = _added_by_growth(current, counts, narrow_trials)
        return [
            finding for finding in added if finding.fingerprint not in shortages and not _needs_more(finding, counts)
        ]

    return _search(current, targets, harms)


def _eased_by_one_more(findings: list[ReportedFinding], counts: Counts, trials: Trials[str]) -> set[str]:
    """Return the fingerprints of the findings that get milder if each service has one instance more than `counts`."""
    overrides = _overrides({service: count + 1 for service, count in counts.items()})
    after = {finding.fingerprint: finding for finding in outage_findings(trials.findings(overrides))}
    return {finding.fingerprint for finding in findings if _eases(finding, after.get(finding.fingerprint))}


def _added_by_growth(current: Counts, counts: Counts, trials: Trials[str]) -> list[ReportedFinding]:
    """Return the risks that are new or worse if some services grow to these counts, the worst first."""
    grown = {**current, **counts}
    # The advised step raises an autoscaler's minimum, so it can still reach its maximum.
    as_advised = _overrides(grown, keeps_maximum=True)
    added = outage_findings(trials.try_change(as_advised, since=()).new_or_worse())
    if any(stated(service.spec, "replicas.max") for service in counts):
        # An error that the maximum already causes isn't new, but the step must not bring it on.
        at_fixed_counts = trials.try_change(_overrides(grown), since=_overrides(current)).new_or_worse()
        added[:0] = (finding for finding in outage_findings(at_fixed_counts) if finding.severity == ERROR)
    # The DEC checks price these instances for a whole month, which is no reason not to scale in an incident.
    return [finding for finding in added if not finding.code.startswith("DEC")]


def _search(
    current: Counts, targets: Counts, harms: Callable[[Counts], list[ReportedFinding]]
) -> tuple[dict[Component, int], list[tuple[Component, _Harm]]]:
    """Find safe instance counts by bisection, in at most `RUNS` trials.

    A group of services that causes a finding is split in two, until it has a single service. Its lowest harmful count
    comes last.
    """
    safe: dict[Component, int] = {}
    unsafe: list[tuple[Component, _Harm]] = []
    too_many: dict[Component, int] = {}
    waiting = [dict(targets)]
    for _ in range(RUNS):
        if not waiting:
            break
        group = waiting.pop(0)
        worse = harms(safe | group)
        counts = list(group.items())
        service, count = counts[0]
        if not worse:
            safe |= group
        elif len(counts) > 1:
            waiting += [dict(counts[::2]), dict(counts[1::2])]
        else:
            too_many[service] = count
            alone = [finding for finding in harms(group) if finding.severity >= worse[0].severity]
            unsafe.append((service, _Harm(count, (alone or worse)[0], is_alone=bool(alone))))
        fitting = safe.get(service, current[service])
        if too_many.get(service, 0) > fitting + 1:
            waiting.append({service: (fitting + too_many[service]) // 2})
    return safe, unsafe


def _eases(finding: ReportedFinding, with_one_more: ReportedFinding | None) -> bool:
    """Return whether the finding has a lower exposure with one more instance."""
    return with_one_more is not None and (with_one_more.exposure or 0) < (finding.exposure or 0)


def _needs_more(finding: ReportedFinding, counts: Counts) -> bool:
    """Return whether the finding advises even more instances of a service that has grown."""
    count_by_route = {replicas_route(service): count for service, count in counts.items()}
    return any(count > count_by_route.get(route, count) for route, (count, _) in advised_counts([finding]).items())


def _instance_ranges(demands: Mapping[Component, Demand]) -> tuple[dict[Component, int], dict[Component, int]]:
    """Return the fewest and the most instances of each service that can grow."""
    current: dict[Component, int] = {}
    targets: dict[Component, int] = {}
    for service, demand in demands.items():
        least = fewest(service)
        most = most_instances(service, demand)
        if isinstance(least, Known) and most is not None and most > least.value:
            current[service] = max(1, least.value)
            targets[service] = most
    return current, targets


def _overrides(counts: Counts, *, keeps_maximum: bool = False) -> tuple[str, ...]:
    """Return the texts for `--set` that give the services these numbers of replicas, or raise their minimum to them."""
    overrides = []
    for service, count in counts.items():
        if keeps_maximum and count < (stated(service.spec, "replicas.max") or 0):
            overrides.append(f"{replicas_route(service)}.min={count}")
        elif stated(service.spec, "replicas") != count:
            overrides.append(f"{replicas_route(service)}={count}")
    return tuple(overrides)
