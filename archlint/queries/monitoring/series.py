"""Builds the queries of one component: the templates of the mapping, filled with its names."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from decimal import Decimal
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.memo import once
from archlint.analysis.technology import running, runs, server_of
from archlint.knowledge.metrics.figures import Exporter, field_metric_rules
from archlint.knowledge.metrics.mapping import PER_SECOND, Convention, MetricMapping
from archlint.queries.deployed_names import imported_names
from archlint.queries.monitoring import buckets
from archlint.queries.monitoring.promql import MATCHER, STRING, escape_for_string, negate, with_matchers
from archlint.system.elements import Cache, Component, Datastore, Flow, Service, System, Topic, stated

_TOKEN = re.compile(rf"{STRING}|[A-Za-z_:][\w:]*+|\}}")
_SELECTOR = re.compile(r"\$(service|target|exporter|address)\b")
_NAME_PLACEHOLDER = re.compile(r"\$(name|object|resource|topic|group)")
_NAMESPACED_LABELS = ("deployment", "statefulset", "cronjob", "job_name", "pod", "container", "horizontalpodautoscaler")
_CUSTOM_METRIC_KEYS = frozenset({"requests", "histogram", "unit"})
_CUSTOM_CONVENTION_KEYS = _CUSTOM_METRIC_KEYS | {"failed"}
_ANY_JOB = 'job!=""'


def first_of(queries: Iterable[str]) -> str:
    """Join queries with `or`, so that the first with data counts. The same requests may have several metrics."""
    return "\nor ".join(dict.fromkeys(queries))


class Requests(Struct, frozen=True):
    """The PromQL selectors for one component's requests, in one metric naming convention.

    `counted` selects all requests, `failed` the errors, and `timed` the histogram's count. `bucket` selects its
    buckets, and has no closing brace. `per_second` converts seconds to its unit. Sums are grouped `by` these labels.
    """

    counted: str
    failed: str
    timed: str
    bucket: str
    per_second: int
    convention: Convention
    by: tuple[str, ...] = ()

    def by_route(self) -> Requests:
        """Return these selectors grouped by HTTP route. Health checks get their own rows, so they aren't excluded."""
        probes = self.probe_matchers()
        labels = dict.fromkeys(matcher["label"] for matcher in MATCHER.finditer(", ".join(probes)))
        return replace(self.without(probes), by=tuple(labels))

    def narrowed(self, matchers: str) -> Requests:
        """Return these selectors with more label matchers added."""
        return replace(
            self,
            counted=with_matchers(self.counted, matchers),
            failed=with_matchers(self.failed, matchers),
            timed=with_matchers(self.timed, matchers),
            bucket=f"{self.bucket}, {matchers}" if matchers else self.bucket,
        )

    def probe_matchers(self) -> list[str]:
        """Return the label matchers in `counted` that exclude health check and scrape routes."""
        matchers = MATCHER.finditer(self.convention.without_probes)
        return [
            matcher[0]
            for matcher in matchers
            if matcher["label"] in self.convention.routes and matcher[0] in self.counted
        ]

    def without(self, matchers: Iterable[str]) -> Requests:
        """Return these selectors with the given label matchers removed."""
        requests = self
        for matcher in matchers:
            requests = requests.replacing(f", {matcher}", "")
        return requests

    def replacing(self, old: str, new: str) -> Requests:
        """Return these selectors with other label matchers in place of `old`."""
        selectors = (self.counted, self.failed, self.timed, self.bucket)
        counted, failed, timed, bucket = (selector.replace(old, new) for selector in selectors)
        return replace(self, counted=counted, failed=failed, timed=timed, bucket=bucket)

    def successful(self) -> Requests:
        """Return the selectors of successful requests, or of all requests if no single matcher identifies failures."""
        failed = self._failure_matchers()
        if len(failed) != 1:
            return self
        (matcher,) = failed
        return self.narrowed(negate(matcher.group())).narrowed(negate(self.convention.also_failed))

    def status_labels(self) -> list[str]:
        """Return the labels, such as the status code, that every series needs so that failures can be told apart.

        A label that only failures have, as in `error_type!=""`, is left out.
        """
        return [matcher["label"] for matcher in self._failure_matchers() if not matcher[0].endswith('!=""')]

    def with_status(self) -> str:
        """Return the selector of the counted requests that have the labels that would show a failure."""
        needed = (f'{label}!=""' for label in self.status_labels())
        return with_matchers(self.counted, ", ".join(matcher for matcher in needed if matcher not in self.counted))

    def _failure_matchers(self) -> list[re.Match[str]]:
        """Return the label matchers that the selector of failures has, and that of all requests does not."""
        return [matcher for matcher in MATCHER.finditer(self.failed) if matcher[0] not in self.counted]

    def time_rate(self) -> str:
        """Return the query for the time spent in requests each second, in the unit of the histogram."""
        return self._summed_rate(self.timed.replace("_count{", "_sum{", 1))

    def bucket_rates(self) -> str:
        """Return the query for the rate of each histogram bucket."""
        # `bucket` is stored without its closing brace.
        return f"sum by ({', '.join(('le', *self.by))}) (rate({self.bucket}}}[5m]))"

    def rate(self) -> str:
        """Return the query for the requests a second."""
        return self._summed_rate(self.counted)

    def failure_rate(self) -> str:
        """Return the query for failures a second. It gives 0 if none fails, and no data if no request has a status."""
        failed = " or ".join(f"rate({selector}[5m])" for selector in self.failures())
        return f"{self._sum(failed)} or 0 * {self._summed_rate(self.with_status())}"

    def failures(self) -> list[str]:
        """Return the selectors of failed requests. A series may match several."""
        also = self.convention.also_failed
        return [self.failed, with_matchers(self.counted, also)] if also else [self.failed]

    def failure_share(self) -> str:
        """Return the query for the share of requests that fail."""
        return f"({self.failure_rate()}) / {self.rate()}"

    def timed_rate(self) -> str:
        """Return the query for the requests a second that the histogram counts."""
        return self._summed_rate(self.timed)

    def slow_rate(self, seconds: float) -> str:
        """Return the query for the rate of requests that certainly took longer than `seconds`.

        Without a bucket at that time, the next larger one decides.
        """
        fast = f"min without (le) (rate({self._buckets(buckets.at_least(self._bound(seconds)))}[5m]))"
        return f"{self.timed_rate()} - sum({fast})"

    def possibly_slow_rate(self, seconds: float) -> str:
        """Return the query for the rate of requests that may have taken longer: the next smaller bucket decides."""
        fast_buckets = self._buckets(buckets.at_most(self._bound(seconds)))
        surely_fast = f"max without (le) (rate({fast_buckets}[5m]))"
        all_buckets = self.bucket + "}"
        # If the histogram has no bucket that small, `0 * count` gives 0 instead of no data.
        return f"{self.timed_rate()} - (sum({surely_fast}) or 0 * count({all_buckets}))"

    def fast(self, seconds: float) -> str:
        """Return the selector of the histogram bucket at exactly `seconds`."""
        return self._buckets(buckets.exactly(self._bound(seconds)))

    def quantile(self, q: float) -> str:
        """Return the query for a quantile of the latency, in seconds."""
        query = f"histogram_quantile({q:g}, {self.bucket_rates()})"
        return query if self.per_second == 1 else f"{query} / {self.per_second}"

    def _sum(self, query: str) -> str:
        return f"sum by ({', '.join(self.by)}) ({query})" if self.by else f"sum({query})"

    def _summed_rate(self, selector: str) -> str:
        return self._sum(f"rate({selector}[5m])")

    def _bound(self, seconds: float) -> Decimal:
        """Return seconds as a bucket bound, in the unit of the histogram."""
        return Decimal(f"{seconds:.9g}") * self.per_second

    def _buckets(self, matcher: str) -> str:
        """Return the selector of the histogram buckets that `matcher` accepts."""
        # `bucket` is stored without its closing brace.
        return f"{self.bucket}, {matcher}}}"


