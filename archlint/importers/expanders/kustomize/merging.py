"""The two kinds of patches: strategic merge, and JSON patch (RFC 6902)."""

from __future__ import annotations

from archlint.importers.expanders.kustomize.editing import (
    changed,
    copied,
    found,
    is_open,
    with_entries,
    with_entry,
    with_items,
)
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN, Part

_MERGE_KEYS = {
    **dict.fromkeys(
        ("containers", "initContainers", "ephemeralContainers", "env", "volumes", "imagePullSecrets", "webhooks"),
        ("name",),
    ),
    "ports": ("containerPort", "port"),
    "volumeMounts": ("mountPath",),
    "volumeDevices": ("devicePath",),
    "hostAliases": ("ip",),
    "topologySpreadConstraints": ("topologyKey",),
}
"""Lists of Kubernetes' own kinds that are merged item by item, by `patchMergeKey` of its API. Others are replaced."""
_DIRECTIVE = "$patch"


def strategic_merge(base: Part, patch: Part, *, merges_lists: bool) -> Part:
    """The result has no value where the patch deletes. Over an unknown base, what it leaves out stays unknown."""
    if patch.is_list:
        keys = _MERGE_KEYS.get(str(patch.name), ()) if merges_lists else ()
        return _merged_list(base, patch, keys)
    if not patch.is_mapping:
        return patch
    directive = patch[_DIRECTIVE].text()
    if directive == "delete":
        return patch.with_value(None)
    if directive == "replace":
        base = base.with_value(None)
    entries = dict(base.items())
    for key, part in patch.items():
        if not key.startswith(("$patch", "$retainKeys", "$setElementOrder", "$deleteFrom")):
            entries[key] = strategic_merge(base[key], part, merges_lists=merges_lists)
    return with_entries(base if base.is_mapping else patch, entries.items(), is_open=is_open(base) or is_open(patch))


def _merged_list(base: Part, patch: Part, keys: tuple[str, ...]) -> Part:
    """As in Kustomize, the items of the patch come first."""
    items = [item for item in patch.each() if not (item.is_mapping and list(item.value) == [_DIRECTIVE])]
    if not keys or len(items) < len(patch.value):
        return with_items(patch, items)
    rest = [base] if base.is_unknown else list(base.each())
    nothing = base.with_value(UNKNOWN if any(item.is_unknown for item in rest) else None)
    merged = []
    for item in items:
        twin = next((other for other in rest if _is_same(item, other, keys)), nothing)
        rest = [other for other in rest if other is not twin]
        merged.append(strategic_merge(twin, item, merges_lists=True))
    return with_items(patch, [item for item in (*merged, *rest) if item])


def _is_same(item: Part, other: Part, keys: tuple[str, ...]) -> bool:
    key = item.first(*keys).text()
    protocols = {part["protocol"].text() for part in (item, other)} - {None}
    return key is not None and key == other.first(*keys).text() and len(protocols) < 2


def json_patch(document: Part, operations: Part) -> Part:
    for operation in operations.each():
        name, steps, value = operation["op"].text(), _steps(operation["path"]), operation["value"]
        if name in ("copy", "move"):
            value = copied(found(document, _steps(operation["from"])))
        if name == "move":
            document = _applied(document, "remove", _steps(operation["from"]), value)
        if name in ("add", "copy", "move", "replace", "remove"):
            document = _applied(document, name, steps, value)
    return document


def misses_path(document: Part, operations: Part) -> bool:
    """Whether a JSON patch goes into a key that is surely not there. Kustomize gives each object annotations."""
    for operation in operations.each():
        steps, holder = _steps(operation["path"]), document
        is_sure = is_certain(operation["path"]) and steps[:2] != ["metadata", "annotations"]
        for step in steps[:-1] if is_sure else ():
            if holder.is_mapping and not is_open(holder) and step not in holder.value:
                return True
            holder = found(holder, [step])
        document = json_patch(document, with_items(operations, [operation]))
    return False


def _steps(pointer: Part) -> list[str]:
    steps = (pointer.text() or "").removeprefix("/").split("/")
    return [step.replace("~1", "/").replace("~0", "~") for step in steps]


def _applied(document: Part, name: str, steps: list[str], value: Part) -> Part:
    last = steps[-1]

    def change(holder: Part) -> Part:
        if holder.is_mapping or not (last == "-" or last.isdecimal()):
            return with_entry(holder, last, value.with_value(None) if name == "remove" else value)
        items = [holder] if holder.is_unknown else list(holder.each())
        at = len(items) if last == "-" or holder.is_unknown else int(last[:9])
        items[at : at + (name in ("replace", "remove"))] = [] if name == "remove" else [value]
        return with_items(holder, items)

    return changed(document, steps[:-1], change, create=name != "remove")
