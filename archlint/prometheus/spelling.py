"""Translates the metric names in queries to the names that a server stores: with dots, without suffixes, or native.

For example, queries write OpenTelemetry's `http.server.request.duration` as
`http_server_request_duration_seconds_count`, however it is stored.
"""

from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterator, Mapping

from msgspec import Struct

from archlint.knowledge.metrics.figures import field_metric_rules
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.prometheus.client import Client
from archlint.queries.monitoring.promql import MATCHER, STRING, metric_of

_HISTOGRAM_SUFFIXES = ("_count", "_sum", "_bucket")
_PLAIN_NAME = re.compile(r"[A-Za-z_:][A-Za-z0-9_:]*")
_METRIC_USE = re.compile(
    rf'{STRING}|(?<![\w:])(?:(?P<function>\w++)\((?=[\w:]++\{{(?>(?:{STRING}|[^"{{}}])*)\}}\[))?'
    rf'(?P<metric>[\w:]++)\{{(?P<matchers>(?>(?:{STRING}|[^"{{}}])*))\}}(?(function)(?P<range>\[\w++\])\))'
)
_GROUPING = re.compile(r"\bby \(([\w, ]*+)\)")


class _StoredMetric(Struct, frozen=True):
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
            label, operator, value = matcher.groups()
            if label not in self.labels:
                return matcher.group()
            return json.dumps(self.labels[label]) + operator + value

        matchers = MATCHER.sub(stored_matcher, matchers)
        if _PLAIN_NAME.fullmatch(self.name):
            return f"{self.name}{{{matchers}}}"
        # PromQL needs a name with dots in quotes, inside the braces.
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

        self._stored_forms: defaultdict[str, list[_StoredMetric]] = defaultdict(list)
        self._query_names_by_stored: defaultdict[str, list[str]] = defaultdict(list)
        for name in sorted(stored):
            for query_name, form in self._query_names(name):
                self._stored_forms[query_name].append(form)
                self._query_names_by_stored[name].append(query_name)
        # A metric that is also stored under its query name prefers that form.
        for query_name in stored.keys() & self._stored_forms.keys():
            self._stored_forms[query_name].insert(0, _StoredMetric(query_name, "", {}))
        self.unread = self._histograms_without_unit(stored)

    def _histograms_without_unit(self, stored: Mapping[str, tuple[int, int]]) -> list[str]:
        """Return the stored names that match a known histogram, but lack the unit suffix that is needed to read it."""
        # Span metrics are in seconds or milliseconds, as the collector is configured.
        names_without_unit = {histogram.rpartition("_")[0] for histogram in self._histograms} - self._units.keys()
        suspects = (name for name in sorted(stored) if "." in name or name.endswith("_duration_count"))
        return [name for name in suspects if name.replace(".", "_").removesuffix("_count") in names_without_unit]

    def plain(self, stored: str) -> list[str]:
        """Return the names by which queries refer to a stored metric."""
        return self._query_names_by_stored.get(stored, [stored])

    def is_stored(self, name: str) -> bool:
        """Return whether the server stores a metric under the name that queries use."""
        return name in self._days

    def selectors(self, selector: str) -> list[str]:
        """Return the selector once for each form in which the server stores its metric."""
        forms = self._stored_forms.get(metric_of(selector))
        if not forms:
            return [selector]
        _, _, after_brace = selector.partition("{")
        matchers = after_brace[:-1]
        return [form.selector(matchers) for form in forms]

    def query(self, query: str) -> str:
        """Return the query with each metric replaced by the forms in which the server stores it."""
        grouped = [label.strip() for labels in _GROUPING.findall(query) for label in labels.split(",")]

        def stored_expression(use: re.Match[str]) -> str:
            """Return one use of a metric, rewritten for its stored forms."""
            forms = [_expression(form, use, grouped) for form in self._stored_forms.get(use["metric"], ())]
            # If a series is stored both natively and classically, `or` takes one of them.
            if len(forms) > 1:
                return f"({' or '.join(forms)})"
            return forms[0] if forms else use[0]

        return _METRIC_USE.sub(stored_expression, query) if self._stored_forms else query

    def _query_names(self, name: str) -> Iterator[tuple[str, _StoredMetric]]:
        """Yield each name that queries use for a stored metric, with its stored form, if the two differ."""
        stored_suffix = next((suffix for suffix in _HISTOGRAM_SUFFIXES if name.endswith(suffix)), "")
        stem = self._conventional_stem(name, stored_suffix)
        if stem not in self._wanted_names:
            return
        is_native_histogram = not stored_suffix and stem in self._histograms
        if not is_native_histogram and stem + stored_suffix == name:
            return

        start, end = self._days[name]
        stored = _StoredMetric(name, part="", labels={})
        # A summary also has series without a suffix, but unlike a native histogram's, they have a `quantile` label.
        if is_native_histogram and not self._client.names(start, end, stored.selector('quantile=""')):
            return
        stored_labels = self._client.labels(start, end, stored.selector(""))
        labels = {label.replace(".", "_"): label for label in stored_labels if "." in label}
        if is_native_histogram:  # one series replaces `_count`, `_sum` and `_bucket`
            for suffix in _HISTOGRAM_SUFFIXES:
                yield stem + suffix, _StoredMetric(name, part=suffix, labels=labels)
        else:
            yield stem + stored_suffix, _StoredMetric(name, part="", labels=labels)

    def _conventional_stem(self, name: str, histogram_suffix: str) -> str:
        """Return a name without its histogram suffix, in Prometheus style: underscores, and a unit or `_total`."""
        stem = name.replace(".", "_").removesuffix(histogram_suffix)
        if stem in self._units:
            stem += f"_{self._units[stem]}"
        elif "_" in stem and f"{stem}_total" in self._wanted_names:
            stem += "_total"
        return stem


def _expression(form: _StoredMetric, use: re.Match[str], grouped: list[str]) -> str:
    """Return one use of a metric in a query, rewritten for a stored form. `grouped` are the labels of `by (...)`."""
    text = form.selector(use["matchers"])
    if use["function"]:
        text = f"{use['function']}({text}{use['range']})"
    # A native histogram has its buckets in its values, so only the count and the sum need a function.
    if form.part in ("_count", "_sum") and use["function"] != "count_over_time":
        text = f"histogram{form.part}({text})"
    # Copy a stored label such as `http.route` to the name that the query groups by, `http_route`.
    for label in grouped:
        if label in form.labels:
            text = f'label_replace({text}, "{label}", "$1", {json.dumps(form.labels[label])}, "(.+)")'
    return text
