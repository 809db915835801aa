"""What to type to answer a question, as data."""

from __future__ import annotations

from msgspec import Struct


class AnswerLine(Struct, frozen=True):
    """A `value` to type at a `route`, as YAML. An answer in free text has no value.

    The `explanation` is printed before the line. It says which answer the value stands for, or when to type another.
    """

    route: str
    value: str = ""
    explanation: str = ""
