"""The one rule for guesses about production: a weakening that only a guess excuses makes the verdict "Incomplete".

It runs after all selection rules, on the files that these skipped or read with a doubt.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Iterator, Sequence
from functools import partial

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.engine.exclude_advice import roles_advice
from archlint.engine.findings.needed_ignores import NeededIgnore
from archlint.engine.findings.results import FileVerdict
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.suppression.admission import subject_name
from archlint.files.discovery import shown_path
from archlint.files.inventory import Contents, Entry
from archlint.files.shell import shell_words
from archlint.gate.diff.key_edits import lines_of
from archlint.gate.file_coverage.harmless_edits import HarmlessEdits, UnreadEdits
from archlint.gate.file_coverage.unread_files import is_of_production, settings_in
from archlint.gate.file_coverage.unused_files import UnusedFiles, holds_secrets, with_folders
from archlint.importers.selection.environments import words_of
from archlint.importers.selection.productions import is_stage
from archlint.importers.selection.purposes import may_be_component, purpose_of
from archlint.importers.selection.rules import BY_NAME, COPY_RULES, GUESSES, PROJECT_RULES, UNCALLED_MODULE
from archlint.importers.selection.signs import declared_production, environments_in, sign_of_production
from archlint.knowledge.words import word_list, word_set
from archlint.plugin import WARNING
lazy from archlint.engine.request import Request
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.file_coverage.pipeline_uses import production_pipeline_of
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.production.value_edits import ValueEdit


class SkippedFiles(Struct, frozen=True):
    """Gives verdicts on the changed files that a guess has skipped. `inventory` is that of the default environment."""

    context: GateContext[Revision]
    inventory: Contents
    unused: UnusedFiles
    harmless: HarmlessEdits

    def unchecked(self, path: str, verdict: FileVerdict) -> FileVerdict | None:
        """Return "not checked" if a file may be production after all, and the change may weaken it; else None."""
        entry = self.unused.skipped_entry(path)
        if not self._is_guess(path, entry) or not self._has_new_settings(path):
            return None
        was_read = verdict.status == "compared"
        sign = "it counted as production before this change" if was_read else self._sign(path, entry)
        if sign is None or not (edits := self.harmless.in_file(path)).may_weaken:
            return None
        guess = (entry.reason or _reason_of(entry)) if entry else verdict.reason
        entry = entry or Entry(shown_path(path), "other-environment")
        reason = f"it was skipped because {guess}, but {sign}"
        return edits.applied_to(FileVerdict(shown_path(path), "not-judged", reason, self._advice(entry)))

    def unchecked_part(self, path: str, entries: Iterable[Entry]) -> FileVerdict | None:
        """Return "not checked" if a read file has a weakened resource or object that only its name leaves out."""
        file = self.context.file(path)
        for entry in filter(partial(self._is_guess, path), entries):
            open_edits = self.harmless.in_file(path).open_edits
            own_edits = (edit for edit in open_edits if declared_production(_part_around(edit, entry, file)))
            if (edits := UnreadEdits(open_edits=tuple(own_edits))).may_weaken:
                reason = f"a part was skipped because {_reason_of(entry)}, but it names production as its environment"
                to_read = roles_advice([path], "deploys", self.context.request)
                advice = _either(to_read, "correct the environment that it names")
                return edits.applied_to(FileVerdict(shown_path(path), "not-judged", reason, advice))
        return None

    def _is_guess(self, path: str, entry: Entry | None) -> bool:
        if not self.inventory.is_production or holds_secrets(path):
            return False
        if self.unused.configured_role(path) not in (None, "deploys"):
            return False
        # A user who selects an environment has ruled out the others.
        return entry is None or (entry.rule in GUESSES and not (entry.environment and self.inventory.is_chosen))

    def _has_new_settings(self, path: str) -> bool:
        file = self.context.file(path)
        return settings_in(file.base, path) != settings_in(file.head, path)

    def _sign(self, path: str, entry: Entry | None) -> str | None:
        """Return what suggests that the file is production. Against a clear name, its content must say so in words."""
        name = self.context.revision.from_root(path)
        file = self.context.file(path)
        is_clearly_named = self._is_clearly_named(path, entry)
        if is_clearly_named and not file.base:  # a new example or stage weakens nothing
            return None
        is_reusable = entry is not None and entry.rule == UNCALLED_MODULE
        any_sign_in = partial(sign_of_production, name, is_reusable=is_reusable)
        sign_in = declared_production if is_clearly_named else any_sign_in
        for lines in (file.head, file.base):  # the change may remove the only sign
            text = self._with_rest_of_unit("\n".join(lines), path, entry)
            if sign := sign_in(text):
                return sign
        if purpose_of(name) is None:
            return None
        pipeline = production_pipeline_of(name, self.context)
        return pipeline and f"{pipeline} deploys it to production"

    def _is_clearly_named(self, path: str, entry: Entry | None) -> bool:
        """Return whether a name such as `staging` or `examples` rules the file out. `docs` may name a service."""
        if entry and (is_stage(entry.environment) or entry.environment in word_set("whole name of a stage")):
            return True
        name = self.context.revision.from_root(path)
        if may_be_component(name):
            return any(map(is_stage, name.split("/")))
        return not is_of_production(path, self.context.revision, self.context.request)

    def _with_rest_of_unit(self, text: str, path: str, entry: Entry | None) -> str:
        """Return a file's text. If it names no environment, add that of the files that were skipped with it."""
        revision = self.context.revision
        folder = os.path.realpath(entry.path) if entry else path
        if folder == path:
            folder = os.path.dirname(path)
            is_skipped_with_folder = purpose_of(revision.from_root(folder)) is not None
            if not is_skipped_with_folder:
                return text
        if environments_in(text):
            return text
        prefix = f"{revision.from_root(folder)}/"
        endings = word_list("ending of a deployment file")
        names = (name for name in revision.paths if name.startswith(prefix) and name.endswith(endings))
        paths = (os.path.join(revision.repository.root, name) for name in names)
        return "\n".join((text, *("\n".join(self.context.file(other).base) for other in paths if other != path)))

    def _advice(self, entry: Entry) -> str:
        to_skip = roles_advice([os.path.realpath(entry.path)], entry.role, self.context.request)
        return _either(self._how_to_read(entry), to_skip)

    def _how_to_read(self, entry: Entry) -> str:
        """Return a step that gets the entry checked, and keeps everything that is read today."""
        inventory = self.inventory
        is_environment = bool(entry.environment) and entry.rule not in PROJECT_RULES
        if is_environment and inventory.environments:
            names = dict.fromkeys((*inventory.environments, *inventory.other_productions, entry.environment))
            return f"set `env = {json.dumps(list(names))}` in the configuration"
        if is_environment or entry.rule in COPY_RULES:
            return f"check it separately with `--from auto {shell_words(entry.path)}`"
        parts = [entry]
        if entry.rule in PROJECT_RULES:
            # A configured Compose project would replace the inferred ones, so list those too.
            parts[:0] = (other for other in inventory.of("deploys") if other.form == entry.form)
        return roles_advice([os.path.realpath(part.path) for part in parts], "deploys", self.context.request)


