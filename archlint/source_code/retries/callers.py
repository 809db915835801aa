"""Finds the definitions that may make a write, and those that may call them, by their names alone.

This only chooses what to trace. The trace decides whether a call really leads to the write.
"""

from __future__ import annotations

import posixpath
import re
import string
from collections.abc import Collection, Iterable, Iterator
from functools import cache, cached_property, lru_cache
from typing import NamedTuple

from archlint.knowledge.retries import retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass, class_of, method_behind
from archlint.source_code.retries.neighbours import FileNeighbours
from archlint.source_code.retries.payments import may_pay
from archlint.source_code.retries.signs import has_retry_loop, has_sign, may_retry, may_write, stem_of
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.vocabulary import has_word

_MAX_FILES = 3
"""The retry's file and two others. Further away, most calls are behind conditions that the retry never meets."""
_WRAPPED = re.compile(r"@\w++[.(\n]|Worker|asynq\.Task|=>\s|-> |lambda\b|func(?:tion)? ?\(| do\n|[\w)] \{ ")
"""A decorator, a job's handler, or a function that is passed to another."""
_RESOLVED_WITHOUT_IMPORT = frozenset({"class-files", "shared-folder"})
_NAME_CHARACTERS = f"{string.ascii_letters}{string.digits}_:"
_LONGEST_NAME = 200
_REMEMBERED_PAIRS = 4096


class CallRoute(NamedTuple):
    """The `files` and the `names` of the functions through which `entry` may reach a write.

    `length` is the number of files on the shortest way there.
    """

    entry: CodeDefinition
    files: frozenset[str]
    names: frozenset[str]
    length: int = 1

    def joined(self, other: CallRoute) -> CallRoute:
        length = min(self.length, other.length)
        return CallRoute(self.entry, self.files | other.files, self.names | other.names, length)


