"""Finds the limits of components that take over load after a zone loss, such as the store behind a lost cache."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import cache, partial

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.losses import domains_in_use
from archlint.analysis.cascades.cascade import Cascade, Loss, cascade, uses_in
from archlint.analysis.cascades.contention import Contention
from archlint.analysis.cascades.limits import Use
from archlint.plugin import show
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, finite
from archlint.queries.bottlenecks.of_checks import RESOURCES
from archlint.queries.bottlenecks.probes import multiple_of
from archlint.queries.bottlenecks.sweep import Sweep
from archlint.system.elements import Component


class MovedLoad(Struct, frozen=True):
    """The requests per second that losing `zone` adds to a component. `uses_at` takes a multiple of the load."""

    component: Component
    zone: str
    added: float
    uses_at: Callable[[float], Mapping[Component, Use]]

    @property
    def use_today(self) -> Use | None:
        """Return the load and capacity after the loss, or None if no capacity is declared."""
        return self.uses_at(1.0).get(self.component)

    def usage(self, multiple: float) -> float:
        use = self.uses_at(multiple).get(self.component)
        return 0.0 if use is None else use.total_share

    @property
    def description(self) -> str:
        return f"Losing {self.zone} sends another {show(self.added, '/s')} to '{self.component.label}'"


def moved_loads(sweep: Sweep) -> Iterator[MovedLoad]:
    """Yield the load that each zone's loss adds to each component, before any overload spreads."""
    model = sweep.today.outages

    def uses(state: Cascade, analyses: Analyses) -> Mapping[Component, Use]:
        return uses_in(replace(model, capacity=analyses.capacity), state)

    for zone in (domain for domain in domains_in_use(model.losses) if domain.kind == "zone"):
        state = cascade(model, Loss(domains=frozenset({zone})), follow=False)
        uses_after_loss = partial(uses, state)
        uses_at_multiple = cache(partial(sweep.read, getter=uses_after_loss))
        added_rates = Contention(model, state.loss, state.answers, state.refused).added
        for component, added in added_rates.items():
            if added > 0 and not state.answers.is_down(component):
                yield MovedLoad(component, zone.quoted_label, added, uses_at_multiple)


def limit_of_moved_load(moved: MovedLoad, sweep: Sweep, builder: LimitBuilder) -> CapacityLimit | None:
    """Return the component's limit with the added load, or None if the sweep finds none."""
    today = moved.use_today
    if today is None:
        return None
    start = multiple_of(moved.usage, sweep.end)
    if start is None:
        return None
    # `taken` means that other load shares the capacity, so no single field or rate describes the limit.
    field = "capacity" if today.taken and today.limit is None else today.field
    code = "LIM009" if field == "rate_limit" else "LAW130"
    limit = builder.build(moved.component, field, RESOURCES[code], start, code)
    return replace(
        limit,
        used=finite(today.total_share),
        limit="" if today.taken else show(today.capacity, "/s"),
        note=f"{moved.description}, which its {limit.resource} row includes",
    )
