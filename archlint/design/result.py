"""The answer of `archlint design` as data: the manifest, its assumptions, and why other designs were rejected."""

from __future__ import annotations

import math
from collections.abc import Iterator
from functools import cache, reduce
from itertools import islice
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.design.assumed import assumed_values, unmarked, with_origins
from archlint.design.bottlenecks import Bottleneck, bottleneck
from archlint.design.budget import egress_cost
from archlint.design.conflicts import format_constraint, possible_if_relaxed, smallest_clash
from archlint.design.drafting.fields import Fields
from archlint.design.drafting.manifest import manifest_of
from archlint.design.hot_keys import BusiestKey, KeyTrials, paths_of_share
from archlint.design.measurements import MEASUREMENTS
from archlint.design.near_misses import near_misses, what_to_measure
from archlint.design.offers import Offers
from archlint.design.plan import Plan
from archlint.design.practices import ToBuild, to_build
from archlint.design.questions import (
    RequirementQuestion,
    Unanswered,
    open_assumptions,
    question_of,
    questions_of,
    questions_on_kinds,
    unanswered_of,
)
from archlint.design.reasons import DesignChoice, left_out, obligations_of, parts_of, unpriced_of
from archlint.design.requirements import Requirements
from archlint.design.scope import not_tried, patterns_of, primitives_of, why_impossible
from archlint.design.scoring import Scorer
from archlint.design.search import ScoredPlan, Search
from archlint.design.validation import RequirementVerdict, key_verdicts, unproven_requirements, verdicts_of
from archlint.design.workload import USUAL_DATA
from archlint.design.writing import flow_style, manifest_text
from archlint.engine.findings.priority import is_single_point
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.manifest.field_paths import format_route, split_route
from archlint.plugin import ERROR, WARNING, Trait
from archlint.queries.cost_change import Bill, bill_of
from archlint.queries.slo import objectives


class AssumedValue(Struct, frozen=True):
    """An assumed value in the manifest, with its path and source."""

    path: str
    value: str
    source: str


class Rejected(Struct, frozen=True):
    """A rejected option and the reason, including the deciding number."""

    kind: str
    option: str
    reason: str


class Proposal(Struct, frozen=True):
    """A design. `cost` is USD per month, including operations staff (`people`). `weight` counts things to operate."""

    parts: tuple[DesignChoice, ...]
    cost: float
    people: float
    availability: float
    latency_p99: float
    weight: int
    _at_slas: float = 1.0

    @property
    def at_slas(self) -> float:
        """Return the availability if providers only meet their published SLAs."""
        return self._at_slas


class NearMiss(Struct, frozen=True):
    """A cheaper design ruled out only by assumed values, with the targets it `misses` and what to `measure`."""

    proposal: Proposal
    misses: tuple[str, ...]
    measure: tuple[str, ...]


class Conflict(Struct, frozen=True):
    """One constraint in the smallest set that can't be met together. `asked` is its required value."""

    constraint: str
    asked: str
    gives: str

    @property
    def key(self) -> str:
        """Return the requirement's key. Each required capability has the key `requires`."""
        return split_route(self.constraint)[0]


class Billed(Struct, frozen=True):
    """The cost of a component, or of data transfer (`transfer`), in USD per month."""

    part: str
    cost: float


