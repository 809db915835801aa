"""Finds the capacity limits that checks report today or at the highest multiple of the load."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.analysis.load.instances import greatest, rate_of_one
from archlint.analysis.load.rates.demand import RATE_LIMIT, HiddenLoad
from archlint.analysis.values import Known
from archlint.engine.findings.places import route_of
from archlint.engine.running.subsumption import Place, elements_concerned, place_of
from archlint.plugin import Finding, show
from archlint.queries.bottlenecks.capacity_limit import CapacityLimit, LimitBuilder, Resource, finite
from archlint.queries.bottlenecks.probes import JUST_ABOVE, FindingKey
from archlint.queries.bottlenecks.sweep import Crossing, Sweep
from archlint.system.elements import Component

RESOURCES: Mapping[str, str] = {
    "DEC004": "budget",
    "LAW020": "slots",
    "LAW021": "pool",
    "LAW025": "memory",
    "LAW026": "ports",
    "LAW029": "sessions",
    "LAW032": "scalability",
    "LAW040": "serial work",
    "LAW041": "single writer",
    "LAW042": "lock",
    "LAW080": "hot partition",
    "LAW083": "hot key",
    "LAW130": "capacity",
    "LIM001": "hard limit",
    "LIM002": "quota",
    "LIM007": "ceiling",
    "LIM009": "rate limit",
    "LIM010": "estimated capacity",
    "LIM106": "partitions",
    "LIM107": "disk",
    "LIM170": "partition rate",
    "PRM102": "bulkhead",
    "PRM121": "rate limit",
}
"""The name of the full resource, by the code of the check that reports it."""


def limits_of_checks(sweep: Sweep, builder: LimitBuilder, known: Iterable[FindingKey]) -> dict[Resource, CapacityLimit]:
    """Return the capacity limit of each resource that a check reports, except for the `known` findings."""
    limits: dict[Resource, CapacityLimit] = {}
    for crossing in _root_causes(sorted(sweep.crossings(known), key=lambda crossing: crossing.multiple.at), sweep):
        finding = crossing.raised.finding
        code = crossing.raised.check.code
        # The lowest limit of each key wins. LIM170 can report several limits on one field, which share a row.
        key = finding.field if code == "LIM170" else finding.key
        resource, name = _resource_of(crossing)
        limit = crossing_limit(crossing, resource, sweep, builder, resource_name=name)
        limits.setdefault((place_of(finding.at), RESOURCES[code], key), limit)
    return limits


def _root_causes(crossings: Sequence[Crossing], sweep: Sweep) -> Iterator[Crossing]:
    """Yield the crossings that aren't a symptom of another resource saturating first. `check` hides those too."""
    causes_by_symptom: dict[tuple[str, Place], list[Crossing]] = {}
    for crossing in crossings:
        for key in itertools.product(crossing.raised.check.subsumes, _places(crossing)):
            causes_by_symptom.setdefault(key, []).append(crossing)
    for crossing in crossings:
        possible_causes = (
            cause
            for place in _places(crossing)
            for cause in causes_by_symptom.get((crossing.raised.check.code, place), ())
        )
        if not any(_explains(cause, crossing, sweep) for cause in possible_causes):
            yield crossing


def _places(crossing: Crossing) -> list[Place]:
    """Return the places of the elements that a crossing's finding is about."""
    return list(map(place_of, elements_concerned(crossing.raised)))


def _explains(cause: Crossing, other: Crossing, sweep: Sweep) -> bool:
    """Return whether `cause` is already reported at the load where `other` starts, and accounts for that finding.

    A finding's `explains` lists the keys of the findings that it accounts for. If either is empty, it matches all.
    """
    # A limit that is exceeded at any load is tested at today's load.
    multiple = other.multiple.at * JUST_ABOVE if other.multiple.by_load else 1.0
    key = other.raised.finding.key
    reported = sweep.probe(cause.raised.check.code, cause.raised.subject).at(multiple).values()
    return any(not raised.finding.explains or not key or key in raised.finding.explains for raised in reported)


