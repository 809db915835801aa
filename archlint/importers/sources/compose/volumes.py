"""Splits an entry of a service's `volumes` into its source and its target."""

from __future__ import annotations

import re
from collections.abc import Callable

from msgspec import Struct

from archlint.files.paths import is_absolute, with_slashes
from archlint.production.parts import Part

# With a forward slash, a letter is a drive only if a target follows: `v:/data:ro` mounts the volume `v`.
_SOURCE = r"(?>(?:[A-Za-z]:(?=\\|/[^:]*:(?![\w,]+$)))?)[^:]*"
_TARGET = r"(?:[A-Za-z]:(?=[/\\]))?[^:]*"
_SHORT_SYNTAX = re.compile(rf"(?:({_SOURCE}):)?({_TARGET}):?(.*)", re.DOTALL)


class Volume(Struct, frozen=True):
    """One mount. `source` is a name, a path of the host with forward slashes, or "" for an anonymous volume."""

    source: str
    target: str
    is_read_only: bool

    @property
    def is_relative(self) -> bool:
        """Return whether the source is a path from the folder of the project."""
        return self.source.startswith(".")

    @property
    def is_outside(self) -> bool:
        """Return whether the source is a path from a root, a drive, a network share or a home folder."""
        return is_absolute(self.source) or self.source.startswith("~")


def volume_of(item: Part, text_of: Callable[[Part], str | None] = Part.text) -> Volume:
    """Return the volume of an entry in the short or the long syntax. `text_of` may fill in variables."""
    if item.is_mapping:
        source = text_of(item["source"]) or ""
        return Volume(with_slashes(source), text_of(item["target"]) or "", bool(item["read_only"].flag()))
    source, target, options = _SHORT_SYNTAX.findall(text_of(item) or "")[0]
    return Volume(with_slashes(source), target, "ro" in options.split(","))
