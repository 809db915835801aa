"""Imports Compose files: their services, and the connections between them.

A production file overrides the base file if it needs the base, or if a script, a workflow or `COMPOSE_FILE` names both.
`.env.production` overrides `.env`. A `.env` with `DEBUG=true` or `APP_ENV=dev` supplies hosts but no numbers.

Services are assumed to share one host, except under Swarm (`placement`, or `docker stack deploy` in a script), if every
service has a profile, for a layer without `image` or `build`, or if another source deploys them.
"""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.sources import Sources
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.compose.folders import files_in, has_compose_file_name
from archlint.importers.sources.compose.project import Project, Stack, included_by
from archlint.production.parts import Part, SourceError, SourceFile
lazy from archlint.importers.sources.compose.drafting import ComposeDrafter
lazy from archlint.importers.sources.compose.stacks import Projects

_TOP_LEVEL_KEYS = frozenset(
    {"version", "name", "services", "networks", "volumes", "configs", "secrets", "include", "models"}
)
_TYPICAL_SERVICE_KEYS = (
    "image", "build", "extends", "provider", "environment", "env_file", "depends_on", "deploy", "command", "ports",
    "volumes", "networks", "restart", "healthcheck", "profiles",
)  # fmt: skip
_SERVICE_KEYS = frozenset(
    {
        *_TYPICAL_SERVICE_KEYS,
        "annotations", "attach", "blkio_config", "cap_add", "cap_drop", "cgroup", "cgroup_parent", "configs",
        "container_name", "cpu_count", "cpu_percent", "cpu_period", "cpu_quota", "cpu_rt_period", "cpu_rt_runtime",
        "cpu_shares", "cpus", "cpuset", "credential_spec", "develop", "device_cgroup_rules", "devices", "dns",
        "dns_opt", "dns_search", "domainname", "entrypoint", "expose", "external_links", "extra_hosts", "gpus",
        "group_add", "hostname", "init", "ipc", "isolation", "label_file", "labels", "links", "logging", "mac_address",
        "mem_limit", "mem_reservation", "mem_swappiness", "memswap_limit", "models", "network_mode", "oom_kill_disable",
        "oom_score_adj", "pid", "pids_limit", "platform", "post_start", "pre_stop", "privileged", "pull_policy",
        "read_only", "runtime", "scale", "secrets", "security_opt", "shm_size", "stdin_open", "stop_grace_period",
        "stop_signal", "storage_opt", "sysctls", "tmpfs", "tty", "ulimits", "use_api_socket", "user", "userns_mode",
        "uts", "volumes_from", "working_dir", "log_driver", "log_opt", "net", "cpuset_cpus", "volume_driver",
    }
)  # fmt: skip
"""The keys of a service in the Compose specification and its older versions."""


def recognises(file: SourceFile) -> bool:
    """Return whether a file is a Compose file, by its top-level keys and by its name or services."""
    has_compose_name = has_compose_file_name(os.path.basename(file.name))
    documents = file.documents
    for part in documents:
        if not part.is_mapping:
            return False
        strays = [value for key, value in part.items() if key not in _TOP_LEVEL_KEYS and not key.startswith("x-")]
        # A slip in indentation puts a service at the top level, which must not hide the file.
        may_be_slip = has_compose_name or all(stray["image"].text() for stray in strays)
        if strays and not (may_be_slip and "services" in part.value and not part["services"].is_list):
            return False
    return has_compose_name or any(
        part["include"].is_list or _are_compose_services(part["services"]) for part in documents
    )


def _are_compose_services(services: Part) -> bool:
    """Return whether the entries under `services` have the keys of Compose. Other tools have `services` too."""
    mappings = [service for service in services.values() if service.is_mapping]
    for service in mappings:
        keys = service.value.keys()
        if keys.isdisjoint(_TYPICAL_SERVICE_KEYS):
            return False
        for key in keys:
            if key.islower() and key not in _SERVICE_KEYS and not key.startswith("x-"):
                return False
    return bool(mappings)


def choose(repository: Repository, files: Mapping[str, SourceFile], draft: Draft) -> list[Stack]:
    """Return the Compose projects of a repository that are to be drafted, each as its stack of files."""
    if not files:
        return []
    return Projects(repository, files, draft).stacks()


def draft_from(sources: Sources, draft: Draft) -> None:
    """Write the services of each Compose project into the draft."""
    taken_names: dict[str, None] = {}
    stacks = list(_stacks(sources))
    for stack in stacks:
        project = Project(sources, draft)
        try:
            project.add(stack)
        except SourceError as error:
            draft.error(str(error), file=error.file)
        ComposeDrafter(project, sources, draft, taken_names, alone=len(stacks) == 1).run()


def _stacks(sources: Sources) -> Iterator[Stack]:
    """Yield the files of each project: the files that the user named form one, the others one for each folder."""
    if sources.named:
        yield Stack(sources.named)
    folders: dict[str, list[SourceFile]] = {}
    for file in sources.files:
        if isinstance(file, Stack):
            yield file
        elif file not in sources.named:
            folders.setdefault(os.path.dirname(file.path or ""), []).append(file)
    # A file that another one includes doesn't form its own project.
    real_path = sources.opened.tree.real
    included = {
        real_path(os.path.join(os.path.dirname(file.path or ""), path))
        for file in sources.files
        for path in included_by(file)
    }
    yield from (Stack(files) for files in folders.values() if real_path(files[0].path or "") not in included)


IMPORTER = Importer(
    title="a Compose file",
    recognises=recognises,
    draft_from=draft_from,
    can_say=("disk.persistent", "health_check", "restart", "settings"),
    find=files_in,
    choose=choose,
)
