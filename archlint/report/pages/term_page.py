"""The page of a standard term: its definition, and the commands, fields and checks that cover it."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec.structs import replace

from archlint.engine.registry.documentation import page_of
from archlint.report.pages.explanation import Explanation, render_explanation
from archlint.report.pages.prose import bullets, paragraph
lazy from archlint.knowledge.terms import Term
lazy from archlint.plugin import Check


def explanation_of_term(term: Term, checks: Iterable[Check], other: Explanation | None) -> Explanation:
    """Return the page of a glossary term.

    `other` is another page that the same words lead to. The text is always the term's, but the JSON (`kind` and `item`)
    stays that of `other`, because scripts read it. If `other` lists matches for a symptom, the term comes first.
    """
    related = (check for check in checks if check.code in term.checks)
    sections = {
        "What to do": bullets(term.usage),
        "Checks": bullets(f"{check.code} {check.name}: {page_of(check).summary}" for check in related),
        "See also": bullets(f"`archlint explain {topic}`" for topic in term.see),
    }
    shown = {heading: text for heading, text in sections.items() if text}
    page = Explanation(
        "guide", term.name, paragraph(term.definition), properties={}, sections=shown, examples={}, item={}
    )
    if other is None:
        return replace(page, item={"id": term.id, "title": term.name, "text": render_explanation(page, "markdown")})
    if other.kind != "symptom":
        return replace(page, kind=other.kind, item=other.item)
    matches = [{"name": term.id, "text": term.name, "meaning": term.definition}, *other.item["matches"]]
    return replace(page, kind=other.kind, item=other.item | {"matches": matches})
