"""Gives each changed deployment file a verdict: compared, for another environment, unused, or not checked.

This needs only the inventories of both snapshots, so it works for a cached report without a draft.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.engine.findings.results import FileVerdict
from archlint.engine.live.choice import configured_choice
from archlint.engine.request import Request
from archlint.files.discovery import is_discovered, shown_path
from archlint.files.inventory import Contents, Entry, UnreadInput, is_excluded_part, merge_searches, part_id
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.diff.comments import changes_only_comments
from archlint.gate.file_coverage.auxiliary_parts import inputs_of_named_sources, lost_parts, reduced_parts
from archlint.gate.file_coverage.other_environments import OtherEnvironments
from archlint.gate.file_coverage.partly_checked import partly_checked_files
from archlint.gate.file_coverage.unread_files import changes_only_image_tags
from archlint.gate.file_coverage.unused_files import MODULE_FILES, VARIABLE_FILES, UnusedFiles, with_folders
from archlint.gate.result import EnvironmentResult
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.importers.selection.environments import production_of
from archlint.importers.selection.forms import unread_forms
from archlint.importers.selection.gaps import REVIEW_ADVICE
from archlint.importers.selection.pipelines import is_script_name
from archlint.importers.selection.record import StatedRole
from archlint.importers.selection.rules import GUESSES, MEMBER_RULES
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.identity import TERRAFORM, Address
from archlint.production.inputs import PIN, Inputs
lazy from archlint.gate.file_coverage.evaluated_inputs import EvaluatedInputs, InputsPair
lazy from archlint.gate.file_coverage.guessed_roles import SkippedFiles
lazy from archlint.gate.file_coverage.harmless_edits import HarmlessEdits
lazy from archlint.gate.file_coverage.new_sources import SourceVerdicts, changed_sources
lazy from archlint.gate.file_coverage.set_edits import unapplied_options
lazy from archlint.gate.file_coverage.sibling_environments import verdict_among_siblings
lazy from archlint.gate.file_coverage.unread_parts import UnreadParts

_ENCRYPTED = re.compile(r"\$ANSIBLE_VAULT;|\bENC\[")


class ChangedFileVerdicts:
    """Gives verdicts on the changed files, from the comparisons of all environments. Paths are real and absolute."""

    def __init__(
        self, context: GateContext[Revision], default: EnvironmentResult, comparisons: Sequence[EnvironmentResult]
    ) -> None:
        revision = context.revision
        request = context.request
        base_snapshots = [comparison.base for comparison in comparisons]
        head_snapshots = [comparison.head for comparison in comparisons]
        self._revision = revision
        self._request = request
        self._split = context.options.split
        self._comparisons = comparisons
        self._default_inventory = default.report.inventory or Contents()
        self._snapshots = (*base_snapshots, *head_snapshots)
        self._base_inventory = _merge_inventories(base_snapshots, revision)
        self._head_inventory = _merge_inventories(head_snapshots, revision)
        is_chosen = bool(default.report.inventory and default.report.inventory.is_chosen)
        roles = _configured_roles(self._snapshots, request)
        self._unused = UnusedFiles(revision, self._base_inventory, self._head_inventory, roles, is_chosen=is_chosen)
        self._environments = OtherEnvironments(revision, self._base_inventory, self._head_inventory)
        self._lost_parts = lost_parts(comparisons)
        self._context = context
        self._file = context.file

    def verdicts(self) -> dict[str, FileVerdict]:
        """Return the verdict on each changed deployment file, by path. Code, documents and manifests get none."""
        changed = [path for path in self._revision.changed if not self._is_left_out(path)]
        verdicts = {path: verdict for path in changed if (verdict := self._verdict(path))}
        verdicts |= self._verdicts_for_computed_inputs(verdicts)
        verdicts |= self._verdicts_for_new_sources(verdicts)
        partly_checked = partly_checked_files(self._comparisons, verdicts, changed, self._request.exclude)
        return dict(self._verdicts_for_switched_parts()) | verdicts | partly_checked

    def _verdict(self, path: str) -> FileVerdict | None:
        """Return the verdict on one changed file, or None if it is no deployment file."""
        verdict = self._verdict_on_content(path)
        if (verdict and verdict.status == "not-judged") or not self._may_set_values(path):
            return verdict
        return unapplied_options(path, self._context, self._inputs, self._harmless) or verdict

    def _may_set_values(self, path: str) -> bool:
        inventory = self._head_inventory
        if not (inventory.is_production and inventory.inputs and is_script_name(self._revision.from_root(path))):
            return False
        file = self._file(path)
        return any("--set" in line for line in (*file.base, *file.head))

    def _verdict_on_content(self, path: str) -> FileVerdict | None:
        if touched := self._touched_unread_parts(path):
            return self._verdict_on_parts(path, touched)
        if path in self._read_paths:
            compared = FileVerdict(shown_path(path), "compared")
            if self._is_newly_skipped(path):
                return self._unless_guessed(path, compared)
            parts = self._skipped_parts.get(shown_path(path), ())
            unchecked = self._skipped.unchecked_part(path, parts) if parts else None
            return unchecked or self._environments.verdict(path, self._file(path)) or compared
        is_script = is_script_name(self._revision.from_root(path))
        if is_script and (verdict := self._environments.verdict(path, self._file(path))):
            return verdict
        if programs := self._edited_unsupported_programs(path):
            if skipped := self._unused.by_name(path):
                return self._unless_guessed(path, skipped)
            counted = list(filter(self._needs_review, programs))
            return self._verdict_on_parts(path, counted) if counted else None
        if any(unread.path == path and not self._needs_review(unread) for unread in self._unread_inputs):
            return None
        verdict = self._verdict_on_skipped_file(path)
        if verdict and verdict.status == "not-judged":
            return self._harmless.in_file(path).applied_to(verdict)
        return verdict

    def _is_newly_skipped(self, path: str) -> bool:
        """Return whether only the base reads a file that the head still has, but skips."""
        if not self._revision.now.has(path) or path in self._head_inventory.inputs:
            return False
        return path in self._base_inventory.inputs and self._unused.skipped_entry(path) is not None

    def _unless_guessed(self, path: str, verdict: FileVerdict) -> FileVerdict:
        """Return the verdict on a file that the head skips, or "not checked" if only a guess lets its edits pass."""
        return self._skipped.unchecked(path, verdict) or verdict

    @cached_property
    def _skipped(self) -> SkippedFiles:
        return SkippedFiles(self._context, self._default_inventory, self._unused, self._harmless)

    @cached_property
    def _skipped_parts(self) -> dict[str, list[Entry]]:
        """Return the entries of the resources and objects that the base leaves to another environment, by file."""
        parts: dict[str, list[Entry]] = {}
        for entry in self._base_inventory.entries:
            if entry.rule in MEMBER_RULES:
                parts.setdefault(entry.path, []).append(entry)
        return parts

    def _verdict_on_parts(self, path: str, touched: Sequence[UnreadInput]) -> FileVerdict:
        """Return "not checked" for a file with edits of these unread parts, unless all such edits are harmless."""
        unchecked = _unchecked_verdict(path, touched)
        ids = {part.part_id for part in touched}
        if not ids <= self._parts_in_both or any(part.is_rejected or part.is_other_version for part in touched):
            return unchecked
        if path not in self._read_paths:
            return self._harmless.in_file(path).applied_to(unchecked)
        verdict = self._harmless.in_file(path, self._parts_of(path, ids)).applied_to(unchecked)
        if verdict.status != "compared":
            return verdict
        return self._environments.verdict(path, self._file(path)) or verdict

    @cached_property
    def _parts_in_both(self) -> set[str]:
        base_ids = {part.part_id for part in self._base_inventory.unread_inputs}
        return base_ids.intersection(part.part_id for part in self._head_inventory.unread_inputs)

    def _parts_of(self, path: str, touched_ids: Container[str] = ()) -> UnreadParts:
        places = with_folders(path)

        def parts_in(inventory: Contents) -> list[UnreadInput]:
            return [part for part in inventory.unread_inputs if part.path in places and self._counts(part, touched_ids)]

        return UnreadParts(parts_in(self._base_inventory), parts_in(self._head_inventory))

    def _has_routine_image_tags_only(self, path: str) -> bool:
        is_tags_only = changes_only_image_tags(self._file(path))
        return is_tags_only and not self._harmless.upgrades_datastore(path, self._parts_of(path))

    def _counts(self, part: UnreadInput, touched_ids: Container[str]) -> bool:
        return part.part_id in touched_ids or (not part.form and self._needs_review(part))

    @cached_property
    def _inputs(self) -> EvaluatedInputs:
        return EvaluatedInputs(self._comparisons)

    @cached_property
    def _harmless(self) -> HarmlessEdits:
        drafts = (draft for snapshot in self._snapshots for draft in snapshot.drafts.values())
        return HarmlessEdits(self._context, self._inputs, {name for draft in drafts for name in draft.addresses})

    def _verdict_on_skipped_file(self, path: str) -> FileVerdict | None:
        """Return the verdict on a file that isn't read. One that was skipped on a guess may be "not checked"."""
        verdict = self._verdict_on_unused_file(path)
        entry = self._unused.skipped_entry(path)
        if verdict is None:
            return None
        if verdict.status != "not-judged":
            verdict = self._unless_guessed(path, verdict)
        if not self._has_undecided_environment(path, entry, verdict):
            return verdict
        return verdict_among_siblings(path, verdict, self._context)

    def _has_undecided_environment(self, path: str, entry: Entry | None, verdict: FileVerdict) -> bool:
        """Return whether only a guess, or nothing at all, says which environment a skipped file is for."""
        inventory = self._default_inventory
        if not inventory.is_production or self._unused.configured_role(path):
            return False
        if entry is None:
            return verdict.status == "not-judged"
        is_settled = inventory.is_chosen or entry.environment in self._head_inventory.other_productions
        return entry.rule in GUESSES and bool(entry.environment) and not is_settled

    def _verdict_on_unused_file(self, path: str) -> FileVerdict | None:
        """Return the verdict on a file that production doesn't read.

        "Not checked" becomes None if only image tags change, or if `exclude` lists the file's part ID.
        """
        verdict = self._unused.verdict(path)
        if verdict is None or verdict.status != "not-judged":
            return verdict
        if self._has_routine_image_tags_only(path):
            return None
        # Unlike the file's own path, its part ID in `exclude` hides nothing if production starts to use the file.
        part = part_id(path, "unread-file")
        return None if is_excluded_part(part, self._request.exclude) else replace(verdict, parts=(part,))

    @cached_property
    def _unread_inputs(self) -> list[UnreadInput]:
        return list(dict.fromkeys((*self._head_inventory.unread_inputs, *self._base_inventory.unread_inputs)))

    def _needs_review(self, unread: UnreadInput, reduced: Container[str] = ()) -> bool:
        """Return whether editing an unread part makes the result "Incomplete".

        An excluded part never does. An auxiliary one, such as a private link, only does if the change removes it or if
        it is in `reduced`, the names of the parts that lose settings. A modelled one doesn't if it is added or removed.
        """
        if unread.is_modelled and unread.part_id not in self._parts_in_both:
            return False
        if unread.is_auxiliary and unread.name not in self._lost_parts and unread.name not in reduced:
            return False
        return not is_excluded_part(unread.part_id, self._request.exclude)

    def _is_left_out(self, path: str) -> bool:
        """Return whether the file is excluded from the run, or is a manifest."""
        if self._split and self._request.stand_in and not self._split.includes(path):
            return True
        paths = with_folders(path)
        is_excluded = any(
            rules.verdict(ancestor, is_folder=ancestor != path) for ancestor in paths for rules in self._request.exclude
        )
        return is_excluded or is_discovered(os.path.basename(path))

    @cached_property
    def _read_paths(self) -> set[str]:
        """Return the paths of all files that either snapshot has read."""
        drawn = (
            path for snapshot in self._snapshots for draft in snapshot.drafts.values() for path in draft.drawn_from
        )
        read = {*drawn, *(path for snapshot in self._snapshots for path in snapshot.properties_files)}
        return {*self._base_inventory.inputs, *self._head_inventory.inputs, *map(os.path.realpath, read)}

    def _touched_unread_parts(self, path: str) -> list[UnreadInput]:
        """Return the unread parts that the edits to this file affect, and that need a review.

        Unsupported formats (those with a `form`) are left to `_edited_unsupported_programs`.
        """
        # A file that is read may also belong to an unread part that covers one of its folders.
        places = set(with_folders(path)) if path in self._read_paths else {path}
        head_parts = [
            unread for unread in self._head_inventory.unread_inputs if unread.path in places and not unread.form
        ]
        base_parts = [
            unread for unread in self._base_inventory.unread_inputs if unread.path in places and not unread.form
        ]
        if not head_parts and not base_parts:
            return []
        file = self._file(path)
        if not any(file.base) and not any(file.head):  # no text, such as an archive
            return list(filter(self._needs_review, (*head_parts, *base_parts)))
        return self._parts_on_edited_lines(path, base_parts, head_parts)

    def _parts_on_edited_lines(
        self, path: str, base_parts: Sequence[UnreadInput], head_parts: Sequence[UnreadInput]
    ) -> list[UnreadInput]:
        """Return those of a file's unread parts that have a written or deleted line of code, and need a review."""
        file = self._file(path)
        written = _lines_with_code(file.replaced, file.head)
        deleted = _lines_with_code(file.deleted, file.base)
        if (not written and not deleted) or changes_only_comments(path, self._revision):
            return []

        touched = [unread for unread in head_parts if unread.has_any(written)]
        # A rejected base part was broken, and its repair counts as compared.
        touched += [unread for unread in base_parts if unread.has_any(deleted) and not unread.is_rejected]
        if touched and self._has_routine_image_tags_only(path):
            # A new tag is routine, unless the part is newly unread or the disk has the wrong version of it.
            touched = [unread for unread in touched if unread.is_other_version or unread not in base_parts]

        reduced = set(reduced_parts(base_parts, head_parts, deleted, written, file))
        return [unread for unread in touched if self._needs_review(unread, reduced)]

    def _edited_unsupported_programs(self, path: str) -> list[UnreadInput]:
        """Return the programs and folders in unsupported formats that this edited file may belong to."""
        if not self._unsupported_programs or not self._unused.is_searched(path):
            return []
        file = self._file(path)
        text = "\n".join((*file.base, *file.head))
        from_root = self._revision.from_root
        programs = [
            unread
            for unread in self._unsupported_programs
            if unread_forms()[unread.form].has_file(from_root(path), from_root(unread.path), text)
        ]
        if not programs or self._has_routine_image_tags_only(path):
            return []
        edits_code = _lines_with_code(file.replaced, file.head) or _lines_with_code(file.deleted, file.base)
        if not edits_code:
            return []

        # Editing an auxiliary part, such as an encrypted file of secrets, doesn't make the result "Incomplete".
        is_encrypted = file.head and _ENCRYPTED.search(text)
        if is_encrypted and is_auxiliary("file", os.path.basename(path)):
            return [replace(unread, is_auxiliary=True) for unread in programs]

        enclosing_programs = [unread for unread in programs if unread.path in with_folders(path)]
        return enclosing_programs or programs

    @cached_property
    def _unsupported_programs(self) -> list[UnreadInput]:
        """Return the programs and folders in formats that archlint can't read, such as a CDK application.

        One is left out if the change also updates its generated output, because that output is compared instead.
        """
        changed_and_read = {
            ancestor for path in self._revision.changed if path in self._read_paths for ancestor in with_folders(path)
        }
        programs = []
        for unread in self._unread_inputs:
            if not unread.form:  # only unsupported formats have one
                continue
            output_folder = unread_forms()[unread.form].output
            is_regenerated = output_folder and os.path.join(unread.path, output_folder) in changed_and_read
            if not is_regenerated:
                programs.append(unread)
        return programs

    def _verdicts_for_computed_inputs(self, verdicts: Mapping[str, FileVerdict]) -> dict[str, FileVerdict]:
        """Mark the compared files as not checked if an unread module's input changes although its own line doesn't.

        Such an input is computed, so any edit may be the cause. Terraform files are suspected first.
        """
        compared = [path for path, verdict in verdicts.items() if verdict.status == "compared"]
        suspects = [path for path in compared if path.endswith((*MODULE_FILES, *VARIABLE_FILES, ".hcl"))] or compared
        # Most changes leave these alone, and then need no code that classifies edits.
        if all(_terraform_inputs(result.base) == _terraform_inputs(result.head) for result in self._comparisons):
            return {}
        if all(map(self._has_routine_image_tags_only, compared)):
            return {}
        changes = [(part, pair.edits()) for part, pair in self._unreported_parts_with_changed_inputs(verdicts)]
        open_parts = [part for part, own_edits in changes if self._harmless.classify(own_edits).open_edits]
        edits = self._harmless.classify([edit for _, own_edits in changes for edit in own_edits])
        if open_parts:
            return {suspect: edits.applied_to(_unchecked_verdict(suspect, open_parts)) for suspect in suspects}
        if not (edits.kinds or edits.upgrades) or any(verdicts[suspect].note for suspect in suspects):
            return {}
        return {suspect: edits.as_pass(shown_path(suspect)) for suspect in suspects}

    def _verdicts_for_new_sources(self, verdicts: Mapping[str, FileVerdict]) -> dict[str, FileVerdict]:
        pins = [(_inputs_of(result.base, PIN), _inputs_of(result.head, PIN)) for result in self._comparisons]
        if all([pin.values.value for pin in base] == [pin.values.value for pin in head] for base, head in pins):
            return {}
        changes = [change for base, head in pins for change in changed_sources(base, head)]
        return SourceVerdicts(self._context, self._head_inventory.unread_inputs, self._needs_review).added_to(
            verdicts, changes
        )

    def _unreported_parts_with_changed_inputs(
        self, verdicts: Mapping[str, FileVerdict]
    ) -> Iterator[tuple[UnreadInput, InputsPair]]:
        """Yield the unread Terraform modules and resources whose inputs change, and that no verdict reports yet."""
        reported_parts = {part for verdict in verdicts.values() for part in verdict.parts}
        for pair in self._inputs.changed_in_terraform():
            inputs = pair.latest
            inventory = self._head_inventory if pair.head else self._base_inventory
            path = os.path.realpath(inputs.origin.file.name)
            in_file = (
                unread for unread in inventory.unread_inputs if unread.path == path and self._needs_review(unread)
            )
            part_at_line = next((unread for unread in in_file if unread.has_any({inputs.origin.place.line})), None)
            if part_at_line is None or part_at_line.is_rejected:
                continue
            is_file_reported = path in verdicts and verdicts[path].status == "not-judged"
            if not is_file_reported and part_at_line.part_id not in reported_parts:
                yield part_at_line, pair

    def _verdicts_for_switched_parts(self) -> Iterator[tuple[str, FileVerdict]]:
        """Yield "not checked" for each unchanged unread part that another edit adds to or removes from production."""
        changed = {ancestor for path in self._revision.changed for ancestor in with_folders(path)}
        for inventory, other_inventory, verb in (
            (self._base_inventory, self._head_inventory, "no longer"),
            (self._head_inventory, self._base_inventory, "now"),
        ):
            if not other_inventory.entries:
                continue  # that snapshot has no live manifest: adding one changes nothing that is deployed
            edited_or_in_both = {
                *changed,
                *other_inventory.inputs,
                *(unread.path for unread in other_inventory.unread_inputs),
            }
            parts_by_path: dict[str, list[UnreadInput]] = {}
            for unread in inventory.unread_inputs:
                if unread.path in edited_or_in_both:
                    continue
                is_broken_or_unsupported = unread.is_rejected or unread.form
                if is_broken_or_unsupported or not self._revision.holds(unread.path):
                    continue
                if self._needs_review(unread):
                    parts_by_path.setdefault(unread.path, []).append(unread)
            for path, parts in parts_by_path.items():
                verdict = _unchecked_verdict(path, parts)
                reason = f"production {verb} uses it, but {verdict.reason}"
                yield path, replace(verdict, reason=reason, has_old_state=True)


