"""Sets fields of a manifest to `none`, `unlimited` and 0. The fields come from the schema, so unset ones count too."""

import json
import re
from collections.abc import Iterator
from functools import cache
from random import Random
from typing import NamedTuple

from archlint.manifest.text.short_forms import spelled_out
from archlint.manifest.validation import compiled
from tests.support.paths import ROOT

SCHEMA = ROOT / "schemas" / "manifest.schema.json"
WORDS = ("none", "unlimited", "unbounded")


class Change(NamedTuple):
    path: tuple
    value: object
    replaces: bool


@cache
def _schema():
    return json.loads(SCHEMA.read_text(encoding="utf-8"))


def _forms(schema):
    """Yield a schema and all its alternatives."""
    yield schema
    if "$ref" in schema:
        yield from _forms(_schema()["$defs"][schema["$ref"].rpartition("/")[2]])
    for alternative in (*schema.get("anyOf", ()), *schema.get("oneOf", ()), *schema.get("allOf", ())):
        yield from _forms(alternative)


def _edge_values(forms):
    constants = [value for form in forms for value in form.get("enum", [form.get("const")])]
    yield from (word for word in WORDS if word in constants)
    is_name = any(re.search(form["pattern"], "web") for form in forms if "pattern" in form)
    if not is_name and any(0 in (form.get("const"), form.get("minimum")) for form in forms):
        yield 0
    if any("%" in form.get("pattern", "") for form in forms):
        yield "100%"  # which leaves a share of 0


def _changes_within(value, schema, path, opens_unset=True):
    forms = list(_forms(schema))
    yield from (Change(path, edge, value is not None) for edge in _edge_values(forms))
    if isinstance(value, list):
        items = next((form["items"] for form in forms if "items" in form), {})
        for index, item in enumerate(value):
            yield from _changes_within(item, items, (*path, index))
    elif isinstance(value, dict) or (value is None and opens_unset):
        written = value or {}
        fields = {name: field for form in forms for name, field in form.get("properties", {}).items()}
        named = next(filter(None, (form.get("additionalProperties") for form in forms)), None)
        for name in written | fields:
            if isinstance(field := fields.get(name, named), dict):
                yield from _changes_within(written.get(name), field, (*path, name), opens_unset=value is not None)
    elif path[-2:-1] == ("settings",):  # the schema doesn't know their types
        yield from (Change(path, edge, replaces=True) for edge in (0, "none", "unlimited"))


def edge_changes(document) -> list[Change]:
    """Return each edge value of each field that is written, or could be written with at most one new mapping."""
    return list(_changes_within(document, _schema(), ()))


def changed(tree, path, value):
    """Return a tree with this value, which shares all that is not on the path."""
    if not path:
        return value
    copy = {} if tree is None else tree.copy()
    inner = copy.get(path[0]) if isinstance(copy, dict) else copy[path[0]]
    copy[path[0]] = changed(inner, path[1:], value)
    return copy


def is_valid(document, known=None):
    try:
        compiled(spelled_out(document), known)
    except ValueError, KeyError:
        return False
    return True


def with_changes(document, changes):
    """Return the manifest with those of the changes that leave it valid. A mapping replaces changes within it."""
    known = {}
    for change in sorted(changes, key=lambda change: -len(change.path)):
        candidate = changed(document, change.path, change.value)
        if is_valid(candidate, known):
            document = candidate
    return document


def edge_manifests(document, random: Random) -> Iterator[dict]:
    """Yield three variants: with added words, with added numbers, and with replaced values.

    Each changes only some fields, because a system without load or instances reaches little code.
    """
    document = spelled_out(document)
    changes = edge_changes(document)
    added = [change for change in changes if not change.replaces]
    words = [change for change in added if change.value in WORDS]
    numbers = [change for change in added if change.value not in WORDS]
    replacing = [change for change in changes if change.replaces]
    for group, share in ((words, 0.5), (numbers, 0.1), (replacing, 0.2)):
        yield with_changes(document, [change for change in group if random.random() < share])
