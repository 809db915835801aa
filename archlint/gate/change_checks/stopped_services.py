"""Finds the services that a change leaves at 0 replicas although a flow needs them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.analysis.requests.covers import runs_nothing
from archlint.analysis.requests.graph import RequestGraph
from archlint.common.phrases import listed
from archlint.engine.findings.fingerprint import COMPONENT, fingerprint
from archlint.engine.findings.places import route_of
from archlint.engine.live.links.deployed_backends import guessed_flows
from archlint.gate.change_checks.lost_links import name_in, systems_around
from archlint.gate.change_checks.runs import ChangeCheckRun, line_origin, run_change_checks
from archlint.production.edited_fields import STOPPED, EditedField
from archlint.system.elements import Component, Dependency, Flow, System
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.production.traffic import Backend

_MAX_NAMED = 4


def stopped_services(change: RevisionPair) -> Iterator[ChangeCheckRun]:
    """Yield a run for each service that the change scales to 0 although a flow needs it."""
    joined = change.joined
    for pair in change.edits.pairs_with_stopped_service:
        systems = systems_around(pair.head, joined.head if joined else None)
        if pair.name not in systems:
            continue
        services = systems[pair.name].services
        backends = {services[backend.component]: backend for backend in pair.pairing.traffic[pair.name].unavailable}
        lost = [*backends, *filter(runs_nothing, services.values())]
        flows = _known_flows(systems, change)
        for service, backend in backends.items():
            if not runs_nothing(service) and not backend.callers:  # another version serves its requests
                continue
            if down := _flows_taken_down(service, lost, flows):
                yield _run_at_replicas(change, pair, service, backend, down)


def _known_flows(systems: Mapping[str, System], change: RevisionPair) -> list[Flow]:
    """Return the flows of all systems, except those whose entry point an importer only guessed."""
    drafts = change.head.drafts.values()
    guessed = {(draft.system_name, name) for draft in drafts for name in guessed_flows(draft)}
    flows = (flow for system in systems.values() for flow in system.flows.values())
    return [flow for flow in flows if (flow.system.name, flow.name) not in guessed]


def _flows_taken_down(service: Component, lost: Sequence[Component], flows: Sequence[Flow]) -> list[Flow]:
    """Return the flows that fail without the `lost` services, on a path that this service could have served."""
    graph = RequestGraph()
    system = service.system
    guessed_links = {path for path, origin in system.inferred_links.items() if origin.is_guess}

    def is_known(edge: Dependency) -> bool:
        return edge.source.system is not system or edge.item.path not in guessed_links

    down = graph.stopped_by(lost, is_known)
    # A stopped fallback is no longer a provider, so the requests fail at the targets that it covered.
    covered_edges = (edge for caller in down for edge in caller.outgoing if service in edge.fallbacks)
    failure_points = {service, *(target for edge in covered_edges for target in edge.targets if target in down)}

    def is_failing(edge: Dependency) -> bool:
        return is_known(edge) and down.issuperset((edge.source, *edge.targets))

    taken_down = []
    for flow in graph.stopped_flows(flows, lost):
        on_failing_paths = graph.needed_by([flow], with_alternatives=True, follows=is_failing)
        if not failure_points.isdisjoint(on_failing_paths):
            taken_down.append(flow)
    return taken_down


def _run_at_replicas(
    change: RevisionPair, pair: SystemPair, service: Component, backend: Backend, flows: Sequence[Flow]
) -> ChangeCheckRun:
    """Run the checks on a stopped service that takes down `flows`, and place the findings at its replica count."""
    assert pair.head is not None
    manifest = pair.head.document.name
    file, line = _line_of_replicas(pair, service, backend) or (manifest, 1)
    names = listed([f"'{name_in(flow, pair)}'" for flow in flows], most=_MAX_NAMED)
    # If other versions of the service still run, name only the stopped workload.
    owner = service.name if runs_nothing(service) else backend.address.name
    subject = EditedField(
        at=line_origin(change, file, line),
        effect=STOPPED,
        name=service.name,
        field="replicas",
        owner=owner,
        text="",
        before="",
        shown=f"the {names} flow" if len(flows) == 1 else f"the {names} flows",
    )
    route = f"{route_of(service)}.replicas"
    run = run_change_checks(change, (subject,), pair.name, manifest, service.name)
    findings = []
    for finding in run.findings:
        placed = replace(
            finding,
            path=route,
            component=service.name,
            fingerprint=fingerprint(finding.code, pair.name, route, service.name),
            key=owner,
        )
        if file == manifest:
            path = pair.head.written_path((*service.path, "replicas"))
            placed = replace(placed, place=pair.head.document.spans.place_of(path, "key"), excerpt=None)
        edits = change.causes(pair.name).at_routes([(COMPONENT, service.name, "replicas")], placed)
        findings.append(replace(placed, edits=edits))
    return run.with_findings(findings)


def _line_of_replicas(pair: SystemPair, service: Component, backend: Backend) -> tuple[str, int] | None:
    """Return the file and line that set the replica count, preferably in the workload that is scaled to 0."""
    assert pair.head is not None
    workload = pair.head_draft.production.workload_at(backend.address) if pair.head_draft else None
    if workload is not None and backend.replicas == 0:  # the service's count may be the total of several versions
        origin = workload.item.spec["replicas"].origin
        return origin.file.name, origin.place.line
    return pair.head.line_of((*service.path, "replicas"))
