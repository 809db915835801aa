"""Builds a runbook page's diagnostic queries, with the thresholds that the manifest implies."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.connection_growth import held_at_peak
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.operations.platforms import offers, platform_has
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.requests.objectives import LatencyLimit, limits_of
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import runs
from archlint.analysis.values import Known
from archlint.common.phrases import listed
from archlint.knowledge.technology import Signal, Technology
from archlint.plugin import show
from archlint.queries.monitoring.series import Requests, Series, first_of, zero_if_only_probes
from archlint.queries.runbook.model import DiagnosticQuery
from archlint.queries.runbook.titles import TITLES
from archlint.system.elements import Broker, Component, Consume, Element, Flow, Job, Service, given, stated

MAX_DIAGNOSTICS = 3
ANSWERS = "whether each node answers"
USUAL_LAG = 300.0
FAILURE_KINDS = ("instance", "zone")
"""The kinds of failure whose target counts, where a field states a target for each kind."""


def diagnostic_queries(
    series: Series, technology: Technology | None, analyses: Analyses
) -> tuple[DiagnosticQuery, ...]:
    """Return the first three diagnostic queries: what users see, the technology's signals, instances and callers."""
    component = series.component
    signals = _technology_diagnostics(series, technology, analyses)
    candidates: list[DiagnosticQuery] = []
    if platform_has(component, "instances"):
        served = _request_diagnostics(series, analyses)
        # A technology with its own signals counts as monitored even without request metrics.
        candidates += map(_as_optional, served) if signals else served

    lags = [lag for consume in _consumes(component) for lag in _lag_diagnostics(consume, series, analyses)]
    candidates += lags[:2]
    candidates += signals
    if isinstance(component, Job):
        candidates += _job_diagnostics(component, series)
    else:
        generic = [*_instance_diagnostics(series), *_caller_diagnostics(series), *_probe_diagnostics(series)]
        candidates += map(_as_optional, generic)
    return tuple(candidates[:MAX_DIAGNOSTICS])


def _technology_diagnostics(series: Series, technology: Technology | None, analyses: Analyses) -> list[DiagnosticQuery]:
    """Return the queries on the technology's own signals, then one on whether each node is up."""
    signals = list(_signal_diagnostics(series, technology, analyses)) if technology else []
    if node_up_queries := series.answers():
        # `_loss_alerts` adds this alert, even if the page has no room for the query.
        diagnostic = _without_alert(_diagnostic(ANSWERS, node_up_queries, "below 1", limit=1, is_above=False))
        diagnostic = replace(diagnostic, query=series.node_states(), _is_status=True)
        signals.append(_as_optional(diagnostic) if signals else diagnostic)
    return signals


def _diagnostic(
    shows: str,
    queries: Sequence[str],
    unhealthy_if: str,
    limit: float | None,
    *,
    is_generic: bool = True,
    is_above: bool = True,
    title: str = "",
) -> DiagnosticQuery:
    """Return a diagnostic query with its alert condition. The page shows the first query; the alert tries all."""
    measured = first_of(queries)
    compared = f"({measured})" if len(queries) > 1 or " or " in measured else measured
    operator = ">" if is_above else "<"
    alert_condition = "" if limit is None else f"{compared} {operator} {limit:.10g}"
    return DiagnosticQuery(
        shows,
        queries[0],
        unhealthy_if,
        is_generic,
        limit,
        is_above,
        alert_condition,
        measured,
        title=title or TITLES.get(shows, shows),
    )


def _as_optional(diagnostic: DiagnosticQuery) -> DiagnosticQuery:
    """Return the diagnostic query marked as one that may have no data."""
    return replace(diagnostic, is_optional=True)


def _without_alert(diagnostic: DiagnosticQuery) -> DiagnosticQuery:
    return replace(diagnostic, fires="")


def _consumes(component: Component) -> list[Consume]:
    """Return the consumptions of a component. For SQS, which has only queue metrics, return one for each queue."""
    if isinstance(component, Broker) and runs(component, "sqs"):
        return [topic.consumers[0] for topic in component.topics.values() if topic.consumers]
    return list(getattr(component, "consumes", ()))


def _signal_diagnostics(series: Series, technology: Technology, analyses: Analyses) -> Iterator[DiagnosticQuery]:
    """Yield a diagnostic query for each signal of the technology that the component offers."""
    for signal in technology.signals:
        if offers(series.component, signal.needs) and (
            diagnostic := _signal_diagnostic(signal, series, technology, analyses)
        ):
            yield diagnostic


