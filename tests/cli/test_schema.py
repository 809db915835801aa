"""`archlint schema`."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING

import jsonschema
import pytest

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")


ROOT = Path(__file__).resolve().parents[2]


@pytest.mark.parametrize(
    ("arguments", "file"),
    [
        ((), "manifest.schema.json"),
        (("report",), "report.schema.json"),
        (("report", "--draft", "7"), "report.draft-07.schema.json"),
        (("technology",), "technology.schema.json"),
    ],
)
def test_schema_prints_the_installed_file(archlint: Run, arguments: tuple[str, ...], file: str) -> None:
    result = archlint("schema", *arguments)
    assert (result.code, result.err) == (0, "")
    assert result.out == (ROOT / "schemas" / file).read_text(encoding="utf-8")
    document = json.loads(result.out)
    jsonschema.validators.validator_for(document).check_schema(document)


def test_schema_into_a_file(archlint: Run, tmp_path: Path) -> None:
    assert archlint("schema", "report", "--output", str(tmp_path / "s.json")).out == ""
    assert json.loads((tmp_path / "s.json").read_text())["title"] == "archlint report"
