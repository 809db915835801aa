"""Builds plain data and positions from the parser's events.

Events are pulled one at a time: nesting of flow collections costs libyaml quadratic time, so the depth
budget has to stop it early.
"""

from __future__ import annotations

from typing import Any, Final, NoReturn

import yaml
from yaml.events import (
    AliasEvent,
    MappingEndEvent,
    MappingStartEvent,
    ScalarEvent,
    SequenceEndEvent,
    SequenceStartEvent,
)

from archlint.common.yaml_loader import LOADER
from archlint.common.yaml_scalars import CORE, Memo, tagged
from archlint.manifest.text.expansion import (
    MAX_DEPTH,
    AliasCopy,
    Anchor,
    is_extension,
    is_extension_block,
    move_merged,
    without_merges,
)
from archlint.manifest.text.problems import On, Path, Place, Problem, Related
from archlint.manifest.text.spans import OPEN, Nodes, SpanIndex
lazy from archlint.manifest.text.surrogates import PairReader
lazy from archlint.manifest.text.syntax import syntax_problem

MAX_EXPANDED: Final = 100_000
"""Nodes that aliases (those of `<<` too) may bring in. What is written out has no budget of its own: a plain
manifest of 10,000 services holds 400,000 nodes, and the size of the file bounds them."""

_START: Final = Place(1, 1, 1, 1)
_NO_TAGS = "YAML tags aren't supported; remove the tag"
_NULL_ADVICE = "add a value or remove it"


class _UnreadableError(Exception):
    """The document cannot be read further; its problem is already noted."""


class _Dropped:
    """A placeholder key for a value that is removed when its mapping ends."""

    __slots__ = ("name",)

    def __init__(self, name: str) -> None:
        self.name = name


class _Unnamed(_Dropped):
    """A placeholder for a collection that is written as a key. Its value comes next, not another key."""

    __slots__ = ("value",)

    def __init__(self, value: _Key) -> None:
        super().__init__("?")
        self.value = value


_Key = str | _Dropped | None
_Frame = tuple[Any, _Key, int]

_AWAITING_KEY: Final = _Dropped("")
"""The current key of a mapping that waits for its next key. The current key of a list is None."""

_CHECKED_NAMES: dict[str, str] = {}
"""Ordinary keys that need no second check. Most keys of a manifest were in the previous manifest too."""
_MAX_CHECKED_NAMES = 2_000


def _loader_for(text: str) -> Any:
    """Return a YAML parser for the text; a special one if the text may have escaped surrogate pairs."""
    if "\\ud" not in text and "\\uD" not in text:
        return LOADER(text)
    return PairReader(text)


