"""Reads the values of charts as Helm does, and merges their layers."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import reduce

from archlint.importers.reading.expanded import merged, placed
from archlint.importers.reading.placeholders import read_template
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.production.parts import UNKNOWN, Origin, Part, SourceError, SourceFile

MAX_VALUES = 100_000
_COMMENT = re.compile(r"\n[ \t]*(?:#[^\n]*)?(?=\r?\n)")
COUNTS = ("replicaCount", "replicas")
_WORDS_OF_YAML_1_1 = {
    spelled: flag
    for word, flag in (("yes", True), ("on", True), ("no", False), ("off", False))
    for spelled in (word, word.title(), word.upper())
}
_GROUPED_DIGITS = re.compile(r"[1-9][0-9]{0,8}_[0-9_]{1,20}")


def size_of(file: SourceFile) -> int:
    """Return a cheap upper estimate of the entries in a values file, without parsing it.

    In a large file, comments do not count.
    """
    if len(file.text) <= 10_000:
        return file.text.count("\n")
    text = _COMMENT.sub("", file.text)
    return text.count("\n") + text.count(",")  # commas separate the entries of `[a, b]` and `{a: 1, b: 2}`


def mapping_in(file: SourceFile) -> Part:
    """Return the contents of a values file. Unlike in other data, its texts may be templates. Raises SourceError."""
    if size_of(file) > MAX_VALUES:
        raise SourceError(file.name, f"it has more than {MAX_VALUES:,} lines or entries")
    try:
        documents = read_yaml(file)
    except SourceError as error:
        try:
            documents = read_template(file)
        except SourceError:
            raise error from None
    if documents and not documents[0].is_mapping:
        raise SourceError(file.name, "a values file must be a mapping of keys to values")
    return documents[0] if documents else placed({}, Origin(file, 0, 0))


def layered(base: Part, layers: Iterable[Part]) -> Part:
    """Return `base` deeply merged with each layer that is a mapping. Later layers win."""
    return reduce(merged, (layer for layer in layers if layer.is_mapping), base)


def hidden_layer(defaults: Part) -> Part:
    """Return a layer that replaces unreadable values: it is open, and makes the default sizes unknown."""
    layer = _unknown_sizes(defaults)
    layer.value.is_open = True
    return layer


def _unknown_sizes(values: Part) -> Part:
    """Return a layer in which each replica count and `resources` of the values is unknown, at any depth."""
    sizes = (*COUNTS, "minReplicas", "maxReplicas", "resources")
    entries = {
        key: part.with_value(UNKNOWN) if key in sizes else _unknown_sizes(part)
        for key, part in values.items()
        if key in sizes or part.is_mapping
    }
    return placed(entries, values.origin)


def stated(values: Part, *keys: str) -> Part:
    """Return the value of the first of these keys that the values really have, or an empty part.

    In an open mapping too, a missing key gives an empty part.
    """
    present = (values[key] for key in keys if values.is_mapping and values.value.get(key) is not None)
    return next(present, values.with_value(None))


def is_off(section: Part) -> bool:
    """Return whether a section of values is switched off by `enabled` or `create`."""
    return flag_of(stated(section, "enabled", "create")) is False


def as_helm_reads(part: Part) -> object:
    """Return a value as Helm's YAML 1.1 reads it: unquoted `yes` and `off` are bools, and `1_000` is a number."""
    value = part.value
    # An unquoted `{{ NAME }}` is YAML too, but a pipeline fills it in before Helm sees it.
    if isinstance(value, dict) and len(value) == 1 and part.file.text.startswith("{{", part.value_origin.start):
        return UNKNOWN if None in value.values() else value
    if isinstance(value, str) and (value in _WORDS_OF_YAML_1_1 or _GROUPED_DIGITS.fullmatch(value)):
        origin = part.value_origin
        is_unquoted = origin.file.text[origin.start : origin.end] == value
        if is_unquoted:
            return _WORDS_OF_YAML_1_1[value] if value.isalpha() else int(value.replace("_", ""))
    return value


def flag_of(part: Part) -> bool | None:
    """Return the bool that Helm reads in a part, or None if it is not a bool."""
    value = as_helm_reads(part)
    return value if isinstance(value, bool) else None
