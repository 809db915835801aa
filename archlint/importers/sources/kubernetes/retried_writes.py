"""Finds routes of the Gateway API and of Linkerd that retry POST or PATCH after an error.

Sources: `HTTPRouteRetry` of the Gateway API; "Retries" in the reference of Linkerd 2.16.
"""

from __future__ import annotations

from msgspec import Struct

from archlint.importers.drafting.declared import declared_mesh_calls
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.methods import matches_a_write, names_a_write
from archlint.importers.drafting.quantities import seconds_of
from archlint.importers.sources.kubernetes.directory import Directory, Target
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part

SERVICE_PROFILE = "ServiceProfile.linkerd.io"
_LINKERD_ANNOTATIONS = ("retry.linkerd.io/http", "retry.linkerd.io/timeout", "retry.linkerd.io/limit")


class _RetryPolicy(Struct, frozen=True):
    """The retries of a route.

    `failures` may follow a write. `retries` excludes the first attempt, and is None if unknown.
    """

    failures: tuple[str, ...]
    retries: int | None
    origin: Origin


def state_retried_writes(objects: Objects, directory: Directory, draft: Draft) -> None:
    """Mark calls as retried writes where a route retries POST or PATCH. Call this after all calls are drafted."""
    for route in (item for item in objects if item.plain_kind == "HTTPRoute"):
        for rule in route.spec["rules"].each():
            if any(map(matches_a_write, rule["matches"].each())):
                _state_rule(route, rule, objects, directory, draft)
    for profile in objects.of(SERVICE_PROFILE):
        target = directory.host(profile.name, profile.namespace)
        for rule in profile.spec["routes"].each():
            if target is not None and rule["isRetryable"].flag() and _takes_a_write(rule["condition"]):
                policy = _RetryPolicy(("5xx",), None, rule["isRetryable"].origin)  # a budget limits the attempts
                _state_policy(policy, target, draft, from_outside=False)


def _takes_a_write(condition: Part) -> bool:
    """Return whether a condition of a Linkerd route, or one nested in it, names a method that writes."""
    return names_a_write(condition["method"]) or any(map(_takes_a_write, condition.first("all", "any").each()))


def _state_rule(route: Object, rule: Part, objects: Objects, directory: Directory, draft: Draft) -> None:
    """Set the retry policy of an HTTPRoute rule on the calls to its Services."""
    # The route of a mesh has Services as its parents; that of a gateway has none.
    parents = [parent for parent in route.spec["parentRefs"].each() if parent["kind"].text() == "Service"]
    profiled = [directory.host(profile.name, profile.namespace) for profile in objects.of(SERVICE_PROFILE)]
    for reference in parents or rule["backendRefs"].each():
        namespace = reference["namespace"].text() or route.namespace
        name = reference["name"].text() or ""
        target = directory.backend(namespace, name)
        policy = _policy_of_rule(rule)
        if policy is None and parents and target not in profiled:  # with a profile, Linkerd ignores annotations
            policy = _policy_of_linkerd(route) or _policy_of_linkerd(objects.find("Service", namespace, name))
        if policy is not None and target is not None:
            _state_policy(policy, target, draft, from_outside=not parents)


def _policy_of_rule(rule: Part) -> _RetryPolicy | None:
    """Return the retry policy of a Gateway API rule, or None if it has no `retry`."""
    retry = rule["retry"]
    if not retry.is_mapping:
        return None
    failures = _failures(retry["codes"], rule["timeouts"]["backendRequest"])
    return _RetryPolicy(failures, retry["attempts"].integer(), (retry["codes"] or retry).origin)


def _policy_of_linkerd(holder: Object | None) -> _RetryPolicy | None:
    """Return the retry policy in the Linkerd annotations of a route or Service, or None."""
    if holder is None or not any(map(holder.annotation, _LINKERD_ANNOTATIONS)):
        return None
    codes, timeout, limit = map(holder.annotation, _LINKERD_ANNOTATIONS)
    return _RetryPolicy(_failures(codes, timeout), limit.integer() if limit else 1, (codes or timeout).origin)


def _failures(codes: Part, timeout: Part) -> tuple[str, ...]:
    """Return which of "timeout" and "5xx" are retried, from the retried status codes and the per-attempt timeout."""
    failures = []
    if seconds_of(timeout.text() or ""):
        failures.append("timeout")
    words = [code.text() or "" for code in codes.each()] or (codes.text() or "").split(",")
    if any(word.strip().startswith(("5", "gateway-error")) for word in words):
        failures.append("5xx")
    return tuple(failures)


def _state_policy(policy: _RetryPolicy, target: Target, draft: Draft, *, from_outside: bool) -> None:
    """Mark the calls to the target as writes with these retries.

    With `from_outside` these are the calls of clients, otherwise those of all other components.
    """
    if policy.retries == 0 or not policy.failures:
        return
    callers = (caller for caller in draft if (caller.section == "clients") == from_outside)
    calls = [call for caller in callers for name, call in caller.items("calls") if name == target.name]
    if not from_outside:
        calls += declared_mesh_calls(target.name, policy.origin, draft)
    for call in calls:
        call.state("access", "write", policy.origin.noted("the route matches POST or PATCH"))
        call.state("retries.on", list(policy.failures), policy.origin)
        if policy.retries is not None:
            call.state("retries.attempts", policy.retries + 1, policy.origin.noted("including the first attempt"))