def zero_if_only_probes(served: Iterable[Requests], *, is_timed: bool) -> list[str]:
    """Return fallback queries that give 0, instead of no data, for a service that only gets health checks."""
    # A service that has had only probes is measured, but its requests have no series.
    queries = []
    for requests in served:
        probe_filters = requests.probe_matchers()
        if not probe_filters:
            continue
        unfiltered = requests.without(probe_filters)
        selector = unfiltered.bucket + "}" if is_timed else unfiltered.with_status()
        queries.append(f"0 * count({selector})")
    return queries


def _is_up(exporter: Exporter) -> str:
    """Return the template of a query that gives 1 for each node that answers."""
    selector = f"{exporter.metric}{{$exporter}}"
    # Any other metric shows a live node just by existing, so `>= bool 0` turns its value into 1.
    return selector if exporter.metric.endswith("_up") else f"{selector} >= bool 0"


def _exporter_metrics(name_words: list[str], monitored: Collection[Component]) -> list[str]:
    """Return a metric of each known exporter whose technology is named, or run by a monitored component."""
    metrics = []
    for exporter in field_metric_rules().exporters:
        technology_names = {*exporter.runs, *exporter.short}
        if set(name_words) & technology_names or any(runs(target, *exporter.runs) for target in monitored):
            metrics.append(exporter.metric)
    return metrics


