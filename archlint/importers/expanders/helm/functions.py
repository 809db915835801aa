"""The functions that templates may call. A call that fails, or that gets something unknown, gives an unknown value."""

from __future__ import annotations

import operator
import re
import tomllib
from collections.abc import Callable, Iterable, Mapping
from typing import Any
from urllib.parse import quote_plus

from archlint.importers.expanders.helm.budget import CHARACTERS_IN_STEP, COSTS, STEPS_OF_SEARCH, Budget, LimitError
from archlint.importers.expanders.helm.conditions import either
from archlint.importers.expanders.helm.gotpl_library import NIL_ARGUMENT, PURE, result_of, sprintf
from archlint.importers.expanders.helm.traced import (
    MISSING,
    Fraction,
    Number,
    Row,
    Table,
    Text,
    is_undecided,
    is_unknown,
    place_of,
    text_at,
    undecided,
    with_zero,
)
from archlint.importers.expanders.helm.yaml_text import to_yaml
from archlint.production.parts import UNKNOWN_TEXT

_KINDS = ((bool, "bool"), (str, "string"), (int, "int"), (float, "float64"), (dict, "map"), (list, "slice"))
_MAX_ROUTE = 20
_COMPARING = frozenset(
    {
        "deepEqual",
        "regexMatch",
        "mustRegexMatch",
        "semverCompare",
        "eq",
        "ne",
        "lt",
        "le",
        "gt",
        "ge",
        "has",
        "contains",
        "hasPrefix",
        "hasSuffix",
    }
)
_NEEDING_KNOWN_INPUT = frozenset(
    {"int", "int64", "float64", "atoi", "len", "keys", "values", "first", "last", "rest", "pick", "omit"}
)
"""Functions whose result is unknown if their first argument is unknown as a whole."""
_GIVING_INT64 = frozenset({"int64", "add", "add1", "sub", "mul", "div", "mod", "max", "min", "biggest"})
_MISFORMATTED_NIL = re.compile(r"%!\w\(<nil>\)")
NIL = "<nil>"
"""What functions such as `toString` make of a missing value."""
_WILDCARD = re.compile(r"(?<=\d)(?:\.[xX*])+")
_NEEDS_NO_ESCAPE = re.compile(r"[ !#-\[\]-~]*")
"""Printable ASCII, except the double quote and the backslash."""
_TYPES = {"map": "map[string]interface {}", "slice": "[]interface {}", "invalid": NIL}


def printed(value: object) -> str:
    """Return a value as the text that Go's `%v` prints."""
    if value is None:
        return NIL
    return value if isinstance(value, str) else sprintf("%v", _untraced(value))


def _untraced(value: object) -> object:
    """Return a traced number as a plain one, and any other value unchanged."""
    if isinstance(value, Fraction):
        return float(value)
    return int(value) if isinstance(value, Number) else value


def _print(*values: object) -> str:
    """Return the values joined as Go's `print` does, with a space between two that are not texts."""
    pieces = []
    for index, value in enumerate(values):
        needs_space = index and not isinstance(value, str) and not isinstance(values[index - 1], str)
        pieces.append(f" {printed(value)}" if needs_space else printed(value))
    return "".join(pieces)


def _printf(layout: str, *values: object) -> str:
    """Return the values formatted as Go's `printf` does. A missing value is unknown, except for `%v`."""
    if layout.count("%") == layout.count("%s") == len(values) and all(isinstance(value, str) for value in values):
        return layout % values  # the common case, ten times faster than `sprintf`
    if any(map(is_unknown, values)):
        layout = layout.replace("%d", "%v")
    text = sprintf(layout, *(NIL_ARGUMENT if value is None else _untraced(value) for value in values))
    # Go would write `%!s(<nil>)` into a name or an image.
    return _MISFORMATTED_NIL.sub(UNKNOWN_TEXT, text)


def _quote(*values: object) -> object:
    """Return the values in double quotes, as Sprig's `quote` does."""
    if len(values) == 1 and isinstance(text := values[0], str) and _NEEDS_NO_ESCAPE.fullmatch(text):
        return f'"{text}"'  # the common case, without Sprig's loop over the characters
    return PURE["quote"](*values)


def entry_of(mapping: dict[str, object], key: str) -> object:
    """Return the value of a key. A missing key gives None, or an unknown value if the mapping is open."""
    if not isinstance(mapping, Table):
        return mapping.get(key)
    return mapping.get(key, MISSING if mapping.is_open else mapping.zero)


def _index(value: Any, *keys: Any) -> object:
    """Return the value at these keys or positions, as `index` does. It is unknown if something on the way is."""
    for key in keys:
        if is_unknown(value):
            return value or MISSING
        if value is None or is_unknown(key):
            return MISSING
        value = entry_of(value, key) if isinstance(value, dict) else value[key]
    return value


