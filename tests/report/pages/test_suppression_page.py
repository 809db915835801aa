"""The page on accepting a finding shows what works."""

import datetime

from archlint.cli.topics import explain_topic
from archlint.engine.registration import load_registry
from archlint.engine.request import Request
from archlint.engine.session import run


def test_the_example_accepts_its_findings():
    (example,) = explain_topic("ignore", load_registry()).examples.values()
    today = datetime.date(2026, 11, 20)
    report = run(Request(today=today, paths=("-",), stdin=example.encode(), stdin_filename="a.yaml"))
    assert {finding.code for finding in report.findings if finding.suppressed} == {"LAW120", "OPS010"}
    assert report.summary.error == report.summary.warning == 0
