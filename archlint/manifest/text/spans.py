"""Finds the place in the text for a path in the tree.

Positions are kept as flat arrays of character indexes in the order of the document: node `n` begins at
`starts[n]`; what a collection holds follows it, up to `extents[n]`. Lines, columns and the names of keys
are derived when somebody asks, so that reading pays for two integers per node and nothing more.
"""

from __future__ import annotations

import re
from array import array
from bisect import bisect_left, bisect_right
from itertools import accumulate
from operator import itemgetter
from typing import NamedTuple

import yaml
from msgspec import Struct, field

from archlint.common.yaml_loader import LOADER
from archlint.manifest.text.problems import On, Path, Place
from archlint.manifest.text.tree import NAMING

OPEN = 2**31
"""The extent of a collection whose end has not been read."""

_BREAK = re.compile(r"\r\n|\r|\n")
_LINE = re.compile(r"[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+")
_PROPERTY = re.compile(r"(?:!<[^>]*>|[&!][^\s,\[\]{}]*)(?:\s+(?:#[^\r\n]*\s+)*)?")
_TAG = re.compile(r"!<[^>]*>|![^\s,\[\]{}]*")
_ANCHOR = re.compile(r"&[^\s,\[\]{}]+")
_START_OF_FILE = Place(1, 1, 1, 1)


def newline_of(text: str, index: int = 0) -> str:
    """Return the end of the line at `index`. If that has none, return the first line's, or LF."""
    line_break = _BREAK.search(text, index) or _BREAK.search(text)
    return line_break[0] if line_break else "\n"


def lines_with_ends(text: str) -> list[str]:
    """Return the lines with their line ends. Unlike `splitlines`, it ends a line only at LF, CRLF and CR."""
    return _LINE.findall(text)


class Lines:
    """Turns character indexes into lines and columns. Lines end at LF, CRLF and CR, at nothing else."""

    __slots__ = ("_begins",)

    def __init__(self, text: str) -> None:
        if "\r" in text:
            self._begins = [0, *(match.end() for match in _BREAK.finditer(text))]
        else:
            self._begins = list(accumulate([len(line) + 1 for line in text.split("\n")], initial=0))[:-1]

    def position(self, index: int) -> tuple[int, int]:
        """Return the line and column of a character index, both counted from 1."""
        line = bisect_right(self._begins, index)
        return line, index - self._begins[line - 1] + 1

    def place(self, start: int, end: int) -> Place:
        """Return the lines and columns of the span between two character indexes."""
        return Place(*self.position(start), *self.position(end))

    def begin(self, line: int) -> int:
        """Return the character index at which a line begins."""
        return self._begins[line - 1]


class Nodes(Struct):
    """Every node of a document by number, in document order; filled by the reader."""

    starts: array[int] = field(default_factory=lambda: array("I"))
    ends: array[int] = field(default_factory=lambda: array("I"))
    extents: dict[int, int] = field(default_factory=dict)  # collection -> the first node after what it holds
    mappings: set[int] = field(default_factory=set)
    targets: dict[int, int] = field(default_factory=dict)  # alias -> the node that it stands for
    skipped: set[int] = field(default_factory=set)  # items of lists that the tree leaves out

    def after(self, node: int) -> int:
        """Return the number of the first node after this node and all that it contains."""
        return self.extents.get(node, node + 1)


class ChildEntry(NamedTuple):
    """The node numbers of a child's key (None in a list), its value, and the `<<` alias that supplies it, if any."""

    key: int | None
    value: int
    via: int | None = None


class PathMatch(NamedTuple):
    """The entry that a path leads to, and the outermost alias that the path passes before the value itself."""

    entry: ChildEntry
    via: int | None


