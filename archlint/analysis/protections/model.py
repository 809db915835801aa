"""A protection, the ways in which it can fall short, and one case of that."""

from __future__ import annotations

from enum import Enum

from msgspec import Struct


class Condition(Enum):
    """What every protection must do in order to count. The page of a check lists the gaps in this order."""

    CAUSE = "acts on this cause"
    TARGET = "reaches this target"
    ORDER = "comes first, and is waited for"
    INDEPENDENCE = "does not need what is lost"
    DURATION = "lasts as long as the cause"
    SHARE = "covers all requests and instances"
    TRUTH = "can be true"


class Shortfall(Struct, frozen=True):
    """A declared protection that does not suffice. `reason` is a whole clause for the message of the finding.

    `assumes` is what the verdict reads into a name, for the line "Assumes".
    """

    gap: Gap
    reason: str
    assumes: tuple[str, ...] = ()

    def with_reason_of(self, other: Shortfall | None) -> Shortfall:
        """Return this shortfall, with why another protection doesn't make up for it."""
        return self if other is None else Shortfall(self.gap, f"{self.reason}, and {other.reason}", self.assumes)


class Gap(Struct, frozen=True):
    """One way in which a protection can break a condition.

    `when` is for the page of the check. `reason` is for the finding, with the names and values in braces. So is
    `assumes`, which a gap has if only the name of a key or an ID shows it.
    """

    name: str
    condition: Condition
    when: str
    reason: str
    assumes: str = ""

    def shortfall(self, **facts: str) -> Shortfall:
        """Return a case of this gap, with the `facts` in its reason."""
        assumes = (self.assumes.format(**facts),) if self.assumes else ()
        return Shortfall(self, self.reason.format(**facts), assumes)


def assumed_by(*shortfalls: Shortfall | None) -> tuple[str, ...]:
    """Return the distinct assumptions that these shortfalls infer from names."""
    return tuple(dict.fromkeys(text for shortfall in shortfalls if shortfall for text in shortfall.assumes))


class Protection(Struct, frozen=True):
    """A kind of declared fact that removes or lowers a finding of the `checks`.

    `stated` says how a manifest declares it, and `covers` what it does then. `facts` are single fields that can take a
    finding away, as `calls.required=false`, or as `consumes.per_instance` with any value. Adding another field must
    hide no finding of the three risks.
    """

    name: str
    stated: str
    covers: str
    checks: tuple[str, ...]
    gaps: tuple[Gap, ...] = ()
    facts: tuple[str, ...] = ()
