"""The page shows what is accepted, why, by whom and until when, beside what to fix first."""

from __future__ import annotations

import re
from html import unescape
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
system: {name: shop, slo: 99.9%}
flows: {buy: {entry: web, peak: 20/s, slo: 99.9%}}
services:
  web:
    # archlint: ignore[LAW120] REASON
    replicas: 1
    calls: [{to: stock, timeout: 1s}, {to: prices, timeout: 1s}]
  stock: {replicas: 1}
  prices: {replicas: 1}
waivers:
  - {check: LAW120, path: services.stock, reason: it is being replaced, owner: storage, until: UNTIL}
"""


@pytest.fixture
def report(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def page_of(reason="it restarts in seconds", until="2999-05-01", *, has_baseline=False):
        Path("archlint.yaml").write_text(MANIFEST.replace("REASON", reason).replace("UNTIL", until), encoding="utf-8")
        options = ("--baseline", "baseline.json") if has_baseline else ()
        if has_baseline:
            assert archlint("baseline", "write", "--baseline", "baseline.json").code == 0
        return archlint("report", *options).out

    return page_of


def column(page):
    return page.partition('<div class="accepted">')[2].partition("</div>")[0]


def rows(page):
    body = page.partition('<section id="accepted">')[2].partition("</section>")[0].partition("<tbody>")[2]
    return [unescape(re.sub(r"<[^>]*>", " ", row)) for row in body.split("</tr>")[:-1]]


def test_each_way_to_accept_a_risk_is_listed_with_its_terms(report):
    page = report(has_baseline=True)
    by_name = {name: [row for row in rows(page) if f"'{name}'" in row] for name in ("web", "stock", "prices")}
    assert any("it restarts in seconds" in row for row in by_name["web"])
    assert any(all(part in row for part in ("being replaced", "storage", "1 May 2999")) for row in by_name["stock"])
    assert any("Baseline" in row for row in by_name["prices"])
    assert "it restarts in seconds" in column(page)
    assert "it is being replaced" in column(page)


def test_an_open_finding_or_an_expired_waiver_is_not_accepted(report):
    assert ["'web'" in row for row in rows(report(until="2001-05-01"))] == [True]


def test_a_reason_stays_text(report):
    reason = "<img src=x onerror=alert(1)> `a` &amp; </td>"
    page = report(reason)
    assert "<img" not in page
    assert reason in unescape(column(page))
    assert any(reason in row for row in rows(page))


def test_without_accepted_risks_the_page_has_no_part_for_them(archlint, tmp_path):
    path = tmp_path / "archlint.yaml"
    path.write_text("archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 1}}\n", encoding="utf-8")
    assert "Accepted" not in archlint("report", str(path)).out
