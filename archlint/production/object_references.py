"""Follows the fields of Kubernetes objects that name something, as `references.tsv` lists them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.references import Keys, ReferenceField, fields_of
from archlint.production import defined_names
from archlint.production.certainty import GUESS, Guess, is_certain
from archlint.production.identity import KUBERNETES, Address
from archlint.production.model import NameSet, Production, Reference
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT, Fields, Items, Part, gaps_of
from archlint.production.workloads import SERVING, WORKING

_POD_TEMPLATES = {**SERVING, **WORKING}
_LABELS_OF_ITEMS = ("name", "host", "path", "match", "matches")
"""The keys that tell the items of a list apart, wherever they are in it."""


class _User(Struct, frozen=True):
    """An object that refers to others. `spec` is its pod's spec, if it has pods."""

    item: Object
    address: Address
    spec: Part


class ObjectReferences:
    """Resolves references against the objects of one revision."""

    def __init__(self, production: Production) -> None:
        self._production = production
        self._definitions: dict[tuple[str, str, str], list[Object]] = {}
        for item in (*production.objects, *production.twins):
            self._definitions.setdefault((item.kind, item.namespace, item.name), []).append(item)
            if "." in item.kind and (secret := defined_names.secret_made_by(item)):
                self._definitions.setdefault(("Secret", item.namespace, secret), []).append(item)
        # An object with a partly unknown name could match any reference to its kind.
        self._kinds_with_unknown_names = {item.kind for item in production.objects if UNKNOWN_TEXT in item.name}

    def of(self, items: Iterable[Object]) -> Iterator[Reference]:
        """Yield the references of these objects, which needn't be among those of the revision.

        Optional references, and those whose name or definitions are unknown, are left out.
        """
        for item in items:
            has_pods = item.kind in _POD_TEMPLATES
            user = self._as_pod(item) if has_pods else _User(item, item.address, item.spec)
            for path, fields in fields_of("pod" if has_pods else item.kind).items():
                for mapping, place in _parts_at(user.spec, path):
                    if mapping.is_mapping and _is_required(mapping):
                        yield from self._in_mapping(user, mapping, fields, place)

    def _as_pod(self, item: Object) -> _User:
        workload = self._production.workload_at(item.address)
        if workload is not None and workload.item is item:  # a Rollout may take its pods from a Deployment
            return _User(item, workload.address, workload.pod)
        return _User(item, item.address, item.part.at(*_POD_TEMPLATES[item.kind], "spec"))

    def _in_mapping(
        self, user: _User, mapping: Part, fields: Sequence[ReferenceField], place: str
    ) -> Iterator[Reference]:
        """Yield the references in one mapping: to an object, and then to names inside that object."""
        holder: Address | None = None
        for field in fields:
            for name in (name for keys in field.names for name, _ in _parts_at(mapping, keys)):
                use = Reference(user.address, field.target, name.text() or "", name.origin, is_found=False, place=place)
                if field.is_closed:
                    yield from self._to_member(user, use, holder if field.scope == "object" else user.address)
                elif use.name and _names_an_object(user.item, mapping, use):
                    namespace = mapping["namespace"].text() or user.item.namespace
                    holder = self._find(use.kind, namespace, name)
                    if is_certain(name) and use.kind not in self._kinds_with_unknown_names:
                        other_namespace = "" if namespace == user.item.namespace else namespace
                        yield replace(use, is_found=holder is not None, namespace=other_namespace)

    def _find(self, kind: str, namespace: str, name: Part) -> Address | None:
        """Return the address of the object with this name, or None. Unknown pieces must come from the same values."""
        text = name.text() or ""
        sources = self._definitions.get((kind, namespace, text))
        if sources is None:
            return None
        is_same = is_certain(name) or gaps_of(name.value) == gaps_of(sources[0].part["metadata"]["name"].value)
        return Address(KUBERNETES, namespace, kind, text) if is_same and text != UNKNOWN_TEXT else None

    def _to_member(self, user: _User, use: Reference, holder: Address | None) -> Iterator[Reference]:
        """Yield the reference to a volume, key or port of `holder`, if the names that it defines are known."""
        if holder is None or not defined_names.is_plain_name(use.name):
            return
        sources = [user.item]
        if holder != user.address:
            sources = self._definitions[holder.type, holder.scope, holder.name]
            sources = [item for item in sources if not item.target.is_apart_from(user.item.target)] or sources
        drafted = [item for item in sources if self._production.objects.find(*item.name_of_all) is item] or sources
        defined = _names_defined_by(drafted, use.kind, user)
        if defined is None:
            return
        if use.name in defined.names:
            yield replace(use, is_found=True, holder=holder)
            return
        # Another file with the same object may be a patch, or the version that is deployed.
        in_any = _names_defined_by(sources, use.kind, user)
        may_exist = in_any is None or in_any.may_grow or use.name in in_any.names
        names = NameSet.OPEN if may_exist else _set_of_missing_name(use, user.item, sources)
        yield replace(use, holder=holder, names=names, offered=defined.names)


