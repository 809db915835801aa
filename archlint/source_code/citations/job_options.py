"""Finds the new options of a job whose retry limit is cited, or that writes to another service."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator

from archlint.knowledge.languages import language_of
from archlint.source_code.budget import CITATION_STEPS, limited_to
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.jobs.in_file import names_at, options_of, unread_options
from archlint.source_code.retries.jobs.options import JobOption
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.tracing.terms import CodeLine

_Reader = Callable[[str, str, ApplicationCode], list[JobOption] | None]


class JobOptionChange:
    """The jobs in the file at `path`, before and after a change. Only that file and the `others` are read."""

    def __init__(self, path: str, others: Collection[str], base_files: Snapshot, head_files: Snapshot) -> None:
        language = language_of(path).name
        paths = {path, *others}
        self._path = path
        self._base_code = ApplicationCode(language, paths, lambda name: base_files(name).text)
        self._head_code = ApplicationCode(language, paths, lambda name: head_files(name).text)

    def overriding(self, lines: range, *, is_job_limit: bool) -> CodeLine | None:
        """Return a new option that may override the limit on these lines of the base.

        Unless it is known that this `is_job_limit`, one of the job's limits must be on those lines.
        """
        cited = {(self._path, line) for line in lines}
        for old, new in self._options_at(lines, self._base_code):
            own = {option.spelling for option in old if option.is_limit and not option.lines.isdisjoint(cited)}
            # A limit that is now written in another way is compared by its number.
            is_kept = own <= {option.spelling for option in new}
            for option in _added(old, new) if own or is_job_limit else ():
                if not option.is_known or (option.is_limit and is_kept):
                    return option.place
        return None

    def unknown(self, lines: range) -> CodeLine | None:
        """Return a new, unknown option of an existing job that runs these lines of the head."""
        added = (option for old, new in self._options_at(lines, self._head_code) for option in _added(old, new))
        return next((option.place for option in added if not option.is_known), None)

    def _options_at(self, lines: range, code: ApplicationCode) -> list[tuple[list[JobOption], list[JobOption]]]:
        """Return the old and the new options of each job at these lines."""
        module = code.module(self._path)
        names = names_at(lines, module) if module else []
        try:
            with limited_to(CITATION_STEPS):
                return self._pairs(names, options_of)
        except UNVERIFIABLE:
            return self._pairs(names, lambda *job: list(unread_options(*job)))

    def _pairs(self, names: list[str], read: _Reader) -> list[tuple[list[JobOption], list[JobOption]]]:
        pairs = ((read(name, self._path, self._base_code), read(name, self._path, self._head_code)) for name in names)
        return [(old, new) for old, new in pairs if old is not None and new is not None]


def _added(old: list[JobOption], new: list[JobOption]) -> Iterator[JobOption]:
    spellings = {option.spelling for option in old}
    return (option for option in new if option.spelling not in spellings)
