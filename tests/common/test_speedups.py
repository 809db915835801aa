"""A record behaves like a dataclass."""

from __future__ import annotations

import copy
import dataclasses
import inspect
from collections.abc import Callable
from itertools import product
from typing import Any

import pytest

from archlint.common import records


def outcome(use: Callable[[], object]) -> object:
    """Return the text of the result, or the class of the error."""
    try:
        return repr(use())
    except (TypeError, AttributeError) as error:
        return type(error)


def uses_of_a_dataclass(library: Any, options: dict[str, bool]) -> list[object]:
    @library.dataclass(slots=True, **options)
    class Pool:
        size: int
        name: str = "main"
        users: tuple[str, ...] = library.field(default_factory=tuple)
        note: str = library.field(default="", compare=False)

    pool = Pool(size=2)
    uses = [
        lambda: pool,
        lambda: Pool(2, "spare", ("web",)),
        lambda: Pool(),
        lambda: Pool(size=2, other=1),
        lambda: pool == Pool(size=2, note="other"),
        lambda: pool == Pool(size=3),
        lambda: pool < Pool(size=3),
        lambda: hash(pool),
        lambda: library.replace(pool, name="spare"),
        lambda: library.replace(pool, note="new", size=3),
        lambda: library.replace(pool, other=1),
        lambda: copy.deepcopy(pool),
        lambda: dataclasses.asdict(pool),
        lambda: Pool.__match_args__,
        lambda: [(name, found.kind) for name, found in inspect.signature(Pool).parameters.items()],
        lambda: setattr(pool, "size", 3),
    ]
    return [outcome(use) for use in uses]


@pytest.mark.parametrize(("frozen", "kw_only", "order"), list(product((False, True), repeat=3)))
def test_a_record_acts_like_a_dataclass(frozen: bool, kw_only: bool, order: bool) -> None:
    options = {"frozen": frozen, "kw_only": kw_only, "order": order}
    assert uses_of_a_dataclass(records, options) == uses_of_a_dataclass(dataclasses, options)


@pytest.mark.parametrize("library", [records, dataclasses])
def test_a_field_may_be_named_self(library: Any) -> None:
    @library.dataclass(frozen=True)
    class Links:
        self: str

    assert Links("/orders").self == "/orders"
