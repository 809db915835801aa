"""Fixtures that import deployment files and return the draft or its findings."""

from __future__ import annotations

import datetime
import json

import pytest

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest, import_sources
from archlint.queries.drafted import check_from


@pytest.fixture
def draft(tmp_path):
    def drafted(source, files, **options):
        for name, content in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(content if isinstance(content, str) else json.dumps(content))
        imported = import_sources([SourceRequest(source, (str(tmp_path),))], flows=False, **options)
        assert not imported.errors
        return imported.finished.data

    return drafted


CODES = ("OPS032", "OPS080", "OPS082", "OPS093", "OPS095", "OPS096", "OPS097", "OPS098", "OPS099", "OPS100", "OPS101")


@pytest.fixture
def judged(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def judge(files, codes=CODES):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        request = Request(paths=(".",), today=datetime.date(2026, 11, 20))
        report, imported = check_from([SourceRequest("auto", (".",))], request, objective="99.9%")
        assert (imported.errors, report.faults) == ((), ())
        assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
        return [finding for finding in report.findings if finding.code in codes]

    return judge
