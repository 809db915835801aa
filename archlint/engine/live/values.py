"""Compares the values of a live manifest with those of its draft, for their merge."""

from __future__ import annotations

import math
from collections.abc import Mapping
from functools import cached_property
from typing import Any

from msgspec.structs import replace

from archlint.analysis.limits.filling import read_settings
from archlint.analysis.orchestration import HOSTING_TECHNOLOGIES
from archlint.importers import DEPLOYED
from archlint.importers.importing import Imported
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest import layers
from archlint.manifest.loading import load_document
from archlint.manifest.manifest import Manifest
from archlint.manifest.matching import STORES, components_of
from archlint.manifest.names import normal
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import stated
from archlint.system.fields import equal
from archlint.system.workspace import link
lazy from archlint.manifest.fast_path.plans import plan_at
lazy from archlint.manifest.fast_path.specs import can_read
lazy from archlint.manifest.text.writing import flow

ROUTING_KINDS = ("balancer", "gateway")
"""Kinds of network that the files don't tell apart: an ingress or an ALB is both."""
_AUTHORITATIVE_SOURCES = (*DEPLOYED, "istio", "envoy")
"""Sources whose files decide what runs. All others describe it."""
_UNITS = (
    *(("d", 86_400), ("h", 3_600), ("m", 60), ("s", 1), ("ms", 0.001)),
    *(("GiB", 2**30), ("GB", 10**9), ("MiB", 2**20), ("MB", 10**6), ("KiB", 2**10), ("B", 1)),
    ("", 1),
)
"""The units to write a number in, the largest of each dimension first."""


def namesakes_of_another_kind(manifest: dict[str, Any], draft: dict[str, Any]) -> set[str]:
    """Return the manifest's components that only share a name with a drafted one, as a bucket may with its CDN."""
    drafted = {normal(name): (section, fields) for section, name, fields in components_of(draft)}
    namesakes = set()
    for section, name, fields in components_of(manifest):
        other_section, other = drafted.get(normal(name), (section, {}))
        is_matched_by_name = fields.get(layers.DEPLOYED, layers.ELSEWHERE) == layers.ELSEWHERE
        if is_matched_by_name and section != other_section and _are_apart({section: fields, other_section: other}):
            namesakes.add(name)
    return namesakes


def _are_apart(by_section: Mapping[str, Mapping[str, Any]]) -> bool:
    """Return whether the sections and technologies of two components rule out that they are the same."""
    others = by_section.keys() - STORES
    if not others or not others <= {"services", "jobs", "networks"}:
        return False
    if not all("technology" in fields for fields in by_section.values()):
        return False
    catalogue = Catalogue()
    first, second = (catalogue.running(fields["technology"], fields.get("mode")) for fields in by_section.values())
    if not set(first.lineage).isdisjoint(second.lineage):
        return False
    if len(others) == 1:  # the other one is a store
        return True
    # A proxy that the team runs may be a service too, unlike a provider's CDN or gateway.
    network = catalogue.technology(by_section["networks"]["technology"]) if "networks" in others else None
    return network is not None and network.machines != "own"


