"""Chooses the definitions at which a trace starts, and finds them again in another revision."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.source_code.readers.matching import overlap_of
from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.modules import CodeDefinition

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
    if not name or name not in module.by_name:
        return
    name = definition.owner if definition.is_constructor else name
    for path in dict.fromkeys((module.path, *sorted(paths))):
        other_module = codebase.module(path) if name.rstrip("?!") in codebase.read(path) else None
        for other in other_module.mentioning(name) if other_module else ():
            if other is not definition and not other.text.startswith("module.exports"):
                yield other


def counterpart(old: CodeDefinition, before: Codebase, after: Codebase, paths: Iterable[str]) -> CodeDefinition | None:
    """Return the definition with the same name in `after`, or else the most similar new one in these files."""

    def similarity(new: CodeDefinition) -> float:
        return overlap_of(old.words, new.words) + _SIMILAR * (bool(old.name) and new.name == old.name)

    module = after.module(old.module.path)
    namesakes = [new for new in module.by_name.get(old.name, ()) if new.owner == old.owner] if module else []
    if unchanged := [new for new in namesakes if new.text == old.text]:
        twins = [other for other in old.module.by_name[old.name] if other.owner == old.owner and other.text == old.text]
        if len(unchanged) >= len(twins) and (old.is_function or not old.name or len(namesakes) == len(unchanged)):
            return unchanged[twins.index(old)]
    if namesakes and old.name:
        return max(namesakes, key=similarity) if old.is_function else namesakes[-1]
    added = [new for path in (old.module.path, *sorted(paths)) for new in _added_definitions(path, before, after)]

    def similarity_with_helpers(new: CodeDefinition) -> float:
        helpers = (other.words for other in added if other.name in new.words and other.is_function)
        return max(similarity(new), overlap_of(old.words, new.words.union(*helpers)))

    fitting = [new for new in added if similarity_with_helpers(new) >= _SIMILAR or _is_renamed_or_edited(old, new)]
    return max(fitting, key=similarity_with_helpers, default=None)


def _is_renamed_or_edited(old: CodeDefinition, new: CodeDefinition) -> bool:
    """Return whether two short definitions have the same value, or two statements start in the same way."""
    if old.name:
        return old.text.replace(old.name, new.name, 1) == new.text
    return _START.findall(old.text)[:1] == _START.findall(new.text)[:1]


def _added_definitions(path: str, before: Codebase, after: Codebase) -> list[CodeDefinition]:
    old = before.module(path)
    new = after.module(path)
    known = {definition.full_name or definition.text for definition in old.definitions} if old else set()
    return [found for found in new.definitions if (found.full_name or found.text) not in known] if new else []
