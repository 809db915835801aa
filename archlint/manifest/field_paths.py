"""Routes: how paths are written for people and kept in baselines, `services.checkout.calls[ledger].retries`.

Keys are joined by dots, `["orders.v1"]` where they are no plain word. Items of lists go by name,
`calls[ledger]`; the second of that name is `calls[ledger#2]`; those without a name go by index, `zones[0]`.
`*` stands for any name.
"""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Container, Iterator, Sequence
from functools import lru_cache
from typing import Any

from msgspec import Struct

from archlint.common.phrases import closest_name
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import NAMING
lazy from archlint.manifest.text.credentials import holds_credentials

ELEMENT_NAME = re.compile(r"[A-Za-z0-9][A-Za-z0-9._-]*")
"""What a system, component or flow may be named."""
_KEY = re.compile(r"[A-Za-z0-9_-]+")
_NAME = re.compile(r"[A-Za-z0-9_./-]+")
_DIGITS = re.compile(r"[0-9]+")
_QUOTED = re.compile(r'"(?:[^"\\]|\\.)*"', re.DOTALL)
_TWIN = re.compile(r"#([1-9][0-9]*)")
_TOKEN = rf"\[(?:{_QUOTED.pattern})?[^\]]*\]?|\.?[^.\[]+"
"""A key with its leading dot, or anything in brackets."""
_ITEM = r'\b(\w++)\["?([^]["#]++)"?([^][]*+)\]'
"""A list's key, an item's name without quotes, and any `#2` after it."""

TOP_LEVEL = "the top level"


class FieldPathError(Exception):
    """A route that cannot be read or leads nowhere. `column` counts from 1 in the route's text, if known."""

    def __init__(self, message: str, column: int | None = None) -> None:
        super().__init__(message)
        self.message = message
        self.column = column


class FieldPathStep(Struct, frozen=True):
    """One step of a route: a name, an index, or (neither) any name.

    `bracketed` names are items of a list, or keys; `twin` counts items of one name from 1. `quoted` is
    only how it is written, quotes are also put where a name needs them.
    """

    name: str | None = None
    index: int | None = None
    bracketed: bool = False
    twin: int = 1
    quoted: bool = False

    @property
    def any(self) -> bool:
        """Return whether the part is `*`, which matches any name."""
        return self.name is None and self.index is None

    def __str__(self) -> str:
        if self.index is not None:
            return f"[{self.index}]"
        if not self.bracketed:
            return "*" if self.name is None else self.name
        if self.name is None:
            return "[*]"
        twin = f"#{self.twin}" if self.twin > 1 else ""
        return f"[{_quote(self.name) if self.quoted else _bracket_name(self.name)}{twin}]"


class RouteItem(Struct, frozen=True):
    """A list item in a route. For `services.web.calls[db#2].timeout`, `step` is `calls[db#2]` and `name` is `db`."""

    list_key: str
    name: str
    twin: str
    """`#2` for the second item of that name, and "" for the first."""
    name_offset: int
    step: str
    below: str
    """The rest of the route, or "" if it ends at the item."""


Ordinals = dict[int, list[int]]
"""For each list of one tree, by its id: the number of each item among those of the same name, from 1.

The tree must outlive this cache.
"""


def format_route(path: Path, data: Any, ordinals: Ordinals | None = None) -> str:
    """Return the route of `path`. `data` gives list items their names, and may end before the path does.

    Pass the same `ordinals` for many routes of one tree: each list is then counted once.
    """
    route = ""
    for step in path:
        if isinstance(step, str):
            route += _key_text(step)
        else:
            route += _item_text(step, data, {} if ordinals is None else ordinals)
        data = _child(data, step)
    return route.removeprefix(".")


@lru_cache(maxsize=1024)
def parse_route(text: str) -> tuple[FieldPathStep, ...]:
    """Return the parts of a route. Raises FieldPathError, with the column, if the text is not a route."""
    parts = []
    position = 0
    while position < len(text):
        if text[position] == "[":
            part, position = _parse_bracket(text, position)
        else:
            part, position = _parse_key(text, position)
        parts.append(part)
    return tuple(parts)


def key_route(*keys: str | int) -> str:
    """Return the route of these keys and indexes. A name with a dot gets quotes: `services["kiosk.eu"].replicas`."""
    return format_route(keys, None)


def field_keys(field: str) -> list[str]:
    """Return the keys of a field below an element, such as `backup.retention` or `operations["pay.eu"].latency`.

    A setting's key may contain dots without quotes.
    """
    if field.startswith("settings."):
        return field.split(".", 1)
    return split_route(field) if '["' in field else field.split(".")


