"""Names the edits to a queue's lease that have no effect on the checks, because a live manifest overrides it."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.common.notes import Note
from archlint.manifest.text.tree import value_at
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.manifest.text.problems import Path


def overridden_lease_notes(pairs: Iterable[SystemPair]) -> Iterator[Note]:
    """Yield a note for each declared `lease` whose counterpart in the deployment files is edited, added or removed."""
    for pair in pairs:
        if pair.base_draft is None or pair.head_draft is None:
            continue
        base_leases = {
            tuple(map(pair.renamed, _consumer_key(pair.base_draft, path))): lease
            for path, lease in _leases_in_files(pair.base_draft)
        }
        equal_copies = {copy.path for copy in pair.head_draft.layers.copies if copy.is_same}
        for path, lease in _leases_in_files(pair.head_draft):
            base_lease = base_leases.get(_consumer_key(pair.head_draft, path), lease)
            if base_lease == lease or not _declares_lease(pair.head_draft, path):
                continue
            manifest_agrees_with_files = (*path, "lease") in equal_copies
            if not manifest_agrees_with_files:
                yield _note(pair.head_draft, path, base_lease, lease)


def _leases_in_files(draft: JoinedManifest) -> Iterator[tuple[Path, str]]:
    """Yield the path of each declared consumer, and the lease that the files have for it."""
    for path, source in draft.layers.declared_links.items():
        if path[-2] == "consumes":
            yield path, value_at(draft.imported.finished.data, source).get("lease", "no known value")


def _consumer_key(draft: JoinedManifest, path: Path) -> tuple[str, ...]:
    """Return the service, topic and group of the `consumes` entry at `path`."""
    consumer = value_at(draft.document.data, path)
    return str(path[1]), consumer["from"], consumer.get("group", "")


def _declares_lease(draft: JoinedManifest, path: Path) -> bool:
    return "lease" in value_at(draft.document.data, path) and (*path, "lease") not in draft.layers.drafted


def _note(draft: JoinedManifest, path: Path, base_lease: str, lease: str) -> Note:
    consumer = value_at(draft.document.data, path)
    origin = draft.imported.finished.origin((*draft.layers.declared_links[path], "lease"))
    assert origin is not None
    message = (
        f"the lease on '{consumer['from']}' changed from {base_lease} to {lease}, but '{path[1]}' was checked with "
        f"`lease: {consumer['lease']}` from {draft.manifest.name}. Remove that unless '{path[1]}' extends its lease"
    )
    return Note(message, origin.file.name, line=origin.place.line)
