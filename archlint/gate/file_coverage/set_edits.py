"""Finds the edited `--set` options of a pipeline or script that may be for production, but reached no release."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import zip_longest

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.inventory import is_excluded_part, part_id
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.file_coverage.evaluated_inputs import EvaluatedInputs
from archlint.gate.file_coverage.harmless_edits import HarmlessEdits
from archlint.importers.reading.files import ParsedFile
from archlint.importers.selection.environments import WantedEnvironment
from archlint.importers.selection.given_values import is_secret_or_release
from archlint.importers.selection.pipelines import is_script_name
from archlint.importers.selection.scripts import DRY_RUN, command_lines
from archlint.importers.selection.set_options import SetOptions, keys_set_by
from archlint.knowledge.words import word_list
from archlint.production.parts import Part
from archlint.production.value_edits import ValueEdit

_REASON = "archlint can't tell whether an edited `--set` reaches production, or with which value"
_ADVICE = "to get the value checked, move it to a values file"
_VALUE_IN_NEXT_ITEM = re.compile(r"""(--set[\w-]{0,10}["']?,?)\n[ \t]*+(?:- )?""")
_SEPARATOR = re.compile(r"(?:&&|\|\||;)(?![^{}]{0,200}\}\})")
_OTHER_PROGRAM = re.compile(rf"(?<![\w.=-])(?:{'|'.join(word_list('program with its own set option'))})\s")
_VARIABLE = re.compile(r"\$(?:\{\{ *[\w.]{1,100}\.|[{(])?(\w+)")
_VERSION = re.compile(r"(?i)(?:version|revision|commit|(?<![a-z])sha|tag)$")


def unapplied_options(
    path: str, context: GateContext[Revision], inputs: EvaluatedInputs, harmless: HarmlessEdits
) -> FileVerdict | None:
    """Return "not checked" if a script has an edited option that is neither compared nor harmless; else None."""
    revision = context.revision
    script = revision.from_root(path)
    names = filter(is_script_name, {*revision.paths, *map(revision.from_root, revision.changed)})
    files = {name: context.file(os.path.join(revision.repository.root, name)) for name in names}
    base = _texts_by_key(script, {name: _commands(file.base) for name, file in files.items()})
    head = _texts_by_key(script, {name: _commands(file.head) for name, file in files.items()})
    edits = []
    parts = []
    for key in base | head:
        part = part_id(path, "unread lines", key)
        if is_secret_or_release(key) or _VERSION.search(key) or is_excluded_part(part, context.request.exclude):
            continue
        before, after = inputs.set_by(path, key)
        for old, new in zip_longest(base.get(key, ()), head.get(key, ())):
            is_old_applied = old is None or old.lower() in before - after
            is_new_applied = new is None or new.lower() in after - before
            if old != new and not (is_old_applied and is_new_applied):
                edits.append(_edit(path, key, old, new))
                parts.append(part)
    classified = harmless.classify(edits)
    if classified.are_harmless:
        return None
    unchecked = FileVerdict(shown_path(path), "not-judged", _REASON, _ADVICE, parts=tuple(dict.fromkeys(parts)))
    return classified.applied_to(unchecked)


def _commands(lines: Sequence[str]) -> list[str]:
    return _VALUE_IN_NEXT_ITEM.sub(r"\1 ", "\n".join(command_lines(lines))).splitlines()


def _texts_by_key(script: str, scripts: Mapping[str, Sequence[str]]) -> dict[str, list[str]]:
    """Return what a script may set in production. The values that it gives to an option's variables count too."""
    options = SetOptions(scripts, WantedEnvironment())
    lines = scripts[script]
    texts: dict[str, list[str]] = {}
    for index, line in enumerate(lines):
        if "--set" not in line or options.is_for_others(script, index):
            continue
        for command in filter(_may_deploy, _SEPARATOR.split(line)):
            for key, text in keys_set_by(command):
                assigned = _assignments(lines, key + text)
                values = [value for at, value in assigned if not options.is_for_others(script, at)]
                texts.setdefault(key, []).extend([text, *values])
    return texts


def _may_deploy(command: str) -> bool:
    before_options = command.partition("--set")[0]
    is_other_program = _OTHER_PROGRAM.search(before_options) and "helm" not in before_options
    return not is_other_program and not DRY_RUN.search(command)


def _assignments(lines: Sequence[str], text: str) -> Iterator[tuple[int, str]]:
    """Yield the index and value of each line that assigns a variable of a text."""
    for name in _VARIABLE.findall(text):
        assignment = re.compile(rf"(?:^[\s-]*|\b(?:export|local|readonly|def) |[;)] +){name} *(?:[:?]?=|: )(.*)")
        for index, line in enumerate(lines):
            if match := assignment.search(line):
                yield index, match[1].strip("\"' ")


def _edit(path: str, key: str, old: str | None, new: str | None) -> ValueEdit:
    before, after = (Part(ParsedFile(path, ""), text, (0, 0), (0, 0)) for text in (old, new))
    steps = tuple(re.sub(r"\[\d+\]", "", step).replace("\\", "") for step in re.split(r"(?<!\\)\.", key))
    return ValueEdit(before, after, steps, steps, is_added=old is None, is_deleted=new is None)
