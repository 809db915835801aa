"""What the indicator of an objective measures, by its queries and its name.

Other tools know only good and bad events. An availability is read only where something shows that bad means failed.
"""

from __future__ import annotations

import re

from archlint.knowledge.metrics.mapping import PER_SECOND, unit_of
from archlint.records import dataclass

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

_OF_TIME = frozenset(
    {
        "latency", "latencies", "duration", "slow", "slower", "fast", "faster", "speed", "apdex", "quantile",
        "percentile", "threshold", "ms", "millis", "milliseconds", "seconds", "sec", "ttfb", "responsiveness",
        "performance", "p50", "p75", "p90", "p95", "p99", "p999", "late", "delay", "delayed", "took", "elapsed",
        "timely", "vmrange", "rtt",
    }
)  # fmt: skip
_OF_OTHER = frozenset(
    {
        "freshness", "fresh", "stale", "staleness", "lag", "age", "throughput", "correctness", "durability",
        "saturation", "coverage", "quality", "cpu", "memory", "bytes", "size", "hit", "hits", "misses",
    }
)  # fmt: skip
_OF_AVAILABILITY = frozenset({"availability", "available", "unavailable", "avail", "uptime"})
_OF_OUTCOME = _OF_AVAILABILITY | {
    "up", "error", "errors", "err", "failed", "failure", "failures", "success", "successful", "succeeded", "ok",
    "healthy", "exception", "exceptions", "code", "status", "outcome", "result", "classification", "5xx",
}  # fmt: skip


@dataclass(frozen=True, slots=True)
class Availability:
    """Bad requests are those that fail."""


@dataclass(frozen=True, slots=True)
class Latency:
    """Good requests take at most `seconds`. `quantile` is their share, where the indicator fixes it."""

    seconds: float
    quantile: float | None = None


@dataclass(frozen=True, slots=True)
class Unclassified:
    why: str


Indicator = Availability | Latency | Unclassified


def of_events(queries: str, name: str, description: str = "", *, counts_good: bool = False) -> Indicator:
    """`queries` count the bad events, or the good ones."""
    named = _words(name)
    limits = [*_bucket_limits(queries), *(_limit(float(bound), queries) for bound in _FRACTION.findall(queries))]
    if limits:
        distinct = set(limits)
        return limits[0] if len(distinct) == 1 else Unclassified("an indicator with several limits")
    # The count of a histogram of durations counts all requests, whatever they took.
    queried = _words(_COUNTER.sub(" ", re.sub(_STRING, lambda text: _status_in(text[0]), queries)))
    is_named = bool(named & _OF_AVAILABILITY)
    about = queried if is_named else queried | _words(description)
    if about & _OF_TIME or {"response", "time"} <= about or _names_another_measure(name) or _compares(queries):
        return Unclassified("an indicator of a latency or another measure, whose limit is not known")
    # Requests that have succeeded and are still bad were bad for another reason.
    is_of_successes = not counts_good and "-" not in re.sub(_STRING, "", queries) and _selects_only_successes(queries)
    if is_named or ((named | queried) & _OF_OUTCOME and not queried & _OF_OTHER and not is_of_successes):
        return Availability()
    return Unclassified("an indicator that shows neither an availability nor a latency")


def of_threshold(query: str, limit: float) -> Indicator:
    """The values of `query` must stay below `limit`."""
    found, quantile = _limit(limit, query), _QUANTILE.search(query)
    if not isinstance(found, Latency):
        return found
    if re.search(r"[*/]|_sum\b|\bavg", re.sub(_STRING, "", query)):
        return Unclassified("a threshold on a mean, or on a figure in another unit")
    return Latency(found.seconds, float(quantile[1]) if quantile else None)


def names_availability(name: str) -> bool:
    return bool(_words(name) & _OF_AVAILABILITY)


def _names_another_measure(name: str) -> bool:
    words = _words(name)
    return not words & _OF_AVAILABILITY and (bool(words & (_OF_TIME | _OF_OTHER)) or _says_response_time(name))


def _bucket_limits(queries: str) -> list[Indicator]:
    """One for each selector of a bucket; that of "+Inf" counts all requests."""
    found: list[Indicator] = []
    for metric, matchers in _SELECTOR.findall(queries):
        for operator, text in _BOUND.findall(matchers):
            bounds = _bounds(text[1:-1]) if operator in ("=", "=~") else None
            if bounds is None:
                found.append(Unclassified("a pattern of buckets that is not one limit"))
            found += [_limit(bound, metric or matchers) for bound in bounds or ()]
    return found


def _bounds(pattern: str) -> list[float] | None:
    """Of `0.5`, and of the ways to match both spellings of a bound: `1|1.0`, `1(\\.0)?`, `1([.]0)?`."""
    plain = pattern.replace("\\", "").replace("[.]", ".").strip("^$")
    texts = re.sub(r"\((?:\?:)?\.0\+?\)\?|\(\|\.0\)|\(\.0\|\)", "", plain).strip("()").split("|")
    finite = [text for text in texts if text.lstrip("+").lower() != "inf"]
    return [float(text) for text in finite] if all(map(_NUMBER.fullmatch, finite)) else None


def _limit(bound: float, metric: str) -> Indicator:
    """The unit must stand in the name of the metric."""
    unit = unit_of(re.sub(r"\W", "_", _without_labels(metric)))
    if _words(_without_labels(metric)) & _OF_OTHER:
        return Unclassified("a limit on something else than the latency of requests")
    if unit is None or bound <= 0:
        return Unclassified(f"a limit of {bound:g} whose unit is not known")
    return Latency(round(bound / PER_SECOND[unit], 9))


def _without_labels(query: str) -> str:
    """Only names of metrics: also those that stand in a string, as `{"a.b"}` and `{__name__="a"}` have them."""
    return re.sub(rf"(?<!\w)(?!__name__)\w++\s*+(?:=~|!~|!=|=)\s*+{_STRING}", " ", query)


def _compares(queries: str) -> bool:
    """Whether a figure other than a status code is compared with a limit."""
    return _COMPARISON.search(_STATUS_RANGE.sub("", re.sub(_STRING, "", queries))) is not None


def _selects_only_successes(queries: str) -> bool:
    outcomes = [(operator, text[1:-1]) for operator, text in _OUTCOME.findall(queries)]
    return bool(outcomes) and all(
        operator[0] == "=" and all(map(_SUCCESS.fullmatch, text.strip("()").split("|"))) for operator, text in outcomes
    )


def _status_in(text: str) -> str:
    """The value of a label counts only if it is about the outcome: a job or a route may have any name."""
    value = text[1:-1].lower()
    return f" {value} " if value in _OF_TIME | _OF_OUTCOME else " "


def _says_response_time(name: str) -> bool:
    return {"response", "time"} <= _words(name) or bool(re.search(r"[0-9]m?s\b", name))


def _words(text: str) -> set[str]:
    return {word.lower() for word in _WORD.findall(text)}
