"""The settings inside a value: the flags of a command, the lines of a configuration file, or Spring's inline JSON."""

from __future__ import annotations

import json
import re
from collections import Counter
from collections.abc import Iterator

from archlint.production.parts import UNKNOWN, Part
from archlint.production.safeguards import OFF
from archlint.production.value_edits import ValueEdit

_COMMANDS = re.compile(r"(?i)(args|arguments|command|cmd|flags|opts|options)$")
_INLINE_JSON = re.compile(r"(?i)spring[._]?application[._]?json$")
_MAX_KEY_LENGTH = 300
_NAME = r"[A-Za-z][\w.-]{0,80}"
_FLAG = re.compile(rf"(?<!\S)(?:-(Xmx)|(?:-D|--?)?({_NAME})=|--({_NAME}) (?!-))(\S+)")
_SKIPPED = re.compile(rf"(?<!\S)--skip-({_NAME})(?!\S)")
"""How MySQL and MariaDB turn a setting off."""
_LINE = re.compile(rf"""["']?({_NAME})["']?(?: ?[=:] ?| )(?:["']?([\w./-]+)["']?(?: \d+)*|""|'')[;,]?(?: #.*)?""")


def embedded_edits(outer: ValueEdit) -> Iterator[ValueEdit]:
    """Yield the changed settings inside a command line or the text of a configuration file.

    A setting that occurs several times is paired in order. If its count changes, both of its values are unknown.
    """
    old = settings_in(outer.keys[-1], outer.before)
    new = settings_in(outer.keys[-1], outer.after)
    for name in old | new:
        before = old.get(name, [outer.before.with_value(None)])
        after = new.get(name, [outer.after.with_value(None)])
        if [part.value for part in after] == [OFF]:  # one line takes the place of all, as `save ""` does in Redis
            before = before[:1]
        if len(before) != len(after):
            yield outer.at(name, before[0].with_value(UNKNOWN), after[0].with_value(UNKNOWN))
        elif Counter(part.value for part in before) != Counter(part.value for part in after):
            edits = (outer.at(name, *values) for values in zip(before, after, strict=True))
            yield from (edit for edit in edits if edit.differs)


def settings_in(key: str, value: Part) -> dict[str, list[Part]]:
    """Return the values of each setting inside a command or the text of a file, by name and in order.

    The result is empty for a value that is neither. An empty value switches a setting off, as `save ""` does in Redis.
    """
    if _COMMANDS.search(key):
        named_settings = _parse_flags(list(value.each()) or [value])
    elif _INLINE_JSON.search(key):
        named_settings = _parse_json(value)
    else:
        named_settings = _parse_config_lines(value)
    settings: dict[str, list[Part]] = {}
    for name, setting in named_settings:
        settings.setdefault(name, []).append(setting)
    return settings


def _parse_flags(words: list[Part]) -> list[tuple[str, Part]]:
    """Return the name and value of each flag in a command. A value has the position of the word that holds it.

    An empty value switches the setting off, as `--save ""` does in Redis.
    """
    flags = []
    pending_flag = ""  # a flag whose value may be the next word
    for word in words:
        text = '""' if word.value == "" else word.text() or ""
        # Exactly one name is set, for the forms `-Xmx2g`, `--name=value` and `--name value`.
        for heap_name, name_before_equals, name_before_space, setting in _FLAG.findall(f"{pending_flag} {text}"):
            name = heap_name or name_before_equals or name_before_space
            flags.append((name, word.with_value(setting.strip("\"'") or OFF)))
        flags += ((name, word.with_value(OFF)) for name in _SKIPPED.findall(text))
        pending_flag = text if re.fullmatch(f"--{_NAME}", text) else ""
    return flags


def _parse_json(value: Part) -> list[tuple[str, Part]]:
    """Return the dotted name and value of each scalar in a JSON object."""
    try:
        document = json.loads(value.text() or "{}")
    except ValueError, RecursionError:  # a template, or a text with which the application doesn't start
        return []
    settings = []
    waiting: list[tuple[str, object]] = [("", document)]
    while waiting:
        name, inner = waiting.pop()
        if isinstance(inner, dict) and len(name) < _MAX_KEY_LENGTH:
            waiting += ((f"{name}.{key}".lstrip("."), item) for key, item in reversed(inner.items()))
        elif name and isinstance(inner, str | int | float):
            settings.append((name, value.with_value(inner)))
    return settings


def _parse_config_lines(file: Part) -> list[tuple[str, Part]]:
    """Return the name and value of each line of a configuration text that sets one."""
    if not isinstance(file.value, str) or "\n" not in file.value:
        return []
    settings = []
    start = 0
    for line in file.value.splitlines(keepends=True):
        if match := _LINE.fullmatch(" ".join(line.split())):
            span = (start, start + len(line.rstrip()))
            # Offsets in the text are only file positions if the text is the whole file.
            place = Part(file.file, None, span, span) if file.value == file.file.text else file
            name, value = match.groups()
            settings.append((name, place.with_value(value or OFF)))  # an empty value switches it off
        start += len(line)
    return settings
