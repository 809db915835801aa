"""Findings put component and flow names in single quotes, and their summaries are short but keep long names."""

from __future__ import annotations

import re
from functools import cache
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.engine.registration import load_registry
from archlint.testing import lint, whole
from tests.checks.properties.bare_names import bare_names
from tests.support.fixture_cases import all_cases

LONGEST = 75
"""Characters of a summary, with each name counted as one."""
QUOTED_NAME = re.compile(r"(?<!\w)'[^' ]+'")
REGISTRY = load_registry()
FIXTURES = Path(__file__).parents[3] / "fixtures"
SYSTEMS = sorted(FIXTURES.glob("*/*.archlint.yaml"))
TECHNOLOGIES = sorted(FIXTURES.glob("technologies/*/risky.yaml"))


def assert_readable(manifest: Path, **options) -> None:
    @cache
    def check(text):
        return lint(text, registry=REGISTRY, **options).findings

    text = manifest.read_text(encoding="utf-8")
    assert bare_names(text, check) == []
    summaries = [QUOTED_NAME.sub("'x'", finding.summary) for finding in check(text)]
    assert [summary for summary in summaries if len(summary) > LONGEST or summary.endswith(" ...")] == []


@pytest.mark.parametrize("name", ["a", "interest", "interest-accrual-for-savings-accounts-in-europe"])
def test_a_summary_keeps_its_subject_however_long_the_name(name: str) -> None:
    service = "{replicas: 3, calls: [{to: db, access: write, every: 1d, duplicates: harmful}]}"
    manifest = whole(f"services:\n  {name}: {service}\ndatastores: {{db: {{}}}}")
    (finding,) = lint(manifest, select=("PRM070",), registry=REGISTRY).findings
    assert finding.summary == f"'{name}' instances may duplicate scheduled writes"


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("code", [check.code for check in REGISTRY.checks])
def test_the_fixtures_of_each_check(code: str) -> None:
    for case in all_cases():
        if case.code == code and case.fires:
            assert_readable(case.manifest, today=case.today, profile=case.profile, select=case.select)


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("manifest", [*SYSTEMS, *TECHNOLOGIES], ids=lambda path: f"{path.parent.name}/{path.name}")
def test_whole_manifests(manifest: Path) -> None:
    assert_readable(manifest)


@pytest.mark.parametrize(
    ("template", "is_bare"),
    [
        ("{} has only 1 replica", True),
        ("It can't reach {}, and doesn't retry", True),
        ("'{}' has only 1 replica", False),
        ("Set `to: {}`", False),
        ("Add a worker to '{}'", False),
    ],
)
def test_only_an_unquoted_name_is_caught(template: str, is_bare: bool) -> None:
    def check(text):
        (finding,) = lint(text, select=("LAW120",), registry=REGISTRY).findings
        return [replace(finding, message=template.format(finding.component))]

    manifest = whole("services: {worker: {replicas: 1}}\nflows: {buy: {entry: worker, slo: 99.9%}}")
    assert bool(bare_names(manifest, check)) is is_bare
