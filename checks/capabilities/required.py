"""Checks the capabilities that a manifest requires: their names, and whether each hop provides them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.capabilities.requirements import (
    PARAMETERS,
    Entrance,
    Misnamed,
    Requirement,
    requires_anything,
    stated_labels,
)
from archlint.checks.capabilities.breaches import Breach, Undetermined
from archlint.checks.capabilities.verdicts import Verdict, verdicts_of
from archlint.plugin import ERROR, Finding, Flow, Related, System, Unknown, check
from archlint.system.naming import name_flows
lazy from archlint.checks.capabilities.fresh_reads import max_staleness_breaches

HARM: Mapping[str, int] = frozendict(
    {
        **dict.fromkeys(("ExactlyOnceEffect", "AtLeastOnceDelivery", "AtMostOnceDelivery", "DurableWrite"), 5),
        **dict.fromkeys(("LinearizableWrite", "SerializableTransaction"), 5),
        **dict.fromkeys(("PerKeyOrder", "TotalOrder", "CausalOrder"), 4),
        **dict.fromkeys(("ReadYourWrites", "MonotonicReads", "BoundedStaleness"), 2),
        **dict.fromkeys(("SubMillisecondRead", "PredictableTail", "RealTimeMetrics", "DistributedTracing"), 2),
    }
)
"""The harm when a capability is lost: 5 damages data for good, 4 does not repair itself, 2 affects one answer.

The loss of any other capability stops a flow.
"""
WHEN: Mapping[str, int] = frozendict(dict.fromkeys(("DurableWrite", "LinearizableWrite"), 2))
"""Capabilities that are lost only when a node fails or lags. For the others a timeout or a restart is enough."""


@check(
    "CAP001", "unknown-capability", severity=ERROR, applies=requires_anything, mentions=("requires",), harm=0, when=4
)
def unknown_capability(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A required capability has an unknown name.

    What it finds: a name in the system's or a flow's `requires` that isn't listed in `archlint catalog capabilities`.
    It also reports a missing argument. For example, `BoundedStaleness` needs a duration, as in `BoundedStaleness(5s)`.

    Why it matters: archlint can't check an unknown requirement, but anyone reading the manifest will assume it is
    checked.

    At 3 AM: there are no symptoms in production, because the mistake is only in the manifest.

    How to fix: use a name from `archlint catalog capabilities`. Put custom requirements in `description` or `tags`.

    When it is wrong: never, because the list of capabilities is fixed.

    Sources: `archlint catalog capabilities`.

    Risky:
        archlint: 1
        system: {name: shop, requires: [ReadYourWrite]}

    Safe:
        archlint: 1
        system: {name: shop, requires: [ReadYourWrites]}
    """
    for label in stated_labels(system):
        if isinstance(label, Misnamed):
            yield _misnamed_finding(label, analyses)


_SYNONYM_PREFIXES = (
    ("strong", "LinearizableWrite"),
    ("strictconsist", "LinearizableWrite"),
    ("consisten", "LinearizableWrite"),
    ("acid", "SerializableTransaction"),
    ("idempoten", "ExactlyOnceEffect"),
    ("exactlyonce", "ExactlyOnceEffect"),
    ("fifo", "PerKeyOrder"),
    ("readafterwrite", "ReadYourWrites"),
)
"""Other words for capabilities. By spelling alone, StrongConsistency is nearest to its opposite."""


def _misnamed_finding(misnamed: Misnamed, analyses: Analyses) -> Finding:
    """Return the finding for a required capability with an unknown name, or a missing or unexpected parameter."""
    if misnamed.capability is None:
        spelled = "".join(filter(str.isalpha, misnamed.label.lower()))
        synonyms = (name for word, name in _SYNONYM_PREFIXES if spelled.startswith(word))
        suggestion = next(synonyms, None) or analyses.knowledge.similar_capability(misnamed.label)
        message = f"`{misnamed.label}` is not a known capability" + (
            f". Did you mean `{suggestion}`?" if suggestion else ""
        )
        remedy = "Use a name from `archlint catalog capabilities`."
    elif misnamed.capability in PARAMETERS:
        example = f"{misnamed.capability}({PARAMETERS[misnamed.capability]})"
        message = f"`{misnamed.label}` has a missing or invalid parameter, so it can't be checked"
        remedy = f"Put a value in brackets, for example `{example}`."
    else:
        message = f"`{misnamed.capability}` takes no parameter"
        remedy = f"Write `{misnamed.capability}` on its own."
    return Finding(
        at=misnamed.at,
        field=f"requires[{misnamed.index}]",
        message=message,
        summary=f"invalid capability `{misnamed.label[:29]}`",
        remedy=remedy,
        key=misnamed.label,
    )


def _may_be_broken(system: System) -> bool:
    """Return whether the manifest requires any capability, or a call sets `max_staleness`."""
    return requires_anything(system) or any(call.spec.max_staleness is not None for call in system.calls)


