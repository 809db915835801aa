"""Problems of production: each figure computed, their checks in the registry, and no name that hides another topic."""

from __future__ import annotations

import math

import pytest

from archlint.analysis.formulas.queueing import MMc
from archlint.engine.registration import load_registry
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.problems.building import problem, problems
from archlint.report.pages.field_search import fields_named
from tests.support.queueing import mean_wait

BUDGET = 30 * 86_400 * 0.001
"""Seconds that 99.9% allows in 30 days."""

FIGURES: dict[str, list[str]] = {
    "distributed-transactions": [f"{100 * 0.999**100:.1f}%"],
    "cache-invalidation": [f"{1000 * 86_400 / 1e6:.1f}M", f"{1000 * 86_400 / 10_000:,.0f}"],
    "celebrity-users": [f"{90e6 / 250_000:.0f} s"],
    "schema-change": [f"{1e9 / 10_000 / 3600:.0f} h"],
    "leaders-on-two-continents": [f"{1 / 0.15:.1f} times", f"{1200 * 2:,} that"],
    "failure-detection": [f"after {3 * 1} s"],
    "capacity-planning": [
        f"{1.05**12:.2f} times",
        f"{math.log(0.7 / 0.6) / math.log(1.05):.1f} months",
        f"{mean_wait(MMc(0.7, 1, 1)):.1f}",
    ],
    "rare-errors": [f"{100 * 0.99**100:.0f}%"],
    "self-healing": [],
    "cascading-failure": [f"{70 * 3 / 2:.0f}%"],
    "retry-storm": [f"{3**3} requests"],
    "thundering-herd": [f"{200_000 * 2 / 10:,.0f} requests"],
    "cache-stampede": [f"{1 / (1 - 0.97):.0f} times"],
    "disk-full": [f"{100e9 / 2e6 / 3600:.1f} h"],
    "out-of-memory": [f"{(4000 - 2000) / 50:.0f} h"],
    "connections-exhausted": [f"{20 * 30} connections", f"{22 * 30} while"],
    "slow-dependency": [f"{100 * 10:,} workers", f"need {100 * 0.3:.0f}."],
    "replication-lag": [f"{1000 * 2:,} writes"],
    "leader-lost": [f"{(3 * 10 + 30) / 60:.0f} min", f"{BUDGET / 10 / 60:.1f} min"],
    "split-brain": [f"{120 * 500:,} writes"],
    "hot-key": [f"{10 * 1000:,}"],
    "slow-query": [f"{100e9 / 500e6:.0f} s"],
    "bad-deploy": [f"{BUDGET / 60:.1f} min"],
    "poison-message": [f"{10 * 5} min"],
    "certificate-expired": [f"{90 - 60} days"],
    "SEV1": [f"{BUDGET / 60:.1f} min", f"{100 * 30 * 60 / BUDGET:.0f}%"],
    "SEV2": [f"{BUDGET / 0.1 / 3600:.1f} h", f"{BUDGET / 0.01 / 86_400:.0f} days"],
    "SEV3": [f"{BUDGET / 0.002 / 86_400:.0f} days"],
}


def test_the_arithmetic_of_each_problem_is_right() -> None:
    assert [one.id for one in problems()] == list(FIGURES)
    wrong = {one.id: figure for one in problems() for figure in FIGURES[one.id] if figure not in one.figure}
    assert wrong == {}


def test_problems_name_checks_that_exist() -> None:
    codes = [check.code for check in load_registry().checks]
    named = {start for one in problems() for start in one.checks}
    assert {start for start in named if not any(code.startswith(start) for code in codes)} == set()


def test_no_name_of_a_problem_is_one_of_another_topic() -> None:
    """`explain` would show the other page."""
    catalogue = Catalogue()
    registry = load_registry()
    names = [name for one in problems() for name in (one.id, one.name, *one.aliases)]
    assert sorted(names) == sorted(set(names))
    hidden = [
        name
        for name in names
        if registry.find(name) or catalogue.law(name) or catalogue.technology(name) or catalogue.block(name)
    ]
    assert hidden + [name for name in names for field in fields_named(name) if field.key == name] == []


@pytest.mark.parametrize(
    ("said", "means"),
    [
        ("schema change", "schema-change"),
        ("Schema changes", "schema-change"),
        ("2PC", "distributed-transactions"),
        ("celebrity", "celebrity-users"),
        ("active-active", "leaders-on-two-continents"),
        ("sev1", "SEV1"),
    ],
)
def test_a_problem_is_found_by_the_words_that_people_use(said: str, means: str) -> None:
    found = problem(said)
    assert found is not None
    assert found.id == means
