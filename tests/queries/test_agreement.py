"""The answers say the same as the checks on their subjects; test_failure_sets.py compares the ranking of `impact`."""

from __future__ import annotations

import datetime
from pathlib import Path

import pytest

from archlint.analysis.outages.cascade import Loss
from archlint.engine.opening import opened
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries.headroom import headroom
from archlint.queries.impact import impact
from archlint.queries.slo import objectives

FIXTURES = Path(__file__).resolve().parents[2] / "fixtures"
SYSTEMS = [*sorted((FIXTURES / "systems").glob("*.archlint.yaml")), *sorted((FIXTURES / "answers").glob("*.yaml"))]
TODAY = datetime.date(2026, 11, 15)


def of_check(code: str) -> list[Path]:
    files = sorted((FIXTURES / "checks" / code).glob("*.yaml"))
    return [file for file in files if not file.name.endswith("expected.yaml")]


def named(file: Path) -> str:
    return f"{file.parent.name}-{file.name.partition('.')[0]}"


@pytest.mark.parametrize("file", [*SYSTEMS, *of_check("LAW100"), *of_check("LAW103"), *of_check("LAW105")], ids=named)
def test_a_flow_misses_its_objective_where_the_check_reports_it(file: Path) -> None:
    request = Request(today=TODAY, paths=(str(file),))
    missed = [flow.flow for flow in objectives(opened(request).analyses).flows if flow.met is False]
    report = run(Request(today=TODAY, paths=(str(file),), select=("LAW100",)))
    assert bool(missed) == bool(report.findings)
    named_by_path = {one.path.split(".")[1] for one in report.findings if one.path.startswith("flows.")}
    assert named_by_path <= set(missed)


@pytest.mark.parametrize("file", [*SYSTEMS, *of_check("LIM005")], ids=named)
def test_growth_reaches_a_limit_in_the_same_month(file: Path) -> None:
    """LIM005 looks a year ahead, and also at what grows with the data and not with the load."""
    request = Request(today=TODAY, paths=(str(file),))
    report = run(Request(today=TODAY, paths=(str(file),), select=("LIM005",)))
    known = {(one.component, one.key): one.message for one in report.findings}
    for wall in headroom(opened(request).analyses, request, 10).walls:
        limit = wall.resource.partition(" ")[0]
        if wall.code in ("LIM001", "LIM002") and wall.month is not None and wall.month < "2027-11":
            assert f"in {wall.month} it reaches" in known[wall.component, limit]


@pytest.mark.parametrize("file", of_check("LAW137"), ids=named)
def test_a_loss_overloads_what_the_check_reports(file: Path) -> None:
    request = Request(today=TODAY, paths=(str(file),), select=("LAW137",))
    analyses = opened(request).analyses
    components = [one for system in analyses.systems.values() for one in system.components.values()]
    ends = (impact(analyses, Loss((lost,))) for lost in components)
    first = (end.failed[0] for end in ends if end.failed)
    assert {one.component for one in first} == {one.component for one in run(request).findings}
