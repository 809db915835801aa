"""Finds what a manifest mentions, so that a run only loads the checks that have something to check."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from functools import cache

from archlint.analysis.memo import once
from archlint.analysis.technology import catalogue_of, known_technology, running, technology_of
from archlint.manifest.fast_path.specs import Spec
from archlint.manifest.text.comments import may_have_directives
from archlint.system.elements import Component, System

_SCALARS = frozenset({str, int, float, bool})


@once
def mentioned_in(system: System) -> set[str]:
    """Return all keys that the manifest sets, also as `parent.key`, and the words for its technologies.

    A component's field that a setting fills counts as set. A system that is read from files mentions "drafted".
    The parent of an entry's key is also its section (`caches.backup`). A link mentions the kind of component that it
    leads to (`call.job`, `entry.broker`), and a section the kind of its technologies (`services.datastore`).
    A technology also mentions each role that it can have (`technology.network`).
    """
    words = {"from", "drafted"} if system.drafted else set()
    keys_by_parent: defaultdict[str, set[str]] = defaultdict(set)
    _collect_keys("", system.document.data, keys_by_parent)
    for component in system.components.values():
        if component.spec is not component.as_written:
            _collect_keys("", component.spec, keys_by_parent)
        words.update(_technology_words(component))
    words.update(_link_words(system))
    # Also list each named entry's keys under its section, so that `caches.redis.backup` gives `caches.backup`.
    for section in keys_by_parent.keys() & (keys_by_parent[""] | {"topics"}):
        names = keys_by_parent[section] & keys_by_parent.keys()
        keys_by_parent[section].update(*[keys_by_parent[name] for name in names])
    for parent, keys in keys_by_parent.items():
        words.update(keys, [f"{parent}.{key}" for key in keys])
    return words


def _link_words(system: System) -> list[str]:
    """Return `LINK.KIND` for each kind of link and the kind of its target, such as `call.job` or `entry.broker`."""
    links = {(edge.kind, target.kind) for edge in system.dependencies for target in edge.targets}
    for flow in system.flows.values():
        links.update(("through", network.kind) for network in flow.through)
        links.update([("entry", flow.entry.kind)] if flow.entry else [])
    return [f"{link}.{kind}" for link, kind in links]


def _technology_words(component: Component) -> list[str]:
    """Return the declared name of the component's technology, its lineage, its kinds and its possible behaviours."""
    name = technology_of(component)
    technology = running(component)
    if name is None or technology is None:
        return []
    behaviours = catalogue_of(component).possible_behaviours(technology)
    facts = known_technology(component)
    words = [name.partition("@")[0].lower(), *technology.lineage, *behaviours]
    if facts is not None:
        section = component.path[0]
        main_kind = facts.kinds[0]
        words.append(f"{section}.{main_kind}")
        words += map("technology.{}".format, facts.kinds)
    return words


def _collect_keys(parent: str, value: object, keys_by_parent: defaultdict[str, set[str]]) -> None:
    """Add all keys in a nested value to `keys_by_parent`, each under the key of its parent."""
    if isinstance(value, dict):
        keys_by_parent[parent].update(value)
        for key, inner in value.items():
            if type(inner) not in _SCALARS:
                _collect_keys(key, inner, keys_by_parent)
    elif isinstance(value, list):
        for item in value:
            if type(item) not in _SCALARS:
                _collect_keys(parent, item, keys_by_parent)
    elif isinstance(value, Spec):
        _collect_keys(parent, {key: inner for key, inner in vars(value).items() if inner is not None}, keys_by_parent)


def mentioned_near(systems: Collection[System], words: set[str]) -> dict[System, set[str]]:
    """Map each system to the `words` that it, its direct callers or its direct dependencies mention."""
    words_of = cache(lambda system: mentioned_in(system) & words)
    words_by_system = {}
    for system in systems:
        neighbours = {target.system for edge in system.dependencies for target in edge.targets}
        neighbours.update(edge.source.system for component in system.components.values() for edge in component.incoming)
        words_by_system[system] = words_of(system).union(*map(words_of, neighbours - {system}))
    return words_by_system


def may_accept_findings(system: System) -> bool:
    """Return whether the manifest has a waiver or may have an ignore comment."""
    return bool(system.manifest.waivers) or may_have_directives(system.document.text)
