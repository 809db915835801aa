"""`archlint check --fix` and `--diff`."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator, Sequence
from difflib import unified_diff
from pathlib import Path

from archlint.cli.editing.pasted_answers import describe_recording
from archlint.cli.output import refuse_read_only, to_files, to_stderr, to_stdout
from archlint.editing.fixes import fixed
from archlint.editing.pasting import record_answers, with_answers, without_printed_comments
from archlint.editing.typo_fixes import count_fixable_errors
from archlint.engine import exit_codes
from archlint.engine.findings.results import Report
from archlint.engine.gate.suppression.spent_ignores import without_spent_ignores
from archlint.engine.linting import check_sources, load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.teams.coverage import without_findings_in_copies
from archlint.engine.teams.reading import read_with_others
from archlint.engine.texts import read_sources
from archlint.files.discovery import Source, display_name, may_cite_code
from archlint.files.errors import UsageError
from archlint.files.live_manifests import is_live
from archlint.files.tree import DISK
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.report.style import visible


def fix(request: Request) -> bool:
    """Apply all fixes to the files, print the name of each changed file, and return whether there is one."""
    if request.stdin is not None:
        raise UsageError("--fix can't edit standard input; use --diff instead")
    changes, answer_lines = _changes(request, "recorded")
    changes = [(before, after) for before, after in changes if _is_on_disk(before)]
    on_disk = set(filter(_is_on_disk, answer_lines))
    for _, after in changes:
        refuse_read_only(after.name)
    to_files({after.name: after.content for _, after in changes})
    for lines in (lines for source, lines in answer_lines.items() if source in on_disk):
        to_stderr("\n".join(lines))
    for _, after in changes:
        to_stderr(visible(f"fixed {after.name}"))
    return bool(changes)


def _is_on_disk(source: Source) -> bool:
    """Return whether the disk has this text. A hook may have read a file that is not checked out."""
    return DISK.is_file(source.name) and DISK.content(source.name) == source.content


def show_difference(request: Request) -> int:
    """Print the diff that `--fix` would apply, and return the exit code: 1 if there is something to fix."""
    changes, answer_lines = _changes(request, "would record")
    for lines in answer_lines.values():
        to_stderr("\n".join(lines))
    to_stdout("".join(without_credentials(line) for before, after in changes for line in _diff_lines(before, after)))
    return exit_codes.FINDINGS if changes else exit_codes.CLEAN


def fixable_errors(request: Request) -> int:
    """Return how many errors of the manifests `--fix` would correct."""
    try:
        sources = read_sources(request)
        recordings = record_answers(sources, request)
        rests = [recordings[source].rest if source in recordings else source for source in sources]
        answers = sum(len(recording.recorded) for recording in recordings.values())
        return answers + count_fixable_errors(rests, request)
    except UsageError:  # `--fix` would stop there too
        return 0


def _changes(request: Request, verb: str) -> tuple[list[tuple[Source, Source]], dict[Source, list[str]]]:
    """Return each file that the fixes change, before and after, and the lines to print about its pasted answers."""
    if request.is_what_if:
        raise UsageError("--fix and --diff can't be used with --set or --scale-load")
    registry = load_registry(rules=request.rules, deferred=True)
    request, manifests = read_with_others(request)
    settings_of = settings_finder(request, registry)
    before = [source for source in manifests if not source.is_other]

    def check(sources: Sequence[Source]) -> Report:
        """Check the own manifests among the other systems: an ignore may be for the load that these send."""
        report = check_sources([*sources, *request.others.copies], request, settings_of, registry)
        return without_findings_in_copies(report, request.others)

    recordings = record_answers(before, request)
    unanswered = [recordings[source].unanswered if source in recordings else source for source in before]
    questions = check(unanswered).questions if recordings else ()
    recordings = {source: without_printed_comments(recordings[source], questions, request) for source in recordings}
    answer_lines = {source: list(describe_recording(recordings[source], questions, verb)) for source in recordings}
    after = fixed(with_answers(before, recordings), request, check)
    if any(map(may_cite_code, after)):
        from archlint.editing.fingerprints import with_fingerprints

        after = with_fingerprints(after, request.tree)
    change_checks = {
        name for check in registry.checks if check.subject in CHANGE_SUBJECTS for name in (check.code, check.name)
    }
    deployed = list(_commented_files(after, request, registry))
    after = [without_spent_ignores(source, change_checks) for source in (*after, *deployed)]
    return [pair for pair in zip((*before, *deployed), after, strict=True) if pair[0] != pair[1]], answer_lines


def _commented_files(manifests: Sequence[Source], request: Request, registry: Registry) -> Iterator[Source]:
    """Yield the deployment files of live manifests that may have `archlint:` comments."""
    # In another file, such as a README, an ignore may be an example.
    drafts = load_and_link(manifests, request, registry).drafts.of.values() if any(map(is_live, manifests)) else ()
    names = {os.path.realpath(path): display_name(Path(path)) for draft in drafts for path in draft.drawn_from}
    for name in (name for name in names.values() if DISK.is_file(name) and not DISK.is_link(name)):
        if b"archlint:" in (content := DISK.content(name)).replace(b"\0", b""):  # UTF-16 has zeros in between
            yield Source(name, content)


def _diff_lines(before: Source, after: Source) -> Iterator[str]:
    old, new = (re.findall(r".*\n|.+", decode(source.content)[0]) for source in (before, after))
    for line in unified_diff(old, new, before.name, after.name):
        yield line if line.endswith("\n") else f"{line}\n\\ No newline at end of file\n"
