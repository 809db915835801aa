"""Aliases and `<<`: copies an anchor's value, and moves what was merged in to its final path."""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from archlint.manifest.text.problems import Path

MAX_DEPTH = 64


class Anchor(Struct):
    """A YAML anchor (`&name`): its node, value and path, and what an alias needs to copy it."""

    node: int
    value: Any
    path: Path
    raw: bool  # it is in an x- block, so it still contains nulls and x- keys
    expanded: int  # nodes that aliases had brought in before it; from its end on, those inside it
    first_extension: int
    last_extension: int = 0
    open: bool = False
    size: int = 1


def is_extension(key: object) -> bool:
    """Return whether a key begins with `x-`."""
    return isinstance(key, str) and key.startswith("x-")


def is_extension_block(path: Path) -> bool:
    """Return whether the path leads to an `x-` block.

    Keys under `settings` belong to the technology, even `x-max-length`.
    """
    return is_extension(path[-1]) and without_merges(path)[-2:-1] != ("settings",)


class AliasCopy:
    """A copy of an anchored value for the place of an alias.

    With `clean`, `x-` blocks and nulls are moved out of the copy, into `extensions` and `nulls`. `room` is how many
    levels of nesting are left.
    """

    __slots__ = ("clean", "extensions", "nulls", "too_deep", "value")

    def __init__(self, value: Any, path: Path, room: int, clean: bool) -> None:
        self.clean = clean
        self.extensions: list[tuple[Path, Any]] = []
        self.nulls: list[Path] = []
        self.too_deep = False
        self.value = self._copy_value(value, path, room)

    def _copy_value(self, value: Any, path: Path, room: int) -> Any:
        """Return a deep copy of the value. If it is nested deeper than `room`, set `too_deep`."""
        if not isinstance(value, (dict, list)):
            return value
        if room <= 0:
            self.too_deep = True
            return None
        if isinstance(value, dict):
            return self._copy_mapping(value, path, room - 1)
        items = [item for item in value if item is not None] if self.clean else value
        return [self._copy_value(item, (*path, index), room - 1) for index, item in enumerate(items)]

    def _copy_mapping(self, value: dict[Any, Any], path: Path, levels_left: int) -> dict[Any, Any]:
        """Return a deep copy of a mapping. With `clean`, its `x-` blocks and nulls are recorded instead of copied."""
        copy = {}
        for name, item in value.items():
            item_path = (*path, name)
            if self.clean and is_extension_block(item_path):
                self.extensions.append((item_path, item))
            elif self.clean and item is None:
                self.nulls.append(item_path)
            else:
                copy[name] = self._copy_value(item, item_path, levels_left)
        return copy


def without_merges(path: Path) -> Path:
    """Return the path without its `<<` steps: a merged value belongs to the mapping that has the `<<`."""
    steps: list[str | int] = []
    for previous, part in zip((None, *path), path, strict=False):
        if part != "<<" and not (previous == "<<" and isinstance(part, int)):
            steps.append(part)
    return tuple(steps)


def move_merged(extensions: list[tuple[Path, Any]], path: Path, own_keys: frozenset[Any], is_list: bool) -> None:
    """Rewrite the paths of the `x-` blocks that a YAML merge (`<<`) brings into the mapping at `path`.

    For example, `web.<<.x-team` becomes `web.x-team`, or is dropped if `x-team` is in the mapping's `own_keys`. The
    mapping's blocks are at the end of `extensions`. `is_list` says that the `<<` merges a list of mappings.
    """
    first_of_mapping = len(extensions)
    for block_path, _ in reversed(extensions):
        if block_path[: len(path)] != path:
            break
        first_of_mapping -= 1

    merge_path = (*path, "<<")
    moved: dict[Path, Any] = {}
    for block_path, value in extensions[first_of_mapping:]:
        if block_path[: len(merge_path)] != merge_path:
            moved[block_path] = value
            continue
        prefix_length = len(merge_path) + 1 if is_list else len(merge_path)  # a list adds an index to the path
        path_in_mapping = block_path[prefix_length:]
        if path_in_mapping and path_in_mapping[0] not in own_keys:
            moved.setdefault(path + path_in_mapping, value)
    extensions[first_of_mapping:] = moved.items()
