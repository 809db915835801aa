"""Writes notes on the series that match no component and on the components that are not measured, each with a fix."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Sequence
from difflib import get_close_matches
from itertools import islice

from archlint.analysis.technology import runs, server_of
from archlint.common.phrases import listed_names
from archlint.knowledge.metrics.mapping import unit_of
from archlint.manifest.names import normal
from archlint.prometheus.exporters import database_of, databases_of
from archlint.prometheus.history import History
from archlint.prometheus.matching import MAX_LISTED, Matching, setting_line, toml_line
from archlint.queries.monitoring.promql import MATCHER, accepts, negate, one_of
from archlint.system.elements import Component, Service

_STATUS_LABEL = re.compile("status|code|outcome|result")
_HTTP_STATUS = re.compile(r"[1-5](\d\d|xx|XX)")
_FAILED = "(?i)(server_)?error|fail(ed|ure)?"
_MAX_METRICS = 30
_NOT_INCOMING_REQUESTS = re.compile("client|outgoing|outbound|upstream|^(promhttp|prometheus|go|scrape)_")


def note_unmatched(components: Sequence[Component], unmeasured: Sequence[Component], matching: Matching) -> None:
    """Note the services and exporters that match no component, and the components whose load is not measured."""
    for store in unmeasured:
        if server := server_of(store):
            matching.note_of(f"load and size for {{}} are only measured as part of '{server.name}'", f"'{store.name}'")
    unmeasured = [component for component in unmeasured if not server_of(component)]
    services = [component for component in unmeasured if isinstance(component, Service)]
    _note_unmatched_services(components, services, matching)
    for note in islice(_unmatched_exporter_notes(unmeasured, matching), MAX_LISTED):
        matching.note(note)
    _note_shared_jobs(components, unmeasured, matching)
    for service in services[:MAX_LISTED]:
        note_own_metrics(service, matching)
    if unmeasured:
        listed = listed_names(component.name for component in unmeasured)
        matching.note(f"no load metrics found for {listed}. Set custom metric names under `metrics` in archlint.toml")


def _note_unmatched_services(
    components: Sequence[Component], unmeasured: Sequence[Service], matching: Matching
) -> None:
    """Note the request metrics that match no component, and suggest an unmeasured service with a similar name."""
    known = {normal(matching.series(component).setting("name") or component.name) for component in components}
    unmatched_names = [
        name
        for name, rows in sorted(matching.servers().items())
        if normal(name) not in known and not any(matching.is_matched(metric, row) for metric, row in rows)
    ]

    unscraped = [service.name for service in unmeasured if not matching.found_by(service, key="target", metric="up")]
    likely_components = {
        similar: name for name in unscraped for similar in get_close_matches(name, unmatched_names, n=1, cutoff=0.5)
    }
    for name in sorted(unmatched_names, key=lambda name: name not in likely_components)[:MAX_LISTED]:
        line = setting_line(likely_components.get(name, "NAME"), "name", name)
        matching.note(f"the request metrics for `{name}` don't match any component. To map them, set: {line}")
    if len(unmatched_names) > MAX_LISTED:
        matching.note(f"{len(unmatched_names) - MAX_LISTED} more services don't match any component")


def _unmatched_exporter_notes(unmeasured: Sequence[Component], matching: Matching) -> Iterator[str]:
    """Yield a note for each exporter job that matches no component, with the setting that would match it.

    If a job's instances or databases belong to several components, there is a note for each of them.
    """
    unmatched = [scraped for scraped in matching.exporters() if scraped.unmatched]
    for scraped in unmatched:
        exporter = scraped.exporter
        matchers_by_place = {scraped.name: scraped.matchers}
        candidates = [component for component in unmeasured if runs(component, *exporter.runs)]
        is_partly_matched = scraped.unmatched != scraped.instances
        if len(scraped.instances) > 1 and (len(candidates) > 1 or is_partly_matched):
            matchers_by_place = {
                instance: f"{scraped.matchers}, {one_of('instance', [instance])}" for instance in scraped.unmatched
            }
        jobs_of_technology = sum(other.exporter is exporter for other in unmatched)
        is_only_exporter = jobs_of_technology == 1 and len(matchers_by_place) == 1
        for place, matchers in matchers_by_place.items():
            databases = databases_of(exporter, matchers, matching) if is_only_exporter else []
            for name in _likely_owners(candidates, place, databases, is_only_exporter=is_only_exporter):
                line = setting_line(name, "exporter", matchers)
                yield f"the {exporter.technology} exporter at `{place}` matches no component. To map it, set: {line}"


def _likely_owners(
    candidates: Sequence[Component], job_or_instance: str, databases: Sequence[str], *, is_only_exporter: bool
) -> list[str]:
    """Return the names of the components that an exporter probably monitors, or the placeholder "NAME"."""
    named_like_database = [store.name for store in candidates if database_of(store, databases)]
    if named_like_database:
        return named_like_database
    if is_only_exporter and len(candidates) == 1:
        return [candidates[0].name]
    named_like_exporter = [store.name for store in candidates if store.name in job_or_instance]
    return named_like_exporter if len(named_like_exporter) == 1 else ["NAME"]


def _note_shared_jobs(components: Sequence[Component], unmeasured: Sequence[Component], matching: Matching) -> None:
    """Suggest a selector setting for each component whose scrape job also scrapes other programs."""
    # The alerts select by job, so they need a setting for a component that only another label names.
    template_by_service = {
        service.name: matching.found_by(service, key="target", metric="up")
        for service in components
        if isinstance(service, Service)
    }
    one_template_fits_all = len(set(template_by_service.values()) - {""}) == 1
    for component in components:
        series = matching.series(component)
        template = ""
        setting_path = ("components", component.name, "target")
        if series.exporter and not series.takes_only_exporter():
            template = matching.found_by(component, "exporter", series.exporter.metric)
            setting_path = ("components", component.name, "exporter")
        elif one_template_fits_all or component not in unmeasured:  # otherwise `note_own_metrics` suggests it
            template = template_by_service.get(component.name, "")
        if template in matching.in_shared_jobs:
            use_global_setting = one_template_fits_all and component.name in template_by_service
            line = toml_line(["target"] if use_global_setting else setting_path, template)
            matching.note_of(
                f"found {{}} in a shared scrape job. For alerts to work, set: {line}", f"'{component.name}'"
            )


def note_own_metrics(service: Component, matching: Matching) -> None:
    """Note the settings that would read a service's request metrics, if it has some that no convention names."""
    series = matching.series(service)
    target = matching.found_by(service, key="target", metric="up")
    template = target or "$target"  # the placeholder expands to the configured selector
    selector = series.filled("{" + template + "}")[0]
    settings = own_metrics(selector, matching)
    if settings and target in matching.in_shared_jobs:
        settings["target"] = target
    if "labels" in settings and series.setting("labels"):
        settings["labels"] += f", {series.setting('labels')}"
    if settings:
        matching.with_own_metrics.add(service)
        # An inline table is one line, but it must include all of the component's settings.
        all_settings = {**matching.mapping.components.get(service.name, {}), **settings}
        caveat = "" if "failed" in settings else " with no label for failures"
        line = toml_line(("components", service.name), all_settings)
        matching.note(f"'{service.name}' has custom metrics{caveat}. If they count its requests, set: {line}")


