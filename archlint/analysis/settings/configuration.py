"""Finds a component's settings, and parses flags, sizes and times as configuration files write them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from archlint.manifest.field_paths import key_route
from archlint.system.elements import Element

Value = str | int | float | bool

MACHINE_KEYS = ("instance_class", "instance_type", "node_type", "machine_type", "vm_size", "sku_name")
"""Settings that name the type of a machine. People use any of them for any provider."""

_TRUE = frozenset({"yes", "on", "true", "1", "enable", "enabled"})
_FALSE = frozenset({"no", "off", "false", "0", "disable", "disabled"})

_SEPARATORS = re.compile(r"[^A-Za-z0-9]")
_AMOUNT = r"(-?\d+(?:\.\d+)?)\.?\s*([A-Za-z]*)"

_SIZES: Mapping[str, float] = {
    "b": 1, "k": 2**10, "kb": 2**10, "kib": 2**10, "m": 2**20, "mb": 2**20, "mib": 2**20, "g": 2**30, "gb": 2**30,
    "gib": 2**30, "t": 2**40, "tb": 2**40, "tib": 2**40, "bytes": 1, "ki": 2**10, "mi": 2**20, "gi": 2**30,
}  # fmt: skip
"""Configuration files mean powers of 1024, whatever they call them."""

_TIMES: Mapping[str, float] = {
    "us": 1e-6, "ms": 1e-3, "s": 1, "sec": 1, "min": 60, "m": 60, "h": 3600, "d": 86400, "w": 604800, "y": 31536000,
    "second": 1, "seconds": 1, "minute": 60, "minutes": 60, "hour": 3600, "hours": 3600, "day": 86400, "days": 86400,
    "week": 604800, "weeks": 604800,
}  # fmt: skip


class Setting(NamedTuple):
    """A configured value, and its key as the manifest writes it.

    If `unit` is given, a bare number is in that unit: some names have another unit than the key that they set.
    """

    key: str
    value: Value
    unit: str | None = None

    @property
    def field(self) -> str:
        """Return the path of the setting in its component, such as `settings.key` or `settings["a.b"]`."""
        return key_route("settings", self.key)


def setting(component: Element, *keys: str) -> Setting | None:
    """Return the first of the keys that is set in the component's `settings`, ignoring case, or None."""
    settings = getattr(component.spec, "settings", None) or {}
    lower = {key.lower(): key for key in settings}
    stated_key = next((lower[key.lower()] for key in keys if key.lower() in lower), None)
    return None if stated_key is None else Setting(stated_key, settings[stated_key])


def named_setting(component: Element, *names: str) -> Setting | None:
    """Return the first of the names that is set in the component's `settings`, ignoring case and separators.

    For example, `MultiAZEnabled` is also `multi_az_enabled`.
    """
    settings = getattr(component.spec, "settings", None) or {}
    if not settings:
        return None
    keys_by_form = {_SEPARATORS.sub("", key).lower(): key for key in settings}
    normalised = (_SEPARATORS.sub("", name).lower() for name in names)
    stated_key = next((keys_by_form[name] for name in normalised if name in keys_by_form), None)
    return None if stated_key is None else Setting(stated_key, settings[stated_key])


def flag(value: Value) -> bool | None:
    """Return the boolean that a value like `on`, `yes` or `0` means, or None if it is neither true nor false."""
    text = str(value).strip().lower()
    if text in _TRUE:
        return True
    if text in _FALSE:
        return False
    return None


def has_value(value: Value, pattern: str) -> bool:
    """Return whether a value matches the pattern, in any case. `true` and `false` match each spelling of a flag."""
    as_boolean = flag(value)
    spellings = (value,) if as_boolean is None else (value, as_boolean)
    return any(fnmatchcase(str(spelling).lower(), pattern.lower()) for spelling in spellings)


def size(value: Value, unit: float = 1.0) -> float | None:
    """Return the value in bytes, or None if it is no size. A bare number is in `unit` bytes."""
    return _parse_amount(value, _SIZES, unit)


def time(value: Value, unit: float = 1.0) -> float | None:
    """Return the value in seconds, or None if it is no time. A bare number is in `unit` seconds.

    Azure's forms `PT5M` and `00:05:00` are accepted too, and so are `5 minutes` and Ruby's `5.minutes`.
    """
    if isinstance(value, str) and (value.startswith("P") or ":" in value):
        # Both patterns capture days, hours, minutes and seconds.
        clock_pattern = r"(?:(\d+)\.)?(\d+):(\d+):(\d+)"
        iso_8601_pattern = r"P(?:(\d+)D)?(?:T(?:(\d+)H)?(?:(\d+)M)?(?:(\d+)S)?)?"
        parts = re.fullmatch(clock_pattern if ":" in value else iso_8601_pattern, value)
        if parts is None or not any(parts.groups()):
            return None
        return sum(float(part) * _TIMES[name] for part, name in zip(parts.groups(default="0"), "dhms", strict=True))
    return _parse_amount(value, _TIMES, unit)


def _parse_amount(value: Value, factors: Mapping[str, float], unit: float) -> float | None:
    """Return the number times the factor of its suffix, or times `unit` without a suffix; None if not valid."""
    if isinstance(value, bool):
        return None
    match = re.fullmatch(_AMOUNT, str(value).strip())
    if match is None:
        return None
    number, suffix = match.groups()
    factor = factors.get(suffix.lower()) if suffix else unit
    return None if factor is None else float(number) * factor
