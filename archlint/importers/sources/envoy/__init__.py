"""Imports static Envoy configurations: a proxy, its upstream clusters, and its timeouts and retries."""

from __future__ import annotations

import os
from collections.abc import Sequence

from archlint.common.phrases import listed_names
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.envoy.calls import state_use
from archlint.importers.sources.envoy.clusters import Cluster, draft_cluster, hosts_of, points_at_proxy
from archlint.importers.sources.envoy.fields import duration_of, field_at, settings_of
from archlint.importers.sources.envoy.uses import (
    TELEMETRY_KEYS,
    ClusterUse,
    clusters_named_in,
    filters_of,
    technologies_of,
    uses_of,
)
from archlint.production.parts import Part, SourceFile

_GENERIC_NAMES = frozenset(
    {"envoy", "config", "bootstrap", "envoy-config", "envoy-proxy", "proxy", "service-envoy", "envoy-demo"}
)


def recognises(file: SourceFile) -> bool:
    return any(_is_bootstrap(document) for document in file.documents)


def _is_bootstrap(document: Part) -> bool:
    """Return whether a document is an Envoy configuration with static listeners or clusters."""
    static = field_at(document, "static_resources")
    return static["listeners"].is_list or static["clusters"].is_list


def draft_from(sources: Sources, draft: Draft) -> None:
    is_only_file = len(sources.files) == 1
    for file in sources.files:
        for document in file.documents:
            if _is_bootstrap(document):
                _draft_proxy(document, file, is_only_file, draft)


def _draft_proxy(document: Part, file: SourceFile, is_only_file: bool, draft: Draft) -> None:
    """Draft the proxy of one configuration, its clusters as components, and its calls to them."""
    static = field_at(document, "static_resources")
    origin = static.origin
    proxy = draft.component("services", _proxy_name(document, file, is_only_file, draft), origin)
    proxy.state("technology", "envoy", origin)
    listeners = list(static["listeners"].each())
    clusters = _draft_clusters(document, listeners, proxy, draft)
    uses = [use for listener in listeners for use in uses_of(listener)]
    uses += [
        ClusterUse(cluster, used_at, is_async=True)
        for key in TELEMETRY_KEYS
        for cluster, used_at in clusters_named_in(field_at(document, key))
    ]
    # The first route to a cluster wins, so start with those that retry writes.
    uses.sort(key=lambda use: not use.repeats_a_write)
    for use in uses:
        if (cluster_used := clusters.get(use.cluster)) is not None:
            state_use(proxy, cluster_used, use, draft)
    _state_control_plane(document, proxy, clusters)
    _state_idle_timeout(listeners, proxy)
    _note_gaps(document, uses, clusters, draft)


def _draft_clusters(document: Part, listeners: Sequence[Part], proxy: Component, draft: Draft) -> dict[str, Cluster]:
    """Return the static clusters by name, and draft components for those that don't lead back to the proxy."""
    technology_by_cluster = {
        use.cluster: technology for listener in listeners for use, technology in technologies_of(listener)
    }
    clusters = {}
    for part in field_at(document, "static_resources")["clusters"].each():
        cluster = Cluster(part, part["name"].text() or "", list(hosts_of(part)))
        if not points_at_proxy(cluster, document, listeners):
            draft_cluster(cluster, technology_by_cluster.get(cluster.name), proxy, draft)
        clusters[cluster.name] = cluster
    return clusters


def _proxy_name(document: Part, file: SourceFile, is_only_file: bool, draft: Draft) -> str:
    """Return the name of the proxy: from its `node`, or else from its file and folder."""
    node_name = as_name(document["node"]["cluster"].text() or document["node"]["id"].text() or "")
    if node_name:
        return node_name
    stem = as_name(os.path.basename(file.name).rpartition(".")[0])
    folder = as_name(os.path.basename(os.path.dirname(os.path.abspath(file.path)))) if file.path else ""
    name = stem if stem and stem not in _GENERIC_NAMES else "envoy"
    existing = draft.find(name)
    is_ambiguous = existing is not None or (name == "envoy" and not is_only_file)
    return f"{folder}-{name}" if folder and is_ambiguous else name


def _state_control_plane(document: Part, proxy: Component, clusters: dict[str, Cluster]) -> None:
    """Record that the proxy depends on the clusters that send its dynamic configuration."""
    # Without them, the proxy keeps serving with its last configuration.
    for name, origin in clusters_named_in(field_at(document, "dynamic_resources")):
        if name in clusters:
            for target in clusters[name].targets:
                if target != proxy.name:
                    proxy.depend(target, origin.noted("its configuration comes from there"), phase="control")


def _state_idle_timeout(listeners: Sequence[Part], proxy: Component) -> None:
    for listener in listeners:
        for network_filter in filters_of(listener):
            idle = field_at(settings_of(network_filter), "common_http_protocol_options", "idle_timeout")
            if idle.text() and proxy.stated("idle_timeout") is None:
                proxy.state("idle_timeout", duration_of(idle), idle.origin)


def _note_gaps(document: Part, uses: Sequence[ClusterUse], clusters: dict[str, Cluster], draft: Draft) -> None:
    """Add notes on unused clusters, routes to unknown clusters, and local rate limits."""
    static = field_at(document, "static_resources")
    used = {use.cluster for use in uses} | {
        name for name, _ in clusters_named_in(field_at(document, "dynamic_resources"))
    }
    unused = [name for name in clusters if name not in used]
    if unused:
        message = f"these clusters have no static route, so their callers are unknown: {listed_names(unused, most=6)}"
        draft.note(message, static["clusters"].origin, kind="unused-clusters", subjects=first_subjects(unused))
    undefined = sorted(name for name in used if name not in clusters)
    if undefined:
        message = f"ignored routes to clusters that aren't defined statically: {listed_names(undefined[:5])}"
        draft.note(message, static.origin, kind="undefined-clusters", subjects=undefined[:5])
    # The first letter is omitted so that both upper and lower case match.
    if "ocal_ratelimit" in document.file.text or "ocalRateLimit" in document.file.text:
        draft.note(
            "ignored a local rate limit because it applies per proxy and the number of proxies is unknown",
            static.origin,
        )


IMPORTER = Importer(
    title="a static Envoy configuration",
    recognises=recognises,
    draft_from=draft_from,
    can_say=("retries", "timeout"),
    of_calls=True,  # read after the sources that know what its clusters are
)
