"""The values of a system as a tree in which spelling does not count: `defaults`, short forms, units and settings."""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from functools import cached_property
from typing import Any

from archlint.engine.findings.results import THERE
from archlint.manifest.fast_path.specs import Spec
from archlint.manifest.text.credentials import HIDDEN, names_a_secret
from archlint.manifest.text.public_names import PublicNames, declared_names
from archlint.system.elements import ATTRIBUTES, Element
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.origins import ValueOrigin
lazy from archlint.manifest.text.problems import Path

_MAX_TEXT_LENGTH = 60
_SIGNIFICANT_DIGITS = 12
"""`60/m` and `1/s` differ in later digits."""
_NOTES = frozenset({"origins", "description"})
_ORDERED_LISTS = frozenset({"through"})
_KEYED_BY_NAME = frozenset({"topics", "operations"})
_KEYS_BY_ATTRIBUTE = {attribute: key for key, attribute in ATTRIBUTES.items()}
_MAIN_KEYS = {
    "replicas": ("min", "max"),
    "partition_key": ("name",),
    "rate_limit": ("rate",),
    "batch": ("size",),
    "buffer": ("size",),
}
"""The fields that take a single value or a mapping, with the keys that the single value means."""


class FieldValue:
    """A value at a path of a snapshot, with the values inside it.

    `data` is the value as it is written. `spec` is the same with its units resolved, and `filled` also has what
    settings imply. Both are None in an invalid manifest.
    """

    def __init__(self, snapshot: SystemSnapshot, path: Path, data: Any, spec: Any, filled: Any) -> None:
        self.snapshot = snapshot
        self.path = path
        self.data = data
        self._spec = spec
        self._spec_with_settings = filled

    @property
    def is_mapping(self) -> bool:
        """Return whether it has fields. `zones: {a: 2, b: 1}` is a single value, as `zones: [a, b]` is."""
        if not isinstance(self.data, dict):
            return False
        # Only under `topology` is `zones` a real mapping.
        return self.path[-1] != "zones" or self.path[0] == "topology"

    @property
    def is_list(self) -> bool:
        """Return whether it is a list of mappings, such as `calls`. A list of names is a single value."""
        return isinstance(self.data, list) and all(isinstance(item, dict) for item in self.data) and bool(self.data)

    @property
    def is_number(self) -> bool:
        return not self.is_mapping and type(self.value) in (int, float)

    @property
    def is_whole(self) -> bool:
        """Return whether it is a whole element: a component, a topic, a flow or a list item."""
        is_topic = len(self.path) == 4 and self.path[2] == "topics"
        return self.is_mapping and (len(self.path) == 2 or is_topic or isinstance(self.path[-1], int))

    @cached_property
    def inner(self) -> dict[str, FieldValue]:
        """Return a mapping's values by key, without `origins`, `description` and empty lists."""
        if not self.is_mapping:
            return {}
        inner = {key: self._child(key) for key in self.data if key not in _NOTES and self.data[key] != []}
        if "to" in inner and "any_of" in inner["to"].inner:  # `to: {any_of: ...}` is `any_of: ...`
            inner["any_of"] = inner.pop("to").inner["any_of"]
        return inner

    @property
    def empty_lists(self) -> dict[str, FieldValue]:
        """Return the values of a mapping that are `[]`, by key."""
        return {key: self._child(key) for key in self.data if self.data[key] == []} if self.is_mapping else {}

    @cached_property
    def items(self) -> list[FieldValue]:
        """Return the items of a list. A single mapping, as `health_check` takes one, is a list of one."""
        if self.is_list:
            return [self._child(index) for index in range(len(self.data))]
        return [self] if self.is_mapping else []

    def _child(self, step: str | int) -> FieldValue:
        return FieldValue(
            self.snapshot,
            (*self.path, step),
            self.data[step],
            _spec_at(self._spec, step),
            _spec_at(self._spec_with_settings, step),
        )

    @cached_property
    def value(self) -> Hashable:
        """Return a single value in a form that is equal for all its spellings. A list becomes a tuple."""
        return _resolved(self.path[-1], self.data if self._spec is None else self._spec)

    @property
    def text(self) -> str:
        """Return the value as written, shortened and redacted. A whole component or item gets a placeholder."""
        return THERE if self.is_whole else self.redacted(self.data)[:_MAX_TEXT_LENGTH]

    def redacted(self, data: object) -> str:
        """Return the value, or a part of its entries, as one line of YAML without credentials."""
        names = PublicNames(declared_names(self.snapshot.data), [data])
        return names.redact(as_text(data, self.path[-1]))

    @property
    def is_known(self) -> bool:
        """Return whether the value is known. A draft marks some hidden settings as `unknown`, to avoid defaults."""
        return bool(self.data != "unknown")

    @property
    def origin(self) -> ValueOrigin | None:
        return self.snapshot.origins.get(self.path)

    def leaves(self) -> Iterator[tuple[tuple[str, ...], FieldValue]]:
        """Yield each value below a mapping that is no mapping itself, with its keys. Anything else yields itself."""
        if not self.is_mapping:
            yield (), self
        for key, field in self.inner.items():
            yield from (((key, *keys), leaf) for keys, leaf in field.leaves())

    def as_mapping(self, key: str) -> FieldValue:
        """Expand a short form, such as `replicas: 3` to `{min: 3, max: 3}`. Return any other field as it is."""
        data = long_form(key, self.data)
        if data is self.data:
            return self
        mapping = FieldValue(self.snapshot, self.path, data, spec=None, filled=None)
        # Each key gets this field itself, so that `min` and `max` keep the path and value of the short form.
        mapping.inner = dict.fromkeys(data, self)
        return mapping

    def from_settings(self, key: str) -> FieldValue | None:
        """Return the value that `settings` give to a key which this mapping leaves out, or None."""
        with_settings = self._spec_with_settings
        if not isinstance(with_settings, Spec) or ATTRIBUTES.get(key, key) not in vars(with_settings):
            return None
        spec = _spec_at(with_settings, key)
        return FieldValue(self.snapshot, (*self.path, key), _as_data(spec), spec, spec)

    def default_of_language(self, key: str) -> object:
        """Return the manifest schema's default for a key of this mapping, such as true for `required`, or None."""
        return getattr(type(self._spec), ATTRIBUTES.get(key, key), None) if isinstance(self._spec, Spec) else None


