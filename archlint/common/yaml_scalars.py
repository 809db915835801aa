"""Plain scalars by the core schema of YAML 1.2: `no` is a string, `010` is ten, `12:30` is a string."""

from __future__ import annotations

import re
from functools import lru_cache

Scalar = str | int | float | bool | None

_WORDS: dict[str, Scalar] = {
    "": None,
    "~": None,
    **dict.fromkeys(("null", "Null", "NULL")),
    **dict.fromkeys(("true", "True", "TRUE"), True),
    **dict.fromkeys(("false", "False", "FALSE"), False),
}
_INTEGER = re.compile(r"[-+]?[0-9]+|0o[0-7]+|0x[0-9a-fA-F]+")
_FLOAT = re.compile(r"[-+]?(?:\.[0-9]+|[0-9]+(?:\.[0-9]*)?)(?:[eE][-+]?[0-9]+)?")
_INFINITY = re.compile(r"([-+]?)\.(?:inf|Inf|INF)")
_NOT_A_NUMBER = frozenset((".nan", ".NaN", ".NAN"))
_BEGINS_A_NUMBER = frozenset("0123456789+-.")
_LONGEST_NUMBER = 4000  # int() rejects more than 4300 digits

OLD_BOOLEANS = {
    spelled: flag
    for word, flag in (("y", True), ("yes", True), ("on", True), ("n", False), ("no", False), ("off", False))
    for spelled in (word, word.title(), word.upper())
}
"""The further booleans of YAML 1.1, which kubectl and Helm read."""
CORE = "tag:yaml.org,2002:"


@lru_cache(maxsize=4096)
def resolve(text: str) -> Scalar:
    """Return the value of a YAML scalar that is written without quotes and without a tag."""
    if text in _WORDS:
        return _WORDS[text]
    if text[0] not in _BEGINS_A_NUMBER or len(text) > _LONGEST_NUMBER:
        return text
    return _parse_number(text)


def parse_scalar(text: str) -> Scalar:
    """Return the number or boolean that YAML reads from the text without quotes, or else the text. `00` stays text."""
    value = resolve(text)
    return value if isinstance(value, bool) or (value is not None and str(value) == text) else text


def _parse_number(text: str) -> Scalar:
    """Return the integer or float that the text means, or the text itself if it is not a number."""
    if _INTEGER.fullmatch(text):
        base = {"0o": 8, "0x": 16}.get(text[:2])
        return int(text[2:], base) if base else int(text)
    if _FLOAT.fullmatch(text):
        return float(text)
    if infinity := _INFINITY.fullmatch(text):
        return float(f"{infinity[1]}inf")
    return float("nan") if text in _NOT_A_NUMBER else text


def tagged(text: str, tag: str) -> Scalar:
    """Return the value of a scalar with one of the core tags (`tag` is written out in full).

    Raises ValueError, with a message for the user, if the text does not fit the tag or the tag is unknown.
    """
    kind = tag.removeprefix(CORE)
    if kind == "str":
        return text
    value = resolve(text)
    if kind == "float" and type(value) is int:
        return float(value)
    expected_type = _KINDS.get(kind)
    if expected_type is None:
        raise ValueError(f"the tag !!{kind} is not valid on a scalar")
    if type(value) is not expected_type:
        raise ValueError(f"`{text}` is not {_KIND_IN_WORDS[kind]}")
    return value


_KINDS: dict[str, type] = {"int": int, "float": float, "bool": bool, "null": type(None)}
_KIND_IN_WORDS = {"int": "an integer", "float": "a number", "bool": "true or false", "null": "null"}


class Memo(dict[str, Scalar]):
    """`memo[text]` is `resolve(text)`; scalars of a manifest repeat, so each is resolved once."""

    def __missing__(self, text: str) -> Scalar:
        value = self[text] = resolve(text)
        return value
