"""Why a live manifest has no draft."""

from __future__ import annotations

from archlint.manifest.text.problems import Problem


class JoinError(Exception):
    """A manifest cannot be joined with its files. `is_unread` means that the files of `from` cannot be read."""

    def __init__(self, problems: list[Problem], is_unread: bool = False) -> None:
        super().__init__(problems[0].message)
        self.problems = problems
        self.is_unread = is_unread