def split_route(route: str) -> list[str]:
    """Split a route at its keys, and unquote them. A list item stays with its list: `calls[db.eu]`.

    Unlike `parse_route`, this accepts any text.
    """
    return [_unquoted(step) for step in _steps_as_written(route)]


def route_below(route: str, depth: int) -> str:
    """Return a route without its first `depth` steps. A list and its item, such as `calls[db]`, are one step."""
    return "".join(_steps_as_written(route)[depth:]).removeprefix(".")


def component_of(route: str) -> tuple[str, ...]:
    """Return the section and name that a route starts with, such as `("services", "web")`."""
    return tuple(split_route(route)[:2])


def item_of(route: str, list_keys: Container[str]) -> RouteItem | None:
    """Return the first item of one of these lists that a route leads through, or None."""
    for match in re.finditer(_ITEM, route):
        list_key, name, ordinal = match.groups()  # `calls[db#2]` gives `calls`, `db` and `#2`
        if list_key in list_keys:
            below = route[match.end() :].removeprefix(".")
            return RouteItem(list_key, name, twin=ordinal, name_offset=match.start(2), step=match[0], below=below)
    return None


def field_of(route: str) -> str:
    """Return a route's last step: `timeout` for `calls[db].timeout`."""
    # Only a step in brackets can contain a dot.
    return split_route(route)[-1] if route.endswith("]") else route.rpartition(".")[2]


def parent_of(route: str) -> str:
    """Return a route without its last step: `calls[db]` for `calls[db].timeout`."""
    return "".join(_steps_as_written(route)[:-1]) if route.endswith("]") else route.rpartition(".")[0]


def first_key(route: str) -> str:
    """Return the key that a route starts with: `calls` for `calls[db].timeout`."""
    return route.partition(".")[0].partition("[")[0]


def item_route(route: str) -> str:
    """Return a route up to its last list item, or "" if it leads through no list."""
    steps = _steps_as_written(route)
    # A list item looks like `calls[db]`. A step that starts with a bracket, `["a.b"]`, is a quoted key.
    while steps and (steps[-1].startswith("[") or not steps[-1].endswith("]")):
        steps.pop()
    return "".join(steps)


def _steps_as_written(route: str) -> list[str]:
    """Split a route into steps, keeping their punctuation: `web.calls[db]` gives `web` and `.calls[db]`."""
    steps: list[str] = []
    for token in re.findall(_TOKEN, route):
        if steps and token.startswith("[") and not _is_quoted_key(token, steps[-1]):
            steps[-1] += token
        else:
            steps.append(token)
    return steps


def _is_quoted_key(token: str, parent: str) -> bool:
    """Return whether a bracketed token such as `["orders.v1"]` is a mapping key rather than a list item.

    An item's name is only quoted if it has to be, so unnecessary quotes indicate a key.
    """
    if not token.startswith('["'):
        return False
    name = token[2:-2]
    has_unnecessary_quotes = _bracket_name(name) == name
    return has_unnecessary_quotes or parent.removeprefix(".") == "settings"  # `settings` is never a list


def _unquoted(step: str) -> str:
    return step[2:-2] if step.startswith('["') else step.removeprefix(".")


def resolve(parts: Sequence[FieldPathStep], data: Any, *, absent: bool = False, top: str = TOP_LEVEL) -> Path:
    """Return the one path that the parts of a route lead to.

    With `absent`, the keys after the last existing part may be missing. Raises FieldPathError if a part does not exist
    or is `*`. `top` is what its message calls `data`.
    """
    path: Path = ()
    for index, part in enumerate(parts):
        if part.any:
            raise FieldPathError(f"`*` isn't allowed here; use a specific name {_after_route_in_words(parts[:index])}")
        step = _step(part, data)
        if step is None:
            if absent and isinstance(data, dict | None) and _are_all_keys(parts[index:]):
                return path + tuple(key.name or "" for key in parts[index:])
            raise _missing_part_error(parts, index, data, top)
        path = (*path, step)
        data = _child(data, step)
    return path


def resolve_all(parts: Sequence[FieldPathStep], data: Any, *, top: str = TOP_LEVEL) -> list[Path]:
    """Return every path that the parts lead to, in the order of the document. `*` matches any key or item.

    Raises FieldPathError where a part exists nowhere. `top` is what its message calls `data`.
    """
    reached: list[tuple[Path, Any]] = [((), data)]
    for index, part in enumerate(parts):
        following = [
            ((*path, step), _child(value, step)) for path, value in reached for step in _matching_steps(part, value)
        ]
        if not following:
            raise _missing_part_error(parts, index, reached[0][1], top)
        reached = following
    return [path for path, _ in reached]


