"""Compiles the tree of a Go template into functions that print it, and that never stop at a missing value."""

from __future__ import annotations

import re
from bisect import bisect_right
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from itertools import accumulate
from typing import Any, Protocol

from msgspec import Struct

from archlint.importers.expanders.helm.budget import CHARACTERS_IN_STEP, Budget
from archlint.importers.expanders.helm.conditions import either, has_objects, hidden_safeguards, output_of
from archlint.importers.expanders.helm.functions import entry_of, printed
from archlint.importers.expanders.helm.gotpl_library import nodes, number
from archlint.importers.expanders.helm.signatures import (
    VALUE_CHECKS,
    Argument,
    noun_of,
    stop_for_argument,
    typed_parameters,
    wrong_value,
)
from archlint.importers.expanders.helm.stops import Cause, HelmStop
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
    without_gaps,
)
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceFile


class Host(Protocol):
    budget: Budget
    guesses: int
    """How many undecidable conditions are around the code that runs now."""
    guessed: list[str]
    """The texts with objects that were printed under such conditions."""
    hidden: list[Part]
    """The template lines and values of safeguards that such conditions hide."""
    unseen_defaults: int
    """How many reads may have missed a default of a dependency that is not in the repository."""

    def stop(self, stop: HelmStop | None) -> None:
        """Record that Helm would stop here. Rendering continues, because the pipeline may give what is missing."""

    def call(self, name: str, arguments: list[Any]) -> object: ...


class Frame:
    """One run of one template. `variables` are by their number, and `$` is the first."""

    __slots__ = ("host", "lacks_default", "output", "variables")

    def __init__(self, host: Host, dot: object) -> None:
        self.host = host
        # Variables are numbered at compile time. Number 0 is `$`, the template's initial context.
        self.variables: dict[int, object] = {0: dot}
        self.output: list[str] = []
        self.lacks_default = False
        """Whether the last field that was read is missing, but may have a default in a dependency that is missing."""


Expression = Callable[[Frame, Any], Any]
Statement = Callable[[Frame, Any], str | None]
"""A compiled statement. It returns `break` or `continue` to the loop around it, or None."""


_MAX_GUESSES = 4
"""Inside more than this many undecided conditions, only the likely branch is run."""
_METHODS_OF_VALUES = frozenset({"AsMap", "Encode", "PathValue", "Table", "YAML"})
_NOT_A_FUNCTION = HelmStop("passes arguments to something that isn't a function", Cause.TEMPLATE)
_KEY = re.compile(r"[\w./-]{1,300}(?=:)")


class TemplateLines:
    """The origins of the lines of a template."""

    def __init__(self, file: SourceFile) -> None:
        self._file = file
        self._lines = file.text.split("\n")
        self._starts = [0, *accumulate(len(line) + 1 for line in self._lines)]
        self._byte_starts = [0, *accumulate(len(line.encode()) + 1 for line in self._lines)]

    def of(self, text: str, start: int) -> list[tuple[int, Part]]:
        """Return the line offset and the origin of each non-blank line of a text that starts at this byte."""
        first = bisect_right(self._byte_starts, start) - 1
        return [
            (offset, self._line_origin(first + offset)) for offset, line in enumerate(text.split("\n")) if line.strip()
        ]

    def _line_origin(self, number: int) -> Part:
        """Return an empty part located at the key of a template line, or at the whole line if it has no key."""
        line = self._lines[number]
        start = self._starts[number]
        indent = len(line) - len(line.lstrip(" -"))
        key = _KEY.match(line, indent)  # an excerpt shows the span, and the value may be a secret
        span = (start + indent, start + (key.end() if key else len(line.rstrip())))
        return Part(self._file, None, span, span)


