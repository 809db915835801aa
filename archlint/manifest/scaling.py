"""`--scale-load 1.9x`: every load that a manifest declares, multiplied on the tree."""

from __future__ import annotations

import re
from decimal import Decimal, localcontext

from archlint.manifest.field_paths import FieldPathError, parse_route, resolve_all
from archlint.manifest.text.tree import TreeCopy, value_at

_NUMBER = re.compile(r"[0-9]+(?:\.[0-9]+)?")
_RATE = re.compile(r"[0-9][^/]*/[a-z]+")

_SERVICES = ("services.*", "defaults.service")
_ELEMENTS_WITH_LOAD = (*_SERVICES, "externals.*", "networks.*")
_STORES = ("datastores.*", "caches.*", "defaults.store")
_WORKERS = (*_SERVICES, *(f"{service}.operations.*" for service in _SERVICES), "jobs.*")

LOADS = (
    *(f"{of}.load.{load}" for of in _ELEMENTS_WITH_LOAD for load in ("peak", "mean", "burst")),
    *("brokers.*.topics.*.load.peak", "brokers.*.topics.*.load.mean"),
    *(f"{of}.load.{load}" for of in _STORES for load in ("reads", "writes", "reads_mean", "writes_mean")),
    *(f"{of}.calls[*].rate" for of in (*_WORKERS, "clients.*")),
    *(f"{of}.publishes[*].{load}" for of in _WORKERS for load in ("rate", "mean")),
    *(f"flows.*.{load}" for load in ("peak", "mean", "burst")),
    *(f"{of}.counters[*].rate" for of in ("datastores.*", "defaults.store")),
    *("caches.*.hottest_key", "defaults.call.rate"),
    *(f"{section}.*.rate" for section in ("locks", "reservations", "transactions")),
)
"""The routes of declared demand. Capacities, limits, tested loads and schedules are not loads."""


def scale_loads(tree: TreeCopy, factor: Decimal) -> None:
    """Multiply every declared rate of demand in the tree by the factor.

    Values that are not rates stay: a bare 0, a multiple of the peak, an invalid value.
    """
    for route in LOADS:
        try:
            paths = resolve_all(parse_route(route), tree.data)
        except FieldPathError:
            continue
        for path in paths:
            declared = value_at(tree.data, path)
            if isinstance(declared, str) and _RATE.fullmatch(declared.strip()):
                tree.put(path, _multiply_quantity(declared, factor))


def _multiply_quantity(text: str, factor: Decimal) -> str:
    """Return a quantity, or both ends of a range, times a factor, in the same unit."""
    return _NUMBER.sub(lambda number: _decimal_text(Decimal(number[0]) * factor), text)


def _decimal_text(number: Decimal) -> str:
    """Return the number with at most 15 significant digits and no trailing zeros."""
    with localcontext(prec=15):
        text = f"{+number:f}"  # unary plus rounds to the context's precision
    return text.rstrip("0").rstrip(".") if "." in text else text
