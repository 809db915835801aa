"""Finds, reads and loads the manifests of a run."""

from __future__ import annotations

from collections.abc import Iterable
from functools import lru_cache
from pathlib import Path

from msgspec.structs import replace

from archlint.engine.findings.other_systems import DRAFTED
from archlint.engine.findings.results import Fault
from archlint.engine.live.drafts import Drafts
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request
from archlint.files.discovery import (
    STANDARD_INPUT,
    UNNAMED_INPUT,
    NoteCallback,
    Source,
    discover,
    display_name,
    ignore_note,
    read_source,
    repository_root,
    without_excluded,
)
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.live_manifests import is_live
from archlint.manifest.loading import Loaded, failed_load, load_document, with_pasted_answers
from archlint.manifest.manifest import reads_files
from archlint.manifest.text.reader import Document, read
lazy from archlint.engine.live.drafting import draft_for
lazy from archlint.engine.live.errors import JoinError
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.registry.extensions import validate_blocks
lazy from archlint.files.belonging import GitExclusion
lazy from archlint.manifest.layers import Layers
lazy from archlint.manifest.overrides import OverrideError, Overrides, parse_overrides, raise_unmatched

_MAX_KEPT_COPIES = 1000


def read_sources(request: Request, note: NoteCallback = ignore_note) -> list[Source]:
    """Return the name and content of each manifest of the request: from files, standard input or an editor."""
    sources = _requested_sources(request, note)
    if request.environment and sources and not any(map(is_live, sources)):
        raise UsageError("--env requires --from, or a manifest that reads deployment files (`from: auto`)")
    return sources


def _requested_sources(request: Request, note: NoteCallback) -> list[Source]:
    """Return the placeholder manifest of `--from`, standard input, or the files. An editor's unsaved texts win."""
    if request.stand_in is not None:
        return [request.stand_in]
    if STANDARD_INPUT in request.paths:
        if len(request.paths) > 1:
            raise UsageError("`-` (standard input) can't be combined with other paths")
        return [Source(request.stdin_filename or UNNAMED_INPUT, request.stdin or b"")]
    if not request.unsaved:
        return [read_source(path, request.tree) for path in find_manifests(request, note)]
    saved = map(read_source, find_manifests(request, note) if request.paths else ())
    return list({source.name: source for source in (*saved, *request.unsaved)}.values())


def names_of(request: Request) -> list[str]:
    """Return the file names that reports show for the manifests of the request."""
    if STANDARD_INPUT in request.paths:
        return [source.name for source in read_sources(request)]
    return [display_name(path) for path in find_manifests(request)]


def find_manifests(request: Request, note: NoteCallback = ignore_note) -> list[Path]:
    """Return the paths of the manifests that a run reads.

    `note` gets a line for each manifest that is left out because it is a link that may not be followed, or a special
    file. Raises UsageError if there is no manifest and the request does not allow that.
    """
    named_paths = [Path(path) for path in request.paths] or [Path()]
    # A path that is named may be untracked.
    tree = request.revision.head.with_untracked if request.revision else request.tree
    exclusion = GitExclusion(request.exclude, tree)
    start_paths = without_excluded(named_paths, exclusion, tree) if request.force_exclude else named_paths
    roots = [repository_root(path) for path in start_paths] if request.workspace else []
    left_out: list[str] = []
    manifests = discover([*start_paths, *roots], exclusion, left_out.append, tree)
    if request.revision is not None and request.revision.now is not tree:
        manifests = [path for path in manifests if request.revision.now.has(str(path))]
    if start_paths and not manifests and not request.allow_empty:
        searched = ", ".join(str(path) for path in start_paths)
        reason = "; ".join(left_out) or "expected archlint.yaml or *.archlint.yaml"
        message = f"no manifest found in {searched}: {reason} (pass --allow-empty if this is intended)"
        raise NoManifestError(message, tuple(map(str, start_paths)))
    for text in left_out:
        note(text)
    return manifests