def _get(*arguments: Any) -> object:
    """Return the result of Sprig's `get MAP KEY`, or of helmfile's `get ROUTE [DEFAULT] MAP`."""
    first, *defaults, last = arguments
    if is_unknown(first) or is_unknown(last):
        return MISSING
    if not isinstance(first, str):  # Sprig's form
        return (first or {}).get(last, "")
    current = last
    for key in first.split(".", _MAX_ROUTE):
        if isinstance(current, dict) and key in current:
            current = current[key]
        elif is_unknown(current):
            return current
        else:
            return defaults[0] if defaults else None
    return current


def kind_of(value: object) -> str:
    """Return the Go kind of a value as `kindOf` names it, such as `string`, `map` or `invalid`."""
    if isinstance(value, Number):
        return value.kind
    if value is MISSING:
        return "invalid"
    for python_type, go_kind in _KINDS:
        if isinstance(value, python_type):
            return go_kind
    return "invalid"


def _type(value: object) -> str:
    """Return the Go type of a value as `typeOf` names it, such as `[]interface {}`."""
    kind = kind_of(value)
    return _TYPES.get(kind, kind)


def _deep_equal(first: object, second: object) -> bool:
    """Return whether two values are equal and of one Go kind, so 1 differs from 1.0 and from true."""
    return first == second and kind_of(first) == kind_of(second)


def _has(item: object, items: Iterable[object] | None) -> bool:
    """Return whether a list has an item. gotpl's own comparison would tell a text with an origin from a plain one."""
    return any(_deep_equal(item, other) for other in items or ())


def _deep_copy(value: object) -> object:
    """Return a deep copy of a value that keeps origins and methods."""
    if not isinstance(value, dict | list):
        return value
    copy = (
        Table({key: _deep_copy(value[key]) for key in value})
        if isinstance(value, dict)
        else Row(map(_deep_copy, value))
    )
    if isinstance(value, Table | Row):
        vars(copy).update(vars(value))
    return copy


def _merge_function(name: str) -> Callable[..., object]:
    """Return Sprig's function `merge` or `mergeOverwrite`, extended to accept nil and unknown maps."""

    def merge(*maps: object) -> object:
        """Return the maps merged. Nil counts as an empty map, as in Go."""
        result = PURE[name](*(value if isinstance(value, dict) else {} for value in maps))
        if not any(is_undecided(value) or getattr(value, "is_open", False) for value in maps):
            return result
        # An unknown map may add any key and, where it wins, replace any number.
        winning_map = maps[0] if name == "merge" else maps[-1]
        return _as_open_table(result, hides_numbers=is_undecided(winning_map))

    return merge


def _as_open_table(value: object, *, hides_numbers: bool) -> object:
    """Return a map marked as open. With `hides_numbers`, all numbers in it become undecided, at any depth."""
    if not isinstance(value, dict):
        return undecided(value) if hides_numbers and isinstance(value, int | float) else value
    table = value if isinstance(value, Table) else Table(value)
    table.is_open = True
    if hides_numbers:
        table.update(
            {
                key: _as_open_table(Table(child) if isinstance(child, dict) else child, hides_numbers=True)
                for key, child in table.items()
            }
        )
    return table


def _accepting_nil(name: str) -> Callable[..., object]:
    """Return the named Sprig function, changed to take a nil first argument as an empty map."""
    return lambda mapping, *keys: PURE[name](mapping or {}, *keys)


def _dict(*values: object) -> dict[str, object]:
    """Return a map from alternating keys and values, as `dict` does."""
    keys = values[::2]
    if any(isinstance(key, dict | list) for key in keys):
        raise TypeError
    padded_values = (*values[1::2], "")  # a last key without a value gets ""
    return dict(zip(map(printed, keys), padded_values, strict=False))


def _version(text: str) -> dict[str, object]:
    """Return the `Major`, `Minor`, `Patch` and `Prerelease` of a version, as `semver` does."""
    version = result_of(PURE["semver"](text))
    fields = {name: getattr(version, name) for name in ("Major", "Minor", "Patch", "Prerelease")}
    return with_zero({name: field() if callable(field) else field for name, field in fields.items()}, MISSING)


def _from_toml(text: str) -> object:
    """Return the data of a TOML text, with the types that JSON would give."""
    return PURE["fromJson"](PURE["toJson"](tomllib.loads(text)))


def _ternary(yes: object, no: object, condition: object) -> object:
    """Return `yes` if the condition is true, else `no`. An undecided condition may give an unknown value."""
    likely, other = (yes, no) if condition else (no, yes)
    return either(likely, other) if is_undecided(condition) else likely


