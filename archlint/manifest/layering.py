"""Merges two plain trees: a live manifest over the draft of its deployment files (docs/reference/live-manifest.md).

Keys and items of the manifest come first and keep their order. So what it sets has the same path in the joined tree,
and the positions of its text serve for both.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Protocol

from archlint.manifest.field_paths import format_route, item_name, target_holder, targets_of_link
from archlint.manifest.layers import DEPLOYED, FROM, MISREAD, CopiedValue, Layers
from archlint.manifest.matching import DraftNode, Matching, components_of
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.names import normal
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.records import replace

_PROBES_KEY = "health_check"
_TEAM_FIELDS = ("description", "owner", "tier", "staff_only")
_GUESSED_CALL_FIELDS = ("required", "async", "access")
"""Fields of a call that a draft guesses. It cannot tell which of them it has guessed."""


class ValueComparer(Protocol):
    """Facts about values that the trees do not show. `written` is a path of the manifest, `source` of the draft."""

    def is_weak(self, source: Path) -> bool:
        """Return whether the drafted value is a default or an estimate, or from a source that only describes."""

    def is_same(self, written: Path, source: Path) -> bool:
        """Return whether both values mean the same, in whatever unit."""

    def says_more(self, written: Path, source: Path) -> bool:
        """Return whether the manifest's value is the more exact of two equal ones: a technology with its version."""

    def setting_for(self, written: Path, component: Path) -> tuple[str, bool] | None:
        """Return (name, whether the values agree) for the imported setting that determines the field, or None."""


def merge_with_draft(
    stated: dict[str, Any], matching: Matching, values: ValueComparer
) -> tuple[dict[str, Any], Layers]:
    """Return the manifest merged with its draft, without `from`, and the record of where each value came from.

    `stated` must be valid.
    """
    merge = _Merge(values)
    _shorten_topic_references(stated, matching.tree)
    data = merge.top(stated, matching.tree)
    declared_links = {path: node for path, node in matching.link_settings.items() if path not in merge.shared}
    for path, settings in declared_links.items():
        data = _replaced(data, path, merge.declared_link(value_at(data, path), settings, path))
    copies = tuple(_with_routes(copy, data) for copy in merge.copies)
    return data, Layers(
        drafted=merge.drafted,
        copies=copies,
        shared=frozenset(merge.shared),
        orphans=tuple(matching.orphans),
        idle=tuple(matching.idle),
        declared_links={path: node.source for path, node in declared_links.items()},
    )


def _replaced(tree: Any, path: Path, value: Any) -> Any:
    """Return a copy of a tree with a new value at `path`. The original may share its parts with the manifest."""
    if not path:
        return value
    copy = tree.copy()
    copy[path[0]] = _replaced(tree[path[0]], path[1:], value)
    return copy


def _shorten_topic_references(stated: dict[str, Any], draft: DraftNode) -> None:
    """Shorten a drafted `broker/topic` to `broker` where the manifest does, if it's the broker's only topic."""
    for section, name, fields in components_of(stated):
        for field, key in (("consumes", "from"), ("publishes", "to")):
            declared = {link[key] for link in fields.get(field, ())}
            for link in _children(draft, (section, name, field)):
                reference = link.value[key]
                broker = reference.value.partition("/")[0]
                if broker in declared and _has_one_topic(broker, stated, draft):
                    reference.value = broker


def _has_one_topic(broker: str, stated: dict[str, Any], draft: DraftNode) -> bool:
    declared = stated.get("brokers", {}).get(broker, {}).get("topics", ())
    return len({*declared, *_children(draft, ("brokers", broker, "topics"))}) == 1


def _children(node: DraftNode, path: Path) -> Any:
    """Return the mapping or list at `path`, or an empty tuple."""
    try:
        return node.at(path).value
    except KeyError:
        return ()


def index_of_item(items: list[Any], index: int, joined: Any) -> int:
    """Return the index of a joined item in the manifest's list, found by name; append a placeholder if it is new."""
    names = [item_name(item) for item in items]
    if joined is not ABSENT:
        name = item_name(joined)
        # Prefer the same index, because an item that the manifest declares keeps its index in the merged list.
        if names[index : index + 1] == [name]:
            return index
        if name in names:
            return names.index(name)
    items.append(None)
    return len(items) - 1


def naming_field(joined: Any) -> dict[str, Any]:
    """Return a mapping with only the field that names an item or flow, such as `to` or `entry`."""
    keys = [key for key in (*NAMING, "entry") if isinstance(value_at(joined, (key,)), str)]
    return {key: joined[key] for key in keys[:1]}


