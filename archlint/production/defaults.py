"""The defaults of attributes that a file leaves out, from knowledge/attribute_defaults.tsv and the catalogue."""

from __future__ import annotations

import re
from collections.abc import Sequence
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of
lazy from archlint.knowledge.catalogue import catalogue_with
lazy from archlint.production.safeguards import path_of


class AttributeDefault(Struct, frozen=True):
    """The default value of an attribute.

    With `is_initial`, it only applies if the attribute was never set, because deleting the line keeps the value.
    """

    text: str
    is_initial: bool


def default_of(type: str, path: str) -> AttributeDefault | None:
    """Return the default of an attribute of a resource type, or None if none is known.

    `type` is that of an address. `path` has dots between its keys, and no indexes.
    """
    normalised = _normalise_path(path)
    for pattern, default in _defaults().get(type, {}).items():
        if pattern == normalised or (pattern.startswith("*.") and normalised.endswith(pattern[1:])):
            return default
    return None


def setting_defaults(software: str, keys: Sequence[str]) -> set[str]:
    """Return the catalogue's defaults for the setting at `keys`, in the technologies that `software` names.

    That is an image, or the family of a parameter group, which has its version attached: `mariadb10.11`.
    """
    catalogue = catalogue_with()
    technologies = filter(None, map(catalogue.technology, catalogue.names_in(re.sub(r"\d", " ", software))))
    guarantees = (guarantee for technology in technologies for guarantee in technology.guarantees)
    path = path_of(keys)
    return {
        guarantee.default
        for guarantee in guarantees
        if guarantee.key and guarantee.default and path.endswith(path_of([guarantee.key]))
    }


def _normalise_path(path: str) -> str:
    """Return a path in lower case without underscores, so that `min_size` equals `MinSize`."""
    return path.replace("_", "").lower()


@cache
def _defaults() -> dict[str, dict[str, AttributeDefault]]:
    """Return the table of defaults, by resource type and normalised path."""
    defaults: dict[str, dict[str, AttributeDefault]] = {}
    for types, entries in rows_of("attribute_defaults.tsv"):
        for entry in entries.split():
            # An entry is `path=value`, or `path~value` for a default that only applies initially.
            path, text = entry.replace("~", "=").split("=")
            for type in types.split():
                defaults.setdefault(type, {})[_normalise_path(path)] = AttributeDefault(text, "~" in entry)
    return defaults
