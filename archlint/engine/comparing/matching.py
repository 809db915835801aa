"""Which finding of the newer revision is which of the older one, whatever has moved or got another name."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from archlint.engine.acceptance.accepted import Accepted
from archlint.engine.comparing.sides import Pair, Side
from archlint.engine.fingerprint import Route, steps_of
from archlint.engine.results import ReportedFinding

_Identity = tuple[str, str, Route, str]


class Matching:
    """`old` has the old finding by the fingerprint of the new one. `gone` are old findings that have no new one.

    What is suppressed, or replaced by a worse finding, is there all the same.
    """

    def __init__(self, before: Side, after: Side) -> None:
        self._before, self._after = before, after
        self._names = before.former_systems(after)
        self._pairs: dict[str, Pair] = {}
        groups: dict[_Identity, tuple[list[ReportedFinding], list[ReportedFinding]]] = {}
        for finding in (*after.report.findings, *after.report.subsumed):
            groups.setdefault(_identity(finding), ([], []))[1].append(finding)
        for finding in (*before.report.findings, *before.report.subsumed):
            groups.setdefault(_identity(finding, self.pair_of_old(finding.system)), ([], []))[0].append(finding)
        self.old = {mark: finding for twins in groups.values() for mark, finding in _of_twins(*twins).items()}
        kept = {id(finding) for finding in self.old.values()}
        self.gone = [finding for finding in before.report.findings if id(finding) not in kept]

    def stood(self, finding: ReportedFinding) -> bool:
        """Whether the older revision has it, and about as bad."""
        before = self.old.get(finding.fingerprint)
        return before is not None and not is_worse(finding, before)

    def pair(self, system: str) -> Pair:
        if system not in self._pairs:
            old_name = next((old for old, new in self._names.items() if new == system), system)
            self._pairs[system] = Pair(self._before, old_name, self._after, system)
        return self._pairs[system]

    def pair_of_old(self, system: str) -> Pair:
        return self.pair(self._names.get(system, system))


def _identity(finding: ReportedFinding, pair: Pair | None = None) -> _Identity:
    """With a pair, that which an old finding would have now."""
    system, address = pair.name if pair else finding.system, finding.address
    if address is not None:
        moved = pair.revisions.new_address(address) if pair and pair.revisions else address
        return system, finding.selector, (moved.identity,), finding.key.removeprefix(address.identity).strip()
    route = steps_of(finding.path)
    return (
        system,
        finding.selector,
        pair.moved(route) if pair else route,
        pair.renamed(finding.key) if pair else finding.key,
    )


def is_worse(finding: ReportedFinding, before: ReportedFinding) -> bool:
    return Accepted(before.severity, before.exposure).outgrown_by(finding)


def _of_twins(old: Sequence[ReportedFinding], new: Sequence[ReportedFinding]) -> dict[str, ReportedFinding]:
    """Findings that differ only in their figures: first those that say the same, last those that got worse."""
    tests: tuple[Callable[[ReportedFinding, ReportedFinding], bool], ...] = (
        lambda finding, before: finding.message == before.message,
        lambda finding, before: not is_worse(finding, before),
        lambda finding, before: True,
    )
    found: dict[str, ReportedFinding] = {}
    left = list(old)
    for fits in tests:
        for finding in (finding for finding in new if finding.fingerprint not in found):
            at = next((at for at, before in enumerate(left) if fits(finding, before)), None)
            if at is not None:
                found[finding.fingerprint] = left.pop(at)
    return found
