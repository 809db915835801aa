"""Finds the jobs and schedules that back up a datastore, in all formats, by knowledge/backup_signs.tsv."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.parsing import rows_of
from archlint.production.identity import COMPOSE
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part, nested_mappings
from archlint.production.values import plain
lazy from archlint.production.model import Production
lazy from archlint.production.resources import Resource
lazy from archlint.production.stores import store_at
lazy from archlint.production.workloads import Workload, workloads_of

ENGINES_OF_TOOL = {
    "pg_dump": ("postgresql",),
    "pg_dumpall": ("postgresql",),
    "pg_basebackup": ("postgresql",),
    "mysqldump": ("mysql", "mariadb"),
    "mariadb-dump": ("mysql", "mariadb"),
    "mongodump": ("mongodb",),
}
_WORD = re.compile(r"[\w-]+")
_NO_BACKUP = re.compile(r"--schema-only|--no-data|pg_restore(?! -l| --list)|mongorestore|\|\s*(psql|mysql|mariadb)\s")
"""A dump without rows, or one that goes straight into another database."""
ANY_ENGINE = "-"
_NAMED_AS_BACKUP = re.compile(r"^(?!.*(restore|clean|prune|verify|check)).*backups?(-cron|-job|-cronjob)?$")
_COMMAND_KEYS = ("entryPoint", "EntryPoint", "command", "Command", "args")
_UNRELATED_VARIABLE = re.compile(r"(?i)pass|pwd|secret|token|access_key|(^|_)(log|tz|version|user(name)?)(_|$)")
_SELECTING_KEY = re.compile(r"(?i)exclu|not_?resources|selector|selection_tag|target_?tags")
_HOST = re.compile(
    r"(?:\s-h\s?|--host[= ]|HOST\w{0,9}[= ]|(?:sql|postgres|mongodb|redis)://(?:[^\s@/]{1,200}@)?)([\w.-]+)"
)
_INTERNAL_HOST = re.compile(r"([\w-]+?)(-r[wo]?)?(\.[\w-]+(\.svc\b.*)?)?")
_SCHEDULERS = ("aws_scheduler_schedule", "aws_cloudwatch_event_target", "aws_cloudwatch_event_rule")
_NO_DATASTORES = ("log group", "key", "key vault", "secret resource", "certificate", "registry", "backup vault")
_MACHINES = ("aws_instance", "google_compute_instance", "_virtual_machine")


class BackupJob(Struct, frozen=True):
    """A workload, schedule or plan that takes backups."""

    thing: Object | Resource
    engines: frozenset[str]
    """The technologies that it backs up. It is empty if only the job's name suggests a backup."""
    settings: Mapping[str, Part]
    """The commands, scripts, variables and selectors that decide what it backs up."""
    stores: frozenset[str]
    """The names of the datastores that it backs up, as `store_name` gives them. It is empty if they are unknown."""
    stopped_by: Part | None
    sidecar: Part | None = None


def dumped_engines(item: Object) -> frozenset[str]:
    """Return the engines whose data a CronJob dumps; empty for any other object."""
    if item.kind != "CronJob":
        return frozenset()
    pod = item.spec.at("jobTemplate", "spec", "template", "spec")
    containers = (*pod["initContainers"].each(), *pod["containers"].each())
    words = (word for container in containers for key in ("command", "args") for word in container[key].each())
    script = " ".join(word.text() or "" for word in words)
    if _NO_BACKUP.search(script):
        return frozenset()
    return frozenset(engine for word in _WORD.findall(script) for engine in ENGINES_OF_TOOL.get(word, ()))


def backup_jobs(production: Production) -> list[BackupJob]:
    """Return the backup jobs of a revision, including those that are turned off."""
    twins = (workload for twin in production.twins for workload in workloads_of(Objects([twin])))
    workloads = (*production.workloads, *twins)
    jobs = [_job_of_workload(workload, production) for workload in workloads if workload.kind != "Job"]
    jobs += (_job_of_operator(item) for item in (*production.objects, *production.twins) if "." in item.kind)
    settings = {inputs.address: inputs.values for inputs in production.inputs}
    for resource in production.resources:
        if resource.address.format != COMPOSE:
            jobs.append(_job_of_cloud(resource, production))
        elif resource.address in settings:
            jobs.append(_job_of_service(resource, settings[resource.address]))
    return list(filter(None, jobs))