def _with_routes(copy: CopiedValue, data: dict[str, Any]) -> CopiedValue:
    """Return the copy with the routes of its fields and the text of the drafted value filled in."""
    field, source_route = (format_route(path[2:], value_at(data, path[:2])) for path in (copy.path, copy.by))
    drafted = copy.drafted or f"`{copy.by[-1]}: {_as_yaml_text(value_at(data, copy.by))}`"
    return replace(
        copy, drafted=drafted, field=field, misread=f"'{source_route}'" if "[" in source_route else source_route
    )


class _Merge:
    """One merge. In its methods, `path` leads into the joined tree, and `written` into the manifest."""

    def __init__(self, values: ValueComparer) -> None:
        self._values = values
        self.drafted: dict[Path, Path] = {}
        self.copies: list[CopiedValue] = []
        self.shared: set[Path] = set()

    def declared_link(self, stated: dict[str, Any], settings: DraftNode, path: Path) -> dict[str, Any]:
        """Return a link that only the manifest has, with the settings that the files have for it."""
        fields = _without_naming_fields(settings, stated)
        if "group" in stated:  # it chose the settings, so it is not a copy
            fields.value.pop("group", None)
        return self._merge_fields(stated, fields, path, path)

    def top(self, stated: dict[str, Any], draft: DraftNode) -> dict[str, Any]:
        """Return the joined tree: all sections of the manifest and of the draft, merged."""
        data = {}
        for key in dict.fromkeys((*stated, *draft.value)):
            stated_section = stated.get(key, {})
            drafted = draft.value.get(key, DraftNode({}, (key,)))
            if key in COMPONENTS:
                data[key] = self._merge_components(key, stated_section, drafted.value)
            elif key == "flows":
                data[key] = self._merge_flows(stated_section, drafted.value)
            elif key not in stated:
                data[key] = self._take_from_draft(drafted, (key,))
            elif key != FROM:
                data[key] = (
                    self._merge_value(stated_section, drafted, (key,), (key,)) if key in draft.value else stated_section
                )
        return data

    def _merge_components(self, section: str, stated: dict[str, Any], drafted: dict[str, DraftNode]) -> dict[str, Any]:
        """Return the merged components of a section, without those that set `deployed: none`."""
        joined = {}
        for name, fields in stated.items():
            if fields.get(DEPLOYED) != "none":
                stated_fields = {key: value for key, value in fields.items() if key not in (DEPLOYED, MISREAD)}
                joined[name] = (
                    self._merge_component(stated_fields, drafted[name], (section, name))
                    if name in drafted
                    else stated_fields
                )
        return joined | {
            name: self._take_from_draft(node, (section, name)) for name, node in drafted.items() if name not in joined
        }

    def _merge_component(self, stated: dict[str, Any], drafted: DraftNode, path: Path) -> dict[str, Any]:
        _align_drafted_edges(stated, drafted)
        joined = self._merge_mapping(stated, drafted, path, path)
        return self._without_configured(joined, path, drafted.source) if "settings" in drafted.value else joined

    def _without_configured(self, fields: dict[str, Any], path: Path, component: Path) -> dict[str, Any]:
        """Drop the fields that an imported setting also determines, and record them as copies."""
        # The setting fills these fields later.
        remaining = {}
        for key, value in fields.items():
            field_path = (*path, key)
            if isinstance(value, dict) and value and key not in ("settings", "topics", ORIGINS):
                if rest := self._without_configured(value, field_path, component):
                    remaining[key] = rest
                continue
            setting = None if field_path in self.drafted else self._values.setting_for(field_path, component)
            if setting is None:
                remaining[key] = value
                continue
            setting_name, is_same = setting
            setting_path = (*field_path[:2], "settings", setting_name)
            self.copies.append(
                CopiedValue(
                    path=field_path,
                    written=field_path,
                    by=setting_path,
                    stated=_as_yaml_text(value),
                    drafted="",
                    is_same=is_same,
                )
            )
        return remaining

    def _merge_flows(self, stated: dict[str, Any], drafted: dict[str, DraftNode]) -> dict[str, Any]:
        """Return the merged flows. A declared flow replaces the drafted flow with the same entry."""
        flows = {name: dict(flow) for name, flow in stated.items()}
        for name, node in drafted.items():
            replacing = [
                stated_name for stated_name, flow in stated.items() if flow["entry"] == node.value["entry"].value
            ]
            for stated_name in replacing:
                if "through" in node.value and "through" not in flows[stated_name]:
                    flows[stated_name]["through"] = self._take_from_draft(
                        node.value["through"], ("flows", stated_name, "through")
                    )
            if replacing == [name]:
                self._note_copied_flow(stated[name], node.plain(), ("flows", name))
            elif not replacing:
                free_name = name if name not in stated else f"{name}-{node.value['entry'].value}"
                flows[free_name] = self._take_from_draft(node, ("flows", free_name))
        return flows

    def _note_copied_flow(self, stated: dict[str, Any], drafted: dict[str, Any], path: Path) -> None:
        """Record each field of a declared flow that repeats the drafted flow as a copy."""
        self.shared.add(path)
        for key in stated:
            if stated[key] != drafted.get(key):
                continue
            field_path = (*path, key)
            value = _as_yaml_text(stated[key])
            self.copies.append(
                CopiedValue(
                    path=field_path, written=field_path, by=field_path, stated=value, drafted=value, is_same=True
                )
            )

    def _take_from_draft(self, drafted: DraftNode, path: Path) -> Any:
        """Return the drafted value as plain data, and record where each of its parts is in the draft."""
        self.drafted.update((part_path, node.source) for part_path, node in drafted.walk(path))
        return drafted.plain()

    def _merge_value(self, stated: Any, drafted: DraftNode, path: Path, written: Path) -> Any:
        """Return the merge of a declared and a drafted value, by the rule for their kind of field."""
        is_collection = isinstance(stated, dict | list) and isinstance(drafted.value, dict | list)
        if is_collection and isinstance(stated, list):
            self.shared.add(written)
        if is_collection and path[-1] == _PROBES_KEY:
            return self._merge_probes(stated, drafted, path, written)
        if path[-1] == "partition_key" and isinstance(stated, dict) and isinstance(drafted.value, str):
            return self._merge_mapping(stated, DraftNode({"name": drafted}, drafted.source), path, written)
        if is_collection and (path[-1] in EDGE_KEYS or path[-2:] == ("indexes", "keys")):
            return self._merge_items(stated, drafted, path, [(*written, index) for index in range(len(stated))])
        if isinstance(stated, dict) and isinstance(drafted.value, dict):
            return self._merge_mapping(stated, drafted, path, written)
        return self._choose_value(stated, drafted, path, written)

    def _merge_mapping(self, stated: dict[str, Any], drafted: DraftNode, path: Path, written: Path) -> dict[str, Any]:
        if drafted.source and path[0] != "system":
            self.drafted[path] = drafted.source
        self.shared.add(written)
        return self._merge_fields(stated, drafted, path, written)

    def _merge_fields(self, stated: dict[str, Any], drafted: DraftNode, path: Path, written: Path) -> dict[str, Any]:
        joined = dict(stated)
        for key, node in drafted.value.items():
            if key not in stated:
                joined[key] = self._take_from_draft(node, (*path, key))
            else:
                joined[key] = self._merge_value(stated[key], node, (*path, key), (*written, key))
        return joined

    def _merge_probes(self, stated: Any, drafted: DraftNode, path: Path, written: Path) -> Any:
        """Return the merged health checks: a mapping for one probe, a list for several."""
        probes = drafted if isinstance(drafted.value, list) else DraftNode([drafted], drafted.source)
        if isinstance(stated, list):
            return self._merge_items(stated, probes, path, [(*written, index) for index in range(len(stated))])
        if len(probes.value) == 1 and _is_twin(stated, probes.value[0].plain()):
            return self._merge_mapping(stated, probes.value[0], path, written)
        return self._merge_items([stated], probes, path, [written])

    def _merge_items(self, stated: list[Any], drafted: DraftNode, path: Path, written: list[Path]) -> list[Any]:
        """Return the declared items, each merged with its match in the draft, followed by the other drafted items."""
        self.drafted[path] = drafted.source
        joined = []
        unmatched = list(drafted.value)
        # A drafted call matches every declared call to its target, because files don't separate reads from writes.
        for index, item in enumerate(stated):
            twins = [node for node in drafted.value if _is_twin(item, node.plain())]
            if not twins:
                joined.append(item)
                continue
            twin = next((node for node in twins if node in unmatched), twins[0])
            joined.append(self._merge_mapping(item, _without_naming_fields(twin, item), (*path, index), written[index]))
            # A call with `any_of` replaces the drafted calls to all of its targets.
            replaced = twins if "any_of" in target_holder(item) else [twin]
            unmatched = [node for node in unmatched if node not in replaced]
        return joined + [
            self._take_from_draft(node, (*path, index)) for index, node in enumerate(unmatched, len(stated))
        ]

    def _choose_value(self, stated: Any, drafted: DraftNode, path: Path, written: Path) -> Any:
        """Return the declared or the drafted value, whichever takes precedence, and record a redundant copy.

        The draft wins, unless its value is weak (such as a default or an estimate), it is less exact, or the field is
        the team's decision.
        """
        drafted_value = drafted.plain()
        leaves = [node.source for _, node in drafted.walk() if not isinstance(node.value, dict | list)]
        is_identical = stated == drafted_value and type(stated) is type(drafted_value)
        is_same = is_identical or self._values.is_same(written, drafted.source)
        if is_same and self._values.says_more(written, drafted.source):
            return stated
        manifest_wins = _manifest_decides(path) or all(map(self._values.is_weak, leaves))
        if is_same or not manifest_wins:
            self.copies.append(
                CopiedValue(path, written, path, _as_yaml_text(stated), _as_yaml_text(drafted_value), is_same)
            )
        return stated if manifest_wins else self._take_from_draft(drafted, path)


