"""Holds the rules for Compose: which project runs production, and which runs on a developer's computer.

Having only stores, or ports on the loopback address, is no sign of development: production has both.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.importers.selection.candidates import Candidates, RuleMatches
from archlint.importers.selection.environments import PRODUCTION, distance, kind_of, read_path, words_of
from archlint.importers.selection.evidence import (
    ComposeFile,
    ComposeService,
    ComposeTemplate,
    DeployedService,
    Layer,
    Project,
    UnreadDeployment,
)
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_list, word_set, words_by_kind
from archlint.manifest.names import normal
from archlint.production.programs import image_name, normal_image, seems_in_house

FOR_DEVELOPMENT = re.compile(
    rf"(?:^|[-_./])(?:{'|'.join(word_list('mode of development'))})(?:$|[-_./])", re.IGNORECASE
)
DEPLOYMENT_WORDS = word_set("Compose file that deploys")
_COMPOSE_WORDS = word_set("Compose file")
_TOOLS = {tool: re.compile("|".join(names), re.I) for tool, names in words_by_kind("image for developers").items()}
RELOADING = re.compile(rf"\b(?:{'|'.join(word_list('server for development'))})(?![\w/-])|(?<!\S)--reload(?!\S)")
_FRAMEWORK_MODE_VARIABLES = word_set("mode of a framework")
_APPLICATION_MODE_VARIABLES = word_set("mode of an application")
_NO_PASSWORD = re.compile("|".join(word_list("store without a password")))
_PINNED = re.compile(r":(?!latest$)[^:/]++$")
_MACHINES = word_set("machine")
_MACHINES_AND_FUNCTIONS = _MACHINES | word_set("function")
"""Machines may run the Compose project, and functions may only help it."""


def distinctive_words(path: str, *, whole: bool = False) -> list[str]:
    """Return the words of a file's name, or with `whole` of its path, except those that only say "Compose"."""
    segments = path.split("/") if whole else [posixpath.basename(path)]
    return [word for segment in segments for word in words_of(segment) if word not in _COMPOSE_WORDS]


def is_wanted(layout: Layout, path: str) -> bool:
    """Return whether a Compose file is for the wanted environment, like `compose.live.yml` but not `live-index.yml`."""
    words = distinctive_words(path)
    # Next to other words, an ambiguous one such as `live` names a component, so match the name without it.
    if len(words) > 1:
        words = [word for word in words if not _may_name_a_part(word)]
    name = posixpath.join(posixpath.dirname(layout.name_of(path)), "-".join(words) + ".yml")
    return layout.is_stated(path) or layout.wanted.matches(name)


def is_named_to_deploy(layout: Layout, path: str) -> bool:
    """Return whether a Compose file is for the wanted environment, or its path has a word for deployment."""
    return is_wanted(layout, path) or not DEPLOYMENT_WORDS.isdisjoint(
        distinctive_words(layout.name_of(path), whole=True)
    )


def covers_whole_system(layout: Layout, project: Project) -> bool:
    """Return whether a project's folder names no single part of the system, unlike `services/cart`."""
    return not names_a_part(posixpath.dirname(layout.name_of(project.path)))


def names_a_part(folder: str) -> bool:
    """Return whether a folder is for one part of the system, like `services/cart` but not `deploy/prod`."""
    return not all(word in DEPLOYMENT_WORDS or kind_of(word) for word in distinctive_words(folder, whole=True))


def other_environment(layout: Layout, file: ComposeFile) -> str | None:
    """Return the other environment that a Compose file's name shows, or None.

    Unlike other files, `docker-compose.dev.yml` needs no twin to show that `dev` is an environment.
    """
    words = [word for word in distinctive_words(file.path) if kind_of(word) and not _may_name_a_part(word)]
    return words[0] if words and not is_wanted(layout, file.path) else None


def is_deployed_otherwise(layout: Layout, project: Project) -> bool:
    """Return whether other files deploy production instead of this Compose project.

    That is never assumed for a Swarm stack. A name for the wanted environment counts unless the content contradicts it.
    """
    if project.is_swarm_stack or _wants_test_or_lower(layout):
        return False
    if _is_named_for_environment(layout, project) and not _is_production_only_by_name(layout, project):
        return False
    return _do_others_deploy(project)


