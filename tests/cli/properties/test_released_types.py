"""No key of a machine format gets a type that it did not have when it was released.

`released_types.txt` has what `types_of` gave at commit e2af847d. For limits it has that of commit 3a724367, where
`value` was always a number. A format with a schema is held by its schema, which knows all keys and types.
"""

import json
import shutil
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

RECORDED = Path(__file__).with_name("released_types.txt")
OLD_BASELINES = Path(__file__).parents[2] / "engine" / "suppression" / "old_baselines"
SCHEMAS = Path(__file__).parents[3] / "schemas"
TYPES = {dict: "object", list: "array", str: "string", bool: "boolean", int: "integer", float: "number"}


def types_in(value, at=""):
    """Each path in a document with its type. JSON has one type of numbers."""
    yield at, TYPES.get(type(value), "null").replace("integer", "number")
    if isinstance(value, dict):
        for key, inner in value.items():
            yield from types_in(inner, f"{at}.{key}")
    elif isinstance(value, list):
        for inner in value:
            yield from types_in(inner, f"{at}[]")


def types_allowed_by(schema, at=""):
    """Each path of a schema with each type that it allows."""
    for option in (*schema.get("anyOf", ()), *schema.get("oneOf", ())):
        kind = option.get("properties", {}).get("kind", {}).get("const", "") if not at else ""
        yield from types_allowed_by(option, at + kind)
    stated = schema.get("type", [])
    yield from ((at, name) for name in ([stated] if isinstance(stated, str) else stated))
    for value in (*schema.get("enum", ()), *([schema["const"]] if "const" in schema else ())):
        yield at, TYPES.get(type(value), "null")
    for key, inner in schema.get("properties", {}).items():
        yield from types_allowed_by(inner, f"{at}.{key}")
    for key, step in (("items", "[]"), ("additionalProperties", ".*")):
        if isinstance(schema.get(key), dict):
            yield from types_allowed_by(schema[key], at + step)


def types_of(subject, output_of, schemas=SCHEMAS):
    """The types by path, of a file in `schemas` or of what a command prints."""
    if subject.endswith(".schema.json"):
        pairs = types_allowed_by(json.loads((schemas / subject).read_text("utf-8")))
    else:
        pairs = types_in(json.loads(output_of(subject.split())))
    types = {}
    for at, name in pairs:
        types.setdefault(at or ".", set()).add(name)
    return types


def released():
    subjects = {}
    for line in RECORDED.read_text("utf-8").splitlines():
        if line.startswith(" "):
            names, _, paths = line.strip().partition(": ")
            subjects[next(reversed(subjects))] |= dict.fromkeys(paths.split(), frozenset(names.split("|")))
        else:
            subjects[line] = {}
    return subjects


@pytest.mark.parametrize("subject", released())
def test_no_key_has_a_new_type(archlint, tmp_path, monkeypatch, subject):
    monkeypatch.chdir(shutil.copytree(RECORDED.with_name("version_0.1"), tmp_path / "user"))
    monkeypatch.setenv("ARCHLINT_TODAY", "2026-11-20")
    shutil.copy(OLD_BASELINES / "e2af847d/plain.json", "baseline.json")
    before = released()[subject]
    now = types_of(subject, lambda arguments: archlint(*arguments).out)
    assert {at: names - before[at] for at, names in now.items() if at in before and names - before[at]} == {}
    # A sample may lose a key with the last thing that had it. A schema may not.
    assert before.keys() <= now.keys() if subject.endswith(".schema.json") else before.keys() & now.keys() > {"."}


def test_a_limit_without_a_figure_stands_under_its_own_key(archlint):
    document = json.loads(archlint("catalog", "limits", "--format", "json").out)
    assert "ses/sending_rate" in {limit["id"] for limit in document["items_without_value"]}
    assert not any("value" in limit for limit in document["items_without_value"])
    assert "ses/sending_rate" in archlint("catalog", "limits", "ses").out
    technology = json.loads(archlint("explain", "ses", "--format", "json").out)["item"]
    assert [limit["id"] for limit in technology["limits_without_value"]].count("ses/sending_rate") == 1
    assert None not in [limit["value"] for limit in technology["limits"]]
