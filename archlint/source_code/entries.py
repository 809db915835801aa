"""Chooses the definitions at which a trace starts, and finds them again in another revision."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from archlint.source_code.readers.matching import overlap_of
from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule

_SIMILAR = 0.45
_START = re.compile(r"""[\w.]+(?:\(["'][^,]*)?""")
"""What a statement calls or assigns, with a first argument such as a route."""


def users_of(definition: CodeDefinition, codebase: Codebase, paths: Iterable[str]) -> Iterator[CodeDefinition]:
    """Yield the definitions in its own file and in these that may call it, or read what it sets."""
    module = definition.module
    if definition.is_function and definition.is_setup:
        for other in module.definitions:
            is_method = other.is_function and bool(other.owner) and not other.is_constructor
            if is_method and (other.owner == definition.owner or definition.mentions(other.owner)):
                yield other
    # A statement such as `session.headers.update(...)` changes the variable that it starts with.
    name = definition.name or re.split(r"\W", definition.text.lstrip("$"))[0]
    yield from _users_under_other_names(definition, codebase, paths)
    if not name or name not in module.by_name:
        return
    name = definition.owner if definition.is_constructor else name
    for path in dict.fromkeys((module.path, *sorted(paths))):
        other_module = codebase.module(path) if name.rstrip("?!") in codebase.read(path) else None
        for other in other_module.mentioning(name) if other_module else ():
            if other is not definition and not other.text.startswith("module.exports"):
                yield other


def _users_under_other_names(
    definition: CodeDefinition, codebase: Codebase, paths: Iterable[str]
) -> Iterator[CodeDefinition]:
    """Yield the definitions in other files that mention a name under which those import it."""
    if definition.owner or "exports" not in definition.module.grammar.traits:
        return
    for module in filter(None, map(codebase.module, sorted(set(paths) - {definition.module.path}))):
        for alias in sorted(codebase.imports.names_for(definition, module) - {definition.name}):
            yield from module.mentioning(alias)


def counterpart(old: CodeDefinition, before: Codebase, after: Codebase, paths: Iterable[str]) -> CodeDefinition | None:
    """Return the definition with the same name in `after`, or else the most similar new one in these files."""
    module = after.module(old.module.path)
    namesakes = _namesakes_in(module, old) if module else []
    if unchanged := _unchanged_namesake(old, namesakes):
        return unchanged
    if namesakes and old.name:
        return _edited_namesake(old, namesakes)
    added: list[CodeDefinition] = []
    for path in (old.module.path, *sorted(paths)):
        added += _added_definitions(path, before, after)
    return _most_similar(old, added)


def _namesakes_in(module: ParsedModule, definition: CodeDefinition) -> list[CodeDefinition]:
    """Return a file's definitions with the same name and class. All statements share the empty name."""
    return [found for found in module.by_name.get(definition.name, ()) if found.owner == definition.owner]


def _unchanged_namesake(old: CodeDefinition, namesakes: Sequence[CodeDefinition]) -> CodeDefinition | None:
    """Return the namesake with the same text, or None if there is none or it may not stand for `old`."""
    unchanged = [new for new in namesakes if new.text == old.text]
    if not unchanged:
        return None
    is_variable = bool(old.name) and not old.is_function
    if is_variable and len(unchanged) < len(namesakes):
        return None  # another assignment may override it, as in `TIMEOUT = 5` and then `TIMEOUT = 60`

    # Identical definitions are paired by their order, which only works if none of them is gone.
    twins = [other for other in _namesakes_in(old.module, old) if other.text == old.text]
    if len(unchanged) < len(twins):
        return None
    return unchanged[twins.index(old)]


def _edited_namesake(old: CodeDefinition, namesakes: Sequence[CodeDefinition]) -> CodeDefinition:
    """Return the most similar overload of a function, or the last assignment of a variable."""
    if old.is_function:
        return max(namesakes, key=lambda new: _similarity(old, new))
    return namesakes[-1]


def _most_similar(old: CodeDefinition, added: Sequence[CodeDefinition]) -> CodeDefinition | None:
    """Return the added definition that is most like `old`, or None if none is similar enough."""

    def similarity_with_helpers(new: CodeDefinition) -> float:
        # A part of the old code may have moved into new helpers.
        helper_words = (other.words for other in added if other.name in new.words and other.is_function)
        return max(_similarity(old, new), overlap_of(old.words, new.words.union(*helper_words)))

    fitting = [new for new in added if similarity_with_helpers(new) >= _SIMILAR or _is_renamed_or_edited(old, new)]
    return max(fitting, key=similarity_with_helpers, default=None)


def _similarity(old: CodeDefinition, new: CodeDefinition) -> float:
    """Return the overlap of two definitions' words, with a bonus that makes the same name similar enough."""
    overlap = overlap_of(old.words, new.words)
    has_same_name = bool(old.name) and new.name == old.name
    return overlap + _SIMILAR if has_same_name else overlap


def _is_renamed_or_edited(old: CodeDefinition, new: CodeDefinition) -> bool:
    """Return whether two short definitions have the same value, or two statements start in the same way.

    Examples: `WAIT = 5` and `TIMEOUT = 5`, or `app.post("/pay", pay)` and `app.post("/pay", auth, charge)`.
    """
    if old.name:
        return old.text.replace(old.name, new.name, 1) == new.text
    return _START.findall(old.text)[:1] == _START.findall(new.text)[:1]


def _added_definitions(path: str, before: Codebase, after: Codebase) -> list[CodeDefinition]:
    old = before.module(path)
    new = after.module(path)
    known = {definition.full_name or definition.text for definition in old.definitions} if old else set()
    return [found for found in new.definitions if (found.full_name or found.text) not in known] if new else []
