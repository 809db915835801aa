"""The state of each required capability of each flow, as the manifest and its technologies show it without a test."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.values import Unknown
from archlint.checks.capabilities.breaches import Breach, Hop, Satisfied
from archlint.checks.capabilities.verdicts import State, Verdict, verdicts
from archlint.engine.findings.places import locate
from archlint.engine.reporting.precautions import precautions_of
from archlint.fix import as_fix, join_alternatives, with_cautions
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
    """Return the row for one required capability of a flow, with its distinct hops, the broken ones first."""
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
    row = HopRow(
        state="not known",
        hop=_hop_name(element),
        because="",
        remedy="",
        needs=(),
        file=located.file,
        line=located.place.line,
        path=located.path,
    )
    if isinstance(hop, Breach):
        return row._replace(state="broken", because=hop.message, remedy=_remedy_text(hop))
    if isinstance(hop, Satisfied):
        return row._replace(state="holds", because=hop.because)
    if isinstance(hop, Unknown):
        return row._replace(needs=hop.fields)
    return row._replace(because=hop.because, needs=verdict.needs(hop) if hop.fields else ())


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
