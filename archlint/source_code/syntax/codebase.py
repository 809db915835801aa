"""Finds the definition behind a name, in its own file or in one that it imports."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache

from msgspec import Struct

from archlint.knowledge.grammars import grammar_of
from archlint.knowledge.languages import language_of
from archlint.source_code.syntax.exports import ImportedName
from archlint.source_code.syntax.imports import ImportResolver
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule, parsed_module
from archlint.source_code.syntax.path_aliases import CONFIG_NAMES, PathAliases, aliased_paths, aliases_in
from archlint.source_code.vocabulary import words_in

_INDEX_FILES = ("", "/index", "/__init__")
_SCRIPT_SUFFIX = re.compile(r"\.[cm]?[jt]sx?$")
_MAX_DROPPED_FOLDERS = 3
"""An import's path may start with an alias or a module name, such as `example.org/team/shop`."""
_MAX_SEARCHED_FILES = 200


class NameUse(Struct, frozen=True):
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
        self.paths_of = cache(self._find_imported_paths)
        self.imports = ImportResolver(read, self.module, self.paths_of)
        self._listed = cache(self._find_listed)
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
            return self.imports.behind_alias(own)
        if not use.qualifier and (exported := self.imports.definitions_of(module, use.name, visible)):
            return exported
        name = _defined_name(use, module)
        for path in self._paths_to_search(use, name, module, visible):
            definitions = self._definitions_in_other_file(path, name, use)
            if not definitions:
                continue
            is_imported = visible is None or path in self._imported_paths(use, module)
            if is_imported:
                return _in_imported_file(use, module, definitions)
            if members := _reachable_without_import(use, module, definitions):
                return members
        return self.imports.definitions_of(module, use.qualifier, visible, use.name) if use.qualifier else ()

    def _paths_to_search(
        self, use: NameUse, name: str, module: ParsedModule, visible: frozenset[str] | None
    ) -> list[str]:
        """Return the other `visible` files that contain the name, or else the files that it may be imported from."""
        if visible is None:
            return list(self._imported_paths(use, module))
        return [path for path in sorted(visible) if self._is_other_file_with(path, name, use)]

    def _definitions_in_other_file(self, path: str, name: str, use: NameUse) -> list[CodeDefinition]:
        if not self._is_other_file_with(path, name, use):
            return []  # this spares parsing it
        other = self.module(path)
        return other.by_name.get(name, []) if other else []

    def _is_other_file_with(self, path: str, name: str, use: NameUse) -> bool:
        """Return whether a file contains the name in its text, and isn't the file of the use."""
        return path != use.path and name.rstrip("?!") in self.read(path)

    def _imported_paths(self, use: NameUse, module: ParsedModule) -> Iterator[str]:
        """Yield the files that the name may come from."""
        if use.qualifier not in ("", "self"):
            yield from self.paths_for(module, use.qualifier)
            return
        if not use.qualifier and use.name in module.imports:
            yield from self.paths_for(module, use.name)
        elif "shared-folder" in module.grammar.traits:
            yield from self.sources_in(posixpath.dirname(module.path), module)
        elif use.qualifier or "implicit-self" in module.grammar.traits:
            for base in module.bases.get(use.owner, ()):
                yield from self.paths_for(module, base)

    def _find_paths(self, module: ParsedModule, name: str) -> list[str]:
        """Return the existing files that may define an imported name, a package or a class."""
        imported = module.imports.get(name)
        return self.paths_of(module, imported) if imported else self._files_at(self._class_stems(module, name), module)

    def _find_imported_paths(self, module: ParsedModule, imported: ImportedName) -> list[str]:
        return self._files_at(self._stems_for(module, imported), module)

    def _files_at(self, paths: Iterable[str], module: ParsedModule) -> list[str]:
        """Return the existing files in a module's language for some paths without a suffix."""
        stems = dict.fromkeys(map(posixpath.normpath, paths))
        if "shared-folder" in module.grammar.traits:
            return [path for stem in stems for path in self.sources_in(stem, module)]
        suffixes = language_of(module.path).suffixes
        bases = (f"{stem}{index}" for stem in stems for index in _INDEX_FILES)
        listings = ((base, listed) for base in bases if (listed := self._listed(base.rpartition("/")[0])))
        return [file for base, listed in listings for suffix in suffixes if (file := f"{base}.{suffix}") in listed]

    def _find_listed(self, folder: str) -> frozenset[str]:
        """Return the paths in a folder. Most guessed folders don't exist, which their parents' listings show."""
        parent, name = posixpath.split(folder)
        exists = name in ("", ".", "..") or folder in self._listed(parent)
        return frozenset(self.list_folder(folder) if exists else ())

    def _class_stems(self, module: ParsedModule, name: str) -> Iterator[str]:
        """Yield the paths without a suffix at which a class may be defined that needs no import, the nearest first."""
        if "class-files" not in module.grammar.traits or not name[:1].isupper():
            return
        folders = list(folders_above(module.path))
        # Rails also loads classes from `lib` and from each folder of `app`.
        folders += (path for folder in folders[:] for path in self.list_folder(posixpath.join(folder, "app")))
        for folder in (*folders, posixpath.join(folders[0], "concerns"), "lib"):
            yield from (posixpath.join(folder, stem) for stem in (name, "_".join(words_in(name))))

    def _stems_for(self, module: ParsedModule, imported: ImportedName) -> Iterator[str]:
        """Yield the paths without a suffix at which an imported name may be defined, the nearest first."""
        folders = list(folders_above(module.path))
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

    def sources_in(self, folder: str, module: ParsedModule) -> Iterable[str]:
        paths = (path for path in self.list_folder(folder) if grammar_of(path) == module.grammar)
        return [path for path in paths if "_test." not in path][:_MAX_SEARCHED_FILES]


