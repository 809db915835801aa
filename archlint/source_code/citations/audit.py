"""Finds out how far each citation protects its value, and whether its code has changed since it was written."""

from __future__ import annotations

import os
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from archlint.files.boundary import GIT, root_of
from archlint.files.checkout import Checkout
from archlint.files.errors import UsageError
from archlint.files.git import repository_around
from archlint.files.log import debug
from archlint.files.tree import Tree
from archlint.manifest.citations import CitedValue
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.origins import values_named
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.production.cited_code import Protection
from archlint.source_code.budget import RunBudget
from archlint.source_code.citations.claims import why_without_claims
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.history import Commits, ManifestVersion
from archlint.source_code.citations.locating import Locator, LostReason, OriginalCode, Timeline
from archlint.source_code.citations.missing import verification_of
from archlint.source_code.citations.snapshots import folders_of, path_from_root, snapshot_of
from archlint.source_code.citations.watched_edits import is_harmless
lazy from archlint.source_code.citations.verification import Verification


class AuditedCitation(Struct, frozen=True):
    """What has become of the code of a citation. With `is_updated`, it only changed together with its value."""

    value: CitedValue
    result: FollowedSpan | LostReason
    is_updated: bool = False
    verification: Verification | None = None
    why_watched: str = ""

    @property
    def protection(self) -> Protection:
        if self.verification and self.verification.fault:
            return "contradicted"
        if self.verification and self.verification.span:
            return "verified" if self.verification.holds else "watched"
        if self.verification and self.verification.is_ambiguous:
            return "watched"
        if isinstance(self.result, LostReason):
            return "watched" if self.result in (LostReason.NO_HISTORY, LostReason.NOT_IN_HISTORY) else "lost"
        return "watched" if self.result.new else "lost"

    @property
    def is_current(self) -> bool:
        if self.verification and (self.verification.fault or self.verification.is_current):
            return not self.verification.fault
        if self.verification and (self.verification.is_ambiguous or self.verification.has_changed):
            return self.is_updated
        return isinstance(self.result, FollowedSpan) and (self.result.is_same or self.is_updated)


class Audit:
    """The citations of manifests, compared with the files of `tree`."""

    def __init__(self, tree: Tree) -> None:
        self._tree = tree
        self._budget = RunBudget()
        self._timeline = cache(self._timeline_in)

    def root_of(self, manifest: Document) -> str:
        return root_of(os.path.dirname(self._tree.real(manifest.name)), tree=self._tree)

    def locator(self, manifest: Document) -> Locator:
        root = self.root_of(manifest)
        return Locator(manifest, path_from_root(self._tree.real(manifest.name), root), self._timeline(root))

    def _timeline_in(self, root: str) -> Timeline:
        """Return the files below `root` with their git history, or without one if git can't provide it."""
        files = snapshot_of(self._tree, root)
        folders = folders_of(self._tree, root)
        if not os.path.exists(os.path.join(root, GIT)):
            return Timeline(files, folders, commits=None, tips=(), changed_since=lambda _: (), budget=self._budget)
        try:
            checkout = Checkout(repository_around(Path(root)))
            tips = [checkout.head, *checkout.merge_heads] if checkout.head else []
        except UsageError as error:  # git is missing, or doesn't trust the folder. The citations are reported so.
            debug("the history of %s can't be read: %s", root, error)
            return Timeline(
                files, folders, None, (), changed_since=lambda _: (), budget=self._budget, is_committed=True
            )

        def changed_since(commit: str) -> list[str]:
            return checkout.changed_since(commit) if commit else sorted(checkout.status)

        return Timeline(files, folders, Commits(checkout.repository), tips, changed_since, self._budget)


def audited_citations(locator: Locator) -> Iterator[AuditedCitation]:
    return (audited_citation(value, locator) for value in locator.values)


def audited_citation(value: CitedValue, locator: Locator) -> AuditedCitation:
    """Return where a citation's code is now, and whether its manifest value was updated along with it."""
    result = locator.locate(value)
    written = locator.written(value)
    if isinstance(result, FollowedSpan):
        if isinstance(written, OriginalCode) and written.is_outdated:
            result = replace(result, is_same=False)
        elif result.new and not result.is_same and is_harmless(result, value, locator.data):
            result = replace(result, is_same=True)  # the gate didn't ask about that edit either
    has_changed = isinstance(result, FollowedSpan) and not result.is_same and result.new is not None
    is_updated = has_changed and _changed_with_value(locator, value)
    verification = verification_of(value, locator)
    if verification and verification.is_lost:  # whatever code is on its line now
        result = LostReason.NO_MATCH
    why = verification.why_watched if verification else why_without_claims(value, locator.data)
    return AuditedCitation(value, result, is_updated, verification, why)


def _changed_with_value(locator: Locator, value: CitedValue) -> bool:
    """Return whether the value was updated since it was cited, and its code hasn't changed after that."""
    history = locator.anchors.get(value)
    original_code = locator.written(value)
    if history is None or not isinstance(original_code, OriginalCode) or not original_code.commit:
        return False
    declared = [value_at(locator.data, path) for path in value.paths]
    updated_in = ""
    # Go back from the newest version to find the commit that set the current value.
    for version in history.versions:
        old_values = _declared_in(version, value)  # empty if the component had another name
        if not old_values or old_values == declared:
            updated_in = version.commit
            continue
        if not updated_in:  # the update isn't committed yet
            return True
        code_at_update = locator.follow_to(original_code, updated_in).new
        return code_at_update is not None and locator.follow(OriginalCode(code_at_update, updated_in)).is_same
    return False


def _declared_in(version: ManifestVersion, value: CitedValue) -> list[object]:
    """Return the values that the citation's route names in one version of the manifest."""
    data = merge_defaults(read(version.content, version.path).data or {})
    return [value_at(data, path) for path in values_named(value.route, value.holder, data)]
