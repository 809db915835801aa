"""Adds a change's extra traffic to measured loads and to other systems' declared loads, which don't include it."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.load.provenance import was_measured
from archlint.engine.findings.between_systems import senders
from archlint.engine.findings.results import FileVerdict
from archlint.engine.linting import load_catalogue
from archlint.engine.live.drafts import Drafts
from archlint.engine.texts import load_sources
from archlint.engine.trials import LinkedManifests, link_files, with_edits
from archlint.manifest.field_paths import format_route
from archlint.manifest.loading import Loaded, load_document
from archlint.manifest.overrides import parse_overrides
from archlint.manifest.text.decoding import decode
from archlint.plugin import show
from archlint.system.elements import Component, stated
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source

_PARTS = {"peak": "total", "reads": "reads", "writes": "writes"}
"""The fields of `load`, each with its part of what arrives."""
_LOAD_KEY = re.compile(r"""load["']? *:""")
"""If no manifest matches this, the systems don't need to be linked."""
_MAX_ROUNDS = 10
"""Each round propagates the added load through one more component with a declared load."""
_RELATIVE_TOLERANCE = 1e-6

_LoadField = tuple[str, str, str]
"""A system, a component and a field of its `load`."""


class LoadIncrease(Struct, frozen=True):
    """Requests per second that a change adds to the `declared` load of a component, at the field with this route."""

    system: str
    component: str
    route: str
    declared: float
    added: float

    @property
    def override(self) -> str:
        """Return the new load as a value of `--set`."""
        return f"{self.system}:{self.route}={self.declared + self.added:.6f}/s"

    @property
    def remark(self) -> str:
        name = f"{self.system}/{self.component}"
        return f"'{name}' declares a load of {show(self.declared, '/s')}, and this change adds {show(self.added, '/s')}"


class _LoadPropagation(Struct, frozen=True):
    """The systems with the `loads` added. `pending` are the loads that were still changing after the last round."""

    linked: LinkedManifests
    loads: list[LoadIncrease]
    pending: list[LoadIncrease]


