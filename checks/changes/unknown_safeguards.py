"""Finds the safeguards that are unknown in both revisions, and whose inputs a change edits."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from archlint.checks.changes.template_inputs import template_feeds
from archlint.checks.changes.value_pairs import is_disabled
from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.findings import key_in_file
from archlint.production.identity import TERRAFORM
from archlint.production.inputs import Inputs
from archlint.production.model import Production, tracers_of
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.provenance import (
    Feed,
    Keys,
    Provenance,
    feed_of,
    is_safeguard,
    provenance_from,
)
from archlint.production.safeguards import type_of


def edited_unknown_safeguards(revisions: Revisions) -> Iterator[str]:
    """Yield "KEY in FILE" for each edited input of a safeguard whose value is unknown in both revisions."""
    for old_inputs_by_path, new_inputs_by_path in _provenance_pairs(revisions):
        for keys, old_inputs in old_inputs_by_path.items():
            # A key that is deleted from an unknown section is still unknown.
            is_still_unknown = any(keys[:length] in new_inputs_by_path for length in range(1, len(keys) + 1))
            if not is_still_unknown:
                continue
            for edited_input in _differing(old_inputs, new_inputs_by_path.get(keys, ())):
                yield key_in_file(keys[-1], edited_input.origin)


def _differing(old: Sequence[Feed], new: Sequence[Feed]) -> list[Feed]:
    """Return the inputs that were added or removed, or if there are none, those that were reordered."""
    balance = Counter(feed.fingerprint for feed in old)
    balance.subtract(feed.fingerprint for feed in new)
    if any(balance.values()):
        return [feed for feed in (*old, *new) if balance[feed.fingerprint]]
    return [after for before, after in zip(old, new, strict=True) if before.fingerprint != after.fingerprint]


def _provenance_pairs(revisions: Revisions) -> Iterator[tuple[Provenance, Provenance]]:
    """Yield the old and new provenance of each resource, object, release and service that both revisions have."""
    # A provenance maps each unknown value to its inputs. A tracer computes one resource's provenance on demand.
    for address, trace_old in tracers_of(revisions.before).items():
        old = trace_old()
        if not old:
            continue
        trace_new = tracers_of(revisions.after).get(revisions.new_address(address))
        if trace_new:
            yield old, trace_new()
    for old_object, new_object in revisions.kept_objects:
        if old := _provenance_of_object(old_object, revisions.before):
            yield old, _provenance_of_object(new_object, revisions.after)
    for old_inputs, new_inputs in revisions.kept_inputs:
        if not new_inputs.is_rendered and new_inputs.address.format != TERRAFORM:
            yield _provenance_of_inputs(old_inputs), _provenance_of_inputs(new_inputs)


def _provenance_of_object(item: Object, production: Production) -> Provenance:
    """Return what each unknown safeguard in the object's `spec` is computed from, by key path."""
    if is_certain(item.spec):
        return {}
    releases = [inputs for inputs in production.inputs if item.name in inputs.object_names]
    return provenance_from(_placeholders(item.spec, (type_of(item.address), "spec"), releases))


def _provenance_of_inputs(inputs: Inputs) -> Provenance:
    """Return what each unknown safeguard among a release's or service's values is computed from, by key path."""
    return provenance_from(_placeholders(inputs.values, keys=(type_of(inputs.address),), releases=()))


def _placeholders(section: Part, keys: Keys, releases: Sequence[Inputs]) -> Iterator[tuple[Keys, Iterable[Feed]]]:
    """Yield the key path of each safeguard whose value is unknown, and the inputs that it is computed from.

    `keys` is the path of `section`. `releases` are the Helm releases that may have rendered it.
    """
    for item in section.each():
        yield from _placeholders(item, keys, releases)
    for key, part in section.items():
        if is_certain(part):
            continue
        path = (*keys, key)
        if part.is_mapping or part.is_list:
            if not is_disabled(part):
                yield from _placeholders(part, path, releases)
        elif is_safeguard(path):
            yield path, [feed_of(part), *template_feeds(section.written_key(key), releases)]
