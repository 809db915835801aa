"""Reports one lost volume as one finding, although the claim, the mount and the draft each show it."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.plugin import Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.comparing.matching.findings import Matching
    from archlint.engine.comparing.matching.systems import Pair
    from archlint.engine.results import ReportedFinding
    from archlint.production.identity import Address

_CLAIM = "PersistentVolumeClaim"


def merge_lost_volumes(
    findings: Sequence[ReportedFinding], new: Sequence[ReportedFinding], matching: Matching
) -> Iterator[ReportedFinding]:
    """Yield the findings, but only one of the `new` findings that say that a workload has lost its volume.

    A deleted claim is a further harm, so its finding stays. It gets the same cause, so both are shown as one.
    """
    remaining = {finding.fingerprint for finding in findings}
    losses = [finding for finding in new if finding.fingerprint in remaining and Trait.LOST_VOLUME in finding.traits]
    owners = {finding.fingerprint: _workload_of_volume(finding, matching.pair(finding.system)) for finding in losses}
    winners: dict[Address | None, str] = {}
    for finding in sorted(losses, key=_precedence):
        if not _is_deleted_claim(finding):
            winners.setdefault(owners[finding.fingerprint], finding.selector)
    for finding in findings:
        owner = owners.get(finding.fingerprint)
        if owner is None:
            yield finding
        elif _is_deleted_claim(finding) or finding.selector == winners.get(owner):
            yield replace(finding, causes=(*finding.causes, (finding.system, owner.identity, "lost volume")))


def _precedence(finding: ReportedFinding) -> tuple[bool, bool]:
    """Return a sort key that puts the findings on the draft first, and then those on a weakened safeguard."""
    return finding.address is not None, Trait.WEAKENING not in finding.traits


def _is_deleted_claim(finding: ReportedFinding) -> bool:
    return finding.is_removed and finding.address is not None and finding.address.type == _CLAIM


def _workload_of_volume(finding: ReportedFinding, pair: Pair) -> Address | None:
    """Return the address of the workload that had the finding's volume, or None if that is not known."""
    address = pair.address_of(finding)
    if address is None or pair.revisions is None:
        return None
    if address.type == "volume":
        return replace(address, type="service", key=None)
    if address.type != _CLAIM:
        return address
    for workload in pair.revisions.before.workloads:
        claims = [volume["persistentVolumeClaim"]["claimName"].text() for volume in workload.pod["volumes"].each()]
        if workload.namespace == address.scope and address.name in claims:
            return pair.revisions.new_address(workload.address)
    return None
