"""Reads what a Dockerfile says about the image that it builds."""

from __future__ import annotations

import json
import posixpath
import re
from collections.abc import Iterator, Mapping

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.importers.drafting.configuration import words_of
from archlint.importers.sources.applications.shell import expand
from archlint.importers.sources.applications.texts import Text
from archlint.production.parts import Origin
from archlint.production.programs import Environment, Value, by_shell

_INSTRUCTION = re.compile(r"^[ \t]*+([A-Za-z]++)[ \t]++((?>(?:[^\n\\]|\\[ \t\r]*+\n\s*+|\\)*))", re.MULTILINE)
_FOR_DEVELOPERS = ("dev", "test", "local", "debug")
_DEBIAN = re.compile(
    r"(?:^|/)(?:(?:debian|ubuntu)(?::|$)|(?:python|ruby|node|golang|eclipse-temurin|aspnet)(?::[\d._]*+(?:-(?:slim|jre|jdk))?)?$)"
    r"|:.{0,128}(?:buster|bullseye|bookworm|trixie|focal|jammy|noble)"
)
"""Images of Debian and Ubuntu: by their name, as the usual variant of an official one, or by their tag."""
_PROBE_COMMAND = re.compile(r"^(?:--\S+\s+)*CMD\s+", re.IGNORECASE)
_CONTINUED = re.compile(r"\\[ \t\r]{0,20}\n")


class Image(Struct):
    """One stage of a Dockerfile.

    `copies` pairs each path in the build context with its path in the image. `base_line` is the FROM that names `base`,
    before its arguments are filled in.
    """

    base: str = ""
    base_line: Value | None = None
    variables: dict[str, Value] = field(default_factory=dict)
    entrypoint: tuple[Value, ...] | None = None
    command: tuple[Value, ...] | None = None
    folder: str = "/"
    copies: tuple[tuple[str, str], ...] = ()
    shell: str = "sh"
    probe: Value | None = None
    """The command of its `HEALTHCHECK`, or `NONE`."""

    @property
    def has_probe(self) -> bool:
        return self.probe is not None and self.probe.text.upper() != "NONE"

    @property
    def sh_is_dash(self) -> bool:
        """Return whether the base image is Debian or Ubuntu, where `sh` is dash."""
        name_and_tag, _, _digest = self.base.partition("@")
        return _DEBIAN.search(name_and_tag[-200:]) is not None


def read_image(text: Text, target: str | None, build_arguments: Mapping[str, Value]) -> Image:
    """Return the image of the stage `target`, or else of the last stage that is not for development."""
    stages: dict[str, Image] = {}
    arguments: dict[str, Value] = {}
    image = Image()
    for instruction in _INSTRUCTION.finditer(text.code):
        keyword = instruction[1].upper()
        rest = _CONTINUED.sub(" ", instruction[2]).strip()
        origin = text.origin(*instruction.span(1))
        if keyword not in ("FROM", "ARG", "ENV", "WORKDIR", "COPY", "ADD"):
            _apply_command_instruction(image, keyword, rest, origin)
            continue

        words = _parse_json_list(rest)
        if not words:
            expanded = expand(rest, Environment(arguments | image.variables), origin)
            words = words_of([expanded.text])
        operands = [part for part in words if not part.startswith("--")] or [""]

        if keyword == "FROM":
            image = _start_stage(stages, operands, from_line=Value(rest, text.origin(*instruction.span(2))))
        elif keyword == "ARG":
            declared = list(_parse_assignments(words, text, instruction))
            arguments |= {name: default for name, default in declared if default.text}
            arguments |= {name: build_arguments[name] for name, _ in declared if name in build_arguments}
        elif keyword == "ENV":
            # Convert the legacy form `ENV NAME value` to `NAME=value`.
            pairs = words if "=" in operands[0] else [f"{operands[0]}={' '.join(words[1:])}"]
            image.variables |= _parse_assignments(pairs, text, instruction)
        elif keyword == "WORKDIR":
            image.folder = posixpath.join(image.folder, operands[0])
        elif not any(part.startswith("--from") for part in words):  # a COPY or ADD from the build context
            *sources, destination = operands
            image.copies += tuple((source, posixpath.join(image.folder, destination)) for source in sources)
    return stages.get((target or "").lower()) or _production_stage(stages) or image


def _start_stage(stages: dict[str, Image], operands: list[str], from_line: Value) -> Image:
    """Add and return the stage of `FROM base AS name`. It inherits from `base` if that is an earlier stage."""
    base = operands[0]
    name = operands[-1]  # without `AS`, this is the base too
    parent = stages.get(base.lower(), Image(base, from_line))
    image = replace(parent, variables=dict(parent.variables))
    stages[name.lower()] = image
    return image


def _apply_command_instruction(image: Image, keyword: str, arguments: str, origin: Origin) -> None:
    """Apply an ENTRYPOINT, CMD, HEALTHCHECK or SHELL instruction to the image, and ignore any other."""
    if keyword == "ENTRYPOINT":
        image.entrypoint = _parse_command(arguments, origin, image.shell)
    elif keyword == "CMD":
        image.command = _parse_command(arguments, origin, image.shell)
    elif keyword == "HEALTHCHECK":
        command = _PROBE_COMMAND.sub("", arguments)
        image.probe = Value(" ".join(_parse_json_list(command) or [command]), origin)
    elif keyword == "SHELL" and "bash" in arguments:
        image.shell = "bash"


def _production_stage(stages: dict[str, Image]) -> Image | None:
    """Return the stage that production probably uses if the last runnable one is for development or tests.

    Return None if the last stage can be used, and an empty image if all runnable stages are for development or tests.
    """
    runnable = [name for name, image in reversed(stages.items()) if image.command or image.entrypoint]
    if not runnable:
        return None
    deployable = []
    for name in runnable:
        is_unnamed = ":" in name  # a stage without `AS` is listed under its base image
        if is_unnamed or not any(word in name for word in _FOR_DEVELOPERS):
            deployable.append(name)
    if not deployable:
        return Image()
    if deployable[0] == runnable[0]:
        return None
    for name in deployable:
        if "prod" in name:
            return stages[name]
    return stages[deployable[0]]


def _parse_assignments(words: list[str], text: Text, instruction: re.Match[str]) -> Iterator[tuple[str, Value]]:
    """Yield the name and value of each `NAME=value` word of an instruction."""
    for word in words:
        name, _, value = word.partition("=")
        arguments_start, arguments_end = instruction.span(2)
        # A name that came from a variable isn't in the text, so it points at the start of the arguments.
        offset = max(arguments_start, text.text.find(name, arguments_start, arguments_end))
        yield name, Value(value, text.origin(offset, offset + len(name)))


def _parse_command(text: str, origin: Origin, shell: str) -> tuple[Value, ...]:
    """Return the words of a CMD or ENTRYPOINT, in exec form or in shell form."""
    words = _parse_json_list(text)
    return by_shell(Value(text, origin), shell) if words is None else tuple(Value(word, origin) for word in words)


def _parse_json_list(text: str) -> list[str] | None:
    try:
        words = json.loads(text) if text.startswith("[") else None
    except ValueError, RecursionError:
        return None
    return [str(word) for word in words] if isinstance(words, list) else None