def _part_around(edit: ValueEdit, entry: Entry, file: ChangedFile) -> str:
    """Return the base text of the outermost block around an edit that is named after the entry's environment."""
    blocks = []
    while edit.parent is not None:
        if not set(words_of(entry.environment)).isdisjoint(words_of_name(str(edit.path[-1]))) and edit.before:
            blocks.append(edit.before)
        edit = edit.parent
    return "\n".join(file.base[number - 1] for block in blocks[-1:] for number in lines_of(block))


def _reason_of(entry: Entry) -> str:
    if entry.environment:
        return f"it seems to be for '{entry.environment}'"
    return f"its name suggests the role '{entry.role}'"


def verdicts_on_doubted_findings(comparison: EnvironmentResult) -> Iterator[FileVerdict]:
    """Yield "not checked" for each new risk or weakening that is only info because production may not get it."""
    report = comparison.report
    change_codes = report.codes_visiting(*CHANGE_SUBJECTS)
    entries = (*comparison.head.inventory.entries, *comparison.base.inventory.entries)
    # A finding on the edit stands for the risks on its line, so that one ignore comment confirms the review.
    edited_lines = {(finding.file, finding.place.line) for finding in report.findings if finding.code in change_codes}
    for finding in report.unsuppressed:
        if finding.doubt is None:
            continue
        if finding.code in change_codes:
            ignore = NeededIgnore((finding.selector,), subject=subject_name(finding))
        elif finding.full_severity >= WARNING and (finding.file, finding.place.line) not in edited_lines:
            ignore = NeededIgnore((finding.selector,), finding.file, finding.place.line)
        else:
            continue
        file = finding.edits[0].file if finding.edits else finding.file
        reason = f"{finding.summary}. It may not be production: {finding.doubt.reason}"
        advice = _advice_on_doubt(finding.file, entries, comparison.change.context.request)
        yield FileVerdict(file, "not-judged", reason, advice, ignores=(ignore,), finding=finding.fingerprint)


def _advice_on_doubt(file: str, entries: Sequence[Entry], request: Request) -> str:
    places = with_folders(os.path.realpath(file))
    doubted = (os.path.realpath(entry.path) for entry in entries if entry.rule and BY_NAME[entry.rule].kind == "doubt")
    paths = [path for path in doubted if path in places][:1]
    if not paths:
        return "review the change manually"
    return _either(roles_advice(paths, "deploys", request), roles_advice(paths, "unused", request))


def _either(to_read: str, to_skip: str) -> str:
    return f"if it is production, {to_read}. Otherwise, {to_skip}. The configuration applies once it is merged"
