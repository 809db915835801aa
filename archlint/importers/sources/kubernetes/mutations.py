"""Finds the safeguards that an admission policy may add to a workload, so that they aren't reported as absent.

Policies are not evaluated. One counts if its patch names the safeguard's key, and nothing known rules the workload out.
Sources: Kyverno, "Mutate Rules" and "MutatingPolicy"; Gatekeeper, "Mutation"; Kubernetes, "MutatingAdmissionPolicy".
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase

from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain, may_select
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part

_WORD = re.compile(r"[A-Za-z]+")
_CONDITION_ANCHOR = re.compile(r"[<=^X]?\(")
_KEYS_BY_ABSENCE: Mapping[str, tuple[str, ...]] = frozendict(
    {
        "scheduling.anti_affinity": ("topologySpreadConstraints", "podAntiAffinity"),
        "scheduling.limits": ("limits",),
        "scheduling.requests": ("requests", "limits"),  # a request defaults to its limit
        "scheduling.disruption_budget": ("PodDisruptionBudget",),
    }
)
_KEYS_BY_PROBE: Mapping[str, str] = frozendict({"liveness": "livenessProbe", "readiness": "readinessProbe"})
_INNER_KEYS: Mapping[str, tuple[str, ...]] = frozendict(
    {"resources": ("requests", "limits"), "affinity": ("podAntiAffinity", "podAffinity", "nodeAffinity")}
)


def retract_supplied_absences(workloads: Iterable[Workload], policies: Iterable[Object], objects: Objects) -> None:
    """Remove each statement that a workload lacks a safeguard, if one of the policies may supply it."""
    policies = tuple(policies)
    for workload in workloads:
        applied = (policy for policy in policies if _may_reach(policy, workload))
        keys = {key for policy in applied for key in _patched_keys(policy, workload, objects)}
        component = workload.at
        for field, supplying_keys in _KEYS_BY_ABSENCE.items():
            if component.stated(field) == "none" and not keys.isdisjoint(supplying_keys):
                component.retract(field)
        # A list of the known probes would imply that the others don't exist.
        missing_probes = {key for kind, key in _KEYS_BY_PROBE.items() if not component.holds("health_check", kind)}
        if component.stated("health_check") is not None and not keys.isdisjoint(missing_probes):
            component.retract("health_check")


def _may_reach(policy: Object, workload: Workload) -> bool:
    """Return whether the policy may be in the workload's cluster and, if it has a namespace, in that namespace."""
    if policy.target.is_apart_from(workload.item.target):
        return False
    is_namespaced = policy.plain_kind in ("Policy", "NamespacedMutatingPolicy")
    if is_namespaced and policy.states_namespace and workload.item.states_namespace:
        return policy.namespace == workload.namespace
    return True


def _patched_keys(policy: Object, workload: Workload, objects: Objects) -> Iterator[str]:
    """Yield the keys that the policy may set on the workload, and the kinds that it may generate for it."""
    spec = policy.spec
    for rule in spec["rules"].each():
        if _kyverno_rule_applies(rule, workload):
            yield from _keys_of_kyverno_rule(rule)
    if spec["location"] and _gatekeeper_applies(spec, workload):
        yield from _with_inner_keys({*_words(spec["location"]), *_keys_set_by(spec["parameters"]["assign"])})
    is_active = policy.plain_kind != "MutatingAdmissionPolicy" or _is_bound(policy, workload, objects)
    if spec["mutations"] and is_active and _constraints_apply(spec["matchConstraints"], workload):
        yield from _with_inner_keys(set(_words(spec["mutations"])))


def _keys_of_kyverno_rule(rule: Part) -> set[str]:
    mutate = rule["mutate"]
    keys = set(_words(rule["generate"]["kind"]))
    for step in (mutate, *mutate["foreach"].each()):
        keys.update(_keys_set_by(step["patchStrategicMerge"]))
        words = set(_words(step["patchesJson6902"]))
        if not words.isdisjoint(("add", "replace", "copy")):
            keys |= words
    return _with_inner_keys(keys)


def _with_inner_keys(keys: set[str]) -> set[str]:
    """Return the keys, with all that can be below one whose content the patch doesn't spell out."""
    hidden = (inner for outer, inner in _INNER_KEYS.items() if outer in keys and keys.isdisjoint(inner))
    return keys.union(*hidden)


def _keys_set_by(patch: Part) -> Iterator[str]:
    """Yield the keys that a merge patch gives a value, at any depth. `(key)` is a condition, and `+(key)` a default."""
    for key, value in patch.items():
        if value and not _CONDITION_ANCHOR.match(key):
            yield key.strip("+()")
            yield from _keys_set_by(value)
    for item in patch.each():
        yield from _keys_set_by(item)


