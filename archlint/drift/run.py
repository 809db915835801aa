"""Reads a manifest and its sources, and finds their drift."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from archlint.drift.comparison import Drift, compare
from archlint.drift.copies import live_manifest_drift, no_longer_stated
from archlint.engine.live.joining import JoinedManifest, fit_draft_to_manifest
from archlint.engine.request import Request
from archlint.engine.texts import join_with_files
from archlint.files.discovery import discover, read_source
from archlint.files.errors import UsageError
from archlint.files.tree import DISK, Tree
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.importing import Imported, SourceRequest, import_sources, importer_of
from archlint.importers.selection.record import Choice
from archlint.manifest.layers import DEPLOYED, ELSEWHERE
from archlint.manifest.loading import Loaded, load, load_document
from archlint.manifest.manifest import reads_files
from archlint.manifest.matching import components_of


class InvalidManifestError(Exception):
    """The manifest is not valid; `lines` say why, each with its place."""

    def __init__(self, lines: Sequence[str]) -> None:
        super().__init__("\n".join(lines))
        self.lines = tuple(lines)


class DriftResult(Struct):
    """The drift of a manifest, by its name, and the import of the files that it was compared with, if any."""

    manifest: str
    drifts: tuple[Drift, ...]
    imported: Imported | None


def find_drift(
    manifest: str,
    sources: Sequence[SourceRequest],
    names: Mapping[str, str],
    ignored: Iterable[str] = (),
    choice: Choice | None = None,
    measured: Callable[[Loaded], Iterable[Drift]] | None = None,
    request: Request | None = None,
) -> DriftResult:
    """Return the differences between a manifest and the given sources.

    `names` gives the source's name of a component. `ignored` are patterns of routes that may differ. `measured` gives
    the drift from monitoring. `request` joins a live manifest with its files.
    Raises UsageError for what does not exist, and InvalidManifestError for a manifest that is not valid.
    """
    tree = request.tree if request else DISK
    source = read_source(_only_manifest(manifest, tree), tree)
    written = _require_valid(load(source.content, source.name))
    effective, joined = join_with_files(written, request) if request else (written, None)
    unknown = [name for name in names if name not in _component_names(effective)]
    if unknown:
        raise UsageError(f"--map {unknown[0]}={names[unknown[0]]}: the manifest has no component '{unknown[0]}'")

    imported = None
    is_reused = False
    if joined is not None and _is_same_import(joined.imported, sources, choice or Choice()):
        imported = joined.imported
        is_reused = True
    elif sources:
        imported = import_sources(sources, flows=False, choice=choice, tree=tree)

    drifts = _drift_from_files(written, effective, joined, imported, names) if imported else []
    if imported and (stale := _stale_copies(written, imported, names)):
        if not is_reused:
            # Confirm them with a full import, which also has the datastores that only applications name.
            stale = _stale_copies(written, import_sources(sources, choice=choice, tree=tree), names)
        drifts = _merged_by_route(drifts, stale)
    if measured:
        drifts += measured(effective)
    return DriftResult(source.name, _without_ignored(drifts, ignored), imported)


def _merged_by_route(drifts: Sequence[Drift], others: Sequence[Drift]) -> list[Drift]:
    """Return the drifts, and the others that are at further routes, in the order of the manifest."""
    reported = {drift.route for drift in drifts}
    added = (drift for drift in others if drift.route not in reported)
    return sorted((*drifts, *added), key=lambda drift: drift.place)


def _without_ignored(drifts: Sequence[Drift], ignored: Iterable[str]) -> tuple[Drift, ...]:
    patterns = tuple(pattern.replace("[", "[[]") for pattern in ignored)  # match a route's brackets literally
    return tuple(drift for drift in drifts if not any(fnmatchcase(drift.route, pattern) for pattern in patterns))


def _is_same_import(imported: Imported, sources: Sequence[SourceRequest], choice: Choice) -> bool:
    """Return whether `from` of a live manifest has already imported these sources with this choice."""
    imported_sources, imported_choice = imported.question or ([], Choice())
    paths = [
        [(source.source, *map(os.path.abspath, source.paths)) for source in side]
        for side in (imported_sources, sources)
    ]
    return paths[0] == paths[1] and replace(imported_choice, manifest_folder=None) == choice


def _drift_from_files(
    written: Loaded, effective: Loaded, joined: JoinedManifest | None, imported: Imported, names: Mapping[str, str]
) -> list[Drift]:
    """Return the differences between a manifest and the imported files. Raises UsageError if those are empty.

    `written` is the manifest alone. If it's live, `effective` and `joined` also include its own deployment files.
    """
    if not imported.components:
        why = f"; {imported.errors[0]}" if imported.errors else ""
        unread = imported.inventory.of("unread") if imported.inventory else ()
        if unread:
            why += f"; not read: {unread[0].form} {unread[0].path} ({unread[0].advice or unread[0].reason})"
        raise UsageError(f"no components found in the input files, so there is nothing to compare{why}")
    if joined is not None and _contributing_files(imported) <= {file.name for file in joined.imported.files}:
        # The live manifest reads all these files itself, so joining them has already found the differences.
        drifts = list(live_manifest_drift(joined.document, joined.finished))
    else:
        drifts = list(_compare_with_draft(effective, imported, _draft_for(written, imported), names))
        elsewhere = {
            name for _, name, fields in components_of(written.document.data or {}) if fields.get(DEPLOYED) == ELSEWHERE
        }
        is_partial = _is_partial(imported)
        drifts = [
            drift
            for drift in drifts
            if drift.kind != "only-in-manifest" or not (is_partial or drift.component in elsewhere)
        ]
    return drifts


def _stale_copies(manifest: Loaded, imported: Imported, names: Mapping[str, str]) -> list[Drift]:
    """Return the imported fields of the manifest that their files no longer set."""
    return list(no_longer_stated(manifest.document, _draft_for(manifest, imported), imported, names))


def _draft_for(manifest: Loaded, imported: Imported) -> FinishedDraft:
    """Return the draft to compare with; for a live manifest, it has the manifest's names."""
    return (
        fit_draft_to_manifest(manifest.document, imported) if reads_files(manifest.document.data) else imported.finished
    )


