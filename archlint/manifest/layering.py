"""Merges two plain trees: a live manifest over the draft of its deployment files (docs/reference/live-manifest.md).

Keys and items of the manifest come first and keep their order. So what it sets has the same path in the joined tree,
and the positions of its text serve for both.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any, Protocol

from msgspec.structs import replace

from archlint.manifest.field_paths import format_route, item_name, target_holder, targets_of_link
from archlint.manifest.layers import DEPLOYED, FROM, MISREAD, CopiedValue, Layers
from archlint.manifest.matching import DraftNode, Matching, components_of
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.names import normal
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
lazy from archlint.manifest.text.credentials import without_credentials
lazy from archlint.manifest.text.writing import flow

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

    def is_platform_of(self, written: Path, source: Path) -> bool:
        """Return whether the drafted technology runs the manifest's, so that both are true."""

    def setting_for(self, written: Path, component: Path) -> tuple[str, bool, str] | None:
        """Return the imported setting that determines the field, whether they agree, and its value for the field."""


def merge_with_draft(
    stated: dict[str, Any], matching: Matching, values: ValueComparer
) -> tuple[dict[str, Any], Layers]:
    """Return the manifest merged with its draft, without `from`, and the record of where each value came from.

    `stated` must be valid.
    """
    merge = _Merge(values)
    _shorten_topic_references(stated, matching.tree)
    data = merge.top(stated, matching.tree)
    # The files may have settings for a call or consumer that only the manifest declares.
    declared_links = {path: node for path, node in matching.link_settings.items() if path not in merge.shared}
    for path, settings in declared_links.items():
        data = _replaced(data, path, merge.declared_link(value_at(data, path), settings, path))
    copies = tuple(_with_routes(copy, data, stated) for copy in merge.copies)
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
    """Return where an item of a merged list is in the manifest's own list, `items`.

    `joined` is the item at `index` in the merged list, or ABSENT. It is matched by name. Without a match, None is
    appended to `items` for the caller to fill in.
    """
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


def _with_routes(copy: CopiedValue, data: dict[str, Any], stated: dict[str, Any]) -> CopiedValue:
    """Fill in the texts that messages need for a value that both the manifest and the deployment files set."""
    source_path = copy.by  # where the deployment files set the value: the same field, or a setting
    # Routes are relative to the component, which is the first two steps of a path.
    field = format_route(copy.path[2:], value_at(data, copy.path[:2]))
    source_route = format_route(source_path[2:], value_at(data, source_path[:2]))
    drafted = copy.drafted or f"`{source_path[-1]}: {_as_yaml_text(value_at(data, source_path))}`"
    # The user may list this route under `misread`, where brackets need YAML quotes.
    misread_entry = f"'{source_route}'" if "[" in source_route else source_route
    line = f"{format_route(copy.written, stated)}: {copy.deployed}" if copy.deployed else ""
    if line and without_credentials(line) != line:
        line = ""
    return replace(copy, drafted=drafted, field=field, misread=misread_entry, line=line)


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
        if "group" in stated:  # the settings were looked up by this consumer group, so it isn't redundant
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
        """Merge a declared component with its draft, without the fields that its imported settings already decide."""
        _align_drafted_edges(stated, drafted)
        joined = self._merge_mapping(stated, drafted, path, path)
        return self._without_configured(joined, path, drafted.source) if "settings" in drafted.value else joined

    def _without_configured(self, fields: dict[str, Any], path: Path, component: Path) -> dict[str, Any]:
        """Drop the manifest's fields that an imported setting also determines, and record them as redundant copies.

        Nested mappings are filtered too, and dropped if nothing remains. `component` is the component's path in the
        draft.
        """
        # The setting fills these fields later.
        remaining = {}
        for key, value in fields.items():
            field_path = (*path, key)
            if isinstance(value, dict) and value and key not in ("settings", "topics", ORIGINS):
                if rest := self._without_configured(value, field_path, component):
                    remaining[key] = rest
                continue
            is_imported = field_path in self.drafted
            setting = None if is_imported else self._values.setting_for(field_path, component)
            if setting is None:
                remaining[key] = value
                continue
            setting_name, is_same, implied = setting
            setting_path = (*field_path[:2], "settings", setting_name)
            self.copies.append(
                CopiedValue(
                    path=field_path,
                    written=field_path,
                    by=setting_path,
                    stated=_as_yaml_text(value),
                    drafted="",
                    is_same=is_same,
                    deployed=implied,
                    is_overridden=True,
                )
            )
        return remaining

    def _merge_flows(self, stated: dict[str, Any], drafted: dict[str, DraftNode]) -> dict[str, Any]:
        """Return the merged flows.

        A declared flow replaces the drafted flow with the same entry, and inherits its `through` if it sets none. Other
        drafted flows are added, with their entry as a suffix if their name is taken.
        """
        flows = {name: dict(fields) for name, fields in stated.items()}
        for name, node in drafted.items():
            same_entry_names = [
                stated_name for stated_name, fields in stated.items() if fields["entry"] == node.value["entry"].value
            ]
            for stated_name in same_entry_names:
                if "through" in node.value and "through" not in flows[stated_name]:
                    flows[stated_name]["through"] = self._take_from_draft(
                        node.value["through"], ("flows", stated_name, "through")
                    )
            if same_entry_names == [name]:
                self._note_copied_flow(stated[name], node.plain(), ("flows", name))
            elif not same_entry_names:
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
        """Return the merge of a declared and a drafted value, by the rule for their kind of field.

        `path` is its place in the result, and `written` its place in the manifest.
        """
        is_collection = isinstance(stated, dict | list) and isinstance(drafted.value, dict | list)
        if is_collection and isinstance(stated, list):
            self.shared.add(written)
        if is_collection and path[-1] == _PROBES_KEY:
            return self._merge_probes(stated, drafted, path, written)
        # A bare key name is short for `{name: ...}`.
        if path[-1] == "partition_key" and isinstance(stated, dict) and isinstance(drafted.value, str):
            return self._merge_mapping(stated, DraftNode({"name": drafted}, drafted.source), path, written)
        # These lists have identifiable items, so they merge item by item. Other lists are taken whole.
        if is_collection and (path[-1] in EDGE_KEYS or path[-2:] == ("indexes", "keys")):
            return self._merge_items(stated, drafted, path, [(*written, index) for index in range(len(stated))])
        if isinstance(stated, dict) and isinstance(drafted.value, dict):
            return self._merge_mapping(stated, drafted, path, written)
        return self._choose_value(stated, drafted, path, written)

    def _merge_mapping(self, stated: dict[str, Any], drafted: DraftNode, path: Path, written: Path) -> dict[str, Any]:
        """Merge a mapping that both the manifest and the draft have, and record it as shared.

        `path` is its place in the result, and `written` its place in the manifest. Its place in the draft is recorded
        too, except under `system`.
        """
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
        """Return the merged health checks: a mapping for one probe, a list for several.

        Either side may have either form. `written` is the field's path in the manifest, and `path` in the result.
        """
        probes = drafted if isinstance(drafted.value, list) else DraftNode([drafted], drafted.source)
        if isinstance(stated, list):
            return self._merge_items(stated, probes, path, [(*written, index) for index in range(len(stated))])
        if len(probes.value) == 1 and _is_same_item(stated, probes.value[0].plain()):
            return self._merge_mapping(stated, probes.value[0], path, written)
        return self._merge_items([stated], probes, path, [written])

    def _merge_items(self, stated: list[Any], drafted: DraftNode, path: Path, written: list[Path]) -> list[Any]:
        """Return the declared items, each merged with its match in the draft, followed by the other drafted items."""
        self.drafted[path] = drafted.source
        joined = []
        unmatched = list(drafted.value)
        # A drafted call matches every declared call to its target, because files don't separate reads from writes.
        for index, item in enumerate(stated):
            matches = [node for node in drafted.value if _is_same_item(item, node.plain())]
            if not matches:
                joined.append(item)
                continue
            best_match = next((node for node in matches if node in unmatched), matches[0])
            joined.append(
                self._merge_mapping(item, _without_naming_fields(best_match, item), (*path, index), written[index])
            )
            # A call with `any_of` replaces the drafted calls to all of its targets.
            replaced = matches if "any_of" in target_holder(item) else [best_match]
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
        # Checks need the platform for its limits and settings, so it still wins.
        if is_same or not (manifest_wins or self._values.is_platform_of(written, drafted.source)):
            # The manifest's value has no effect: it either repeats the files or is overridden by them.
            self.copies.append(
                CopiedValue(
                    path,
                    written,
                    by=path,
                    stated=_as_yaml_text(stated),
                    drafted=_as_yaml_text(drafted_value),
                    is_same=is_same,
                    deployed="" if is_same else flow(drafted_value),
                    is_overridden=not manifest_wins,
                )
            )
        return stated if manifest_wins else self._take_from_draft(drafted, path)