def _words(part: Part) -> Iterator[str]:
    """Yield the words of all texts in a value, such as a JSON patch or a CEL expression."""
    yield from _WORD.findall(part.text() or "")
    for inner in (*part.values(), *part.each()):
        yield from _words(inner)


# Which workloads a policy selects


def _kyverno_rule_applies(rule: Part, workload: Workload) -> bool:
    if targets := list(rule["mutate"]["targets"].each()):
        return any(_may_match(workload, target["kind"], target["namespace"], target["name"]) for target in targets)
    match = rule["match"]
    alternatives = [*match["any"].each()] or [match]
    is_matched = any(_kyverno_filter_may_match(entry["resources"], workload) for entry in alternatives)
    is_matched &= all(_kyverno_filter_may_match(entry["resources"], workload) for entry in match["all"].each())
    exclude = rule["exclude"]
    exclusions = (exclude, *exclude["any"].each(), *exclude["all"].each())
    return is_matched and not any(_may_be_excluded_by(entry["resources"], workload) for entry in exclusions)


def _kyverno_filter_may_match(resources: Part, workload: Workload) -> bool:
    names = resources.first("names", "name")
    return _may_match(workload, resources["kinds"], resources["namespaces"], names, resources["selector"])


def _may_be_excluded_by(resources: Part, workload: Workload) -> bool:
    """Return whether an exclusion names the workload by its kind, name, labels or declared namespace."""
    if resources["namespaces"] and not workload.item.states_namespace:
        return False
    has_known_filter = (
        any(resources[key] for key in ("namespaces", "names", "name")) or resources["selector"]["matchLabels"]
    )
    return bool(has_known_filter) and is_certain(resources) and _kyverno_filter_may_match(resources, workload)


def _gatekeeper_applies(spec: Part, workload: Workload) -> bool:
    match = spec["match"]
    excluded = match["excludedNamespaces"]
    if excluded and workload.item.states_namespace and is_certain(excluded) and _allows(excluded, workload.namespace):
        return False
    return any(
        _may_match(workload, target["kinds"], match["namespaces"], match["name"], match["labelSelector"])
        for target in spec["applyTo"].each()
    )


def _constraints_apply(constraints: Part, workload: Workload) -> bool:
    """Return whether the `matchConstraints` of a policy, or a binding's `matchResources`, may select the workload."""
    namespace = constraints["namespaceSelector"]["matchLabels"]["kubernetes.io/metadata.name"]
    rules = [*constraints["resourceRules"].each()] or [constraints["resourceRules"]]
    return any(
        _may_match(workload, rule["resources"], namespace, rule["resourceNames"], constraints["objectSelector"])
        for rule in rules
    )


def _is_bound(policy: Object, workload: Workload, objects: Objects) -> bool:
    """Return whether a binding may apply the policy to the workload. Without one, the policy has no effect."""
    bindings = objects.of(f"{policy.plain_kind}Binding")
    return any(
        _allows(binding.spec["policyName"], policy.name)
        and _constraints_apply(binding.spec["matchResources"], workload)
        for binding in bindings
    )


def _may_match(workload: Workload, kinds: Part, namespaces: Part, names: Part, selector: Part | None = None) -> bool:
    """Return whether the filters may select the workload's object or its pods. An unset filter allows everything."""
    item = workload.item
    if item.states_namespace and not _allows(namespaces, workload.namespace):
        return False
    # A pod's name is that of its workload with a suffix.
    candidates = (
        (item.plain_kind, item.name, item.part["metadata"]["labels"]),
        ("Pod", f"{item.name}-0", workload.pod_labels),
    )
    return any(
        _allows_kind(kinds, kind)
        and _allows(names, name)
        and (not selector or may_select(selector["matchLabels"], labels))
        for kind, name, labels in candidates
    )


def _allows_kind(kinds: Part, kind: str) -> bool:
    """Return whether a filter allows a kind, written as `Deployment`, `apps/v1/Deployment` or `deployments`."""
    if not kinds or not is_certain(kinds):
        return True
    written = {pattern.rpartition("/")[2].lower() for pattern in _patterns(kinds)}
    return not written.isdisjoint(("*", kind.lower(), f"{kind.lower()}s"))


def _allows(patterns: Part, name: str) -> bool:
    """Return whether a glob, or one of a list, may match the name. An unset or unknown filter does."""
    if not patterns or not is_certain(patterns):
        return True
    return any(fnmatchcase(name, pattern) for pattern in _patterns(patterns))


def _patterns(part: Part) -> list[str]:
    return [text for entry in (part, *part.each()) if (text := entry.text())]
