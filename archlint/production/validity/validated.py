"""Validates one Kubernetes object, kustomization or Compose file."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import cached_property

from archlint.knowledge.deployment_schemas import kinds, shape_named
from archlint.production.documents import COMPOSE_FILE, KUSTOMIZATION, UNIDENTIFIED_OBJECT, Document
from archlint.production.model import Production, documents_of
from archlint.production.objects import Object, owners_of
from archlint.production.parts import Part, SourceFile
from archlint.production.validity.shapes import (
    Fault,
    Node,
    Problem,
    faults_of,
    is_old_boolean,
    is_placeholder,
    nodes_in,
)
from archlint.production.validity.unusable_resources import INVALID, resource_faults
from archlint.production.workloads import KNATIVE, SERVING

_YAML_KEY = re.compile(r"""["']?apiVersion["']? ?:""")
_PLACEMENT_RULES = ("core.v1.PodAffinityTerm", "core.v1.WeightedPodAffinityTerm", "core.v1.TopologySpreadConstraint")


class Validated:
    """An object or document of one revision, with its values and their faults. Both are found on first use."""

    def __init__(self, source: Object | Document, production: Production) -> None:
        self.source = source
        self.production = production

    @cached_property
    def nodes(self) -> list[Node]:
        root = self._root()
        return [] if root is None else list(nodes_in(root))

    @cached_property
    def faults(self) -> list[Fault]:
        faults = list(self._identity_faults())
        for node in self.nodes:
            faults += resource_faults(node)
            if self.is_written:
                faults += (*faults_of(node), *self._old_boolean_faults(node), *self._repeated_keys(node))
        return [fault for fault in faults if not self._is_harmless(fault) and not self._has_own_check(fault)]

    @cached_property
    def is_written(self) -> bool:
        """Return False for an object that archlint derives from a Terraform block or the values of a remote chart."""
        if isinstance(self.source, Document):
            return True
        origin = self.source.part.written_key("apiVersion")
        return _YAML_KEY.match(origin.file.text, origin.start) is not None

    @property
    def file(self) -> SourceFile:
        """Return the file in which it is written, which may be a template."""
        return self.source.file if isinstance(self.source, Object) else self.source.part.file

    @property
    def is_compose_file(self) -> bool:
        return isinstance(self.source, Document) and self.source.schema == COMPOSE_FILE

    @property
    def is_template(self) -> bool:
        return isinstance(self.source, Object) and "{{" in self.source.file.text

    @property
    def is_applied_by_flux(self) -> bool:
        return isinstance(self.source, Object) and any("fluxcd.io" in owner.kind for owner in owners_of(self.source))

    def _root(self) -> Node | None:
        source = self.source
        if isinstance(source, Document):
            return Node(source.part, shape_named(source.schema))
        if shape := shape_named(_schema_of(source.part)):
            return Node(source.part, shape)
        # Other workloads repeat the schema of a pod, unless their controller completes it.
        is_completed = source.kind in (KNATIVE, "DeploymentConfig") or source.spec["workloadRef"]
        if source.kind in SERVING and not is_completed and source.spec["template"].is_mapping:
            spec = Node(source.spec, None, Node(source.part, None))
            return Node(source.spec["template"], shape_named("core.v1.PodTemplateSpec"), spec)
        return None

    def _identity_faults(self) -> Iterator[Fault]:
        """Yield a missing `apiVersion`, `kind` or name, a kind that its API version lacks, or a service's image."""
        part = self.source.part
        root = Node(part, None)
        if isinstance(self.source, Object):
            if self.is_written and (correct := _correct_identity(part)):
                yield Fault(Problem.WRONG_KIND, Node(part["apiVersion"], None, root), correct)
        elif self.is_compose_file:
            services = Node(part["services"], None, root)
            for name, service in services.part.items():
                if service.is_mapping and not self._has_image(name):
                    yield Fault(Problem.MISSING, Node(service, None, services), "image|build")
        elif self.source.schema == UNIDENTIFIED_OBJECT:
            yield from (Fault(Problem.MISSING, root, key) for key in ("apiVersion", "kind") if not part[key])
            # Other tools' files, such as a kubeconfig, have a kind but no name.
            if shape_named(_schema_of(part)):
                yield Fault(Problem.MISSING, root, "metadata.name")

    def _has_image(self, name: str) -> bool:
        """Return whether any Compose file may give the service of this name an image."""
        layers = (document.part["services"][name] for document in documents_of(self.production))
        return any(layer.first("image", "build", "extends", "provider") or is_placeholder(layer) for layer in layers)

    def _repeated_keys(self, node: Node) -> Iterator[Fault]:
        """Yield the keys that a mapping has twice. Compose and Kustomize reject them, but kubectl and Helm don't."""
        part = node.part
        if part.is_mapping and part.value.repeated and (self.is_compose_file or self._may_be_kustomized):
            yield from (Fault(Problem.REPEATED, Node(part[key], None, node)) for key in part.value.repeated)

    def _old_boolean_faults(self, node: Node) -> Iterator[Fault]:
        """Yield a fault for an unquoted `yes` or `off` in place of a string. Kustomize would add the quotes."""
        source = self.source
        part = node.part
        if not isinstance(source, Object) or not is_old_boolean(part) or node.shape is None:
            return
        origin = part.value_origin
        is_unquoted = part.file is source.file and part.file.text[origin.start : origin.end] == part.value
        if is_unquoted and "boolean" not in node.shape.scalars and not self._may_be_kustomized:
            yield Fault(Problem.WRONG_TYPE, node, "boolean")

    def _is_harmless(self, fault: Fault) -> bool:
        """Return whether Compose or Kustomize removes the fault before anything validates the value."""
        steps = fault.node.steps
        if self.is_compose_file:
            return self._is_filled_by_other_file(fault)
        # Kustomize turns the values of an object's own annotations into text.
        is_annotation = fault.problem is Problem.WRONG_TYPE and steps[:-1] == ("metadata", "annotations")
        return is_annotation and self._may_be_kustomized

    def _is_filled_by_other_file(self, fault: Fault) -> bool:
        """Return whether another Compose file sets what this one leaves empty. Compose validates them merged."""
        steps = fault.node.steps
        if fault.problem is Problem.MISSING:
            steps += (fault.detail,)
        elif fault.problem is not Problem.WRONG_TYPE or fault.node.part:
            return False
        return any(document.part.at(*steps) for document in documents_of(self.production))

    def _has_own_check(self, fault: Fault) -> bool:
        """Return whether KUB005 or KUB006 reports the fault. They don't see hooks."""
        source = self.source
        shape = fault.node.shape
        if not isinstance(source, Object) or shape is None:
            return False
        is_visited = self.production.workload_at(source.address) is not None or source.kind == "PersistentVolumeClaim"
        is_of_placement = fault.problem is Problem.MISSING and shape.name in _PLACEMENT_RULES
        return is_visited and (is_of_placement or (fault.problem, fault.detail) == (Problem.RESOURCES, INVALID))

    @cached_property
    def _may_be_kustomized(self) -> bool:
        source = self.source
        if isinstance(source, Document):
            return False
        if self.is_applied_by_flux:  # it runs Kustomize even on a chart's output
            return True
        has_kustomization = any(document.schema == KUSTOMIZATION for document in documents_of(self.production))
        is_applied_alone = source.target.roots == (source.file.name,)
        return has_kustomization and not is_applied_alone and not self.is_template


def _schema_of(document: Part) -> str:
    return f"{document['apiVersion'].text()}/{document['kind'].text()}"


def _correct_identity(document: Part) -> str:
    """Return the `apiVersion/kind` that was meant if a built-in kind is misspelt or in the wrong group, else ""."""
    if shape_named(_schema_of(document)):
        return ""
    version = document["apiVersion"].text()
    kind = (document["kind"].text() or "").lower()
    # Another version may be older or newer than the table, or belong to a custom resource.
    if all(known_version != version for known_version, _ in kinds()):
        return ""
    meant = sorted(f"{known_version}/{known}" for known_version, known in kinds() if known.lower() == kind)
    return meant[-1] if meant else ""
