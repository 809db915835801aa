"""Finds the components of a manifest that match only a namesake of the workload that production runs."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from archlint.engine.live.evidence import Candidate, declared_components, deployed_components
from archlint.engine.live.suggestions import with_suggestions
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import stage_in
from archlint.importers.selection.rules import VALUE_DOUBTS
from archlint.manifest.layers import DEPLOYED, Layers
from archlint.manifest.matching import Matching, components_of


def wrongly_matched(
    suspects: Mapping[str, str], stated: dict[str, Any], imported: Imported, unlinked: Collection[str]
) -> set[str]:
    """Return the manifest's components that an unclaimed production workload fits better than their match.

    `suspects` has the manifest's name for each matched component of the draft that production may not run.
    `unlinked` has the components that are already known not to be their namesakes.
    """
    declared = declared_components(stated)
    names = (name for drafted, name in suspects.items() if not _lacks_only_values(drafted, imported))
    # A manifest that names a stage, as in `staging-db`, means that one.
    names = (name for name in names if not stage_in(name))
    by_name_only = {name for name in names if name in declared and DEPLOYED not in declared[name].fields}
    if not by_name_only:
        return set()
    draft = imported.loaded.document.data or {}
    trial = Matching(stated, draft, imported.finished.stand_ins, by_name_only.union(unlinked))
    production = {name: part for name, part in deployed_components(imported).items() if not part.is_doubted}
    # Otherwise each suspect's best guess would be its namesake.
    trial.unmatched = [name for name in trial.unmatched if name in production]
    wrong = set()
    for orphan in with_suggestions(Layers(), stated, trial, imported).orphans:
        name = str(orphan.path[1])
        if name not in by_name_only or not orphan.likely:
            continue
        if orphan.is_certain or _fits(declared[name], production[orphan.likely]):
            wrong.add(name)
    return wrong


def _lacks_only_values(drafted_name: str, imported: Imported) -> bool:
    """Return whether a drafted component is doubted only for the values that its file was read with."""
    draft = imported.loaded.document.data or {}
    section = next(section for section, name, _ in components_of(draft) if name == drafted_name)
    origin = imported.finished.origins.get((section, drafted_name))
    if origin is None or not origin.file.path:
        return False
    for repository in imported.repositories:
        path = repository.path_of(origin.file)
        if repository.holds(path) and (doubt := repository.doubt_of(path)):
            return doubt[0].name in VALUE_DOUBTS
    return False


def _fits(declared: Candidate, part: Candidate) -> bool:
    """Return whether the signs for a guess outweigh an equal name. A shared word or replica count doesn't."""
    if declared.is_store and part.has_technology_of(declared):
        return True
    return part.has_name_of(declared) or (declared.is_entry and part.is_entry)
