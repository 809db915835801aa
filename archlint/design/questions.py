"""The questions that a design asks its owners, and how the design changes with the best and the worst answer."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import counted
from archlint.common.time_units import MONTH
from archlint.design.drafting.messages import partitions
from archlint.design.measurements import MEASUREMENTS
from archlint.design.plan import Plan, Planner
from archlint.design.quantities import written
from archlint.design.reasons import parts_of
from archlint.design.requirements import Requirements
from archlint.design.scoring import misses_without_analysis
from archlint.design.workload import GROWTH_MONTHS, KNOWN_DOMAINS, Assumption, Workload, objective_of, workload_of


class SizingCase(Struct, frozen=True):
    """The same design if the answer is `value`: the resized component, approximate USD per month and missed targets."""

    value: str
    size: str
    cost: float
    misses: tuple[str, ...]


class Unanswered(Struct, frozen=True):
    """A capacity that only the owners can know. `sized_for` is assumed until the requirements set `key`."""

    key: str
    question: str
    sized_for: str
    ends: tuple[SizingCase, ...]


class RequirementQuestion(Struct, frozen=True):
    """A question that the user answers by setting `keys` in the requirements."""

    keys: tuple[str, ...]
    text: str

    def __str__(self) -> str:
        return f"{', '.join(self.keys)}: {self.text}"


_QUESTIONS = {
    "reads": "how many requests are read-only?",
    "searches": "how many of the reads are searches?",
    "queries_per_request": "how many queries does a request make?",
    "mean": "what is the average request rate over 30 days?",
    "record": "how large is a record?",
    "data": "how much data is stored?",
    "indexed": "how much of the data is searchable?",
    "cacheable": "what share of reads is the same for all users?",
    "pages": "how many distinct responses do cacheable reads return?",
    "max_age": "how long may a CDN cache a response? Longer means more cache hits.",
    "fan_out": "how many connections is each write pushed to?",
    "file_size": "how large is a file?",
    "uploads": "how many files are uploaded per second at peak?",
    "downloads": "how many files are downloaded per second at peak?",
    "growth": "how fast do load and data grow?",
}
LARGE_DATA = 10e12
"""Bytes above which the data is seldom all rows in use."""
_PART_SIZED_BY = {"request_time": "service", "search_time": "search nodes"}


def open_assumptions(plan: Plan) -> list[Assumption]:
    """Return the assumptions that this design depends on."""
    store = plan.choice.store
    used = {
        "query_time": store.is_postgresql and plan.load.reads > 0,
        "transaction_time": store.writes == "majority" and not store.managed,
        "search_time": plan.index is not None,
        "partition_throughput": plan.log is not None,
    }
    return [assumption for assumption in plan.load.assumptions if used.get(assumption.of, True)]


def question_of(assumption: Assumption) -> RequirementQuestion:
    """Return the question that asks the user to replace an assumed value."""
    if assumption.of in MEASUREMENTS:
        return RequirementQuestion(
            (assumption.of,), f"{MEASUREMENTS[assumption.of].question} Sized for {assumption.value}"
        )
    return RequirementQuestion((assumption.of,), f"{_QUESTIONS[assumption.of]} Assumed {assumption.value}")


def questions_of(plan: Plan) -> Iterator[RequirementQuestion]:
    """Yield the questions for the owners about all that the plan had to assume."""
    if objective_of(plan.asked) is None:
        yield RequirementQuestion(
            ("objective",), "what is your availability SLO? At 99.9% or above, the design survives a zone outage"
        )
    yield from map(question_of, open_assumptions(plan))
    yield from questions_on_kinds(plan.asked, plan.load)
    load = plan.load
    # Ask if a month of writes adds far more data than the declared size and growth account for.
    added = load.writes * load.mean_share * load.record_size * MONTH
    growth = load.data * (load.yearly_growth_factor - 1) / GROWTH_MONTHS
    if added > max(3 * growth, load.data / 4):
        yield RequirementQuestion(
            ("data",),
            f"are records overwritten or expired? Assumed yes. Otherwise, writes add {written(added, 'bytes')} "
            f"per month and reach the size in `data` after {written(load.data / added * MONTH, 'duration')}",
        )


def questions_on_kinds(requirements: Requirements, load: Workload) -> Iterator[RequirementQuestion]:
    """Yield the questions whose answers may change the kind of design, not only its size."""
    if load.data > LARGE_DATA and not (load.files or load.cold):
        yield RequirementQuestion(
            ("files", "cold"), "how much data is files, or is never read? Object storage costs 90% less. Assumed none"
        )
    if not load.domain_words & KNOWN_DOMAINS:
        unknown = "" if requirements.domain is None else f"`{requirements.domain}` isn't recognised, so "
        examples = "payments, saas, news, feed, chat or iot"
        yield RequirementQuestion(
            ("domain",), f"{unknown}which is closest: {examples}? Assumed queries need joins and reads may be stale"
        )


def unanswered_of(plan: Plan, cost: float) -> Iterator[Unanswered]:
    """Yield each capacity that the plan assumes, with the design at its best and its worst published value."""
    for assumption in open_assumptions(plan):
        if (measurement := MEASUREMENTS.get(assumption.of)) is not None:
            best, _, worst = measurement.published(plan.offers)
            ends = tuple(_design_with_answer(plan, cost, assumption.of, value) for value in (best, worst))
            yield Unanswered(assumption.of, measurement.question, assumption.value, ends)


def _design_with_answer(plan: Plan, cost: float, key: str, value: float) -> SizingCase:
    """Return the size, cost and missed constraints of the same design if the requirement `key` had this value."""
    requirements = replace(plan.asked, **{key: value})
    resized = Planner(requirements, workload_of(requirements, plan.offers), plan.offers).plan(plan.choice)
    if key == "partition_throughput":
        size = counted(sum(partitions(resized, group) for group in resized.consumers), "partition")
    else:
        size = next(part.option for part in parts_of(resized) if part.kind == _PART_SIZED_BY.get(key, "store nodes"))
    cost += resized.billed + resized.staff_cost - plan.billed - plan.staff_cost
    misses = [miss.constraint for miss in misses_without_analysis(resized)]
    misses += ["budget"] if requirements.budget is not None and cost > requirements.budget else []
    return SizingCase(MEASUREMENTS[key].shown(value), size, cost, tuple(dict.fromkeys(misses)))
