"""Reads a value from the cited lines of one revision, and compares it with another revision."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cache
from itertools import islice

from msgspec import Struct
from msgspec.structs import replace

from archlint.source_code.entries import counterpart, users_of
from archlint.source_code.readers.key_uses import with_other_uses
from archlint.source_code.readers.outcomes import CodeReading, EditOutcome, Happening, Reader, Standing, worst_of
from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import UnverifiableError
from archlint.source_code.tracing.terms import CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.tracing.tracer import trace_of
from archlint.source_code.unparsed import reject_new_errors, reject_unparsed_lines, reject_unparsed_uses
from archlint.source_code.untraced import with_untraced_edits

_MAX_HOPS = 3
"""How far up from the cited definition its callers are followed."""
_MAX_UNCHANGED_USERS = 3
_MAX_LOADED_FILES = 6


class CodeQuery(Struct, frozen=True):
    """A value on the `lines` of a file. The first of the `readers` that finds one decides what it is.

    If the lines are a helper, its caller may be in the file `used_in`.
    """

    readers: tuple[Reader, ...]
    path: str
    lines: range
    used_in: str = ""

    @property
    def cited(self) -> set[CodeLine]:
        return {(self.path, line) for line in self.lines}


class Verifier:
    """Reads values in the base of a `difference`. It always follows the files in `followed`, or else all changed ones.

    Other files are only parsed if the value itself depends on a name from them. Methods raise UnverifiableError if
    the cited definition can't be traced.
    """

    def __init__(self, difference: CodeDifference, followed: frozenset[str] | None = None) -> None:
        self.difference = difference
        self.code = difference.before
        self._head = difference.after
        self._changed = difference.paths if followed is None else followed
        self.trace = cache(trace_of)
        self._followed_by = cache(self._find_followed)
        self._read = cache(self._find_readings)

    def read(self, query: CodeQuery) -> Sequence[CodeReading]:
        readings = self._read(query, self.visible_for(query))
        for reading in readings:
            reject_unparsed_uses(reading.trace, reading)
        return readings

    def candidates(self, readers: Sequence[Reader], definition: CodeDefinition) -> Sequence[CodeReading]:
        """Return each recognisable value in a definition and its helpers."""
        visible = self._changed | {definition.module.path}
        trace = self.trace(definition, self.code, visible)
        constants = [term for term in trace.unresolved if term.kind != "call" and term.name.isupper()]
        for terms in (constants, trace.unresolved):
            files = visible.union(_files_behind(terms, trace, self.code))
            if readings := first_readings(readers, self.trace(definition, self.code, files), None):
                return readings
        return ()

    def is_edited(self, query: CodeQuery) -> bool:
        """Return whether the head edits the definition on the cited lines, or one that uses it or that it uses."""
        homes = self.homes(query)
        users = (user for home in homes for user in self._users(home))
        return any(map(self._is_edited, (*homes, *users))) or any(self.edits_any(home.words) for home in homes)

    def edits_any(self, names: Container[str]) -> bool:
        """Return whether the head edits a definition with one of these names."""
        return any(edited.name.rstrip("?!") in names for edited in self.difference.removed)

    def unread_users(self, query: CodeQuery) -> list[CodeDefinition]:
        """Return the edited definitions that mention a cited constant, but in which no reader found it."""
        followed: set[CodeDefinition] = set()
        for reading in self.read(query):
            followed.update(reading.trace.followed)
        unread: list[CodeDefinition] = []
        for home in self.homes(query):
            if home.is_function:
                continue
            unread += (user for user in self._users(home) if user not in followed and self._is_edited(user))
        return unread

    def count_uses(self, query: CodeQuery) -> int:
        """Return how often the code mentions a cited constant, apart from its definition."""
        constants = (home for home in self.homes(query) if home.name and not home.is_function)
        return sum(user.source.count(home.name) for home in constants for user in self._users(home))

    def visible_for(self, query: CodeQuery) -> frozenset[str]:
        """Return the files that a trace needs to follow for this value."""
        visible = self._changed | {query.path, query.used_in or query.path}
        readings = self._read(query, visible)
        needed = {path for found in readings for path in _files_behind(found.terms, found.trace, self.code)}
        for home in () if readings else self.homes(query):
            trace = self.trace(home, self.code, visible)
            reject_unparsed_lines(trace, query.cited)
            cited = [term for term in trace.unresolved if term.place in query.cited]
            needed.update(_files_behind(cited, trace, self.code))
        return visible | needed if self._read(query, visible | needed) else visible

    def homes(self, query: CodeQuery) -> list[CodeDefinition]:
        module = self.code.module(query.path)
        return list(module.definitions_at(query.lines)) if module else []

    def _find_readings(self, query: CodeQuery, visible: frozenset[str]) -> list[CodeReading]:
        """Return the readings from the outermost callers, which also show a helper's arguments and retries."""
        cited = query.cited
        found: dict[CodeDefinition, Sequence[CodeReading]] = {}

        def climb(entry: CodeDefinition, hops: int) -> Sequence[CodeReading]:
            if entry not in found:
                found[entry] = ()
                outer: list[CodeReading] = []
                for user in self._users(entry, query.used_in) if hops else ():
                    if entry in self._followed_by(user, visible):
                        outer += climb(user, hops - 1)
                found[entry] = outer or first_readings(query.readers, self.trace(entry, self.code, visible), cited)
            return found[entry]

        readings = [reading for home in self.homes(query) for reading in climb(home, _MAX_HOPS)]
        # Callers in other files may take paths that these don't. If a caller is edited too, code may have moved there.
        for home in filter(self._is_edited, self.homes(query)):
            is_read = any(reading.trace.entry is home for reading in readings)
            if home.is_function and not is_read and not any(map(self._is_edited, self._users(home, query.used_in))):
                own = first_readings(query.readers, self.trace(home, self.code, visible), cited)
                readings += (reading for reading in own if reading.is_sent)
        return list(dict.fromkeys(readings))

    def _find_followed(self, user: CodeDefinition, visible: frozenset[str]) -> Container[CodeDefinition]:
        try:
            return self.trace(user, self.code, visible).followed
        except UnverifiableError:
            if self._is_edited(user):
                raise
            return ()  # the value is still read from the definition that it calls

    def _users(self, definition: CodeDefinition, used_in: str = "") -> list[CodeDefinition]:
        users = list(users_of(definition, self.code, self._changed | {used_in or definition.module.path}))
        return list(dict.fromkeys((*users[:_MAX_UNCHANGED_USERS], *filter(self._is_edited, users))))

    def _is_edited(self, definition: CodeDefinition) -> bool:
        return definition in self.difference.removed

    def compare(self, query: CodeQuery) -> EditOutcome | None:
        """Return what the head does to a value, or None if the cited lines have none that a reader knows."""
        visible = self.visible_for(query)
        outcome, needed = self._compare(query, visible)
        # Both revisions follow the same files, so that only the edit makes their traces differ.
        if outcome and not needed <= visible:
            return self._compare(query, visible | needed)[0] or outcome
        return outcome

    def _compare(self, query: CodeQuery, visible: frozenset[str]) -> tuple[EditOutcome | None, set[str]]:
        """Return the outcome, and the further files that may explain it."""
        outcomes: dict[CodeReading, EditOutcome] = {}
        needed: set[str] = set()
        for reading in self._read(query, visible):
            entry = counterpart(reading.trace.entry, self.code, self._head, self._changed)
            if entry is None:
                reject_new_errors(reading, None, self.difference)
                outcomes[reading] = EditOutcome(Standing.UNKNOWN, Happening.CALL_GONE)
                continue
            trace = self.trace(entry, self._head, visible, tuple(reading.trace.parameters))
            outcome = self.outcome_of(reading, trace)
            if outcome.standing is not Standing.HOLDS:
                needed.update(_files_behind(outcome.terms, trace, self._head))
            outcomes[reading] = outcome
        return _combined(outcomes), needed

    def outcome_of(self, reading: CodeReading, trace: CodeTrace) -> EditOutcome:
        """Return what the head's trace shows, or only a doubt if code outside it may provide or override the value."""
        reject_unparsed_uses(reading.trace, reading)
        reject_unparsed_uses(trace, reading)
        outcome = with_other_uses(reading.compare(trace), reading, trace)
        if outcome.standing is not Standing.HOLDS:
            reject_new_errors(reading, trace, self.difference)
        return with_untraced_edits(outcome, reading, trace, self.difference)


