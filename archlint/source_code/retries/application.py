"""A whole application in one language: its files, its settings and its class hierarchy."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cache, cached_property
from typing import NamedTuple

from archlint.knowledge.grammars import grammar_of
from archlint.knowledge.languages import language_of, may_configure_worker
from archlint.source_code.retries.signs import classes_in, is_for_production, stem_of
from archlint.source_code.syntax.codebase import Codebase, NameUse
from archlint.source_code.syntax.modules import CodeDefinition, DeclaredClass, ParsedModule
from archlint.source_code.vocabulary import is_named

_COMMENT = re.compile(r"^[ \t]*[#;].*", re.MULTILINE)


class CodeClass(NamedTuple):
    module: ParsedModule
    name: str

    @property
    def declared(self) -> DeclaredClass:
        return self.module.classes[self.name]

    def members(self, name: str) -> list[CodeDefinition]:
        return [definition for definition in self.module.by_name.get(name, ()) if definition.owner == self.name]

    @property
    def head(self) -> str:
        """Return the text from the previous definition to its own first line, which has its decorators."""
        line = self.declared.line
        start = max((other.last_line + 1 for other in self.module.definitions if other.last_line < line), default=0)
        return "\n".join(self.module.text.split("\n")[start : line + 1])


class ApplicationCode(Codebase):
    """The files at `paths` that are in `language` or hold settings. `commands` are those that start its workloads.

    Unlike its base class, it also resolves inherited methods, service objects and injected fields.
    """

    def __init__(
        self, language: str, paths: Iterable[str], read: Callable[[str], str], commands: Sequence[str] = ()
    ) -> None:
        self._paths = sorted(paths)
        self._commands = commands
        self.sources = [path for path in self._paths if grammar_of(path) and language_of(path).name == language]
        super().__init__(cache(read), lambda folder: list(self._folders.get(folder, ())))
        self.having = cache(self._search)
        self.ancestors = cache(self._find_ancestors)
        self.class_named = cache(self._find_class)
        self.types_of = cache(self._find_types)

    @cached_property
    def _folders(self) -> dict[str, dict[str, None]]:
        folders: dict[str, dict[str, None]] = {}
        for source in self.sources:
            path = source
            while path and path not in folders.setdefault(folder := path.rpartition("/")[0], {}):
                folders[folder][path] = None
                path = folder
        return folders

    @cached_property
    def _texts(self) -> list[tuple[str, str]]:
        return [(path, self.read(path)) for path in self.sources]

    def _search(self, word: str) -> list[str]:
        return [path for path, text in self._texts if word in text]

    def definitions_with(self, *words: str) -> Iterator[CodeDefinition]:
        paths = sorted({path for word in words for path in self.having(word)})
        for module in filter(None, map(self.module, paths)):
            yield from (found for found in module.definitions if any(word in found.source for word in words))

    @cached_property
    def settings(self) -> dict[str, str]:
        """Return the text of each file that may configure or start a worker, without comments, by its path."""
        paths = filter(is_for_production, filter(may_configure_worker, self._paths))
        files = {path: _COMMENT.sub("", self.read(path)) for path in paths}
        return files | {"": "\n".join(self._commands)}

    def line_at(self, place: tuple[str, int]) -> str:
        path, line = place
        return "".join(self.read(path).split("\n")[line : line + 1]) if path else ""

    # Classes

    @cached_property
    def _paths_by_class(self) -> dict[str, list[str]]:
        paths: dict[str, list[str]] = {}
        for path, text in self._texts:
            for name in classes_in(text):
                paths.setdefault(name, []).append(path)
        return paths

    def _find_class(self, written: str, user: CodeClass) -> CodeClass | None:
        """Return the class that a name means in another class, or None if the application doesn't have it."""
        name = re.split(r"[.:\\]", written)[-1]
        modules = filter(None, map(self.module, self._paths_by_class.get(name, ())))
        found = [CodeClass(module, name) for module in modules if name in module.classes]
        found = [candidate for candidate in found if candidate != user]
        if "bare-calls" not in user.module.grammar.traits:
            near = [user.module.path, *self.paths_for(user.module, name)]
            found = [candidate for candidate in found if candidate.module.path in near] or found
            return found[0] if len(found) == 1 else None
        # Ruby looks from the innermost namespace outwards.
        namespaces = user.declared.full_name.split("::") if user.name and not written.startswith(":") else []
        for length in range(len(namespaces), -1, -1):
            full_name = "::".join([*namespaces[:length], written.lstrip(":")])
            if statements := [candidate for candidate in found if candidate.declared.full_name == full_name]:
                return max(statements, key=_size)  # other files only open it as a namespace
        return None

    def _find_ancestors(self, start: CodeClass) -> list[CodeClass]:
        """Return a class, followed by its mixins and superclasses in the application, the nearest first."""
        ancestors = [start] if start.name in start.module.classes else []
        for ancestor in ancestors:
            for written in ancestor.declared.parents:
                parent = self.class_named(written, ancestor)
                if parent and parent not in ancestors:
                    ancestors.append(parent)
        return ancestors

    def parent_names(self, start: CodeClass) -> set[str]:
        """Return all that a class extends or implements, including library classes, without dotted packages."""
        parents = (parent for ancestor in self.ancestors(start) for parent in ancestor.declared.parents)
        return {re.split(r"[.\\]", parent)[-1].lstrip(":") for parent in parents}

    def _find_types(self, path: str, variable: str) -> frozenset[str]:
        """Return the names of the types that a file declares for a field or parameter."""
        name = re.escape(variable.lstrip("_"))
        lines = (line for line in self.read(path).split("\n") if variable.lstrip("_") in line)
        pattern = rf"\b([A-Z]\w*)\?? +[$_]?{name}\b|\b_?{name}[?!]?:? +\*?(?:\w+\.)*([A-Z]\w*)"
        return frozenset("".join(match) for line in lines for match in re.findall(pattern, line))

    # Names

    def _resolve(self, use: NameUse, visible: frozenset[str] | None) -> Sequence[CodeDefinition]:
        if found := super()._resolve(use, visible):
            return found
        if visible is None:
            return self._in_named_classes(use)
        name = method_behind(use.name)
        modules = filter(None, map(self.module, sorted(visible)))
        namesakes = (found for module in modules for found in module.by_name.get(name, ()))
        return [found for found in namesakes if self._may_mean(use, found)]

    def _class_of(self, use: NameUse) -> CodeClass:
        module = self.module(use.path)
        assert module is not None
        return CodeClass(module, use.owner)

    def _in_named_classes(self, use: NameUse) -> list[CodeDefinition]:
        """Return the members that the qualifier's class, or its declared type, has or inherits."""
        user = self._class_of(use)
        if use.qualifier in ("", "self"):
            classes = [user]
        else:
            names = sorted({use.qualifier, *self.types_of(use.path, use.qualifier)})
            classes = [found for name in names if (found := self.class_named(name, user))]
        members = (ancestor.members(use.name) for found in classes for ancestor in self.ancestors(found))
        return next(filter(None, members), [])

    def _may_mean(self, use: NameUse, definition: CodeDefinition) -> bool:
        user = self._class_of(use)
        if not definition.owner:  # its import may have an alias, or lead through an index file
            imported = user.module.imports.get(use.qualifier or use.name)
            return imported is not None and stem_of(definition.module.path) in imported.path.split("/")[1:]
        owner = class_of(definition)
        if use.qualifier == "self" or (not use.qualifier and "implicit-self" in user.module.grammar.traits):
            return owner in self.ancestors(user) or user in self.ancestors(owner)
        if use.qualifier == "new":
            return owner == user
        if not use.qualifier or owner == user:
            return False
        types = self.types_of(use.path, use.qualifier)
        return use.qualifier == owner.name or not types.isdisjoint({owner.name, *self.parent_names(owner)})


def class_of(definition: CodeDefinition) -> CodeClass:
    return CodeClass(definition.module, definition.owner)


def method_behind(name: str) -> str:
    """Return the method that a call runs by convention, such as `perform` for `perform_now`."""
    if is_named("runs a job inline", name):
        return "perform"
    return name.rstrip("!") if is_named("service object", name) else name


def _size(found: CodeClass) -> int:
    return sum(definition.owner == found.name for definition in found.module.definitions)
