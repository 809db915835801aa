"""Fits a draft to a manifest: uses the manifest's names, and drops relations that it declares in another way."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.names import normal
from archlint.manifest.text.problems import Path
from archlint.production.parts import Origin

_TARGET_KEY = {"calls": "to", "depends_on": "on", "publishes": "to", "consumes": "from"}
_GENERAL_RELATIONS = ("calls", "depends_on")
"""Lists whose items add nothing if another list already has the relation."""


def fit(finished: FinishedDraft, stated: dict[str, Any], names: Mapping[str, str]) -> FinishedDraft:
    """Return the draft with the manifest's names, and without relations that the manifest has in another list.

    `stated` is the manifest's data. `names` gives the manifest's name for a component of the source.
    """
    return _Fitting(finished, stated, names).fitted()


class _Fitting:
    def __init__(self, finished: FinishedDraft, stated: dict[str, Any], names: Mapping[str, str]) -> None:
        self._finished = finished
        self._components = {
            normal(name): (name, component)
            for section in stated.values()
            if isinstance(section, dict)
            for name, component in section.items()
            if isinstance(component, dict)
        }
        self._names = {normal(source_name): normal(name) for source_name, name in names.items()}
        self._moved: dict[Path, Path | None] = {}

    def fitted(self) -> FinishedDraft:
        """Return the draft with all components fitted, and its origins moved to match."""
        data = {
            section: {name: self._fit_component(section, name, component) for name, component in content.items()}
            if isinstance(content, dict)
            else content
            for section, content in self._finished.data.items()
        }
        return FinishedDraft(data, dict(self._moved_origins()))

    def _fit_component(self, section: str, name: str, component: Any) -> Any:
        """Return a drafted component with its relations and `runs_on` fitted to the manifest."""
        if not isinstance(component, dict):
            return component
        fitted = {}
        for field, value in component.items():
            if field in _TARGET_KEY and isinstance(value, list):
                value = self._fit_relations((section, name, field), value)
                if not value:
                    continue
            elif field == "runs_on" and isinstance(value, list):
                value = [self._manifest_name(target) for target in value]
            fitted[field] = value
        return fitted

    def _fit_relations(self, path: Path, items: list[Any]) -> list[Any]:
        """Return the items with their targets renamed, without those that the manifest declares in another list."""
        field = str(path[-1])
        already_related = self._targets_in_other_lists(str(path[1]), field) if field in _GENERAL_RELATIONS else set()
        fitted: list[Any] = []
        for index, item in enumerate(items):
            target = item.get(_TARGET_KEY[field]) if isinstance(item, dict) else None
            if isinstance(target, str):
                manifest_name = self._manifest_name(target)
                if normal(manifest_name) in already_related:
                    self._moved[(*path, index)] = None
                    continue
                item = item | {_TARGET_KEY[field]: manifest_name}
            self._moved[(*path, index)] = (*path, len(fitted))
            fitted.append(item)
        return fitted

    def _targets_in_other_lists(self, name: str, field: str) -> set[str]:
        """Return the normalised targets that the manifest's component has in lists other than `field`."""
        _, component = self._components.get(self._normal_manifest_name(name), (name, {}))
        related: set[str] = set()
        for list_name in _TARGET_KEY.keys() - {field}:
            related |= _targets_in(component, list_name)
        operations = component.get("operations")
        if isinstance(operations, dict):
            for operation in operations.values():
                related |= _targets_in(operation, "calls")
        return related

    def _manifest_name(self, reference: str) -> str:
        """Return a drafted reference, such as `broker/topic`, with the manifest's name for its component."""
        name, slash, topic = reference.partition("/")
        manifest_name, _ = self._components.get(self._normal_manifest_name(name), (name, None))
        return manifest_name + slash + topic

    def _normal_manifest_name(self, name: str) -> str:
        """Return the normalised name that the manifest uses for a drafted component."""
        return self._names.get(normal(name), normal(name))

    def _moved_origins(self) -> Iterator[tuple[Path, Origin]]:
        """Yield the draft's origins under their paths after fitting, without those of dropped items."""
        for path, origin in self._finished.origins.items():
            # The first four steps identify a list item: section, component, field and index.
            moved = self._moved.get(path[:4], path[:4])
            if moved is not None:
                yield (*moved, *path[4:]), origin


def _targets_in(fields: object, list_name: str) -> set[str]:
    """Return the normalised names of the components that a list such as `calls` refers to."""
    items = fields.get(list_name) if isinstance(fields, dict) else None
    if not isinstance(items, list):
        return set()
    target_key = _TARGET_KEY[list_name]
    return {normal(str(item.get(target_key)).partition("/")[0]) for item in items if isinstance(item, dict)}
