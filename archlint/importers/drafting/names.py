"""Names of other tools as names of the manifest's language."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Sequence

from archlint.manifest.text.credentials import without_credentials
from archlint.production.parts import UNKNOWN_TEXT

_LONGEST = 250
"""Characters: what Kubernetes takes; a key of YAML may have a thousand."""
_STATED = re.compile(r"=\S*")
_UNKNOWN = re.compile(f"[-_.]?{UNKNOWN_TEXT}", re.IGNORECASE)
_REFUSED = re.compile(r"[^A-Za-z0-9._-]+")


def as_name(text: str) -> str:
    """A name: letters lose their accents, what else is not taken becomes `-`. Empty where nothing is left.

    Titles and addresses may hold credentials, which no name repeats. A part that is unknown is left out.
    """
    text = _STATED.sub("", without_credentials(_UNKNOWN.sub("", text)))
    if not text.isascii():
        text = "".join(mark for mark in unicodedata.normalize("NFD", text) if not unicodedata.combining(mark))
    name = _REFUSED.sub("-", text.strip()).strip("-._")[:_LONGEST].rstrip("-._")
    return f"x_{name[2:]}" if name.startswith("x-") else name  # a manifest ignores such a key


def slug(text: str) -> str:
    """A name in lower case, for titles such as `Internet Banking System`."""
    return as_name(as_name(text).lower())


def beginning_of(names: Sequence[str]) -> str:
    """What all names begin with."""
    first, last = min(names), max(names)
    at = next((at for at, pair in enumerate(zip(first, last, strict=False)) if pair[0] != pair[1]), len(first))
    return first[:at]
