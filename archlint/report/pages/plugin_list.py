"""What `archlint plugins` shows: each distribution that brings checks or blocks, and what of it failed."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from archlint.common.phrases import counted
from archlint.engine.registry.plugins import configuration_of
from archlint.report.footer import fault_line
from archlint.report.pages.listing import as_json
from archlint.version import BUILT_IN
lazy from archlint.engine.registry.registry import Registry

Item = dict[str, Any]


def plugin_items(registry: Registry) -> list[Item]:
    """Return an item for each distribution, in the order of loading: archlint itself first."""
    items: dict[str, Item] = {}
    for entry in registry.entry_points:
        item = items.setdefault(entry.label, _empty_item(entry.distribution, entry.version))
        item["entry_points"].append({"name": entry.name, "value": entry.value})
        if entry.distribution != BUILT_IN and configuration_of(entry):
            item["extend"] = f"plugin:{entry.distribution}"
    # A key is a manifest block (`x-...`), or a check's code or name. Each check is listed once, by its code.
    for key, entry in registry.owners.items():
        if key.startswith("x-"):
            items[entry.label]["blocks"].append(key)
        elif (check := registry.find(key)) is not None and check.code == key:
            items[entry.label]["checks"].append({"id": key, "name": check.name})
    for fault in registry.faults:
        items[fault.distribution]["faults"].append({"name": fault.name, "message": fault.message})
    return [{**item, "checks": sorted(item["checks"], key=lambda check: str(check["id"]))} for item in items.values()]


def _empty_item(distribution: str, version: str) -> Item:
    return {
        "distribution": distribution,
        "version": version,
        "entry_points": [],
        "checks": [],
        "blocks": [],
        "faults": [],
    }


def plugins_as_json(registry: Registry) -> str:
    return as_json("plugins", plugin_items(registry))


def plugins_as_text(registry: Registry) -> str:
    lines: list[str] = []
    for item in plugin_items(registry):
        lines.append(f"{item['distribution']} {item['version']}".strip())
        lines.extend(f"  {line}" for line in _content_lines(item))
    lines.extend(fault_line(fault) for fault in registry.faults)
    return "".join(f"{line}\n" for line in lines)


def _content_lines(item: Item) -> Iterator[str]:
    """Yield the checks, blocks and number of faults of a distribution. Built-in checks are only counted."""
    if item["distribution"] == BUILT_IN:
        yield counted(len(item["checks"]), "check")
    else:
        yield from (f"{check['id']} {check['name']}" for check in item["checks"])
        yield from item["blocks"]
        if "extend" in item:
            yield f'to use its settings, add to archlint.toml: extend = "{item["extend"]}"'
        if item["faults"]:
            yield counted(len(item["faults"]), "fault")
