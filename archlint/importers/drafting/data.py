"""Holds the data of a drafted manifest, ready to be written as text or added to a hand-written manifest."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache
from typing import Any

from msgspec import Struct, field

from archlint.importers.selection.record import LinkKey
from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.problems import Path
from archlint.production.parts import Origin


class FinishedDraft(Struct):
    """The data of a drafted manifest, and the origin of each of its parts by path."""

    data: dict[str, Any]
    origins: dict[Path, Origin] = field(default_factory=dict)
    defaults: set[Path] = field(default_factory=set)
    """The values that hold because the sources say nothing else."""
    declared_links: dict[LinkKey, Path] = field(default_factory=dict)
    """The items that only hold the settings of a live manifest's links. No file shows these links."""
    stand_ins: set[Path] = field(default_factory=set)
    """The components that only the live manifest has."""

    def origin(self, path: Path) -> Origin | None:
        """Return the origin of the longest prefix of `path` that has one, or None."""
        for length in range(len(path), 0, -1):
            origin = self.origins.get(path[:length])
            if origin is not None:
                return origin
        return None


@cache
def fields_of(section: str) -> Mapping[str, int]:
    """Return the fields that an entry of a section may have, each with its position in the manifest's order."""
    fields = MODELS[SECTIONS[section].model][0]
    return frozendict({name: position for position, (name, *_) in enumerate(fields)})