def _is_global(module: ParsedModule) -> bool:
    """Return whether a name without a receiver can't mean a method."""
    return "implicit-self" not in module.grammar.traits


def _in_own_file(use: NameUse, module: ParsedModule) -> list[CodeDefinition]:
    """Return the definitions that `store.save`, `self.save` or a bare `save` may mean in the file that uses it."""
    definitions = module.by_name.get(use.name, [])
    if use.qualifier == "self":
        return _on_self(use, module, definitions)
    if use.qualifier:
        return [found for found in definitions if _is_on_instance(use, found)]
    return _without_receiver(use, module, definitions)


def _on_self(use: NameUse, module: ParsedModule, definitions: list[CodeDefinition]) -> list[CodeDefinition]:
    """Return the definitions that `self.save` may mean: those of its own class, or else the inherited ones."""
    if members := _members_of(use.owner, definitions):
        return members
    # Outside a class, `this` is the exported object.
    owners = module.bases.get(use.owner, [use.owner])
    return [found for found in definitions if found.owner in owners]


def _without_receiver(use: NameUse, module: ParsedModule, definitions: list[CodeDefinition]) -> list[CodeDefinition]:
    """Return the definitions that a bare `save` may mean. In Java, C# and Ruby, its own class comes first."""
    members = _members_of(use.owner, definitions)
    if not _is_global(module):
        return members or definitions
    if top_level := _outside_classes(definitions):
        return top_level
    # The body of a Python class sees its own constants.
    return [found for found in members if found.name.isupper()]


def _members_of(owner: str, definitions: list[CodeDefinition]) -> list[CodeDefinition]:
    """Return the definitions in the class `owner`, or none if that is empty."""
    if not owner:
        return []
    return [found for found in definitions if found.owner == owner]


def _outside_classes(definitions: list[CodeDefinition]) -> list[CodeDefinition]:
    return [found for found in definitions if not found.owner]


def _defined_name(use: NameUse, module: ParsedModule) -> str:
    """Return the name behind an import's alias: `charge` for `pay` after `from billing import charge as pay`."""
    if use.qualifier or use.name not in module.imports:
        return use.name
    return module.imports[use.name].name


def _in_imported_file(use: NameUse, module: ParsedModule, definitions: list[CodeDefinition]) -> list[CodeDefinition]:
    """Return the definitions of an imported file that a use may mean. `Billing.charge` prefers those in `Billing`."""
    if not use.qualifier and _is_global(module):
        return _outside_classes(definitions)
    in_named_class = [found for found in definitions if found.owner == use.qualifier]
    return in_named_class or definitions


def _reachable_without_import(
    use: NameUse, module: ParsedModule, definitions: list[CodeDefinition]
) -> list[CodeDefinition]:
    """Return the definitions that a use may mean although their file isn't imported.

    Examples: an inherited `self.save`, or the `save` of the class `OrderStore` for `store.save`.
    """
    owners: list[str] = []
    if use.qualifier in ("", "self"):
        owners += module.bases.get(use.owner, [])
    if not use.qualifier and "class-files" in module.grammar.traits:
        owners.append("")  # what is outside any class needs no import
    return [found for found in definitions if found.owner in owners or _is_on_instance(use, found)]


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
