"""Classifies the indicator of an objective as an availability or a latency, from its queries and name.

Other tools know only good and bad events. An availability is read only where something shows that bad means failed.
"""

from __future__ import annotations

import re

from msgspec import Struct

from archlint.knowledge.metrics.mapping import PER_SECOND, unit_of

_STRING = r"""(?:"[^"]*+"|'[^']*+'|`[^`]*+`)"""
_SELECTOR = re.compile(rf"(?<![\w:.])([\w:.]*+)\s*+\{{((?>(?:{_STRING}|\{{\{{[^{{}}]*+\}}\}}|[^\"'`{{}}])*))\}}")
_BOUND = re.compile(rf"\ble\s*+(=~|!~|!=|=)\s*+({_STRING})")
_FRACTION = re.compile(r"histogram_(?:share\(|fraction\(\s*+(?:0|-Inf)\s*+,)\s*+([0-9]++(?:\.[0-9]++)?)\s*+,")
_QUANTILE = re.compile(r"""(?:histogram_quantile\(|\bquantile\s*+=\s*+["'])\s*+(0?\.[0-9]++)""")
_NUMBER = re.compile(r"[0-9]++(?:\.[0-9]++)?(?:e[-+]?[0-9]{1,2})?")
_COMPARISON = re.compile(r"[<>]=?+\s*+(?>(?:bool\b\s*+)?)(?!0(?![.\d]))")
_STATUS_RANGE = re.compile(r"(?i)(?:code|status) ?[<>]")
_OUTCOME = re.compile(rf"(?:code|status|outcome|result)\s*+(=~|!~|!=|=)\s*+({_STRING})")
_SUCCESS = re.compile(r"(?i)[23].{1,2}|ok|success")
_COUNTER = re.compile(r"(?<![\w:.])[\w:.]++(?:(?<=[_.]count)|(?<=_bucket))")
_WORD = re.compile(r"[pP][0-9]{2,3}(?![0-9])|[A-Z]?[a-z]++|[A-Z]++(?![a-z])|5xx")

_TIME_WORDS = frozenset(
    {
        "latency", "latencies", "duration", "slow", "slower", "fast", "faster", "speed", "apdex", "quantile",
        "percentile", "threshold", "ms", "millis", "milliseconds", "seconds", "sec", "ttfb", "responsiveness",
        "performance", "p50", "p75", "p90", "p95", "p99", "p999", "late", "delay", "delayed", "took", "elapsed",
        "timely", "vmrange", "rtt",
    }
)  # fmt: skip
_OTHER_MEASURE_WORDS = frozenset(
    {
        "freshness", "fresh", "stale", "staleness", "lag", "age", "throughput", "correctness", "durability",
        "saturation", "coverage", "quality", "cpu", "memory", "bytes", "size", "hit", "hits", "misses",
    }
)  # fmt: skip
_AVAILABILITY_WORDS = frozenset({"availability", "available", "unavailable", "avail", "uptime"})
_OUTCOME_WORDS = _AVAILABILITY_WORDS | {
    "up", "error", "errors", "err", "failed", "failure", "failures", "success", "successful", "succeeded", "ok",
    "healthy", "exception", "exceptions", "code", "status", "outcome", "result", "classification", "5xx",
}  # fmt: skip


class Availability(Struct, frozen=True):
    """An indicator whose bad requests are those that fail."""


class Latency(Struct, frozen=True):
    """An indicator whose good requests take at most `seconds`. `quantile` is their share, if it sets one."""

    seconds: float
    quantile: float | None = None


class Unclassified(Struct, frozen=True):
    why: str


Indicator = Availability | Latency | Unclassified


def classify_events(queries: str, name: str, description: str = "", *, counts_good: bool = False) -> Indicator:
    """Classify an indicator whose queries count the bad events, or with `counts_good` the good ones.

    A threshold in the queries makes it a latency. Without one, signs of time or of another measure leave it
    unclassified. Otherwise it is an availability if its name says so, or if it counts failures.
    """
    name_words = _words(name)
    thresholds = [
        *_bucket_limits(queries),
        *(_latency_limit(float(bound), queries) for bound in _FRACTION.findall(queries)),
    ]
    if thresholds:
        distinct = set(thresholds)
        return thresholds[0] if len(distinct) == 1 else Unclassified("its indicator has several thresholds")

    # Ignore names such as `duration_seconds_count`, which count all requests regardless of their latency.
    without_label_values = re.sub(_STRING, lambda text: _outcome_or_time_word(text[0]), queries)
    query_words = _words(_COUNTER.sub(" ", without_label_values))
    is_named_availability = bool(name_words & _AVAILABILITY_WORDS)
    subject_words = query_words if is_named_availability else query_words | _words(description)
    if (
        subject_words & _TIME_WORDS
        or {"response", "time"} <= subject_words
        or _names_another_measure(name)
        or _compares_with_limit(queries)
    ):
        return Unclassified("its indicator measures latency or another metric with an unknown threshold")

    # If the bad events are successful requests, and nothing is subtracted, they aren't failures.
    is_of_successes = not counts_good and "-" not in re.sub(_STRING, "", queries) and _selects_only_successes(queries)
    mentions_outcome = (name_words | query_words) & _OUTCOME_WORDS
    counts_failures = mentions_outcome and not query_words & _OTHER_MEASURE_WORDS and not is_of_successes
    if is_named_availability or counts_failures:
        return Availability()
    return Unclassified("its indicator isn't recognised as availability or latency")


