"""Three teams, in one repository or in three, for the tests of `export` and `others`."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

TODAY = "2026-11-20"
SHOP = """\
archlint: 1
from: auto
system: {name: shop, owner: storefront}
flows:
  buy: {entry: web, peak: 500/s, slo: 99.9%}
services:
  web:
    capacity: {per_replica: 500/s}
    calls:
      - to: billing/ledger
        access: write
        share: 50%
        timeout: 1s
      - {to: stock/levels, access: read, timeout: 300ms}
    publishes: [{to: billing/bus/orders, rate: 100/s, size: 2kB}]
"""
COMPOSE = """\
services:
  web:
    image: registry.example.com/web:1.0
    restart: always
    deploy:
      replicas: 8
      placement: {max_replicas_per_node: 1}
"""
BILLING = """\
archlint: 1
system: {name: billing, owner: payments}
flows:
  report: {entry: legacy, slo: 99.9%}
services:
  ledger:
    replicas: 6
    capacity: {per_replica: 100/s}
    slo: 99.99%
    rate_limit: 900/s
    calls: [{to: books, access: write, timeout: 300ms}]
  mailer:
    replicas: 3
    consumes: [{from: bus/orders}]
  legacy:
    replicas: 1
datastores:
  books: {technology: postgresql@16, nodes: 3, failover: {automatic: true}, backup: none}
brokers:
  bus:
    technology: kinesis
    topics:
      orders: {partitions: 2}
"""
STOCK = """\
archlint: 1
system: {name: stock, owner: warehouse}
services:
  levels:
    replicas: 8
    capacity: {per_replica: 200/s}
    load: {peak: 900/s}
    latency: {p99: 100ms}
    calls: [{to: db, access: read, timeout: 100ms}]
datastores:
  db: {nodes: 3, load: {reads: 900/s, writes: 10/s}, capacity: {reads: 1500/s}}
"""
TEAMS = ("shop", "billing", "stock")
FILES = {
    "shop/archlint.yaml": SHOP,
    "shop/compose.yaml": COMPOSE,
    "billing/archlint.yaml": BILLING,
    "stock/archlint.yaml": STOCK,
}
OTHERS = {"exports": '["../company"]', "checkouts": '["../shop", "../billing", "../stock"]'}
"""The layouts with three repositories. In `root` and `folder` there is one, and the gate runs there."""
_EXPORTS: dict[str, str] = {}


class Company:
    """The teams below `root`. `report` is the JSON of the last run."""

    def __init__(self, root: Path, archlint, monkeypatch: pytest.MonkeyPatch) -> None:
        self.root = root
        self.archlint = archlint
        self._monkeypatch = monkeypatch
        self.layout = ""
        self.report: dict = {}
        monkeypatch.setenv("ARCHLINT_TODAY", TODAY)

    def set_up(self, layout: str = "exports", files: dict[str, str] | None = None) -> Company:
        self.layout = layout
        for name, text in (FILES | (files or {})).items():
            self.write(name, text)
        if layout not in OTHERS:
            self.commit("")
            return self
        (self.root / "company").mkdir(exist_ok=True)
        for team in TEAMS:
            if layout == "exports":
                self.write(f"company/{team}.archlint.yaml", self._export(team))
            if f"{team}/archlint.toml" not in (files or {}):
                self.write(f"{team}/archlint.toml", f"others = {OTHERS[layout]}\n")
            self.commit(team)
        return self

    def _export(self, team: str) -> str:
        manifest = (self.root / team / "archlint.yaml").read_text(encoding="utf-8")
        if manifest not in _EXPORTS:
            _EXPORTS[manifest] = self.run(team, "export").out
        return _EXPORTS[manifest]

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text, encoding="utf-8")

    def edit(self, name: str, old: str, new: str) -> int:
        """Replace the first `old` in a file, and return the line on which the edit ends."""
        text = (self.root / name).read_text(encoding="utf-8")
        assert old in text
        self.write(name, text.replace(old, new, 1))
        return (text[: text.index(old)] + new).count("\n") + 1

    def commit(self, folder: str) -> None:
        author = ("-c", "user.name=test", "-c", "user.email=test@example.org")
        for arguments in (("init", "-q", "-b", "main"), ("add", "-A"), (*author, "commit", "-qm", "step")):
            subprocess.run(["git", *arguments], cwd=self.root / folder, check=True)

    def run(self, folder: str, *arguments: str):
        self._monkeypatch.chdir(self.root / folder)
        return self.archlint(*arguments)

    def gate_text(self, team: str, *options: str):
        folder = "" if self.layout == "root" else team
        return self.run(folder, "check", "--new-since", "HEAD", "--fail-on", "warning", "--no-cache", *options)

    def gate(self, team: str, *options: str) -> list[dict]:
        """Return the warnings and errors that stop a team's change."""
        result = self.gate_text(team, "--format", "json", *options)
        stops = self._risks(result)
        assert result.code == bool(stops), result.err
        return stops

    def audit(self, team: str, *options: str) -> list[dict]:
        return self._risks(self.run(team, "check", "--format", "json", "--no-cache", *options))

    def _risks(self, result) -> list[dict]:
        assert result.code in (0, 1), result.err
        self.report = json.loads(result.out)
        return [found for found in self.report["findings"] if not found["suppressed"] and found["severity"] != "info"]

    @property
    def not_judged(self) -> list[str]:
        return [file["file"] for file in self.report["since"]["files"] if file["status"] == "not-judged"]

    def others(self, status: str) -> dict[str, str]:
        return {other["name"]: other["note"] for other in self.report.get("others", ()) if other["status"] == status}


@pytest.fixture
def company(tmp_path: Path, archlint, monkeypatch: pytest.MonkeyPatch) -> Company:
    return Company(tmp_path, archlint, monkeypatch)


def codes(findings: list[dict]) -> list[str]:
    return sorted(finding["code"] for finding in findings)
