"""Finds the values that a variable, a function or an absent ConfigMap hid, and that the head sets explicitly."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import cached_property
from itertools import pairwise
from typing import TYPE_CHECKING

from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin, Part
from archlint.production.references import references_of
from archlint.production.values import Link

if TYPE_CHECKING:
    from archlint.engine.gate.edits.lines import ChangedFile
    from archlint.production.changes import Revisions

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
        for old, new in self._now_known:
            if _contains_origin(new, origin) and _fills_gap(_text_of(old), _text_of(new), value):
                return True
        if was_set:
            return False
        # Some formats, such as Compose, aren't kept as parsed objects, so look for variables in the raw lines.
        file = self._file(origin.file.name)
        line = origin.place.line
        old_lines = (_VARIABLE.sub(UNKNOWN_TEXT, file.old[number - 1]) for number in file.replaced.get(line, ()))
        return any(_fills_gap(old, _VARIABLE.sub(UNKNOWN_TEXT, file.new[line - 1]), value) for old in old_lines)

    def _only_edits_numbers(self, origin: Origin) -> bool:
        """Return whether a line keeps its expression, as when `big ? 3 : 1` becomes `big ? 1 : 1`."""
        file = self._file(origin.file.name)
        line = origin.place.line
        old_lines = (file.old[number - 1] for number in file.replaced.get(line, ()))
        return any(_NUMBER.sub("", old) == _NUMBER.sub("", file.new[line - 1]) for old in old_lines)

    def hid_line(self, file: str, line: int) -> bool:
        """Return whether a value on this line was wholly unknown before. This is for values that are no field."""
        origins = (new.value_origin for old, new in self._now_known if _text_of(old) == UNKNOWN_TEXT)
        return any((origin.file.name, origin.place.line) == (file, line) for origin in origins)

    @cached_property
    def _now_known(self) -> list[tuple[Part, Part]]:
        """Return the old and new part of each value in objects, resources and new ConfigMaps that is now known."""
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


def _revealed_parts(old: Part, new: Part) -> Iterator[tuple[Part, Part]]:
    """Yield the old and the new part of each nested value that was wholly or partly unknown, and is known now."""
    if old.value == new.value or not old:
        return
    if old.value == _UNKNOWN_IN_TEMPLATE:
        old = old.with_value(UNKNOWN)
    if new.is_mapping:
        for key, inner in new.items():
            yield from _revealed_parts(old[key], inner)
    elif new.is_list:
        for index, inner in enumerate(new.each()):
            yield from _revealed_parts(_same_item(old, inner, index), inner)
    elif not is_certain(old) and not new.is_unknown:
        yield old, new


def _same_item(old_list: Part, item: Part, index: int) -> Part:
    """Return the old list's item with the same `name`, or else at the same index if the items have no names."""
    # Variables and parameters have names, and an added one shifts the others.
    name = item["name"].text()
    if name is None or old_list[index]["name"].text() is None:
        return old_list[index]
    return next((old for old in old_list.each() if old["name"].text() == name), old_list.with_value(None))


def _contains_origin(part: Part, origin: Origin) -> bool:
    """Return whether the origin lies in the key or the value of the part."""
    spans = (part.origin, part.value_origin)
    return origin.file.name == part.file.name and any(span.start <= origin.start <= span.end for span in spans)


def _text_of(part: Part) -> str:
    """Return the text of a part, with UNKNOWN_TEXT in place of each variable, or of the whole if it has no text."""
    return _VARIABLE.sub(UNKNOWN_TEXT, part.text() or UNKNOWN_TEXT)


def _fills_gap(old: str, new: str, value: str) -> bool:
    """Return whether `new` has the value where `old` has UNKNOWN_TEXT, as when `--pool $SIZE` becomes `--pool 5`.

    A position is identified by the word before it.
    """
    if old == UNKNOWN_TEXT:
        return old != new
    old_word_pairs = set(pairwise(["", *_WORD.findall(old)]))
    keys_of_unknowns = {key for key, word in old_word_pairs if UNKNOWN_TEXT in word}
    new_word_pairs = [pair for pair in pairwise(["", *_WORD.findall(new)]) if pair not in old_word_pairs]
    keys_of_value = {key for key, word in new_word_pairs if word == value}
    if keys_of_value:
        return keys_of_value <= keys_of_unknowns
    # The text spells the value differently, so its position is unknown. Require that only unknown words changed.
    return old != new and bool(keys_of_unknowns) and _only_gaps_differ(old, new)


def _only_gaps_differ(old: str, new: str) -> bool:
    """Return whether the two texts have the same words, except where the old word has an unknown."""
    old_words = _WORD.findall(old)
    new_words = _WORD.findall(new)
    if len(old_words) != len(new_words):
        return False
    return all(
        old_word == new_word or UNKNOWN_TEXT in old_word
        for old_word, new_word in zip(old_words, new_words, strict=True)
    )
