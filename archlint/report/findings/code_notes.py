"""Writes the lines about cited code, new work and stale origins."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import as_sentence, counted, first_few, listed
from archlint.production.blind_spots import how_to_paste
lazy from archlint.engine.findings.code_notes import CodeNote, OriginAudit, WatchedValue
lazy from archlint.engine.findings.results import Report

_STALE_NAMED = 3
_NEW_WORK_SHOWN = 10
_NEW_WORK = {
    "job": "a new job ({place}). If it writes anywhere, describe it",
    "schedule": "a new schedule ({place}). Describe its job",
    "retry": "a new retry ({place}). Declare its attempts",
    "option": "a job option that archlint doesn't know ({place}). Declare any attempts that it adds",
    "write": "a new write to another service ({place}). Describe the call",
    "payment": "a new payment ({place}). Describe the call and its idempotency key",
}
_RISKIEST_WORK = ("payment", "retry")
_DOUBTS = {
    "guard": "a retry may repeat the write at {place}, and archlint can't evaluate its guard. "
    "Send a stable idempotency key. If a second attempt skips the write,",
    "retry-option": "a retry may repeat the write at {place}, and archlint can't evaluate its job's retry option. "
    "Send a stable idempotency key. If the job runs only once,",
    "job-option": "archlint doesn't know the job option at {place}, and that job writes without a stable "
    "idempotency key. Send one. If the option causes no retries,",
    "effect": "the write at {place} is retried without a stable idempotency key. "
    "Send one. If repeating the write changes nothing,",
}
_CHANGE_TEMPLATES = {
    "changed": "Code changed: {place}, which implements {values}.{happening} "
    "Check that the manifest is still right ({declared_at}).",
    "replaced": "Code changed: {place}, which sets {values}, changes from {before} to {after}. "
    "The manifest has the old value ({declared_at}).",
    "removed": "Code removed: {place}, which implemented {values}.{happening} "
    "Update {declared_at}, or point it to the code's new place.",
    "unreadable": "Code not read: {file} {detail}, so {values} can't be verified ({declared_at}).",
    "no-code": "Wrong line: the manifest points to {place} for {values}, but it has no such code ({declared_at}).",
    "no-number": "Wrong line: the manifest points to {place} for {values}, but it doesn't have that number "
    "({declared_at}). Point to the line that sets it, or add the arithmetic after a comma.",
    "confirmed": "Confirmed: {values} still holds after {place} changed, according to the author.",
    "missing": "Not protected: the manifest points to missing code at {detail}. "
    "`archlint check --show-unknown` lists all.",
    "dropped": "No longer verified: the manifest stops pointing to {file} for {values}, "
    "so changes to that code aren't checked.",
}
_STALE_TEMPLATES = {
    "changed": "{place} changed",
    "removed": "the code at {place} is gone",
    "unreadable": "{file} {detail}",
    "no-code": "{place} has no code",
    "no-history": "{place} has neither a fingerprint nor a history",
}


def change_note_line(note: CodeNote) -> str:
    if _is_doubt(note):
        doubt = _filled(_DOUBTS[note.detail], note)
        return f"Possible duplicate: {doubt} add the comment `archlint: ignore[CHG011] REASON` above it."
    if note.kind == "new-work":
        return f"Not in the manifest: {_filled(_NEW_WORK[note.detail], note)}, and list this line under `origins`."
    untried = " archlint couldn't finish testing the effect." if note.is_untried else ""
    now = "now " if note.kind == "confirmed" else ""
    watched = f" It is {now}only watched, because {note.why_watched}." if note.why_watched else ""
    return _filled(_CHANGE_TEMPLATES[note.kind], note) + untried + watched + _how_to_confirm(note)


def change_note_lines(report: Report, *, lists_all: bool = True) -> list[str]:
    """Return the lines about a change's cited code, and then those about its new work."""
    return [*cited_code_lines(report), *new_work_lines(report, lists_all=lists_all)]


