"""Pairs what a change moves to another file with its old text, whether the file is renamed, split or merged.

Only reports use this, to name old values. What is new is decided from the deployed values, which have no file.
"""

from __future__ import annotations

import os
import re
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from itertools import pairwise
from typing import NamedTuple

from archlint.gate.diff.key_edits import HCL_FILES
from archlint.gate.diff.lines import ChangedFile

Line = tuple[str, int]
_Places = dict[Line, Line]
_YAML_FILES = (".yaml", ".yml")
_KIND = re.compile(r"kind: {1,9}(\S{1,200})")
_NAME = re.compile(r"^metadata:.{0,2000}?\bname: {1,9}([^\n,}]{1,200})", re.MULTILINE | re.DOTALL)
_YAML_KEY = re.compile(r"""( {0,8})["']?(\w[\w./-]{0,200})["']?:(?: |$)""")
_HCL_START = re.compile(r"""(\w[\w-]{0,200}(?: {1,9}"[^"]{1,200}")?)( {1,9}"[^"]{1,200}")?""")
_WORD = re.compile(r"[^\W_]{1,200}")
_LEAST_SIMILARITY = 0.5
_MOST_COMPARED = 200


class _MovableSection(NamedTuple):
    """What moves as a whole: an object, a block, or a key of the first two levels. `start` is its first line."""

    file: str
    start: int
    lines: tuple[str, ...]
    kind: str
    name: str = ""
    parent: str = ""

    @property
    def identity(self) -> tuple[str, str, str]:
        return self.parent, self.kind, self.name


class _RearrangedFile(ChangedFile):
    """A file whose base has the sections that move into it, and lacks those that move out."""

    def __init__(self, file: ChangedFile, base: list[str], places: _Places) -> None:
        self.name = file.name
        self.base = base
        self.head = file.head
        self._places = places

    def place_of_base_line(self, line: int) -> Line:
        return self._places.get((self.name, line), (self.name, line))


def files_with_moves(names: Sequence[str], file: Callable[[str], ChangedFile]) -> dict[str, ChangedFile]:
    """Return the files that sections move between, each as if these had been moved before the change."""
    base = {name: _sections(name, file(name).base) for name in names}
    head = {name: _sections(name, file(name).head) for name in names}
    moved = _moved_sections(base, head)
    involved = dict.fromkeys(section.file for pair in moved.items() for section in pair)
    sources = dict(moved)
    for name in involved:
        sources |= _staying_sections(base[name], head[name])
    followers = _deleted_sections([base[name] for name in involved], sources, head)
    places: _Places = {}
    files: dict[str, ChangedFile] = {}
    for name in involved:
        lines: list[str] = []
        for section, is_from_base in _in_head_order(name, head[name], sources, followers):
            for number, text in enumerate(section.lines, section.start):
                lines.append(text)
                if is_from_base:
                    places.setdefault((section.file, number), (name, len(lines)))
        files[name] = _RearrangedFile(file(name), lines, places)
    return files


def _moved_sections(
    base: dict[str, list[_MovableSection]], head: dict[str, list[_MovableSection]]
) -> dict[_MovableSection, _MovableSection]:
    """Return the base section for each head section that comes from another file."""
    lost: dict[tuple[str, str, str], list[_MovableSection]] = defaultdict(list)
    for section in _only_in(base, head):
        lost[section.identity].append(section)
    gained = list(_only_in(head, base))
    identities = {section.identity for section in gained}
    renamed = [old for identity in lost if identity not in identities for old in lost[identity] if old.name]
    moved = {}
    for new in gained:
        candidates = lost.get(new.identity) or [old for old in renamed[:_MOST_COMPARED] if _is_similar(old, new)]
        if others := [old for old in candidates if old.file != new.file]:
            moved[new] = _likeliest_source(new, others)
    return moved


def _only_in(
    files: dict[str, list[_MovableSection]], other: dict[str, list[_MovableSection]]
) -> Iterator[_MovableSection]:
    """Yield the sections that their file lacks in the other revision."""
    for name, sections in files.items():
        identities = {section.identity for section in other[name]}
        yield from (section for section in sections if section.kind and section.identity not in identities)


def _is_similar(old: _MovableSection, new: _MovableSection) -> bool:
    return old.kind == new.kind and _similarity(_words(old), _words(new)) >= _LEAST_SIMILARITY


def _words(section: _MovableSection) -> list[str]:
    return [section.kind, *_WORD.findall("\n".join(section.lines))]


def _likeliest_source(new: _MovableSection, candidates: Sequence[_MovableSection]) -> _MovableSection:
    # The path comes first, because an edit may make a section equal to that of another chart or environment.
    words = _WORD.findall(new.file)
    return max(
        candidates,
        key=lambda old: (_similarity(_WORD.findall(old.file), words), _similarity(old.lines, new.lines)),
    )


