"""Finds values that a manifest copied from files which no longer state them, or state another value."""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from typing import Any

from archlint.drift.comparison import Drift, Kind
from archlint.importers.drafting.data import Finished
from archlint.manifest.field_paths import format_route
from archlint.manifest.matching import components_of
from archlint.manifest.names import normal
from archlint.manifest.origins import ORIGINS, imported_from, origins_of
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import NAMING
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.fields import is_twin, shown

_OTHER_NAME_OF_COUNT = {"replicas": "nodes", "nodes": "replicas"}


def no_longer_stated(
    manifest: Document, draft: Finished, files: Collection[str], names: Mapping[str, str]
) -> Iterator[Drift]:
    """Yield the imported fields of the manifest that their files no longer state.

    `files` were read for the draft: a field from another source is no drift.
    """
    # Compare base names, because an origin is spelt from the folder in which it was written.
    read_files = {os.path.basename(file) for file in files}
    origins = {path: origin.file for path, origin in origins_of(manifest).items() if origin.is_read}
    drafted = {normal(name): (section, name) for section, name, _ in components_of(draft.data)}
    for section, name, fields in components_of(manifest.data or {}):
        if (twin := drafted.get(normal(names.get(name, name)))) is None:
            continue
        component_file = imported_from(manifest, (section, name))
        for path in _paths_missing_in_draft(fields, value_at(draft.data, twin), (section, name)):
            for missing_path, file in _imported_fields(manifest, origins, path):
                is_deleted = (
                    component_file is not None
                    and os.path.basename(component_file) in read_files
                    and not _exists(file, manifest)
                )
                if os.path.basename(file) in read_files or is_deleted:
                    route, value = (
                        format_route(missing_path, manifest.data),
                        shown(value_at(manifest.data, missing_path)),
                    )
                    message = f"`{route}` was imported from {file} as {value}, but the source files no longer set it"
                    yield _drift("only-in-manifest", manifest, missing_path, message, draft, twin)


def _paths_missing_in_draft(stated: Any, drafted: Any, path: Path) -> Iterator[Path]:
    """Yield the outermost paths that the manifest states and the draft does not."""
    if path[-1] == "health_check" and isinstance(stated, dict | list) and isinstance(drafted, dict | list):
        probes = drafted if isinstance(drafted, list) else [drafted]
        drafted = (
            probes
            if isinstance(stated, list)
            else next((probe for probe in probes if is_twin(stated, probe)), probes[0])
        )
    # Where both have a value, the comparison of fields decides.
    if drafted is ABSENT:
        yield path
    elif isinstance(stated, dict) and isinstance(drafted, dict):
        for key in (key for key in stated if key != ORIGINS):
            other = drafted.get(key, drafted.get(_OTHER_NAME_OF_COUNT.get(key), ABSENT))
            yield from _paths_missing_in_draft(stated[key], other, (*path, key))
    elif isinstance(stated, list) and isinstance(drafted, list):
        for index, item in ((index, item) for index, item in enumerate(stated) if isinstance(item, dict)):
            if any(key in item for key in (*NAMING, "kind")):
                yield from _paths_missing_in_draft(
                    item, next((candidate for candidate in drafted if is_twin(item, candidate)), ABSENT), (*path, index)
                )


def _imported_fields(manifest: Document, origins: Mapping[Path, str], path: Path) -> Iterator[tuple[Path, str]]:
    """Yield the path and source file of each imported value at or below `path`."""
    spans, value = manifest.spans, value_at(manifest.data, path)
    line = spans.nearest(path)[1].line
    # The user may have added a field to a line that was imported.
    owns_line = spans.path_on(line) == path
    if file := origins.get(path) or (imported_from(manifest, path) if owns_line else None):
        yield path, file
    elif isinstance(value, dict | list):
        for step in value if isinstance(value, dict) else range(len(value)):
            yield from _imported_fields(manifest, origins, (*path, step))


def _exists(file: str, manifest: Document) -> bool:
    return os.path.exists(file) or os.path.exists(os.path.join(os.path.dirname(manifest.name), file))


def live_manifest_drift(joined: Document, finished: Finished) -> Iterator[Drift]:
    """Yield the copied values of a live manifest that differ from its files, and the components that no file has."""
    assert joined.layers is not None
    for copy in joined.layers.copies:
        if not copy.is_same:
            stated = without_credentials(copy.stated)
            route = format_route(copy.path, joined.data)
            message = f"`{route}` is {stated} in the manifest but {copy.drafted} in the source files"
            yield _drift("differs", joined, copy.path, message, finished, copy.by, (stated, copy.drafted))
    for orphan in joined.layers.orphans:
        message = f"'{orphan.name}' is in the manifest but not in the source files"
        yield _drift("only-in-manifest", joined, orphan.path, message, finished, ())


def _drift(
    kind: Kind,
    manifest: Document,
    path: Path,
    message: str,
    draft: Finished,
    source: Path,
    values: tuple[str | None, str | None] = (None, None),
) -> Drift:
    """Return a drift between `path` in the manifest and `source` in the draft."""
    route, place = format_route(path, manifest.data), manifest.spans.nearest(path)[1]
    return Drift(kind, route, without_credentials(message), str(path[1]), place, draft.origin(source), *values)
