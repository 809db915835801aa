"""Each file of fixtures/imports with a draft beside it is drafted as it stands there, to the byte.

`UPDATE_GOLDEN=1` writes the drafts anew.
"""

from __future__ import annotations

import os
from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.importers.importing import SourceRequest, import_sources
from archlint.manifest.loading import load
from archlint.plugin import ERROR

FIXTURES = Path(__file__).parents[3] / "fixtures" / "imports"
SUFFIX = ".draft.yaml"
STATED_RISKS = {"terraform/shop.json": [("OPS010", "legacy")]}
"""Errors that the source itself states: a database that keeps its backups for 0 days."""
CASES = sorted(
    path
    for path in FIXTURES.glob("*/*")
    if not path.name.endswith(SUFFIX) and (path.parent / f"{path.stem}{SUFFIX}").exists()
)


def ident(path: Path) -> str:
    return f"{path.parent.name}/{path.name}"


@pytest.mark.tier("ci")
@pytest.mark.parametrize("path", CASES, ids=ident)
def test_a_file_is_drafted_as_it_stands_beside_it(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(path.parent)
    text = import_sources([SourceRequest(path.parent.name, (path.name,))]).text()
    golden = path.parent / f"{path.stem}{SUFFIX}"
    if os.environ.get("UPDATE_GOLDEN"):
        golden.write_text(text, encoding="utf-8")
    assert text == golden.read_text(encoding="utf-8")


@pytest.mark.tier("ci")
@pytest.mark.parametrize("path", CASES, ids=ident)
def test_a_draft_is_valid_and_fails_no_build(path: Path) -> None:
    golden = (path.parent / f"{path.stem}{SUFFIX}").read_bytes()
    assert load(golden, "draft").problems == ()
    import datetime

    report = run(Request(today=datetime.date(2026, 11, 15), paths=("-",), stdin=golden))
    errors = [(finding.code, finding.component) for finding in report.findings if finding.severity == ERROR]
    assert errors == STATED_RISKS.get(f"{path.parent.name}/{path.name}", [])
    assert report.faults == ()


@pytest.mark.tier("ci")
@pytest.mark.parametrize("path", CASES, ids=ident)
def test_auto_recognises_a_file_as_its_own_source_alone(path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(path.parent)
    assert list(import_sources([SourceRequest("auto", (path.name,))]).sources) == [path.parent.name]
