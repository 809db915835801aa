"""Collects the objects in Kubernetes files, from documents and lists, each once."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping
from typing import Any

from msgspec import Struct

from archlint.common.records import compare_without
from archlint.production.certainty import is_certain
from archlint.production.identity import KUBERNETES, Address
from archlint.production.parts import Origin, Part, SourceFile

DEFAULT = "default"

_BUILT_IN_GROUP = re.compile(r"(?:[a-z0-9.-]+\.)?k8s\.io|apps|batch|autoscaling|policy|extensions|apps\.openshift\.io")
_OTHER_TOOL_GROUP = re.compile(
    r"(?:backstage\.io|score\.dev|kustomize\.config\.k8s\.io|config\.kubernetes\.io|skaffold|"
    r"helmfile|k3d\.io|kind\.x-k8s\.io|(?:[a-z]+\.)*istio\.io)(?:/.*)?$"
)
_API_VERSION = re.compile(r"(?:[a-z0-9.-]+/)?v\d\w*")
_KIND = re.compile(r"[A-Za-z][A-Za-z0-9]*")
_TEXT = str
_OPENSHIFT_GROUPS = {"Route": "route", "BuildConfig": "build", "ImageStream": "image"}
"""Kinds that older files have under `apiVersion: v1`, and their groups."""


@compare_without("_owners")
class Target(Struct, frozen=True):
    """Where objects are applied. `roots` are the files that the deploy starts from; `cluster` is "" if unnamed.

    It is no part of an address: a finding stays accepted when a folder moves, or when another cluster is read.
    """

    roots: tuple[str, ...] = ()
    cluster: str = ""
    _owners: tuple[Object, ...] = ()

    def is_apart_from(self, other: Target) -> bool:
        """Return whether both targets name a cluster, and these clusters differ."""
        return self.cluster != other.cluster and bool(self.cluster and other.cluster)


class Object(Struct, frozen=True):
    """A Kubernetes object. `kind` is `Kind` for built-in kinds, and `Kind.group` for custom resources."""

    part: Part
    kind: str
    name: str
    namespace: str
    target: Target = Target()

    @property
    def name_of_all(self) -> tuple[str, str, str]:
        """Return the kind, namespace and name, which together are unique in a cluster."""
        return self.kind, self.namespace, self.name

    @property
    def address(self) -> Address:
        return Address(KUBERNETES, self.namespace, self.kind, self.name)

    @property
    def states_namespace(self) -> bool:
        """Return whether the object has a known namespace. If not, the namespace is chosen when it is applied."""
        part = self.part["metadata"]["namespace"]
        return part.text() is not None and is_certain(part)

    @property
    def spec(self) -> Part:
        return self.part["spec"]

    @property
    def plain_kind(self) -> str:
        """Return the kind without its API group."""
        return self.kind.partition(".")[0]

    @property
    def origin(self) -> Origin:
        """Return the source location of the object's name."""
        return self.part["metadata"]["name"].value_origin

    @property
    def file(self) -> SourceFile:
        """Return the file of the object's manifest or template. Its name may come from another file, such as values."""
        return self.part["kind"].file

    @property
    def labels(self) -> Mapping[str, Any]:
        return texts_of(self.part["metadata"]["labels"])

    def is_deployed_with(self, other: Object) -> bool:
        """Return whether two objects in one namespace are certainly deployed together.

        They are if both set the namespace explicitly, or if they share a folder.
        """
        is_stated = all(item.part["metadata"]["namespace"].text() for item in (self, other))
        return is_stated or os.path.dirname(self.file.name) == os.path.dirname(other.file.name)

    def label(self, name: str) -> str | None:
        """Return a label's value, or None."""
        return self.part["metadata"]["labels"][name].text()

    def annotation(self, name: str) -> Part:
        """Return an annotation's value, or an absent `Part` if there is no such annotation."""
        return self.part["metadata"]["annotations"][name]

    def __str__(self) -> str:
        return f"{self.plain_kind} {self.name}"


def owners_of(item: Object) -> tuple[Object, ...]:
    """Return the Flux or Argo CD object that applies an object, the one that applies that, and so on.

    This is not a member, because those are part of the plugin API.
    """
    return item.target._owners


def texts_of(part: Part) -> Mapping[str, str]:
    """Return a mapping, such as labels, with its values as text; empty if the value is not a mapping."""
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
        """Yield the objects of these kinds."""
        for kind in kinds:
            yield from self._by_kind.get(kind, ())

    def find(self, kind: str, namespace: str, name: str) -> Object | None:
        return self._by_name.get((kind, namespace, name))

    @property
    def kinds(self) -> Mapping[str, list[Object]]:
        """Return the objects by kind."""
        return self._by_kind

    def __iter__(self) -> Iterator[Object]:
        return iter(self._by_name.values())

    def __len__(self) -> int:
        return len(self._by_name)


def is_object(document: Part) -> bool:
    """Return whether a document is a Kubernetes object or a list of them, and not a similar file of another tool."""
    value = document.value
    if not isinstance(value, dict):
        return False
    version = value.get("apiVersion")
    kind = value.get("kind")
    return (
        isinstance(version, _TEXT)
        and isinstance(kind, _TEXT)
        and _API_VERSION.fullmatch(version) is not None
        and _KIND.fullmatch(kind) is not None
        and _OTHER_TOOL_GROUP.match(version) is None
        and (isinstance(value.get("metadata"), dict) or isinstance(value.get("items"), list))
    )


def objects_of(files: Iterable[SourceFile], target_of: Callable[[SourceFile], Target]) -> Objects:
    """Return the named objects in the files, each once.

    Of two with the same kind, namespace and name, the one that declares more is kept, because the other is a patch.
    """
    by_key: dict[tuple[str, str, str], Object] = {}
    duplicates: list[tuple[Object, Object]] = []
    templates: list[Object] = []
    for file in files:
        target = target_of(file)
        for document in file.documents:
            for item in objects_in(document, target):
                if "{{" in item.name:
                    templates.append(item)
                    continue
                key = item.kind, item.namespace, item.name
                existing = by_key.get(key)
                if existing is None:
                    by_key[key] = item
                    continue
                if _completeness(item) > _completeness(existing):
                    by_key[key] = item
                    duplicates.append((existing, item))
                else:
                    duplicates.append((item, existing))
    return Objects(by_key.values(), duplicates, templates)


def objects_in(document: Part, target: Target) -> Iterator[Object]:
    """Yield the named object that a document is, or each one in it if it is a list."""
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
    """Return `Kind` for a built-in kind of Kubernetes, and `Kind.group` for any other."""
    kind: str = document.value["kind"]
    group, slash, _ = document.value["apiVersion"].partition("/")
    if not slash and kind in _OPENSHIFT_GROUPS:
        return f"{kind}.{_OPENSHIFT_GROUPS[kind]}.openshift.io"
    if not slash or _BUILT_IN_GROUP.fullmatch(group):
        return kind
    return f"{kind}.{group}"


def _completeness(item: Object) -> tuple[int, bool, int]:
    """Return a key for how much an object declares: containers with an image, whether it has `replicas`, pod labels."""
    labels = texts_of(item.spec["template"]["metadata"]["labels"])
    pod = item.spec["template"]["spec"]
    return (
        sum(1 for container in pod["containers"].each() if container["image"]),
        bool(item.spec["replicas"]),
        len(labels),
    )