def _similarity(first: Sequence[str], second: Sequence[str]) -> float:
    """Return the share of all items that both have."""
    return len({*first} & {*second}) / len({*first, *second})


def _staying_sections(
    base: Sequence[_MovableSection], head: Sequence[_MovableSection]
) -> dict[_MovableSection, _MovableSection]:
    """Return the base section for each head section that the same file had. Namesakes are paired in order."""
    by_identity: dict[tuple[str, str, str], list[_MovableSection]] = defaultdict(list)
    for section in base:
        by_identity[section.identity].append(section)
    return {new: by_identity[new.identity].pop(0) for new in head if by_identity[new.identity]}


def _deleted_sections(
    base: Sequence[Sequence[_MovableSection]],
    sources: dict[_MovableSection, _MovableSection],
    head: dict[str, list[_MovableSection]],
) -> dict[_MovableSection | str, list[_MovableSection]]:
    """Return the deleted sections by the head section that they follow, or by the name of the file that they start."""
    successors = {old: new for new, old in reversed(sources.items())}
    followers: dict[_MovableSection | str, list[_MovableSection]] = defaultdict(list)
    for sections in filter(None, base):
        name = sections[0].file
        # What is deleted from a file that still exists is deleted there.
        kept = {old: successors[old] for old in sections if old in successors}
        anchors = {old: new for old, new in kept.items() if new.file == name or not head[name]}
        anchor: _MovableSection | str = next((new.file for new in anchors.values()), name)
        for section in sections:
            anchor = anchors.get(section, anchor)
            if section not in kept:
                followers[anchor].append(section)
    return followers


def _in_head_order(
    name: str,
    head: Sequence[_MovableSection],
    sources: dict[_MovableSection, _MovableSection],
    followers: dict[_MovableSection | str, list[_MovableSection]],
) -> Iterator[tuple[_MovableSection, bool]]:
    """Yield the sections of a file's rearranged base, each with whether it is from the base revision."""
    yield from ((deleted, True) for deleted in followers.get(name, ()))
    parents = {section.parent for section in head if section in sources}
    for section in head:
        if section in sources:
            yield sources[section], True
        elif section.kind and section.kind in parents and not section.parent:
            yield section, False  # a moved key needs the key above it
        yield from ((deleted, True) for deleted in followers.get(section, ()))


def _sections(name: str, lines: Sequence[str]) -> list[_MovableSection]:
    """Return the sections of a file, which together have all of its lines."""
    if not lines:
        return []
    if name.endswith(HCL_FILES):
        return _cut(name, lines, dict(_hcl_starts(lines)))
    if not name.endswith(_YAML_FILES):
        return [_MovableSection(name, 1, tuple(lines), os.path.splitext(name)[1] or "file", os.path.basename(name))]
    if any(map(_KIND.match, lines)):
        return list(_documents(name, lines))
    return _cut(name, lines, dict(_yaml_starts(lines)))


def _cut(name: str, lines: Sequence[str], starts: dict[int, tuple[str, ...]]) -> list[_MovableSection]:
    """Return the sections that start at these indexes, each with its kind, name and parent."""
    labels: dict[int, tuple[str, ...]] = {0: ("",), **starts}
    bounds = pairwise((*labels, len(lines)))
    return [_MovableSection(name, start + 1, tuple(lines[start:end]), *labels[start]) for start, end in bounds]


def _hcl_starts(lines: Sequence[str]) -> Iterator[tuple[int, tuple[str, ...]]]:
    for index, line in enumerate(lines):
        if match := _HCL_START.match(line):
            yield index, (match[1], match[2] or "")


def _yaml_starts(lines: Sequence[str]) -> Iterator[tuple[int, tuple[str, ...]]]:
    """Yield the index and the label of each top-level key, and of each key directly below one."""
    parent = ""
    indent = ""
    for index, line in enumerate(lines):
        match = _YAML_KEY.match(line)
        if match is None:
            if not indent and line.lstrip().startswith("-"):
                parent = ""  # the keys of a list's items have no identity
        elif not match[1]:
            parent = match[2]
            indent = ""
            yield index, (parent,)
        elif parent and indent in ("", match[1]):
            indent = match[1]
            yield index, (match[2], "", parent)


def _documents(name: str, lines: Sequence[str]) -> Iterator[_MovableSection]:
    """Yield each document with its separator, which the first one gets too, so that any may follow any other."""
    separated = lines if lines[0].startswith("---") else ["---", *lines]
    added = len(separated) - len(lines)
    starts = [index for index, line in enumerate(separated) if line.startswith("---")]
    for start, end in pairwise((*starts, len(separated))):
        document = tuple(separated[start:end])
        kind = next((match[1] for match in map(_KIND.match, document) if match), "")
        named = _NAME.search("\n".join(document))
        yield _MovableSection(name, start + 1 - added, document, kind, named[1].strip() if named else "")
