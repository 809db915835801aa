"""The mapping of metrics and labels: the built-in names, and the changes of a configuration."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from pathlib import Path
from typing import Literal

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.knowledge.reading import CatalogueFile, Record

PER_SECOND = {"s": 1, "ms": 1_000, "us": 1_000_000}
"""The number of each time unit in one second."""


class Convention(Struct, frozen=True):
    """How requests are counted and timed.

    `requests` is a counter, `histogram` a name without `_bucket`. `failed` and each of `service` are label matchers;
    `failures` is a counter in place of `failed`. `caller` has the matchers of who calls, if callers count.
    `also_failed` is a matcher of further failures, `without_probes` has those of the requests that are no probes.
    `routes` are the labels that may hold the route of a request. Some conventions have no histogram.
    names.yaml explains `messages`, `own_fault` and `called_as`.
    """

    name: str
    used_for: tuple[str, ...]
    requests: str
    histogram: str
    unit: str
    failed: str
    service: tuple[str, ...]
    counted_by: Literal["server", "proxy", "gateway", "caller"] = "server"
    caller: tuple[str, ...] = ()
    failures: str = ""
    from_spans: bool = False
    also_failed: str = ""
    without_probes: str = ""
    routes: tuple[str, ...] = ()
    shared_name: bool = False
    messages: str = ""
    own_fault: str = ""
    called_as: str = ""

    def configured(self, settings: Mapping[str, str]) -> Convention:
        """Return the convention with a component's settings applied. A custom histogram also counts the requests."""
        histogram = self.histogram
        unit = self.unit
        requests = self.requests
        if "histogram" in settings:
            histogram = settings["histogram"].removesuffix("_bucket")
            unit = unit_of(histogram) or unit
            requests = f"{histogram}_count"
        return replace(
            self,
            requests=settings.get("requests", requests),
            histogram=histogram,
            unit=settings.get("unit", unit),
            failed=settings.get("failed", self.failed),
            also_failed="" if "failed" in settings else self.also_failed,
            service=(settings["service"],) if "service" in settings else self.service,
            shared_name=self.shared_name and "histogram" not in settings and "requests" not in settings,
        )


class MetricMapping(Struct, frozen=True):
    """The fields up to `units` are those of names.yaml; the others those of a configuration.

    `settings` hold for all components, unless `components` has others. `flows` has label matchers that narrow the
    requests of an entry to one flow, `rename` other names of metrics and labels.
    """

    selectors: Mapping[str, tuple[str, ...]]
    conventions: tuple[Convention, ...]
    queries: Mapping[str, tuple[str, ...]]
    copies: tuple[str, ...]
    environments: tuple[str, ...]
    program_labels: tuple[str, ...]
    probes: Mapping[str, str]
    units: Mapping[str, str]
    settings: Mapping[str, str] = field(default_factory=dict)
    components: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    flows: Mapping[str, str] = field(default_factory=dict)
    rename: Mapping[str, str] = field(default_factory=dict)


def unit_of(metric: str) -> str | None:
    """Return the time unit in a metric's name (`s`, `ms` or `us`), or None."""
    words = set(metric.lower().replace(".", "_").replace(":", "_").split("_"))
    return next((unit for unit, names in _UNIT_WORDS.items() if words & names), None)


_UNIT_WORDS = {
    "us": {"us", "usec", "micros", "microseconds"},
    "ms": {"ms", "msec", "millis", "millisecond", "milliseconds"},
    "s": {"sec", "secs", "second", "seconds"},
}


@cache
def built_in_mapping() -> MetricMapping:
    """Return the metric and label names of `names.yaml`, without any configuration."""
    root = CatalogueFile(Path(__file__).with_name("names.yaml")).root()
    probes = {kind: root.record("probes").text(kind) for kind in ("routes", "views", "spans", "doubtful")}
    probes["spans"] = probes["spans"].replace("$routes", probes["routes"]).replace("$views", probes["views"])
    conventions = tuple(_build_convention(record, probes) for record in root.records("conventions"))
    selectors = _text_lists(root.record("selectors"))
    queries = _text_lists(root.record("queries"))
    units = {name: unit for unit, names in _text_lists(root.record("units")).items() for name in names}
    copies, environments, programs = map(root.texts, ("copies", "environments", "program_labels"))
    return MetricMapping(selectors, conventions, queries, copies, environments, programs, probes, units)


def _text_lists(record: Record) -> dict[str, tuple[str, ...]]:
    """Return each key of a record with its list of texts."""
    return {name: record.texts(name) for name in record.names()}


def _build_convention(record: Record, probes: Mapping[str, str]) -> Convention:
    histogram = record.optional_text("histogram") or ""
    failures = record.optional_text("failures") or ""
    # Build PromQL matchers that exclude health checks, one for each label that names a route, view or span.
    probe_pattern_by_label = {
        label: probes[kind] for kind in ("routes", "views", "spans") for label in record.texts(kind)
    }
    probe_exclusions = [f'{label}!~"{pattern}"' for label, pattern in probe_pattern_by_label.items()]
    without_probes = [*probe_exclusions, record.optional_text("without_probes")]
    convention = Convention(
        name=record.text("name"),
        used_for=record.texts("used_for"),
        requests=record.optional_text("requests") or f"{histogram}_count",
        histogram=histogram,
        unit=record.choice("unit", PER_SECOND, "s"),
        failed="" if failures else record.text("failed"),
        service=record.texts("service") or ("$service",),
        counted_by=record.choice("counted_by", ("server", "proxy", "gateway", "caller"), "server"),
        caller=record.texts("caller"),
        failures=failures,
        from_spans=record.flag("from_spans"),
        also_failed=record.optional_text("also_failed") or "",
        without_probes=", ".join(filter(None, without_probes)),
        routes=tuple(probe_pattern_by_label),
        shared_name=record.flag("shared_name"),
        messages=record.optional_text("messages") or "",
        own_fault=record.optional_text("own_fault") or "",
        called_as=record.optional_text("called_as") or "",
    )
    record.done()
    return convention
