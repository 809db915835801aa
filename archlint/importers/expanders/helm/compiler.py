"""Turns the tree of a Go template into functions that print it, and that never stop at a value which is missing."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import accumulate
from typing import Any, Protocol

from archlint.importers.expanders.helm.budget import CHARACTERS_IN_STEP, Budget
from archlint.importers.expanders.helm.conditions import either, has_objects, output_of
from archlint.importers.expanders.helm.functions import entry_of, printed
from archlint.importers.expanders.helm.gotpl_library import nodes, number
from archlint.importers.expanders.helm.traced import (
    GAP,
    MISSING,
    Table,
    TemplateText,
    is_undecided,
    is_unknown,
    place_of,
    text_at,
    undecided,
)
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceFile


class Host(Protocol):
    budget: Budget
    guesses: int
    """How many conditions that nobody can decide are around what runs now."""
    guessed: list[str]
    """The texts with objects that were printed under such conditions."""

    def stop(self, reason: str) -> None:
        """Helm stops here. The rendering continues, for the pipeline may give what is missing."""

    def call(self, name: str, arguments: list[Any]) -> object: ...


class Frame:
    """One run of one template. `variables` are by their number; `$` is the first."""

    __slots__ = ("host", "output", "variables")

    def __init__(self, host: Host, dot: object) -> None:
        self.host = host
        self.variables: dict[int, object] = {0: dot}
        self.output: list[str] = []


Expression = Callable[[Frame, Any], Any]
Statement = Callable[[Frame, Any], str | None]
"""Gives `break` or `continue` to the loop around it."""


_MAX_GUESSES = 4
"""Below so many undecided conditions only the likely branch is run."""
_KEY = re.compile(r"[\w./-]{1,300}(?=:)")


class Lines:
    """The places of the lines of a template."""

    def __init__(self, file: SourceFile) -> None:
        self._file = file
        self._lines = file.text.split("\n")
        self._starts = [0, *accumulate(len(line) + 1 for line in self._lines)]
        self._byte_starts = [0, *accumulate(len(line.encode()) + 1 for line in self._lines)]

    def of(self, text: str, start: int) -> list[tuple[int, Part]]:
        first = bisect_right(self._byte_starts, start) - 1
        return [(below, self._place(first + below)) for below, line in enumerate(text.split("\n")) if line.strip()]

    def _place(self, number: int) -> Part:
        line, start = self._lines[number], self._starts[number]
        indent = len(line) - len(line.lstrip(" -"))
        key = _KEY.match(line, indent)  # an excerpt shows the span, and the value may be a secret
        span = (start + indent, start + (key.end() if key else len(line.rstrip())))
        return Part(self._file, None, span, span)


class Compiler:
    """Of one template or definition. Without `lines` its text has no places, as that of `tpl`."""

    def __init__(self, lines: Lines | None) -> None:
        self._lines = lines
        self._scope = {"$": 0}
        self._count = 1

    def block(self, body: nodes.ListNode | None) -> Statement:
        outer = dict(self._scope)
        statements = [self._statement(node) for node in body.nodes] if body else []
        self._scope = outer
        steps = 1 + len(statements)

        def run(frame: Frame, dot: object) -> str | None:
            frame.host.budget.spend(steps)
            for statement in statements:
                if jump := statement(frame, dot):
                    return jump
            return None

        return run

    def _statement(self, node: nodes.TemplateNode) -> Statement:
        if isinstance(node, nodes.TextNode):
            text = TemplateText(node.text)
            text.lines = self._lines.of(node.text, node.start) if self._lines else ()
            return _writing(text)
        if isinstance(node, nodes.ActionNode):
            value = self._declaring(node.pipeline)
            if node.pipeline.declarations:
                return lambda frame, dot: _discard(value(frame, dot))
            return lambda frame, dot: _write(frame, value(frame, dot))
        if isinstance(node, nodes.TemplateCallNode | nodes.BlockNode):
            name, data = node.name, self._pipeline(node.pipeline) if node.pipeline else _constant(None)
            return lambda frame, dot: _write(frame, frame.host.call("include", [name, data(frame, dot)]))
        if isinstance(node, nodes.BreakNode | nodes.ContinueNode):
            return _constant("break" if isinstance(node, nodes.BreakNode) else "continue")
        outer = dict(self._scope)
        statement = self._loop(node) if isinstance(node, nodes.RangeNode) else self._branch(node)
        self._scope = outer
        return statement

    def _branch(self, node: nodes.IfNode | nodes.WithNode) -> Statement:
        condition = self._declaring(node.pipeline)
        body, otherwise = self.block(node.body), self.block(node.else_body)
        sets_dot = isinstance(node, nodes.WithNode)

        def run(frame: Frame, dot: object) -> str | None:
            value = condition(frame, dot)
            if is_undecided(value):
                branches = partial(body, frame, value if sets_dot else dot), partial(otherwise, frame, dot)
                _run_both(frame, *branches if value else branches[::-1])
                return None
            return body(frame, value if sets_dot else dot) if value else otherwise(frame, dot)

        return run

    def _loop(self, node: nodes.RangeNode) -> Statement:
        collection = self._pipeline(node.pipeline)
        variables = self._variables(node.pipeline)[::-1]
        body, otherwise = self.block(node.body), self.block(node.else_body)

        def run(frame: Frame, dot: object) -> str | None:
            items = collection(frame, dot)
            if is_unknown(items):
                frame.variables.update(dict.fromkeys(variables, items))
                _run_both(frame, partial(body, frame, items), partial(otherwise, frame, dot))
                return None
            entries = _entries(items, frame.host.budget)
            start = frame.host.budget.left
            for done, (key, item) in enumerate(entries):
                frame.host.budget.foresee(start, done, len(entries))
                frame.variables.update(zip(variables, (item, key), strict=False))
                if body(frame, item) == "break":
                    break
            return None if entries else otherwise(frame, dot)

        return run

    def _variables(self, pipeline: nodes.PipeNode) -> list[int]:
        for variable in pipeline.declarations:
            if not pipeline.is_assignment or variable.name not in self._scope:
                self._scope[variable.name] = self._count
                self._count += 1
        return [self._scope[variable.name] for variable in pipeline.declarations]

    def _declaring(self, pipeline: nodes.PipeNode) -> Expression:
        expression, variables = self._pipeline(pipeline), self._variables(pipeline)
        if not variables:
            return expression

        def run(frame: Frame, dot: object) -> object:
            value = frame.variables[variables[0]] = expression(frame, dot)
            return value

        return run

    def _pipeline(self, pipeline: nodes.PipeNode) -> Expression:
        piped: list[Expression] = []
        for command in pipeline.commands:
            first, *rest = command.arguments
            arguments = [*map(self._term, rest), *piped]
            if isinstance(first, nodes.IdentifierNode) and first.name == "required" and len(arguments) == 2:
                arguments[1] = _required(arguments[1], (rest[1:] or pipeline.commands[0].arguments)[-1])
            piped = [self._term(first, arguments)]
        return piped[0]

    def _term(self, node: nodes.TermNode, arguments: Sequence[Expression] = ()) -> Expression:
        if isinstance(node, nodes.IdentifierNode):
            return _calling(node.name, arguments)
        if isinstance(node, nodes.DotNode | nodes.FieldNode):
            return _selecting(lambda _, dot: dot, node.fields if isinstance(node, nodes.FieldNode) else (), arguments)
        if isinstance(node, nodes.VariableNode):
            at = self._scope.get(node.name, -1)
            return _selecting(lambda frame, _: frame.variables.get(at), node.fields, arguments)
        if isinstance(node, nodes.ParenthesizedNode):
            return _selecting(self._declaring(node.pipeline), node.fields, arguments)
        if isinstance(node, nodes.NumberNode):
            return _constant(number(node.text))
        if isinstance(node, nodes.CharacterNode):
            return _constant(ord(node.value))
        return _constant(node.value if isinstance(node, nodes.StringNode | nodes.BoolNode) else None)


def _run_both(frame: Frame, likely: Callable[[], object], other: Callable[[], object]) -> None:
    """Of a condition that nobody can decide: what its branches print or assign differently is unknown."""
    host, output, before = frame.host, frame.output, frame.variables
    results = []
    host.guesses += 1
    try:
        for branch in (likely, other)[: 2 if host.guesses <= _MAX_GUESSES else 1]:
            frame.output, frame.variables = [], dict(before)
            branch()
            results.append((frame.output, frame.variables))
    finally:
        host.guesses -= 1
        frame.output, frame.variables = output, before
    (pieces, variables), (rivals, others), *_ = *results, (list[str](), before)
    texts = "".join(pieces), "".join(rivals)
    host.budget.spend(len(before) + sum(map(len, texts)) // CHARACTERS_IN_STEP)
    host.guessed += filter(has_objects, texts)
    output += output_of(pieces, rivals)
    before.update({at: either(variables[at], others[at]) for at in before})


def _required(value: Expression, written: nodes.TermNode) -> Expression:
    name = ".".join(getattr(written, "fields", ()))

    def run(frame: Frame, dot: object) -> object:
        result = value(frame, dot)
        if result is None or result == "":
            frame.host.stop(f"requires `.{name}`, which has no value" if name else "requires a value that is missing")
        return result

    return run


def _writing(text: TemplateText) -> Statement:
    steps = len(text) // CHARACTERS_IN_STEP

    def write(frame: Frame, _: object) -> None:
        if steps:
            frame.host.budget.spend(steps)
        frame.output.append(text)

    return write if text else _constant(None)


def _constant(value: Any) -> Expression:
    return lambda _frame, _dot: value


def _discard(_: object) -> None:
    return None


def _calling(name: str, arguments: Sequence[Expression]) -> Expression:
    def call(frame: Frame, dot: object) -> object:
        if len(arguments) > 3:
            frame.host.budget.spend(len(arguments) // 4)
        return frame.host.call(name, [argument(frame, dot) for argument in arguments])

    def decide(frame: Frame, dot: object) -> object:
        frame.host.budget.spend(len(arguments))
        value, guesses = None, []
        for argument in arguments:
            if is_undecided(value := argument(frame, dot)):
                guesses.append(value)
            elif bool(value) is (name == "or"):
                return UNKNOWN_TEXT if guesses and value and not isinstance(value, bool | dict | list) else value
        return undecided(any(guesses) if name == "or" else all(guesses)) if guesses else value

    return decide if name in ("and", "or") else call


def _selecting(start: Expression, fields: Sequence[str], arguments: Sequence[Expression]) -> Expression:
    """Only keys of mappings and listed methods can be reached, never an attribute of Python."""
    if not fields:
        return start
    numbered = list(enumerate(fields, 1))

    def select(frame: Frame, dot: object) -> object:
        value = start(frame, dot)
        if value is None:
            return None
        is_of_values = False
        for at, field in numbered:
            if isinstance(value, dict) and field in value and field != "AsMap" and not getattr(value, "methods", None):
                value, is_of_values = value[field], place_of(value) is not None
                continue
            if value is None and is_of_values and fields[at - 2] != "global":
                frame.host.stop(f"reads below `.{'.'.join(fields[: at - 1])}`, which has no value")
            if not isinstance(value, dict):
                if (is_of_values or field == "Values") and value and not is_unknown(value):
                    frame.host.stop(f"reads `.{'.'.join(fields[:at])}` of a value that has no keys")
                return value if is_unknown(value) else MISSING
            is_of_values = place_of(value) is not None
            if isinstance(value, Table) and field in value.methods:
                given = [argument(frame, dot) for argument in arguments] if at == len(fields) else []
                value = _called(value.methods[field], given)
            elif field != "AsMap":
                value = entry_of(value, field)
        return value

    return select


def _called(method: Callable[..., object], arguments: list[object]) -> object:
    if not all(isinstance(argument, str) and not is_unknown(argument) for argument in arguments):
        return MISSING
    try:
        return method(*arguments)
    except TypeError:  # too many or too few
        return MISSING


def _entries(collection: object, budget: Budget) -> list[tuple[object, object]]:
    entries: Iterable[tuple[object, object]] = ()
    if isinstance(collection, dict):
        budget.spend(len(collection))
        entries = ((key, collection[key]) for key in sorted(collection))
    elif isinstance(collection, list):
        budget.spend(len(collection))
        entries = enumerate(collection)
    elif isinstance(collection, int):
        budget.spend(max(collection, 0))
        entries = enumerate(range(collection))
    return list(entries)


def _write(frame: Frame, value: object) -> None:
    budget = frame.host.budget
    if value is None:
        frame.output.append(GAP)
        return
    if not isinstance(value, str):
        budget.spend_on(value)
        value = text_at(printed(value), place_of(value))
    if len(value):
        if len(value) >= CHARACTERS_IN_STEP:
            budget.spend(len(value) // CHARACTERS_IN_STEP)
        frame.output.append(value)
