"""Machines whose capacity the provider can take back: spot machines, and those that run on CPU credits."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.orchestration import is_called
from archlint.analysis.replication.counts import has_one_copy
from archlint.analysis.settings.configuration import MACHINE_KEYS, named_setting
from archlint.checks.summaries import fitting
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Broker,
    Cache,
    Component,
    Datastore,
    Finding,
    Iterator,
    NotApplicable,
    Service,
    Trait,
    check,
    quoted_edit,
    stated,
)

BURSTABLE = (
    *(f"{kind}{family}." for kind in ("", "db.", "cache.") for family in ("t1", "t2", "t3", "t3a", "t4g")),
    *("db-f1-", "db-g1-", "f1-micro", "g1-small", "e2-micro", "e2-small", "standard_b", "b_standard_"),
)
"""The prefixes of burstable machine sizes at AWS, Google Cloud and Azure."""
MANY_SERVICES = 4
"""Services on one store: more than the web, worker and scheduler of one application."""


@check(
    "OPS101",
    "all-capacity-on-spot",
    severity=WARNING,
    states=("spot",),
    mentions=("spot",),
    harm=3,
    when=2,
    traits=(Trait.PRACTICE,),
)
def all_capacity_on_spot(component: Service | Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """The provider can take back all instances of a component at once.

    What it finds: `spot: only` on what gets requests or keeps data, and `spot: preferred` where nothing spreads the
    instances. It is a warning if a flow with an objective needs the component, else information. Workers are not
    reported: their work waits.

    Why it matters: spot machines of one kind are taken back together, with two minutes of notice or less, when others
    need them. New ones are scarce at that moment. A disruption budget does not stop it.

    At 3 AM: many instances end within a minute, and new ones stay pending. Add machines on demand.

    How to fix: keep enough instances for the usual load on machines on demand. Spread the rest over zones and sizes.

    When it is wrong: the platform falls back to machines on demand in time. State `spot: some`.

    Sources: Amazon ECS Developer Guide, "AWS Fargate capacity providers",
    https://github.com/awsdocs/amazon-ecs-developer-guide.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 4, spot: only}}
        flows: {buy: {entry: web, slo: 99.9%}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 4, spot: some}}
        flows: {buy: {entry: web, slo: 99.9%}}
    """
    spot, name = component.spec.spot, component.label
    is_important = analyses.promises.concern(component)
    is_worker = isinstance(component, Service) and not is_important and not is_called(component)
    is_worker = is_worker and not stated(component.spec, "scheduling.selected")
    if is_worker or spot not in ("only", "preferred") or (spot == "preferred" and _is_spread(component)):
        return
    placement = (
        "runs only on spot capacity"
        if spot == "only"
        else "prefers spot capacity and has no rule to spread its instances"
    )
    yield Finding(
        at=component,
        field="spot",
        severity=WARNING if is_important else INFO,
        message=f"'{name}' {placement}, so the provider can reclaim every instance at once",
        summary=fitting(f"'{name}' may run entirely on spot instances", f"'{name}' relies on spot instances"),
        remedy="Run enough non-spot instances to handle normal load (" + quoted_edit("spot: some") + ").",
        cause="all on spot",
    )


def _is_spread(component: Component) -> bool:
    """Return whether the component has a spread or anti-affinity rule, or several zones."""
    rules = (stated(component.spec, f"scheduling.{name}") for name in ("spread", "anti_affinity"))
    return any(rule not in (None, NONE) for rule in rules) or len(stated(component.spec, "zones") or ()) > 1


@check(
    "OPS102",
    "runs-on-cpu-credits",
    severity=WARNING,
    states=("settings",),
    mentions=MACHINE_KEYS,
    harm=2,
    when=2,
    traits=(Trait.PRACTICE,),
)
def runs_on_cpu_credits(component: Service | Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """What a flow needs runs on burstable machines, which slow down under lasting load.

    What it finds: a burstable size under `settings`, such as `db.t4g.micro`, `cache.t3.small`, `t2.medium`,
    `db-f1-micro` or `Standard_B2s`, on a component that a flow with an objective needs. It is information. It is a
    warning for a store with one copy that four or more services share: the load of one then slows them all.

    Why it matters: such a machine earns CPU credits while it is idle, and spends them under load. When they are spent,
    it falls to its baseline, or the rest is billed. A short load test does not show that.

    At 3 AM: everything became slow hours after the load rose, and CPU use is a flat line. Look at the credit balance,
    and change to a larger size.

    How to fix: use a size with a fixed CPU, or add an alert on the credit balance. Give a busy service its own store.

    When it is wrong: the load stays below the baseline, or the machine is in unlimited mode and you accept the cost.

    Sources: Amazon EC2 User Guide, "Standard mode for burstable performance instances",
    https://github.com/awsdocs/amazon-ec2-user-guide.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders}]}}
        datastores: {orders: {technology: rds, settings: {instance_class: db.t4g.micro}}}
        flows: {buy: {entry: web, slo: 99.9%}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {calls: [{to: orders}]}}
        datastores: {orders: {technology: rds, settings: {instance_class: db.m7g.large}}}
        flows: {buy: {entry: web, slo: 99.9%}}
    """
    size = named_setting(component, *MACHINE_KEYS)
    if size is None:
        raise NotApplicable
    if not str(size.value).lower().startswith(BURSTABLE) or not analyses.promises.concern(component):
        return
    name, users = component.label, {edge.source for edge in component.incoming if isinstance(edge.source, Service)}
    is_crowded = len(users) >= MANY_SERVICES and not isinstance(component, Service) and has_one_copy(component)
    shared_text = f" and is shared by {len(users)} services" if len(users) > 1 else ""
    yield Finding(
        at=component,
        field=size.field,
        severity=WARNING if is_crowded else INFO,
        message=(
            f"'{name}' runs on a burstable instance type ({size.value}){shared_text}. Once sustained load uses up its "
            "CPU credits, it is throttled or costs more"
        ),
        summary=(
            f"{len(users)} services share burstable '{name}'" if is_crowded else f"'{name}' uses a burstable instance"
        ),
        remedy=f"Set `{size.key}` to a non-burstable type, such as a general-purpose one with the same memory.",
        cause="small and shared" if is_crowded else "burstable size",
    )