def field_at(snapshot: SystemSnapshot, path: Path) -> FieldValue:
    """Return the value at a path that a snapshot has."""
    data: Any = snapshot.merged
    spec: Any = snapshot.system.manifest if snapshot.system else None
    for step in path:
        data = data[step]
        spec = _spec_at(spec, step)
    element = element_at(snapshot, path)
    # Only a linked component or topic has the values that its `settings` imply.
    return FieldValue(snapshot, path, data, spec, filled=element.spec if element else spec)


def element_at(snapshot: SystemSnapshot, path: Path) -> Element | None:
    """Return the linked component or topic at exactly this path, or None."""
    if snapshot.system is None or len(path) not in (2, 4):
        return None
    # Every second step is a name: `brokers.events.topics.placed` gives `events/placed`.
    name = "/".join(map(str, path[1::2]))
    element = snapshot.system.components.get(name) or snapshot.system.topics.get(name)
    return element if element is not None and element.path == path else None


def long_form(key: str | int, data: Any) -> Any:
    """Return `{min: 3, max: 3}` for `replicas: 3`, and the like. Any other value is returned as it is."""
    if key not in _MAIN_KEYS or isinstance(data, dict | list) or data == "none":
        return data
    return dict.fromkeys(_MAIN_KEYS[str(key)], data)


def as_text(data: object, field: str | int = "") -> str:
    """Return a value as one line of YAML, without notes and without the values of keys such as `password`."""
    if isinstance(data, dict):
        secrets = () if field in _KEYED_BY_NAME else set(filter(names_a_secret, data))
        pairs = ((key, HIDDEN if key in secrets else as_text(data[key], key)) for key in data if key not in _NOTES)
        return "{" + ", ".join(f"{key}: {text}" for key, text in pairs) + "}"
    if isinstance(data, list):
        return "[" + ", ".join(map(as_text, data)) + "]"
    return str(data).lower() if isinstance(data, bool) else str(data)


def _spec_at(spec: Any, step: str | int) -> Any:
    """Return the value of a spec under a key or an index, or None."""
    if isinstance(spec, dict):
        return spec.get(step)
    if isinstance(step, int):
        return spec[step] if isinstance(spec, list) else None
    return None if isinstance(spec, str) else getattr(spec, ATTRIBUTES.get(step, step), None)


def _resolved(key: str | int, value: Any) -> Hashable:
    """Return a hashable form of a value that ignores rounding noise, and order where it has no meaning."""
    if isinstance(value, float):
        return float(f"{value:.{_SIGNIFICANT_DIGITS}g}")
    if isinstance(value, dict):
        # The only mapping that is a single value has counts by zone: `{a: 2, b: 1}`.
        return tuple(sorted(f"{name}: {count}" for name, count in value.items()))
    if isinstance(value, list):
        items = tuple(_resolved("", item) for item in value)
        return items if key in _ORDERED_LISTS else tuple(sorted(items, key=str))
    return value if isinstance(value, int) else str(value)


def _as_data(spec: Any) -> Any:
    """Return a spec as a plain tree."""
    if not isinstance(spec, Spec):
        return spec
    return {_KEYS_BY_ATTRIBUTE.get(name, name): _as_data(value) for name, value in vars(spec).items()}
