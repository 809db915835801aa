"""Keeps a change from choosing which files count: the base's are compared too, or the verdict is "Incomplete"."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable, Iterator
from glob import escape as escape_wildcards
from pathlib import PurePath

from msgspec.structs import replace

from archlint.common.phrases import first_few
from archlint.engine.exclude_advice import roles_advice
from archlint.engine.findings.results import FileVerdict
from archlint.engine.request import Imports
from archlint.files.discovery import is_manifest, shown_path
from archlint.files.gitignore import Rules, parse
from archlint.gate.diff.lines import without_comment
from archlint.gate.file_coverage.unused_files import with_folders
from archlint.importers.selection.pipelines import is_script_name
from archlint.importers.selection.rules import UNNAMED, USED, WANTED
from archlint.knowledge.words import word_list
from archlint.plugin import WARNING
lazy from archlint.files.inventory import Contents
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext
lazy from archlint.gate.result import EnvironmentResult
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot

_ADVICE = "merge the new files first, or have the pipeline name them in this change"


def verdicts_on_orphans(compared: EnvironmentResult, context: GateContext[Revision]) -> Iterator[FileVerdict]:
    """Yield "not checked" for each part that production no longer refers to, and that is now read as its own root."""
    base = compared.base.inventory
    used = {folder for path in base.inputs for folder in with_folders(path)}
    used -= {os.path.realpath(entry.path) for entry in base.entries if entry.rule != USED}
    used -= set(_applied_paths(compared.base))  # what Kubernetes roots stop applying is compared as removed
    for path in sorted(used & _roots_in(compared.head.inventory)):
        if _loses_mention(path, context) and not _is_named_by_change(path, context):
            reason = "production no longer refers to it, so it may no longer be deployed"
            to_keep = roles_advice([path], "deploys", context.request)
            advice = f"if it is removed, delete its files too. Otherwise, {to_keep}, and merge that first"
            yield FileVerdict(shown_path(path), "not-judged", reason, advice)


def _loses_mention(path: str, context: GateContext[Revision]) -> bool:
    """Return whether a changed file names the path less often. A part may become a root for other reasons too."""
    name = _whole_name(os.path.basename(path))
    files = map(context.file, context.revision.changed)
    return any(len(name.findall(_code_of(file.head))) < len(name.findall(_code_of(file.base))) for file in files)


def _code_of(lines: Iterable[str]) -> str:
    return "\n".join(map(without_comment, lines))


def _whole_name(name: str) -> re.Pattern[str]:
    return re.compile(rf"(?<![\w.-]){re.escape(name)}(?![\w.-])")


def _applied_paths(snapshot: RevisionSnapshot) -> Iterator[str]:
    for repository in snapshot.repositories:
        yield from (repository.location(path) for root in repository.applied for path in root.paths)


def verdicts_with_base_files(
    compared: EnvironmentResult,
    context: GateContext[Revision],
    compare: Callable[[GateContext[Revision]], EnvironmentResult],
) -> Iterator[FileVerdict]:
    """Yield "not checked" for each edit that adds a risk unless production really gets the newly chosen files."""
    revision = context.revision
    base = compared.base.inventory
    head = compared.head.inventory
    edited = set(filter(revision.now.has, revision.changed)).intersection(base.inputs)
    chosen = sorted(_newly_chosen(base, head, context)) if edited else []
    if not chosen:
        return
    # Another new file, such as a second region's, would take the place of a chosen one.
    spare = [path for path in revision.changed if _is_added_and_unread(path, head, revision)]
    without_chosen = compare(_excluding((*chosen, *spare), context))
    known = {finding.fingerprint for finding in compared.report.unsuppressed}
    names = first_few([shown_path(path) for path in chosen], 2)
    for finding in without_chosen.report.unsuppressed:
        files = [edit.file for edit in finding.edits] or [finding.file]
        file = next((file for file in files if os.path.realpath(file) in edited), None)
        if file and finding.full_severity >= WARNING and finding.fingerprint not in known:
            reason = f"{finding.summary}, unless production gets {names}, which archlint only infers from the name"
            yield FileVerdict(file, "not-judged", reason, _ADVICE)


def _newly_chosen(base: Contents, head: Contents, context: GateContext[Revision]) -> set[str]:
    """Return the files and roots that override or displace the base's, unless the change shows that they deploy."""
    revision = context.revision
    chosen = set(head.inferred).difference(base.inputs)
    base_roots = _roots_in(base)
    head_roots = _roots_in(head)
    if any(map(revision.now.has, base_roots - head_roots)):
        chosen.update(path for root in head_roots - base_roots for path in _new_parts(root, base, revision))
    deleted = [path for path in (*base.inferred, *base_roots) if not revision.now.has(path)]
    return {path for path in chosen if not _succeeds(path, deleted) and not _is_named_by_change(path, context)}


def _new_parts(root: str, base: Contents, revision: Revision) -> list[str]:
    """Return a new root, or only its new files if it holds some that the base reads."""
    if not any(root in with_folders(path) for path in base.inputs):
        return [root]
    return [path for path in revision.changed if root in with_folders(path) and not revision.tree.has(path)]


def _is_added_and_unread(path: str, head: Contents, revision: Revision) -> bool:
    is_candidate = path.endswith(word_list("ending of a deployment file")) and not is_manifest(os.path.basename(path))
    return is_candidate and not revision.tree.has(path) and path not in head.inputs


def _roots_in(inventory: Contents) -> set[str]:
    """Return the files and folders that are read although nothing refers to them."""
    return {os.path.realpath(entry.path) for entry in inventory.of("deploys") if entry.rule in (WANTED, UNNAMED)}


def _succeeds(path: str, deleted: Iterable[str]) -> bool:
    """Return whether a file may be a deleted one under a new name or in a new place."""
    new = PurePath(path)
    similar = (old for old in map(PurePath, deleted) if old.suffix == new.suffix)
    return any(old.parent == new.parent or old.name == new.name for old in similar)


def _is_named_by_change(path: str, context: GateContext[Revision]) -> bool:
    """Return whether the change writes the path into a pipeline, a script or a deployment file outside it."""
    revision = context.revision
    # The name of a folder, such as `prod`, is too common by itself.
    steps = revision.from_root(path).split("/")[-1 if revision.now.is_file(path) else -2 :]
    name = _whole_name("/".join(steps))
    others = (other for other in revision.changed if path not in with_folders(other))
    files = (context.file(other) for other in others if _may_deploy(revision.from_root(other)))
    return any(name.search(without_comment(file.head[line - 1])) for file in files for line in file.replaced)


def _may_deploy(name: str) -> bool:
    return is_script_name(name) or name.endswith((".yaml", ".yml", ".gotmpl", ".tf", ".hcl"))


def _excluding(paths: Iterable[str], context: GateContext[Revision]) -> GateContext[Revision]:
    revision = context.revision
    patterns = parse(f"/{escape_wildcards(revision.from_root(path))}" for path in paths)
    exclude = (*context.request.exclude, Rules(str(revision.repository.root), patterns))
    request = replace(context.request, exclude=exclude, imports=Imports(), allow_empty=True)
    return context.with_input(request, context.sources)
