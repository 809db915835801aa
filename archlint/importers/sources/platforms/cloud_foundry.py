"""Imports Cloud Foundry manifests: the processes, routes and bound services of applications.

Source: "App manifest attribute reference" of the Cloud Foundry documentation.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterable, Iterator, Mapping
from contextlib import suppress
from pathlib import Path

from archlint.importers.drafting import kinds
from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.startup import state_runtime
from archlint.importers.reading.expanded import ExpandedFile, merged, placed
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.environments import kind_of, words_of
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.platforms.applications import (
    as_list,
    component_of,
    connect,
    production_files,
    program_of,
    record_settings,
    state_command,
    state_duration,
    state_memory,
)
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin, Part, SourceError, SourceFile
from archlint.production.programs import Build

FORM = "Cloud Foundry manifest"
_VARIABLE = re.compile(r"\(\(([\w./-]+)\)\)")
_DISTINCTIVE_KEYS = (
    "buildpack", "buildpacks", "instances", "processes", "routes", "memory", "disk_quota", "no-route", "random-route",
    "health-check-type", "docker",
)  # fmt: skip
_TOP_LEVEL_KEYS = ("applications", "inherit")
_MAX_TEXT = 100_000
_STRATEGY = "strategy of cf push"
"""A key that real manifests do not have. Its value comes from a pipeline."""


def _is_manifest(part: Part) -> bool:
    applications = [
        application for application in part["applications"].each() if application["name"] or application["path"]
    ]
    has_distinctive_key = any(
        key in section.value for section in (*applications, part) if section.is_mapping for key in _DISTINCTIVE_KEYS
    )
    return bool(applications) and (has_distinctive_key or bool(part["inherit"]))


def recognises(file: SourceFile) -> bool:
    return "applications" in file.text and any(map(_is_manifest, file.documents))


def expand(repository: Repository) -> Iterator[SourceFile]:
    """Yield the production manifests, with their variables filled in."""
    paths = [path for path in repository.named("*.yml", "*.yaml") if _may_be_a_manifest(repository, path)]
    manifests = {path: part for path in paths for part in repository.documents(path) if _is_manifest(part)}
    repository.claim(manifests)
    names = {path: _application_names(path, manifest) for path, manifest in manifests.items()}
    for path in production_files(repository, names, FORM):
        manifest = _with_inherited(repository, path, manifests[path])
        repository.deploys(path, FORM)
        filled = _fill_variables(manifest, _variables_for(repository, path, manifest))
        counts = [process["instances"] for app in _applications(filled) for process in _processes(app).values()]
        if any(count.is_unknown for count in counts):
            repository.skip(
                Gap(path, FORM, "its instance count depends on variables", "pass the variables with `--var-file`")
            )
        elif all(count.integer() == 0 for count in counts):
            repository.skip(
                Gap(path, FORM, "it starts no instances", "run archlint on the output of `cf create-app-manifest`")
            )
        # The deploy strategy is an option of `cf push` in the CI pipelines, so pass it on as an extra key.
        if strategy := repository.pipelines.strategy_of_push():
            filled = merged(filled, placed({_STRATEGY: strategy}, filled.origin))
        yield ExpandedFile(manifests[path].file, [filled])


def _may_be_a_manifest(repository: Repository, path: str) -> bool:
    is_named = not {"manifest", "manifests", "cf", "cloudfoundry"}.isdisjoint(re.split(r"[\W_]", path.lower()))
    file = repository.file(path) if is_named and repository.resolve("", path) else None
    return file is not None and "applications" in file.text


def _application_names(path: str, manifest: Part) -> tuple[str, ...]:
    """Return the names of a manifest's applications. The path replaces a name that is missing or has a variable."""
    names = (application["name"].text() for application in manifest["applications"].each())
    # A variable is written as `((name))`.
    return tuple(path if not name or "((" in name else name for name in names)


def _with_inherited(repository: Repository, path: str, manifest: Part) -> Part:
    """Return a manifest merged over the manifest that its `inherit` names."""
    parent = repository.resolve(posixpath.dirname(path), manifest["inherit"].text() or "")
    if not manifest["inherit"]:
        return manifest
    inherited = repository.documents(parent) if parent else ()
    if not inherited:
        repository.skip(Gap(path, FORM, "the manifest it inherits from is not in the repository"))
    return merged(inherited[0], manifest) if inherited else manifest