def _not(value: object) -> object:
    """Return the negation of a value, which stays undecided if the value is."""
    return undecided(not value) if is_undecided(value) else not value


def _coalesce(*values: object) -> object:
    """Return the first value that is not empty, or an undecided value that comes before it."""
    first_set = next(filter(None, values), None)
    first_possible = next((value for value in values if value or is_undecided(value)), None)
    # After an undecided value, a fallback text or collection is still a good guess, but a fallback number isn't.
    return first_set if first_set and isinstance(first_set, str | dict | list) else first_possible


def _has_key(mapping: object, key: object) -> object:
    """Return whether a map has the key, or an undecided value if an open or unknown map may have it."""
    if isinstance(mapping, dict) and key in mapping:
        return True
    may_have_more_keys = is_undecided(mapping) or getattr(mapping, "is_open", False)
    return undecided(False) if may_have_more_keys else False


_CHOOSING: Mapping[str, Any] = {
    "default": lambda fallback, value=None: _coalesce(value, fallback) if value or is_undecided(value) else fallback,
    "coalesce": _coalesce,
    "ternary": _ternary,
    "required": lambda _message, value: MISSING if value is None or value == "" else value,
    "empty": _not,
    "not": _not,
    "all": lambda *values: undecided(all(values)) if any(map(is_undecided, values)) else all(values),
    "any": lambda *values: undecided(any(values)) if any(map(is_undecided, values)) else any(values),
    "fail": lambda _message: "",
    "lookup": lambda *_: MISSING,
    "index": _index,
    "get": _get,
    "getOrNil": _get,
    "hasKey": _has_key,
    "dict": _dict,
    "list": PURE["list"],
    "tuple": PURE["list"],
    "set": lambda mapping, key, value: PURE["set"](mapping, key + "", value),
    "unset": PURE["unset"],
    "kindOf": kind_of,
    "kindIs": lambda kind, value: kind_of(value) == kind,
    "typeOf": _type,
    "typeIs": lambda kind, value: _type(value) == kind,
    "typeIsLike": lambda kind, value: _type(value) == kind,
}
"""Functions that return one of their arguments or look only at its surface, so their cost and result need no care."""
_SHALLOW = frozenset(
    {
        "len", "first", "last", "rest", "initial", "append", "push", "prepend", "concat", "pick", "omit", "pluck",
        "keys", "values", "dig", "reverse", "slice", "compact",
    }
)  # fmt: skip
"""Functions that do not walk into the items of a collection."""
_COMPUTING: Mapping[str, Callable[..., object]] = {
    **PURE,
    **{name: _accepting_nil(name) for name in ("pick", "omit", "values")},
    **dict.fromkeys(("merge", "mustMerge"), _merge_function("merge")),
    **dict.fromkeys(("mergeOverwrite", "mustMergeOverwrite"), _merge_function("mergeOverwrite")),
    **dict.fromkeys(("deepCopy", "mustDeepCopy"), _deep_copy),
    **dict.fromkeys(("toYaml", "mustToYaml", "toYamlPretty"), to_yaml),
    "keys": lambda *maps: [key for mapping in maps for key in mapping or ()],
    "concat": lambda *lists: [item for items in lists if isinstance(items, list) for item in items],
    **dict.fromkeys(("has", "mustHas"), _has),
    **dict.fromkeys(
        ("without", "mustWithout"), lambda items, *omitted: [item for item in items if not _has(item, omitted)]
    ),
    **dict.fromkeys(
        ("uniq", "mustUniq"), lambda items: [item for index, item in enumerate(items) if not _has(item, items[:index])]
    ),
    "eq": lambda first, *others: first in others,
    "ne": operator.ne,
    "deepEqual": _deep_equal,
    "lt": operator.lt,
    "le": operator.le,
    "gt": operator.gt,
    "ge": operator.ge,
    "len": lambda value: len(value or ()),
    "slice": lambda items, start=0, stop=None: items[start:stop],
    "toString": printed,
    "print": _print,
    "println": lambda *values: " ".join(map(printed, values)) + "\n",
    "printf": _printf,
    "quote": _quote,
    "urlquery": lambda *values: quote_plus(_print(*values)),
    "semver": _version,
    "split": lambda *arguments: with_zero(PURE["split"](*arguments), ""),
    "splitn": lambda *arguments: with_zero(PURE["splitn"](*arguments), ""),
    "semverCompare": lambda constraint, version: PURE["semverCompare"](_WILDCARD.sub("", constraint), version),
    "fromToml": _from_toml,
    "fromJsonArray": PURE["fromJson"],
}
_KEEPING_LINES = frozenset({"indent", "nindent", "trim", "trimSuffix", "trimPrefix", "trimAll", "replace", "toString"})
OTHER_TOOLS_NAMES = frozenset(
    {
        "env", "expandenv", "requiredEnv", "exec", "envExec", "readFile", "readDir", "readDirEntries", "isFile",
        "isDir", "setValueAtPath", "getOrNil", "fetchSecretValue", "expandSecretRefs",
    }
)  # fmt: skip
"""The functions that helmfile has and Helm lacks. Those without code here, such as `env`, give an unknown value."""