def classify_threshold(query: str, limit: float) -> Indicator:
    """Classify an indicator whose query must stay below `limit`: as a latency, or as unclassified."""
    indicator = _latency_limit(limit, query)
    quantile = _QUANTILE.search(query)
    if not isinstance(indicator, Latency):
        return indicator
    without_strings = re.sub(_STRING, "", query)
    is_scaled_or_averaged = re.search(r"[*/]|_sum\b|\bavg", without_strings)
    if is_scaled_or_averaged:
        return Unclassified("its threshold applies to an average or to a value in another unit")
    return Latency(indicator.seconds, float(quantile[1]) if quantile else None)


def names_availability(name: str) -> bool:
    return bool(_words(name) & _AVAILABILITY_WORDS)


def _names_another_measure(name: str) -> bool:
    """Return whether a name is about a measure other than availability, such as latency or freshness."""
    words = _words(name)
    return not words & _AVAILABILITY_WORDS and (
        bool(words & (_TIME_WORDS | _OTHER_MEASURE_WORDS)) or _says_response_time(name)
    )


def _bucket_limits(queries: str) -> list[Indicator]:
    """Return a latency for each bucket bound (`le`) in the queries, except for "+Inf", which counts all requests."""
    limits: list[Indicator] = []
    for metric, matchers in _SELECTOR.findall(queries):
        for operator, text in _BOUND.findall(matchers):
            bounds = _finite_bounds(text[1:-1]) if operator in ("=", "=~") else None
            if bounds is None:
                limits.append(Unclassified("its bucket pattern doesn't match a single threshold"))
            limits += [_latency_limit(bound, metric or matchers) for bound in bounds or ()]
    return limits


def _finite_bounds(pattern: str) -> list[float] | None:
    """Return the finite numbers that an `le` value or pattern matches, or None if it is not just numbers."""
    # A pattern may match both spellings of a bound: `1|1.0`, `1(\.0)?`, `1([.]0)?`.
    unescaped = pattern.replace("\\", "").replace("[.]", ".").strip("^$")
    optional_point_zero = r"\((?:\?:)?\.0\+?\)\?|\(\|\.0\)|\(\.0\|\)"  # `(.0)?`, `(|.0)` or `(.0|)`
    texts = re.sub(optional_point_zero, "", unescaped).strip("()").split("|")
    finite = [text for text in texts if text.lstrip("+").lower() != "inf"]
    return [float(text) for text in finite] if all(map(_NUMBER.fullmatch, finite)) else None


def _latency_limit(bound: float, metric: str) -> Indicator:
    """Return a bound as a latency in seconds, or as unclassified. The unit must be in the name of the metric."""
    unit = unit_of(re.sub(r"\W", "_", _without_labels(metric)))
    if _words(_without_labels(metric)) & _OTHER_MEASURE_WORDS:
        return Unclassified("its threshold isn't for request latency")
    if unit is None or bound <= 0:
        return Unclassified(f"its threshold of {bound:g} has an unknown unit")
    return Latency(round(bound / PER_SECOND[unit], 9))


def _without_labels(query: str) -> str:
    """Return a query without its label matchers. Metric names in `{"a.b"}` and `{__name__="a"}` stay."""
    return re.sub(rf"(?<!\w)(?!__name__)\w++\s*+(?:=~|!~|!=|=)\s*+{_STRING}", " ", query)


def _compares_with_limit(queries: str) -> bool:
    """Return whether the queries compare a value other than a status code with a limit."""
    return _COMPARISON.search(_STATUS_RANGE.sub("", re.sub(_STRING, "", queries))) is not None


def _selects_only_successes(queries: str) -> bool:
    """Return whether the queries filter by status, and every such filter selects successes, as in `code=~"2.."`."""
    status_filters = _OUTCOME.findall(queries)
    for operator, quoted_pattern in status_filters:
        is_negated = operator.startswith("!")
        statuses = quoted_pattern[1:-1].strip("()").split("|")
        if is_negated or not all(map(_SUCCESS.fullmatch, statuses)):
            return False
    return bool(status_filters)


def _outcome_or_time_word(text: str) -> str:
    """Return a quoted label value between spaces if it is a word about outcome or time, or else a space."""
    # Other values must not count, because a job or a route may have any name.
    value = text[1:-1].lower()
    return f" {value} " if value in _TIME_WORDS | _OUTCOME_WORDS else " "


def _says_response_time(name: str) -> bool:
    return {"response", "time"} <= _words(name) or bool(re.search(r"[0-9]m?s\b", name))


def _words(text: str) -> set[str]:
    return {word.lower() for word in _WORD.findall(text)}