def _scrape_job_selector(name_words: list[str]) -> str:
    """Return the `up` selector of the Prometheus job that scrapes an exporter with this name."""
    # The job of an exporter is usually named after what it watches: `postgres`, not `postgres-exporter`.
    job = "[-_.]".join(word for word in name_words if word not in ("exporter", "prometheus")) or "prometheus"
    return f'up{{job=~"(.*/)?(prometheus[-_])?{job}([-_]exporter)?"}}'


class Series:
    """Builds one component's PromQL queries. Methods return alternatives, with the most common first."""

    def __init__(self, component: Component, mapping: MetricMapping) -> None:
        self.component = component
        self._mapping = mapping
        overrides = mapping.components.get(component.label) or mapping.components.get(component.name, {})
        # The global metric names don't apply to a component that selects its own convention.
        ignored_keys = {*_CUSTOM_CONVENTION_KEYS, "service"} if "convention" in overrides else set()
        inherited = {key: value for key, value in mapping.settings.items() if key not in ignored_keys}
        self._settings = inherited | dict(overrides)

    def named(self, *names: str, topic: str = "", group: str = "") -> list[str]:
        """Return the mapping's queries with these names, filled in for this component."""
        templates = (template for name in names for template in self._mapping.queries[name])
        return [query for template in templates for query in self.filled(template, topic=topic, group=group)]

    def broker_with(self, measure: str, topic: Component) -> str | None:
        """Return the slug under which the mapping has a `lag` or `age` query for the topic's broker, or None."""
        technology = running(topic)
        slugs = () if technology is None else technology.lineage
        return next((slug for slug in slugs if f"{slug}-{measure}" in self._mapping.queries), None)

    def filled(self, template: str, *, topic: str = "", group: str = "") -> list[str]:
        """Return the variants of a query or selector template, with the names of this component filled in."""
        return [self._fill(variant, topic, group) for variant in self._variants(template)]

    @cached_property
    def exporter(self) -> Exporter | None:
        """Return the usual exporter of the component's technology, or None.

        A logical store has none, because an exporter shows the whole server.
        """
        known = (exporter for exporter in field_metric_rules().exporters if runs(self.component, *exporter.runs))
        return next(known, None) if server_of(self.component) is None else None

    def takes_only_exporter(self) -> bool:
        """Return whether every exporter of this technology can be assumed to monitor this component.

        That holds if the configuration doesn't identify its exporter, and no other component may run the technology.
        """
        if self.exporter is None or self.setting("exporter") or self.setting("name"):
            return False
        others = (other for other in self.component.system.components.values() if other is not self.component)
        return not any(_may_run(other, self.exporter) for other in others)

    def most_exporters(self) -> int:
        """Return how many exporter instances the component can have. A job with more shows other servers too."""
        counts = (stated(self.component.spec, field) for field in ("nodes", "replicas.max", "replicas"))
        return next((count for count in counts if isinstance(count, int)), 1)

    def watched(self, template: str) -> list[str]:
        """Return the filled queries, plus a fallback that matches any job if this is the only such exporter."""
        queries = self.filled(template)
        if self.exporter is None or "$exporter" not in template or not self.takes_only_exporter():
            return queries
        for_any_job = template.replace("$exporter", _ANY_JOB)
        fallback = f"({for_any_job}) unless on () ({self._other_exporters_query(self.exporter)})"
        return [*queries, self._fill(fallback)]

    def _other_exporters_query(self, exporter: Exporter) -> str:
        """Return a query that has data if Prometheus scrapes more such exporters than this component can have."""
        selector = f"{exporter.metric}{{{_ANY_JOB}}}"
        seen_in_last_day = f"{selector} or (up{{{_ANY_JOB}}} and on (job, instance) last_over_time({selector}[1d]))"
        max_instances = self.most_exporters()
        too_many_instances = f"count(count by (instance) ({seen_in_last_day})) > {max_instances}"
        if max_instances <= 1:
            return too_many_instances
        several_jobs = f"count(count by (job) ({seen_in_last_day})) > 1"
        return f"{too_many_instances} or {several_jobs}"

    def answers(self) -> list[str]:
        """Return queries that give 0 while a node or its exporter is lost, or none without a known exporter."""
        if self.exporter is None:
            return []
        template = self._mapping.queries["answers"][0].replace("$is_up", _is_up(self.exporter))
        return self.watched(template.replace("$metric", self.exporter.metric))

    def node_states(self) -> str:
        """Return a query with a row for each node, which is 1 while it answers. Return "" without a known exporter."""
        return "" if self.exporter is None else self.filled(_is_up(self.exporter))[0]

    def delivered(self) -> list[str]:
        """If the component is itself an exporter or Prometheus, return selectors whose data proves that it works."""
        name_words = re.findall(r"[^-_.]+", self.component.name.lower().replace("exporter", "-exporter-"))
        monitored = [target for edge in self.component.outgoing if edge.phase == "control" for target in edge.targets]
        has_exporter_name = "exporter" in name_words or ("metrics" in name_words and bool(monitored))
        is_exporter = has_exporter_name and isinstance(self.component, Service)
        if not is_exporter and not runs(self.component, "prometheus"):
            return []
        metrics = _exporter_metrics(name_words, monitored)
        if not metrics and any(edge.fails_requests for edge in self.component.outgoing):
            return []  # an application, such as `invoice-exporter`
        selectors = [f"{metric}{{{_ANY_JOB}}}" for metric in metrics]
        selectors.append(_scrape_job_selector(name_words))
        return [self._fill(selector) for selector in selectors]

    def timed(self, flow: Flow | None = None) -> list[Requests]:
        """Return the selectors of served requests that have a histogram. If none has, return all; they find no data."""
        served = self.served(flow)
        return [requests for requests in served if requests.convention.histogram] or served

    def served(self, flow: Flow | None = None) -> list[Requests]:
        """Return the selectors of the requests that the component answers, without probes.

        With `flow`, select only its requests, if the configuration tells them apart.
        """
        conventions = [convention.configured(self._settings) for convention in self._conventions()]
        return [requests for convention in conventions for requests in self._requests(convention, self.of_flow(flow))]

    def of_flow(self, flow: Flow | None) -> str:
        """Return the label matchers that select a flow's requests, or "" if the configuration has none."""
        if flow is None:
            return ""
        return self._mapping.flows.get(flow.label) or self._mapping.flows.get(flow.name) or ""

    def possibly_served(self, flow: Flow | None = None) -> list[Requests]:
        """Return request selectors for the usual metric conventions, then for all others that could apply.

        If the configuration chose a convention, only that one is used.
        """
        defaults = self._conventions()
        selectors = self.served(flow)
        if self.is_configured():
            return selectors
        for convention in self._mapping.conventions:
            if convention in defaults or convention.counted_by == "caller":
                continue
            # The job that scrapes this component's exporter may also scrape a proxy of another technology.
            is_matched_by_scrape_job = "$exporter" in convention.service
            if self.exporter is not None and is_matched_by_scrape_job:
                continue
            # A second matcher (after a comma) picks one reporter of a request. A configured `service` would drop it.
            if "service" in self._settings and "," in convention.service[0]:
                continue
            selectors += self._requests(convention.configured(self._settings), self.of_flow(flow))
        return selectors

    def is_configured(self) -> bool:
        """Return whether the configuration says how the component's requests are counted."""
        return "convention" in self._settings or not _CUSTOM_CONVENTION_KEYS.isdisjoint(self._settings)

    def as_callee(self, convention: Convention) -> list[Requests]:
        """Return the selectors for all calls to this component, in a convention for client-side metrics."""
        return list(self._requests(convention, flow_matchers=""))

    def as_caller(self, templates: Iterable[str]) -> list[str]:
        """Return the label matchers of the templates, filled in for this component and without braces."""
        return [selector[1:-1] for template in templates for selector in self.filled(f"{{{template}}}")]

    def setting(self, key: str) -> str:
        """Return a metrics setting of the configuration for this component, or ""."""
        return self._settings.get(key, "")

    def called(self) -> list[Requests]:
        """Return the selectors of the calls to this component, as its callers count them."""
        is_store = isinstance(self.component, Datastore | Cache) and stated(self.component.spec, "model") != "object"
        conventions = self._conventions_for("database-client" if is_store else "http-client")
        return [requests for convention in conventions for requests in self._requests(convention, flow_matchers="")]

    def _conventions(self) -> list[Convention]:
        """Return the metric conventions: the configured one, or those of the technology and protocol."""
        if "convention" in self._settings:
            return [
                convention
                for convention in self._mapping.conventions
                if convention.name == self._settings["convention"]
            ]
        technology = running(self.component)
        protocols = {call.spec.protocol for call in self.component.incoming_calls}
        speaks_grpc = protocols == {"grpc"} or runs(self.component, "grpc")
        lineage = technology.lineage if technology else ()
        defaults = self._conventions_for(*lineage, "grpc" if speaks_grpc else "http")
        has_custom_metrics = not _CUSTOM_METRIC_KEYS.isdisjoint(self._settings)
        if has_custom_metrics:
            return [self._convention_for_custom_metrics(defaults)]
        # The technology's own conventions come before those of the protocol.
        return sorted(defaults, key=lambda convention: set(lineage).isdisjoint(convention.used_for))

    def _convention_for_custom_metrics(self, defaults: list[Convention]) -> Convention:
        """Return the first default, with the probe and route labels of those that the custom metrics resemble.

        A metric resembles a convention if it has that convention's metric name, with any prefix.
        """
        custom_names = (self.setting("histogram").removesuffix("_bucket"), self.setting("requests"))
        first = defaults[0]
        similar = []
        for convention in defaults:
            standard_names = (convention.requests, convention.histogram or convention.requests)
            if convention is first or any(name.endswith(standard_names) for name in custom_names):
                similar.append(convention)
        probes = ", ".join(convention.without_probes for convention in similar)
        routes = tuple(dict.fromkeys(label for convention in similar for label in convention.routes))
        return replace(first, without_probes=probes, routes=routes)

    def _conventions_for(self, *uses: str) -> list[Convention]:
        return [convention for convention in self._mapping.conventions if not set(uses).isdisjoint(convention.used_for)]

    def _requests(self, convention: Convention, flow_matchers: str) -> Iterable[Requests]:
        """Yield the selectors of the requests in a convention, a set for each way to match the service."""
        service_matchers = (variant for selector in convention.service for variant in self._variants(selector))
        for service in service_matchers:
            matchers = ", ".join(filter(None, (service, flow_matchers)))
            matchers = ", ".join((matchers, *self._without_probes(convention, matchers)))
            failed = f"{matchers}, {convention.failed}" if convention.failed else matchers
            requests = Requests(
                counted=self._fill(f"{convention.requests}{{{matchers}}}"),
                failed=self._fill(f"{convention.failures or convention.requests}{{{failed}}}"),
                timed=self._fill(f"{convention.histogram}_count{{{matchers}}}"),
                # This selector stays open, so that a matcher on `le` can be appended.
                bucket=self._fill(f"{convention.histogram}_bucket{{{matchers}}}").removesuffix("}"),
                per_second=PER_SECOND[convention.unit],
                convention=convention,
            )
            # If other libraries use the same metric name, the status label tells their series apart.
            yield replace(requests, counted=requests.with_status()) if convention.shared_name else requests

    def _without_probes(self, convention: Convention, matchers: str) -> Iterable[str]:
        """Return the matchers that exclude probes, except on labels by which the configuration selects routes."""
        configured = MATCHER.finditer(f"{matchers}, {self.setting('labels')}")
        # `=` and `=~` select values, while `!=` and `!~` only exclude some.
        selecting_labels = {matcher["label"] for matcher in configured if "!" not in matcher["operator"]}
        probe_filters = MATCHER.finditer(convention.without_probes)
        return dict.fromkeys(matcher.group() for matcher in probe_filters if matcher["label"] not in selecting_labels)

    def _variants(self, template: str) -> list[str]:
        """Return a copy of the template for each combination of the selectors, such as `$service`, that it names."""
        variants = [template]
        for name in dict.fromkeys(_SELECTOR.findall(template)):
            variants = [text.replace(f"${name}", selector) for text in variants for selector in self._selectors(name)]
        return variants

    def _selectors(self, name: str) -> Iterable[str]:
        """Return the matchers for a placeholder such as `$service`: the configured one, or the mapping's."""
        if name in self._settings:
            return [self._settings[name]]
        # `$product` matches any name or abbreviation of the exporter's technology.
        product = "|".join((*self.exporter.runs, *self.exporter.short)) if self.exporter else "exporter"
        templates = (template.replace("$product", product) for template in self._mapping.selectors[name])
        return dict.fromkeys(variant for template in templates for variant in self._variants(template))

    def _fill(self, template: str, topic: str = "", group: str = "") -> str:
        """Return the template with names filled in, and with the configured labels and renames applied."""
        name = self._names["name"]
        values = {**self._names, "topic": topic, "group": group}
        query = MATCHER.sub(lambda matcher: self._fill_matcher(matcher, values), template)
        labels = MATCHER.sub(lambda matcher: self._fill_matcher(matcher, values), self._settings.get("labels", ""))
        # Replacing each closing brace appends the configured labels to every selector.
        replaced = {**self._mapping.rename, "}": f", {labels}}}" if labels else "}"}
        return _TOKEN.sub(lambda token: replaced.get(token[0], token[0]), query).replace("$name", name)

    def _fill_matcher(self, matcher: re.Match[str], values: dict[str, str]) -> str:
        """Return a label matcher with names filled in, and with other components that would match excluded."""
        label, operator, text = matcher.groups()
        is_pattern = "~" in operator
        filled = _NAME_PLACEHOLDER.sub(lambda name: escape_for_string(values[name[1]], is_pattern=is_pattern), text)
        others = self._others_matched(text, values) if operator == "=~" else ""
        # `$object` is a Kubernetes name, which is only unique within its namespace.
        if label in _NAMESPACED_LABELS and "$object" in text:
            filled += self._namespace_matcher
        return f"{label}{operator}{filled}" + (f', {label}!~"{others}"' if others else "")

    def _others_matched(self, pattern: str, values: dict[str, str]) -> str:
        """Return a pattern for the other components that a name pattern would match too, or "".

        `api-.*` would count the pods of `api-gateway`, and `.*db.*` the calls to `orders-db`.
        """
        # Only patterns with a trailing wildcard, such as `"$name-.*"` or `".*$resource.*"`, are handled.
        shape = re.fullmatch(r'"(\.\*)?\$(name|object|resource)(-?)\.\*"', pattern)
        if shape is None:
            return ""
        leading_wildcard, placeholder, separator = shape.groups(default="")
        own_name = values[placeholder]
        stem = own_name + separator
        matched = []
        for name in dict.fromkeys(other[placeholder] for other in self._other_names):
            is_match = stem in name if leading_wildcard else name.startswith(stem)
            if is_match and name != own_name:
                matched.append(escape_for_string(name, is_pattern=True))
        return f"{leading_wildcard}({'|'.join(matched)}).*" if matched else ""

    @cached_property
    def _names(self) -> Mapping[str, str]:
        """Return the component's name in the manifest (`name`), Kubernetes (`object`) and the cloud (`resource`)."""
        if name := self._settings.get("name"):
            return {"name": name, "object": _object_name(name), "resource": name}
        return _names_in_labels(self.component)

    @cached_property
    def _other_names(self) -> list[Mapping[str, str]]:
        """Return the names of the other components that contain one of this component's names."""
        own_names = _names_in_labels(self.component)
        return [
            names
            for other, names in _names_in_system(self.component.system).items()
            if other is not self.component
            and (
                own_names["name"] in names["name"]
                or own_names["object"] in names["object"]
                or own_names["resource"] in names["resource"]
            )
        ]

    @cached_property
    def _namespace_matcher(self) -> str:
        """Return a matcher to append if a workload in another namespace has the same name, or ""."""
        namespace = imported_names(self.component).namespace
        is_shared = namespace and any(other["object"] == self._names["object"] for other in self._other_names)
        return f', namespace="{namespace}"' if is_shared else ""


