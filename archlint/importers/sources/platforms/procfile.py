"""Imports a Procfile: the processes of an application on Heroku, Dokku, Scalingo and others.

Their number and their variables are set on the platform, not in a file.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.startup import state_startup
from archlint.importers.selection.compose import RELOADING
from archlint.importers.selection.evidence import DeployedService, Procfile
from archlint.importers.selection.repository import Repository
from archlint.knowledge.words import word_set
from archlint.production.parts import Origin, SourceFile
from archlint.production.programs import Build, Environment, Program, Value, by_shell
lazy from archlint.importers.sources.applications.deployed import deployed_services
lazy from archlint.knowledge.libraries.building import languages

FORM = "Procfile"
_NAMES = ("Procfile.production", "Procfile.prod", "Procfile")
"""The first that a folder has is read."""
_PROCESS = re.compile(r"^(?P<name>[A-Za-z0-9][\w-]{0,80}):[ \t]{0,80}(?P<command>[^\s#][^\r\n]*)", re.MULTILINE)
_NO_SERVICE = word_set("process that is no service")


def recognises(file: SourceFile) -> bool:
    return posixpath.basename(file.name).startswith(FORM) and bool(_processes(file))


def _processes(file: SourceFile) -> dict[str, re.Match[str]]:
    """Return the matched line of each process that is a service, by name."""
    return {line["name"]: line for line in _PROCESS.finditer(file.text) if line["name"].lower() not in _NO_SERVICE}


def choose(repository: Repository, files: Mapping[str, SourceFile], draft: Draft) -> Iterator[SourceFile]:
    """Yield the production Procfiles, at most one from each folder."""
    by_folder: dict[str, str] = {}
    for path in sorted(repository.select(files, FORM), key=lambda path: _NAMES.index(posixpath.basename(path))):
        by_folder.setdefault(posixpath.dirname(path), path)
    candidates = [
        Procfile(
            path,
            FORM,
            commands={name: line["command"] for name, line in _processes(files[path]).items()},
            is_drafted=not _undeployed_processes(files[path], repository, draft),
        )
        for _, path in sorted(by_folder.items())
    ]
    for procfile in repository.keep(candidates):
        repository.deploys(procfile.path, FORM)
        yield files[procfile.path]


def _undeployed_processes(file: SourceFile, repository: Repository, draft: Draft) -> dict[str, re.Match[str]]:
    """Return the processes that no other file deploys.

    That is all of them if no service runs the application, and the workers if only its web server is deployed.
    """
    services = _services_of_application(file, repository, draft)
    if not services:
        return _processes(file)
    if _may_have_a_worker(services, draft):
        return {}
    return {name: line for name, line in _processes(file).items() if name != "web" and _runs_jobs(line["command"])}


def _may_have_a_worker(services: set[str], draft: Draft) -> bool:
    """Return whether one of the services may run background jobs."""
    if services & draft.workers:
        return True
    serving = {*draft.served, *draft.entries}
    for component in draft:
        if component.section == "clients":
            serving.update(name for name, _ in component.items("calls"))
    # A service that is not known to take requests may be a worker, whatever its command is.
    if services - serving:
        return True
    programs = [program for program in draft.production.programs if program.component in services]
    if len(programs) < len(services):  # some commands are unknown
        return True
    words: list[Value] = []
    for program in programs:
        words += program.entrypoint or ()
        words += program.command or ()
    return _runs_jobs(" ".join(word.text for word in words))


def _runs_jobs(command: str) -> bool:
    """Return whether a command starts the worker of a known job library."""
    # A library's start command may have `*` for any word, so that one always counts as present.
    words = {"*", *map(posixpath.basename, command.split())}
    workers = (library for language in languages().values() for library in language.libraries if library.runs_jobs)
    return any(words.issuperset(start.split()) for library in workers for start in library.commands)


def _services_of_application(file: SourceFile, repository: Repository, draft: Draft) -> set[str]:
    """Return the drafted services that may run a Procfile's application."""
    folder = posixpath.dirname(repository.path_of(file))
    has_dockerfile = bool(repository.named("*[Dd]ockerfile*", "Containerfile"))
    words = set(words_of_name(file.text))

    def may_run(service: DeployedService) -> bool:
        is_mentioned = not words.isdisjoint(words_of_name(service.name)[-1:])
        if service.folder is None:
            # Without a Dockerfile here, an image that is named like no process or command is another application's.
            return is_mentioned or has_dockerfile or not service.image
        # A Procfile at the root may start code in any folder, but then it names that folder or the service.
        return service.folder in ("", folder) or (not folder and (is_mentioned or service.folder in file.text))

    return {service.name for service in deployed_services(repository, draft) if may_run(service)}


def draft_from(sources: Sources, draft: Draft) -> None:
    processes_by_file = {file: _processes_to_draft(file, sources, draft) for file in sources.files}
    for file, processes in processes_by_file.items():
        folder = posixpath.dirname(sources.path_of(file))
        for process, line in processes.items():
            # A command that reloads on file changes is for development.
            if not RELOADING.search(line["command"]):
                is_ambiguous = len(sources.files) > 1 or draft.find(process) is not None
                name = as_name(f"{folder or 'app'}-{process}" if is_ambiguous else process)
                _draft_process(name, line, file, draft)
    draft.note(
        "a Procfile doesn't say how many processes run. Set `replicas` in a manifest", file=sources.files[0].name
    )


def _processes_to_draft(file: SourceFile, sources: Sources, draft: Draft) -> dict[str, re.Match[str]]:
    """Return the undeployed processes of a Procfile, or all processes if the user named the file or gave it a role."""
    if file not in sources.named:
        for repository in sources.searched:
            path = repository.path_of(file)
            # Only filter where archlint picks production's files itself, and no configuration says that this deploys.
            if repository.chooses and repository.holds(path) and not repository.lies_in_stated(path):
                return _undeployed_processes(file, repository, draft)
    return _processes(file)


def _draft_process(name: str, line: re.Match[str], file: SourceFile, draft: Draft) -> None:
    """Draft a Procfile line as a service."""
    origin = Origin(file, *line.span("name"))
    command = Value(line["command"], Origin(file, line.start("command"), line.start("command")))
    service = draft.component("services", name, origin)
    if line["name"] == "web":
        draft.entries.setdefault(name, origin)
    else:
        draft.workers.add(name)
    state_startup(service, [(command.text, command.origin)], {})
    buildpack_variables = dict.fromkeys(("RAILS_ENV", "RACK_ENV", "NODE_ENV"), Value("production", origin))
    program = Program(
        name,
        origin,
        command=by_shell(command),
        environment=Environment(buildpack_variables, "file"),
        build=Build(".", origin, dockerfile=""),
        has_pooler="pgbouncer" in command.text,
        shares_its_node=False,
        has_stop_hook=True,  # Heroku sends the stop signal to each process, also to one behind a shell
    )
    draft.production.programs.append(program)


IMPORTER = Importer(title="a Procfile", recognises=recognises, draft_from=draft_from, reads=_NAMES, choose=choose)
