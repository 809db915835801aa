"""Rules for Prometheus: how fast each objective uses its error budget, and whether its entry still serves.

Alerts on the budget look at a long and a short window, as in "The Site Reliability Workbook", chapter 5.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.operations.platforms import platform_has, platform_of
from archlint.analysis.requests.slo_scope import USUAL_WINDOW
from archlint.common.time_units import HOUR
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.plugin import show
from archlint.queries.monitoring.objectives import Objective, distinct_names, duration, objectives_of
from archlint.queries.monitoring.series import Series, first_of, zero_if_only_probes
from archlint.system.elements import Component, Flow, stated

SHORTEST = 300.0
"""The window of the recorded rates; all longer ones are their sums."""
BURNS = (("page", 0.02, HOUR), ("page", 0.05, 6 * HOUR), ("ticket", 0.1, 24 * HOUR), ("ticket", 0.1, 72 * HOUR))
"""Severity, the share of the budget that is gone, and the long window. The short one is a twelfth of it."""
SLOWEST_BURN = {"page": 2.0, "ticket": 1.0}
"""Multiples of the allowed share of bad requests. Below 1, an alert would fire while the objective is met."""
BUSY = 1.0
"""From this many requests a second, ten minutes without any are not a normal pause."""
UNMEASURED_FOR, DOWN_FOR = "30m", "2m"


class Recording(Struct, frozen=True):
    name: str
    query: str
    labels: Mapping[str, str]


class Alert(Struct, frozen=True):
    """It fires when `query` has had a result for the time `lasts`."""

    name: str
    query: str
    lasts: str
    severity: str
    summary: str
    labels: Mapping[str, str]


class RuleGroup(Struct, frozen=True):
    """Rules about `component`, by its label, whose alerts go to `team`."""

    name: str
    component: str
    team: str | None
    rules: tuple[Recording | Alert, ...]


def service_level_rules(analyses: Analyses, mapping: MetricMapping, of: Flow | None = None) -> list[RuleGroup]:
    """Return a rule group for each objective, then for each entry of a flow that has an objective or is critical."""
    names = distinct_names(objectives_of(analyses.promises), with_system=True)
    entries = {entry: Series(entry, mapping) for entry in watched_entries(analyses, of)}
    groups = [
        RuleGroup(
            f"slo-{name}",
            objective.entry.label,
            analyses.ownership.on_call_for_flow(objective.flow),
            tuple(_objective_rules(objective, name, entries[objective.entry], analyses)),
        )
        for objective, name in names.items()
        if is_selected(objective.flow, of)
    ]
    return groups + [
        RuleGroup(
            f"entry {entry.label}",
            entry.label,
            analyses.ownership.on_call(entry),
            tuple(_entry_rules(series, analyses)),
        )
        for entry, series in entries.items()
    ]


def watched_entries(analyses: Analyses, of: Flow | None = None) -> list[Component]:
    """Return the entry components of the flows that have an objective or are critical. `of` selects one flow."""
    flows = (flow for system in analyses.own_systems for flow in analyses.promises.important_in(system))
    return [flow.entry for flow in flows if flow.entry and is_selected(flow, of)]


def is_selected(flow: Flow, of: Flow | None) -> bool:
    """Return whether `flow` is the flow `of`, or `of` is None."""
    # Compare by place, because the flow of a service's own objective is a new object each time.
    return of is None or (flow.system is of.system and flow.path == of.path)


def unmeasured_for(component: Component, analyses: Analyses) -> str:
    """Return how long a component's metrics may be missing before an alert fires."""
    return "1d" if scales_to_zero(component, analyses) else UNMEASURED_FOR


def scales_to_zero(component: Component, analyses: Analyses) -> bool:
    least = stated(component.spec, "replicas.min")
    return bool(least == 0) or (least is None and platform_has(component, "scales-to-zero"))


def _objective_rules(
    objective: Objective, name: str, series: Series, analyses: Analyses
) -> Iterator[Recording | Alert]:
    """Yield the recording rules of an objective, and its alerts on the error budget and on missing metrics."""
    labels = {"slo": name}
    latency_limit = objective.latency
    if latency_limit is None:  # an availability SLO
        requests = series.served(objective.flow)
        total = [source.rate() for source in requests]
        bad = [source.failure_rate() for source in requests]
    else:
        requests = series.timed(objective.flow)
        total = [source.timed_rate() for source in requests]
        bad = [source.slow_rate(latency_limit) for source in requests]
    yield Recording("slo:requests:rate5m", first_of(total), labels)
    yield Recording(
        "slo:bad_requests:rate5m",
        first_of([*bad, *zero_if_only_probes(requests, is_timed=latency_limit is not None)]),
        labels,
    )

    slo_text = f"{objective.measure}, {100 * objective.target:.10g}%"
    yield from _burn_rules(objective, name, slo_text)
    missing = f'absent(slo:bad_requests:rate5m{{slo="{name}"}})'
    summary = f"'{objective.flow.name}' has no metrics, so its SLO alerts can't fire ({slo_text})"
    yield Alert("ObjectiveIsNotMeasured", missing, unmeasured_for(objective.entry, analyses), "ticket", summary, labels)
    if latency_limit is not None:
        slow = first_of(source.possibly_slow_rate(latency_limit) for source in requests)
        yield Recording("slo:possibly_bad_requests:rate5m", slow, labels)
        yield _missing_bucket_alert(objective, name, latency_limit)


