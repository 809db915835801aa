"""Names the changed properties files that no known workload loads, if they start to wipe a schema."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence

from archlint.engine.findings.results import FileVerdict
from archlint.engine.findings.scope import includes_folder
from archlint.files.discovery import READ_AT_MOST, is_properties_file, shown_path
from archlint.files.gitignore import TrackedExclusion
from archlint.files.inventory import is_excluded_part, part_id
from archlint.files.live_manifests import has_from_none
from archlint.files.revision import Revision
from archlint.files.tree import Tree
from archlint.gate.context import GateContext
from archlint.gate.file_coverage.unread_files import is_of_production, owners_of
from archlint.gate.result import EnvironmentResult
from archlint.manifest.text.decoding import decode_lossy
lazy from archlint.importers.reading.files import ParsedFile
lazy from archlint.importers.sources.applications.schema_settings import owner_of_files
lazy from archlint.importers.sources.applications.texts import Text
lazy from archlint.production.identity import by_name
lazy from archlint.production.parts import Origin
lazy from archlint.production.schema_wipes import SettingsOwner, new_wipes

_ADVICE = "check that production doesn't use this value, or set the folder under `applications` in the configuration"


def verdicts_on_unread_properties(
    comparisons: Sequence[EnvironmentResult], context: GateContext[Revision]
) -> Iterator[FileVerdict]:
    """Yield "not checked" for one changed file of each folder whose properties may now wipe a schema."""
    revision = context.revision
    changed = [path for path in revision.changed if is_properties_file(os.path.basename(path))]
    unread = [path for path in changed if not _is_read(path, comparisons, revision) and _counts(path, context)]
    deleted_from = {os.path.dirname(path) for path in changed if not revision.now.has(path)}
    for folder in dict.fromkeys(map(os.path.dirname, unread)):
        new = _owner_of(folder, revision.now)
        if new is None:
            continue
        old = _owner_of(folder, revision.tree)
        moved = filter(None, (_owner_of(other, revision.tree) for other in sorted(deleted_from) if old is None))
        for wipe in new_wipes(old, new, moved):
            holder = wipe.setting.value.origin.file.name
            path = holder if holder in unread else next(path for path in unread if os.path.dirname(path) == folder)
            part = part_id(path, wipe.setting.key)
            if not is_excluded_part(part, context.request.exclude):
                reason = f"`{wipe.setting.key}` may now drop tables, and it isn't known whether production loads it"
                yield FileVerdict(shown_path(path), "not-judged", reason, _ADVICE, parts=(part,))


def _is_read(path: str, comparisons: Sequence[EnvironmentResult], revision: Revision) -> bool:
    """Return whether a workload loads the file, or a deployment file includes it, in the last revision that has it."""
    snapshots = (result.head if revision.now.has(path) else result.base for result in comparisons)
    return any(
        path in snapshot.inventory.inputs or path in map(os.path.realpath, snapshot.properties_files)
        for snapshot in snapshots
    )


def _counts(path: str, context: GateContext[Revision]) -> bool:
    """Return whether this comparison answers for a file, and nothing shows that its folder is not for production."""
    request = context.request
    split = context.options.split
    folder = os.path.dirname(path)
    if not context.revision.commit or not includes_folder(request.folders, folder):
        return False
    if split and split.has_manifests and split.includes(path) != (request.stand_in is not None):
        return False
    owners = owners_of(folder, context.sources)
    if (owners and all(map(has_from_none, owners))) or TrackedExclusion(request.exclude).leaves_out_path_or_parent(
        path
    ):
        return False
    return is_of_production(path, context.revision, request)


def _owner_of(folder: str, tree: Tree) -> SettingsOwner | None:
    """Return the owner of the properties files in a folder, or None if it has none."""
    files = []
    for name in filter(is_properties_file, sorted(tree.entries(folder)) if tree.is_folder(folder) else ()):
        path = os.path.join(folder, name)
        if tree.real(path) == path and tree.is_file(path):  # a link may leave the repository
            text = decode_lossy(tree.content(path, READ_AT_MOST))
            files.append((name, Text(name, text, Origin(ParsedFile(path, text), 0, 0))))
    return owner_of_files(by_name(folder), files) if files else None
