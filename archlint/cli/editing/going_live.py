"""`archlint init --live` for a manifest that exists."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

from archlint.cli.editing.changed_lines import changed_lines
from archlint.cli.editing.requests import request_of_check
from archlint.cli.editing.writing import save_edits
from archlint.cli.output import options_for_terminal, show_notes, to_stdout
from archlint.cli.progress import progress
from archlint.common.phrases import first_few
from archlint.editing.fixes import Fixer
from archlint.editing.going_live import FromValue, is_lost_in_all_files, made_live, unchanged_error
from archlint.engine import exit_codes
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registration import load_registry
from archlint.engine.reporting.causes import distinct_findings, is_mismatch
from archlint.engine.texts import find_manifests, read_sources
from archlint.files.boundary import contains
from archlint.files.discovery import Source, display_name
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.live_manifests import is_live
from archlint.files.paths import relative_path
from archlint.files.shell import shell_words
from archlint.importers.importing import AUTO
from archlint.manifest.layers import FROM
from archlint.manifest.text.decoding import decode_text
from archlint.manifest.text.reader import read
from archlint.report import RenderOptions
from archlint.report.findings.mismatches import mismatch_block
from archlint.report.style import visible

FromOptions = Callable[[str, str], FromValue]
"""Returns the `from` that the command line means, given the manifest's folder and the folder to search."""


def existing_manifest(path: str) -> str | None:
    """Return the manifest at or below the path, or None. Raises UsageError if it could be one of several."""
    names = _manifests_below(path)
    return _only([name for name in names if _is_same_folder(_folder_of(name), path)] or names)


def _manifests_below(path: str) -> list[str]:
    try:
        return [display_name(found) for found in find_manifests(request_of_check((path,)))]
    except NoManifestError:
        return []


def _only(names: list[str]) -> str | None:
    if len(names) > 1:
        raise UsageError(
            f"found several manifests: {first_few(names, 3)}. Name one, as in "
            f"`archlint init --live {shell_words(names[0])}`, or first create a new one with `archlint init --empty`"
        )
    return next(iter(names), None)


def manifest_above(folder: str, from_options: FromOptions) -> str | None:
    """Return the nearest manifest between the folder and the current one, unless it is live for other files."""
    below = Path(relative_path(os.path.realpath(folder), os.path.realpath(os.curdir)))
    for parent in () if os.pardir in below.parts else below.parents:
        if names := _manifests_in(str(parent)):
            return _only([name for name in names if _may_read(name, folder, from_options)])
    return None


def _manifests_in(folder: str) -> list[str]:
    return [name for name in _manifests_below(folder) if _is_same_folder(_folder_of(name), folder)]


def _may_read(name: str, folder: str, from_options: FromOptions) -> bool:
    """Return whether the manifest reads no files yet, reads this folder, or has a `from: auto` that fails it."""
    request = request_of_check((name,))
    (source,) = read_sources(request)
    declared = _declared_from(source)
    if declared == AUTO:
        return is_lost_in_all_files(source, request, folder)
    if isinstance(declared, Mapping) and relative_path(folder, _folder_of(name)) in declared.values():
        return True
    return declared in (None, from_options(_folder_of(name), folder))


def go_live(name: str, folder: str | None, from_options: FromOptions, has_options: bool, slo: str | None) -> int:
    """Make the manifest live, print the changed lines and what is left to decide, and return the exit code.

    It reads the deployment files in its own folder, or if there are none, those in `folder`. If `folder` is below
    its own, it reads only that. Without a `folder`, the fallback is the current one.
    """
    request = request_of_check((name,))
    fixer = Fixer(request, load_registry(rules=request.rules, deferred=True))
    (before,) = fixer.sources
    own_folder = _folder_of(name)
    is_below = folder is not None and contains(os.path.realpath(own_folder), os.path.realpath(folder))
    folder = folder or os.curdir
    is_narrowed = is_below and not _is_same_folder(own_folder, folder)
    folders = [folder] if is_narrowed or _is_same_folder(own_folder, folder) else [own_folder, folder]
    choices = [from_options(own_folder, searched) for searched in folders]
    declared = _declared_from(before)
    replaces_from = is_narrowed and declared == AUTO
    if declared and not replaces_from and (declared in choices or not has_options):
        choices = [declared]
    with progress("importing"):
        finds_application = not (declared or has_options or is_narrowed)
        live = made_live(
            before, fixer.request, choices, slo, replaces_from=replaces_from, finds_application=finds_application
        )
        if live is None:
            raise UsageError(
                f"no deployed components found in {' or '.join(folders)}, so {name} was not changed. "
                "Run this in the folder that has the deployment files, and name the manifest"
            )
        report = fixer.go_live([live])
    if error := next((finding for finding in report.findings if finding.code in MANIFEST_ERRORS), None):
        raise unchanged_error(name, error.message)
    (after,) = fixer.sources
    save_edits({name: decode_text(after.content)[0]})
    show_notes([note.text for note in fixer.notes])

    arguments = () if _is_same_folder(own_folder, os.curdir) else (name,)
    options = options_for_terminal("auto", RenderOptions(fix_arguments=arguments))
    lines = [*map(visible, _changes(before, after)), ""]
    if mismatches := distinct_findings(filter(is_mismatch, report.findings)):
        lines += [line for finding in mismatches for line in mismatch_block(finding, options)][:-1]
    else:
        lines.append(visible(f"next: archlint check {' '.join(map(shell_words, arguments))}".rstrip()))
    to_stdout("".join(f"{line}\n" for line in lines))
    return exit_codes.CLEAN


def _declared_from(source: Source) -> FromValue | None:
    data = read(source.content, source.name).data if is_live(source) else None
    return data.get(FROM) if data else None


def _changes(before: Source, after: Source) -> Iterator[str]:
    """Yield the sentence that says whether the manifest changed, then the changed lines."""
    if before == after:
        yield f"{before.name} is already live"
        return
    yield f"{after.name} now reads your deployment files on every run:"
    yield from changed_lines(before, after)


def _folder_of(name: str) -> str:
    return os.path.dirname(name) or os.curdir


def _is_same_folder(first: str, second: str) -> bool:
    return os.path.realpath(first) == os.path.realpath(second)
