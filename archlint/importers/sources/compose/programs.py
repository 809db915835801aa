"""Describes a Compose service as a `Program`: its build, command, variables and mounted files."""

from __future__ import annotations

import posixpath
from collections.abc import Callable, Iterator

from archlint.importers.drafting.configuration import words_of
from archlint.importers.sources.compose.environment import Variable
from archlint.importers.sources.compose.facts import DEFAULT_STOP_GRACE, data_mount_paths
from archlint.importers.sources.compose.interpolation import program_text
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.service import Service
from archlint.importers.sources.compose.volumes import volume_of
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import Environment, ImageExpression, Mount, Program, Value


def program_of(service: Service, name: str, configs: Layers, resolve: Callable[[str], str | None]) -> Program:
    """Return the `Program` of a service. `resolve` gives the component that a host name means."""
    variables = {key: _variable_value(variable, service) for key, variable in service.environment.items()}
    grace = Value(f"{DEFAULT_STOP_GRACE}s", service.origin.based_on("default of Compose"))
    # A layer only overrides a file that wasn't provided, which may set anything that the layer omits.
    may_have_more_variables = service.misses_env_file or service.is_layer
    may_override_probe = bool(service.spec["healthcheck"]) or service.is_layer
    has_rolling_update = bool(service.spec.at("deploy", "update_config"))
    return Program(
        name,
        service.origin,
        program_text(service.image) if service.image else "",
        entrypoint=_command_words(service.spec["entrypoint"]),
        command=_command_words(service.spec["command"]),
        environment=Environment(variables, hidden="file" if may_have_more_variables else "nothing"),
        build=service.build,
        mounts=tuple(_mounts(service, configs)),
        resolve=resolve,
        defaults={} if service.spec["stop_grace_period"] or service.is_layer else {"deploy.drain": grace},
        ports=tuple(_ports(service)),
        volumes=data_mount_paths(service),
        has_stop_hook=bool(service.spec["pre_stop"]),
        awaits_probe_of_image=has_rolling_update and not may_override_probe,
        image_expression=_image_expression(service),
    )


def _image_expression(service: Service) -> ImageExpression:
    """Identify an unknown image by its unset variables, and by its folder because each project has its own."""
    if service.image is None or not service.image.missing:
        return ImageExpression()
    return ImageExpression(" ".join((posixpath.dirname(service.origin.file.name), *service.image.missing)))


def _ports(service: Service) -> Iterator[int]:
    """Yield the container ports under `ports` and `expose`."""
    for item in (*service.spec["ports"].each(), *service.spec["expose"].each()):
        text = program_text(service.spec.scope.text(item["target"] or item))
        number = text.rpartition(":")[2].partition("/")[0]
        if number.isdecimal() and len(number) <= len("65535"):
            yield int(number)


def _variable_value(variable: Variable, service: Service) -> Value:
    """Return the value of an environment variable for a program. A number from the developers' `.env` is unknown."""
    text = program_text(variable.text)
    origin = variable.origin
    # The text is already interpolated, so look for `$NAME` or `${NAME` in its source line.
    line = origin.file.text[origin.start : origin.start + 300].partition("\n")[0]
    is_development_number = text.isdecimal() and any(
        f"${name}" in line or f"${{{name}" in line for name in service.spec.scope.development_variables
    )
    return Value(UNKNOWN_TEXT if is_development_number else text, origin)


def _command_words(command: Layers) -> tuple[Value, ...] | None:
    """Return the words of a `command` or `entrypoint`, or None if it isn't set."""
    part = command.last
    if part is None:
        return None
    if part.is_list:
        return tuple(Value(program_text(command.scope.text(item)), item.origin) for item in part.each() if item.text())
    if not part.text():
        return ()
    command_line = program_text(command.text())
    return tuple(Value(word, part.origin) for word in words_of([command_line]))


def _mounts(service: Service, configs: Layers) -> Iterator[Mount]:
    """Yield the bind mounts and configs of a service, each with its path in the container and its source."""
    scope = service.spec.scope

    def text(part: Part) -> str:
        """Return the text of a value with its variables filled in."""
        return program_text(scope.text(part))

    for item in service.spec["volumes"].each():
        volume = volume_of(item, text)
        if volume.is_relative:
            yield Mount(volume.target, scope.seen_from(item.file, volume.source), item.origin)
        elif volume.is_outside or volume.source.startswith(UNKNOWN_TEXT):
            yield Mount(volume.target, UNKNOWN_TEXT, item.origin)
    for item in service.spec["configs"].each():
        name = (item["source"] if item.is_mapping else item).text() or ""
        target = item["target"].text() or f"/{name}"
        file = configs[name]["file"].last
        if file is not None:
            yield Mount(target, scope.seen_from(file.file, text(file)), file.origin)
        elif (content := configs[name]["content"].last) is not None:
            yield Mount(target, content.with_value(text(content)), item.origin)
