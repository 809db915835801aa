"""Hard limits apply to the values in deployment files."""

from __future__ import annotations

from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.testing import TODAY, lint
from tests.support.deployments.capped_values import CASES, with_value

pytestmark = pytest.mark.tier("ci")


def files_with_findings(folder, name, text, value):
    (folder / name).write_text(with_value(text, value))
    (folder / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\nfrom: auto\n")
    report = run(Request(today=TODAY, paths=(str(folder / "archlint.yaml"),), select=("LIM001",)))
    assert not report.faults
    return [(finding.code, Path(finding.file).name) for finding in report.findings]


@pytest.mark.parametrize(("name", "text", "most"), CASES)
def test_a_value_above_its_limit_is_reported_once(name, text, most, tmp_path):
    assert files_with_findings(tmp_path, name, text, most + 1 + most // 1000) == [("LIM001", name)]
    assert files_with_findings(tmp_path, name, text, most) == []


def test_a_declared_retention_may_describe_another_backup_service():
    store = "{technology: rds, backup: {every: 1d, retention: 90d}}"
    assert not lint(f"archlint: 1\nsystem: {{name: shop}}\ndatastores: {{db: {store}}}", select=("LIM001",)).findings
