"""The syntax tree of HCL. An origin of None belongs to text that no user can change, such as our own data."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from functools import cached_property

from msgspec import Struct, field

from archlint.production.parts import Origin


class Literal(Struct, frozen=True):
    data: str | int | float | bool | None


class Broken(Struct, frozen=True):
    """An expression that cannot be parsed. Its value is unknown."""


class Name(Struct, frozen=True):
    name: str


class Index(Struct, frozen=True):
    """`source.key` or `source[key]`."""

    source: Expression
    key: Expression
    in_brackets: bool = False


class Splat(Struct, frozen=True):
    """`source[*].a.b`, where `each` is `.a.b` of the name `SPLAT_ITEM`."""

    source: Expression
    each: Expression


SPLAT_ITEM = "*"


class Call(Struct, frozen=True):
    """A function, or an operator under its sign. With `expands`, the last argument is a list of arguments."""

    name: str
    arguments: tuple[Expression, ...]
    expands: bool = False


class Conditional(Struct, frozen=True):
    condition: Expression
    then: Expression
    otherwise: Expression


class ListOf(Struct, frozen=True):
    items: tuple[Expression, ...]


class ObjectOf(Struct, frozen=True):
    entries: tuple[tuple[Expression, Expression, Origin | None], ...]


class For(Struct, frozen=True):
    """A `for` expression. `names` are those of the key, which may be empty, and of the item.

    Without `key` it makes a list.
    """

    names: tuple[str, str]
    source: Expression
    value: Expression
    key: Expression | None = None
    condition: Expression | None = None
    groups: bool = False


class Template(Struct, frozen=True):
    parts: tuple[Expression, ...]


Expression = Literal | Broken | Name | Index | Splat | Call | Conditional | ListOf | ObjectOf | For | Template


def parts_of(expression: Expression) -> tuple[Expression, ...]:
    """Return the direct sub-expressions of an expression."""
    match expression:
        case Index(source, other) | Splat(source, other):
            return source, other
        case Call(_, parts) | ListOf(parts) | Template(parts):
            return parts
        case Conditional(condition, then, otherwise):
            return condition, then, otherwise
        case ObjectOf(entries):
            return tuple(part for key, value, _ in entries for part in (key, value))
        case For(_, source, value, key, guard):
            return tuple(part for part in (source, value, key, guard) if part is not None)
    return ()


class Attribute:
    """An attribute of a block. Its expression is built on first use, because most attributes are never needed."""

    def __init__(self, origin: Origin | None, build: Callable[[], Expression]) -> None:
        self.origin = origin
        self._build = build

    @cached_property
    def expression(self) -> Expression:
        """Return the expression, which is parsed on first use."""
        return self._build()

    @property
    def text(self) -> str | None:
        """Return the value if it is a literal string, else None."""
        expression = self.expression
        return expression.data if isinstance(expression, Literal) and isinstance(expression.data, str) else None


class Block(Struct):
    """A block, or a whole file. With `is_open`, a part of it cannot be parsed, so a missing attribute is unknown."""

    type: str = ""
    labels: tuple[str, ...] = ()
    origin: Origin | None = None
    attributes: dict[str, Attribute] = field(default_factory=dict)
    blocks: list[Block] = field(default_factory=list)
    is_open: bool = False

    def of(self, type: str) -> Iterator[Block]:
        """Yield the nested blocks of this type."""
        return (block for block in self.blocks if block.type == type)

    def text(self, name: str) -> str | None:
        """Return the value of an attribute if it is a literal string, else None."""
        return self.attributes[name].text if name in self.attributes else None
