"""Compares each constraint with the value that the design achieves, and lists the checks that verify it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Literal

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.parts import Own
from archlint.analysis.formulas.thresholds import exceeds
from archlint.common.phrases import counted, listed_names
from archlint.design.bottlenecks import Bottleneck, bottleneck_after_loss
from archlint.design.budget import budget_obligation
from archlint.design.capabilities import IN_CODE, how_provided
from archlint.design.conflicts import format_constraint
from archlint.design.drafting.fields import team_names
from archlint.design.hot_keys import BusiestKey
from archlint.design.measurements import MEASUREMENTS
from archlint.design.plan import RECONNECT, Plan, delivery_rate
from archlint.design.quantities import (
    exact,
    exact_share,
    format_availability,
    money,
    rounded_duration,
    two_digits,
    written,
)
from archlint.design.questions import open_assumptions
from archlint.design.scoring import DesignScore
from archlint.design.sizing import count_after_loss
from archlint.design.storage import has_disks
from archlint.design.workload import KNOWN_DOMAINS, objective_of
from archlint.engine.findings.results import Report
from archlint.plugin import ERROR
from archlint.queries.obligations.guarantees import guarantees
from archlint.system.elements import given

Outcome = Literal["met", "open", "missed"]

CHECKS: Mapping[str, tuple[str, ...]] = {
    "peak": ("LAW130", "LAW125"),
    "reads": ("LAW130",),
    "searches": ("LAW130",),
    "surge": ("LAW135", "LAW138"),
    "data": ("LIM001",),
    "growth": ("LIM005",),
    "objective": ("LAW100",),
    "latency_p99": ("LAW063",),
    "rpo": ("LAW013",),
    "rto": ("OPS060",),
    "budget": ("DEC004",),
    "requires": ("CAP010",),
    "domain": ("LAW011",),
    "regions": ("LAW121",),
    "zones": ("LAW121",),
    "teams": ("LAW053",),
    "externals": ("LAW102",),
    "connections": ("LAW130",),
    "busiest_key": ("LAW080",),
    "stores": (),
    "exclude": (),
}
"""The checks that verify a constraint."""


class RequirementVerdict(Struct, frozen=True):
    """The result for a requirement: `met`, `missed`, or `open` if it couldn't be checked.

    `assumes` lists the assumed values it depends on. With an `obligation`, the design supports the requirement, but the
    result stays `open` until you verify the obligation on the real system.
    """

    constraint: str
    asked: str
    figure: str
    verdict: Outcome
    checks: tuple[str, ...]
    assumes: tuple[str, ...]
    obligation: str | None = None


def unproven_requirements(plan: Plan) -> dict[str, str]:
    """Return what the owners must still do for each requirement that the checks only partly verify."""
    obligations = {}
    if "PerKeyOrder" in plan.asked.requires and not plan.load.streamed and not plan.gateway:
        obligations["PerKeyOrder"] = (
            f"Assign sequence numbers to each {plan.load.key}'s writes in one place. Readers must sort by them and "
            "wait at any gap, because the queue only guarantees order for its own consumers."
        )
    if plan.gateway is not None and plan.asked.latency_p99 is not None:
        obligations["delivery"] = (
            "Measure delivery time from write to client, across outbox, queue, worker and gateway."
        )
    return obligations


def verdicts_of(
    plan: Plan, score: DesignScore, report: Report, analyses: Analyses, bottleneck: Bottleneck | None, is_priced: bool
) -> Iterator[RequirementVerdict]:
    """Yield a verdict for each declared constraint: met, missed, or open if the checks cannot decide it."""
    obligations = unproven_requirements(plan)
    unverified = {row.capability for row in guarantees(analyses) if row.state != "holds"}
    failed = {finding.code for finding in report.findings if finding.severity == ERROR}
    undecided = {group.code for group in report.not_evaluated} - {"CAP010"}  # `unverified` covers that check
    assumed_keys = {assumption.of for assumption in open_assumptions(plan)} | {"failures", "latencies"}
    for constraint, required, achieved, assumes in _constraint_rows(plan, score, analyses, bottleneck):
        if constraint == "requires" and required in IN_CODE:
            _, to_confirm = IN_CODE[required]  # only the application's code can provide this capability
            yield RequirementVerdict(constraint, required, achieved, "open", (), (), to_confirm)
            continue
        if constraint == "requires" and required in unverified:
            yield RequirementVerdict(
                constraint, required, achieved, "open", (), (), "needs a test, because the manifest can't verify it"
            )
            continue
        if obligation := obligations.get(required if constraint == "requires" else constraint):
            yield RequirementVerdict(constraint, required, achieved, "open", (), (), obligation)
            continue
        if constraint == "budget" and (obligation := budget_obligation(plan, score.usd, is_priced)):
            yield RequirementVerdict(constraint, required, f"at least {achieved}", "open", (), (), obligation)
            continue
        if constraint == "objective" and (obligation := _availability_obligation(plan, score, analyses)):
            yield RequirementVerdict(constraint, required, achieved, "open", (), assumes, obligation)
            continue
        codes = CHECKS[constraint]
        is_open = undecided & {*codes} or (constraint == "domain" and not plan.load.domain_words & KNOWN_DOMAINS)
        verdict: Outcome = "met"
        if failed.intersection(codes):
            verdict = "missed"
        elif is_open:
            verdict = "open"
        yield RequirementVerdict(
            constraint, required, achieved, verdict, codes, tuple(name for name in assumes if name in assumed_keys)
        )


def _availability_obligation(plan: Plan, score: DesignScore, analyses: Analyses) -> str | None:
    """Return what must be confirmed before the SLO counts as likely, or None."""
    if exceeds(1 - score.at_slas, 1 - given(objective_of(plan.asked))):
        return "the managed services do better than their SLAs, which allow more downtime than the SLO"
    availabilities = {}
    for flow in analyses.budget_owners.flows:
        for part in flow.required:
            if isinstance(part, Own):
                availabilities[part.of.label] = analyses.availability.parts.figure_of_whole(part)
    names = [name for name, value in availabilities.items() if value is not None and value.basis == "unknown"]
    if names:
        return f"downtime in {listed_names(names)} fits the SLO. The estimate excludes it, because no SLA is known"
    return None


def key_verdicts(key: BusiestKey) -> list[RequirementVerdict]:
    """Return the verdict on the busiest key if the requirements set it, else nothing."""
    if key.stated is None:
        return []
    asked = exact_share(key.stated)
    achieved = f"up to {exact_share(key.most)}"
    if exceeds(key.stated, key.most):  # the search lets only a doubtful finding pass
        obligation = f"writes to the busiest {key.name} are spread over many rows"
        return [RequirementVerdict("busiest_key", asked, f"{achieved} on one row", "open", (), (), obligation)]
    return [RequirementVerdict("busiest_key", asked, achieved, "met", CHECKS["busiest_key"], ("latencies",))]


Row = tuple[str, str, str, tuple[str, ...]]


def _constraint_rows(
    plan: Plan, score: DesignScore, analyses: Analyses, bottleneck: Bottleneck | None
) -> Iterator[Row]:
    """Yield each declared constraint with its required value, the design's value, and the assumptions behind it."""
    requirements = plan.asked
    layout = plan.layout
    yield from _load_rows(plan, *_weakest_part(plan, analyses, bottleneck))
    loss = f"in a {layout.outage_scope} outage"
    for name, achieved, assumes in (
        ("objective", f"{format_availability(score.expected)} expected", ("failures",)),
        (
            "latency_p99",
            rounded_duration(score.p99) + (" for requests" if plan.gateway else ""),
            ("request_time", "search_time", "queries_per_request", "latencies"),
        ),
        ("rpo", f"{written(plan.rpo, 'duration')} {loss}", ("latencies",) if plan.rpo else ()),
        ("rto", f"{written(plan.rto, 'duration')} {loss}", ("failures",)),
        ("budget", money(score.usd), (*MEASUREMENTS, "queries_per_request", "mean", "record", "data")),
        ("domain", _describe_consistency(plan), ()),
        ("stores", plan.choice.store.name, ()),
        ("exclude", plan.choice.store.name, ()),
        ("regions", counted(len(layout.regions), "region"), ()),
        ("zones", counted(layout.zones, "zone"), ()),
        ("teams", f"owned by {counted(len(team_names(plan)), 'team')}", ()),
        ("externals", _describe_external_calls(plan), ()),
    ):
        if getattr(requirements, name) not in (None, ()):
            required = format_constraint(requirements, name, budget_unit="USD")
            yield name, required, achieved, assumes
    if plan.gateway is not None and requirements.latency_p99 is not None:
        yield (
            "delivery",
            format_constraint(requirements, "latency_p99"),
            f"about {rounded_duration(plan.delivery_time)} to reach a client",
            (),
        )
    for label in requirements.requires:
        yield "requires", label, how_provided(plan, label.partition("(")[0]), ()


