"""Finds the definition behind a name, in its own file or in one that it imports."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache

from archlint.knowledge.grammars import grammar_of
from archlint.knowledge.languages import language_of
from archlint.records import dataclass
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule, parsed_module
from archlint.source_code.syntax.path_aliases import CONFIG_NAMES, PathAliases, aliased_paths, aliases_in
from archlint.source_code.vocabulary import words_in

_INDEX_FILES = ("", "/index", "/__init__")
_SCRIPT_SUFFIX = re.compile(r"\.[cm]?[jt]sx?$")
_MAX_DROPPED_FOLDERS = 3
"""An import's path may start with an alias or a module name, such as `example.org/team/shop`."""
_MAX_SEARCHED_FILES = 200


@dataclass(frozen=True, slots=True)
class NameUse:
    """A `name` that is used in the class `owner` of the file at `path`. `qualifier` is the name before its dot."""

    path: str
    owner: str
    qualifier: str
    name: str


class Codebase:
    """The source files of one revision.

    `read` returns a file's text, or "" if it has none. `list_folder` returns the paths in a folder.
    """

    def __init__(self, read: Callable[[str], str], list_folder: Callable[[str], Sequence[str]]) -> None:
        self.read = read
        self.list_folder = cache(list_folder)
        self.module = cache(self._parse)
        self.resolve = cache(self._resolve)
        self.paths_for = cache(self._find_paths)
        self._aliases_for = cache(self._find_aliases)

    def _parse(self, path: str) -> ParsedModule | None:
        grammar = grammar_of(path)
        text = self.read(path) if grammar else ""
        return parsed_module(path, text, grammar) if grammar and text else None

    def _resolve(self, use: NameUse, visible: frozenset[str] | None) -> Sequence[CodeDefinition]:
        """Return the definitions that a name may mean. Other files count if they are `visible`, or if that is None."""
        module = self.module(use.path)
        assert module is not None
        if own := _in_own_file(use, module):
            return own
        imported = None if use.qualifier else module.imports.get(use.name)
        name = imported.name if imported else use.name
        word = name.rstrip("?!")
        if visible is None:
            paths = list(self._imported_paths(use, module))
        else:
            paths = [path for path in sorted(visible) if path != use.path and word in self.read(path)]
        for path in paths:
            other = self.module(path) if path != use.path and word in self.read(path) else None
            definitions = other.by_name.get(name, []) if other else []
            if definitions and (visible is None or path in self._imported_paths(use, module)):
                fitting = [found for found in definitions if use.qualifier or not found.owner or not _is_global(module)]
                return [found for found in fitting if found.owner == use.qualifier] or fitting
            bases = module.bases.get(use.owner, []) if use.qualifier in ("", "self") else []
            if not use.qualifier and "class-files" in module.grammar.traits:
                bases = [*bases, ""]  # what is outside any class needs no import
            if members := [found for found in definitions if found.owner in bases or _is_on_instance(use, found)]:
                return members
        return ()

    def _imported_paths(self, use: NameUse, module: ParsedModule) -> Iterator[str]:
        """Yield the files that the name may come from."""
        if use.qualifier not in ("", "self"):
            yield from self.paths_for(module, use.qualifier)
            return
        if not use.qualifier and use.name in module.imports:
            yield from self.paths_for(module, use.name)
        elif "shared-folder" in module.grammar.traits:
            yield from self._sources_in(posixpath.dirname(module.path), module)
        elif use.qualifier or "implicit-self" in module.grammar.traits:
            for base in module.bases.get(use.owner, ()):
                yield from self.paths_for(module, base)

    def _find_paths(self, module: ParsedModule, name: str) -> list[str]:
        """Return the existing files that may define an imported name, a package or a class."""
        stems = dict.fromkeys(map(posixpath.normpath, self._stems_for(module, name)))
        if "shared-folder" in module.grammar.traits:
            return [path for stem in stems for path in self._sources_in(stem, module)]
        suffixes = language_of(module.path).suffixes
        files = (f"{stem}{index}.{suffix}" for stem in stems for index in _INDEX_FILES for suffix in suffixes)
        return [file for file in files if file in self.list_folder(file.rpartition("/")[0])]

    def _stems_for(self, module: ParsedModule, name: str) -> Iterator[str]:
        """Yield the paths without a suffix at which a name may be defined, the nearest first."""
        folders = list(folders_above(module.path))
        imported = module.imports.get(name)
        if imported is None:
            if "class-files" in module.grammar.traits and name[:1].isupper():
                # Rails also loads classes from `lib` and from each folder of `app`.
                folders += (path for folder in folders[:] for path in self.list_folder(posixpath.join(folder, "app")))
                for folder in (*folders, posixpath.join(folders[0], "concerns"), "lib"):
                    yield from (posixpath.join(folder, stem) for stem in (name, "_".join(words_in(name))))
            return
        if "path-aliases" in module.grammar.traits:
            aliased = aliased_paths(imported.path, self._aliases_for(module.path))
            yield from (_SCRIPT_SUFFIX.sub("", path) for path in aliased)
        path = _SCRIPT_SUFFIX.sub("", imported.path)
        steps = path.split("/")
        tails = ["/".join(steps[dropped:]) for dropped in range(min(len(steps), _MAX_DROPPED_FOLDERS) + 1)]
        if path.startswith("."):
            folders = folders[:1]
            tails = [path]
        for tail in tails:
            for folder in folders:
                if tail or not path or "shared-folder" in module.grammar.traits:
                    yield posixpath.join(folder, tail, imported.name)
                if tail and "shared-folder" not in module.grammar.traits:
                    yield posixpath.join(folder, tail)

    def _find_aliases(self, path: str) -> PathAliases:
        for folder in folders_above(path):
            for config in (posixpath.join(folder, name) for name in CONFIG_NAMES):
                if config in self.list_folder(folder):
                    return aliases_in(config, self.read)
        return {}

    def _sources_in(self, folder: str, module: ParsedModule) -> Iterable[str]:
        paths = (path for path in self.list_folder(folder) if grammar_of(path) == module.grammar)
        return [path for path in paths if "_test." not in path][:_MAX_SEARCHED_FILES]


