"""A change that removes something which another object still refers to."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.ports import PortUse, broken_ports
from archlint.plugin import WARNING, Trait, Unknown, check, either
from archlint.production.changes import Revisions
from archlint.production.findings import FileFinding, key_in_file
from archlint.production.identity import KUBERNETES, Address
from archlint.production.model import Reference
from archlint.production.naming import name_address, name_list, name_object, short_list
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.references import broken_references, redirected_references

_EFFECT_BY_KIND = {"host": "Calls to that host will fail", "Service": "Requests that depend on it will fail"}
_MAX_RELATED = 10


@check("CHG003", "used-name-removed", severity=WARNING, core=True, harm=3, when=3)
def used_name_removed(revisions: Revisions) -> Iterator[FileFinding]:
    """A change removes a host, Service, ConfigMap or Secret that is still in use.

    What it finds: with `--new-since`, a reference that resolved before the change and is now dangling. Either the
    target was removed or renamed, or one side moved to another namespace. These references are checked:

    - hosts in a workload's variables, arguments or configuration
    - the Service or certificate that an Ingress uses
    - the ConfigMaps and Secrets (including individual keys) and volume claims that a pod uses
    - port numbers in a Service, probe or route that used to match a declared port

    A name that was never defined in the files is not reported. The reference isn't checked if such a name replaces a
    known one, or if the change adds configuration that archlint doesn't read.

    Why it matters: each file is valid on its own, so the deploy succeeds. Calls to a missing host fail immediately.
    With a missing ConfigMap or Secret, existing pods keep running, but the next pod fails to start, possibly days
    later.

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
    broken = list(broken_references(revisions))
    undecided = [use for use in redirected_references(revisions) if not _may_still_exist(use, revisions)]
    if revisions.reads_less:  # the targets may be in files that are no longer read
        undecided += broken
    else:
        yield from _missing_name_findings([use for use in broken if not _may_still_exist(use, revisions)], revisions)
    if undecided:
        raise Unknown(*sorted({key_in_file(f"{use.kind} {use.name}", use.origin) for use in undecided}))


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
        scope = "" if use.kind == "host" and "." in use.name else use.user.scope
        grouped.setdefault((scope, use.kind, use.name), []).append(use)
    return grouped


def _target_kind_and_name(use: Reference) -> tuple[str, str]:
    if use.kind == "host":
        return "Service", use.name.partition(".")[0]
    return use.kind, use.name.partition("/")[0]  # a key of the object may follow the slash


def _may_still_exist(use: Reference, revisions: Revisions) -> bool:
    """Return whether the Kubernetes object that the reference names may still exist."""
    if use.user.format != KUBERNETES:
        return False
    kind, name = _target_kind_and_name(use)
    user = revisions.after.objects.find(use.user.type, use.user.scope, use.user.name)
    user_sets_namespace = user is not None and user.states_namespace
    # Its file may no longer be read.
    if any(item.name == name and revisions.is_out_of_sight(item) for item in revisions.before.objects.of(kind)):
        return True
    # An operator may create it for a new custom resource of the same name.
    added = (change.after for change in revisions.objects if change.after and not change.before)
    custom_resources = (item for item in added if "." in item.kind and item.namespace == use.user.scope)
    if any(f"{name}-".startswith(f"{item.name}-") for item in custom_resources):
        return True
    # Its namespace may only seem to differ, because one of the two objects doesn't set one.
    namesakes = (item for item in revisions.after.objects.of(kind) if item.name == name)
    elsewhere = (item for item in namesakes if item.namespace != use.user.scope)
    # A host name such as `db.shop` includes its namespace.
    is_use_namespace_known = user_sets_namespace or "." in use.name
    return any(not item.states_namespace or not is_use_namespace_known for item in elsewhere)


def _namespace_move_note(use: Reference, revisions: Revisions) -> str:
    """Return a clause saying that the target moved to another namespace, with ", " in front, or ""."""
    for change in revisions.objects:
        old = change.before
        new = change.after
        if not change.is_renamed or old is None or new is None:
            continue
        if (old.kind, old.name) == _target_kind_and_name(use):
            return f", because {name_object(old)} moves from namespace '{old.namespace}' to '{new.namespace}'"
    return ""