def _describe_consistency(plan: Plan) -> str:
    if plan.load.needs_strong_reads:
        return "reads see the latest write"
    return "reads may be stale" if plan.load.domain_words & KNOWN_DOMAINS else "unknown, so reads may be stale"


def _describe_external_calls(plan: Plan) -> str:
    if not plan.asked.awaited_externals:
        return "called from a queue"
    return "slow calls are queued" if plan.retrier else "slow calls degrade the response"


def _weakest_part(plan: Plan, analyses: Analyses, bottleneck: Bottleneck | None) -> tuple[float, str]:
    """Return the multiple of the peak that the design serves after a loss, and in brackets what limits it."""
    layout = plan.layout
    after_loss = given(bottleneck_after_loss(analyses, layout.outage_scope))
    if bottleneck is not None and two_digits(bottleneck.times) < two_digits(after_loss.times):
        return bottleneck.times, f"({bottleneck.part})"  # a limit that no size shows, such as connections
    loss = f", 1 {layout.outage_scope} down" if layout.failure_domains > 1 else ""
    return after_loss.times, f"({after_loss.part}{loss})"


def _load_rows(plan: Plan, factor: float, weakest: str) -> Iterator[Row]:
    """Yield the constraint rows for load and data. The `weakest` part serves `factor` times the peak."""
    requirements = plan.asked
    load = plan.load
    assumes = (*MEASUREMENTS, "queries_per_request", "reads", "pages", "max_age")
    # Round down, but not below a surge that the design survives.
    factor = max(two_digits(factor), min(factor, load.surge))
    if requirements.peak:
        yield (
            "peak",
            exact(requirements.peak, "rate"),
            f"{written(factor * requirements.peak, 'rate')} {weakest}",
            assumes,
        )
    if requirements.reads:
        served = (
            f"{written(factor * requirements.reads, 'rate')} {'at the same time' if requirements.peak else weakest}"
        )
        yield "reads", exact(requirements.reads, "rate"), served, assumes
    if requirements.searches:
        served = written(factor * requirements.searches, "rate")
        yield "searches", exact(requirements.searches, "rate"), f"{served} at the same time", assumes
    if requirements.surge is not None:
        excess_handling = {"wait": "excess traffic waits", "shed": "excess traffic is shed"}.get(
            requirements.excess or ""
        )
        yield "surge", format_constraint(requirements, "surge"), excess_handling or written(factor, "multiple"), assumes
    if plan.gateway is not None:
        room = count_after_loss(plan.gateway.fewest, plan.layout.failure_domains) * plan.gateway.each - delivery_rate(
            load
        )
        yield (
            "connections",
            written(load.connections, "amount"),
            f"room for {written(room * RECONNECT, 'amount')}",
            assumes,
        )
    if requirements.data is not None:
        yield _data_row(plan, requirements.data)
    if requirements.growth is not None:
        year = f"sized for {written(load.yearly_growth_factor, 'multiple')} after a year"
        yield "growth", written(requirements.growth, "growth"), year, assumes


def _data_row(plan: Plan, required_bytes: float) -> Row:
    """Return the row for `data`: the usable disk space if disks hold it all uncompressed, else its size in a year."""
    store = plan.choice.store
    if has_disks(store) and plan.load.data == required_bytes and store.model != "time-series":
        usable_bytes = plan.store.disk * plan.store.nodes / plan.store.copies
        achieved = f"disks for {written(usable_bytes, 'bytes')}"
    else:
        achieved = f"room for {written(required_bytes * plan.load.yearly_growth_factor, 'bytes')}"
    return "data", exact(required_bytes, "bytes"), achieved, ()
