"""Finds the unique constraints that a change removes or weakens, and tells whether a safeguard may rely on one."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import islice

from archlint.source_code.citations.constraint_text import (
    PlacedConstraint,
    UniqueConstraint,
    columns_in,
    declarations_in,
    drops_in,
    table_name,
)
from archlint.source_code.citations.snapshots import FolderLister, Snapshot
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.vocabulary import has_part, has_verb, has_word, plain, words_in

_CERTAIN_TABLE = re.compile(
    r"""\b(?:INTO|into|UPDATE|FROM|new|table|tableName)[ ("'`]++(?:\w++\.)?([A-Za-z]\w*+)"""
    r"|(?<![\w.])([A-Z][a-z]\w*+)(?=\.|::|\{|\()|\b(?:prisma|db|tx)\.(\w++)\."
)
_POSSIBLE_TABLE = re.compile(r"\b(\w++)(?=(?:\.|->)\w++[(!]|\{)")
_MAX_MIGRATIONS = 2000
_GENERATED_WORDS = 3
"""A generated name has a table, a column, and a word such as `key`."""


class ConstraintUse:
    """The tables and fields that a safeguard's `code` names. It has the `key`, and is in the file at `path`."""

    def __init__(self, code: str, key: str, path: str) -> None:
        self._words = re.findall(r"\w+", code)
        self._certain = {table_name("".join(match)) for match in _CERTAIN_TABLE.findall(code)} - {""}
        tables = self._certain.union(map(table_name, _POSSIBLE_TABLE.findall(code)))
        # Django puts the application's name before that of a table.
        self._tables = tables | {plain(folder) + table for folder in path.split("/")[:-1] for table in tables}
        self._fields = columns_in(f"{code} {key}")

    def relies_on(self, constraint: UniqueConstraint) -> bool:
        """Return whether it inserts into the constraint's table, or into an unknown one, and has one of its columns."""
        rejects_duplicates = any(has_part("claim", word) or has_word("conflict", word) for word in self._words)
        if not rejects_duplicates and not any(has_verb("inserts", word) for word in self._words):
            return False
        has_field = not self._fields.isdisjoint(constraint.words)
        if not self._tables.isdisjoint(constraint.tables):
            return has_field or not constraint.words
        is_in_cache = any(has_word("key store", word) for word in self._words)
        is_other_table = bool(self._certain and constraint.tables)
        return has_field and rejects_duplicates and not is_in_cache and not is_other_table


class ConstraintChange:
    """What a change does to the unique constraints in the files at `paths`. `folders` lists those of the base."""

    def __init__(self, paths: Iterable[str], base_files: Snapshot, head_files: Snapshot, folders: FolderLister) -> None:
        self._edits = [(base_files(path), head_files(path)) for path in paths]
        self._base_files = base_files
        self._folders = folders

    @cached_property
    def lost(self) -> list[PlacedConstraint]:
        """Return those that are removed, widened or made conditional, each with the file of the head that shows it."""
        removed: list[PlacedConstraint] = []
        gained: list[UniqueConstraint] = []
        for old, new in self._edits:
            before = list(declarations_in(old))
            after = list(declarations_in(new))
            gained += (placed.constraint for placed in _only_in(after, before))
            removed += (placed._replace(file=new) for placed in _only_in(before, after))
            for drop in _only_in(drops_in(new), drops_in(old)):
                removed += (drop._replace(constraint=constraint) for constraint in self._dropped_by(drop))
        return [placed for placed in removed if not any(_covers(other, placed.constraint) for other in gained)]

    def _dropped_by(self, drop: PlacedConstraint) -> list[UniqueConstraint]:
        """Return the constraint that an earlier migration gave this name, or else all that the statement says."""
        name = drop.constraint.name
        if has_word("other constraint", name):
            return []
        migrations = self._migrations_beside(drop.file) if name else ()
        files = [file for file in migrations if name in file.text and re.search(rf"\b{name}\b", file.text)]
        if not files:
            return [_with_implied_names(drop.constraint)]
        # If none declares it as unique, it is a plain index or another kind of constraint.
        declared = (placed.constraint for file in files for placed in declarations_in(file))
        return [constraint for constraint in declared if constraint.name == name][-1:]

    def _migrations_beside(self, file: CodeFile) -> Iterator[CodeFile]:
        folder, name = posixpath.split(file.path)
        # Prisma gives each migration a folder.
        in_folders = (posixpath.join(other, name) for other in self._folders(posixpath.dirname(folder)))
        return map(self._base_files, islice(sorted({*self._folders(folder), *in_folders}), _MAX_MIGRATIONS))


def _only_in(constraints: Iterable[PlacedConstraint], others: Iterable[PlacedConstraint]) -> list[PlacedConstraint]:
    known = {other.constraint for other in others}
    return [placed for placed in constraints if placed.constraint not in known]


def _covers(new: UniqueConstraint, old: UniqueConstraint) -> bool:
    """Return whether one constraint rejects all rows that another does."""
    is_same_table = new.tables == old.tables or not new.tables.isdisjoint(old.tables)
    if not is_same_table or new.condition not in ("", old.condition) or not new.words:
        return False
    return new.words <= old.words if new.is_list else not new.words.isdisjoint(old.words)


def _with_implied_names(drop: UniqueConstraint) -> UniqueConstraint:
    """Add the table and columns in a name such as `payments_order_id_key`. Another name may mean any column."""
    words = words_in(drop.name)
    if len(words) < _GENERATED_WORDS:
        return drop
    runs = sorted({"_".join(words[start:end]) for end in range(len(words) + 1) for start in range(end)})
    tables = drop.tables or frozenset(map(table_name, runs)) - {""}
    is_generated = not tables.isdisjoint(map(table_name, runs))
    others = (run for run in runs if table_name(run) not in drop.tables)
    return drop._replace(tables=tables, words=drop.words | columns_in(" ".join(others) if is_generated else ""))