def _names_defined_by(sources: Sequence[Object], kind: str, user: _User) -> defined_names.DefinedNames | None:
    if kind == "volume":
        return defined_names.volumes_of(user.item, user.spec)
    return defined_names.keys_of(sources) if kind == "key" else defined_names.ports_of(sources)


def _parts_at(start: Part, path: Keys) -> list[tuple[Part, str]]:
    """Return the values at a path through mappings and lists, each with a text that identifies its place."""
    found = [(start, "")]
    for key in path:
        inner = []
        for part, place in found:
            if not isinstance(part.value, Fields) or part.value.get(key) is None:
                continue
            labels = [part.value[label] for label in _LABELS_OF_ITEMS if label in part.value]
            child = part[key]
            children = child.each() if isinstance(child.value, Items) else [child]
            inner += [(item, f"{place}{labels}{key}") for item in children]
        found = inner
    return found


def _is_required(mapping: Part) -> bool:
    optional = mapping["optional"]
    return not optional or optional.flag() is False


def _names_an_object(user: Object, mapping: Part, use: Reference) -> bool:
    """Return whether a name means a Kubernetes object that someone has to create."""
    if use.kind == "ServiceAccount":
        return use.name != "default"
    if use.kind == "Service":
        is_load_balancer_action = mapping["port"]["name"].text() == "use-annotation"
        is_of_other_provider = "@" in use.name  # Traefik's `api@internal`
        is_service = mapping["kind"].text() in (None, "Service") and is_certain(mapping["namespace"])
        return is_service and not is_load_balancer_action and not is_of_other_provider
    return user.kind != "Ingress" or not _may_issue_certificates(user)


def _may_issue_certificates(ingress: Object) -> bool:
    annotations = ingress.part["metadata"]["annotations"]
    return annotations.is_unknown or any("cert-manager" in key or "acme" in key for key, _ in annotations.items())


def _set_of_missing_name(use: Reference, user: Object, sources: Sequence[Object]) -> NameSet:
    """Return whether a name that its `sources` don't define may work anyway."""
    guesses = {item.part[GUESS].text() for item in (user, *sources)} - {None}
    is_of_other_cluster = any(source.target.is_apart_from(user.target) for source in sources)
    if guesses - {Guess.UNDECIDED} or is_of_other_cluster:
        return NameSet.OPEN
    if use.kind == "volume" and defined_names.may_be_injected(use.name, user):
        return NameSet.OPEN
    if use.kind == "port" and user.kind == "Ingress" and _is_target_port(use.name, sources):
        # ingress-nginx also accepts a `targetPort`: `serviceEndpoints` in its internal/ingress/controller.
        controller = (user.spec["ingressClassName"] or user.annotation("kubernetes.io/ingress.class")).text()
        return NameSet.OPEN if "nginx" in (controller or "") else NameSet.UNCERTAIN
    if any(defined_names.may_get_key_from_pipeline(source, use.name) for source in sources):
        return NameSet.UNCERTAIN
    return NameSet.UNCERTAIN if guesses else NameSet.CLOSED


def _is_target_port(name: str, services: Sequence[Object]) -> bool:
    return any(port["targetPort"].text() == name for service in services for port in service.spec["ports"].each())
