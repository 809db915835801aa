"""Fits a draft to a live manifest: renames and moves its components, and drops what is left out or misread."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from itertools import count
from typing import Any

from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.field_paths import FieldPathError, format_route, parse_route, resolve_all
from archlint.manifest.layers import DEPLOYED, ELSEWHERE, MISREAD, Orphan
from archlint.manifest.models import SECTIONS
from archlint.manifest.names import drafted_flow, normal
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path, Problem
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import value_at
lazy from archlint.manifest.references import references

_DEPLOYED_SECTIONS = ("services", "datastores", "caches", "brokers", "jobs")
"""Sections whose components some file should deploy."""
_TARGET_KEYS = ("to", "from", "on", "entry")
"""The keys that name the target of a mapping. Without its target, the mapping means nothing."""
_OTHER_NAME_OF_COUNT = {"replicas": "nodes", "nodes": "replicas"}
_HOSTED_SECTIONS = ("brokers", "datastores", "caches")


class DraftNode:
    """A value of the draft with its original path, which it keeps when it moves. Collections hold nodes."""

    __slots__ = ("source", "value")

    def __init__(self, value: Any, source: Path) -> None:
        self.value = value
        self.source = source

    @classmethod
    def of(cls, value: Any, source: Path = ()) -> DraftNode:
        """Wrap a plain tree in nodes. The origins of the components are left out."""
        if isinstance(value, dict):
            is_below_component = len(source) > 2  # deeper than (section, name)
            keys = (key for key in value if key != ORIGINS or is_below_component)
            return cls({key: cls.of(value[key], (*source, key)) for key in keys}, source)
        if isinstance(value, list):
            return cls([cls.of(item, (*source, index)) for index, item in enumerate(value)], source)
        return cls(value, source)

    def plain(self) -> Any:
        """Return the value as plain mappings, lists and scalars."""
        if isinstance(self.value, dict):
            return {key: node.plain() for key, node in self.value.items()}
        return [node.plain() for node in self.value] if isinstance(self.value, list) else self.value

    def walk(self, path: Path = ()) -> Iterator[tuple[Path, DraftNode]]:
        """Yield this node and every node below it, each with its path."""
        yield path, self
        if isinstance(self.value, dict | list):
            for step, node in self.value.items() if isinstance(self.value, dict) else enumerate(self.value):
                yield from node.walk((*path, step))

    def at(self, path: Path) -> DraftNode:
        """Return the node at a path below this node."""
        return self.value[path[0]].at(path[1:]) if path else self

    def drop(self, removed: set[DraftNode], depth: int = 0) -> None:
        """Remove these nodes, and any fields that become empty as a result. `depth` is this node's depth."""
        if not isinstance(self.value, dict | list):
            return
        for _, node in list(self.value.items() if isinstance(self.value, dict) else enumerate(self.value)):
            was_empty = not node.value
            node.drop(removed, depth + 1)
            # Components, topics and operations still exist when they have no fields left.
            is_named = depth == 1 or self.source[-1:] in (("topics",), ("operations",))
            if not node.value and not was_empty and not is_named:
                removed.add(node)
        if isinstance(self.value, dict):
            self.value = {key: node for key, node in self.value.items() if node not in removed}
        else:
            self.value = [node for node in self.value if node not in removed]


def components_of(data: dict[str, Any]) -> Iterator[tuple[str, str, dict[str, Any]]]:
    """Yield the section, name and fields of each component in a plain tree."""
    return ((section, name, fields) for section in COMPONENTS for name, fields in data.get(section, {}).items())


