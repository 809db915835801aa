"""Runs all checks on the sections of a small manifest, and returns what one check says."""

from __future__ import annotations

from archlint.engine.findings.results import ReportedFinding
from archlint.testing import lint

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def found(code: str, text: str, profile: str = "standard") -> list[ReportedFinding]:
    return [finding for finding in lint(HEAD + text, profile=profile).findings if finding.code == code]


def missing(code: str, text: str) -> list[tuple[str, ...]]:
    return [tuple(group.needs) for group in lint(HEAD + text).not_evaluated if group.code == code]
