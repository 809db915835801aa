"""Computes what uses the error budget of a flow, how long its outages last, and what would be enough."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from operator import attrgetter
from typing import Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.changes import Change
from archlint.analysis.availability.domains import Domain, label_parts
from archlint.analysis.availability.flow_availability import TIGHT, Contribution, FlowAvailability
from archlint.analysis.availability.losses import Instance
from archlint.analysis.availability.measurements import measured_availability
from archlint.analysis.availability.misses import bounded_range
from archlint.analysis.availability.parts import FalliblePart, Leader, Own
from archlint.analysis.cascades.cached_answers import AfterExpiry
from archlint.analysis.cascades.stopping import Element, SharedFate
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.formulas.windows import Failing, chance_kept
from archlint.common.time_units import YEAR
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Component

MIN_REDUNDANT_SHARE = 0.1
"""The smallest share of a joint outage that is charged to a redundant part, if rounding leaves it none."""

SHORT, LONG = "instance", "zone"
"""The kinds of failure whose usual recovery times bound an outage whose length isn't set."""


class Spender(Struct, frozen=True):
    """A source of downtime: its seconds per year, its share of all downtime, and its mean recovery time.

    `repair` is None if unknown. `needs` is the availability it needs for the flow to meet its SLO with no other
    change, or None if the SLO is already met or even 100% isn't enough.
    """

    name: str
    kind: Literal["component", "leader", "domain", "changes", "other"]
    downtime: float
    share: float
    repair: float | None
    works: float | None
    needs: float | None
    _title: str = ""
    _quoted_name: str = ""
    _repair_field: str = ""

    @property
    def repair_field(self) -> str:
        """Return the path of the field that would give the recovery time, or "" if that is known."""
        return self._repair_field

    @property
    def title(self) -> str:
        """Return the name to show in tables. It may differ from `name`, which must stay stable for JSON output."""
        return self._title or self.name

    @property
    def quoted_name(self) -> str:
        return self._quoted_name or f"'{self.name}'"


class DowntimeSource:
    """A part that downtime is charged to, with the values that are the same for every flow.

    `element` is what goes down with it, or None if it fails all requests. `repair` is its shortest and longest mean
    recovery time in seconds. `works` is a component's availability, and `around` is the availability of the failure
    domains that its declared value includes. `itself` is the share of its downtime that its dependencies don't cause,
    if it sets both `own` and `measured`.
    """

    __slots__ = ("around", "element", "itself", "kind", "label", "name", "repair", "repair_field", "title", "works")

    def __init__(self, analyses: Analyses, fates: SharedFate, part: FalliblePart) -> None:
        """Collect the display names and recovery time of a part that can fail, and a component's availability."""
        parts = analyses.availability.parts
        subject = getattr(part, "of", part)
        self.name = Contribution(part, 0.0).label
        self.label = ("", self.name)
        if isinstance(part, Domain):
            self.label = label_parts(part)
        elif isinstance(part, Change):
            self.label = ("changes of ", part.name)
        self.kind = _kind(part)
        self.title = f"{part.name} changes" if isinstance(part, Change) else self.name
        self.element = fates.of(subject) if isinstance(subject, Component | Domain) else None
        self.repair = _repair_seconds(analyses, part)
        self.repair_field = ""
        self.works: float | None = None  # the component's availability
        self.around: float = 1  # the availability of its failure domains
        self.itself: float | None = None  # the share of its downtime that its dependencies don't cause
        if not isinstance(part, Own):
            return
        if parts.repair(part) is None:
            self.repair_field = key_route(*part.of.path, "own", "repair")
        model = parts.of(part)
        if model is not None:
            self.works = model.works("usual", frozenset())
        domain_estimates = map(parts.figure_of_domain, parts.whole_domains(part.of))
        self.around = math.prod(estimate.usual for estimate in domain_estimates if estimate is not None)
        self.itself = _own_share(part.of)


