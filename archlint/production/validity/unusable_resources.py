"""Requests, limits and sizes with which a container can't run."""

from __future__ import annotations

from collections.abc import Iterator
from decimal import Decimal

from archlint.knowledge.deployment_schemas import QUANTITY
from archlint.production.parts import Part
from archlint.production.quantities import docker_bytes, has_invalid_unit, quantity
from archlint.production.validity.shapes import Fault, Node, Problem, is_placeholder

INVALID, NO_NUMBER, MILLIBYTES = "invalid", "no-number", "millibytes"
TOO_SMALL, SIZE_AS_CPU, BELOW_REQUEST = "small", "size", "below-request"

_SIZES = ("memory", "storage", "ephemeral-storage", "sizeLimit")
_DOCKER_LIMITS = (("compose.service", "mem_limit"), ("compose.deployment.resources.limits", "memory"))
_MEBIBYTE = 2**20


def resource_faults(node: Node) -> Iterator[Fault]:
    """Yield the fault of a Kubernetes quantity or a Compose memory limit, if it has one."""
    if node.shape is not None and node.shape.name == QUANTITY:
        detail = _fault_of_quantity(node)
    else:
        detail = _fault_of_docker_limit(node) if _is_docker_limit(node) else ""
    if detail:
        yield Fault(Problem.RESOURCES, node, detail)


def request_for(limit: Node) -> Part:
    """Return the request or reservation for the same resource as a limit. It is absent for any other value."""
    section = limit.parent
    if section is not None and limit.part.name == "mem_limit":
        return section.part["mem_reservation"]
    if section is None or section.parent is None or section.part.name != "limits":
        return limit.part.with_value(None)
    return section.parent.part.first("requests", "reservations")[limit.part.name]


def _is_docker_limit(node: Node) -> bool:
    holder = node.parent.shape if node.parent else None
    return holder is not None and (holder.name, node.part.name) in _DOCKER_LIMITS


def _fault_of_docker_limit(node: Node) -> str:
    """Return why the Docker daemon rejects a memory limit (`verifyPlatformContainerResources` in Moby), or ""."""
    limit = docker_bytes(node.part.text() or "")
    if not limit:
        return ""
    if limit < _MEBIBYTE:
        return TOO_SMALL
    return BELOW_REQUEST if limit < (docker_bytes(request_for(node).text() or "") or 0) else ""


def _fault_of_quantity(node: Node) -> str:
    part = node.part
    amount = _amount(part)
    if has_invalid_unit(part):
        return INVALID
    if amount is None:
        is_text = isinstance(part.value, str) and part.text() is not None
        return NO_NUMBER if is_text and not is_placeholder(part) else ""
    text = part.text() or ""
    # Kubernetes prints 1.2Gi as `1288490188800m`, so the suffix alone is no mistake.
    if part.name in _SIZES and 0 < amount < _MEBIBYTE:
        if text.endswith("m"):
            return MILLIBYTES
        if node.steps[-2:] == ("limits", "memory"):
            return TOO_SMALL
    if node.steps[-2:] == ("requests", "cpu") and text.endswith(("Mi", "Gi", "M", "G")) and amount > 0:
        return SIZE_AS_CPU
    requested = _amount(request_for(node))
    is_of_claim = part.name == "storage"  # Kubernetes doesn't compare these
    return BELOW_REQUEST if not is_of_claim and requested is not None and amount < requested else ""


def _amount(part: Part) -> Decimal | None:
    return quantity(part.text() or "")
