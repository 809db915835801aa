"""Errors that the user has to fix. They are shown without a traceback, and the exit code is 2."""

from __future__ import annotations

from collections.abc import Iterable


class UsageError(Exception):
    """Wrong usage or configuration. The message is for the user: what is wrong and what to write.

    `lines` are what a terminal shows. An error with several mistakes, or with excerpts of a file, passes its own.
    """

    def __init__(self, message: str, lines: Iterable[str] = ()) -> None:
        super().__init__(message)
        self.lines = tuple(lines) or (f"error: {message}",)


class NoManifestError(UsageError):
    """A run found nothing to check in any of `places`."""

    def __init__(self, message: str, places: tuple[str, ...]) -> None:
        super().__init__(message)
        self.places = places
