"""The page of `archlint report`: whole, the same each time, with the figures of the other commands, and harmless."""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from functools import cache
from html.parser import HTMLParser
from pathlib import Path

import pytest

from archlint.engine.reporting.causes import distinct_findings
from archlint.queries.review import Review
from archlint.report.html.markup import EMPTY
from archlint.report.html.page import page

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[3]
SYSTEMS = sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml"))
FOR_THE_WORST = "For the worst failure"
Reviewed = Callable[[Path], Review]


class Page(HTMLParser):
    """The elements of a page, each with its attributes and all text inside; wrong nesting fails."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.open: list[str] = []
        self.elements: list[tuple[str, dict[str, str | None], list[str]]] = []
        self._inside: list[list[str]] = []
        self.feed(text)
        assert self.open == []

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs), []))
        if tag not in EMPTY:
            self.open.append(tag)
            self._inside.append(self.elements[-1][2])

    def handle_startendtag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        self.elements.append((tag, dict(attrs), []))

    def handle_endtag(self, tag: str) -> None:
        assert self.open.pop() == tag
        self._inside.pop()

    def handle_data(self, data: str) -> None:
        for texts in self._inside:
            texts.append(data)

    def ids(self) -> list[str]:
        return [found["id"] or "" for _, found, _ in self.elements if "id" in found]

    def text(self, tag: str) -> list[str]:
        return ["".join(texts) for name, _, texts in self.elements if name == tag]


@pytest.fixture(scope="module")
def reviewed_once(reviewed: Reviewed) -> Reviewed:
    """For the systems of the fixtures, whose reviews take seconds."""
    return cache(reviewed)


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("path", SYSTEMS, ids=lambda path: path.name.partition(".")[0])
def test_each_system_has_a_whole_page(path: Path, reviewed_once: Reviewed) -> None:
    found = reviewed_once(path)
    text = page(found)
    read = Page(text)
    assert len(read.ids()) == len(set(read.ids()))
    links = {link["href"] for name, link, _ in read.elements if name == "a" and (link["href"] or "").startswith("#")}
    assert {link[1:] for link in links if link} <= set(read.ids())
    assert sum(found_.get("class") == "finding" for _, found_, _ in read.elements) == len(
        distinct_findings(found.report.findings)
    )
    for _, attributes, _ in read.elements:
        if "data-states" in attributes:
            assert isinstance(json.loads(attributes["data-states"] or ""), dict)
    assert not re.search(r"""(src|href)=["']?(https?:)?//""", text.replace("http://www.w3.org/2000/svg", ""))


def test_the_same_review_gives_the_same_page(reviewed: Reviewed, reviewed_once: Reviewed) -> None:
    path = ROOT / "fixtures" / "systems" / "payments-risky.archlint.yaml"
    assert page(reviewed(path)) == page(reviewed_once(path))


def test_text_of_a_manifest_stays_text(hostile: Path, reviewed: Reviewed) -> None:
    text = page(reviewed(hostile))
    read = Page(text)
    assert len(read.text("script")) == 1
    assert "img" not in {name for name, _, _ in read.elements}
    assert "alert(" not in read.text("script")[0]
    assert not [name for _, attributes, _ in read.elements for name in attributes if name.startswith("on")]
    assert "<img src=x onerror=alert(3)>" in "".join(read.text("main"))
    assert "\u202e" not in text


def test_the_headline_is_about_objectives_and_the_gate_comes_after(tmp_path: Path, reviewed: Reviewed) -> None:
    """200 requests a second against 2 replicas of 50: gives at half of the peak."""
    path = tmp_path / "archlint.yaml"
    path.write_text(
        """
archlint: 1
system: {name: shop}
services:
  api: {tier: critical, replicas: 2, load: {peak: 200/s}, capacity: {per_replica: 50/s}}
  help: {replicas: 2, load: {peak: 1/s}, capacity: {per_replica: 50/s}}
flows: {buy: {entry: api, peak: 200/s, slo: 99%}, ask: {entry: help, peak: 1/s, slo: 99%}}
""",
        encoding="utf-8",
    )
    read = Page(page(reviewed(path)))
    assert read.text("h1") == ["Flow 'buy' may miss its SLO. 'api' exceeds a limit at peak load."]
    assert read.text("tr")[1].startswith("buyUncertain overloaded at peak99%")
    assert "0.5x api capacity" in read.text("td")
    (main,) = read.text("main")
    parts = (
        "Worst failure",
        "Saturated at today's peak load: 'api' capacity",
        "CostUnknown",
        "Fix first",
        "Failed: 1 error",
    )
    assert sorted(parts, key=main.index) == list(parts)


