"""CALM architectures (Common Architecture Language Model of FINOS): nodes and the relationships between them."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from functools import cached_property

from archlint.importers.drafting.draft import Draft, Section
from archlint.importers.drafting.elements import Elements, is_program
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import slug
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.technologies import of_words
from archlint.production.parts import Part, SourceFile

_SECTION_BY_NODE_TYPE: Mapping[str, Section] = frozendict(
    {
        "actor": "clients",
        "webclient": "clients",
        "ecosystem": "externals",
        "database": "datastores",
        "ldap": "externals",
    }
)
_GROUPS = frozenset({"system", "network", "standard", "vpc", "subnet", "region", "zone", "account", "cluster"})
"""Types of nodes that only hold others, unless they take part in a connection themselves."""
_NO_COMPONENT = frozenset({"data-asset"})

_AWS_NODE_TYPES: Mapping[str, tuple[Section, str | None]] = frozendict(
    {
        "api-gateway": ("networks", "api-gateway"),
        "elb": ("networks", "alb"),
        "alb": ("networks", "alb"),
        "nlb": ("networks", "nlb"),
        "cloudfront": ("networks", "cloudfront"),
        "route53": ("networks", "route53"),
        "lambda": ("services", "lambda"),
        "ec2": ("services", None),
        "ecs": ("services", "ecs"),
        "eks": ("services", "eks"),
        "step-functions": ("services", "step-functions"),
        "rds": ("datastores", "rds"),
        "aurora": ("datastores", "aurora"),
        "dynamodb": ("datastores", "dynamodb"),
        "s3": ("datastores", "s3"),
        "opensearch": ("datastores", "opensearch"),
        "elasticache": ("caches", "elasticache"),
        "sqs": ("brokers", "sqs"),
        "sns": ("brokers", "sns"),
        "kinesis": ("brokers", "kinesis"),
        "msk": ("brokers", "msk"),
        "eventbridge": ("brokers", "eventbridge"),
        "cognito": ("externals", None),
        "secrets-manager": ("externals", None),
    }
)
"""Types of nodes of the AWS extension: the section, and the technology where the catalogue knows one."""

_BROKER = re.compile(r"\b(message|event)[ -]?(broker|bus|hub|queue)\b|\bqueue\b", re.IGNORECASE)


def recognises(file: SourceFile) -> bool:
    return any(_is_architecture(part) or _is_pattern(part) for part in file.documents)


def _is_architecture(part: Part) -> bool:
    nodes = part["nodes"]
    return nodes.is_list and all(node["unique-id"] and node["node-type"] for node in nodes.each()) and _is_calm(part)


def _is_calm(part: Part) -> bool:
    """Return whether a document with `nodes` is CALM's: it has relationships, a CALM schema or at least one node.

    Other tools have `nodes` too. The caller checks that each node has CALM's id fields.
    """
    return bool(part["relationships"].is_list or "calm" in (part["$schema"].text() or "") or any(part["nodes"].each()))


def _is_pattern(part: Part) -> bool:
    """Return whether the document is a CALM pattern: a JSON Schema of architectures."""
    properties = part["properties"]
    return properties["nodes"].is_mapping and properties["relationships"].is_mapping


def draft_from(sources: Sources, draft: Draft) -> None:
    for file in sources.files:
        for part in file.documents:
            if _is_pattern(part):
                draft.error(
                    "this is a CALM pattern, not an architecture; generate an architecture from it first", part.origin
                )
            elif _is_architecture(part):
                _Architecture(part, draft).draft()


class _Architecture:
    def __init__(self, part: Part, draft: Draft) -> None:
        self._part = part
        self._draft = draft
        self._elements = Elements(draft)
        self._connected = {id for _, caller, callee in self._relations() for id in (caller, callee)}
        self._called = {target for _, _, target in self._relations()}

    def draft(self) -> None:
        """Draft the nodes as components and the relationships as calls."""
        name = self._part.first("name", "title")
        self._draft.top.state("system.name", slug(name.text() or "") or self._system_name(), name.origin)
        for node in self._part["nodes"].each():
            self._draft_node(node)
        for relation, source, target in self._relations():
            self._elements.relate(
                source,
                target,
                relation.origin,
                description=relation["description"].text(),
                protocol=(relation["protocol"].text() or "").lower() or None,
            )
        self._elements.state_calls()
        self._note_unread_relationships()

    def _note_unread_relationships(self) -> None:
        ids = {node["unique-id"].text() for node in self._part["nodes"].each()}
        for relation in self._part["relationships"].each():
            ends = [end for pair in _call_pairs(relation) for end in pair]
            if not ends and not _containment_pairs(relation):
                self._draft.note("ignored a relationship in an unsupported format", relation.origin)
            elif not ids.issuperset(ends):
                self._draft.note("ignored a relationship that refers to an undefined node", relation.origin)

    def _system_name(self) -> str | None:
        """Return the name of the only node of type `system`, or None."""
        systems = [node for node in self._part["nodes"].each() if node["node-type"].text() == "system"]
        if len(systems) != 1:
            return None
        return slug(systems[0]["name"].text() or "") or None

    def _draft_node(self, node: Part) -> None:
        """Add a node as a component, unless it is a data asset or only groups other nodes."""
        id = node["unique-id"].text() or ""
        kind = (node["node-type"].text() or "").lower()
        bare_kind = kind.rpartition(":")[2]
        if bare_kind in _NO_COMPONENT or self._parts_of(id) or (bare_kind in _GROUPS and id not in self._connected):
            return
        section, technology = self._section_and_technology(node, kind, bare_kind)
        component = self._elements.add(id, section, node["name"].text() or id, node.origin, within=id)
        component.state("description", node["description"].text(), node["description"].origin)
        component.state("technology", technology, node["node-type"].origin)

    def _section_and_technology(self, node: Part, kind: str, bare_kind: str) -> tuple[Section, str | None]:
        """Classify a node by its type and name. `kind` is a type such as `aws:s3`, and `bare_kind` is then `s3`."""
        if bare_kind in _AWS_NODE_TYPES and kind != bare_kind:
            return _AWS_NODE_TYPES[bare_kind]
        words = f"{node['name'].text() or ''} {bare_kind.replace('-', ' ')}"
        known = of_words(words)
        if bare_kind in _SECTION_BY_NODE_TYPE:
            section = _SECTION_BY_NODE_TYPE[bare_kind]
            if section == "externals" and node["unique-id"].text() not in self._called:
                section = "clients"  # an external system that only makes calls
            # A technology in the name must fit the type, but a "database" may turn out to be a cache or a broker.
            if known is not None and section in (known.section, "datastores"):
                return known.section, known.technology
            return section, None
        if bare_kind == "service" and is_program(node["name"].text()):
            return "services", None
        if known is not None:
            return known.section, known.technology
        if _BROKER.search(words):
            return "brokers", None
        is_store = bare_kind in ("db", "datastore", "store") or bare_kind.endswith(("-db", "-database"))
        return ("datastores" if is_store else "services"), None

    def _parts_of(self, id: str) -> list[str]:
        """Return the ids of the nodes that a node consists of, or that are deployed in it."""
        pairs = (pair for relation in self._part["relationships"].each() for pair in _containment_pairs(relation))
        return [part for container, part in pairs if container == id]

    def _entry_nodes(self, id: str, seen: tuple[str, ...] = ()) -> list[str]:
        """Return the ids that take a node's place in calls: the node itself, or its parts that no other part calls."""
        parts = [part for part in self._parts_of(id) if part not in seen]
        if not parts:
            return [id]
        called_internally = {target for _, source, target in self._stated_relations if source in parts}
        kinds = {node["unique-id"].text(): node["node-type"].text() for node in self._part["nodes"].each()}
        entry_parts = [part for part in parts if part not in called_internally and kinds.get(part) != "database"]
        if not entry_parts:
            entry_parts = [parts[0]]
        entries = []
        for part in entry_parts:
            entries += self._entry_nodes(part, (*seen, id))
        return entries

    def _relations(self) -> Iterator[tuple[Part, str, str]]:
        """Yield each relationship with its caller and callee. A composite node is replaced by its entry nodes."""
        for relation, source, target in self._stated_relations:
            for caller in self._entry_nodes(source):
                yield from ((relation, caller, callee) for callee in self._entry_nodes(target))

    @cached_property
    def _stated_relations(self) -> list[tuple[Part, str, str]]:
        """Return each connection and interaction with its source and target, as the file declares them."""
        return [(relation, *pair) for relation in self._part["relationships"].each() for pair in _call_pairs(relation)]