def _manifest_decides(path: Path) -> bool:
    """Return whether the manifest decides the field, whatever a file says."""
    if path[0] in ("system", "archlint", "as_of") or (len(path) == 3 and path[2] in _TEAM_FIELDS):
        return True
    return is_guessed_call_field(path)


def is_guessed_call_field(path: Path) -> bool:
    """Return whether the path ends like `calls[0].required`: in a field of an edge that importers only guess."""
    return len(path) > 3 and path[-3] in EDGE_KEYS and path[-1] in _GUESSED_CALL_FIELDS


def _targets(item: dict[str, Any]) -> set[str]:
    """Return the normalised names of an edge's targets; an empty set if the item is not an edge."""
    return {normal(name) for name in targets_of_link(item)} - {""}


def _is_same_item(stated: dict[str, Any], drafted: dict[str, Any]) -> bool:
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
    """Change a component's drafted edges so that they don't duplicate those that the manifest declares more exactly."""
    if stated.get("operations"):
        _move_calls_to_operations(stated, drafted)

    # A drafted dependency that has only a target adds nothing to a declared edge to that component.
    declared_targets = {target.partition("/")[0] for _, edge in links_of(stated) for target in _targets(edge)}
    if dependencies := drafted.value.get("depends_on"):
        dependencies.value = [
            node for node in dependencies.value if len(node.value) > 1 or not _targets(node.plain()) & declared_targets
        ]

    # Either step may have emptied a list of edges.
    drafted.value = {key: node for key, node in drafted.value.items() if key not in EDGE_KEYS or node.value}


def _move_calls_to_operations(stated: dict[str, Any], drafted: DraftNode) -> None:
    """Move each drafted call of a component to the operations under which the manifest declares it."""
    calls = drafted.value.get("calls", DraftNode([], source=()))
    moved: set[DraftNode] = set()
    for name, operation in stated["operations"].items():
        declared_calls = operation.get("calls", ())
        matching = [node for node in calls.value if any(_is_same_item(call, node.plain()) for call in declared_calls)]
        if matching:
            operations = drafted.value.setdefault("operations", DraftNode({}, drafted.source))
            drafted_operation = operations.value.setdefault(name, DraftNode({}, drafted.source))
            drafted_operation.value.setdefault("calls", DraftNode(matching, calls.source))
            moved.update(matching)
    if moved:
        # A call also stays on the component if the manifest declares it there too.
        direct_targets = {target for call in stated.get("calls", ()) for target in _targets(call)}
        calls.value = [node for node in calls.value if node not in moved or _targets(node.plain()) & direct_targets]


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