def _signal_diagnostic(
    signal: Signal, series: Series, technology: Technology, analyses: Analyses
) -> DiagnosticQuery | None:
    """Return the diagnostic query for a technology's signal, or None if its threshold is unknown."""
    component = series.component
    threshold = _signal_threshold(signal, component, technology, analyses)
    if threshold is None:
        return None
    limit, basis = threshold
    is_above = signal.above is not None
    condition = f"{'above' if is_above else 'below'} {show(limit, signal.unit)}"
    if basis:
        condition += f" ({basis})"
    diagnostic = _diagnostic(
        signal.shows, series.watched(signal.query), condition, limit, is_generic=not basis, is_above=is_above
    )
    # Replication lag has no data without a replica.
    may_have_no_replica = signal.of == "rpo" and stated(component.spec, "nodes") is None
    is_optional = signal.optional or may_have_no_replica
    diagnostic = replace(diagnostic, is_optional=is_optional, _unit=signal.unit, _is_status=signal.is_status)
    return _without_alert(diagnostic) if component.kind in signal.normal_in else diagnostic


def _signal_threshold(
    signal: Signal, component: Component, technology: Technology, analyses: Analyses
) -> tuple[float, str] | None:
    """Return a signal's threshold and its basis, such as "80% of connections.max", or None if it is unknown.

    If `signal.of` names a field, the signal's level is a share of that field. Otherwise it is absolute, with no basis.
    """
    level = signal.below if signal.above is None else signal.above
    if level is None:
        return None
    if signal.of is None:
        return float(level), ""
    reference = _reference_value(component, signal.of, technology)
    if reference is None:
        return None
    value, name = reference
    threshold = level * value
    if signal.of == "rpo" and not threshold:  # a lag is never measured as 0
        return 1.0, "rpo is 0s"
    if signal.of == "connections.max":
        held = held_at_peak(component, analyses.load)
        if threshold <= held < value:  # the typical threshold would be exceeded at every peak
            return (held + value) // 2, f"halfway between the {show(held)} that pools hold at peak and {name}"
    if signal.of == "memory.size":
        working_set = (stated(component.spec, "memory.working_set") or 0) / (stated(component.spec, "shards") or 1)
        if threshold <= working_set < value:
            return (working_set + value) / 2, f"halfway between the working set and {name}"
    return threshold, name if level == 1 else f"{level:.0%} of {name}"


def _reference_value(component: Component, field: str, technology: Technology) -> tuple[float, str] | None:
    """Return the number that a signal's threshold is relative to, and a name for it, or None if it is unknown.

    It comes from the manifest's `field`, else from the matching technology setting, else from that setting's default.
    """
    if field == "rpo" and stated(component.spec, "nodes") == 1:  # there is no replica that could lag
        return None
    name = field
    value = stated(component.spec, field)
    if not isinstance(value, float | int):  # it may have a target for each kind of failure
        targets = [getattr(value, kind, None) for kind in FAILURE_KINDS]
        value = next((target for target in targets if target is not None), None)
    default = next((default for default in technology.defaults if default.field == field), None)
    if value is None and default is not None:
        setting = named_setting(component, default.key)
        if setting is None:
            value = default.value
            name = f"the default {default.key}"
        else:
            value = setting.value
            name = default.key
    if not isinstance(value, float | int):
        return None
    if field == "memory.size" and (shards := stated(component.spec, "shards")):
        return value / shards, "one shard's memory"
    return float(value), name


def _probe_diagnostics(series: Series) -> Iterator[DiagnosticQuery]:
    """Yield queries of blackbox_exporter on the success and time of probes. They need no help from the owner."""
    yield _diagnostic("probes that succeed", series.named("probe-success"), "below 1", 1, is_above=False)
    yield _diagnostic("time of a probe", series.named("probe-time"), "above 1s", 1)


def _caller_diagnostics(series: Series) -> Iterator[DiagnosticQuery]:
    """Yield queries on the failures and the p99 that a component's callers see."""
    calls = [call for call in series.component.incoming_calls if series.component in call.targets]
    if not calls:
        return
    requests = series.called()
    yield _diagnostic(
        "share of calls to it that fail", [source.failure_share() for source in requests], "above 1%", 0.01
    )
    waits = [(given(call.timeout), call.caller.label) for call in calls if call.has_timeout]
    if waits:
        timeout, caller = min(waits)
        yield _latency_diagnostic(
            "p99 that its callers see", requests, 0.99, 0.8 * timeout, f"80% of the timeout in '{caller}'"
        )


def _latency_diagnostic(
    shows: str, requests: Sequence[Requests], q: float, limit: float | None, why: str
) -> DiagnosticQuery:
    """Return the diagnostic query for a latency quantile above `limit`.

    If no one limit applies to all the requests, the query has no alert, and `why` says what is unhealthy.
    """
    quantiles = [*(source.quantile(q) for source in requests), *zero_if_only_probes(requests, is_timed=True)]
    by_route = requests[0].by_route().quantile(q)
    if limit is None:
        return replace(_diagnostic(shows, quantiles, why, None, is_generic=False), query=by_route)
    diagnostic = _diagnostic(shows, quantiles, f"above {show(limit, 's')} ({why})", limit, is_generic=False)
    # The alert counts slow requests, because a quantile is interpolated in its bucket and can be far too high.
    slow = first_of(f"({source.slow_rate(limit)}) / {source.timed_rate()}" for source in requests)
    return replace(diagnostic, query=by_route, fires=f"({slow}) > {1 - q:.6g}")


