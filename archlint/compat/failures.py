"""Released members of `Losses` and `SingleFailures`, with the meaning that they had."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.analysis.requests.graph import reach
from archlint.analysis.requests.paths import entries_of_draft, with_callers

if TYPE_CHECKING:
    from archlint.analysis.availability.cuts import SingleFailures
    from archlint.analysis.availability.losses import Losses
    from archlint.system.elements import Component, Flow

FREE_SPANS = 12


def ages_before(self: Losses, component: Component | None) -> Sequence[float]:
    """Return the sorted `max_age` of the cached answers on all paths to a component, or with None of all."""
    upstream = self.components if component is None else with_callers([component])
    return sorted(
        {self.bridges[edge].max_age for caller in upstream for edge in caller.incoming if edge in self.bridges}
    )


def carries(self: SingleFailures, component: Component) -> bool:
    """Return whether a flow with an objective uses a component. A system without one counts from its entries.

    Unlike this, `is_used` also counts components that are checked separately, such as a store that no call reaches.
    """
    flows = self.promises.flows
    entries: list[tuple[Component, Flow | None]] = [(flow.entry, flow) for flow in flows if flow.entry is not None]
    with_objective = {flow.system for flow in flows}
    for system in self.systems.values():
        if system not in with_objective:
            entries += ((entry, None) for entry in entries_of_draft(system))
    return component in reach(entries, self.losses.graph)