def first_readings(
    readers: Sequence[Reader], trace: CodeTrace, cited: Container[CodeLine] | None
) -> Sequence[CodeReading]:
    return next(filter(None, (reader(trace, cited) for reader in readers)), ())


def _files_behind(terms: Iterable[Term], trace: CodeTrace, code: Codebase) -> Iterator[str]:
    """Yield the imported files that define the unresolved names among these terms."""
    uses = (trace.unresolved[term] for term in terms if term in trace.unresolved)
    paths = dict.fromkeys(found.module.path for use in uses for found in code.resolve(use, None))
    return islice(paths, _MAX_LOADED_FILES)


def _combined(outcomes: dict[CodeReading, EditOutcome]) -> EditOutcome | None:
    """Return the worst outcome of all uses of a value."""
    if not outcomes:
        return None
    holding = {reading.target for reading, outcome in outcomes.items() if outcome.standing is Standing.HOLDS}
    # Deleting one caller of a protected write is harmless.
    remaining = {
        reading: outcome
        for reading, outcome in outcomes.items()
        if outcome.happening is not Happening.CALL_GONE or reading.target not in holding
    }
    worst = worst_of(list(remaining.values()))
    if worst.happening in (Happening.OTHER_NUMBER, Happening.NO_NUMBER):
        # One of several calls that share a number may not be the one that the manifest describes.
        broken = {reading.target for reading, outcome in remaining.items() if outcome.standing is Standing.BROKEN}
        if holding - broken:
            return replace(worst, standing=Standing.UNKNOWN)
    return worst
