"""Tells pasted answers from a manifest's own lines. A topic may be called `jobs.created`, and so may a setting."""

from __future__ import annotations

import re
from collections.abc import Iterator
from itertools import dropwhile

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.manifest.field_paths import FieldPathError, parse_route
from archlint.manifest.models import SECTIONS
from archlint.manifest.pasted.scanning import PastedLine, blanked, can_start_paste, scan
from archlint.manifest.pasted.spaces import SPACES, SPECIAL_SPACES
from archlint.manifest.text.expansion import is_extension
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.manifest.validation import validate
lazy from archlint.manifest import shapes


def find_pasted(document: Document) -> list[PastedLine]:
    """Return the pasted answers of an invalid manifest, and any other lines among them. A valid one has none."""
    further_up, tail = scan(document.text)
    has_answer = any(part.route for part in further_up + tail)
    if not has_answer or _is_valid(document) or _is_badly_encoded(document):
        return []

    # The block at the end may start with the manifest's last lines. What remains counts only if it has an answer.
    rest = _read_without(document, further_up)
    tail = list(dropwhile(lambda part: not can_start_paste(part) or _is_manifest_line(part, rest), tail))
    if not any(part.route for part in tail):
        tail = []
    parts = _pasted_further_up(further_up, tail, document) + tail

    # If the manifest is valid with the unrecognised (stray) lines left in, they are part of it.
    without_strays = [part for part in parts if not part.is_stray]
    if without_strays != parts and _is_valid(_read_without(document, without_strays)):
        return without_strays
    return parts


def _pasted_further_up(candidates: list[PastedLine], tail: list[PastedLine], document: Document) -> list[PastedLine]:
    """Return the candidates that are pasted answers. They lie above the block at the end of the file (`tail`)."""
    if document.data is not None or not candidates:
        return [part for part in candidates if not _is_manifest_line(part, document)]
    rest = _read_without(document, candidates + tail)
    parses_without_them = rest.data is not None
    if parses_without_them:
        return list(candidates)
    # The file has another syntax error, so only a line that clearly names a field counts.
    return [part for part in candidates if _leads_to_field(part, rest)]


def _read_without(document: Document, parts: list[PastedLine]) -> Document:
    return read(blanked(document.text, parts).encode(), document.name) if parts else document


def without_pasted(document: Document, parts: list[PastedLine]) -> Document:
    """Return the document as if these parts were blank. It keeps its text, so that errors can quote them."""
    return replace(_read_without(document, parts), text=document.text, is_other=document.is_other)


def notes_on_swallowed(document: Document) -> Iterator[Note]:
    """Yield a note if pasted answers, such as `services.web.replicas: 2`, were indented into the last value.

    The manifest is then still valid, so nothing else would report them. One note covers all of them.
    """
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


def _is_manifest_line(part: PastedLine, document: Document) -> bool:
    """Return whether a line that looks pasted is really part of the manifest."""
    # No-break and zero-width spaces in the indentation come from copied text.
    indentation = document.text[part.start - part.column : part.start]
    if any(space in SPECIAL_SPACES for space in indentation[:2]):
        return False
    if document.data is None:
        # The file doesn't parse, so try it only up to the end of this line.
        document = read(document.text[: part.end].encode(), document.name)
    if document.data is None:
        # After an earlier syntax error, only a clear answer counts.
        is_broken_above = read(document.text[: part.start].encode(), document.name).data is None
        return is_broken_above and not _leads_to_field(part, document)
    return _is_parsed_as_manifest_content(part, document)


def _is_parsed_as_manifest_content(part: PastedLine, document: Document) -> bool:
    """Return whether the place that the YAML parser gave a line shows that it belongs to the manifest."""
    line, _ = document.spans.lines.position(part.start)
    path = document.spans.path_on(line)
    if path is None:  # no entry starts here, so the line continues a value
        return not _continues_top_level_value(part, document)
    if any(map(is_extension, path)):  # an `x-` block may contain anything
        return True
    looks_like_answer = bool(part.route)
    if not looks_like_answer:
        return _is_manifest_entry(part, path, document)
    # YAML reads the whole route of a real answer, such as `services.web.replicas`, as one key.
    is_route_read_as_key = str(path[-1]).strip(SPACES) == part.route
    return not is_route_read_as_key or _is_manifest_key(part, path, document)


def _continues_top_level_value(part: PastedLine, document: Document) -> bool:
    """Return whether YAML reads the line as more of a value such as `from: auto`, which never takes two lines."""
    for key, value in (document.data or {}).items():
        node = document.spans.node((key,))
        if node is not None and isinstance(value, str):
            start, end = document.spans.extent(node)
            if start < part.start < end:
                return True
    return False


def _is_manifest_entry(part: PastedLine, path: Path, document: Document) -> bool:
    """Return whether a non-answer line, which YAML reads as the entry at `path`, belongs to the manifest."""
    if len(path) <= 1:
        return part.text.startswith(("{", '"'))  # at the top level, only JSON syntax counts

    parent = path[:-1]
    key = str(path[-1])
    if part.is_stray and shapes.model_at(parent):
        # A key such as `pool.size` belongs here if `pool` is a field of its mapping.
        return bool(shapes.at((*parent, key.partition(".")[0])))

    is_directly_in_section = len(path) == 2
    if is_directly_in_section and shapes.is_item(path) and isinstance(value_at(document.data, path), str):
        return path[0] == "from"  # the items of other sections are mappings, not text

    # YAML reads "Is it so? If so:" as a key, but a setting such as `Max Pool Size` really is one.
    signs_of_prose = r"[?`, ]" if is_directly_in_section else r"[?`,]"
    return not re.search(signs_of_prose, key)


def _is_manifest_key(part: PastedLine, path: Path, document: Document) -> bool:
    """Return whether an apparent answer is really a manifest key with dots, such as the topic `jobs.created`."""
    parent_has_fixed_keys = len(path) == 1 or shapes.model_at(path[:-1])
    if parent_has_fixed_keys:
        return bool(shapes.at(path))  # only if the schema has this key

    declares_whole_flow = part.route.partition(".")[0] == "flows" and "entry:" in part.value
    if declares_whole_flow or _leads_to_field(part, document):
        return False

    # A named item needs a mapping as its value, so `a.b.c: 2` in its place is a mistyped answer.
    may_be_mapping = "{" in part.value or "\n" in part.value
    is_mistyped_answer = shapes.is_item(path) and part.route.count(".") > 1 and not may_be_mapping
    return not is_mistyped_answer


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
    return bool(shapes.at(names[:depth]))
