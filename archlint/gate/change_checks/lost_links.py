"""What the findings on a lost consumer, a lost publisher and a stopped service have in common."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import COMPONENT, fingerprint, route_steps
from archlint.engine.findings.places import route_of
from archlint.gate.change_checks.runs import ChangeCheckRun, line_origin, run_change_checks
from archlint.gate.matching.elements import ElementId
from archlint.production.edited_fields import EditedField
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.engine.trials import LinkedManifests
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.system.elements import Component, Consume, Flow, Publish, System


def systems_around(snapshot: SystemSnapshot | None, joined: LinkedManifests | None) -> Mapping[str, System]:
    """Return the snapshot's system and all systems linked to it by references, by name."""
    if snapshot is None:
        return {}
    if joined is not None and snapshot.name in joined.workspace.systems:
        return joined.workspace.systems
    return {snapshot.name: snapshot.system} if snapshot.system else {}


def name_in(element: Component | Flow, pair: SystemPair) -> str:
    """Return the name of a component or flow, with that of its system if it is in another."""
    return element.name if element.system.name == pair.name else f"{element.system.name}/{element.name}"


def head_counterpart(base: Component, pair: SystemPair, systems: Mapping[str, System]) -> Component | None:
    """Return what a base component or topic is among the head systems, or None if it is removed."""
    element = pair.pairing.head_element(ElementId(base.system.name, COMPONENT, base.name))
    system = systems.get(element.system)
    return system.components.get(element.name) if system else None


def run_at_link(
    change: RevisionPair, pair: SystemPair, link: Publish | Consume, effect: str, topic: str, remaining_users: str
) -> ChangeCheckRun:
    """Run the checks on a lost publisher or consumer, and place the findings at the edit that removes or stops `link`.

    `effect` says which end the topic lost, and `remaining_users` names the components that still use the topic.
    """
    manifest = (pair.head or link.system).document.name
    component_name = str(link.path[1])
    list_name = str(link.path[-2])  # `publishes` or `consumes`
    subject = EditedField(
        at=line_origin(change, manifest, 1),
        effect=effect,
        name=topic,
        field=list_name,
        owner=component_name,
        text="",
        before="",
        shown=remaining_users,
    )
    route = route_of(link)
    head_route = pair.moved(route_steps(route))

    def placed(finding: ReportedFinding) -> ReportedFinding:
        # If the link itself isn't edited, its component was stopped, so show that component's edits.
        system_edits = change.causes(pair.name)
        edits = system_edits.at_routes([head_route], finding) or system_edits.at_routes([head_route[:2]], finding)
        declared_at = pair.head.line_of(link.path) if pair.head else None
        candidate_lines = [*((edit.file, edit.line) for edit in edits), declared_at or (manifest, 1)]
        line = next((line for file, line in candidate_lines if file == manifest), 1)
        return replace(
            finding,
            place=line_origin(change, manifest, line).place,
            excerpt=None if pair.head else "",
            path=route,
            component=pair.renamed(component_name),
            fingerprint=fingerprint(finding.code, pair.name, route, topic),
            key=topic,
            edits=edits,
        )

    run = run_change_checks(change, (subject,), pair.name, manifest, topic)
    return run.with_findings(map(placed, run.findings))
