"""The verdicts on the changed files."""

from __future__ import annotations

from collections.abc import Iterable
from typing import NamedTuple

lazy from archlint.engine.findings.results import FileVerdict


class FileCoverage(NamedTuple):
    """The verdicts in report order. A file may be unchecked for several reasons, and then has several."""

    verdicts: tuple[FileVerdict, ...] = ()

    @property
    def files(self) -> set[str]:
        return {verdict.file for verdict in self.verdicts}

    def add_if_absent(self, verdicts: Iterable[FileVerdict]) -> FileCoverage:
        """Return the coverage with the verdicts on those files that have none yet."""
        known = self.files
        return FileCoverage((*self.verdicts, *(verdict for verdict in verdicts if verdict.file not in known)))

    def override(self, verdicts: Iterable[FileVerdict]) -> FileCoverage:
        """Return the coverage with the last of these verdicts on each file. Other reasons why it is unchecked stay."""
        added = {verdict.file: verdict for verdict in verdicts}
        kept = (verdict for verdict in self.verdicts if verdict.file not in added or verdict.status == "not-judged")
        return FileCoverage((*kept, *added.values()))
