"""Defines the values of a manifest that are compared with the limits of technologies.

`archlint/knowledge/measures.py` defines each measure, and the modules in `measures/` compute them. A measure function
yields nothing if the measure doesn't apply, `Unknown` if fields are missing, and otherwise a `Figure`. The records are
named tuples, because defining classes slows down every run.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping
from typing import NamedTuple, Protocol

from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.load.instances import greatest, instances_field
from archlint.analysis.settings.protocols import HasSettings
from archlint.analysis.values import Unknown
from archlint.system.elements import Component, Element, stated
lazy from archlint.analysis.limits.participants import Involved
lazy from archlint.analysis.load.partitions.busiest_units import BusiestUnit
lazy from archlint.analysis.load.partitions.key_data import KeyData
lazy from archlint.analysis.load.rates.offered_load import Load
lazy from archlint.analysis.settings.configuration import Setting
lazy from archlint.knowledge.technology import Limit, Technology


class Bound(NamedTuple):
    """A limit with the value that applies to one subject.

    `said` is the field that sets the value, or "" if the catalogue's value applies. `certain` is False if the manifest
    does not say whether the limit's condition holds. `reserved` is the part of `amount` that the value cannot use.
    """

    limit: Limit
    amount: float
    said: str = ""
    certain: bool = True
    reserved: float = 0.0

    @property
    def usable(self) -> float:
        """Return the amount of the limit without its reserved part."""
        return max(0.0, self.amount - self.reserved)

    @property
    def is_verified(self) -> bool:
        """Return whether the amount is confirmed: by the limit's source, or because the manifest sets it directly."""
        is_set_in_manifest = bool(self.said)
        uses_catalogue_multiplier = self.limit.per_key is not None
        return self.limit.is_verified or (is_set_in_manifest and not uses_catalogue_multiplier)

    @property
    def is_firm(self) -> bool:
        """Return whether the limit definitely applies: a verified hard limit, or a quota or default that is set."""
        is_verified_and_enforced = self.limit.can_err
        is_set_in_manifest = bool(self.said)
        return is_verified_and_enforced and self.certain and (self.limit.kind == "hard" or is_set_in_manifest)

    def exposure(self, measured: float) -> float:
        """Return the demand divided by the limit: 1 is at the limit, and more breaks it, for a minimum too."""
        demand, supply = (measured, self.usable) if self.limit.direction == "max" else (self.amount, measured)
        return quotient(demand, supply)


class HasLoad(Protocol):
    """An object that knows the load of each component."""

    @property
    def load(self) -> Load: ...


class Others(HasLoad, HasSettings, Protocol):
    """The facts about other components of the run that a value may need."""

    @property
    def involved(self) -> Involved: ...

    def subject(self, component: Component) -> Subject | None: ...

    def account_of(self, subject: Subject) -> Peers: ...

    def limits_on(self, component: Component, measure: str, *owners: Element) -> Iterator[Bound]: ...

    def settings_by_key(self, owner: Element, technology: Technology) -> Mapping[str, Setting]: ...


class Subject(NamedTuple):
    """A component to measure: one whose technology is in the catalogue, with how the manifest runs it.

    `fields` maps a configuration key to the field of the manifest that states the same. `defaults` maps such a field to
    what the technology does if nothing is configured. If the technology is a `protocol`, only the component's calls in
    that protocol count. If it is that of a `platform`, the component runs on that.
    """

    component: Component
    technology: Technology
    fields: Mapping[str, str]
    defaults: Mapping[str, float | str | bool]
    others: Others
    protocol: str = ""
    platform: Component | None = None

    @property
    def stated_shards(self) -> int | None:
        return getattr(self.component.spec, "shards", None)

    @property
    def plan_holder(self) -> Component:
        """Return the component that names the technology, and so has its plan and its quotas."""
        return self.platform or self.component.host

    @property
    def load(self) -> Load:
        return self.others.load


class Peers(NamedTuple):
    """Components of one technology in one account and region, in the order of the run.

    `certain` is False if there are several and their account or region isn't set: they may be separate.
    """

    members: tuple[Subject, ...]
    certain: bool

    @property
    def first(self) -> Component:
        """Return the component at which the sum over all peers is reported."""
        return self.members[0].component


class Term(NamedTuple):
    """A named term of a calculation. `unit` is a canonical unit or a noun."""

    name: str
    value: float
    unit: str = ""


class Relation(NamedTuple):
    """How a value follows from one field: value = factor x field + rest, or factor / field."""

    factor: float = 1.0
    rest: float = 0.0
    inverse: bool = False
    unit: str = ""

    def at(self, value: float) -> float:
        """Return what the field must be set to for the measure to equal `value`."""
        return quotient(self.factor, value) if self.inverse else quotient(value - self.rest, self.factor)