def _is_global(module: ParsedModule) -> bool:
    """Return whether a name without a receiver can't mean a method."""
    return "implicit-self" not in module.grammar.traits


def _in_own_file(use: NameUse, module: ParsedModule) -> list[CodeDefinition]:
    definitions = module.by_name.get(use.name, [])
    if use.qualifier not in ("", "self"):
        return [found for found in definitions if _is_on_instance(use, found)]
    members = [found for found in definitions if found.owner and found.owner == use.owner]
    if use.qualifier:
        # Outside a class, `this` is the exported object.
        return members or [found for found in definitions if found.owner in module.bases.get(use.owner, [use.owner])]
    if not _is_global(module):
        return members or definitions
    # The body of a Python class sees its own constants.
    return [found for found in definitions if not found.owner] or [found for found in members if found.name.isupper()]


def _is_on_instance(use: NameUse, definition: CodeDefinition) -> bool:
    """Return whether the qualifier is the definition's class, or is named like it: `store` for `OrderStore`."""
    if not definition.owner or use.qualifier in ("", "self"):
        return False
    if use.qualifier == definition.owner:
        return True
    if not definition.is_function or definition.owner == use.owner:
        return False
    is_unexported = "shared-folder" in definition.module.grammar.traits and use.name[0].islower()
    return (
        definition.is_extension
        or is_unexported
        or words_in(definition.owner)[-len(words_in(use.qualifier)) :] == words_in(use.qualifier)
    )


def folders_above(path: str) -> Iterator[str]:
    while (parent := posixpath.dirname(path)) != path:
        path = parent
        yield path
