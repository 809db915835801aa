"""Checks whether the work that a flow starts finishes within its `completion` target."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import ClassVar

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.limits import is_overloaded_at_peak
from archlint.analysis.formulas.tail import slowest_statistic
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.consumers import pace_in_group
from archlint.analysis.load.topics.consumer_demand import longest_wait, rate_within_lag
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.started_work import ReachedWork, work_started_by
from archlint.analysis.throttling import drain_of
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.usage.drain import Drain
from archlint.analysis.usage.model import Usage
from archlint.analysis.values import Known
from archlint.plugin import show
from archlint.queries.completion_losses import delays_after_loss
from archlint.queries.completion_outages import long_outages
from archlint.system.elements import Component, Consume, Element, Flow, Topic, given, stated

_WORST_FIRST = (False, None, True)


class Completion(Struct, frozen=True):
    """The target time in seconds (`target`) to finish all processing for a request. `met` is None if unknown.

    `reason` explains the verdict.
    """

    JSON_KEYS: ClassVar[dict[str, str]] = {"target": "promised"}

    target: float
    met: bool | None
    reason: str
    _lacks_data: bool = False
    _assumed_work: tuple[str, ...] = ()

    @property
    def assumed_work(self) -> tuple[str, ...]:
        """Return the labels of the components that do the work if default rates change the result, or else none."""
        return self._assumed_work

    @property
    def lacks_data(self) -> bool:
        """Return whether only missing data leaves the verdict open."""
        return self._lacks_data

    @property
    def has_no_known_risk(self) -> bool:
        return bool(self.met) or self._lacks_data


class _Delay(Struct, frozen=True):
    """A reason why the target is or may be missed. With `is_question`, it asks for a missing value."""

    met: bool | None
    reason: str
    is_question: bool = False


def completion_of(flow: Flow, analyses: Analyses, overloaded: Sequence[str] = ()) -> Completion | None:
    """Return the verdict on the flow's `completion`, or None if it has no such target.

    `overloaded` has the labels of the saturated components that the flow's requests need.
    """
    target = stated(SloScope.objective(flow), "completion")
    if target is None or flow.entry is None:
        return None
    work = work_started_by([(flow, flow.entry)])
    result = _verdict(flow, work, target, analyses, overloaded)
    if analyses.without_default_load is analyses:
        return result
    # A default rate can put the target in doubt, but only the declared load proves that it is met or missed.
    declared = _verdict(flow, work, target, analyses.without_default_load, overloaded)
    is_better = _WORST_FIRST.index(result.met) > _WORST_FIRST.index(declared.met)
    if is_better or result == declared or (result.lacks_data and declared.lacks_data):
        return declared
    labels = tuple(part.label for part in work if isinstance(part, Component))
    return replace(result, met=result.met if result.met == declared.met else None, _assumed_work=labels)


def _verdict(
    flow: Flow, work: Mapping[Element, ReachedWork], target: float, analyses: Analyses, overloaded: Sequence[str]
) -> Completion:
    """Return whether the flow's work finishes within `target` seconds at the load of `analyses`."""
    consumes = [part for part in work if isinstance(part, Consume)]
    at_peak = {consume: drain_of(consume, analyses, at_peak=True) for consume in consumes if consume.topic}

    delays = [delay for consume in consumes for delay in _consumer_delays(consume, at_peak, target, analyses)]
    outages = long_outages(flow, work, target, analyses)
    delays += (_Delay(False if outage.is_certain else None, outage.reason, outage.is_question) for outage in outages)
    bottlenecks = (*_overloaded_in_background(work, analyses), *overloaded)
    delays += (_Delay(met=None, reason=f"'{name}' is overloaded at peak") for name in bottlenecks)
    if delays:
        # A certain miss comes first, then a possible one, then a question.
        worst = min(delays, key=lambda delay: (delay.met is None, delay.is_question))
        return Completion(target, worst.met, worst.reason, worst.is_question)

    if not consumes and any(reached.is_later for reached in work.values()):
        reason = "archlint can't tell how long asynchronous calls and saga steps take"
        return Completion(target, met=None, reason=reason, _lacks_data=True)
    if not consumes:
        return Completion(target, met=None, reason="no consumer receives its messages")

    # All steps may follow each other.
    total = sum(map(_longest_step, consumes))
    if exceeds(total, target):
        return Completion(target, met=None, reason=f"its steps take {show(total, 's')} if they run in sequence")
    if waits := dict(_backlog_waits(at_peak, analyses)):
        return _backlog_verdict(waits, target)
    return Completion(target, met=True, reason="consumers keep up at peak")


def _overloaded_in_background(work: Mapping[Element, ReachedWork], analyses: Analyses) -> Iterator[str]:
    """Yield the labels of the overloaded brokers, and of the overloaded components that no request waits for."""
    for part, reached in work.items():
        if isinstance(part, Topic) and is_overloaded_at_peak(part.broker, analyses.load):
            yield part.broker.label
        elif isinstance(part, Component) and reached.is_later and is_overloaded_at_peak(part, analyses.load):
            yield part.label


