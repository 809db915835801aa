"""`archlint catalog patterns --recognised`: what a manifest shows, whatever it declares."""

from __future__ import annotations

import json
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.engine import exit_codes

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

MANIFEST = """\
archlint: 1
system: {name: shop}
services:
  web:
    cells: {count: 8}
    calls:
      - {to: stock, access: read, hedge: {after: 30ms}, parallel: 8, through: [proxy]}
      - {to: orders, access: write, bulkhead: {max_concurrent: 8}}
    publishes: [{to: events/orders, via: outbox}]
  mailer: {technology: lambda, consumes: [{from: events/orders, batch: 100}]}
  web-next: {}
datastores:
  orders: {replication: {mode: sync}, failover: {automatic: true}}
  stock: {replication: {read_quorum: 2}}
  history: {}
caches: {prices: {strategy: write-through}}
brokers: {events: {topics: {orders: {}}}}
externals: {bank: {}}
networks: {proxy: {kind: sidecar}}
transactions: {buy: {steps: [{do: reserve, on: stock, undo: release}, {do: charge, on: bank}]}}
reservations: {seat: {ttl: 10m}}
projections: {list: {from: events/orders, to: history, rebuildable: true}}
snapshots: {saved: {of: history, every: 1d}}
shadow: {next: {of: web, to: web-next}}
"""
SHOWN = {
    ("cell-based", "services.web.cells.count"),
    ("hedged-request", "services.web.calls[stock].hedge"),
    ("scatter-gather", "services.web.calls[stock].parallel"),
    ("sidecar", "services.web.calls[stock].through"),
    ("bulkhead", "services.web.calls[orders].bulkhead"),
    ("outbox", "services.web.publishes[events/orders].via"),
    ("batch", "services.mailer.consumes[events/orders].batch"),
    ("serverless", "services.mailer.technology"),
    ("leader-follower", "datastores.orders.replication.mode"),
    ("read-repair", "datastores.stock.replication.read_quorum"),
    ("write-through", "caches.prices.strategy"),
    ("saga", "transactions.buy.steps[stock].undo"),
    ("escrow", "reservations.seat"),
    ("cqrs", "projections.list.from"),
    ("event-sourcing", "projections.list.from"),
    ("checkpoint", "snapshots.saved.every"),
    ("shadow", "shadow.next.of"),
}


@pytest.fixture
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    (tmp_path / "archlint.yaml").write_text(MANIFEST)
    monkeypatch.chdir(tmp_path)
    return tmp_path


def test_each_pattern_is_listed_with_the_field_that_shows_it(archlint: Run, project: Path) -> None:
    document = json.loads(archlint("catalog", "patterns", "--recognised", "--format", "json").out)
    assert document["kind"] == "patterns"
    assert {(item["id"], item["fields"][0]) for item in document["items"]} == SHOWN
    assert {item["id"] for item in document["items"] if item["layer"] == "system-pattern"} == {
        "cell-based",
        "serverless",
    }
    cells = next(item for item in document["items"] if item["id"] == "cell-based")
    assert (cells["system"], cells["file"], cells["line"]) == ("shop", "archlint.yaml", 5)


def test_a_path_can_be_named(archlint: Run, project: Path) -> None:
    (project / "other").mkdir()
    (project / "other" / "archlint.yaml").write_text("archlint: 1\nsystem: {name: other}\nreservations: {seat: {}}\n")
    assert archlint("catalog", "patterns", "--recognised", "other").out == "escrow  other  reservations.seat\n"


def test_a_system_without_patterns_has_an_empty_list(archlint: Run, project: Path) -> None:
    (project / "archlint.yaml").write_text("archlint: 1\nsystem: {name: plain}\n")
    assert archlint("catalog", "patterns", "--recognised").out == ""


@pytest.mark.parametrize("arguments", [("--recognised",), ("laws", "--recognised"), ("patterns", "archlint.yaml")])
def test_wrong_usage_is_said(archlint: Run, project: Path, arguments: tuple[str, ...]) -> None:
    assert archlint("catalog", *arguments).code == exit_codes.USAGE


def test_a_manifest_with_mistakes_is_shown(archlint: Run, project: Path) -> None:
    (project / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\nservice: {}\n")
    result = archlint("catalog", "patterns", "--recognised")
    assert (result.code, result.out) == (exit_codes.FINDINGS, "")
    assert "MAN002" in result.err
