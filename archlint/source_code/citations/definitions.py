"""Finds the definition that has a cited value by its name or its line, without tracing any code."""

from __future__ import annotations

from collections import deque
from functools import lru_cache
from itertools import islice
from typing import NamedTuple

from archlint.knowledge.languages import language_of
from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.snapshots import FolderLister, Snapshot
from archlint.source_code.citations.source_files import Unreadable
from archlint.source_code.syntax.codebase import Codebase, folders_above
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition

_MAX_LISTED_PATHS = 5000
_MAX_PARSED_FILES = 30


class CitedDefinition(NamedTuple):
    """The `definition` with a value. `lines` are empty if only the definition's name finds it."""

    definition: CodeDefinition
    lines: range


@lru_cache(maxsize=8)
def codebase_of(files: Snapshot, folders: FolderLister) -> Codebase:
    return Codebase(lambda path: files(path).text, folders)


@lru_cache(maxsize=32)
def difference_of(before: Codebase, after: Codebase, paths: frozenset[str]) -> CodeDifference:
    return CodeDifference(before, after, paths)


def cited_name(definition: CodeDefinition) -> str:
    return definition.full_name.rstrip("?!")


def definitions_named(name: str, path: str, code: Codebase) -> list[CodeDefinition]:
    """Return a file's definitions with this name. Their class may have been renamed."""
    module = code.module(path) if name else None
    definitions = module.definitions if module else []
    namesakes = [found for found in definitions if found.name.rstrip("?!") == name.rpartition(".")[2]]
    return [found for found in namesakes if cited_name(found) == name] or namesakes


def named_elsewhere(name: str, old_path: str, code: Codebase, locator: Locator) -> list[CodeDefinition]:
    """Return the definitions with this whole name in other files, to which the code may have moved."""
    if not name or locator.timeline.files(old_path).problem is Unreadable.OUTSIDE:
        return []
    paths = dict.fromkeys((*locator.timeline.changed_since(""), *_nearest_paths(old_path, code, locator)))
    sources = (path for path in paths if language_of(path) == language_of(old_path) and path in locator.production_code)
    mentioning = (path for path in sources if all(word in code.read(path) for word in name.split(".")))
    named = (found for path in islice(mentioning, _MAX_PARSED_FILES) for found in definitions_named(name, path, code))
    return [found for found in named if cited_name(found) == name]


def _nearest_paths(file: str, code: Codebase, locator: Locator) -> list[str]:
    """Return the paths below a file's folder, then those below its parent, and so on, up to a limit."""
    paths: dict[str, None] = {}
    folders = deque(folders_above(file))
    while folders and len(paths) < _MAX_LISTED_PATHS:
        new = [path for path in code.list_folder(folders.popleft()) if path not in paths]
        paths |= dict.fromkeys(new)
        visible = (path for path in new if "/." not in f"/{path}" and not language_of(path).suffixes)
        folders.extendleft(path for path in visible if f"{path}/" in locator.production_code)
    return list(paths)


def cited_definition(value: CitedValue, locator: Locator, code: Codebase) -> CitedDefinition | None:
    """Return where the value is if the citation's name, fingerprint or text agrees with its line, or else None."""
    citation = value.citation
    located = locator.locate(value)
    module = code.module(locator.file_of(value).path)
    if module is None:
        return None
    span = located.new if isinstance(located, FollowedSpan) and located.file.path == module.path else None
    definitions = list(module.definitions_at(span.lines if span else range(citation.first - 1, citation.last)))
    if len(definitions) != 1 or (span is None and isinstance(located, FollowedSpan)):
        return None
    is_named = bool(citation.definition) and cited_name(definitions[0]) == citation.definition
    if span and isinstance(located, FollowedSpan) and located.is_same:
        is_typical = not citation.definition and has_hint(span.signature, name_hints_of(value.paths[0]))
        if span.has_fingerprint(citation.fingerprint) or (is_typical and not citation.fingerprint):
            return CitedDefinition(definitions[0], span.lines)
    if not is_named or citation.fingerprint:
        return None
    return CitedDefinition(definitions[0], span.lines if span else range(0))
