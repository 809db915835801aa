"""Drafts the number of pods, their autoscalers, and their disruption budgets."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from decimal import Decimal

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import listed_names
from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.drafting.quantities import share
from archlint.importers.drafting.verdicts import state_verdicts
from archlint.importers.sources.kubernetes.amounts import count_or_share
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import Selectors, is_certain
from archlint.production.naming import name_object
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part
from archlint.production.selectors import Labelled, Selector, selector_of
from archlint.production.verdicts import NoEffect
from archlint.production.verdicts.strays import Strays
from archlint.production.workloads import KNATIVE, SCALED, SCALED_OBJECT, is_scaled_to_zero

_METRIC_WORDS = (
    ("queue", "queue"), ("lag", "queue"), ("backlog", "queue"), ("messages", "queue"), ("latency", "latency"),
    ("duration", "latency"), ("rate", "rate"), ("per_second", "rate"), ("rps", "rate"), ("requests", "rate"),
    ("concurren", "concurrency"), ("inflight", "concurrency"), ("in_flight", "concurrency"),
)  # fmt: skip
"""Parts of metric names, each with the manifest's word for that metric."""
TRIGGERS: Mapping[str, str] = frozendict(
    {
        "cpu": "cpu", "memory": "memory", "cron": "schedule",
        **dict.fromkeys(
            ("kafka", "apache-kafka", "rabbitmq", "aws-sqs-queue", "azure-queue", "azure-servicebus", "gcp-pubsub",
             "nats-jetstream", "redis", "redis-streams", "artemis-queue", "activemq", "pulsar"), "queue",
        ),
    }
)  # fmt: skip


class Metric(Struct, frozen=True):
    """What an autoscaler watches: the manifest's word for it, and the target utilisation from 0 to 1."""

    metric: str | None
    target: float | None
    origin: Origin
    container: str | None = None


class Scaler(Struct, frozen=True):
    """An autoscaler with its bounds; None is no bound or an unknown one. `at_least` and `at_most` are their origins."""

    least: int | None
    most: int | None
    origin: Origin
    at_least: Origin
    at_most: Origin
    metrics: tuple[Metric, ...]
    wakes: bool = True
    """Whether it starts a workload that has no replicas. A HorizontalPodAutoscaler is off then."""

    @property
    def metric(self) -> Metric | None:
        """Return the first metric of a known kind, or else the first metric, or None."""
        return min(self.metrics, key=lambda metric: not metric.metric, default=None)

    @property
    def shares(self) -> list[tuple[str, str | None]]:
        """Return the resources that have a utilisation target, each with the only container that counts, or None.

        The autoscaler needs requests for these resources.
        """
        return [(watched.metric, watched.container) for watched in self.metrics if watched.metric and watched.target]


class ReplicaBounds(Struct, frozen=True):
    """The fewest and most pods of a workload. Both are equal if nothing scales it."""

    least: int
    most: int | None
    origin: Origin
    at_most: Origin | None = None
    """The origin of an autoscaler's maximum; `origin` is then that of its minimum."""


