"""Label selectors, and an index of the things that they select from."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from msgspec import Struct

from archlint.production.objects import texts_of
from archlint.production.parts import Part

Labels = Mapping[str, str]


class Requirement(Struct, frozen=True):
    """One entry of `matchExpressions`."""

    key: str
    operator: str
    values: frozenset[str]

    def holds(self, labels: Labels) -> bool:
        """Return whether the labels meet this requirement."""
        if self.operator == "Exists":
            return self.key in labels
        if self.operator == "DoesNotExist":
            return self.key not in labels
        if self.operator == "NotIn":
            return labels.get(self.key) not in self.values
        return self.operator == "In" and labels.get(self.key) in self.values


class Selector(Struct, frozen=True):
    """Labels that must be there, and further requirements. Without any it selects everything."""

    labels: Labels
    requirements: tuple[Requirement, ...] = ()

    @property
    def is_empty(self) -> bool:
        return not self.labels and not self.requirements

    @property
    def key(self) -> tuple[object, ...]:
        """Return a hashable key that is equal for selectors with the same labels and requirements."""
        return (tuple(sorted(self.labels.items())), self.requirements)

    @property
    def values(self) -> list[str]:
        """Return the label values that the selector asks for, including those of `In` requirements."""
        return [
            *self.labels.values(),
            *(text for requirement in self.requirements if requirement.operator == "In" for text in requirement.values),
        ]

    def selects(self, labels: Labels) -> bool:
        """Return whether the labels match this selector."""
        return all(labels.get(key) == value for key, value in self.labels.items()) and all(
            requirement.holds(labels) for requirement in self.requirements
        )


def selector_of(part: Part) -> Selector | None:
    """Return the selector of a `labelSelector`, or None if it is absent, which selects nothing."""
    if not part.is_mapping:
        return None
    requirements = []
    for expression in part["matchExpressions"].each():
        values = frozenset(text for value in expression["values"].each() if (text := value.text()) is not None)
        requirements.append(Requirement(expression["key"].text() or "", expression["operator"].text() or "", values))
    return Selector(texts_of(part["matchLabels"]), tuple(requirements))


class Labelled[T]:
    """An index of things by namespace and label, to find what a selector selects without testing all."""

    def __init__(self, things: Iterable[tuple[str, Labels, T]]) -> None:
        """Index the things, each given as its namespace, its labels and itself."""
        self._all: dict[str, list[tuple[Labels, T]]] = {}
        self._by_label: dict[tuple[str, str, str], list[tuple[Labels, T]]] = {}
        self._selections: dict[tuple[object, ...], list[T]] = {}
        for namespace, labels, thing in things:
            entry = labels, thing
            self._all.setdefault(namespace, []).append(entry)
            for key, value in labels.items():
                self._by_label.setdefault((namespace, key, value), []).append(entry)

    def selected(self, namespace: str, selector: Selector) -> list[T]:
        """Return the things in the namespace that the selector matches. The list is cached; do not change it."""
        key = namespace, selector.key
        if key not in self._selections:
            self._selections[key] = self._select(namespace, selector)
        return self._selections[key]

    def _select(self, namespace: str, selector: Selector) -> list[T]:
        """Return the things in the namespace that the selector matches, searching only those with its rarest label."""
        candidates = self._all.get(namespace, [])
        for key, value in selector.labels.items():
            with_label = self._by_label.get((namespace, key, value), [])
            if len(with_label) <= len(candidates):
                candidates = with_label
        return [thing for labels, thing in candidates if selector.selects(labels)]
