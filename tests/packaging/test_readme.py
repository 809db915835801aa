"""What README.md shows is what archlint says."""

from __future__ import annotations

import re
import runpy
from pathlib import Path

import click
import pytest

from archlint.cli.main import group

ROOT = Path(__file__).resolve().parents[2]
TOOL = runpy.run_path(str(ROOT / "tools" / "readme.py"))


@pytest.mark.tier("ci")
def test_the_output_of_the_example_is_real() -> None:
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    assert TOOL["refreshed"](text) == text


def test_each_command_and_each_page_has_its_row() -> None:
    text = (ROOT / "docs" / "reference" / "commands.md").read_text(encoding="utf-8")
    rows = "\n".join(re.findall(r"^\|.*", text, re.MULTILINE))
    commands = group.list_commands(click.Context(group))
    assert [name for name in commands if f"`{name}`" not in rows] == []
    index = (ROOT / "docs" / "index.md").read_text(encoding="utf-8")
    pages = [page.relative_to(ROOT / "docs").as_posix() for page in (ROOT / "docs").rglob("*.md")]
    assert [page for page in pages if f"({page})" not in index and "/fields/" not in page] == ["index.md"]


def test_the_first_example_has_the_three_findings_that_the_text_names() -> None:
    shown = (ROOT / "README.md").read_text(encoding="utf-8").partition("\n## ")[0]
    assert re.findall(r"(?:error|warning) ([A-Z]{3}\d{3})", shown) == ["LIM170", "PRM070", "LAW120"]


def test_the_first_screen_leads_from_the_installation_to_the_gate() -> None:
    shown = (ROOT / "README.md").read_text(encoding="utf-8").partition("\n## ")[0]
    steps = ("pip install .", "make test", "shown: payments", "shown: screen", "`archlint gate`", "shown: gate")
    positions = [shown.index(step) for step in steps]
    assert positions == sorted(positions)


def _anchors(page: Path) -> set[str]:
    headings = re.findall(r"^#+ (.*)", page.read_text(encoding="utf-8"), re.MULTILINE)
    return {re.sub(r"[^\w -]", "", heading.lower()).replace(" ", "-") for heading in headings}


def test_each_link_of_the_manual_leads_somewhere() -> None:
    broken = []
    for page in (*ROOT.glob("*.md"), *ROOT.glob("*/README.md"), *(ROOT / "docs").rglob("*.md")):
        text = re.sub(r"```.*?```", "", page.read_text(encoding="utf-8"), flags=re.DOTALL)
        for file, anchor in re.findall(r"\]\(([\w./-]*)(?:#([\w-]+))?\)", text):
            target = page.parent / file if file else page
            if not target.exists() or (anchor and anchor not in _anchors(target)):
                broken.append(f"{page.name}: {file}#{anchor}")
    assert broken == []
