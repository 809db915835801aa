"""Murphy's law for planes: user requests that need the control plane, which should only change the system."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.planes import Crossing, is_control, recovery_of
from archlint.analysis.formulas.thresholds import round_up
from archlint.analysis.replication.failover import coordinates
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Flow,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Unknown,
    check,
    edit,
    either,
    quoted_edit,
    show,
)
from archlint.system.naming import name_flows


def _is_used_for_control(component: Component) -> bool:
    """Return whether the component is in the control plane, or is called in the phase `control`."""
    return is_control(component) or any(edge.phase == "control" for edge in component.incoming)


@check(
    "LAW128",
    "control-plane-on-the-data-path",
    severity=WARNING,
    applies=_is_used_for_control,
    mentions=("plane", "phase", "model", "coordinates"),
    harm=3,
    when=2,
)
def control_plane_on_the_data_path(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """User requests fail when the control plane is down.

    What it finds: user requests that depend on a component with `plane: control`, or on a coordination service such as
    etcd or Consul. The dependency can be a call, a publish, a key or row lock, or a runtime dependency of a flow or
    critical component. It counts if it is required, synchronous and has no fallback. Calls in the `control` phase count
    if requests make them (`in`, `share`, `per_request`).

    - Each dependency gets a finding, and reports merge those of one control plane. It is info if no flow has an SLO, or
      if the affected operation makes no other calls.
    - If a call to a coordination service sets neither `access` nor `timeout`, archlint asks whether the caller keeps a
      local copy.
    - A cluster's API server needs `plane: control`. Its technology alone isn't enough.
    - A datastore or broker that needs its own coordination service, as ClickHouse needs ZooKeeper, is reported as info.
      You can't add a local copy to it, and it usually keeps serving reads.

    A cached response is safe if its `max_age` (`max_stale` for a cache) covers the control plane's recovery time. This
    also applies to data fetched in the background. The recovery time is the first of these that is set: `own.repair`,
    the automatic failover time, `rto`, or detection + acknowledge + mitigate.

    Not reported:

    - calls with any other fallback, `async`, `required: false` or an alternative
    - other calls that aren't triggered by a request (`every`, `rate`)
    - flows that enter at the control plane
    - the platform that a component runs on

    Why it matters: control planes favour correctness over availability. They change often, keep a single consistent
    view and have few instances. If every request needs the control plane, each of its failures and bad changes reaches
    users immediately.

    At 3 AM: the services are healthy, but service discovery, configuration and authorisation all fail. Fall back to the
    last known good data, such as a static address file or the previous configuration.

    How to fix: push configuration, addresses and permissions to the services that use them, and keep using the last
    copy if updates stop (static stability). Keep that copy valid for longer than the control plane's worst-case
    recovery time.

    When it is wrong: the flow is itself an administrative one that changes the system. Set `plane: control` on its
    entry point.

    Sources: B. Weiss and M. Furr, "Static stability using Availability Zones", Amazon Builders' Library, 2020,
    https://aws.amazon.com/builders-library/static-stability-using-availability-zones/; Roblox, "Roblox return to
    service 10/28-10/31 2021", 2022, https://blog.roblox.com/2022/01/roblox-return-to-service-10-28-10-31-2021/; Google
    Cloud, "Incident 19009", 2019, https://status.cloud.google.com/incident/cloud-networking/19009 (a static window
    shorter than the recovery).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, calls: [{to: flags}]}
          flags: {replicas: 3, plane: control}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, calls: [{to: flags, fallback: {use: cached, max_age: 1d}}]}
          flags: {replicas: 3, plane: control}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    # A crossing is a request-path dependency on this component. Its bridge is what covers an outage, such as a cache.
    crossings = analyses.data_path.into(component)
    if not crossings:
        raise NotApplicable
    recovery = recovery_of(component)
    dependants = {crossing.edge.source for crossing in crossings if crossing.bridge == "nothing"}
    for crossing in crossings:
        if crossing.bridge == "nothing":
            yield _hard_dependency_finding(component, crossing, len(dependants))
        elif recovery is not None and crossing.max_age is not None:
            recovery_time, basis = recovery
            if crossing.max_age < recovery_time:
                yield _expiring_answer_finding(component, crossing, recovery_time, basis)
    unknown_fields = [_full_field_path(crossing) for crossing in crossings if crossing.bridge == "unknown"]
    if unknown_fields:
        raise Unknown(*dict.fromkeys(unknown_fields))


def _flow_label(flow: Flow) -> str:
    """Return the flow's name, or the label of its entry if the name is only `use-<entry>`."""
    entry = flow.entry
    # Drafts name a flow after its entry: all requests to checkout are `use-checkout`.
    return entry.label if entry is not None and flow.name == f"use-{entry.name}" else flow.name