def store_name(thing: Object | Resource) -> str:
    """Return the name by which a backup job refers to an object or resource."""
    is_host = isinstance(thing, Object) or thing.address.format == COMPOSE
    return thing.address.name if is_host else str(thing.address)


def is_datastore(thing: Object | Resource) -> bool:
    """Return whether the type of an object or resource holds data that a job may back up."""
    store = store_at(thing.address)
    if store is not None:
        return store.kind not in _NO_DATASTORES
    return thing.kind == "StatefulSet" if isinstance(thing, Object) else thing.type.endswith(_MACHINES)


def _job_of_workload(workload: Workload, production: Production) -> BackupJob | None:
    item = workload.item
    is_scheduled = workload.kind == "CronJob"
    if is_scheduled:
        containers = [*workload.pod["initContainers"].each(), *workload.containers]
    else:  # an ordinary init container runs only once
        sidecars = (part for part in workload.pod["initContainers"].each() if part["restartPolicy"].text() == "Always")
        containers = [*workload.containers, *sidecars]
    volumes = (volume["configMap"] for volume in workload.pod["volumes"].each())
    files = _config_map_data(volumes, workload, production)
    engines: set[str] = set()
    settings: dict[str, Part] = {}
    sidecar = None
    for container in containers:
        program = _program(container, files)
        found = _engines(container, program, is_scheduled=is_scheduled)
        if not found and not is_scheduled:
            continue
        engines |= found
        variables = _variables(container, workload, production)
        for key, value in (program | variables).items():
            settings[f"{len(settings)} {key}" if key in settings else key] = value
        if found and len(containers) > 1:
            sidecar = container
    if not engines and not (is_scheduled and _NAMED_AS_BACKUP.search(item.name)):
        return None
    stores = _hosts(settings) or frozenset([item.name] if sidecar and not is_scheduled else ())
    return BackupJob(item, frozenset(engines), settings, stores, _off_switch(item.spec), sidecar)


def _job_of_service(service: Resource, values: Part) -> BackupJob | None:
    """Return the backup job that a Compose service is, or None. Its `values` include the files that it mounts."""
    program = _program(values, {key: file for key, file in values.items() if "." in key})
    engines = _engines(values, program, is_scheduled=False)
    if not engines and not _NAMED_AS_BACKUP.search(service.label):
        return None
    settings = program | _related(values["environment"].items())
    return BackupJob(service, engines, settings, _hosts(settings), _off_switch(values))


def _job_of_operator(item: Object) -> BackupJob | None:
    engines = _engines_by_sign("type", item.kind)
    if not engines or not item.spec["schedule"]:  # without a schedule, it is a single run
        return None
    names = (item.spec[key]["name"].text() for key in ("cluster", "mariaDbRef"))
    stopped_by = _off_switch(item.spec) or _off_switch(item.spec["schedule"])
    return BackupJob(item, engines, _selectors(item.spec), frozenset(filter(None, names)), stopped_by)


def _job_of_cloud(resource: Resource, production: Production) -> BackupJob | None:
    """Return the backup job that a cloud resource is, or that it starts on a schedule, or None."""
    if engines := _engines_by_sign("type", resource.address.type):
        stores = frozenset(map(store_name, filter(is_datastore, _targets(resource, production))))
        return BackupJob(resource, engines, _selectors(resource.body.part), stores, _off_switch(resource.body.part))
    if resource.type not in _SCHEDULERS:
        return None
    targets = _targets(resource, production)
    job = next(filter(None, (_job_of_task(target, production) for target in targets)), None)
    if job is None:
        return None
    schedules = (resource, *(target for target in targets if target.type in _SCHEDULERS))
    stopped_by = next(filter(None, (_off_switch(schedule.body.part) for schedule in schedules)), None)
    return replace(job, thing=resource, stopped_by=stopped_by)


def _job_of_task(task: Resource, production: Production) -> BackupJob | None:
    for container in task.get("container_definitions").embedded().part.each():
        program = _program(container, {})
        if engines := _engines(container, program, is_scheduled=True):
            settings = program | _related(_named_values(container.first("environment", "Environment")))
            stores = frozenset(map(store_name, filter(is_datastore, _targets(task, production))))
            return BackupJob(task, engines, settings, stores or _hosts(settings), None)
    return None


def _targets(resource: Resource, production: Production) -> list[Resource]:
    target_ids = resource.body.targets()
    return [other for other in production.resources if other.id in target_ids]


