"""Plug-ins that were written for version 0.1 find what they found with it.

`version_0.1/findings.txt` is what that version printed for its four plug-ins and the manifest next to it.
"""

import sys
from importlib import import_module
from pathlib import Path

import pytest

from archlint.analysis.availability.cuts import SingleFailures
from archlint.engine.loading import load_workspace
from archlint.engine.registration import registry_of
from archlint.engine.request import Request
from archlint.testing import TODAY, lint, whole

WRITTEN = Path(__file__).with_name("version_0.1")
MODULES = ("acme_counters", "acme_figures", "acme_limits", "acme_paths")


@pytest.fixture
def registry(monkeypatch):
    monkeypatch.syspath_prepend(WRITTEN)
    monkeypatch.setattr(sys, "dont_write_bytecode", True)
    yield registry_of(*map(import_module, MODULES))
    for module in MODULES:
        sys.modules.pop(module)


def test_they_load_and_find_the_same(registry):
    report = lint((WRITTEN / "manifest.yaml").read_text("utf-8"), registry=registry)
    found = sorted(f"{one.code} {one.path} {one.severity.label}: {one.message}" for one in report.findings)
    assert report.faults == ()
    assert found == (WRITTEN / "findings.txt").read_text("utf-8").splitlines()


@pytest.mark.parametrize("flows", ["", "flows: {buy: {entry: web, slo: {availability: 99.9%}}}"])
def test_a_store_that_no_flow_needs_is_not_carried(flows):
    text = whole(
        f"services: {{web: {{calls: [{{to: orders}}]}}}}\ndatastores: {{orders: {{}}, archive: {{}}}}\n{flows}"
    )
    analyses = load_workspace(Request(TODAY, paths=("-",), stdin=text.encode())).analyses
    failures = SingleFailures(analyses.systems, analyses.promises, analyses.knowledge)
    components = analyses.systems["shop"].components
    assert [name for name in components if failures.carries(components[name])] == ["web", "orders"]