class Scaling:
    """The autoscalers of an import, by the workload that each scales."""

    def __init__(self, objects: Objects, workloads: Sequence[Workload], strays: Strays[Workload], draft: Draft) -> None:
        """Index the autoscalers by their target, and add notes on fixed, duplicate and mistargeted ones."""
        self._scalers: dict[tuple[str, str, str], Scaler] = {}
        self._replicas_set_elsewhere = {dropped.name_of_all for dropped, _ in objects.twice if dropped.spec["replicas"]}
        """Objects that are defined twice, and whose ignored definition sets `replicas`."""
        self._uncertain_namespaces: set[str] = set()
        """Namespaces with an autoscaler whose target is unknown."""
        without_target: list[Object] = []
        duplicates: list[Object] = []
        workload_keys = {(workload.namespace, workload.item.plain_kind, workload.item.name) for workload in workloads}
        for item, scaler in _scalers(objects):
            target = item.spec["scaleTargetRef"]
            kind = target["kind"].text() or "Deployment"
            name = target["name"].text() or ""
            if target["name"].is_unknown or target["kind"].is_unknown:
                self._uncertain_namespaces.add(item.namespace)
                continue
            earlier = self._scalers.get((item.namespace, kind, name))
            if earlier is not None:
                duplicates.append(item)
            # Competing autoscalers may leave only the lower minimum running.
            if earlier is None or (scaler.least or 0) < (earlier.least or 0):
                self._scalers[item.namespace, kind, name] = scaler
            if (item.namespace, kind, name) not in workload_keys:
                without_target.append(item)
        self.targets = {} if workload_keys else {key: self._scalers[key] for key in sorted(self._scalers)}
        """If the files have no workloads at all, the autoscalers by target, which are then drafted in their place."""

        self._note_fixed_scalers(objects, draft)
        note_objects(
            draft,
            duplicates,
            "targets the same workload as another autoscaler, so archlint uses the lower minimum",
            "target the same workloads as other autoscalers, so archlint uses the lower minimum",
        )
        if workload_keys:
            without_target = [
                item for item in without_target if not _report_on_intended_workload(strays.autoscaler(item, self.of))
            ]
            note_objects(
                draft,
                without_target,
                "targets a workload that isn't defined in these files",
                "target workloads that aren't defined in these files",
            )

    def _note_fixed_scalers(self, objects: Objects, draft: Draft) -> None:
        """Add a note on autoscalers whose maximum is not above their minimum."""
        fixed = [
            item for item, scaler in _scalers(objects) if scaler.most is not None and scaler.most <= (scaler.least or 0)
        ]
        note_objects(
            draft,
            fixed,
            "never scales because its maximum isn't above its minimum",
            "never scale because their maximum isn't above their minimum",
        )

    def of(self, workload: Workload) -> Scaler | None:
        """Return the HorizontalPodAutoscaler or KEDA scaler of a workload, or None."""
        return self._scalers.get((workload.namespace, workload.item.plain_kind, workload.item.name))

    def bounds(self, workload: Workload) -> ReplicaBounds | None:
        """Return the fewest and most pods of a workload, or None if that cannot be known, as for a DaemonSet."""
        scaler = self.of(workload) or _knative_scaler(workload)
        if scaler is not None and not _is_switched_off(scaler, workload):
            return (
                None
                if scaler.least is None
                else ReplicaBounds(scaler.least, scaler.most, scaler.at_least, scaler.at_most)
            )
        if workload.kind in ("Job", "CronJob"):
            spec = workload.item.spec if workload.kind == "Job" else workload.item.spec.at("jobTemplate", "spec")
            count = spec["parallelism"].integer()
            return ReplicaBounds(count, count, spec["parallelism"].origin) if count is not None and count > 0 else None
        if workload.kind == "Pod":
            return ReplicaBounds(1, 1, workload.origin.noted("a single pod"))
        if workload.kind not in SCALED or workload.namespace in self._uncertain_namespaces:
            return None
        replicas = workload.item.spec["replicas"]
        if replicas.value is None:
            if not workload.containers or workload.item.name_of_all in self._replicas_set_elsewhere:
                return None  # another file has the number
            if _has_custom_rollout_percentage(workload):
                return None
            return ReplicaBounds(1, 1, workload.origin.noted("`replicas` defaults to 1"))
        count = replicas.integer()
        if count is None or count < 0:
            return None
        return ReplicaBounds(count, count, replicas.origin.also_at(workload.item.spec.written_key("replicas")))


def _is_switched_off(scaler: Scaler, workload: Workload) -> bool:
    """Return whether `replicas: 0` suspends a HorizontalPodAutoscaler whose minimum is above 0."""
    # https://kubernetes.io/docs/concepts/workloads/autoscaling/horizontal-pod-autoscale/, "maintenance-mode"
    return not scaler.wakes and bool(scaler.least) and is_scaled_to_zero(workload)


def _has_custom_rollout_percentage(workload: Workload) -> bool:
    """Return whether a rolling update has a percentage other than 0%, 25% or 100%."""
    # That makes no sense for one pod, so the count is set elsewhere, as by `kubectl scale`.
    steps = workload.item.spec.at("strategy", "rollingUpdate")
    shares = (steps[key].text() or "" for key in ("maxUnavailable", "maxSurge"))
    return any(text.endswith("%") and text not in ("0%", "25%", "100%") for text in shares)


def state_scaling(versions: Sequence[Workload], scaling: Scaling) -> None:
    """Set the instances of a component to the sum over its versions, and its autoscaling."""
    first = versions[0]
    all_bounds = [bounds for version in versions if (bounds := scaling.bounds(version)) is not None]
    if len(all_bounds) < len(versions):
        return
    min_origin = all_bounds[0].origin
    max_origin = all_bounds[0].at_most
    if len(versions) > 1:
        note = "total of " + ", ".join(version.item.name for version in versions)
        min_origin = min_origin.noted(note)
        max_origin = max_origin and max_origin.noted(note)
    least = sum(bounds.least for bounds in all_bounds)
    most = None if any(bounds.most is None for bounds in all_bounds) else sum(bounds.most or 0 for bounds in all_bounds)
    if least == most:
        # An autoscaler's equal bounds must be changed together, so the origin points at both.
        first.at.state(INSTANCES, least, replace(min_origin, partner=max_origin))
    elif first.section != "services":  # only services have a range
        first.at.state(INSTANCES, least, min_origin)
    else:
        first.at.state(f"{INSTANCES}.min", least, min_origin)
        first.at.state(f"{INSTANCES}.max", most, max_origin or min_origin)

    scaler = next((scaler for version in versions if (scaler := scaling.of(version) or _knative_scaler(version))), None)
    if scaler is not None and first.section == "services" and most != 0:
        state_autoscaling(first.at, scaler)
        _state_replicas_reset(versions, scaling)


