"""Advice on partition keys, and milder findings where a pattern splits a key over an unknown number of partitions."""

from __future__ import annotations

from archlint.analysis.formulas.thresholds import round_down, round_up
from archlint.analysis.load.hot_keys import is_split_somehow
from archlint.plugin import ERROR, INFO, WARNING, Component, Finding, show, stated
from archlint.records import replace

ASK = "State over how many keys the pattern spreads the hottest one (`partition_key.split`). If that is too few:"
_MAX_SHARE_OF_NEW_KEY = 0.05
"""A new key is worth its migration only if it spreads well, whatever the limit would allow."""
_NO_SPLIT = "no split; a pattern splits the key, but nothing states over how many partitions"


def unless_split(finding: Finding, component: Component) -> Finding:
    """Return the finding, one grade milder if a pattern splits the component's keys to an unknown degree."""
    if not is_split_somehow(component):
        return finding
    return replace(asking_for_split(finding), severity=WARNING if finding.severity is ERROR else INFO)


def asking_for_split(finding: Finding) -> Finding:
    """Return the finding with the assumption that the key is not split, and a remedy that asks for the split."""
    return replace(
        finding,
        also_assumes=(*finding.also_assumes, _NO_SPLIT),
        clears=(),
        remedy=f"{ASK} {finding.remedy[0].lower()}{finding.remedy[1:]}",
    )


def _finer_key(component: Component) -> str:
    """Return the words for a better key than today's, such as "a finer key than tenant"."""
    name = stated(component.spec, "partition_key.name") or stated(component.spec, "partition_key")
    return f"a finer key than {name}" if isinstance(name, str) else "a finer key"


def replace_key(figure: str) -> str:
    """Return the instruction to state a new key with this figure. The figures of the old key are not true of it."""
    return f"Write `partition_key: {{name: NEW_KEY, {figure}}}` in place of the old key"


def advise_more_values(component: Component, values: float) -> str:
    """Return the advice to use a key with at least this many values, without its period."""
    enough = round_up(values)
    return (
        f"Use {_finer_key(component)}, with {show(enough.value, 'values')} or more, such as an ID. "
        f"{replace_key(f'cardinality: {enough.text}')}"
    )


def share_of_new_key(max_share: float) -> str:
    """Return the round share of the load that the hottest value of a new key should stay below."""
    return round_down(min(max_share, _MAX_SHARE_OF_NEW_KEY), "fraction").text


def advise_cooler_key(component: Component, max_share: float, *, grows: bool = False) -> str:
    """Return the advice to use a key whose hottest value gets at most `max_share`, without its period."""
    share = share_of_new_key(max_share)
    change = "Start the key with an ID or a hash" if grows else f"Use {_finer_key(component)}"
    return f"{change}, so that no value gets over {share} of the load. {replace_key(f'hottest: {share}')}"
