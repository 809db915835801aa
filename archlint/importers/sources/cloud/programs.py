"""Describes container services, scheduled tasks and functions of a cloud as `Program`s."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.task_definitions import task_definitions
from archlint.importers.sources.cloud.aws_compute import tasks_of
from archlint.importers.sources.cloud.aws_tasks import DEFAULT_STOP_TIMEOUT, containers
from archlint.production import values
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Build, Environment, ImageExpression, Program, Value, is_proxy

_REPOSITORY = re.compile(r"\$\{([^{}.]+)\.(?:repository_url|RepositoryUri)\}")
_START_GRACE = "health_check_grace_period_seconds"


def programs_of(cloud: Cloud) -> Iterator[Program]:
    """Yield a program for each ECS service, scheduled ECS task, Cloud Run service and Lambda function."""
    yield from _ecs_service_programs(cloud)
    yield from _scheduled_task_programs(cloud)
    yield from _cloud_run_programs(cloud)
    yield from _lambda_programs(cloud)


def _ecs_service_programs(cloud: Cloud) -> Iterator[Program]:
    """Yield each ECS service's first essential container that isn't a proxy, with the others as its sidecars."""
    for service in cloud.of("aws_ecs_service"):
        tasks = tasks_of(service, cloud)
        all_containers = [container for task in tasks for container in containers(task)]
        app_containers = [
            container
            for container in all_containers
            if container.get("essential").flag() is not False and not is_proxy(_image(container))
        ]
        if not app_containers or service.component is None:
            continue

        name = service.component.name
        main_container = app_containers[0]
        has_proxy = any(is_proxy(_image(container)) for container in all_containers)
        main = _ecs_program(name, service, main_container, cloud, is_fronted=has_proxy)
        sidecars = tuple(
            _ecs_program(name, service, container, cloud, is_fronted=has_proxy)
            for container in all_containers
            if container is not main_container
        )
        expressions = [expression for task in tasks for expression in _image_expressions(task, containers(task))]
        yield replace(main, sidecars=sidecars, image_expression=expressions[all_containers.index(main_container)])


def _scheduled_task_programs(cloud: Cloud) -> Iterator[Program]:
    """Yield the program of the first container of each ECS task that a schedule starts."""
    for name, target in cloud.scheduled:
        definition = target.get("ecs_target", "ecs_parameters").block().get("task_definition_arn")
        for task in task_definitions(definition, cloud):
            # Skip a target with an `input`, which may override the command or the variables.
            if not target.get("input"):
                for container in list(containers(task))[:1]:
                    program = _ecs_program(name, task, container, cloud, is_fronted=False)
                    yield replace(program, image_expression=_image_expressions(task, containers(task))[0])


def _cloud_run_programs(cloud: Cloud) -> Iterator[Program]:
    for service in cloud.of(
        "google_cloud_run_service", "google_cloud_run_v2_service", "google_cloud_run_v2_worker_pool"
    ):
        template = service.at("template")
        all_containers = list((template.at("spec") if template.get("spec") else template).get("containers").blocks())
        if len(all_containers) == 1 and service.component is not None:
            yield _cloud_run_program(service.component.name, service, all_containers[0])


def _lambda_programs(cloud: Cloud) -> Iterator[Program]:
    for function in cloud.of("aws_lambda_function"):
        code = function.get("code_uri", "code")
        if function.component is not None:
            declared = function.at("environment").get("variables")
            variables = {name: _program_value(value) for name, value in declared.items()}
            # Unknown variables are treated like a missing env file, which may set any variable.
            environment = Environment(variables, hidden="file" if declared.is_hidden else "nothing")
            name = function.component.name
            folder = code.text()
            build = Build(folder, code.origin, dockerfile="") if folder else None
            yield Program(name, function.origin, command=(), environment=environment, build=build, is_function=True)


def _ecs_program(name: str, service: Resource, container: values.Value, cloud: Cloud, *, is_fronted: bool) -> Program:
    """Return the program of an ECS container: its image, command, environment and defaults."""
    environment = _ecs_environment(container)
    has_no_grace = service.is_unset(_START_GRACE) or service.get(_START_GRACE).integer() == 0
    return Program(
        name,
        service.origin,
        _with_repository(_image(container), cloud),
        entrypoint=_command_words(container.get("entry_point", "entryPoint")),
        command=_command_words(container.get("command")),
        environment=environment,
        defaults=dict(_ecs_deploy_defaults(service, container)),
        is_fronted=is_fronted,
        shares_its_node=service.get("launch_type").text() == "EC2",  # a task of Fargate sees only its own processors
        is_probed_from_start=has_no_grace and not container.get("health_check", "healthCheck"),
    )


def program_of_container(container: values.Value) -> Program:
    """Return the command, variables and ports of an ECS container, whatever runs it."""
    mappings = container.get("port_mappings", "portMappings").blocks()
    return Program(
        "",
        container.origin,
        entrypoint=_command_words(container.get("entry_point", "entryPoint")),
        command=_command_words(container.get("command")),
        environment=_ecs_environment(container),
        ports=tuple(mapping.get("container_port", "containerPort").integer() or 0 for mapping in mappings),
    )


def _ecs_environment(container: values.Value) -> Environment:
    """Return an ECS container's variables and secrets. `hidden` says what may set further ones."""
    declared = container.get("environment")
    secrets = container.get("secrets")
    pairs = [*declared.blocks(), *secrets.blocks()]
    variables = {pair.get("name").text() or "": _program_value(pair.get("value"), pair) for pair in pairs}
    has_unknown_variables = declared.is_hidden or any(not pair.get("name").text() for pair in declared.blocks())
    has_unknown_variables = has_unknown_variables or bool(container.get("environment_files", "environmentFiles"))
    if has_unknown_variables:
        return Environment(variables, hidden="file")
    if secrets.is_hidden or "" in variables:  # "" is a secret whose name is unknown
        return Environment(variables, hidden="secret")
    return Environment(variables, hidden="nothing")