class ChargedDowntime(NamedTuple):
    """The `downtime` that a part causes a flow, in seconds per year.

    `counts` is the share of each outage's duration that counts as downtime. `gain` is how much the flow's availability
    would rise if the part never failed.
    """

    payer: DowntimeSource
    downtime: float
    counts: float
    gain: float


class Spending:
    """Divides each flow's downtime among the parts that cause it."""

    def __init__(self, analyses: Analyses, fates: SharedFate) -> None:
        self._analyses = analyses
        self._fates = fates
        self._payers: dict[FalliblePart, DowntimeSource] = {}

    def payer(self, part: FalliblePart) -> DowntimeSource:
        """Return the cached record to which the downtime of a part is charged.

        A domain is charged to its only component, typically a provider, if that one's availability includes the domain.
        """
        payer = self._payers.get(part)
        if payer is not None:
            return payer
        sole_member = self._fates.of(part) if isinstance(part, Domain) else None
        if isinstance(sole_member, Component):
            included_domains = self._analyses.availability.parts.whole_domains(sole_member)
            if part in included_domains:
                payer = self.payer(Own(sole_member))
        if payer is None:
            payer = DowntimeSource(self._analyses, self._fates, part)
        self._payers[part] = payer
        return payer

    def paid(
        self, solved: FlowAvailability, needed: Mapping[Element, float], later: Mapping[Element, AfterExpiry]
    ) -> list[ChargedDowntime]:
        """Return the downtime that each part causes a flow, the largest first. The parts add up to all of it.

        `needed` is the share of requests that fail with each element alone, and `later` the share once caches have
        expired. Parts in series divide the loss by the logarithms of their availabilities. Redundant parts share the
        rest, and their outages are shorter by as much, because the first repair ends them.
        """
        availability = max(TIGHT, solved.at("usual").low or solved.at("usual").high)
        weights, gains = self._weights_and_gains(solved, availability)
        failing_shares = {payer: _mean_failing_share(payer, needed, later) for payer in weights}

        # A part is redundant if no request fails with it alone.
        series_weight = math.fsum(weight for payer, weight in weights.items() if failing_shares[payer])
        redundant_weight = math.fsum(weight for payer, weight in weights.items() if not failing_shares[payer])
        redundant_share = 0.0
        if redundant_weight:
            unexplained_weight = -math.log(availability) - series_weight
            redundant_share = min(1.0, max(MIN_REDUNDANT_SHARE, unexplained_weight / redundant_weight))
        seconds_per_weight = (
            (1 - availability) * YEAR / (series_weight + redundant_weight * redundant_share) if weights else 0.0
        )

        paid = []
        for payer, weight in weights.items():
            downtime = seconds_per_weight * weight
            if not failing_shares[payer]:
                downtime *= redundant_share
            paid.append(
                ChargedDowntime(
                    payer, downtime, counts=failing_shares[payer] or redundant_share, gain=gains.get(payer, 0)
                )
            )
        return sorted(paid, key=attrgetter("downtime"), reverse=True)

    def _weights_and_gains(
        self, solved: FlowAvailability, availability: float
    ) -> tuple[dict[DowntimeSource, float], dict[DowntimeSource, float]]:
        """Return each source's weight in the flow's downtime, and each component's gain.

        A gain is how much the flow's availability would rise if the part never failed. A weight is the logarithm of the
        factor by which it would rise.
        """
        weights: dict[DowntimeSource, float] = {}
        gains: dict[DowntimeSource, float] = {}
        # The limit is large enough to include every contribution.
        for loss in solved.contributions(10**9):
            source = self.payer(loss.part)
            gain = loss.downtime / YEAR
            weights[source] = weights.get(source, 0.0) + math.log1p(gain / availability)
            if isinstance(loss.part, Own):
                gains[source] = gain
        return weights, gains