def cited_code_lines(report: Report) -> list[str]:
    notes = report.since.code_notes if report.since else ()
    return [change_note_line(note) for note in notes if note.kind != "new-work" or _is_doubt(note)]


def new_work_lines(report: Report, *, lists_all: bool) -> list[str]:
    """Return a line for each note on new work. Without `lists_all`, one line counts those beyond the first ten."""
    notes = [note for note in report.code_notes if note.kind == "new-work" and not _is_doubt(note)]
    if lists_all or len(notes) <= _NEW_WORK_SHOWN:
        return list(map(change_note_line, notes))
    notes.sort(key=lambda note: note.detail not in _RISKIEST_WORK)
    rest = counted(len(notes) - _NEW_WORK_SHOWN, "more place")
    return [
        *map(change_note_line, notes[:_NEW_WORK_SHOWN]),
        f"Not in the manifest: {rest} with a new job, retry or write (`--format concise` lists all).",
    ]


def stale_origin_line(note: CodeNote) -> str:
    (value,) = note.values
    label = "Unverified" if note.kind == "no-history" else "Stale"
    advice = _how_to_confirm(note) or " Check the value, and cite the line that sets it now."
    return f"{label} origin of {value.label} ({value.file}:{value.line}): {_why_stale(note)}.{advice}"


def stale_origin_lines(audit: OriginAudit, *, lists_all: bool) -> Iterator[str]:
    """Yield how many values are protected, and then each watched and stale one, or a line that counts the stale."""
    if audit.total:
        labels = {"watched": "only watched"}
        yield f"Cited values: {', '.join(f'{count:,} {labels.get(level, level)}' for level, count in audit.counts)}."
    stale = [note for note in audit.notes if note.kind != "no-history"]
    if lists_all:
        yield from map(_watched_line, audit.watched)
        yield from map(stale_origin_line, stale)
    elif stale:
        reasons = first_few(list(dict.fromkeys(map(_why_stale, stale))), _STALE_NAMED, "; ")
        yield f"Stale origins: {len(stale):,} of {audit.total:,} ({reasons}). `--show-unknown` lists all."
    if unverified := len(audit.notes) - len(stale):
        yield (
            f"Unverified origins: {unverified:,} of {audit.total:,} have neither a fingerprint nor a git history. "
            "Run `archlint check --fix` once in a full clone."
        )


def _is_doubt(note: CodeNote) -> bool:
    """Return whether the note is on a retried write that may be safe. These notes need no manifest."""
    return note.kind == "new-work" and note.detail in _DOUBTS


def _watched_line(watched: WatchedValue) -> str:
    return f"Only watched: {watched.value.label} at {watched.file}:{watched.line}, because {watched.reason}."


def review_counts(notes: Sequence[CodeNote]) -> list[str]:
    """Return the non-zero counts of a change's code notes, such as "2 places in the code to check"."""
    to_review = sum(note.needs_review for note in notes)
    confirmed = sum(note.kind == "confirmed" for note in notes)
    counts = [f"{counted(to_review, 'place')} in the code to check"] if to_review else []
    return [*counts, f"{counted(confirmed, 'code change')} confirmed"] if confirmed else counts


def _why_stale(note: CodeNote) -> str:
    if note.happening:
        return f"at {note.file}:{note.line}, {note.happening}"
    return _filled(_STALE_TEMPLATES[note.kind], note)


def _filled(template: str, note: CodeNote) -> str:
    before, after = note.numbers or ("", "")
    return template.format(
        place=f"{note.file}:{note.line}",
        file=note.file,
        detail=note.detail,
        happening=f" {as_sentence(note.happening)}" if note.happening else "",
        values=listed([value.label for value in note.values] or [""]),
        declared_at=", ".join(dict.fromkeys(f"{value.file}:{value.line}" for value in note.values)),
        before=before,
        after=after,
    )


def _how_to_confirm(note: CodeNote) -> str:
    purpose = "To update the value" if note.updates_value else "If it still holds"
    return f" {purpose}, {how_to_paste(note.origin_lines)}." if note.origin_lines else ""