def _cloud_run_program(name: str, service: Resource, container: values.Value) -> Program:
    """Return the program of a Cloud Run container: its image, command and environment."""
    declared = container.get("env")
    variables = {pair.get("name").text() or "": _program_value(pair.get("value"), pair) for pair in declared.blocks()}
    # "" is an unknown name. Unknown variables are treated like a missing env file, which may set any variable.
    has_unknown_variables = declared.is_hidden or "" in variables
    return Program(
        name,
        service.origin,
        _image(container),
        entrypoint=_command_words(container.get("command")),
        command=_command_words(container.get("args")),
        environment=Environment(variables, hidden="file" if has_unknown_variables else "nothing"),
        shares_its_node=False,
        image_expression=_image_expressions(service, [container])[0],
    )


def _image_expressions(resource: Resource, all_containers: Iterable[values.Value]) -> list[ImageExpression]:
    """Return how each container's image is computed, so that unknown images can be compared.

    Use the expressions that the importer recorded, or else the source text. If the recorded ones can't be paired with
    the containers, return empty expressions, which identify nothing.
    """
    images = [container.get("image") for container in all_containers]
    if resource.image_expressions is None:
        return [_written_expression(image) for image in images]
    if len(resource.image_expressions) != len(images):
        return [ImageExpression() for _ in images]
    return [ImageExpression(text) for text in resource.image_expressions]


def _written_expression(image: values.Value) -> ImageExpression:
    """Return the place of an image, with its file as the scope because parameters differ between templates."""
    origin = image.part.value_origin
    code = origin.file.text[origin.start : origin.end].rstrip()  # a block ends where the next key starts
    place = replace(origin, end=origin.start + len(code))
    return ImageExpression(origin.file.name, place) if image and code else ImageExpression()


def _ecs_deploy_defaults(service: Resource, container: values.Value) -> Iterator[tuple[str, Value]]:
    """Yield the fields `deploy.max_surge` and `deploy.drain` with the values that ECS uses for this container."""
    origin = service.origin.based_on("default of ECS")
    stop_timeout = container.get("stop_timeout", "stopTimeout")
    if not service.get("deployment_maximum_percent", "deployment_configuration", "scheduling_strategy"):
        yield "deploy.max_surge", Value("100%", origin)
    if not stop_timeout or stop_timeout.integer():
        yield (
            "deploy.drain",
            Value(
                f"{stop_timeout.integer() or DEFAULT_STOP_TIMEOUT}s", stop_timeout.origin if stop_timeout else origin
            ),
        )


def _image(container: values.Value) -> str:
    """Return the image of a container, with placeholders for references; "" if it is unknown."""
    return container.get("image").template() or ""


def _with_repository(image: str, cloud: Cloud) -> str:
    """Insert the ECR repository's name: `${app.repository_url}:v1` becomes `${app.repository_url}/shop:v1`."""
    # The name of the repository tells which folder builds the image.
    match = _REPOSITORY.match(image)
    if match is None:
        return image
    reference, repository_id = match.group(0, 1)
    repository = cloud.resource(repository_id)
    name = repository.get("name", "repository_name").text() if repository else None
    return f"{reference}/{name}{image.removeprefix(reference)}" if name else image


def _program_value(value: values.Value, pair: values.Value | None = None) -> Value:
    """Return a cloud value as a program's `Value`, with a marker for unknown text. `pair` gives a fallback origin."""
    origin = pair.origin if not value and pair else value.origin
    return Value(value.text() or UNKNOWN_TEXT, origin)


def _command_words(command: values.Value) -> tuple[Value, ...] | None:
    """Return the words of a command or entry point, one unknown word if it is hidden, or None if it is not set."""
    if command.is_hidden:
        return (_program_value(command),)
    return tuple(map(_program_value, command.blocks())) or None
