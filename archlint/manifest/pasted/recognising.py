"""Tells pasted answers from a manifest's own lines. A topic may be called `jobs.created`, and so may a setting."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import dropwhile

from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.manifest.models import SECTIONS
from archlint.manifest.pasted.scanning import PastedLine, blanked, can_start_paste, scan
from archlint.manifest.pasted.spaces import SPACES, SPECIAL_SPACES
from archlint.manifest.text.expansion import is_extension
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.manifest.validation import validate
from archlint.notes import Note
from archlint.records import replace


def find_pasted(document: Document) -> list[PastedLine]:
    """Return the pasted answers of an invalid manifest, and any other lines among them. A valid one has none."""
    further_up, tail = scan(document.text)
    if not any(part.route for part in further_up + tail) or _is_valid(document) or _is_badly_encoded(document):
        return []
    rest = _read_without(document, further_up)
    tail = list(dropwhile(lambda part: not can_start_paste(part) or _is_own_line(part, rest), tail))
    if not any(part.route for part in tail):
        tail = []
    parts = _pasted_further_up(further_up, tail, document) + tail
    # The manifest may go on below the answers.
    without_strays = [part for part in parts if not part.is_stray]
    if without_strays != parts and _is_valid(_read_without(document, without_strays)):
        return without_strays
    return parts


def _pasted_further_up(candidates: list[PastedLine], tail: list[PastedLine], document: Document) -> list[PastedLine]:
    """Return the candidates that are pasted answers. They lie above the block at the end of the file (`tail`)."""
    if document.data is not None or not candidates:
        return [part for part in candidates if not _is_own_line(part, document)]
    # After another syntax error, only a clear answer counts.
    rest = _read_without(document, candidates + tail)
    return [part for part in candidates if rest.data is not None or _leads_to_field(part, rest)]


def _read_without(document: Document, parts: list[PastedLine]) -> Document:
    return read(blanked(document.text, parts).encode(), document.name) if parts else document


def without_pasted(document: Document, parts: list[PastedLine]) -> Document:
    """Return the document as if these parts were blank. It keeps its text, so that errors can quote them."""
    return replace(_read_without(document, parts), text=document.text, is_other=document.is_other)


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


def _is_own_line(part: PastedLine, document: Document) -> bool:
    """Return whether a line that looks pasted is really part of the manifest."""
    # No-break and zero-width spaces in the indentation come from copied text.
    if any(space in SPECIAL_SPACES for space in document.text[part.start - part.column : part.start][:2]):
        return False
    if document.data is None:
        # The file doesn't parse, so try it only up to the end of this line.
        document = read(document.text[: part.end].encode(), document.name)
    if document.data is None:
        # After an earlier syntax error, only a clear answer counts.
        is_broken_above = read(document.text[: part.start].encode(), document.name).data is None
        return is_broken_above and not _leads_to_field(part, document)
    line = document.spans.lines.position(part.start)[0]
    path = document.spans.path_on(line)
    if path is None:
        return not _continues_top_level_value(part, document)
    if any(map(is_extension, path)):
        return True
    if not part.route:
        return _is_own_entry(part, path, document)
    return str(path[-1]).strip(SPACES) != part.route or _is_own_key(part, path, document)


def _continues_top_level_value(part: PastedLine, document: Document) -> bool:
    """Return whether YAML reads the line as more of a value such as `from: auto`, which never takes two lines."""
    for key, value in (document.data or {}).items():
        node = document.spans.node((key,))
        if node is not None and isinstance(value, str):
            start, end = document.spans.extent(node)
            if start < part.start < end:
                return True
    return False


def _is_own_entry(part: PastedLine, path: Path, document: Document) -> bool:
    """Return whether a non-answer line, which YAML reads as the entry at `path`, belongs to the manifest."""
    from archlint.manifest import shapes

    if len(path) <= 1:
        return part.text.startswith(("{", '"'))
    if part.is_stray and shapes.model_at(path[:-1]):
        return bool(shapes.at((*path[:-1], str(path[-1]).partition(".")[0])))
    if len(path) == 2 and shapes.is_item(path) and isinstance(value_at(document.data, path), str):
        return path[0] == "from"
    # YAML reads "Is it so? If so:" as a key, but a setting such as `Max Pool Size` really is one.
    return not re.search(r"[?`, ]" if len(path) == 2 else r"[?`,]", str(path[-1]))


def _is_own_key(part: PastedLine, path: Path, document: Document) -> bool:
    """Return whether an apparent answer is really a manifest key with dots, such as the topic `jobs.created`."""
    from archlint.manifest import shapes

    if len(path) == 1 or shapes.model_at(path[:-1]):
        return bool(shapes.at(path))
    if part.route.partition(".")[0] == "flows" and "entry:" in part.value:  # a whole flow
        return False
    is_invalid_item = shapes.is_item(path) and part.route.count(".") > 1 and "{" not in part.value
    return not _leads_to_field(part, document) and not (is_invalid_item and "\n" not in part.value)


def _leads_to_field(part: PastedLine, document: Document) -> bool:
    """Return whether the line's route points into a declared component, or to a valid manifest field."""
    try:
        names = tuple(step.name or "" for step in parse_route(part.route))
    except FieldPathError:
        return False
    if len(names) < 2 or names[0] not in SECTIONS:
        return False
    # A field is at `services.web.replicas` in a section of named elements, and otherwise at `system.name`.
    depth = 3 if SECTIONS[names[0]].shape == "named" else 2
    if len(names) < depth:
        return False
    if isinstance(value_at(document.data, names[:2]), dict):
        return True
    from archlint.manifest import shapes  # slow to import

    return bool(shapes.at(names[:depth]))
