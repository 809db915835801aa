"""Describes the new harm of an existing finding."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.common.phrases import listed_names
from archlint.system.naming import name_flows
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.blast_radius.newly_affected import Affected

_MAX_NAMES = 5


def remarks_on(finding: ReportedFinding, affected: Sequence[Affected], *, is_documented: bool) -> Iterator[str]:
    """Yield one sentence for the newly affected flows, unless the message says as much, and one for the writes."""
    flows = [flow for flow in affected if not flow.is_write]
    # An outage's message names the flows that stop. Which are new only matters if the change adds some to others.
    names_flows = bool(finding.lost) and any(row.name == "flows" for row in finding.evidence)
    if names_flows and (is_documented or all(flow.is_first for flow in flows)):
        flows = [flow for flow in flows if flow.is_delay]
    if flows:
        yield f"This now also affects {name_flows(_names(flows), _MAX_NAMES)}"
    if targets := _names(write for write in affected if write.is_write):
        yield f"This may now also duplicate a new write to {listed_names(targets, most=_MAX_NAMES)}"
    if not affected:  # the only other kind of new harm
        yield "The impact is confirmed for this component, but was only assumed for the one it replaces"


def _names(affected: Iterable[Affected]) -> list[str]:
    return list(dict.fromkeys(entry.name for entry in affected))
