"""Tells pasted answers from a manifest's own lines. A topic may be called `jobs.created`, and so may a setting."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import dropwhile

from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.manifest.models import SECTIONS
from archlint.manifest.pasted.scanning import Pasted, blanked, scan
from archlint.manifest.text.expansion import is_extension
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.manifest.validation import validate
from archlint.notes import Note
from archlint.records import replace


def find_pasted(document: Document) -> list[Pasted]:
    """Return the pasted answers of an invalid manifest, and any questions among them. A valid one has none."""
    further_up, tail = scan(document.text)
    if not any(part.route for part in further_up + tail) or _is_valid(document) or _is_badly_encoded(document):
        return []
    further_up = [part for part in further_up if not _is_own_line(part, document)]
    rest = read(blanked(document.text, further_up).encode(), document.name)
    tail = list(dropwhile(lambda part: _is_own_line(part, rest), tail))
    return further_up + tail if any(part.route for part in tail) else further_up


def without_pasted(document: Document, parts: list[Pasted]) -> Document:
    """Return the document as if these parts were blank. It keeps its text, so that errors can quote them."""
    rest = read(blanked(document.text, parts).encode(), document.name)
    return replace(rest, text=document.text, is_other=document.is_other)


def notes_on_swallowed(document: Document) -> Iterator[Note]:
    """Yield one note if YAML reads answers as part of a valid manifest's last value."""
    _, tail = scan(document.text)
    if answers := [part for part in tail if _leads_to_field(part, document)]:
        message = (
            f"`{answers[0].route}` is indented, so it is part of the value above; "
            "if it is an answer, remove the indentation and run `archlint check --fix`"
        )
        line = document.spans.lines.position(answers[0].start)[0]
        yield Note(message, document.name, line, subjects=(answers[-1].route,), folded=len(answers) - 1)


def _is_valid(document: Document) -> bool:
    return not document.problems and validate(document)[0] is not None


def _is_badly_encoded(document: Document) -> bool:
    """Return whether decoding may have replaced bytes, which writing the text back would lose."""
    return document.data is None and "\ufffd" in document.text


def _is_own_line(part: Pasted, document: Document) -> bool:
    """Return whether the part has a meaning where it is."""
    if document.data is None:
        document = read(document.text[: part.end].encode(), document.name)
    if document.data is None:
        # After an earlier syntax error, only a clear answer counts.
        is_broken_above = read(document.text[: part.start].encode(), document.name).data is None
        return is_broken_above and not _leads_to_field(part, document)
    line = document.spans.lines.position(part.start)[0]
    path = document.spans.path_on(line)
    if path is None or any(map(is_extension, path)):  # a text block, or an `x-` mapping
        return True
    if not part.route:
        # YAML reads "Is it so? If so:" as a key, but a setting such as `Max Pool Size` really is one.
        return not re.search(r"[?`,]|^If ", str(path[-1]))
    return path[-1] != part.route or _is_own_key(part, path, document)


def _is_own_key(part: Pasted, path: Path, document: Document) -> bool:
    """Return whether the answer's route, which YAML reads as the last key of `path`, is meant as such a key."""
    from archlint.manifest import shapes

    if len(path) == 1 or shapes.model_at(path[:-1]):
        return bool(shapes.at(path))
    if part.route.partition(".")[0] == "flows" and "entry:" in part.value:  # a whole flow
        return False
    is_invalid_item = shapes.is_item(path) and part.route.count(".") > 1 and "{" not in part.value
    return not _leads_to_field(part, document) and not (is_invalid_item and "\n" not in part.value)


def _leads_to_field(part: Pasted, document: Document) -> bool:
    """Return whether the route leads into a declared component, or to a field that the language has."""
    try:
        names = tuple(step.name or "" for step in parse_route(part.route))
    except FieldPathError:
        return False
    if len(names) < 2 or names[0] not in SECTIONS:
        return False
    depth = 3 if SECTIONS[names[0]].shape == "named" else 2
    if len(names) < depth:
        return False
    if isinstance(value_at(document.data, names[:2]), dict):
        return True
    from archlint.manifest import shapes  # slow to import

    return bool(shapes.at(names[:depth]))