def item_name(item: Any) -> str | None:
    """Return the name of a list item, from the first naming field that it sets; None if it has none."""
    if isinstance(item, dict):
        for field in NAMING:
            if isinstance(name := item.get(field), str):
                return name
    return None


def target_holder(link: dict[str, Any]) -> dict[str, Any]:
    """Return the mapping that names a link's targets: `any_of` may be next to `to` or `on`, or inside it."""
    target = link.get("to") or link.get("on")
    return target if isinstance(target, dict) else link


def targets_of_link(link: object) -> list[str]:
    """Return what a call, a publish or the like refers to: its target, or each of its alternatives."""
    if not isinstance(link, dict):
        return []
    alternatives = target_holder(link).get("any_of")
    return list(map(str, alternatives)) if isinstance(alternatives, list) else [item_name(link) or ""]


def _key_text(key: str) -> str:
    """Return `.key`, or the key in brackets and quotes if it is not a plain word."""
    return f".{key}" if _KEY.fullmatch(key) else f"[{_quote(key)}]"


def _item_text(index: int, items: Any, ordinals: Ordinals) -> str:
    """Return how a route names an item of a list: by its name if it has one, else by its index."""
    name = item_name(_child(items, index))
    # A name with a credential, such as a URL with a password, must not be printed.
    if name is None or (not _NAME.fullmatch(name) and holds_credentials(name)):
        return f"[{index}]"
    # Items of the same name are numbered, as in `[db#2]`. The numbers are cached for each list.
    twin_numbers = ordinals.get(id(items))
    if twin_numbers is None:
        twin_numbers = ordinals[id(items)] = _twin_numbers(items)
    return str(FieldPathStep(name, bracketed=True, twin=twin_numbers[index]))


def _twin_numbers(items: list[Any]) -> list[int]:
    """Return for each item its number among the items of the same name, counted from 1."""
    counts: Counter[str | None] = Counter()
    numbers = []
    for name in map(item_name, items):
        counts[name] += 1
        numbers.append(counts[name])
    return numbers


def _bracket_name(name: str) -> str:
    """Return a name as it is written between brackets: in quotes if it is a number or has special characters."""
    if _NAME.fullmatch(name) and not _DIGITS.fullmatch(name):
        return name
    return _quote(name)


def _quote(name: str) -> str:
    return json.dumps(name, ensure_ascii=False)


def _child(data: Any, step: str | int) -> Any:
    """Return the value under a key or index, or None."""
    if isinstance(data, dict):
        return data.get(step)
    if isinstance(data, list) and isinstance(step, int) and 0 <= step < len(data):
        return data[step]
    return None


def _parse_key(text: str, position: int) -> tuple[FieldPathStep, int]:
    """Parse `.key` or `.*` at a position, and return the part and the position after it."""
    if position and text[position] != ".":
        raise FieldPathError(f"expected `.` or `[` before `{text[position]}`", position + 1)
    # Skip the dot, which the first key doesn't have.
    position += position > 0
    if text.startswith("*", position):
        return FieldPathStep(), position + 1
    match = _KEY.match(text, position)
    if match is None:
        problem = f"unexpected `{text[position]}` in a key" if position < len(text) else "the path ends with `.`"
        raise FieldPathError(f'{problem}; write keys with special characters as `["a.b"]`', position + 1)
    return FieldPathStep(match[0]), match.end()


def _parse_bracket(text: str, opened: int) -> tuple[FieldPathStep, int]:
    """Parse `[...]` that opens at a position, and return the part and the position after it.

    The forms are `[*]`, `[0]`, `[db]`, `["a b"]`, and `[db#2]` for the second item named `db`.
    """
    position = opened + 1
    quoted = text.startswith('"', position)
    if quoted:
        name, position = _parse_quoted(text, position)
    elif text.startswith("*]", position):
        return FieldPathStep(bracketed=True), position + 2
    else:
        match = _NAME.match(text, position)
        if match is None:
            raise FieldPathError("expected a name after `[`; quote names with special characters", position + 1)
        name = match[0]
        position = match.end()
        if _DIGITS.fullmatch(name):
            step = FieldPathStep(index=_parse_index(name, opened + 2), bracketed=True)
            return step, _skip_closing_bracket(text, position)
    ordinal_match = _TWIN.match(text, position)
    if ordinal_match is None:
        return FieldPathStep(name, bracketed=True, quoted=quoted), _skip_closing_bracket(text, position)
    ordinal = _parse_index(ordinal_match[1], ordinal_match.start(1) + 1)
    step = FieldPathStep(name, bracketed=True, twin=ordinal, quoted=quoted)
    return step, _skip_closing_bracket(text, ordinal_match.end())


