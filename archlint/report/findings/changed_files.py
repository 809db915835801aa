"""Writes the lines about changed deployment files that were not checked or are unused."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import chain, zip_longest

from msgspec.structs import replace

from archlint.common.phrases import as_sentence, first_few
lazy from archlint.engine.findings.results import FileVerdict, Report

_FILES_NAMED = 5
_PARTS_NAMED = 5


def unchecked_file_line(verdict: FileVerdict, files: str = "") -> str:
    """Return why a file was not checked, with advice. `files` replaces the name of the file."""
    # A backtick in a file name would pair up with one in the advice, and garble the line to paste.
    names = (files or verdict.file).replace("`", r"\x60")
    return f"Not checked: {names} ({verdict.reason}). {as_sentence(verdict.full_advice)}"


def unchecked_file_lines(report: Report, most: int | None = None, most_files: int = _FILES_NAMED) -> Iterator[str]:
    """Yield a line for each unchecked file, then advice on excluding them.

    With `most`, yield a summary instead: a line for each of the first `most` reasons, naming up to `most_files` files.
    It omits files that only wait for an answer, because the caller shows those questions.
    """
    is_summary = most is not None
    listed = report.unchecked_files if is_summary else report.not_judged
    # The advice on `exclude` is the same for all files, so it is shown once, at the end.
    verdicts = [replace(verdict, exclude_step="") for verdict in listed]
    if most is None:
        yield from map(unchecked_file_line, verdicts)
    else:
        yield from _grouped_lines(verdicts, most, most_files)
    step = next((verdict.exclude_step for verdict in report.not_judged if verdict.exclude_step), "")
    if step:
        yield short_exclude_step(step, report) if is_summary else as_sentence(step)


def short_exclude_step(step: str, report: Report) -> str:
    """Return the sentence with the `exclude` line, or where to find it if it names too many parts for a summary."""
    count = len(report.unread_part_ids)
    if count <= _PARTS_NAMED:
        return as_sentence(step)
    pointer = f"To stop reporting all {count:,} of these, use the `exclude` line that `--format concise` prints."
    return f"{pointer} That also hides later risks there." if report.since else pointer


def _grouped_lines(verdicts: Sequence[FileVerdict], most: int, most_files: int) -> Iterator[str]:
    by_reason: dict[tuple[str, str], list[FileVerdict]] = {}
    for verdict in verdicts:
        by_reason.setdefault((verdict.reason, verdict.advice), []).append(verdict)
    groups = list(by_reason.values())
    for group in groups[:most]:
        keys_by_rank = chain.from_iterable(zip_longest(*(verdict.edited_keys for verdict in group)))
        keys = tuple(dict.fromkeys(filter(None, keys_by_rank)))
        yield unchecked_file_line(replace(group[0], edited_keys=keys), _file_names(group, most_files))
    if rest := sum(map(len, groups[most:])):
        yield f"Not checked: {rest:,} more (`--format concise` lists all)."


def unused_lines(report: Report) -> Iterator[str]:
    """Yield one line that names the changed files that nothing deploys, if there are any."""
    unused = [verdict for verdict in report.since.files if verdict.status == "unused"] if report.since else []
    # The author of the change may believe that these files are deployed.
    if unused:
        reason = unused[0].reason if len({verdict.reason for verdict in unused}) == 1 else "nothing deploys them"
        yield f"Unused, so not compared: {_file_names(unused)} ({reason})."


def _file_names(verdicts: Sequence[FileVerdict], most: int = _FILES_NAMED) -> str:
    """Return the names of the first files, and how many more there are."""
    return first_few([verdict.file for verdict in verdicts], most)
