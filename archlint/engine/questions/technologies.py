"""Asks for the `technology` of components that are named after one. The name decides no finding."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.technology import catalogue_of, states_technology
from archlint.engine.questions.wording import question_at
from archlint.knowledge.questions import FieldQuestion
from archlint.knowledge.words import word_set
from archlint.system.elements import Component
lazy from archlint.engine.findings.results import Question
lazy from archlint.knowledge.technology import Technology

_KINDS = {
    "brokers": ("broker", "cache", "datastore"),
    "caches": ("cache",),
    "datastores": ("datastore", "cache"),
    "externals": ("external", "broker", "datastore"),
    "jobs": ("runtime",),
    "networks": ("network",),
    "services": ("runtime", "service", "network"),
}
"""The kinds of technology that each section's components may run."""

TECHNOLOGY = "technology"
"""The kind of these questions."""
_UNTIL_SET = "Until `technology` is set, archlint can't apply its limits and defaults."


class LikelyTechnology(NamedTuple):
    """A technology, and its `name` as the component spells it, which may also give a mode."""

    name: str
    technology: Technology


def likely_technologies(components: Iterable[Component]) -> dict[Component, LikelyTechnology]:
    """Return the handwritten components without a `technology` that are named after a known one, each with that."""
    hosts = (component for component in components if component.host is component and component.path[0] in _KINDS)
    unset = (component for component in hosts if not states_technology(component) and not component.is_imported)
    return {component: likely for component in unset if (likely := _likely_technology(component))}


def _likely_technology(component: Component) -> LikelyTechnology | None:
    """Return the first technology among the words of the component's name that fits its section, or None."""
    catalogue = catalogue_of(component)
    kinds = _KINDS[str(component.path[0])]
    for name in catalogue.names_in(component.name):
        technology = None if name in word_set("role, not product") else catalogue.technology(name)
        if technology is not None and _affects_checks(technology) and not set(kinds).isdisjoint(technology.kinds):
            return LikelyTechnology(name, technology)
    return None


def _affects_checks(technology: Technology) -> bool:
    """Return whether the catalogue has more on a technology than its name, unlike most languages and frameworks."""
    facts = (technology.limits, technology.behaviours, technology.defaults, technology.duplicates)
    return any(facts) or technology.variant_of is not None


def question_on_technology(component: Component, likely: LikelyTechnology) -> Question:
    words = FieldQuestion(
        kind=TECHNOLOGY,
        text="which technology does {name} use?",
        found="image tag, or the cloud console",
        example=likely.name,
        stake=_UNTIL_SET,
        harm=5,
        when=4,
        who="code",
    )
    question = question_at(component.system, (*component.path, "technology"), words, reach=2)
    return replace(question, at_stake=_UNTIL_SET, in_short=_UNTIL_SET)
