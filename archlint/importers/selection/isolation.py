"""Expands a root module in isolation, so that its cached result depends only on the files that it read."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import NoReturn, cast

from msgspec.structs import replace

from archlint.files.inventory import UnreadInput, UnreadPart
from archlint.files.log import debug
from archlint.files.reads import Recording
from archlint.importers.reading.files import MAX_BYTES
from archlint.importers.reading.packed_records import RecordPacker
from archlint.importers.selection.files import Files
from archlint.importers.selection.record import Entry, Inventory
from archlint.importers.selection.repository import Repository
from archlint.production.parts import Origin, SourceFile


class NotIsolatedError(Exception):
    """The work needs a search of the whole repository."""


class _IsolatedFiles(Files):
    """A view of the import's files. `tree` records each as read, even if something else opened it before."""

    def __init__(self, whole: Files) -> None:
        super().__init__(tree=Recording(whole.tree))
        self._whole = whole
        self.paths: dict[SourceFile, str] = {}
        """The path by which each file was opened here. `file.path` may be that of another link, opened earlier."""

    def _read(self, path: Path) -> SourceFile:
        """Open a file through the shared cache, and record its path and the read."""
        try:
            file = self._whole.open(path)
            self.paths[file] = str(path)
            return file
        finally:
            # The shared cache bypasses this view's tree. Repeat the read there, so that it is recorded even if it
            # failed.
            self.tree.answer(("content", self.tree.real(str(path)), MAX_BYTES + 1))


class _IsolatedRepository(Repository):
    """A repository without state from other work, so that every read passes through its own tree."""

    def __init__(self, whole: Repository, opened: Files) -> None:
        inventory = Inventory(replace(whole.inventory.choice, manifest_folder=None))
        super().__init__(whole.named_as, opened, inventory, whole.exclude, chooses=whole.chooses)

    @property
    def _walked(self) -> NoReturn:
        """Raise NotIsolatedError, because a search of all files would break the isolation."""
        raise NotIsolatedError


def in_isolation[T](
    whole: Repository, folder: str, facts: object, expand: Callable[[Repository], T], kinds: Sequence[type]
) -> T | None:
    """Run `expand` on a fresh view of the repository, and cache its result by the files that it reads.

    Return None if it needs to search the whole repository. Its notes and gaps are passed on to `whole`. `facts` are its
    other inputs, for the cache key. `kinds` are the record classes in its result.
    """
    cache = whole.memory
    cache_key = (whole.question, folder, facts)
    kinds = (Origin, Entry, UnreadInput, UnreadPart, *kinds)
    if cache is not None and (entry := cache.get_with_reads(cache_key, whole.tree, quotes_files=True)) is not None:
        debug("cache: hit for %s", folder or ".")
        paths, packed = entry
        result, reports = RecordPacker([whole.opened.open(Path(path)) for path in paths], kinds).unpack(packed)
        whole.add_reports(reports)
        return cast("T", result)
    debug("cache: miss for %s", folder or ".")
    opened = _IsolatedFiles(whole.opened)
    repository = _IsolatedRepository(whole, opened)
    try:
        fresh = expand(repository)
    except NotIsolatedError:
        return None
    has_unreadable_folders = bool(repository.closed)
    if cache is not None and whole.tree.is_repeatable and not has_unreadable_folders:
        with suppress(LookupError, ValueError, RecursionError, OSError):  # ValueError: a number too long for JSON
            packed = RecordPacker(opened.paths, kinds).pack((fresh, repository.reports))
            cache.put_with_reads(cache_key, repository.tree, [list(opened.paths.values()), packed], quotes_files=True)
    whole.add_reports(repository.reports)
    whole.closed += repository.closed
    return fresh
