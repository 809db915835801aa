"""Converts quantities of Kubernetes into the forms that a draft uses."""

from __future__ import annotations

from decimal import Decimal

from archlint.production.parts import Part
from archlint.production.quantities import quantity

_MAX_QUANTITY = Decimal(2) ** 63


def amount(part: Part) -> Decimal | None:
    """Return a quantity such as `500m` or `64Mi` as a number; None if it is missing, negative or too large."""
    text = part.text()
    parsed = quantity(text) if text is not None else None
    return parsed if parsed is not None and 0 <= parsed < _MAX_QUANTITY else None


def number(value: Decimal) -> int | float:
    """Return a decimal as an int if it is whole, otherwise as a float."""
    return int(value) if value == value.to_integral_value() else float(value)


def count_or_share(part: Part) -> int | str | None:
    """Return a value that is a count (`2`) or a percentage (`25%`), or None if it is neither."""
    text = part.text() or ""
    if text.endswith("%") and text[:-1].isdigit():
        return text
    count = part.integer()
    return count if count is not None and 0 <= count < _MAX_QUANTITY else None
