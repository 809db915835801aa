"""Names the changed files that the set-up of a run leaves out: deployment files, or with `--from`, manifests.

It opens only the changed files, and drafts nothing.
"""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.results import FileVerdict
from archlint.engine.findings.scope import includes_folder
from archlint.files.discovery import is_discovered, is_manifest, shown_path
from archlint.files.gitignore import TrackedExclusion
from archlint.files.live_manifests import is_live
from archlint.files.paths import relative_path

if TYPE_CHECKING:
    from archlint.engine.request import Request
    from archlint.files.discovery import Source
    from archlint.files.revision import Revision

_PROSE = (".md", ".rst", ".adoc", ".txt")
_COMMENT_LINE = re.compile(r"\s*(?:#(?!@)|//|$)")
_IMAGE_TAGS = (
    re.compile(r"""(?i)(image\w{0,30}"? ?[:=] ?["']?[^\s"']{1,300}?)(?::[\w.-]++)?(?:@sha256:\w++)?(?=["',} ]|$)"""),
    re.compile(r"""(?i)\b((?:\w{0,40}image_?(?:tag|version)|tag|newTag|digest|appVersion)"? ?[:=])[^,}]*+"""),
)
"""Each matches the version of an image, with its key. Its group is that text without the version."""
_CHART_VERSION = "version:"


def unread_files(
    revision: Revision, manifests: Sequence[Source], request: Request, searched: Sequence[str] = ()
) -> Iterator[FileVerdict]:
    """Yield "not judged" for each changed file of production that lies outside of the `searched` folders.

    The caller leaves out those that a named source has read. `manifests` are those of the run.
    """
    exclusion = TrackedExclusion(request.exclude)
    folders = [place if os.path.isdir(place) else os.path.dirname(place) or os.curdir for place in request.places]
    for path in revision.changed if revision.commit else ():
        if path.endswith(_PROSE) or exclusion.leaves_out_path_or_parent(path):
            continue
        folder = os.path.dirname(path)
        is_in_run = includes_folder(folders, folder)
        if is_manifest(os.path.basename(path)):
            is_above_run = any(includes_folder([folder], place) for place in folders)
            if request.stand_in and (is_in_run or is_above_run) and _is_edited_manifest(path, revision):
                advice = f"run without --from, with `from: auto` in the manifest; {_how_to_exclude(path, request)}"
                yield FileVerdict(shown_path(path), "not-judged", "--from reads no manifest", advice)
        elif is_in_run and not includes_folder(searched, folder) and _changes_production(path, revision, request):
            reason, how_to_read = _why_unread(path, manifests, request)
            # A whole folder, so that its files share one line. But not one that has a manifest.
            has_manifest = any(includes_folder([folder], os.path.dirname(source.name)) for source in manifests)
            left_out = path if has_manifest else os.path.join(folder, "")
            advice = f"{how_to_read}; {_how_to_exclude(left_out, request)}"
            yield FileVerdict(shown_path(path), "not-judged", reason, advice)


def _is_edited_manifest(path: str, revision: Revision) -> bool:
    """Return whether a search would find the manifest, and the change edits more than its comments."""
    from archlint.engine.comparing.edits.comments import changes_only_comments

    return is_discovered(revision.from_root(path)) and not changes_only_comments(path, revision)


def _changes_production(path: str, revision: Revision, request: Request) -> bool:
    """Return whether the file seems to deploy production, and the change is more than a new image or a comment."""
    from archlint.importers.selection.forms import forms_by_name

    name = revision.from_root(path)
    if not (forms := forms_by_name(name)):
        return False
    from archlint.engine.comparing.edits.lines import ChangedFile

    file = ChangedFile(path, revision)
    texts = "\n".join(file.old), "\n".join(file.new)
    if not any(form.has_own_file(name, text) for form in forms for text in texts):
        return False
    return _settings_in(file.old, name) != _settings_in(file.new, name) and _is_of_production(path, revision, request)


def _settings_in(lines: Iterable[str], name: str) -> list[str]:
    """Return the lines without comments, alignment, and the versions that each release changes."""
    settings = []
    for line in lines:
        if not _COMMENT_LINE.match(line) and not (name.endswith("Chart.yaml") and line.startswith(_CHART_VERSION)):
            setting = re.sub(r"(?<=\S)\s+", " ", line.partition(" # ")[0]).rstrip()
            for tag in _IMAGE_TAGS:
                setting = tag.sub(r"\1", setting)
            settings.append(setting)
    return settings


def _is_of_production(path: str, revision: Revision, request: Request) -> bool:
    """Return False if the path or `roles` show tests, examples, another environment, or secrets."""
    from archlint.engine.comparing.accounting.unused_files import UnusedFiles, holds_secrets
    from archlint.engine.live.choice import configured_choice
    from archlint.files.inventory import Contents

    roles = configured_choice(request.configurations.of_run()).roles if request.configurations else ()
    unused = UnusedFiles(revision, Contents(), Contents(), roles, is_chosen=False)
    return not holds_secrets(path) and unused.by_name(path) is None


def _why_unread(path: str, manifests: Sequence[Source], request: Request) -> tuple[str, str]:
    """Return why the run has not read a deployment file, and the line that has it read."""
    if request.stand_in is not None:
        return "--from does not name it", "to have it read, use `--from auto`"
    folder = os.path.dirname(path)
    own = [source for source in manifests if not source.is_other]
    if not own:
        return "no manifest names it", "to have it read, add `--from auto`"
    nearest = max(own, key=lambda source: _closeness(os.path.realpath(os.path.dirname(source.name)), folder))
    home = os.path.realpath(os.path.dirname(nearest.name))
    shared = os.path.commonpath([home, folder])
    line = "from: auto" if shared == home else f"from: {{auto: {relative_path(shared, home)}}}"
    reason = "`from` does not name it" if is_live(nearest) else "a manifest without `from` reads no deployment file"
    return reason, f"to have it read, write `{line}` in {nearest.name}"


def _closeness(home: str, folder: str) -> tuple[int, int]:
    """Return a sort key that is highest for the folder of a manifest that is nearest to the other folder."""
    return len(os.path.commonpath([home, folder])), -len(home)


def _how_to_exclude(path: str, request: Request) -> str:
    """Return the line of the configuration with which no later run names this file, or this folder."""
    files = request.configurations.of_run().files if request.configurations else ()
    configuration = next((file.path for file in files if not file.plugin), "archlint.toml")
    pattern = relative_path(path, os.path.realpath(os.path.dirname(configuration))) + "/" * path.endswith(os.sep)
    return f'to hear no more of it, write `exclude = ["{pattern}"]` in {shown_path(os.path.abspath(configuration))}'
