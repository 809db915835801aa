"""The page of a public outage: what happened, and the check that would have named its cause."""

from __future__ import annotations

from typing import Any

from archlint.engine.registry.documentation import page_of
from archlint.report.pages.explanation import Explanation
from archlint.report.pages.prose import bullets, paragraph
lazy from archlint.knowledge.incidents import Incident
lazy from archlint.plugin import Check


def explanation_of_incident(incident: Incident, check: Check | None) -> Explanation:
    sections = {"What happened": paragraph(incident.mechanism)}
    if check is not None:
        finding = f"{check.code} {check.name} on '{incident.component}': {page_of(check).summary}"
        sections["What archlint would have reported the day before"] = paragraph(finding)
    if incident.unseen:
        sections["Why archlint would have missed it"] = paragraph(incident.unseen)
    sections["Sources"] = bullets(incident.sources)
    title = f"{incident.name}, {incident.date} ({incident.id})"
    return Explanation("incident", title, "A publicly documented outage.", {}, sections, {}, incident_item(incident))


def incident_item(incident: Incident) -> dict[str, Any]:
    """Return an incident as a catalogue item for JSON."""
    return {
        "id": incident.id,
        "date": incident.date.isoformat(),
        "name": incident.name,
        "check": incident.code,
        "component": incident.component,
        "mechanism": incident.mechanism,
        "unseen": incident.unseen,
        "sources": list(incident.sources),
    }