def load_sources(sources: Iterable[Source], request: Request, drafts: Drafts) -> tuple[list[Loaded], tuple[str, ...]]:
    """Parse and validate the manifests, and return them with the assumptions of `--set` and `--scale-load`.

    A live manifest is joined with its deployment files, and its draft is added to `drafts`.
    """
    if not request.is_what_if:
        return [_load_source(source, request, drafts) for source in sources], ()
    try:
        overrides = parse_overrides(request.overrides, request.scale_load)
        files = [_load_source(source, request, drafts, overrides) for source in sources]
        raise_unmatched([file.unmatched for file in files if file.document.data is not None])
    except OverrideError as error:
        raise UsageError(str(error)) from error
    return files, tuple(dict.fromkeys(text for loaded in files for text in loaded.assumptions))


def join_with_files(manifest: Loaded, request: Request) -> tuple[Loaded, JoinedManifest | None]:
    """Return a valid manifest joined with its deployment files, and the draft; a plain manifest has no draft.

    Raises UsageError if the files give no whole system.
    """
    drafts = Drafts()
    document = manifest.document
    if not reads_files(document.data):
        return manifest, None
    joined = _load_source(Source(document.name, document.text.encode()), request, drafts)
    if joined.manifest is None:
        raise UsageError(f"{document.name}: {joined.problems[0].message}")
    draft = drafts.of[document.name]
    if reason := next((error.text for error in draft.errors), draft.gap):
        raise UsageError(f"the deployment files for {document.name} don't describe a complete system: {reason}")
    return joined, draft


def read_document(source: Source) -> Document:
    """Parse a manifest. An exported live manifest is marked as a draft, because its unset fields are still unknown."""
    document = replace(read(source.content, source.name), is_other=source.is_other)
    configured = document.extensions.get((DRAFTED,))
    if not isinstance(configured, list) or reads_files(document.data):
        return document
    return replace(document, layers=Layers(configured=frozenset(map(str, configured)), is_exported=True))


@lru_cache(maxsize=_MAX_KEPT_COPIES)
def load_copy(source: Source) -> Loaded:
    """Parse and validate the manifest of another team. Each stage and both revisions of a run get the same result."""
    return load_document(read_document(source))


def _load_source(source: Source, request: Request, drafts: Drafts, overrides: Overrides | None = None) -> Loaded:
    """Parse and validate one manifest. Join a live manifest with its files, and add the draft to `drafts`."""
    if source.is_other and overrides is None:
        return load_copy(source)
    document = request.side.applied_to(read_document(source))
    if not reads_files(document.data):
        loaded = load_document(document, overrides)
        return _with_live_answers_tried(loaded, request) if loaded.pasted else loaded
    # A live manifest must be valid alone before any file is read for it.
    if source is not request.stand_in:
        alone = load_document(document)
        if alone.manifest is None:
            return _with_live_answers_tried(alone, request) if alone.pasted else alone
    try:
        draft = draft_for(document, request)
    except JoinError as error:
        if error.is_unread:
            drafts.unread.append(source.name)
        return failed_load(document, error.problems)
    drafts.of[source.name] = draft
    return load_document(draft.document, overrides)


def _with_live_answers_tried(loaded: Loaded, request: Request) -> Loaded:
    """Validate a live manifest's pasted answers against its deployment files. Return a plain manifest unchanged."""
    without_answers = loaded.document
    if not reads_files(without_answers.data):
        return loaded
    drafts = Drafts()
    joined = _load_source(Source(without_answers.name, without_answers.spans.text.encode()), request, drafts)
    if joined.manifest is None:
        return replace(loaded, problems=(*joined.problems, *loaded.problems))
    return with_pasted_answers(without_answers, loaded.pasted, drafts.join_of(without_answers.name))


def validate_extension_blocks(files: list[Loaded], registry: Registry) -> tuple[list[Loaded], tuple[Fault, ...]]:
    """Return the files with the schema problems of their `x-` blocks, and a fault for each unusable schema."""
    if not registry.extensions or not any(loaded.document.extensions for loaded in files):
        return files, ()
    return validate_blocks(files, registry)
