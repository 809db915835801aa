"""Waivers: the findings that `waivers:` in the manifest accepts until a date.

A waiver applies to the check and the route that it names, and to everything below the route, up to and including its
last day. If it sets `at`, it ends when the exposure is more than a tenth above that. Without an owner, a reason and a
last day it suppresses nothing. With `productions`, it applies only to these.
"""

from __future__ import annotations

import datetime
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import takewhile

from msgspec import Struct

from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.findings.sites import Site
from archlint.engine.running.worse import has_worsened
from archlint.engine.suppression.admission import COUNTING_STANDINGS, EXACT, Admits, Standing, not_counted_row
from archlint.engine.suppression.marking import deciding_suppression
from archlint.engine.suppression.reach import SuppressionScope, is_unknown_production
from archlint.engine.suppression.targets import Target, Targets
from archlint.engine.suppression.worsened_findings import exposure_text
from archlint.files.paths import with_slashes
from archlint.manifest.field_paths import FieldPathError, FieldPathStep, parse_route, route_text
from archlint.system.elements import System
from archlint.system.suppressions import Mistake, Waiver


class _WaiverScope(Struct, frozen=True):
    """The check and the route that a waiver names, and whether it counts. An empty route means the whole manifest."""

    waiver: Waiver
    target: Target
    standing: Standing
    site: Site
    reach: SuppressionScope
    route: tuple[FieldPathStep, ...]

    @property
    def is_shared(self) -> bool:
        """Return whether it names no production, and the system has several."""
        return not self.reach.productions and bool(self.site.other_productions)

    def covers(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is of the waiver's target and production, and at or below its route."""
        if not self.target.is_of(finding) or not self.reach.covers(self.site):
            return False
        return not self.route or _is_prefix_of(self.route, parse_route(finding.path))

    @property
    def covers_only_checked_production(self) -> bool:
        """Return whether it applies to the production that was read, and to no other."""
        if self.is_shared:
            return False
        return all(SuppressionScope(productions=(name,)).covers(self.site) for name in self.reach.productions)


class Waivers:
    """The waivers of a run, as a Suppressor. Only those that `admits` allows count."""

    def __init__(
        self,
        systems: Iterable[System],
        targets: Targets,
        today: datetime.date,
        sites: Mapping[str, Site],
        admits: Admits,
    ) -> None:
        """Read the waivers of each manifest, and store them as the `waivers` of its system."""
        self._targets = targets
        self._sites = sites
        self._admits = admits
        self._scopes: dict[str, list[_WaiverScope]] = {}
        for system in systems:
            system.waivers = [
                self._register_waiver(Waiver(system, ("waivers", number), spec, today))
                for number, spec in enumerate(system.manifest.waivers)
            ]

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return how the first valid waiver suppresses the finding, or None. Count a match for all that cover it."""
        suppressions = []
        for scope in self._matching_scopes(finding):
            waiver = scope.waiver
            waiver.matches += 1
            is_in_force = scope.standing in COUNTING_STANDINGS and waiver.holds
            accepted_exposure = waiver.spec.at
            if is_in_force and not has_worsened(finding.exposure, accepted_exposure):
                shared_in = scope.site.manifest if scope.is_shared else ""
                suppressions.append(waiver_as_suppression(waiver, is_new=scope.standing == "new", shared_in=shared_in))
        return deciding_suppression(suppressions)

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield an evidence row if a waiver covers the finding but does not count, or accepts a lower exposure."""
        for scope in self._matching_scopes(finding):
            waiver = scope.waiver
            accepted_exposure = scope.waiver.spec.at
            if waiver.holds and scope.standing not in COUNTING_STANDINGS:
                yield not_counted_row("waived", scope.standing)
                return
            if waiver.holds and accepted_exposure is not None and has_worsened(finding.exposure, accepted_exposure):
                yield EvidenceRow("waived at", accepted_exposure, "", exposure_text(accepted_exposure))
                return

    def settle(self, report: Report) -> None:
        """Mark each waiver without a match as unused, if the run would have found what it names."""
        for scopes in self._scopes.values():
            for scope in scopes:
                waiver = scope.waiver
                route = _prefix_before_wildcard(scope.route)
                # A waiver for several productions may be needed in one that this run didn't read.
                if not waiver.matches and scope.covers_only_checked_production:
                    waiver.unused = self._targets.would_have_reported(scope.target, waiver.system, route, report)

    def _matching_scopes(self, finding: ReportedFinding) -> Iterator[_WaiverScope]:
        """Return the scopes of the waivers that cover the finding."""
        return (scope for scope in self._scopes.get(finding.system, ()) if scope.covers(finding))

    def _register_waiver(self, waiver: Waiver) -> Waiver:
        """Resolve the waiver's check and route, note its mistake, register its scope if it is valid, and return it."""
        target = self._targets.waived(waiver.name)
        route = _parse_waiver_route(waiver)
        waiver.mistake = next((parsed for parsed in (target, route) if isinstance(parsed, Mistake)), None)

        spec = waiver.spec
        system = waiver.system
        site = self._sites[system.name]
        reach = SuppressionScope(productions=tuple(map(with_slashes, spec.productions or ())))
        waiver.unknown_productions = tuple(name for name in reach.productions if is_unknown_production(name, site))
        if isinstance(target, Target) and not isinstance(route, Mistake):
            standing = self._admits(_waiver_identity(waiver, target, route, covers_production=reach.covers(site)))
            self._scopes.setdefault(system.name, []).append(_WaiverScope(waiver, target, standing, site, reach, route))
        return waiver


def waiver_as_suppression(waiver: Waiver, *, is_new: bool = False, shared_in: str = "") -> Suppressed:
    """Return how a waiver that holds suppresses a finding."""
    spec = waiver.spec
    return Suppressed(
        by="waiver",
        reason=spec.reason,
        until=str(spec.until),
        is_new=is_new,
        at=spec.at,
        shared_in=shared_in,
        owner=spec.owner or "",
    )


def _parse_waiver_route(waiver: Waiver) -> tuple[FieldPathStep, ...] | Mistake:
    """Return the parts of the waiver's `path`, () if it has none, or the mistake if the route is invalid."""
    text = waiver.spec.path
    if text is None:
        return ()
    try:
        return parse_route(text)
    except FieldPathError as error:
        return Mistake(
            f"`{text}` is not a valid path ({error.message})", "Copy the path from the finding.", text, "path"
        )


def _waiver_identity(
    waiver: Waiver, target: Target, route: Sequence[FieldPathStep], *, covers_production: bool
) -> tuple[str, ...]:
    """Return the key that tells whether the base revision already had this waiver.

    A waiver is new if its reason or any of its terms changes, or if it didn't cover the checked production before.
    """
    spec = waiver.spec
    terms = (spec.path, target, spec.until, spec.at, spec.reason, covers_production, bool(spec.productions))
    names_one_element = len(route) > 1 and not any(part.any for part in route)
    is_exact = names_one_element and spec.reason != PLACEHOLDER
    return ("waiver", waiver.system.name, *map(str, terms), EXACT if is_exact else "")


def _is_prefix_of(route: Sequence[FieldPathStep], path: Sequence[FieldPathStep]) -> bool:
    """Return whether `path` is at or below the waiver's `route`."""
    return len(route) <= len(path) and all(map(_part_matches, route, path, strict=False))


def _part_matches(part: FieldPathStep, step: FieldPathStep) -> bool:
    """Return whether a part of a waiver's route matches a step. `*` matches all; `a[b]` and `a.b` are the same."""
    if part.any:
        return True
    return (part.name, part.index, part.twin) == (step.name, step.index, step.twin)


def _prefix_before_wildcard(route: Sequence[FieldPathStep]) -> str:
    """Return the route as text, up to its first `*`."""
    return route_text(list(takewhile(lambda part: not part.any, route)))
