"""Names the changed files that only a guess keeps out of production, if they show signs of production."""

from __future__ import annotations

import json
import os
from typing import TYPE_CHECKING

from archlint.engine.findings.results import FileVerdict
from archlint.engine.gate.diff.lines import ChangedFile
from archlint.engine.gate.file_coverage.exclude_advice import roles_advice
from archlint.engine.gate.file_coverage.unread_files import is_of_production, settings_in
from archlint.files.discovery import shown_path
from archlint.files.shell import shell_words
from archlint.importers.selection.productions import is_stage
from archlint.importers.selection.rules import GUESSES, UNCALLED_MODULE
from archlint.importers.selection.signs import sign_of_production
from archlint.knowledge.words import word_set

if TYPE_CHECKING:
    from archlint.engine.request import Request
    from archlint.files.inventory import Contents, Entry
    from archlint.files.revision import Revision


def verdict_on_guess(
    path: str, entry: Entry, inventory: Contents, revision: Revision, request: Request
) -> FileVerdict | None:
    """Return "not checked" if a changed file that `entry` skips may be production after all; else None."""
    if not inventory.is_production or not is_of_production(path, revision, request):
        return None
    is_named_stage = is_stage(entry.environment) or entry.environment in word_set("whole name of a stage")
    if is_named_stage:  # a name such as `staging` leaves no doubt
        return None
    if entry.environment and inventory.is_chosen:  # the user has selected another environment
        return None
    name = revision.from_root(path)
    file = ChangedFile(path, revision)
    if settings_in(file.base, name) == settings_in(file.head, name):
        return None
    for lines in (file.head, file.base):  # the change may remove the only sign
        if sign := sign_of_production(name, "\n".join(lines), is_reusable=entry.rule == UNCALLED_MODULE):
            guess = entry.reason or f"it seems to be for '{entry.environment}'"
            reason = f"it was skipped because {guess}, but {sign}"
            return FileVerdict(shown_path(path), "not-judged", reason, _advice(entry, inventory, request))
    return None


def _advice(entry: Entry, inventory: Contents, request: Request) -> str:
    to_read = _how_to_read(entry, inventory, request)
    to_skip = roles_advice([os.path.realpath(entry.path)], entry.role, request)
    return f"if it is production, {to_read}. Otherwise, {to_skip}. The configuration applies once it is merged"


def _how_to_read(entry: Entry, inventory: Contents, request: Request) -> str:
    """Return a step that gets the entry checked, and keeps everything that is read today."""
    skipped_as = GUESSES[entry.rule]
    if skipped_as == "environment" and inventory.environments:
        names = dict.fromkeys((*inventory.environments, *inventory.other_productions, entry.environment))
        return f"set `env = {json.dumps(list(names))}` in the configuration"
    if skipped_as in ("environment", "copy"):
        return f"check it separately with `--from auto {shell_words(entry.path)}`"
    current_projects: list[Entry] = []
    if skipped_as == "project":
        # A configured Compose project would replace the inferred ones, so list those too.
        current_projects = [other for other in inventory.of("deploys") if other.form == entry.form]
    return roles_advice([os.path.realpath(part.path) for part in (*current_projects, entry)], "deploys", request)