def _manifest_decides(path: Path) -> bool:
    """Return whether the manifest decides the field, whatever a file says."""
    if path[0] in ("system", "archlint", "as_of") or (len(path) == 3 and path[2] in _TEAM_FIELDS):
        return True
    return is_guessed_call_field(path)


def is_guessed_call_field(path: Path) -> bool:
    return len(path) > 3 and path[-3] in EDGE_KEYS and path[-1] in _GUESSED_CALL_FIELDS


def _targets(item: dict[str, Any]) -> set[str]:
    """Return the normalised names of an edge's targets; an empty set if the item is not an edge."""
    return {normal(name) for name in targets_of_link(item)} - {""}


def _is_twin(stated: dict[str, Any], drafted: dict[str, Any]) -> bool:
    """Return whether two list items are the same thing: edges by target, keys by name, probes by kind."""
    if targets := _targets(stated):
        return bool(targets & _targets(drafted))
    if "name" in stated:
        return bool(stated["name"] == drafted.get("name"))
    # A probe without a `kind` matches any probe.
    return stated.get("kind", drafted.get("kind")) == drafted.get("kind", stated.get("kind"))


def _without_naming_fields(drafted: DraftNode, stated: dict[str, Any]) -> DraftNode:
    """Return the drafted item without the fields that only identify it, such as `to` and `name`."""
    naming = {"to", "from", "on", "name", "any_of"}
    if "kind" in stated and not _targets(stated):  # probes are identified by their kind
        naming.add("kind")
    return DraftNode({key: node for key, node in drafted.value.items() if key not in naming}, drafted.source)