def _variables_for(repository: Repository, path: str, manifest: Part) -> dict[str, Part]:
    """Return the values of a manifest's variables, from the production file that has most of them.

    Values from `--var-file` win.
    """
    used = set(_VARIABLE.findall(manifest.file.text))
    folder = posixpath.dirname(path)
    by_file = _variable_files(repository, used) if used else {}
    # A file qualifies if it sets over half as many of them as the best file. Those in the manifest's folder win.
    half_of_best = max(map(len, by_file.values()), default=0) / 2
    fitting = [vars_path for vars_path, values in by_file.items() if len(values) > half_of_best]
    near = [vars_path for vars_path in fitting if vars_path.startswith(f"{folder}/")]
    chosen = repository.choose(near or fitting, or_any=True)
    repository.add_inputs([chosen] if chosen else [])
    from_var_files = _variables_in(repository.given(repository.inventory.choice.var_files)) if used else {}
    return by_file.get(chosen or "", {}) | from_var_files


def _variable_files(repository: Repository, used: set[str]) -> dict[str, dict[str, Part]]:
    """Return the values of the `used` variables in each file that is named after variables or an environment."""
    by_file = {}
    for path in repository.named("*.yml", "*.yaml"):
        words = {word for segment in path.split("/") for word in words_of(segment)}
        names_variables_or_environment = words & {"vars", "variables"} or any(map(kind_of, words))
        if not names_variables_or_environment:
            continue
        if repository.purpose_of(path):  # such as tests or examples, which deploy nothing
            continue
        values = {key: part for document in repository.documents(path) for key, part in document.items()}
        is_manifest = "applications" in values
        by_file[path] = {} if is_manifest else {key: values[key] for key in values if key in used}
    return by_file


def _variables_in(files: Iterable[SourceFile]) -> dict[str, Part]:
    variables: dict[str, Part] = {}
    for file in files:
        with suppress(SourceError):  # variables for another tool
            variables |= {key: part for document in file.documents for key, part in document.items()}
    return variables


def _fill_variables(part: Part, variables: Mapping[str, Part]) -> Part:
    """Return a part with each `((variable))` replaced. Missing variables become unknown."""
    if part.is_mapping:
        return part.with_value(
            placed({key: _fill_variables(inner, variables) for key, inner in part.items()}, part.origin).value
        )
    if part.is_list:
        return part.with_value(placed([_fill_variables(item, variables) for item in part.each()], part.origin).value)
    if not isinstance(part.value, str):
        return part
    # A value that is only a variable gets the variable's position.
    if whole := _VARIABLE.fullmatch(part.value.strip()):
        return variables.get(whole[1], part.with_value(UNKNOWN))
    texts = {name: variables[name].text() for name in _VARIABLE.findall(part.value) if name in variables}
    # Give up if the substituted text could become very large.
    if part.value.count("((") * max((len(text or "") for text in texts.values()), default=0) > _MAX_TEXT:
        return part.with_value(UNKNOWN)
    return part.with_value(_VARIABLE.sub(lambda match: texts.get(match[1]) or UNKNOWN_TEXT, part.value))


def _applications(manifest: Part) -> list[Part]:
    """Return the applications, each merged with the attributes that older manifests set at the top."""
    shared = placed({key: part for key, part in manifest.items() if key not in _TOP_LEVEL_KEYS}, manifest.origin)
    return [merged(shared, application) for application in manifest["applications"].each() if application.is_mapping]


def _processes(application: Part) -> dict[str, Part]:
    """Return the processes of an application by type. `web` inherits the attributes of the application."""
    by_type = {entry["type"].text() or "": entry for entry in application["processes"].each()}
    web = merged(application, by_type["web"]) if "web" in by_type else application
    return {"web": web} | {type: process for type, process in by_type.items() if type not in ("web", "")}


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft a component for each running process, then its calls to other routes and its bound services."""
    from_var_files = _variables_in(sources.opened.open(Path(name)) for name in sources.inventory.choice.var_files)
    manifests = [
        part if isinstance(file, ExpandedFile) else _fill_variables(part, from_var_files)
        for file in sources.files
        for part in filter(_is_manifest, file.documents)
    ]
    applications = [application for manifest in manifests for application in _applications(manifest)]
    component_by_host: dict[str, str] = {}
    running: list[tuple[Component, Part]] = []
    for application in applications:
        name = as_name(application["name"].text() or "") or "app"
        for type, process in _processes(application).items():
            record_settings(draft, name if type == "web" else as_name(f"{name}-{type}"), process)
            if process["instances"].integer() != 0:
                component = _draft_process(name, type, process, application, draft)
                running.append((component, application))
                _record_program(component, application, process, component_by_host, draft)
        component_by_host |= dict.fromkeys(filter(None, map(_host_of, application["routes"].each())), name)
    for component, application in running:
        # An application's own address is there to build links, so it isn't a call.
        own_hosts = set(map(_host_of, application["routes"].each()))
        connect(
            component,
            dict(application["env"].items()),
            {host: component_by_host[host] for host in component_by_host if host not in own_hosts},
            draft,
        )
        for service in as_list(application["services"]):
            _draft_bound_service(component, service["name"] if service.is_mapping else service, sources, draft)


def _record_program(
    component: Component, application: Part, process: Part, hosts: dict[str, str], draft: Draft
) -> None:
    """Record what a process runs: the application's Docker image, or else its source folder."""
    image = application.at("docker", "image")
    variables = dict(application["env"].items())
    build = None if image else Build(application["path"].text() or "", application.origin, dockerfile="")
    draft.production.programs.append(program_of(component, build, image, process["command"], variables, hosts))


