"""Selects the checks to run from layers of selectors.

The longest matching selector wins (docs/reference/configuration.md).
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.engine.findings.manifest_errors import MANIFEST_ERROR_NAMES
from archlint.files.errors import UsageError
from archlint.plugin import Check
lazy from archlint.engine.registry.registry import MANIFEST_ERRORS, Registry

ALL = "ALL"
CORE = "CORE"
"""Selects the checks that declare `core`. A code prefix has at most three letters, so it can't be mistaken for one."""
_PREFIX = r"[A-Z]{1,3}[0-9]{0,2}\Z"
_EXACT_WEIGHT = 100
"""The weight of a full code or a slug: more than the length of any prefix."""
_CORE_WEIGHT = 3
"""That of a category such as `LIM`, so `ignore` wins whichever of the two it names."""


class Layer(Struct, frozen=True):
    """The selectors of one source. If `select` is not None, it replaces what lower layers selected."""

    select: tuple[str, ...] | None = None
    extend_select: tuple[str, ...] = ()
    ignore: tuple[str, ...] = ()

    @property
    def selectors(self) -> tuple[str, ...]:
        return (*(self.select or ()), *self.extend_select, *self.ignore)


def split_selectors(values: Iterable[str]) -> tuple[str, ...]:
    """Return the single selectors in the values of an option. Each value may be a list with commas."""
    return tuple(part for value in values for part in (piece.strip() for piece in value.split(",")) if part)


def validate_selectors(selectors: Iterable[str], registry: Registry) -> None:
    """Raise UsageError, with a suggestion, for the first selector that matches no check."""
    for selector in selectors:
        if problem := selector_problem(selector, registry):
            raise UsageError(problem)


def selected(registry: Registry, layers: Iterable[Layer]) -> tuple[Check, ...]:
    """Return the checks that the layers select. The layers are given lowest first.

    Raises UsageError for a selector that matches no check, with a suggestion.
    """
    layers = tuple(layers)
    selectors = [selector for layer in layers for selector in layer.selectors]
    validate_selectors(selectors, registry)
    keeps_defaults = all(layer.select is None for layer in layers)
    if keeps_defaults and not selectors:
        return tuple(check for check in registry.checks if check.default)
    # Selectors name few of the checks, and only these need the weights.
    beginnings = tuple("" if selector in (ALL, CORE) else selector.partition("/")[0] for selector in selectors)

    def runs(check: Check) -> bool:
        if check.code.startswith(beginnings) or check.name in beginnings:
            return any(is_selected(check, layers, rule) for rule in check.rules or ("",))
        return keeps_defaults and check.default

    return tuple(filter(runs, registry.checks))


def rules_left_out(checks: Iterable[Check], layers: Sequence[Layer]) -> frozenset[tuple[str, str]]:
    """Return the code and the rule name of each rule of these checks that the layers do not select."""
    rules = ((check, rule) for check in checks for rule in check.rules)
    return frozenset((check.code, rule) for check, rule in rules if not is_selected(check, layers, rule))


def omitted_checks(registry: Registry, layers: Sequence[Layer]) -> tuple[Check, ...]:
    """Return the checks that don't run only because a `select` leaves them out, and not because they are ignored."""
    if all(layer.select is None for layer in layers):
        return ()
    only_ignores = [Layer(ignore=layer.ignore) for layer in layers]
    not_ignored = (check for check in registry.checks if is_selected(check, only_ignores))
    return tuple(check for check in not_ignored if not is_selected(check, layers))


def is_selected(check: Check, layers: Iterable[Layer], rule: str = "") -> bool:
    """Return whether the check, or this rule of it, runs. The highest layer that decides wins over the default."""
    verdict = check.default
    for layer in layers:
        select_weight = best_selector_weight(check, (*(layer.select or ()), *layer.extend_select), rule)
        ignore_weight = best_selector_weight(check, layer.ignore, rule)
        if select_weight is None and ignore_weight is None:
            if layer.select is not None:
                verdict = False
        elif ignore_weight is None:
            verdict = True
        else:
            verdict = select_weight is not None and select_weight > ignore_weight
    return verdict


def best_selector_weight(check: Check, selectors: Iterable[str], rule: str = "") -> int | None:
    """Return the weight of the most specific selector that matches the check or rule, or None if none matches."""
    best: int | None = None
    for selector in selectors:
        weight = selector_weight(check, selector, rule)
        if weight is not None and (best is None or weight > best):
            best = weight
    return best


def selector_weight(check: Check, selector: str, rule: str = "") -> int | None:
    """Return how specific a matching selector is, or None if it does not match the check or the rule.

    `ALL` weighs 0, a prefix its length, a full code or slug more, and a rule the most.
    """
    if selector == ALL:
        return 0
    if selector == CORE:
        return _CORE_WEIGHT if check.is_core(rule) else None
    if selector in (check.code, check.name):
        return _EXACT_WEIGHT
    if rule and selector in (f"{check.code}/{rule}", f"{check.name}/{rule}"):
        return _EXACT_WEIGHT + 1
    if check.code.startswith(selector) and re.match(_PREFIX, selector):
        return len(selector)
    return None


def core_selectors(check: Check) -> list[str]:
    """Return the parts of a check that `CORE` includes: its code, some of its rules, or nothing."""
    if check.is_core():
        return [check.code]
    return [f"{check.code}/{rule}" for rule in check.rules if check.is_core(rule)]


def selector_problem(selector: str, registry: Registry) -> str | None:
    """Return an error message with a suggestion if the selector matches no check. Otherwise return None."""
    if selector in (ALL, CORE) or registry.find(selector) or registry.find_rule(selector):
        return None
    codes = (*(check.code for check in registry.checks), *MANIFEST_ERRORS)
    if re.match(_PREFIX, selector) and any(code.startswith(selector) for code in codes):
        return None
    if selector in MANIFEST_ERROR_NAMES:
        return None  # known, and always on whatever is selected or ignored
    if registry.faults:
        failures = (
            f"plugin {fault.name} from {fault.distribution} failed: {fault.message}" for fault in registry.faults
        )
        return f"no check matches the selector `{selector}`; {'; '.join(failures)}"
    suggestion = selector.upper() if selector.upper() in (ALL, CORE) else registry.suggest(selector)
    hint = f"; did you mean `{suggestion}`?" if suggestion else ""
    return f"no check matches the selector `{selector}`{hint}"
