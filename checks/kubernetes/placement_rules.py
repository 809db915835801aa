"""A pod affinity or spread constraint that the API server rejects."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import ERROR, Unknown, check
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import name_object
from archlint.production.parts import Part
from archlint.production.workloads import Workload

_FIXES = {
    "topologyKey": "Set `topologyKey` to a node label, such as `kubernetes.io/hostname`.",
    "podAffinityTerm": "Move the rule's `labelSelector` and `topologyKey` under `podAffinityTerm`.",
    "weight": "Set `weight` to a number from 1 to 100.",
    "maxSkew": "Set `maxSkew` to 1 or more.",
    "whenUnsatisfiable": "Set `whenUnsatisfiable` to `ScheduleAnyway` or `DoNotSchedule`.",
}
_MAX_WEIGHT = 100


@check("KUB006", "invalid-placement-rule", severity=ERROR, core=True, harm=3, when=3)
def invalid_placement_rule(workload: Workload, production: Production) -> Iterator[FileFinding]:
    """A pod affinity or spread constraint lacks a field that Kubernetes requires, such as `topologyKey`.

    What it finds: a pod affinity, anti-affinity or topology spread constraint without `topologyKey`; a preferred rule
    without `podAffinityTerm` or a `weight` from 1 to 100; a spread constraint without `whenUnsatisfiable` or a positive
    `maxSkew`.

    Why it matters: the API server rejects the object, so the release fails.

    At 3 AM: the deploy fails with "topologyKey: Required value: can not be empty". The old pods keep running.

    How to fix: set the field. For `topologyKey`, `kubernetes.io/hostname` means nodes, and
    `topology.kubernetes.io/zone` means zones.

    When it is wrong: a script or an admission webhook adds the field.

    Sources: Kubernetes, `validatePodAffinityTerm` and `validateTopologySpreadConstraints` in pkg/apis/core/validation.

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          containers: [{name: web, image: "shop/web:1"}]
          topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule}]

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          containers: [{name: web, image: "shop/web:1"}]
          topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, topologyKey: rack}]
    """
    unknown = set()
    for section, field in _required_fields(workload.pod):
        key = str(field.name)
        if field.is_unknown:
            unknown.add(key)
        elif _is_rejected(field):
            yield FileFinding(
                at=field.origin,
                key=f"{section}.{key}",
                summary=f"a placement rule of '{workload.item.name}' has no valid `{key}`",
                message=(
                    f"Kubernetes rejects {name_object(workload.item)} because a rule in its `{section}` has no valid "
                    f"`{key}`"
                ),
                remedy=_FIXES[key],
            )
    if unknown:
        raise Unknown(*sorted(unknown))


def _required_fields(pod: Part) -> Iterator[tuple[str, Part]]:
    """Yield each field that the pod's placement rules must set, with the name of its section."""
    for section in ("podAffinity", "podAntiAffinity"):
        rules = pod["affinity"][section]
        for term in rules["requiredDuringSchedulingIgnoredDuringExecution"].each():
            yield section, term["topologyKey"]
        for rule in rules["preferredDuringSchedulingIgnoredDuringExecution"].each():
            term = rule["podAffinityTerm"]
            yield section, rule["weight"]
            # If the whole term is absent, report that instead of the key inside it.
            yield section, term["topologyKey"] if term else term
    for constraint in pod["topologySpreadConstraints"].each():
        for key in ("topologyKey", "maxSkew", "whenUnsatisfiable"):
            yield "topologySpreadConstraints", constraint[key]


def _is_rejected(field: Part) -> bool:
    number = field.integer()
    if number is None:
        return field.value in (None, "")
    return number < 1 or (field.name == "weight" and number > _MAX_WEIGHT)
