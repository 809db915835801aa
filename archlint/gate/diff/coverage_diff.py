"""Finds the parts of production that a change hides from archlint: they are now unread, or skipped."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from posixpath import basename

from msgspec.structs import replace

from archlint.files.discovery import shown_path
from archlint.files.inventory import Contents, Entry
lazy from archlint.engine.findings.results import Edit
lazy from archlint.gate.diff.changed_values import has_new_content
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.certainty import Guess
lazy from archlint.production.identity import KUBERNETES, Address
lazy from archlint.production.references import broken_references

_HARMLESS_ROLES = ("deploys", "describes", "unread", "unused")
"""Roles of a part that is still read, is listed as unread, or that nothing deploys any more."""
_MOVED_SHARE = 0.8
"""The share of its lines that a file keeps when it moves."""


class CoverageDiff:
    """The parts of one system that only one revision can read. `changed` are the names of all changed files."""

    def __init__(self, pair: SystemPair, file: Callable[[str], ChangedFile], changed: Sequence[str]) -> None:
        self._pair = pair
        self._file = file
        self._changed = changed
        self._base_inventory = (pair.base_draft.inventory if pair.base_draft and pair.revisions else None) or Contents()
        self._head_inventory = (pair.head_draft.inventory if pair.head_draft and pair.revisions else None) or Contents()

    @cached_property
    def lost(self) -> list[Entry]:
        """Return the files and folders that are now unread or skipped, and may hold something that was read before.

        A part that only adds to production hides nothing.
        """
        unread = [
            entry
            for entry in _unread_only_in(self._head_inventory, self._base_inventory)
            if self._is_certainly_rejected(entry) or self._may_hold_vanished(entry)
        ]
        if not self.vanished or self._loses_only_plain_objects:
            return unread
        skipped = self._parts_skipped_whole()
        if unread or skipped:
            return [*unread, *map(_with_reason, skipped)]
        return self._lost_within_read_files()

    def _is_certainly_rejected(self, entry: Entry) -> bool:
        """Return whether a part can't be deployed. A pipeline may supply a secret, or the values of a new chart."""
        if not entry.awaits_values:
            return entry.is_rejected
        return not entry.is_secret and any(known.path == entry.path for known in self._base_inventory.entries)

    def _parts_skipped_whole(self) -> list[Entry]:
        """Return the skipped parts that were production in the base, or into which production files have moved."""
        base_read = {entry.path for entry in self._base_inventory.of("deploys")}
        no_longer_read = base_read - {entry.path for entry in self._head_inventory.of("deploys")}
        former_production = [
            entry
            for entry in self._newly_skipped
            if entry.path in no_longer_read and self._is_unexpectedly_skipped(entry)
        ]
        move_targets = [entry for entry in self._skipped_move_targets() if not self._was_named_after_environment(entry)]
        return former_production + move_targets

    @cached_property
    def regained(self) -> list[Entry]:
        """Return the parts that were unread in the base revision only."""
        return _unread_only_in(self._base_inventory, self._head_inventory)

    def follows_from_lost(self, edit: Edit) -> bool:
        """Return whether a value differs because a part is no longer read, and not because its line was edited."""
        file = self._file(edit.file)
        lost_parts = _parts_around(edit.file, self.lost)
        if not lost_parts:
            return not file.is_changed(edit.line)
        is_line_rewritten = edit.line in file.replaced
        # A broken part loses all its values, whichever lines were rewritten.
        return not is_line_rewritten or any(part.is_rejected for part in lost_parts)

    def follows_from_regained(self, edit: Edit) -> bool:
        """Return whether a value only seems new because its chart, module or file couldn't be read in the base."""
        file = self._file(edit.file)
        enclosing = _parts_around(edit.file, self.regained)
        was_file_broken = any(part.is_rejected for part in enclosing)
        if was_file_broken:
            # Repairing the syntax rewrites lines, so only an added line or another value is a real edit.
            return not has_new_content(file, edit.line)

        # Defaults stand in for a broken part's values. Without such a part, an old value proves a real edit.
        was_any_broken = any(part.is_rejected for part in self.regained)
        if not was_any_broken:
            if edit.before:
                return False
            if all(map(self._only_loses_lines, self.regained)):
                return False
        is_line_edited = edit.line in file.replaced if enclosing else file.is_changed(edit.line)
        return not is_line_edited

    def _only_loses_lines(self, unread: Entry) -> bool:
        """Return whether the change only deletes lines of an unread part's file. That reveals nothing."""
        file = self._file(unread.path)
        return bool(file.deleted) and not file.replaced

    def is_moved_and_skipped(self, name: str) -> bool:
        """Return whether a deleted file has an exact copy in a part that is no longer read."""
        file = self._file(name)
        inside = (other for other in self._changed for part in self.lost if f"{other}/".startswith(f"{part.path}/"))
        return bool(file.base) and not file.head and any(self._file(other).head == file.base for other in inside)

    @cached_property
    def sees_less(self) -> bool:
        """Return whether a part is lost, or another environment is no longer mistaken for production."""
        if self.lost or self._hides_an_object():
            return True
        # A part that is skipped as expected, such as `wiki-dev`, was still checked as production in the base.
        return not all(map(self._is_unexpectedly_skipped, self._newly_skipped))

    def _hides_an_object(self) -> bool:
        """Return whether an object vanishes from a file that gets unread lines, as when its `kind` becomes unknown."""
        known = {unread.part_id for unread in self._base_inventory.unread_inputs}
        hiding = (unread for unread in self._head_inventory.unread_inputs if not unread.is_modelled)
        paths = {unread.path for unread in hiding if unread.part_id not in known}
        return bool(paths) and not paths.isdisjoint(map(os.path.realpath, self._vanished_files.values()))

    @cached_property
    def vanished(self) -> dict[str, Address]:
        """Return the addresses of the vanished components by name, or failing that, of other vanished objects."""
        return self._vanished_components or {str(address): address for address in self._vanished_files}

    @cached_property
    def _vanished_components(self) -> dict[str, Address]:
        """Return the addresses of the components that only the base revision has, by name."""
        base = self._pair.base_draft
        head = self._pair.head_draft
        if base is None or head is None:
            return {}
        return {
            name: address for name, address in base.addresses.items() if self._pair.renamed(name) not in head.addresses
        }

    @cached_property
    def _vanished_files(self) -> dict[Address, str]:
        """Return the base file of each object and resource that only the base revision has, by address."""
        changes = self._pair.revisions.changes if self._pair.revisions else ()
        vanished = (change.before for change in changes if change.before and not change.after)
        return {subject.address: subject.origin.file.name for subject in vanished}

    def _may_hold_vanished(self, unread: Entry) -> bool:
        """Return whether a new unread part may now hold something that was read before and has vanished.

        It does not if the change deletes that on purpose and adds an unrelated part.
        """
        if self._loses_what_is_needed:
            return True
        guesses = self._pair.base_draft.production.guesses() if self._pair.base_draft else {}
        base_read = [address for address in self.vanished.values() if guesses.get(address) is not Guess.UNREAD]
        # A component without a file of its own, such as the ingress, goes with the remote chart that provided it.
        if len(base_read) < len(self.vanished):
            base_read = [address for address in base_read if address.format]
        file = self._file(unread.path)
        only_adds_lines = bool(file.replaced) and not file.deleted
        if not only_adds_lines:
            return bool(base_read)

        # The part is a pure addition. It is unrelated if all that vanished was deleted, and it names none of that.
        added_text = "\n".join(file.head[line - 1] for line in file.replaced)
        if not all(self._is_deleted(address) for address in base_read if address.format):
            return True
        vanished_names = (name for address in base_read for name in (address.name, address.scope) if name)
        return any(_count_word(name, added_text) for name in vanished_names)

    @cached_property
    def _loses_what_is_needed(self) -> bool:
        """Return whether a volume claim, a StatefulSet or an object that is still referenced vanishes.

        The checks for these report nothing, because a new unread part may hold them.
        """
        has_claims = any(address.type in ("PersistentVolumeClaim", "StatefulSet") for address in self._vanished_files)
        return has_claims or bool(self._pair.revisions and any(broken_references(self._pair.revisions)))

    @cached_property
    def _loses_only_plain_objects(self) -> bool:
        """Return whether only harmless Kubernetes objects vanish, such as an unused ConfigMap. That hides no risk."""
        is_plain = not self._vanished_components and all(
            address.format == KUBERNETES for address in self._vanished_files
        )
        return is_plain and not self._loses_what_is_needed

    def _is_deleted(self, address: Address) -> bool:
        """Return whether the object or resource has vanished, and lines of its file were deleted."""
        return address in self._vanished_files and bool(self._file(self._vanished_files[address]).deleted)

    @cached_property
    def _newly_skipped(self) -> list[Entry]:
        """Return the parts that only the head skips, such as tests or staging, or [] if nothing has vanished."""
        known = {(entry.path, entry.role, entry.environment) for entry in self._base_inventory.entries}
        skipped = (entry for entry in self._head_inventory.entries if entry.role not in _HARMLESS_ROLES)
        return [
            entry for entry in skipped if (entry.path, entry.role, entry.environment) not in known and self.vanished
        ]

    def _is_unexpectedly_skipped(self, skipped: Entry) -> bool:
        """Return whether a part that is now skipped as another environment looked like production before the change.

        Skipping `wiki-dev` once `wiki` is added is expected, because it always had `dev` in its name.
        """
        environment = skipped.environment
        if not environment or environment in self._base_inventory.environments:
            return True
        if self._was_named_after_environment(skipped):
            return False
        is_named_in_path = _count_word(environment, skipped.path) > 0
        if is_named_in_path:
            # The path was only a sign if the base already had it.
            was_listed = any(entry.path == skipped.path for entry in self._base_inventory.entries)
            return not was_listed and not self._file(skipped.path).base
        if self._names_environment_more_often(skipped):
            return True
        was_named_in_text = _count_word(environment, "\n".join(self._file(skipped.path).base)) > 0
        return not was_named_in_text

    def _was_named_after_environment(self, skipped: Entry) -> bool:
        """Return whether every vanished component was already named after the skipped entry's environment.

        An example is `wiki-dev` for `dev`. It only counts if the base didn't recognise that environment yet.
        """
        name = skipped.environment
        return (
            bool(name)
            and name not in self._base_inventory.environments
            and all(_count_word(name, vanished_name) for vanished_name in self.vanished)
        )

    def _names_environment_more_often(self, skipped: Entry) -> bool:
        """Return whether the entry's file mentions its environment more often than in the base."""
        file = self._file(skipped.path)
        return _count_word(skipped.environment, "\n".join(file.head)) > _count_word(
            skipped.environment, "\n".join(file.base)
        )

    def _skipped_move_targets(self) -> Iterator[Entry]:
        """Yield the parts for other environments, examples and tests into which production files have moved."""
        deleted = self._files_gone_from_production()
        if not deleted:
            return
        for entry in self._head_inventory.entries:
            if entry.role in _HARMLESS_ROLES:
                continue
            changed_files = [self._file(name) for name in self._changed if f"{name}/".startswith(f"{entry.path}/")]
            added = [file for file in changed_files if not file.base]
            if any(_has_moved(file, added) for file in deleted):
                yield entry

    def _files_gone_from_production(self) -> list[ChangedFile]:
        """Return the deleted files of vanished objects, except those that have moved within production."""
        read_paths = self._pair.head_draft.drawn_from if self._pair.head_draft else ()
        changed_inputs = {shown_path(path) for path in read_paths}.intersection(self._changed)
        added_to_production = [file for file in map(self._file, changed_inputs) if not file.base]
        deleted = []
        for name in dict.fromkeys(self._vanished_files.values()):
            file = self._file(name)
            is_deleted = file.base and not file.head
            # Production may have a copy too, as when a Kustomize base is copied into each overlay.
            if is_deleted and not _has_moved(file, added_to_production):
                deleted.append(file)
        return deleted

    def _lost_within_read_files(self) -> list[Entry]:
        """Return entries for files that are still read, but whose components are now skipped or can't be resolved."""
        revisions = self._pair.revisions
        assert revisions is not None
        files = self._vanished_files
        vanished_files = {address: files[address] for address in self._vanished_components.values() if address in files}
        unseen = {subject.address for subject in revisions.deleted if revisions.is_out_of_sight(subject)}
        unresolved_files = [
            file
            for address, file in vanished_files.items()
            if address in unseen and revisions.after.hides(revisions.moved(address))
        ]
        return self._skipped_or_unresolved(list(vanished_files.values()), unresolved_files)

    def _skipped_or_unresolved(self, vanished_from: Sequence[str], unresolved: Sequence[str]) -> list[Entry]:
        """Return the entries that explain why components vanished from files that are still read.

        Content that now counts as another environment is the better explanation. Otherwise blame `unresolved` files.
        """
        newly_skipped = [
            entry for entry in self._newly_skipped if entry.environment and (unresolved or entry.path in vanished_from)
        ]
        skipped_in_same_files = (
            entry for entry in self._head_inventory.entries if entry.environment and entry.path in vanished_from
        )
        unexpected = list(filter(self._is_unexpectedly_skipped, newly_skipped))
        unexpected += filter(self._names_environment_more_often, skipped_in_same_files)
        if unexpected:
            return list(map(_with_reason, unexpected))
        if newly_skipped:  # they always belonged to another environment, so production loses nothing
            return []
        return [
            Entry(name, "unread", reason="archlint can't tell what it deploys") for name in dict.fromkeys(unresolved)
        ]


