"""Deployment files whose content becomes no Kubernetes object as a whole, kept so that their shape can be checked."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.production.identity import Address
from archlint.production.parts import Part

COMPOSE_FILE, KUSTOMIZATION, UNIDENTIFIED_OBJECT = "compose", "kustomization", "object"


class Document(Struct, frozen=True):
    """A YAML document and the name of its schema. An UNIDENTIFIED_OBJECT lacks its `apiVersion`, `kind` or name."""

    schema: str
    part: Part

    @property
    def address(self) -> Address:
        return Address("", "", "file", self.part.file.name)


def unidentified_objects(documents: Iterable[Part]) -> Iterator[Document]:
    """Yield the documents that have an object's name but not its `apiVersion` and `kind`, or the reverse."""
    for part in documents:
        has_name = bool(part["metadata"].first("name", "generateName"))
        if has_name != bool(part["apiVersion"] and part["kind"]):
            yield Document(UNIDENTIFIED_OBJECT, part)