def _program(container: Part, files: Mapping[str, Part]) -> dict[str, Part]:
    """Return a container's command and arguments, and those of the `files` that they name."""
    command = {key: container[key] for key in _COMMAND_KEYS if container[key]}
    words = re.findall(r"[\w.-]+", " ".join(map(text_of, command.values())))
    return command | {name: file for name, file in files.items() if name in words}


def _engines(container: Part, program: Mapping[str, Part], *, is_scheduled: bool) -> frozenset[str]:
    """Return the technologies that a container backs up, by its image and its `program`."""
    script = " ".join(map(text_of, program.values()))
    if _NO_BACKUP.search(script):
        return frozenset()
    dump_tools = ENGINES_OF_TOOL.keys() & set(_WORD.findall(script)) - {"pg_basebackup"}
    engines = {engine for tool in dump_tools for engine in ENGINES_OF_TOOL[tool]}
    engines |= _engines_by_sign("command", script)
    engines |= _engines_by_sign("image", container.first("image", "Image").text() or "")
    if is_scheduled:
        engines |= _engines_by_sign("scheduled", script)
    return frozenset(engines)


def _engines_by_sign(sign: str, text: str) -> frozenset[str]:
    matches = re.fullmatch if sign == "type" else re.search
    rows = (row for row in rows_of("backup_signs.tsv") if row[0] == sign)
    return frozenset(engine for _, engines, pattern in rows if matches(pattern, text) for engine in engines.split())


def text_of(setting: Part) -> str:
    """Return the words of a setting on one line, without those in the comment lines of a script."""
    if setting.is_list:
        return " ".join(map(text_of, setting.each()))
    lines = str(plain(setting) or "").replace("\\\n", " ").splitlines()
    return " ".join(word for line in lines if not line.lstrip().startswith("#") for word in line.split())


def _variables(container: Part, workload: Workload, production: Production) -> dict[str, Part]:
    """Return the variables of a Kubernetes container, with the values that its ConfigMaps give them."""
    sources = (source["configMapRef"] for source in container["envFrom"].each())
    variables = _config_map_data(sources, workload, production)
    for name, value in _named_values(container["env"]):
        reference = value["configMapKeyRef"]
        variables[name] = _config_map_data([reference], workload, production).get(reference["key"].text() or "", value)
    return _related(variables.items())


def _config_map_data(references: Iterable[Part], workload: Workload, production: Production) -> dict[str, Part]:
    names = filter(None, (reference["name"].text() for reference in references))
    config_maps = filter(None, (production.objects.find("ConfigMap", workload.namespace, name) for name in names))
    return {key: value for config_map in config_maps for key, value in config_map.part["data"].items()}


def _named_values(variables: Part) -> Iterator[tuple[str, Part]]:
    for variable in variables.each():
        yield variable.first("name", "Name").text() or "", variable.first("value", "Value", "valueFrom")


def _related(variables: Iterable[tuple[str, Part]]) -> dict[str, Part]:
    """Return the variables that may decide what a job backs up."""
    return {name: value for name, value in variables if not _UNRELATED_VARIABLE.search(name)}


def _selectors(body: Part) -> dict[str, Part]:
    entries = (entry for mapping in nested_mappings(body) for entry in mapping.items())
    return {key: value for key, value in entries if _SELECTING_KEY.search(key)}


def _hosts(settings: Mapping[str, Part]) -> frozenset[str]:
    """Return the database hosts that the settings name. One in a cluster is reduced to the name of its datastore."""
    hosts = (host for key, value in settings.items() for host in _HOST.findall(f"{key} {text_of(value)}"))
    remote = (host for host in hosts if host not in ("localhost", "127.0.0.1"))
    return frozenset(internal[1] if (internal := _INTERNAL_HOST.fullmatch(host)) else host for host in remote)


def _off_switch(section: Part) -> Part | None:
    """Return the value that certainly turns a job off, or None."""
    switches = [section[key] for key in ("suspend", "paused", "deactivated") if section[key].flag()]
    switches += (section[key] for key in ("state", "State") if section[key].text() == "DISABLED")
    if section["is_enabled"].flag() is False:
        return section["is_enabled"]
    counts = (section["replicas"], section.at("jobTemplate", "spec", "parallelism"))
    switches += (count for count in counts if count.integer() == 0)
    return next(iter(switches), None)
