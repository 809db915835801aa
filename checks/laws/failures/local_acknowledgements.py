"""Writes LAW013's finding for writes that only replicas in one zone or region have acknowledged."""

from __future__ import annotations

from collections.abc import Collection

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.local_acknowledgements import LocalAcknowledgement, local_acknowledgements
from archlint.analysis.availability.lost_writes import Store, lag_of, rpo_of
from archlint.analysis.availability.survival import REACH
from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import WARNING, Evidence, Finding, Iterator, Known, Related, Unknown, given, show, stated
from archlint.system.elements import NONE
lazy from archlint.checks.fixes.acknowledgements import advise_acknowledgement_elsewhere, describe_local_acknowledgement


def local_acknowledgement_findings(store: Store, reported: Collection[str], analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for the zone and the region whose loss breaks the RPO, except for the `reported` kinds."""
    for local in local_acknowledgements(store, analyses.geography, analyses):
        if local.kind in reported or not _breaks_rpo(store, local):
            continue
        if not local.may_be_excluded:
            yield _finding(store, local)
        elif not reported:  # a question would replace the other findings
            raise Unknown("replication.members")


def _breaks_rpo(store: Store, local: LocalAcknowledgement) -> bool:
    rpo = rpo_of(store, local.kind)
    if rpo is None:
        return False
    if local.is_only_domain:
        # Only a backup is left, which PRM020 compares with a zone's RPO. A bare RPO is then meant for node failures.
        has_backup = any(stated(store.spec, f"backup.{key}") not in (None, NONE) for key in ("every", "point_in_time"))
        is_bare = isinstance(store.spec.rpo, int | float)
        return rpo == 0 and not is_bare and not (has_backup and local.kind == "zone")
    if rpo == 0:
        return True
    # Beyond the scope of its failover, the store may recover from something other than the lagging replica.
    may_fail_over = REACH[local.kind] <= REACH.get(stated(store.spec, "failover.scope"), REACH[local.kind])
    lag = lag_of(store)
    return may_fail_over and isinstance(lag, Known) and exceeds(lag.value, rpo)


def _finding(store: Store, local: LocalAcknowledgement) -> Finding:
    rpo = given(rpo_of(store, local.kind))
    return Finding(
        at=store,
        field="zones" if stated(store.spec, "replication.members") is None else "replication.members",
        severity=WARNING,  # the servers may prefer remote standbys in a way that the manifest doesn't show
        message=f"{describe_local_acknowledgement(store, local)}. Its RPO (acceptable data loss) is {show(rpo, 's')}",
        summary=f"'{store.label}' can lose writes with {local.kind} '{local.domain}'",
        evidence=(
            Evidence(f"replicas in the {local.kind}", local.replicas),
            Evidence("replicas that a write waits for", local.awaited),
            Evidence("RPO", rpo, "s"),
        ),
        formula=f"replicas in one {local.kind} < replicas that a write waits for, both including the primary",
        remedy=advise_acknowledgement_elsewhere(store, local),
        related=(Related(store, "sets the RPO", "rpo"),),
        key=f"acknowledged in one {local.kind}",
    )
