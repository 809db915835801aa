"""What the findings on a topic that loses its last consumer or its last publisher have in common."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import COMPONENT, fingerprint, route_steps
from archlint.engine.findings.places import route_of
from archlint.engine.gate.deciding.hidden_findings import findings_on, line_origin
from archlint.engine.gate.matching.parts import Part
from archlint.production.edited_fields import EditedField
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.deciding.new_findings import Comparison
    from archlint.engine.gate.matching.systems import Pair
    from archlint.system.elements import Component, Consume, Publish, System


def component_now(old: Component, pair: Pair, systems: Mapping[str, System]) -> Component | None:
    """Return what an older component or topic is among the newer systems, or None if it is removed."""
    part = pair.pairing.new_part(Part(old.system.name, COMPONENT, old.name))
    system = systems.get(part.system)
    return system.components.get(part.name) if system else None


def findings_at_link(
    comparison: Comparison, pair: Pair, link: Publish | Consume, effect: str, topic: str, other_ends: str
) -> Iterator[ReportedFinding]:
    """Yield the findings at the edit that ends an older link. `other_ends` names who still uses the topic."""
    manifest = (pair.new or link.system).document.name
    holder = str(link.path[1])
    subject = EditedField(
        at=line_origin(comparison, manifest, 1),
        effect=effect,
        name=topic,
        field=str(link.path[-2]),
        owner=holder,
        text="",
        before="",
        shown=other_ends,
    )
    route = route_of(link)
    moved = pair.moved(route_steps(route))
    for finding in findings_on(comparison, (subject,), pair.name, manifest, topic):
        # Without an edit of the link, its holder has stopped.
        own_edits = comparison.edits(pair.name)
        edits = own_edits.at_routes([moved], finding) or own_edits.at_routes([moved[:2]], finding)
        line = edits[0].line if edits and edits[0].file == manifest else 1
        yield replace(
            finding,
            place=line_origin(comparison, manifest, line).place,
            excerpt=None if pair.new else "",
            path=route,
            component=pair.renamed(holder),
            fingerprint=fingerprint(finding.code, pair.name, route, topic),
            key=topic,
            edits=edits,
        )
