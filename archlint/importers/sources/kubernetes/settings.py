"""Drafts the configuration of a store, cache or broker in a pod. Without it, checks would assume the defaults."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.configuration import (
    ACCESS_FILES,
    is_configuration,
    settings_in_arguments,
    settings_in_file,
    settings_in_variable,
    settings_of_unseen_file,
    without_comments,
    words_of,
)
from archlint.importers.drafting.startup import fill_sizes, is_jvm_options, state_heap_from_files, state_memory
from archlint.importers.sources.kubernetes.configuration import mounted_files
from archlint.importers.sources.kubernetes.programs import environment_of, mounts_of
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain
from archlint.production.objects import Objects
from archlint.production.parts import Origin
from archlint.production.programs import Value

Setting = tuple[str, str | int, Origin]


def state_settings(workload: Workload, objects: Objects) -> None:
    """Copy the settings of a store from its files, variables and arguments. Arguments win, then variables."""
    if workload.runs is None or not workload.is_store:
        return
    slug = workload.runs.technology.slug
    main = workload.main
    settings: dict[str, tuple[str | int, Origin]] = {}
    if _reads_an_unseen_file(workload, objects):
        for key, placeholder in settings_of_unseen_file(slug):
            settings[key] = placeholder, main.origin
    for key, value, origin in _settings_from_files(slug, workload, objects):
        settings[key] = value, origin

    variables = environment_of(main, workload.namespace, objects).variables
    for name, variable in variables.items():
        for key, value in settings_in_variable(slug, workload.image, name, variable.text):
            settings[key] = value, variable.origin

    texts = {name: variable.text for name, variable in variables.items()}
    words = []
    word_origins = []
    for part in (*main["command"].each(), *main["args"].each()):
        script = without_comments(fill_sizes(part.text() or "''", texts))
        script_words = words_of([script])
        words += script_words
        word_origins += [part.origin] * len(script_words)
    for index, key, value in settings_in_arguments(slug, words):
        settings[key] = value, word_origins[index]

    for key, (value, origin) in settings.items():
        workload.at.entry("settings", key, value, origin)


def state_shared_heap(workload: Workload, objects: Objects) -> None:
    """Set a search server's heap size from ConfigMaps, if its container sets none."""
    is_search = workload.runs is not None and workload.runs.technology.slug in ("elasticsearch", "opensearch")
    if not is_search or workload.at.leaf("settings.-Xmx"):
        return
    variables = environment_of(workload.main, workload.namespace, objects).variables
    # A ConfigMap may also have the options of other programs.
    server_variables = [name for name in variables if name.startswith(("ES_", "ELASTICSEARCH_", "OPENSEARCH_"))]
    state_memory(workload.at, (), {name: (variables[name].text, variables[name].origin) for name in server_variables})
    # The heap may also be set in mounted `jvm.options` files. A string source is a path without content.
    mounts = sorted(mounts_of(workload, objects), key=lambda mount: mount.target)
    files = [mount.source for mount in mounts if is_jvm_options(mount.target) and not isinstance(mount.source, str)]
    state_heap_from_files(workload.at, [(file.text() or "", file.origin) for file in files])


def hides_settings(workload: Workload, objects: Objects) -> bool:
    """Return whether a store may have settings that were not found, so that its defaults cannot be assumed."""
    parts = [workload.main[key] for key in ("command", "args", "env", "envFrom")]
    parts += [workload.pod["volumes"], *(part for _, part in mounted_files(workload, objects))]
    return not all(map(is_certain, parts)) or _reads_an_unseen_file(workload, objects)


def _config_files_in_command(workload: Workload) -> list[str]:
    """Return the paths of the configuration files in the main container's command."""
    command = " ".join(part.text() or "" for key in ("command", "args") for part in workload.main[key].each())
    return list(filter(is_configuration, (word.rpartition("=")[2] for word in command.split())))


def _reads_an_unseen_file(workload: Workload, objects: Objects) -> bool:
    """Return whether the workload reads a configuration file from a Secret, or from a ConfigMap that is elsewhere."""
    unseen_paths = []
    for mount in mounts_of(workload, objects):
        # A mount's source is either a path in the repository or the file's content.
        is_unseen = not isinstance(mount.source, str) and not Value.of(mount.source).is_known
        if is_unseen:
            unseen_paths.append(mount.target)
    if any(map(is_configuration, unseen_paths)):
        return True
    return any(path.startswith(tuple(unseen_paths)) for path in _config_files_in_command(workload))


def _settings_from_files(slug: str, workload: Workload, objects: Objects) -> Iterator[Setting]:
    """Yield the settings of the files that the server loads: those in its command or `conf.d`, or else its only one."""
    named_paths = _config_files_in_command(workload)
    mounts = mounts_of(workload, objects)
    loaded = (
        mount
        for mount in mounts
        if mount.target in named_paths or ("conf.d/" in mount.target and is_configuration(mount.target))
    )
    # A source that is a string is only a path, without content to read.
    files = [
        mount.source for mount in sorted(loaded, key=lambda mount: mount.target) if not isinstance(mount.source, str)
    ]
    candidates = [
        part
        for name, part in mounted_files(workload, objects)
        if name.endswith(("conf", "config", ".cnf", ".properties")) and not name.endswith(ACCESS_FILES)
    ]
    # With several candidates, a script probably chooses one at startup, so read none.
    for file in files or (candidates if len(candidates) == 1 else ()):
        yield from ((key, value, file.origin) for _, key, value in settings_in_file(slug, file.text() or ""))
