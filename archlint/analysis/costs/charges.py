"""Records for the cost of one component: known charges, charges that depend on usage, and unpriced parts."""

from __future__ import annotations

from math import fsum

from msgspec import Struct

from archlint.system.elements import Component


class Charge(Struct, frozen=True):
    """A cost in USD a month. It ranges from `least` to `most` if the number of instances varies.

    `source` names the price list, or is empty. `assumes` lists the assumptions behind the amount.
    `pays` is the kind of usage that is billed, as the price list names it; it is empty for other charges.
    """

    what: str
    least: float
    most: float
    source: str = ""
    assumes: tuple[str, ...] = ()
    pays: str = ""


class Dependent(Struct, frozen=True):
    """A charge for usage that the manifest doesn't set: `usd` for one `unit`, and the `fields` to set."""

    what: str
    usd: float
    unit: str
    fields: tuple[str, ...]


class Unpriced(Struct, frozen=True):
    """A component, or a part of it, without a price: `field` is what to set.

    With `is_part`, `why` names an extra, and the component itself may have a price.
    """

    why: str
    field: str
    is_part: bool = False


def shown_count(least: float, most: float) -> str:
    """Return a range of counts as text: "2 to 5", or "2" if both ends are equal."""
    return " to ".join(dict.fromkeys(f"{round(count, 2):,.12g}" for count in (least, most)))


class ComponentCost(Struct, frozen=True):
    """The monthly cost of one component. `within` is the component whose cost includes the machines."""

    component: Component
    charges: tuple[Charge, ...] = ()
    dependent: tuple[Dependent, ...] = ()
    unpriced: tuple[Unpriced, ...] = ()
    within: Component | None = None
    provider: str | None = None
    region: str | None = None

    @property
    def least(self) -> float:
        """Return the lowest total of the known charges, in USD a month."""
        return fsum(charge.least for charge in self.charges)

    @property
    def most(self) -> float:
        """Return the highest total of the known charges, in USD a month."""
        return fsum(charge.most for charge in self.charges)
