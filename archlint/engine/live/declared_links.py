"""Lists the links that a live manifest declares, and collects the settings that the importers found for them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.selection.record import DeclaredLink
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.layering import links_of
from archlint.manifest.layers import DEPLOYED, ELSEWHERE, Layers
from archlint.manifest.matching import DraftNode, Matching, components_of
from archlint.manifest.text.problems import Path

_Components = Mapping[str, tuple[str, dict[str, Any]]]
"""The section and fields of each component, by its name in the manifest."""


def declared_links(data: dict[str, Any]) -> Iterator[tuple[Path, DeclaredLink]]:
    """Yield each call, publish and consumer of a manifest with its path. `any_of` has one link per target."""
    components = {name: (section, fields) for section, name, fields in components_of(data)}
    for name, (section, fields) in components.items():
        if fields.get(DEPLOYED) == "none":
            continue
        for path, item in links_of(fields):
            for reference in sorted(targets_of_link(item)):
                yield (section, name, *path), _link(name, str(path[-2]), reference, item, components)


def _link(owner: str, field: str, reference: str, item: dict[str, Any], components: _Components) -> DeclaredLink:
    owner_section, owner_fields = components[owner]
    target, _, topic = reference.partition("/")
    target_section, target_fields = components.get(target, ("", {}))
    is_client = owner_section == "clients"
    return DeclaredLink(
        owner=_deployed_name(owner, owner_fields),
        target=_deployed_name(target, target_fields),
        field=field,
        topic=topic,
        group=item.get("group", ""),
        target_section=target_section,
        target_technology=target_fields.get("technology", ""),
        only_reads=item.get("access") == "read",
        is_from_client=is_client,
        client_retries=is_client and isinstance(item.get("retries"), dict),
    )


def _deployed_name(name: str, fields: dict[str, Any]) -> str:
    deployed: str = fields.get(DEPLOYED, name)
    return name if deployed == ELSEWHERE else deployed


def take_link_settings(manifest_data: dict[str, Any], finished: FinishedDraft, matching: Matching) -> None:
    """Move the settings of declared links from the fitted draft to `link_settings`, and drop the stand-ins."""
    nodes = {node.source: node for _, node in matching.tree.walk()}
    settings = {key: nodes[source] for key, source in finished.declared_links.items() if source in nodes}
    for path, link in declared_links(manifest_data):
        if link.key in settings:
            matching.link_settings.setdefault(path, settings[link.key])
    removed: set[DraftNode] = set(settings.values())
    for source in finished.stand_ins & nodes.keys():
        # Other workloads may call a database, so it stays if the manifest no longer has it.
        if source[1] in matching.names or source[0] != "datastores":
            removed.add(nodes[source])
    matching.tree.drop(removed)


def overridden_leases(layers: Layers, finished: FinishedDraft) -> frozenset[Path]:
    """Return the path of each declared `lease` that takes the place of its queue's or subscription's."""
    leases = (
        (*path, "lease") for path, source in layers.declared_links.items() if (*source, "lease") in finished.defaults
    )
    return frozenset(path for path in leases if path not in layers.drafted)