def _mean_failing_share(
    payer: DowntimeSource, needed: Mapping[Element, float], later: Mapping[Element, AfterExpiry]
) -> float:
    """Return the share of requests that fail, averaged over the time in which users notice an outage of the part.

    `needed` has the share that fails at once without each element, and `later` the share once caches have expired. A
    part without an element, such as a bad change, fails all requests.
    """
    if payer.element is None:
        return 1.0
    initial_share = needed.get(payer.element, 0.0)
    expired = later.get(payer.element)
    _, longest_repair = payer.repair
    if expired is None or not longest_repair:
        return initial_share
    if not initial_share:
        return expired.share
    # Repair times are exponential, so this part of the downtime comes after the expiry.
    return initial_share + (expired.share - initial_share) * math.exp(-expired.since / longest_repair)


def failings(paid: Sequence[ChargedDowntime], *, long: bool) -> list[Failing]:
    """Return the rate and the length of each kind of failure, with the longest or the shortest usual repairs."""
    downtime_by_cost: dict[float, float] = {}
    for payer, downtime, counted_share, _ in paid:
        shortest_repair, longest_repair = payer.repair
        # The seconds of error budget that one failure uses. Failures that cost the same are merged.
        cost = (longest_repair if long else shortest_repair) * counted_share
        downtime_by_cost[cost] = downtime_by_cost.get(cost, 0.0) + downtime
    return [Failing(downtime / YEAR / cost, cost) for cost, downtime in downtime_by_cost.items() if cost > 0]


def chance_to_meet(
    analyses: Analyses, solved: FlowAvailability, paid: Sequence[ChargedDowntime], window: float, allowed: float
) -> tuple[float, float]:
    """Return the lowest and highest chance that a window has at most `allowed` seconds of downtime.

    The highest chance assumes that the same requests make all calls.
    """
    cases = [failings(paid, long=long) for long in (True, False)]
    unavailability = math.fsum(loss.downtime for loss in paid) / YEAR
    min_availability, max_availability = bounded_range(solved)
    unattributed_downtime_share = 1 - min_availability - unavailability
    lowest, highest = _chances(analyses, cases, unattributed_downtime_share, window, allowed)
    if not solved.overlapping or not unavailability:
        return lowest, highest
    # If the same requests make all calls, failures overlap, so each costs less of the error budget.
    overlap_factor = min(1.0, (1 - max_availability) / unavailability)
    overlapping_cases = [[Failing(kind.rate, kind.cost * overlap_factor) for kind in case] for case in cases]
    _, highest_with_overlap = _chances(analyses, overlapping_cases, unknown=0.0, window=window, allowed=allowed)
    return lowest, max(highest, highest_with_overlap)


def _chances(
    analyses: Analyses, kinds: Sequence[list[Failing]], unknown: float, window: float, allowed: float
) -> tuple[float, float]:
    """Return the lowest and highest chance of at most `allowed` seconds of downtime in a window.

    `kinds` has two scenarios: the failures with long repairs, and with short ones. `unknown` is the share of time that
    parts of unknown availability may be down. Unless it is negligible, each scenario is also tried with it.
    """
    cases = [tuple(case) for case in kinds]
    if unknown > TIGHT:
        repairs = map(analyses.availability.figures.usual_repair, (LONG, SHORT))
        for case, repair_time in zip(kinds, repairs, strict=True):
            unknown_failures = Failing(rate=unknown / repair_time, cost=repair_time)
            cases.append((*case, unknown_failures))
    chances = [chance_kept(case, window, allowed) for case in dict.fromkeys(cases)]
    return min(chances), max(chances)


def mean_cost(kinds: list[Failing]) -> float:
    """Return the mean seconds of downtime of one failure, weighted by the rate of each kind."""
    rate = math.fsum(kind.rate for kind in kinds)
    return math.fsum(kind.rate * kind.cost for kind in kinds) / rate if rate else 0.0


