"""Finds the ignore or waiver with which one system accepts a risk that it causes in another."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence

from archlint.engine.findings.between_systems import full_name, needed_by, subject_of, ways_towards
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import ReportedFinding, Suppressed
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.waivers import waiver_as_suppression
from archlint.system.elements import Component, Element, Flow, System
from archlint.system.suppressions import Ignore, Waiver
lazy from archlint.engine.trials import LinkedManifests

_LINKS = ("calls", "publishes", "consumes", "depends_on")


def ways_between(system: System, subject: Component | Flow | None) -> list[Element]:
    """Return the system's flows and links that lead to the subject, then its components that the subject needs."""
    needed = needed_by(subject) if subject else ()
    return [way for way in (*ways_towards(subject), *needed) if way.system is system]


def waivers_of(finding: ReportedFinding, ways: Sequence[Element], today: datetime.date) -> Iterator[Waiver]:
    """Yield the waivers with which one system accepts a finding in another.

    `ways` are its elements that connect it with the finding. A waiver must name the check and one of these, be in force
    for all productions with a real reason, and accept the current exposure (`at`).
    """
    if not ways:
        return
    system = ways[0].system
    routes = {route_steps(route_of(way)) for way in ways}
    for number, spec in enumerate(system.manifest.waivers):
        waiver = Waiver(system, ("waivers", number), spec, today)
        names_check_and_element = (
            spec.check in finding.names and spec.path is not None and route_steps(spec.path) in routes
        )
        is_in_force = waiver.holds and spec.reason != PLACEHOLDER and not spec.productions
        if names_check_and_element and is_in_force and not has_worsened(finding.exposure, spec.at):
            yield waiver


class OwnAcceptances:
    """The ignores and waivers of checked systems. `findings` are those of the run, in all systems."""

    def __init__(self, linked: LinkedManifests, findings: Sequence[ReportedFinding]) -> None:
        self._linked = linked
        self._used: set[tuple[str, str, str | None]] = set()
        """The system, code and reason of each ignore comment that already suppresses a finding."""
        for finding in findings:
            if finding.suppressed and finding.suppressed.by == "inline":
                self._used.add((finding.system, finding.code, finding.suppressed.reason))

    def of(self, finding: ReportedFinding, system: System) -> Suppressed | None:
        """Return how the system accepts a finding in another one, or None if it does not."""
        ignores = [ignore for ignore in self._ignores_of(system) if not finding.names.isdisjoint(ignore.names)]
        if not ignores and not system.manifest.waivers:
            return None
        subject = subject_of(finding, self._linked.workspace)
        connections = ways_between(system, subject)
        waiver = next(waivers_of(finding, connections, self._linked.analyses.today), None)
        if waiver is not None:
            return waiver_as_suppression(waiver)
        # An ignore on any line counts if its reason names the subject, as in "billing/ledger: agreed".
        name = full_name(subject) if subject else finding.system
        for ignore in ignores:
            if ignore.reason.startswith(f"{name}:") or self._is_at_connection(ignore, connections, finding, system):
                return Suppressed("inline", ignore.reason or None)
        return None

    def _ignores_of(self, system: System) -> Iterator[Ignore]:
        for ignore in (*system.ignores, *self._linked.drafts.ignores.get(system.name, ())):
            assert isinstance(ignore, Ignore)
            yield ignore

    def _is_at_connection(
        self, ignore: Ignore, connections: Sequence[Element], finding: ReportedFinding, system: System
    ) -> bool:
        """Return whether an ignore in `system` is placed so that it accepts a finding in another system.

        `connections` are the flows, calls and components that connect `system` with the finding's subject.
        """
        links = [element for element in connections if not isinstance(element, Component)]
        is_on_connecting_link = any(ignore.path[: len(link.path)] == link.path for link in links)
        if is_on_connecting_link:
            return True

        # On other lines, such as the replicas of a caller, it may be meant for a finding of its own system.
        is_used_in_own_system = (system.name, finding.code, ignore.reason or None) in self._used
        if not connections or is_used_in_own_system:
            return False

        # A path is (section, component, field, ...).
        is_system_wide = len(ignore.path) < 2 or ignore.path[0] == "defaults"
        if is_system_wide:
            return True
        is_on_unrelated_link = len(ignore.path) > 2 and ignore.path[2] in _LINKS
        component_path = ignore.path[:2]
        return not is_on_unrelated_link and any(element.path[:2] == component_path for element in connections)
