"""Finds the Serverless services of a repository, and expands each for the wanted stage."""

from __future__ import annotations

import posixpath
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from fnmatch import fnmatchcase
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.expanders.serverless import compose
from archlint.importers.expanders.serverless.files import DATA_SUFFIXES, FORM, is_a_service
from archlint.importers.expanders.serverless.service import template_of
from archlint.importers.expanders.serverless.stages import StageSigns, choose_stage, stage_signs
from archlint.importers.expanders.serverless.variables import Composed, Service
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.production.parts import SourceError, SourceFile


class _FoundService(Struct, frozen=True):
    path: str
    service: Service
    signs: StageSigns


def expand_services(repository: Repository, paths: Sequence[str], projects: Sequence[str]) -> Iterator[SourceFile]:
    """Yield a template for each production service. `paths` are service files, and `projects` are Compose files."""
    groups = [list(_services_of(repository, path)) for path in repository.select(projects, compose.FORM)]
    composed_paths = {service.path for group in groups for service in group}
    # Selection compares neighbours, so it also gets the composed services.
    standalone = [path for path in repository.select(paths, FORM) if path not in composed_paths]
    groups += (list(_open_service(repository, path)) for path in standalone)
    all_stage_hints = [service.signs for group in groups for service in group]
    for group in groups:
        stage_hints = [service.signs for service in group]
        # The services of one Compose project are deployed together, so they share a stage.
        stage = choose_stage(repository.wanted, stage_hints, all_stage_hints, repository.pipelines.stages)
        for service in group:
            with _skipping_on_error(repository, service.path, FORM):
                yield _expand_service(repository, service, stage)
    repository.claim((*paths, *projects))


@contextmanager
def _skipping_on_error(repository: Repository, path: str, form: str) -> Iterator[None]:
    try:
        yield
    except SourceError as error:
        repository.skip(Gap(path, form, str(error)))


def _services_of(repository: Repository, path: str) -> Iterator[_FoundService]:
    """Yield the services that a Compose file deploys, unless the configuration gives them another role."""
    with _skipping_on_error(repository, path, compose.FORM):
        project = Service(repository.open(path), partial(_open_input, repository, path))
        for service_path, composed in compose.composed_services(repository, path, project):
            if repository.allows(service_path, FORM):
                repository.claim([service_path])
                repository.uses([service_path])
                yield from _open_service(repository, service_path, composed)
        repository.deploys(path, compose.FORM)


def _open_service(repository: Repository, path: str, composed: Composed | None = None) -> Iterator[_FoundService]:
    """Yield the service at a path, or nothing if the file is of another tool or can't be read."""
    with _skipping_on_error(repository, path, FORM):
        file = repository.open(path)
        if path.endswith(DATA_SUFFIXES) and is_a_service(file):
            # The files of other stages are opened to choose the stage, and are no inputs.
            service = Service(file, partial(_open_beside, repository, path), composed)
            stage_hints = stage_signs(
                service, repository.wanted, repository.files_in(posixpath.dirname(path), ".env.*")
            )
            open_file = partial(_open_input, repository, path)
            find_files = partial(_find_inputs, repository, path)
            yield _FoundService(path, replace(service, open_file=open_file, find_files=find_files), stage_hints)
        elif composed:
            raise SourceError(file.name, "it isn't a YAML or JSON file with `service` and `provider`")


def _expand_service(repository: Repository, found: _FoundService, stage: str) -> SourceFile:
    """Return the CloudFormation template of a service, and record what was read and left out."""
    template, gaps = template_of(found.service, stage)
    repository.deploys(found.path, FORM)
    environments_read = repository.inventory.taken
    if not environments_read:
        environments_read[repository.wanted.name] = None
    for gap in gaps:
        repository.skip(replace(gap, path=found.path))
    # The parameters that Compose passes may feed the unread parts, so record their lines too.
    if gaps and (composed := found.service.composed):
        lines = extent_of_values([composed.parameters, composed.project.document["stages"]])
        repository.skip(Gap.in_lines(lines, f"{repository.shown(found.path)} was only partly read", key=found.path))
    return template


def _path_beside(repository: Repository, path: str, name: str) -> str:
    included_path = repository.resolve(posixpath.dirname(path), name)
    if included_path is None:
        raise SourceError(repository.shown(path), "an included file is outside the repository")
    return included_path


def _open_beside(repository: Repository, path: str, name: str) -> SourceFile:
    return repository.open(_path_beside(repository, path, name))


def _open_input(repository: Repository, path: str, name: str) -> SourceFile:
    """Open a file that the file at `path` includes, and record it as an input of production."""
    included_path = _path_beside(repository, path, name)
    repository.claim([included_path])  # `Resources` alone look like a template
    repository.add_inputs([included_path])
    return repository.open(included_path)


def _find_inputs(repository: Repository, path: str, pattern: str) -> list[SourceFile]:
    """Return the files that match a pattern relative to the file at `path`, and record them as inputs."""
    full_pattern = posixpath.normpath(posixpath.join(posixpath.dirname(path), pattern))
    literal_prefix, wildcard, _ = full_pattern.partition("*")
    file_or_folder = repository.resolve("", posixpath.dirname(literal_prefix) if wildcard else literal_prefix)
    if file_or_folder is None or pattern.endswith("*"):  # without an ending, it would match source code too
        return []
    paths = (
        [other for other in repository.below(file_or_folder) if fnmatchcase(other, full_pattern)]
        if wildcard
        else [file_or_folder]
    )
    with repository.opening_inputs():
        return [file for other in paths if repository.is_file(other) and (file := repository.file(other))]
