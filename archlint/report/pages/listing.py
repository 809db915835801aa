"""What `archlint catalog` lists: items of one kind, as a table or as json."""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator, Sequence
from typing import Any

from archlint.report.findings.json_report import json_number
lazy from archlint.engine.registry.documentation import page_of
lazy from archlint.engine.registry.registry import ManifestError
lazy from archlint.engine.registry.selection import core_selectors
lazy from archlint.knowledge.blocks.block import Block, Partner
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.facts import Law
lazy from archlint.knowledge.planning.capacity import Capacity
lazy from archlint.knowledge.technology import Limit, Source
lazy from archlint.plugin import Check

Item = dict[str, Any]

COLUMNS: dict[str, tuple[str, ...]] = {
    "kinds": ("id", "count"),
    "checks": ("id", "name", "severity", "subject", "summary"),
    "laws": ("id", "name", "formula"),
    "limits": ("id", "kind", "value", "unit", "condition", "provenance", "breaks"),
    "capacities": ("id", "low", "usual", "high", "unit", "per", "basis"),
    "technologies": ("id", "name", "kinds", "limits"),
    "capabilities": ("id", "group", "definition"),
    "primitives": ("id", "name", "definition"),
    "patterns": ("id", "definition"),
    "recognised": ("id", "system", "fields"),
    "system-patterns": ("id", "definition"),
    "incidents": ("id", "check", "mechanism"),
    "problems": ("id", "kind", "summary"),
}
"""The kinds, and the members of an item that the table shows."""


def as_json(kind: str, items: Iterable[Item]) -> str:
    """Return the catalogue items as JSON, one item a line."""
    lists = split_by_value("items", items) if kind == "limits" else {"items": list(items)}
    members = ",\n".join(f' "{key}": {_json_list(rows)}' for key, rows in lists.items())
    return f'{{\n "version": 1,\n "kind": {json.dumps(kind)},\n{members}\n}}\n'


def _json_list(items: Sequence[Item]) -> str:
    rows = ",\n".join("  " + json.dumps(item, ensure_ascii=False, allow_nan=False) for item in items)
    return f"[\n{rows}\n ]" if rows else "[]"


def split_by_value(key: str, limits: Iterable[Item]) -> dict[str, list[Item]]:
    """Return the limits that have a value under `key`, and the others under `KEY_without_value`.

    Scripts compute with `value`, so it must never be null.
    """
    with_value, without_value = [], []
    for limit in limits:
        if limit["value"] is None:
            without_value.append({name: member for name, member in limit.items() if name != "value"})
        else:
            with_value.append(limit)
    return {key: with_value, f"{key}_without_value": without_value}


def as_table(items: Sequence[Item], columns: Sequence[str]) -> str:
    """Return the items as a table with left-aligned columns and no heading."""
    rows = [[_format_cell(item[column]) for column in columns] for item in items]
    widths = [max(map(len, column)) for column in zip(*rows, strict=True)]
    lines = ("  ".join(f"{cell:<{width}}" for cell, width in zip(row, widths, strict=True)).rstrip() for row in rows)
    return "".join(f"{line}\n" for line in lines)


def check_items(checks: Iterable[Check], errors: Iterable[ManifestError], laws: Sequence[Law]) -> list[Item]:
    """Return the catalogue items of checks, sorted by code.

    MAN001 to MAN006 are included: findings have their codes.
    """
    items = [
        *(_check_item(check, laws) for check in checks),
        *(
            {"id": error.code, "name": error.name, "severity": error.severity.label, "subject": "Manifest",
             "summary": error.summary, "needs": [], "subsumes": [], "laws": [], "status": "stable", "since": "0.1",
             "default": True, "core": []}
            for error in errors
        ),
    ]  # fmt: skip
    return sorted(items, key=lambda item: str(item["id"]))


def _check_item(check: Check, laws: Sequence[Law]) -> Item:
    return {
        "id": check.code,
        "name": check.name,
        "severity": check.severity.label,
        "subject": check.subject,
        "summary": page_of(check).summary,
        "needs": list(check.needs),
        "subsumes": list(check.subsumes),
        "laws": [law.id for law in laws if law.carries(check.code)],
        "status": check.status,
        "since": check.since,
        "default": check.default,
        "core": core_selectors(check),
    }


