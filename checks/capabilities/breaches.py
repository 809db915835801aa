"""The outcomes of a capability rule for a hop (a component or call of a flow): breached, satisfied or undetermined."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.guaranteed import Answer, Missing
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import Requirement
from archlint.checks.fixes.spare_replicas import advise_spare_replica_first
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Component,
    Element,
    Evidence,
    Related,
    Remedy,
    Severity,
    Unknown,
    given,
    stated,
)


class Breach(NamedTuple):
    """A hop that breaks a required capability.

    `message` says the fact and who is hurt; who requires the capability is appended later. `explains` lists elements
    whose findings have the same cause. If `reported` is false, there is no finding, because another check covers the
    same fact. `others` are the breaches by other settings of the same hop.
    """

    at: Element
    field: str
    message: str
    summary: str
    remedy: Remedy
    severity: Severity = WARNING
    exposure: float | None = None
    evidence: tuple[Evidence, ...] = ()
    formula: str = ""
    clears: tuple[Clear, ...] = ()
    related: tuple[Related, ...] = ()
    explains: tuple[Element, ...] = ()
    unstated: str = ""
    reported: bool = True
    also_assumes: tuple[str, ...] = ()
    others: tuple[Breach, ...] = ()


class Satisfied(NamedTuple):
    """A hop that is known to provide the capability, with the setting or fact that shows this."""

    at: Element
    because: str


class Undetermined(NamedTuple):
    """A hop that may or may not provide the capability.

    `fields` are the fields of `at` that would decide. Without any, only a test can.
    """

    at: Element
    fields: tuple[str, ...]
    because: str = ""


type Hop = Breach | Satisfied | Undetermined | Unknown
type Rule = Callable[[Requirement, Journey, Analyses], Iterable[Hop]]


def check_by_technology(
    answer: Answer, component: Component, summary: str, *related: Related, field: str, claimed: bool = False
) -> Breach | Satisfied | Undetermined:
    """Return whether the component's technology breaks the capability, provides it, or leaves it undetermined.

    `claimed` means that the manifest declares the capability in `field`. That overrides a default setting, but not an
    explicit setting or a limitation of the technology.
    """
    if answer.lost and not (claimed and answer.lost[0].is_default):
        return technology_breach(answer.lost[0], component.label, summary, *related)
    if answer.given:
        return Satisfied(component, answer.given)
    if claimed:
        return Satisfied(component, f"`{field}: {stated(component.spec, field)}`")
    if answer.undecided:
        return Undetermined(component, tuple(f"settings.{key}" for key in answer.undecided))
    return Undetermined(component, (field,), "its technology isn't known to provide this")


def with_settings_remedy(breach: Breach, answer: Answer) -> Breach:
    """Return the breach with a remedy that also covers what the technology lacks.

    `answer.lost` lists the reasons why the technology doesn't provide the capability, the most important first.
    """
    if not answer.lost:
        return breach
    # Declaring a stronger guarantee without changing the settings would only silence the check.
    gap = answer.lost[0]
    if gap.key is None:  # the technology itself lacks the capability, so the original remedy can't help
        return breach._replace(remedy=gap.remedy)
    return breach._replace(remedy=breach.remedy + " " + _whole_remedy(gap))


def _whole_remedy(gap: Missing) -> Remedy:
    """Return the gap's remedy, plus advice to add a replica if the new settings would wait for all replicas."""
    return gap.remedy + advise_spare_replica_first(given(gap.component), gap.changes)


def technology_breach(gap: Missing, name: str, summary: str, *related: Related) -> Breach:
    """Return the breach of a technology that lacks the capability with its declared or default settings."""
    declared_value = gap.said
    consequence = gap.otherwise
    cause_text = f" ({gap.cause})" if gap.cause else ""
    return Breach(
        at=gap.at,
        field=gap.field,
        message=f"'{name}' uses {gap.technology}, where {consequence}{cause_text}",
        summary=summary,
        remedy=_whole_remedy(gap),
        severity=WARNING if declared_value is None else ERROR,
        evidence=() if gap.key is None else (Evidence(gap.key, declared_value or f"{gap.value} (default)"),),
        related=related,
        others=tuple(technology_breach(other, name, summary, *related) for other in gap.others),
    )