class Design(Struct, frozen=True):
    """The result of `archlint design`. `manifest` is empty if no design that was tried meets the constraints.

    In that case, `conflict` lists the conflicting constraints. Those in `beside` contribute, but dropping one alone
    wouldn't help. Those in `further` have a separate conflict. `not_tried` lists kinds of design that weren't
    considered. Only `forbidden` means that no design of any kind is possible.

    `ask` lists the unset requirement keys that affect the design most, and `questions` asks for them. `kept` is the
    probability of meeting the SLO over 30 days. `egress` is the maximum extra USD per month if users are on the
    internet. `unanswered` lists capacities that only the owners can know. `unpriced` lists what the cost excludes.
    `warnings` come from running `archlint check` on the manifest. `build` lists what the team must implement for the
    manifest to be accurate.
    """

    outcome: Literal["designed", "impossible"]
    manifest: str
    proposal: Proposal | None
    validation: tuple[RequirementVerdict, ...]
    rejected: tuple[Rejected, ...]
    alternatives: tuple[Proposal, ...]
    assumptions: tuple[AssumedValue, ...]
    ask: tuple[str, ...]
    obligations: tuple[str, ...]
    conflict: tuple[Conflict, ...]
    beside: tuple[str, ...]
    further: tuple[str, ...] = ()
    questions: tuple[str, ...] = ()
    kept: float | None = None
    egress: float | None = None
    unanswered: tuple[Unanswered, ...] = ()
    primitives: tuple[str, ...] = ()
    patterns: tuple[str, ...] = ()
    bottleneck: Bottleneck | None = None
    bill: tuple[Billed, ...] = ()
    unpriced: tuple[str, ...] = ()
    warnings: tuple[str, ...] = ()
    not_tried: tuple[str, ...] = ()
    forbidden: str | None = None
    near_miss: NearMiss | None = None
    busiest_key: BusiestKey | None = None
    build: tuple[ToBuild, ...] = ()
    _questions: tuple[RequirementQuestion, ...] = ()

    @property
    def questions_without_measurements(self) -> list[RequirementQuestion]:
        """Return the questions other than those in `unanswered`, which need a measurement."""
        measured_keys = {measurement.key for measurement in self.unanswered}
        return [question for question in self._questions if measured_keys.isdisjoint(question.keys)]


_HEADING = (
    "Designed by archlint from your requirements. Assumed values are listed under `origins`.",
    "Replace each with your own value, delete its `origins` entry, and run `archlint check` again.",
)


def design(requirements: Requirements, request: Request, alternatives: int = 0) -> Design:
    """Return the cheapest design that meets all constraints, or else the smallest set of them that conflict.

    `request` has the date, and the technologies and prices to use. Raises CatalogueError if these are invalid.
    """
    search = Search(requirements, Scorer(request.today, Offers(request.technologies, request.prices)))
    while len(search.failed_checks) < MAX_FAILED_CHECKS and (best := search.cheapest()) is not None:
        report = _check_strictly(best.plan, request)
        blocking = next((finding for finding in report.findings if _rules_out_design(finding, best.plan)), None)
        if blocking is None:
            answer = _answer_with_design(search, best, report, alternatives, request)
            return replace(answer, near_miss=_near_miss(search, best.score.usd, request))
        search.failed_checks[best.plan.choice] = f"{blocking.summary or blocking.message} ({blocking.code})"
    return replace(_answer_without_design(search), near_miss=_near_miss(search, math.inf, request))


def _check_strictly(plan: Plan, request: Request) -> Report:
    """Return the report of a full check of the plan's manifest, in which assumed values count as facts."""
    # With `origins`, a finding that needs an estimate would be at most a warning, and the design would pass.
    text = manifest_text(manifest_of(plan), ())
    return run(replace(request, paths=("-",), stdin=text.encode()))


def _near_miss(search: Search, cost: float, request: Request) -> NearMiss | None:
    """Return the cheapest design that narrowly misses some requirements and otherwise passes the full check.

    `cost` is the USD a month of the chosen design. The result is None if no such design is clearly cheaper.
    """
    for candidate, misses in islice(near_misses(search, cost), MAX_FAILED_CHECKS):
        relaxed = reduce(Requirements.without, (miss.constraint for miss in misses), search.asked)
        report = _check_strictly(replace(candidate.plan, asked=relaxed), request)
        if not any(_rules_out_design(finding, candidate.plan) for finding in report.findings):
            measure = tuple(what_to_measure(search, candidate, miss) for miss in misses)
            return NearMiss(_proposal(candidate), tuple(miss.reason for miss in misses), measure)
    return None


