"""Numbers whose point may separate thousands or decimals."""

from __future__ import annotations

import re
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import holder_of
from archlint.plugin import WARNING, Finding, Iterator, System, check, edit, either

_AMBIGUOUS = re.compile(r"([1-9][0-9]{0,2})\.([0-9]{2}0)(?![0-9.]| ?%)( ?[^\s,{}\[\]\"']*)")
"""Nobody writes a decimal 0 at the end without a reason: three digits that end in 0 are most likely thousands."""


@check("MAN033", "ambiguous-number", severity=WARNING, harm=1, when=4)
def ambiguous_number(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A number such as 10.000 could mean either ten or ten thousand.

    What it finds: a quantity with exactly three decimal places that ends in 0, such as `10.000/s`. Many locales read
    that as ten thousand, but archlint reads it as ten. Percentages are not reported.

    Why it matters: if you meant thousands, every result based on this number is off by a factor of 1,000 but still
    looks fine.

    At 3 AM: a service that was checked for 10 requests per second is receiving 10,000.

    How to fix: write `10000/s` or `10k/s` for ten thousand, and `10/s` for ten.

    When it is wrong: the zeros were copied from a tool that prints three decimals. Remove them.

    Sources: ISO 80000-1:2022, 7.3.2: a point or a comma is the decimal sign, and never separates thousands.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {load: {peak: 10.000/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {load: {peak: 10k/s}}
    """
    if not re.search(r"\.[0-9]{2}0", system.document.text):  # the literal prefix makes this a fast pre-check
        return
    for path, text, match in _ambiguous_numbers(system, system.document.data, ()):
        whole, decimals, unit = match.groups()
        plain = f"{whole}.{decimals}".rstrip("0").rstrip(".")
        field = str(path[-1]) if isinstance(path[-1], str) else ""
        readings = (f"{plain}{unit}", f"{whole}{decimals}{unit}")
        yield Finding(
            at=holder_of(system, path[:-1]),
            field=field,
            message=f"`{text}` is read as {plain}{unit}. If you meant {whole},{decimals}{unit}, "
            f"write {whole}{decimals}{unit}",
            summary=f"`{text}` means {plain}{unit}, not {whole}{decimals}{unit}",
            remedy=either(*("Write " + (edit(field, reading) if field else reading) for reading in readings)),
        )


_Number = tuple[tuple[str | int, ...], str, re.Match[str]]


def _ambiguous_numbers(system: System, data: Any, path: tuple[str | int, ...]) -> Iterator[_Number]:
    """Yield the path, text and match of each value in `data` that is written like `12.500`."""
    if not isinstance(data, dict | list):
        return
    items = data.items() if isinstance(data, dict) else enumerate(data)
    for key, value in items:
        child_path = (*path, key)
        if isinstance(value, dict | list):
            if not str(key).startswith("x-"):
                yield from _ambiguous_numbers(system, value, child_path)
        elif isinstance(value, str | float) and key not in ("technology", "version", "description", "reason"):
            text = value if isinstance(value, str) else _source_text(system, child_path)
            if match := _AMBIGUOUS.fullmatch(text):
                yield child_path, text, match


def _source_text(system: System, path: tuple[str | int, ...]) -> str:
    """Return the value at `path` as it is written in the file. YAML loses the zeros of `12.000`."""
    place = system.document.spans.place_of(path, "value")
    begin = system.document.spans.lines.begin(place.line) - 1
    return system.document.text[begin + place.column : begin + place.end_column]
