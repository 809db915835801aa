"""Variables and commands that never reach the program, by `knowledge/unread_settings.tsv`."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence

from archlint.knowledge.conditions import VersionRange
from archlint.knowledge.parsing import rows_of
from archlint.production.programs import Environment, Program, Value, program_name
from archlint.production.verdicts import NoEffect

_OF_THE_JVM = ("JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
"""It reads these as it does `JAVA_TOOL_OPTIONS`."""


def unread_by_image(program: Program, programs: Sequence[Program]) -> Iterator[NoEffect]:
    """A script may read any variable, and one that other images get too may be for them."""
    image = re.split("[:@]", program.image.removeprefix("docker.io/").removeprefix("library/"))[0]
    words = (*(program.entrypoint or ()), *(program.command or ()))
    if program.build or program_name(words).endswith("sh") or any("initdb" in own.target for own in program.mounts):
        return
    for verdict in _unread("image", image, program.environment, words):
        if not any(verdict.name in other.environment.variables for other in programs if other.image != program.image):
            yield verdict


def unread_by_program(words: Sequence[Value], environment: Environment) -> Iterator[NoEffect]:
    """Of the process that keeps running, after the scripts of its image."""
    return _unread("program", program_name(words), environment, words)


def removed_commands(program: Program, has_package: Callable[[str, VersionRange], bool]) -> Iterator[NoEffect]:
    for _, package, command, versions, instead in _rows("package"):
        word = next((word for word in program.stop_hook if command in word.text.split()), None)
        if word and has_package(package, VersionRange(versions)):
            yield NoEffect(command, "removed", word.origin, instead)


def _rows(kind: str) -> Iterator[list[str]]:
    return (row for row in rows_of("unread_settings.tsv") if row[0] == kind)


def _unread(kind: str, reader: str, environment: Environment, words: Sequence[Value]) -> Iterator[NoEffect]:
    """Not those whose value arrives all the same: in the command, or in the variable that works."""
    rows = [row for row in _rows(kind) if row[1] == reader and all(word.is_known for word in words)]
    for _, _, names, part, *advice in rows:
        working = map(environment.variables.get, (advice[0], *_OF_THE_JVM))
        passed = " ".join(word.text for word in (*words, *working) if word)
        for name, value in environment.variables.items():
            found = re.search(part, value.text) if re.fullmatch(names, name) and value.is_known else None
            if found and found[0] not in passed and name not in passed:
                yield NoEffect(name, "not-read", value.origin, *advice)