class CallerSearch:
    """With a `focus`, it leaves out the routes that can't pass through one of those files."""

    def __init__(self, code: ApplicationCode, focus: Collection[str] | None) -> None:
        self._code = code
        self._focus = None if focus is None else frozenset(focus)
        self._neighbours = FileNeighbours(code.sources, code.read)
        self._users = cache(self._find_users)
        self._may_retry = cache(lambda path: may_retry(code.read(path)))
        self._routes: dict[CodeDefinition, CallRoute] = {}

    def possible_writes(self) -> Iterator[CallRoute]:
        if self._focus is None:
            paths = [path for path in self._code.sources if may_write(self._code.read(path))]
        else:
            paths = sorted({path for focused in self._focus for path in self._neighbours.writes_near(focused)})
        for module in filter(None, map(self._code.module, paths)):
            has_provider = has_sign("payment provider", module.text)
            for definition in module.definitions:
                if has_sign("certain key", definition.text) or (has_provider and may_pay(definition, self._code)):
                    route = CallRoute(definition, frozenset([module.path]), frozenset([definition.name]))
                    yield self._routes.setdefault(definition, route)

    def callers_of(self, routes: Iterable[CallRoute]) -> list[CallRoute]:
        """Return the routes that are one call longer, unless an earlier result has covered them."""
        longer: dict[CodeDefinition, CallRoute] = {}
        for route in routes:
            for new in self._longer_routes(route):
                caller = new.entry
                known = self._routes.get(caller)
                if known is None or known.joined(new) != known:
                    longer[caller] = self._routes[caller] = known.joined(new) if known else new
        return list(longer.values())

    def is_dead_end(self, route: CallRoute) -> bool:
        is_unused = not may_repeat(route.entry, self._code) and not self._find_callers(route)
        return is_unused or not self._may_reach_focus(route)

    def _may_reach_focus(self, route: CallRoute) -> bool:
        """Return whether a route, or one from its callers, may pass through a file of the focus or call into one."""
        if self._focus is None:
            return True
        routes = [route]
        seen = {route.entry: route.length}
        for current in routes:
            if not self._focus.isdisjoint(current.files) or not self._focus_names.isdisjoint(current.entry.words):
                return True
            if self._may_be_enqueued(current.entry):
                return True
            for longer in self._longer_routes(current):
                if longer.length < seen.get(longer.entry, _MAX_FILES + 1):
                    seen[longer.entry] = longer.length
                    routes.append(longer)
        return False

    def _may_be_enqueued(self, entry: CodeDefinition) -> bool:
        """Return whether the focus may enqueue a job, whose other places may have disabled its retries."""
        return any(f"{entry.owner or entry.name}{call}" in text for call, text in self._enqueues_in_focus)

    @cached_property
    def _enqueues_in_focus(self) -> list[tuple[str, str]]:
        """Return each call such as `.delay` with the text of each file of the focus that has it."""
        calls = {f".{method}" for job in retry_facts().jobs.values() for method in job.enqueues}
        return [(call, text) for text in map(self._code.read, self._focus or ()) for call in calls if call in text]

    @cached_property
    def _focus_names(self) -> set[str]:
        modules = filter(None, map(self._code.module, sorted(self._focus or ())))
        return {definition.name.rstrip("?!") for module in modules for definition in module.definitions}

    def _longer_routes(self, route: CallRoute) -> Iterator[CallRoute]:
        for caller in self._find_callers(route):
            path = caller.module.path
            length = route.length + (path != route.entry.module.path)
            yield CallRoute(caller, route.files | {path}, route.names | {caller.name}, length)

    def _find_callers(self, route: CallRoute) -> list[CodeDefinition]:
        callee = route.entry
        if not callee.name or callee.is_constructor:
            return []
        callers = [caller for caller in callee.module.mentioning(callee.name) if caller is not callee]
        callers = [caller for caller in callers if callee.name in caller.source]  # `refund` isn't `refund!`
        word = callee.name.rstrip("?!")
        users = self._users(class_of(callee)) if self._may_have_users(route, word) else []
        paths = [path for path in users if self._may_extend(route, path) and word in self._code.read(path)]
        for module in filter(None, map(self._code.module, paths)):
            names = {word, *(alias for alias, imported in module.imports.items() if imported.name == word)}
            mentioning = (other for other in module.definitions if any(name in other.source for name in names))
            callers += (other for other in mentioning if self._may_call(other, callee, names))
        return callers

    def _may_have_users(self, route: CallRoute, word: str) -> bool:
        """Return whether it is worth searching all files for the users of a route's entry."""
        if route.length >= _MAX_FILES:
            return False
        return self._focus is None or not self._focus.isdisjoint(route.files) or word in self._words_near_focus

    @cached_property
    def _words_near_focus(self) -> set[str]:
        paths = {path for focused in self._focus or () for path in (focused, *self._neighbours.used_by(focused))}
        return {word for path in paths for word in re.findall(r"\w+", self._code.read(path))}

    def _may_extend(self, route: CallRoute, path: str) -> bool:
        """Return whether a route through this file may still reach a retry and the focus."""
        is_last = route.length + 1 == _MAX_FILES
        if is_last and not self._may_retry(path):
            return False
        if self._focus is None or path in self._focus or not self._focus.isdisjoint(route.files):
            return True
        return not is_last and any(path in self._neighbours.used_by(user) for user in self._focus)

    def _find_users(self, owner: CodeClass) -> list[str]:
        """Return the other files that may use a class, or the functions of a file."""
        module = owner.module
        # The users of a library's base class, such as `Request`, don't mean this one.
        interfaces = (name for name in _interfaces_of(module, owner.name) if self._is_abstract(name))
        paths = {path for word in (*_names_for(owner), *interfaces) for path in self._code.having(word)}
        paths.update(ancestor.module.path for ancestor in self._code.ancestors(owner))
        if "shared-folder" in module.grammar.traits:
            paths.update(self._code.list_folder(posixpath.dirname(module.path)))
        return sorted(paths.intersection(self._code.sources) - {module.path})

    def _is_abstract(self, name: str) -> bool:
        return any(self._code.having(f"{kind} {name}") for kind in ("interface", "abstract class"))

    def _may_call(self, caller: CodeDefinition, callee: CodeDefinition, names: set[str]) -> bool:
        if "bare-calls" not in caller.module.grammar.traits or not callee.owner:
            return not names.isdisjoint(caller.words) and self._may_have_instance(caller, callee)
        if names.isdisjoint(map(method_behind, caller.words)):
            return False
        # Many Ruby classes share their last name and their method, such as `CreateService.call`.
        user = class_of(caller)
        owner = class_of(callee)
        written = _spellings_of(owner.name, caller.module.text)
        if any(self._code.class_named(name, user) == owner for name in written):
            return True
        return user in self._code.ancestors(owner)

    def _may_have_instance(self, caller: CodeDefinition, callee: CodeDefinition) -> bool:
        """Return whether a caller names a method's class, or uses something that it imports from that file."""
        module = caller.module
        if not callee.owner or not _RESOLVED_WITHOUT_IMPORT.isdisjoint(module.grammar.traits):
            return True
        if callee.owner in module.text or class_of(caller) in self._code.ancestors(class_of(callee)):
            return True
        imported = caller.words.intersection(module.imports)
        return any(callee.module.path in self._code.paths_for(module, name) for name in imported)


def may_repeat(definition: CodeDefinition, code: ApplicationCode) -> bool:
    """Return whether a definition may be a job, or may retry what it calls."""
    for job in retry_facts().jobs.values():
        if definition.name in job.methods and not code.parent_names(class_of(definition)).isdisjoint(job.marks):
            return True
    if any(has_word("retry", word) or has_word("retry runner", word) for word in definition.words):
        return True
    # The application's own wrapper may have any name.
    return has_retry_loop(definition.text) or _WRAPPED.search(definition.source) is not None


@lru_cache(_REMEMBERED_PAIRS)
def _spellings_of(class_name: str, text: str) -> frozenset[str]:
    """Return each name of a Ruby class in a text, with the namespaces that it is written with."""
    offsets = (match.start() for match in re.finditer(rf"{class_name}\b", text))
    before = (text[max(0, offset - _LONGEST_NAME) : offset] for offset in offsets)
    names = (start[len(start.rstrip(_NAME_CHARACTERS)) :] + class_name for start in before)
    return frozenset(name for name in names if name.rpartition(":")[2] == class_name)


def _names_for(owner: CodeClass) -> Iterator[str]:
    """Yield the words of which a file needs one to use a class or a module."""
    module = owner.module
    if "shared-folder" in module.grammar.traits:
        yield f'/{posixpath.basename(posixpath.dirname(module.path))}"'
    elif "class-files" not in module.grammar.traits:
        yield stem_of(module.path)
    elif not owner.name:
        yield ""  # a global function needs no import
    if owner.name:
        yield owner.name


def _interfaces_of(module: ParsedModule, name: str) -> list[str]:
    if name not in module.classes or "bare-calls" in module.grammar.traits:
        return []
    return module.classes[name].parents