class SpanIndex:
    """Finds where the parts of one document are in its text."""

    __slots__ = ("_children_by_first_node", "_entries", "_last_children", "_lines", "nodes", "text")

    def __init__(self, text: str, nodes: Nodes) -> None:
        self.text = text
        self.nodes = nodes
        self._lines: Lines | None = None
        self._entries: dict[int, dict[str | int, ChildEntry]] = {}
        self._last_children: dict[int, int] = {}
        self._children_by_first_node: dict[int, list[tuple[int, str | int]]] = {}

    @property
    def lines(self) -> Lines:
        """Return the index of the text's lines, which is built on first use."""
        if self._lines is None:
            self._lines = Lines(self.text)
        return self._lines

    def key_place(self, path: Path) -> Place | None:
        """Return the place of the key of `path`; None for a list item, the top level, or a path not in the text.

        A value that an alias or a `<<` brings in has the place of that alias.
        """
        location = self._find(path)
        if location is None:
            return None
        if location.via is not None:
            return self.node_place(location.via)
        return None if location.entry.key is None else self.node_place(location.entry.key)

    def value_place(self, path: Path) -> Place | None:
        """Return the place of the whole value of `path`, or of its key if the value is empty; None if it is missing.

        A value that an alias or a `<<` brings in has the place of that alias.
        """
        location = self._find(path)
        if location is None:
            return None
        enclosing_alias = location.via
        if enclosing_alias is not None:
            return self.node_place(enclosing_alias)
        start, end = self.extent(location.entry.value)
        if start == end and location.entry.key is not None:
            return self.node_place(location.entry.key)
        return self.lines.place(start, end)

    def written_place(self, path: Path, on: On) -> Place | None:
        """Return the place where the key or value is really written: under the anchor, if an alias brings it in."""
        location = self._find(path)
        if location is None:
            return None
        node = location.entry.key if on == "key" else location.entry.value
        return None if node is None else self.node_place(self._follow_alias(node))

    def node(self, path: Path) -> int | None:
        """Return the node of the value of `path`; None if an alias or a `<<` brings it in, or it is not in the text."""
        location = self._find(path)
        if location is None:
            return None
        is_below_alias = location.via is not None
        is_alias = location.entry.value in self.nodes.targets
        return None if is_below_alias or is_alias else location.entry.value

    def children(self, node: int) -> list[int]:
        """Return the nodes directly inside a collection, keys included, in the order of the text."""
        children = []
        # Nodes are numbered in document order, and `extents` has the first number after a collection's contents.
        child = node + 1
        end = self.nodes.extents.get(node, 0)
        while child < end:
            children.append(child)
            child = self.nodes.after(child)
        return children

    def nearest(self, path: Path) -> tuple[Path, Place]:
        """Return the longest prefix of `path` that is in the text, and the place of its key or name."""
        length, location = self._follow(path)
        return path[:length], self._named_place(location) if length else self._top_level_place()

    def place_of(self, path: Path, on: On = "value") -> Place:
        """Return a one-line place to report for a path: its key or value, else the nearest key or name."""
        place = None
        if on == "key":
            place = self.key_place(path)
        elif on == "value":
            place = self.value_place(path)
        if place is None or place.line != place.end_line:
            return self.nearest(path)[1]
        return place

    def path_on(self, line: int) -> Path | None:
        """Return the path of the first key or list item that begins on the line, or None."""
        starts = self.nodes.starts
        node = bisect_left(starts, self.lines.begin(line))
        if node == len(starts) or self.lines.position(starts[node])[0] != line:
            return None
        # A block mapping starts at the same index as its first key, so take the innermost node that starts there.
        node = bisect_right(starts, starts[node]) - 1
        is_block_list = node in self.nodes.extents and self.text[starts[node]] == "-"
        first_item = node + 1
        return self._path_to(first_item if is_block_list else node)

    def anchor_of(self, path: Path) -> Place | None:
        """Return the place of the anchor (`&name`) if `path` goes through an alias or a `<<`, else None."""
        has_aliases = bool(self.nodes.targets)
        location = self._find(path) if has_aliases else None
        if location is None:
            return None
        enclosing_alias = location.via
        return self.anchor_place(location.entry.value if enclosing_alias is None else enclosing_alias)

    def anchor_place(self, alias: int) -> Place | None:
        """Return the place of an alias's anchor (`&name`); None if the node is not an alias."""
        target = self.nodes.targets.get(alias)
        if target is None:
            return None
        name = _ANCHOR.search(self.text, self.nodes.starts[target])
        return self.lines.place(*name.span()) if name else self.node_place(target)

    def node_place(self, node: int) -> Place:
        return self.lines.place(*self.extent(node))

    def tag_place(self, node: int) -> Place:
        """Return the place of a node's YAML tag, or of the node if no tag is found."""
        start = self.nodes.starts[node]
        tag = _TAG.search(self.text, start, max(self._content_start(node), start))
        return self.lines.place(*tag.span()) if tag else self.node_place(node)

    def null_place(self, node: int, has_key: bool) -> Place:
        """Return the place of a null. If nothing is written, that is its key, or the dash of its list item."""
        start, end = self.extent(node)
        if start < end:
            return self.lines.place(start, end)
        if has_key:
            key_node = node - 1
            return self.node_place(key_node)
        dash = self.text.rfind("-", 0, start)
        return self.lines.place(dash, dash + 1) if dash >= 0 else self.lines.place(start, end)

    def extent(self, node: int) -> tuple[int, int]:
        """Return the start and end index (exclusive) of a node, without its anchor, its tag and trailing text."""
        nodes = self.nodes
        collections = nodes.extents
        start = self._content_start(node)
        if node not in collections:
            return start, max(start, self._scalar_end(start, nodes.ends[node]))
        is_still_being_parsed = collections[node] == OPEN
        if is_still_being_parsed:
            return start, min(start + 1, len(self.text))

        # A block collection has no closing bracket, so it ends where its last descendant does.
        last_node = node
        while True:
            # Nodes are numbered in document order, so a node's descendants directly follow it.
            has_children = nodes.after(last_node) > last_node + 1
            if not has_children or self.text[self._content_start(last_node)] in "[{":
                break
            last_node = self.last_child(last_node)
        if last_node in collections:
            return start, nodes.ends[last_node]
        _, scalar_end = self.extent(last_node)
        return start, scalar_end

    def _content_start(self, node: int) -> int:
        """Return the index at which a node begins, after its anchor and tag."""
        start = self.nodes.starts[node]
        end = max(self.nodes.ends[node], start)
        while start < end and (match := _PROPERTY.match(self.text, start)):
            start = match.end()
        return min(start, end)

    def _scalar_end(self, start: int, end: int) -> int:
        """Return the end index of a scalar without trailing white space."""
        return start + len(self.text[start:end].rstrip())

    def last_child(self, node: int) -> int:
        """Return the last node directly inside a collection that is not empty. The result is cached."""
        if node not in self._last_children:
            self._last_children[node] = self.children(node)[-1]
        return self._last_children[node]

    def _named_place(self, location: PathMatch) -> Place:
        """Return the place that identifies an entry: its key or alias, or for a list item its name or first key."""
        enclosing_alias = location.via
        if enclosing_alias is not None:
            return self.node_place(enclosing_alias)
        if location.entry.key is not None:
            return self.node_place(location.entry.key)

        # A list item has no key. Prefer a field that names it, such as `to`, unless an alias supplies that field.
        entries = self._entries_of(location.entry.value)
        for name in NAMING:
            if name in entries and entries[name].via is None:
                return self.node_place(entries[name].value)
        first = next(iter(entries.values()), location.entry)
        return self.node_place(first.value if first.key is None else first.key)

    def _top_level_place(self) -> Place:
        """Return the place of the document's first key, or of its start."""
        if not self.nodes.starts:
            return _START_OF_FILE
        # Node 0 is the top-level value. If that is a non-empty mapping, node 1 is its first key.
        has_keys = 0 in self.nodes.mappings and self.nodes.extents.get(0, 0) > 1
        return self.node_place(1 if has_keys else 0)

    def _find(self, path: Path) -> PathMatch | None:
        """Return the entry that the whole path leads to; None if the path is not in the text."""
        matched_steps, location = self._follow(path)
        is_empty_document = not self.nodes.starts
        return None if matched_steps != len(path) or is_empty_document else location

    def _follow(self, path: Path) -> tuple[int, PathMatch]:
        """Return how many steps of the path are in the text, and the entry that these steps lead to."""
        entry = ChildEntry(key=None, value=0)  # the root node
        outermost_alias = None
        matched_steps = 0
        for part in path:
            value = entry.value
            children = self._entries.get(value) or self._entries_of(value)
            child = children.get(part)
            if child is None:
                break
            if outermost_alias is None:
                is_alias = value in self.nodes.targets
                outermost_alias = value if is_alias else child.via
            entry = child
            matched_steps = matched_steps + 1
        return matched_steps, PathMatch(entry, outermost_alias)

    def first_key(self, mapping: int, name: str) -> int | None:
        """Return the node of the first key of this name in the mapping, or None."""
        entry = self._entries_of(mapping).get(name)
        return entry.key if entry else None

    def _path_to(self, node: int) -> Path:
        """Return the path of the key or list item that begins where the node begins."""
        path: Path = ()
        collections = self.nodes.extents
        current = 0  # the root node
        while current in collections:
            step, entry = self._child_containing(node, current)
            if entry is None or step == "<<":
                break
            path = (*path, step)
            current = entry.value
            is_key_of_entry = node < current  # a key is numbered before its value
            is_list_item = entry.key is None
            if is_key_of_entry or (is_list_item and self.nodes.starts[current] == self.nodes.starts[node]):
                break
        return path

    def _child_containing(self, node: int, collection: int) -> tuple[str | int, ChildEntry | None]:
        """Return (key or index, entry) for the child that contains the node. The entry is None if no child does.

        Nodes are numbered in document order, so the only candidate is the last child that starts at or before the node.
        """
        children = self._entries_of(collection)
        order = self._children_by_first_node.get(collection)
        if order is None:
            starts = ((entry.value if entry.key is None else entry.key, step) for step, entry in children.items())
            order = sorted(starts, key=itemgetter(0))
            self._children_by_first_node[collection] = order
        index = bisect_right(order, node, key=itemgetter(0)) - 1
        if index < 0:
            return "", None
        _, step = order[index]
        is_inside = node < self.nodes.after(children[step].value)
        return step, children[step] if is_inside else None

    def _entries_of(self, node: int) -> dict[str | int, ChildEntry]:
        """Return the entries of a collection by key or index, following an alias. The result is cached."""
        node = self._follow_alias(node)
        entries = self._entries.get(node)
        if entries is None:
            is_mapping = node in self.nodes.mappings
            entries = self._mapping_entries(node) if is_mapping else dict(enumerate(self._list_entries(node)))
            self._entries[node] = entries
        return entries

    def _follow_alias(self, node: int) -> int:
        """Return the node that an alias means, or the node itself."""
        while node in self.nodes.targets:
            node = self.nodes.targets[node]
        return node

    def _list_entries(self, node: int) -> list[ChildEntry]:
        """Return an entry for each item of a list, except the items that the parsed data leaves out."""
        items = []
        # Nodes are numbered in document order, and `extents` has the first number after a collection's contents.
        child = node + 1
        end = self.nodes.extents.get(node, 0)
        while child < end:
            if child not in self.nodes.skipped:
                items.append(ChildEntry(None, child))
            child = self.nodes.after(child)
        return items

    def _mapping_entries(self, node: int) -> dict[str | int, ChildEntry]:
        """Return the entries of a mapping by key, including those that a `<<` brings in."""
        fields: dict[str | int, ChildEntry] = {}
        merged: list[int] = []
        # Keys and values alternate, and are numbered in document order from the mapping up to its extent.
        key = node + 1
        end = self.nodes.extents[node]
        while key < end:
            value = self.nodes.after(key)
            name = self.name(key)
            if name == "<<" and self.text[self._content_start(key)] == "<":  # a quoted "<<" is an ordinary key
                merged.append(value)
            if name is not None:
                fields.setdefault(name, ChildEntry(key, value))
            key = self.nodes.after(value)
        for value in merged:
            self._add_merged_entries(fields, value)
        return fields

    def _add_merged_entries(self, fields: dict[str | int, ChildEntry], value: int) -> None:
        """Add the entries that a `<<` brings in. `value` is its mapping, an alias of one, or a list of both."""
        source = self._follow_alias(value)
        if source not in self.nodes.mappings:
            for item in self._list_entries(source):
                self._add_merged_entries(fields, item.value)
            return
        alias = value if value in self.nodes.targets else None
        for name, entry in self._entries_of(source).items():
            fields.setdefault(name, entry if alias is None else entry._replace(via=alias))

    def name(self, key: int) -> str | None:
        """Return the text of a key without quotes and escapes; None for a key that is a collection."""
        key = self._follow_alias(key)
        is_collection = key in self.nodes.extents
        if is_collection:
            return None
        raw = self.text[self.nodes.starts[key] : self.nodes.ends[key]]
        if raw.isidentifier():  # most keys, which have no anchor, tag or quotes to remove
            return raw
        start, end = self.extent(key)
        raw = self.text[start:end]
        is_quoted_or_block = raw[:1] in ('"', "'", "|", ">")
        if not is_quoted_or_block and not _BREAK.search(raw):
            return raw
        return _parse_scalar(self.text[start : max(end, self.nodes.ends[key])])


def _parse_scalar(source: str) -> str:
    """Return the text of a YAML scalar without quotes and escapes; the source itself if it cannot be parsed."""
    try:
        values = [event.value for event in yaml.parse(source, Loader=LOADER) if isinstance(event, yaml.ScalarEvent)]
    except yaml.YAMLError:
        return source
    return str(values[0]) if values else source
