"""One run against a server: measures a system, and finds its components if no file names them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property

from msgspec.structs import replace

from archlint.analysis.limits.filling import read_settings
from archlint.files.errors import UsageError
from archlint.importers.drafting.draft import Draft
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.manifest.formatting import format_quantity
from archlint.manifest.loading import Loaded
from archlint.manifest.text.public_names import PublicNames, declared_names
from archlint.prometheus.alert_settings import warn_of_requests_without_alerts
from archlint.prometheus.calls import CallMeasurer
from archlint.prometheus.client import Client
from archlint.prometheus.components import draft_observed
from archlint.prometheus.edges import Edges, find_edges
from archlint.prometheus.exporters import exporter_measurements
from archlint.prometheus.figures import MetricValue, format_time, format_window
from archlint.prometheus.history import MINUTE, History, TimeSpan
from archlint.prometheus.matching import AmbiguousError, Matching
from archlint.prometheus.requests import Callers, RequestMeasurer
from archlint.prometheus.traffic import Traffic
from archlint.prometheus.unmatched import note_unmatched
from archlint.queries.monitoring.series import unused_names
from archlint.system.elements import Broker, Component, Job, Network, Service, System, Topic
from archlint.system.elements import Client as Users
from archlint.system.workspace import link

_MIN_COVERED_SHARE = 0.9


class Monitoring:
    """The measurements of one run against a server. All methods raise UsageError if the server fails."""

    def __init__(self, client: Client, window: TimeSpan, mapping: MetricMapping, catalogue: Catalogue) -> None:
        self._history = History(client, window, mapping)
        self._catalogue = catalogue
        self._mapping = mapping
        self._edges: Edges | None = None
        self._progress = ""
        self._manifests: list[object] = []

    @property
    def notes(self) -> list[str]:
        """Return the notes for the user, without credentials."""
        names = PublicNames(declared_names(self._manifests), self._manifests)
        return [names.redact_with_literals(note) for note in self._matching.notes]

    def progress_line(self) -> str:
        return f"querying Prometheus: {self._history.client.asked:,} queries{self._progress}"

    def system_of(self, loaded: Loaded) -> System:
        """Return the linked system of a manifest, with the fields that its technology settings imply."""
        workspace = link([loaded], self._catalogue)
        read_settings(workspace, self._catalogue)
        return next(iter(workspace.systems.values()))

    def edges(self, system: System) -> Edges:
        """Return the measured calls between the components. They are queried only once."""
        # The edges go by names, so they stay valid after calls are added to the manifest.
        if self._edges is None:
            self._edges = find_edges(system, self._matching)
        return self._edges

    @cached_property
    def _matching(self) -> Matching:
        """Return the matcher of components and series. Raises UsageError if the window has no data."""
        if not self._history.names:
            window = format_window(self._history.window.seconds)
            raise UsageError(f"Prometheus has no data in the {window} window; check --until and --tenant")
        return Matching(self._history, self._mapping)

    def measurements(self, system: System) -> list[MetricValue]:
        """Return all measurements of a system, and note what could not be measured."""
        self._manifests.append(system.document.data)
        matching = self._matching
        for note in unused_names(matching.mapping, [system]):
            matching.note(note)
        edges = self.edges(system)
        requests = RequestMeasurer(matching)
        calls = CallMeasurer(matching, requests.served, edges)
        components = [
            component for component in system.components.values() if not isinstance(component, Topic | Users | Job)
        ]
        measurements, unmeasured = self._measure_each(components, edges, requests, calls)
        measurements += filter(None, [requests.growth(system)])

        note_unmatched(components, unmeasured, matching)
        warn_of_requests_without_alerts(requests.sources, matching)
        self._note_limits(requests.served.values())

        # Show each query with the metric names that the server stores.
        stored_query = self._history.spelling.query
        return [
            replace(measurement, basis=replace(measurement.basis, query=stored_query(measurement.basis.query)))
            for measurement in measurements
        ]

    def _measure_each(
        self, components: list[Component], edges: Edges, requests: RequestMeasurer, calls: CallMeasurer
    ) -> tuple[list[MetricValue], list[Component]]:
        """Return the measurements of the components, and the components for which no metrics were found."""
        matching = self._matching
        measurements, unmeasured = [], []
        monitored_brokers = []
        for component in components:
            has_exporter = matching.match_exporter(component)
            if has_exporter and isinstance(component, Broker):
                monitored_brokers.append(component)

        for index, component in enumerate(components):
            self._progress = f", {index} of {len(components)} components"
            callers = {caller: sources for (caller, callee), sources in edges.items() if callee == component.name}
            try:
                component_measurements = list(self._component_measurements(component, callers, requests, calls))
            except AmbiguousError as error:
                matching.note(str(error))
                continue
            measurements += component_measurements
            if isinstance(component, Service):
                is_monitored = component in requests.counted or bool(component.consumes)
            else:
                # A monitored broker without measurements gets its own note, about its queues.
                is_monitored = bool(component_measurements) or component in monitored_brokers
            if not is_monitored:
                unmeasured.append(component)
        return measurements, unmeasured

    def _component_measurements(
        self, component: Component, callers: Callers, requests: RequestMeasurer, calls: CallMeasurer
    ) -> Iterator[MetricValue]:
        """Yield the measurements of one component: of its requests, from its exporter, and of its outgoing calls."""
        if isinstance(component, Service | Network):
            yield from requests.of_server(component, callers)
        else:
            yield from requests.of_callee(component, callers)
        for measurement in exporter_measurements(component, self._matching):
            # A load from request metrics takes precedence over the exporter's.
            if not (component in requests.served and measurement.field.startswith("load.")):
                yield measurement
        if isinstance(component, Service):
            yield from calls.of_caller(component)

    def _note_limits(self, served: Iterable[Traffic]) -> None:
        """Note what limits the measurement: little data, slow scrapes, jumps, and metrics whose names have no unit."""
        rates = [traffic.rate for traffic in served]
        window = self._history.window.seconds
        if rates and (covered := max(rate.covered for rate in rates)) < _MIN_COVERED_SHARE * window:
            shown = f"{format_quantity(covered, 'duration')} of {format_window(window)}"
            self._matching.note(f"the data covers only {shown}, so any peak outside that time is missed")
        if rates and (interval := max(rate.interval for rate in rates)) >= MINUTE:
            self._matching.note(
                f"request metrics are scraped every {interval}s, so the busiest minute may exceed the measured peak"
            )
        for selector, jumps in self._history.jumps.items():
            first = format_time(min(jump.end for jump in jumps))
            times = f"at {first}" if len(jumps) == 1 else f"{len(jumps)} times since {first}"
            self._matching.note(f"the counter `{selector}` jumped {times}. Jumps are excluded from its peak and mean")
        for name in self._history.spelling.unread:
            self._matching.note(f"skipped `{name}` because its name has no unit. Enable unit suffixes in Prometheus")

    def draft_components(self, draft: Draft) -> None:
        """Add the components and calls that the metrics show to the draft."""
        draft_observed(draft, self._matching)
