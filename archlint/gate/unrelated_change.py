"""Passes a change that touches nothing which the gate reads, such as a README, without running a check.

Both revisions would be checked with the same input, so no finding can be new, and only a manifest error could fail the
run. Each doubt leads to a full run.
"""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from archlint.engine.configuration.file import NAMES, PYPROJECT
from archlint.engine.findings.results import Report, Since, Summary
from archlint.engine.registry.plugins import find_entry_points
from archlint.engine.registry.selection import ALL, CORE
from archlint.engine.request import Request, settings_finder
from archlint.engine.teams.paths import other_paths
from archlint.files.base_manifests import read_base_manifests
from archlint.files.discovery import Source, is_manifest, is_properties_file
from archlint.files.live_manifests import is_live
from archlint.files.log import debug
from archlint.gate.changed_code import changes_code
from archlint.gate.file_coverage.unread_files import unread_files
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read
from archlint.version import BUILT_IN
lazy from archlint.engine.configuration.search import Configuration
lazy from archlint.engine.configuration.settings import verify
lazy from archlint.engine.registration import load_registry
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.texts import validate_extension_blocks
lazy from archlint.files.revision import Revision
lazy from archlint.gate.request import GateRequest
lazy from archlint.manifest.loading import load
lazy from archlint.system.workspace import link

_READ_IN_ANY_FOLDER = (*NAMES, PYPROJECT, ".gitignore", ".gitattributes", ".gitmodules")


def report_of_unrelated_change(gate: GateRequest) -> Report | None:
    """Return a passing report if the change touches no input of the run, else None.

    The report has no base findings and no counts, so it is only for output that shows neither.
    """
    request = gate.head
    revision = gate.revision
    if not _is_plain_run(request) or not _is_plain_change(revision):
        return None
    if gate.touches_deployment_files:
        return None
    places = request.places
    if not all(map(revision.holds, places)):
        return None  # git ignores a path, so it has no base version
    own_manifests = read_base_manifests(revision, places, request.exclude, (), below_places=True)
    manifests = read_base_manifests(revision, places, request.exclude, ())
    # A live manifest may read any file, as one that a deployment mounts. Only its cached draft knows which.
    if not own_manifests or any(is_live(manifest) or _has_ended_waiver(manifest, request) for manifest in manifests):
        return None
    configurations = _configurations(request, revision, own_manifests)
    other_teams_files = [other.path for other in other_paths(request, [manifest.name for manifest in own_manifests])]
    input_files = [*(manifest.name for manifest in manifests), *_files_of_settings(request, configurations)]
    all_inputs_are_in_base = all(map(revision.is_file, input_files))
    if not all_inputs_are_in_base or _changes_any(revision, [*input_files, *other_teams_files], request.technologies):
        return None
    if any(unread_files(revision, own_manifests, request, gate.options.split)):
        return None
    if not _settings_load(request, revision, configurations):
        return None
    # A full run skips broken manifests, unless it has no other. The smallest is the quickest to validate.
    by_size = sorted(own_manifests, key=lambda manifest: len(manifest.content))
    has_valid_manifest = any(_is_valid(manifest, request, revision) for manifest in by_size)
    if not has_valid_manifest or changes_code(revision, own_manifests, request):
        return None
    debug("no changed file is an input of this run, so no check runs")
    return Report((), (), Summary(), request.today, since=Since(revision.revision, has_same_systems=True))


def _is_plain_run(request: Request) -> bool:
    """Return whether the run checks the manifests of the repository as they are written."""
    return not request.is_what_if and request.stdin is None and request.stand_in is None and request.environment is None


def _is_plain_change(revision: Revision) -> bool:
    """Return whether git shows the whole change, and it touches no symlink, manifest or file of settings."""
    if not revision.commit or not revision.changed:
        return False
    if revision.moved_submodules or revision.not_fetched:
        return False
    names = map(os.path.basename, revision.changed)
    if any(is_manifest(name) or is_properties_file(name) or name in _READ_IN_ANY_FOLDER for name in names):
        return False
    return not any(tree.is_link(path) for path in revision.changed for tree in (revision.tree, revision.now))


def _has_ended_waiver(manifest: Source, request: Request) -> bool:
    if "waivers" not in decode(manifest.content)[0]:
        return False
    waivers = (read(manifest.content, manifest.name).data or {}).get("waivers")
    if not isinstance(waivers, list):
        return False
    ends = (str(waiver["until"]) for waiver in waivers if isinstance(waiver, dict) and "until" in waiver)
    return any(end < request.today.isoformat() for end in ends)


def _is_valid(manifest: Source, request: Request, revision: Revision) -> bool:
    """Return whether a manifest has no errors of its own: in its syntax, schema, references or `x-` blocks."""
    files = [load(manifest.content, manifest.name)]
    if files[0].document.extensions:
        files, _ = validate_extension_blocks(files, _registry(request, revision))
    workspace = link(files)
    return bool(workspace.systems) and not files[0].problems and not workspace.problems[manifest.name]


def _configurations(request: Request, revision: Revision, manifests: Sequence[Source]) -> list[Configuration]:
    """Return today's configurations of the run and of its manifests, each once. The first is that of the run."""
    if request.configurations is None:
        return []
    today = request.configurations.at(revision.head.with_untracked)
    configurations = (today.of_run(), *(today.of_manifest(manifest.name) for manifest in manifests))
    return list({id(configuration): configuration for configuration in configurations}.values())


def _files_of_settings(request: Request, configurations: Iterable[Configuration]) -> Iterator[str]:
    """Yield the configurations, rules, prices, technologies and the baseline of the run."""
    yield from (file.path for configuration in configurations for file in configuration.files)
    yield from request.rules
    yield from map(str, request.prices)
    yield from (str(file) for folder in request.technologies for file in folder.glob("*.y*ml"))
    if request.baseline is not None:
        yield request.baseline


def _changes_any(revision: Revision, files: Iterable[str], folders: Iterable[Path]) -> bool:
    """Return whether the change has one of the files, or a file of one of the folders."""
    real_files = {revision.now.real(file) for file in files}
    real_folders = {revision.now.real(str(folder)) for folder in folders}
    return any(path in real_files or os.path.dirname(path) in real_folders for path in revision.changed)


def _settings_load(request: Request, revision: Revision, configurations: Sequence[Configuration]) -> bool:
    """Return whether all plugins load. Raises UsageError for a wrong selector or rule, as a full run would.

    An upgrade, or new arguments of the hook, can break these without a change of their files.
    """
    has_plugins = any(entry.distribution != BUILT_IN for entry in find_entry_points())
    blocks_named_checks = not set(request.block) <= {ALL, CORE}  # these are valid without loading any check
    has_options = blocks_named_checks or any((request.select, request.extend_select, request.ignore, request.rules))
    if not has_plugins and not has_options and not any(configuration.files for configuration in configurations):
        return True
    registry = _registry(request, revision)
    settings_finder(request, registry)  # only to validate the command line's selectors
    for configuration in configurations:
        verify(configuration, registry)
    return not registry.faults


def _registry(request: Request, revision: Revision) -> Registry:
    return load_registry(rules=request.rules, source=revision, deferred=True)