class DraftValues:
    """The `Values` of `archlint.manifest.layering`."""

    def __init__(self, manifest: Document, draft: Document, imported: Imported) -> None:
        self._written = manifest
        self._draft = draft
        self._finished = imported.finished
        # Authoritative sources, such as Kubernetes, decide what runs. The others only describe it.
        authoritative_files: set[str] = set()
        other_files: set[str] = set()
        for source, names in imported.sources.items():
            if source in _AUTHORITATIVE_SOURCES:
                authoritative_files.update(names)
            else:
                other_files.update(names)
        self._descriptive_files = other_files - authoritative_files
        self._spec_cache: dict[tuple[Path, tuple[str, ...]], Any] = {}

    def is_weak(self, source: Path) -> bool:
        """Return whether a drafted value is a default or an assumption, or is from a file that only describes."""
        origin = self._finished.origin(source)
        parent = source[:-1]
        is_default = source in self._finished.defaults or parent in self._finished.defaults
        if source[0] == "networks" and source[2:] == ("kind",):
            is_default = is_default or value_at(self._draft.data, source) in ROUTING_KINDS
        return origin is None or is_default or bool(origin.basis) or origin.file.name in self._descriptive_files

    def is_same(self, written: Path, source: Path) -> bool:
        """Return whether the manifest's value at `written` means the same as the draft's value at `source`."""
        manifest, draft = self._manifests
        manifest_value = _validated_value_at(manifest, written)
        drafted = _validated_value_at(draft, source)
        if manifest_value is None or drafted is None:
            return False
        if equal(manifest_value, drafted, str(written[-1])):
            return True
        return written[-1] == "technology" and self._are_compatible(written, source)

    def says_more(self, written: Path, source: Path) -> bool:
        """Return whether the manifest's technology is more specific than the draft's, by version or by variant."""
        if written[-1] != "technology":
            return False
        manifest_value = value_at(self._written.data, written)
        drafted = value_at(self._draft.data, source)
        if equal(manifest_value, drafted, "technology"):
            return len(manifest_value.partition("@")[2]) > len(drafted.partition("@")[2])
        return self._is_variant(self._written, written, drafted)

    def is_platform_of(self, written: Path, source: Path) -> bool:
        """Return whether the drafted technology runs the manifest's, as ECS or Lambda runs Express."""
        if written[0] not in ("services", "jobs") or written[2:] != ("technology",):
            return False
        declared = value_at(self._written.data, written)
        return self._is_platform(value_at(self._draft.data, source)) and not self._is_platform(declared)

    def setting_for(self, written: Path, component: Path) -> tuple[str, bool, str] | None:
        """Return the imported setting that implies the field at `written`, whether both agree, and the implied value.

        For example, `max_connections` implies `connections.max`. Return None if no explicit setting implies the field.
        """
        settings = value_at(self._draft.data, (*component, "settings"))
        explicit_keys = tuple(key for key in settings if not self.is_weak((*component, "settings", key)))
        field = ".".join(map(str, written[2:]))
        implied_value = stated(self._with_settings(component, explicit_keys), field)
        if implied_value is None:
            return None
        is_set_without_settings = stated(self._with_settings(component, keys=()), field) is not None
        if is_set_without_settings:
            return None

        sufficient_keys = (
            key for key in explicit_keys if stated(self._with_settings(component, (key,)), field) is not None
        )
        key = next(sufficient_keys, explicit_keys[0])  # it may take several settings together
        manifest, _ = self._manifests
        is_same = equal(_validated_value_at(manifest, written), implied_value, field)
        return key, is_same, "" if is_same else _as_written(implied_value, written)

    @cached_property
    def _manifests(self) -> tuple[Manifest | None, Manifest | None]:
        """Return the validated written manifest and the validated draft. Each is None if it is invalid."""
        return load_document(self._written).manifest, load_document(self._draft).manifest

    @cached_property
    def _catalogue(self) -> Catalogue:
        return Catalogue()

    def _is_platform(self, name: str) -> bool:
        """Return whether a workload's technology says where it runs, and not what."""
        technology = self._catalogue.technology(name)
        is_managed = technology is not None and technology.machines in ("rented", "none")
        return is_managed or self._catalogue.running(name).slug in HOSTING_TECHNOLOGIES

    def _are_compatible(self, written: Path, source: Path) -> bool:
        """Return whether one technology is a variant of the other, as a managed PostgreSQL is, and versions agree."""
        declared = value_at(self._written.data, written)
        drafted = value_at(self._draft.data, source)
        is_related = self._is_variant(self._written, written, drafted) or self._is_variant(
            self._draft, source, declared
        )
        if not is_related:
            return False
        # Use the same name on both sides, so that only the versions are compared.
        name, _, _ = declared.partition("@")
        _, separator, drafted_version = drafted.partition("@")
        return equal(declared, name + separator + drafted_version, "technology")

    def _is_variant(self, document: Document, path: Path, base: str) -> bool:
        """Return whether the technology at the path is `base`, or is derived from it."""
        mode = value_at(document.data, (*path[:-1], "mode"))  # such as the engine of a managed database
        running = self._catalogue.running(value_at(document.data, path), mode if isinstance(mode, str) else None)
        return self._catalogue.resolve(base) in running.lineage

    def _with_settings(self, component: Path, keys: tuple[str, ...]) -> Any:
        """Return the spec of a drafted component with only these of its settings applied to its fields."""
        if (component, keys) not in self._spec_cache:
            fields = value_at(self._draft.data, component)
            reduced = fields | {"settings": {key: fields["settings"][key] for key in keys}}
            # Settings are applied to linked systems, so build one with just this component.
            data = {"archlint": 1, "system": {"name": "draft"}, component[0]: {component[1]: reduced}}
            workspace = link([load_document(replace(self._draft, data=data))], self._catalogue)
            read_settings(workspace, self._catalogue)
            system = workspace.systems.get("draft")
            self._spec_cache[component, keys] = system and system.components[str(component[1])].spec
        return self._spec_cache[component, keys]


def _as_written(value: object, path: Path) -> str:
    """Return a canonical value as YAML for the field at `path`, or "" if no short text has exactly that value."""
    plan = plan_at(path)
    if isinstance(value, bool | str):
        return flow(value)
    if not isinstance(value, int | float) or not plan or not math.isfinite(value):
        return ""
    for unit, factor in _UNITS:
        number = value / factor
        if number >= 1 and number.is_integer() and can_read(plan, f"{number:.0f}{unit}" if unit else int(number)):
            return f"{number:.0f}{unit}"
    return ""


def _validated_value_at(manifest: Manifest | None, path: Path) -> Any:
    """Return the value at `path` in a validated manifest, in its canonical form, or None if it is not set."""
    value: Any = manifest
    for step in path:
        if isinstance(value, list | dict):
            value = value_at(value, (step,))
        elif value:
            value = stated(value, str(step))
    return None if value is ABSENT else value