def _burn_rules(objective: Objective, name: str, slo_text: str) -> Iterator[Recording | Alert]:
    """Yield a recording of the share of bad requests for each window, and a burn-rate alert for each severity."""
    labels = {"slo": name}
    burns = _burn_thresholds(objective)
    for window in sorted({window for _, long, _ in burns for window in (long, _short_window(long))}):
        yield Recording(f"slo:bad_requests:ratio_rate{duration(window)}", _share_query("bad", name, window), labels)
    for severity in SLOWEST_BURN:
        conditions = [_burn_condition(name, long, share) for kind, long, share in burns if kind == severity]
        if conditions:
            summary = f"'{objective.flow.name}' is burning its error budget too fast ({slo_text})"
            yield Alert(f"ErrorBudgetBurns{severity.title()}", first_of(conditions), "2m", severity, summary, labels)


def _burn_thresholds(objective: Objective) -> list[tuple[str, float, float]]:
    """Return the severity, the long window, and the share of bad requests that fires, for each burn alert.

    No window is longer than that of the objective.
    """
    # With a budget longer than a month, an objective could be missed without any alert.
    budget_period = min(objective.window, USUAL_WINDOW)
    shares: dict[tuple[str, float], float] = {}
    for severity, budget_share, default_window in BURNS:
        window = max(SHORTEST, min(default_window, objective.window))
        burn_rate = max(budget_share * budget_period / window, SLOWEST_BURN[severity])
        allowed_bad_share = 1 - objective.target
        shares[severity, window] = burn_rate * allowed_bad_share
    return [(severity, window, share) for (severity, window), share in shares.items() if share < 1]


def _short_window(long: float) -> float:
    """Return the short window of a burn alert in seconds: a twelfth of the long one, and at least 5 minutes."""
    return max(SHORTEST, round(long / 12 / 60) * 60)


def _share_query(kind: str, name: str, window: float) -> str:
    """Return the query for the share of an SLO's requests in a window that are "bad" or "possibly_bad" (`kind`)."""
    part, whole = (f'slo:{series}:rate5m{{slo="{name}"}}' for series in (f"{kind}_requests", "requests"))
    if window <= SHORTEST:
        return f"{part} / {whole}"
    return f"sum_over_time({part}[{duration(window)}]) / sum_over_time({whole}[{duration(window)}])"


def _burn_condition(name: str, long: float, share: float) -> str:
    """Return the query that holds if the share of bad requests is above `share` in the long and the short window."""
    # The short window ends the alert soon after the errors end.
    windows = dict.fromkeys(map(duration, (long, _short_window(long))))
    above = (f'slo:bad_requests:ratio_rate{window}{{slo="{name}"}} > {share:.6g}' for window in windows)
    return f"({' and '.join(above)})"


def _missing_bucket_alert(objective: Objective, name: str, limit: float) -> Alert:
    """Return the alert for a histogram whose buckets are too far from `limit` to tell whether the objective is met."""
    window = min(HOUR, objective.window)
    allowed = f"{1 - objective.target:.6g}"
    query = (
        f"{_share_query('possibly_bad', name, window)} > {allowed}\nunless "
        f"{_share_query('bad', name, window)} > {allowed}"
    )
    summary = (
        f"'{objective.flow.name}' may be missing its {objective.measure} SLO. "
        f"Add a histogram bucket at {show(limit, 's')} to find out"
    )
    return Alert("LatencyBucketIsMissing", query, "15m", "ticket", summary, {"slo": name})


def _entry_rules(series: Series, analyses: Analyses) -> Iterator[Recording | Alert]:
    """Yield the rules that record an entry's request rate, and alert if it is down or its requests stop."""
    # An entry that is down or unreachable counts no failures, so its error budget looks untouched.
    entry = series.component
    labels = {"component": entry.label}
    matcher = f'component="{entry.label}"'
    rate = f"entry:requests:rate5m{{{matcher}}}"
    yield Recording("entry:requests:rate5m", first_of(source.rate() for source in series.served()), labels)
    if not scales_to_zero(entry, analyses):
        summary = f"'{entry.label}' has no ready instances, or has stopped reporting metrics"
        query = down_query(series, analyses, [f"count(last_over_time({rate}[1d]))"], f"count({rate})")
        yield Alert("EntryIsDown", query, DOWN_FOR, "page", summary, labels)
    # The query includes the alert's own state, so it keeps firing after the busy period has left the window.
    was_busy = f"min_over_time({rate}[10m] offset 15m) >= {BUSY:g}"
    already_firing = f'ALERTS{{alertname="RequestsHaveStopped", alertstate="firing", {matcher}}}'
    down_alert_firing = f'ALERTS{{alertname="EntryIsDown", alertstate="firing", {matcher}}}'
    query = f"count({was_busy} or {already_firing})\nunless count({rate} > 0 or {down_alert_firing})"
    summary = f"traffic to '{entry.label}' has dropped to zero"
    yield Alert("RequestsHaveStopped", query, "5m", "page", summary, labels)


def down_query(series: Series, analyses: Analyses, was_seen: Iterable[str], *is_alive: str) -> str:
    """Return a query that fires if the component has 0 instances, or if its metrics have disappeared.

    The `was_seen` queries have data if it reported in the past, and the `is_alive` queries if it still does.
    """
    platform = platform_of(series.component)
    pod_queries_by_platform = {"kubernetes": ("available-replicas", "ready-pods"), "unknown": ("available-replicas",)}
    instance_counts = series.named("targets-up", *pod_queries_by_platform.get(platform, ()))
    alive = [*is_alive, *(f"{query} > 0" for query in (*instance_counts, *series.named("reporting")))]
    vanished = f"({' or '.join(was_seen)}) unless ({' or '.join(alive)})"
    return first_of([*(f"{query} == 0" for query in instance_counts), f"({vanished})"])
