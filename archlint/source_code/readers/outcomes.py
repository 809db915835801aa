"""What all readers return."""

from __future__ import annotations

from collections.abc import Callable, Container, Sequence
from enum import Enum, IntEnum, StrEnum, auto
from typing import Protocol

from msgspec import Struct

lazy from archlint.source_code.tracing.terms import CodeLine, Term
lazy from archlint.source_code.tracing.trace import CodeTrace, Step


class Standing(IntEnum):
    """Whether a value is true of the code. A higher one is worse."""

    HOLDS = 0
    UNKNOWN = 1
    BROKEN = 2


class Happening(StrEnum):
    """What an edit does to a value. Each is a clause for reports."""

    CLOCK = "the key now includes the current time"
    RANDOM = "the key now includes a random value"
    COUNTER = "the key now includes the attempt number"
    MADE_IN_RETRY = "the key is now generated inside the retry"
    NO_KEY = "the code no longer sends the key"
    KEY_ON_SOME_PATHS = "the key now reaches the write on only some paths"
    KEY_IN_PAYLOAD = "the key is now sent as data, where it has no effect"
    KEY_INPUTS = "the key is now built differently"
    KEY_MOVED = "the key is now sent in another way"
    KEY_USE = "another statement that uses the key changed"
    OTHER_NUMBER = "the number is now different"
    NO_NUMBER = "the setting is gone or disabled"
    NUMBER_UNKNOWN = "the number now depends on something that archlint can't evaluate"
    NUMBER_MOVED = "the number is now set in another way"
    JOB_OPTION = "the job has a new option that may override it"
    MERGED_OVER = "options that archlint can't evaluate may now override it"
    NO_CHECK = "the duplicate check no longer prevents the write"
    NO_MARKER = "the marker that the check looks for is no longer saved"
    MARKER_CLEARED = "the marker is now deleted even after a successful write"
    NOT_AWAITED = "the check's lookup is no longer awaited"
    NOT_ATOMIC = "the duplicate check is no longer atomic"
    LOOKUP = "the check's lookup changed"
    BYPASS = "the check can now be bypassed"
    MARKER = "the marker is now saved or cleared differently"
    LOCK = "a lock or transaction around the check changed"
    CROSSING = "a call that may have an effect moved across the check, or was added outside it"
    NEW_CALL = "a similar call was added without it"
    CALL_GONE = "the call that it applies to is gone"
    UNRESOLVED = "it may have moved into code that archlint can't follow"
    OVERRIDDEN = "other code that may affect it changed"
    DEPENDENCY = "a helper or constant that it relies on changed"
    ANSWER = "the check's result is now returned or used differently"
    CONSTRAINT = "a unique constraint that it may rely on is gone or weaker"
    AMBIGUOUS = "the citation fits several places, and one of them changed"


class Extent(Enum):
    """Which repeats a broken key no longer covers."""

    ALL = auto()
    RERUNS = auto()
    """It is the same for the call's own retries, but new each time that the function runs."""


class EditOutcome(Struct, frozen=True):
    """What another revision does to a value, which is at `place` there, if anywhere.

    `HOLDS` means that it holds, or that nothing relevant has changed. `lines` are where an edit may have happened, the
    most telling first. `terms` are what a helper in another file may explain. `numbers` are the old and the new
    number, in seconds for a time.
    """

    standing: Standing
    happening: Happening | None = None
    place: CodeLine | None = None
    lines: Sequence[CodeLine] = ()
    terms: Sequence[Term] = ()
    numbers: tuple[float, ...] = ()
    extent: Extent = Extent.ALL
    target: CodeLine | None = None
    """The call that should get the key or number."""
    labels: Sequence[str] = ()
    """The names that the code gives a new number. They tell whether it may be a secret."""
    lost_calls: Sequence[str] = ()
    """The names of the calls that a check protected, and that the trace no longer has."""


class CodeReading(Protocol):
    """A value at `place` in a trace. It depends on `terms`, and protects or limits the call at `target`."""

    trace: CodeTrace
    place: CodeLine
    target: CodeLine
    terms: Sequence[Term]
    clarity: int
    """How clearly it is this kind of value. That only ranks the candidates of one reader."""
    is_sent: bool
    """Whether it is known to reach a call, unlike a setting that a framework reads."""
    step: Step
    """The call at `target`."""
    keys: Sequence[Term]
    """The key that is sent or looked up, on each path. A number has none."""
    compared_steps: Sequence[Step]
    """The steps whose edits `compare` explains."""
    why_unproven: str
    """A clause for reports, which says what `check` can't show if its result is unknown."""
    signs: Sequence[str]
    """Parts of the names that code would have if the value moved there."""

    def check(self) -> EditOutcome:
        """Return whether the value holds in its own revision."""

    def compare(self, head: CodeTrace) -> EditOutcome:
        """Return what has become of the value in the trace of another revision."""


Reader = Callable[["CodeTrace", "Container[CodeLine] | None"], Sequence[CodeReading]]
"""Returns the values on the cited lines. Without lines, it returns each that is recognisable by itself."""


def worst_of(outcomes: Sequence[EditOutcome]) -> EditOutcome:
    return max(outcomes, key=lambda outcome: outcome.standing)