class Compiler:
    """Compiles one template or definition. Without `lines`, as for `tpl`, its text has no origins."""

    def __init__(self, lines: TemplateLines | None) -> None:
        self._lines = lines
        self._scope = {"$": 0}
        self._variable_count = 1
        self._item_variables: set[int] = set()
        """The variables that hold the item of a loop."""
        self._is_dot_an_item = False

    def block(self, body: nodes.ListNode | None) -> Statement:
        """Return one statement for a list of nodes, with its own scope of variables.

        The nodes are compiled when it first runs, because most branches of a chart never do.
        """
        children = body.nodes if body else ()
        scope = dict(self._scope)
        is_dot_an_item = self._is_dot_an_item
        statements: list[Statement] = []
        steps = 1 + len(children)

        def run(frame: Frame, dot: object) -> str | None:
            """Run the statements in order, and return `break` or `continue` if one of them does."""
            frame.host.budget.spend(steps)
            if children and not statements:
                self._scope = dict(scope)
                self._is_dot_an_item = is_dot_an_item
                statements[:] = map(self._compile_statement, children)
            for statement in statements:
                if jump := statement(frame, dot):
                    return jump
            return None

        return run

    def _compile_statement(self, node: nodes.TemplateNode) -> Statement:
        if isinstance(node, nodes.TextNode):
            text = TemplateText(node.text)
            text.lines = self._lines.of(node.text, node.start) if self._lines else ()
            return _text_statement(text)
        if isinstance(node, nodes.ActionNode):
            value = self._compile_assigning_pipeline(node.pipeline)
            if node.pipeline.declarations:
                return lambda frame, dot: _discard(value(frame, dot))
            return lambda frame, dot: _print_value(frame, value(frame, dot))
        if isinstance(node, nodes.TemplateCallNode | nodes.BlockNode):
            name = node.name
            data = self._compile_pipeline(node.pipeline) if node.pipeline else _constant(None)
            return lambda frame, dot: _print_value(frame, frame.host.call("include", [name, data(frame, dot)]))
        if isinstance(node, nodes.BreakNode | nodes.ContinueNode):
            return _constant("break" if isinstance(node, nodes.BreakNode) else "continue")
        outer_scope = dict(self._scope)
        statement = self._compile_range(node) if isinstance(node, nodes.RangeNode) else self._compile_if_or_with(node)
        self._scope = outer_scope
        return statement

    def _compile_if_or_with(self, node: nodes.IfNode | nodes.WithNode) -> Statement:
        condition = self._compile_assigning_pipeline(node.pipeline)
        body = self.block(node.body)
        otherwise = self.block(node.else_body)
        sets_dot = isinstance(node, nodes.WithNode)

        def run(frame: Frame, dot: object) -> str | None:
            """Run the branch that the condition selects, or both branches if it cannot be decided."""
            value = condition(frame, dot)
            body_dot = value if sets_dot else dot
            if is_undecided(value):
                run_body = partial(body, frame, body_dot)
                run_otherwise = partial(otherwise, frame, dot)
                if value:  # the truth of an undecided value is the best guess
                    _run_both(frame, likely=run_body, other=run_otherwise)
                else:
                    _run_both(frame, likely=run_otherwise, other=run_body)
                return None
            return body(frame, body_dot) if value else otherwise(frame, dot)

        return run

    def _compile_range(self, node: nodes.RangeNode) -> Statement:
        collection = self._compile_pipeline(node.pipeline)
        # Reversed to (item, key), because a single variable gets the item.
        variables = self._declare_variables(node.pipeline)[::-1]
        self._item_variables.update(variables[:1])
        was_dot_an_item = self._is_dot_an_item
        self._is_dot_an_item = True
        body = self.block(node.body)
        self._is_dot_an_item = was_dot_an_item
        otherwise = self.block(node.else_body)

        def run(frame: Frame, dot: object) -> str | None:
            """Run the body for each entry, or the `else` part for none. For an unknown collection, run both once."""
            items = collection(frame, dot)
            if is_unknown(items):
                frame.variables.update(dict.fromkeys(variables, items))
                _run_both(frame, partial(body, frame, items), partial(otherwise, frame, dot))
                return None
            if items is not None and not isinstance(items, dict | list):
                frame.host.stop(_stop_for_range(items, node.pipeline))
            entries = _range_entries(items, frame.host.budget)
            start = frame.host.budget.left
            for turn, (key, item) in enumerate(entries):
                frame.host.budget.stop_hopeless_loop(start, turn, len(entries))
                frame.variables.update(zip(variables, (item, key), strict=False))
                if body(frame, item) == "break":
                    break
            return None if entries else otherwise(frame, dot)

        return run

    def _declare_variables(self, pipeline: nodes.PipeNode) -> list[int]:
        """Return the numbers of the variables that a pipeline sets, and add new ones to the scope."""
        for variable in pipeline.declarations:
            if not pipeline.is_assignment or variable.name not in self._scope:
                self._scope[variable.name] = self._variable_count
                self._variable_count += 1
        return [self._scope[variable.name] for variable in pipeline.declarations]

    def _compile_assigning_pipeline(self, pipeline: nodes.PipeNode) -> Expression:
        """Compile a pipeline into an expression that also assigns its value to the variable that it declares."""
        expression = self._compile_pipeline(pipeline)
        variables = self._declare_variables(pipeline)
        if not variables:
            return expression
        self._item_variables.difference_update(variables)

        def run(frame: Frame, dot: object) -> object:
            """Evaluate the pipeline, store its value in the variable, and return it."""
            value = expression(frame, dot)
            frame.variables[variables[0]] = value
            return value

        return run

    def _compile_pipeline(self, pipeline: nodes.PipeNode) -> Expression:
        """Compile `a | b | c` into one expression. Each command's result is the last argument of the next."""
        piped: list[Expression] = []
        for command in pipeline.commands:
            first, *rest = command.arguments
            arguments = [*map(self._compile_term, rest), *piped]
            if isinstance(first, nodes.IdentifierNode):
                # The last term of `.x | upper` or `default "a" .x | upper` names what is piped.
                piped_term = pipeline.commands[0].arguments[-1] if piped else None
                piped = [_call_expression(first.name, arguments, _Terms(rest, piped_term))]
            elif arguments and not getattr(first, "fields", ()):
                piped = [_stopping(_NOT_A_FUNCTION, self._compile_term(first))]
            else:
                piped = [self._compile_term(first, arguments)]
        return piped[0]

    def _compile_term(self, node: nodes.TermNode, arguments: Sequence[Expression] = ()) -> Expression:
        """Compile a field access with these arguments, a variable, a literal or a bare function into an expression."""
        if isinstance(node, nodes.IdentifierNode):
            return _call_expression(node.name, (), _Terms((), None))
        if isinstance(node, nodes.DotNode):
            return _dot
        if isinstance(node, nodes.FieldNode):
            return _field_expression(_dot, node.fields, arguments, is_of_item=self._is_dot_an_item)
        if isinstance(node, nodes.VariableNode):
            variable = self._scope.get(node.name, -1)
            is_of_item = variable in self._item_variables
            return _field_expression(
                lambda frame, _: frame.variables.get(variable), node.fields, arguments, is_of_item=is_of_item
            )
        if isinstance(node, nodes.ParenthesizedNode):
            start = self._compile_assigning_pipeline(node.pipeline)
            return _field_expression(start, node.fields, arguments, is_of_item=False)
        if isinstance(node, nodes.NumberNode):
            return _constant(number(node.text))
        if isinstance(node, nodes.CharacterNode):
            return _constant(ord(node.value))
        return _constant(node.value if isinstance(node, nodes.StringNode | nodes.BoolNode) else None)