def _resource_of(crossing: Crossing) -> tuple[str, str]:
    """Return the resource as JSON names it and in words, such as "dynamodb/table_rate quota" and "table rate quota"."""
    finding = crossing.raised.finding
    code = crossing.raised.check.code
    resource = RESOURCES[code]
    is_documented_limit = code.startswith("LIM00")
    if finding.key and is_documented_limit:
        # The key is a catalogue ID, or the name of a ceiling, which may have several words.
        identifier, *words = finding.key.split(" ")
        limit_name = identifier.rpartition("/")[2].replace("_", " ")
        return f"{finding.key} {resource}", " ".join((limit_name, *words, resource))
    if code == "LIM170" and finding.at.component is not crossing.raised.subject:
        # The finding points at a publisher, so name the topic too.
        resource += f" of {crossing.raised.subject.name}"
    return resource, resource


def crossing_limit(
    crossing: Crossing, resource: str, sweep: Sweep, builder: LimitBuilder, *, resource_name: str = ""
) -> CapacityLimit:
    """Return the `headroom` row for a crossing, which is a finding and the load multiple at which it starts."""
    finding = crossing.raised.finding
    code = crossing.raised.check.code
    limit = builder.build(finding.at, finding.field, resource, crossing.multiple, code)
    is_exceeded_today = crossing.is_of_today and limit.at < 1
    enough = _value_that_clears(finding) if is_exceeded_today else ""
    is_overload = code == "LAW130"
    capacity = _capacity_text(finding.at.component) if is_overload else ""
    amount = capacity or _limit_text(finding)
    quota_fields = (
        route_of(fix.at or finding.at, fix.field) for fix in finding.clears if fix.field.startswith("limits")
    )
    note = _hidden_load_note(limit, sweep.hidden_load(crossing.raised, limit.at * JUST_ABOVE)) or limit.note
    return replace(
        limit,
        used=finite(crossing.used),
        limit=amount,
        enough=enough,
        quota=next(quota_fields, ""),
        note=note,
        _resource_name=resource_name,
    )


def _value_that_clears(finding: Finding) -> str:
    """Return the value for the finding's own field that would resolve it, or "" if it suggests none."""
    for fix in finding.clears:
        if fix.field == finding.field and fix.at in (None, finding.at):
            return fix.text
    return ""


def _hidden_load_note(limit: CapacityLimit, hidden: HiddenLoad | None) -> str:
    """Return a note if the load includes traffic that an upstream limit would hold back, or ""."""
    if hidden is None:
        return ""
    name = hidden.component.label
    if hidden.field == RATE_LIMIT:
        return f"The load on '{limit.component}' includes requests that the `rate_limit` of '{name}' rejects"
    return f"The load on '{limit.component}' includes all traffic sent to '{name}', even beyond its `{hidden.field}`"


def _capacity_text(component: Component | None) -> str:
    """Return a service's maximum replicas and the rate of each, such as "4 x 100/s", or "" if unknown."""
    if component is None:
        return ""
    count = greatest(component)
    rate = rate_of_one(component)
    if isinstance(count, Known) and isinstance(rate, Known):
        return f"{count.value} x {show(rate.value, '/s')}"
    return ""


def _limit_text(finding: Finding) -> str:
    """Return the formatted limit from a finding's evidence, or "" if it can't be identified."""
    # The exposure is demand / limit, so look for the two rows with that ratio.
    exposure = finding.exposure or 0.0
    numbers = [(float(row.value), row) for row in finding.evidence if isinstance(row.value, float | int) and row.value]
    for demand, demand_row in numbers:
        for limit, limit_row in numbers:
            is_comparable = demand_row is not limit_row and demand_row.unit == limit_row.unit
            if is_comparable and math.isclose(demand / limit, exposure):
                return limit_row.text
    return ""