def _state_replicas_reset(versions: Sequence[Workload], scaling: Scaling) -> None:
    """Set `deploy.replicas` for a workload with both `replicas` and an autoscaler: each deploy resets its count."""
    workload = versions[0]
    scaler = scaling.of(workload)
    if len(versions) > 1 or scaler is None or workload.is_partial:
        return
    replicas = workload.item.spec["replicas"]
    count = replicas.integer()
    if count is None or count < 0:
        return
    if count == 0 and not scaler.wakes:
        return  # `replicas: 0` switches a HorizontalPodAutoscaler off
    # Point at the template's line, because removing only the value would print the chart's default.
    line = workload.item.spec.written_key("replicas")
    workload.at.state("deploy.replicas", count, line.also_at(replicas.origin))


def state_autoscaling(component: Component, scaler: Scaler) -> None:
    """Set the metric and target of an autoscaler."""
    metric = scaler.metric
    if metric is not None:
        component.state("autoscaling.metric", metric.metric, metric.origin)
        component.state("autoscaling.target", share(metric.target) if metric.target else None, metric.origin)


def _scalers(objects: Objects) -> Iterator[tuple[Object, Scaler]]:
    """Yield each HorizontalPodAutoscaler and ScaledObject with its `Scaler`."""
    for item in objects.of("HorizontalPodAutoscaler"):
        spec = item.spec
        minimum = spec["minReplicas"]
        maximum = spec["maxReplicas"]
        least = _count(minimum, default=1)
        most = _count(maximum, default=None)
        metrics = tuple(_metrics(spec))
        min_origin, max_origin = _bound_origins(item, minimum, maximum)
        # Unlike KEDA, it doesn't start a workload that has no replicas.
        yield item, Scaler(least, most, item.origin, min_origin, max_origin, metrics, wakes=False)
    for item in objects.of(SCALED_OBJECT):
        spec = item.spec
        minimum = spec["minReplicaCount"]
        maximum = spec["maxReplicaCount"]
        # KEDA's defaults are 0 and 100 replicas.
        least = _count(minimum, default=0)
        most = _count(maximum, default=100)
        min_origin, max_origin = _bound_origins(item, minimum, maximum)
        # https://docs.openshift.com/rosa/nodes/cma/nodes-cma-autoscaling-custom-pausing.html
        paused = item.annotation("autoscaling.keda.sh/paused-replicas")
        if paused.integer() == 0:
            least = most = 0
            min_origin = max_origin = paused.origin
        yield item, Scaler(least, most, item.origin, min_origin, max_origin, tuple(_triggers(spec)))


def _bound_origins(scaler: Object, least: Part, most: Part) -> tuple[Origin, Origin]:
    """Return the origins of an autoscaler's minimum and maximum."""

    def origin_of(bound: Part) -> Origin:
        """Return the origin of a bound, or that of the autoscaler if the bound isn't set."""
        if bound.integer() is None:
            return scaler.origin.without(str(bound.name))
        return bound.origin.also_at(scaler.spec.written_key(str(bound.name)), scaler.origin)

    return origin_of(least), origin_of(most)


def _count(part: Part, default: int | None) -> int | None:
    """Return a non-negative count, or else `default`; None if the value is not certain."""
    count = part.integer()
    if not is_certain(part):
        return None
    return count if count is not None and count >= 0 else default


def _knative_scaler(workload: Workload) -> Scaler | None:
    """Return the built-in autoscaler of a Knative Service, or None for another workload."""
    if workload.kind != KNATIVE:
        return None
    annotations = workload.template["metadata"]["annotations"]
    min_scale, max_scale = (
        annotations.first(f"autoscaling.knative.dev/{word}-scale", f"autoscaling.knative.dev/{word}Scale")
        for word in ("min", "max")
    )
    # A maximum of 0 means unlimited.
    max_replicas = max_scale.integer() or None
    declared_bound = min_scale or max_scale
    origin = declared_bound.origin if declared_bound else workload.origin.noted("Knative scales it to zero")
    concurrency = workload.pod["containerConcurrency"]
    metrics = (Metric("concurrency", None, concurrency.origin),) if concurrency.integer() else ()
    return Scaler(
        least=_count(min_scale, default=0),
        most=max_replicas,
        origin=origin,
        at_least=origin,
        at_most=max_scale.origin.also_at(origin),
        metrics=metrics,
    )


