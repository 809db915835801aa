"""A name changes in a chart or module and not in the values of production, or the other way round."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from difflib import SequenceMatcher

from msgspec import Struct

from archlint.checks.changes.value_pairs import changed_values
from archlint.production.changes import Revisions
from archlint.production.charts import Path, RenderedChart
from archlint.production.findings import key_in_file
from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import RootVariables
from archlint.production.parts import Origin, Part
from archlint.production.values import plain

_MIN_SIMILARITY = 0.6
"""The share of equal characters from which two names count as the same, as in `difflib.get_close_matches`."""


class RenamedVariable(Struct, frozen=True):
    """A variable that production sets as `address.name` at `origin`, but that the module declares as `declared`."""

    address: Address
    origin: Origin
    declared: str


def renamed_variables(revisions: Revisions) -> Iterator[RenamedVariable]:
    """Yield the Terraform variables that the change renames in the module or in its values, but not in both."""
    # Terraform only warns about a value without a variable, and uses the default for a variable without a value.
    base_roots = {revisions.moved(Address(TERRAFORM, root.folder)).scope: root for root in revisions.before.variables}
    for new_root in revisions.after.variables:
        old_root = base_roots.get(new_root.folder)
        if old_root is None:
            continue
        newly_defaulted = {
            name: new_root.declared[name]
            for name in sorted(_variables_at_default(new_root) - _variables_at_default(old_root))
        }
        for name in sorted(_undeclared_variables(new_root) - _undeclared_variables(old_root)):
            if name not in old_root.given and any(name in root.declared for root in revisions.after.variables):
                continue  # it is added for another root that shares the file
            value = new_root.given[name]
            if successor := _successor_name(name, value, old_root.declared.get(name), newly_defaulted):
                yield RenamedVariable(Address(TERRAFORM, new_root.folder, "var", name), value.origin, successor)


def renamed_inputs(revisions: Revisions) -> Iterator[str]:
    """Yield "KEY in FILE" for each new input that has the value of a deleted one, which suggests a rename.

    This only covers the inputs of charts and modules that archlint didn't read.
    """
    for old, new in revisions.kept_inputs:
        if new.is_rendered or new.is_of_service:
            continue
        values = list(changed_values(old.values, new.values))
        deleted = [value.before.value for value in values if not value.after]
        for value in values:
            if not value.before and value.after.value in deleted:
                yield key_in_file(value.keys[0], value.after.origin)


def _variables_at_default(root: RootVariables) -> set[str]:
    return root.declared.keys() - root.given.keys()


def _undeclared_variables(root: RootVariables) -> set[str]:
    return root.given.keys() - root.declared.keys()


def renamed_key(path: Path, file: str, revisions: Revisions) -> str | None:
    """Return the key that the chart now reads in place of `path` in this values file, or None.

    Also return None if production gets the same value from the new key's default.
    """
    old_chart = _chart_with(file, revisions.before.charts)
    new_chart = _chart_with(file, revisions.after.charts)
    if old_chart is None or new_chart is None:
        return None
    overrides = [layer for layer in new_chart.layers if layer is not new_chart.defaults]
    # The candidates are the keys that the chart has started to read, and that no values file overrides.
    candidate_defaults = {}
    for read_path in sorted(new_chart.read - old_chart.read):
        keys = [key for key in read_path if key]
        if not any(layer.at(*keys) for layer in overrides):
            for prefix in (keys[: len(path)], keys):  # the whole section may be renamed
                candidate_defaults[".".join(prefix)] = new_chart.defaults.at(*prefix)
    return _successor_name(".".join(path), old_chart.values.at(*path), old_chart.defaults.at(*path), candidate_defaults)


def _chart_with(file: str, charts: Mapping[str, RenderedChart]) -> RenderedChart | None:
    """Return the chart that gets this values file on top of its defaults, or None."""
    for chart in charts.values():
        if file != chart.defaults.file.name and any(layer.file.name == file for layer in chart.layers):
            return chart
    return None


def _successor_name(name: str, value: Part, old_default: Part | None, defaults: Mapping[str, Part]) -> str | None:
    """Return the key of `defaults` that replaces `name`: one with a similar name, or with the same default.

    `defaults` has the names that newly take their default. Return None if there is no such key, or if its default
    equals the value that production gave.
    """
    similarity = {candidate: SequenceMatcher(None, name.lower(), candidate.lower()).ratio() for candidate in defaults}
    for candidate in sorted(defaults, key=lambda candidate: -similarity[candidate]):
        has_same_default = bool(old_default and plain(old_default) == plain(defaults[candidate]))
        if has_same_default or similarity[candidate] >= _MIN_SIMILARITY or name in candidate:
            return None if plain(value) == plain(defaults[candidate]) else candidate
    return None
