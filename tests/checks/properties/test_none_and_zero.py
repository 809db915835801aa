"""A `none` or a 0 that mitigates nothing leaves the finding of a risky fixture in place."""

import json
from dataclasses import fields
from itertools import product
from pathlib import Path

import pytest

from archlint.engine import exit_codes
from archlint.engine.configuration.options import option_name
from archlint.engine.running.deferral import deferred_checks, load_check
from archlint.manifest.text.reader import read
from archlint.manifest.text.short_forms import spelled_out
from tests.support.edge_values import edge_changes, with_changes

CHECKS = Path(__file__).resolve().parents[3] / "fixtures" / "checks"


def codes_of(archlint, text, code):
    result = archlint("check", "-", "--select", code, "--format", "json", stdin=text.encode())
    assert result.code in (0, 1), result.err
    return {finding["code"] for finding in json.loads(result.out)["findings"]}


@pytest.mark.parametrize(
    ("code", "field", "value"),
    [
        ("PRM083", "pool", "none"),
        ("LAW024", "bulkhead", "none"),
        ("LAW028", "cells", "none"),
        ("CAP010", "measured", "none"),
        ("OPS041", "disk.size", 0),
        ("LIM107", "disk.size", 0),
    ],
)
def test_the_finding_stays(archlint, code, field, value):
    document = spelled_out(read((CHECKS / code / "risky.yaml").read_bytes(), "a.yaml").data)
    steps = tuple(field.split("."))
    of_field = (change for change in edge_changes(document) if change.path[-len(steps) :] == steps)
    edited = with_changes(document, [change for change in of_field if change.value == value])
    assert edited != document
    assert code in codes_of(archlint, json.dumps(edited, default=str), code)


@pytest.mark.parametrize(("technology", "codes"), [("api-gateway", {"LIM180"}), ("envoy", set())])
def test_timeout_none_lifts_a_default_but_no_quota(archlint, technology, codes):
    manifest = f"""
archlint: 1
system: {{name: shop}}
networks: {{edge: {{kind: gateway, technology: {technology}, timeout: none}}}}
services: {{ingest: {{technology: lambda, timeout: 60s}}}}
flows: {{send: {{entry: ingest, through: [edge]}}}}
"""
    assert codes_of(archlint, manifest, "LIM180") == codes


@pytest.mark.tier("ci")
def test_an_option_of_zero_fails_no_check(archlint, tmp_path):
    configuration = tmp_path / "archlint.toml"
    for code, check in deferred_checks().items():
        numbers = [field.name for field in fields(load_check(check).options) if type(field.default) in (int, float)]
        for name, fixture in product(numbers, ("risky.yaml", "safe.yaml")):
            configuration.write_text(f"[checks.{code}]\n{option_name(name)} = 0\n", encoding="utf-8")
            result = archlint("check", CHECKS / code / fixture, "--select", code, "--config", configuration)
            assert result.code != exit_codes.INTERNAL, (code, name, result.out, result.err)