@check(
    "CAP010",
    "required-but-not-provided",
    severity=ERROR,
    applies=_may_be_broken,
    subsumes=("LAW013", "LAW030", "LIM103", "LIM104", "LIM131", "PAT010", "PRM070", "PRM072", "PRM076"),
    mentions=("requires", "max_staleness"),
    harm=3,
    when=3,
)
def required_but_not_provided(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A component or call does not provide a required capability.

    What it finds: a step that breaks a capability listed in a flow's or the system's `requires`. Every call, message
    and consumer on the request path is checked. The finding shows the step and the field, setting or technology default
    responsible. For example:

    - ReadYourWrites: the flow writes to a datastore or cache, then reads from it with a lag
    - ExactlyOnceEffect: a write is retried, or a message is redelivered, without deduplication
    - SerializableTransaction: PostgreSQL runs at its default isolation level
    - DurableWrite: `acks: all` is set, but only one in-sync replica is required

    A read that sets its own `max_staleness` is checked against that value, so a cache must not keep entries for longer.
    Write requirements don't apply to optional writes, read models or best-effort brokers. For Confidentiality, the
    check detects only settings that disable encryption, such as `ssl: off`, because a manifest doesn't describe
    accounts or keys.

    If a step can't be verified from the manifest or its technology, the requirement counts as not checked. Run
    `archlint obligations --guarantees` to see each step.

    Why it matters: a capability holds only if every step provides it. One lagging replica, or one consumer that
    processes a message twice, is enough to break it for a user.

    At 3 AM: nothing is down, but a few users report that a change is gone, a payment was made twice, or a message is
    missing. Start with the step shown in the finding.

    How to fix: change the setting shown in the finding. Or require the capability only on the flows that need it.

    When it is wrong: the application provides the capability itself, for example by setting the isolation level per
    transaction. Declare that in the datastore's `settings` or `consistency`, or in the caller's `settings`.

    Sources: `archlint explain CAPABILITY` lists the sources for a capability, and `archlint explain TECHNOLOGY` lists
    those for a technology's guarantees.
    D. B. Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          profile:
            calls: [{to: accounts, access: write}, {to: accounts, access: read}]
        datastores:
          accounts: {nodes: 3, replication: {mode: async, lag_p99: 800ms}, reads_from: replicas}
        flows:
          edit: {entry: profile, requires: [ReadYourWrites]}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          profile:
            calls: [{to: accounts, access: write}, {to: accounts, access: read}]
        datastores:
          accounts: {nodes: 3, replication: {mode: async, lag_p99: 800ms}, reads_from: primary}
        flows:
          edit: {entry: profile, requires: [ReadYourWrites]}
    """
    # Several flows may require the same capability, so report each breach once, with all its requirements.
    breaches_by_place: dict[tuple[object, ...], tuple[Breach, list[Requirement]]] = {}
    missing_fields: list[str] = []
    verdicts, exceptions = _check_each_requirement(system, analyses)
    for verdict in verdicts:
        requirement = verdict.requirement
        for hop in verdict.hops:
            if isinstance(hop, Undetermined | Unknown):
                missing_fields.extend(verdict.needs(hop))
            elif isinstance(hop, Breach) and hop.reported:
                key = (hop.at.system, hop.at.path, hop.field, requirement.capability)
                _, requirements = breaches_by_place.setdefault(key, (hop, []))
                if requirement not in requirements:
                    requirements.append(requirement)
    for breach, requirements in breaches_by_place.values():
        yield _breach_finding(breach, requirements)
    for outcome in _staleness_breaches(system, analyses):
        if isinstance(outcome, Unknown):
            missing_fields.extend(outcome.fields)
        else:
            yield _breach_finding(outcome, [])
    if exceptions:
        raise exceptions[0]
    if missing_fields:
        raise Unknown(*missing_fields)


def _check_each_requirement(system: System, analyses: Analyses) -> tuple[list[Verdict], list[Exception]]:
    """Return the verdicts and any exceptions, so that one failing requirement doesn't hide the others."""
    verdicts: list[Verdict] = []
    failures: list[Exception] = []
    journeys: dict[Entrance, Journey] = {}
    for requirement in stated_labels(system):
        if not isinstance(requirement, Requirement):
            continue
        try:
            verdicts += verdicts_of(requirement, analyses, journeys)
        except Unknown as unknown:
            verdicts.append(Verdict(requirement, None, (unknown,)))
        except Exception as error:
            failures.append(error)
    return verdicts, failures


def _staleness_breaches(system: System, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield the breaches of all calls that set `max_staleness`, or Unknown where a fact is missing."""
    if bounded := [call for call in system.calls if call.spec.max_staleness is not None]:
        yield from (outcome for call in bounded for outcome in max_staleness_breaches(call, analyses))


def _breach_finding(breach: Breach, requirements: Iterable[Requirement]) -> Finding:
    """Return the finding for a breach, with who requires the capability and where that is declared.

    All `requirements` are for one capability. There are none if the breach is of a call's `max_staleness`.
    """
    listed = list(requirements)
    required_text = f". This violates {listed[0].capability}, required by {_requirer_text(listed)}" if listed else ""
    stated_at = tuple(
        Related(requirement.at, f"requires {requirement.capability}", requirement.field) for requirement in listed
    )
    return Finding(
        at=breach.at,
        field=breach.field,
        message=breach.message + required_text,
        summary=breach.summary,
        severity=breach.severity,
        exposure=breach.exposure,
        evidence=breach.evidence,
        formula=breach.formula,
        clears=breach.clears,
        remedy=breach.remedy,
        related=(*stated_at, *breach.related),
        concerns=breach.explains,
        unstated=breach.unstated,
        also_assumes=breach.also_assumes,
        key=listed[0].capability if listed else "max_staleness",
        cause=f"{listed[0].capability if listed else 'max_staleness'}: {breach.field}",
        harm=HARM.get(listed[0].capability) if listed else 2,  # as for BoundedStaleness
        when=WHEN.get(listed[0].capability) if listed else None,
    )


def _requirer_text(requirements: list[Requirement]) -> str:
    """Return who declares these requirements: "the system", or the names of the first few flows."""
    flows = [requirement.at.name for requirement in requirements if isinstance(requirement.at, Flow)]
    if len(flows) < len(requirements):
        return "the system"
    return name_flows(flows, most=4)
