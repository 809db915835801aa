"""Compares a manifest with a draft: components, dependencies, and each field that both set.

Only what both sides describe can drift. A source without stores says nothing about stores. A field that the source
leaves out is unknown, and one that the manifest leaves out is not wrong.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, Literal

from msgspec import Struct

from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.defaults import default_path
from archlint.manifest.field_paths import format_route
from archlint.manifest.loading import Loaded
from archlint.manifest.names import normal
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Path, Place
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.production.parts import Origin
from archlint.system.elements import NONE, Component, System, stated
from archlint.system.fields import MatchedField, equal, reached, shown
from archlint.system.workspace import link

Kind = Literal["differs", "only-in-manifest", "only-in-source"]

_NEVER_COMPARED = frozenset({"description", "tags", "owner", "patterns", "depends_on"})
_RARELY_DRAFTED = ("clients", "externals", "networks")
"""Sections that manifests often have and sources seldom do: a component that is missing there is no drift."""


class Drift(Struct, frozen=True):
    """One difference. `stated` and `found` are the values as both sides write them, where there are values.

    `place` is in the manifest, of the nearest thing that stands there; `origin` in the source, None where it has
    nothing of the kind. `measurement` is the origin of what monitoring shows.
    """

    kind: Kind
    route: str
    message: str
    component: str
    place: Place
    origin: Origin | None = None
    stated: str | None = None
    found: str | None = None
    measurement: str | None = None


def compare(manifest: Loaded, draft: Loaded, finished: FinishedDraft, names: Mapping[str, str]) -> tuple[Drift, ...]:
    """Return all differences between a manifest and a draft, in the order of the manifest.

    `names` gives the source's name for a component of the manifest.
    """
    comparison = _Comparison(_linked_system(manifest), _linked_system(draft), finished, names)
    drifts = [*comparison.components(), *comparison.dependencies(), *comparison.topics(), *comparison.fields()]
    return tuple(sorted(drifts, key=lambda drift: (drift.place, drift.route, drift.kind, drift.message)))


def _linked_system(loaded: Loaded) -> System:
    systems = link([loaded]).systems
    return next(iter(systems.values()))


class _Comparison:
    def __init__(self, manifest: System, draft: System, finished: FinishedDraft, names: Mapping[str, str]) -> None:
        """Pair each manifest component with its imported twin. `names` maps manifest names to source names."""
        self._manifest = manifest
        self._draft = draft
        self._finished = finished
        drafted_by_name = {normal(name): component for name, component in draft.components.items()}
        self._drafted_components: dict[str, Component] = {}
        for name in manifest.components:
            source_name = names.get(name, name)
            twin = draft.components.get(source_name) or drafted_by_name.get(normal(source_name))
            if twin is not None:
                self._drafted_components[name] = twin
        self._declared_components = {
            twin.name: manifest.components[name] for name, twin in self._drafted_components.items()
        }

    # -- components

    def components(self) -> Iterator[Drift]:
        """Yield the components that only one side has.

        Sections that the source files don't or rarely describe are skipped, and so are imported topics
        (`broker/topic`).
        """
        sections = {str(component.path[0]) for component in self._draft.components.values()} | {"services"}
        for name, component in self._manifest.components.items():
            section = str(component.path[0])
            runs = stated(component.spec, "scheduling.selected") is not False  # a Service without pods is no workload
            if runs and name not in self._drafted_components and section in sections and section not in _RARELY_DRAFTED:
                message = f"'{name}' is in the manifest but not in the source files"
                yield self._drift("only-in-manifest", component.path, name, message)
        for name, component in self._draft.components.items():
            if name not in self._declared_components and component.path[0] not in _RARELY_DRAFTED and "/" not in name:
                message = f"'{name}' is in the source files but not in the manifest"
                origin = self._finished.origin(component.path)
                yield self._drift("only-in-source", component.path, name, message, origin)

    # -- dependencies

    def dependencies(self) -> Iterator[Drift]:
        """Yield the dependencies that only one side has, between components that both sides have."""
        # A publish or a topic counts for its broker.
        drafted_edges = {
            (self._declared_components[source].name, self._declared_components[target].name): path
            for (source, target), path in _edges(self._draft).items()
            if source in self._declared_components and target in self._declared_components
        }
        declared_edges = _edges(self._manifest)
        for (source, target), path in drafted_edges.items():
            if (source, target) not in declared_edges and (target, source) not in declared_edges:
                message = f"'{source}' depends on '{target}' in the source files but not in the manifest"
                component_path = self._manifest.components[source].path
                yield self._drift("only-in-source", component_path, source, message, self._finished.origin(path))
        if not drafted_edges:
            return
        for (source, target), path in declared_edges.items():
            if source not in self._drafted_components or target not in self._drafted_components:
                continue
            if path[0] == "networks" and not self._drafted_components[source].outgoing:
                continue  # the source files only name the gateway
            if (source, target) not in drafted_edges and (target, source) not in drafted_edges:
                message = f"'{source}' depends on '{target}' in the manifest but not in the source files"
                origin = self._finished.origin(self._drafted_components[source].path)
                yield self._drift("only-in-manifest", path, source, message, origin)

    def topics(self) -> Iterator[Drift]:
        """Yield the topics that only one side publishes or consumes, where both name topics of that broker."""
        declared_topics = _topics(self._manifest)
        drafted_topics = _topics(self._draft)
        for (source, broker, verb), declared_paths in declared_topics.items():
            drafted_source = self._drafted_components.get(source)
            drafted_broker = self._drafted_components.get(broker)
            if not drafted_source or not drafted_broker:
                continue
            drafted_paths = drafted_topics.get((drafted_source.name, drafted_broker.name, verb))
            if not declared_paths or not drafted_paths:
                continue
            for topic in declared_paths.keys() ^ drafted_paths.keys():
                usage = f"{verb} '{broker}/{topic}'"
                yield self._topic_drift(source, usage, declared_paths.get(topic), drafted_paths.get(topic))

    def _topic_drift(self, source: str, usage: str, declared_path: Path | None, drafted_path: Path | None) -> Drift:
        """Return the drift of a topic that only one side uses."""
        if declared_path is not None:
            message = f"'{source}' {usage} in the manifest but not in the source files"
            return self._drift(
                "only-in-manifest",
                declared_path,
                source,
                message,
                self._finished.origin(self._drafted_components[source].path),
            )
        message = f"'{source}' {usage} in the source files but not in the manifest"
        path = self._manifest.components[source].path
        return self._drift("only-in-source", path, source, message, self._finished.origin(drafted_path or ()))

    # -- fields

    def fields(self) -> Iterator[Drift]:
        """Yield the fields that both sides set, with different values."""
        reported: set[Path] = set()
        for path, origin in self._finished.origins.items():
            if len(path) <= 2:  # a field's path starts with a section and a component
                continue
            component_name, top_field = path[1:3]
            declared = self._declared_components.get(str(component_name))
            if declared is None:
                continue
            if top_field in _NEVER_COMPARED or path[-1] == "description" or _is_item_name(path):
                continue
            drafted = self._draft.components[str(component_name)]
            for field in reached(declared, drafted, path):
                if field.path not in reported and self._differs(field, path):
                    reported.add(field.path)
                    yield self._value_drift(field, declared, origin)

    def _differs(self, field: MatchedField, path: Path) -> bool:
        """Return whether the manifest's value (`field.stated`) differs from the imported one (`field.drawn`)."""
        value = value_at(self._finished.data, path)
        if not isinstance(value, dict) and not _is_list_of_mappings(value):
            return not equal(field.stated, field.drawn, str(path[-1]))
        declared_value = value_at(self._manifest.document.data, field.path)
        # Mappings are compared field by field. Only health checks are also compared as a whole, by their kinds.
        if path[2:] != ("health_check",) or declared_value == NONE:
            return False
        declared_kinds = _probe_kinds(declared_value)
        drafted_kinds = _probe_kinds(value)
        return bool(declared_kinds and drafted_kinds) and declared_kinds != drafted_kinds

    def _value_drift(self, field: MatchedField, twin: Component, origin: Origin) -> Drift:
        written = without_credentials(shown(value_at(self._manifest.document.data, field.path), field.stated))
        drafted = shown(value_at(self._draft.document.data, field.source), field.drawn)
        route = format_route(field.path, self._manifest.document.data)
        message = f"`{route}` is {written} in the manifest but {drafted} in the source files"
        return self._drift("differs", field.path, twin.name, message, origin, stated=written, found=drafted)

    def _drift(
        self,
        kind: Kind,
        path: Path,
        component: str,
        message: str,
        origin: Origin | None = None,
        stated: str | None = None,
        found: str | None = None,
    ) -> Drift:
        """Return a drift located at the nearest written part of `path` in the manifest."""
        document = self._manifest.document
        route = format_route(path, document.data)
        place = document.spans.nearest(default_path(document, path) or path)[1]
        return Drift(kind, route, without_credentials(message), component, place, origin, stated, found)


