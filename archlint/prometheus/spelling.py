"""Translates the metric names in queries to the names that a server stores: with dots, without suffixes, or native.

For example, queries write OpenTelemetry's `http.server.request.duration` as
`http_server_request_duration_seconds_count`, however it is stored.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping

from archlint.knowledge.metrics.figures import field_metric_rules
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.prometheus.client import Client
from archlint.queries.monitoring.promql import MATCHER, STRING, metric_of
from archlint.records import dataclass

_HISTOGRAM_SUFFIXES = ("_count", "_sum", "_bucket")
_PLAIN_NAME = re.compile(r"[A-Za-z_:][A-Za-z0-9_:]*")
_METRIC_USE = re.compile(
    rf'{STRING}|(?<![\w:])(?:(?P<function>\w++)\((?=[\w:]++\{{(?>(?:{STRING}|[^"{{}}])*)\}}\[))?'
    rf'(?P<metric>[\w:]++)\{{(?P<matchers>(?>(?:{STRING}|[^"{{}}])*))\}}(?(function)(?P<range>\[\w++\])\))'
)
_GROUPING = re.compile(r"\bby \(([\w, ]*+)\)")


@dataclass(frozen=True, slots=True)
class _StoredMetric:
    """A metric as the server stores it.

    `part` is the suffix that a native histogram replaces. `labels` are the labels with dots, by their plain names.
    """

    name: str
    part: str
    labels: dict[str, str]

    def selector(self, matchers: str) -> str:
        """Return the selector of this metric with the matchers, in the names that the server stores."""

        def stored_matcher(matcher: re.Match[str]) -> str:
            """Return the matcher with its label as the server stores it."""
            return (
                json.dumps(self.labels[matcher[1]]) + matcher[2] + matcher[3]
                if matcher[1] in self.labels
                else matcher[0]
            )

        matchers = MATCHER.sub(stored_matcher, matchers)
        if _PLAIN_NAME.fullmatch(self.name):
            return f"{self.name}{{{matchers}}}"
        return f"{{{json.dumps(self.name, ensure_ascii=False)}, {matchers}}}"


class Spelling:
    """A translator from the metric names in queries to the stored names.

    `unread` are the stored names that look like request metrics but cannot be read.
    """

    def __init__(self, client: Client, stored: Mapping[str, tuple[int, int]], mapping: MetricMapping) -> None:
        """Find the query names of all `stored` metrics, each given with the start and end of its newest day."""
        self._client = client
        self._days = stored
        self._units = mapping.units
        settings = (mapping.settings, *mapping.components.values())
        self._histograms = {
            *(convention.histogram for convention in mapping.conventions),
            *(pool.hold for pool in field_metric_rules().pools),
            *(setting["histogram"].removesuffix("_bucket") for setting in settings if "histogram" in setting),
        }
        self._wanted_names = {*self._histograms, *mapping.rename.values()}
        self._wanted_names |= {
            name for convention in mapping.conventions for name in (convention.requests, convention.failures)
        }
        self._wanted_names |= {pool.size for pool in field_metric_rules().pools}
        self._forms: defaultdict[str, list[_StoredMetric]] = defaultdict(list)
        self._plain: defaultdict[str, list[str]] = defaultdict(list)
        for name in sorted(stored):
            for plain, form in self._query_names(name):
                self._forms[plain].append(form)
                self._plain[name].append(plain)
        for plain in stored.keys() & self._forms.keys():
            self._forms[plain].insert(0, _StoredMetric(plain, "", {}))
        # Span metrics are in seconds or milliseconds, as the collector is configured.
        stems = {histogram.rpartition("_")[0] for histogram in self._histograms} - self._units.keys()
        suspects = (name for name in sorted(stored) if "." in name or name.endswith("_duration_count"))
        self.unread = [name for name in suspects if name.replace(".", "_").removesuffix("_count") in stems]

    def plain(self, stored: str) -> list[str]:
        """Return the names by which queries refer to a stored metric."""
        return self._plain.get(stored, [stored])

    def is_stored(self, name: str) -> bool:
        """Return whether the server stores a metric under the name that queries use."""
        return name in self._days

    def selectors(self, selector: str) -> list[str]:
        """Return the selector once for each form in which the server stores its metric."""
        forms = self._forms.get(metric_of(selector))
        return [form.selector(selector.partition("{")[2][:-1]) for form in forms] if forms else [selector]

    def query(self, query: str) -> str:
        """Return the query with each metric replaced by the forms in which the server stores it."""
        grouped = [label.strip() for labels in _GROUPING.findall(query) for label in labels.split(",")]

        def stored_expression(use: re.Match[str]) -> str:
            """Return one use of a metric, rewritten for its stored forms."""
            forms = [_expression(form, use, grouped) for form in self._forms.get(use["metric"], ())]
            # If a series is stored both natively and classically, `or` takes one of them.
            if len(forms) > 1:
                return f"({' or '.join(forms)})"
            return forms[0] if forms else use[0]

        return _METRIC_USE.sub(stored_expression, query) if self._forms else query

    def _query_names(self, name: str) -> Iterator[tuple[str, _StoredMetric]]:
        """Yield each name that queries use for a stored metric, with its stored form, if the two differ."""
        part = next((part for part in _HISTOGRAM_SUFFIXES if name.endswith(part)), "")
        stem = name.replace(".", "_").removesuffix(part)
        if stem in self._units:
            stem += f"_{self._units[stem]}"
        elif "_" in stem and f"{stem}_total" in self._wanted_names:
            stem += "_total"
        if stem not in self._wanted_names:
            return
        is_native = not part and stem in self._histograms
        if not is_native and stem + part == name:
            return
        # A summary has series of the bare name too.
        if is_native and not self._client.names(*self._days[name], _StoredMetric(name, "", {}).selector('quantile=""')):
            return
        stored_labels = self._client.labels(*self._days[name], _StoredMetric(name, "", {}).selector(""))
        labels = {label.replace(".", "_"): label for label in stored_labels if "." in label}
        for suffix in _HISTOGRAM_SUFFIXES if is_native else (part,):
            yield stem + suffix, _StoredMetric(name, suffix if is_native else "", labels)


def _expression(form: _StoredMetric, use: re.Match[str], grouped: list[str]) -> str:
    """Return one use of a metric in a query, rewritten for a stored form. `grouped` are the labels of `by (...)`."""
    text = form.selector(use["matchers"])
    if use["function"]:
        text = f"{use['function']}({text}{use['range']})"
    # A native histogram has its buckets in its values, so only the count and the sum need a function.
    if form.part in ("_count", "_sum") and use["function"] != "count_over_time":
        text = f"histogram{form.part}({text})"
    for label in grouped:
        if label in form.labels:
            text = f'label_replace({text}, "{label}", "$1", {json.dumps(form.labels[label])}, "(.+)")'
    return text
