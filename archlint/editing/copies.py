"""Removes the values that a live manifest copied from its deployment files. The joined system stays the same.

A copy would remain after the files drop the value. A value that a person typed only counts as a copy in the
components that the caller names, and only if a deployment file sets it: an equal default or guess is weaker evidence.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator
from os.path import basename
from typing import Any

from archlint.editing.edits import edited, span_of
from archlint.editing.insertion import Insertions
from archlint.editing.removal import emptying, removals, span_of_entry
from archlint.importers.drafting.data import FinishedDraft
from archlint.knowledge.languages import is_source_code
from archlint.manifest import shapes
from archlint.manifest.layers import Layers
from archlint.manifest.loading import load
from archlint.manifest.origins import ORIGINS, elements_with_origins, imported_from, leaf_values_at, origins_of
from archlint.manifest.text.comments import Comment, all_comments, commented_line, directives
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import NAMING

_IDENTIFYING = (*NAMING, "kind", "entry")
_NEVER_IN_USE = "ignore[MAN010]"
"""Drafts have many of these, and the check doesn't apply to a live system."""
_COMMENT_OF_ARCHLINT = re.compile(r"\s*archlint:|(?:[^:]*:)? from \S.*:[0-9]+(?:[,;]|$)")
"""An ignore, `# from FILE:LINE`, or `# FIELD: from FILE:LINE`."""


def without_copies(
    document: Document, layers: Layers, in_use: Collection[int] | None, typed_in: Collection[Path] = ()
) -> str:
    """Return the manifest's text without the values copied from its files; unchanged if that would be invalid.

    A line with an ignore stays if it is among `in_use`, or if `in_use` is None. A person's comment always stays.
    `typed_in` are the components in which values without an origin count too.
    """
    ignored = set(_ignored_lines(document))
    copies = _CopyFinder(document, layers, ignored if in_use is None else ignored.intersection(in_use), typed_in)
    edits = [*removals(document, set(copies.paths())), *(emptying(document, path) for path in copies.emptied)]
    text = edited(document.text, edits)
    after = load(text.encode(), document.name)
    if after.manifest is None:
        return document.text
    comments_before = [comment.text for comment in _comments_of_people(document)]
    comments_after = [comment.text for comment in _comments_of_people(after.document)]
    return text if comments_after == comments_before else document.text


def _ignored_lines(document: Document) -> Iterator[int]:
    """Yield the number of each line that an `archlint:` comment applies to."""
    for comment in directives(document):
        if not comment.text.startswith(_NEVER_IN_USE) and (line := commented_line(comment, document)):
            yield line


def _comments_of_people(document: Document) -> list[Comment]:
    """Return the comments that are neither ignore comments nor written by an import."""
    return [comment for comment in all_comments(document) if not _COMMENT_OF_ARCHLINT.match(comment.text)]