def _compare_with_draft(
    stated: Loaded, imported: Imported, draft: FinishedDraft, names: Mapping[str, str]
) -> Sequence[Drift]:
    loaded = imported.loaded
    # The draft is loaded already, unless it got the names of a live manifest.
    if draft is not imported.finished:
        loaded = load_document(replace(loaded.document, data=draft.data))
    return compare(stated, _require_valid(loaded), draft, names)


def _contributing_files(imported: Imported) -> set[str]:
    return {origin.file.name for origin in imported.finished.origins.values()} - {""}


def contradictions(stated: Loaded, imported: Imported) -> Iterator[str]:
    """Yield a note for each field to which the sources give another value than the manifest."""
    if not imported.components:
        return
    for drift in _compare_with_draft(stated, imported, _draft_for(stated, imported), {}):
        if drift.kind == "differs":
            where = f"{stated.document.name}:{drift.place.line}"
            yield f"{where}: note: {drift.message} ({drift.origin}); kept the manifest's value"


def _is_partial(imported: Imported) -> bool:
    """Return whether each source that was read shows only a part of the system, so that absence isn't drift."""
    return all(importer_of(source).is_partial for source in imported.sources)


def _only_manifest(manifest: str, tree: Tree) -> Path:
    """Return the named file, or the only manifest of a folder."""
    manifests = discover([Path(manifest)], tree=tree)
    if len(manifests) == 1:
        return manifests[0]
    count_text = "no manifest" if not manifests else f"{len(manifests)} manifests"
    raise UsageError(f"found {count_text} in {manifest}; specify the one to compare")


def _component_names(loaded: Loaded) -> set[str]:
    data = loaded.document.data or {}
    return {name for section in data.values() if isinstance(section, dict) for name in section}


def _require_valid(loaded: Loaded) -> Loaded:
    """Return the loaded manifest, or raise InvalidManifestError."""
    if loaded.manifest is None:
        raise InvalidManifestError([_error_line(loaded.document.name, problem) for problem in loaded.problems])
    return loaded


def _error_line(name: str, problem: object) -> str:
    place = getattr(problem, "place", None)
    where = f"{name}:{place.line}:{place.column}" if place is not None else name
    return f"{where}: error: {getattr(problem, 'code', '')} {getattr(problem, 'message', '')}"
