"""Lists the names that a Kubernetes object defines: a pod's volumes, a ConfigMap's keys, a Service's ports."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.knowledge.words import word_list
from archlint.production.certainty import is_whole
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT, Part

_PLAIN_NAME = re.compile(r"[\w.-]{1,253}")
_PRINTS_ENTRIES = re.compile(r"\{\{[^{}]{0,200}\b(?:range|toYaml|tpl|AsSecrets)\b")
_DATA_SECTIONS = ("data", "binaryData", "stringData")
_VALIDATED_BEFORE_WEBHOOKS = ("Deployment", "DaemonSet", "ReplicaSet", "ReplicationController", "Job", "CronJob")
"""The API server checks the mounts in the templates of these kinds before a webhook can add a volume to a pod."""


class DefinedNames(Struct, frozen=True):
    """The names that the files define in one place. With `may_grow`, something in the cluster may add more."""

    names: tuple[str, ...]
    may_grow: bool = False


def is_plain_name(name: str) -> bool:
    """Return whether a text is a name without unknown pieces, and without a placeholder such as `$(NAME)`."""
    return UNKNOWN_TEXT not in name and _PLAIN_NAME.fullmatch(name) is not None


def volumes_of(item: Object, pod: Part) -> DefinedNames | None:
    """Return the volumes that the containers of a workload can mount, or None if they aren't all known."""
    # A container without an image shows that the object only patches another.
    if pod.value.is_open or not all(container["image"] for container in pod["containers"].each()):
        return None
    volumes = pod["volumes"]
    claims = item.spec["volumeClaimTemplates"] if item.kind == "StatefulSet" else pod.with_value(None)
    names = [volume["name"] for volume in volumes.each()]
    names += (claim["metadata"]["name"] for claim in claims.each())
    return _if_known(names, lists=(volumes, claims))


def may_be_injected(volume: str, item: Object) -> bool:
    """Return whether an admission webhook may add this volume in time."""
    return item.kind not in _VALIDATED_BEFORE_WEBHOOKS and volume.startswith(word_list("injected volume"))


def ports_of(services: Sequence[Object]) -> DefinedNames | None:
    """Return the port numbers and names of all versions of a Service, or None if any port may work."""
    lists = [service.spec["ports"] for service in services]
    is_alias = any(service.spec["type"].text() == "ExternalName" for service in services)
    if is_alias or not all(ports.value for ports in lists):
        return None
    return _if_known([port[key] for ports in lists for port in ports.each() for key in ("port", "name")], lists)


def keys_of(sources: Sequence[Object]) -> DefinedNames | None:
    """Return the keys of a ConfigMap or Secret, or None if they aren't all known.

    `sources` are its versions, and the custom resources from which an operator creates it.
    """
    keys: list[str] = []
    for source in sources:
        source_keys = _keys_in(source)
        if source_keys is None:
            return None
        keys += source_keys
    return DefinedNames(tuple(keys), may_grow=any(map(_is_filled_elsewhere, sources)))


def may_get_key_from_pipeline(source: Object, key: str) -> bool:
    """Return whether a Secret's template would print this key for values that only the pipeline has."""
    if source.kind != "Secret":
        return False
    template, _, _ = source.file.text[source.part["kind"].origin.start :].partition("\n---")
    _, _, data = template.replace("\nstringData:", "\ndata:").partition("\ndata:")
    return "{{" in data and (f" {key}:" in data or _PRINTS_ENTRIES.search(data) is not None)


def secret_made_by(item: Object) -> str | None:
    """Return the name of the Secret that an operator creates for an ExternalSecret, a Certificate or the like."""
    is_custom_resource = "." in item.kind
    if not is_custom_resource or not ("Secret" in item.plain_kind or item.plain_kind == "Certificate"):
        return None
    names = (item.spec["secretName"], item.spec["target"]["name"], item.spec["destination"]["name"])
    return next(filter(None, (name.text() for name in names)), item.name)


def _keys_in(source: Object) -> list[str] | None:
    """Return the keys that one object gives to a ConfigMap or Secret, or None if they aren't all known."""
    spec = source.spec
    if source.kind in ("ConfigMap", "Secret"):
        return _keys_of_mappings(source.part[section] for section in _DATA_SECTIONS)
    if source.plain_kind == "SealedSecret":
        return _keys_of_mappings((spec["encryptedData"], spec["template"]["data"]))
    if source.kind != "ExternalSecret.external-secrets.io":
        return None
    template = spec["target"]["template"]
    creates_it = spec["target"]["creationPolicy"].value in (None, "Owner", "Orphan")
    fetched = _if_known([entry["secretKey"] for entry in spec["data"].each()], lists=[spec["data"]])
    templated = _keys_of_mappings([template["data"]])
    if spec["dataFrom"] or template["templateFrom"] or not creates_it or fetched is None or templated is None:
        return None
    return [*fetched.names, *templated]


def _keys_of_mappings(sections: Iterable[Part]) -> list[str] | None:
    keys: list[str] = []
    for section in filter(None, sections):
        if not section.is_mapping or section.value.is_open:
            return None
        keys += section.value
    return keys if all(map(is_plain_name, keys)) else None


def _is_filled_elsewhere(source: Object) -> bool:
    """Return whether a ConfigMap or Secret is an empty shell, or asks a controller for more keys."""
    metadata = source.part["metadata"]
    marks = [key for section in ("annotations", "labels") for key, _ in metadata[section].items()]
    if "." in source.kind:
        return "sealedsecrets.bitnami.com/patch" in marks
    values = (value for section in _DATA_SECTIONS for value in source.part[section].values())
    is_empty = all(value.value in (None, "") for value in values)
    return is_empty or any(sign in mark for mark in marks for sign in word_list("sign of added keys"))


def _if_known(names: Iterable[Part], lists: Iterable[Part]) -> DefinedNames | None:
    """Return the names that are set, or None if one is unknown or the lists with them may have more items."""
    texts = tuple(name.text() or "" for name in names if name)
    are_whole = all(not items or (items.is_list and is_whole(items)) for items in lists)
    return DefinedNames(texts) if are_whole and all(map(is_plain_name, texts)) else None
