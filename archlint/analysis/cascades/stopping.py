"""Finds the losses that stop each entry's requests, alone and in pairs, with their share by the widest path.

All entries of a run share the work. Only what leads to a call with `in` is solved separately for the flows that it
names.
"""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence
from functools import cache, cached_property
from itertools import filterfalse
from typing import NamedTuple

from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import Node
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.closures.bits import Bits, chosen
from archlint.analysis.formulas.closures.cut_sets import CutSets
from archlint.analysis.formulas.closures.widest import Closures
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.replication.leaders import StoreLeader
from archlint.analysis.requests.paths import Entry, passed_by
from archlint.system.elements import Component, Flow
lazy from archlint.analysis.cascades.cascade import OutageModel

type Element = Component | Domain

type Pair = tuple[Element, ...]

MOST_FOR_PAIRS = 250
"""All pairs are tried for a flow that has at most this many parts with alternatives."""


class SharedFate:
    """Merges elements that are always lost together: a topic and its broker, a domain and its only component.

    A zone with a declared availability keeps its name, because the manifest tells its failures apart.
    """

    def __init__(self, figures: OutageModel) -> None:
        """Find the domains that hold just one component, so that their loss can be reported as that component's.

        Regions, and domains that declare their availability, keep their own name.
        """
        by_domain: dict[Domain, list[Component]] = {}
        for component in figures.losses.components:
            if component.host is component:
                for domain in figures.losses.shares(component):
                    by_domain.setdefault(domain, []).append(component)
        self._sole_component_by_domain = {
            domain: components[0]
            for domain, components in by_domain.items()
            if len(components) == 1
            and domain.kind != "region"
            and figures.losses.topologies.availability(domain) is None
        }
        self._losses = figures.losses

    def of(self, element: Element) -> Element:
        """Return the element that represents this one: a topic's broker, a domain's only component, or itself."""
        if isinstance(element, Component):
            return element.host
        sole_component = self._sole_component_by_domain.get(element)
        if sole_component is not None and self._losses.shares(sole_component)[element].whole:
            return sole_component
        return element


class _NodeForFlow(NamedTuple):
    """A node as the requests of one flow use it."""

    flow: Flow
    node: Node


class _Substitute(NamedTuple):
    """A component that requests reach only after a loss: a failover target, or the store behind a cache."""

    component: Component


