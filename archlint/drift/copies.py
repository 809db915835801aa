"""Finds values that a manifest copied from files which no longer set them, or set another value."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping
from typing import Any

from archlint.drift.citations import CitedField, files_named, is_removed_from
from archlint.drift.comparison import Drift, Kind
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.importing import Imported
from archlint.knowledge.languages import is_source_code
from archlint.manifest.field_paths import format_route
from archlint.manifest.matching import components_of
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.names import normal
from archlint.manifest.origins import ORIGINS, ValueOrigin, imported_from, imported_origin, origins_of
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.system.fields import is_twin, shown

_OTHER_NAME_OF_COUNT = {"replicas": "nodes", "nodes": "replicas"}


def no_longer_stated(
    manifest: Document, draft: FinishedDraft, imported: Imported, names: Mapping[str, str]
) -> Iterator[Drift]:
    """Yield the imported fields of the manifest that their files no longer set.

    A field from a file that was not `imported` doesn't count as drift.
    """
    origins = {path: origin for path, origin in origins_of(manifest).items() if origin.is_read}
    drafted = {normal(name): (section, name) for section, name, _ in components_of(draft.data)}
    for section, name, fields in components_of(manifest.data or {}):
        if (twin := drafted.get(normal(names.get(name, name)))) is None:
            continue
        for path in _paths_missing_in_draft(fields, value_at(draft.data, twin), (section, name)):
            for citation in _citations(manifest, origins, path):
                if _is_removed(citation, path, manifest, imported):
                    route = format_route(citation.path, manifest.data)
                    message = (
                        f"`{route}` was imported from {citation.file} as {shown(citation.value)}, "
                        "but the source files no longer set it"
                    )
                    yield _drift("only-in-manifest", manifest, citation.path, message, draft, twin)


def _is_removed(citation: CitedField, missing: Path, manifest: Document, imported: Imported) -> bool:
    """Return whether a cited value was removed from its file. `missing` is the part around it that the draft lacks."""
    # The importer finds few of the calls and consumers in source code, so a missing one was most likely read by hand.
    is_link_or_list_of_links = isinstance(missing[-1], int) or missing[-1] in EDGE_KEYS
    if is_source_code(citation.file) and is_link_or_list_of_links:
        return False
    component_file = imported_from(manifest, citation.path[:2])
    if files := files_named(citation.file, imported):
        is_imported = component_file is not None
        return all(is_removed_from(citation, file, imported, is_component_imported=is_imported) for file in files)
    if not citation.is_comment or component_file is None or is_source_code(citation.file):
        return False
    # The cited file wasn't imported, which is only drift if it was deleted while the component's file remains.
    return bool(files_named(component_file, imported)) and not _exists(citation.file, manifest)


def _paths_missing_in_draft(declared: Any, drafted: Any, path: Path) -> Iterator[Path]:
    """Yield the outermost paths that the manifest has and the draft does not."""
    # Either side may have one probe or a list, so give the draft the manifest's form.
    if path[-1] == "health_check" and isinstance(declared, dict | list) and isinstance(drafted, dict | list):
        probes = drafted if isinstance(drafted, list) else [drafted]
        drafted = (
            probes
            if isinstance(declared, list)
            else next((probe for probe in probes if is_twin(declared, probe)), probes[0])
        )
    # Where both have a value, the comparison of fields decides.
    if drafted is ABSENT:
        yield path
    elif isinstance(declared, dict) and isinstance(drafted, dict):
        for key in declared:
            if key != ORIGINS:
                other = drafted.get(key, drafted.get(_OTHER_NAME_OF_COUNT.get(key), ABSENT))
                yield from _paths_missing_in_draft(declared[key], other, (*path, key))
    elif isinstance(declared, list) and isinstance(drafted, list):
        for index, item in enumerate(declared):
            if isinstance(item, dict) and any(key in item for key in (*NAMING, "kind")):
                twin = next((candidate for candidate in drafted if is_twin(item, candidate)), ABSENT)
                yield from _paths_missing_in_draft(item, twin, (*path, index))


def _citations(manifest: Document, origins: Mapping[Path, ValueOrigin], path: Path) -> Iterator[CitedField]:
    """Yield the citation of each value at or below `path` that has a `read` origin or a `# from` comment."""
    value = value_at(manifest.data, path)
    line = manifest.spans.nearest(path)[1].line
    # The user may have added a field to a line that was imported.
    owns_line = manifest.spans.path_on(line) == path
    if origin := origins.get(path):
        yield CitedField(path, value, origin.file, origin, is_comment=False)
    elif owns_line and (file := imported_from(manifest, path)):
        yield CitedField(path, value, file, imported_origin(manifest, path), is_comment=True)
    elif isinstance(value, dict | list):
        for step in value if isinstance(value, dict) else range(len(value)):
            yield from _citations(manifest, origins, (*path, step))


def _exists(file: str, manifest: Document) -> bool:
    return os.path.exists(file) or os.path.exists(os.path.join(os.path.dirname(manifest.name), file))


def live_manifest_drift(joined: Document, finished: FinishedDraft) -> Iterator[Drift]:
    """Yield the copied values of a live manifest that differ from its files, and the components that no file has."""
    assert joined.layers is not None
    for copy in joined.layers.copies:
        if not copy.is_same:
            declared = without_credentials(copy.stated)
            route = format_route(copy.path, joined.data)
            message = f"`{route}` is {declared} in the manifest but {copy.drafted} in the source files"
            yield _drift("differs", joined, copy.path, message, finished, copy.by, (declared, copy.drafted))
    for orphan in joined.layers.orphans:
        message = f"'{orphan.name}' is in the manifest but not in the source files"
        yield _drift("only-in-manifest", joined, orphan.path, message, finished, ())


def _drift(
    kind: Kind,
    manifest: Document,
    path: Path,
    message: str,
    draft: FinishedDraft,
    source: Path,
    values: tuple[str | None, str | None] = (None, None),
) -> Drift:
    """Return a drift between `path` in the manifest and `source` in the draft."""
    route = format_route(path, manifest.data)
    place = manifest.spans.nearest(path)[1]
    return Drift(kind, route, without_credentials(message), str(path[1]), place, draft.origin(source), *values)
