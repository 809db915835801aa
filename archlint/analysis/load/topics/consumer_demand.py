"""Computes how many messages a second the consumers of a topic must handle, if some may wait."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.pace import JobBurst, periodic_rate, run_of
from archlint.analysis.load.topics.lag import seconds_of_allowed_lag
from archlint.analysis.memo import once
from archlint.analysis.values import Known
from archlint.common.time_units import HOUR
from archlint.system.elements import Consume, Topic

BUSY_HOUR = HOUR
"""How long a daily peak lasts, in seconds: networks are sized for the busy hour (ITU-T E.600)."""


def must_handle(consume: Consume, load: Load) -> float:
    """Return the minimum messages per second that consumers need to catch up and stay within their allowed lag.

    A peak as long as the busy hour must not leave more work than that lag allows.
    """
    topic = consume.topic
    if topic is None:
        return 0.0
    lag = seconds_of_allowed_lag(consume)
    mean = load.mean_of_topic(topic)
    if not isinstance(mean, Known):
        # Nothing shows that the load ever drops, so consumers must keep up with the peak.
        return max(peak_for_consumer(topic, load, lag), load.mean_of_topic_at_least(topic))
    return mean.value if lag is None else max(mean.value, rate_within_lag(topic, load, lag))


def rate_within_lag(topic: Topic, load: Load, lag: float) -> float:
    """Return the minimum messages per second that keep lag within `lag` seconds, in the busy hour and job runs."""
    return max(messages / (seconds + lag) for seconds, messages in _peaks(topic, load))


def longest_wait(topic: Topic, load: Load, rate: float) -> float:
    """Return the seconds that the last message of the busy hour, or of a job's run, waits at this consumption rate."""
    return max(0.0, *(messages / rate - seconds for seconds, messages in _peaks(topic, load)))


def rate_within_length(topic: Topic, load: Load, length: float) -> float:
    """Return the minimum messages per second that keep the backlog within `length`, in the busy hour and job runs."""
    return max((messages - length) / seconds for seconds, messages in _peaks(topic, load) if seconds)


def _peaks(topic: Topic, load: Load) -> Iterator[tuple[float, float]]:
    """Yield the duration in seconds and the message count of the busy hour, and of each job run."""
    runs = _job_bursts_into(topic)
    without_jobs = max(0.0, load.at_least(topic) - sum(run.rate for run in runs))
    for seconds in (BUSY_HOUR, *(run.seconds for run in runs)):
        yield seconds, without_jobs * seconds + sum(run.rate * min(seconds, run.seconds) for run in runs)


def peak_for_consumer(topic: Topic, load: Load, lag: float | None) -> float:
    """Return the topic's peak rate with job bursts smoothed over `lag` seconds, or until the job's next run."""
    peak = load.at_least(topic)
    runs = _job_bursts_into(topic)
    if not runs:
        return peak
    job_means = (periodic_rate(publish) for publish in topic.publishers if run_of(publish) is not None)
    sustained = max(0.0, peak - sum(run.rate for run in runs))
    sustained += sum(mean.value for mean in job_means if isinstance(mean, Known))
    return sustained if lag is None else max(sustained, rate_within_lag(topic, load, lag))


@once
def _job_bursts_into(topic: Topic) -> list[JobBurst]:
    return [run for publish in topic.publishers if (run := run_of(publish)) is not None]
