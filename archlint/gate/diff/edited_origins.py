"""Finds the origins that a change adds or edits. They must not lower its findings, so the head is checked without."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache

from archlint.manifest.origins import ValueOrigin, origins_of, place_of_origin
from archlint.manifest.text.reader import OriginOverride
lazy from archlint.gate.diff.classified_edits import ClassifiedEdits
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.matching.successors import Successor
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.manifest.text.problems import Path


def origin_overrides(edits: ClassifiedEdits) -> tuple[OriginOverride, ...]:
    """Return what takes the place of each origin that the change can't vouch for: the base's origin, or none."""
    overrides = []
    for pair in edits.pairs_with_edited_manifest:
        head = pair.head
        if head is None or not head.origins or _is_first_description(pair):
            continue
        texts = dict(_checked_origins(pair, edits))
        for path, text in texts.items():
            if text != head.origins[path].text:
                overrides.append(OriginOverride(head.document.name, *place_of_origin(path, head.merged), text))
    return tuple(overrides)


def _is_first_description(pair: SystemPair) -> bool:
    """Return whether the manifest describes what already runs, as the team's first one or a new live one does."""
    has_manifests = any(not source.is_other for source in pair.pairing.base.sources)
    return pair.base is None and (pair.head_draft is not None or not has_manifests)


def _checked_origins(pair: SystemPair, edits: ClassifiedEdits) -> Iterator[tuple[Path, str]]:
    """Yield the path of each edited value that has an origin, and the text to check it with. Later entries win."""
    base_origins = cache(lambda snapshot: origins_of(snapshot.document))
    for change in (leaf for edit in edits.diff(pair) for leaf in edit.leaves()):
        # `base_origins` has those of deployment files too, such as of a guessed call.
        base_origin = base_origins(change.base.snapshot).get(change.base.path) if change.base else None
        # An estimate may be revised, but another value is no longer the default.
        holds = base_origin is not None and not (base_origin.is_default and change.has_other_value)
        for origin in _origins_in(change):
            # A measurement of something that exists is compared with the base, and needs a review.
            if origin.is_default or origin.is_estimate or (origin.is_measured and change.either.is_whole):
                yield origin.path, base_origin.text if base_origin and holds else ""
    for successor in edits.successors:
        if successor.is_full and successor.system == pair.name:
            yield from _inherited_origins(successor)


def _origins_in(change: ChangedField) -> list[ValueOrigin]:
    """Return the origin of the new value, or those of all values in an added element."""
    head = change.head
    if head is None:
        return []
    if not head.is_mapping and not head.is_list:
        return [head.origin] if head.origin else []
    return [origin for path, origin in head.snapshot.origins.items() if path[: len(head.path)] == head.path]


def _inherited_origins(successor: Successor) -> Iterator[tuple[Path, str]]:
    """Yield the origins that a component or link takes over, with their values, from the one that it replaces."""
    base_fields = dict(successor.base.leaves())
    for keys, field in successor.head.leaves():
        base = base_fields.get(keys)
        if field.origin and base and base.origin and (base.value, base.origin.text) == (field.value, field.origin.text):
            yield field.path, field.origin.text