def _metrics(spec: Part) -> Iterator[Metric]:
    """Yield the metrics of a HorizontalPodAutoscaler, in all its API versions."""
    legacy_target = spec["targetCPUUtilizationPercentage"]
    if (percent := legacy_target.number()) is not None and percent > 0:
        yield Metric("cpu", _percent_to_fraction(percent), legacy_target.origin)
    for entry in spec["metrics"].each():
        for kind in ("resource", "containerResource"):
            name = entry[kind]["name"]
            if name.text() in ("cpu", "memory"):
                target = entry[kind]["target"]["averageUtilization"]
                legacy_target = entry[kind]["targetAverageUtilization"]
                percent = target.number() or legacy_target.number()
                yield Metric(
                    name.text(),
                    _percent_to_fraction(percent) if percent else None,
                    name.origin,
                    entry[kind]["container"].text(),
                )
        for kind in ("pods", "object", "external"):
            for name in (entry[kind]["metric"]["name"], entry[kind]["metricName"]):
                if name.text():
                    yield Metric(_metric_kind(name.text() or ""), None, name.origin)


def _triggers(spec: Part) -> Iterator[Metric]:
    """Yield a metric for each trigger of a KEDA ScaledObject."""
    for trigger in spec["triggers"].each():
        kind = trigger["type"]
        metadata = trigger["metadata"]
        metric = TRIGGERS.get(kind.text() or "")
        percent = metadata["value"].number() if metric in ("cpu", "memory") else None
        is_utilisation = (trigger["metricType"].text() or metadata["type"].text() or "Utilization") == "Utilization"
        yield Metric(
            metric,
            _percent_to_fraction(percent) if percent and is_utilisation else None,
            kind.origin,
            metadata["containerName"].text(),
        )


def _percent_to_fraction(percent: float) -> float:
    return float(Decimal(str(percent)) / 100)


def _metric_kind(name: str) -> str | None:
    """Return the manifest's word for a custom metric, such as "queue" or "rate", from its name; or None."""
    lower = name.lower()
    return next((word for part, word in _METRIC_WORDS if part in lower), None)


# Disruption budgets


def state_budgets(
    objects: Objects, workloads: Sequence[Workload], pods: Labelled[Workload], strays: Strays[Workload], draft: Draft
) -> None:
    """Set the disruption budget of each workload, or `none` if no budget selects its pods.

    Adds notes on budgets that are invalid or select no pod.
    """
    covered: set[Workload] = set()
    unmatched: list[Object] = []
    seen_selectors: set[tuple[object, ...]] = set()
    for budget in objects.of("PodDisruptionBudget"):
        if (part := _share_above_100(budget)) is not None:
            message = (
                f"ignored {name_object(budget)} "
                f"because `{part.name}: {part.text()}` is above 100%, which Kubernetes rejects"
            )
            subjects = [budget.name, part.name]
            draft.note(message, part.origin, kind="refused-budget", subjects=subjects, label=budget.name)
            continue
        selector = _budget_selector(budget)
        selected = _workloads_of_budget(budget, selector, pods)
        if not selected and is_certain(budget.spec["selector"]):
            unmatched.append(budget)
        key = budget.namespace, selector.key if selector is not None else None
        if key in seen_selectors:  # the first budget with this selector wins
            continue
        seen_selectors.add(key)
        for workload in selected:
            # Several versions of a workload share one component, which the first version represents.
            first = workload.follows or workload
            state_budget(first.at, budget)
            covered.add(first)
    _state_no_budget(
        [workload for workload in workloads if workload.follows is None and workload not in covered], objects
    )

    # A budget that selects nothing is reported on the workload that it was probably meant for, or else in a note.
    unexplained = []
    for budget in unmatched:
        stray = strays.budget(budget, _budget_selector(budget), _has_no_budget)
        if not _report_on_intended_workload(stray):
            unexplained.append(budget)
    if unexplained:
        _note_unmatched_budgets(unexplained, draft)


def _has_no_budget(workload: Workload) -> bool:
    """Return whether the workload's component has `disruption_budget: none`."""
    return bool(workload.at.stated("scheduling.disruption_budget") == "none")