def _is_production_only_by_name(layout: Layout, project: Project) -> bool:
    """Return whether a project that is named for production is still set up for development, with all its layers."""
    if layout.wanted.kind != PRODUCTION or any(map(layout.is_stated, project.layers)):
        return False
    if not _is_set_up_for_development(project):
        return False
    # Machines may run the project and functions may only help it, so what else is read must run an application.
    others = (other for other in project.deployed() if other.technology not in _MACHINES)
    return not project.technologies or any(other.image or other.folder is not None for other in others)


def _is_set_up_for_development(project: Project) -> bool:
    """Return whether a project's applications have signs of development that a real override would replace."""
    services = [service for service in project.services if not service.has_profile]
    tools = _tools_among(services)
    applications = [service for service in services if service.name not in tools and _runs_own_code(service)]
    if any(map(_runs_from_checkout, applications)):
        return True
    # A real override may leave a tool or a variable of its base in place.
    if any(service.survives_a_reboot for service in applications):
        return False
    uses_tool = not _hosts_named_by(applications).isdisjoint(tools)
    return uses_tool or any(next(_signs_of_development(service), None) for service in applications)


def _runs_from_checkout(service: ComposeService) -> bool:
    """Return whether a service runs a development server or mounted source code, even in a stock image."""
    if service.mounts_its_source or any(map(RELOADING.search, service.commands)):
        return True
    return not service.is_built and not word_set("folder of source").isdisjoint(service.source_paths)


def is_spare_template(layout: Layout, template: ComposeTemplate) -> bool:
    """Return whether a Compose template is not named for the wanted environment, while other files deploy."""
    return not layout.wanted.matches(template.path) and bool(layout.inventory.of("deploys"))


def sign_of_development(layout: Layout, project_or_layer: Layer | Project) -> str | None:
    """Return the deciding sign that a project or layer is for development, or None. Profiled services give none."""
    if _wants_test_or_lower(layout):
        return None
    if isinstance(project_or_layer, Project) and _is_for_environment(layout, project_or_layer):
        return None
    services = [service for service in project_or_layer.services if not service.has_profile]
    tools = _tools_among(services)
    others = [service for service in services if service.name not in tools]
    # How the application runs always decides. A tool may be left in production too, so it is weighed.
    for service in others:
        if sign := next(_signs_of_development(service), None):
            return f"'{service.name}' {sign}"
    if tools and _weight_of_tools(set(tools), others) >= _count_signs_of_production(layout, project_or_layer, others):
        name = next(iter(tools))
        return f"'{name}' is {tools[name]}"
    return None


def _tools_among(services: list[ComposeService]) -> dict[str, str]:
    """Return what each tool for developers is, by the name of its service."""
    return {service.name: tool for service in services for tool in _TOOLS if _TOOLS[tool].search(service.image)}


def _weight_of_tools(names: set[str], others: list[ComposeService]) -> int:
    """Count each tool once, or twice if another service's variables name it."""
    return len(names) + len(names & _hosts_named_by(others))


def _hosts_named_by(services: list[ComposeService]) -> set[str]:
    return {host for service in services for _, value, _ in service.variables for host in re.findall(r"[\w.-]+", value)}


def _count_signs_of_production(layout: Layout, project: Layer | Project, services: list[ComposeService]) -> int:
    """Count which of these hold: a stack restarts its applications, pins them, and has a file for development."""
    applications = list(filter(_runs_own_code, services))
    are_restarted = len(services) > 1 and all(service.survives_a_reboot for service in applications)
    are_pinned = all(map(_is_pinned, applications))
    neighbours = set(layout.files_in(posixpath.dirname(project.path), "*.y*ml")).difference(project.paths)
    has_overlay = any("-".join(distinctive_words(path)) in word_set("overlay for developers") for path in neighbours)
    return are_restarted + are_pinned + has_overlay if applications else 0


