"""Finds where an Envoy configuration uses clusters: in routes, TCP proxies, filters and telemetry."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.importers.drafting.draft import Section
from archlint.importers.drafting.methods import demands_a_key, names_a_write
from archlint.importers.sources.envoy.fields import field_at, retry_conditions, settings_of
from archlint.importers.sources.envoy.words import resends
from archlint.production.parts import Origin, Part

_PROTOCOL_FILTERS: tuple[tuple[str, Section, str], ...] = (
    ("redis_proxy", "caches", "redis"),
    ("kafka_broker", "brokers", "kafka"),
    ("mongo_proxy", "datastores", "mongodb"),
    ("mysql_proxy", "datastores", "mysql"),
    ("postgres_proxy", "datastores", "postgresql"),
    ("zookeeper_proxy", "datastores", "zookeeper"),
)
"""Filters for the protocol of one technology, with the section and technology of their upstream."""
TELEMETRY_KEYS = ("access_log", "tracing", "stats_sinks", "http_tracer")
"""Keys whose clusters are used without a request that waits for them."""


class ClusterUse(Struct, frozen=True):
    """One use of a cluster. `is_async` means that no request waits for it."""

    cluster: str
    origin: Origin
    route: Part | None = None
    virtual_host: Part | None = None
    is_async: bool = False
    required: bool = True
    repeats_a_write: bool = False


def filters_of(listener: Part) -> Iterator[Part]:
    """Yield the filters of all filter chains of a listener."""
    for chain in (*field_at(listener, "filter_chains").each(), field_at(listener, "default_filter_chain")):
        yield from chain["filters"].each()


def technologies_of(listener: Part) -> Iterator[tuple[ClusterUse, tuple[Section, str]]]:
    """Yield each use of a cluster by a listener that has a protocol filter, with the section and technology."""
    filters = list(filters_of(listener))
    names = " ".join(
        f"{network_filter['name'].text()} {settings_of(network_filter)['@type'].text()}" for network_filter in filters
    )
    for word, section, slug in _PROTOCOL_FILTERS:
        # A filter's name has the word in snake case (`redis_proxy`), and its type in camel case (`RedisProxy`).
        if word in names or word.replace("_", "") in names.lower():
            for network_filter in filters:
                for cluster, origin in clusters_named_in(network_filter):
                    yield ClusterUse(cluster, origin), (section, slug)


def uses_of(listener: Part) -> Iterator[ClusterUse]:
    """Yield each use of a cluster by the routes, filters and telemetry of a listener."""
    for network_filter in filters_of(listener):
        settings = settings_of(network_filter)
        for host in field_at(settings, "route_config", "virtual_hosts").each():
            for route in host["routes"].each():
                yield from _uses_in_route(route, host)
        for http_filter in field_at(settings, "http_filters").each():
            filter_settings = settings_of(http_filter)
            yield from _uses_in_http_filter(filter_settings)
        for key in TELEMETRY_KEYS:
            for cluster, origin in clusters_named_in(field_at(settings, key)):
                yield ClusterUse(cluster, origin, is_async=True)
        # A filter that is not for HTTP, such as a TCP proxy, names its clusters directly.
        if not field_at(settings, "route_config") and not field_at(settings, "http_filters"):
            for cluster, origin in clusters_named_in(settings):
                yield ClusterUse(cluster, origin)


def _uses_in_http_filter(filter_settings: Part) -> Iterator[ClusterUse]:
    """Yield the clusters that an enabled HTTP filter calls. They are required unless the filter fails open."""
    required = not field_at(filter_settings, "failure_mode_allow").flag()
    # Unlike other filters, the rate limiter lets requests through by default if its service fails.
    if field_at(filter_settings, "rate_limit_service"):
        required = bool(field_at(filter_settings, "failure_mode_deny").flag())
    is_off = field_at(filter_settings, "filter_enabled", "default_value", "numerator").integer() == 0
    if not is_off:
        for cluster, origin in clusters_named_in(filter_settings):
            yield ClusterUse(cluster, origin, required=required)


def _repeats_a_write(route: Part, host: Part) -> bool:
    """Return whether a route retries writes that may have been handled, and demands no idempotency key."""
    policy = field_at(route["route"], "retry_policy") or field_at(host, "retry_policy")
    if field_at(policy, "num_retries").integer() == 0 or not resends(retry_conditions(policy)):
        return False
    # The route, its retry policy, or both may select requests by their method.
    header_matchers = (route["match"]["headers"], field_at(policy, "retriable_request_headers"))
    if any(map(demands_a_key, header_matchers)):
        return False
    # A route takes what matches all its headers; a policy retries what matches any.
    routed_methods, retried_methods = map(_method_matchers, header_matchers)
    if not all(map(names_a_write, routed_methods)):
        return False
    return any(map(names_a_write, retried_methods or routed_methods))


def _method_matchers(headers: Part) -> list[Part]:
    return [header for header in headers.each() if header["name"].text() == ":method"]


def _uses_in_route(route: Part, host: Part) -> Iterator[ClusterUse]:
    """Yield the clusters that a route mirrors requests to, and those that it sends them to."""
    action = route["route"]
    repeats_a_write = _repeats_a_write(route, host)
    for cluster, origin in clusters_named_in(field_at(action, "request_mirror_policies")):
        yield ClusterUse(cluster, origin, is_async=True)
    name = action["cluster"]
    if name.text():
        yield ClusterUse(name.text() or "", name.origin, action, host, repeats_a_write=repeats_a_write)
    for weighted in field_at(action, "weighted_clusters")["clusters"].each():
        if weighted["weight"].integer() != 0 and weighted["name"].text():
            yield ClusterUse(
                weighted["name"].text() or "", weighted["name"].origin, action, host, repeats_a_write=repeats_a_write
            )


def clusters_named_in(part: Part) -> Iterator[tuple[str, Origin]]:
    """Yield the name and origin of each cluster that a part of the configuration names, at any depth."""
    for key, inner in part.items():
        if key in ("cluster", "cluster_name", "clusterName", "collector_cluster", "collectorCluster") and inner.text():
            yield inner.text() or "", inner.origin
        elif key in ("weighted_clusters", "weightedClusters"):
            for weighted in inner["clusters"].each():
                if weighted["name"].text():
                    yield weighted["name"].text() or "", weighted["name"].origin
        else:
            yield from clusters_named_in(inner)
    for inner in part.each():
        yield from clusters_named_in(inner)
