"""Plain data as one line of YAML, which is valid in a block and in braces."""

from __future__ import annotations

import json
import re

from msgspec import Struct

from archlint.common.yaml_scalars import resolve

_PLAIN = re.compile(r"[A-Za-z0-9_/.+][A-Za-z0-9_/.+@%() -]*(?::(?=\S)[A-Za-z0-9_/.+@%() -]+)*")
_UNWRITABLE = re.compile(r"[\x7f-\x9f\u2028\u2029\ud800-\udfff\ufeff\ufffe\uffff]")
"""Characters that JSON allows unescaped in a string, but that YAML rejects or hides."""
_JSON_NUMBER = r"-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][-+]?[0-9]+)?"


class Literal(Struct, frozen=True):
    """A scalar with the `text` that somebody typed for it, which is valid in a block."""

    value: object
    text: str

    def __str__(self) -> str:
        """Return the text, in quotes if it needs them in braces."""
        is_safe = self.text.startswith(("'", '"')) or set(self.text).isdisjoint(",[]{}?")
        return self.text if is_safe else scalar(self.value)


def as_json(value: object) -> str:
    """Return the value as JSON on one line. A Literal keeps its text if JSON allows it."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{as_json(name)}: {as_json(part)}" for name, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(as_json, value)) + "]"
    if isinstance(value, Literal):
        return value.text if re.fullmatch(_JSON_NUMBER, value.text) else as_json(value.value)
    return json.dumps(value, ensure_ascii=False)


def flow(value: object) -> str:
    """Return the value as YAML on one line."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{scalar(name)}: {flow(part)}" for name, part in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(flow, value)) + "]"
    return scalar(value)


def scalar(value: object) -> str:
    """Return the text that YAML 1.2 reads as this scalar."""
    if isinstance(value, bool):
        return "true" if value else "false"
    if not isinstance(value, str):
        return str(value)
    if _PLAIN.fullmatch(value) and not value.endswith((" ", ":")) and resolve(value) == value:
        return value
    if '"' in value and "'" not in value and value.isascii() and value.isprintable():  # a query, without escapes
        return f"'{value}'"
    return _UNWRITABLE.sub(lambda match: f"\\u{ord(match[0]):04x}", json.dumps(value, ensure_ascii=False))
