"""Which capability a technology gives, and which of its settings decides."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from typing import Literal, NamedTuple, get_args

from archlint.knowledge.blocks.names import Capability
from archlint.knowledge.conditions import Condition
from archlint.knowledge.source import Source

Use = Literal["reads", "replica-reads", "writes", "failovers", "messages", "publishes", "dead-letters"]
"""`messages` are what consumers get, `publishes` the way into the broker."""
Trait = Literal[
    "copies", "shards", "regions", "leaders", "arbiters", "lag", "batches", "weak-producers", "transactions",
    "two-phase",
]  # fmt: skip
"""What a manifest's fields show about a component.

The first four mean several of that thing. The others mean: so many voters without data that a majority needs each copy,
a declared lag, how others publish, and that all its writers commit in two phases.
"""

USES: tuple[Use, ...] = get_args(Use)
TRAITS: tuple[Trait, ...] = get_args(Trait)
UNKNOWN = "unknown"
"""The `default` of a key that only the application knows."""
ANY = "*"


class Guarantee(NamedTuple):
    """Whether a technology provides a capability (`gives`) for one use (`to`), under a `condition`.

    Without a `key`, `given` says whether it is provided. With a `key`, it is provided if the setting, or else
    `default`, matches `kept_by` (`*` is any enabled value, `>=2` a minimum). `given` then means that a match is
    sufficient; without a match, the later guarantees decide.

    The entry applies only if every `key=value` in `when` is set and the component has one of the traits in `where`.
    `otherwise` is what users see without the capability, or the reason if it is always provided. `alone` means that a
    single consumer always gets it. An `exception` can remove the capability but never provides it.
    """

    gives: Capability
    to: Use
    otherwise: str
    source: Source
    key: str | None = None
    default: str | None = None
    kept_by: tuple[str, ...] = ()
    given: bool = False
    alone: bool = False
    condition: Condition = Condition()
    when: tuple[str, ...] = ()
    where: tuple[str, ...] = ()
    exception: bool = False
    remedy: str | None = None

    def is_kept_by(self, value: object) -> bool:
        """Return whether this value of the guarantee's key gives the capability."""
        return any(matches(value, pattern) for pattern in self.kept_by)

    @property
    def needed_settings(self) -> list[tuple[str, str]]:
        """Return the settings of `when` as pairs of key and value."""
        return [(key, value) for key, _, value in (pair.partition("=") for pair in self.when)]


class Reason(NamedTuple):
    """A guarantee that decides: `value` is configured, or None where the default holds."""

    guarantee: Guarantee
    value: object | None = None


class Ruling(NamedTuple):
    """The guarantees that give a capability, those that take it away, and the keys that leave it undecided."""

    kept: tuple[Reason, ...] = ()
    lost: tuple[Reason, ...] = ()
    undecided: tuple[str, ...] = ()

    @property
    def holds(self) -> bool:
        """Return whether a guarantee gives the capability, and none takes it away or is undecided."""
        if self.lost or self.undecided:
            return False
        # An entry marked `exception` can only take the capability away, so keeping it isn't enough.
        return any(not reason.guarantee.exception for reason in self.kept)


def rule_on(guarantees: Iterable[Guarantee], configured: Callable[[str], Sequence[object]]) -> Ruling:
    """Return which guarantees give or take away a capability, with these configured values.

    Guarantees are checked in order, until one is sufficient. If clients set different values, the worst counts. A value
    of None stands for a client that doesn't set the key.
    """
    kept: list[Reason] = []
    lost: list[Reason] = []
    undecided: list[str] = []
    for guarantee in guarantees:
        if guarantee.when and not _meets_preconditions(guarantee, configured):
            continue
        is_sufficient = guarantee.given  # if it holds, it settles the matter; if not, later guarantees decide

        values = (guarantee.key and configured(guarantee.key)) or [None]
        failing = [value for value in values if not guarantee.is_kept_by(guarantee.default if value is None else value)]
        failing.sort(key=lambda value: value is None)  # explicit values before the default
        uses_unknown_default = guarantee.default == UNKNOWN and None in values
        fails_explicitly = bool(failing) and failing[0] is not None
        # A guarantee without a setting has a fixed outcome.
        holds = guarantee.given if guarantee.key is None else not failing

        if guarantee.key is not None and uses_unknown_default and not fails_explicitly:
            undecided.append(guarantee.key)
        elif holds:
            kept.append(Reason(guarantee, values[0]))
            if is_sufficient:
                break
        elif not is_sufficient:
            lost.append(Reason(guarantee, next(iter(failing), None)))
    return Ruling(tuple(kept), tuple(lost), tuple(undecided))


def _meets_preconditions(guarantee: Guarantee, configured: Callable[[str], Sequence[object]]) -> bool:
    """Return whether the clients set each `key=value` that a guarantee depends on."""
    # A guarantee that is sufficient on its own needs them on every client. Any other applies if one client has them.
    is_sufficient = guarantee.given
    quantifier = all if is_sufficient else any
    for key, pattern in guarantee.needed_settings:
        values = configured(key) or [None]
        if not quantifier(value is not None and matches(value, pattern) for value in values):
            return False
    return True


def matches(value: object, pattern: str) -> bool:
    """Return whether a setting's value fits a pattern: `*` for any enabled value, `>=N`, or an equal value."""
    if pattern == ANY:
        return _comparable(value) not in ("", "none", "false")
    if pattern.startswith(">="):
        return str(value).isdecimal() and int(str(value)) >= int(pattern[2:])
    return _comparable(value) == _comparable(pattern)


_YES = frozenset({"yes", "on", "true", "enabled", "1"})
_NO = frozenset({"no", "off", "false", "disabled", "0"})


def _comparable(value: object) -> str:
    """Return a value in the form that is compared: `on`, `true` and `1` are equal.

    So are `READ COMMITTED` and `read-committed`.
    """
    text = str(value).strip("'\" ").lower()
    if not text.removeprefix("-").isdecimal():
        text = text.replace("-", "").replace("_", "").replace(" ", "")
    if text in _YES:
        return "true"
    return "false" if text in _NO else text
