"""Documents that were rendered, patched or evaluated, and so are in no file. Each value keeps its origin."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from archlint.production.certainty import GUESS, Guess
from archlint.production.objects import Target
from archlint.production.parts import Fields, Items, Origin, Part, SourceFile

LABEL = "archlint::label"
"""In a template converted from another format: the key for that format's name of a resource or of the template."""
STACK = "archlint::stack"
"""In such a template: the key for the name of its stack, without the stage."""
DIALECT = "archlint::dialect"
"""In the properties of a converted resource: the key for its source in format_keys.tsv, which has the original keys."""


class ExpandedFile(SourceFile):
    """The documents that an expander gives to the importers, with the name and text of their source file."""

    def __init__(self, source: SourceFile, documents: Iterable[Part]) -> None:
        super().__init__(source.name, source.text, source.path)
        self._documents = tuple(documents)

    @property
    def documents(self) -> tuple[Part, ...]:
        """Return the expanded documents, not those in the file's text."""
        return self._documents


class AppliedObjects(ExpandedFile):
    """The Kubernetes objects that one root applies to one cluster."""

    def __init__(self, source: SourceFile, documents: Iterable[Part], target: Target) -> None:
        super().__init__(source, documents)
        self.target = target


class DeployedTemplate(ExpandedFile):
    """A template with the parameters of one environment. Each parameter points to where the environment sets it."""

    def __init__(self, template: SourceFile, parameters: Mapping[str, Part]) -> None:
        super().__init__(template, template.documents)
        self.parameters = parameters
        self.variable_inputs: Mapping[Origin, Sequence[Part]] = {}
        """For a template converted from another format: what the unresolved variables at each place may read."""


def placed(value: Any, origin: Origin) -> Part:
    """Return plain data as a Part located at `origin`. Parts inside the data keep their own origins."""
    if isinstance(value, Part):
        return value
    span = (origin.start, origin.end)
    if isinstance(value, Mapping):
        fields = Fields()
        for key, child in value.items():
            fields.put(str(key), placed(child, origin))
        return Part(origin.file, fields, span, span)
    if isinstance(value, list | tuple):
        items = Items()
        for child in value:
            items.add(placed(child, origin))
        return Part(origin.file, items, span, span)
    return Part(origin.file, value, span, span)


def as_undecided(document: Part) -> Part:
    """Return the Kubernetes object, marked as deployed only under a condition whose value is unknown."""
    return _with_guess(document, Guess.UNDECIDED)


def as_guessed(document: Part) -> Part:
    """Return the Kubernetes object, marked as a placeholder for the objects of a chart that was not read."""
    return _with_guess(document, Guess.UNREAD)


def _with_guess(document: Part, guess: Guess) -> Part:
    """Return a copy of the document with `guess` under the key GUESS."""
    return merged(document, document.with_value(placed({GUESS: guess}, document.origin).value))


def merged(base: Part, override: Part) -> Part:
    """Return the deep merge of two mappings, in which `override` wins and a null in `override` removes the key.

    If either part is not a mapping, return `override`.
    """
    if not (base.is_mapping and override.is_mapping):
        return override
    fields = base.value.copied_from(base.file)
    for key, part in override.items():
        if key not in fields:
            fields.put(key, part)
        elif part:
            fields.put(key, merged(base[key], part))
        else:
            fields.delete(key)
    return override.with_value(fields)
