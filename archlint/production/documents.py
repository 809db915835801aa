"""Deployment files whose content becomes no Kubernetes object as a whole, kept so that their shape can be checked."""

from __future__ import annotations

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
