"""Finds variables and commands that never reach the program, by `knowledge/unread_settings.tsv`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from archlint.knowledge.conditions import VersionRange
from archlint.knowledge.parsing import rows_of
from archlint.production.programs import Environment, Program, Value, program_name
from archlint.production.verdicts import NoEffect

_JVM_OPTION_VARIABLES = ("JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
"""The JVM reads these as it reads `JAVA_TOOL_OPTIONS`."""


def unread_by_image(program: Program, programs: Sequence[Program]) -> Iterator[NoEffect]:
    """Yield a verdict for each variable of a program that its well-known image does not read."""
    image = re.split("[:@]", program.image.removeprefix("docker.io/").removeprefix("library/"))[0]
    words = (*(program.entrypoint or ()), *(program.command or ()))
    # A custom build, a shell command or a database init script may read any variable.
    if program.build or program_name(words).endswith("sh") or any("initdb" in mount.target for mount in program.mounts):
        return
    for verdict in _unread_variables("image", image, program.environment, words):
        # A variable that other images get too may be meant for them.
        if not any(verdict.name in other.environment.variables for other in programs if other.image != program.image):
            yield verdict


def unread_by_program(words: Sequence[Value], environment: Environment) -> Iterator[NoEffect]:
    """Yield a verdict for each variable that the command `words` does not read.

    `words` start the process that keeps running, after the scripts of its image.
    """
    return _unread_variables("program", program_name(words), environment, words)


def removed_commands(program: Program, has_package: Callable[[str, VersionRange], bool]) -> Iterator[NoEffect]:
    """Yield a verdict for each command in a stop hook that the installed version of its package no longer has."""
    for _, package, command, versions, instead in _rows("package"):
        word = next((word for word in program.stop_hook if command in word.text.split()), None)
        if word and has_package(package, VersionRange(versions)):
            yield NoEffect(command, "removed", word.origin, instead)


def _rows(kind: str) -> Iterator[list[str]]:
    """Yield the rows of unread_settings.tsv of this kind: "image", "program" or "package"."""
    return (row for row in rows_of("unread_settings.tsv") if row[0] == kind)


def _unread_variables(kind: str, reader: str, environment: Environment, command: Sequence[Value]) -> Iterator[NoEffect]:
    """Yield a verdict for each variable that the table says `reader`, an image or a program, does not read."""
    for _, row_reader, name_pattern, value_pattern, *advice in _rows(kind):
        if row_reader != reader or not all(word.is_known for word in command):
            continue
        # The value may still reach the program, on its command line or in a variable that it does read.
        working_alternative = advice[0]
        working_variables = map(environment.variables.get, (working_alternative, *_JVM_OPTION_VARIABLES))
        text_that_is_read = " ".join(word.text for word in (*command, *working_variables) if word)
        for name, value in environment.variables.items():
            if not re.fullmatch(name_pattern, name) or not value.is_known:
                continue
            match = re.search(value_pattern, value.text)
            if match is None:
                continue
            is_passed_on = match.group() in text_that_is_read or name in text_that_is_read
            if not is_passed_on:
                yield NoEffect(name, "not-read", value.origin, *advice)
