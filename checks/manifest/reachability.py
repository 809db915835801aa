"""Components that nothing uses."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.plugin import (
    INFO,
    WARNING,
    Client,
    Component,
    Finding,
    Iterator,
    Job,
    Network,
    NotApplicable,
    Service,
    System,
    Trait,
    check,
    either,
)


def _can_be_unreachable(component: Component) -> bool:
    """Return whether the component is of a kind that something else must use."""
    layers = component.system.document.layers
    if layers is not None and layers.is_exported:
        return False  # its files show only a part of the calls
    # Clients and jobs need no caller, and traffic can pass through a network without referring to it.
    if isinstance(component, Client | Job | Network):
        return False
    system = component.system
    # Without flows and clients, any service may be an entry.
    return not isinstance(component, Service) or bool(system.flows or system.clients)


@check(
    "MAN010",
    "component-unreachable",
    severity=WARNING,
    applies=_can_be_unreachable,
    harm=0,
    when=1,
    traits=(Trait.UNUSED_COMPONENT,),
)
def component_unreachable(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component is unused, or the manifest is missing a call to it.

    What it finds: a component that isn't the target of any call, publish, dependency, fallback, failover or flow.
    References from transactions, locks, projections, monitoring and deployments count as uses too. A replica that
    nothing reads doesn't count as a user of its primary.

    A service also counts as used if it:

    - consumes messages, or publishes messages that have a consumer
    - declares a load, or calls or publishes on a timer
    - writes data and depends on a datastore that it doesn't call, which implies that it follows that datastore's
      changes
    - delivers the system's `changes`, which is assumed if it is a control plane or a change's description mentions it

    Two cases are reported as info:

    - A service writes data but has no callers. It may be a worker.
    - The run includes other teams' systems. A component may be offered to them before it has any users.

    With `--new-since`, the finding is listed but doesn't block the change.

    Not checked:

    - services, unless flows or clients show where requests enter the system
    - networks, because calls often use them without referring to them
    - runs with no services, jobs, clients or flows

    Why it matters: if a call is missing from the manifest, all path, load and failure results for this component are
    wrong. If the component really is unused, it wastes money.

    At 3 AM: the outage spreads through a dependency that isn't in the manifest.

    How to fix: add the call, publish, dependency or flow that uses the component. Or remove the component.

    When it is wrong: another system uses the component, and its manifest is not part of this run.

    Sources: archlint's own; Google, Site Reliability Engineering, 2016, chapter 32 (dependencies are listed in a
    production readiness review), https://sre.google/sre-book/evolving-sre-engagement-model/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3}
          legacy: {nodes: 1}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: ledger}, {to: legacy}]}
        datastores:
          ledger: {nodes: 3}
          legacy: {nodes: 1}
    """
    if not _has_users(component.system):
        raise NotApplicable  # a platform's stores alone: their users are in other manifests
    if analyses.uses.of(component):
        return
    if isinstance(component, Service) and any(call.writes for call in component.calls):
        yield Finding(
            at=component,
            severity=INFO,
            message=f"'{component.label}' writes data, but nothing in the manifest triggers it",
            summary=f"nothing triggers '{component.label}'",
            remedy=either(
                "Add the call, flow or `consumes` entry that triggers it", f"Set `load` on '{component.label}'"
            ),
        )
        return
    kind = "external service" if component.kind == "external" else component.kind
    yield Finding(
        at=component,
        message=f"Nothing in the manifest uses the {kind} '{component.label}'",
        summary=f"nothing uses '{component.label}'",
        remedy=either(
            f"Add the call, publish, dependency or flow that uses '{component.short_label}'", f"Remove the {kind}"
        ),
    )


def _has_users(system: System) -> bool:
    """Return whether the system has services, jobs, clients or flows, or another system uses its components."""
    if system.services or system.jobs or system.clients or system.flows:
        return True
    return any(
        edge.source.system is not system for component in system.components.values() for edge in component.incoming
    )
