"""The editor shows what `archlint check` shows in the folder of a file's project."""

from pathlib import Path

import pytest

from archlint.cli.editing.requests import request_of_check
from archlint.cli.main import main
from archlint.editing.advice import quick_fixes
from archlint.editing.edits import edited
from archlint.editing.project import Project

NO_BACKUP = "archlint: 1\nsystem: {name: %s}\ndatastores: {db: {technology: postgresql, nodes: 2, backup: none}}\n"
OVERLOADED = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 4
    load: {peak: 1000/s}
    capacity: {per_replica: 100/s}
    calls: [{to: db, pool: 20}]
datastores:
  db: {connections: {max: 200}}
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path(".git").mkdir()


def test_each_project_gets_its_own_baseline(monkeypatch, tmp_path):
    for name in ("billing", "search", "mail"):
        Path(name).mkdir()
        Path(name, "archlint.yaml").write_text(NO_BACKUP % name)
    for name in ("billing", "search"):
        Path(name, "archlint.toml").write_text('baseline = "known.json"\n')
    # It also has entries for the others, whose configurations do not name it.
    assert main(["baseline", "write", "--baseline", "billing/known.json"]) == 0
    report = Project(request_of_check((str(tmp_path),))).report
    assert [finding.system for finding in report.unsuppressed if finding.code == "OPS010"] == ["mail", "search"]


def test_a_quick_fix_has_the_second_change(tmp_path):
    Path("archlint.yaml").write_bytes(OVERLOADED.encode())
    project = Project(request_of_check((str(tmp_path),)))
    finding = next(finding for finding in project.report.findings if finding.code == "LAW130")
    fix = next(quick_fixes(finding, project.document("archlint.yaml")))
    assert "also lower `pool.size`" in fix.title
    Path("archlint.yaml").write_text(edited(OVERLOADED, fix.edits))
    assert main(["check", "--select", "LAW130,LAW022", "--fail-on", "warning"]) == 0
