"""Reads the values of charts as Helm does, and merges their layers."""

from __future__ import annotations

import re
from collections.abc import Iterable
from functools import reduce

from archlint.common.yaml_scalars import OLD_BOOLEANS
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.placeholders import read_template
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.production.parts import UNKNOWN, Origin, Part, SourceError, SourceFile, SyntaxFault

MAX_VALUES = 100_000
_COMMENT = re.compile(r"\n[ \t]*(?:#[^\n]*)?(?=\r?\n)")
_MISTYPED_ENTRY = re.compile(r"[\w.-]{1,200}(?: ?[:=]| \w{1,200}$)")
COUNTS = ("replicaCount", "replicas")
_INTEGER_OF_YAML_1_1 = re.compile(r"[1-9][0-9]{0,8}_[0-9_]{1,20}|0b[01]{1,64}")
_OCTAL = re.compile(r"0[0-7]{1,20}")


class SetInteger(int):
    """An integer from `--set`. Helm keeps it an integer, but reads every number in a values file as a float."""


def size_of(file: SourceFile) -> int:
    """Return a cheap upper estimate of the entries in a values file, without parsing it.

    In a large file, comments do not count.
    """
    if len(file.text) <= 10_000:
        return file.text.count("\n")
    text = _COMMENT.sub("", file.text)
    return text.count("\n") + text.count(",")  # commas separate the entries of `[a, b]` and `{a: 1, b: 2}`


def mapping_in(file: SourceFile) -> Part:
    """Return the merged documents of a values file, whose texts may be templates. Raises SourceError."""
    return reduce(overlaid, file.read_with(_documents_in))


def first_document(values: Part) -> Part:
    """Return only the first document of what `mapping_in` returned. A part that is no mapping stays as it is."""
    return values.file.read_with(_documents_in)[0] if values.is_mapping else values


def _documents_in(file: SourceFile) -> tuple[Part, ...]:
    """Return the documents of a values file, at least one. Raises SourceError."""
    if size_of(file) > MAX_VALUES:
        raise SourceError(file.name, f"it has more than {MAX_VALUES:,} lines or entries")
    try:
        documents = read_yaml(file)
    except SourceError as error:
        try:
            documents = read_template(file)
        except SourceError:
            raise error from None
    for document in documents:
        if not document.is_mapping:
            # Any other text may be encrypted, or a pointer to the real file.
            is_mistake = document.is_list or _MISTYPED_ENTRY.match(document.text() or "")
            raise (SyntaxFault if is_mistake else SourceError)(
                file.name, "a values file must be a mapping of keys to values"
            )
    return documents or (placed({}, Origin(file, 0, 0)),)


def overlaid(base: Part, override: Part) -> Part:
    """Return the deep merge of two mappings, or `override` if either is no mapping.

    A null stays, because it must also reach the defaults that are merged in later, such as those of a subchart.
    """
    if not (base.is_mapping and override.is_mapping):
        return override
    fields = base.value.copied_from(base.file)
    for key, part in override.items():
        fields.put(key, overlaid(base[key], part) if key in fields else part)
    return override.with_value(fields)


def layered(base: Part, layers: Iterable[Part]) -> Part:
    """Return `base` deeply merged with each layer that is a mapping. Later layers win."""
    mappings = [layer for layer in layers if layer.is_mapping]
    # Helm merges the layers first, so a null that a later layer replaces doesn't delete anything in `base`.
    return overlaid(base, reduce(overlaid, mappings)) if mappings else base


def without_nulls(values: Part) -> Part:
    """Return a mapping without its nulls, at any depth. Any other part stays as it is."""
    if not isinstance(as_helm_reads(values), dict):
        return values
    entries = {key: without_nulls(part) for key, part in values.items() if part}
    return values.with_value(placed(entries, values.origin).value)


def delete_null_defaults(values: dict[str, object], defaults: dict[str, object]) -> None:
    """Delete each key of a chart's defaults whose final value is null. Helm keeps other nulls."""
    for key, default in defaults.items():
        value = values.get(key)
        if value is None:
            values.pop(key, None)
        elif isinstance(value, dict) and isinstance(default, dict):
            delete_null_defaults(value, default)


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
    """Return a value as Helm's YAML 1.1 reads it: unquoted `yes` and `off` are bools, `1_000` and `010` numbers."""
    value = part.value
    # An unquoted `{{ NAME }}` is YAML too, but a pipeline fills it in before Helm sees it.
    if isinstance(value, dict) and len(value) == 1 and part.file.text.startswith("{{", part.value_origin.start):
        return UNKNOWN if None in value.values() else value
    if isinstance(value, str) and (value in OLD_BOOLEANS or _INTEGER_OF_YAML_1_1.fullmatch(value)):
        is_unquoted = _written(part) == value
        if is_unquoted:
            return OLD_BOOLEANS[value] if value.isalpha() else int(value.replace("_", ""), 0)
    # Below 8, octal and decimal numbers are the same.
    if type(value) is int and value >= 8 and _OCTAL.fullmatch(written := _written(part)) and int(written) == value:
        return int(written, 8)
    return value


def _written(part: Part) -> str:
    _, _, file, _, (start, end) = part.entry
    return file.text[start:end]


def flag_of(part: Part) -> bool | None:
    """Return the bool that Helm reads in a part, or None if it is not a bool."""
    value = as_helm_reads(part)
    return value if isinstance(value, bool) else None
