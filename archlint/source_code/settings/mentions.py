"""A place where code uses a name, and the values that it gives to the name there."""

from __future__ import annotations

from enum import Enum, auto
from typing import NamedTuple

from archlint.source_code.syntax.nodes import SyntaxNode


class Form(Enum):
    ASSIGNED = auto()
    """`size = 5`"""
    KEY = auto()
    """`size: 5` in an object, or a named argument."""
    CALLED = auto()
    """`size(5)`, an annotation, or Go's `Pool{Size: 5}`."""
    FOLLOWED = auto()
    """`put("size", 5)`. The values are all later arguments."""
    USED = auto()
    """Any other use. It gives no value."""


class Mention(NamedTuple):
    """A name at the offset `start`. `span` has the offsets at which its values start and end.

    The value of a parameter only `is_default`.
    """

    start: int
    form: Form = Form.USED
    values: tuple[SyntaxNode, ...] = ()
    span: tuple[int, int] = (0, 0)
    is_default: bool = False
