"""Explains why a changed file was not read, and how to check it or skip it permanently."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence

from archlint.engine.exclude_advice import exclude_advice
from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import Source, is_manifest, shown_path
from archlint.files.live_manifests import has_from_none, is_live
from archlint.files.paths import relative_path
lazy from archlint.engine.request import Request
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot


def unread_verdicts(
    unread: Mapping[str, Sequence[Source]], head: RevisionSnapshot, context: GateContext[Revision]
) -> Iterator[FileVerdict]:
    """Yield a verdict for each unread file. `unread` maps its path to the manifests that should cover it."""
    request = context.request
    split = context.options.split
    manifests = {owner for owners in unread.values() for owner in owners}
    with_from = set(filter(is_live, manifests))
    with_from_none = set(filter(has_from_none, manifests))
    to_exclude = [path for path, owners in unread.items() if not owners or with_from.intersection(owners)]
    how_to_exclude = exclude_advice(to_exclude, _inputs(head), request) if to_exclude else {}
    for path, owners in unread.items():
        if split is not None and request.stand_in is None and split.includes(path):
            reason = "it is outside the given paths"
            advice = "to include it, run the gate without paths"
        elif path in how_to_exclude:
            reason, how_to_read = _why_not_named(path, [owner for owner in owners if owner in with_from], request)
            advice = f"{how_to_read}. {how_to_exclude[path]}"
        elif without_from := [owner for owner in owners if owner not in with_from_none]:
            reason = "the manifest has no `from`, so deployment files aren't read"
            names = " and ".join(owner.name for owner in without_from)
            advice = f"{_how_to_read(path, without_from[0])}. To check only the manifest, write `from: none` in {names}"
        else:
            # All its manifests have `from: none`, which only leaves a file unread in the change that adds it.
            reason = "this change stops reading deployment files"
            advice = "review it manually. Later runs will skip it"
        yield FileVerdict(shown_path(path), "not-judged", reason, advice)


def _inputs(snapshot: RevisionSnapshot) -> set[str]:
    """Return the real paths of the manifests and deployment files that a snapshot reads."""
    paths = {source.name for source in snapshot.sources} | set(snapshot.inventory.inputs)
    for draft in snapshot.drafts.values():
        paths.update(draft.drawn_from)
    return set(map(os.path.realpath, paths))


def _why_not_named(path: str, live: Sequence[Source], request: Request) -> tuple[str, str]:
    """Return why `--from` or the `live` manifests miss a file, and how to have it read."""
    if is_manifest(os.path.basename(path)):
        return "`--from` ignores manifests", "run without `--from`, and set `from: auto` in the manifest"
    if request.stand_in is not None:
        return "`--from` doesn't include it", "to include it, use `--from auto`"
    if not live:
        return "no manifest includes it", "to include it, add `--from auto`"
    return "`from` doesn't include it", _how_to_read(path, live[0])


def _how_to_read(path: str, manifest: Source) -> str:
    home = os.path.realpath(os.path.dirname(manifest.name))
    shared = os.path.commonpath([home, os.path.dirname(path)])
    line = "from: auto" if shared == home else f"from: {{auto: {relative_path(shared, home)}}}"
    return f"to include it, write `{line}` in {manifest.name}"
