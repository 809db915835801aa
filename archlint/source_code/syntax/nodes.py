"""The syntax tree that all languages share."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct


class UnverifiableError(Exception):
    """The grammar rejects the code at `unparsed`, a path and a line. If that is None, it takes too many steps."""

    def __init__(self, unparsed: tuple[str, int] | None = None, *, is_run_exhausted: bool = False) -> None:
        super().__init__(unparsed)
        self.unparsed = unparsed
        self.is_run_exhausted = is_run_exhausted


class OutOfStepsError(Exception):
    """Unwinds to the limit in `budget.py` that is reached, which raises UnverifiableError."""


UNVERIFIABLE = (UnverifiableError, RecursionError)
"""Readers follow terms recursively, so very deep nesting also ends them."""


class SyntaxNode(Struct, frozen=True, eq=False):
    """A construct that starts on `line`, counted from 0, and at the byte `start`. A missing child is `EMPTY`.

    kind                          name         children
    name, number, text, constant  its text
    member                        the member   owner
    index                                      owner, key
    call, new                     the callee   receiver, arguments...
    pair                                       key, value
    operation                     operator     operands...
    assign, declare               operator     target, value
    function                      its name     parameters, body, modifiers
    if                                         condition, then, otherwise
    loop                                       condition, body
    round                                      a loop's body, which `continue` ends before its update
    each                                       target, items, body
    with                          keyword      resource, body
    try                                        body, finally, catches...
    catch                         error types  body, filter if any
    exit                          its role     value
    unparsed                      its text     its words, as names. `line` is where the grammar rejects it
    class                         its name     bases, body. Only `whole_file.py` keeps classes and imports
    import                        the module   the names, as texts such as `a as b`

    `template`, `collection`, `spread`, `await`, `block`, `switch` and `opaque` only have children. So do `deferred`
    and `detached`, which are Go's `defer` and `go`.
    """

    kind: str
    name: str = ""
    children: tuple[SyntaxNode, ...] = ()
    line: int = 0
    start: int = 0

    def walk(self) -> Iterator[SyntaxNode]:
        pending = [self]
        while pending:
            node = pending.pop()
            yield node
            pending += reversed(node.children)


EMPTY = SyntaxNode("empty")
YIELD = "yield"
"""The variable that holds the block of a Ruby method."""