def _configured_roles(snapshots: Iterable[RevisionSnapshot], request: Request) -> list[StatedRole]:
    """Return the `roles` from the configurations of all manifests of these snapshots."""
    if (configurations := request.configurations) is None:
        return []
    manifests = dict.fromkeys(
        source.name for snapshot in snapshots for source in snapshot.sources if not source.is_other
    )
    return [role for name in manifests for role in configured_choice(configurations.of_manifest(name)).roles]


def _terraform_inputs(snapshot: RevisionSnapshot) -> dict[Address, object]:
    """Return the input values of a snapshot's unread Terraform modules and resources, by address."""
    return {inputs.address: inputs.values.value for inputs in _inputs_of(snapshot, TERRAFORM)}


def _inputs_of(snapshot: RevisionSnapshot, format: str) -> list[Inputs]:
    all_inputs = (inputs for draft in snapshot.drafts.values() for inputs in draft.production.inputs)
    return [inputs for inputs in all_inputs if inputs.address.format == format]


def _unchecked_verdict(path: str, parts: Sequence[UnreadInput]) -> FileVerdict:
    """Return the verdict "not checked" for a file, with the reason and advice of one of its unread parts."""
    # Prefer a chart or module of which the disk has the wrong version: it has no base state to compare with.
    unread = max(parts, key=lambda part: part.is_other_version)
    advice = unread.advice or ("fix the file and run the check again" if unread.is_rejected else REVIEW_ADVICE)
    ids = tuple(dict.fromkeys(part.part_id for part in parts))
    return FileVerdict(
        shown_path(path), "not-judged", unread.reason, advice, has_old_state=not unread.is_other_version, parts=ids
    )


