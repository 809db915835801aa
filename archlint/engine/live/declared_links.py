"""Lists the links that a live manifest declares, and collects the settings that the importers found for them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.selection.record import CitedLines, DeclaredLink
from archlint.knowledge.languages import is_source_code
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.layering import links_of
from archlint.manifest.layers import DEPLOYED, ELSEWHERE, Layers
from archlint.manifest.matching import DraftNode, Matching, components_of
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
lazy from archlint.manifest.citations import cited_values

_Components = Mapping[str, tuple[str, dict[str, Any]]]
"""The section and fields of each component, by its name in the manifest."""


def declared_links(data: dict[str, Any]) -> Iterator[tuple[Path, DeclaredLink]]:
    """Yield each call, publish and consumer of a manifest with its path. `any_of` has one link per target."""
    components = {name: (section, fields) for section, name, fields in components_of(data)}
    for name, (section, fields) in components.items():
        if fields.get(DEPLOYED) == "none":
            continue
        for path, item in links_of(fields):
            list_name = str(path[-2])  # such as `calls`
            for reference in sorted(targets_of_link(item)):
                yield (section, name, *path), _link(name, list_name, reference, item, components)


def links_with_citations(manifest: Document) -> tuple[DeclaredLink, ...]:
    """Return the distinct links of a manifest, each call with the source code that its `read` origins cite."""
    cited = list(_cited_code(manifest)) if ORIGINS in manifest.text else []
    links = []
    for path, link in declared_links(manifest.data or {}):
        own = [lines for value, lines in cited if link.field == "calls" and value[: len(path)] == path]
        links.append(replace(link, cited=tuple(dict.fromkeys(own))) if own else link)
    return tuple(dict.fromkeys(links))


def _cited_code(manifest: Document) -> Iterator[tuple[Path, CitedLines]]:
    """Yield the path of each value that was read from source code, with the cited lines."""
    for value in cited_values(manifest):
        citation = value.citation
        if value.is_read and not value.comment_line and is_source_code(citation.file):
            lines = CitedLines(citation.file, citation.first, citation.last, citation.short_name)
            yield from ((path, lines) for path in value.paths)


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
        is_only_topic=list(target_fields.get("topics", ())) == [topic],
    )


def _deployed_name(name: str, fields: dict[str, Any]) -> str:
    """Return a component's name in the deployment files: its `deployed` field, unless that is `elsewhere`."""
    deployed: str = fields.get(DEPLOYED, name)
    return name if deployed == ELSEWHERE else deployed


def take_link_settings(manifest_data: dict[str, Any], finished: FinishedDraft, matching: Matching) -> None:
    """Move the imported settings of links that only the manifest declares to `matching.link_settings`.

    The draft holds them on placeholder links between placeholder components (stand-ins). Both are removed from it.
    """
    nodes = {node.source: node for _, node in matching.tree.walk()}
    settings = {key: nodes[draft_path] for key, draft_path in finished.declared_links.items() if draft_path in nodes}
    for path, link in declared_links(manifest_data):
        if link.key in settings:
            matching.link_settings.setdefault(path, settings[link.key])
    removed: set[DraftNode] = set(settings.values())
    for draft_path in finished.stand_ins & nodes.keys():
        section, name = draft_path[:2]
        is_in_manifest = name in matching.names
        # Other workloads may call a database, so it stays if the manifest no longer has it.
        if is_in_manifest or section != "datastores":
            removed.add(nodes[draft_path])
    matching.tree.drop(removed)


def overridden_leases(layers: Layers, finished: FinishedDraft) -> frozenset[Path]:
    """Return the path of each `lease` in the manifest that overrides the one imported from its queue."""
    overridden: set[Path] = set()
    for link_path, imported_path in layers.declared_links.items():
        queue_has_lease = (*imported_path, "lease") in finished.defaults
        uses_imported_lease = (*link_path, "lease") in layers.drafted
        if queue_has_lease and not uses_imported_lease:
            overridden.add((*link_path, "lease"))
    return frozenset(overridden)
