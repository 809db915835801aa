"""Short forms mean what the long ones mean, in the program and in the schema."""

import json
from pathlib import Path

import pytest
import yaml
from jsonschema import Draft202012Validator

from archlint.editing.values import edited
from archlint.manifest import shapes
from archlint.manifest.loading import load
from archlint.manifest.overrides import parse_overrides
from archlint.manifest.text.short_forms import long_form_at
from archlint.report.pages.fields import manifest_fields

HEAD = "archlint: 1\nsystem: {name: shop}\n"
SCHEMA = Path(__file__).resolve().parents[2] / "schemas" / "manifest.schema.json"
SHORT = """\
services:
  web:
    slo: 99.9%
    calls: [api, {to: ledger, retries: 3}]
    publishes: [events/orders]
    consumes: [events/orders]
    depends_on: [ledger]
    operations: {buy: {calls: [api]}}
  api: {sla: 99.95%}
datastores: {ledger: {}}
brokers: {events: {topics: {orders: {}}}}
flows: {buy: {entry: web, slo: 99.9%}}
defaults: {call: {retries: 0}}
"""
LONG = """\
services:
  web:
    slo: {availability: 99.9%}
    calls: [{to: api}, {to: ledger, retries: {attempts: 4}}]
    publishes: [{to: events/orders}]
    consumes: [{from: events/orders}]
    depends_on: [{"on": ledger}]
    operations: {buy: {calls: [{to: api}]}}
  api: {sla: {availability: 99.95%}}
datastores: {ledger: {}}
brokers: {events: {topics: {orders: {}}}}
flows: {buy: {entry: web, slo: {availability: 99.9%}}}
defaults: {call: {retries: {attempts: 1}}}
"""


def test_short_forms_are_the_long_ones():
    short, long = (load((HEAD + text).encode(), "a.yaml") for text in (SHORT, LONG))
    assert (short.problems, long.problems) == ((), ())
    assert short.document.data == long.document.data


def test_the_schema_takes_both():
    validator = Draft202012Validator(json.loads(SCHEMA.read_text("utf-8")))
    for text in (SHORT, LONG):
        assert [error.message for error in validator.iter_errors(yaml.safe_load(HEAD + text))] == []


@pytest.mark.parametrize(("option", "expected"), [("services.web.calls[api].timeout=1s", 1.0)])
def test_routes_name_what_was_written_short(option, expected):
    loaded = load((HEAD + SHORT).encode(), "a.yaml", parse_overrides([option], None))
    assert loaded.manifest.services["web"].calls[0].timeout == expected


def test_a_mistake_in_a_short_form_has_its_place():
    loaded = load(f"{HEAD}services:\n  web:\n    slo: 199%\n    calls: ['']\n".encode(), "a.yaml")
    assert [(problem.place.line, problem.place.column) for problem in loaded.problems] == [(5, 10), (6, 13)]


def places_of_short_forms():
    """Yield the route of each field that takes a mapping with a main field, and that field."""
    for field in manifest_fields().values():
        path = tuple(path_of(field.route))
        arms = shapes.at(path)
        has_own_scalar = any(not (arm.model or arm.items or arm.choices) for arm in arms)
        model = shapes.model_at(path)
        if model is not None and model.SHORT is not None and not has_own_scalar:
            yield path, model.SHORT


def path_of(route):
    path = ()
    for step in route.split("."):
        if step != "*":
            path += (step,)
        else:
            path += ("a",) if shapes.at((*path, "a")) else (0,)
    return path


@pytest.mark.tier("ci")
def test_every_short_form_is_read_wherever_its_mapping_stands():
    schema = json.loads(SCHEMA.read_text("utf-8"))
    validator = Draft202012Validator(schema)
    candidates = ("5s", "5/s", "5GB", "50%", 5, "/16", "db")
    places = dict(places_of_short_forms())
    assert len(places) > 150
    for path, short in places.items():
        words = [word for arm in shapes.at((*path, short.key)) for word in arm.choices if word != "none"]
        values = [5] if short.added else [*words, *candidates]
        value = next(value for value in values if isinstance(long_form_at(path, value), dict))
        assert long_form_at(path, value) == {short.key: 6 if short.added else value}
        for step in reversed(path):
            value = {step: value} if isinstance(step, str) else [value]
        missing = ("required", "oneOf")
        refusals = [error for error in validator.iter_errors(value) if error.validator not in missing]
        assert [error for error in refusals if tuple(error.absolute_path) == path] == []


@pytest.mark.parametrize("line", ["idempotency: no", "idempotency: natrual", "pool: many", "retries: -1"])
def test_a_word_that_means_nothing_becomes_no_protection(line):
    assert load(f"{HEAD}services: {{web: {{calls: [{{to: web, {line}}}]}}}}".encode(), "a.yaml").manifest is None


def test_an_option_takes_short_forms():
    options = ["services.web.calls[api].pool=5", "services.web.calls[api].access=read-write"]
    call = load((HEAD + SHORT).encode(), "a.yaml", parse_overrides(options)).manifest.services["web"].calls[0]
    assert (call.pool.size, call.access) == (5, "write")


def test_a_short_form_is_edited_in_place_and_grows_into_its_long_form():
    loaded = load(f"{HEAD}services:\n  web:\n    load: 5/s  # ours\n    latency: 9ms\n".encode(), "a.yaml")
    values = {("load", "peak"): "7/s", ("load", "mean"): "2/s", ("latency", "mean"): "8ms"}
    text = edited(loaded, {("services", "web", *path): value for path, value in values.items()}).manifest.document.text
    assert text.endswith("    load: {peak: 7/s, mean: 2/s}  # ours\n    latency: 8ms\n")
