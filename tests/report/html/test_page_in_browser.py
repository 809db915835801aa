"""The page in a real browser: no error, filters and links work, nothing of a manifest runs, axe finds nothing serious.

`make test-real` installs the Python packages. It runs where a Chromium is on the path.
"""

from __future__ import annotations

import shutil
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from archlint.cli.main import main
from archlint.queries.review import Review
from archlint.report.diagram.svg import svg
from archlint.report.html.page import page

playwright = pytest.importorskip("playwright.sync_api")
CHROMIUM = shutil.which("chromium") or shutil.which("google-chrome")
pytestmark = [pytest.mark.tier("ci"), pytest.mark.skipif(CHROMIUM is None, reason="no Chromium on the path")]
QUIET = ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync"]  # fmt: skip
ROOT = Path(__file__).resolve().parents[3]
RISKY = ROOT / "fixtures" / "systems" / "payments-risky.archlint.yaml"


@pytest.fixture(scope="module")
def browser() -> Iterator[Any]:
    with playwright.sync_playwright() as running:
        found = running.chromium.launch(executable_path=CHROMIUM, args=QUIET)
        yield found
        found.close()


@pytest.fixture
def shown(browser: Any, tmp_path: Path, reviewed: Callable[[Path], Review]) -> Callable[..., tuple[Any, list[str]]]:
    """Opens the page of a manifest; what the browser complains of comes into the list."""

    def show(manifest: Path, **settings: Any) -> tuple[Any, list[str]]:
        file = tmp_path / "report.html"
        file.write_text(page(reviewed(manifest)), encoding="utf-8")
        tab = browser.new_page(**settings)
        said = list[str]()
        tab.on("console", lambda message: said.append(message.text) if message.type in ("error", "warning") else None)
        tab.on("pageerror", lambda error: said.append(str(error)))
        tab.on("dialog", lambda dialog: (said.append(dialog.message), dialog.dismiss()))
        tab.goto(file.as_uri())
        return tab, said

    return show


def test_filters_links_and_failures_work(shown: Any) -> None:
    tab, said = shown(RISKY)
    every = tab.locator(".finding:visible").count()
    tab.click(".filter [data-severity=error]")
    errors = tab.locator(".finding:visible").count()
    assert 0 < errors < every
    assert errors == tab.locator(".finding[data-severity=error]").count()
    last = tab.locator(".finding[data-severity=warning]").last.get_attribute("id")
    tab.evaluate(f"location.hash = '#{last}'")
    tab.wait_for_selector(f"#{last}[open]")
    assert tab.locator(".finding:visible").count() == every
    first = tab.locator("#worst button").first
    name = first.inner_text()
    first.click()
    assert tab.locator("#told h3").inner_text().startswith(f"{name} is down")
    tab.keyboard.press("Escape")
    assert tab.locator("#told").is_hidden()
    assert said == []


def test_nothing_of_a_manifest_runs(shown: Any, hostile: Path) -> None:
    tab, said = shown(hostile)
    assert tab.evaluate("document.querySelectorAll('button, summary').forEach(one => one.click()) ?? 'all'") == "all"
    assert said == []


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("scheme", ["light", "dark"])
@pytest.mark.parametrize("width", [390, 1400])
def test_no_serious_barrier(shown: Any, scheme: str, width: int) -> None:
    axe = pytest.importorskip("axe_playwright_python.sync_playwright")
    tab, _ = shown(RISKY, color_scheme=scheme, viewport={"width": width, "height": 900})
    found = axe.Axe().run(tab).response["violations"]
    assert [(one["id"], one["nodes"][0]["html"]) for one in found if one["impact"] in ("serious", "critical")] == []
    assert tab.evaluate("document.documentElement.scrollWidth") <= width


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("name", ["payments-risky", "parcels"])
def test_the_answers_of_a_review_fit_the_first_screen(shown: Any, name: str) -> None:
    tab, _ = shown(RISKY.with_name(f"{name}.archlint.yaml"), viewport={"width": 1400, "height": 800})
    for part in ("h1", ".flows", ".risks", ".fix"):
        box = tab.locator(part).bounding_box()
        assert box["y"] + box["height"] <= 800


def test_the_payments_example_does_not_scroll_sideways(shown: Any) -> None:
    """1280px is the narrowest window that gets the wide layout."""
    tab, _ = shown(ROOT / "examples" / "payments" / "archlint.yaml", viewport={"width": 1280, "height": 900})
    assert tab.evaluate("document.documentElement.scrollWidth") <= 1280
    tab.evaluate("document.querySelectorAll('details').forEach(one => one.open = true)")
    assert tab.evaluate("document.documentElement.scrollWidth") <= 1280


