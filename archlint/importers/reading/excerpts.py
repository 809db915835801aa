"""Chooses what an excerpt shows of another tool's file: a key with a harmless value, or the head of a block.

Such files hold passwords anywhere, under any name and in comments. So this module lists what may be shown, not what to
hide.
"""

from __future__ import annotations

import re
from collections.abc import Container

from archlint.importers.reading.rewritten import embedded
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.manifest.text.credentials import holds_credentials, names_a_secret
from archlint.production.parts import Origin, Part, SourceError, SourceFile

_NAME = re.compile(r"(?!.*(?: -|://))[\w .,/&:*{}()+#%\"'-]+")
"""A key or a name: `Order Service`, `AWS::SQS::Queue`, `lamps/{id}`."""
_ASSIGNED = re.compile(r"[\"']?[A-Za-z_][\w.-]*(?==[^=\"'])")
"""The variable of `NAME=value`."""
_KEY = re.compile(r"[A-Za-z_][\w./-]*(?=:[ \t]| +=)")
"""The key of `key: value` and `key = value`. The origin of a rendered value may be a whole line."""
_OPTION = re.compile(r"[\"']?(?:--[A-Za-z][\w.-]*|-[A-Za-z])")
_PROGRAM = re.compile(r"[\"']?[A-Za-z][\w./-]*(?= (?:.* )?-)")
"""The first word of a command with options."""
_NUMBER = r"\d{1,5}(?:\.\d{1,3})?(?:ms|[smhd%]|[KMGT]i?B?)?"
_NUMBER_OR_SWITCH = re.compile(rf"(?:: +| *= *)([\"']?)(?:{_NUMBER}|true|false)\1(?= *(?:[,}}\r\n]| #|$))")
"""What may be shown after a key: a short number with its unit, or a switch."""
_VALUE = re.compile(r"(?:: +| *= *)([\"']?)(\w[\w./:@-]{0,200}+)\1(?= *(?:[,}\r\n]| #| //|$))")
"""What may be shown after a key if the finding prints it anyway: a name, a version or a size."""
_MORE_THAN_A_WORD = re.compile(r"\W*+\w\S*+ ++\S|\S*?:\d")
"""Matches what is worth showing without a value: `module "db"`, `node:16`."""
_LITERAL = re.compile(
    r"""[\w"-]++[ \t]*+[:=][ \t]*+(?:"?(\d{1,9}|true|false)"?(?=[ \t]*+(?:[,}#\r\n]|//|$))|([\[{])(?!\s*+for\b))"""
)
_INSIDE_TEXT_BLOCK = "\n"
"""A placeholder for the keys inside a block of text, such as an inline patch."""
_MAX_EXCERPT_LENGTH = 250
"""No key or name has more characters."""


def excerpt_of(origin: Origin) -> str:
    """Return the part of the text at the origin that is safe to show, or an empty string if it may be a secret."""
    return safe_excerpt(origin.file.text[origin.start : min(origin.end, origin.start + _MAX_EXCERPT_LENGTH)])


def excerpt_with_value(origin: Origin, printed: Container[str] = ()) -> str:
    """Return the excerpt to show: `replicas: 1`, or `name: web` if `web` is among the values that are `printed`.

    A single word tells the reader nothing, so the result is then empty.
    """
    key = excerpt_of(origin)
    if value := _public_value(key, origin, printed):
        return key + value
    return key if _MORE_THAN_A_WORD.match(key) else ""


def _public_value(key: str, origin: Origin, printed: Container[str]) -> str:
    """Return the separator and value after the key at the origin, or "" if the value may be a secret."""
    name = key.strip("\"'")
    if not name[:1].isalpha() or names_a_secret(name):  # the value of an option, such as `-p`, may be a password
        return ""
    end_of_key = origin.start + len(key)
    if harmless := _NUMBER_OR_SWITCH.match(origin.file.text, end_of_key):
        return harmless[0]
    match = _VALUE.match(origin.file.text, end_of_key)
    if match is None:
        return ""
    with_separator, bare_value = match.group(0, 2)
    # Any other value is only safe if the finding prints it anyway.
    if bare_value not in printed or holds_credentials(key + with_separator):
        return ""
    return with_separator


def literal_at(origin: Origin) -> str:
    """Return the number or switch of the key at the origin, or the bracket that opens its collection; else ""."""
    literal = _LITERAL.match(origin.file.text, origin.start)
    if literal is None:
        return ""
    number_or_boolean, opening_bracket = literal.groups("")
    return number_or_boolean or opening_bracket


def key_path(origin: Origin) -> str:
    """Return the dotted keys that lead to the origin in YAML or JSON, such as `web.replicaCount`.

    The result is empty if the keys are not known or not safe to show.
    """
    try:
        routes = [_keys_to(document, origin.start) for document in _documents_of(origin.file)]
    except SourceError:
        return ""
    for keys in routes:
        if keys and _INSIDE_TEXT_BLOCK not in keys and all(safe_excerpt(key) == key for key in keys):
            return ".".join(keys)
    return ""


def _documents_of(file: SourceFile) -> tuple[Part, ...]:
    """Return the documents of a file, also of a values file whose texts hold templates. Raises SourceError."""
    try:
        return file.documents
    except SourceError:
        if not file.name.endswith((".yaml", ".yml")):
            raise
        # Parse it as plain YAML. A document with `apiVersion` is a template of a Kubernetes object, not Helm values.
        return tuple(document for document in file.read_with(read_yaml) if not document["apiVersion"])


def _keys_to(part: Part, index: int) -> list[str]:
    """Return the keys that lead from `part` to the character at `index`. Raises SourceError."""
    if isinstance(part.value, str) and "\n" in part.value and index > part.value_origin.start:
        # Of all multi-line strings, only inline Helm `values` are searched as YAML. Others get a placeholder key.
        documents = embedded(part) if part.name == "values" else ()
        return _keys_to(documents[0], index) if documents else [_INSIDE_TEXT_BLOCK]
    if part.is_list:
        for position, (start, end) in enumerate(part.value.values_at):
            if start <= index < end:
                return _keys_to(list(part.each())[position], index)
        return []
    if part.is_mapping:
        for key, (start, end) in part.value.values_at.items():
            if part.value.keys_at[key][0] == index or start <= index < end:
                # In a pair of `name` and `value`, the name is used as the key.
                pair_name = part["name"].text() if key == "value" else None
                return [pair_name or key, *_keys_to(part[key], index)]
    return []


def safe_excerpt(text: str) -> str:
    """Return the variable, key, option, program or name that starts the text, or "" if it may be a secret."""
    line = text.splitlines()[0] if text else ""
    for pattern in (_ASSIGNED, _KEY, _OPTION, _PROGRAM):
        match = pattern.match(line)
        if match is not None:
            return match[0]
    return line if _NAME.fullmatch(line) and not holds_credentials(line) else ""
