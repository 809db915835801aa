"""The page of a problem of production: what it looks like, what to do first, and the checks that find its causes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from archlint.engine.registry.documentation import page_of
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.prose import bullets, citation, paragraph
lazy from archlint.knowledge.problems.problem import Problem
lazy from archlint.plugin import Check

KINDS = {"hard-problem": "hard problem", "failure-mode": "failure mode", "severity": "severity"}


def explanation_of_problem(problem: Problem, checks: Iterable[Check]) -> Explanation:
    """Return the page of a production problem. `checks` are all known checks."""
    related = [check for check in checks if check.code.startswith(problem.checks)] if problem.checks else []
    sections = {
        "Symptoms": paragraph(problem.looks),
        "What to do first": bullets(problem.first),
        "What to avoid": bullets(problem.avoid),
        "Worked example": paragraph(problem.figure),
        "Prevention": bullets(problem.prevent),
        "Related checks": bullets(f"{check.code} {check.name}: {page_of(check).summary}" for check in related),
        "Sources": bullets(map(citation, problem.sources)),
    }
    return Explanation(
        kind=problem.kind,
        title=f"{problem.name} ({problem.id})",
        summary=paragraph(problem.says),
        properties={"kind": KINDS[problem.kind], "also called": list(problem.aliases)},
        sections={heading: text for heading, text in sections.items() if text},
        examples={},
        item={**problem_item(problem), "checks": [check.code for check in related]},
    )


def problem_item(problem: Problem) -> dict[str, Any]:
    return {
        "id": problem.id,
        "kind": problem.kind,
        "name": problem.name,
        "aliases": list(problem.aliases),
        "summary": problem.says,
        "figure": problem.figure,
        "looks": problem.looks,
        "first": list(problem.first),
        "avoid": list(problem.avoid),
        "prevent": list(problem.prevent),
        "checks": list(problem.checks),
        "sources": [citation(source) for source in problem.sources],
    }
