"""The state of each required capability of each flow, as the manifest and its technologies show it without a test."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.values import Unknown
from archlint.checks.capabilities.breaches import Breach, Hop, Satisfied
from archlint.checks.capabilities.verdicts import State, Verdict, verdicts
from archlint.engine.findings.places import locate
from archlint.engine.reporting.precautions import precautions_of
from archlint.fix import as_fix, join_alternatives, with_cautions
from archlint.records import NamedTuple
from archlint.system.elements import Call, Component, Consume, Element, Publish, given

STATES: tuple[State, ...] = ("broken", "not known", "holds")


class HopRow(NamedTuple):
    """The state of a guarantee at one hop of a flow, such as a call or a consumer.

    `path` points at the field that breaks it, or otherwise at the hop. `needs` lists the unset fields that would
    decide.
    """

    state: State
    hop: str
    because: str
    remedy: str
    needs: tuple[str, ...]
    file: str
    line: int
    path: str


class GuaranteeRow(NamedTuple):
    """The state of one required capability in one flow.

    `flow` is the entry point's name in a system without flows, and the system's name if no flow is involved.
    """

    state: State
    system: str
    flow: str
    capability: str
    hops: tuple[HopRow, ...]


def guarantees(analyses: Analyses) -> list[GuaranteeRow]:
    """Return a row for each required capability of each flow: broken first, then not known.

    A flow and its system that require the same capability give one row.
    """
    all_rows = (_guarantee_row(verdict) for system in analyses.own_systems for verdict in verdicts(system, analyses))
    rows = {(row.system, row.flow, row.capability): row for row in all_rows}
    return sorted(rows.values(), key=lambda row: STATES.index(row.state))


def _guarantee_row(verdict: Verdict) -> GuaranteeRow:
    required = verdict.requirement
    hops = sorted(
        dict.fromkeys(_hop_row(hop, verdict) for hop in verdict.hops), key=lambda hop: STATES.index(hop.state)
    )
    flow = required.at.name if verdict.entrance is None else verdict.entrance.entry.name
    # A capability with a parameter, such as `FaultTolerance(2)`, is shown as written.
    label = str(given(required.at.spec.requires)[required.index]) if required.figure else required.capability
    return GuaranteeRow(verdict.state, required.at.system.name, flow, label, tuple(hops))


def _hop_row(hop: Hop, verdict: Verdict) -> HopRow:
    """Return the state of a guarantee at one hop, with its reason, remedy and place."""
    element = verdict.requirement.at if isinstance(hop, Unknown) else hop.at
    located = locate(element, hop.field if isinstance(hop, Breach) else "")
    place = located.file, located.place.line, located.path
    if isinstance(hop, Breach):
        return HopRow("broken", _hop_name(element), hop.message, _remedy_text(hop), (), *place)
    if isinstance(hop, Satisfied):
        return HopRow("holds", _hop_name(element), hop.because, "", (), *place)
    if isinstance(hop, Unknown):
        return HopRow("not known", _hop_name(element), "", "", hop.fields, *place)
    return HopRow("not known", _hop_name(element), hop.because, "", verdict.needs(hop) if hop.fields else (), *place)


def _remedy_text(breach: Breach) -> str:
    alternatives = as_fix(breach.remedy).alternatives
    return join_alternatives(with_cautions(way.text, precautions_of(way, breach.at)) for way in alternatives)


def _hop_name(element: Element) -> str:
    """Return the name of an element, such as `api -> orders` for a publish."""
    if isinstance(element, Publish):
        return f"{element.publisher.label} -> {element.name}"
    if isinstance(element, Consume):
        return f"{element.name} -> {element.consumer.label}"
    return element.label if isinstance(element, Component | Call) else element.name
