"""Detects datastores that run several containers without replication, so that each has its own data."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from archlint.importers.drafting.configuration import without_comments
from archlint.importers.drafting.draft import INSTANCES, Component
from archlint.importers.drafting.startup import commands_of
from archlint.importers.drafting.verdicts import state_verdicts
from archlint.knowledge.words import word_list, word_set
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Program, command_words
from archlint.production.verdicts import NoEffect

_OF_REPLICATION = re.compile("|".join(word_list("sign of replication")), re.IGNORECASE)
_CONFIGURED_BY_VARIABLES = re.compile(r"bitnami|mariadb|rabbitmq|^$")
"""The other images have no variable for replication. A helper has no image here."""
_ONLY_PREPARES = word_set("command that only prepares")


def state_lone_copies(store: Component, program: Program, helpers: Sequence[Program] = ()) -> None:
    """Record that a datastore's instances are independent, if it has several and nothing sets up replication.

    This only applies to a stock image that doesn't replicate by default. `helpers` are the other containers in its pod.
    """
    instances = store.leaf(INSTANCES) or store.leaf(f"{INSTANCES}.max")
    if instances is None or not isinstance(instances.value, int) or instances.value < 2 or store.stated("replication"):
        return
    image_name = program.image.partition("@")[0].rpartition("/")[2].partition(":")[0]
    if image_name not in word_set("image that runs alone") or program.build is not None:
        return
    if not any(map(_may_replicate, (program, *helpers))):
        origin = instances.origin.noted("nothing configures replication")
        # A container service of a cloud is drafted as a service, whatever its image.
        field = None if store.section == "services" else "replication.mode"
        if field:
            store.state(field, "none", origin)
        state_verdicts(store, [NoEffect("replicas", "not-replicated", origin, meant_for=field)])


def _may_replicate(program: Program) -> bool:
    """Return whether a container's configuration mentions replication, or has an unknown part that might."""
    if runs_a_script(program):
        return True
    texts = (*_variables(program), *_arguments(program), *_files(program))
    return any(text == UNKNOWN_TEXT or _OF_REPLICATION.search(text) for text in texts)


def runs_a_script(program: Program) -> bool:
    """Return whether a container runs a script with branches, or a command other than the known setup commands."""
    words = [(word.text, word.origin) for word in command_words(program)]
    commands = commands_of(words)
    if words and not commands:  # a script with branches
        return True
    for command in commands:
        executable = next((word for word in command.words if word != "exec"), "")
        is_flag = executable.startswith("-")
        if not is_flag and executable.rpartition("/")[2] not in _ONLY_PREPARES:
            return True
    return False


def _variables(program: Program) -> Iterator[str]:
    """Yield the variable names and flag-like values, if the image can configure replication through variables."""
    if _CONFIGURED_BY_VARIABLES.search(program.image):
        yield from program.environment.variables
        yield from (value.text for value in program.environment.variables.values() if value.text.startswith("-"))
        if program.environment.hidden == "file":
            yield UNKNOWN_TEXT


def _arguments(program: Program) -> Iterator[str]:
    """Yield the words of the command line, except for unknown flag values such as passwords."""
    words = [word.text for word in command_words(program)]
    for before, word in pairwise(["", *words]):
        is_unknown_flag_value = word == UNKNOWN_TEXT and before.startswith("--")
        if word.endswith((".conf", ".cnf")) and not program.mounts:
            yield UNKNOWN_TEXT  # the file is inside the image, so its contents are unknown
        elif not is_unknown_flag_value:
            yield word


def _files(program: Program) -> Iterator[str]:
    """Yield the text of each mounted configuration. One that was not read is unknown."""
    for mount in program.mounts:
        text = None if isinstance(mount.source, str) else mount.source.text()
        if mount.is_configuration:
            yield without_comments(text) if text else UNKNOWN_TEXT
