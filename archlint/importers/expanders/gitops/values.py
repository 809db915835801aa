"""Reads chart values that are not in a file of their own: inline YAML and `--set` assignments."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from archlint.importers.expanders.helm.values import SetInteger
from archlint.importers.expanders.kustomize.editing import with_entry, with_items
from archlint.importers.reading.rewritten import embedded
from archlint.production.parts import UNKNOWN, Part, SourceError

_LIST = re.compile(r'\{([^{}"]*)\}')
_STEP = re.compile(r"\[\d{1,2}\]|(?:\\\.|[^.\[])+")


def inline_values(part: Part) -> Part:
    """Return the first document of inline values."""
    return next(iter(inline_documents(part)), part.with_value(None))


def inline_documents(part: Part) -> tuple[Part, ...]:
    """Return the documents of inline values. A text is parsed as YAML, and is unknown if it cannot be read."""
    if not isinstance(part.value, str):
        return (part,)
    try:
        return embedded(part)
    except SourceError:
        return (part.with_value(UNKNOWN),)


def assignments(pairs: Iterable[tuple[str, Part]]) -> list[Part]:
    """Return in a list the one mapping that assignments like `--set a.b[0].c=...` give; [] if there are none."""
    values: Part | None = None
    for path, value in pairs:
        values = _with_value_at(values or value.with_value(None), _STEP.findall(path)[:50], value)
    return [values] if values is not None and values.is_mapping else []


def _as_set_reads(value: Part) -> Part:
    """Return a value with the type that `--set` gives it: it has integers and lists such as `{a,b}`, but no floats."""
    if type(value.value) is int:
        return value.with_value(SetInteger(value.value))
    if isinstance(value.value, float):
        return value.with_value(value.text())
    if isinstance(value.value, str) and (items := _LIST.fullmatch(value.value)):
        return with_items(value, [value.with_value(item) for item in items[1].split(",") if item])
    return value


def _with_value_at(holder: Part, steps: Sequence[str], value: Part) -> Part:
    """Return a copy of `holder` with `value` set at the path `steps`, which has keys and indexes such as `[0]`."""
    if not steps:
        return _as_set_reads(value)
    if not steps[0].startswith("["):
        key = steps[0].replace("\\.", ".")
        return with_entry(holder, key, _with_value_at(holder[key] or value.with_value(None), steps[1:], value))
    index = int(steps[0][1:-1])
    items = list(holder.each())
    items += [value.with_value(None)] * (index + 1 - len(items))
    items[index] = _with_value_at(items[index], steps[1:], value)
    return with_items(holder, items)
