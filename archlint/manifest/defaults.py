"""Merges `defaults:` into every call, service and datastore, on the plain tree and before validation."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import partial

from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, value_at
lazy from archlint.manifest.text.reader import Document

_SECTION_OF = {"service": "services", "store": "datastores"}
_CALLER_SECTIONS = ("services", "clients")
_BACKGROUND_KEYS = ("rate", "every")


def merge_defaults(data: dict[str, object]) -> dict[str, object]:
    """Return the tree with its defaults filled in. Unchanged parts are shared with `data`, not copied."""
    defaults = data.get("defaults")
    if not isinstance(defaults, dict) or not defaults:
        return data
    merged = dict(data)
    for kind, section in _SECTION_OF.items():
        default = defaults.get(kind)
        if isinstance(default, dict):
            merged[section] = _map_items(merged.get(section), partial(_with_defaults, default=default))
    call = defaults.get("call")
    if isinstance(call, dict):
        for section in _CALLER_SECTIONS:
            merged[section] = _map_items(merged.get(section), _call_filler(section, call))
    return {key: value for key, value in merged.items() if value is not ABSENT}


def default_path(document: Document, path: Path) -> Path | None:
    """Return the path under `defaults` that supplied the value at `path`; None if no default did.

    Where the value does not exist at all, its deepest existing ancestor decides: a finding about
    `retries.jitter` leads to the default that supplied `retries`.
    """
    return supplied_by(document.data or {}, path)


def supplied_by(data: dict[str, object], path: Path) -> Path | None:
    """Return the path under `defaults` that supplies the value at `path`; None if no default does.

    `data` is the tree of a document before its defaults are merged.
    """
    defaults = data.get("defaults")
    if not isinstance(defaults, dict):
        return None
    for kind, element_depth in _defaults_reaching(data, path):
        element = value_at(data, path[:element_depth])
        field_path = path[element_depth:]
        supplied = _supplied_prefix(element, defaults.get(kind), field_path)
        if supplied:
            return ("defaults", kind, *supplied)
    return None


def _with_defaults(declared: object, default: dict[str, object]) -> object:
    """Return `declared` with missing keys filled in from `default`, at every depth. An explicit `none` stays."""
    if not isinstance(declared, dict):
        return declared
    merged = dict(declared)
    for key, value in default.items():
        if key not in declared:
            merged[key] = value
        elif isinstance(value, dict):
            merged[key] = _with_defaults(declared[key], value)
    return merged


def _map_items(items: object, fill: Callable[[object], object]) -> object:
    """Return a mapping or list with `fill` applied to every item. Other values are left for validation."""
    if isinstance(items, dict):
        return {name: fill(item) for name, item in items.items()}
    if isinstance(items, list):
        return [fill(item) for item in items]
    return ABSENT if items is None else items


def _call_filler(section: str, default: dict[str, object]) -> Callable[[object], object]:
    """Return a function that fills the default into all calls of a service or client, and of its operations."""

    def fill_call(stated: object) -> object:
        return _with_defaults(stated, default) if _takes_defaults(section, stated) else stated

    def fill_caller(item: object) -> object:
        if not isinstance(item, dict) or not item.keys() & {"calls", "operations"}:
            return item
        filled = dict(item)
        if "calls" in item:
            filled["calls"] = _map_items(item["calls"], fill_call)
        if "operations" in item:
            filled["operations"] = _map_items(item["operations"], fill_caller)
        return filled

    return fill_caller


def _takes_defaults(section: str, call: object) -> bool:
    """Return whether `defaults.call` applies: to calls that a request waits for.

    It applies to the synchronous calls of a client even if they set a rate.
    """
    if not isinstance(call, dict) or call.get("async") is True:
        return False
    if section != "services":
        return True
    runs_in_background = any(key in call for key in _BACKGROUND_KEYS)
    return not runs_in_background


def _defaults_reaching(data: dict[str, object], path: Path) -> Iterator[tuple[str, int]]:
    """Yield (key under `defaults`, length of the element's path) for each default that may apply, innermost first."""
    if not path:
        return
    if path[0] in _CALLER_SECTIONS:
        start = _call_start(path)
        if 0 < start < len(path) and _takes_defaults(str(path[0]), value_at(data, path[:start])):
            yield "call", start
    for kind, section in _SECTION_OF.items():
        if path[0] == section and len(path) > 2:
            yield kind, 2


def _call_start(path: Path) -> int:
    """Return the index in `path` at which the fields of a call begin, or 0 if the path is not in a call.

    A call is at `services.a.calls[0]` or `services.a.operations.b.calls[0]`.
    """
    if path[2:3] == ("calls",):
        return 4
    return 6 if path[2:3] == ("operations",) and path[4:5] == ("calls",) else 0


def _supplied_prefix(declared: object, default: object, rest: Path) -> Path:
    """Return the longest prefix of `rest` that `default` supplies; empty if `declared` has it, or neither does."""
    for depth, part in enumerate(rest):
        if not isinstance(declared, dict) or not isinstance(default, dict):
            return ()
        if part not in declared:
            # From here on, only the default can have the path.
            if part not in default:
                return ()
            supplied_steps = _existing_depth(default, rest[depth:])
            return rest[: depth + supplied_steps]
        declared = declared[part]
        default = default.get(str(part))
    return ()


def _existing_depth(data: object, parts: Path) -> int:
    """Return how many leading steps of the path exist in the tree."""
    for depth, part in enumerate(parts):
        data = value_at(data, (part,))
        if data is ABSENT:
            return depth
    return len(parts)