def _hard_dependency_finding(component: Component, crossing: Crossing, dependants: int) -> Finding:
    """Return the finding that requests need a component of the control plane, and have no fallback."""
    source = crossing.edge.source.label
    flows = [] if crossing.flow is None else [_flow_label(crossing.flow)]
    stopped_flows_note = f", so an outage there takes down {name_flows(flows)}" if flows else ""
    restriction_note = ". This affects only operations that make no other calls" if crossing.restricted else ""
    finding = Finding(
        at=crossing.edge.item,
        field=crossing.field,
        key=component.name,
        # Warn if an SLO needs the call, unless it is only made by operations that call nothing else.
        severity=WARNING if crossing.promised and not crossing.restricted else INFO,
        message=f"'{source}' can't serve requests without "
        f"{_label_with_role(component)}{stopped_flows_note}{restriction_note}",
        summary=_summary_of(source, component),
        # Clients of a coordination store usually cache its data, which a startup order can't show.
        unstated=crossing.field if crossing.edge.kind == "depends_on" and _is_coordination_store(component) else "",
        evidence=(Evidence("components that need it", dependants), *(Evidence("flows", flow) for flow in flows)),
        remedy=_dependency_remedy(component, crossing),
        related=(_related_control_plane(component),),
        shares=(f"control plane {component.label}",),
    )
    if not _uses_cluster_coordinator(crossing):
        return finding
    return replace(
        finding,
        severity=INFO,
        message=f"Without {_label_with_role(component)}, '{source}' can't elect a leader and may reject writes",
        remedy=f"Run '{component.label}' in three zones (`zones`), and test how '{source}' behaves without it.",
    )


def _dependency_remedy(component: Component, crossing: Crossing) -> Remedy:
    """Return how to stop needing the component for each request, by kind of use: lock, write or read."""
    # A cached response replaces only a read: two callers with a cached lock both hold it.
    if crossing.edge.kind == "lock":
        return "Take the lock in the datastore that holds the data."
    edge = crossing.edge
    if edge.kind == "publish" or (edge.call is not None and edge.call.writes):
        return either(
            "Write to the datastore that holds the data (`to`)",
            f"Write to '{component.short_label}' asynchronously through a queue",
        )
    setting = "on_error: serve-stale" if crossing.field == "on_error" else "fallback: {use: cached}"
    return f"Serve cached responses while '{component.label}' is down (" + quoted_edit(setting) + ")."


def _uses_cluster_coordinator(crossing: Crossing) -> bool:
    """Return whether a store or broker calls the coordination store of its own cluster."""
    return isinstance(crossing.edge.source, Datastore | Broker) and coordinates(crossing.target)


def _expiring_answer_finding(component: Component, crossing: Crossing, recovery: float, basis: str) -> Finding:
    """Return the finding that a cached response expires before the control plane recovers. `recovery` is in seconds."""
    age = float(crossing.max_age or 0.0)
    source = crossing.edge.source.label
    return Finding(
        at=crossing.edge.item,
        field=crossing.field,
        key=component.name,
        severity=WARNING if crossing.promised else INFO,
        message=(
            f"'{source}' can run on cached data for only {show(age, 's')} without {_label_with_role(component)}, "
            f"which takes {show(recovery, 's')} to recover"
        ),
        summary=_summary_of(source, component),
        exposure=recovery / age if age else None,
        evidence=(
            Evidence("cached answer valid", age, "s"),
            Evidence("recovery", recovery, "s"),
            Evidence("basis", basis),
        ),
        formula="exposure = recovery time / cache lifetime",
        clears=(Clear(crossing.field, recovery, show(recovery, "s"), WARNING),) if crossing.promised else (),
        remedy=(
            f"Keep cached responses from '{component.label}' valid for "
            + edit(crossing.field, round_up(2 * recovery, "s").text)
            + " or longer."
        ),
        related=(_related_control_plane(component),),
        shares=(f"cached responses of {component.label}",),
    )


def _label_with_role(component: Component) -> str:
    return f"'{component.label}' ({_describe_role(component)})"


def _summary_of(source: str, component: Component) -> str:
    needed = _label_with_role(component)
    return f"'{source}' depends on {needed}"


def _describe_role(component: Component) -> str:
    """Return "control plane", "coordination store" or "control-plane call"."""
    if not is_control(component):
        return "control-plane call"
    return "coordination store" if _is_coordination_store(component) else "control plane"


def _is_coordination_store(component: Component) -> bool:
    """Return whether the component counts as a control plane only because it coordinates others."""
    return is_control(component) and getattr(component.spec, "plane", None) is None and coordinates(component)


def _related_control_plane(component: Component) -> Related:
    return Related(
        component, "manages the system and shouldn't be on the request path", "plane" if is_control(component) else ""
    )


def _full_field_path(crossing: Crossing) -> str:
    """Return the field of the crossing with its section, such as `services.*.calls.fallback`."""
    # The finding is about the component of the control plane, so the field alone would not say where to look.
    section = {"call": "services.*.calls.", "depends_on": "services.*.depends_on.", "backed_by": "caches.*."}
    return section.get(crossing.edge.kind, "") + crossing.field
