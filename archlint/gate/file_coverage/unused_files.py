"""Verdicts on the changed files that production doesn't read: by their entry in the inventory, or by their name."""

from __future__ import annotations

import os
from collections.abc import Sequence
from functools import cache, cached_property
from pathlib import Path

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.inventory import Contents, Entry
from archlint.files.revision import Revision
from archlint.files.shell import shell_words
from archlint.importers.selection.environments import (
    PRODUCTION,
    EnvironmentLabel,
    WantedEnvironment,
    production_of,
    read_path,
    words_of,
)
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.record import StatedRole
from archlint.importers.selection.rules import CONFIGURED, OTHER_PRODUCTION
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.knowledge.words import word_list, word_set

_ROLE_ADVICE = "list it under `roles` in the configuration"
_USED_BY_OTHERS = ("applied-elsewhere", "installed-elsewhere", "base-of-others")
MODULE_FILES = (".tf", ".tofu", ".tf.json")
VARIABLE_FILES = (".tfvars", ".tfvars.json")
VALUES_FILES = (".yaml", ".yml", ".gotmpl")


class UnusedFiles:
    """Gives verdicts on changed files that production doesn't read.

    `base` and `head` are the inventories. `is_chosen` means that the user has said which environment counts.
    """

    def __init__(
        self, revision: Revision, base: Contents, head: Contents, roles: Sequence[StatedRole], *, is_chosen: bool
    ) -> None:
        self._revision = revision
        self._base = base
        self._head = head
        self._roles = roles
        self._is_chosen_by_user = is_chosen

    def verdict(self, path: str) -> FileVerdict | None:
        """Return the verdict on a changed file that production doesn't read, or None if it is no deployment file."""
        if entry := self.skipped_entry(path):
            return self._verdict_by_entry(path, entry)
        return self._verdict_without_entry(path)

    def skipped_entry(self, path: str) -> Entry | None:
        """Return the inventory entry that skips the file or its nearest folder, or None."""
        is_for_deployment = path.endswith(word_list("ending of a deployment file"))
        paths = with_folders(path) if is_for_deployment else [path]
        nearest = next((self._entries[candidate] for candidate in paths if candidate in self._entries), None)
        return nearest if nearest and nearest.role not in ("deploys", "describes", "unread") else None

    @cached_property
    def _entries(self) -> dict[str, Entry]:
        """Return the entries of both inventories by their real path."""
        real_folder = cache(os.path.realpath)
        entries: dict[str, Entry] = {}
        for entry in (*self._base.listed, *self._head.listed):
            folder, name = os.path.split(os.path.abspath(entry.path))
            path = os.path.join(real_folder(folder), name)
            if entry.rule == "other-manifest" and path in self._head.searched:
                continue  # one manifest skipped this folder, but the folder's own manifest searched it
            if entry.rule == OTHER_PRODUCTION:
                entries.setdefault(path, entry)  # that environment's own entry takes precedence
            else:
                entries[path] = entry
        return entries

    def _verdict_by_entry(self, path: str, entry: Entry) -> FileVerdict | None:
        """Return the verdict on a file from the role and rule of its inventory entry; None for encrypted secrets."""
        if entry.role == "encrypted":
            unread = FileVerdict(
                shown_path(path), "not-judged", "it is encrypted", "decrypt it, then run `archlint check`"
            )
            is_secret = holds_secrets(path) or is_auxiliary("folder", os.path.dirname(self._revision.from_root(path)))
            return None if is_secret else self.by_name(path) or unread
        if entry.rule in _USED_BY_OTHERS:
            return FileVerdict(shown_path(path), "other-environment", entry.reason)
        if entry.role in ("unused", "generated", "vendored"):
            unused = FileVerdict(shown_path(path), "unused", entry.reason or f"it is skipped as {entry.role}")
            return self.by_name(path) or unused
        return self._verdict_on_other_environment(path, entry)

    def _verdict_on_other_environment(self, path: str, entry: Entry) -> FileVerdict:
        """Return "other-environment", or "not checked" if the file may belong to an unread production environment."""
        is_production = entry.environment and WantedEnvironment(entry.environment).kind == PRODUCTION
        if entry.environment in self._head.other_productions or (is_production and self._is_decided_by_rule(entry)):
            reason = f"it belongs to '{entry.environment}', which wasn't read"
            advice = f"run again with `--env {shell_words(entry.environment)}`"
            return FileVerdict(shown_path(path), "not-judged", reason, advice)

        duplicates_another_folder = entry.rule == "repeated-root"
        if duplicates_another_folder and not self._is_left_by_choice(entry):
            advice = f"check it separately with `--from auto {shell_words(entry.path)}`"
            return self.by_name(path) or FileVerdict(shown_path(path), "not-judged", entry.reason, advice)
        return FileVerdict(shown_path(path), "other-environment", f"it is for {entry.environment or entry.role}")

    def _is_decided_by_rule(self, entry: Entry) -> bool:
        """Return whether archlint's rules skip the entry, and not the configuration or the user."""
        return entry.rule != CONFIGURED and not self._is_chosen_by_user

    def _is_left_by_choice(self, copy: Entry) -> bool:
        """Return whether a duplicate folder is skipped because the user's `--env` selects its original instead.

        An environment such as `prod-us` may match neither folder.
        """
        chosen = self._head.environments if self._is_chosen_by_user else ()
        originals = (entry for entry in self._head.of("deploys") if entry.form == copy.form)
        return not production_of(copy.path, chosen) and any(production_of(entry.path, chosen) for entry in originals)

    def _verdict_without_entry(self, path: str) -> FileVerdict | None:
        """Return the verdict on a file that no importer has read, if its name shows a deployment file; else None."""
        if not self.is_searched(path) or holds_secrets(path):
            return None
        if path.endswith(MODULE_FILES):
            return self.by_name(path) or FileVerdict(shown_path(path), "unused", "production doesn't use this module")
        if purpose_of(self._revision.from_root(path)) or not _may_hold_values(self._revision.from_root(path)):
            return None
        reason = "no known release or module uses these values"
        option = "--var-file" if path.endswith((*VARIABLE_FILES, ".json")) else "--values"
        unread = FileVerdict(
            shown_path(path), "not-judged", reason, f"pass it with `{option}` in a separate run, or {_ROLE_ADVICE}"
        )
        return self.by_name(path) or unread

    def by_name(self, path: str) -> FileVerdict | None:
        """Return "unused" or "other-environment" if `roles` or the file's path shows that; else None."""
        relative_path = self._revision.from_root(path)
        role = self.configured_role(path)
        if role == "deploys":
            return None
        if purpose := role or purpose_of(relative_path):
            is_unused = purpose in ("unused", "generated", "vendored")
            return FileVerdict(
                shown_path(path), "unused" if is_unused else "other-environment", f"it is classified as {purpose}"
            )
        label = read_path(relative_path).label
        if label is None or not self._is_other_environment(label, relative_path):
            return None
        return FileVerdict(shown_path(path), "other-environment", f"it is for {label.name}")

    def _is_other_environment(self, label: EnvironmentLabel, relative_path: str) -> bool:
        """Return whether the environment that a path names, such as `staging`, is one that this run need not check."""
        if label.name in self._head.environments:
            return False
        is_known = label.name in self._head.other_environments
        if label.kind == PRODUCTION and self._head.is_production:
            # An additional production environment must be checked too, unless the user has chosen which one counts.
            return is_known and self._is_chosen_by_user
        if is_known:
            return True
        return label.is_usual and (label.is_certain or _name_ends_with_word(relative_path, label.name))

    def configured_role(self, path: str) -> str | None:
        """Return the role of the last pattern in `roles` that matches the file, or None."""
        for configured in reversed(self._roles):
            ancestors = with_folders(path)
            if any(configured.rules.verdict(ancestor, is_folder=ancestor != path) for ancestor in ancestors):
                return configured.role
        return None

    def is_searched(self, path: str) -> bool:
        """Return whether the path is in a folder that either snapshot has searched."""
        return not {*self._base.searched, *self._head.searched}.isdisjoint(with_folders(path))


def holds_secrets(path: str) -> bool:
    """Return whether the file's name shows that it holds secrets."""
    return not word_set("file of secrets").isdisjoint(words_of(os.path.basename(path)))


def _may_hold_values(path: str) -> bool:
    """Return whether the path looks like a file of Helm values, Terraform variables or template parameters."""
    words = words_of(path)
    if path.endswith(VARIABLE_FILES):
        return word_set("variable file without values").isdisjoint(words)
    label = read_path(path).label
    has_environment = label is not None and label.is_certain
    if path.endswith(VALUES_FILES):
        return has_environment or "values" in words
    return has_environment and path.endswith(".json") and any(word.startswith("param") for word in words)


def _name_ends_with_word(path: str, word: str) -> bool:
    """Return whether the word is the last before the extension.

    `dev` is the last word of `main.dev.bicepparam`, but not of `dev-portal.bicep`.
    """
    return words_of(os.path.splitext(path)[0])[-1:] == (word,)


def with_folders(path: str) -> list[str]:
    """Return the path, followed by each folder above it."""
    return [path, *map(str, Path(path).parents)]
