"""Finds the writes that a retry can duplicate after a change, and couldn't before it."""

from __future__ import annotations

import re
from collections.abc import Callable, Collection, Hashable, Iterator, Mapping, Sequence
from functools import cache
from typing import NamedTuple

from msgspec.structs import replace

from archlint.files.log import debug
from archlint.knowledge.languages import is_source_code
from archlint.source_code.citations.pairing import unpaired
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.source_files import lines_gained
from archlint.source_code.citations.spans import CodeSpan, extent_of, span_of
from archlint.source_code.citations.text_callers import guarding_names
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.detector import Doubt, RetriedWrite, RetriedWrites, retried_writes
from archlint.source_code.retries.jobs.options import JobOption
from archlint.source_code.retries.neighbours import tested_words


class LocatedWrite(NamedTuple):
    """A retried write, and the `statement` that makes it."""

    write: RetriedWrite
    statement: CodeSpan


def added_retried_writes(
    language: str, focuses: Mapping[tuple[str, ...], Collection[str] | None], base_files: Snapshot, head_files: Snapshot
) -> list[LocatedWrite]:
    """Return the new retried writes in one language. `focuses` has the paths of each edited application.

    Each new write passes through a file of its application's focus, unless that is None.
    """

    def search(paths: Sequence[str], files: Snapshot, focus: Collection[str] | None) -> RetriedWrites:
        code = ApplicationCode(language, paths, lambda path: files(path).text)
        return retried_writes(code, focus, reads_options=True)

    heads = {paths: search(paths, head_files, focus) for paths, focus in focuses.items()}
    for path, line in (place for head in heads.values() for place in head.unfollowed):
        debug("retries in %s:%d can't be followed", path, line + 1)
    if not any(map(_at_stake_in, heads.values())):
        return []
    added: list[LocatedWrite] = []
    removed: list[LocatedWrite] = []
    with_options: list[LocatedWrite] = []
    # Code may move between applications, so the writes of all are paired together.
    for paths, head in heads.items():
        focus = focuses[paths]
        if focus is not None:
            # The same retry may have taken another route before, or been in a file that no longer has it.
            edited = {
                path for path in paths if is_source_code(path) and base_files(path).content != head_files(path).content
            }
            head = head if _at_stake_in(head) else search(paths, head_files, edited)
            focus = edited.union(*(write.files for write in _at_stake_in(head)))
        base = search(paths, base_files, focus)
        # Repairing a syntax error adds no risk.
        unknown = {path for path, _ in base.unfollowed} - {path for path, _ in head.unfollowed}
        added += (_located(write, head_files) for write in _writes_in(head) if unknown.isdisjoint(write.files))
        removed += (_located(write, base_files) for write in _writes_in(base))
        with_options += (_located(write, head_files) for write in _with_new_options(head, base, base_files, head_files))
    keys = _keys(base_files, head_files)
    sources = filter(is_source_code, (path for paths in heads for path in paths))
    edits = (
        (base_files(path), head_files(path)) for path in sources if base_files(path).content != head_files(path).content
    )
    guards = cache(lambda: {name for old, new in edits for name in guarding_names(old, new, lambda _: ())})
    new = unpaired(added, removed, keys)
    edited_guards = (
        located for located in added if located not in new and _has_edited_guard(located, guards, head_files)
    )
    doubtful = (located for located in (*new, *edited_guards) if located.write.doubt)
    # A doubt that becomes certain is a new risk.
    return [*unpaired(_certain(added), _certain(removed), keys), *doubtful, *with_options]


def _with_new_options(
    head: RetriedWrites, base: RetriedWrites, base_files: Snapshot, head_files: Snapshot
) -> Iterator[RetriedWrite]:
    """Yield each write whose job gains or changes an unknown option. That option is where it may be retried."""
    units = {write.unit for write in head.in_jobs}
    for write in head.in_jobs:
        is_existing = any(old.unit == write.unit for old in base.in_jobs)
        # A job that is gone may have been renamed.
        predecessors = (old for old in base.in_jobs if old.unit == write.unit or not (is_existing or old.unit in units))
        spellings = {option.spelling for old in predecessors for option in old.options}
        new = [option for option in write.options if not option.is_known and option.spelling not in spellings]
        added = [option for option in new if _is_added(option, base_files, head_files)]
        if options := added or (new if is_existing else []):
            yield replace(write, retried_at=options[0].place)


def _is_added(option: JobOption, base_files: Snapshot, head_files: Snapshot) -> bool:
    path, _ = option.place
    return any((path, line) in option.lines for line in lines_gained(head_files(path), base_files(path)))


def _at_stake_in(found: RetriedWrites) -> tuple[RetriedWrite, ...]:
    with_unknown_options = (write for write in found.in_jobs if not all(option.is_known for option in write.options))
    return *_writes_in(found), *with_unknown_options


def _has_edited_guard(located: LocatedWrite, names: Callable[[], set[str]], files: Snapshot) -> bool:
    """Return whether a guard can't be evaluated, and a test before the write has one of the edited `names`."""
    if located.write.doubt is not Doubt.GUARD:
        return False
    path, line = located.write.place
    code = [*files(path).lines[:line], *(files(other).text for other in located.write.files if other != path)]
    return not names().isdisjoint(tested_words("\n".join(code)))


def _writes_in(found: RetriedWrites) -> tuple[RetriedWrite, ...]:
    return *found.writes, *found.doubtful


def _certain(writes: Sequence[LocatedWrite]) -> list[LocatedWrite]:
    return [located for located in writes if not located.write.doubt]


def _located(write: RetriedWrite, files: Snapshot) -> LocatedWrite:
    path, line = write.place
    lines = range(line, line + 1)
    return LocatedWrite(write, extent_of(files(path), lines) or span_of(files(path), lines))


def _keys(base_files: Snapshot, head_files: Snapshot) -> tuple[Callable[[LocatedWrite], Hashable], ...]:
    """Return the keys that pair a write with its old self, the strictest first."""

    def renamed(located: LocatedWrite) -> Hashable:
        return located if _is_in_both(located, base_files, head_files) else (_kind(located), located.write.place[0])

    def moved(located: LocatedWrite) -> Hashable:
        return (
            located if _is_in_both(located, base_files, head_files) else (_kind(located), located.statement.signature)
        )

    return (
        lambda located: (_kind(located), _function(located), located.write.unit, located.statement.signature),
        lambda located: (_kind(located), _function(located), located.write.unit),
        lambda located: (_kind(located), located.write.unit),
        lambda located: (_kind(located), _function(located)),
        lambda located: (_kind(located), located.write.function, located.statement.signature),
        renamed,
        moved,
    )


def _kind(located: LocatedWrite) -> str:
    """Return what a payment does, or "". A payment that gains a random key stays the risk that it was."""
    return located.write.does


def _function(located: LocatedWrite) -> tuple[str, str]:
    return located.write.place[0], located.write.function


def _is_in_both(located: LocatedWrite, base_files: Snapshot, head_files: Snapshot) -> bool:
    """Return whether the write's file has its function in both revisions, so that it was neither renamed nor moved."""
    path, _ = located.write.place
    name = re.escape(located.write.function.rstrip("?!"))
    return all(re.search(rf"\b{name}\b", files(path).text) for files in (base_files, head_files))