def other_projects(candidates: Candidates[Project]) -> RuleMatches[Project]:
    """Yield the Compose projects to skip.

    archlint reads the best project that covers the whole system, or else one project for each part of it.
    """
    layout = candidates.layout

    def rank(project: Project) -> tuple[bool, bool, int]:
        """Return a sort key: projects named for the environment first, then deployed ones, then the outermost."""
        is_deployed = project.is_swarm_stack or (
            is_named_to_deploy(layout, project.path) and _has_restart_policy(project)
        )
        return not _is_named_for_environment(layout, project), not is_deployed, project.path.count("/")

    whole_system = sorted((project for project in candidates.left if covers_whole_system(layout, project)), key=rank)
    selected = _projects_to_read(whole_system, candidates)
    for project in candidates.left:  # a Swarm cluster runs many stacks, so read each that adds services
        if project.is_swarm_stack and not any(_service_names(project) <= _service_names(other) for other in selected):
            selected.append(project)
    return (
        (project, "")
        for project in candidates.left
        if project not in selected and not layout.lies_in_stated(project.path)
    )


def _projects_to_read(whole_system: list[Project], candidates: Candidates[Project]) -> list[Project]:
    """Choose between the best project for the whole system, which is the first, and the projects for its parts."""
    layout = candidates.layout
    parts = [project for project in candidates.left if project not in whole_system]
    production_parts = [project for project in parts if _is_named_for_environment(layout, project)]
    # The whole system wins, unless only parts are named for the wanted environment.
    if whole_system and (not production_parts or _is_named_for_environment(layout, whole_system[0])):
        return [whole_system[0], *production_parts]
    # Next to such parts, or to a rejected project for the whole system, a part needs a sign that it is deployed.
    if production_parts or any(covers_whole_system(layout, project) for project in candidates.set_aside):
        return [project for project in parts if project in production_parts or _has_restart_policy(project)]
    return parts


def is_left_over(layout: Layout, project: Project) -> bool:
    """Return whether a project is named for production, although no script runs it and other files deploy.

    The project must include one of the team's own applications. It doesn't count if the other files deploy only
    machines, because one of those may run it. No script can run a fragment without its base.
    """
    if project.is_swarm_stack:
        return False
    deployed_by_others = project.technologies
    others_deploy_only_machines = bool(deployed_by_others & _MACHINES) and deployed_by_others <= _MACHINES_AND_FUNCTIONS
    has_own_application = any(service.is_own for service in project.services)
    if _wants_test_or_lower(layout):
        return False
    if others_deploy_only_machines or not has_own_application:
        return False
    if not _is_named_for_environment(layout, project):
        return False
    for path in project.layers:
        # Scripts identify a file with a generic name, such as `compose.yml`, by its folder.
        name = posixpath.basename(path) if distinctive_words(path) else posixpath.dirname(path)
        if name and not project.is_fragment and layout.pipelines.may_run(name):
            return False
    return _do_others_deploy(project, is_named=True)


def _may_name_a_part(word: str) -> bool:
    """Return whether a word for an environment is also common in component names, as `live` and `preview` are."""
    label = read_path(f"{word}.yml").label
    return label is not None and not label.is_certain


def _is_named_for_environment(layout: Layout, project: Project) -> bool:
    return any(is_wanted(layout, path) for path in project.layers)


def _is_for_environment(layout: Layout, project: Project) -> bool:
    return project.is_swarm_stack or _is_named_for_environment(layout, project)


def _service_names(project: Project) -> set[str]:
    return {service.name for service in project.services}


def _wants_test_or_lower(layout: Layout) -> bool:
    """Return whether the wanted environment is `test`, or even further from production."""
    return distance(layout.wanted.kind) >= distance("test")


def _has_restart_policy(project: Project) -> bool:
    return any(service.is_restarted for service in project.services)


def _do_others_deploy(project: Project, *, is_named: bool = False) -> bool:
    """Return whether other files seem to deploy production instead. A project `is_named` for that environment."""
    # Machines may run this project and functions may only help it, but any other technology may replace it.
    if project.technologies - _MACHINES_AND_FUNCTIONS:
        return _is_replaced_by_services(project, is_named=is_named)
    if any(service.survives_a_reboot and service.is_own for service in project.services):
        return False  # it keeps an application of its own running
    if any(_may_replace(deployment, project) for deployment in project.unread()):
        return True
    return (bool(project.technologies) or project.has_jobs) and _is_replaced_by_services(project, is_named=is_named)


def _may_replace(deployment: UnreadDeployment, project: Project) -> bool:
    """Return whether an unread deployment may run the application of a Compose project in its place."""
    if deployment.sets_up_machines:
        return False  # they may run the project
    if not deployment.only_folder:
        return True
    if not any(map(_is_application, project.services)):
        return True  # the project has only the databases and tools for developing that code
    return _runs_code_in(deployment.only_folder, project)


