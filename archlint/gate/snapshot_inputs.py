"""The engine's input for each snapshot of a comparison: the base and the head."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec.structs import replace

from archlint.engine.request import Request
from archlint.engine.teams.reading import read_with_others
from archlint.files.base_manifests import read_base_manifests
from archlint.files.discovery import Source
lazy from archlint.files.revision import Revision

SnapshotInput = tuple[Request, Sequence[Source]]


def request_for_head(request: Request) -> Request:
    """Return the request changed to read the head's files, such as the staged ones in a hook."""
    revision = request.revision
    assert revision is not None
    return replace(request, tree=revision.now, allow_empty=request.allow_empty or revision.may_be_empty)


def input_for_base(revision: Revision, sources: Sequence[Source], request: Request) -> SnapshotInput:
    """Return the request and the manifests for checking the base revision, given those for the head."""
    # Before the first commit, or with the stand-in manifest of `--from`, git has no base manifests to read.
    if revision.commit and request.stand_in is None:
        own_names = [source.name for source in sources if not source.is_other]
        committed = read_base_manifests(revision, request.places, request.exclude, own_names)
        base_manifests = [source for source in committed if source.name not in request.others.replaced]
        sources = [*base_manifests, *request.others.copies]
    # An additional environment, such as another region, is only checked for the manifests that have it.
    additional_manifests: set[str] = set()
    for pair in request.side.environments:
        if not pair.is_primary:
            additional_manifests.update(pair.manifests)
    if additional_manifests:
        sources = [source for source in sources if source.name in additional_manifests]
    # `--set` and `--scale-load` only apply to the head, so the findings that they cause count as new.
    plain_request = replace(request.with_side(revision=revision), overrides=(), scale_load=None)
    return replace(plain_request, tree=revision.tree, allow_empty=True), sources


def base_and_head_inputs(request: Request) -> tuple[SnapshotInput, SnapshotInput]:
    """Return the input for the base, and that for the head."""
    request, sources = read_with_others(request_for_head(request))
    assert request.revision is not None
    return input_for_base(request.revision, sources, request), (request, sources)