def _lag_diagnostics(consume: Consume, series: Series, analyses: Analyses) -> Iterator[DiagnosticQuery]:
    """Yield one query on how far a consumer is behind: the first of these that is possible.

    1. The age of the oldest message, if the broker reports it.
    2. The backlog compared with the allowed lag, if the message rate is known.
    3. The time to drain the backlog, if a lag target is set.
    4. The backlog, without a threshold.
    """
    topic = consume.topic
    if topic is None:
        return
    name = topic.name.partition("/")[2]
    rate = analyses.load.of_topic(topic)
    lag_target = allowed_lag(consume, analyses.objectives)
    max_lag = USUAL_LAG if lag_target is None else lag_target.seconds
    target_phrase = "" if lag_target is None else f"the {lag_target.field.removeprefix('slo.')} target of "
    if broker := series.broker_with("age", topic):
        queries = series.named(f"{broker}-age", topic=name)
        wrong = f"above {target_phrase}{show(max_lag, 's')}"
        title = f"age of the oldest message in '{name}'"
        yield _diagnostic(
            f"age of the oldest message of {name}", queries, wrong, max_lag, is_generic=not target_phrase, title=title
        )
        return
    group = str(consume.spec.group or "")
    broker = series.broker_with("lag", topic)
    if broker is None:
        return
    query_prefix = f"{broker}-group" if group and series.broker_with("group-lag", topic) else broker
    queries = series.named(f"{query_prefix}-lag", topic=name, group=group)
    title = f"backlog of '{name}'"
    if isinstance(rate, Known) and rate.value:
        wrong = f"above {show(max_lag * rate.value)} ({target_phrase}{show(max_lag, 's')} x {show(rate.value, '/s')})"
        yield _diagnostic(
            f"messages of {name} that wait",
            queries,
            wrong,
            max_lag * rate.value,
            is_generic=not target_phrase,
            title=title,
        )
    elif lag_target is not None:
        queries = series.named(f"{query_prefix}-wait", topic=name, group=group)
        wrong = f"above {target_phrase}{show(max_lag, 's')}"
        title = f"time to drain the {title}"
        yield _diagnostic(
            f"time that the waiting messages of {name} need", queries, wrong, max_lag, is_generic=False, title=title
        )
    else:
        yield _diagnostic(f"messages of {name} that wait", queries, "it keeps rising", None, title=title)


def _job_diagnostics(job: Job, series: Series) -> Iterator[DiagnosticQuery]:
    """Yield queries on a job's last success, its failed runs and its active runs."""
    may_be_cronjob = platform_has(job, "pods")
    query_names = ["since-cronjob-success"] if may_be_cronjob else []
    if not is_scheduled(job):
        query_names.append("since-push")
    queries = series.named(*query_names)
    due = None
    if job.spec.every is not None:
        longest_run = job.spec.duration_max or job.spec.every
        due = float(job.spec.every + longest_run)
    wrong = "above its interval" if due is None else f"above {show(due, 's')} (its interval plus one run)"
    yield _diagnostic("time since its last success", queries, wrong, due, is_generic=due is None)
    if may_be_cronjob:
        # Kubernetes keeps a failed run in its history, also after later ones have succeeded.
        yield _as_optional(_without_alert(_diagnostic("runs that failed", series.named("failed-runs"), "above 0", 0)))
        active = _as_optional(_diagnostic("runs at work", series.named("active-runs"), "above 1", 1))
        yield _without_alert(active) if job.spec.overlap is True else active


def _request_diagnostics(series: Series, analyses: Analyses) -> Iterator[DiagnosticQuery]:
    """Yield queries on a service's failures and latency, compared with the targets of its flows.

    At a flow's entry they have no alert, because the alerts on the error budget cover that.
    """
    component = series.component
    if not isinstance(component, Service) or analyses.load.only_consumes(component):
        return
    yield from _error_rate_diagnostics(series, component, analyses)
    yield from _served_latency_diagnostics(series, component, analyses)


