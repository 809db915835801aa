"""Helm's `toYaml`. Each line remembers the origin of its key, which no YAML library does."""

from __future__ import annotations

import json
import re
from collections.abc import Iterator

from archlint.importers.expanders.helm.traced import Table, Text, joined, place_of, text_at
from archlint.production.parts import UNKNOWN_TEXT, Part

_PLAIN = re.compile(r"[A-Za-z_/][\w./=@+-]*|\d+[A-Za-df-np-wyz][A-Za-z]*", re.ASCII)
_WORDS = frozenset({"true", "false", "null", "yes", "no", "on", "off", "y", "n"})
_UNPRINTABLE = re.compile("[\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")
_NOT_IN_BLOCK = re.compile("[\x00-\x09\x0b-\x1f\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]")


def to_yaml(value: object) -> Text:
    """Return a value as YAML text with sorted keys, in which each line remembers its origin."""
    lines = list(_lines(value, "", "", place_of(value)))
    lines[-1] = text_at(lines[-1][:-1], lines[-1].place)  # drop the final line break
    text = joined(lines)
    text.place = place_of(value)
    return text


def _lines(value: object, lead: str, indent: str, place: Part | None) -> Iterator[Text]:
    """Yield the YAML lines of a value. `lead` goes before the first line, and `indent` before the others."""
    if isinstance(value, dict) and value:
        for key in sorted(value):
            child = value[key]
            entry_place = _place_of_entry(value, key)
            start = f"{lead}{_scalar(key)}:"
            if isinstance(child, dict | list) and child:
                yield text_at(f"{start}\n", entry_place)
                deeper = f"{indent}  " if isinstance(child, dict) else indent
                yield from _lines(child, deeper, deeper, entry_place)
            else:
                yield from _lines(child, f"{start} ", f"{indent}  ", entry_place)
            lead = indent
        # One unknown line stands for any further keys of an open mapping.
        if isinstance(value, Table) and value.is_open:
            yield text_at(f"{indent}{UNKNOWN_TEXT}\n", place)
    elif isinstance(value, list) and value:
        for child in value:
            yield from _lines(child, f"{lead}- ", f"{indent}  ", place_of(child))
            lead = indent
    elif isinstance(value, str) and _is_block(value):
        block_header = "|" if value.endswith("\n") else "|-"
        yield text_at(f"{lead}{block_header}\n", place)
        for line in value.removesuffix("\n").split("\n"):
            yield text_at(f"{indent or '  '}{line}\n", place)
    else:
        yield text_at(f"{lead}{_scalar(value)}\n", place)


def _place_of_entry(mapping: dict[str, object], key: str) -> Part | None:
    """Return the origin of a mapping's entry, or None."""
    place = place_of(mapping[key])
    # A bool cannot remember its origin, but the mapping that holds it does.
    if place is None and isinstance(mapping, Table) and mapping.place is not None and key in mapping.place.value:
        return mapping.place[key]
    return place


def _is_block(text: str) -> bool:
    """Return whether a text has several lines and can be written as a literal block with `|`."""
    return "\n" in text and not text[0].isspace() and not text.endswith("\n\n") and not _NOT_IN_BLOCK.search(text)


def _scalar(value: object) -> str:
    """Return a scalar or an empty collection as YAML text on one line, quoted if necessary."""
    if isinstance(value, str):
        if _PLAIN.fullmatch(value) and value.lower() not in _WORDS:
            return value
        # Single quotes leave a template inside the text as it is, for `tpl (toYaml ...)`.
        if "{{" in value and "\n" not in value and not _NOT_IN_BLOCK.search(value):
            return "'" + value.replace("'", "''") + "'"
        return json.dumps(value, ensure_ascii=_UNPRINTABLE.search(value) is not None)
    if isinstance(value, Table) and value.is_open:
        return UNKNOWN_TEXT
    return json.dumps(int(value) if isinstance(value, float) and value.is_integer() else value)
