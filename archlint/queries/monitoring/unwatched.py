"""Lists what the rules cannot watch, as far as the manifest and the configuration show. No server is asked."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.requests.objectives import limits_of
from archlint.analysis.technology import known_technology, server_of
from archlint.common.phrases import listed
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.queries.monitoring.series import Series
from archlint.system.elements import Broker, Cache, Datastore, Flow, Network, Service, stated

_LISTED = 8
_WITHOUT_METRICS = ("completion", "full_answers")


def unwatched_objectives(analyses: Analyses, mapping: MetricMapping, is_selected: Callable[[Flow], bool]) -> list[str]:
    """Return notes on the objectives of the selected flows that the rules cannot watch in full."""
    flows = [flow for system in analyses.own_systems for flow in analyses.promises.made_by(system)]
    return _quoted_notes(note for flow in filter(is_selected, flows) for note in _flow_notes(flow, analyses, mapping))


def _flow_notes(flow: Flow, analyses: Analyses, mapping: MetricMapping) -> Iterator[tuple[str, str]]:
    """Yield a note template and a name for each part of a flow's objective that metrics cannot show."""
    slo = analyses.promises.objective(flow)
    entry = flow.entry
    if slo is None or entry is None:
        return
    series = Series(entry, mapping)
    for field in _WITHOUT_METRICS:
        if stated(slo, field) is not None:
            yield f"no alert covers `slo.{field}` for {{}}, because there is no standard metric for it", flow.name
    if len(entry.entered_by) > 1 and not series.of_flow(flow):
        yield "alerts for {} count all requests at the entry point; set `metrics.flows` to separate flows", flow.name
    convention = series.served()[0].convention
    if series.exporter and not set(series.exporter.runs) & set(convention.used_for) and not series.is_configured():
        yield "the standard exporter for {} doesn't report errors or latency; set `metrics.convention`", entry.name
    if "$exporter" in convention.service and not series.setting("exporter"):
        yield "metrics for {} are matched by job name; if yours differs, set `exporter` in `metrics`", entry.name
    if not convention.histogram and limits_of(flow, slo):
        yield "the standard metrics for {} have no histogram; set `metrics.histogram` to alert on latency", entry.name
    yield from _failure_label_notes(series)


def _failure_label_notes(series: Series) -> Iterator[tuple[str, str]]:
    """Yield a note for each label that configured metrics need to show failures, unless `failed` is set."""
    if (series.setting("histogram") or series.setting("requests")) and not series.setting("failed"):
        for label in series.served()[0].status_labels():
            text = f"error alerts for {{}} need the `{label}` label; if your series lack it, set `failed` in `metrics`"
            yield text, series.component.name


def unwatched_components(analyses: Analyses, mapping: MetricMapping, labels: Collection[str]) -> list[str]:
    """Return notes on what the rules cannot watch for the components with these labels."""
    components = [component for system in analyses.systems.values() for component in system.components.values()]
    series = (Series(component, mapping) for component in components if component.label in labels)
    return _quoted_notes(note for queries in series for note in _component_notes(queries))


def _component_notes(series: Series) -> Iterator[tuple[str, str]]:
    """Yield a note template and a name for each exporter, backlog or label that may be missing."""
    component = series.component
    exporter = series.exporter
    technology = known_technology(series.component)
    if isinstance(component, Service):
        if not component.entered_by:
            yield from _failure_label_notes(series)
        for topic in filter(None, (consume.topic for consume in component.consumes)):
            if not (series.broker_with("lag", topic) or series.broker_with("age", topic)):
                yield "no alert covers the backlog of {}, because the broker has no known metric for it", topic.name
    elif isinstance(component, Datastore | Cache | Network | Broker):
        has_signals = exporter or server_of(component) or (technology and technology.signals)
        if not has_signals:
            yield (
                "no known exporter for {}, so an outage only shows in caller, pod and probe metrics",
                component.name,
            )
    if exporter and exporter.queues and exporter.without_queues and getattr(component, "topics", None):
        yield f"to monitor the queues in {{}}, {exporter.without_queues}", component.name
    if exporter and not (series.takes_only_exporter() or series.setting("exporter") or series.setting("name")):
        yield (
            "exporters for {} are matched by component name; if yours differ, set `exporter` in `metrics`",
            component.name,
        )


def _quoted_notes(notes: Iterable[tuple[str, str]]) -> list[str]:
    return grouped_notes((text, f"'{name}'") for text, name in notes)


def grouped_notes(notes: Iterable[tuple[str, str]]) -> list[str]:
    """Return each note template once, with all its names in place of the braces."""
    names: dict[str, dict[str, None]] = {}
    for text, name in notes:
        names.setdefault(text, {})[name] = None
    return [text.replace("{}", listed(list(subjects), most=_LISTED + 1)) for text, subjects in names.items()]
