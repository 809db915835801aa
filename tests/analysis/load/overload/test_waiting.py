"""No more requests wait than arrive within one request timeout, however many calls each makes."""

from __future__ import annotations

import pytest

from archlint.cli.main import main
from archlint.testing import lint

SYSTEM = """\
archlint: 1
system: {name: library}
flows:
  read: {entry: web, peak: 100/s, slo: 99.9%}
  ping: {entry: web, peak: 50/s}
services:
  web: {replicas: 4, timeout: 30s, capacity: {concurrency: 16, service_time: 100ms}, WORK}
datastores: {db: {nodes: 3}}
brokers: {bus: {topics: {views: {}}}}
"""
RETRIES = "retries: {attempts: 3, on: [timeout], backoff: none}"
READ = "to: db, access: read, in: [read]"


def manifest(*calls):
    return SYSTEM.replace("WORK", f"calls: [{', '.join(f'{{{READ}, {call}}}' for call in calls)}]")


@pytest.mark.parametrize(
    ("calls", "waiting"),
    [
        (["timeout: none, per_request: 8"], 3000),
        (["timeout: 20s, per_request: 8, parallel: 2"], 3000),
        ([f"timeout: 5s, per_request: 4, {RETRIES}"], 3000),
        (["timeout: 20s", "timeout: 25s", "timeout: none"], 3000),
        (["timeout: none, per_request: 8, share: 10%"], 300),
        (["timeout: 2s, per_request: 8"], 1600),
        (["timeout: 5s", "timeout: 10s"], 1500),
    ],
)
def test_waits_end_with_the_request(calls, waiting):
    (finding,) = lint(manifest(*calls), select=("LAW024",)).findings
    assert {row.name: row.value for row in finding.evidence}["requests waiting"] == pytest.approx(waiting)


def test_a_short_request_timeout_keeps_workers_free():
    text = manifest("timeout: 300ms, per_request: 8").replace("timeout: 30s", "timeout: 400ms")
    assert lint(text, select=("LAW024",)).findings == ()


def test_a_publish_ends_with_the_request():
    publish = "publishes: [{to: bus/views, via: direct, timeout: 5m, rate: 100/s}]"
    (finding,) = lint(SYSTEM.replace("WORK", publish), select=("LAW024",)).findings
    assert {row.name: row.value for row in finding.evidence}["longest wait"] == 30


def test_impact_counts_no_more_workers(tmp_path, capsys):
    file = tmp_path / "archlint.yaml"
    file.write_text(manifest("timeout: none, per_request: 8", "timeout: 25s"))
    main(["impact", str(file), "--slow", "db"])
    assert "3,000 workers" in capsys.readouterr().out
