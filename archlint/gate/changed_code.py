"""Tells whether a change needs a review of its code. For most changes, that imports very little."""

from __future__ import annotations

import os
from collections.abc import Sequence

from archlint.files.discovery import Source, is_manifest, may_cite_code
from archlint.files.errors import UsageError
from archlint.manifest.text.decoding import decode_text
lazy from archlint.engine.request import Request
lazy from archlint.files.revision import Difference
lazy from archlint.files.tree import Tree
lazy from archlint.knowledge.languages import is_source_code, may_configure_worker
lazy from archlint.source_code.citations.change import edits_or_adds_work
lazy from archlint.source_code.citations.new_retries import LocatedWrite
lazy from archlint.source_code.citations.retry_search import new_retried_writes
lazy from archlint.source_code.citations.snapshots import files_of
lazy from archlint.source_code.retries.signs import may_set_retries

_MAX_SETTINGS_BYTES = 1024 * 1024


def changes_code(revision: Difference, manifests: Sequence[Source], request: Request) -> bool:
    """Return whether a change needs a review of its code, even if these manifests are unchanged."""
    return changes_cited_code(revision, manifests, request) or bool(retried_writes_of(revision, manifests, request))


def retried_writes_of(revision: Difference, manifests: Sequence[Source], request: Request) -> Sequence[LocatedWrite]:
    """Return the writes in the run's production code that a change lets a retry duplicate."""
    if not any(_may_change_retries(path, revision) for path in revision.changed):
        return ()
    root, _, _ = files_of(revision)
    folders = (root,) if request.workspace else tuple(request.folders)
    return new_retried_writes(revision, folders, tuple(filter(may_cite_code, manifests)), request.exclude)


def _may_change_retries(path: str, revision: Difference) -> bool:
    """Return whether a changed file is source code or may hold a worker's retries."""
    name = os.path.basename(path)
    if is_manifest(name) or name.endswith(".md"):
        return False  # the hook's most frequent edits don't even load the table of languages
    if not may_configure_worker(name):
        return is_source_code(name)
    return any(_may_set_retries(path, tree) for tree in (revision.tree, revision.now))


def _may_set_retries(path: str, tree: Tree) -> bool:
    if tree.real(path) != path:
        return True  # only the search follows links, because they may leave the repository
    if not tree.is_file(path):
        return False
    try:
        return may_set_retries(path, decode_text(tree.content(path, _MAX_SETTINGS_BYTES))[0])
    except OSError, UsageError:
        return True


def changes_cited_code(revision: Difference, manifests: Sequence[Source], request: Request) -> bool:
    """Return whether a change edits code that these unchanged manifests cite, or adds work to their code."""
    own_manifests = tuple(manifest for manifest in manifests if not manifest.is_other)
    if not revision.changed or not any(map(may_cite_code, own_manifests)):
        return False
    return edits_or_adds_work(revision, own_manifests, request.exclude)