def _host_of(route: Part) -> str:
    """Return the host of a route, or "" if the route has a path: then its host may serve other applications too."""
    text = (route["route"].text() or "").lower()
    return "" if "/" in text else text.partition(":")[0]


def _draft_process(name: str, type: str, process: Part, application: Part, draft: Draft) -> Component:
    """Draft a process as a service with its instances, memory and health checks, and return it."""
    name = name if type == "web" else as_name(f"{name}-{type}")
    origin = process.first("type", "name").origin
    component = component_of(draft, name, application.at("docker", "image"), origin)
    instances = process["instances"]
    if (count := instances.integer()) is not None and count > 0:
        component.state(INSTANCES, count, instances.origin)
    elif not instances and type == "web":
        component.state(INSTANCES, 1, origin.noted("Cloud Foundry starts one instance by default"), default=True)
    state_memory(component, process["memory"])
    state_runtime(component, application["stack"].text(), application["stack"].origin)
    state_command(component, process["command"], dict(application["env"].items()))
    for kind, prefix in (("liveness", "health-check"), ("readiness", "readiness-health-check")):
        if process[f"{prefix}-type"].text() in ("http", "port"):
            check = component.item("health_check", kind, process[f"{prefix}-type"].origin)
            state_duration(check, "timeout", process[f"{prefix}-invocation-timeout"])
            state_duration(check, "interval", process[f"{prefix}-interval"])
            if kind == "liveness":
                state_duration(check, "startup_grace", process["timeout"])
    routes = application["routes"]
    is_internal = routes.is_list and all(_host_of(route).endswith(".internal") for route in routes.each())
    if type != "web" or application["no-route"].flag():
        draft.workers.add(name)
    elif not is_internal:
        draft.entries.setdefault(name, routes.origin if routes else origin.noted("each application gets a route"))
        _state_push(component, application[_STRATEGY].text(), process, origin)
    return component


def _state_push(component: Component, strategy: str | None, process: Part, origin: Origin) -> None:
    """Set the deploy strategy of `cf push`, and a port-only health check if a rolling push relies on it."""
    option_text = "with `--strategy rolling`" if strategy == "rolling" else "without `--strategy`"
    component.state("deploy.strategy", strategy, origin.noted(f"pipelines run `cf push` {option_text}"))
    # A rolling push continues when the health check passes. By default, that only opens the port.
    kind = process["health-check-type"]
    if strategy == "rolling" and (not kind or kind.text() == "port") and not process["readiness-health-check-type"]:
        check_origin = kind.origin if kind else origin.noted("no `health-check-type`: the port is checked")
        component.item("health_check", "liveness", check_origin).state("port_only", True, check_origin)


def _draft_bound_service(component: Component, service: Part, sources: Sources, draft: Draft) -> None:
    """Draft a dependency on a bound service if its name shows a store, cache or broker. Otherwise skip it."""
    # A manifest has only the name of a service instance, which may be mere credentials.
    name = as_name(service.text() or "")
    kind = kinds.kind_of_type(name.removeprefix(component.name)) if name else None
    if kind is None or kind.section not in ("datastores", "caches", "brokers"):
        message = f"ignored the bound service '{name}' because its type can't be inferred from its name"
        if name and all(remark.message != message for remark in draft.remarks):
            draft.note(message, service.origin, kind="unknown-service", subjects=[name], label=name)
        sources.skip(
            Gap.in_lines(
                extent_of_values([service]), "the type of a bound service is unknown", key=name or component.name
            )
        )
        return
    target = draft.component(kind.section, name, service.origin)
    target.state("technology", kind.technology, service.origin.noted("inferred from its name"))
    if kind.objects and kind.section == "datastores":
        target.state("model", "object", service.origin)
    component.depend(name, service.origin)


IMPORTER = Importer(
    title="a Cloud Foundry manifest",
    recognises=recognises,
    draft_from=draft_from,
    reads=("manifest*.yml", "manifest*.yaml"),
    expand=expand,
)
