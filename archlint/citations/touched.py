"""The records of what a change does to one citation."""

from __future__ import annotations

from archlint.citations.following import FollowedSpan
from archlint.citations.locating import LostReason
from archlint.citations.source_files import CodeFile
from archlint.citations.spans import CodeSpan
from archlint.manifest.citations import CitedValue
from archlint.manifest.text.problems import Path
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class CodeVerdict:
    """What has happened to the value at `path`. Without a `happening`, it still holds.

    `span` is where the value is now, `evidence` is the code that shows the happening, and `target` is the path and
    line of its call. `numbers` are the old and the new manifest value. With `covers_own_retries`, a key only differs
    when the whole function runs again.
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


@dataclass(frozen=True, slots=True)
class EditedCitation:
    """Cited code that the change edits. `cited` is that code as it was when the citation was written.

    With `is_related`, the code isn't the cited line, but the value depends on it. If it `is_indirect`, its edit may
    not concern the value, like that of one of a constant's several uses. Without a `verdict`, only text was compared.
    """

    value: CitedValue
    cited: CodeSpan
    followed: FollowedSpan
    is_related: bool = False
    is_indirect: bool = False
    verdict: CodeVerdict | None = None

    @property
    def still_holds(self) -> bool:
        return self.verdict is not None and not self.verdict.happening

    @property
    def evidence(self) -> CodeSpan | None:
        """Return the code that a confirmation must cite, or None if it is gone."""
        return (self.verdict.evidence if self.verdict else None) or self.followed.new


@dataclass(frozen=True, slots=True)
class UnlocatedCitation:
    """A citation whose `file` changes, while it isn't known which code it means."""

    value: CitedValue
    file: CodeFile
    why: LostReason

    @property
    def still_holds(self) -> bool:
        return False


Touched = EditedCitation | UnlocatedCitation
