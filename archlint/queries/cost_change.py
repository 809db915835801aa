"""What a system costs before and after a change, and which parts the two sums leave out."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.analysis.costs.system_costs import SystemCost
from archlint.queries.cost import OTHERS

TRANSFER = "transfer"


class PriceGap(Struct, frozen=True):
    """What a sum leaves out. `name` is that of a component, a module or a file."""

    name: str
    reason: str


class Bill(Struct, frozen=True):
    """A monthly cost range in USD, excluding `gaps`. `parts` has every component's cost at full scale."""

    least: float
    most: float
    parts: Mapping[str, float]
    gaps: tuple[PriceGap, ...]


class CostChange(Struct, frozen=True):
    """`system` names a system or a further production; it is empty where the run has only one system.

    `before` is None where the change adds the manifest.
    """

    system: str
    before: Bill | None
    after: Bill

    @property
    def new_gaps(self) -> list[PriceGap]:
        """Return the missing prices that the change adds."""
        return _added_gaps(self.before, self.after) if self.before else []

    @property
    def closed_gaps(self) -> list[PriceGap]:
        """Return the prices that were missing before the change, and are not missing now."""
        return _added_gaps(self.after, self.before) if self.before else []

    @property
    def is_false_saving(self) -> bool:
        """Return whether the sum falls while more prices are missing than before."""
        if self.before is None or not self.new_gaps:
            return False
        return self.after.least < self.before.least or self.after.most < self.before.most


def bill_of(cost: SystemCost, unread_parts: Iterable[str]) -> Bill:
    """Return a system's monthly cost by part, with the missing prices and unread parts as gaps."""
    parts = {priced.component.name: priced.most for priced in cost.components}
    parts[OTHERS] = sum(charge.most for charge in cost.others)
    parts[TRANSFER] = sum(moved.cost for moved in cost.moved)
    unread = (PriceGap(name, "not read") for name in unread_parts)
    return Bill(cost.least, cost.most, parts, (*_price_gaps(cost), *unread))


def _price_gaps(cost: SystemCost) -> Iterator[PriceGap]:
    """Yield each cost that the sum leaves out, because a price, a usage or a field is missing."""
    for priced in cost.components:
        name = priced.component.name
        yield from (PriceGap(name, part.why) for part in priced.unpriced)
        yield from (PriceGap(name, f"{part.what}: usage not set") for part in priced.dependent)
    yield from (PriceGap(OTHERS, part.why) for part in cost.unpriced)
    for moved in cost.moved:
        yield from (PriceGap(TRANSFER, f"`{field}` not set") for field in moved.missing)


def _added_gaps(old: Bill, new: Bill) -> list[PriceGap]:
    """Return the gaps that only `new` has. A renamed component keeps its gap, and adds none."""
    old_gaps = set(old.gaps)
    new_gaps = set(new.gaps)
    # A new component whose gap has the same reason as a removed component's is treated as a rename.
    removed = Counter(gap.reason for gap in old.gaps if gap not in new_gaps and gap.name not in new.parts)
    added = []
    for gap in new.gaps:
        if gap in old_gaps:
            continue
        if gap.name not in old.parts and removed[gap.reason]:
            removed[gap.reason] -= 1
        else:
            added.append(gap)
    return added
