"""Chooses the code in which a change may add a retried write, and only loads a parser if its text has a sign of one."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from functools import cache, lru_cache

from archlint.files.discovery import Source, may_cite_code
from archlint.files.gitignore import Rules, TrackedExclusion
from archlint.files.revision import Difference, Revision
from archlint.knowledge.languages import is_source_code, language_of, may_configure_worker
from archlint.knowledge.words import words_by_kind
from archlint.source_code.citations.applications import applications_in, dependency_file_names, is_dependency_file
from archlint.source_code.citations.production_code import ProductionCode
from archlint.source_code.citations.retry_focus import retry_focus
from archlint.source_code.citations.snapshots import files_of, path_from_root
from archlint.source_code.retries.signs import may_set_retries
lazy from archlint.source_code.citations.change import code_change_of
lazy from archlint.source_code.citations.new_retries import LocatedWrite, added_retried_writes


@lru_cache(maxsize=1)  # the shortcut of the hook, the report cache and the comparison all ask
def new_retried_writes(
    difference: Difference, folders: tuple[str, ...], manifests: tuple[Source, ...], exclude: tuple[Rules, ...]
) -> list[LocatedWrite]:
    """Return each write below the folders that the change lets a retry duplicate. Certain ones come first.

    A manifest's citations only add to the code that is searched.
    """
    search = _search_of(difference, exclude)
    system_folders = [path_from_root(os.path.realpath(folder), search.root) for folder in folders]
    variants = [ProductionCode()]
    for manifest in filter(may_cite_code, manifests):
        system_code = code_change_of(difference).code_cited_by(manifest)
        system_folders.append(system_code.folder)
        variants.append(system_code.production_code)
    prefixes = tuple(f"{folder}/" if folder else "" for folder in system_folders)
    found = [
        located
        for production_code in dict.fromkeys(variants)
        for located in search.new_writes(production_code, prefixes)
    ]
    by_place: dict[tuple[str, int], LocatedWrite] = {}
    for located in sorted(found, key=lambda located: bool(located.write.doubt)):
        by_place.setdefault(located.write.place, located)
    return list(by_place.values())


class _RetrySearch:
    def __init__(self, difference: Difference, exclude: Sequence[Rules]) -> None:
        self.root, self._base_files, self._head_files = files_of(difference)
        self._changed = {path_from_root(path, self.root) for path in difference.changed}
        self._paths = sorted({*(difference.paths if isinstance(difference, Revision) else ()), *self._changed})
        self._exclusion = TrackedExclusion(exclude) if exclude else None
        self._added_to = cache(self._find_added)

    def new_writes(self, production_code: ProductionCode, prefixes: tuple[str, ...]) -> Iterator[LocatedWrite]:
        """Yield the new retried writes that pass through a path with one of the prefixes."""
        edited = [path for path in self._production(self._changed, production_code) if path.startswith(prefixes)]
        sets_retries = any(map(self._sets_retries, edited))
        edited_languages = {language_of(path).name for path in edited}
        for language in words_by_kind("dependency file"):
            if sets_retries or language in edited_languages:
                added = self._added_to(language, self._edited_applications(language, production_code))
                yield from (located for located in added if _passes_through(located, prefixes))

    def _sets_retries(self, path: str) -> bool:
        snapshots = (self._base_files, self._head_files)
        return may_configure_worker(path) and any(may_set_retries(path, files(path).text) for files in snapshots)

    def _production(self, paths: Iterable[str], production_code: ProductionCode) -> list[str]:
        paths = (path for path in paths if path in production_code)
        if self._exclusion is None:
            return list(paths)
        return [path for path in paths if not self._exclusion.leaves_out_path_or_parent(os.path.join(self.root, path))]

    def _edited_applications(self, language: str, production_code: ProductionCode) -> tuple[tuple[str, ...], ...]:
        names = dependency_file_names(language)

        def is_wanted(path: str) -> bool:
            return language_of(path).name == language or may_configure_worker(path) or is_dependency_file(path, names)

        paths = self._production(filter(is_wanted, self._paths), production_code)
        applications = applications_in(
            language, paths, lambda path: self._head_files(path).text or self._base_files(path).text
        )
        with_code = (files for files in applications if any(map(is_source_code, files)))
        return tuple(files for files in with_code if not self._changed.isdisjoint(files))

    def _find_added(self, language: str, applications: tuple[tuple[str, ...], ...]) -> list[LocatedWrite]:
        focuses = {}
        for paths in applications:
            edits = [(self._base_files(path), self._head_files(path)) for path in paths if path in self._changed]
            focuses[paths] = retry_focus(edits, paths, self._head_files)
        if all(focus == set() for focus in focuses.values()):
            return []
        return added_retried_writes(language, focuses, self._base_files, self._head_files)


_search_of = lru_cache(maxsize=1)(_RetrySearch)


def _passes_through(located: LocatedWrite, prefixes: tuple[str, ...]) -> bool:
    write = located.write
    return any(path.startswith(prefixes) for path in (write.place[0], write.retried_at[0], *write.files))