def _answer_with_design(
    search: Search, best: ScoredPlan, report: Report, alternatives: int, request: Request
) -> Design:
    """Return the answer for the chosen design, with its verdicts, costs, assumptions and alternatives."""
    plan = best.plan
    analyses = search.scorer.analyses(best.plan)
    sections = manifest_of(plan)
    bill = bill_of(analyses.costs.of(*analyses.systems.values()), ())
    weakest = bottleneck(analyses, request)
    unpriced = (*(f"{gap.name} ({gap.reason})" for gap in bill.gaps), *unpriced_of(plan))
    key = _busiest_key(plan, sections, search.scorer)
    verdicts = (*verdicts_of(plan, best.score, report, analyses, weakest, is_priced=not unpriced), *key_verdicts(key))
    others = []
    if alternatives:
        # Ask for one extra, because the chosen plan may be among them.
        candidates = search.alternatives(alternatives + 1)
        others = [candidate for candidate in candidates if candidate.plan is not plan][:alternatives]
    questions = tuple(questions_of(plan))
    return Design(
        outcome="designed",
        manifest=manifest_text(with_origins(sections), _HEADING),
        proposal=_proposal(best),
        validation=verdicts,
        rejected=tuple(Rejected(*option) for option in (*search.rejected(best), *left_out(plan))),
        alternatives=tuple(sorted(map(_proposal, others), key=lambda proposal: proposal.cost)),
        assumptions=tuple(_listed_assumptions(sections)),
        ask=tuple(assumption.of for assumption in open_assumptions(plan)),
        obligations=(*obligations_of(plan), *unproven_requirements(plan).values(), *_open_obligations(verdicts)),
        conflict=(),
        beside=(),
        questions=tuple(map(str, questions)),
        _questions=questions,
        kept=min((flow.kept[0] for flow in objectives(analyses).flows if flow.kept), default=None),
        egress=egress_cost(plan),
        unanswered=tuple(unanswered_of(plan, best.score.usd)),
        primitives=tuple(primitives_of(plan)),
        patterns=tuple(patterns_of(plan)),
        bottleneck=weakest,
        bill=_billed_parts(bill),
        unpriced=unpriced,
        warnings=tuple(
            f"{finding.summary or finding.message} ({finding.code})"
            for finding in report.findings
            if finding.severity == WARNING
        ),
        not_tried=tuple(not_tried(search.asked, search.load, search.offers)),
        busiest_key=key,
        build=tuple(to_build(plan, sections, search.scorer)),
    )


def _busiest_key(plan: Plan, sections: Fields, scorer: Scorer) -> BusiestKey:
    """Return how large a share of requests one key may get in this design, and what breaks above that."""
    max_share, finding_above = KeyTrials(sections, scorer.analyses_of).limit()
    paths = tuple(format_route(path, sections) for path in paths_of_share(sections))
    return BusiestKey(plan.load.key, plan.asked.busiest_key, max_share, finding_above, paths)


def _listed_assumptions(sections: Fields) -> Iterator[AssumedValue]:
    plain = unmarked(sections)
    for path, assumed in assumed_values(sections):
        yield AssumedValue(format_route(path, plain), flow_style(unmarked(assumed)), assumed.source)


def _open_obligations(verdicts: tuple[RequirementVerdict, ...]) -> list[str]:
    """Return a sentence for what must still be shown before the SLO, budget or busiest key counts as met."""
    titles = {"objective": "Availability", "budget": "Budget", "busiest_key": "Busiest key"}
    rows = (row for row in verdicts if row.constraint in titles and row.obligation)
    return [f"{titles[row.constraint]}: confirm that {row.obligation}." for row in rows]


def _billed_parts(bill: Bill) -> tuple[Billed, ...]:
    """Return the monthly cost of each component and of data transfer, highest first, without those below 0.5 USD."""
    parts = (Billed(name, usd) for name, usd in bill.parts.items() if usd >= 0.5)
    return tuple(sorted(parts, key=lambda part: -part.cost))