def _backlog_verdict(waits: Mapping[Consume, float], target: float) -> Completion:
    """Return "met" if the longest wait in a backlog is within the target, and otherwise "unknown"."""
    slowest = max(waits, key=waits.__getitem__)
    wait = waits[slowest]
    reason = (
        f"'{slowest.consumer.label}' builds a backlog at peak, "
        f"so messages wait up to {show(wait, 's')} if the peak lasts an hour"
    )
    return Completion(target, None if exceeds(wait, target) else True, reason)


def _backlog_waits(at_peak: Mapping[Consume, Drain], analyses: Analyses) -> Iterator[tuple[Consume, float]]:
    """Yield each consumer that falls behind at peak, with the longest wait of a message in seconds."""
    for consume, drain in at_peak.items():
        if exceeds(drain.arriving, drain.rate):
            yield consume, longest_wait(given(consume.topic), analyses.load, drain.rate)


def _consumer_delays(
    consume: Consume, at_peak: Mapping[Consume, Drain], target: float, analyses: Analyses
) -> Iterator[_Delay]:
    """Yield why the consumer misses the completion target, or may miss it."""
    name = consume.consumer.label
    if exceeds(step := _longest_step(consume), target):
        yield _Delay(met=False, reason=f"a message takes up to {show(step, 's')} in '{name}'")
    elif consume.topic is not None:
        yield from _throughput_delays(consume, at_peak[consume], target, analyses)
        if analyses.measures.is_throttled(consume.topic) or is_overloaded_at_peak(consume.topic, analyses.load):
            yield _Delay(met=None, reason=f"'{consume.topic.label}' can't accept all messages at peak")


def _throughput_delays(consume: Consume, peak: Drain, target: float, analyses: Analyses) -> Iterator[_Delay]:
    """Yield the first reason why the consumer's throughput is, or may be, too low to finish within `target` seconds."""
    topic = given(consume.topic)
    group = consumer_usage(consume, analyses.load)
    is_capacity_known = group is not None and group.basis.proves_room
    mean = drain_of(consume, analyses, at_peak=False)
    if mean.arriving and not mean.keeps_up and (is_capacity_known or mean.limited_by):
        # The miss is certain only if even the best-case rate is too low.
        met = None if exceeds(mean.best_rate, mean.arriving) else False
        average = show(mean.arriving, "/s")
        yield _Delay(met, f"{_rate_text(consume, mean, analyses)}, so it never catches up with an average of {average}")
    elif not is_capacity_known:
        yield _Delay(
            met=None,
            reason=f"set `per_instance` and the instance count of '{consume.consumer.label}'",
            is_question=True,
        )
    elif not isinstance(analyses.load.of_topic(topic), Known):
        # A `share` only gives a rate if the publisher's own load is known.
        loads = (analyses.load.requests(publish.publisher) for publish in topic.publishers)
        field = "share" if all(isinstance(load, Known) and load.value for load in loads) else "rate"
        yield _Delay(met=None, reason=f"set `{field}` on each publisher to '{topic.label}'", is_question=True)
    else:
        yield from _peak_delays(consume, peak, given(group), target, analyses)
        yield from (_Delay(met=None, reason=reason) for reason in delays_after_loss(consume, target, analyses))


def _peak_delays(consume: Consume, peak: Drain, group: Usage, target: float, analyses: Analyses) -> Iterator[_Delay]:
    """Yield the first reason why a consumer group with a known capacity and load may miss `target` seconds at peak."""
    topic = given(consume.topic)
    needed = rate_within_lag(topic, analyses.load, target)
    if exceeds(needed, peak.rate):
        reason = f"{_rate_text(consume, peak, analyses)}, but a one-hour peak needs {show(needed, '/s')}"
        if peak.rate and group.is_uneven:  # the group's rates hide how late its busiest consumer is
            reason += f", so messages wait up to {show(longest_wait(topic, analyses.load, peak.rate), 's')}"
        yield _Delay(met=None, reason=reason)
    elif peak.limited_by not in (None, consume.consumer) and exceeds(peak.arriving, peak.rate):
        # A dependency rejects the excess, so those messages fail instead of waiting.
        yield _Delay(met=None, reason=f"'{given(peak.limited_by).label}' is overloaded at peak")
    elif not isinstance(analyses.load.mean_of_topic(topic), Known) and group.is_overloaded:
        yield _Delay(
            met=None, reason=f"{_rate_text(consume, peak, analyses)}, less than its peak. Set `mean` on the flow"
        )


def _rate_text(consume: Consume, drain: Drain, analyses: Analyses) -> str:
    """Return how many messages the consumer's group can process, and what limits it."""
    handles = f"'{consume.consumer.label}' handles {show(drain.rate, '/s')}"
    if drain.limited_by is consume.consumer:
        return f"{handles} within its replicas and pools"
    if drain.limited_by is not None:
        return f"{handles} (limited by '{drain.limited_by.label}')"
    if given(consumer_usage(consume, analyses.load)).is_uneven:
        handles += " before its busiest consumer is saturated"
    return f"{handles} if batches run in sequence" if given(pace_in_group(consume)).parallel else handles


def _longest_step(consume: Consume) -> float:
    """Return the consumer's declared processing time or peak lag in seconds, whichever is longer; 0 if unset."""
    _, processing = slowest_statistic(consume.spec.processing) or ("", 0.0)
    return max(processing, float(consume.spec.peak_lag or 0.0))