def _names_in_labels(component: Component) -> Mapping[str, str]:
    """Return the component's name in the manifest, in Kubernetes, and as a part of its name in the cloud."""
    name = component.name
    deployed = imported_names(component).name or name
    # Prefer `orders` to `orders-prod`, because it also matches a resource named `orders-production`.
    return {"name": name, "object": _object_name(deployed), "resource": name if name in deployed else deployed}


@once
def _names_in_system(system: System) -> Mapping[Component, Mapping[str, str]]:
    return {part: _names_in_labels(part) for part in system.components.values() if not isinstance(part, Topic)}


def unused_names(mapping: MetricMapping, systems: Collection[System]) -> list[str]:
    """Return a note for each name in the metrics configuration that no manifest of the run has."""
    components = {name for system in systems for part in system.components.values() for name in (part.name, part.label)}
    flows = {name for system in systems for flow in system.flows.values() for name in (flow.name, flow.label)}
    unused = [("component", name) for name in mapping.components if name not in components]
    unused += [("flow", name) for name in mapping.flows if name not in flows]
    return [
        f"`metrics.{kind}s.{name}` in the configuration is unused, because no {kind} has that name"
        for kind, name in unused
    ]


def _may_run(component: Component, exporter: Exporter) -> bool:
    """Return whether a component runs the exporter's technology, or is of that kind and sets no technology."""
    if isinstance(component, Topic) or server_of(component):
        return False
    section = component.path[0]
    is_unknown = section == exporter.section and section != "networks" and running(component) is None
    return is_unknown or runs(component, *exporter.runs)


def _object_name(name: str) -> str:
    """Return the name as a Kubernetes object has it: in lower case, with hyphens."""
    return name.lower().replace("_", "-")
