"""Reads application configuration: folder -> start command -> environment -> libraries -> values.

Libraries are described as data in `knowledge/libraries/`, and `formats/` reads their configuration.
Repository code is never run, and files are only read through `selection/folder.py`.

A workload's folder is the first match below. The checkout folder's name is ignored, and tests, examples, migrations and
vendored code are skipped.

- `applications` in the configuration.
- Compose's `build`, SAM's `CodeUri`, or the folder that the platform builds. If a folder contains only Cloud Foundry
  manifests, the root is used.
- The folder that a Skaffold, Compose or Jib file builds into an image with that name.
- The only folder that is named after the image and has a dependency file.
- The folder of another workload with the same image at any tag, unless that is a stock image such as `python`. An
  unknown image is the same if it is computed from the same inputs.
- The root, if it has a Dockerfile or a Java build, and the image is named after the project, is filled in by a
  pipeline, or seems in-house. Of several images that fit one folder, only the likeliest gets it without declaring it.

Wrappers such as `bundle exec`, `npm start` and `su -c` are stripped from the start command. Shell scripts are followed
through variables, `if`, `case` and functions, and Supervisor is followed to its single program. A remote chart's
workload uses its image's command, unless its values set one. A scheduled job gets its application's pools if it starts
a program in the same language.

If a ConfigMap or env file is missing, every unset variable is unknown. If a whole Secret is loaded, a placeholder's
default applies, and is marked as a default.

The draft gets:

- A datastore named `database` with no limit, if the database address is a secret and no file deploys a database.
- One call for all routes to the same target, with the values they agree on. Nested retries become its `layers`.
- An external for a target that no file deploys, but only if a POST to it is retried. It is named after its host, or
  otherwise its variable, client or file.
- An operation for each job or function that repeats a payment, or renews an idempotency key. See `retries/`.
- One topic for all of a worker's queues (`mode: job-queues`), with at-least-once delivery if jobs are retried. BullMQ's
  default only applies if no folder but the worker's adds jobs.
- `listener.concurrency` x replicas consumers for Spring for Kafka.
- `timeout: none` for an HTTP client, but only if a Requests call was read, because wrappers and deadlines often hide a
  timeout.

The checks of changes get each workload's effective settings that can wipe a schema. See `schema_settings.py`.

A default only counts as a fact if all of the following are true. Otherwise the question about the field mentions it.

- The library is in use: the command starts it, the framework sets it up, or the source constructs it.
- The call goes to a datastore that matches its driver, or a route, client or file names the target.
- The version is known, or all allowed versions have the same default.
- The setting doesn't appear in code that can't be evaluated. Such code may override a properties file, so a value in
  that file is unknown too.
- The default doesn't depend on the machine, as one worker per CPU does.
"""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.startup import MEMORY_KEYS, state_memory
from archlint.importers.drafting.verdicts import state_verdicts
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications.application import Application
from archlint.importers.sources.applications.code import Files
from archlint.importers.sources.applications.folders import Folders
from archlint.importers.sources.applications.lifecycle import record_probe_of_image, state_lifecycle
from archlint.importers.sources.applications.retries.drafting import RetriedWriteDrafter
from archlint.importers.sources.applications.schema_settings import record_config_maps, record_settings
from archlint.importers.sources.applications.settings_to_fields import FieldWriter
from archlint.importers.sources.applications.sidecars import state_scheduler_of_sidecar
from archlint.importers.sources.applications.targets import Targets
from archlint.importers.sources.applications.versions import state_runtime_of, state_version
from archlint.production.parts import SourceFile
from archlint.production.programs import Program, Value
from archlint.production.verdicts.unread_settings import removed_commands, unread_by_image, unread_by_program
lazy from archlint.importers.sources.applications.ties import report_tie

_STORES = ("datastores", "caches", "brokers")