def spenders(solved: FlowAvailability, paid: Sequence[ChargedDowntime]) -> Iterator[Spender]:
    """Yield each part with its downtime, its share, and the availability that it needs to meet the target.

    A component that declares both its own and a measured availability is split into itself and its dependencies.
    """
    total = math.fsum(loss.downtime for loss in paid)
    availability = solved.at("usual").low
    objective = None if solved.budget is None or solved.is_cut else solved.budget.availability
    is_missed = objective is not None and exceeds(1 - availability, 1 - objective)
    for source, downtime, counted_share, gain in paid:
        shortest_repair, longest_repair = source.repair
        own_availability = source.works
        domain_availability = source.around
        needed_availability = None
        if is_missed and objective is not None:
            needed_availability = _needed_availability(source, availability, gain, objective)
        spender = Spender(
            source.name,
            source.kind,
            downtime,
            share=downtime / total if total else 0.0,
            repair=shortest_repair * counted_share if shortest_repair == longest_repair else None,
            works=None if own_availability is None else own_availability * domain_availability,
            needs=needed_availability,
            _title=source.title,
            _repair_field=source.repair_field,
        )
        if source.itself is None:
            yield spender
        else:
            yield from _split_spender(spender, source.itself)


def _needed_availability(
    payer: DowntimeSource, flow_availability: float, gain: float, objective: float
) -> float | None:
    """Return the availability that a part needs for the flow to meet its SLO, or None if none is enough.

    The flow's availability is linear in the part's, and would rise by `gain` if the part never failed. Like a declared
    value, the result includes the part's failure domains, such as its zone.
    """
    if payer.works is None or payer.works >= 1 or not gain:
        return None
    if not exceeds(1 - objective, 1 - flow_availability - gain):
        return None  # even a part that never fails would leave no error budget
    part_availability = payer.works
    domain_availability = payer.around
    needed_increase = (objective - flow_availability) * (1 - part_availability) / gain
    return domain_availability * (part_availability + needed_increase)


def _own_share(component: Component) -> float | None:
    """Return the share of a component's measured downtime that is its own, or None without both values."""
    own = getattr(component.spec, "own", None)
    measured = measured_availability(component)
    if own is None or own.availability is None or not isinstance(measured, float) or measured >= 1:
        return None
    return min(1.0, (1 - float(own.availability)) / (1 - measured))


def _split_spender(whole: Spender, share: float) -> Iterator[Spender]:
    """Yield a spender in two parts: the component itself with `share` of the downtime, and what it needs."""
    itself = replace(whole, name=f"{whole.name} itself", _title="", _quoted_name=f"{whole.quoted_name} itself")
    yield replace(itself, downtime=whole.downtime * share, share=whole.share * share)
    if share < 1:
        rest = 1 - share
        dependencies = replace(whole, name=f"what {whole.name} needs", _title=f"{whole.name} dependencies")
        yield replace(dependencies, downtime=whole.downtime * rest, share=whole.share * rest, works=None, needs=None)


def _kind(part: FalliblePart) -> Literal["component", "leader", "domain", "changes", "other"]:
    """Return the category that a report shows for this source of downtime."""
    if isinstance(part, Change):
        return "changes"
    if isinstance(part, Domain):
        return "domain"
    if isinstance(part, Leader):
        return "leader"
    return "component" if isinstance(part, Own) else "other"


def _repair_seconds(analyses: Analyses, part: FalliblePart) -> tuple[float, float]:
    """Return a part's shortest and longest mean recovery time in seconds. They are equal if it is declared."""
    estimates = analyses.availability.figures
    if isinstance(part, Change):
        return part.restore, part.restore
    repair = analyses.availability.parts.repair(part) if isinstance(part, Own | Leader | Instance | Domain) else None
    if repair is not None:
        return repair, repair
    # Only a component's own failures are assumed to include long outages.
    longest = LONG if isinstance(part, Own) else SHORT
    return estimates.usual_repair(SHORT), estimates.usual_repair(longest)
