from __future__ import annotations

import datetime
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from archlint.drift.report import as_json, as_text
from archlint.drift.run import find_drift
from archlint.editing.questions import ask
from archlint.engine.request import Request
from archlint.importers.importing import Imported, SourceRequest, import_sources
from archlint.importers.selection.record import Choice
from archlint.manifest.loading import load
from archlint.queries.drafted import check_from
from archlint.report import FORMATS, RenderOptions, render

TODAY = datetime.date(2026, 11, 15)

Printed = Callable[..., dict[str, str]]


def all_that_is_printed(source: str, path: Path, manifest: Path | None = None) -> dict[str, str]:
    """What archlint writes of another tool's files, by the command or the format that writes it."""
    asked = [SourceRequest(source, (str(path),))]
    request = Request(paths=(str(path),), today=TODAY, profile="strict", allow_empty=True)
    report, imported = check_from(asked, request)
    text = imported.text()
    texts = {"draft": text, "remarks": "\n".join(map(str, imported.remarks))}
    for format in FORMATS:
        texts[format] = render(report, format, RenderOptions(show_unknown=True))
    if imported.components:
        texts["questions"] = str(ask(text, "draft", TODAY))
    if imported.components and manifest is not None:
        drift = find_drift(str(manifest), asked, {})
        texts["drift"] = as_text(drift.manifest, drift.drifts) + as_json(drift.manifest, drift.drifts)
    return texts


@pytest.fixture
def searched(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., Imported]:
    """Writes files by their paths into a folder, and imports all that is found there."""
    monkeypatch.chdir(tmp_path)

    def search(files: dict[str, str], source: str = "auto", **choice: Any) -> Imported:
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_bytes(text.encode())
        imported = import_sources([SourceRequest(source, (".",))], "test", choice=Choice(**choice))
        assert imported.errors == ()
        assert not imported.components or load(imported.text().encode(), "draft").problems == ()
        return imported

    return search


@pytest.fixture
def printed() -> Printed:
    return all_that_is_printed
