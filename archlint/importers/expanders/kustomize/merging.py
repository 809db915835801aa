"""The two kinds of patches: strategic merge, and JSON patch (RFC 6902)."""

from __future__ import annotations

from archlint.importers.expanders.kustomize.editing import (
    changed,
    copy_unless_large,
    is_open,
    value_at_steps,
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
    """Return `base` with a strategic merge patch applied, or a part without a value if the patch deletes it.

    If the base is unknown, the keys that the patch leaves out stay unknown.
    """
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
    """Return a list patched item by item, matched by `keys`. Without keys, the patch replaces the list.

    As in Kustomize, the items of the patch come first.
    """
    items = [item for item in patch.each() if not (item.is_mapping and list(item.value) == [_DIRECTIVE])]
    has_directive = len(items) < len(patch.value)  # such as `- $patch: replace`
    if not keys or has_directive:
        return with_items(patch, items)
    unmatched = [base] if base.is_unknown else list(base.each())
    # A patch item without a match may be meant for an unknown item, so its other fields are unknown too.
    no_match = base.with_value(UNKNOWN if any(item.is_unknown for item in unmatched) else None)
    merged = []
    for item in items:
        base_item = next((other for other in unmatched if _is_same_item(item, other, keys)), no_match)
        unmatched = [other for other in unmatched if other is not base_item]
        merged.append(strategic_merge(base_item, item, merges_lists=True))
    return with_items(patch, [item for item in (*merged, *unmatched) if item])


def _is_same_item(item: Part, other: Part, keys: tuple[str, ...]) -> bool:
    """Return whether two list items have the same merge key, and do not set different protocols."""
    key = item.first(*keys).text()
    protocols = {part["protocol"].text() for part in (item, other)} - {None}
    return key is not None and key == other.first(*keys).text() and len(protocols) < 2


def json_patch(document: Part, operations: Part) -> Part:
    """Return the document with the operations of a JSON patch applied."""
    for operation in operations.each():
        name = operation["op"].text()
        steps = _pointer_steps(operation["path"])
        value = operation["value"]
        if name in ("copy", "move"):
            value = copy_unless_large(value_at_steps(document, _pointer_steps(operation["from"])))
        if name == "move":
            document = _apply_operation(document, "remove", _pointer_steps(operation["from"]), value)
        if name in ("add", "copy", "move", "replace", "remove"):
            document = _apply_operation(document, name, steps, value)
    return document


def misses_path(document: Part, operations: Part) -> bool:
    """Return whether a JSON patch goes through a key that certainly does not exist."""
    for operation in operations.each():
        steps = _pointer_steps(operation["path"])
        holder = document
        # Kustomize gives each object annotations.
        is_sure = is_certain(operation["path"]) and steps[:2] != ["metadata", "annotations"]
        if is_sure:
            for step in steps[:-1]:
                if holder.is_mapping and not is_open(holder) and step not in holder.value:
                    return True
                holder = value_at_steps(holder, [step])
        document = json_patch(document, with_items(operations, [operation]))
    return False


def _pointer_steps(pointer: Part) -> list[str]:
    """Return the unescaped keys of a JSON pointer."""
    steps = (pointer.text() or "").removeprefix("/").split("/")
    return [step.replace("~1", "/").replace("~0", "~") for step in steps]


def _apply_operation(document: Part, name: str, steps: list[str], value: Part) -> Part:
    """Return the document with one JSON patch operation applied at the path `steps`."""
    last = steps[-1]

    def change(holder: Part) -> Part:
        """Return the mapping or list with the operation applied to its entry at the last step."""
        is_list_position = last == "-" or last.isdecimal()  # "-" is the end of the list
        if holder.is_mapping or not is_list_position:
            return with_entry(holder, last, value.with_value(None) if name == "remove" else value)
        items = [holder] if holder.is_unknown else list(holder.each())
        index = len(items) if last == "-" or holder.is_unknown else int(last[:9])
        if name in ("replace", "remove"):
            del items[index : index + 1]
        if name != "remove":
            items.insert(index, value)
        return with_items(holder, items)

    return changed(document, steps[:-1], change, create=name != "remove")
