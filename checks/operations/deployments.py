"""Checks for contradictions in the settings of a deployment, whether imported or declared in a manifest."""

from __future__ import annotations

import re

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import fewest, greatest, rate_of_one
from archlint.analysis.operations.probes import balancers_of, probes_of
from archlint.analysis.orchestration import EVERY_HOST, is_called, is_scheduled
from archlint.analysis.requests.paths import only_provider
from archlint.analysis.settings.meanings import switch_for
from archlint.checks.findings.assumed_harm import assume_outage_matters
from archlint.checks.fixes.schedulers import lock_for_rolling_deploys
from archlint.checks.fixes.settings import in_manifest
from archlint.common.name_words import words_of_name
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Broker,
    Cache,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Job,
    Known,
    NotApplicable,
    Related,
    Service,
    Trait,
    Unknown,
    check,
    edit,
    either,
    implied_edit,
    show,
    stated,
)
lazy from archlint.checks.operations.probe_fields import field_of_probe


@check(
    "OPS090",
    "service-selects-nothing",
    severity=WARNING,
    core=True,
    states=("scheduling",),
    mentions=("scheduling",),
    harm=4,
    when=4,
    traits=(Trait.FAILS_REQUESTS,),
)
def service_selects_nothing(service: Service | Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """A Kubernetes Service selects no pods, so every request to it fails.

    What it finds: `scheduling.selected: false`. `archlint check --from kubernetes` infers this for a Service whose
    selector matches no pod. You only get a note if the pods may be defined elsewhere, because the files have no
    workload in that namespace or contain templates, overlays or operator resources.

    Why it matters: Kubernetes accepts the Service and the pods are healthy, so only its callers notice that nothing
    responds.

    At 3 AM: callers get "connection refused" from a Service whose pods are all running. `kubectl get endpointslices`
    shows no endpoints for it. Compare its selector with the pod labels.

    How to fix: use the same labels in the Service's `selector` and the workload's pod `template`.

    When it is wrong: if the labels are added at deploy time, for example by Kustomize's `commonLabels`, check the
    rendered output instead. The pods may also be defined in files that you didn't pass to archlint.

    Sources: Kubernetes documentation, "Service", 2025,
    https://kubernetes.io/docs/concepts/services-networking/service/; "Debug Services", 2025,
    https://kubernetes.io/docs/tasks/debug/debug-application/debug-service/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 3, scheduling: {selected: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 3, scheduling: {selected: true}}
    """
    selected = stated(service.spec, "scheduling.selected")
    if not isinstance(selected, bool):
        raise NotApplicable
    if selected:
        return
    yield Finding(
        at=service,
        field="scheduling.selected",
        message=(
            f"The Kubernetes Service for '{service.label}' has a selector that matches none of its pods, so every "
            "request to it fails"
        ),
        summary=f"Service for '{service.label}' selects no pods",
        mistake=True,
        remedy=either("Change the `selector` to match the labels in the pod `template`", "Remove the Service"),
    )


@check(
    "OPS092",
    "recreate-behind-service",
    severity=WARNING,
    states=("deploy",),
    mentions=("deploy", "ecs", "fargate"),
    harm=3,
    when=4,
    traits=(Trait.PRACTICE,),
)
def recreate_behind_service(service: Service | Datastore | Cache | Broker, analyses: Analyses) -> Iterator[Finding]:
    """Each deploy takes a service down before the new version starts.

    What it finds: a service that has callers and uses `deploy.strategy: recreate`, or a rolling deploy that may stop
    all instances at once (`max_unavailable: 100%`, or `minimumHealthyPercent: 0` on Amazon ECS). LIM190 reports this
    for other Kubernetes workloads.

    This is a warning if an SLO depends on the service. It is also a warning if the service has several replicas and is
    a flow's entry point or is selected by a Kubernetes Service (`scheduling.selected`). Otherwise it is info, because
    it is usually deliberate for a single instance.

    It is always info for a single instance with `scheduling.exclusive_volume`, because a rolling deploy would hang
    while the new pod waits for the volume. The same applies to `scheduling.host_port`, unless another node is free.

    Datastores, caches and brokers are checked too, except single-node ones, which go down for any update.

    Nothing is reported if every call to the service is optional, or has a fallback or an alternative.

    Why it matters: every request fails from the time the last old instance stops until the first new one is ready. If
    the new version doesn't start, the outage lasts until you have rolled back.

    At 3 AM: all requests have been failing since the last deploy, and the new version is still starting. Bring the old
    version back up.

    How to fix: replace instances gradually (`strategy: rolling`), or start the new version alongside the old one
    (`blue-green`). Either way, both versions must be able to run at the same time.

    When it is wrong: if nobody uses the service during deploys, add a waiver that gives the maintenance window.

    Sources: J. Humble, D. Farley, "Continuous Delivery", chapter 10, "Deploying and Releasing Applications",
    Addison-Wesley, 2010.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 3, deploy: {strategy: recreate}}
        flows:
          buy: {entry: checkout, slo: 99.9%}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 3, deploy: {strategy: rolling, max_unavailable: 1}}
        flows:
          buy: {entry: checkout, slo: 99.9%}
    """
    selected = stated(service.spec, "scheduling.selected") is True
    is_workload = is_called(service) and is_scheduled(service)
    is_used = is_called(service) or (isinstance(service, Broker) and analyses.uses.of(service))
    # Callers only reach a Kubernetes workload if a Service selects its pods.
    gets_traffic = selected or (is_used and not is_workload)
    if not gets_traffic or stated(service.spec, "nodes") == 1:
        raise NotApplicable
    if stated(service.spec, "deploy.strategy") == "blue-green" or _is_dispensable(service):
        return

    max_replicas = greatest(service)
    stops_all = _allows_stopping_all(stated(service.spec, "deploy.max_unavailable"), max_replicas)
    recreates = stated(service.spec, "deploy.strategy") == "recreate"
    is_scaled_to_zero = isinstance(max_replicas, Known) and not max_replicas.value
    if is_scaled_to_zero or not (recreates or stops_all):
        return

    is_single = isinstance(max_replicas, Known) and max_replicas.value == 1
    noun = "replicas" if isinstance(service, Service) else "nodes"
    stopped_text = _describe_stopped_instances(max_replicas, noun)

    change = "`deploy.max_unavailable` to " + edit("deploy.max_unavailable", 0)
    if stated(service.spec, "deploy.max_surge") == 0:  # with both at 0, no instance could ever be replaced
        change += " and `deploy.max_surge` to " + edit("deploy.max_surge", 1)
    if recreates:
        change = "`deploy.strategy` to " + implied_edit("deploy.strategy", "rolling") + "`rolling`"
    remedy = "If old and new versions can run in parallel, set " + change + "." + lock_for_rolling_deploys(service)

    is_fronted = selected or bool(service.entered_by)
    is_redundant = isinstance(max_replicas, Known) and not is_single
    severity = WARNING if (is_fronted and is_redundant) or analyses.promises.concern(service) else INFO
    # In these two cases a rolling deploy would hang, because the old pod holds what the new one needs.
    if is_single and stated(service.spec, "scheduling.exclusive_volume"):
        severity = INFO
        remedy = either("Deploy during off-peak hours", "Move its data off the volume that only one node can mount")
    elif stated(service.spec, "scheduling.host_port"):
        severity = INFO
        remedy = either("Deploy during off-peak hours", "Keep a node free for the new pod, which needs a host port")
    yield Finding(
        at=service,
        field="deploy.strategy",
        severity=severity,
        message=f"'{service.label}' stops {stopped_text}, so every deploy causes downtime",
        summary=f"'{service.label}' is down during deploys",
        remedy=remedy,
        cause="recreated at each deploy",
    )


def _allows_stopping_all(max_unavailable: int | float | None, max_replicas: Known[int] | Unknown) -> bool:
    """Return whether `max_unavailable` lets a rolling deploy stop every replica at once."""
    if max_unavailable is None:
        return False
    if isinstance(max_unavailable, float):  # a fraction of the replicas, not a count
        return max_unavailable == 1.0
    return isinstance(max_replicas, Known) and max_unavailable >= max_replicas.value


def _describe_stopped_instances(max_replicas: Known[int] | Unknown, noun: str) -> str:
    """Return a phrase such as "both replicas before new ones start"."""
    if not isinstance(max_replicas, Known):
        return "all its instances before new ones start"
    if max_replicas.value == 1:
        return "its only instance before the new one starts"
    count = f"both {noun}" if max_replicas.value == 2 else f"all {show(max_replicas.value, noun)}"
    return f"{count} before new ones start"


def _is_dispensable(service: Service | Datastore | Cache | Broker) -> bool:
    """Return whether the service has no flow or SLO, and has callers that can all work without it."""
    if service.entered_by or service.spec.slo not in (None, "none"):
        return False
    # A dependency at startup says nothing about requests.
    uses = [edge for edge in service.incoming if edge.phase == "runtime"]
    return bool(uses) and not any(only_provider(edge, with_timers=True) is service for edge in uses)


@check(
    "OPS112",
    "rollout-without-health-check",
    severity=WARNING,
    states=("deploy",),
    mentions=("health_check",),
    harm=3,
    when=3,
    traits=(Trait.PRACTICE,),
)
def rollout_without_health_check(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A rolling deploy replaces working instances without checking that the new ones can serve requests.

    What it finds: a request-serving service with `deploy.strategy: rolling` and either `health_check: none` or only
    `port_only` probes, unless it is behind a load balancer that may health-check it. LIM190 reports this for
    Kubernetes. archlint infers it for:

    - Cloud Foundry apps with no `http` health check, if a pipeline runs `cf push --strategy rolling`
    - Swarm services with `update_config` and no health check in the service definition or Dockerfile

    Why it matters: the deploy stops an old instance as soon as a new one starts or opens its port. A version that fails
    every request can replace all instances, and the deploy still reports success.

    At 3 AM: all requests have been failing since a successful deploy. Redeploy the previous version.

    How to fix: add a health check that sends an HTTP request to the application.

    When it is wrong: the application only opens its port once it is ready to serve, or the base image has a health
    check.

    Sources: Cloud Foundry documentation, "Using Cloud Foundry health checks",
    https://docs.cloudfoundry.org/devguide/deploy-apps/healthchecks.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 2, deploy: {strategy: rolling}, health_check: {kind: liveness, port_only: true}}
        flows:
          buy: {entry: web}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 2, deploy: {strategy: rolling}, health_check: {kind: liveness, port_only: false}}
        flows:
          buy: {entry: web}
    """
    health_check = stated(service.spec, "health_check")
    is_rolling = stated(service.spec, "deploy.strategy") == "rolling"
    rolls_outside_kubernetes = is_rolling and not is_scheduled(service)
    if health_check is None or not rolls_outside_kubernetes or not is_called(service):
        raise NotApplicable
    probes = probes_of(service, "liveness", "readiness", "startup", "balancer", None)
    networks = (balancer for balancer in balancers_of(service) if not isinstance(balancer, Service))
    if any(stated(network.spec, "health_check") != NONE for network in networks):
        return  # a load balancer may check the new instances
    if not all(probe.port_only for probe in probes):
        return  # a probe sends a real request

    statement = in_manifest(service, "health_check: {kind: readiness, deep: false}")
    if probes:
        statement = in_manifest(service, "port_only: false", field_of_probe(service, probes[0]))
    yield Finding(
        at=service,
        field="health_check",
        severity=INFO if service.spec.tier == "best-effort" or service.spec.staff_only else WARNING,
        message=(
            f"A rolling deploy of '{service.label}' only waits for each new instance to "
            f"{'open its port' if probes else 'start'}, so a version that can't serve requests still replaces the "
            "working one"
        ),
        summary=f"'{service.label}' rolls out with no HTTP health check",
        mistake=True,
        remedy="Use a `health_check` that sends an HTTP request to the application" + statement + ".",
        also_assumes=assume_outage_matters(service, analyses),
        cause="rollout without a health check",
    )


@check(
    "OPS093",
    "deploy-resets-autoscaling",
    severity=WARNING,
    states=("autoscaling", "deploy"),
    mentions=("autoscaling", "deploy"),
    harm=3,
    when=4,
)
def deploy_resets_autoscaling(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Each deploy removes the replicas that autoscaling has added.

    What it finds: a service with `autoscaling` whose deploys set a fixed replica count (`deploy.replicas`) that is too
    low for peak load. In Kubernetes, this is `replicas` in a workload that has a HorizontalPodAutoscaler. In ECS it is
    the desired count, unless Terraform ignores changes to that count or to the task definition (which means another
    tool deploys).

    If the number of replicas needed at peak is unknown, any count below `replicas.max` is reported. It is then info if
    the count is above `replicas.min` and at least half the maximum, or if it is only one below the maximum.

    Why it matters: a midday deploy can cut a service from 20 instances to 3. The autoscaler takes minutes to scale back
    up, and until then those 3 are overloaded.

    At 3 AM: errors start with every deploy, whatever it changed, and clear on their own after a few minutes. Scale up
    manually.

    How to fix: remove `replicas` from the workload definition, and use the autoscaler's `minReplicas` as the lower
    bound.

    When it is wrong: your deployment tool ignores the field, as Argo CD does with `ignoreDifferences`.

    Sources: Kubernetes documentation, "Horizontal Pod Autoscaling: Migrating Deployments and StatefulSets to horizontal
    autoscaling", 2025, https://kubernetes.io/docs/tasks/run-application/horizontal-pod-autoscale/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: {min: 3, max: 20}, autoscaling: {metric: cpu}, deploy: {replicas: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: {min: 3, max: 20}, autoscaling: {metric: cpu}, deploy: {strategy: rolling}}
    """
    scaling = stated(service.spec, "autoscaling")
    if scaling == "none" or (scaling is None and stated(service.spec, "replicas.max") is None):
        raise NotApplicable
    reset_replicas = stated(service.spec, "deploy.replicas")
    if reset_replicas is None:
        return

    needed = analyses.capacity.instances_at_peak(service)
    max_replicas = greatest(service)
    if isinstance(needed, Unknown) and isinstance(rate := rate_of_one(service), Known):
        peak = analyses.load.requests(service)
        if isinstance(peak, Known) and peak.value <= reset_replicas * rate.value:
            return
    # If the count needed at peak is unknown, assume that the autoscaler is at its maximum.
    before_deploy = needed if isinstance(needed, Known) else max_replicas
    if isinstance(before_deploy, Unknown):
        raise before_deploy
    if reset_replicas >= before_deploy.value:
        return

    need_text = (
        f"it needs {show(before_deploy.value)} at peak"
        if before_deploy is needed
        else f"it may be running up to {show(before_deploy.value)}"
    )
    is_slight = before_deploy is max_replicas and _is_small_reset(service, reset_replicas, before_deploy.value)
    evidence = [Evidence("replicas after a deploy", reset_replicas), Evidence("replicas before", before_deploy.value)]
    traits: tuple[Trait, ...] = ()
    if isinstance(max_replicas, Known) and before_deploy.value == max_replicas.value:
        evidence.append(Evidence("maximum of the autoscaler", max_replicas.value))
        traits = (Trait.DEMAND_IS_MAXIMUM,)
    yield Finding(
        at=service,
        field="deploy.replicas",
        severity=INFO if is_slight else WARNING,
        message=(
            f"Each deploy resets '{service.label}' to {show(reset_replicas, 'replicas')}, but {need_text}. The "
            "autoscaler then has to scale it back up"
        ),
        summary=f"deploys reset '{service.label}' to {show(reset_replicas, 'replicas')}",
        mistake=not is_slight,
        exposure=before_deploy.value / reset_replicas if reset_replicas else None,
        limit=reset_replicas,
        traits=traits,
        evidence=tuple(evidence),
        clears=(Clear("deploy.replicas", before_deploy.value, str(before_deploy.value), INFO),),
        remedy=(
            "Remove `replicas` from the deployment file"
            f"{'' if service.has_imported('deploy.replicas') else ' and `deploy.replicas` from this manifest'}, "
            "so only the autoscaler sets the replica count." + implied_edit("deploy.replicas", "")
        ),
    )


def _is_small_reset(service: Service, reset_replicas: int, max_replicas: float) -> bool:
    """Return whether a reset respects the autoscaler's minimum, and keeps half of its maximum or all but one."""
    min_replicas = fewest(service)
    if not isinstance(min_replicas, Known):
        return False
    keeps_half = reset_replicas > min_replicas.value and 2 * reset_replicas >= max_replicas
    loses_only_one = reset_replicas >= min_replicas.value and max_replicas - reset_replicas == 1
    return keeps_half or loses_only_one


PLAIN_JOB = "a job without a tier"
_TIER_RANKS = {"best-effort": 0, PLAIN_JOB: 1, "important": 1, "critical": 2}
_RANKS = {
    "lowest": -2, "low": -1, "background": -1, "batch": -1, "spot": -1, "preemptible": -1,
    "default": 0, "normal": 0, "medium": 0, "standard": 0,
    "high": 1, "important": 1, "highest": 2, "critical": 2,
}  # fmt: skip
"""Words in names of priority classes, by how high they usually are."""

Placed = Service | Datastore | Cache | Broker | Job


@check(
    "OPS094", "priority-inverted", severity=WARNING, states=("scheduling",), mentions=("scheduling",), harm=4, when=3
)
def priority_inverted(component: Service | Datastore | Cache | Broker | Job, analyses: Analyses) -> Iterator[Finding]:
    """A less important workload may evict a more important one.

    What it finds: a component that has a higher `scheduling.priority` than another but a lower `tier`. Numeric
    priorities are compared by value. Class names are ranked by the words low, default, high and critical. A Kubernetes
    workload with no priority gets the default. Components declared on different clusters aren't compared.

    A component without a tier counts as critical if a critical flow depends on it. It counts as important if it is a
    job, or if a flow with an SLO depends on it. Per-node agents (`spread: every-host`) and workloads with
    `preemptionPolicy: Never` aren't reported.

    Why it matters: when a cluster runs out of capacity, Kubernetes evicts lower-priority pods to make room for
    higher-priority ones. It doesn't know about your tiers.

    At 3 AM: an unimportant batch workload was scaled up, and pods of your most important service are now "Preempted"
    and "Pending". Scale the batch workload down.

    How to fix: create one priority class per tier, ranked in the same order. For workloads that can wait, use a class
    with `preemptionPolicy: Never`.

    When it is wrong: if your class names don't reflect their ranking, use their numeric values instead.

    Sources: Kubernetes documentation, "Pod Priority and Preemption", 2025,
    https://kubernetes.io/docs/concepts/scheduling-eviction/pod-priority-preemption/; Grafana Labs, "How a production
    outage was caused using Kubernetes pod priorities", 2019,
    https://grafana.com/blog/2019/07/24/how-a-production-outage-was-caused-using-kubernetes-pod-priorities/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical, replicas: 6, scheduling: {priority: low}}
          reports: {tier: best-effort, replicas: 4, scheduling: {priority: high}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical, replicas: 6, scheduling: {priority: high}}
          reports: {tier: best-effort, replicas: 4, scheduling: {priority: low}}
    """
    tier = stated(component.spec, "tier") or ""
    if not tier and isinstance(component, Job) and not _tier(component, analyses):
        tier = PLAIN_JOB
    if tier not in _TIER_RANKS or stated(component.spec, "scheduling.priority") is None or _priority(component) is None:
        raise NotApplicable
    if not _can_evict_others(component):
        return
    victims = list(_more_important_evictable(component, tier, analyses))
    if not victims:
        return
    victim = max(victims, key=lambda other: _TIER_RANKS[_tier(other, analyses)])
    priority, victim_priority = (stated(holder.spec, "scheduling.priority") for holder in (component, victim))
    tier_text = tier if tier == PLAIN_JOB else f"{tier} tier"
    more_text = f" and {show(len(victims) - 1)} more" if len(victims) > 1 else ""
    yield Finding(
        at=component,
        field="scheduling.priority",
        message=(
            f"'{component.label}' ({tier_text}) has a higher scheduling priority, `{priority}`, than '{victim.label}' "
            f"({_tier(victim, analyses)} tier){more_text}. When the cluster is full, Kubernetes evicts "
            f"'{victim.label}' to make room for '{component.label}'"
        ),
        summary=f"'{component.label}' may evict '{victim.label}'",
        mistake=True,
        remedy=f"Set a lower `scheduling.priority` on '{component.label}' than on '{victim.label}'.",
        related=(
            Related(
                victim,
                f"has priority `{victim_priority}`" if victim_priority else "doesn't set a priority",
                "scheduling",
            ),
        ),
    )


def _more_important_evictable(component: Component, tier: str, analyses: Analyses) -> Iterator[Component]:
    """Yield the Kubernetes workloads in the component's cluster that are above `tier` but have a lower priority."""
    for other in component.system.components.values():
        is_more_important = (
            isinstance(other, Placed) and _TIER_RANKS.get(_tier(other, analyses), -1) > _TIER_RANKS[tier]
        )
        if not is_more_important or not _shares_a_cluster(component, other):
            continue
        if is_scheduled(other) and _outranks(component, other):
            yield other


def _tier(component: Component, analyses: Analyses) -> str:
    """Return the component's declared tier, or the tier implied by its dependants, or "" if there is neither."""
    if stated_tier := stated(component.spec, "tier"):
        return str(stated_tier)
    if analyses.tiers.critical(component) is not None:
        return "critical"
    return "important" if analyses.promises.concern(component) else ""


def _can_evict_others(component: Component) -> bool:
    """Return whether a high priority of the component can wrongly evict other pods."""
    # A per-node agent needs its high priority, and a class that never preempts waits instead of evicting.
    return not switch_for("never-preempts", component) and stated(component.spec, "scheduling.spread") != EVERY_HOST


def _outranks(first: Component, second: Component) -> bool:
    """Return whether the first component certainly has a higher scheduling priority than the second."""
    first_priority = _priority(first)
    second_priority = _priority(second)
    if first_priority is None or second_priority is None:
        return False
    # A name says only on which side of the default a priority is: `high` may be more than 1000.
    have_same_notation = _has_named_priority(first) == _has_named_priority(second)
    straddle_default = first_priority * second_priority <= 0  # the default priority is 0
    are_comparable = have_same_notation or straddle_default
    return are_comparable and first_priority > second_priority


def _has_named_priority(component: Component) -> bool:
    """Return whether the priority is a name such as `high`, rather than a number such as `1000` or `1e6`."""
    priority = str(stated(component.spec, "scheduling.priority") or 0)
    return bool(re.search("[a-z]{2}", priority.lower()))


def _priority(component: Component) -> float | None:
    """Return the number of the priority class, or a rank from its name; 0 without a class, None for an unknown name."""
    name = str(stated(component.spec, "scheduling.priority") or 0)
    try:
        return float(name.replace("_", ""))
    except ValueError:
        ranks = [_RANKS[word] for word in words_of_name(name, digits="drop", camel_case=False) if word in _RANKS]
    # If several words match, as in `default-critical`, the one furthest from the default wins.
    return max(ranks, key=abs) if ranks else None


def _shares_a_cluster(first: Component, second: Component) -> bool:
    """Return whether the components share a cluster, or may do so because one doesn't set `runs_on`."""
    first_clusters = set(stated(first.spec, "runs_on") or ())
    second_clusters = set(stated(second.spec, "runs_on") or ())
    if not first_clusters or not second_clusters:
        return True
    return not first_clusters.isdisjoint(second_clusters)
