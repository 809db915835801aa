"""Reads the deployment files that a live manifest or `--from` names, once for each revision."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.findings.manifest_errors import UNKNOWN_REFERENCE
from archlint.engine.live.comparable import import_comparable, import_key
from archlint.engine.live.errors import JoinError
from archlint.engine.live.from_field import empty_folder_problems, read_from_field
from archlint.engine.live.joining import JoinedManifest
from archlint.engine.request import FromFiles, Request
from archlint.files.errors import UsageError
from archlint.files.inventory import EnvironmentPair
from archlint.files.log import debug
from archlint.importers.drafting.flows import SYSTEM_OBJECTIVE
from archlint.importers.importing import Imported, SourceRequest
from archlint.importers.selection.productions import choose_production
from archlint.importers.selection.record import Choice
from archlint.manifest.layers import FROM
from archlint.manifest.text.problems import Problem
from archlint.manifest.text.reader import Document
lazy from archlint.engine.live.other_production import join_without_load

_NO_FILES_ADVICE = "; `archlint import --help` lists the supported formats, and `archlint init` creates a manifest"


def draft_for(manifest: Document, request: Request) -> JoinedManifest:
    """Join a valid manifest that has `from` with its files. Raises JoinError, and for `--from` UsageError."""
    files = _files_to_read(manifest, request)
    if request.from_files is not None:
        return _draft_without_manifest(manifest, files, request)
    last_imports = request.imports.last
    # While a manifest is unsaved, an editor reuses its last import instead of reading the files again.
    if request.imports.may_read:
        last_imports.pop(manifest.name, None)  # if reading fails, an editor must not go on with the old files
        last_imports[manifest.name] = _read_for_manifest(files, request)
    if manifest.name not in last_imports:
        raise JoinError(
            [Problem(UNKNOWN_REFERENCE, "save the manifest to load the files listed in `from`", (FROM,), "key")]
        )
    if _is_further_production(manifest, request):
        return join_without_load(manifest, last_imports[manifest.name])
    return _join(manifest, last_imports[manifest.name], request, is_written=request.stand_in is None)


def _join(manifest: Document, imported: Imported, request: Request, *, is_written: bool) -> JoinedManifest:
    """Return the manifest joined with the import. Reuse the last result if neither has changed."""
    last = request.imports.joined.get(manifest.name)
    if isinstance(last, JoinedManifest) and last.imported is imported and last.manifest.text == manifest.text:
        return last
    joined = JoinedManifest(manifest, imported, is_written)
    request.imports.joined[manifest.name] = joined
    return joined


def draft_key(manifest: Document, request: Request) -> object:
    """Return a cache key for all inputs to the manifest's draft, except file contents. Raises JoinError."""
    files = _files_to_read(manifest, request)
    return (
        files.objective,
        import_key(files.asked, files.choice, request.tree),
        _is_further_production(manifest, request),
    )


def _files_to_read(manifest: Document, request: Request) -> FromFiles:
    """Return the sources and options to import for a manifest."""
    files = _files_of_production(manifest, request)
    if request.side.unapplied:
        files = replace(files, choice=replace(files.choice, unapplied=request.side.unapplied))
    entries = dict(request.side.entries).get(manifest.name)
    return files if entries is None else replace(files, choice=replace(files.choice, entries=entries))


def _files_of_production(manifest: Document, request: Request) -> FromFiles:
    """Return the sources and options to import for the production that this side of a comparison reads.

    There are no sources if this side does not have that production.
    """
    pair = _pair_of(manifest, request)
    if pair is None:
        return request.from_files or _files_named_by_from(manifest, request)
    name = pair.base if request.is_base else pair.head
    if name is None:
        return FromFiles((), None, Choice())
    files = request.from_files or _files_named_by_from(manifest, request)
    if not name:  # the default production
        return files
    return replace(files, choice=choose_production(files.choice, name, pair.names))


def _pair_of(manifest: Document, request: Request) -> EnvironmentPair | None:
    """Return the pair of environments (base and head) that the request compares for the manifest, or None."""
    return next((pair for pair in request.side.environments if manifest.name in pair.manifests), None)


def _is_further_production(manifest: Document, request: Request) -> bool:
    """Return whether the request reads a production after the first, to which the manifest's load does not apply."""
    pair = _pair_of(manifest, request)
    return pair is not None and not pair.is_primary


