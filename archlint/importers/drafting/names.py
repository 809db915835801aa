"""Turns names from other tools into valid names of the manifest."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

from archlint.common.phrases import common_prefix_length
from archlint.manifest.text.credentials import without_credentials
from archlint.production.parts import UNKNOWN_TEXT

_MAX_LENGTH = 250
"""In characters. Kubernetes accepts this much; a YAML key may have a thousand."""
_ASSIGNED_VALUE = re.compile(r"=\S*")
_UNKNOWN = re.compile(f"[-_.]?{UNKNOWN_TEXT}", re.IGNORECASE)
_INVALID_CHARACTERS = re.compile(r"[^A-Za-z0-9._-]+")


def as_name(text: str) -> str:
    """Return a text as a valid name: accents are dropped and other characters become `-`. It may be empty.

    Credentials, which titles and addresses may hold, and unknown parts are left out.
    """
    text = _ASSIGNED_VALUE.sub("", without_credentials(_UNKNOWN.sub("", text)))
    if not text.isascii():
        text = "".join(mark for mark in unicodedata.normalize("NFD", text) if not unicodedata.combining(mark))
    name = _INVALID_CHARACTERS.sub("-", text.strip()).strip("-._")[:_MAX_LENGTH].rstrip("-._")
    return f"x_{name[2:]}" if name.startswith("x-") else name  # a manifest ignores such a key


def slug(text: str) -> str:
    """Return a title such as `Internet Banking System` as a valid name in lower case."""
    return as_name(as_name(text).lower())


def common_prefix(names: Sequence[str]) -> str:
    # All names share the prefix that the alphabetically first and last ones share.
    first = min(names)
    return first[: common_prefix_length(first, max(names))]