def own_metrics(target: str, matching: Matching) -> dict[str, str]:
    """Return suggested settings for the metrics of a scraped target whose names look like request metrics.

    `target` is `{matchers}`. The result is empty if there are no such metrics.
    """
    history = matching.history
    histograms, counters = _request_like_metrics(target, history)
    labels = {name: history.labels_of(name + target) for name in (*histograms, *counters)[:_MAX_METRICS]}
    # Prefer histograms, and then the metric with the most labels, which best separates routes and failures.
    ordered = sorted(labels, key=lambda name: (name not in histograms, -len(labels[name])))
    failure_matchers = {name: next(_failure_matchers(name + target, labels[name], history), "") for name in ordered}
    if not histograms and not any(failure_matchers.values()):  # they show neither latency nor failures
        return {}

    request_metric = next((name for name in ordered if failure_matchers[name]), ordered[0])
    settings = {
        "histogram": next(
            (name.removesuffix("_count") for name in (request_metric, *ordered) if name in histograms), ""
        ),
        "requests": "" if request_metric in histograms else request_metric,
        "failed": failure_matchers[request_metric],
        "labels": ", ".join(_probe_exclusions(request_metric + target, labels[request_metric], matching)),
    }
    return {key: value for key, value in settings.items() if value}


def _request_like_metrics(target: str, history: History) -> tuple[list[str], list[str]]:
    """Return a scraped target's duration histograms and counters whose names suggest incoming requests."""
    day = history.newest_day(f"up{target}") or history.last_day
    names = [name.replace(".", "_") for name in sorted(history.names_of(target, day))]
    names = [
        name for name in names if re.search("request|response|http", name) and not _NOT_INCOMING_REQUESTS.search(name)
    ]
    histograms = []
    for name in filter(unit_of, names):
        _, _, last_word = name.rpartition("_")
        is_classic = name.endswith("_count")
        is_native = unit_of(last_word) and not name.endswith("_total")  # its name ends with the unit
        if is_classic or is_native:
            histograms.append(name)
    counters = [name for name in names if name.endswith("_total") and not unit_of(name) and "bytes" not in name]
    return histograms, counters


def status_matcher(selector: str, history: History) -> str:
    """Return a matcher for the failed requests of a selector, or an empty string if no label shows failures."""
    return next(_failure_matchers(selector, history.labels_of(selector), history), "")


def _failure_matchers(selector: str, labels: Collection[str], history: History) -> Iterator[str]:
    """Yield a matcher for the failed requests for each status label that has HTTP codes or words for errors."""
    for label in filter(_STATUS_LABEL.search, labels):
        values = history.values_of(label, selector)
        if any(map(_HTTP_STATUS.fullmatch, values)):
            yield f'{label}=~"5.."'
        elif failed := [value for value in values if re.fullmatch(_FAILED, value)]:
            yield one_of(label, failed)


def _probe_exclusions(selector: str, labels: Collection[str], matching: Matching) -> Iterator[str]:
    """Yield a matcher that leaves out the probes, for each label that has values of probes."""
    known_exclusions = [
        matcher
        for convention in matching.mapping.conventions
        for matcher in MATCHER.finditer(convention.without_probes)
    ]
    for label in labels:
        probes = [
            value
            for value in matching.history.values_of(label, selector)
            if re.fullmatch(matching.mapping.probes["routes"], value)
            or any(matcher["label"] == label and not accepts(matcher, value) for matcher in known_exclusions)
        ]
        if probes:
            yield negate(one_of(label, probes))
