"""Small systems as people write them: each check reports its risk, and no other way to do it right.

A row names its `system`; `passes`, `reports` or `informs` (reports only information) holds a manifest without its
first two lines.
"""

from __future__ import annotations

from collections import Counter
from pathlib import Path
from typing import Any

import pytest
import yaml

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registration import load_registry
from archlint.plugin import INFO
from archlint.testing import lint, whole

CHECKS = Path(__file__).parents[3] / "fixtures" / "checks"
ROWS = [
    {"check": file.parts[-3], **row}
    for file in sorted(CHECKS.glob("*/audit/systems.yaml"))
    for row in yaml.load(file.read_bytes(), yaml.CSafeLoader)
]
REGISTRY = load_registry()


@pytest.mark.parametrize("row", ROWS, ids=lambda row: f"{row['check']}-{row['system']}")
def test_a_check_reports_only_its_risk(row: dict[str, Any]) -> None:
    text = row.get("reports") or row.get("informs") or row["passes"]
    report = lint(whole(text), select=(row["check"],), registry=REGISTRY)
    found = {finding.code for finding in report.findings}
    assert not found & MANIFEST_ERRORS.keys()
    assert report.faults == ()
    assert found == (set() if "passes" in row else {row["check"]})
    assert "informs" not in row or {finding.severity for finding in report.findings} == {INFO}


def test_every_check_has_three_healthy_systems() -> None:
    safe = (file for file in CHECKS.glob("*/safe*.yaml") if ".expected" not in file.suffixes)
    healthy = Counter([*(file.parent.name for file in safe), *(row["check"] for row in ROWS if "passes" in row)])
    assert [check.code for check in REGISTRY.checks if healthy[check.code] < 3] == []
