"""The site of the manual: a page for all that `explain` explains, links that hold, and a search without a network."""

from __future__ import annotations

import re
import runpy
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.engine.registration import load_registry
from archlint.knowledge.catalogue import Catalogue

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[2]
TOOL = str(ROOT / "tools" / "site.py")
LINK = re.compile(r"\]\((?!https?:|#)([^)#\s]+)")


@pytest.fixture(scope="module")
def pages() -> Path:
    subprocess.run([sys.executable, TOOL], check=True)
    return ROOT / "build" / "manual" / "pages"


def test_each_topic_has_a_page_and_each_link_holds(pages: Path) -> None:
    for folder, names in runpy.run_path(TOOL)["topics"](load_registry()).items():
        assert {f"{name}.md" for name in names} | {"index.md"} == {file.name for file in (pages / folder).iterdir()}
    broken = [
        (str(page.relative_to(pages)), target)
        for page in pages.rglob("*.md")
        for target in LINK.findall(re.sub(r"```.*?```|`[^`\n]*`", "", page.read_text("utf-8"), flags=re.DOTALL))
        if not (page.parent / target).exists()
    ]
    assert broken == []


def test_each_guide_is_in_the_menu_once(pages: Path) -> None:
    menu = re.findall(r" ([\w-]+\.md)$", (pages.parent / "mkdocs.yml").read_text("utf-8"), re.MULTILINE)
    assert sorted(menu) == sorted(page.name for page in pages.glob("*.md"))
    assert len(menu) > len(list((ROOT / "docs").rglob("*.md")))


def test_each_error_of_a_log_has_a_page(pages: Path) -> None:
    catalogue = Catalogue()
    written = "".join(file.read_text("utf-8") for file in (pages / "symptoms").iterdir()).replace("\\", "")
    limits = [f"{slug}/{limit.id}" for slug in catalogue.slugs() for limit in catalogue.limits(slug) if limit.error]
    assert [name for name in limits if f"## [{name}]" not in written] == []
    page = (pages / "symptoms" / "fatal-sorry-too-many-clients-already.md").read_text("utf-8")
    assert all(text in page for text in ("At most 100 connections", "../checks/LAW022.md", "connections-exhausted"))


@pytest.fixture(scope="module")
def site(pages: Path) -> Path:
    pytest.importorskip("zensical", reason="pip install -e '.[docs]'")
    command = [sys.executable, "-m", "zensical", "build", "--strict", "--config-file", str(pages.parent / "mkdocs.yml")]
    result = subprocess.run(command, capture_output=True, text=True, timeout=600)
    assert result.returncode == 0, result.stdout + result.stderr
    subprocess.run([sys.executable, TOOL, "finish"], check=True)
    return pages.parent / "site"


def test_the_search_finds_a_symptom_on_the_disk(site: Path) -> None:
    playwright = pytest.importorskip("playwright.sync_api")
    chromium = shutil.which("chromium")
    if chromium is None:
        pytest.skip("no Chromium on the path")
    with playwright.sync_playwright() as running:
        tab = running.chromium.launch(executable_path=chromium).new_page(offline=True)
        tab.goto((site / "index.html").as_uri())
        field = tab.get_by_placeholder("Search")
        field.wait_for(state="attached", timeout=120_000)
        tab.keyboard.press("Control+k")
        field.press_sequentially("too many clients already", delay=100, timeout=120_000)
        tab.locator("a[href*=fatal-sorry-too-many-clients]").first.wait_for(timeout=120_000)
        assert field.input_value() == "too many clients already"


def test_the_generator_takes_the_pages(site: Path) -> None:
    first = (site / "index.html").read_text(encoding="utf-8")
    assert not re.search(r"<(script|link|img)[^>]+(src|href)=\"https?://(?!localhost)[^\"]+\.(js|css|png|svg)", first)
    assert 'src="assets/worker.js"' in first


def test_findings_lead_to_their_pages(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("archlint.toml").write_text('manual = "https://docs.example.org/archlint/"\n')
    Path("archlint.yaml").write_text(
        "archlint: 1\nsystem: {name: shop}\nservices:\n"
        "  api: {calls: [{to: pay, access: write, timeout: 1s, retries: 3, idempotency: none}]}\n  pay: {}\n"
    )
    assert main(["check", "--format", "full"]) == 1
    assert "https://docs.example.org/archlint/checks/PRM070.html" in capsys.readouterr().out
    assert main(["report"]) == 0
    assert 'href="https://docs.example.org/archlint/checks/PRM070.html"' in capsys.readouterr().out
    Path("archlint.toml").write_text('manual = "javascript:alert(1)"\n')
    assert main(["check"]) == 2
    assert "`manual` must be a URL starting with https://" in capsys.readouterr().err