def _parse_quoted(text: str, position: int) -> tuple[str, int]:
    """Parse a name in double quotes, and return it and the position after it."""
    match = _QUOTED.match(text, position)
    if match is None:
        raise FieldPathError("missing closing quote", position + 1)
    try:
        return str(json.loads(match[0], strict=False)), match.end()
    except ValueError:
        raise FieldPathError("unknown escape sequence in a quoted name", position + 1) from None


def _parse_index(digits: str, column: int) -> int:
    if len(digits) > 9:
        raise FieldPathError("the index is too large", column)
    return int(digits)


def _skip_closing_bracket(text: str, position: int) -> int:
    """Return the position after the `]` that must be at this position. Raises FieldPathError if it is missing."""
    if not text.startswith("]", position):
        raise FieldPathError("missing `]`", position + 1)
    return position + 1


def _step(part: FieldPathStep, data: Any) -> str | int | None:
    """Return the first key or index of `data` that a part of a route matches, or None."""
    return next(_matching_steps(part, data), None)


def _matching_steps(part: FieldPathStep, data: Any) -> Iterator[str | int]:
    """Yield the keys or indexes of `data` that a part of a route matches.

    An ordinal above 1 (`twin`, as in `[db#2]`) never matches in a mapping, whose keys are unique.
    """
    if isinstance(data, dict):
        if part.any:
            yield from data
        elif part.name is not None and part.name in data and part.twin == 1:
            yield part.name
    elif isinstance(data, list) and part.bracketed:
        yield from _matching_indexes(part, data)


def _matching_indexes(part: FieldPathStep, data: list[Any]) -> Iterator[int]:
    """Yield the list indexes that a step selects: `[*]`, `[3]`, `[db]`, or `[db#2]` for the second item named `db`."""
    if part.any:
        yield from range(len(data))
    elif part.index is not None:
        if part.index < len(data):
            yield part.index
    else:
        named = [index for index, item in enumerate(data) if item_name(item) == part.name]
        yield from named[part.twin - 1 : part.twin]


def _are_all_keys(parts: Sequence[FieldPathStep]) -> bool:
    """Return whether every part could be a key of a mapping: no index, `*` or `#2`."""
    return all(part.name is not None and part.twin == 1 for part in parts)


def route_text(parts: Sequence[FieldPathStep]) -> str:
    text = ""
    for part in parts:
        text += f".{part}" if text and not part.bracketed else str(part)
    return text


def _route_in_words(parts: Sequence[FieldPathStep], top: str = TOP_LEVEL) -> str:
    """Return the route in backticks, or `top` for an empty route."""
    return f"`{route_text(parts)}`" if parts else top


def _after_route_in_words(parts: Sequence[FieldPathStep]) -> str:
    """Return "after `route`", or "at the top level" for an empty route."""
    return f"after {_route_in_words(parts)}" if parts else "at the top level"


def _missing_part_error(parts: Sequence[FieldPathStep], index: int, data: Any, top: str) -> FieldPathError:
    """Return the error that the part at an index does not exist in `data`, with a similar name if there is one."""
    part = parts[index]
    where = _route_in_words(parts[:index], top)
    if isinstance(data, list):
        names = [name for item in data if (name := item_name(item)) is not None]
        if not part.bracketed:
            return FieldPathError(f"{where} is a list; select an item with {_example_item(names)}")
    elif isinstance(data, dict):
        names = [key for key in data if isinstance(key, str)]
    else:
        return FieldPathError(f"{where} is a single value, so it has no `{part}`")
    # The user may have written a name such as `orders.v1` without quotes, so it was split into steps.
    rest = f"{route_text(parts[index:])}."
    if dotted := next((name for name in names if "." in name and rest.startswith(f"{name}.")), None):
        return FieldPathError(f"{where} has no `{part}`; write a name with a dot as `{_key_text(dotted)}`")

    similar = closest_name(part.name or "", names)
    hint = f"; did you mean `{similar}`?" if similar and similar != part.name else ""
    return FieldPathError(f"{where} has no `{part}`{hint}")


def _example_item(names: list[str]) -> str:
    """Return how an item of a list is written in a route: the first name in brackets, or `[0]`."""
    return f"[{_bracket_name(names[0])}]" if names else "[0]"
