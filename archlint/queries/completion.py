"""Judges whether the work that a flow starts ends within its `completion`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.supplies import rate_without_backlog
from archlint.analysis.formulas.tail import slowest_statistic
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.consumers import active_consumers, pace_in_group
from archlint.analysis.load.topics.consumer_demand import longest_wait, rate_within_lag
from archlint.analysis.peak_overloads import PeakOverload
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.started_work import work_started_by
from archlint.analysis.values import Known
from archlint.plugin import show
from archlint.queries.completion_outages import long_outages
from archlint.records import dataclass
from archlint.system.elements import Consume, Flow, Topic, stated


@dataclass(frozen=True, slots=True)
class Completion:
    """The target time in seconds (`promised`) to finish all processing for a request. `met` is None if unknown.

    `reason` explains the verdict.
    """

    promised: float
    met: bool | None
    reason: str


@dataclass(frozen=True, slots=True)
class _Fault:
    """Why the work misses the promise, or may miss it. A question asks for a figure that is not stated."""

    met: bool | None
    reason: str
    is_question: bool = False


def completion_of(flow: Flow, analyses: Analyses, overloads: Iterable[PeakOverload] = ()) -> Completion | None:
    """Return the verdict on the flow's `completion`, or None if it promises none."""
    promised = stated(SloScope.objective(flow), "completion")
    if promised is None or flow.entry is None:
        return None
    work = work_started_by([(flow, flow.entry)])
    consumes = [part for part in work if isinstance(part, Consume)]
    faults = [fault for consume in consumes for fault in _faults(consume, promised, analyses)]
    outages = long_outages(flow, work, promised, analyses)
    faults += (_Fault(False if outage.is_certain else None, outage.reason) for outage in outages)
    faults += (
        _Fault(None, f"'{overload.component}' is overloaded at peak")
        for overload in overloads
        if not overload.is_assumed and not overload.is_hot_partition  # a partition is judged by its wait, below
    )
    if faults:
        worst = min(faults, key=lambda fault: (fault.met is None, fault.is_question))
        return Completion(promised, worst.met, worst.reason)
    if not consumes and any(reached.is_later for reached in work.values()):
        return Completion(promised, None, "archlint can't tell how long asynchronous calls and saga steps take")
    if not consumes:
        return Completion(promised, None, "no consumer receives its messages")
    # All steps may follow each other.
    total = sum(map(_longest_step, consumes))
    if exceeds(total, promised):
        return Completion(promised, None, f"its steps take {show(total, 's')} if they run in sequence")
    if waits := dict(_backlog_waits(consumes, analyses)):
        slowest = max(waits, key=waits.__getitem__)
        wait = waits[slowest]
        reason = (
            f"'{slowest.consumer.label}' builds a backlog at peak, "
            f"so messages wait up to {show(wait, 's')} if the peak lasts an hour"
        )
        return Completion(promised, None if exceeds(wait, promised) else True, reason)
    return Completion(promised, True, "consumers keep up at peak")


def _backlog_waits(consumes: list[Consume], analyses: Analyses) -> Iterator[tuple[Consume, float]]:
    """Yield each consumer that falls behind at peak, with the longest wait of a message in seconds."""
    load = analyses.load
    for consume in consumes:
        rate = rate_without_backlog(consume, load)
        if consume.topic is not None and rate and exceeds(load.at_least(consume.topic), rate):
            yield consume, longest_wait(consume.topic, load, rate)


def _faults(consume: Consume, promised: float, analyses: Analyses) -> Iterator[_Fault]:
    """Yield why the consumer misses the promise, or may miss it."""
    name = consume.consumer.label
    if exceeds(step := _longest_step(consume), promised):
        yield _Fault(False, f"a message takes up to {show(step, 's')} in '{name}'")
    elif consume.topic is not None:
        yield from _faults_of_pace(consume, consume.topic, promised, analyses)


def _faults_of_pace(consume: Consume, topic: Topic, promised: float, analyses: Analyses) -> Iterator[_Fault]:
    name = consume.consumer.label
    count = active_consumers(consume)
    each = pace_in_group(consume)
    if not isinstance(count, Known) or each is None or not each.proves_room:
        yield _Fault(None, f"set `per_instance` and the instance count of '{name}'", is_question=True)
        return
    pace = count.value * each.rate
    fastest = count.value * each.fastest.rate
    handles = f"'{name}' handles {show(pace, '/s')}" + (" if batches run in sequence" if each.parallel else "")
    mean = analyses.load.mean_of_topic_at_least(topic)
    if mean and not exceeds(pace, mean):
        met = None if exceeds(fastest, mean) else False
        yield _Fault(met, f"{handles}, so it never catches up with an average of {show(mean, '/s')}")
    elif not isinstance(analyses.load.of_topic(topic), Known):
        yield _Fault(None, f"set `rate` on each publisher to '{topic.label}'", is_question=True)
    elif exceeds(needed := rate_within_lag(topic, analyses.load, promised), pace):
        yield _Fault(None, f"{handles}, but a one-hour peak needs {show(needed, '/s')}")


def _longest_step(consume: Consume) -> float:
    """Return the longest stated seconds from the arrival of a message to the end of its work; 0 without any."""
    _, processing = slowest_statistic(consume.spec.processing) or ("", 0.0)
    return max(processing, float(consume.spec.peak_lag or 0.0))