class _CopyFinder:
    def __init__(
        self, document: Document, layers: Layers, kept_lines: Collection[int], typed_in: Collection[Path]
    ) -> None:
        self._document = document
        self._layers = layers
        self._kept_lines = kept_lines
        self._data = document.data or {}
        self._equal_copies = {copy.written: copy.by for copy in layers.copies if copy.is_same}
        self._typed_copies = {
            copy.written for copy in layers.copies if copy.is_overridden and copy.path[:2] in typed_in
        }
        self._typed: list[Path] = []
        """The removable values that have no origin."""
        self.emptied: list[Path] = []
        """The components that `paths` found to have only copies, and that stay as `{}`."""
        around_links = {path[:end] for path in layers.declared_links for end in range(2, len(path) + 1)}
        self._only_in_manifest = around_links - layers.shared
        """The mappings and lists that may hold copies, but that the files don't have."""
        self._origins = origins_of(document)
        self._insertions = Insertions(document, FinishedDraft({}))
        self._comment_starts = [
            span_of(comment.place, document.spans.lines)[0] for comment in _comments_of_people(document)
        ]

    def paths(self) -> list[Path]:
        """Return the paths of the copied values to remove, and of their entries under `origins`."""
        copied = [path for key, content in self._data.items() for path in self._removable_below((key,), content)]
        return copied + [
            path
            for holder, fields in elements_with_origins(self._data)
            for path in self._stale_origins(holder, fields, copied)
        ]

    def _stale_origins(self, holder: Path, fields: dict[str, Any], removed_paths: list[Path]) -> list[Path]:
        """Return the paths of the entries of `origins` whose values are all removed."""

        def is_removed(path: Path) -> bool:
            return any(path[:length] in removed for length in range(1, len(path) + 1))

        removed = set(removed_paths)
        origins_path = (*holder, ORIGINS)
        if is_removed(holder) or not self._insertions.owns(origins_path):
            return []
        paths_by_route = {route: leaf_values_at(route, fields) for route in fields[ORIGINS]}
        stale = [
            route
            for route, paths in paths_by_route.items()
            if paths and all(is_removed((*holder, *value_path)) for value_path in paths)
        ]
        return (
            [origins_path]
            if stale and len(stale) == len(paths_by_route)
            else [(*origins_path, route) for route in stale]
        )

    def _removable_below(self, path: Path, value: Any) -> list[Path]:
        """Return the paths of the copies at or below `path`: `path` itself if all of its content can be removed."""
        if path in self._equal_copies:
            return [path] if self._is_editable(path) and self._is_copy(path) else []
        is_section = len(path) == 1
        is_also_in_files = path in self._layers.shared
        may_hold_copies = is_section or is_also_in_files or path in self._only_in_manifest
        if not isinstance(value, dict | list) or not may_hold_copies:
            return []
        return self._removable_in_collection(path, value)

    def _is_copy(self, path: Path) -> bool:
        """Return whether a value that equals the files' may be removed, and record it if a person typed it."""
        if self._is_imported(path):
            return True
        cited_paths = (cited for cited in self._origins if cited[: len(path)] == path)
        has_origin = any(cited_paths) or imported_from(self._document, path) is not None
        if has_origin or path not in self._typed_copies:
            return False
        self._typed.append(path)
        return True

    def _removable_in_collection(self, path: Path, value: Any) -> list[Path]:
        """Return `[path]` if a whole mapping or list can be removed, or else the removable paths inside it."""
        steps = [step for step in value if step != ORIGINS] if isinstance(value, dict) else list(range(len(value)))
        naming_keys = [step for step in steps if step in _IDENTIFYING and _is_element(path)]
        # Keys such as `to` only identify the element, so they're removed with it or not at all.
        content_steps = [step for step in steps if step not in naming_keys]
        inner: list[Path] = []
        for step in content_steps:
            inner += self._removable_below((*path, step), value[step])
        is_all_removable = {(*path, step) for step in content_steps} == set(inner)
        # A person who typed a component or a call has declared it, so it stays.
        is_declared = (len(path) == 2 or _is_element(path)) and any(typed[: len(path)] == path for typed in self._typed)
        if is_all_removable and not is_declared and self._can_remove_collection(path, naming_keys, is_empty=not inner):
            return [path]
        if is_all_removable and is_declared and len(path) == 2 and ORIGINS not in value and self._is_editable(path):
            self.emptied.append(path)
            return []

        # The collection stays, so it must keep its required fields and at least one entry.
        if not self._insertions.owns(path):
            return []
        inner = [removable for removable in inner if removable[:-1] != path or not _is_required(removable)]
        return self._leaving_one(path, steps, inner)

    def _leaving_one(self, path: Path, steps: list[Any], removable: list[Path]) -> list[Path]:
        """Return the removable paths, without the first if removing all would leave the collection empty."""
        return removable[1:] if steps and {(*path, step) for step in steps} == set(removable) else removable

    def _can_remove_collection(self, path: Path, naming_keys: list[Any], is_empty: bool) -> bool:
        """Return whether a mapping or list may be removed whole, once all of its content is removable."""
        if path == ("system",) or path in self._only_in_manifest or not self._is_editable(path):
            return False
        if len(path) == 2 and path[0] in COMPONENTS and self._layers.drafted.get(path) != path:
            return False  # the manifest gives it another name or section
        if not is_empty:
            return True
        # With no copies inside, as in `{to: db}`, only the origin of its name shows whether a person wrote it.
        return self._is_imported((*path, *naming_keys[:1]))

    def _is_editable(self, path: Path) -> bool:
        """Return whether the value is not shared by an alias, and has no comment or ignore that must stay."""
        if not self._insertions.owns(path) or self._has_comment(path):
            return False
        return self._document.spans.nearest(path)[1].line not in self._kept_lines

    def _has_comment(self, path: Path) -> bool:
        """Return whether a person's comment is inside the entry, or directly after it."""
        start, end = span_of_entry(self._document, path)
        text = self._document.text
        # The slice is empty for a comment inside the entry.
        return any(start <= comment and not text[end:comment].strip(" \t,") for comment in self._comment_starts)

    def _is_imported(self, path: Path) -> bool:
        """Return whether the value was copied by an import, going by its `origins` entry or its `# from` comment."""
        origin = self._origins.get(path)
        if path in self._layers.overridden_leases:
            # A consumer's lease overrides the deployment files, and would hide later edits there. So it counts as a
            # copy even without an origin, unless it was read from the consumer's code.
            file = origin.source_file if origin else imported_from(self._document, path)
            return not (file and is_source_code(file))
        if origin is None:
            file = imported_from(self._document, path)
            return file is not None and not self._cites_other_code(path, file)
        if not origin.is_read:
            return origin.is_imported
        # A value that was read by hand is better evidence than an equal default or guess of the importer.
        is_read_by_importer = self._equal_copies.get(path, path) in self._layers.places
        return is_read_by_importer and not self._cites_other_code(path, origin.source_file)

    def _cites_other_code(self, path: Path, file: str) -> bool:
        """Return whether `file`, which a value cites, is source code in which the importer didn't find that value."""
        place = self._layers.line_of(self._equal_copies.get(path, path))
        if not is_source_code(file):
            return False
        if place is None:
            return True
        imported_file, _ = place
        return basename(imported_file) != basename(file)


def _is_element(path: Path) -> bool:
    """Return whether the path leads to a list item, probe or flow, which a field such as `to` identifies."""
    return isinstance(path[-1], int) or path[-1] == "health_check" or (len(path) == 2 and path[0] == "flows")


def _is_required(path: Path) -> bool:
    """Return whether the path leads to a required field."""
    model = shapes.model_at(path[:-1])
    field = shapes.fields(model).get(str(path[-1])) if model else None
    return field is not None and field.is_required()
