"""Quantities of Kubernetes, such as `250m`, `64Mi` and `1e3`, and sizes of Docker."""

from __future__ import annotations

import re
from decimal import Decimal
from functools import lru_cache

from archlint.production.parts import Part

_QUANTITY = re.compile(r"([+-]?(?:\d{1,24}(?:\.\d{0,12})?|\.\d{1,12}))(?:([numkMGTPE]|[KMGTPE]i)|[eE]([+-]?\d{1,2}))?")
_NUMBER_WITH_UNIT = re.compile(r"(\d[\d.,]{0,20}) ?([A-Za-z]{0,12})")
_POWERS = {"n": -9, "u": -6, "m": -3, "k": 3, "M": 6, "G": 9, "T": 12, "P": 15, "E": 18}
_FACTORS = {suffix: Decimal(10) ** power for suffix, power in _POWERS.items()}
_FACTORS |= {f"{prefix}i": Decimal(1024) ** power for power, prefix in enumerate("KMGTPE", start=1)}
_DOCKER_SIZE = re.compile(r"(\d+(?:\.\d+)?)\s*(?:([kmgtp])i?b?|b)?", re.IGNORECASE)
_DOCKER_UNITS = "kmgtp"


@lru_cache(maxsize=1024)
def quantity(text: str) -> Decimal | None:
    """Return the number that a quantity means, or None if Kubernetes rejects the text."""
    match = _QUANTITY.fullmatch(text)
    if match is None:
        return None
    number, suffix, exponent = match.groups()
    value = Decimal(number)
    if suffix:
        value *= _FACTORS[suffix]
    return value * Decimal(10) ** int(exponent) if exponent else value


def is_no_quantity(part: Part) -> bool:
    """Return whether a value is set but isn't a valid quantity."""
    text = part.text()
    return text is not None and quantity(text) is None


def has_invalid_unit(part: Part) -> bool:
    """Return whether a value is a number that Kubernetes rejects, such as `1GB`. A word may be a placeholder."""
    return is_no_quantity(part) and _NUMBER_WITH_UNIT.fullmatch(part.text() or "") is not None


def docker_bytes(text: str) -> int | None:
    """Return the bytes of a Docker size such as `300M`, `1gb` or `512`, or None. Each unit is a power of 1024."""
    match = _DOCKER_SIZE.fullmatch(text.strip())
    if match is None:
        return None
    digits, unit_letter = match.groups()
    if len(digits) > 20:  # too long for a real size
        return None
    power = _DOCKER_UNITS.index(unit_letter.lower()) + 1 if unit_letter else 0
    return int(Decimal(digits) * 1024**power)


def valid_form(key: str, text: str) -> str:
    """Return how to write the quantity: `1Gi` for `1GB`, or an example if its unit gives no hint."""
    match = _NUMBER_WITH_UNIT.fullmatch(text)
    assert match is not None
    if key == "cpu":
        return "a number of cores, such as `2` or `500m`"
    number, unit = match.groups()
    binary = f"{number}{unit[:1].upper()}i"
    return f"`{binary}`" if quantity(binary) is not None else "a size such as `512Mi` or `1Gi`"
