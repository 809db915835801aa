"""Fingerprints of drafted findings. The name of a drafted component depends on its neighbours; its address does not."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence
from itertools import islice

from archlint.engine.fingerprint import OF_ADDRESSES, fingerprints, renamed, steps_of
from archlint.engine.results import Report, ReportedFinding
from archlint.manifest.names import drafted_flow
from archlint.production.charts import FORMER_NAMES
from archlint.production.identity import NOWHERE, Address, Move, trail
from archlint.production.model import Production
from archlint.records import replace

_MOST_MOVES = 10


def identified(
    report: Report, system: str, addresses: Mapping[str, Address], named: Container[str] | None, production: Production
) -> Report:
    """Each finding of a system gets a second fingerprint, by addresses. That is the one that reports print.

    What a manifest has `named` keeps its fingerprint in print. Without any manifest, the system is named after the
    folder of the checkout, which is no identity.
    """
    own = [finding for finding in (*report.findings, *report.subsumed) if finding.system == system]
    history = (_marks(own, "" if named is None else system, past) for past in _history(addresses, production.moves))
    marks = dict(zip(map(id, own), zip(*history, strict=True), strict=True))

    def marked(finding: ReportedFinding) -> ReportedFinding:
        if id(finding) not in marks:
            return finding
        mark, *earlier = dict.fromkeys(marks[id(finding)])
        if named is not None and (finding.component in named or finding.component not in addresses):
            return replace(finding, alias=mark)
        workload = production.workload_at(addresses.get(finding.component, NOWHERE))
        former = (name.text() or "" for name in workload.item.part[FORMER_NAMES].each()) if workload else ()
        gone = tuple(name for name in former if name not in addresses)
        return replace(finding, fingerprint=mark, alias=finding.fingerprint, moved_from=(*earlier,), former_names=gone)

    return replace(report, findings=tuple(map(marked, report.findings)), subsumed=tuple(map(marked, report.subsumed)))


def _marks(findings: Sequence[ReportedFinding], system: str, addresses: Mapping[str, Address]) -> list[str]:
    names = {name: address.identity for name, address in addresses.items()}
    names |= {drafted_flow(name): identity for name, identity in names.items()}
    routes = (" ".join(renamed(step, names) for step in steps_of(finding.path)) for finding in findings)
    pairs = zip(findings, routes, strict=True)
    return fingerprints(((own.code, system, route, renamed(own.key, names)) for own, route in pairs), OF_ADDRESSES)


def _history(addresses: Mapping[str, Address], moves: Iterable[Move]) -> Iterator[Mapping[str, Address]]:
    """The addresses of today, and then those that each earlier `moved` block has left."""
    back = [Move(move.new, move.old, move.origin) for move in moves if move.new is not None]
    trails = {name: list(islice(trail(address, back), _MOST_MOVES)) for name, address in addresses.items()}
    for age in range(max(map(len, trails.values()), default=1)):
        yield {name: own[min(age, len(own) - 1)] for name, own in trails.items()}
