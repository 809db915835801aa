"""With fields set to `none`, `unlimited` or 0, no command crashes and no check fails.

Without `--tier`, this runs on every manifest among the fixtures. `--seed` also chooses the fields.
"""

import json
from pathlib import Path
from random import Random

import pytest

from archlint.engine import exit_codes
from archlint.gate.attribution import causes
from archlint.manifest.text.reader import read
from tests.support.edge_values import edge_changes, edge_manifests, is_valid
from tests.support.fixture_cases import parts_of
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
FILE = "archlint.yaml"
LARGEST_IN_CI = 1500
"""In bytes. A whole system takes twenty times as long as the fixture of a check."""
COMMANDS = (
    "check --new-since HEAD",
    "slo",
    "slo --format prometheus",
    "impact",
    "impact --slow {component}",
    "headroom",
    "headroom --after zone-loss",
    "cost",
    "graph",
    "report",
    "runbook",
    "obligations",
    "obligations --guarantees",
    "export",
    f"catalog patterns --recognised {FILE}",
    "baseline write",
)


def manifest_names():
    files = (file for file in sorted(FIXTURES.rglob("*.yaml")) if "expected" not in file.name)
    manifests = (file for file in files if b"archlint: 1" in file.read_bytes().splitlines())
    for file in manifests:
        marks = [pytest.mark.tier("all")] if file.stat().st_size > LARGEST_IN_CI else []
        yield pytest.param(file.relative_to(FIXTURES).as_posix(), marks=marks)


def as_files(document):
    return {FILE: json.dumps(document, default=str, indent=1)}


def assert_no_failure(archlint, command, document):
    write(as_files(document))
    result = archlint(*command.split())
    assert result.code != exit_codes.INTERNAL, f"`{command}` in {Path.cwd()}\n{result.out[-2000:]}{result.err}"
    assert not result.err.startswith("Usage:"), result.err


@pytest.mark.tier("ci", one_in=150)
@pytest.mark.parametrize("name", list(manifest_names()))
def test_edge_values_fail_no_command(archlint, monkeypatch, pytestconfig, name):
    # A variant has dozens of edits. Seven cases in eight roll back only those near a finding, and the first three.
    if Random(f"{pytestconfig.option.seed} {name} rollbacks").randrange(8):
        monkeypatch.setattr(causes, "_MAX_TRIED", 3)
    manifest, files, base_files = parts_of(FIXTURES / name)
    document = read(manifest.encode(), FILE).data
    if not isinstance(document, dict) or not is_valid(document):
        pytest.skip("the fixture shows an error in a manifest")
    random = Random(f"{pytestconfig.option.seed} {name}")
    variants = list(edge_manifests(document, random))
    components = [name for section in ("services", "datastores", "caches") for name in document.get(section) or ()]
    commit(files | as_files(document) | base_files)
    write(files)
    for variant in variants:
        assert_no_failure(archlint, "check --format full", variant)
    for command in COMMANDS:
        component = random.choice(components or ["missing"])
        assert_no_failure(archlint, command.format(component=component), random.choice(variants))


def test_unset_fields_are_changed_too():
    document = {"archlint": 1, "system": {"name": "shop"}, "services": {"web": {"calls": [{"to": "web"}]}}}
    of_call = {(*change.path[4:], change.value) for change in edge_changes(document) if "calls" in change.path}
    assert of_call >= {("pool", "none"), ("pool", "size", 0), ("retries", "attempts", "unlimited"), ("share", "100%")}
    variants = list(edge_manifests(document, Random(0)))
    assert all(map(is_valid, variants))
    assert "none" in variants[0]["services"]["web"].values()