@pytest.mark.parametrize(
    ("objective", "headline"),
    [
        (", slo: 99.9%", "Flow 'buy' misses its SLO."),
        (", slo: 90%", "Flow 'buy' is likely to meet its SLO."),
        (", slo: {availability: 90%, latency_p99: 1s}", "Flow 'buy' needs more data for an SLO verdict."),
        ("", "No SLO is set."),
    ],
)
def test_the_first_screen_says_what_users_lose(
    tmp_path: Path, reviewed: Reviewed, objective: str, headline: str
) -> None:
    """1% of a year are 3.7 days."""
    path = tmp_path / "archlint.yaml"
    path.write_text(
        f"""
archlint: 1
system: {{name: shop}}
flows: {{buy: {{entry: api, peak: 20/s{objective}}}}}
services: {{api: {{replicas: 3, zones: [a, b, c], cost: 90 USD/month, calls: [{{to: psp, timeout: 500ms}}]}}}}
externals: {{psp: {{measured: {{availability: 99%}}, cost: 10 USD/month}}}}
""",
        encoding="utf-8",
    )
    read = Page(page(reviewed(path)))
    assert read.text("h1")[0].startswith(headline)
    assert "psp" in read.text("td")
    loss, _, cost = read.text("dd")[:3]
    assert loss.startswith("Losing 'psp' takes down 'buy'.buy: all requests fail (20/s).")
    assert loss.endswith("Downtime from this failure: an expected 3.7d per year.")
    assert cost == "100 USD/month."


def test_of_equally_likely_losses_the_worst_stops_most_flows(tmp_path: Path, reviewed: Reviewed) -> None:
    path = tmp_path / "archlint.yaml"
    path.write_text(
        """
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, slo: 99%}, ask: {entry: help, slo: 99%}}
services: {web: {replicas: 3, calls: [cards, login]}, help: {replicas: 3, calls: [login]}}
externals: {cards: {sla: 99.9%}, login: {sla: 99.9%}}
""",
        encoding="utf-8",
    )
    assert Page(page(reviewed(path))).text("dd")[0].startswith("Losing 'login'")


def test_a_system_without_anything_has_a_page(tmp_path: Path, reviewed: Reviewed) -> None:
    path = tmp_path / "archlint.yaml"
    path.write_text("archlint: 1\nsystem: {name: shop}\n", encoding="utf-8")
    assert "No flows are declared" in page(reviewed(path))


def fix_first(text: str, folder: Path, reviewed: Reviewed) -> str:
    """Return the column "Fix first" of the page of a manifest."""
    file = folder / "archlint.yaml"
    file.write_text(f"archlint: 1\nsystem: {{name: s}}\n{text}")
    return page(reviewed(file)).partition("Fix first")[2].partition("archlint check")[0]


@pytest.mark.parametrize(("nodes", "has_fix"), [("nodes: 1, ", True), ("", False)])
def test_fix_first_addresses_the_worst_loss(tmp_path: Path, reviewed: Reviewed, nodes: str, has_fix: bool) -> None:
    """The store has a warning, which comes before the errors on latency and connections."""
    text = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: {{availability: 99%, latency_p99: 100ms}}}}}}
services:
  web:
    replicas: 2
    capacity: {{per_replica: 20/s}}
    latency: {{p99: 1s}}
    calls: [{{to: db, pool: {{size: 90}}}}]
datastores: {{db: {{{nodes}own: {{availability: 99.9%}}, connections: {{max: 50}}}}}}
"""
    column = fix_first(text, tmp_path, reviewed)
    assert (FOR_THE_WORST in column) == has_fix
    assert ("worst failure (db), which accounts for 10% of the error budget" in column) != has_fix
    assert column.count("<li") == 3


def test_fix_first_starts_with_saturation_and_losses_of_flows(tmp_path: Path, reviewed: Reviewed) -> None:
    """The missed latency is an error, and the single replica only a warning."""
    text = """
flows: {buy: {entry: web, peak: 100/s, slo: {availability: 99.99%, latency_p99: 100ms}}}
services:
  web: {replicas: 2, capacity: {per_replica: 20/s}, latency: {p99: 1s}, calls: [{to: tax, timeout: 50ms}]}
  tax: {replicas: 1}
