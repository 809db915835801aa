"""Documents that no file holds as they are: rendered, patched or evaluated. Each value keeps its place."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from archlint.production.certainty import GUESS, Guess
from archlint.production.objects import Target
from archlint.production.parts import Fields, Items, Origin, Part, SourceFile

LABEL = "archlint::label"
"""In a template that was made from another form: what that form calls a resource, or the whole."""
STACK = "archlint::stack"
"""In such a template: the name of its stack, less the stage."""


class ExpandedFile(SourceFile):
    """What an expander hands to the importers. It has the name and text of the file that it was made from."""

    def __init__(self, source: SourceFile, documents: Iterable[Part]) -> None:
        super().__init__(source.name, source.text, source.path)
        self._documents = tuple(documents)

    @property
    def documents(self) -> tuple[Part, ...]:
        return self._documents


class Applied(ExpandedFile):
    """Objects of Kubernetes that one root puts into one cluster."""

    def __init__(self, source: SourceFile, documents: Iterable[Part], target: Target) -> None:
        super().__init__(source, documents)
        self.target = target


class Deployed(ExpandedFile):
    """A template with the parameters of one environment. Its values stand where that environment sets them."""

    def __init__(self, template: SourceFile, parameters: Mapping[str, Part]) -> None:
        super().__init__(template, template.documents)
        self.parameters = parameters


def placed(value: Any, origin: Origin) -> Part:
    """Plain data as a part that stands at `origin`. Parts inside the data keep their own places."""
    if isinstance(value, Part):
        return value
    span = (origin.start, origin.end)
    if isinstance(value, Mapping):
        fields = Fields()
        for key, inner in value.items():
            fields.put(str(key), placed(inner, origin))
        return Part(origin.file, fields, span, span)
    if isinstance(value, list | tuple):
        items = Items()
        for inner in value:
            items.add(placed(inner, origin))
        return Part(origin.file, items, span, span)
    return Part(origin.file, value, span, span)


def as_undecided(document: Part) -> Part:
    """Marks an object of Kubernetes that is deployed only if an unknown value says so."""
    return _marked(document, Guess.UNDECIDED)


def as_guessed(document: Part) -> Part:
    """Marks an object of Kubernetes that stands for those of a chart that was not read."""
    return _marked(document, Guess.UNREAD)


def _marked(document: Part, guess: Guess) -> Part:
    return merged(document, document.with_value(placed({GUESS: guess}, document.origin).value))


def merged(base: Part, over: Part) -> Part:
    """Two mappings as one, at any depth. All else is replaced by `over`, and a null there removes the key."""
    if not (base.is_mapping and over.is_mapping):
        return over
    fields = Fields()
    fields.is_open = base.value.is_open
    for key, part in base.items():
        if key not in over.value:
            fields.put(key, part)
        elif over[key]:
            fields.put(key, merged(part, over[key]))
    for key, part in over.items():
        if key not in base.value:
            fields.put(key, part)
    return over.with_value(fields)
