"""Shortens names that are too long for their place, so that no two look the same."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Mapping

from archlint.common.phrases import common_prefix_length
from archlint.report.diagram.shapes import text_width

ELLIPSIS = "…"


def shorten_names(rooms: Mapping[str, float], size: float) -> dict[str, str]:
    """Return a distinct label for each name that fits its width in `rooms`, in pixels at this font size.

    First drop leading words that other names share. Then keep both ends, or the part that differs, or add a number.
    """
    prefix_counts = Counter(name[:offset] for name in rooms for offset in _word_starts(name))
    labels = {
        name: cut_middle(_drop_shared_prefix(name, prefix_counts, room, size), room, size)
        for name, room in rooms.items()
    }
    names_by_label = defaultdict(list)
    for name, text in labels.items():
        names_by_label[text].append(name)
    for names in (names for names in names_by_label.values() if len(names) > 1):
        # All names share the prefix that the alphabetically first and last ones share.
        first_difference = common_prefix_length(min(names), max(names))
        labels.update({name: _shorten_around(name, first_difference, rooms[name], size) for name in names})
    _number_duplicates(labels, rooms, size)
    return labels


def _number_duplicates(labels: dict[str, str], rooms: Mapping[str, float], size: float) -> None:
    """Replace each shortened label that several names share with a numbered one that fits its width in `rooms`."""
    counts = Counter(labels.values())
    number = 0
    for name, text in labels.items():
        if counts[text] > 1 and text != name:
            number += 1
            suffix = f" ({number})"
            labels[name] = cut_middle(name, rooms[name] - text_width(suffix, size), size) + suffix


def _word_starts(name: str) -> list[int]:
    """Return the offset of each word of a name, except the first."""
    return [offset + 1 for offset, char in enumerate(name[:-1]) if char in "-_./"]


def _drop_shared_prefix(name: str, prefix_counts: Mapping[str, int], room: float, size: float) -> str:
    """Return the name with as few of its shared leading words dropped as are needed to fit."""
    text = name
    for offset in _word_starts(name):
        if text_width(text, size) > room + 1 and prefix_counts[name[:offset]] > 1:
            text = ELLIPSIS + name[offset:]
    return text


def cut_middle(text: str, room: float, size: float) -> str:
    """Return the text with an ellipsis for its middle, if it is wider than `room` pixels.

    Related names begin the same, and differ at the end.
    """
    if text_width(text, size) <= room + 1:
        return text
    room -= text_width(ELLIPSIS, size)
    end = _prefix_that_fits(text[::-1], room / 2, size)[::-1]
    return _prefix_that_fits(text, room - text_width(end, size), size) + ELLIPSIS + end


def _shorten_around(name: str, offset: int, room: float, size: float) -> str:
    """Shorten a name to its start and the word that contains the character at `offset`."""
    after_separator = max(name.rfind(separator, 0, offset) + 1 for separator in "-_./ ")
    word_start = max(offset - 3, after_separator)  # in a long word, keep only three characters before `offset`
    start = _prefix_that_fits(name[:word_start], room / 3, size)
    start += ELLIPSIS if len(start) < word_start else ""
    return start + cut_middle(name[word_start:], room - text_width(start, size), size)


def _prefix_that_fits(text: str, room: float, size: float) -> str:
    for count, char in enumerate(text):
        room -= text_width(char, size)
        if room < 0:
            return text[:count]
    return text
