"""Advises how large a memory setting should be, and writes the size as its program expects."""

from __future__ import annotations

import math
from typing import NamedTuple

from archlint.analysis.settings.configuration import Setting
from archlint.analysis.settings.meanings import bytes_in
from archlint.analysis.technology import runs
from archlint.knowledge.keys import plain
from archlint.knowledge.parsing import rows_of
from archlint.system.elements import Component, stated

MIB = 2**20
ROOM = 0.75
"""The share of the memory limit that the advice uses. A rule of thumb: the rest is for stacks, buffers and code."""


class MemoryShare(NamedTuple):
    """A row of memory_advice.tsv. Sizes are in MiB."""

    from_limit: int = 4
    share: float = ROOM
    step: int = 1
    is_maximum: bool = False
    overhead: int = 0


class MemoryAdvice(NamedTuple):
    """The shares that apply to one setting, starting with that for the highest limits."""

    rows: tuple[MemoryShare, ...]

    @property
    def share(self) -> float:
        """Return the share of the memory limit to use, from the first row, which covers the highest limits."""
        return self.rows[0].share

    @property
    def overhead(self) -> int:
        return max(row.overhead for row in self.rows)

    def size_for(self, limit: float) -> int | None:
        """Return the MiB to configure under a limit in bytes, or None if the limit is too low."""
        for row in self.rows:
            recommended_mib = limit * row.share / MIB
            size = math.floor(recommended_mib / row.step) * row.step  # the server allocates whole steps
            min_limit_of_row = row.from_limit * MIB
            if size and _as_binary(limit) >= min_limit_of_row:
                return size
        return None

    def limit_for(self, size: float) -> int:
        """Return the lowest limit, in MiB, that has room for a size in bytes."""
        limits: list[int] = []
        for row in self.rows:
            allocated = math.ceil(size / MIB / row.step) * row.step
            limit = max(row.from_limit, math.ceil(allocated / row.share))
            # Another row may apply at this limit, so check the result. The first row is always kept as a fallback.
            has_room = (self.size_for(limit * MIB) or 0) >= allocated
            if has_room or not limits:
                limits.append(limit)
        return min(limits)

    def lacks_overhead(self, size: float, limit: float) -> bool:
        """Return whether a size leaves too little for the rest of the server."""
        # The overhead varies with version and settings, so up to half of the limit isn't reported.
        return size > _as_binary(limit) / 2 and limit - size <= self.overhead * MIB

    def is_above_maximum(self, size: float, limit: float) -> bool:
        """Return whether a size exceeds the vendor's maximum share. `16g` counts as half of `32GB`."""
        if not self.rows[0].is_maximum:
            return False  # the share is only a recommendation
        max_size = self.share * _as_binary(limit)
        return size > max_size + MIB  # with 1 MiB of tolerance


def _as_binary(size: float) -> float:
    """Return a whole number of GB or MB as that many GiB or MiB, and any other size unchanged."""
    for decimal, binary in ((10**9, 1024 * MIB), (10**6, MIB)):
        if size % decimal == 0:
            return size / decimal * binary
    return size


def advice_for(component: Component, setting: Setting) -> MemoryAdvice:
    """Return the rows of memory_advice.tsv on how much of its memory limit this setting should use, or the default."""
    # The key may be one of several options in a variable, such as JAVA_OPTS.
    written = plain(f"{setting.key} {stated(component.spec, 'settings')[setting.key]}")
    rows = []
    for technologies, key, from_limit, share, step, kind, overhead, _ in rows_of("memory_advice.tsv"):
        has_key = key == "*" or plain(key) in written
        if has_key and (technologies == "*" or runs(component, *technologies.split())):
            rows.append(MemoryShare(int(from_limit), float(share), int(step), kind == "maximum", int(overhead)))
    return MemoryAdvice(tuple(rows) or (MemoryShare(),))


def in_notation_of(setting: Setting, mebibytes: int) -> str:
    """Return a size in the setting's notation: `768m` if the file has `2g`, `0.5` if it has a number of GB."""
    suffix = str(setting.value).lstrip("0123456789. ")
    if suffix[:1].lower() in ("k", "m", "g", "t"):
        return f"{mebibytes}{'m' if suffix.islower() else 'M'}{suffix[1:]}"
    bytes_per_unit = bytes_in(setting._replace(value=1)) or 1
    number = math.floor(100 * mebibytes * MIB / bytes_per_unit) / 100
    return f"{number:.15g}{suffix}"