def _is_item_name(path: Path) -> bool:
    """Return whether the path leads to the field that names an item of a list."""
    return isinstance(path[-2], int) and path[-1] in NAMING


def _probe_kinds(probes: Any) -> frozenset[str]:
    """Return the kinds of a component's probes, or an empty set if a probe has no `kind`."""
    listed = probes if isinstance(probes, list) else [probes]
    kinds = [str(value_at(probe, ("kind",))) for probe in listed if value_at(probe, ("kind",)) is not ABSENT]
    return frozenset(kinds) if len(kinds) == len(listed) else frozenset()


def _is_list_of_mappings(value: Any) -> bool:
    return isinstance(value, list) and any(isinstance(item, dict) for item in value)


def _edges(system: System) -> dict[tuple[str, str], Path]:
    """Return the path of each dependency, by the names of its two ends. A topic counts as its broker."""
    edges: dict[tuple[str, str], Path] = {}
    for component in system.components.values():
        for edge in component.outgoing:
            for target in edge.targets:
                pair = (component.name.partition("/")[0], target.name.partition("/")[0])
                if pair[0] != pair[1] and target.system is system:
                    edges.setdefault(pair, edge.item.path)
    return edges


_VERBS = {"publish": "publishes to", "consume": "consumes"}


def _topics(system: System) -> dict[tuple[str, str, str], dict[str, Path]]:
    """Return the topics and their paths, by component, broker and verb."""
    topics: dict[tuple[str, str, str], dict[str, Path]] = {}
    for component in system.components.values():
        for edge in component.outgoing:
            if edge.kind not in _VERBS:
                continue
            for target in edge.targets:
                broker, slash, topic = target.name.partition("/")
                if slash and target.system is system:
                    paths = topics.setdefault((component.name, broker, _VERBS[edge.kind]), {})
                    paths.setdefault(topic, edge.item.path)
    return topics
