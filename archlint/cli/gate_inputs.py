"""Chooses what `archlint gate` compares: the manifests, and the deployment files that these don't read or leave out."""

from __future__ import annotations

import os
from collections.abc import Sequence
from functools import cache, partial

from archlint.cli.sources import objective_for, with_environment, with_sources
from archlint.common.notes import SETUP, Note
from archlint.common.records import replace
from archlint.files.discovery import STANDARD_INPUT, Source, shown_path
from archlint.files.paths import relative_path
lazy from archlint.common.phrases import first_few, listed_names
lazy from archlint.engine.findings.scope import includes_folder
lazy from archlint.engine.request import Imports, Request
lazy from archlint.engine.teams.paths import exclusions, other_paths
lazy from archlint.engine.teams.reading import own_manifests
lazy from archlint.files.base_manifests import read_base_manifests
lazy from archlint.files.input_split import folder_of, split_inputs
lazy from archlint.files.live_manifests import is_live
lazy from archlint.gate.inputs.goals import goals_of
lazy from archlint.knowledge.languages import is_source_code

_FILES_NAMED = 3


def with_gate_inputs(request: Request, source: str | None, further: tuple[str, ...], objective: str) -> Request:
    """Return the request for all that the gate can read in its paths. `objective` is the default SLO."""
    if source is not None:
        return _noting_other_folders(_with_files(request, source, further, objective))
    if STANDARD_INPUT in request.paths:
        return _only_manifests(replace(request, default_slo=objective), further)
    return _noting_other_folders(_all_inputs(request, further, objective))


def _all_inputs(request: Request, further: tuple[str, ...], objective: str) -> Request:
    of_manifests = replace(request, default_slo=objective)
    base = _base_manifests(request, in_run=False)
    in_run = base if request.workspace else _base_manifests(request, in_run=True)
    if not in_run and (above := _manifests_above(request.places, base)):
        in_run = above
        of_manifests = replace(of_manifests, paths=(*request.places, *(manifest.name for manifest in above)))
    without_copies, head = own_manifests(replace(of_manifests, allow_empty=True))
    assert request.revision is not None
    split = split_inputs(_folders(request), base, in_run, head).with_moves(request.revision)
    of_files = replace(request, split=split, exclude=without_copies.exclude)
    if split.folders and not split.has_manifests:
        return _without_manifests(of_files, further, objective)
    of_manifests = replace(of_manifests, first_manifests=_first_manifests(in_run, head))
    if not split.folders or not request.revision.commit:  # nothing is new in a first commit
        return _only_manifests(of_manifests, further)
    if any(map(is_live, head)):
        of_manifests = with_environment(of_manifests)
    beside = partial(_beside_manifests, of_files, further, objective, base, head)
    allow_empty = request.allow_empty or not head  # the change may delete the last manifest
    return replace(of_manifests, allow_empty=allow_empty, split=split, deployment_files=cache(beside))


def _only_manifests(request: Request, further: tuple[str, ...]) -> Request:
    """Return the request. Raises UsageError for an option that only applies to deployment files on their own."""
    return with_sources(request, None, further, objective_for(None, None))


def _first_manifests(base: Sequence[Source], head: Sequence[Source]) -> tuple[str, ...]:
    """Return the manifests that the change adds, or none if it also removes one, because that may be a rename."""
    old = {source.name for source in base}
    new = {source.name for source in head}
    return tuple(sorted(new - old)) if old <= new else ()


def _folders(request: Request) -> list[str]:
    """Return the folders to search for deployment files. A path to a file only names a manifest."""
    assert request.revision is not None
    if request.workspace:
        return [str(request.revision.repository.root)]
    return [place for place in request.places if os.path.isdir(place)]


def _base_manifests(request: Request, *, in_run: bool) -> Sequence[Source]:
    """Return the team's manifests in the base commit: all, or with `in_run` those in the run's paths."""
    assert request.revision is not None
    # The copies of other teams' manifests don't count. Which those are, the change must not decide.
    copies = exclusions(other_paths(replace(request, may_choose_inputs=False), ()), request)
    return read_base_manifests(request.revision, request.places, (*copies, *request.exclude), (), in_run)


def _manifests_above(places: Sequence[str], manifests: Sequence[Source]) -> list[Source]:
    """Return those of the manifests that are in the nearest folder which contains all the places."""
    folders = map(folder_of, manifests)
    above = [folder for folder in folders if all(includes_folder([folder], place) for place in places)]
    nearest = max(above, key=len, default=None)
    return [manifest for manifest in manifests if folder_of(manifest) == nearest]


def _of_files(request: Request, further: tuple[str, ...], objective: str) -> Request:
    assert request.split is not None
    folders = tuple(dict.fromkeys(map(relative_path, request.split.folders)))
    request = replace(request, paths=folders, workspace=False, other_paths=(), imports=Imports())
    return _with_files(request, "auto", further, objective)


def _with_files(request: Request, source: str, further: tuple[str, ...], objective: str) -> Request:
    """Return the request for deployment files. A subfolder's `env` and `roles` aren't meant for the repository."""
    assert request.revision is not None
    root = str(request.revision.repository.root)
    is_repository = request.paths == (relative_path(root),)
    return with_sources(request, source, further, objective, configured_in=root if is_repository else None)


def _without_manifests(request: Request, further: tuple[str, ...], objective: str) -> Request:
    """Return the request for the deployment files and the code. It is an error if there is neither."""
    revision = request.revision
    assert revision is not None
    assert request.split is not None
    has_code = any(map(is_source_code, (*revision.paths, *revision.changed)))
    note = Note(f"{revision.revision} has no manifest here, so the gate assumes an SLO of {objective}", kind=SETUP)
    request = replace(
        request,
        split=replace(request.split, has_code=has_code),
        allow_empty=request.allow_empty or has_code,
        setup_notes=(note, *request.setup_notes),
    )
    return _of_files(request, further, objective)


def _beside_manifests(
    request: Request, further: tuple[str, ...], objective: str, base: Sequence[Source], head: Sequence[Source]
) -> Request:
    """Return the request for the deployment files, with the SLOs and tiers of the manifests above them."""
    # `--set` and `--scale-load` name the manifests' values.
    request = _of_files(replace(request, allow_empty=True, overrides=(), scale_load=None), further, objective)
    assert request.from_files is not None
    choice = replace(request.from_files.choice, goals=goals_of(base, head if request.allow_new_ignores else ()))
    return replace(request, from_files=replace(request.from_files, choice=choice))


def _noting_other_folders(request: Request) -> Request:
    """Return the request with a note on the changed files that its paths leave out."""
    assert request.revision is not None
    changed = request.revision.changed if request.paths and not request.workspace else ()
    outside = [shown_path(path) for path in changed if not includes_folder(request.folders, path)]
    if not outside:
        return request
    text = f"the verdict is only about {listed_names(request.paths)}, not {first_few(outside, _FILES_NAMED)}"
    return replace(request, setup_notes=(*request.setup_notes, Note(text, kind=SETUP)))
