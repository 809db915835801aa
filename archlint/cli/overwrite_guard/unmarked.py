"""Recognises output that has no mark, as from a shell redirect, in formats that people don't edit: JSON and HTML.

Alert rules, diagrams and pages get no such benefit, because an edited one looks like any other.
"""

from __future__ import annotations

import json
import re
from typing import Any

_ENVELOPE_KEYS = 3
"""Each JSON format starts with three keys that it always has, such as `version`, `kind` and `tool`."""
_TYPE_KEYS = ("version", "kind", "$id", "title")
_REVIEW_START = re.compile(r'<!doctype html>\s+<html lang="en"><head><meta .*: architecture review</title>')
_REVIEW_END = "</script></body></html>"


def is_earlier_output(text: str, new_text: str) -> bool:
    """Return whether the text is the same kind of JSON document or HTML report as `new_text`."""
    if _is_review_page(new_text):
        return _is_review_page(text)
    old = _json_object(text)
    new = _json_object(new_text)
    return bool(old) and old.keys() <= new.keys() and _envelope(old) == _envelope(new)


def _is_review_page(text: str) -> bool:
    return bool(_REVIEW_START.match(text)) and "<p>archlint " in text and text.rstrip().endswith(_REVIEW_END)


def _json_object(text: str) -> dict[str, Any]:
    """Return the JSON object in the text; empty if the text is anything else."""
    try:
        document = json.loads(text)
    except ValueError, RecursionError:
        return {}
    return document if isinstance(document, dict) else {}


def _envelope(document: dict[str, Any]) -> tuple[object, ...]:
    """Return what all documents of one format have in common: their first keys, and the values that name the type."""
    return (*list(document)[:_ENVELOPE_KEYS], *map(document.get, _TYPE_KEYS))