def _error_rate_diagnostics(series: Series, service: Service, analyses: Analyses) -> Iterator[DiagnosticQuery]:
    """Yield the query on a service's error rate. Its threshold comes from an SLO, or is 1% if anything calls it."""
    shows = "share of requests that fail"
    served = series.served()
    alert_queries = [*(source.failure_share() for source in served), *zero_if_only_probes(served, is_timed=False)]
    page_query = served[0].by_route().failure_share()
    slo = analyses.objectives.availability(service)
    if slo is not None:
        allowed = 1 - slo.value
        wrong = f"above {show(allowed, 'fraction')} (the '{slo.flow.name}' SLO)"
        diagnostic = replace(_diagnostic(shows, alert_queries, wrong, allowed, is_generic=False), query=page_query)
        has_slo_alert = slo.flow.entry is service
        yield _without_alert(diagnostic) if has_slo_alert else diagnostic
    elif service.incoming or service.entered_by:
        yield replace(_diagnostic(shows, alert_queries, "above 1%", 0.01), query=page_query)


def _served_latency_diagnostics(series: Series, service: Service, analyses: Analyses) -> Iterator[DiagnosticQuery]:
    """Yield the query on a service's latency. Its threshold comes from an SLO, or is twice the declared p99."""
    if latency_targets := analyses.objectives.latency_at(service):
        limit = latency_targets[-1]
        shows = f"{limit.name} of its answers"
        if isinstance(limit.at, Flow):
            diagnostic = _flow_latency_diagnostic(shows, series, limit.at, limit)
        else:
            why = f"the '{limit.at.name}' SLO"
            diagnostic = _overall_latency_diagnostic(shows, series, service, limit.q, limit.seconds, why)
        diagnostic = replace(diagnostic, title=f"{limit.name} latency")
        with_slo_alerts: Sequence[Element] = service.entered_by or [service]
        yield _without_alert(diagnostic) if limit.at in with_slo_alerts else diagnostic
    elif p99 := stated(service.spec, "latency.p99"):
        yield _overall_latency_diagnostic("p99 of its answers", series, service, 0.99, 2 * p99, "twice its latency.p99")


def _overall_latency_diagnostic(
    shows: str, series: Series, service: Service, q: float, limit: float, why: str
) -> DiagnosticQuery:
    """Return the query for a limit on all of a service's requests. It has no row for each route if routes differ."""
    requests = series.timed()
    diagnostic = _latency_diagnostic(shows, requests, q, limit, why)
    flow_targets = (target for flow in service.entered_by for target in limits_of(flow, SloScope.objective(flow)))
    has_slower_flow = any(target.seconds > limit for target in flow_targets)
    if has_slower_flow or any(operation.latency for operation in service.operations.values()):
        return replace(diagnostic, query=requests[0].quantile(q))
    return diagnostic


def _flow_latency_diagnostic(shows: str, series: Series, flow: Flow, limit: LatencyLimit) -> DiagnosticQuery:
    """Return the query for the strictest flow's SLO, with a threshold only if it selects no other requests."""
    entry = series.component
    field = limit.field.removeprefix("slo.")
    targets = {other.name: getattr(SloScope.objective(other), field, None) for other in entry.entered_by}
    has_internal_callers = any(call.caller.kind != "client" for call in entry.incoming_calls)
    is_for_all = set(targets.values()) == {limit.seconds} and not has_internal_callers
    if is_for_all or series.of_flow(flow):
        requests = series.timed(None if is_for_all else flow)
        return _latency_diagnostic(shows, requests, limit.q, limit.seconds, f"the '{flow.name}' SLO")
    slos = [f"{show(seconds, 's')} for '{name}'" for name, seconds in targets.items() if seconds is not None]
    why = f"a flow's routes exceed its own SLO ({listed(slos, most=4)})"
    return _latency_diagnostic(shows, series.timed(), limit.q, None, why)


def _instance_diagnostics(series: Series) -> Iterator[DiagnosticQuery]:
    """Yield queries on ready instances, their memory and their restarts."""
    spec = series.component.spec
    count = stated(spec, "replicas.min") or stated(spec, "replicas") or stated(spec, "nodes")
    on_kubernetes = offers(series.component, "kubernetes")
    # Outside Kubernetes this works only for services: one exporter may report for all nodes of a store.
    scraped = platform_has(series.component, "scraped") and isinstance(series.component, Service)
    if not on_kubernetes and not scraped:
        return
    ready, restarts = [], []
    if on_kubernetes:
        ready += series.named("ready-pods")
        restarts += series.named("pod-restarts")
    if scraped:
        ready += series.named("targets-up")
        restarts += series.named("process-restarts")
    if isinstance(count, int):
        yield _diagnostic("instances that are ready", ready, f"below {count}", count, is_generic=False, is_above=False)
    limit = stated(spec, "memory.limit")
    if on_kubernetes and isinstance(limit, float | int):
        wrong = f"above {show(0.9 * limit, 'B')} (90% of memory.limit)"
        yield _diagnostic(
            "memory of an instance", series.named("container-memory"), wrong, 0.9 * limit, is_generic=False
        )
    yield _diagnostic("restarts in the last 10 minutes", restarts, "above 0", 0)
