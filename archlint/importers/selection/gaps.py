"""Describes a part of production that an importer skips."""

from __future__ import annotations

from archlint.files.inventory import Entry
from archlint.importers.reading.extents import Extent
from archlint.records import dataclass

REVIEW_ADVICE = "review the change manually"


@dataclass(frozen=True, slots=True)
class Gap:
    """A skipped part of production, for `Repository.skip` or `Sources.skip`. The gate passes no edit of its inputs.

    Reports list it under `path` and `form`, a singular noun such as "Helm chart". `reason` quotes no value. The other
    fields without a description are those of `Entry`.
    """

    path: str
    form: str
    reason: str
    advice: str = ""
    is_refused: bool = False
    subject: str = ""
    is_other_version: bool = False
    fed_by: Extent | None = None
    """The lines and files that decide what it deploys. None means everything at `path`."""
    file_form: str = ""
    """For a folder: the row of `unread_forms.tsv` that says which of its files count."""

    @classmethod
    def in_lines(
        cls, lines: Extent, reason: str, advice: str = REVIEW_ADVICE, *, is_other_version: bool = False
    ) -> Gap:
        """Return a gap that hides no whole component. It has no `form`, so it is only reported if it is edited."""
        return cls("", "", reason, advice, is_other_version=is_other_version, fed_by=lines)

    @property
    def entry(self) -> Entry:
        return Entry(
            self.path,
            "unread",
            self.form,
            reason=self.reason,
            advice=self.advice,
            is_refused=self.is_refused,
            is_other_version=self.is_other_version,
            subject=self.subject,
        )
