"""Prepares the limits of a technology in one mode, version and tier for comparison with values."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from archlint.analysis.limits.configured_values import ENDED_BY_TIMEOUT, capped_by
from archlint.analysis.limits.figures import MeasureFunction, Subject
from archlint.analysis.limits.growth import FIXED
from archlint.analysis.limits.measures.calls import CALL_MEASURES
from archlint.analysis.limits.measures.table import MEASURE_FUNCTIONS
from archlint.analysis.limits.stated_limits import Bound
from archlint.knowledge.measures import MEASURES, UNITS
lazy from archlint.knowledge.technology import Limit, Setting, Technology
lazy from archlint.system.elements import Component

Level = Literal["hard", "quota", "beyond", "near"]

LEVELS: tuple[Level, ...] = ("hard", "quota", "beyond", "near")
"""The most severe first: a hard limit; a quota or default; an advised or tested limit; near one of the first two."""

_LEVEL_OF_KIND: Mapping[str, Level] = {
    "hard": "hard", "quota": "quota", "default": "quota", "recommended": "beyond", "tested": "beyond",
}  # fmt: skip


class Rule(NamedTuple):
    """A limit that applies, or that may apply: then `missing` has the fields that would decide.

    `plain` is the limit if the manifest sets no other value, which it can if `movable`. `levels` are the levels at
    which the limit can be breached, its own first.
    """

    limit: Limit
    missing: tuple[str, ...]
    plain: Bound
    levels: tuple[Level, ...]
    movable: bool

    @classmethod
    def of(cls, limit: Limit, missing: tuple[str, ...], plan_field: str = "settings.tier") -> Rule:
        """Return the rule for a limit whose condition depends on the `missing` facts; none means that it applies."""
        fields = tuple({"version": "technology", "tier": plan_field}.get(name, name) for name in missing)
        plain = Bound(limit, limit.amount, certain=not missing)
        return cls(limit, fields, plain, _levels_of(limit), limit.movable)


class Alternatives(NamedTuple):
    """Limits with one id whose conditions are undecided. `one_binds`: one of them applies in every setup."""

    rules: tuple[Rule, ...]
    one_binds: bool


class Rules(NamedTuple):
    """The limits on one measure: the `decided` ones apply, and some of the `undecided` ones may."""

    measure: str
    function: MeasureFunction
    decided: tuple[Rule, ...]
    undecided: tuple[Alternatives, ...]
    levels: frozenset[Level]

    @classmethod
    def of(cls, measure: str, rules: Sequence[Rule], ways: Sequence[Setting]) -> Rules:
        """Return the rules of a measure, sorted into decided ones and groups of alternatives.

        `ways` are the setups (mode, version, tier) in which the technology may run.
        """
        by_id: dict[str, list[Rule]] = {}
        for rule in rules:
            if rule.missing:
                by_id.setdefault(rule.limit.id, []).append(rule)
        _, function = MEASURE_FUNCTIONS[measure]
        decided = tuple(rule for rule in rules if not rule.missing)
        undecided = tuple(
            Alternatives(tuple(group), _one_applies_in_every_setup(group, ways)) for group in by_id.values()
        )
        levels = frozenset(level for rule in rules for level in rule.levels)
        return cls(measure, function, decided, undecided, levels)


class Cap(NamedTuple):
    """A hard limit on configured values, and the limits whose keys set those values."""

    rule: Rule
    capped: tuple[Limit, ...]


class TechnologyLimits:
    """The limits, by measure, for all components that run one technology in the same setup.

    `switches` are the keys that have switched an `if_set` limit on.
    """

    __slots__ = ("_by_kind", "_rules", "caps", "defaults", "fields", "of_parts", "technology")

    def __init__(self, technology: Technology, setting: Setting, switches: frozenset[str] = frozenset()) -> None:
        """Index the limits that may apply in the mode, version and tier of `setting`."""
        self.technology = technology
        self.fields = {key.key: key.field for key in technology.settings if key.field}
        self.fields |= {default.key: default.field for default in technology.defaults if default.field}
        self.defaults = {default.field: default.value for default in technology.defaults_in(setting) if default.field}
        self._by_kind: dict[tuple[type[Component], bool, bool], tuple[Rules, ...]] = {}

        # A decided limit certainly applies. An undecided one comes with the missing facts that would decide.
        applicable = technology.applicable(setting)
        self.of_parts = tuple(limit for limit in applicable.decided if _is_uncompared_rate(limit))
        rules_by_measure: dict[str, list[Rule]] = {}
        candidates = (*((limit, ()) for limit in applicable.decided), *applicable.undecided)
        for limit, missing in candidates:
            if limit.measure is not None and limit.kind in _LEVEL_OF_KIND:
                rules_by_measure.setdefault(limit.measure, []).append(Rule.of(limit, missing, technology.plans.field))
        possible_setups = technology.ways(setting) if applicable.undecided else ()
        self._rules = tuple(
            Rules.of(measure, measure_rules, possible_setups) for measure, measure_rules in rules_by_measure.items()
        )
        self.caps = sorted(_caps(candidates, possible_setups, switches), key=lambda cap: cap.rule.limit.amount)

    def rules_for(self, subject: Subject) -> tuple[Rules, ...]:
        """Return the rules for the measures that the subject has."""
        kind = type(subject.component), bool(subject.protocol), subject.platform is not None
        if kind not in self._by_kind:
            self._by_kind[kind] = tuple(rules for rules in self._rules if has_measure(subject, rules.measure))
        return self._by_kind[kind]


def _caps(
    candidates: Sequence[tuple[Limit, tuple[str, ...]]], setups: Sequence[Setting], switches: frozenset[str]
) -> Iterator[Cap]:
    """Yield the hard limits that cap a configured value. If the plan or mode is unknown, the highest one counts."""
    by_id: dict[str, list[Rule]] = {}
    for limit, missing in candidates:
        is_maximum = limit.kind == "hard" and limit.direction == "max"
        is_comparable = (limit.measure or limit.key) and not limit.not_compared
        key_only_enables_it = limit.key in switches
        if is_maximum and is_comparable and not key_only_enables_it:
            by_id.setdefault(limit.id, []).append(Rule.of(limit, missing))
    with_keys = [limit for limit, _ in candidates if limit.key]
    for rules in by_id.values():
        highest = max(rules, key=lambda rule: rule.limit.amount)
        capped = capped_by(highest.limit, with_keys)
        caps_setting_or_timeout = capped or highest.limit.measure in ENDED_BY_TIMEOUT
        if caps_setting_or_timeout and _one_applies_in_every_setup(rules, setups):
            yield Cap(highest, capped)


def _is_uncompared_rate(limit: Limit) -> bool:
    return limit.not_compared is not None and UNITS[limit.unit].dimension == "per_second"


def _one_applies_in_every_setup(group: Sequence[Rule], setups: Sequence[Setting]) -> bool:
    return all(any(rule.limit.condition.holds(setup) for rule in group) for setup in setups)


def has_measure(subject: Subject, measure: str) -> bool:
    """Return whether this measure is defined for the subject's kind of component, its protocol or its platform."""
    if subject.platform is not None and MEASURES[measure].subject not in ("service", "call"):
        return False  # other measures apply to the platform itself
    if subject.protocol and measure not in CALL_MEASURES:
        return False
    component_kinds, _ = MEASURE_FUNCTIONS[measure]
    return isinstance(subject.component, component_kinds)


def _levels_of(limit: Limit) -> tuple[Level, ...]:
    """Return the levels at which a limit can be breached: its own, and "near" for one that growth can reach."""
    level = _LEVEL_OF_KIND[limit.kind]
    grows = limit.direction == "max" and limit.measure not in FIXED
    return (level, "near") if level in ("hard", "quota") and grows else (level,)
