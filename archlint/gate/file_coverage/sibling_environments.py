"""Decides what a file with a custom name is, such as `training.tfvars` next to `dev.tfvars` and `prod.tfvars`."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from archlint.engine.exclude_advice import roles_advice
from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import shown_path
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.diff.key_edits import steps_of, values_in
from archlint.gate.diff.lines import ChangedFile
from archlint.gate.file_coverage.unread_files import settings_in
from archlint.importers.selection.environments import PRODUCTION, is_place, is_shared, is_standby, kind_of, words_of
from archlint.importers.selection.productions import is_stage
from archlint.importers.selection.signs import environments_in, sign_of_production
from archlint.knowledge.words import word_set

_Values = dict[tuple[str, ...], object]


class _Siblings(NamedTuple):
    """The files whose paths have a usual environment where one path has `name`."""

    name: str
    production_files: list[str]
    stage_files: list[str]


def verdict_among_siblings(path: str, verdict: FileVerdict, context: GateContext[Revision]) -> FileVerdict:
    """Return the verdict on a file that production doesn't read, corrected by the files of its neighbours.

    A name alone doesn't tell a stage from a customer's production, so the file's values decide for an unknown one.
    """
    siblings = _siblings_of(path, context.revision)
    if siblings is None:
        return verdict
    name = siblings.name
    file = context.file(path)
    # The base version decides, or weakening a production would make it look like a stage.
    lines = file.base or file.head
    values = _values_in(path, lines)
    production_values = [_values_in(other, context.file(other).base) for other in siblings.production_files]
    stage_values = [_values_in(other, context.file(other).base) for other in siblings.stage_files]

    if is_shared(name) or _has_other_keys(values, (*production_values, *stage_values)):
        doubt = "several environments may share it"
    elif _may_be_production(name, file):
        doubt = f"'{name}' may be a production environment"
    elif _is_stage_name(name) or _shows_stage("\n".join(lines), values, production_values, stage_values):
        return _verdict_on_stage(path, name)
    elif any(_shared_settings(values, production) for production in production_values):
        doubt = f"it has the same settings as production, so '{name}' may be a production environment too"
    else:
        return verdict if verdict.status == "not-judged" else _verdict_on_stage(path, name)

    if verdict.status == "not-judged" or settings_in(file.base, path) == settings_in(file.head, path):
        return verdict
    to_skip = roles_advice([path], "other-environment", context.request)
    advice = f"review the change manually. If no production environment uses the file, {to_skip}"
    return FileVerdict(shown_path(path), "not-judged", doubt, advice)


def _verdict_on_stage(path: str, name: str) -> FileVerdict:
    note = f"skipped because '{name}' doesn't seem to be a production environment"
    return FileVerdict(shown_path(path), "other-environment", f"it is for {name}", note=note)


def _is_stage_name(name: str) -> bool:
    return name in word_set("whole name of a stage") or is_stage(name)


def _may_be_production(name: str, file: ChangedFile) -> bool:
    """Return whether the name is that of a standby or a region, or the file names production as its environment."""
    words = words_of(name)
    names_production = any(PRODUCTION in environments_in("\n".join(lines)) for lines in (file.base, file.head))
    return names_production or is_standby(words) or all(map(is_place, words))


def _has_other_keys(values: _Values, siblings: Iterable[_Values]) -> bool:
    """Return whether a file sets values, but none that a sibling sets. The keys above them may have other names."""
    own_keys = {keys[-1:] for keys in values}
    return bool(own_keys) and own_keys.isdisjoint(keys[-1:] for sibling in siblings for keys in sibling)


def _siblings_of(path: str, revision: Revision) -> _Siblings | None:
    """Return the siblings of a file that names no usual environment, or None if none of them is for production."""
    steps = revision.from_root(path).split("/")
    if any(kind_of(word) for step in steps for word in words_of(step)):
        return None
    by_name: dict[str, _Siblings] = {}
    for other in revision.paths:
        for name, kind in _differing_names(steps, other.split("/")):
            siblings = by_name.setdefault(name, _Siblings(name, [], []))
            paths = siblings.production_files if kind == PRODUCTION else siblings.stage_files
            paths.append(os.path.join(revision.repository.root, other))
    return next((siblings for siblings in by_name.values() if siblings.production_files), None)


def _differing_names(steps: Sequence[str], other_steps: Sequence[str]) -> Iterator[tuple[str, str]]:
    """Yield the name that a path has in place of another path's environment, and the kind of that environment."""
    if len(steps) != len(other_steps) or os.path.splitext(steps[-1])[1] != os.path.splitext(other_steps[-1])[1]:
        return
    names = set()
    for step, other_step in zip(steps, other_steps, strict=True):
        if step == other_step:
            continue
        words = words_of(step)
        other_words = words_of(other_step)
        own = [word for word in words if word not in other_words]
        others = [word for word in other_words if word not in words and not is_place(word)]
        kind = kind_of(others[0]) if len(others) == 1 else None
        if not own or kind is None or ".auto." in step:
            return
        names.add(("-".join(own), kind))
    # The name may occur twice, as in `training/training.tfvars`.
    if len(names) == 1:
        yield from names


def _values_in(path: str, lines: Sequence[str]) -> _Values:
    return {tuple(steps_of(edit)): edit.after.value for edit in values_in(path, lines) or ()}


def _shared_settings(values: _Values, other: _Values) -> set[tuple[str, ...]]:
    """Return the keys that have the same number or switch in both files. Names differ in any two environments."""
    same = (keys for keys, value in values.items() if keys in other and other[keys] == value)
    return {keys for keys in same if str(values[keys]).isdigit() or str(values[keys]).lower() in ("true", "false")}


def _shows_stage(
    text: str, values: _Values, production_values: Sequence[_Values], stage_values: Sequence[_Values]
) -> bool:
    """Return whether a file names a stage, or sides with one, and never with production, where the two differ."""
    if sign_of_production("", text):
        return False
    like_production = {keys for production in production_values for keys in _shared_settings(values, production)}
    return bool(environments_in(text)) or any(
        _shared_settings(values, stage) > like_production for stage in stage_values
    )
