"""Reads a k6 summary, from `handleSummary` or `--summary-export`, and checks it against the flows' load claims.

People edit the script or use their own, so its measurements count, and its own verdict doesn't.
"""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterator, Sequence
from typing import Any, NamedTuple

from archlint.plugin import show
from archlint.queries.experiments.k6 import RAMP
from archlint.queries.experiments.results import ExperimentResult, ExperimentRun, as_dict
from archlint.queries.obligations.answer import ObligationRow
from archlint.queries.obligations.limits import LOAD_SECONDS, PassCriteria, latency_text

LOAD_TEST = "verification.load_test.proven"
FEWEST_MISSES = 5
"""The script stops at the first minute that misses a limit, and that may be one request of thirty."""
MIN_SENT_SHARE = 0.95
"""The share of the planned peak requests that the script must have sent."""

_STATISTIC = r"rate|value|med|max|p\(\d+(?:\.\d+)?\)"
_THRESHOLD = re.compile(rf"({_STATISTIC})<=?(\d+(?:\.\d+)?)")


class MetricBound(NamedTuple):
    """A percentile of a metric is below `value`, or is not. A rate has the percentile 0."""

    percentile: float
    value: float
    is_below: bool


class LimitVerdict(NamedTuple):
    """Whether a limit `holds`, or None if unknown. If it doesn't, at least `misses` requests missed it."""

    limit: str
    holds: bool | None
    misses: float


def results_of_summary(
    run: ExperimentRun, rows: Sequence[ObligationRow], today: datetime.date
) -> list[ExperimentResult]:
    """Return what a k6 summary proves or disproves of the load claims in `rows`.

    Raises UsageError for a run that shows nothing. `today` is the date of a summary that has no end time.
    """
    claims = [row for row in rows if row.obligation.trial.name == "load"]
    if not claims:
        run.reject("the manifest has no load to test; declare a flow with a `peak` and `slo`")
    run.reject_other_claims(claims)
    requests = _statistic(run, "http_reqs", "count")
    if not requests:
        run.reject("no requests were sent")
    verdicts = [verdict for row in claims for verdict in _verdicts(run, row, requests)]
    works = not any(verdict.holds is False and verdict.misses >= FEWEST_MISSES for verdict in verdicts)
    rate = _rate_held(run, verdicts, requests) if works else None
    date = run.date(run.metadata.get("ended"), today) if run.metadata else today
    total_claimed = sum(row.obligation.rate for row in claims)
    results = []
    for row in claims:
        if row.path == LOAD_TEST:
            results.append(ExperimentResult(row.path, date, works, row.obligation.fingerprint, rate))
        elif rate is None or rate >= total_claimed * 0.999:
            # Other fields don't record a rate, so a pass only counts there if the whole load was sent.
            results.append(ExperimentResult(row.path, date, works, row.obligation.fingerprint))
    return results


def _verdicts(run: ExperimentRun, row: ObligationRow, requests: float) -> Iterator[LimitVerdict]:
    """Yield whether the run met a flow's success rate and each of its latency limits."""
    flow = row.obligation.at.name
    limits = row.obligation.limits or PassCriteria()
    duration = _metric_of(run, "http_req_duration", flow)
    yield _success_verdict(run, flow, limits, requests)
    bounds = list(_bounds(run, duration))
    for percentile, seconds in limits.latencies:
        # If even the median is too slow, at least half of the requests missed the limit.
        lowest = 50 if _holds(bounds, 50, seconds * 1000) is False else percentile
        holds = _holds(bounds, percentile, seconds * 1000)
        yield LimitVerdict(f"{latency_text(percentile, seconds)} for '{flow}'", holds, requests * (1 - lowest / 100))


def _success_verdict(run: ExperimentRun, flow: str, limits: PassCriteria, requests: float) -> LimitVerdict:
    """Return whether a flow met its success rate. Raises UsageError if it sent no requests, or all of them failed."""
    metric = _metric_of(run, "http_req_failed", flow)
    values = _values(run, metric)
    if values.get("passes") == values.get("fails") == 0:
        run.reject(f"no '{flow}' requests were sent")
    error_rate = _statistic(run, metric, "rate") or _statistic(run, metric, "value")
    if error_rate == 1:
        run.reject(f"every '{flow}' request failed; check TARGET and the requests in the script")
    holds = _holds(list(_bounds(run, metric)), percentile=0, limit=1 - limits.success)  # a rate has no percentile
    # In `http_req_failed`, k6 counts the failed requests as `passes`.
    misses = _statistic(run, metric, "passes") or requests * (error_rate or 1 - limits.success)
    return LimitVerdict(f"{show(limits.success, 'fraction')} of '{flow}' requests succeed", holds, misses)