def _files_named_by_from(manifest: Document, request: Request) -> FromFiles:
    """Return the sources and options that the manifest's `from` asks for."""
    sources, choice = read_from_field(manifest, request)
    declares_objective = (manifest.data or {}).get("system", {}).get("slo", "none") != "none"
    has_objective = declares_objective or request.side.default_slo_of(manifest.name) is not None
    return FromFiles(tuple(sources), SYSTEM_OBJECTIVE if has_objective else None, choice)


def _import_once(files: FromFiles, request: Request) -> Imported:
    """Import the files from the request's tree, or return the earlier import of the same files and tree."""
    imports = request.imports.by_question
    if (files, request.tree) not in imports:
        base = _base_import(files, request)
        imports[files, request.tree] = import_comparable(request, files.asked, files.objective, files.choice, base)
        _log_production(imports[files, request.tree], request.tree.label)
    return imports[files, request.tree]


def _log_production(imported: Imported, revision: str) -> None:
    """Write to the debug log which environment was chosen, and the role of each file."""
    if (inventory := imported.inventory) is None:
        return
    chosen = ", ".join(inventory.environments) or "no environment is named"
    others = ", ".join(inventory.other_environments) or "none"
    debug("production at %s: %s; other environments: %s", revision.strip(": ") or "the working tree", chosen, others)
    for entry in inventory.entries:  # omit their reasons, because a template error may quote a value
        debug("%s: %s (%s)", entry.role, entry.path, entry.form)


def _base_import(files: FromFiles, request: Request) -> Imported | None:
    """Return the import of the same sources and options at the base revision, or None."""
    if request.revision is None:
        return None
    for (base_files, tree), imported in reversed(request.imports.by_question.items()):
        # The links in the manifest may differ, because they do not choose other files.
        choice = replace(base_files.choice, links=files.choice.links, unapplied=files.choice.unapplied)
        if tree == request.revision.tree and replace(base_files, choice=choice) == files:
            return imported
    return None


def _read_for_manifest(files: FromFiles, request: Request) -> Imported:
    """Import the files of a manifest's `from`. Raises JoinError if that fails, or if a folder has nothing to read."""
    try:
        imported = _import_once(files, request)
    except UsageError as error:
        raise JoinError([Problem(UNKNOWN_REFERENCE, str(error), (FROM,), "key")], is_unread=True) from error
    if problems := list(empty_folder_problems(files.asked, imported, request.tree)):
        raise JoinError(problems, is_unread=True)
    return imported


def _draft_without_manifest(stand_in: Document, files: FromFiles, request: Request) -> JoinedManifest:
    """Import the files of `--from`, and join them with the stand-in manifest.

    Raises UsageError if no revision has a component or anything else that deploys.
    """
    imported = _import_once(files, request)
    is_unread = imported.inventory is not None and imported.inventory.is_unread
    has_content = any(side.components or side.production.has_plan for side in request.imports.by_question.values())
    if has_content or is_unread or request.allow_empty:
        return _join(stand_in, imported, request, is_written=False)
    message = _no_component_message(files.asked, imported)
    if not imported.production.objects:
        raise UsageError(message)
    # Objects that aren't components may still have findings. The error is only raised later if they have none.
    return JoinedManifest(stand_in, imported, is_written=False, no_components_error=message)


def _no_component_message(sources: Sequence[SourceRequest], imported: Imported) -> str:
    """Return the error message that the given paths describe no component, with the likely reason."""
    paths = ", ".join(path for source in sources for path in source.paths)
    remarks = imported.errors or imported.remarks
    reason = f": {remarks[0].message}" if remarks else _NO_FILES_ADVICE
    set_aside = [entry for entry in imported.inventory.entries if entry.role != "deploys"] if imported.inventory else []
    if set_aside and not imported.errors:
        entry = next((entry for entry in set_aside if entry.rule == "development-sign"), set_aside[0])
        why = f"{entry.role}, because {entry.reason}" if entry.reason else entry.role
        reason = f": {entry.path} was skipped ({why}). Pass it explicitly, or set its role in `roles`"
    return f"no components found in {paths}{reason} (use --allow-empty if this is expected)"