def test_each_button_of_a_failure_answers(shown: Any) -> None:
    tab, _ = shown(RISKY)
    names = "([kind]) => [...document.querySelectorAll(`[data-${kind}]`)].map(one => one.dataset[kind])"
    assert set(tab.evaluate(names, ["ask"])) <= set(tab.evaluate(names, ["outage"]))


def test_a_group_of_a_large_picture_opens(shown: Any, tmp_path: Path) -> None:
    file = tmp_path / "large.archlint.yaml"
    chain = "".join(f"  s{n}: {{owner: team-{n // 10}, calls: [s{n + 1}]}}\n" for n in range(70))
    file.write_text(f"archlint: 1\nsystem: {{name: large}}\nservices:\n{chain}  s70: {{}}\n")
    tab, said = shown(file)
    tab.click("[data-group=team-1]")
    assert tab.locator(".picture [data-name]:visible").count() == 10 + 2
    tab.click(".views [open] [data-name=s12]")
    assert tab.locator("#told h3").inner_text().startswith("s12 is down")
    assert tab.locator(".views [open] g.failing").count() == 3
    tab.press(".views [open] summary", "Enter")
    assert tab.locator(".picture [data-name]:visible").count() == 71
    assert said == []


COVERED = """() => {
  const labels = [...document.querySelectorAll("text")].map(one => [one.textContent, one.getBoundingClientRect()]);
  const meet = (a, b) => a.left < b.right - 1 && b.left < a.right - 1 && a.top < b.bottom - 2 && b.top < a.bottom - 2;
  const others = labels.map(([, box]) => box);
  for (const line of document.querySelectorAll(".edge")) {
    const matrix = line.getScreenCTM(), length = line.getTotalLength();
    for (let at = 0; at < length; at += 4) {
      const {x, y} = line.getPointAtLength(at).matrixTransform(matrix);
      others.push({left: x, right: x, top: y, bottom: y});
    }
  }
  return labels.filter(([, box]) => others.some(other => other !== box && meet(box, other))).map(([text]) => text);
}"""


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("file", sorted(RISKY.parent.glob("*.archlint.yaml")), ids=lambda file: file.name)
def test_no_label_is_covered(browser: Any, reviewed: Callable[[Path], Review], file: Path) -> None:
    tab = browser.new_page(viewport={"width": 2400, "height": 1600})
    tab.set_content(svg(reviewed(file).graph))
    assert tab.locator(".edge").count()
    assert tab.evaluate(COVERED) == []


BROKEN_WORDS = """() => {
  const broken = [], walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  while (walker.nextNode()) {
    const node = walker.currentNode, range = document.createRange();
    if (!node.parentElement.checkVisibility() || node.parentElement.closest('svg')) continue;
    for (const word of node.data.matchAll(/[A-Za-z]{2,}/g)) {
      range.setStart(node, word.index);
      range.setEnd(node, word.index + word[0].length);
      if (new Set([...range.getClientRects()].map(box => Math.round(box.top))).size > 1) broken.push(word[0]);
    }
  }
  return broken;
}"""


def test_a_large_draft_has_groups_by_its_modules_and_breaks_no_word(browser: Any, tmp_path: Path) -> None:
    for root in ("billing", "parcel_tracking", "warehouse"):
        (tmp_path / root).mkdir()
        (tmp_path / root / "main.tf").write_text(
            'provider "aws" {}\n'
            + "".join(
                f'resource "aws_db_instance" "northern_logistics_production_{root}_records_{number}" {{\n'
                '  engine = "postgres"\n  backup_retention_period = 0\n}\n'
                for number in range(12)
            )
        )
    file = tmp_path / "page.html"
    assert main(["report", "--from", "auto", str(tmp_path), "--objective", "99.9%", "-o", str(file)]) == 0
    tab = browser.new_page(viewport={"width": 1400, "height": 1000})
    tab.goto(file.as_uri())
    groups = tab.locator(".picture [data-group]").all_text_contents()
    assert [group.rpartition("/")[2] for group in groups] == ["billing", "parcel_tracking", "warehouse"]
    assert "has no backup" in tab.inner_text("ol.fix")
    assert tab.evaluate(BROKEN_WORDS) == []
    for element in (tab.locator("html"), tab.locator(".picture").first):
        assert element.evaluate("element => element.scrollWidth <= element.clientWidth")
