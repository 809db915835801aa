"""Names the changed files that the setup of a run leaves out: deployment files, or with `--from`, manifests.

It opens only the changed files, and drafts nothing.
"""

from __future__ import annotations

import os
import re
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cache

from archlint.engine.findings.scope import includes_folder
from archlint.files.discovery import Source, is_discovered, is_manifest
from archlint.files.gitignore import TrackedExclusion
from archlint.files.live_manifests import has_from_none
lazy from archlint.engine.live.choice import configured_choice
lazy from archlint.engine.request import Request
lazy from archlint.files.input_split import InputSplit
lazy from archlint.files.inventory import Contents
lazy from archlint.files.revision import Revision
lazy from archlint.gate.diff.comments import changes_only_comments
lazy from archlint.gate.diff.key_edits import single_edits_in
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.gate.file_coverage.edit_kinds import upgrades_datastore
lazy from archlint.gate.file_coverage.unused_files import UnusedFiles, holds_secrets
lazy from archlint.importers.selection.forms import forms_by_name
lazy from archlint.importers.selection.signs import declared_production

_PROSE = (".md", ".rst", ".adoc", ".txt")
_COMMENT_LINE = re.compile(r"\s*(?:#(?!@)|//|$)")
_IMAGE_TAGS = (
    re.compile(r"""(?i)(image\w{0,30}"? ?[:=] ?["']?[^\s"']{1,300}?)(?::[\w.-]++)?(?:@sha256:\w++)?(?=["',} ]|$)"""),
    re.compile(r"""(?i)\b((?:\w{0,40}image_?(?:tag|version)|tag|newTag|digest|appVersion)"? ?[:=])[^,}]*+"""),
)
"""Each matches the version of an image, with its key. Its group is that text without the version."""
_CHART_VERSION = "version:"
_IMAGE_BLOCK_LINES = 4


def unread_files(
    revision: Revision,
    manifests: Sequence[Source],
    request: Request,
    split: InputSplit | None,
    searched: Sequence[str] = (),
    formerly_live: Container[str] = (),
) -> Iterator[tuple[str, list[Source]]]:
    """Yield each changed production file outside the `searched` folders, with the manifests that should cover it.

    The caller leaves out those that a named source has read. `manifests` are those of the run. `from: none` doesn't
    count yet in the `formerly_live` ones, because that edit is treated like removing `from`.
    """

    @cache
    def opts_out(manifest: Source) -> bool:
        return manifest.name not in formerly_live and has_from_none(manifest)

    exclusion = TrackedExclusion(request.exclude)
    folders = request.folders
    if not revision.commit:
        return
    for path in revision.changed:
        if path.endswith(_PROSE) or exclusion.leaves_out_path_or_parent(path):
            continue
        if _is_compared_beside(path, request, split):
            continue
        folder = os.path.dirname(path)
        is_in_run = includes_folder(folders, folder)
        if is_manifest(os.path.basename(path)):
            is_above_run = any(includes_folder([folder], place) for place in folders)
            # `--from` replaces all manifests with a stand-in, so an edited manifest goes unread too.
            if request.stand_in and (is_in_run or is_above_run) and _is_edited_manifest(path, revision):
                yield path, []
        elif is_in_run and not includes_folder(searched, folder) and _changes_production(path, revision, request):
            owners = owners_of(folder, manifests)
            remaining = [owner for owner in owners if not opts_out(owner)]
            if remaining or not owners:
                yield path, remaining


def _is_compared_beside(path: str, request: Request, split: InputSplit | None) -> bool:
    """Return whether the gate's other comparison answers for the file."""
    if split is None or not split.has_manifests:
        return False
    return request.stand_in is not None or (split.includes(path) and includes_folder(split.folders, path))


