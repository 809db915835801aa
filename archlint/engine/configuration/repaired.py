"""Decides which settings of a repaired configuration may be used to check the change that repairs it."""

from __future__ import annotations

import re
import tomllib
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

from msgspec.structs import replace

from archlint.engine.configuration.file import ConfigurationFile
from archlint.engine.configuration.keys import mistakes
from archlint.engine.registry.registry import Registry
from archlint.engine.registry.selection import ALL, selector_problem
from archlint.files.files import Files
from archlint.manifest.text.decoding import decode_text

_SINGLE_CHOICE_KEYS = ("select", "block", "profile", "fail-on", "baseline", "env")
_COLLECTION_KEYS = ("ignore", "exclude", "per-file-ignores", "severity", "checks", "roles", "applications")
_STRICT_VALUES = {"profile": ("strict",), "fail-on": ("warning", "info"), "severity": ("error",), "roles": ("deploys",)}
"""Values that hide no finding."""
_STATEMENT = re.compile(r"""^(?=[ \t]*(?:\[|(?:[\w.-]+|"[^"\n]*")[ \t]*=))""", re.MULTILINE)


def without_added_suppressions(file: ConfigurationFile, base_files: Files) -> ConfigurationFile:
    """Return the file without the settings that can hide a finding, unless its broken older version has them too.

    A change that repairs the configuration is checked with it, and must not use that to hide its own findings.
    """
    old = _readable_part(file, base_files)
    data = dict(file.data)
    for key in data.keys() & _COLLECTION_KEYS:
        data[key] = _common_entries(data[key], old.get(key), _STRICT_VALUES.get(key, ()))
    for key in _SINGLE_CHOICE_KEYS:
        has_valid_old_value = key in old and not any(mistakes({key: old[key]}))
        has_old_selectors = has_valid_old_value and (key == "select" or (key == "block" and old[key]))
        if has_old_selectors:  # selecting more checks hides nothing
            data[key] = [*old[key], *data.get(key, ())]
        elif has_valid_old_value:
            data[key] = old[key]
        elif data.get(key) not in _STRICT_VALUES.get(key, ()):
            data.pop(key, None)
    if data.get("baseline") != file.data.get("baseline"):  # only the new path is known to lie in the repository
        data.pop("baseline", None)
    return replace(file, data=data)


def _common_entries(new: Any, old: object, strict: tuple[str, ...]) -> object:
    """Return the list items or table entries of `new` that `old` has too, and the entries with a `strict` value."""
    if isinstance(new, list):
        return [item for item in new if item in (old if isinstance(old, list) else [old])]
    old_table = old if isinstance(old, dict) else {}
    shared = {}
    for name, value in new.items():
        if value == old_table.get(name) or value in strict:
            shared[name] = value
        elif isinstance(value, list):
            shared[name] = _common_entries(value, old_table.get(name), strict)
    return shared


def _readable_part(file: ConfigurationFile, base_files: Files) -> Mapping[str, Any]:
    """Return the settings in the file's older version, skipping each statement that is invalid TOML."""
    if not base_files.is_file(file.path):
        return {}
    text = ""
    data: Any = {}
    for statement in _STATEMENT.split(decode_text(base_files.content(file.path))[0]):
        with suppress(ValueError, RecursionError):
            data = tomllib.loads(text + statement)
            text += statement
    for name in file.table:
        data = data.get(name) if isinstance(data, dict) else None
    return data if isinstance(data, dict) else {}


def without_unknown_selectors(file: ConfigurationFile, registry: Registry) -> ConfigurationFile:
    """Return the file without the selectors that match no check in the registry.

    They may come from the older `select`, or name rules of a rule file that is left out.
    """

    def known_selectors(selectors: Iterable[str]) -> list[str]:
        return [selector for selector in selectors if not selector_problem(selector, registry)]

    data = dict(file.data)
    for key in data.keys() & {"select", "extend-select", "ignore"}:
        data[key] = known_selectors(data[key])
    if not data.get("select"):
        data.pop("select", None)
    if not data.get("block"):
        data.pop("block", None)
    elif known_selectors(data["block"]) != data["block"]:
        data["block"] = [ALL]  # a misspelt selector may have meant any check
    if "severity" in data:
        data["severity"] = {selector: data["severity"][selector] for selector in known_selectors(data["severity"])}
    if "per-file-ignores" in data:
        data["per-file-ignores"] = {
            pattern: known_selectors(codes) for pattern, codes in data["per-file-ignores"].items()
        }
    return replace(file, data=data)