class JoinedSystems:
    """The systems that references join with those that a change touches, linked in the base and in the head."""

    def __init__(
        self, base_input: tuple[Request, Sequence[Source]], head_input: tuple[Request, Sequence[Source]]
    ) -> None:
        self._base_input = base_input
        self._request, sources = head_input
        others = self._request.others
        # Only link the manifests that the change touches or removes, and those connected to them by references.
        self._files = others.joined | others.touched | {system.stub.name for system in others.removed}
        self._sources = [source for source in sources if source.name in self._files]
        self._unjoined = {source.name for source in sources} - self._files
        self._catalogue = load_catalogue(self._request)

    @cached_property
    def head(self) -> LinkedManifests:
        """Return the head's systems, with their loads as declared."""
        return self._link(self._request, self._sources)

    @cached_property
    def base(self) -> LinkedManifests:
        request, sources = self._base_input
        return self._link(request, [source for source in sources if source.name not in self._unjoined])

    def _link(self, request: Request, sources: Sequence[Source]) -> LinkedManifests:
        files, _ = load_sources(sources, replace(request, overrides=(), scale_load=None), Drafts())
        return link_files(files, request, self._catalogue)

    @property
    def added_loads(self) -> list[LoadIncrease]:
        """Return what the change adds to measured loads, and to the declared loads of other systems."""
        return self._propagation.loads if self._propagation else []

    @property
    def unchecked(self) -> tuple[FileVerdict, ...]:
        """Return "not checked" for each manifest in which the added load was not followed to its end."""
        pending = self._propagation.pending if self._propagation else []
        by_file = {self.head.workspace.systems[load.system].document.name: load for load in pending}
        return tuple(_unchecked_verdict(file, load) for file, load in by_file.items())

    @cached_property
    def _propagation(self) -> _LoadPropagation | None:
        """Return the systems with the change's extra load added, or None if no declared load can be raised."""
        touched = self._request.others.touched
        # If only one manifest is edited, its own loads are only raised if they were measured.
        measured = {source.name for source in (*self._base_input[1], *self._sources) if may_be_measured(source)}
        candidates = (source for source in self._sources if touched != {source.name} or source.name in measured)
        # A text search is enough to skip the linking when no manifest declares a load.
        if not any(_LOAD_KEY.search(decode(source.content)[0]) for source in candidates):
            return None
        return self._with_added_loads(self.head)

    def link_with(self, changed: Loaded) -> LinkedManifests:
        """Return the head's systems with one manifest replaced, and with the loads that it then adds."""
        linked = with_edits(self.head, [changed])
        return self._with_added_loads(linked).linked if self.added_loads else linked

    def _with_added_loads(self, linked: LinkedManifests) -> _LoadPropagation:
        """Raise each declared load by the extra traffic that reaches it, and repeat until the additions are stable."""
        written = linked
        loads: list[LoadIncrease] = []
        next_loads = list(self._additions(written, _arriving(linked)))
        for _ in range(_MAX_ROUNDS):
            if next_loads == loads:
                break
            loads = next_loads
            linked = with_edits(written, (_with_raised_loads(file, loads) for file in written.files))
            next_loads = list(self._additions(written, _arriving(linked)))
        return _LoadPropagation(linked, loads, pending=[load for load in next_loads if load not in loads])

    def _additions(self, written: LinkedManifests, arriving: Mapping[_LoadField, float]) -> Iterator[LoadIncrease]:
        """Yield an addition for each declared load that receives more traffic than in the base revision."""
        for key, component, declared in _declared_loads(written):
            system_name, component_name, load_field = key
            base_declared, base_arriving = self._base_loads.get(key, (None, 0.0))
            added = arriving.get(key, 0.0) - base_arriving
            if added > 0 and not self._is_sent_to_by_others(component):
                # The extra traffic comes from the component's own system, which only raises a measured load.
                if key not in self._measured_in_base and not was_measured(component, f"load.{load_field}"):
                    continue
                # Up to the measured load, editing the callers only documents existing traffic.
                added = min(added, arriving[key] - declared)
            # If the change also edits the declared load, that value already includes the new traffic.
            if declared == base_declared and added > _RELATIVE_TOLERANCE * (declared or 1):
                route = format_route((*component.path, "load", load_field), component.system.document.data)
                yield LoadIncrease(system_name, component_name, route, declared, round(added, 6))

    def _is_sent_to_by_others(self, component: Component) -> bool:
        """Return whether requests reach the component from another system that the change touches."""
        systems = {sender.system for sender in senders(component)} - {component.system}
        return any(system.document.name in self._request.others.touched for system in systems)

    @cached_property
    def _measured_in_base(self) -> set[_LoadField]:
        """Return the loads that the base gives as measured. Editing their origins doesn't hide the added traffic."""
        return {key for key, component, _ in _declared_loads(self.base) if was_measured(component, f"load.{key[-1]}")}

    @cached_property
    def _base_loads(self) -> dict[_LoadField, tuple[float, float]]:
        """Return each declared load of the base revision, with what its callers sent."""
        arriving = _arriving(self.base)
        return {key: (rate, arriving[key]) for key, _, rate in _declared_loads(self.base)}


def may_be_measured(source: Source) -> bool:
    """Return whether a manifest's text may contain a measured load."""
    text = decode(source.content)[0]
    return "measured" in text and _LOAD_KEY.search(text) is not None


def _unchecked_verdict(file: str, load: LoadIncrease) -> FileVerdict:
    reason = f"the added load was followed through {_MAX_ROUNDS} declared loads, and stops before '{load.component}'"
    return FileVerdict(file, "not-judged", reason, f"raise `{load.route}` to the load that you expect")


def _declared_loads(linked: LinkedManifests) -> Iterator[tuple[_LoadField, Component, float]]:
    for system in linked.workspace.systems.values():
        for component in system.components.values():
            for field in _PARTS:
                rate = stated(component.spec, f"load.{field}")
                if isinstance(rate, int | float):
                    yield (system.name, component.name, field), component, float(rate)


def _arriving(linked: LinkedManifests) -> dict[_LoadField, float]:
    """Return the known rate that callers send to each component with a declared load, by load field."""
    rates = {}
    for key, component, _ in _declared_loads(linked):
        _, _, load_field = key
        amount = linked.analyses.load.solution.arriving.get(component)
        rates[key] = amount.part(_PARTS[load_field]).value if amount else 0.0
    return rates


def _with_raised_loads(file: Loaded, loads: Sequence[LoadIncrease]) -> Loaded:
    """Return the manifest with those of the loads added that belong to its system."""
    name = file.manifest.system.name if file.manifest else None
    overrides = [load.override for load in loads if load.system == name]
    return load_document(file.document, parse_overrides(overrides)) if overrides else file