def _parts_around(file: str, parts: Iterable[Entry]) -> list[Entry]:
    """Return the parts that are the file itself, or a folder above it."""
    return [part for part in parts if f"{file}/".startswith(f"{part.path}/".removeprefix("./"))]


def _has_moved(deleted: ChangedFile, others: Iterable[ChangedFile]) -> bool:
    """Return whether one of the other files has at least 80% of the deleted file's lines."""
    lines = set(deleted.base)
    return any(len(lines.intersection(file.head)) >= _MOVED_SHARE * len(lines) for file in others)


def _with_reason(skipped: Entry) -> Entry:
    """Return a skipped entry with a reason and advice for the user."""
    description = f"the '{skipped.environment}' environment" if skipped.environment else skipped.role.replace("-", " ")
    advice = "if it is production, name it accordingly or first list it under `roles` in the configuration"
    return replace(skipped, reason=f"it is skipped as {description}", advice=advice)


def _count_word(name: str, text: str) -> int:
    """Return how often the name appears as a word in the text, in any case, also as `Dev` in `OrdersDevDb`."""
    word_start = r"(?:(?<![A-Za-z0-9])|(?=[A-Z]))"  # after a separator, or at a capital letter
    word_end = r"(?![a-z])"
    return len(re.findall(f"{word_start}(?i:{re.escape(name)}){word_end}", text))


def _unread_only_in(inventory: Contents, other: Contents) -> list[Entry]:
    """Return the unread parts of `inventory` that `other` does not have, not even in another file."""
    entries_in_inventory = {(entry.path, entry.reason) for entry in inventory.entries}
    unread_in_other = set()
    possibly_moved = set()
    for entry in other.of("unread"):
        unread_in_other.add((entry.path, entry.form, entry.is_rejected))
        if (entry.path, entry.reason) not in entries_in_inventory:
            possibly_moved.add(_key_without_path(entry))
    only_in_inventory = []
    for entry in inventory.of("unread"):
        is_in_both = (entry.path, entry.form, entry.is_rejected) in unread_in_other
        if not is_in_both and _key_without_path(entry) not in possibly_moved:
            only_in_inventory.append(entry)
    return only_in_inventory


def _key_without_path(entry: Entry) -> tuple[str, str]:
    """Return a key that finds an unread part again after a move: its reason, and the name of a broken file."""
    # The name is added because two files may be broken in the same way.
    return entry.reason, basename(entry.path) if entry.is_rejected else ""
