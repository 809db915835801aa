"""Finds the load on links that have no declared rate: subscriptions, streams, projections, replicas and steps."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from archlint.analysis.load.rates.propagation import Inflow, Sender, Traffic
from archlint.analysis.requests.links import Link, assumed_links_from
from archlint.system.elements import Component, Datastore, System, Transaction, stated


class Forward(NamedTuple):
    """A `target` that gets the requests, messages or writes of a source. That it gets all is an assumption."""

    link: Link
    target: Component

    @property
    def source(self) -> Component:
        return self.link.source

    @property
    def unit(self) -> str:
        """Return the noun for what is forwarded."""
        if self.link.kind == "step":
            return "transaction" if self.paced_transactions else "request"
        return "write" if isinstance(self.source, Datastore) else "message"

    @property
    def paced_transactions(self) -> list[Transaction]:
        """Return the transactions in which the target does a step for the source, if each declares its `rate`."""
        edges = self.source.outgoing if self.link.kind == "step" else ()
        items = dict.fromkeys(edge.item for edge in edges if self.target in edge.targets)
        transactions = [item for item in items if isinstance(item, Transaction)]
        return [] if any(transaction.spec.rate is None for transaction in transactions) else transactions

    def add_to(self, traffic: Traffic, *, on_average: bool) -> None:
        """Add the target's load: its transactions' declared rates, or otherwise a share of the source's load."""
        link = self.link
        transactions = self.paced_transactions
        if not transactions:
            traffic.inflows.append(Inflow(link.source, link.share, link.access, link.part))
        for transaction in transactions:
            # A transaction's `rate` is a peak, so its mean is unknown.
            rate = None if on_average else transaction.spec.rate
            traffic.add_constant(rate, link.access, Sender(transaction))


def find_forwards(systems: Mapping[str, System]) -> Iterator[Forward]:
    """Yield each assumed link whose target doesn't declare its own peak load or writes."""
    for system in systems.values():
        for source in system.components.values():
            for link in assumed_links_from(source):
                yield from (Forward(link, target) for target in link.targets if not _states_load(target))


def _states_load(target: Component) -> bool:
    return any(stated(target.spec, field) is not None for field in ("load.peak", "load.writes"))
