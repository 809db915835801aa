"""Shares one comparison between environments whose objects differ only in the environment's name.

Equal edits aren't enough, because their effect depends on the rest of each system. Nor are equal files, because a
template may parse the name. So everything is rendered, and only drafting and checking are skipped. If in doubt, an
environment gets its own comparison.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterator
from functools import cached_property

from msgspec.structs import replace

from archlint.files.errors import UsageError
from archlint.files.inventory import Contents, EnvironmentPair
from archlint.files.log import debug
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.diff.comments import is_edited
from archlint.gate.environments.merging import contribution_of
from archlint.gate.file_coverage.deleted_values import deletes_values
from archlint.gate.file_coverage.partly_checked import unchecked_in
from archlint.gate.result import EnvironmentResult
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import is_same_production
from archlint.importers.spelling import may_act_on_name, name_pattern, without_name
from archlint.importers.survey import Survey, reads_only_objects
from archlint.knowledge.words import word_list
from archlint.version import BUILT_IN


class EqualEnvironments:
    """Compares additional environments. One that is like an earlier one gets the comparison of that.

    An environment that a waiver names, or a baseline (`baselined`), is like no other.
    """

    def __init__(
        self,
        compare: Callable[[EnvironmentPair], EnvironmentResult],
        context: GateContext[Revision],
        baselined: Collection[str],
    ) -> None:
        self._baselined = baselined
        self._compare = compare
        self._context = context
        self._originals: list[_SharedResult] = []
        self._has_seen_mismatch = False

    def compare(self, pair: EnvironmentPair) -> EnvironmentResult:
        """Compare an environment, or reuse the result of an earlier one whose objects only differ in its name."""
        is_baselined = any(is_same_production(name, pair.name) for name in self._baselined)
        is_added_removed_or_renamed = pair.base != pair.head
        if is_added_removed_or_renamed or self._has_seen_mismatch or is_baselined:
            return self._compare(pair)
        original = next((original for original in self._originals if original.may_be_like(pair)), None)
        if original is not None and original.has_objects_of(pair):
            debug("production %s is not drafted: it has the objects of %s", pair.name, original.pair.name)
            return original.comparison_for(pair)
        # After one mismatch, stop trying: the templates depend on the name, so further surveys would be wasted.
        self._has_seen_mismatch = original is not None
        comparison = self._compare(pair)
        self._originals.append(_SharedResult(pair, comparison, self._context))
        return comparison


class _SharedResult:
    """An environment that was compared. Its methods take the pair of a later one, which may be a copy of it."""

    def __init__(self, pair: EnvironmentPair, comparison: EnvironmentResult, context: GateContext[Revision]) -> None:
        self.pair = pair
        self._comparison = comparison
        self._context = context
        self._revision = context.revision
        self._snapshots = (comparison.base, comparison.head)
        self._trees = (context.revision.tree, context.revision.now)

    def may_be_like(self, copy: EnvironmentPair) -> bool:
        """Return whether `copy` meets every condition for reusing this comparison, short of rendering its objects."""
        if copy.manifests != self.pair.manifests or not self._has_files_of(copy):
            return False
        # If a manifest or a result mentions either name, the two may differ. `repr` makes all their text searchable.
        manifests = [repr(manifest.content) for snapshot in self._snapshots for manifest in snapshot.written]
        results = repr((contribution_of(self._comparison), list(unchecked_in(self._comparison))))
        names = (self.pair.name, copy.name)
        is_named = any(name in text for name in names for text in (*manifests, results))
        is_waived = any(is_same_production(waived, name) for waived in self._waived for name in names)
        return not is_named and not is_waived and self._depends_only_on_objects

    @cached_property
    def _waived(self) -> set[str]:
        """Return the environments that the waivers of both revisions name."""
        manifests = (draft.manifest.data or {} for snapshot in self._snapshots for draft in snapshot.drafts.values())
        waivers = (waiver for manifest in manifests for waiver in manifest.get("waivers", ()))
        return {name for waiver in waivers for name in waiver.get("productions", ())}

    def has_objects_of(self, copy: EnvironmentPair) -> bool:
        """Return whether both environments have the same objects in both revisions, but for their names."""
        return all(objects == survey.without_name(copy.name, copy.names) for survey, objects in self._surveys)

    def comparison_for(self, copy: EnvironmentPair) -> EnvironmentResult:
        """Return this comparison relabelled with the file paths of `copy`, so that those get verdicts too."""
        report = self._comparison.report
        sources = {self._renamed(name, copy): text for name, text in report.sources.items()}

        def relabelled(snapshot: RevisionSnapshot) -> RevisionSnapshot:
            return snapshot.with_report(replace(snapshot.report, inventory=self._inventory_for(copy, snapshot)))

        base, head = map(relabelled, self._snapshots)
        return replace(self._comparison, report=replace(report, sources=sources), base=base, head=head)

    @cached_property
    def _depends_only_on_objects(self) -> bool:
        """Return whether the results depend only on the rendered objects, and not on the environment's name."""
        is_merge = bool(self._revision.other_parents())  # its third revision isn't rendered
        has_custom_rules = any(rule.distribution != BUILT_IN for rule in self._comparison.report.rules)
        if is_merge or has_custom_rules:  # a custom rule may look at any name
            return False
        if any(len(snapshot.drafts) != 1 for snapshot in self._snapshots):
            return False
        for snapshot in self._snapshots:
            for imported in _imports_of(snapshot):
                if not reads_only_objects(imported) or may_act_on_name(imported.production, self.pair.name):
                    return False
                reads_ignored_file = any(self._revision.lacks(file.path) for file in imported.drawn_from if file.path)
                if reads_ignored_file:
                    return False
        return True

    @cached_property
    def _surveys(self) -> list[tuple[Survey, tuple[str, ...]]]:
        """Return for each revision a renderer of objects, and this environment's objects with its name removed."""
        snapshots = zip(self._snapshots, self._trees, strict=True)
        surveys = (Survey(imported, tree) for snapshot, tree in snapshots for imported in _imports_of(snapshot))
        return [(survey, survey.without_name(self.pair.name, self.pair.names)) for survey in surveys]

    @cached_property
    def _own_files(self) -> set[str]:
        return _files_named_after(self.pair.name, self._revision)

    def _has_files_of(self, copy: EnvironmentPair) -> bool:
        """Return whether the files that are named after the two environments are equal."""
        return (
            bool(self._own_files)
            and all(self._is_copied(path, copy) for path in sorted(self._own_files))
            and {self._renamed(path, copy) for path in self._own_files} == _files_named_after(copy.name, self._revision)
        )

    def _is_copied(self, path: str, copy: EnvironmentPair) -> bool:
        """Return whether the copy has this file in both revisions, with the same text but for the name."""
        revision = self._revision
        copied = self._renamed(path, copy)
        if not (is_edited(path, revision) and is_edited(copied, revision)):
            return False
        try:
            texts = [(tree.content(path).decode(), tree.content(copied).decode()) for tree in self._trees]
            is_equal = all(
                without_name(original, self.pair.name) == without_name(text, copy.name) for original, text in texts
            )
            has_same_settings = is_equal and self._context.settings_of(path) is self._context.settings_of(copied)
        except OSError, UnicodeError, UsageError:
            return False
        # A deleted value is reported with its file and line, so such a result can't be reused for the copy.
        return has_same_settings and not deletes_values(self._context.file(path))

    def _inventory_for(self, copy: EnvironmentPair, snapshot: RevisionSnapshot) -> Contents:
        inventory = snapshot.inventory
        inputs = (self._renamed(path, copy) for path in inventory.inputs)
        unread = (
            replace(part, path=self._renamed(part.path, copy), declared_in=self._renamed(part.declared_in, copy))
            for part in inventory.unread_inputs
        )
        return replace(inventory, environments=(copy.name,), inputs=tuple(inputs), unread_inputs=tuple(unread))

    def _renamed(self, path: str, copy: EnvironmentPair) -> str:
        return name_pattern(self.pair.name).sub(lambda _: copy.name, path)


def _files_named_after(name: str, revision: Revision) -> set[str]:
    """Return the files of both revisions that have the name of an environment in their path, except documents."""
    is_named = name_pattern(name).search
    paths = filter(is_named, (*revision.paths, *map(revision.from_root, revision.changed)))
    documents = word_list("ending of a document")
    return {os.path.join(revision.repository.root, *path.split("/")) for path in paths if not path.endswith(documents)}


def _imports_of(snapshot: RevisionSnapshot) -> Iterator[Imported]:
    return (draft.imported for draft in snapshot.drafts.values())
