"""`archlint check --fix` and `--diff`."""

from __future__ import annotations

import os
from collections.abc import Iterator, Sequence
from pathlib import Path

from archlint.cli.editing.pasted_answers import describe_recording
from archlint.cli.output import to_stderr, to_stdout
from archlint.editing.fixes import Fixer, Removal
from archlint.editing.pasting import record_answers
from archlint.editing.typo_fixes import count_fixable_errors
from archlint.engine import exit_codes
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.texts import read_sources
from archlint.files.discovery import Source, display_name, may_cite_code
from archlint.files.errors import UsageError
from archlint.files.live_manifests import is_live
from archlint.files.tree import DISK
from archlint.gate.suppression.spent_ignores import without_spent_ignores
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode_text
from archlint.report.style import visible
lazy from archlint.cli.editing.changed_lines import changed_lines
lazy from archlint.cli.editing.writing import save_edits
lazy from archlint.editing.fingerprints import with_fingerprints
lazy from archlint.editing.lines import difference


def fix(request: Request, *, marks_examples: bool = False) -> bool:
    """Apply all fixes to the files, print what they record, move and remove, and return whether a file changed."""
    if request.stdin is not None:
        raise UsageError("--fix can't edit standard input; use --diff instead")
    all_changes, messages, removals = _changes(request, is_saved=True, marks_examples=marks_examples)
    changes = [(before, after) for before, after in all_changes if _is_on_disk(before)]
    skipped = {before.name for before, _ in all_changes} - {before.name for before, _ in changes}
    save_edits({after.name: _text_of(after) for _, after in changes})
    messages += [(removal.before.name, line) for removal in removals for line in _describe_removal(removal)]
    to_stderr("\n".join(line for file, line in messages if file not in skipped))
    for _, after in changes:
        to_stderr(visible(f"fixed {after.name}"))
    return bool(changes)


def _is_on_disk(source: Source) -> bool:
    """Return whether the disk has this text. A hook may have read a file that is not checked out."""
    return DISK.is_file(source.name) and DISK.content(source.name) == source.content


def show_difference(request: Request, *, marks_examples: bool = False) -> int:
    """Print the diff that `--fix` would apply, and return the exit code: 1 if there is something to fix."""
    changes, messages, _ = _changes(request, is_saved=False, marks_examples=marks_examples)
    to_stderr("\n".join(line for _, line in messages))
    to_stdout("".join(difference(before.name, _text_of(before), _text_of(after)) for before, after in changes))
    return exit_codes.FINDINGS if changes else exit_codes.CLEAN


def fixable_errors(request: Request) -> int:
    """Return how many errors of the manifests `--fix` would correct."""
    try:
        sources = read_sources(request)
        recordings = record_answers(sources, request)
        # Each pasted answer counts as one fix. The other errors are counted in the text without those answers.
        without_answers = [recordings[source].rest if source in recordings else source for source in sources]
        answers = sum(len(recording.recorded) for recording in recordings.values())
        return answers + count_fixable_errors(without_answers, request)
    except UsageError:  # `--fix` would stop there too
        return 0


def _changes(
    request: Request, *, is_saved: bool, marks_examples: bool
) -> tuple[list[tuple[Source, Source]], list[tuple[str, str]], list[Removal]]:
    """Compute all fixes without writing them.

    Return the (before, after) pair of each changed file, the (file name, line) pairs to print, and the removals.
    """
    if request.is_what_if:
        raise UsageError("--fix and --diff can't be used with --set or --scale-load")
    registry = load_registry(rules=request.rules, deferred=True)
    fixer = Fixer(request, registry)
    request = fixer.request
    before = fixer.sources
    messages = []
    for source, recording in fixer.record_answers().items():
        questions = fixer.questions if marks_examples else ()
        messages += [(source.name, line) for line in describe_recording(recording, questions, is_saved=is_saved)]
    fixer.clean_up()
    messages += [(note.file, without_credentials(f"note: {note.text}")) for note in fixer.notes]
    after = fixer.sources
    if any(map(may_cite_code, after)):
        after = with_fingerprints(after, request.tree)
    # Ignores of checks on a change are obsolete once it is merged, in manifests and in deployment files.
    change_checks = {
        name for check in registry.checks if check.subject in CHANGE_SUBJECTS for name in (check.code, check.name)
    }
    deployed = list(_commented_files(after, request, registry))
    spent = [
        Removal("ignores for merged changes", source, without_spent_ignores(source, change_checks))
        for source in (*after, *deployed)
    ]
    pairs = zip((*before, *deployed), (removal.after for removal in spent), strict=True)
    return [(old, new) for old, new in pairs if old != new], messages, [*fixer.removals, *spent]


def _describe_removal(removal: Removal) -> Iterator[str]:
    """Yield each line that lost text, and what is left of it."""
    if removal.before == removal.after:
        return
    yield f"removed {removal.what} from {removal.before.name}:"
    yield from changed_lines(removal.before, removal.after)


def _commented_files(manifests: Sequence[Source], request: Request, registry: Registry) -> Iterator[Source]:
    """Yield the deployment files of live manifests that may have `archlint:` comments."""
    if not any(map(is_live, manifests)):
        return
    # Only imported files count. In any other file, such as a README, an ignore may be an example.
    names_by_real_path = {}
    for draft in load_and_link(manifests, request, registry).drafts.of.values():
        for path in draft.drawn_from:
            names_by_real_path[os.path.realpath(path)] = display_name(Path(path))
    for name in names_by_real_path.values():
        if not DISK.is_file(name) or DISK.is_link(name):
            continue
        content = DISK.content(name)
        if b"archlint:" in content.replace(b"\0", b""):  # UTF-16 has zero bytes between the letters
            yield Source(name, content)


def _text_of(source: Source) -> str:
    return decode_text(source.content)[0]
