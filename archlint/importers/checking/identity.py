"""Fingerprints of drafted findings. The name of a drafted component depends on its neighbours; its address does not."""

from __future__ import annotations

from collections.abc import Container, Mapping

from archlint.engine.fingerprint import OF_ADDRESSES, fingerprints, renamed, steps_of
from archlint.engine.results import Report, ReportedFinding
from archlint.manifest.names import drafted_flow
from archlint.production.charts import FORMER_NAMES
from archlint.production.identity import NOWHERE, Address
from archlint.production.model import Production
from archlint.records import replace


def identified(
    report: Report, system: str, addresses: Mapping[str, Address], named: Container[str] | None, production: Production
) -> Report:
    """Each finding of a system gets a second fingerprint, by addresses. That is the one that reports print.

    What a manifest has `named` keeps its fingerprint in print. Without any manifest, the system is named after the
    folder of the checkout, which is no identity.
    """
    names = {name: address.identity for name, address in addresses.items()}
    names |= {drafted_flow(name): identity for name, identity in names.items()}
    own = [finding for finding in (*report.findings, *report.subsumed) if finding.system == system]
    routes = (" ".join(renamed(step, names) for step in steps_of(finding.path)) for finding in own)
    identities = (
        (finding.code, "" if named is None else system, route, renamed(finding.key, names))
        for finding, route in zip(own, routes, strict=True)
    )
    marks = dict(zip(map(id, own), fingerprints(identities, OF_ADDRESSES), strict=True))

    def marked(finding: ReportedFinding) -> ReportedFinding:
        if id(finding) not in marks:
            return finding
        if named is not None and (finding.component in named or finding.component not in addresses):
            return replace(finding, alias=marks[id(finding)])
        workload = production.workload_at(addresses.get(finding.component, NOWHERE))
        former = (name.text() or "" for name in workload.item.part[FORMER_NAMES].each()) if workload else ()
        gone = tuple(name for name in former if name not in addresses)
        return replace(finding, fingerprint=marks[id(finding)], alias=finding.fingerprint, former_names=gone)

    return replace(report, findings=tuple(map(marked, report.findings)), subsumed=tuple(map(marked, report.subsumed)))
