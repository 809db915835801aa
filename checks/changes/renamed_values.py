"""A name changes in a chart or module and not in the values of production, or the other way round."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from difflib import SequenceMatcher

from archlint.checks.changes.value_pairs import changed_values
from archlint.production.changes import Revisions
from archlint.production.charts import Path, RenderedChart
from archlint.production.findings import key_in_file
from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import RootVariables
from archlint.production.parts import Origin, Part
from archlint.production.values import plain
from archlint.records import dataclass

_MIN_SIMILARITY = 0.6
"""The share of equal characters from which two names count as the same, as in `difflib.get_close_matches`."""


@dataclass(frozen=True, slots=True)
class RenamedVariable:
    """A variable that production sets as `address.name` at `origin`, but that the module declares as `declared`."""

    address: Address
    origin: Origin
    declared: str


def renamed_variables(revisions: Revisions) -> Iterator[RenamedVariable]:
    """Yield the Terraform variables that the change renames in the module or in its values, but not in both."""
    # Terraform only warns about a value without a variable, and uses the default for a variable without a value.
    base_roots = {revisions.moved(Address(TERRAFORM, root.folder)).scope: root for root in revisions.before.variables}
    for new in revisions.after.variables:
        old = base_roots.get(new.folder)
        if old is None:
            continue
        newly_defaulted = {
            name: new.declared[name] for name in sorted(_variables_at_default(new) - _variables_at_default(old))
        }
        for name in sorted(_undeclared_variables(new) - _undeclared_variables(old)):
            if name not in old.given and any(name in root.declared for root in revisions.after.variables):
                continue  # it is added for another root that shares the file
            value = new.given[name]
            if declared := _successor_name(name, value, old.declared.get(name), newly_defaulted):
                yield RenamedVariable(Address(TERRAFORM, new.folder, "var", name), value.origin, declared)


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
    old = _chart_with(file, revisions.before.charts)
    new = _chart_with(file, revisions.after.charts)
    if old is None or new is None:
        return None
    overrides = [layer for layer in new.layers if layer is not new.defaults]
    defaults = {}
    for read_path in sorted(new.read - old.read):
        keys = [key for key in read_path if key]
        if not any(layer.at(*keys) for layer in overrides):
            for prefix in (keys[: len(path)], keys):  # the whole section may be renamed
                defaults[".".join(prefix)] = new.defaults.at(*prefix)
    return _successor_name(".".join(path), old.values.at(*path), old.defaults.at(*path), defaults)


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
