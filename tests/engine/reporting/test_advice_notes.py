"""The notes on settings that `--block` or the selection of checks override."""

from __future__ import annotations

import json
import re

import pytest

from tests.support.gate.one_service import manifest
from tests.support.gate.repository import commit, write

pytestmark = pytest.mark.usefixtures("repository")


def named(archlint, command: str) -> list[list[str]]:
    """Return the selectors in each note of a run."""
    notes = json.loads(archlint(*command.split(), "--format", "json").out).get("notes", [])
    return [re.findall(r"\b(?:CORE|ALL|[A-Z]{3}(?:\d{3}(?:/[\w-]+)?)?)\b", note) for note in notes]


@pytest.mark.parametrize("command", ["check", "gate --allow-new-ignores"])
@pytest.mark.parametrize(
    ("configuration", "options", "expected"),
    [
        ('block = ["CORE", "LAW130", "KUB"]', "--block CORE", [["LAW130", "KUB"]]),
        ('block = ["CORE", "LAW130"]', "", []),
        ('block = ["CORE", "LAW130"]', "--block ALL", []),
        ('block = ["LAW120", "single-point-of-failure", "LIM190/spread"]', "--block LAW,LIM190", []),
        ('block = ["LIM190"]', "--block LIM190/spread", [["LIM190"]]),
        ('ignore = ["LAW120"]', "--block CORE", [["LAW120"]]),
        ('ignore = ["LIM190/spread"]', "--block CORE", [["LIM190/spread"]]),
        ('ignore = ["LAW020"]', "--block CORE", []),
        ('block = ["LAW120", "PRM070"]', "--select LAW", [["PRM070"]]),
        ("", "--block LAW120 --ignore LAW", [["LAW120"]]),
        ("", "--block ALL", []),
    ],
)
def test_overridden_settings_are_named(command, configuration, options, expected, archlint):
    commit({"archlint.yaml": manifest(3), "archlint.toml": configuration})
    write({"archlint.yaml": manifest(4)})
    assert named(archlint, f"{command} {options}") == expected


def test_a_rule_that_is_off_by_default_is_named(archlint):
    rule = "{code: ACM101, name: big, select: Service, condition: instances.least < 8, message: big, default: false}"
    write({"archlint.yaml": manifest(3), "rules.yaml": f"rules: [{rule}]", "archlint.toml": 'rules = "rules.yaml"'})
    assert named(archlint, "check --block CORE,ACM") == [["ACM101"]]
    assert named(archlint, "check --block CORE,ACM --extend-select ACM") == []


def test_the_manifest_that_lacks_a_check_is_named(archlint):
    configuration = '[per-file-ignores]\n"pay/" = ["LAW120"]'
    write({"archlint.yaml": manifest(3), "pay/archlint.yaml": manifest(3, "pay"), "archlint.toml": configuration})
    assert "pay/archlint.yaml" in archlint("check", "--block", "CORE").err