class Stopping:
    """The losses that stop each entry at one moment of an outage: the moment of the losses in `figures`."""

    def __init__(self, figures: OutageModel, fates: SharedFate) -> None:
        self.figures = figures
        self._losses = figures.losses
        self._fates = fates
        self._bits = Bits[Element | _Substitute]()
        self._substitute_bits = 0
        self._element_by_bit: list[Element] = []
        self._reach = Closures[Component](self._losses.graph.asked_by_all, self._component_bits)
        self._cut_sets = CutSets[Node | _NodeForFlow](self._groups, self._loss_bit)
        self._levels: dict[Entry, list[tuple[float, int]]] = {}
        self._cached_pairs = cache(self._pairs_from_bits)
        self._owners_of_fatal_pairs: dict[tuple[tuple[Domain, Domain], ...], int] = {}

    def singles(self, entry: Entry) -> dict[Element, float]:
        """Return the elements whose loss alone stops requests of the entry, with that share, the largest first."""
        levels = self._levels_of(entry)
        single_loss_bits = self._single_loss_bits(entry)
        shares = dict[Element, float]()
        for share, needed_bits in levels:
            elements = chosen(self._element_by_bit, needed_bits & single_loss_bits)
            # The largest share comes first, so an element keeps the first one that it gets.
            new_elements = filterfalse(shares.__contains__, elements) if shares else elements
            shares.update(dict.fromkeys(new_elements, share))
        return shares

    def pairs(self, entry: Entry, singles: Container[Element]) -> Mapping[Pair, float] | None:
        """Return the pairs of losses that only together stop requests of the entry, each with that share.

        Return None if there are too many pairs to try. Entries with equal pairs get the same mapping.
        """
        levels = self._levels_of(entry)
        node = self._entry_node(entry)
        single_bits = self._single_loss_bits(entry)
        # Only an element that has an alternative can be half of a pair.
        redundant_bits = self._cut_sets.spare(node) & ~single_bits
        elements = self._element_by_bit
        candidates = [
            (share, position)
            for share, bits in levels
            for position in chosen(range(len(elements)), bits & redundant_bits)
            if elements[position] not in singles
        ]
        if len(candidates) > MOST_FOR_PAIRS:
            return None
        partners = self._fatal_partners(node, candidates)

        # Two domains can also stop a required component together, by leaving it too few replicas.
        domain_pairs = []
        for share, bits in levels:
            for first, second in self._fatal_domain_pairs(bits & single_bits):
                if first not in singles and second not in singles:
                    domain_pairs.append((share, (first, second)))
        return self._cached_pairs(tuple(partners), tuple(domain_pairs))

    def _fatal_partners(
        self, node: Node | _NodeForFlow, candidates: Sequence[tuple[float, int]]
    ) -> list[tuple[float, int, int]]:
        """Extend each candidate (share, bit position) with the bit mask of earlier ones that stop the node with it.

        Candidates without a partner are dropped. Larger shares come first, so a pair gets the smaller of its two.
        """
        earlier_bits = 0
        with_partners = []
        for share, position in candidates:
            bit = 1 << position
            partners = self._cut_sets.beside(node, bit) & earlier_bits if earlier_bits else 0
            if partners:
                with_partners.append((share, position, partners))
            earlier_bits |= bit
        return with_partners

    def _pairs_from_bits(
        self, parts: Sequence[tuple[float, int, int]], domains: Sequence[tuple[float, Pair]]
    ) -> Mapping[Pair, float]:
        """Return the pairs of elements with their shares, from bit masks and from pairs of domains.

        Each of the `parts` has a share, the position of one loss, and the bits of the losses that form a pair with it.
        """
        shares: dict[Pair, float] = {}
        for share, position, bits in parts:
            first = self._element_by_bit[position]
            for second in chosen(self._element_by_bit, bits):
                if second != first:
                    shares.setdefault((first, second) if first.label < second.label else (second, first), share)
        for share, pair in domains:
            shares.setdefault(pair, share)
        return shares

    def _fatal_domain_pairs(self, components: int) -> Iterator[tuple[Domain, Domain]]:
        """Yield the pairs of domains that together leave too few copies of one of the components (a bit mask)."""
        return (pair for pairs, owners in self._owners_of_fatal_pairs.items() if owners & components for pair in pairs)

    def _single_loss_bits(self, entry: Entry) -> int:
        """Return the bit mask of the elements whose loss alone stops the entry."""
        entry_component, _flow = start_of(entry)
        return self._cut_sets.alone(self._entry_node(entry)) | self._bits.of(entry_component)

    def _levels_of(self, entry: Entry) -> list[tuple[float, int]]:
        """Group the elements by the share of the entry's requests that need them: (share, bit mask), largest first."""
        if entry not in self._levels:
            start, flow = start_of(entry)
            starts = (start, *(passed_by(flow) if flow else ()))
            graph = self._losses.graph
            reached = list(
                self._reach.levels(starts, lambda component: graph.asked(component, flow, entered=component in starts))
            )
            self._levels[entry] = self._resolve_substitutes(reached)
            # The search gives bits to the elements that it sees for the first time, so extend the lookup table.
            new_members = self._bits.members[len(self._element_by_bit) :]
            self._element_by_bit += map(self._fates.of, map(_unwrap_substitute, new_members))
        return self._levels[entry]

    def _resolve_substitutes(self, levels: list[tuple[float, int]]) -> list[tuple[float, int]]:
        """Return the (share, bit mask) levels with the bit of each substitute replaced by that of its component.

        A substitute, such as a failover target, is only used after a loss. It is dropped if it is in a level already.
        """
        seen = sum(bits for _, bits in levels)  # the levels share no bits, so their sum is their union
        resolved = []
        for share, bits in levels:
            direct_bits = bits & ~self._substitute_bits
            substitutes = self._bits.named(bits & self._substitute_bits)
            new_bits = self._bits.of(*map(_unwrap_substitute, substitutes)) & ~seen
            resolved.append((share, direct_bits | new_bits))
            seen |= new_bits
        return resolved

    def _component_bits(self, component: Component) -> int:
        """Return the bits of the component, its substitutes and its domains, and record its fatal pairs of domains."""
        losses = self._losses
        bit = self._bits.of(component)
        targets = {target for _, target in losses.graph.asked(component, None, entered=False)}
        # A substitute, such as a failover target, is an alternative that gets no requests in normal operation.
        substitutes = 0
        for group in losses.groups_of(component, flow=None):
            for alternative in group.alternatives:
                if isinstance(alternative, Component) and alternative not in targets:
                    substitutes |= self._bits.of(_Substitute(alternative))
        self._substitute_bits |= substitutes
        if pairs := tuple(self.figures.parts.fatal_pairs(component)):
            self._owners_of_fatal_pairs[pairs] = self._owners_of_fatal_pairs.get(pairs, 0) | bit
        return bit | substitutes | self._bits.of(*losses.shares(component))

    def _loss_bit(self, node: Node | _NodeForFlow) -> int:
        """Return the bit of the component or domain that the node represents, or 0 for any other node."""
        element = node.node if isinstance(node, _NodeForFlow) else node
        return self._bits.of(element) if isinstance(element, Component | Domain) else 0

    @staticmethod
    def _entry_node(entry: Entry) -> Node | _NodeForFlow:
        return _NodeForFlow(flow=entry, node=entry) if isinstance(entry, Flow) else entry

    def _groups(self, node: Node | _NodeForFlow) -> Sequence[Group[Node | _NodeForFlow]]:
        """Return the groups that the node needs. For a flow's node, the alternatives are specific to that flow."""
        if not isinstance(node, _NodeForFlow):
            return self._losses.groups_of(node, None)

        def for_flow(alternative: Node) -> Node | _NodeForFlow:
            """Return the alternative as this flow uses it, or unchanged if all flows use it equally."""
            component = alternative.of if isinstance(alternative, StoreLeader) else alternative
            if not isinstance(component, Component) or alternative not in self._flow_specific_nodes:
                return alternative
            # Flows that make the same calls below the component share one node.
            representative_flow = self._losses.graph.same.first(node.flow, component)
            return _NodeForFlow(representative_flow, alternative)

        groups = self._losses.groups_of(node.node, node.flow)
        return [Group(tuple(map(for_flow, group.alternatives)), group.needed) for group in groups]

    @cached_property
    def _flow_specific_nodes(self) -> set[Node]:
        """Return the nodes that lead to a call which only some flows make."""
        losses = self._losses
        restricted = [component for component in losses.components if not losses.graph.are_for_all(component)]
        return losses.requirements.users_of(restricted) if restricted else set()


def _unwrap_substitute(member: Element | _Substitute) -> Element:
    return member.component if isinstance(member, _Substitute) else member
