"""Finds the names by which deployed things refer to each other, and those that a change leaves dangling."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.knowledge.references import fields_by_user
from archlint.production.changes import Revisions
from archlint.production.identity import Address
from archlint.production.model import Production, Reference, hooks_of, reference_finders_of
lazy from archlint.production.object_references import ObjectReferences

_Target = tuple[Address | str, str, str]
"""The holder or the scope of a name, its kind, and the name."""


def references_of(production: Production) -> list[Reference]:
    """Return the references of all formats, each with whether the files define its name."""
    if production._references is None:
        references = list(production.hosts)
        if production.objects or hooks_of(production):
            users = [*(workload.item for workload in production.workloads), *production.objects.of(*fields_by_user())]
            references += ObjectReferences(production).of((*users, *hooks_of(production)))
        for find in reference_finders_of(production):
            references += find()
        production._references = references
    return production._references


def broken_references(revisions: Revisions) -> Iterator[Reference]:
    """Yield the references whose target is defined in the base revision but not in the head.

    A new user counts if another user in its namespace found the name before.
    """
    missing = [use for use in references_of(revisions.after) if not use.is_found]
    if not missing:
        return
    old_uses = _base_uses_named_like(missing, revisions)
    resolved_before = {_target_in_head(old, revisions) for old in old_uses if old.is_found}
    yield from (use for use in missing if (use.holder or use.scope, use.kind, use.name) in resolved_before)


def new_dangling_references(revisions: Revisions) -> Iterator[Reference]:
    """Yield the references to undefined names, except those that dangled in the base too, or only moved."""
    head_uses = references_of(revisions.after)
    missing = [use for use in head_uses if not use.is_found]
    if not missing:
        return
    kept = {(use.user, use.kind, use.name) for use in head_uses}
    known_targets = set()
    known_uses = set()
    for old in _base_uses_named_like(missing, revisions):
        if not old.is_found:
            known_targets.add(_target_in_head(old, revisions))
            known_uses.add((revisions.new_address(old.user), old.kind, old.name))
    moved = {(kind, name) for _, kind, name in known_uses - kept}
    for use in missing:
        # If the base already worked without a key or port, something that the files don't show supplies it.
        is_known_member = (use.holder, use.kind, use.name) in known_targets
        has_moved = use.holder is not None and (use.kind, use.name) in moved
        if not is_known_member and not has_moved and (use.user, use.kind, use.name) not in known_uses:
            yield use


def replaced_references(use: Reference, revisions: Revisions) -> list[Reference]:
    """Return the working references of the base that a dangling one may replace.

    They have its user and kind, and the user no longer has them in that place. For example, a Deployment used the
    existing Secret `db`, and now uses `db-v2`, which no file defines.
    """
    head_uses = [new for new in references_of(revisions.after) if (new.kind, new.user) == (use.kind, use.user)]
    names = {new.name for new in head_uses}
    names_in_place = {new.name for new in head_uses if new.place == use.place}
    return [
        old
        for old in references_of(revisions.before)
        if old.is_found
        and old.kind == use.kind
        and old.name not in (names_in_place if old.place == use.place else names)
        and revisions.new_address(old.user) == use.user
    ]


def _base_uses_named_like(uses: Iterable[Reference], revisions: Revisions) -> list[Reference]:
    names = {(use.kind, use.name) for use in uses}
    return [old for old in references_of(revisions.before) if (old.kind, old.name) in names]


def _target_in_head(old: Reference, revisions: Revisions) -> _Target:
    """Return what a reference of the base means in the head, after renames and moves."""
    if old.holder is not None:
        return revisions.new_address(old.holder), old.kind, old.name
    return old.namespace or revisions.new_address(old.user).scope, old.kind, old.name