"""
    first, second, _ = re.findall(r'<li><a href="#(\w+)', fix_first(text, tmp_path, reviewed))
    assert {first, second} == {"LAW130", "LAW120"}


def test_a_chart_comes_between_its_result_and_its_only_caveat(reviewed_once: Reviewed) -> None:
    text = page(reviewed_once(ROOT / "fixtures" / "systems" / "payments-risky.archlint.yaml"))
    before, _, after = re.search(r'id="budgets".*?</section>', text)[0].partition("<table")
    assert re.findall(r"<(?:li|p)\b[^>]*>(\w+)", before) == ["Availability"]
    assert len(re.findall(r"<p\b", after)) == 1
    assert not re.search(r"<p\b", re.search(r'id="headroom".*?<table', text)[0])


def test_the_page_explains_its_buttons(reviewed_once: Reviewed) -> None:
    review = reviewed_once(ROOT / "fixtures" / "systems" / "storefront.archlint.yaml")
    text = page(review)
    assert re.search(r"Simulate losing</span>\s*<button[^>]*>(zone|region) ", text)


def test_the_objective_of_a_service_gets_no_all_clear_from_a_ranking_of_flows(reviewed_once: Reviewed) -> None:
    review = reviewed_once(ROOT / "fixtures" / "systems" / "parcels.archlint.yaml")
    services = {flow.flow for flow in review.objectives.flows} - review.ranked_flows
    assert page(review).count("not analysed (a service, not a flow)") == len(services) > 0


def test_a_finding_that_only_names_the_worst_loss_is_no_fix_for_it(tmp_path: Path, reviewed: Reviewed) -> None:
    """The flow has the name of the service that costs most. The only finding on a loss is about the store."""
    text = """
flows: {web: {entry: web, peak: 100/s, slo: {availability: 99%}}}
services: {web: {replicas: 2, own: {availability: 99.9%}, calls: [sessions]}}
datastores: {sessions: {nodes: 1}}
"""
    column = fix_first(text, tmp_path, reviewed)
    assert "sessions" in column
    assert FOR_THE_WORST not in column
    assert "No open finding covers the worst failure (web)" in column


@pytest.mark.parametrize(
    "placement",
    [
        "replicas: 4, zones: [a, b, c]",
        "replicas: 4, zones: {a: 1, b: 1, c: 2}",
        "replicas: 4, zones: [b, a]",
        "replicas: 3, zones: [a, b, c]",
        "replicas: 4, zones: [us-east-1a, eu-west-1a]",
    ],
)
def test_a_capacity_finding_covers_the_loss_that_overloads(tmp_path: Path, reviewed: Reviewed, placement: str) -> None:
    text = f"""
flows: {{view: {{entry: web, peak: 260/s, slo: 99.9%}}}}
services: {{web: {{{placement}, capacity: {{per_replica: 100/s}}}}}}
"""
    assert FOR_THE_WORST in fix_first(text, tmp_path, reviewed)
    review = reviewed(tmp_path / "archlint.yaml")
    (finding,) = (finding for finding in review.report.findings if finding.code == "LAW125")
    assert review.worst_loss[1].name in finding.lost
    assert "web" not in finding.lost


@pytest.mark.parametrize(
    ("bank", "headline", "detail"),
    [
        ("{sla: 99%}", "needs more data", "externals.bank.own.repair"),
        ("{sla: 99%, own: {repair: 1h}}", "may miss", "lasts 1h"),
    ],
)
def test_missing_data_is_not_called_a_possible_miss(tmp_path, reviewed, bank, headline, detail):
    path = tmp_path / "archlint.yaml"
    path.write_text(
        f"""
archlint: 1
system: {{name: shop}}
flows: {{pay: {{entry: queues/jobs, peak: 1/s, slo: {{completion: 10m}}}}}}
services: {{worker: {{replicas: 2, consumes: [{{from: queues/jobs, per_instance: 20/s}}], calls: [bank]}}}}
brokers: {{queues: {{technology: sqs, topics: {{jobs: {{}}}}}}}}
externals: {{bank: {bank}}}
""",
        encoding="utf-8",
    )
    read = Page(page(reviewed(path)))
    assert headline in read.text("h1")[0]
    assert detail in read.text("main")[0]
