"""Finds the values that a variable, a function or an absent ConfigMap hid, and that the head sets explicitly."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import cached_property
from itertools import pairwise

from archlint.knowledge.languages import is_source_code
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin, Part
from archlint.production.references import references_of
from archlint.production.values import Link
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.production.changes import Revisions

_UNKNOWN_IN_TEMPLATE = Link("${?}")
"""What CloudFormation has for a parameter without a value."""
_VARIABLE = re.compile(r"\$\{[^{}]*\}|\$[A-Z_]+")
_NUMBER = re.compile(r"\b\d+\b")
_WORD = re.compile(r"[\w./%-]+")


class RevealedValues:
    """The values that were unknown in the base and are known in the head."""

    def __init__(self, revisions: Revisions, file: Callable[[str], ChangedFile]) -> None:
        self._revisions = revisions
        self._file = file

    def hid(self, origin: Origin, value: str, *, was_set: bool) -> bool:
        """Return whether the value at this place in the head was hidden behind a variable or function in the base.

        `was_set` means that the field had a value in the base.
        """
        if self._only_edits_numbers(origin):
            return False
        for base, head in self._now_known:
            if _contains_origin(head, origin) and _fills_gap(_text_of(base), _text_of(head), value):
                return True
        # In source code, `${id}` is an expression that was read, and no variable of the deployment.
        if was_set or is_source_code(origin.file.name):
            return False
        # Some formats, such as Compose, aren't kept as parsed objects, so look for variables in the raw lines.
        file = self._file(origin.file.name)
        line = origin.place.line
        base_lines = (_VARIABLE.sub(UNKNOWN_TEXT, file.base[number - 1]) for number in file.replaced.get(line, ()))
        return any(_fills_gap(base, _VARIABLE.sub(UNKNOWN_TEXT, file.head[line - 1]), value) for base in base_lines)

    def _only_edits_numbers(self, origin: Origin) -> bool:
        """Return whether a line keeps its expression, as when `big ? 3 : 1` becomes `big ? 1 : 1`."""
        file = self._file(origin.file.name)
        line = origin.place.line
        base_lines = (file.base[number - 1] for number in file.replaced.get(line, ()))
        return any(_NUMBER.sub("", base) == _NUMBER.sub("", file.head[line - 1]) for base in base_lines)

    def hid_line(self, file: str, line: int) -> bool:
        """Return whether a value on this line was wholly unknown in the base. This is for values that are no field."""
        origins = (head.value_origin for base, head in self._now_known if _text_of(base) == UNKNOWN_TEXT)
        return any((origin.file.name, origin.place.line) == (file, line) for origin in origins)

    @cached_property
    def _now_known(self) -> list[tuple[Part, Part]]:
        """Return the base and head part of each value in objects, resources and new ConfigMaps that is now known."""
        pairs: list[tuple[Part, Part]] = []
        for item in self._revisions.objects:
            if item.before and item.after:
                pairs += _revealed_parts(item.before.part, item.after.part)
        for resource in self._revisions.resources:
            if resource.before and resource.after:
                pairs += _revealed_parts(resource.before.body.part, resource.after.body.part)
        return pairs + [(value.with_value(UNKNOWN), value) for value in self._values_from_outside()]

    def _values_from_outside(self) -> Iterator[Part]:
        """Yield the values of each new ConfigMap that a pod already used, so that it existed outside these files."""
        added = (change.after for change in self._revisions.objects if change.after and not change.before)
        maps = [item for item in added if item.kind == "ConfigMap"]
        if not maps:
            return
        needed = {(use.user.scope, use.kind, use.name) for use in references_of(self._revisions.before)}
        for item in maps:
            if (item.address.scope, item.kind, item.name) in needed:
                yield from item.part["data"].values()


def _revealed_parts(base: Part, head: Part) -> Iterator[tuple[Part, Part]]:
    """Yield the base and head part of each nested value that was wholly or partly unknown, and is known now."""
    if base.value == head.value or not base:
        return
    if base.value == _UNKNOWN_IN_TEMPLATE:
        base = base.with_value(UNKNOWN)
    if head.is_mapping:
        for key, inner in head.items():
            yield from _revealed_parts(base[key], inner)
    elif head.is_list:
        for index, inner in enumerate(head.each()):
            yield from _revealed_parts(_same_item(base, inner, index), inner)
    elif not is_certain(base) and not head.is_unknown:
        yield base, head


def _same_item(base_list: Part, item: Part, index: int) -> Part:
    """Return the base list's item with the same `name`, or else at the same index if the items have no names."""
    # Variables and parameters have names, and an added one shifts the others.
    name = item["name"].text()
    if name is None or base_list[index]["name"].text() is None:
        return base_list[index]
    return next(
        (base_item for base_item in base_list.each() if base_item["name"].text() == name), base_list.with_value(None)
    )


def _contains_origin(part: Part, origin: Origin) -> bool:
    """Return whether the origin lies in the key or the value of the part."""
    spans = (part.origin, part.value_origin)
    return origin.file.name == part.file.name and any(span.start <= origin.start <= span.end for span in spans)


def _text_of(part: Part) -> str:
    """Return the text of a part, with UNKNOWN_TEXT in place of each variable, or of the whole if it has no text."""
    return _VARIABLE.sub(UNKNOWN_TEXT, part.text() or UNKNOWN_TEXT)


def _fills_gap(base: str, head: str, value: str) -> bool:
    """Return whether `head` has the value where `base` has UNKNOWN_TEXT, as when `--pool $SIZE` becomes `--pool 5`.

    A position is identified by the word before it.
    """
    if base == UNKNOWN_TEXT:
        return base != head
    base_word_pairs = set(pairwise(["", *_WORD.findall(base)]))
    keys_of_unknowns = {key for key, word in base_word_pairs if UNKNOWN_TEXT in word}
    head_word_pairs = [pair for pair in pairwise(["", *_WORD.findall(head)]) if pair not in base_word_pairs]
    keys_of_value = {key for key, word in head_word_pairs if word == value}
    if keys_of_value:
        return keys_of_value <= keys_of_unknowns
    # The text spells the value differently, so its position is unknown. Require that only unknown words changed.
    return base != head and bool(keys_of_unknowns) and _only_gaps_differ(base, head)


def _only_gaps_differ(base: str, head: str) -> bool:
    """Return whether the two texts have the same words, except where the base word has an unknown."""
    base_words = _WORD.findall(base)
    head_words = _WORD.findall(head)
    if len(base_words) != len(head_words):
        return False
    return all(
        base_word == head_word or UNKNOWN_TEXT in base_word
        for base_word, head_word in zip(base_words, head_words, strict=True)
    )
