"""Decides what a file with a custom name is, such as `training.tfvars` next to `dev.tfvars` and `prod.tfvars`."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from archlint.engine.findings.results import FileVerdict
from archlint.engine.gate.context import GateContext
from archlint.engine.gate.diff.key_edits import leaves_in
from archlint.engine.gate.diff.leaves import Keys
from archlint.engine.gate.file_coverage.unread_files import settings_in
from archlint.files.discovery import shown_path
from archlint.files.revision import Revision
from archlint.importers.selection.environments import PRODUCTION, is_place, is_shared, is_standby, kind_of, words_of
from archlint.importers.selection.productions import is_stage
from archlint.importers.selection.signs import environments_in
from archlint.knowledge.words import word_set
from archlint.records import NamedTuple

_Values = dict[Keys, object]
_ADVICE = "if production uses it, check it in a separate run. Otherwise, list it under `roles` in the configuration"


class _Siblings(NamedTuple):
    """The files whose paths have a usual environment where one path has `name`."""

    name: str
    productions: list[str]
    stages: list[str]


def verdict_among_siblings(path: str, verdict: FileVerdict, context: GateContext[Revision]) -> FileVerdict:
    """Return the verdict on a file that production doesn't read, corrected by the files of its neighbours.

    A name alone doesn't tell a stage from a customer's production, so an unknown one is judged by the file's values.
    """
    siblings = _siblings_of(path, context.revision)
    if siblings is None:
        return verdict
    file = context.file(path)
    # The base version decides, or weakening a production would make it look like a stage.
    lines = file.base or file.head
    values = _values_in(path, lines)
    productions = [_values_in(other, context.file(other).base) for other in siblings.productions]
    stages = [_values_in(other, context.file(other).base) for other in siblings.stages]
    words = words_of(siblings.name)
    environments = environments_in("\n".join(file.base)) | environments_in("\n".join(file.head))
    may_be_production = is_standby(words) or all(map(is_place, words)) or PRODUCTION in environments
    has_their_keys = any(values.keys() & other.keys() for other in (*productions, *stages))
    is_named_stage = siblings.name in word_set("whole name of a stage") or is_stage(siblings.name)
    has_stage_values = has_their_keys and (bool(environments) or _is_like_stage(values, productions, stages))
    note = f"it seems to be for '{siblings.name}', which isn't a production environment"
    other_environment = FileVerdict(shown_path(path), "other-environment", f"it is for {siblings.name}", note=note)

    if not may_be_production and not is_shared(siblings.name) and (is_named_stage or has_stage_values):
        return other_environment
    if verdict.status == "not-judged" or settings_in(file.base, path) == settings_in(file.head, path):
        return verdict
    if is_shared(siblings.name) or (values and not has_their_keys):
        reason = "several environments may share it"
    elif any(_shared_settings(values, production) for production in productions):
        reason = f"it has settings of production, so '{siblings.name}' may be a production environment too"
    else:
        return other_environment
    return FileVerdict(shown_path(path), "not-judged", reason, _ADVICE)


def _siblings_of(path: str, revision: Revision) -> _Siblings | None:
    """Return the siblings of a file that names no usual environment, or None if none of them is for production."""
    steps = revision.from_root(path).split("/")
    if any(kind_of(word) for step in steps for word in words_of(step)):
        return None
    by_name: dict[str, _Siblings] = {}
    for other in revision.paths:
        for name, kind in _differing_names(steps, other.split("/")):
            siblings = by_name.setdefault(name, _Siblings(name, [], []))
            paths = siblings.productions if kind == PRODUCTION else siblings.stages
            paths.append(os.path.join(revision.repository.root, other))
    return next((siblings for siblings in by_name.values() if siblings.productions), None)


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
    return {leaf.keys: leaf.value for leaf in leaves_in(path, lines) or ()}


def _shared_settings(values: _Values, other: _Values) -> set[Keys]:
    """Return the keys that have the same number or switch in both files. Names differ in any two environments."""
    same = (keys for keys, value in values.items() if keys in other and other[keys] == value)
    return {keys for keys in same if str(values[keys]).isdigit() or str(values[keys]).lower() in ("true", "false")}


def _is_like_stage(values: _Values, productions: Sequence[_Values], stages: Sequence[_Values]) -> bool:
    """Return whether a file agrees with a stage where that differs from production, and never the reverse."""
    like_production = {keys for production in productions for keys in _shared_settings(values, production)}
    like_stages = (_shared_settings(values, stage) for stage in stages)
    return any(like_stage > like_production for like_stage in like_stages)
