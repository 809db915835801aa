"""The records of what a change does to one citation."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.citations import CitedValue
from archlint.manifest.text.problems import Path
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.locating import LostReason
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import CodeSpan, span_of


class CodeVerdict(Struct, frozen=True):
    """What has happened to the value at `path`. Without a `happening`, it still holds.

    `span` is where the value is now, `evidence` is the code that shows the happening, and `target` is the path and
    line of its call. `numbers` are the old and the new manifest value. With `covers_own_retries`, a key only differs
    when the whole function runs again. With `is_about_other_use`, the edit is of another statement that has the key.
    """

    path: Path
    happening: str = ""
    is_broken: bool = False
    span: CodeSpan | None = None
    evidence: CodeSpan | None = None
    target: tuple[str, int] | None = None
    numbers: tuple[int | float | str, ...] = ()
    may_be_secret: bool = False
    covers_own_retries: bool = False
    is_about_other_use: bool = False


class EditedCitation(Struct, frozen=True):
    """Cited code that the change edits. `cited` is that code as it was when the citation was written.

    With `is_related`, the code isn't the cited line, but the value depends on it. If it `is_indirect`, its edit may
    not concern the value, like that of one of a constant's several uses. Without a `verdict`, only text was compared,
    and `why_watched` may say what ended the verification. `drops_key` means that the declared key is certainly gone.
    """

    value: CitedValue
    cited: CodeSpan
    followed: FollowedSpan
    is_related: bool = False
    is_indirect: bool = False
    verdict: CodeVerdict | None = None
    why_watched: str = ""
    drops_key: bool = False

    @property
    def still_holds(self) -> bool:
        return self.verdict is not None and not self.verdict.happening

    @property
    def evidence(self) -> CodeSpan | None:
        """Return the code that a confirmation must cite, or None if it is gone."""
        return (self.verdict.evidence if self.verdict else None) or self.followed.new


class UnlocatedCitation(Struct, frozen=True):
    """A citation whose `file` changes, while it isn't known which code it means."""

    value: CitedValue
    file: CodeFile
    why: LostReason

    @property
    def still_holds(self) -> bool:
        return False


Touched = EditedCitation | UnlocatedCitation


def without_repeats(touched: Sequence[Touched]) -> list[Touched]:
    """Return the edits without the doubts about a statement whose edit another citation reports."""
    edits = [edit for edit in touched if isinstance(edit, EditedCitation) and not edit.still_holds]
    doubts = [edit for edit in edits if edit.verdict and edit.verdict.is_about_other_use]
    places = [(edit.followed.file.path, edit.followed.line - 1) for edit in edits if edit not in doubts]

    def is_repeat(doubt: EditedCitation) -> bool:
        span = doubt.evidence
        return span is not None and any(path == span.file.path and line in span.lines for path, line in places)

    repeats = list(filter(is_repeat, doubts))
    return [edit for edit in touched if edit not in repeats]


def edit_with(verdict: CodeVerdict, value: CitedValue, span: CodeSpan, follower: Follower) -> EditedCitation:
    """Return the edit for a verdict. It is reported at its evidence, or else where the deleted code was."""
    if not verdict.happening:
        return EditedCitation(value, span, FollowedSpan(span, span.file), verdict=verdict)
    followed = follower.follow(span)
    evidence = verdict.evidence
    if evidence is None:
        return EditedCitation(value, span, followed, verdict=verdict)
    if evidence.has_fingerprint(value.citation.fingerprint):
        # A confirmation must differ from the citation, so it also covers the line above.
        start = max(evidence.file.code_lines(range(evidence.lines.start)), default=0)
        verdict = replace(verdict, evidence=span_of(evidence.file, range(start, evidence.lines.stop)))
    is_cited_line = any(place and evidence.overlaps(place) for place in (verdict.span, followed.new))
    if verdict.span or followed.new or not verdict.is_broken:
        followed = FollowedSpan(span, evidence.file, evidence)
    return EditedCitation(value, span, followed, is_related=bool(verdict.span) and not is_cited_line, verdict=verdict)