DECISIVE = frozenset(("CAP010", "LAW081"))
"""Checks whose warnings, like errors, mean that a design does not do what it was chosen for."""
_LIMIT_CHECKS = frozenset(("LIM001", "LIM002", "LIM160"))
"""Checks whose exposure is a value divided by its documented limit."""
_BEYOND_RECOMMENDED = "LIM004"
_LOST_QUORUM = "LAW152"
_STICKY_PARTITION_KEY = "sticky"
MAX_FAILED_CHECKS = 12
"""How many designs the full check may reject before the search gives up."""


def _rules_out_design(finding: ReportedFinding, plan: Plan) -> bool:
    """Return whether a finding rules out the design: an error, a decisive warning, or an exceeded limit."""
    # A design changes no default, so an exceeded default counts as an error. So does an exceeded recommended limit.
    is_about_limit = _rests_on_default(finding) or finding.code in _LIMIT_CHECKS
    if plan.cells == 1:  # else the manifest has the sum of all cells, which no cluster reaches
        is_about_limit = is_about_limit or finding.code == _BEYOND_RECOMMENDED
    is_beyond_limit = is_about_limit and (finding.exposure or 0) > 1
    return finding.severity == ERROR or finding.code in DECISIVE or is_beyond_limit


def _rests_on_default(finding: ReportedFinding) -> bool:
    """Return whether a finding assumes a default setting, default failure rates, or the default partitioner."""
    if is_single_point(finding) or finding.code == _LOST_QUORUM:
        return bool(finding.assumes)
    return Trait.ASSUMED_DEFAULT in finding.traits or finding.key == _STICKY_PARTITION_KEY


def _proposal(candidate: ScoredPlan) -> Proposal:
    """Return the summary of a design for the answer: its parts, cost, availability and latency."""
    plan = candidate.plan
    score = candidate.score
    return Proposal(
        tuple(parts_of(plan)), score.usd, plan.staff_cost, score.expected, score.p99, score.weight, score.at_slas
    )


def _answer_without_design(failed: Search) -> Design:
    """Return the answer for a search that found no design, with the constraints that conflict."""
    requirements = failed.asked
    search = cache(failed.with_requirements)
    clash = smallest_clash(requirements, _suspect_constraints(failed), search)
    # Measuring the assumed capacities can only resolve a conflict about cost, or about latency alone.
    depends_on_sizes = failed.plans and ("budget" in clash.named or clash.named == ("latency_p99",))
    unmeasured = []
    questions: tuple[RequirementQuestion, ...] = ()
    if depends_on_sizes:
        unmeasured = [assumption for assumption in open_assumptions(failed.plans[0]) if assumption.of in MEASUREMENTS]
        questions = (*questions_on_kinds(requirements, failed.load), *map(question_of, unmeasured))
    return Design(
        outcome="impossible",
        manifest="",
        proposal=None,
        validation=(),
        rejected=tuple(
            Rejected("design", *option) for option in failed.nearest((*clash.named, *clash.others, *clash.further))
        ),
        alternatives=(),
        assumptions=(),
        ask=tuple(assumption.of for assumption in unmeasured),
        obligations=(),
        conflict=tuple(
            Conflict(name, format_constraint(requirements, name), possible_if_relaxed(name, clash.within, search))
            for name in clash.named
        ),
        beside=clash.others,
        further=clash.further,
        questions=tuple(map(str, questions)),
        _questions=questions,
        not_tried=tuple(not_tried(requirements, failed.load, failed.offers)),
        forbidden=why_impossible(requirements, failed.load, failed.offers),
    )


def _suspect_constraints(failed: Search) -> list[str]:
    """Return the constraints that may have ruled out all designs; none if the search gave up after failed checks."""
    if len(failed.failed_checks) >= MAX_FAILED_CHECKS:
        return []
    requirements = failed.asked
    domain_constrains = failed.load.needs_joins or failed.load.needs_scans or "search" in failed.load.domain_words
    constraints = [name for name in requirements.constraints if name != "domain" or domain_constrains]
    if (requirements.data or 0.0) > USUAL_DATA:
        constraints.append("data")
    return constraints
