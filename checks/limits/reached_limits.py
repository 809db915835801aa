"""Limits that growth will reach, and limits that only an old document gives."""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds, quotient
from archlint.analysis.technology import LIMIT_KEYS, may_have_limits
from archlint.common.phrases import upper_first
from archlint.fix import in_lower_case
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Clear,
    Component,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Options,
    Remedy,
    Topic,
    Unknown,
    check,
    given,
    need,
    show,
    stated,
)
lazy from archlint.analysis.limits.comparison import Breach
lazy from archlint.analysis.limits.forecasts import Forecast, forecast_for
lazy from archlint.analysis.limits.growth import FIXED, GROWING, SOON, Growth, growth_of
lazy from archlint.checks.findings.forecast_evidence import forecast_evidence
lazy from archlint.checks.limits.ceilings import growing_ceilings
lazy from archlint.checks.limits.field_targets import with_field_target
lazy from archlint.checks.limits.limit_findings import (
    advise_less_use,
    bare_value,
    can_be_raised,
    clear_by_raising,
    describe_consequence,
    evidence_of,
    field_of,
    figure_of,
    how_to_raise,
    limited_quantity,
    source_of,
    technology_name,
    use,
)
lazy from archlint.checks.limits.partitions.growth import growing_partition_finding
lazy from archlint.checks.limits.unit_limit_fixes import repair_of_unit
lazy from archlint.common.time_units import MONTH


@dataclass(frozen=True, slots=True)
class Horizon(Options):
    """The options of the check. `months` is how far to look ahead."""

    months: float = 12.0


def _has_limits(component: Component) -> bool:
    return (
        may_have_limits(component) or bool(getattr(component.spec, "ceilings", None)) or _has_growing_parts(component)
    )


def _has_growing_parts(component: Component) -> bool:
    """Return whether the component declares partitions or a partition key, and growth of its load or data."""
    grows = component.system.spec.growth or stated(component.spec, "growth")
    return bool(grows) and any(stated(component.spec, field) for field in ("partition_key", "partitions", "shards"))


@check(
    "LIM005",
    "reached-within-the-horizon",
    severity=WARNING,
    applies=_has_limits,
    options=Horizon,
    mentions=(*LIMIT_KEYS, "ceilings", "growth"),
    harm=3,
    when=4,
    limit_kind="future",
)
def reached_within_the_horizon(component: Component, analyses: Analyses, options: Horizon) -> Iterator[Finding]:
    """At the current growth rate, a limit will be reached within a year.

    What it finds: a value that is within a limit today but will exceed it within twelve months (option `months`). Data
    grows linearly, by the datastore's `growth`. Load compounds at the system's `growth` rate. The forecast starts from
    the date of the measurements (`as_of`).

    It covers the technology's limits and any of the component's `ceilings` that grow with `data` or `load`. As in
    LAW080, the busiest partition is also checked against its declared capacity and a single consumer's throughput.

    LIM001 to LIM004 report limits that are already exceeded or nearly reached.

    Why it matters: a new shard, migration or quota increase can take months. If you wait for the first write to fail,
    you face a long outage.

    At 3 AM: nothing is failing yet. In the month shown in the finding, normal load will cause rejected writes, full
    disks or throttled requests.

    How to fix: archive data, add shards or raise the limit. Plan the change now, so that it is finished before the
    month shown in the finding.

    When it is wrong: growth is about to level off, or data will be archived. Set `growth` to the rate you expect.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for planning ahead of demand: B.
    Beyer, C. Jones, J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 18, "Software
    Engineering in SRE", https://sre.google/sre-book/software-engineering-in-sre/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 1GiB, growth: 150MiB/month}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 1GiB, growth: 50MiB/month}
    """
    comparison = analyses.measures.compare(component)
    growing_usages = (
        [breach for breach in comparison.compared if breach.bound.limit.measure in GROWING] if comparison else []
    )
    missing = set(comparison.missing_of_growing if comparison else ())

    # Declared ceilings and the busiest partition have their own forecasts. None means not reached in time.
    ceiling_results: list[Finding | Unknown | None] = []
    if stated(component.spec, "ceilings"):
        ceiling_results += growing_ceilings(component, analyses, options.months)
    if _has_growing_parts(component):
        ceiling_results.append(growing_partition_finding(component, analyses, options.months))
    if not (growing_usages or missing or ceiling_results):
        raise NotApplicable
    for outcome in ceiling_results:
        if isinstance(outcome, Unknown):
            missing.update(outcome.fields)
        elif outcome is not None:
            yield outcome

    for measure, breaches in _unreported_by_measure(growing_usages).items():
        growth = growth_of(component, measure)
        if isinstance(growth, Unknown):
            missing.update(growth.fields)
        elif growth is not None:
            yield from _first_reached_findings(breaches, growth, analyses, options.months)
    if missing:
        raise Unknown(*missing)