class _Terms(Struct, frozen=True):
    """The arguments of a call as they are written, and the term that starts the pipeline if the call gets one piped."""

    written: Sequence[nodes.TermNode]
    piped: nodes.TermNode | None

    def described(self) -> list[Argument]:
        arguments = list(map(_described, self.written))
        return arguments if self.piped is None else [*arguments, Argument(_described(self.piped).name)]


def _described(node: nodes.TermNode) -> Argument:
    """Return what a stop needs to know of a term: the field or variable that it reads, and how it is written."""
    path = "".join(f".{field}" for field in getattr(node, "fields", ()))
    if isinstance(node, nodes.ParenthesizedNode):
        return Argument(_described(node.pipeline.commands[0].arguments[-1]).name + path)
    variable = node.name if isinstance(node, nodes.VariableNode) and not path else ""
    is_literal = isinstance(node, nodes.StringNode | nodes.NumberNode | nodes.BoolNode)
    return Argument(variable or path, bool(path), is_literal)


def _run_both(frame: Frame, likely: Callable[[], object], other: Callable[[], object]) -> None:
    """Run both branches of an undecidable condition. What they print or assign differently becomes unknown."""
    host = frame.host
    output = frame.output
    old_variables = frame.variables
    results = []
    host.guesses += 1
    try:
        # `guesses` counts the undecided conditions around this one. Each doubles the work, so the depth is limited.
        branches = (likely, other) if host.guesses <= _MAX_GUESSES else (likely,)
        for branch in branches:
            frame.output = []
            frame.variables = dict(old_variables)
            branch()
            results.append((frame.output, frame.variables))
    finally:
        host.guesses -= 1
        frame.output = output
        frame.variables = old_variables
    if len(results) == 1:  # a skipped branch counts as printing and assigning nothing
        results.append(([], old_variables))
    (likely_pieces, likely_variables), (other_pieces, other_variables) = results
    output += _merged_output(host, likely_pieces, other_pieces, variable_count=len(old_variables))
    for variable in old_variables:
        old_variables[variable] = either(likely_variables[variable], other_variables[variable])


