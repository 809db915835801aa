"""A change that leaves a reference without its target."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.dangling import dangling_references, target_kind_and_name
from archlint.checks.changes.ports import PortUse, broken_ports
from archlint.plugin import WARNING, Trait, Unknown, check, either
from archlint.production.changes import Revisions
from archlint.production.findings import FileFinding, key_in_file
from archlint.production.identity import Address
from archlint.production.model import Reference
from archlint.production.naming import name_address, name_list, name_object, short_list
from archlint.production.parts import UNKNOWN_TEXT
lazy from archlint.checks.changes.shards import removed_shards
lazy from archlint.checks.changes.undefined_names import undefined_name_findings

_EFFECT_BY_KIND = {"host": "Calls to that host will fail", "Service": "Requests that depend on it will fail"}
_MAX_RELATED = 10


@check("CHG003", "used-name-removed", severity=WARNING, core=True, harm=3, when=3)
def used_name_removed(revisions: Revisions) -> Iterator[FileFinding]:
    """A change leaves a reference to a host, Service, Secret, key, volume or port dangling.

    What it finds: with `--new-since`, any new reference to a missing name that only these files can define:

    - a volume of the pod, and a key of a ConfigMap or Secret that the files define
    - the port of a Service that the files define, in an Ingress or route
    - a container or volume of an ECS task, and a resource or parameter of a CloudFormation template
    - a Compose network, volume, secret, config or service

    An operator or a remote chart may create other names. So these are only reported if they resolved before, and the
    change removes, renames or moves the target:

    - hosts in a workload's variables, arguments or configuration
    - the Service or certificate that a route uses
    - the ConfigMaps, Secrets, volume claims and service account that a pod uses
    - port numbers in a Service or probe that used to match a declared port

    It also finds a route that is redirected to an undefined Service, a Compose service that no longer shares a network
    with a host that it calls, and one that waits for a job which always restarts.

    A reference that already dangled is not reported. A change isn't checked if it redirects a pod to an undefined
    object, adds configuration that archlint doesn't read, or removes a pod that has its own volume and Service.

    Why it matters: the deploy is rejected, or it succeeds although nothing works. Calls to a missing host fail
    immediately. With a missing ConfigMap or Secret, existing pods keep running, but the next pod fails to start,
    possibly days later.

    At 3 AM: you see "no such host" or 503 errors, or pods in CreateContainerConfigError. Revert the change.

    How to fix: update all references in the same commit. Or keep the old name until nothing uses it.

    When it is wrong: something outside these files now creates the target, or the container listens on a port that it
    doesn't declare.

    Sources: Kubernetes documentation, DNS for Services and Pods:
    https://kubernetes.io/docs/concepts/services-networking/dns-pod-service/

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/settings.yaml, before
        {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
        --- # deploy/settings.yaml
        {apiVersion: v1, kind: ConfigMap, metadata: {name: shop-settings}}
        --- # deploy/web.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", envFrom: [{configMapRef: {name: settings}}]}]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/settings.yaml
        {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}}
        --- # deploy/web.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec: {containers: [{name: web, image: "shop/web:1", envFrom: [{configMapRef: {name: settings}}]}]}
    """
    yield from map(_broken_port_finding, broken_ports(revisions))
    dangling = dangling_references(revisions)
    removed_objects = [use for use in dangling.removed if use.holder is None or use.kind == "key"]
    yield from _missing_name_findings(removed_objects, revisions)
    if undefined := [use for use in dangling.removed if use not in removed_objects] + dangling.undefined:
        yield from undefined_name_findings(undefined)
    unknown = {key_in_file(" ".join(_kind_and_full_name(use)), use.origin) for use in dangling.undecided}
    if _scales_a_stateful_set(revisions):
        unknown |= {key_in_file(f"the data of pod {pod}", origin) for pod, origin in removed_shards(revisions)}
    if unknown:
        raise Unknown(*sorted(unknown))


def _scales_a_stateful_set(revisions: Revisions) -> bool:
    pairs = (pair for pair in revisions.kept_objects if pair[1].kind == "StatefulSet")
    return any(old.spec["replicas"].value != new.spec["replicas"].value for old, new in pairs)


def _broken_port_finding(use: PortUse) -> FileFinding:
    number = use.port.integer()
    declared = short_list(list(dict.fromkeys(str(port.integer()) for port in use.offered if port.integer())))
    sender = f"The {use.role}" if use.user == use.target else name_address(use.user)
    return FileFinding(
        at=use.port.origin,
        about=use.user,
        key=f"port {number}",
        summary=f"'{use.target.name}' doesn't declare port {number}",
        message=f"{sender} sends requests to port {number}, but {name_address(use.target)} only declares {declared}. "
        f"The ports matched before this change. Requests will fail if nothing listens on port {number}",
        quoted=(str(number),),
        remedy="Use the same port at both ends.",
        traits=(Trait.GUESS,) if use.may_still_work else (),
    )


def _missing_name_findings(broken: list[Reference], revisions: Revisions) -> Iterator[FileFinding]:
    """Yield one finding for each removed host or object, with all references to it."""
    for (scope, kind, full_name), uses in _group_by_target(broken).items():
        name = full_name.replace(UNKNOWN_TEXT, "*")
        users = list(dict.fromkeys(use.user.name for use in uses))
        holder, _, key = name.partition("/")
        removed = f"the key '{key}' from {kind} '{holder}'" if key else f"the {kind} '{name}'"
        effect = _EFFECT_BY_KIND.get(
            "Service" if uses[0].user.type == "Ingress" else kind, "New pods will fail to start"
        )
        yield FileFinding(
            at=uses[0].origin,
            about=Address(uses[0].user.format, scope, kind, full_name),
            summary=f"'{name}' is removed but still in use",
            message=f"This change removes {removed}, but it is still referenced by {name_list(users)}. "
            f"{effect}{_namespace_move_note(uses[0], revisions)}",
            remedy=either(f"Restore '{key or name}'", "Update the references to it"),
            related=tuple(
                (use.origin, f"also referenced by '{use.user.name}'")
                for use in uses[1:_MAX_RELATED]
                if use.origin != uses[0].origin
            ),
        )


def _group_by_target(uses: list[Reference]) -> dict[tuple[str, str, str], list[Reference]]:
    """Group references by (scope, kind, name). A host name with a domain means the same in every scope."""
    grouped: dict[tuple[str, str, str], list[Reference]] = {}
    for use in uses:
        scope = "" if use.kind == "host" and "." in use.name else use.scope
        grouped.setdefault((scope, *_kind_and_full_name(use)), []).append(use)
    return grouped


def _kind_and_full_name(use: Reference) -> tuple[str, str]:
    """Return the kind and name of a reference's target. A key is named after its holder: `settings/level`."""
    if use.holder is not None and use.kind == "key":
        return use.holder.type, f"{use.holder.name}/{use.name}"
    return use.kind, use.name


def _namespace_move_note(use: Reference, revisions: Revisions) -> str:
    """Return a clause saying that the target moved to another namespace, with ", " in front, or ""."""
    for change in revisions.objects:
        old = change.before
        new = change.after
        if not change.is_renamed or old is None or new is None:
            continue
        if (old.kind, old.name) == target_kind_and_name(use):
            return f", because {name_object(old)} moves from namespace '{old.namespace}' to '{new.namespace}'"
    return ""
