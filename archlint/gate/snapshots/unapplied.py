"""Finds the files and folders that exist in both revisions, but that roots apply in only one of them.

On its own, a revision can't tell such a path from one that is applied by hand, so it reads it as a root.
"""

from __future__ import annotations

from collections.abc import Sequence

lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.importers.selection.evidence import AppliedRoot


def unapplied_paths(base: RevisionSnapshot, head: RevisionSnapshot) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Return the base's paths that roots only start to apply, and the head's paths that they no longer apply."""
    before = base.applied_roots
    after = head.applied_roots
    lasting = {root.path for root in before} & {root.path for root in after}
    # A plain kustomization that comes or goes only regroups its files.
    old_roots = [root for root in before if root.path in lasting or root.has_targets]
    new_roots = [root for root in after if root.path in lasting or _is_further_application(root, before)]
    added = _not_applied(new_roots, before)
    added -= {root.path for root in before if root.path in added and _is_named_by_pipeline(root.path, base)}
    return _existing(added, base), _existing(_not_applied(old_roots, after), head)


def _is_named_by_pipeline(path: str, snapshot: RevisionSnapshot) -> bool:
    """Return whether a pipeline or script names a root, and so may deploy it already."""
    return any(repository.pipelines.name_chart(path) for repository in snapshot.repositories)


def _is_further_application(new: AppliedRoot, old_roots: Sequence[AppliedRoot]) -> bool:
    """Return whether a new root joins other applications. The first one, or one above them, adopts what already ran."""
    applications = {root.path for root in old_roots if root.has_targets}
    return new.has_targets and bool(applications) and applications.isdisjoint(new.paths)


def _not_applied(roots: Sequence[AppliedRoot], other_roots: Sequence[AppliedRoot]) -> set[str]:
    """Return the paths that `roots` apply, and that the roots of the other revision don't."""
    tops = {root.path for root in roots}
    paths = {path for root in roots for path in root.paths} - tops
    # The other revision has made roots of the very paths in question. Those don't count, unless they lead to a top.
    real_roots = [root for root in other_roots if root.path not in paths or not tops.isdisjoint(root.paths)]
    unread = {path for root in roots for path in root.unread}
    followed = {deployer for root in roots for deployer in root.followed}
    if any(root.unread - unread or root.passed_over & followed for root in real_roots):
        return set()  # what isn't read there may apply them
    return paths.difference(*({root.path, *root.paths} for root in real_roots))


def _existing(paths: set[str], snapshot: RevisionSnapshot) -> tuple[str, ...]:
    """Return the repository paths that the snapshot has, as reports show them."""
    shown = {repository.shown(path) for repository in snapshot.repositories for path in paths}
    return tuple(sorted(filter(snapshot.request.tree.has, shown)))