def call(name: str, arguments: list[Any], budget: Budget) -> object:
    """Return the result of a template function, or an unknown value if it fails. Raises only LimitError."""
    budget.spend(1)
    try:
        # Functions such as `default` handle unknown arguments themselves, and their results keep their origins.
        if (choose := _CHOOSING.get(name)) is not None:
            for argument in arguments:
                # Long strings cost one step per 256 characters.
                if isinstance(argument, str) and len(argument) >= 256:
                    budget.spend(len(argument) // 256)
            return choose(*arguments)
        if (compute := _COMPUTING.get(name)) is None:
            return UNKNOWN_TEXT
        is_affordable = _spend_on_call(name, arguments, budget)
        if not is_affordable:
            return UNKNOWN_TEXT
        if name in _COMPARING and any(map(is_undecided, arguments)):
            # Guess that an unknown value matches nothing.
            return undecided(name == "ne")
        # `len`, `keys` or `int` of an unknown value is unknown too.
        if name in _NEEDING_KNOWN_INPUT and is_undecided(arguments[0]):
            return arguments[0]
        result = result_of(compute(*arguments))
    except LimitError, RecursionError:
        raise
    except Exception:  # gotpl's functions may raise anything on unexpected arguments
        return MISSING
    if isinstance(result, str):
        budget.spend(len(result) // CHARACTERS_IN_STEP)
    return _traced_result(name, arguments, result)


def matches(pattern: str, text: str) -> bool:
    """Return whether a Go regular expression matches the text. False if Go rejects it or it takes too long."""
    return call("regexMatch", [pattern, text], Budget()) is True


def _spend_on_call(name: str, arguments: list[Any], budget: Budget) -> bool:
    """Count the steps of a call. Return False if it is a regular expression that is too expensive to try."""
    for argument in arguments:
        if name in _SHALLOW and isinstance(argument, dict | list):
            budget.spend(len(argument) // 4)
        else:
            budget.spend_on(argument)
    steps = max(int(COSTS[name](*arguments)), 0) if name in COSTS else 0
    if steps > STEPS_OF_SEARCH and "regex" in name.lower():
        return False
    budget.spend(steps)
    return True


def _traced_result(name: str, arguments: list[Any], result: object) -> object:
    """Return a function's text or number with the origin of the last argument that has one.

    An unknown argument makes the result unknown, except for the `_SHALLOW` functions. Bools, collections and results
    that are one of the arguments are returned unchanged.
    """
    if isinstance(result, bool) or not isinstance(result, str | int | float):
        return result
    place = None
    for argument in arguments:
        if result is argument and name != "int":  # `int` changes the Go type of an int64
            return result
        if is_unknown(argument) and not is_unknown(result) and name not in _SHALLOW:
            # A falsy unknown value stays as it is, so that later conditions still guess false.
            return argument if not argument else text_at(UNKNOWN_TEXT, place_of(argument))
        if (argument_place := place_of(argument)) is not None:
            place = argument_place
    if isinstance(result, str):
        return result if isinstance(result, Text) else _traced_text(name, arguments, text_at(result, place))
    number = Number(result) if isinstance(result, int) else Fraction(result)
    number.place = place
    if isinstance(number, Number) and name not in _GIVING_INT64:
        number.kind = "int"
    return number


def _traced_text(name: str, arguments: list[Any], result: Text) -> Text:
    """Return a result text that remembers the origins of its argument's lines, if the function keeps lines."""
    subject = arguments[-1] if arguments else None
    if name not in _KEEPING_LINES or not isinstance(subject, Text) or not subject.pieces:
        return result
    is_block_of_lines = "\n" in result or "indent" in name
    if is_block_of_lines:
        result.pieces = (subject,)
        # Functions such as `trim` and `nindent` remove or add leading line breaks, which shifts every line.
        result.skipped = _leading_empty_lines(subject) - _leading_empty_lines(result)
    return result


def _leading_empty_lines(text: str) -> int:
    return text.count("\n", 0, len(text) - len(text.lstrip()))