def _ends(relation: Part, kind: str) -> list[tuple[str, str]]:
    """Return the source and target ids of a relationship, or nothing if it is not of this kind."""
    relationship_type = relation["relationship-type"]
    # Editors write relationships flat, with `source` and `destination` next to the kind.
    is_flat = relationship_type.text() == kind
    fields = (relation["parties"] or relation) if is_flat else relationship_type[kind]
    source_end = fields.first("source", "actor", "container")
    target_ends = list(fields["nodes"].each()) or [fields["destination"]]
    if is_flat and kind == "deployed-in" and fields["source"]:
        # The source is deployed in the destination, so the destination is the container.
        container = target_ends[0]
        target_ends = [source_end]
        source_end = container
    # An end is an id, or a mapping with the id under `node`.
    source = (source_end["node"] or source_end).text()
    targets = [(end["node"] or end).text() for end in target_ends]
    return [(source, target) for target in targets if source and target]


def _call_pairs(relation: Part) -> list[tuple[str, str]]:
    """Return the caller and callee ids of a `connects` or `interacts` relationship."""
    return _ends(relation, "connects") + _ends(relation, "interacts")


def _containment_pairs(relation: Part) -> list[tuple[str, str]]:
    """Return the container and part ids of a `composed-of` or `deployed-in` relationship."""
    return _ends(relation, "composed-of") + _ends(relation, "deployed-in")


IMPORTER = Importer(
    title="a CALM architecture",
    recognises=recognises,
    draft_from=draft_from,
)
