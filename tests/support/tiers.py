"""A pytest plugin for the tiers of the tests, and their shards. CONTRIBUTING.md says which test belongs where.

The nearest `tier` mark of a case names the first tier that runs it. Without a mark, that is `test`.
"""

from __future__ import annotations

import argparse
import hashlib
import math
import re
from collections.abc import Iterable
from typing import NamedTuple

import pytest

TIERS = ("test", "lint", "ci", "all")


class Shard(NamedTuple):
    number: int
    total: int

    def contains(self, key: str) -> bool:
        return int.from_bytes(hashlib.sha256(key.encode()).digest()) % self.total == self.number - 1


def checked_shard(text: str) -> str:
    """Return the text of a valid `--shard`. It stays text, because pytest-xdist sends options to its workers."""
    match = re.fullmatch(r"([0-9]+)/([0-9]+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"write K/N with K from 1 to N, such as 2/4, not {text!r}")
    return text


def shard_of(config: pytest.Config) -> Shard:
    return Shard(*map(int, config.option.shard.split("/")))


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--tier", action="append", choices=TIERS, help="run only the cases of this tier; may be repeated")
    parser.addoption("--seed", default="0", help="decides which cases of a sweep are its sample")
    parser.addoption("--shard", default="1/1", type=checked_shard, metavar="K/N", help="run only part K of N")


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


def shard_key(item: pytest.Item) -> str:
    """Return the ID of a sweep's case, or else its file: the other tests of a file often share costly fixtures."""
    is_sweep = any("one_in" in mark.kwargs or mark.args == (TIERS[-1],) for mark in item.iter_markers("tier"))
    return item.nodeid if is_sweep else item.nodeid.partition("::")[0]


# Before `-k` takes cases away, so that it does not change a sample. Neither does the shard.
@pytest.hookimpl(tryfirst=True)
def pytest_collection_modifyitems(config: pytest.Config, items: list[pytest.Item]) -> None:
    tiers = tiers_by_id(items, config.option.seed)
    wanted = config.option.tier or TIERS
    shard = shard_of(config)
    selected = {item for item in items if tiers[item.nodeid] in wanted and shard.contains(shard_key(item))}
    config.hook.pytest_deselected(items=[item for item in items if item not in selected])
    items[:] = [item for item in items if item in selected]


def pytest_sessionfinish(session: pytest.Session) -> None:
    # With few files, one of many shards can be empty.
    if session.exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED and shard_of(session.config).total > 1:
        session.exitstatus = pytest.ExitCode.OK


def pytest_terminal_summary(terminalreporter: pytest.TerminalReporter, exitstatus: int, config: pytest.Config) -> None:
    if exitstatus == pytest.ExitCode.TESTS_FAILED:
        terminalreporter.write_line(f"To repeat the failed cases: pytest --last-failed --seed {config.option.seed}")