def _is_application(service: ComposeService) -> bool:
    is_tool = any(name in service.image for name in word_list("image of a database tool"))
    return service.is_own and not service.has_profile and not is_tool


def _runs_own_code(service: ComposeService) -> bool:
    return _is_application(service) and word_set("packaged product").isdisjoint(words_of(service.image))


def _is_pinned(service: ComposeService) -> bool:
    return _PINNED.search(service.image) is not None


def _is_replaced_by_services(project: Project, *, is_named: bool) -> bool:
    """Return whether other formats deploy one of a project's applications, or it has none that looks deployed.

    Without one, it holds the databases and tools for developing what the others deploy.
    """
    applications = list(filter(_runs_own_code, project.services))
    built = [service for service in applications if service.is_built]
    # Next to code that is built here, the pulled images may be its tools.
    if not any(is_named or _looks_deployed(service, project) for service in built or applications):
        return True
    others = [other for other in project.deployed() if other.technology not in _MACHINES]
    return any(_may_deploy(other, service, project) for other in others for service in applications)


def _looks_deployed(service: ComposeService, project: Project) -> bool:
    """Return whether a service restarts after a reboot or runs a release, and isn't just a vendor's tool."""
    if service.is_built:
        return service.survives_a_reboot
    is_private = "/" in normal_image(service.image) and seems_in_house(service.image)
    names = {*words_of(service.name)[-1:], *words_of(image_name(service.image))[-1:]}
    has_role = service.serves_the_web or not names.isdisjoint(word_set("role of an image"))
    if not service.survives_a_reboot:
        return is_private and has_role and _is_pinned(service)  # vendors have registries of their own too
    uses_neighbour = not _hosts_named_by([service]).isdisjoint(_service_names(project) - {service.name})
    return is_private or has_role or (uses_neighbour and _is_pinned(service))


def _may_deploy(other: DeployedService, service: ComposeService, project: Project) -> bool:
    """Return whether a service of another format has the name, the image or the code of a Compose service."""
    names = {normal(service.name), normal(image_name(service.image))} - {""}
    if not names.isdisjoint((normal(other.name), normal(other.image))):
        return True
    if not service.is_built:
        # Where an image is unknown, a release's name may be in front of the service's.
        is_unknown = not other.image or not image_name(service.image)
        return is_unknown and any(name in normal(other.name) for name in names)
    if other.folder is None:
        # Nothing shows where that image is built. A file for developers usually builds it under another name.
        return not other.image or not service.serves_the_web
    start = posixpath.dirname(project.layers[0])
    context, dockerfile = (posixpath.normpath(posixpath.join(start, path)) for path in service.source_paths[:2])
    return posixpath.normpath(other.folder) in (context, posixpath.dirname(dockerfile)) or not other.folder


def _runs_code_in(folder: str, project: Project) -> bool:
    """Return whether a project is in a folder, builds or mounts something there, or has a service of its name."""
    if any(service.name == posixpath.basename(folder) for service in project.services):
        return True
    start = posixpath.dirname(project.layers[0])
    sources = (posixpath.join(start, path) for service in project.services for path in service.source_paths)
    return any(f"{posixpath.normpath(path)}/".startswith(f"{folder}/") for path in (project.path, *sources))


def _signs_of_development(service: ComposeService) -> Iterator[str]:
    """Yield a phrase for each sign that a service is set up for development."""
    if any(map(RELOADING.search, service.commands)):
        yield "runs a development server"
    if any(map(FOR_DEVELOPMENT.search, service.build)) or "devcontainers/" in service.image:
        yield "is built for development"
    if service.mounts_its_source:
        yield "mounts its source code into the container"
    for key, value, is_literal in service.variables:
        # Production may have these values too, by mistake or on a trusted network. But there it has a restart policy.
        is_mode = key in _FRAMEWORK_MODE_VARIABLES or (key in _APPLICATION_MODE_VARIABLES and not service.is_restarted)
        if is_mode and is_literal and FOR_DEVELOPMENT.search(value):
            yield f"sets {key} for development"
        if _NO_PASSWORD.match(f"{key}={value}") and not service.is_restarted:
            yield "is a datastore without a password"