def limit_item(limit: Limit) -> Item:
    return {
        "id": limit.name,
        "technology": limit.technology,
        "kind": limit.kind,
        "value": json_number(limit.value),
        "unit": limit.unit,
        "source": _short_source(limit.source),
        "direction": limit.direction,
        "scope": limit.scope,
        "measure": limit.measure,
        "condition": str(limit.condition),
        "breaks": limit.breaks,
        "error": limit.error,
        "note": limit.note,
        "confidence": limit.confidence,
        "provenance": limit.provenance,
    }


def capacity_item(capacity: Capacity) -> Item:
    """Return a capacity as a catalogue item.

    The id is the technology and what is counted; several units may share it.
    """
    ends = {end: json_number(getattr(capacity, end)) for end in ("low", "usual", "high")}
    texts = ("technology", "serves", "each", "unit", "per", "metric", "basis", "confidence", "conditions", "moves")
    return {
        "id": f"{capacity.technology} {capacity.serves}",
        **ends,
        **{name: getattr(capacity, name) for name in texts},
        "vcpu": capacity.vcpu,
        "source": _short_source(capacity.source),
    }


def _short_source(source: Source) -> Item:
    """Return the title, URL and year of a source."""
    return {"title": source.title, "url": source.url, "year": source.year}


def technology_items(catalogue: Catalogue) -> list[Item]:
    return list(_technology_items(catalogue))


def _technology_items(catalogue: Catalogue) -> Iterator[Item]:
    for slug in catalogue.slugs():
        technology = catalogue.technology(slug)
        if technology is not None:
            yield {
                "id": slug,
                "name": technology.name,
                "kinds": list(technology.kinds),
                "aliases": list(technology.aliases),
                "limits": len(technology.limits),
                "machines": technology.machines,
            }


def law_item(law: Law, checks: Iterable[Check]) -> Item:
    """Return a law as a catalogue item, with the codes of the `checks` that rest on it."""
    return {
        "id": law.id,
        "name": law.name,
        "aliases": list(law.aliases),
        "statement": law.statement,
        "formula": law.formula,
        "symbols": dict(law.symbols),
        "example": law.example,
        "detect": law.detect,
        "mitigate": list(law.mitigate),
        "costs": law.costs,
        "corrections": list(law.corrections),
        "sources": [source._asdict() for source in law.sources],
        "checks": [check.code for check in checks if law.carries(check.code)],
    }


def block_item(block: Block, checks: Iterable[Check]) -> Item:
    """Return a building block as a catalogue item, with the codes of the `checks` that cover it."""
    return {
        "id": block.id,
        "name": block.name,
        "layer": block.layer,
        "group": block.group,
        "definition": block.definition,
        "trigger": block.trigger,
        "provides": list(block.provides),
        "provided_by": list(block.provided_by),
        "conditions": list(block.conditions),
        "requires": [{"id": partner.block, "why": partner.effect} for partner in block.requires],
        "incompatible": [_incompatible_item(partner) for partner in block.incompatible],
        "capacity": block.capacity,
        "scale": list(block.scale),
        "latency": block.latency,
        "cost": block.cost,
        "avoid": list(block.avoid),
        "proof": list(block.proof),
        "migration": list(block.migration),
        "corrections": list(block.corrections),
        "sources": [source._asdict() for source in block.sources],
        "fields": list(block.fields),
        "checks": [check.code for check in checks if check.code in block.checks],
        "unseen": block.unseen,
    }


def _incompatible_item(partner: Partner) -> Item:
    """Return an incompatible block as data: its id, the condition and the effect."""
    return {"id": partner.block, "when": partner.when, "effect": partner.effect}


def _format_cell(value: object) -> str:
    if isinstance(value, list):
        return ", ".join(map(str, value))
    if isinstance(value, int | float) and not isinstance(value, bool):
        return f"{value:,}"
    return " ".join(str(value or "").split())