class Matching:
    """The match of a draft's components with those of a manifest.

    `tree` is the fitted draft. `names` has the manifest's name for each drafted name that it matches. `problems` are
    names that clash; with any of them, the tree is not fitted. `stand_ins` are drafted components that no file deploys.
    `unlinked` names the manifest's components that are not the drafted ones of the same name.
    """

    def __init__(
        self,
        stated: dict[str, Any],
        draft: dict[str, Any],
        stand_ins: Collection[Path] = (),
        unlinked: Collection[str] = (),
    ) -> None:
        self._unlinked = unlinked
        self._stand_ins = {path[1] for path in stand_ins}
        """The names of drafted components that no file deploys."""
        self._stated = stated
        self._section_by_drafted_name = {name: section for section, name, _ in components_of(draft)}
        self.tree = DraftNode.of(draft)
        self.names: dict[str, str] = {}
        self.displaced: dict[str, str] = {}
        """The new name of each unmatched drafted component whose name the manifest uses for another."""
        self.link_settings: dict[Path, DraftNode] = {}
        """The drafted fields for each link that only the manifest has, by the link's path."""
        self.orphans: list[Orphan] = []
        self.unmatched_networks: list[Orphan] = []
        """The manifest's networks that may be drafted under another name. No file has to deploy them."""
        self.unmatched: list[str] = []
        """The deployed components that the manifest doesn't name."""
        self.idle: list[tuple[Path, str]] = []
        """The `misread` entries that match nothing, each with the reason."""
        self.problems: list[Problem] = []
        matches = self._match_components()
        if not self.problems:
            self._fit_draft(matches)

    def joined_name(self, drafted_name: str) -> str:
        """Return the name that a drafted component has in the fitted draft."""
        return self.names.get(drafted_name) or self.displaced.get(drafted_name, drafted_name)

    def _match_components(self) -> dict[str, Path]:
        """Return the manifest's path for each drafted name that it matches, and record clashes and orphans.

        An orphan is a component of the manifest that no file deploys.
        """
        matches: dict[str, Path] = {}
        unmatched: list[tuple[Path, str]] = []
        by_normal_name = {normal(name): name for name in self._section_by_drafted_name}
        for section, name, fields in components_of(self._stated):
            # `deployed` is the component's name in the files, unless it is one of two keywords.
            deployed_name = fields.get(DEPLOYED, name)
            if deployed_name in (ELSEWHERE, "none"):
                deployed_name = name
            is_exact_match = deployed_name in self._section_by_drafted_name
            drafted_name = deployed_name if is_exact_match else by_normal_name.get(normal(deployed_name))

            if drafted_name is None or name in self._unlinked:
                unmatched.append(((section, name), deployed_name))
            elif drafted_name in matches:
                _, other = matches[drafted_name]
                message = f"'{name}' and '{other}' conflict; both match '{drafted_name}' in the deployment files"
                hint = "Remove one of them, or set its `deployed` to a different name."
                self.problems.append(Problem("MAN003", message, (section, name), "key", hint=hint))
            else:
                matches[drafted_name] = section, name
                if drafted_name in self._stand_ins:  # the files mention it, but don't deploy it
                    unmatched.append(((section, name), deployed_name))

        self.unmatched = [
            name for name in self._section_by_drafted_name if name not in matches and name not in self._stand_ins
        ]
        has_free_network = any(self._section_by_drafted_name[name] == "networks" for name in self.unmatched)
        for path, deployed_name in unmatched:
            if orphan := self._orphan(path, deployed_name):
                self.orphans.append(orphan)
            elif has_free_network and path[0] == "networks" and DEPLOYED not in value_at(self._stated, path):
                route = format_route((*path, DEPLOYED), self._stated)
                self.unmatched_networks.append(Orphan(path, deployed_name, route))
        return matches

    def _free_names(self, matched: Collection[str]) -> dict[str, str]:
        """Return a name such as `web-2` for each unmatched drafted component whose name the manifest also has."""
        stated_names = [name for _, name, _ in components_of(self._stated)]
        unlinked = set(map(normal, self._unlinked))
        unmatched = (name for name in self._section_by_drafted_name if name not in matched)
        clashing = [name for name in unmatched if name in stated_names or normal(name) in unlinked]
        if not clashing:
            return {}
        taken = set(map(normal, (*stated_names, *self._section_by_drafted_name)))
        free_names = {}
        for name in clashing:
            numbered = (f"{name}-{number}" for number in count(2))
            free_names[name] = next(option for option in numbered if normal(option) not in taken)
            taken.add(normal(free_names[name]))
        return free_names

    def _orphan(self, path: Path, deployed_name: str) -> Orphan | None:
        """Return the record of a component that the files do not have.

        None means that no file is expected to deploy the component.
        """
        deployed = value_at(self._stated, path).get(DEPLOYED)
        if deployed == ELSEWHERE or (deployed is None and path[0] not in _DEPLOYED_SECTIONS):
            return None
        if deployed is None and path[0] in _HOSTED_SECTIONS and value_at(self._stated, path).get("runs_on"):
            return None  # a queue or a logical database is deployed with its server
        route = format_route((*path, DEPLOYED), self._stated)
        return Orphan(path, deployed_name, route, is_left_out=deployed == "none")

    def _fit_draft(self, matches: dict[str, Path]) -> None:
        """Give the drafted components the manifest's names and sections, and drop what is left out or misread."""
        left_out = {name for name, path in matches.items() if value_at(self._stated, (*path, DEPLOYED)) == "none"}
        self.names = {name: str(path[1]) for name, path in matches.items() if name not in left_out}
        renamed = {name: stated_name for name, stated_name in self.names.items() if name != stated_name}
        dropped = dict.fromkeys(left_out, "")  # an empty name drops the reference
        self.displaced = self._free_names(matches)
        self._rename_references(renamed | self.displaced | dropped)
        for name, free_name in self.displaced.items():
            components = self.tree.value[self._section_by_drafted_name[name]].value
            components[free_name] = components.pop(name)

        # Take all matched components out first, so that a new name can't overwrite one that is still to move.
        nodes = {name: self.tree.value[self._section_by_drafted_name[name]].value.pop(name) for name in matches}
        for name in self.names:
            section, stated_name = matches[name]
            holder = self.tree.value.setdefault(section, DraftNode({}, (section,)))
            holder.value[stated_name] = _fit_to_section(nodes[name], str(section))
        self._rename_flows()
        self._drop_misread()

    def _rename_references(self, names: dict[str, str]) -> None:
        """Rename the draft's references to components and topics. An empty new name drops the reference's edge."""
        if not names:
            return
        removed: set[DraftNode] = set()
        for kind, path, text in references(self.tree.plain()):
            component, slash, topic = text.partition("/")
            new_name = names.get(text, names.get(component)) if kind == "component" else None
            if new_name:
                self.tree.at(path).value = new_name + slash + topic
            elif new_name is not None:
                # A mapping means nothing without its target, so losing `to` removes the whole call.
                removed.add(self.tree.at(path[:-1] if path[-1] in _TARGET_KEYS else path))
        self.tree.drop(removed)

    def _rename_flows(self) -> None:
        """Rename the drafted flows, which are named after their entry, to follow the renamed components."""
        if flows := self.tree.value.get("flows"):
            renamed = self.names | self.displaced
            names = {drafted_flow(name): drafted_flow(new_name) for name, new_name in renamed.items()}
            flows.value = {names.get(name, name): flow for name, flow in flows.value.items()}

    def _drop_misread(self) -> None:
        """Remove the drafted fields that the manifest lists under `misread`, and record entries that match nothing."""
        topics = self._drafted_topics()
        removed = set[DraftNode]()
        for section, name, fields in components_of(self._stated):
            drafted = self.tree.at((section, name)) if name in self.names.values() else DraftNode({}, ())
            for index, route in enumerate(fields.get(MISREAD, ())):
                try:
                    paths = resolve_all(parse_route(route), drafted.plain(), top=f"'{name}'")
                    removed.update(map(drafted.at, paths))
                except FieldPathError as error:
                    self.idle.append(((section, name, MISREAD, index), error.message))
        if removed:
            self.tree.drop(removed)
            lost_topics = topics - self._drafted_topics() - topics_in(self._stated)
            self._rename_references(dict.fromkeys(lost_topics, ""))  # an empty name drops the reference

    def _drafted_topics(self) -> set[str]:
        return topics_in({"brokers": self.tree.value["brokers"].plain()} if "brokers" in self.tree.value else {})


def topics_in(data: dict[str, Any]) -> set[str]:
    """Return all topics of a plain tree, as `broker/topic`."""
    return {f"{name}/{topic}" for name, broker in data.get("brokers", {}).items() for topic in broker.get("topics", ())}


def _fit_to_section(component: DraftNode, section: str) -> DraftNode:
    """Return the component with only the fields that the section has, `replicas` and `nodes` swapped as needed."""
    field_plans, _, _ = MODELS[SECTIONS[section].model]
    section_keys = {key for key, *_ in field_plans}
    fields = {
        key if key in section_keys else _OTHER_NAME_OF_COUNT.get(key): node for key, node in component.value.items()
    }
    return DraftNode({key: node for key, node in fields.items() if key in section_keys}, component.source)