def _align_drafted_edges(stated: dict[str, Any], drafted: DraftNode) -> None:
    """Change the drafted edges so that they do not duplicate edges that the manifest declares more exactly.

    A drafted call moves to the operations that make it. A bare dependency is dropped if a declared edge has its target.
    """
    calls = drafted.value.get("calls", DraftNode([], ()))
    moved: set[DraftNode] = set()
    for name, operation in stated.get("operations", {}).items():
        operation_calls = [
            node for node in calls.value if any(_is_twin(call, node.plain()) for call in operation.get("calls", ()))
        ]
        if operation_calls:
            operations = drafted.value.setdefault("operations", DraftNode({}, drafted.source))
            holder = operations.value.setdefault(name, DraftNode({}, drafted.source))
            holder.value.setdefault("calls", DraftNode(operation_calls, calls.source))
            moved.update(operation_calls)
    direct_targets = {target for call in stated.get("calls", ()) for target in _targets(call)}
    if moved:
        calls.value = [node for node in calls.value if node not in moved or _targets(node.plain()) & direct_targets]
    used_targets = {target.partition("/")[0] for _, edge in links_of(stated) for target in _targets(edge)}
    if dependencies := drafted.value.get("depends_on"):
        dependencies.value = [
            node for node in dependencies.value if len(node.value) > 1 or not _targets(node.plain()) & used_targets
        ]
    drafted.value = {key: node for key, node in drafted.value.items() if key not in EDGE_KEYS or node.value}


def links_of(stated: dict[str, Any]) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield the calls, publishes and consumes of a component and of its operations, each with its path in it."""
    holders: dict[Path, dict[str, Any]] = {(): stated}
    holders |= {("operations", name): operation for name, operation in stated.get("operations", {}).items()}
    for path, holder in holders.items():
        for key in ("calls", "publishes", "consumes"):
            for index, link in enumerate(holder.get(key, ())):
                yield (*path, key, index), link


def _as_yaml_text(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {_as_yaml_text(part)}" for key, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(_as_yaml_text, value)) + "]"
    return str(value).lower() if isinstance(value, bool) else str(value)