def _unreported_by_measure(growing: list[Breach]) -> dict[str, list[Breach]]:
    """Return the breaches by measure, without the measures that have a limit which is near or exceeded today."""
    groups: dict[str, list[Breach]] = {}
    for breach in growing:
        groups.setdefault(breach.bound.limit.measure or "", []).append(breach)
    return {measure: group for measure, group in groups.items() if not any(_is_reported(breach) for breach in group)}


def _is_reported(breach: Breach) -> bool:
    return breach.level == "near" or exceeds(breach.exposure, 1)


def _first_reached_findings(
    breaches: list[Breach], growth: Growth, analyses: Analyses, horizon: float
) -> Iterator[Finding]:
    """Yield a finding about the limit that growth reaches first, if that is within `horizon` months."""
    growing = [breach for breach in breaches if breach.bound.limit.direction == "max" and breach.exposure > 0]
    if not growing:
        return
    first = max(growing, key=lambda breach: breach.exposure)
    forecast = forecast_for(first.subject.component, growth.months_to(1 / first.exposure), analyses.today)
    if forecast.is_within(horizon):
        yield _growth_finding(first, growth, analyses, forecast, horizon)


def _growth_finding(breach: Breach, growth: Growth, analyses: Analyses, forecast: Forecast, horizon: float) -> Finding:
    name = breach.subject.component.label
    limit = bare_value(breach, breach.bound.amount)
    ahead = forecast.months_passed + horizon
    monthly_growth = (
        show(growth.rate, "fraction") if growth.compound else figure_of(breach, growth.rate * breach.measured.value)
    )
    # Word the consequence as for a limit that isn't exceeded yet.
    consequence = describe_consequence(breach._replace(level="near"))
    return Finding(
        at=breach.measured.at,
        field=field_of(breach),
        message=(
            f"{use(breach)}{forecast.as_of}, growing by {monthly_growth} per month. "
            f"It {forecast.reaches(figure_of(breach, breach.bound.amount))}. That is "
            f"{_describe_limit_kind(breach)}{consequence}"
        ),
        source=source_of(breach.bound),
        summary=f"'{name}' " + forecast.reaches(f"its {limit} {limited_quantity(breach)} limit"),
        exposure=breach.exposure * growth.factor_after(ahead),
        evidence=(
            *evidence_of(breach),
            Evidence("growth a month", growth.rate, "fraction"),
            forecast_evidence("months until reached", forecast.months, forecast),
            forecast_evidence("reached", given(forecast.month), forecast),
        ),
        formula="months = ln(limit / usage) / ln(1 + growth)" if growth.compound else (
            "months = (limit / usage - 1) / growth"
        ),
        clears=tuple(_growth_clears(breach, growth, ahead)),
        remedy=_growth_remedy(breach, growth.factor_after(ahead), forecast.deadline, analyses),
        key=breach.bound.limit.name,
        when=0 if forecast.months > SOON else None,  # a distant date ranks last
    )  # fmt: skip


def _growth_remedy(breach: Breach, growth_factor: float, deadline: str, analyses: Analyses) -> Remedy:
    """Return the advice for the usage that growth will reach at the horizon."""
    grown = breach._replace(measured=breach.measured.scaled(growth_factor))
    relation = breach.measured.relation
    if repair := repair_of_unit(grown):
        return f"{upper_first(deadline)}, " + in_lower_case(repair)
    if breach.bound.limit.raisable and can_be_raised(grown):
        return f"{upper_first(deadline)}, " + how_to_raise(grown) + "."
    if relation is not None and relation.inverse:  # more partitions, shards or nodes
        return advise_less_use(with_field_target(grown, analyses)) + f" {deadline}."
    name = breach.subject.component.short_label
    field = f" (`{breach.measured.field}`)" if breach.measured.field else ""
    return f"{upper_first(deadline)}, split '{name}' in two, each with half the data and load{field}."


def _describe_limit_kind(breach: Breach) -> str:
    """Return whose limit it is, such as "the hard limit for Kafka" or the field that sets it."""
    kinds = {
        "hard": "hard limit",
        "default": "default limit",
        "recommended": "recommended maximum",
        "tested": "tested maximum",
    }
    bound = breach.bound
    if bound.said:
        return f"the limit set by `{bound.said}`"
    return f"the {kinds.get(bound.limit.kind, bound.limit.kind)} for {technology_name(breach)}"


def _growth_clears(breach: Breach, growth: Growth, months_ahead: float) -> Iterator[Clear]:
    """Yield a growth that reaches the limit only after the horizon, and a limit that is high enough until then."""
    component = breach.subject.component
    factor = 1 / breach.exposure
    if growth.compound:
        # Round the monthly growth rate down to 0.01%.
        share = math.floor((factor ** (1 / months_ahead) - 1) * 10000) / 10000
        if share > 0:
            yield Clear("growth", share, f"{share * 100:g}%/month", WARNING, component.system)
    else:
        size = float(need(component, "size"))
        megabytes = math.floor((factor - 1) / months_ahead * size / 1e6)
        if megabytes > 0:
            yield Clear(growth.field, megabytes * 1e6 / MONTH, f"{megabytes}MB/month", WARNING, component)
    if breach.bound.limit.raisable and not breach.bound.said:
        yield clear_by_raising(breach, breach.measured.value * growth.factor_after(months_ahead))