class Figure(NamedTuple):
    """The value of a measure for one subject. `at` and `field` are what the first remedy changes.

    `field` is None if the remedy is the limit's own setting. `means` is the key of the sentence that a check prints,
    and `of` has the elements, names and numbers for that sentence.
    `missing` are the fields without which the value is only a lower bound, and `most` is its upper bound. `certain` is
    False for an upper bound that may never be reached.
    `owners` are the elements whose settings may set the limit. `reserved` is the part of the limit that cannot be used.
    `assumes` describes any assumption behind the value. `sure` is the share of the value
    that holds without it. `is_chosen`: the value is set and does not grow, so being near a limit is no risk.
    The value of a partition has the `busiest` unit that gets it, or the `data` of its key.
    For an even share of a total, `key_share` is the part of that total which more partitions don't divide.
    A Fix that raises the limit advises at least `least_advised`.
    """

    value: float
    at: Element
    field: str | None
    means: str
    of: tuple[Element | str | float, ...] = ()
    terms: tuple[Term, ...] = ()
    formula: str = ""
    missing: tuple[str, ...] = ()
    certain: bool = True
    relation: Relation | None = None
    owners: tuple[Element, ...] = ()
    most: float | None = None
    reserved: float = 0.0
    assumes: str = ""
    sure: float = 0.0
    is_chosen: bool = False
    busiest: BusiestUnit | None = None
    data: KeyData | None = None
    least_advised: float = 0.0
    key_share: float = 0.0

    def of_unit(self, busiest: BusiestUnit) -> Figure:
        """Return a copy attributed to the busiest unit, including any assumption behind its key's share."""
        measured = self._replace(busiest=busiest)
        key = busiest.key
        if key is None or not key.assumes or not key.share:
            return measured
        return measured.assuming(key.assumes, key.stated_share / key.share)

    def assuming(self, assumes: str, sure: float) -> Figure:
        """Return a copy with an added assumption. `sure` is the share of the value that holds without it."""
        if self.assumes:
            share_without_either = self.sure * sure
            return self._replace(certain=False, assumes=f"{self.assumes}; {assumes}", sure=share_without_either)
        # No part of a value is guaranteed if it was only an upper bound to begin with.
        return self._replace(certain=False, assumes=assumes, sure=sure if self.certain else 0.0)

    def scaled(self, factor: float) -> Figure:
        """Return a copy for `factor` times the load or data."""
        relation = self.relation and self.relation._replace(factor=self.relation.factor * factor)
        data = self.data and self.data._replace(size=self.data.size and self.data.size * factor)
        return self._replace(value=self.value * factor, relation=relation, data=data)


Found = Iterator[Figure | Unknown]
MeasureFunction = Callable[[Subject], Found]
MeasureTable = Mapping[str, tuple[tuple[type["Component"], ...], MeasureFunction]]


def missing_if(condition: bool, field: str) -> tuple[str, ...]:
    """Return the field as a tuple of one if the condition holds, and otherwise an empty tuple."""
    return (field,) if condition else ()


def of_field(field: str, means: str, unit: str = "", *, needed: bool = False) -> MeasureFunction:
    """Return a measure function that yields the numeric value of one of the component's fields.

    If the field isn't set, it yields nothing, because the technology's default breaks none of its limits. With
    `needed`, it yields Unknown then.
    """

    def measure(subject: Subject) -> Found:
        """Yield the field's value, or Unknown if it is needed and missing."""
        component = subject.component
        value = stated(subject.component.spec, field)
        if isinstance(value, int | float):
            yield Figure(float(value), component, field, means, relation=Relation(unit=unit))
        elif value is None and needed:
            yield Unknown(field)

    return measure


def ratio(function: MeasureFunction, over: str, noun: str, means: str, *, unit: str = "", whole: bool = False
) -> MeasureFunction:  # fmt: skip
    """Return a measure function that divides another by the component's field `over`, or its nodes for "".

    With `whole`, the result is rounded up.
    """

    def measure(subject: Subject) -> Found:
        """Yield each value of `function` divided by the count, or Unknown if either is unknown."""
        count, field, missing_for_count = divisor(subject, over)
        for total in function(subject):
            if isinstance(total, Unknown) or missing_for_count:
                missing = total.fields if isinstance(total, Unknown) else ()
                yield Unknown(*missing, *missing_for_count)
                continue
            value = total.value / count
            yield total._replace(
                value=math.ceil(value - 1e-9) if whole else value,
                at=subject.component,
                field=field,
                means=means,
                of=(),
                terms=(Term("in total", total.value, unit), Term(noun, count)),
                formula=f"total / {noun}",
                relation=Relation(factor=total.value, inverse=True),
            )

    return measure


def divisor(subject: Subject, over: str) -> tuple[float, str, tuple[str, ...]]:
    """Return (count, field name, missing fields) for the field `over`, or for the instance count if `over` is "".

    A field other than `nodes` counts as 1 unless it is set.
    """
    if over:
        return float(max(1, stated(subject.component.spec, over) or 1)), over, ()
    field = instances_field(subject.component)
    nodes = greatest(subject.component)
    if isinstance(nodes, Unknown):
        return 1.0, field, nodes.fields
    if field == "replicas" and not isinstance(stated(subject.component.spec, field), int):
        field = f"{field}.max"
    missing = () if nodes.value else (field,)
    return float(nodes.value), field, missing
