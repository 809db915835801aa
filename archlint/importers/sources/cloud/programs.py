"""Container services, scheduled tasks and functions of a cloud as programs."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.aws_compute import tasks_of
from archlint.importers.sources.cloud.aws_tasks import GRACE, containers
from archlint.production import values
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Build, Environment, Program, Value, is_proxy

_REPOSITORY = re.compile(r"\$\{([^{}.]+)\.(?:repository_url|RepositoryUri)\}")
_START_GRACE = "health_check_grace_period_seconds"


def programs_of(cloud: Cloud) -> Iterator[Program]:
    for service in cloud.of("aws_ecs_service"):
        every = [container for task in tasks_of(service, cloud) for container in containers(task)]
        own = [one for one in every if one.get("essential").flag() is not False and not is_proxy(_image(one))]
        if own and service.component is not None:
            is_fronted = any(is_proxy(_image(container)) for container in every)
            yield _of_container(service.component.name, service, own[0], cloud, is_fronted=is_fronted)
    for name, target in cloud.scheduled:
        definition = target.get("ecs_target", "ecs_parameters").block().get("task_definition_arn")
        for task in cloud.reached(definition, "aws_ecs_task_definition"):
            # An input overrides the command or the variables.
            for container in () if target.get("input") else list(containers(task))[:1]:
                yield _of_container(name, task, container, cloud, is_fronted=False)
    for service in cloud.of(
        "google_cloud_run_service", "google_cloud_run_v2_service", "google_cloud_run_v2_worker_pool"
    ):
        template = service.at("template")
        every = list((template.at("spec") if template.get("spec") else template).get("containers").blocks())
        if len(every) == 1 and service.component is not None:
            yield _of_cloud_run(service.component.name, service, every[0])
    for function in cloud.of("aws_lambda_function"):
        code = function.get("code_uri", "code")
        if function.component is not None:
            stated = function.at("environment").get("variables")
            variables = {name: _value(value) for name, value in stated.items()}
            environment = Environment(variables, "file" if stated.is_hidden else "nothing")
            name, build = function.component.name, Build(folder, code.origin, "") if (folder := code.text()) else None
            yield Program(name, function.origin, command=(), environment=environment, build=build, is_function=True)


def _of_container(name: str, service: Resource, container: values.Value, cloud: Cloud, *, is_fronted: bool) -> Program:
    stated, secrets = container.get("environment"), container.get("secrets")
    pairs = [*stated.blocks(), *secrets.blocks()]
    variables = {pair.get("name").text() or "": _value(pair.get("value"), pair) for pair in pairs}
    is_missing = stated.is_hidden or any(not pair.get("name").text() for pair in stated.blocks())
    is_missing = is_missing or bool(container.get("environment_files", "environmentFiles"))
    has_no_grace = service.is_unset(_START_GRACE) or service.get(_START_GRACE).integer() == 0
    return Program(
        name,
        service.origin,
        _with_repository(_image(container), cloud),
        entrypoint=_words(container.get("entry_point", "entryPoint")),
        command=_words(container.get("command")),
        environment=Environment(
            variables, "file" if is_missing else "secret" if secrets.is_hidden or "" in variables else "nothing"
        ),
        defaults=dict(_defaults(service, container)),
        is_fronted=is_fronted,
        shares_its_node=service.get("launch_type").text() == "EC2",  # a task of Fargate sees only its own processors
        is_probed_from_start=has_no_grace and not container.get("health_check", "healthCheck"),
    )


def _of_cloud_run(name: str, service: Resource, container: values.Value) -> Program:
    stated = container.get("env")
    variables = {pair.get("name").text() or "": _value(pair.get("value"), pair) for pair in stated.blocks()}
    return Program(
        name,
        service.origin,
        _image(container),
        entrypoint=_words(container.get("command")),
        command=_words(container.get("args")),
        environment=Environment(variables, "file" if stated.is_hidden or "" in variables else "nothing"),
        shares_its_node=False,
    )


def _defaults(service: Resource, container: values.Value) -> Iterator[tuple[str, Value]]:
    origin, stop = service.origin.based_on("default of ECS"), container.get("stop_timeout", "stopTimeout")
    if not service.get("deployment_maximum_percent", "deployment_configuration", "scheduling_strategy"):
        yield "deploy.max_surge", Value("100%", origin)
    if not stop or stop.integer():
        yield "deploy.drain", Value(f"{stop.integer() or GRACE}s", stop.origin if stop else origin)


def _image(container: values.Value) -> str:
    return container.get("image").template() or ""


def _with_repository(image: str, cloud: Cloud) -> str:
    """The name of a repository of ECR tells which folder builds the image."""
    found = _REPOSITORY.match(image)
    repository = cloud.resource(found[1]) if found else None
    name = repository.get("name", "repository_name").text() if repository else None
    return f"{found[0]}/{name}{image[found.end() :]}" if found and name else image


def _value(stated: values.Value, pair: values.Value | None = None) -> Value:
    return Value(stated.text() or UNKNOWN_TEXT, (stated or pair or stated).origin)


def _words(stated: values.Value) -> tuple[Value, ...] | None:
    return (_value(stated),) if stated.is_hidden else tuple(map(_value, stated.blocks())) or None
