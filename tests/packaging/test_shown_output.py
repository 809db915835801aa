"""Pages of docs/ show what archlint says today. `tools/shown_output.py` writes it."""

import runpy
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
TOOL = runpy.run_path(str(ROOT / "tools" / "shown_output.py"))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("page", TOOL["PAGES"])
def test_the_output_is_that_of_its_command(page):
    text = (ROOT / "docs" / page).read_text(encoding="utf-8")
    assert TOOL["refreshed"](text) == text


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("name", "arguments"), TOOL["PICTURES"].items())
def test_the_picture_is_that_of_its_command(name, arguments):
    assert (ROOT / "docs" / name).read_text(encoding="utf-8") == TOOL["output"](arguments) + "\n"
