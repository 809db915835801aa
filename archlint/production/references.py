"""Finds the names by which objects refer to each other, and whether the files define them."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.production.certainty import is_certain
from archlint.production.changes import Revisions
from archlint.production.model import Production, Reference
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT, Part

_ROUTES = ("Ingress", "HTTPRoute", "GRPCRoute", "Route.route.openshift.io")
_NamedTarget = tuple[str, Part, Part | None]
"""A kind, a name, and a key in it."""


def references_of(production: Production) -> Iterator[Reference]:
    """Yield each reference to a host, Service, ConfigMap, Secret or claim, with whether the files define it.

    A key of a ConfigMap or Secret is named `map/key`. Optional and unknown references are left out.
    """
    yield from production.hosts
    objects = production.objects
    generated_secrets = {(item.namespace, name) for item in objects for name in _secrets_made(item)}
    # An object with a partly unknown name could match any reference to its kind.
    kinds_with_unknown_names = {item.kind for item in objects if UNKNOWN_TEXT in item.name}
    users = [
        (workload.address, workload.namespace, _references_of_pod(workload.pod)) for workload in production.workloads
    ]
    users += [(item.address, item.namespace, _references_of_route(item)) for item in objects.of(*_ROUTES)]

    for user, namespace, targets in users:
        for kind, name_part, key_part in targets:
            name = name_part.text()
            if name is None or not is_certain(name_part) or kind in kinds_with_unknown_names:
                continue
            item = objects.find(kind, namespace, name)
            is_found = item is not None or (kind == "Secret" and (namespace, name) in generated_secrets)
            yield Reference(user, kind, name, name_part.origin, is_found)
            if item is not None and key_part is not None and (key := key_part.text()) and is_certain(key_part):
                has_key = _has_data_key(item, key)
                yield Reference(user, kind, f"{name}/{key}", key_part.origin, has_key)


def _has_data_key(item: Object, key: str) -> bool:
    """Return whether a ConfigMap or Secret has this key, even with a null value, or may have it."""
    sections = (item.part[section] for section in ("data", "binaryData", "stringData"))
    return any(section[key] or (section.is_mapping and key in section.value) for section in sections)


def broken_references(revisions: Revisions) -> Iterator[Reference]:
    """Yield the references whose target is defined in the base revision but not in the head.

    A new user counts if another user in its namespace found the name before.
    """
    old = (use for use in references_of(revisions.before) if use.is_found)
    resolved_before = {(revisions.new_address(use.user).scope, use.kind, use.name) for use in old}
    missing = (use for use in references_of(revisions.after) if not use.is_found)
    return (use for use in missing if (use.user.scope, use.kind, use.name) in resolved_before)


def redirected_references(revisions: Revisions) -> Iterator[Reference]:
    """Yield the new references to undefined names that replace a reference to a defined name.

    For example, a Deployment used the existing Secret `db`, and now uses `db-v2`, which no file defines.
    """
    # Hosts are left out, because a host may be anywhere.
    head_references = [use for use in references_of(revisions.after) if use.kind != "host"]
    if all(use.is_found for use in head_references):
        return
    # Both revisions' references are keyed by the user's address in the head.
    was_defined = {}
    for use in references_of(revisions.before):
        was_defined[revisions.new_address(use.user), use.kind, use.name] = use.is_found
    dropped = was_defined.keys() - {(use.user, use.kind, use.name) for use in head_references}
    dropped_working_reference = {(user, kind) for user, kind, name in dropped if was_defined[user, kind, name]}
    for use in head_references:
        is_added = (use.user, use.kind, use.name) not in was_defined
        if is_added and not use.is_found and (use.user, use.kind) in dropped_working_reference:
            yield use


def _secrets_made(item: Object) -> Iterator[str]:
    """Yield the name of the Secret that an operator creates for an ExternalSecret, a Certificate or the like."""
    is_custom_resource = "." in item.kind
    if is_custom_resource and ("Secret" in item.plain_kind or item.plain_kind == "Certificate"):
        names = (item.spec["secretName"], item.spec["target"]["name"], item.spec["destination"]["name"])
        yield next(filter(None, (name.text() for name in names)), item.name)


def _references_of_pod(pod: Part) -> Iterator[_NamedTarget]:
    """Yield the kind, name and key of each required Secret, ConfigMap and volume claim that a pod names."""
    references = [("Secret", secret, "name") for secret in pod["imagePullSecrets"].each()]
    for container in (*pod["containers"].each(), *pod["initContainers"].each()):
        for source in container["envFrom"].each():
            references += [("ConfigMap", source["configMapRef"], "name"), ("Secret", source["secretRef"], "name")]
        for source in (variable["valueFrom"] for variable in container["env"].each()):
            references += [("ConfigMap", source["configMapKeyRef"], "name"), ("Secret", source["secretKeyRef"], "name")]
    for volume in pod["volumes"].each():
        references += [("Secret", volume["secret"], "secretName")]
        references += [("PersistentVolumeClaim", volume["persistentVolumeClaim"], "claimName")]
        for source in (volume, *volume["projected"]["sources"].each()):
            references += [("ConfigMap", source["configMap"], "name"), ("Secret", source["secret"], "name")]
    for kind, reference, field in references:
        if reference and (not reference["optional"] or reference["optional"].flag() is False):
            yield kind, reference[field], reference["key"]


def _references_of_route(item: Object) -> Iterator[_NamedTarget]:
    """Yield the Services that an Ingress or route names, and its TLS Secrets unless they are issued automatically."""
    annotations = item.part["metadata"]["annotations"]
    may_be_issued = annotations.is_unknown or any(
        "cert-manager" in key or "acme" in key for key, _ in annotations.items()
    )
    if not may_be_issued:
        for tls in item.spec["tls"].each():
            yield "Secret", tls["secretName"], None
    yield from (("Service", backend["name"], None) for backend in backends_of(item))


def backends_of(route: Object) -> Iterator[Part]:
    """Yield the Services of its own namespace that an Ingress or a route leads to, each with `name` and `port`."""
    rules = list(route.spec["rules"].each())
    yield route.spec["defaultBackend"]["service"]
    yield from (path["backend"]["service"] for rule in rules for path in rule["http"]["paths"].each())
    for target in (route.spec["to"], *(target for rule in rules for target in rule["backendRefs"].each())):
        if target["kind"].text() in (None, "Service") and not target["namespace"]:
            yield target
