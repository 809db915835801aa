"""References that make no edge: fields that name components without needing them at run time."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from archlint.system.elements import ATTRIBUTES, NONE, Path, System


class Mention(NamedTuple):
    """A reference and its path. `place` means that it may also name a zone, region or domain."""

    path: Path
    reference: str
    place: bool = False


_COMPONENT_FIELDS: Mapping[str, tuple[str, ...]] = {
    "services": ("autoscaling.needs", "publishes.reconciliation.against"),
    "datastores": ("disk.shared_with", "reconciliation.against"),
    "caches": ("disk.shared_with",),
    "brokers": ("disk.shared_with",),
    "jobs": ("publishes.reconciliation.against",),
}
_SECTION_FIELDS: Mapping[str, tuple[str, ...]] = {
    "transactions": ("orchestrator", "state", "steps.on"),
    "locks": ("store", "holders"),
    "guards": ("on",),
    "changes": ("consumers",),
    "reservations": ("store",),
    "projections": ("from", "to", "fallback"),
    "snapshots": ("of",),
    "shadow": ("of", "to"),
    "filters": ("on",),
    "verification": ("invariants.on", "linearizability.on", "formal_spec.on", "restore_test.on"),
}
_FIELDS_THAT_ACCEPT_PLACES: Mapping[str, tuple[str, ...]] = {
    "operations": (
        "monitoring.runs_on",
        "independence.paging",
        "independence.status_page",
        "independence.admin_access",
        "independence.deploy",
        "independence.rollback",
        "independence.failover_controller",
        "certificates.on",
        "alarms.on",
        "access.depends_on",
    ),
    "verification": ("chaos.targets",),
}


def mentions(system: System) -> Iterator[Mention]:
    """Yield the references of a manifest that make no edge, section by section."""
    for section, fields in _COMPONENT_FIELDS.items():
        routes = [field.split(".") for field in fields]
        first_attributes = [ATTRIBUTES.get(steps[0], steps[0]) for steps in routes]
        for component in getattr(system, section).values():
            for first, steps in zip(first_attributes, routes, strict=True):
                # Most of these fields aren't set, so test the first step before walking the path.
                if getattr(component.spec, first, None) is not None:
                    for path, reference in _references_at(component.spec, steps, component.path):
                        yield Mention(path, reference)
            for name, operation in (getattr(component.spec, "operations", None) or {}).items():
                path = (*component.path, "operations", name)
                for field_path, reference in _references_at(
                    operation, ["publishes", "reconciliation", "against"], path
                ):
                    yield Mention(field_path, reference)
    yield from _mentions_in_other_sections(system)


def _mentions_in_other_sections(system: System) -> Iterator[Mention]:
    """Yield the references in the entries of other sections. Some may name a place, such as a zone."""
    for table, may_be_place in ((_SECTION_FIELDS, False), (_FIELDS_THAT_ACCEPT_PLACES, True)):
        for section, fields in table.items():
            for path, spec in section_entries(section, getattr(system.manifest, section)):
                for field in fields:
                    for field_path, reference in _references_at(spec, field.split("."), path):
                        yield Mention(field_path, reference, may_be_place)


def section_entries(section: str, content: Any) -> Iterator[tuple[Path, Any]]:
    """Yield the path and spec of each entry of a section, which is a mapping, a list or a single entry."""
    if isinstance(content, dict):
        yield from (((section, name), spec) for name, spec in content.items())
    elif isinstance(content, list):
        yield from (((section, index), spec) for index, spec in enumerate(content))
    elif content is not None:
        yield (section,), content


def _references_at(value: Any, steps: list[str], path: Path) -> Iterator[tuple[Path, str]]:
    """Yield the path and text of each reference at `steps` below `value`, through all lists and mappings on the way."""
    if value is None or (isinstance(value, str) and value == NONE):
        return
    if isinstance(value, list | dict):
        for index, item in value.items() if isinstance(value, dict) else enumerate(value):
            yield from _references_at(item, steps, (*path, index))
    elif steps:
        child = getattr(value, ATTRIBUTES.get(steps[0], steps[0]), None)
        yield from _references_at(child, steps[1:], (*path, steps[0]))
    else:
        yield path, value
