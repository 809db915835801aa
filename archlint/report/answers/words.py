"""Text helpers for answers: rounded times, columns, lists and wrapping."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.report import style
from archlint.report.style import visible

WIDTH = 80
ROWS = 12

_UNITS = (("s", 60.0), ("m", 60.0), ("h", 24.0), ("d", 365.25))


def rough_time(seconds: float) -> str:
    """Format a time with two digits: 45s, 21m, 4h, 12d."""
    if seconds < 1:
        return "0s" if seconds < 1e-3 else "1s"
    value = seconds
    for unit, size in _UNITS:
        if value < size * 0.995 or unit == "d":
            text = f"{value:.0f}" if value >= 9.95 else f"{value:.1f}".removesuffix(".0")
            return f"{text}{unit}"
        value /= size
    raise AssertionError


def columns(rows: Sequence[Sequence[str]], indent: str = "  ", *, fit: bool = False) -> Iterator[str]:
    """Yield rows as lines, each column as wide as its longest cell.

    With `fit`, a last cell that is too long continues on the next line.
    """
    if not rows:
        return
    widths = [max(len(visible(row[index])) for row in rows) for index in range(len(rows[0]) - 1)]
    for row in rows:
        cells = [visible(cell).ljust(width) for cell, width in zip(row, widths, strict=False)]
        head, last = indent + "  ".join([*cells, ""]), visible(row[-1])
        if fit and len(head) + len(last) > WIDTH and not row[-2]:
            head = head.rstrip() + "  "
        if len(head) + len(last) <= WIDTH or not last or not fit:
            yield (head + last).rstrip()
        elif len(head) <= WIDTH // 2:
            yield from wrapped(last, head[:-1], " " * len(head))
        else:
            yield from (head.rstrip(), last.rjust(WIDTH))


def wrapped(text: str, first: str = "", indent: str = "") -> Iterator[str]:
    """Wrap text at 80 characters, without breaking words. `first` indents the first line, `indent` the others."""
    return iter(style.wrapped(text, WIDTH, first, indent))
