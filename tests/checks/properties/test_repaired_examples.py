"""Whoever copies the `Safe:` example of a check gets no warning and no error, from any check."""

from __future__ import annotations

import pytest

from archlint.engine.registration import load_registry
from archlint.engine.registry.documentation import page_of
from archlint.plugin import ERROR, WARNING, Check
from archlint.testing import lint

REGISTRY = load_registry()


@pytest.mark.tier("ci")
@pytest.mark.parametrize("check", REGISTRY.checks, ids=lambda check: check.code)
def test_safe_example_passes_all_checks(check: Check) -> None:
    report = lint(page_of(check).safe, registry=REGISTRY)
    assert not report.faults
    assert [f"{f.code} {f.message}" for f in report.findings if f.severity in (WARNING, ERROR)] == []
