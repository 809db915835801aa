"""Names deployed objects and resources in a sentence."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.common.phrases import listed
from archlint.production.identity import Address, kind_and_name
lazy from archlint.production.objects import Object

MAX_NAMED = 4


def name_address(address: Address) -> str:
    """Return `Deployment 'web'` or `'aws_sqs_queue.orders'`."""
    kind, name = kind_and_name(address)
    return f"{kind} '{name}'" if kind else f"'{name or address.scope}'"


def name_object(item: Object) -> str:
    return f"{item.plain_kind} '{item.name}'"


def short_list(words: Sequence[str]) -> str:
    """Return `a, b and c`, or the first three words of a long list and a count of the rest."""
    return listed(words, most=MAX_NAMED) if words else ""


def name_list(names: Iterable[str]) -> str:
    """Return a `short_list` of names in single quotes."""
    return short_list([f"'{name}'" for name in names])
