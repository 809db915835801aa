"""Text helpers for answers: rounded numbers, quoted labels and wrapping."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import show
from archlint.report import style

WIDTH = 80

_UNITS = (("s", 60.0), ("m", 60.0), ("h", 24.0), ("d", 365.25))


def rough_time(seconds: float) -> str:
    """Format a time with two digits: 45s, 21m, 4h, 12d."""
    if seconds < 1:
        return "0s" if seconds < 1e-3 else "1s"
    value = seconds
    for unit, per_next_unit in _UNITS:
        fits_unit = value < per_next_unit * 0.995  # 59.8s is shown as 1m
        if fits_unit or unit == "d":
            text = f"{value:.0f}" if value >= 9.95 else f"{value:.1f}".removesuffix(".0")
            return f"{text}{unit}"
        value /= per_next_unit
    raise AssertionError


def rough_share(value: float) -> str:
    """Format a fraction as a percentage with two digits."""
    return show(float(f"{value:.2g}"), "fraction")


def quoted(label: tuple[str, str]) -> str:
    """Join a label's prefix and name, with the name in quotes: "zone 'a'"."""
    prefix, name = label
    return f"{prefix}'{name}'"


def wrapped(text: str, first: str = "", indent: str = "") -> Iterator[str]:
    """Wrap text at 80 characters, without breaking words. `first` indents the first line, `indent` the others."""
    return iter(style.wrapped(text, WIDTH, first, indent))
