"""Maps a field of the manifest to its key in a deployment file, and a value to the notation of that key."""

from __future__ import annotations

import math
import re
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of
from archlint.plugin import quantity

ANY = "*"
_MIB = 2**20
_NOTATIONS = {
    "seconds": (1, 1, "{}"),
    "days": (86_400, 1, "{}"),
    "ISO 8601": (1, 1, "PT{}S"),
    "Mi": (_MIB, 1, "{}Mi"),
    "M": (_MIB, 1, "{}M"),
    "MiB": (_MIB, 1, "{}"),
    "MiB by 1024": (_MIB, 1024, "{}"),  # Fargate takes no sizes between whole GiB
}
"""By the name in format_keys.tsv: the size of the unit, the step between values, and how a value is written."""
_QUANTITY = r"\d+(?:\.\d+)?(?:ms|s|m|h|d|[kKMGT]i?B)\b"
_COUNT_OR_SHARE = re.compile(r"\d+%?")


class FormatKeys(Struct, frozen=True):
    """The keys of one source and technology. `section` is the part of the component that a remedy is about.

    `dialect` is a format that was converted to the source. Its keys take precedence.
    """

    source: str
    technology: str
    section: str = ""
    resource_type: str = ""
    dialect: str = ""

    def key(self, field: str) -> str:
        """Return the key that this format has for a field of the manifest, or "" if it has none."""
        return self._row(field)[0]

    def assignment(self, field: str, value: str, key: str) -> str:
        """Return `key: value` in the notation of the file, or just the key if that notation is not known."""
        # The table may have a row for this exact value, with the whole assignment in place of a key.
        if fixed_assignment := self.key(f"{field}: {value}"):
            return fixed_assignment
        _, notation = self._row(field)
        if notation in _NOTATIONS and re.fullmatch(_QUANTITY, value):
            return f"{key}: {_format_in_notation(value, notation)}"
        if _COUNT_OR_SHARE.fullmatch(value) or (value and key == field):
            return f"{key}: {value}"
        return key

    def in_notation(self, field: str, value: str) -> str:
        """Return a quantity in the unit of the field's key. Any other value stays as it is."""
        _, notation = self._row(field)
        if notation in _NOTATIONS and re.fullmatch(_QUANTITY, value):
            return _format_in_notation(value, notation)
        return value

    def _row(self, field: str) -> tuple[str, str]:
        """Return the key and the notation for a field from format_keys.tsv, or two empty strings."""
        # A row for the section comes first: the `timeout` of a call or a probe is not that of its component.
        for name in (f"{self.section}.{field}", field):
            for technology in (self.resource_type, self.technology, ANY):
                if row := _rows().get((self.dialect, technology, name)) or _rows().get((self.source, technology, name)):
                    return row
        return "", ""


def has_format_keys(source: str) -> bool:
    """Return whether format_keys.tsv has any row for this source."""
    return any(source == row_source for row_source, _, _ in _rows())


def _format_in_notation(value: str, notation: str) -> str:
    """Return a quantity in this notation, rounded up to a whole step."""
    unit_size, step, template = _NOTATIONS[notation]
    return template.format(math.ceil(quantity(value) / unit_size / step) * step)


@cache
def _rows() -> dict[tuple[str, str, str], tuple[str, str]]:
    """Return the key and notation of each row in format_keys.tsv, by source, technology and field."""
    return {
        (source, technology, field): ("" if key == "-" else key, notation)
        for source, technology, field, key, notation in rows_of("format_keys.tsv")
    }
