"""Looks up the safeguards that a technology provides, so that a manifest doesn't have to declare them."""

from __future__ import annotations

from archlint.analysis.machines import machines_of
from archlint.analysis.technology import behaves
from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.parsing import rows_of
from archlint.system.elements import Component, stated


def safeguards_brought_by(component: Component) -> set[str]:
    """Return the safeguards that a component's technology provides by itself, named as in manifest_edits.tsv.

    A row of brought_safeguards.tsv applies if any of its conditions is a fact about the component.
    """
    facts = {f"machines:{machines_of(component)}", *(name for name in BEHAVIOURS if behaves(component, name))}
    if stated(component.spec, "backed_by") is not None:
        facts.add("backed_by")
    brought: set[str] = set()
    for conditions, safeguards in rows_of("brought_safeguards.tsv"):
        if not facts.isdisjoint(conditions.split()):
            brought.update(safeguards.split())
    return brought
