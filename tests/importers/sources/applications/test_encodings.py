"""Application code gives the same finding in each encoding that editors save."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

CODE = """\
import stripe
from tenacity import retry, stop_after_attempt

@retry(stop=stop_after_attempt(3))
def créer(montant):
    année = stripe.Charge.create(amount=montant)
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16", "utf-16-be", "latin-1"])
def test_a_function_with_an_accent_in_its_name_is_read(archlint, tmp_path, monkeypatch, encoding):
    monkeypatch.chdir(tmp_path)
    Path("compose.yaml").write_text("services:\n  web:\n    build: .\n")
    Path("Dockerfile").write_text("FROM python:3.15\nCOPY . .\n")
    Path("requirements.txt").write_text("stripe\ntenacity\n")
    Path("pay.py").write_text(CODE, encoding=encoding)
    findings = json.loads(archlint("check", "--from", "auto", "--format", "json").out)["findings"]
    assert [(found["line"], found["column"]) for found in findings if found["code"] == "PRM070"] == [(6, 5)]
