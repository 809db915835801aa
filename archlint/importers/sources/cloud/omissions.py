"""Adds notes on edges that a draft may miss, because archlint does not know every way to link resources."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.notes import first_subjects, join_names
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.access import edge_targets
from archlint.importers.sources.cloud.aws_entries import LEADING, names_behind
from archlint.production.parts import Origin

MOST_NAMED = 5
_NO_DEPENDENCY = re.compile(r"^tags|^name|^bucket$|security_?group|subnet|logging|access_?logs", re.IGNORECASE)


def note_missing_edges(cloud: Cloud, draft: Draft) -> None:
    """Add notes on networks without a known target, and on references that did not become edges."""
    components = [(resource, resource.component) for resource in cloud if resource.component is not None]
    edges = {component.name: _neighbours(resource, component, cloud) for resource, component in components}
    without_target = [
        (f"'{component.name}'", resource.origin)
        for resource, component in components
        if component.stated("kind") in LEADING and not names_behind(resource, cloud)
    ]
    _note_list(
        draft,
        "no backend was found for {}. In a manifest, list each in `through` on the calls it routes",
        without_target,
    )
    undrafted = [
        reference
        for resource, component in components
        for reference in _undrafted_references(resource, component, edges, cloud)
    ]
    _note_list(draft, "these references weren't imported as dependencies: {}", undrafted)


def _neighbours(resource: Resource, component: Component, cloud: Cloud) -> set[str]:
    """Return the component's name, and the names of all that it has an edge to, routes to, passes or replicates."""
    passed = (name for _, call in component.items("calls") for name in call.stated("through") or ())
    return {
        component.name,
        component.stated("replica_of"),
        *edge_targets(component),
        *names_behind(resource, cloud),
        *passed,
    }


def _undrafted_references(
    resource: Resource, component: Component, edges: dict[str, set[str]], cloud: Cloud
) -> Iterator[tuple[str, Origin]]:
    """Yield a description and the origin of each reference from a resource to a component that made no edge."""
    for key, value in resource.body.items():
        for target, other in cloud.components(value):
            is_drafted = other.name in edges[component.name] or component.name in edges[other.name]
            if not is_drafted and target.id not in cloud.dead_letters and not _NO_DEPENDENCY.search(key):
                yield f"'{component.name}' to '{other.name}' (`{key}`)", value.origin


def _note_list(draft: Draft, sentence: str, cases: list[tuple[str, Origin]]) -> None:
    """Add one note that lists the first few cases in `sentence`; add none if there are no cases."""
    if cases:
        names = [text for text, _ in cases]
        message = sentence.format(join_names(names, MOST_NAMED))
        draft.note(message, cases[0][1], kind=sentence, subjects=first_subjects(names, MOST_NAMED))