@dataclass(frozen=True, slots=True)
class Age(Options):
    """The options of the check.

    A document is old after `years` years. Its limit matters when the use reaches the share `share` of it.
    """

    years: int = 2
    share: float = 0.5


@check(
    "LIM006",
    "limit-older-than-two-years",
    severity=INFO,
    applies=may_have_limits,
    options=Age,
    mentions=LIMIT_KEYS,
    harm=0,
    when=1,
)
def limit_older_than_two_years(component: Component, analyses: Analyses, options: Age) -> Iterator[Finding]:
    """A limit may be out of date, because its source is over two years old.

    What it finds: a limit whose source is more than two calendar years old (option `years`), if the system uses at
    least half of that limit (option `share`). Each component gets one finding that lists all such limits. Limits set in
    the manifest are not reported.

    Why it matters: providers raise quotas and projects remove limits, often without notice. If you plan around an
    outdated value, you shard too early or too late.

    At 3 AM: the limit in the runbook doesn't match the one in the error message.

    How to fix: look up the limit in the current documentation or the provider's console. For a quota or default, set
    the value under `limits`. For a hard limit, override it in a custom technology file (`technologies` in
    archlint.toml).

    When it is wrong: the limit is fixed by a format or protocol that doesn't change.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the example: "KIP-578: Add
    configuration to limit number of partitions", Apache Kafka, 2020,
    https://cwiki.apache.org/confluence/spaces/KAFKA/pages/148641509/.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            mode: zookeeper
            nodes: 6
            topics: {orders: {partitions: 9600, replication_factor: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            mode: zookeeper
            nodes: 30
            topics: {orders: {partitions: 9600, replication_factor: 3}}
    """
    compared = () if isinstance(component, Topic) else _compared_limits(component, analyses)
    if not compared:
        raise NotApplicable
    cutoff_year = analyses.today.year - options.years
    old = {
        breach.bound.limit.name: breach
        for breach in compared
        if breach.bound.limit.source.year < cutoff_year and _is_relevant_limit(breach, options.share)
    }
    if not old:
        return
    breaches = [breach for _, breach in sorted(old.items())]
    oldest = min(breach.bound.limit.source.year for breach in old.values())
    yield Finding(
        at=component,
        field="" if next(iter(old.values())).subject.protocol else _field_of_technology(component),
        message=(
            f"'{component.label}' approaches or exceeds limits known only from old documentation: "
            f"{', '.join(map(_describe_old_limit, breaches))}"
        ),
        summary=f"limits for '{component.label}' come from {oldest} documentation",
        exposure=quotient(analyses.today.year - oldest, options.years),
        evidence=tuple(
            Evidence(name, f"{breach.bound.limit.source.title}, {breach.bound.limit.source.year}")
            for name, breach in sorted(old.items())
        ),
        remedy=_old_limit_remedy(breaches),
    )


def _describe_old_limit(breach: Breach) -> str:
    limit = breach.bound.limit
    return f"{limit.id.replace('_', ' ')} ({figure_of(breach, breach.bound.amount)}, documented in {limit.source.year})"


def _old_limit_remedy(breaches: Sequence[Breach]) -> str:
    advice = f"Check the current {breaches[0].subject.technology.name} documentation, or measure the limit."
    limits = (breach.bound.limit for breach in breaches)
    values = ", ".join(f"{limit.id}: VALUE" for limit in limits if limit.raisable)
    return f"{advice} Declare the result with `limits: {{{values}}}`." if values else advice


def _compared_limits(component: Component, analyses: Analyses) -> Sequence[Breach]:
    """Return all limits that were compared for the component, and for the topics of a broker."""
    # Topics run on the technology of their broker.
    parts = (component, *component.topics.values()) if isinstance(component, Broker) else (component,)
    per_part = [comparison.compared for part in parts if (comparison := analyses.measures.compare(part)) is not None]
    return per_part[0] if len(per_part) == 1 else [breach for breaches in per_part for breach in breaches]


def _is_relevant_limit(breach: Breach, share: float) -> bool:
    """Return whether a documented limit is exceeded, or is at least `share` used by something that can grow.

    A limit that the manifest sets doesn't count.
    """
    limit = breach.bound.limit
    is_set_by_manifest = bool(breach.bound.said)
    if is_set_by_manifest:
        return False
    if exceeds(breach.exposure, 1):
        return True
    return limit.direction == "max" and limit.measure not in FIXED and not exceeds(share, breach.exposure)


def _field_of_technology(component: Component) -> str:
    return "technology" if hasattr(component.spec, "technology") else ""