def state_applications(draft: Draft, repositories: Sequence[Repository]) -> None:
    """Record what each workload's own code and configuration show about it.

    Call this after all sources, because a library's settings apply to the calls that the sources have found.
    """
    first_by_component = {program.component: program for program in reversed(draft.production.programs)}
    waiting = [
        program
        for program in reversed(first_by_component.values())
        if _section_of_program(program, draft) in ("services", "jobs")
    ]
    # Jobs go last, because they use the datastores that are found for services.
    waiting.sort(key=lambda program: _section_of_program(program, draft) == "jobs")
    targets = Targets(draft)
    _state_heaps(list(first_by_component.values()), draft)
    for repository in repositories:
        _state_store_images(list(first_by_component.values()), draft, repository)
        # Each program is read once, in the first repository that contains its file.
        waiting_files = {program.origin.file for program in waiting}
        files_inside = {file for file in waiting_files if _is_in_repository(file, repository)}
        programs_here = [program for program in waiting if program.origin.file in files_inside]
        waiting = [program for program in waiting if program.origin.file not in files_inside]
        _state_programs(programs_here, draft, repository, targets)
    record_config_maps(draft.production)


def _state_store_images(programs: Sequence[Program], draft: Draft, repository: Repository) -> None:
    """Record the version of each store in a repository, and the settings that its image ignores."""
    for program in programs:
        store = draft.find(program.component)
        if store and store.section in _STORES and _is_in_repository(program.origin.file, repository):
            state_version(store, program, repository)
            state_verdicts(store, unread_by_image(program, draft.production.programs))


def _state_programs(programs: Sequence[Program], draft: Draft, repository: Repository, targets: Targets) -> None:
    """Find the source of each service and job in a repository, and record its runtime, settings and lifecycle."""
    services = [program for program in programs if _section_of_program(program, draft) == "services"]
    folders = Folders(repository, services or programs)
    files = Files(repository)
    retries = RetriedWriteDrafter(draft, targets, repository)
    with_source = []
    for program in programs:
        application = Application(program, folders.of(program), files)
        if application.source is not None:
            with_source.append(application)
            draft.production.built_here.add(program.component)
        component = draft.component("services", program.component, program.origin)
        if component.section == "services" and component.name not in draft.tools:
            state_runtime_of(component, application, repository)
            _state_sidecars(component, program, folders, files)
            if application.has_scheduler_code:
                draft.production.with_scheduler_code.add(program.component)
        if component.section == "services" or application.starts_its_code:
            _state_ineffective_settings(component, application)
            FieldWriter(application, component, draft, targets, retries).run()
            retries.add_workload(component, application)
        if component.section == "services":
            state_lifecycle(application, component)
            record_probe_of_image(application, draft.addresses.get(component.name), draft.production)
        record_settings(application, component, draft)
    retries.state()
    for folder, claims in folders.open_claims().items():
        report_tie(folder, [Application(*claim, files) for claim in claims], with_source, draft, repository)


def _state_sidecars(component: Component, program: Program, folders: Folders, files: Files) -> None:
    for sidecar in program.sidecars:
        state_scheduler_of_sidecar(component, Application(sidecar, folders.of_sidecar(sidecar), files), program.image)


def _state_ineffective_settings(component: Component, application: Application) -> None:
    """Record the variables and commands that have no effect, and remove those variables from the image's.

    Call this before the image's variables are added to the draft.
    """
    variables = application.program.environment.variables.items()
    for verdict in unread_by_program(application.words, application.environment):
        state_verdicts(component, [verdict])
        application.image_variables.pop(verdict.name, None)
        # Read the memory settings again, without the ineffective variable.
        state_memory(
            component, (), {key: (value.text, value.origin) for key, value in variables if key != verdict.name}
        )
    state_verdicts(component, removed_commands(application.program, application.has_package))


def _state_heaps(programs: Sequence[Program], draft: Draft) -> None:
    """Set each workload's memory settings from its variables, unless it has some already."""
    images_by_value: dict[Value, set[str]] = {}
    for program in programs:
        for value in program.environment.variables.values():
            images_by_value.setdefault(value, set()).add(program.image)
    for program in programs:
        variables = program.environment.variables.items()
        component = draft.find(program.component)
        # A variable that other images get from the same place may be meant for them.
        exclusive = {name: (value.text, value.origin) for name, value in variables if len(images_by_value[value]) == 1}
        if component is not None and not any(component.stated(f"settings.{key}") for key in MEMORY_KEYS):
            state_memory(component, (), exclusive)


def _section_of_program(program: Program, draft: Draft) -> str | None:
    component = draft.find(program.component)
    return component.section if component else None


def _is_in_repository(file: SourceFile, repository: Repository) -> bool:
    return not repository.path_of(file).startswith("../")
