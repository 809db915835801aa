"""Chooses what `archlint gate` compares: the manifests, and the deployment files that these don't read or leave out."""

from __future__ import annotations

import os
from collections.abc import Sequence
from functools import cache, partial

from msgspec.structs import replace

from archlint.cli.sources import objective_for, with_environment, with_sources
from archlint.common.notes import SETUP, Note
from archlint.files.discovery import STANDARD_INPUT, Source, shown_path
from archlint.files.paths import relative_path
lazy from archlint.common.phrases import first_few, listed_names
lazy from archlint.engine.findings.scope import includes_folder
lazy from archlint.engine.request import Imports
lazy from archlint.engine.teams.paths import exclusions, other_paths
lazy from archlint.engine.teams.reading import own_manifests
lazy from archlint.files.base_manifests import read_base_manifests
lazy from archlint.files.input_split import folder_of, split_inputs
lazy from archlint.files.live_manifests import is_live
lazy from archlint.gate.inputs.goals import goals_of
lazy from archlint.gate.request import GateRequest
lazy from archlint.knowledge.languages import is_source_code

_FILES_NAMED = 3


def with_gate_inputs(gate: GateRequest, source: str | None, further: tuple[str, ...], objective: str) -> GateRequest:
    """Return the request for all that the gate can read in its paths. `objective` is the default SLO."""
    if source is not None:
        return _noting_other_folders(_with_files(gate, source, further, objective))
    if STANDARD_INPUT in gate.head.paths:
        return _only_manifests(gate.with_side(default_slo=objective), further)
    return _noting_other_folders(_all_inputs(gate, further, objective))


def _all_inputs(gate: GateRequest, further: tuple[str, ...], objective: str) -> GateRequest:
    request = gate.head
    of_manifests = gate.with_side(default_slo=objective)
    base = _base_manifests(gate, in_run=False)
    in_run = base if request.workspace else _base_manifests(gate, in_run=True)
    if not in_run and (above := _manifests_above(request.places, base)):
        in_run = above
        of_manifests = of_manifests.with_head(paths=(*request.places, *(manifest.name for manifest in above)))
    without_copies, head = own_manifests(replace(of_manifests.head, allow_empty=True))
    split = split_inputs(_folders(gate), base, in_run, head).with_moves(gate.revision)
    of_files = gate.with_options(split=split).with_head(exclude=without_copies.exclude)
    if split.folders and not split.has_manifests:
        return _without_manifests(of_files, further, objective)
    of_manifests = of_manifests.with_side(first_manifests=_first_manifests(in_run, head))
    if not split.folders or not gate.revision.commit:  # nothing is new in a first commit
        return _only_manifests(of_manifests, further)
    if any(map(is_live, head)):
        of_manifests = replace(of_manifests, head=with_environment(of_manifests.head))
    beside = partial(_beside_manifests, of_files, further, objective, base, head)
    allow_empty = request.allow_empty or not head  # the change may delete the last manifest
    of_manifests = of_manifests.with_head(allow_empty=allow_empty).with_options(split=split)
    return replace(of_manifests, deployment_files=cache(beside))


def _only_manifests(gate: GateRequest, further: tuple[str, ...]) -> GateRequest:
    """Return the request. Raises UsageError for an option that only applies to deployment files on their own."""
    return replace(gate, head=with_sources(gate.head, None, further, objective_for(None, None)))


def _first_manifests(base: Sequence[Source], head: Sequence[Source]) -> tuple[str, ...]:
    """Return the manifests that the change adds, or none if it also removes one, because that may be a rename."""
    old = {source.name for source in base}
    new = {source.name for source in head}
    return tuple(sorted(new - old)) if old <= new else ()


def _folders(gate: GateRequest) -> list[str]:
    """Return the folders to search for deployment files. A path to a file only names a manifest."""
    if gate.head.workspace:
        return [str(gate.revision.repository.root)]
    return [place for place in gate.head.places if os.path.isdir(place)]


def _base_manifests(gate: GateRequest, *, in_run: bool) -> Sequence[Source]:
    """Return the team's manifests in the base commit: all, or with `in_run` those in the run's paths."""
    request = gate.head
    # The copies of other teams' manifests don't count. Which those are, the change must not decide.
    copies = exclusions(other_paths(request.with_side(may_choose_inputs=False), ()), request)
    return read_base_manifests(gate.revision, request.places, (*copies, *request.exclude), (), in_run)


def _manifests_above(places: Sequence[str], manifests: Sequence[Source]) -> list[Source]:
    """Return those of the manifests that are in the nearest folder which contains all the places."""
    folders = map(folder_of, manifests)
    above = [folder for folder in folders if all(includes_folder([folder], place) for place in places)]
    nearest = max(above, key=len, default=None)
    return [manifest for manifest in manifests if folder_of(manifest) == nearest]


def _of_files(gate: GateRequest, further: tuple[str, ...], objective: str) -> GateRequest:
    assert gate.options.split is not None
    folders = tuple(dict.fromkeys(map(relative_path, gate.options.split.folders)))
    gate = gate.with_head(paths=folders, workspace=False, other_paths=(), imports=Imports())
    return _with_files(gate, "auto", further, objective)


def _with_files(gate: GateRequest, source: str, further: tuple[str, ...], objective: str) -> GateRequest:
    """Return the request for deployment files. A subfolder's `env` and `roles` aren't meant for the repository."""
    root = str(gate.revision.repository.root)
    is_repository = gate.head.paths == (relative_path(root),)
    head = with_sources(gate.head, source, further, objective, configured_in=root if is_repository else None)
    return replace(gate, head=head)


def _without_manifests(gate: GateRequest, further: tuple[str, ...], objective: str) -> GateRequest:
    """Return the request for the deployment files and the code. It is an error if there is neither."""
    revision = gate.revision
    assert gate.options.split is not None
    has_code = any(map(is_source_code, (*revision.paths, *revision.changed)))
    gate = gate.with_options(split=replace(gate.options.split, has_code=has_code))
    gate = gate.with_head(allow_empty=gate.head.allow_empty or has_code)
    note = Note(f"{revision.revision} has no manifest here, so the gate assumes an SLO of {objective}", kind=SETUP)
    return _of_files(replace(gate, notes=(note, *gate.notes)), further, objective)


def _beside_manifests(
    gate: GateRequest, further: tuple[str, ...], objective: str, base: Sequence[Source], head: Sequence[Source]
) -> GateRequest:
    """Return the request for the deployment files, with the SLOs and tiers of the manifests above them."""
    # `--set` and `--scale-load` name the manifests' values.
    gate = _of_files(gate.with_head(allow_empty=True, overrides=(), scale_load=None), further, objective)
    files = gate.head.from_files
    assert files is not None
    choice = replace(files.choice, goals=goals_of(base, head if gate.options.allow_new_ignores else ()))
    return gate.with_head(from_files=replace(files, choice=choice))


def _noting_other_folders(gate: GateRequest) -> GateRequest:
    """Return the request with a note on the changed files that its paths leave out."""
    request = gate.head
    changed = gate.revision.changed if request.paths and not request.workspace else ()
    outside = [shown_path(path) for path in changed if not includes_folder(request.folders, path)]
    if not outside:
        return gate
    text = f"the verdict is only about {listed_names(request.paths)}, not {first_few(outside, _FILES_NAMED)}"
    return gate.with_notes([Note(text, kind=SETUP)])
