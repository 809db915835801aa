"""Applies a live manifest to a second region or cluster, although it was written for the first."""

from __future__ import annotations

from typing import Any

from msgspec.structs import replace

from archlint.engine.live.errors import JoinError
from archlint.engine.live.joining import JoinedManifest
from archlint.importers.importing import Imported
from archlint.manifest.layers import DEPLOYED, FROM
from archlint.manifest.loading import load_document
from archlint.manifest.text.reader import Document
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.workspace import link

Data = dict[str, Any]
_SYSTEM_WIDE_KEYS = ("archlint", FROM, "system", "teams", "waivers")
_OBJECTIVE_KEYS = ("slo", "tier", DEPLOYED)


def join_without_load(manifest: Document, imported: Imported) -> JoinedManifest:
    """Join the manifest, without its `load` fields, with the files of a further production.

    If the manifest names something that is not deployed there, keep only its objectives.
    """
    data = _without_load(manifest.data or {})
    try:
        joined = JoinedManifest(replace(manifest, data=data), imported)
    except JoinError:
        return JoinedManifest(replace(manifest, data=_only_objectives(data, deployed=set())), imported)
    loaded = load_document(joined.document)
    is_valid = loaded.manifest is not None and not any(link([loaded]).problems.values())
    if is_valid:
        return joined
    return JoinedManifest(replace(manifest, data=_only_objectives(data, set(joined.addresses))), imported)


def states_load(data: Data) -> bool:
    """Return whether any component or flow of the parsed manifest sets a `load`."""
    return _without_load(data) != data


def _without_load(data: Data) -> Data:
    """Return a copy of the parsed manifest without any `load` in its components and flows."""
    stripped = dict(data)
    for section in data.keys() & {*COMPONENT_SECTIONS, "flows"}:
        stripped[section] = {name: _without_key(fields, "load") for name, fields in data[section].items()}
    return stripped


def _without_key(value: object, unwanted: str) -> object:
    """Return a copy of nested mappings without this key, at any depth."""
    if not isinstance(value, dict):
        return value
    return {key: _without_key(inner, unwanted) for key, inner in value.items() if key != unwanted}


def _only_objectives(data: Data, deployed: set[str]) -> Data:
    """Return the manifest cut down to its system-wide keys and the objectives of the deployed components and flows."""
    reduced = {key: data[key] for key in _SYSTEM_WIDE_KEYS if key in data}
    for section in (*COMPONENT_SECTIONS, "flows"):
        for name, fields in data.get(section, {}).items():
            if isinstance(fields, dict) and str(fields.get("entry", name)) in deployed:
                objectives = {key: fields[key] for key in ("entry", *_OBJECTIVE_KEYS) if key in fields}
                reduced.setdefault(section, {})[name] = objectives
    return reduced
