"""Finds the ignore or waiver with which one system accepts a risk that it causes in another."""

from __future__ import annotations

import datetime
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.between_systems import full_name, needed_by, subject_of, ways_towards
from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import ReportedFinding, Suppressed
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.waivers import waiver_as_suppression
from archlint.system.elements import Component, Element, Flow, System
from archlint.system.suppressions import Ignore, Waiver

if TYPE_CHECKING:
    from archlint.engine.trials import LinkedManifests

_LINKS = ("calls", "publishes", "consumes", "depends_on")


def ways_between(system: System, subject: Component | Flow | None) -> list[Element]:
    """Return the system's flows and links that lead to the subject, then its components that the subject needs."""
    needed = needed_by(subject) if subject else ()
    return [way for way in (*ways_towards(subject), *needed) if way.system is system]


def waivers_of(finding: ReportedFinding, ways: Sequence[Element], today: datetime.date) -> Iterator[Waiver]:
    """Yield the valid waivers of the finding's check whose `path` is one of the ways, and whose `at` still holds."""
    if not ways:
        return
    system = ways[0].system
    routes = {route_steps(route_of(way)) for way in ways}
    for number, spec in enumerate(system.manifest.waivers):
        waiver = Waiver(system, ("waivers", number), spec, today)
        is_named = spec.check in finding.names and spec.path is not None and route_steps(spec.path) in routes
        is_filled_in = waiver.holds and spec.reason != PLACEHOLDER and not spec.productions
        if is_named and is_filled_in and not has_worsened(finding.exposure, spec.at):
            yield waiver


class OwnAcceptances:
    """The ignores and waivers of checked systems. `findings` are those of the run, in all systems."""

    def __init__(self, linked: LinkedManifests, findings: Sequence[ReportedFinding]) -> None:
        self._linked = linked
        accepted = (finding for finding in findings if finding.suppressed and finding.suppressed.by == "inline")
        self._used = {
            (ignored.system, ignored.code, ignored.suppressed.reason) for ignored in accepted if ignored.suppressed
        }

    def of(self, finding: ReportedFinding, system: System) -> Suppressed | None:
        """Return how the system accepts a finding in another one, or None if it does not."""
        ignores = [ignore for ignore in self._ignores_of(system) if not finding.names.isdisjoint(ignore.names)]
        if not ignores and not system.manifest.waivers:
            return None
        subject = subject_of(finding, self._linked.workspace)
        ways = ways_between(system, subject)
        for waiver in waivers_of(finding, ways, self._linked.analyses.today):
            return waiver_as_suppression(waiver)
        name = full_name(subject) if subject else finding.system
        for ignore in ignores:
            if ignore.reason.startswith(f"{name}:") or self._is_on_the_way(ignore, ways, finding, system):
                return Suppressed("inline", ignore.reason or None)
        return None

    def _ignores_of(self, system: System) -> Iterator[Ignore]:
        for ignore in (*system.ignores, *self._linked.drafts.ignores.get(system.name, ())):
            assert isinstance(ignore, Ignore)
            yield ignore

    def _is_on_the_way(self, ignore: Ignore, ways: Sequence[Element], finding: ReportedFinding, system: System) -> bool:
        """Return whether the ignore is on one of `ways`, or on another line whose edit could cause the finding."""
        links = [way for way in ways if not isinstance(way, Component)]
        if any(ignore.path[: len(link.path)] == link.path for link in links):
            return True
        # On other lines, such as the replicas of a caller, it may be meant for a finding of its own system.
        if not ways or (system.name, finding.code, ignore.reason or None) in self._used:
            return False
        if len(ignore.path) < 2 or ignore.path[0] == "defaults":
            return True
        is_of_other_link = len(ignore.path) > 2 and ignore.path[2] in _LINKS
        return not is_of_other_link and any(way.path[:2] == ignore.path[:2] for way in ways)
