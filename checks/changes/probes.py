"""Recognises a health check that is still written down, but can no longer fail."""

from __future__ import annotations

import re

from archlint.production.parts import Part
from archlint.production.safeguards import ON, level_of

_PROBE_KEY = re.compile(r"(?i)(health_?check|(readiness|liveness|startup)_?probe)$")
_COMMAND_KEYS = ("test", "command", "Command", "cmd")
_LAUNCHER = re.compile(r"^(CMD(-SHELL)? )?(\S{0,20}sh -\w{0,3}c )?")
_SUCCESS = r"(/usr)?(/bin/)?(true|:|exit|exit 0|echo( [^|&;<>`$]*)?)"
_ALWAYS_PASSES = re.compile(rf"NONE|none|{_SUCCESS};?")
_HIDES_FAILURE = re.compile(rf"\|\| ?{_SUCCESS};?$")
_MAY_FAIL = re.compile(r"exit [1-9$]")
_MAX_LENGTH = 2_000


def is_probe(key: str) -> bool:
    return _PROBE_KEY.search(key) is not None


def is_switched_off(probe: Part) -> bool:
    """Return whether a probe has `disable: true`, or a command that cannot fail."""
    return level_of(probe["disable"]) == ON or _cannot_fail(_command_of(probe))


def disarming_command(before: Part, after: Part) -> Part | None:
    """Return the new command of a probe that still exists but can no longer fail, or None if it can fail.

    The result is an absent value if the change deletes a Compose `test` but keeps its timing.
    """
    command = _command_of(after)
    has_lost_test = _has_test(before) and after.is_mapping and not _has_test(after) and not is_switched_off(after)
    return command if has_lost_test or _cannot_fail(command) else None


def _has_test(probe: Part) -> bool:
    return probe["test"].value not in (None, "", [])


def _command_of(probe: Part) -> Part:
    return probe["exec"]["command"] or probe.first(*_COMMAND_KEYS)


def _cannot_fail(command: Part) -> bool:
    """Return whether a health check command is `NONE`, always succeeds like `exit 0`, or ends with `|| true`."""
    words = [item.text() for item in (command.each() if command.is_list else (command,))]
    if None in words:
        return False
    command_line = " ".join(map(str, words))[-_MAX_LENGTH:]
    text = " ".join(command_line.split())
    script = _LAUNCHER.sub("", text).strip("\"'")
    if _ALWAYS_PASSES.fullmatch(script):
        return True
    # A bare `exit` passes on the failure before it.
    return bool(_HIDES_FAILURE.search(script)) and not script.endswith("exit") and not _MAY_FAIL.search(script)
