"""Why Helm would stop while it renders a chart."""

from __future__ import annotations

from enum import Enum, auto

from msgspec import Struct


class Cause(Enum):
    """What a stop depends on, which decides whether inputs that archlint lacks could prevent it."""

    MISSING_VALUE = auto()
    WRONG_VALUE = auto()
    MISSING_HELPER = auto()
    TEMPLATE = auto()
    """The template's text is wrong, whatever the values."""


class HelmStop(Struct, frozen=True):
    """Why Helm would stop. `key` is the missing value or helper, if known.

    `message` is the chart's own if it asks for the value, and is never shown.
    With `is_guess`, an unknown value decides whether Helm gets there.
    """

    reason: str
    cause: Cause
    key: str = ""
    message: str = ""
    is_guess: bool = False
