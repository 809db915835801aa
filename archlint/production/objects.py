"""The objects that Kubernetes files hold: of several documents, of lists, and each once."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from archlint.production.certainty import is_certain
from archlint.production.identity import KUBERNETES, Address
from archlint.production.parts import Origin, Part, SourceFile
from archlint.records import dataclass

DEFAULT = "default"

_OWN_GROUP = re.compile(r"(?:[a-z0-9.-]+\.)?k8s\.io|apps|batch|autoscaling|policy|extensions|apps\.openshift\.io")
_OTHERS = re.compile(
    r"(?:backstage\.io|score\.dev|kustomize\.config\.k8s\.io|config\.kubernetes\.io|skaffold|"
    r"helmfile|k3d\.io|kind\.x-k8s\.io|(?:[a-z]+\.)*istio\.io)(?:/.*)?$"
)
_API_VERSION = re.compile(r"(?:[a-z0-9.-]+/)?v\d\w*")
_KIND = re.compile(r"[A-Za-z][A-Za-z0-9]*")
_TEXT = str
_OF_OPENSHIFT = {"Route": "route", "BuildConfig": "build", "ImageStream": "image"}
"""Kinds that older files have under `apiVersion: v1`, and their groups."""


@dataclass(frozen=True, slots=True)
class Target:
    """Where objects are applied. `roots` are the files that it starts from; `cluster` is empty where nothing names it.

    It is no part of an address: a finding stays accepted when a folder moves, or when another cluster is read.
    """

    roots: tuple[str, ...] = ()
    cluster: str = ""

    def is_apart_from(self, other: Target) -> bool:
        return self.cluster != other.cluster and bool(self.cluster and other.cluster)


@dataclass(frozen=True, slots=True)
class Object:
    """One object. `kind` is `Kind` for Kubernetes' own, `Kind.group` for the resources that others define."""

    part: Part
    kind: str
    name: str
    namespace: str
    target: Target = Target()

    @property
    def name_of_all(self) -> tuple[str, str, str]:
        """What no other object of a cluster has."""
        return self.kind, self.namespace, self.name

    @property
    def address(self) -> Address:
        return Address(KUBERNETES, self.namespace, self.kind, self.name)

    @property
    def states_namespace(self) -> bool:
        """Else it goes into the namespace that is chosen when it is applied."""
        part = self.part["metadata"]["namespace"]
        return part.text() is not None and is_certain(part)

    @property
    def spec(self) -> Part:
        return self.part["spec"]

    @property
    def plain_kind(self) -> str:
        return self.kind.partition(".")[0]

    @property
    def origin(self) -> Origin:
        return self.part["metadata"]["name"].value_origin

    @property
    def file(self) -> SourceFile:
        """Of its manifest or template; its name may stand in values or a patch."""
        return self.part["kind"].file

    @property
    def labels(self) -> Mapping[str, Any]:
        return texts_of(self.part["metadata"]["labels"])

    def is_deployed_with(self, other: Object) -> bool:
        """Whether they surely meet in one namespace: it is stated, or they lie in one folder."""
        is_stated = all(item.part["metadata"]["namespace"].text() for item in (self, other))
        return is_stated or os.path.dirname(self.file.name) == os.path.dirname(other.file.name)

    def label(self, name: str) -> str | None:
        return self.part["metadata"]["labels"][name].text()

    def annotation(self, name: str) -> Part:
        return self.part["metadata"]["annotations"][name]

    def __str__(self) -> str:
        return f"{self.plain_kind} {self.name}"


def texts_of(part: Part) -> Mapping[str, str]:
    """A mapping of labels, their values as text."""
    value = part.value
    if not isinstance(value, dict):
        return {}
    return {key: text if type(text) is str else part[key].text() or "" for key, text in value.items()}


class Objects:
    """All objects of an import by kind, in the order of files and documents."""

    def __init__(
        self,
        objects: Iterable[Object],
        twice: Iterable[tuple[Object, Object]] = (),
        templates: Iterable[Object] = (),
    ) -> None:
        self.templates = tuple(templates)
        """Objects whose names have to be filled in first."""
        self.twice = tuple(twice)
        """Objects that were left out for another of the same name, with that one."""
        self._by_kind: dict[str, list[Object]] = {}
        self._by_name: dict[tuple[str, str, str], Object] = {}
        for item in objects:
            self._by_kind.setdefault(item.kind, []).append(item)
            self._by_name[item.kind, item.namespace, item.name] = item

    def of(self, *kinds: str) -> Iterator[Object]:
        for kind in kinds:
            yield from self._by_kind.get(kind, ())

    def find(self, kind: str, namespace: str, name: str) -> Object | None:
        return self._by_name.get((kind, namespace, name))

    @property
    def kinds(self) -> Mapping[str, list[Object]]:
        return self._by_kind

    def __iter__(self) -> Iterator[Object]:
        return iter(self._by_name.values())

    def __len__(self) -> int:
        return len(self._by_name)


def is_object(document: Part) -> bool:
    """Whether a document is a Kubernetes object, or a list of some, and none of another tool that looks alike."""
    value = document.value
    if not isinstance(value, dict):
        return False
    version, kind = value.get("apiVersion"), value.get("kind")
    return (
        isinstance(version, _TEXT)
        and isinstance(kind, _TEXT)
        and _API_VERSION.fullmatch(version) is not None
        and _KIND.fullmatch(kind) is not None
        and _OTHERS.match(version) is None
        and (isinstance(value.get("metadata"), dict) or isinstance(value.get("items"), list))
    )


def objects_of(files: Iterable[SourceFile], target_of: Callable[[SourceFile], Target]) -> Objects:
    """The named objects of files. Of two with the same name the one that says more stands: the other is a patch."""
    kept: dict[tuple[str, str, str], Object] = {}
    twice: list[tuple[Object, Object]] = []
    templates: list[Object] = []
    for file in files:
        target = target_of(file)
        for document in file.documents:
            for item in objects_in(document, target):
                if "{{" in item.name:
                    templates.append(item)
                    continue
                key = item.kind, item.namespace, item.name
                known = kept.get(key)
                if known is None:
                    kept[key] = item
                    continue
                if _says(item) > _says(known):
                    kept[key], item, known = item, known, item
                twice.append((item, known))
    return Objects(kept.values(), twice, templates)


def objects_in(document: Part, target: Target) -> Iterator[Object]:
    if not is_object(document):
        return
    if document["items"].is_list and str(document.value["kind"]).endswith("List"):
        for item in document["items"].each():
            yield from objects_in(item, target)
        return
    name = document["metadata"]["name"].text() or document["metadata"]["generateName"].text()
    if name:
        namespace = document["metadata"]["namespace"].text() or DEFAULT
        yield Object(document, _full_kind(document), name, namespace, target)


def _full_kind(document: Part) -> str:
    kind: str = document.value["kind"]
    group, slash, _ = document.value["apiVersion"].partition("/")
    if not slash and kind in _OF_OPENSHIFT:
        return f"{kind}.{_OF_OPENSHIFT[kind]}.openshift.io"
    if not slash or _OWN_GROUP.fullmatch(group):
        return kind
    return f"{kind}.{group}"


def _says(item: Object) -> tuple[int, bool, int]:
    """How much an object says of what runs: containers that have an image, whether it counts its pods, their labels."""
    labels = texts_of(item.spec["template"]["metadata"]["labels"])
    pod = item.spec["template"]["spec"]
    return (
        sum(1 for container in pod["containers"].each() if container["image"]),
        bool(item.spec["replicas"]),
        len(labels),
    )
