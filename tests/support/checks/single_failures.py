"""Systems with single points of failure, and their findings."""

from __future__ import annotations

from typing import Any

import yaml

from archlint.engine.findings.results import Report, ReportedFinding
from archlint.testing import lint, whole
from tests.support.paths import ROOT

SYSTEMS = ROOT / "fixtures" / "systems"
CODES = ("LAW120", "LAW121", "LAW124", "LAW126", "LAW129")


def report_of(services: dict[str, Any], availability: str = "99.9%", **sections: Any) -> Report:
    flow = {"entry": next(iter(services)), "slo": {"availability": availability, "window": "30d"}}
    data = {"archlint": 1, "system": {"name": "shop"}, "services": services, "flows": {"buy": flow}, **sections}
    report = lint(yaml.safe_dump(data, sort_keys=False))
    assert report.faults == ()
    return report


def found(report: Report, *codes: str) -> list[ReportedFinding]:
    return [finding for finding in report.findings if finding.code in (codes or CODES)]


def severities(report: Report, *codes: str) -> list[tuple[str, str]]:
    return [(finding.code, finding.severity.label) for finding in found(report, *codes)]


ONE_NODE = {"technology": "postgresql", "nodes": 1}

FLOW = "flows: {buy: {entry: api, slo: 99.9%}}\n"


def report_of_text(text, *codes):
    report = lint(whole(text), select=codes or ("LAW120",))
    assert not report.faults
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN")]
    return report