def _merged_output(host: Host, likely: list[str], other: list[str], *, variable_count: int) -> Sequence[str]:
    """Return one output for two branches, and record their conditional objects and the safeguards that are dropped."""
    likely_text = without_gaps("".join(likely))
    other_text = without_gaps("".join(other))
    host.budget.spend(variable_count + (len(likely_text) + len(other_text)) // CHARACTERS_IN_STEP)
    host.guessed += filter(has_objects, (likely_text, other_text))
    chosen = output_of(likely, other)
    if likely_text != other_text:
        for branch in (likely, other):
            if branch is not chosen:
                host.hidden += hidden_safeguards(branch)
    return chosen


def _stopping(stop: HelmStop, expression: Expression) -> Expression:
    """Return an expression that records a stop of Helm, and then gives what `expression` gives."""

    def run(frame: Frame, dot: object) -> object:
        frame.host.stop(stop)
        return expression(frame, dot)

    return run


def _dot(_: Frame, dot: object) -> object:
    return dot


def _text_statement(text: TemplateText) -> Statement:
    """Return a statement that prints a template's literal text."""
    steps = len(text) // CHARACTERS_IN_STEP

    def write(frame: Frame, _: object) -> None:
        """Add the text to the frame's output, and count its steps."""
        if steps:
            frame.host.budget.spend(steps)
        frame.output.append(text)

    return write if text else _constant(None)


def _constant(value: Any) -> Expression:
    """Return an expression that always gives this value."""
    return lambda _frame, _dot: value


def _discard(_: object) -> None:
    """Drop a value, so that an assignment's result isn't mistaken for `break` or `continue`."""


def _call_expression(name: str, arguments: Sequence[Expression], terms: _Terms) -> Expression:
    """Return an expression that calls the named function. `and` and `or` stop at the deciding argument."""
    parameters = typed_parameters(name, len(arguments))
    check = VALUE_CHECKS.get(name) if parameters is not None else None
    described = terms.described() if check else ()

    def call(frame: Frame, dot: object) -> object:
        """Evaluate all arguments, report those that Helm rejects, and return the function's result."""
        host = frame.host
        if len(arguments) > 3:
            host.budget.spend(len(arguments) // 4)
        values = [argument(frame, dot) for argument in arguments]
        for parameter in parameters or ():
            value = values[parameter.position]
            if type(value) not in parameter.types:
                host.stop(stop_for_argument(name, parameter.kind, value, terms.described()[parameter.position]))
        result = host.call(name, values)
        if check and (stop := check(name, values, described)):
            host.stop(stop)
        return result

    def and_or(frame: Frame, dot: object) -> object:
        """Return the result of `and` or `or`, which is undecided if only undecided arguments could decide it."""
        frame.host.budget.spend(len(arguments))
        is_or = name == "or"
        value = None
        undecided_values = []
        for argument in arguments:
            value = argument(frame, dot)
            if is_undecided(value):
                undecided_values.append(value)
            elif bool(value) is is_or:  # `or` stops at a true argument, and `and` at a false one
                # An earlier undecided argument may have been the result instead of this text or number.
                if undecided_values and value and not isinstance(value, bool | dict | list):
                    return UNKNOWN_TEXT
                return value
        if not undecided_values:
            return value
        return undecided(any(undecided_values) if is_or else all(undecided_values))

    expression = and_or if name in ("and", "or") else call
    if parameters is None:
        return _stopping(HelmStop(f"calls `{name}` with the wrong number of arguments", Cause.TEMPLATE), expression)
    return expression


def _field_expression(
    start: Expression, fields: Sequence[str], arguments: Sequence[Expression], *, is_of_item: bool
) -> Expression:
    """Return an expression that reads a chain of fields, such as `.a.b`, from the value of `start`.

    It reaches only the keys of mappings and their listed methods, never a Python attribute. With `is_of_item`, `start`
    is the item of a loop.
    """
    if not fields:
        return start
    numbered = list(enumerate(fields, 1))

    def select(frame: Frame, dot: object) -> object:
        """Return the value at the end of the fields, and report a stop if Helm would fail on the way."""
        value = start(frame, dot)
        if value is None:
            # Go allows a field of the nil that a pipeline gives, as in `(.a).b`, but not of a null item.
            if is_of_item:
                frame.host.stop(HelmStop(f"reads `.{fields[0]}` from an item that is null", Cause.WRONG_VALUE))
            return None
        frame.lacks_default = False
        for position, field in numbered:
            if not isinstance(value, dict):
                frame.host.stop(_stop_for_field(value, fields, position))
                return value if is_unknown(value) else MISSING
            if isinstance(value, Table) and field in value.methods:
                argument_values = [argument(frame, dot) for argument in arguments] if position == len(fields) else []
                value = _call_method(frame.host, field, value.methods[field], argument_values)
            elif field in _METHODS_OF_VALUES and field not in value:
                value = value if field == "AsMap" else MISSING
            elif arguments and position == len(fields) and getattr(value, "zero", None) is None:
                frame.host.stop(_NOT_A_FUNCTION)
                value = entry_of(value, field)
            elif field in value:
                value = value[field]
            else:
                frame.lacks_default = isinstance(value, Table) and value.lacks_defaults
                frame.host.unseen_defaults += frame.lacks_default
                value = entry_of(value, field)
        return value

    return select


def _stop_for_field(value: object, fields: Sequence[str], position: int) -> HelmStop | None:
    """Return Helm's error for reading the field at `position`, counted from 1, of nil or of a known scalar or list."""
    parent_fields = fields[: position - 1]
    path = ".".join(fields)
    if value is None:
        reason = f"reads a field of `.{'.'.join(parent_fields)}`, which has no value"
        return HelmStop(reason, Cause.MISSING_VALUE, path.removeprefix("Values."))
    if noun := noun_of(value):
        return wrong_value(f"reads a field of {noun}", value, Argument(f".{path}"))
    return None


def _stop_for_range(items: object, pipeline: nodes.PipeNode) -> HelmStop | None:
    """Return Helm's error for a loop over a known scalar. Go only counts up to an integer, with one variable."""
    noun = noun_of(items)
    is_count = isinstance(items, int) and not isinstance(items, bool) and len(pipeline.declarations) < 2
    if noun is None or is_count:
        return None
    return wrong_value(f"loops over {noun}", items, Argument(_described(pipeline.commands[0].arguments[-1]).name))


def _call_method(host: Host, name: str, method: Callable[..., object], arguments: list[object]) -> object:
    """Return the result of a method such as `.Files.Get`, or MISSING unless it gets the right known texts."""
    if not all(isinstance(argument, str) and not is_unknown(argument) for argument in arguments):
        host.stop(stop_for_argument(name, "string", arguments[0], Argument()))
        return MISSING
    try:
        return method(*arguments)
    except TypeError:  # too many or too few
        host.stop(HelmStop(f"calls `{name}` with the wrong number of arguments", Cause.TEMPLATE))
        return MISSING


def _range_entries(collection: object, budget: Budget) -> list[tuple[object, object]]:
    """Return the keys and items that `range` gives for a map, a list or a number."""
    entries: Iterable[tuple[object, object]] = ()
    if isinstance(collection, dict):
        budget.spend(len(collection))
        entries = ((key, collection[key]) for key in sorted(collection))
    elif isinstance(collection, list):
        budget.spend(len(collection))
        entries = enumerate(collection)
    elif isinstance(collection, int | float):
        budget.spend(max(int(collection), 0))
        entries = enumerate(range(int(collection)))
    return list(entries)


def _print_value(frame: Frame, value: object) -> None:
    """Add a value to the frame's output as text that keeps its origin. None adds a gap."""
    budget = frame.host.budget
    if value is None:
        frame.output.append(UNKNOWN_TEXT if frame.lacks_default else GAP)
        return
    if not isinstance(value, str):
        budget.spend_on(value)
        value = text_at(printed(value), place_of(value))
    if len(value):
        if len(value) >= CHARACTERS_IN_STEP:
            budget.spend(len(value) // CHARACTERS_IN_STEP)
        frame.output.append(value)
