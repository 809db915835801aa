"""The three tiers of the tests, as a plug-in of pytest. CONTRIBUTING.md says which test belongs where.

The nearest `tier` mark of a case names the first tier that runs it. Without a mark, that is `test`.
"""

from __future__ import annotations

import hashlib
import math
from collections.abc import Iterable

import pytest

TIERS = ("test", "ci", "all")


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", action="append", choices=TIERS, help="run only the cases of this tier; may be repeated")
    parser.addoption("--seed", default="0", help="decides which cases of a sweep are its sample")


def nearest_mark(item: pytest.Item) -> pytest.Mark | None:
    # pytest itself would take the mark of a function before that of its case.
    own = [mark for mark in item.own_markers if mark.name == "tier"]
    return own[-1] if own else item.get_closest_marker("tier")


def tier_of(mark: pytest.Mark | None) -> str:
    if mark is None:
        return TIERS[0]
    if len(mark.args) != 1 or mark.args[0] not in TIERS or mark.kwargs.keys() - {"one_in"}:
        raise pytest.UsageError(f"write tier(NAME) or tier(NAME, one_in=N), with a name of {TIERS}: {mark}")
    return mark.args[0]


def sample(ids: Iterable[str], one_in: int, seed: str) -> list[str]:
    """Return one in so many of the ids, and at least one. Their order and the other tests of a run do not count."""
    ranked = sorted(ids, key=lambda case: hashlib.sha256(f"{seed} {case}".encode()).digest())
    return ranked[: math.ceil(len(ranked) / one_in)]


def tiers_by_id(items: Iterable[pytest.Item], seed: str) -> dict[str, str]:
    """Return the tier of each case. The cases of a sweep that are not in its sample have the last tier."""
    tiers = {}
    sweeps: dict[tuple[str, int], list[str]] = {}
    for item in items:
        mark = nearest_mark(item)
        tiers[item.nodeid] = tier_of(mark)
        if mark is not None and "one_in" in mark.kwargs:
            sweeps.setdefault((item.nodeid.partition("[")[0], mark.kwargs["one_in"]), []).append(item.nodeid)
    for (_, one_in), ids in sweeps.items():
        tiers |= dict.fromkeys(set(ids).difference(sample(ids, one_in, seed)), TIERS[-1])
    return tiers


# Before `-k` takes cases away, so that it does not change a sample.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    tiers = tiers_by_id(items, config.option.seed)
    wanted = config.option.tier or TIERS
    config.hook.pytest_deselected(items=[item for item in items if tiers[item.nodeid] not in wanted])
    items[:] = [item for item in items if tiers[item.nodeid] in wanted]