class ManifestTreeBuilder:
    """Builds the tree of one document, once."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.nodes = Nodes()
        self.spans = SpanIndex(text, self.nodes)
        self.problems: list[Problem] = []
        self.nulls: list[Path] = []
        self.extensions: list[tuple[Path, Any]] = []
        self._typed_scalars = Memo()
        if len(_CHECKED_NAMES) > _MAX_CHECKED_NAMES:
            _CHECKED_NAMES.clear()
        self._stack: list[_Frame] = []
        self._anchors: dict[str, Anchor] = {}
        self._open_anchors: dict[int, Anchor] = {}
        self._removals: dict[int, list[_Key]] = {}
        self._merges: set[int] = set()
        self._duplicates: list[tuple[int, int, str, Path]] = []
        self._alias_node_count = 0

    def document(self) -> dict[str, Any] | None:
        """Parse the text and return its top-level mapping; None if it cannot be read. Fills `problems`."""
        root: list[Any] = []
        try:
            self._build(_loader_for(self.text), root)
        except yaml.YAMLError as error:
            self.problems.append(syntax_problem(error, self.text))
            return None
        except _UnreadableError:
            return None
        finally:
            if self._stack:
                self._close_open_collections()
            self._report_duplicate_keys()
        return self._top_level_mapping(root)

    def _close_open_collections(self) -> None:
        """End the collections that were still open at the node where reading stopped."""
        count = len(self.nodes.starts)
        # An open collection has a huge placeholder as its end, so `min` changes only those.
        for node, end in self.nodes.extents.items():
            self.nodes.extents[node] = min(end, count)

    def _top_level_mapping(self, root: list[Any]) -> dict[str, Any] | None:
        """Return the top-level mapping. Report an empty file or another kind of value, and return None."""
        if not root or root[0] is None:
            has_comments = any(line.lstrip().startswith("#") for line in self.text.splitlines())
            description = "contains only comments" if has_comments else "is empty"
            self._report_no_mapping(f"the file {description}; a manifest starts with `archlint: 1`", _START)
            return None
        if isinstance(root[0], dict):
            return root[0]
        description = "a list" if isinstance(root[0], list) else "a single value"
        message = f"the top level is {description}; expected a mapping that starts with `archlint: 1`"
        self._report_no_mapping(message, self.spans.place_of(()))
        return None

    def _report_no_mapping(self, message: str, place: Place) -> None:
        self.problems.append(Problem("MAN001", message, (), "place", place, lacks_mapping=True))

    def _build(self, loader: Any, root: list[Any]) -> None:
        """Read all events of the parser, and put the document's value into `root`.

        `container` is the collection being filled, and `node` is its number. `key` is the key of its next value, which
        is None in a list, and `_AWAITING_KEY` in a mapping that expects a key.
        """
        next_event = loader.get_event
        plain_scalars = self._typed_scalars
        names = _CHECKED_NAMES
        starts = self.nodes.starts
        ends = self.nodes.ends
        extents = self.nodes.extents
        add_start = starts.append
        add_end = ends.append
        container: Any = root
        key: _Key = None
        node = -1
        # Scalars are nine of ten events, so they are handled inline.
        while True:
            event = next_event()
            kind = type(event)
            if kind is ScalarEvent:
                add_start(event.start_mark.index)
                add_end(event.end_mark.index)
                value = event.value
                if key is _AWAITING_KEY:
                    # A known, ordinary key needs no checks unless it is a duplicate or has an anchor or tag.
                    key = names.get(value)
                    if key is None or key in container or event.anchor is not None or event.tag is not None:
                        key = self._read_key(event, container, node)
                    continue
                if event.anchor is not None or event.tag is not None:
                    value = self._read_marked_scalar(event, container, key)
                elif event.implicit[0]:  # unquoted, so it may be a number, boolean or null
                    value = plain_scalars[value]
                if value is None:
                    self._handle_null(container, key, node)
                elif key is None:
                    container.append(value)
                else:
                    container[key] = value
                if key is not None:
                    key = _AWAITING_KEY
            elif kind is MappingEndEvent or kind is SequenceEndEvent:
                ends[node] = event.end_mark.index
                extents[node] = len(starts)
                if self._merges or self._removals or self._open_anchors:
                    self._end_collection(container, node)
                container, key, node = self._stack.pop()
                if key is not None:
                    # A mapping now expects a key, unless the collection that ended was itself written as one.
                    key = key.value if isinstance(key, _Unnamed) else _AWAITING_KEY
            elif kind is MappingStartEvent or kind is SequenceStartEvent:
                container, key, node = self._start_collection(event, container, key, node)
            elif kind is AliasEvent:
                key = self._read_alias(event, container, key, node)
            elif kind is yaml.DocumentStartEvent:
                self._reject_second_document(event)
            elif kind is yaml.StreamEndEvent:
                return

    def _reject_second_document(self, event: Any) -> None:
        if not self.nodes.starts:
            return
        start = event.start_mark.index
        place = self.spans.lines.place(start, start + 3)
        self._report("MAN001", "the file has multiple YAML documents; use one file per manifest", (), place)
        raise _UnreadableError

    def _report(
        self,
        code: str,
        message: str,
        path: Path,
        place: Place,
        on: On = "place",
        related: tuple[Related, ...] = (),
    ) -> None:
        """Record a problem of the text."""
        self.problems.append(Problem(code, message, path, on, place, related))

    def _last_node_place(self) -> Place:
        return self.spans.node_place(len(self.nodes.starts) - 1)

    def _next_value_path(self, container: Any, key: _Key) -> Path:
        """Return the path of the value that is expected next in `container`."""
        # A key of None marks a list, whose step is an index. The first frame only wraps the document.
        parts: list[int | str | _Dropped] = []
        for ancestor, ancestor_key, _ in self._stack[1:]:
            parts.append(len(ancestor) - 1 if ancestor_key is None else ancestor_key)
        if self._stack:
            parts.append(len(container) if key is None else key)
        return tuple(part.name if isinstance(part, _Dropped) else part for part in parts)

    def _is_in_extension(self, path: Path) -> bool:
        """Return whether any step of the path is an `x-` key."""
        return any(map(is_extension, path))

    # -- keys

    def _read_key(self, event: Any, container: Any, node: int) -> _Key:
        """Return the key that a scalar event names, after handling its anchor, its tag or `<<`."""
        text = event.value
        is_plain = event.implicit[0]
        if event.anchor is not None:
            self._record_anchor(event, text, self._next_value_path(container, text))
        if event.tag is not None and event.tag != f"{CORE}str":
            self._report("MAN001", _NO_TAGS, self._next_value_path(container, text), self._last_tag_place())
        if is_plain and text == "<<":
            self._merges.add(node)
        return self._check_key(text, is_plain, container, node)

    def _check_key(self, text: str, is_plain: bool, container: Any, node: int) -> _Key:
        """Return the key to store the value under. Report duplicate or non-string keys, and set `x-` blocks aside."""
        if text in container:
            path = self._next_value_path(container, text)
            self._duplicates.append((len(self.nodes.starts) - 1, node, text, path))
            return self._mark_for_removal(_Dropped(text), node)
        # Without quotes, YAML reads a key such as `404` or `true` as a number or boolean.
        if is_plain and not isinstance(self._typed_scalars[text], str):
            message = f"the key `{text}` is not a string; quote it" if text else "empty key"
            self._report("MAN002", message, self._next_value_path(container, text), self._last_node_place(), "key")
        elif is_extension(text):
            path = self._next_value_path(container, text)
            if is_extension_block(path) and not self._is_in_extension(path[:-1]):
                self._mark_for_removal(text, node)
        elif text != "<<" and is_plain:
            # Cache an ordinary key, so that `_build` can skip these checks next time.
            _CHECKED_NAMES[text] = text
        return text

    def _mark_for_removal(self, key: _Key, node: int) -> _Key:
        """Mark a key to be removed when its mapping ends, and return the key."""
        self._removals.setdefault(node, []).append(key)
        return key

    def _report_duplicate_keys(self) -> None:
        for key, mapping, name, path in self._duplicates:
            first = self.spans.first_key(mapping, name)
            related = () if first is None else (Related("first defined here", self.spans.node_place(first)),)
            message = f"duplicate key `{name}`"
            self._report("MAN003", message, path, self.spans.node_place(key), "key", related)

    # -- values

    def _read_marked_scalar(self, event: Any, container: Any, key: _Key) -> Any:
        """Return the value of a scalar that has an anchor or a tag, and record the anchor."""
        path = self._next_value_path(container, key)
        is_unquoted = event.implicit[0]
        value = self._typed_scalars[event.value] if is_unquoted else event.value
        if event.tag is not None:
            value = self._read_tagged_scalar(event, path)
        if event.anchor is not None:
            self._record_anchor(event, value, path)
        return value

    def _read_tagged_scalar(self, event: Any, path: Path) -> Any:
        """Convert a scalar as its tag says. If the tag is unknown or doesn't fit, report it and return the text."""
        if not event.tag.startswith(CORE):
            self._report("MAN001", _NO_TAGS, path, self._last_tag_place(), "value")
            return event.value
        try:
            return tagged(event.value, event.tag)
        except ValueError as error:
            self._report("MAN001", str(error), path, self._last_node_place(), "value")
            return event.value

    def _last_tag_place(self) -> Place:
        return self.spans.tag_place(len(self.nodes.starts) - 1)

    def _handle_null(self, container: Any, key: _Key, node: int) -> None:
        """Report a null value and leave it out. An `x-` block keeps it, and the top level is checked later.

        `key` is None in a list. In a mapping it is the current key, or `_AWAITING_KEY` if a key comes next.
        """
        path = self._next_value_path(container, key)
        if not self._stack or self._is_in_extension(path):
            if key is None:
                container.append(None)
            else:
                container[key] = None
            return
        self.nulls.append(path)
        place = self.spans.null_place(len(self.nodes.starts) - 1, key is not None)
        message = f"`{path[-1]}` has no value" if key is not None else "a list item has no value"
        self._report("MAN002", f"{message}; {_NULL_ADVICE}", path, place, "value")
        if key is None:
            self.nodes.skipped.add(len(self.nodes.starts) - 1)
        else:
            container[key] = None
            self._mark_for_removal(key, node)

    def _record_anchor(self, event: Any, value: Any, path: Path, is_open: bool = False) -> None:
        """Remember the last node as an `&anchor`. `is_open` marks a collection whose content is still to be read.

        The current counts of alias nodes and `x-` blocks are saved, to tell at its end which of them are inside it.
        """
        node = len(self.nodes.starts) - 1
        extension_count = len(self.extensions)
        is_in_extension = self._is_in_extension(path)
        anchor = Anchor(
            node,
            value,
            path,
            raw=is_in_extension,
            expanded=self._alias_node_count,
            first_extension=extension_count,
            last_extension=extension_count,
            open=is_open,
        )
        self._anchors[event.anchor] = anchor
        if is_open:
            self._open_anchors[node] = anchor

    # -- collections

    def _start_collection(self, event: Any, container: Any, key: _Key, node: int) -> _Frame:
        """Add a new mapping or list to its container, and return the new container, key and node.

        `key` is None in a list. In a mapping it is the current key, or `_AWAITING_KEY` if a key comes next.
        """
        nodes = self.nodes
        new_node = len(nodes.starts)
        nodes.starts.append(event.start_mark.index)
        nodes.ends.append(event.end_mark.index)
        nodes.extents[new_node] = OPEN  # its last child isn't known yet
        is_mapping = type(event) is MappingStartEvent
        if is_mapping:
            nodes.mappings.add(new_node)
        if len(self._stack) >= MAX_DEPTH:
            self._stop_reading(f"nested more than {MAX_DEPTH} levels deep", self._next_value_path(container, key))
        if key is _AWAITING_KEY:
            # A collection is invalid as a key. Read both it and its value under placeholders, which are removed later.
            key_of_its_value = self._collection_as_key(container, node)
            key = self._mark_for_removal(_Unnamed(key_of_its_value), node)
        value: Any = {} if is_mapping else []
        if event.anchor is not None or event.tag is not None:
            self._mark_collection(event, value, self._next_value_path(container, key), is_mapping)
        if key is None:
            container.append(value)
        else:
            container[key] = value
        self._stack.append((container, key, node))
        return value, _AWAITING_KEY if is_mapping else None, new_node

    def _collection_as_key(self, container: Any, node: int) -> _Key:
        """Report a mapping or list that is written as a key, and return a placeholder key."""
        message = "a key must be a string, not a mapping or a list"
        self._report("MAN001", message, self._next_value_path(container, "?"), self._last_node_place(), "key")
        return self._mark_for_removal(_Dropped("?"), node)

    def _mark_collection(self, event: Any, value: Any, path: Path, is_mapping: bool) -> None:
        """Record the anchor of a mapping or list, and report a tag that is not the standard one."""
        if event.tag is not None and event.tag != CORE + ("map" if is_mapping else "seq"):
            self._report("MAN001", _NO_TAGS, path, self._last_tag_place())
        if event.anchor is not None:
            self._record_anchor(event, value, path, is_open=True)

    def _end_collection(self, container: Any, node: int) -> None:
        """Finish a mapping or list: merge `<<`, remove marked keys, and close its anchor."""
        if node in self._merges:
            self._apply_merge_key(container, self._open_collection_path())
        for key in self._removals.pop(node, ()):
            value = container.pop(key, None)
            if isinstance(key, str) and is_extension(key):
                self.extensions.append(((*self._open_collection_path(), key), value))
        anchor = self._open_anchors.pop(node, None)
        if anchor is not None:
            anchor.open = False
            # Count the nodes written in the anchor, plus those that its aliases expand to.
            anchor.size = len(self.nodes.starts) - node + self._alias_node_count - anchor.expanded
            anchor.last_extension = len(self.extensions)

    def _open_collection_path(self) -> Path:
        """Return the path of the collection that is being read."""
        parent, key, _ = self._stack[-1]
        depth = len(self._stack) - 1
        # The stack already leads to this collection, so cut off the extra step for a next value.
        return self._next_value_path(parent, key)[:depth]

    def _apply_merge_key(self, container: dict[Any, Any], path: Path) -> None:
        """Replace `<<` in a mapping by the entries that it brings. The mapping's own keys win."""
        merged = container.pop("<<", None)
        own_keys = frozenset(container)
        for source in merged if isinstance(merged, list) else [merged]:
            if isinstance(source, dict):
                for name, value in source.items():
                    container.setdefault(name, value)
            elif source is not None:
                message = "`<<` expects an alias to a mapping, or a list of such aliases"
                self.problems.append(Problem("MAN002", message, (*path, "<<"), "key"))
        move_merged(self.extensions, path, own_keys, isinstance(merged, list))

    # -- aliases

    def _read_alias(self, event: Any, container: Any, key: _Key, node: int) -> _Key:
        """Replace an alias with a copy of its anchor, or report it. Return the `key` with which `_build` continues.

        `key` is None in a list. In a mapping it is the current key, or `_AWAITING_KEY` if a key comes next.
        """
        alias = len(self.nodes.starts)
        self.nodes.starts.append(event.start_mark.index)
        self.nodes.ends.append(event.end_mark.index)
        anchor = self._anchors.get(event.anchor)
        path = self._next_value_path(container, f"*{event.anchor}" if key is _AWAITING_KEY else key)
        if anchor is None:
            message = f"undefined alias `*{event.anchor}`; define `&{event.anchor}` before using it"
            self._report("MAN001", message, path, self._last_node_place())
            return self._skip_node(container, key, node)
        if anchor.open:
            self._stop_reading(f"the alias `*{event.anchor}` refers to itself", path)
        self.nodes.targets[alias] = anchor.node
        if key is _AWAITING_KEY:
            return self._alias_as_key(anchor, container, node)
        if anchor.value is None:
            self._handle_null(container, key, node)
        else:
            value = self._copy_of_anchor(anchor, path)
            if key is None:
                container.append(value)
            else:
                container[key] = value
        return None if key is None else _AWAITING_KEY

    def _skip_node(self, container: Any, key: _Key, node: int) -> _Key:
        """Leave the last node out of the tree, and return the `key` with which `_build` continues.

        `key` is None in a list. In a mapping it is the current key, or `_AWAITING_KEY` if a key comes next.
        """
        if key is None:
            self.nodes.skipped.add(len(self.nodes.starts) - 1)
            return None
        if key is _AWAITING_KEY:
            # The skipped node was a key, so its value goes under a placeholder that is removed later.
            return self._mark_for_removal(_Dropped("?"), node)
        # Keep the key until the mapping ends, so that a duplicate of it is still found.
        container[key] = None
        self._mark_for_removal(key, node)
        return _AWAITING_KEY

    def _alias_as_key(self, anchor: Anchor, container: Any, node: int) -> _Key:
        """Return the key that an alias names. Report it if its anchor is not a text."""
        if isinstance(anchor.value, str):
            return self._check_key(anchor.value, is_plain=False, container=container, node=node)
        return self._collection_as_key(container, node)

    def _copy_of_anchor(self, anchor: Anchor, path: Path) -> Any:
        """Return a copy of an anchor's value for an alias. Stop reading if aliases exceed the size or depth limit."""
        self._alias_node_count += anchor.size
        if self._alias_node_count > MAX_EXPANDED:
            self._stop_reading(f"aliases expand to more than {MAX_EXPANDED:,} values", path)
        is_in_extension = self._is_in_extension(path)
        # Nested `x-` blocks are kept apart from the tree, so list the anchor's blocks again under the alias's path.
        # An anchor that is itself in an `x-` block (`raw`) still contains them, so its copy is cleaned instead.
        if not is_in_extension and not anchor.raw:
            for extension_path, value in self.extensions[anchor.first_extension : anchor.last_extension]:
                self.extensions.append((path + extension_path[len(anchor.path) :], value))
        copy = AliasCopy(
            anchor.value, path, room=MAX_DEPTH - len(self._stack), clean=anchor.raw and not is_in_extension
        )
        if copy.too_deep:
            self._stop_reading(f"aliases are nested more than {MAX_DEPTH} levels deep", path)
        self.extensions += copy.extensions
        if copy.nulls:
            self._report_nulls_in_copy(copy.nulls)
        return copy.value

    def _report_nulls_in_copy(self, nulls: list[Path]) -> None:
        anchor = self.spans.anchor_place(len(self.nodes.starts) - 1)
        related = (Related("anchor defined here", anchor),) if anchor else ()
        for path in map(without_merges, nulls):
            self.nulls.append(path)
            self._report(
                "MAN002", f"`{path[-1]}` has no value; {_NULL_ADVICE}", path, self._last_node_place(), related=related
            )

    def _stop_reading(self, message: str, path: Path) -> NoReturn:
        """Report MAN006 and stop reading the document."""
        self._report("MAN006", message, path, self._last_node_place())
        raise _UnreadableError
