"""Formats quantities from other tools as the manifest writes them, without rounding."""

from __future__ import annotations

import re
from decimal import Decimal, InvalidOperation

from archlint.manifest.grammar import BYTES

_DURATIONS = (("d", 86_400), ("h", 3_600), ("m", 60))
_BINARY = ("TiB", "GiB", "MiB", "KiB")
_DECIMAL = ("TB", "GB", "MB", "kB")
_GO_DURATION = re.compile(r"(?<!\d)(\d+(?:\.\d+)?)(ns|us|µs|ms|s|m|h|d)")
_GO_DURATIONS = re.compile(rf"(?>(?:{_GO_DURATION.pattern})+)")
_GO_UNITS = {
    "ns": Decimal("1e-9"), "us": Decimal("1e-6"), "µs": Decimal("1e-6"), "ms": Decimal("1e-3"),
    "s": Decimal(1), "m": Decimal(60), "h": Decimal(3_600), "d": Decimal(86_400),
}  # fmt: skip


def duration(seconds: float | Decimal) -> str:
    """Format seconds in the largest unit that gives a whole number: `90s`, `500ms`, `7d`."""
    exact = Decimal(str(seconds))
    if exact == 0:
        return "0s"
    for unit, length in _DURATIONS:
        if exact >= length and exact % length == 0:
            return f"{exact // length:f}{unit}"
    if exact % 1 == 0:
        return f"{_without_trailing_zeros(exact)}s"
    milliseconds = exact * 1000
    if exact < 1 or milliseconds % 1 == 0:
        return f"{_without_trailing_zeros(milliseconds)}ms"
    return f"{_without_trailing_zeros(exact)}s"


def size(count: float) -> str:
    """Format bytes in the largest unit, binary first, that gives a whole number: `512MiB`, `10GB`."""
    number = int(count)
    for unit in (*_BINARY, *_DECIMAL):
        factor = int(BYTES[unit])
        if number >= factor and number % factor == 0:
            return f"{number // factor}{unit}"
    return f"{number}B"


def share(fraction: float) -> str:
    """Format a fraction as a percentage, such as `12.5%`."""
    return f"{_without_trailing_zeros(Decimal(str(fraction)) * 100)}%"


def rate(per_second: float) -> str:
    """Format a rate, such as `120/s`."""
    return f"{_without_trailing_zeros(Decimal(str(per_second)))}/s"


def seconds_of(text: str) -> Decimal | None:
    """Return the seconds of a Go duration such as `1m30s` or `250ms`, or None for any other text."""
    if not _GO_DURATIONS.fullmatch(text.strip()):
        return None
    try:
        return sum((Decimal(number) * _GO_UNITS[unit] for number, unit in _GO_DURATION.findall(text)), Decimal(0))
    except InvalidOperation:
        return None


def _without_trailing_zeros(number: Decimal) -> str:
    text = f"{number:f}"
    return text.rstrip("0").rstrip(".") if "." in text else text
