"""What to type to answer a question, as data."""

from __future__ import annotations

from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class AnswerLine:
    """A `value` to type at a `route`, as YAML. The `explanation` says what it means, or when to type another.

    An answer in free text has an `instruction`, which is printed instead of both. It may have no value.
    """

    route: str
    value: str = ""
    explanation: str = ""
    instruction: str = ""
