"""The page of a law: what it says, how to compute with it, and the checks that rest on it."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any

from archlint.engine.registry.documentation import page_of
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.listing import law_item
from archlint.report.pages.prose import bullets, citation, paragraph
lazy from archlint.knowledge.facts import Law
lazy from archlint.plugin import Check

_DISAGREEING = (
    'This catalogue began as a set of rules of thumb ("the framework"). Where those or other common claims are wrong, '
    "archlint follows the formula and the primary source:"
)


def explanation_of_law(law: Law, checks: Iterable[Check]) -> Explanation:
    """Return the page of a law. `checks` are all known checks."""
    law_checks = [check for check in checks if law.carries(check.code)]
    return Explanation(
        kind="law",
        title=f"{law.name} ({law.id})",
        summary=paragraph(law.statement),
        properties={"also called": list(law.aliases)},
        sections={heading: text for heading, text in _sections(law, law_checks).items() if text},
        examples={},
        item={**law_item(law, ()), "checks": [_check_item(check) for check in law_checks]},
    )


def _sections(law: Law, checks: Sequence[Check]) -> dict[str, str]:
    """Return the text of each section of a law's page, by heading. Some may be empty."""
    corrections = f"{paragraph(_DISAGREEING)}\n\n{bullets(law.corrections)}" if law.corrections else ""
    symbols = bullets(f"{symbol}: {meaning}" for symbol, meaning in law.symbols)
    return {
        "Formula": "\n\n".join(filter(None, (paragraph(law.formula), symbols))),
        "Worked example": paragraph(law.example),
        "Detection": paragraph(law.detect),
        "Mitigation": bullets(law.mitigate),
        "Consequences": paragraph(law.costs),
        "Corrections": corrections,
        "Sources": bullets(map(citation, law.sources)),
        "Checks": bullets(
            f"{check.code} {check.name} ({check.severity.label}): {page_of(check).summary}" for check in checks
        ),
    }


def _check_item(check: Check) -> dict[str, Any]:
    """Return the code, name, severity and summary of a check, for JSON."""
    return {
        "id": check.code,
        "name": check.name,
        "severity": check.severity.label,
        "summary": page_of(check).summary,
    }
