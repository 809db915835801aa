"""Names Kubernetes objects in a sentence."""

from __future__ import annotations

from archlint.production.objects import Object


def name_object(item: Object) -> str:
    return f"{item.plain_kind} '{item.name}'"
