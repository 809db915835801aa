"""`archlint init --live` for a manifest that exists."""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterator
from difflib import SequenceMatcher

from archlint.cli.editing.requests import request_of_check
from archlint.cli.editing.writing import save_edits
from archlint.cli.output import options_for_terminal, show_notes, to_stdout
from archlint.cli.progress import progress
from archlint.common.phrases import first_few
from archlint.editing.fixes import Fixer
from archlint.editing.going_live import FromValue, made_live, unchanged_error
from archlint.engine import exit_codes
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.registration import load_registry
from archlint.engine.reporting.causes import distinct_findings, is_mismatch
from archlint.engine.texts import find_manifests
from archlint.files.discovery import Source, display_name
from archlint.files.errors import NoManifestError, UsageError
from archlint.files.live_manifests import is_live
from archlint.files.shell import shell_words
from archlint.manifest.layers import FROM
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode_text
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.spans import lines_with_ends
from archlint.report import RenderOptions
from archlint.report.findings.mismatches import mismatch_block
from archlint.report.style import visible

FromOptions = Callable[[str, str], FromValue]
"""Returns the `from` that the command line means, given the manifest's folder and the folder to search."""


def existing_manifest(path: str) -> str | None:
    """Return the manifest at or below the path, or None. Raises UsageError if it could be one of several."""
    try:
        names = [display_name(found) for found in find_manifests(request_of_check((path,)))]
    except NoManifestError:
        return None
    names = [name for name in names if _is_same_folder(_folder_of(name), path)] or names
    if len(names) > 1:
        raise UsageError(
            f"found several manifests: {first_few(names, 3)}. Name one, as in "
            f"`archlint init --live {shell_words(names[0])}`, or first create a new one with `archlint init --empty`"
        )
    return names[0]


def go_live(name: str, folder: str, from_options: FromOptions, has_options: bool, slo: str | None) -> int:
    """Make the manifest live, print the changed lines and what is left to decide, and return the exit code.

    It reads the deployment files in its own folder, or if there are none, those in `folder`.
    """
    request = request_of_check((name,))
    fixer = Fixer(request, load_registry(rules=request.rules, deferred=True))
    (before,) = fixer.sources
    own_folder = _folder_of(name)
    folders = [own_folder] if _is_same_folder(own_folder, folder) else [own_folder, folder]
    choices = [from_options(own_folder, searched) for searched in folders]
    if (declared := _declared_from(before)) and (declared in choices or not has_options):
        choices = [declared]
    with progress("importing"):
        live = made_live(before, fixer.request, choices, slo)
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
    """Yield each removed and each added line, below the first line of the component that it is in."""
    if before == after:
        yield f"{before.name} is already live"
        return
    yield f"{after.name} now reads your deployment files on every run:"
    old = read(before.content, before.name)
    new = read(after.content, after.name)
    shown: set[Path] = set()
    for mark, document, number in _changed_lines(old, new):
        component = (document.spans.path_on(number) or ())[:2]
        place = document.spans.key_place(component) if len(component) == 2 else None
        if place and place.line != number and component not in shown:
            yield f"    {_line(document, place.line)}"
        shown.add(component)
        if line := _line(document, number):
            yield f"  {mark} {line}"


def _changed_lines(old: Document, new: Document) -> Iterator[tuple[str, Document, int]]:
    matcher = SequenceMatcher(None, lines_with_ends(old.text), lines_with_ends(new.text), autojunk=False)
    for tag, old_start, old_end, new_start, new_end in matcher.get_opcodes():
        if tag != "equal":
            yield from (("-", old, index + 1) for index in range(old_start, old_end))
            yield from (("+", new, index + 1) for index in range(new_start, new_end))


def _line(document: Document, number: int) -> str:
    lines = document.spans.lines
    text = document.text[lines.begin(number) :]
    return without_credentials(re.split(r"[\r\n]", text, maxsplit=1)[0].rstrip())


def _folder_of(name: str) -> str:
    return os.path.dirname(name) or os.curdir


def _is_same_folder(first: str, second: str) -> bool:
    return os.path.realpath(first) == os.path.realpath(second)