def _rate_held(run: ExperimentRun, verdicts: Sequence[LimitVerdict], requests: float) -> float:
    """Return the requests a second that the run held: the peak of archlint's script, or the mean of another.

    Raises UsageError unless the run proves the claims.
    """
    _reject_unless_all_passed(run, verdicts)
    mean_rate = _statistic(run, "http_reqs", "rate")
    seconds = _number(as_dict(run.data.get("state")).get("testRunDurationMs")) / 1000
    if not seconds and mean_rate:
        seconds = requests / mean_rate
    is_generated_script = bool(run.metadata)
    ramp_up_seconds = RAMP if is_generated_script else 0
    seconds_at_peak = max(0.0, seconds - ramp_up_seconds)
    if seconds_at_peak < LOAD_SECONDS * 0.999:
        run.reject(
            f"it sustained the load for {show(seconds_at_peak, 's')}, but the claim needs {show(LOAD_SECONDS, 's')}"
        )
    planned_peak = _number(run.metadata.get("rate"))
    if planned_peak and requests >= planned_peak * LOAD_SECONDS * MIN_SENT_SHARE:
        return planned_peak
    return requests / seconds


def _reject_unless_all_passed(run: ExperimentRun, verdicts: Sequence[LimitVerdict]) -> None:
    """Raise UsageError unless every limit and k6 threshold held.

    The caller handles clear failures, so a limit that fails here was missed by too few requests to be conclusive.
    """
    for verdict in verdicts:
        if verdict.holds is False:
            run.reject(f"it ended after too few requests to tell whether {verdict.limit}; run it again")
        if verdict.holds is None:
            run.reject(f"it doesn't show whether {verdict.limit}; add that threshold to the script")
    for metric in run.data["metrics"]:
        if not all(passed for _, passed in _thresholds(run, metric)):
            run.reject(f"the flows met their targets, but `{metric}` crossed its threshold")


def _holds(bounds: Sequence[MetricBound], percentile: float, limit: float) -> bool | None:
    """Return whether the bounds show that a percentile is within `limit`, or None if they do not decide it."""
    tolerance = 1e-9
    for bound in bounds:
        # An upper bound on a percentile also applies to all lower percentiles.
        if bound.is_below and bound.percentile >= percentile and bound.value <= limit + tolerance:
            return True
    for bound in bounds:
        # A lower bound also applies to all higher percentiles.
        if not bound.is_below and bound.percentile <= percentile and bound.value >= limit - tolerance:
            return False
    return None


def _bounds(run: ExperimentRun, metric: str) -> Iterator[MetricBound]:
    """Yield the bounds on a metric that follow from its thresholds and from the statistics in the summary."""
    for text, passed in _thresholds(run, metric):
        if match := _THRESHOLD.fullmatch(text.replace(" ", "")):
            yield MetricBound(_percentile(match[1]), float(match[2]), passed)
    for statistic, value in _values(run, metric).items():
        if re.fullmatch(_STATISTIC, statistic) and isinstance(value, float | int):
            # A measured value is both an upper and a lower bound.
            yield from (MetricBound(_percentile(statistic), value, is_below) for is_below in (True, False))


def _percentile(statistic: str) -> float:
    """Return the percentile of a k6 statistic such as `p(99)`, `med` or `max`, and 0 for a rate."""
    return float(statistic[2:-1]) if statistic.startswith("p(") else {"med": 50, "max": 100}.get(statistic, 0)


def _metric_of(run: ExperimentRun, name: str, flow: str) -> str:
    """Return the name of a metric with the flow's tag. A script without tags is assumed to send all flows."""
    tagged = f"{name}{{flow:{flow}}}"
    has_tags = any(metric.startswith(f"{name}{{flow:") for metric in run.data["metrics"])
    return tagged if has_tags else name


def _thresholds(run: ExperimentRun, metric: str) -> Iterator[tuple[str, bool]]:
    """Yield each threshold of a metric, and whether it held."""
    # `--summary-export` stores whether it was crossed, so there False means that it held.
    for text, verdict in as_dict(as_dict(run.data["metrics"].get(metric)).get("thresholds")).items():
        yield text, verdict is False or as_dict(verdict).get("ok") is True


def _values(run: ExperimentRun, metric: str) -> dict[str, Any]:
    """Return the statistics of a metric by name, from either summary format."""
    entry = as_dict(run.data["metrics"].get(metric))
    return as_dict(entry.get("values", entry))


def _statistic(run: ExperimentRun, metric: str, statistic: str) -> float:
    """Return one statistic of a metric, or 0 if it is missing."""
    return _number(_values(run, metric).get(statistic))


def _number(value: Any) -> float:
    """Return the value as a float, or 0 unless it is a positive number below 1e12."""
    return float(value) if isinstance(value, float | int) and 0 < value < 1e12 else 0.0