def _report_on_intended_workload(stray: tuple[Workload, NoEffect] | None) -> bool:
    """Report a mistargeted autoscaler or budget on the workload it was meant for. Return False if `stray` is None."""
    if stray is None:
        return False
    workload, verdict = stray
    state_verdicts(workload.at, [verdict])
    return True


def _state_no_budget(workloads: Sequence[Workload], objects: Objects) -> None:
    """Set `disruption_budget: none`, except where a budget may be elsewhere or may select by unknown labels."""
    budgets = (
        (budget.namespace, budget.spec["selector"]["matchLabels"]) for budget in objects.of("PodDisruptionBudget")
    )
    selectors = Selectors((namespace, selector) for namespace, selector in budgets if selector)
    for workload in workloads:
        labels = workload.pod_labels
        is_long_running = workload.section != "jobs" and (workload.kind in SCALED or workload.kind == "Pod")
        is_selection_known = all(
            is_certain(selector) and is_certain(labels) for selector in selectors.possible(workload.namespace, labels)
        )
        if is_long_running and is_selection_known and not workload.is_partial:
            origin = workload.origin.noted("no PodDisruptionBudget selects it")
            workload.at.state("scheduling.disruption_budget", "none", origin)


def _share_above_100(budget: Object) -> Part | None:
    """Return the field of a budget that is above 100%, which makes the cluster reject it, or None."""
    for part in (budget.spec["minAvailable"], budget.spec["maxUnavailable"]):
        amount = count_or_share(part)
        if isinstance(amount, str) and int(amount.removesuffix("%")) > 100:
            return part
    return None


def _budget_selector(budget: Object) -> Selector | None:
    """Return the selector of a budget, or None if it selects no pod of any file."""
    # An empty selector selects all pods since `policy/v1`.
    selector = selector_of(budget.spec["selector"])
    if selector is None or not selector.is_empty:
        return selector
    is_v1beta1 = budget.part["apiVersion"].text() == "policy/v1beta1"
    return None if is_v1beta1 or not is_certain(budget.spec["selector"]) else selector


def _workloads_of_budget(budget: Object, selector: Selector | None, pods: Labelled[Workload]) -> list[Workload]:
    """Return the workloads that a budget selects, without DaemonSets; only those deployed with it, if any are."""
    if selector is None:
        return []
    selected = [workload for workload in pods.selected(budget.namespace, selector) if workload.kind != "DaemonSet"]
    return [workload for workload in selected if budget.is_deployed_with(workload.item)] or selected


def state_budget(component: Component, budget: Object) -> None:
    """Set `min_available` or `max_unavailable` from a PodDisruptionBudget, unless the component has a budget."""
    min_field = budget.spec["minAvailable"]
    max_field = budget.spec["maxUnavailable"]
    if component.stated("scheduling.disruption_budget") is not None:
        return
    min_available = count_or_share(min_field)
    component.state("scheduling.disruption_budget.min_available", min_available, min_field.origin)
    if min_available is None:
        component.state("scheduling.disruption_budget.max_unavailable", count_or_share(max_field), max_field.origin)


def _note_unmatched_budgets(budgets: list[Object], draft: Draft) -> None:
    """Add notes on budgets that select no pod of these files, and on those that block evictions or have no selector."""
    names = [budget.name for budget in budgets]
    message = f"no pods in these files match PodDisruptionBudget {listed_names(names, 'or', most=6)}"
    draft.note(message, budgets[0].origin, kind="unmatched-budgets", subjects=first_subjects(names))
    for budget in budgets:
        blocking = blocking_field(budget)
        if blocking is not None:
            message = f"{name_object(budget)} blocks all evictions (`{blocking.name}: {blocking.text()}`)"
            subjects = [budget.name, blocking.name]
            draft.note(message, blocking.origin, kind="blocking-budget", subjects=subjects, label=budget.name)
        elif _budget_selector(budget) is None:
            message = f"{name_object(budget)} has no selector, so it protects no pods"
            draft.note(
                message, budget.origin, kind="budget-without-selector", subjects=[budget.name], label=budget.name
            )


def blocking_field(budget: Object) -> Part | None:
    """Return the field by which a budget allows no eviction at any number of pods, or None."""
    if _budget_selector(budget) is None or _share_above_100(budget) is not None:
        return None
    if count_or_share(budget.spec["maxUnavailable"]) in (0, "0%"):
        return budget.spec["maxUnavailable"]
    if count_or_share(budget.spec["minAvailable"]) == "100%":
        return budget.spec["minAvailable"]
    return None
