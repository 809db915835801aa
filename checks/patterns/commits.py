"""Two-phase commit: locks that are held while participants agree."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.primitives.commits import commits_at_once
from archlint.analysis.settings.configuration import flag
from archlint.analysis.technology import behaves, runs
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    WARNING,
    Component,
    Evidence,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Topic,
    Transaction,
    check,
    either,
    quoted_edit,
    show,
    stated,
)

MANY_PARTICIPANTS = 100
"""Participants of one transaction at which Spanner's latency rises noticeably."""

_ONE_REGION_OR_SAGA = either(
    "Keep data that changes together in one region (`zones`)",
    "Use a saga (" + quoted_edit("protocol: saga") + "), and declare each step's compensation in `undo`",
)


def _is_two_phase(transaction: Transaction) -> bool:
    return transaction.spec.protocol == "2pc" and bool(transaction.spec.steps)


@check("PAT200", "two-phase-commit", severity=ERROR, applies=_is_two_phase, harm=3, when=2)
def two_phase_commit(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A two-phase commit has unsuitable participants, or holds locks across regions.

    What it finds: a transaction with `protocol: 2pc` that has any of these problems:

    - Error: a participant is an external service, which has no prepare phase.
    - Error: one of several participants uses a technology with no prepare phase, such as DynamoDB, Kafka or SQS.
    - Error: there are 100 or more participants.
    - Warning: participants are in different regions, so locks are held for at least two round trips.

    A service that writes to a single component is treated as that component. Kafka supports prepare only with
    `transaction.two.phase.commit.enable` (KIP-939). Other two-phase commits aren't reported, because within one region
    they are slow but correct.

    Why it matters: every participant holds its locks between prepare and commit. If the coordinator fails at that
    point, the locks stay held until it recovers.

    At 3 AM: transactions are waiting for locks that are never released. Bring the coordinator back. If you can't,
    commit or roll back each prepared transaction manually, with the same outcome on every participant.

    How to fix: use a saga, or keep data that changes together in one datastore.

    When it is wrong: the external service supports prepare and commit. Declare it as a datastore.

    Sources: J. C. Corbett et al., "Spanner: Google's Globally-Distributed Database", OSDI 2012, section 5.1: up to 50
    participants are reasonable, latency rises noticeably at 100; P. Helland, "Life beyond Distributed Transactions",
    CIDR 2007.

    Risky:
        archlint: 1
        system: {name: travel}
        datastores: {bookings: {}}
        externals: {bank: {}}
        transactions:
          book: {protocol: 2pc, steps: [{do: save the booking, on: bookings}, {do: charge the card, on: bank}]}

    Safe:
        archlint: 1
        system: {name: travel}
        datastores: {bookings: {}, invoices: {}}
        transactions:
          book: {protocol: 2pc, steps: [{do: save the booking, on: bookings}, {do: save the invoice, on: invoices}]}
    """
    components = transaction.system.components
    step_components = [components[str(step.on)] for step in transaction.steps if step.on in components]
    participants = list(dict.fromkeys(step_components))
    stores = dict.fromkeys(map(_committing_store, participants))
    # If only one internal store commits, it needs no prepare phase.
    several = len(stores) > 1
    cannot_prepare = [
        store for store in stores if isinstance(store, External) or (several and _cannot_prepare(store, analyses))
    ]
    for store in cannot_prepare:
        yield Finding(
            at=transaction,
            field="protocol",
            message=(
                f"'{transaction.name}' uses two-phase commit, but '{store.label}' doesn't support the "
                f"prepare phase. If another participant aborts, the change in '{store.label}' isn't rolled back"
            ),
            summary=f"'{store.label}' can't do two-phase commit",
            remedy=manual_step("Use a saga (`protocol: saga`), and add a compensation to each step (`undo`)."),
            related=(Related(store, "doesn't support the prepare phase"),),
        )
    if len(participants) >= MANY_PARTICIPANTS:
        yield Finding(
            at=transaction,
            field="protocol",
            message=(
                f"'{transaction.name}' needs {show(len(participants), 'participants')} to agree on each commit, and "
                "they all hold locks until then"
            ),
            summary=f"'{transaction.name}' has {len(participants)} commit participants",
            exposure=len(participants) / MANY_PARTICIPANTS,
            evidence=(Evidence("participants", len(participants)),),
            formula="participants < 100",
            remedy="Keep data that changes together in fewer datastores.",
        )
    else:
        yield from _cross_region_findings(transaction, participants, analyses)


def _cross_region_findings(
    transaction: Transaction, participants: list[Component], analyses: Analyses
) -> Iterator[Finding]:
    """Yield a finding if a two-phase commit holds locks for round trips between regions."""
    geography = analyses.geography
    if not geography.spans_regions(transaction.system):
        raise NotApplicable
    regions = _commit_regions(participants, analyses)
    trips = []
    for first_region, participant in regions:
        for second_region, other in regions:
            if first_region < second_region and participant is not other:
                rtt = geography.rtt(first_region, second_region)
                if rtt:
                    trips.append((rtt, first_region, second_region, participant, other))
    if not trips:
        yield from _cross_region_findings_without_rtt(transaction, regions)
        return
    # Take the longest round trip. The region names break ties.
    trip, first_region, second_region, participant, other = max(trips, key=lambda candidate: candidate[:3])
    yield Finding(
        at=transaction,
        field="protocol",
        severity=WARNING,
        message=(
            f"'{transaction.name}' holds locks in '{participant.label}' and '{other.label}' for at least "
            f"{show(2 * trip, 's')} (two round trips between '{first_region}' and '{second_region}'). That caps "
            f"updates to any one record at {show(1 / (2 * trip), '/s')}"
        ),
        summary=f"'{transaction.name}' holds cross-region locks for {show(2 * trip, 's')}",
        evidence=(Evidence("round trip", trip, "s"), Evidence("locks held", 2 * trip, "s")),
        formula="2 x round trip",
        remedy=_ONE_REGION_OR_SAGA,
        related=(Related(participant, f"is in '{first_region}'"), Related(other, f"is in '{second_region}'")),
    )


def _commit_regions(participants: list[Component], analyses: Analyses) -> list[tuple[str, Component]]:
    """Return (region, component) for each place where a participant commits.

    The component is the participant's store if that has known regions. With a `primary`, only its region counts.
    """
    geography = analyses.geography
    located = []
    for participant in participants:
        store = _committing_store(participant)
        located.append(store if geography.regions(store) else participant)
    regions = []
    for participant in dict.fromkeys(located):
        leader_region = geography.region(stated(participant.spec, "primary"))
        homes = [leader_region] if leader_region else geography.regions(participant)
        regions += [(region, participant) for region in homes]
    return regions


def _cross_region_findings_without_rtt(
    transaction: Transaction, regions: list[tuple[str, Component]]
) -> Iterator[Finding]:
    """Yield a finding if two participants share no region, and no round-trip time is known."""
    homes = {participant: {region for region, other in regions if other is participant} for _, participant in regions}
    separated = [(first, second) for first in homes for second in homes if homes[first].isdisjoint(homes[second])]
    if separated:
        participant, other = separated[0]
        yield Finding(
            at=transaction,
            field="protocol",
            severity=WARNING,
            message=(
                f"'{transaction.name}' holds locks in '{participant.label}' and '{other.label}' for two round trips "
                f"between '{min(homes[participant])}' and '{min(homes[other])}'. If the link between them fails, "
                "the locks aren't released"
            ),
            summary=f"'{transaction.name}' holds locks across regions",
            remedy=_ONE_REGION_OR_SAGA,
        )


def _committing_store(participant: Component) -> Component:
    """Return what commits for a participant: a Kafka topic's cluster, a service's only written target, or itself."""
    if isinstance(participant, Topic) and runs(participant, "kafka"):
        return participant.broker
    written = {target for call in getattr(participant, "calls", ()) if call.writes for target in call.targets}
    return written.pop() if len(written) == 1 else participant


def _cannot_prepare(participant: Component, analyses: Analyses) -> bool:
    """Return whether the technology of the participant has no way to prepare a change and commit it later."""
    if runs(participant, "kafka"):
        enabled = analyses.measures.setting(participant, "transaction.two.phase.commit.enable")
        return enabled is None or not flag(enabled.value)
    return commits_at_once(participant) or behaves(participant, "has-no-two-phase-commit")
