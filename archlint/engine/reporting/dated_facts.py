"""Finds which dated facts a system's results depend on. A lookup counts even if it finds no row."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.operations.support import support_of, technologies_with_support
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import running
from archlint.knowledge.dates import END_OF_SUPPORT, READ_BY, REGISTRY_MODULES, REMOVED_APIS, WITHDRAWN_IMAGES
from archlint.plugin import Check, Component, System
lazy from archlint.production.certainty import Guess
lazy from archlint.production.model import Production


def dated_facts_used(system: System, production: Production | None, checks: Iterable[Check]) -> set[str]:
    """Return the dated facts that the importers and the selected checks look up for a system."""
    facts = set(_facts_for_components(system))
    if production is not None:
        facts.update(_facts_for_files(production))
    codes = {check.code for check in checks}
    return {fact for fact in facts if fact not in READ_BY or READ_BY[fact] in codes}


def _facts_for_components(system: System) -> Iterator[str]:
    listed = set(technologies_with_support())
    for component in system.components.values():
        if _has_support_dates(component, listed) or named_setting(component, "Runtime"):
            yield END_OF_SUPPORT
        if named_setting(component, "image"):
            yield WITHDRAWN_IMAGES


def _has_support_dates(component: Component, listed: set[str]) -> bool:
    """Return whether the component runs a version of a listed technology, or a technology that is retired."""
    software = running(component)
    if software is None or software.slug not in listed:
        return False
    return bool(software.version) or support_of(software.slug) is not None


def _facts_for_files(production: Production) -> Iterator[str]:
    if production.objects:
        yield REMOVED_APIS
    if production.workloads or any(program.image for program in production.programs):
        yield WITHDRAWN_IMAGES
    if any(resource.guess is Guess.STAND_IN for resource in production.resources):
        yield REGISTRY_MODULES
