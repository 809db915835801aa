"""Finds the definitions that a change edits, and those that may depend on them, from their names alone."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Hashable, Iterable, Iterator, Sequence
from functools import cached_property

from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule


class CodeDifference:
    """What differs between two revisions of the files at `paths`."""

    def __init__(self, before: Codebase, after: Codebase, paths: Iterable[str]) -> None:
        self.before = before
        self.after = after
        self.paths = frozenset(paths)

    @cached_property
    def removed(self) -> list[CodeDefinition]:
        """Return the base's definitions that are edited or deleted."""
        return list(self._only_in(self.before, self.after))

    @cached_property
    def added(self) -> list[CodeDefinition]:
        """Return the head's definitions that are edited or new."""
        return list(self._only_in(self.after, self.before))

    def parse(self) -> None:
        for code in (self.before, self.after):
            self._modules(code)

    def _only_in(self, code: Codebase, other: Codebase) -> Iterator[CodeDefinition]:
        for module in self._modules(code):
            other_module = other.module(module.path)
            known = {(found.owner, found.source) for found in other_module.definitions} if other_module else set()
            for found in module.definitions:
                if (found.owner, found.source) not in known and not _is_only_formatted(found, other_module):
                    yield found

    def _modules(self, code: Codebase, *more: str) -> list[ParsedModule]:
        return list(filter(None, map(code.module, sorted(self.paths.union(more)))))

    def is_local(self, home: CodeDefinition) -> bool:
        """Return whether each edit can only affect `home` through its name, unlike that of a constructor."""
        head = self.after.module(home.module.path)
        if head is None or head.bases != home.module.bases or home.is_setup:
            return False
        for edited in (*self.removed, *self.added):
            if edited.is_setup or (home.owner and edited.owner != home.owner and edited.mentions(home.owner)):
                return False
        return True

    def affected_names(self, home: CodeDefinition) -> set[str]:
        """Return the edited names, and those that use them other than through `home`. An empty name is a statement."""
        names = {definition.name for definition in (*self.removed, *self.added)}
        for module in self._modules(self.before, home.module.path):
            head = self.after.module(module.path)
            imports = head.imports if head else {}
            names.update(name for name, _ in module.imports.items() ^ imports.items())
            names.update(alias for alias, imported in module.imports.items() if imported.name in names)
            names.update(self.edited_imports(module))
        users = self.users_of(names - {home.name}, home)
        return names | {"" if user.is_setup else user.name for user in users}

    def edited_imports(self, module: ParsedModule) -> set[str]:
        """Return the imported names of a file in the base whose definitions are edited, or are now other ones."""
        others = self.paths - {module.path}
        head = self.after.module(module.path) if others else None
        if head is None:
            return set()
        old = self.before.imports.through(module, others)
        new = self.after.imports.through(head, others)
        return {name for name in old if _sources(old[name]) != _sources(new.get(name, ()))}

    def users_of(self, names: Collection[str], home: CodeDefinition) -> list[CodeDefinition]:
        """Return the base's definitions that mention these names, directly or through any other than `home`."""
        modules = self._modules(self.before, home.module.path)
        users: dict[CodeDefinition, None] = {}
        while names:
            mentioning = (user for name in sorted(names) for module in modules for user in module.mentioning(name))
            found = [user for user in mentioning if user not in users]
            users |= dict.fromkeys(found)
            names = {user.name for user in found if user.name and user is not home}
        return list(users)

    def spares(self, home: CodeDefinition) -> bool:
        """Return whether nothing changes in a definition, in what it uses, or in what uses it."""
        related = {"", home.name, *(user.name for user in self.users_of([home.name], home))}
        return self.is_local(home) and related.isdisjoint(self.affected_names(home))


def _sources(definitions: Iterable[CodeDefinition]) -> list[str]:
    return [definition.source for definition in definitions]


def _is_only_formatted(definition: CodeDefinition, other: ParsedModule | None) -> bool:
    namesakes = other.by_name.get(definition.name, ()) if other else ()
    return any(found.owner == definition.owner and found.tokens == definition.tokens for found in namesakes)


def keeps_statements(old: ParsedModule, lines: Sequence[int], new: ParsedModule) -> bool:
    """Return whether the statements on these lines of one definition are still in it, and at most reformatted."""
    home = next(old.definitions_at(range(lines[0], lines[0] + 1)), None) if lines else None
    if home is None or lines[-1] not in home.lines:
        return False
    before = _statements_of_namesakes(home, old)
    after = _statements_of_namesakes(home, new)
    return all(after[statement] >= before[statement] for statement in home.statements(lines))


def _statements_of_namesakes(definition: CodeDefinition, module: ParsedModule) -> Counter[Hashable]:
    namesakes = (found for found in module.by_name.get(definition.name, ()) if found.owner == definition.owner)
    return Counter(statement for found in namesakes for statement in found.statements())
