"""Checks the capabilities that a manifest requires: their names, and whether each hop provides them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from types import MappingProxyType

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.requirements import (
    PARAMETERS,
    Misnamed,
    Requirement,
    requires_anything,
    stated_labels,
)
from archlint.checks.capabilities.breaches import Breach, Open
from archlint.checks.capabilities.verdicts import verdicts
from archlint.plugin import ERROR, Finding, Flow, Related, System, Unknown, check
from archlint.system.naming import name_flows

HARM: Mapping[str, int] = MappingProxyType(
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
WHEN: Mapping[str, int] = MappingProxyType(dict.fromkeys(("DurableWrite", "LinearizableWrite"), 2))
"""Capabilities that are lost only when a node fails or lags. For the others a timeout or a restart is enough."""


@check(
    "CAP001", "unknown-capability", severity=ERROR, applies=requires_anything, mentions=("requires",), harm=0, when=4
)
def unknown_capability(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A required capability has an unknown name.

    What it finds: a name under `requires` of the system or of a flow that is not in `archlint catalog capabilities`.
    Also one without its figure: `BoundedStaleness` needs a duration, as in `BoundedStaleness(5s)`.

    Why it matters: archlint cannot check an unknown requirement, but readers of the manifest believe that it does.

    At 3 AM: nothing. It is an error of the manifest.

    How to fix: use a name of the catalogue. Put requirements of your own in `description` or `tags`.

    When it is wrong: never; the list is closed.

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
    """Return the finding for a required capability with an unknown name, or a missing or needless figure."""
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
        message, remedy = (
            f"`{misnamed.label}` has a missing or invalid parameter, so it can't be checked",
            f"Put a value in brackets, for example `{example}`.",
        )
    else:
        message, remedy = f"`{misnamed.capability}` takes no parameter", f"Write `{misnamed.capability}` on its own."
    return Finding(
        at=misnamed.at,
        field=f"requires[{misnamed.index}]",
        message=message,
        summary=f"invalid capability `{misnamed.label[:29]}`",
        remedy=remedy,
        key=misnamed.label,
    )


def _may_be_broken(system: System) -> bool:
    """Return whether the manifest requires any capability, or a call states `max_staleness`."""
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

    What it finds: `requires` of a flow, or of the whole system, checked at each step of its requests: calls, messages,
    and the work of consumers. The finding names the step that breaks the capability, by a stated field, a setting or a
    default of its technology. Some examples:

    - ReadYourWrites: a store or cache that the flow writes and then reads with a lag
    - ExactlyOnceEffect: a write that is retried, or a message that is delivered again, without deduplication
    - SerializableTransaction: PostgreSQL at its default isolation
    - DurableWrite: `acks: all` where one copy in sync is enough

    A read with a `max_staleness` of its own accepts old data, and is compared with that: a cache must not keep an entry
    for longer. Where the manifest and the technology leave a step open, the check counts as not evaluated;
    `archlint obligations --guarantees` shows each step. Requirements on writes leave out optional writes, read models
    and best-effort brokers. Of Confidentiality it sees only a setting that turns encryption off, such as `ssl: off`: a
    manifest names neither accounts nor keys.

    Why it matters: a capability holds only if every step provides it. One replica that lags, or one consumer that
    counts twice, is enough for the user who notices.

    At 3 AM: nothing is down. Single users report that a change is gone, a payment was made twice, or a message is
    missing. Look at the step that the finding names first.

    How to fix: change the setting that the finding names. Or require the capability only of the flows that need it.

    When it is wrong: the application provides it, for example by setting the isolation level of each transaction. State
    that in `settings` or `consistency` of the store, or in `settings` of the caller.

    Sources: `archlint explain CAPABILITY` names those of each capability, `archlint explain TECHNOLOGY` the pages that
    document its guarantees. D. B. Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", PDIS 1994.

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
    broken: dict[tuple[object, ...], tuple[Breach, list[Requirement]]] = {}
    missing: list[str] = []
    for verdict in verdicts(system, analyses):
        requirement = verdict.requirement
        for hop in verdict.hops:
            if isinstance(hop, Open | Unknown):
                missing.extend(verdict.needs(hop))
            elif isinstance(hop, Breach) and hop.reported:
                entry = broken.setdefault((hop.at.system, hop.at.path, hop.field, requirement.capability), (hop, []))
                if requirement not in entry[1]:
                    entry[1].append(requirement)
    for breach, requirements in broken.values():
        yield _breach_finding(breach, requirements)
    for outcome in _staleness_breaches(system, analyses):
        if isinstance(outcome, Unknown):
            missing.extend(outcome.fields)
        else:
            yield _breach_finding(outcome, [])
    if missing:
        raise Unknown(*missing)


def _staleness_breaches(system: System, analyses: Analyses) -> Iterator[Breach | Unknown]:
    """Yield the breaches of all calls that state `max_staleness`, or Unknown where a fact is missing."""
    if bounded := [call for call in system.calls if call.spec.max_staleness is not None]:
        from archlint.checks.capabilities.fresh_reads import max_staleness_breaches

        yield from (outcome for call in bounded for outcome in max_staleness_breaches(call, analyses))


def _breach_finding(breach: Breach, requirements: Iterable[Requirement]) -> Finding:
    """Return the finding for a breach, with who requires the capability and where that is stated."""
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
        harm=HARM.get(listed[0].capability) if listed else 2,
        when=WHEN.get(listed[0].capability) if listed else None,
    )


def _requirer_text(requirements: list[Requirement]) -> str:
    """Return who has these requirements, for a message: "the system", or the first few flows."""
    flows = [requirement.at.name for requirement in requirements if isinstance(requirement.at, Flow)]
    if len(flows) < len(requirements):
        return "the system"
    return name_flows(flows, most=4)