def _lines_with_code(numbers: Iterable[int], lines: Sequence[str]) -> set[int]:
    """Return those of the line numbers whose line is neither blank nor a comment. `#@` starts ytt code."""
    texts = ((number, lines[number - 1].strip()) for number in numbers)
    return {number for number, text in texts if text.startswith("#@") or (text and not text.startswith(("#", "//")))}


def _merge_inventories(snapshots: Sequence[RevisionSnapshot], revision: Revision) -> Contents:
    """Return one inventory for the snapshots of all environments.

    If a file is named after an environment that reads it, only that environment decides what in it is unread.
    """
    inventories = [snapshot.report.inventory for snapshot in snapshots if snapshot.report.inventory]
    inputs_by_environment: dict[str, set[str]] = {}
    for inventory in inventories:
        if inventory.environments:
            inputs_by_environment.setdefault(inventory.environments[0], set()).update(inventory.inputs)
    unread_inputs = [unread for snapshot in snapshots for unread in inputs_of_named_sources(snapshot)]
    for inventory in inventories:
        for unread in inventory.unread_inputs:
            owner = (
                production_of(revision.from_root(unread.path), inputs_by_environment) if len(inventories) > 1 else None
            )
            is_read_by_other = (
                owner is not None
                and owner not in inventory.environments
                and unread.path in inputs_by_environment[owner]
            )
            if not is_read_by_other:
                unread_inputs.append(unread)
    return replace(merge_searches(inventories) or Contents(), unread_inputs=tuple(unread_inputs))
