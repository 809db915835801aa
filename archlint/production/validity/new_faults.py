"""Finds the schema faults that a change adds to Kubernetes objects, kustomizations and Compose files."""

from __future__ import annotations

from collections import Counter
from collections.abc import Hashable, Iterator, Sequence

from archlint.production.changes import Revisions
from archlint.production.documents import Document
from archlint.production.model import Production, documents_of, hooks_of
from archlint.production.objects import Object
lazy from archlint.production.validity.shapes import Fault
lazy from archlint.production.validity.validated import Validated

type Edited = tuple[Validated | None, Validated]
"""The old version of an object or document, unless it is new, and its new version."""


def new_faults(revisions: Revisions) -> Iterator[tuple[Edited, Fault]]:
    """Yield the faults of the head revision that the base has neither in the same place nor, moved, in another."""
    edited, removed = _edits(revisions)
    added: list[tuple[Edited, Fault]] = []
    gone: list[Fault] = []
    for old, new in edited:
        old_faults = old.faults if old else []
        added += (((old, new), fault) for fault in _beyond(new.faults, old_faults))
        gone += _beyond(old_faults, new.faults)
    if not added:
        return
    gone += (fault for old in removed for fault in old.faults)
    moved = Counter(map(_content, gone))
    for edit, fault in added:
        moved[_content(fault)] -= 1
        if moved[_content(fault)] < 0:
            yield edit, fault


def _edits(revisions: Revisions) -> tuple[list[Edited], list[Validated]]:
    """Return the new and edited objects and documents, and the removed ones. Equal ones aren't validated."""
    pairs: list[tuple[Object | Document | None, Object | Document | None]] = []
    pairs += ((change.before, change.after) for change in revisions.objects)
    old_others = _other_sources(revisions.before)
    pairs += [(old_others.pop(key, None), new) for key, new in _other_sources(revisions.after).items()]
    pairs += ((old, None) for old in old_others.values())
    edited: list[Edited] = []
    removed: list[Validated] = []
    for old, new in pairs:
        if old and new and _is_same(old, new):
            continue
        before = Validated(old, revisions.before) if old else None
        if new:
            edited.append((before, Validated(new, revisions.after)))
        elif before:
            removed.append(before)
    return edited, removed


def _is_same(old: Object | Document, new: Object | Document) -> bool:
    # Not `==`, for which `1` and `true` are equal. Quotes around `yes` only show in the file.
    return repr(old.part.value) == repr(new.part.value) and _text_of(old) == _text_of(new)


def _text_of(source: Object | Document) -> str:
    origin = source.part.value_origin
    return origin.file.text[origin.start : origin.end]


def _other_sources(production: Production) -> dict[Hashable, Object | Document]:
    """Return the hooks and documents by address, and by their position among those with the same address."""
    counts = Counter[Hashable]()
    sources: dict[Hashable, Object | Document] = {}
    others: Sequence[Object | Document] = (*hooks_of(production), *documents_of(production))
    for source in others:
        counts[source.address] += 1
        sources[source.address, counts[source.address]] = source
    return sources


def _beyond(faults: Sequence[Fault], others: Sequence[Fault]) -> Iterator[Fault]:
    """Yield the faults that have no counterpart at the same place among the others."""
    places = set(map(_place, others))
    return (fault for fault in faults if _place(fault) not in places)


def _place(fault: Fault) -> Hashable:
    return fault.problem, fault.detail, fault.node.steps


def _content(fault: Fault) -> Hashable:
    """Return what stays the same when a fault moves, or something around it is renamed."""
    part = fault.node.part
    key = part.name if isinstance(part.name, str) else ""
    return fault.problem, fault.detail, key, part.text()
