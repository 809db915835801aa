"""Edits of code that contradict a manifest. The comparison of two revisions finds them; checks report them."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct

from archlint.production.blind_spots import OriginsLine
from archlint.production.parts import Origin

CodeEdit = Literal["removed", "weakened", "replaced"]
Protection = Literal["verified", "watched", "contradicted", "lost"]
"""How far a citation protects its value, from best to worst."""


class Stake(Struct, frozen=True):
    """The worst new finding that a trial shows. `message` is empty if it may quote a secret.

    If it is about repeated work, `duplicate` is a clause that says what may happen twice.
    """

    code: str
    severity: str
    message: str
    duplicate: str = ""


class ChangedCode(Struct, frozen=True):
    """Cited code whose safeguard is cut, or whose number is replaced, while the manifest still declares it.

    `values` name the cited values, which are declared at `declared_at`. `settings` are the manifest values that the
    code now implies, as YAML. `numbers` are the old and the new number, if they may be shown. `origin_lines` confirm
    the code, or have `FILE:LINE` to fill in if it `is_gone`. `value_lines` update a number. `happening` is a clause
    that says what the edit does to a verified value.
    """

    at: Origin
    edit: CodeEdit
    values: tuple[str, ...]
    declared_at: tuple[str, ...]
    stake: Stake
    settings: tuple[str, ...]
    origin_lines: tuple[OriginsLine, ...]
    is_gone: bool
    numbers: tuple[str, ...] = ()
    happening: str = ""
    value_lines: tuple[OriginsLine, ...] = ()


class UncitedPayment(Struct, frozen=True):
    """A payment without an idempotency key, or any write whose key is `renewed_at` a line inside its retry.

    `citation` is its `FILE:LINE`, or empty unless its manifest cites code. `does` describes a payment, and `key` is its
    provider's name for the key. Both are empty for other writes. `reason` says why the code at `retried_at` runs it
    again. If the retries outlast the provider's keys, `outlasted_lifetime` is how many seconds it keeps them.
    """

    at: Origin
    citation: str
    does: str
    key: str
    reason: str
    retried_at: Origin
    renewed_at: Origin | None
    outlasted_lifetime: float | None = None