def changes_only_image_tags(file: ChangedFile) -> bool:
    """Return whether each edited line only names another version of the same image."""
    if len(file.base) != len(file.head) or file.base == file.head:
        return False
    for index, (base_line, head_line) in enumerate(zip(file.base, file.head, strict=True)):
        if base_line == head_line:
            continue
        # A bare `tag` may also be the version of a chart or module, so see whether `image` or `ref:` is nearer.
        context = "".join(file.head[max(index - _IMAGE_BLOCK_LINES, 0) : index + 1]).lower()
        is_image = context.rfind("image") > context.rfind("ref:") or "newTag" in head_line
        if not is_image:
            return False
        # Group 1 of each pattern is the matched text without its version.
        is_equal_without_version = any(tag.sub(r"\1", base_line) == tag.sub(r"\1", head_line) for tag in _IMAGE_TAGS)
        if not is_equal_without_version:
            return False
    return True


def owners_of(folder: str, manifests: Sequence[Source]) -> list[Source]:
    """Return the manifests that a folder's deployment files may belong to, nearest first.

    These are the closest ones at or above the folder, and any that share more of its path, as `pay/docs` does with
    `pay/k8s`.
    """
    manifest_folders = {
        source: os.path.realpath(os.path.dirname(source.name)) for source in manifests if not source.is_other
    }
    shared_length = {
        source: len(os.path.commonpath([manifest_folder, folder]))
        for source, manifest_folder in manifest_folders.items()
    }
    above = [
        source for source, manifest_folder in manifest_folders.items() if shared_length[source] == len(manifest_folder)
    ]
    depth_above = max((shared_length[source] for source in above), default=0)
    most_shared = max(shared_length.values(), default=0)
    closest_above = [source for source in above if shared_length[source] == depth_above]
    if most_shared == depth_above:
        return closest_above

    in_sibling_folders = [source for source in manifest_folders if shared_length[source] == most_shared]
    in_sibling_folders.sort(key=lambda source: len(manifest_folders[source]))
    return in_sibling_folders + closest_above


def _is_edited_manifest(path: str, revision: Revision) -> bool:
    """Return whether a search would find the manifest, and the change edits more than its comments."""
    return is_discovered(revision.from_root(path)) and not changes_only_comments(path, revision)


def _changes_production(path: str, revision: Revision, request: Request) -> bool:
    """Return whether the file seems to deploy production, and the change is more than a new image or a comment."""
    name = revision.from_root(path)
    if not (forms := forms_by_name(name)):
        return False
    file = ChangedFile(path, revision)
    texts = "\n".join(file.base), "\n".join(file.head)
    if not any(form.has_own_file(name, text) for form in forms for text in texts):
        return False
    has_edits = settings_in(file.base, name) != settings_in(file.head, name) or _upgrades_datastore(file)
    # As for a file that a search skips, its content outweighs its name.
    return has_edits and is_of_production(path, revision, request, content=texts[0])


def _upgrades_datastore(file: ChangedFile) -> bool:
    return any(map(upgrades_datastore, single_edits_in(file)))


def settings_in(lines: Iterable[str], name: str) -> list[str]:
    """Return the lines without comments, alignment, and the versions that each release changes."""
    settings = []
    for line in lines:
        if not _COMMENT_LINE.match(line) and not (name.endswith("Chart.yaml") and line.startswith(_CHART_VERSION)):
            setting = re.sub(r"(?<=\S)\s+", " ", line.partition(" # ")[0]).rstrip()
            for tag in _IMAGE_TAGS:
                setting = tag.sub(r"\1", setting)
            settings.append(setting)
    return settings


def is_of_production(path: str, revision: Revision, request: Request, content: str = "") -> bool:
    """Return False for secrets, and if `roles` or a path that `content` doesn't contradict rule out production."""
    roles = configured_choice(request.configurations.of_run()).roles if request.configurations else ()
    # With empty inventories, `by_name` only has a verdict if the path or `roles` rule out production.
    unused = UnusedFiles(revision, Contents(), Contents(), roles, is_chosen=False)
    if holds_secrets(path):
        return False
    is_contradicted = not unused.configured_role(path) and declared_production(content) is not None
    return is_contradicted or unused.by_name(path) is None
