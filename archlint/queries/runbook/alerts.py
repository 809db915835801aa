"""The alerts of a runbook: those of the objectives, one for each loss, and one for each diagnostic query."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.technology import runs, server_of
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.queries.monitoring.rules import (
    DOWN_FOR,
    Alert,
    RuleGroup,
    down_query,
    scales_to_zero,
    service_level_rules,
    unmeasured_for,
    watched_entries,
)
from archlint.queries.monitoring.series import Series, first_of
from archlint.queries.runbook.model import RunbookPage
from archlint.queries.runbook.signals import ANSWERS
from archlint.system.elements import Network, Service, stated


def alert_rules(pages: Sequence[RunbookPage], analyses: Analyses, mapping: MetricMapping) -> list[RuleGroup]:
    """Return the Prometheus rule groups for runbook pages: those of the objectives, then one for each page."""
    components = {part.label: part for system in analyses.systems.values() for part in system.components.values()}
    names = {page.name for page in pages}
    groups = [group for group in service_level_rules(analyses, mapping) if group.component in names]
    entries = set(watched_entries(analyses))
    for page in pages:
        component = components[page.name]
        series = Series(component, mapping)
        # A ticket is usually enough, because the SLO alerts page someone if users are affected.
        severity = "page" if stated(component.spec, "tier") == "critical" else "ticket"
        losses = (
            Alert(_alert_name(page, words), query, DOWN_FOR, severity, summary, {})
            for words, query, summary in _loss_alerts(series, analyses, is_entry=component in entries)
        )
        # A database on a shared server has no metrics of its own to miss.
        is_on_shared_server = bool(server_of(component))
        alerts = [*losses, *_diagnosis_alerts(page)]
        if not is_on_shared_server:
            alerts += _missing_metrics_alert(page, series, lasts=unmeasured_for(component, analyses))
        team = analyses.ownership.on_call(component)
        groups.append(RuleGroup(f"component {page.name}", page.name, team, tuple(alerts)))
    return groups


def _loss_alerts(series: Series, analyses: Analyses, *, is_entry: bool) -> Iterator[tuple[str, str, str]]:
    """Yield the name, query and summary of the alerts that a component is down or has stopped consuming."""
    component = series.component
    name = series.component.label
    if scales_to_zero(component, analyses):
        return
    if node_up_queries := series.answers():
        yield (
            ANSWERS,
            f"({first_of(node_up_queries)}) < 1",
            f"a node of '{name}' isn't responding, or its exporter is down",
        )
    elif isinstance(component, Service | Network) and not is_entry:
        query = down_query(series, analyses, series.named("was-seen"))
        yield "is down", query, f"'{name}' has no ready instances, or has stopped reporting metrics"
    if not isinstance(component, Service):
        return
    for consume in component.consumes:
        topic = consume.topic
        group = str(consume.spec.group or "")
        if topic and (runs(topic, "rabbitmq") or (group and runs(topic, "kafka"))):
            kind = "kafka-consumers" if runs(topic, "kafka") else "rabbitmq-consumers"
            consumers = first_of(series.named(kind, topic=topic.name.partition("/")[2], group=group))
            summary = f"'{name}' isn't consuming: '{topic.name}' has no active consumers"
            yield f"does not consume {topic.name} {group}", f"({consumers}) == 0", summary


def _diagnosis_alerts(page: RunbookPage) -> Iterator[Alert]:
    """Yield an alert for each diagnostic query of a page that has a firing condition."""
    for diagnostic in page.diagnostics:
        if diagnostic.fires:
            summary = f"{page.name}: {diagnostic.title} {diagnostic.wrong}"
            yield Alert(_alert_name(page, diagnostic.shows), diagnostic.fires, "5m", "ticket", summary, {})


def _missing_metrics_alert(page: RunbookPage, series: Series, lasts: str) -> Iterator[Alert]:
    """Yield an alert that fires if a page's queries have no data, which would look like a healthy component.

    Every required query must have data. If all are optional, one is enough. If the component is itself an exporter, the
    alert stays silent while its exported metrics arrive.
    """
    required = [diagnostic for diagnostic in page.diagnostics if not diagnostic.is_optional]
    if required:
        query = first_of(f"absent({diagnostic.measured})" for diagnostic in required)
    else:
        query = f"absent({first_of(diagnostic.measured for diagnostic in page.diagnostics)})"
    if delivered := series.delivered():
        query = f"({query}) unless on () ({first_of(delivered)})"
    titles = ", ".join(diagnostic.title for diagnostic in required or page.diagnostics)
    summary = f"{page.name}: at least one of these metrics is missing, so it can't be alerted on: {titles}"
    if page.diagnostics:
        yield Alert(_alert_name(page, "is not measured"), query, lasts, "ticket", summary, {})


def _alert_name(page: RunbookPage, words: str) -> str:
    """Return the page's name and the words as a valid metric name, which does not start with a digit."""
    name = re.sub(r"[^A-Za-z0-9_]+", "_", f"{page.name} {words}").strip("_")
    return f"_{name}" if name[:1].isdigit() else name
