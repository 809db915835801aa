"""Writes the `origins` of a draft, which list defaults, measurements and estimates.

Values that were read get comments.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from archlint.importers.drafting.data import FinishedDraft, fields_of
from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import ORIGINS, ValueOrigin
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.production.parts import Origin


def with_origins(finished: FinishedDraft) -> FinishedDraft:
    """Add the `origins` mappings to the manifest data, in place, and return it."""
    for holder, origins in origins_by_holder(finished.origins, finished.data).items():
        value_at(finished.data, holder)[ORIGINS] = origins
    return finished


def origins_by_holder(origins: Mapping[Path, Origin], data: dict[str, Any]) -> dict[Path, dict[str, str]]:
    """Return the `origins` mapping of the system and of each component and flow, by its path."""
    by_holder: dict[Path, dict[str, str]] = {}
    for holder, field_path, origin in _derived_fields(origins, data):
        by_holder.setdefault(holder, {})[format_route(field_path, value_at(data, holder))] = origin.stated
    return by_holder


def _derived_fields(origins: Mapping[Path, Origin], data: dict[str, Any]) -> Iterator[tuple[Path, Path, Origin]]:
    """Yield each default, measured or estimated value as (owner's path, path within the owner, origin).

    The owner is the system, or an entry of a section such as `services.api`.
    """
    for path, origin in origins.items():
        if not origin.basis:  # the value was read directly from a file
            continue
        value = value_at(data, path)
        owner_depth = 1 if path[0] == "system" else 2
        if value is ABSENT or len(path) <= owner_depth:
            continue
        # The lists `on` and `zones` count as single values.
        if isinstance(value, dict) or (isinstance(value, list) and path[-1] not in ("on", "zones")):
            continue
        # A link's target is only listed if the link itself is inferred.
        is_link_target = path[-1] in ("to", "from", "on") and isinstance(value, str)
        if is_link_target and not ValueOrigin(path, origin.basis).is_inferred_target:
            continue
        if ORIGINS in fields_of(str(path[0])):
            yield path[:owner_depth], path[owner_depth:], origin
