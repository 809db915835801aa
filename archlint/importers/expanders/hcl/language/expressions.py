"""Evaluates expressions. A result that depends on an unknown value is unknown, unless it is the same either way."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Mapping, Sequence
from functools import partial

from archlint.importers.expanders.hcl.language import syntax
from archlint.importers.expanders.hcl.language.collections import index, pairs
from archlint.importers.expanders.hcl.language.functions import call
from archlint.importers.expanders.hcl.language.limits import MAX_DEPTH, Budget, LimitError
from archlint.importers.expanders.hcl.language.syntax import Attribute, Expression
from archlint.importers.expanders.hcl.language.types import unified
from archlint.importers.expanders.hcl.language.values import (
    FALSE,
    NOT_KNOWN,
    ONLY_KEYS,
    TRUE,
    EvaluationError,
    OpenMap,
    Record,
    TupleOf,
    Unknown,
    Value,
    as_flag,
    as_list,
    as_text,
    equal,
    is_known,
    joined,
    links_of,
    text_with_tokens,
    unknown_from,
    with_tokens_as_text,
)
from archlint.importers.reading.tokens import TOKEN

Names = Mapping[str, Value]
NO_NAMES: Names = frozendict()
_MAX_EXAMPLE_DEPTH = 8
_RETURN_AN_ARGUMENT = frozenset({"coalesce", "coalescelist", "tomap", "tolist", "toset", "sensitive", "nonsensitive"})


class Evaluator(ABC):
    """An evaluator of expressions. `names` hold the variables of loops and the like; `name` resolves all others."""

    def __init__(self, budget: Budget) -> None:
        self.budget = budget
        self.locals: Mapping[str, Attribute] = {}
        self._attribute_values: dict[object, Value] = {}

    @abstractmethod
    def name(self, name: str) -> Value: ...

    def call(self, name: str, arguments: Sequence[Value]) -> Value:
        """Return the result of the HCL function or operator with this name."""
        return call(name, arguments, self.budget)

    def value_of(self, attribute: Attribute, names: Names = NO_NAMES) -> Value:
        """Return the value of an attribute. It is unknown after an error or beyond a limit: nothing is raised."""
        try:
            return self._evaluate_or_unknown(attribute.expression, names).at(attribute.origin)
        except LimitError as error:
            self.budget.exceeded[str(error)] = None
        except RecursionError:
            self.budget.exceeded["values are nested too deeply"] = None
        return NOT_KNOWN.at(attribute.origin)

    def once(self, attribute: Attribute) -> Value:
        """Return the value of an attribute, evaluated only once. An attribute that depends on itself is unknown."""
        if attribute not in self._attribute_values:
            self._attribute_values[attribute] = NOT_KNOWN
            self._attribute_values[attribute] = self.value_of(attribute)
        return self._attribute_values[attribute]

    def evaluate(self, expression: Expression, names: Names) -> Value:
        """Return the value of an expression, and count its work. Raises EvaluationError and LimitError."""
        if isinstance(expression, syntax.Literal):
            data = expression.data
            return text_with_tokens(data) if isinstance(data, str) and TOKEN.search(data) else Value(data)
        budget = self.budget
        budget.spend()
        if budget.depth >= MAX_DEPTH:
            raise LimitError(f"expressions depend on each other more than {MAX_DEPTH} levels deep")
        budget.depth += 1
        try:
            value = self._evaluate_by_kind(expression, names)
        finally:
            budget.depth -= 1
        if not isinstance(expression, syntax.Index | syntax.Name):  # these only return an existing value
            budget.spend(value.size >> 3)  # one step per 8 items
        return value

    def _evaluate_by_kind(self, expression: Expression, names: Names) -> Value:
        """Return the value of an expression that is not a literal, without checking the depth."""
        match expression:
            case syntax.Index(source=source, key=key):
                container = self.evaluate(source, names)
                key_value = self.evaluate(key, names)
                # An unknown key may select any entry, so the whole container is charged.
                self.budget.spend(container.size // 8 if key_value.is_unknown else 0)
                return index(container, key_value)
            case syntax.Name(name=name):
                return names[name] if name in names else self.name(name)
            case syntax.Template(parts=parts):
                return joined([self.evaluate(part, names) for part in parts])
            case syntax.Call():
                return self._call(expression, names)
            case syntax.Conditional():
                return self._conditional(expression, names)
            case syntax.ListOf(items=items):
                return Value(TupleOf(self.evaluate(item, names) for item in items))
            case syntax.ObjectOf():
                return self._object(expression, names)
            case syntax.For():
                return self._loop(expression, names)
            case syntax.Splat():
                return self._splat(expression, names)
        return NOT_KNOWN

    def _evaluate_or_none(self, expression: Expression, names: Names) -> Value | None:
        """Return the value of an expression, or None if it raises EvaluationError."""
        try:
            return self.evaluate(expression, names)
        except EvaluationError:
            return None

    def _evaluate_or_unknown(self, expression: Expression, names: Names) -> Value:
        """Return the value of an expression. After an error it is unknown, and derived from its parts."""
        try:
            return self.evaluate(expression, names)
        except EvaluationError:
            parts = [self._evaluate_or_unknown(part, names) for part in syntax.parts_of(expression)]
        if isinstance(expression, syntax.Index):
            return NOT_KNOWN.derived("index", candidates=parts[:1], key=parts[1])
        return NOT_KNOWN.derived(expression.name if isinstance(expression, syntax.Call) else "", *parts)

    def _call(self, expression: syntax.Call, names: Names) -> Value:
        """Evaluate the arguments of a function or operator, and return its result. `try` and `can` catch errors."""
        if expression.name in ("try", "can"):
            return self._try_or_can(expression, names)
        if expression.name in ("&&", "||"):
            return self._evaluate_and_or(expression, names)
        arguments = [self.evaluate(argument, names) for argument in expression.arguments]
        if expression.name == "replace":  # the module may replace a token such as `__env__` itself
            arguments[:2] = map(with_tokens_as_text, arguments[:2])
        if expression.expands:  # `f(list...)`
            if arguments[-1].is_unknown:
                return unknown_from(*arguments).derived(expression.name, *arguments)
            arguments[-1:] = as_list(arguments[-1])
        # Looking up a known key is cheap. Any other call is charged by the size of its arguments.
        if expression.name != "lookup" or not is_known(*arguments[1:2]):
            self.budget.spend(sum(argument.size for argument in arguments) // 8)
        result = self.call(expression.name, arguments)
        return _derived_from_call(result, expression.name, arguments) if result.is_unknown else result

    def _try_or_can(self, expression: syntax.Call, names: Names) -> Value:
        """Return the first argument that evaluates without an error for `try`, or whether there is one for `can`."""
        attempts = (self._evaluate_or_none(argument, names) for argument in expression.arguments)
        value = next((value for value in attempts if value is not None), None)
        if expression.name == "can":
            return _can(value)
        if value is None:
            raise EvaluationError
        if value.is_unknown and not value.is_filled:  # it may still fail, so the fallbacks are inputs too
            fallbacks = [fallback for fallback in attempts if fallback is not None]
            return value.derived("try", candidates=[value, *fallbacks])
        return value

    def _evaluate_and_or(self, expression: syntax.Call, names: Names) -> Value:
        """Return the value of `&&` or `||`. One deciding operand is enough, even if the other is unknown."""
        short_circuits_on = expression.name == "||"
        result = Value(not short_circuits_on)
        for operand in expression.arguments:
            value = self.evaluate(operand, names)
            if value.is_unknown:
                result = NOT_KNOWN.derived(expression.name, result, value)
            elif as_flag(value) == short_circuits_on:
                return Value(short_circuits_on, value.origin)
        return result

    def _conditional(self, expression: syntax.Conditional, names: Names) -> Value:
        """Return the value of `a ? b : c`. With an unknown condition it is unknown, unless both branches are equal."""
        condition = self.evaluate(expression.condition, names)
        if not condition.is_unknown:
            branches = [expression.then, expression.otherwise]
            taken, other = branches if as_flag(condition) else branches[::-1]
            value = self.evaluate(taken, names)
            if not isinstance(value.data, int | float | list | dict):  # no other type can change
                return value
            example = self._example_of(other, names, _MAX_EXAMPLE_DEPTH)
            self.budget.spend(example.size >> 3)
            return unified([value, example])[0]
        attempts = (self._evaluate_or_none(expression.then, names), self._evaluate_or_none(expression.otherwise, names))
        options = tuple(value for value in attempts if value is not None)
        self.budget.spend(sum(option.size for option in options) // 4)
        if len(options) == 2 and equal(*options):
            return options[0]
        return Value(Unknown(options=options), None, links_of(options)).derived("if", condition, candidates=options)

    def _example_of(self, expression: Expression, names: Names, depth: int) -> Value:
        """Return a value with the type of a branch that isn't taken, or an unknown value.

        It calls no function, so that a file which only that branch reads doesn't become an input of production.
        """
        if depth < 0:
            return NOT_KNOWN
        self.budget.spend()
        example = partial(self._example_of, names=names, depth=depth - 1)
        match expression:
            case syntax.Literal(data):
                return Value(data)
            case syntax.Template() | syntax.Call("tostring" | "format" | "join" | "lower" | "upper" | "jsonencode"):
                return Value("")
            case syntax.ListOf(items):
                return Value(TupleOf(map(example, items)))
            case syntax.ObjectOf(entries):
                return Value(Record({str(example(key).data): example(value) for key, value, _ in entries}))
            case syntax.Conditional(_, then, otherwise):
                branches = unified([example(then), example(otherwise)])
                return next((value for value in branches if value.data is not None and is_known(value)), NOT_KNOWN)
            case syntax.Index(syntax.Name("local"), syntax.Literal(str(name))) if name in self.locals:
                return self._example_of(self.locals[name].expression, NO_NAMES, depth - 1)
            case syntax.Index(syntax.Name("var")):
                return self._evaluate_or_none(expression, names) or NOT_KNOWN
            case syntax.Index(source, syntax.Literal(key)) if isinstance(container := example(source).data, dict):
                return container.get(str(key), NOT_KNOWN)
            case syntax.Name(name):
                return names.get(name, NOT_KNOWN)
        return NOT_KNOWN

    def _object(self, expression: syntax.ObjectOf, names: Names) -> Value:
        """Return the map of an object expression. An unknown key makes the map open."""
        entries: dict[str, Value] = Record()
        for key, value, origin in expression.entries:
            name = self.evaluate(key, names)
            if name.is_unknown:
                entries = OpenMap(entries)
            else:
                entries[as_text(name)] = self.evaluate(value, names).at(origin)
        return Value(entries)

    def _splat(self, expression: syntax.Splat, names: Names) -> Value:
        """Return the list that `source[*].a.b` gives, or an unknown value if the source is unknown."""
        source = self.evaluate(expression.source, names)
        if source.is_unknown:
            item = index(source, NOT_KNOWN)
            return _unknown_collection(
                source, self._evaluate_or_none(expression.each, {**names, syntax.SPLAT_ITEM: item})
            )
        if source.data is None:
            return Value([])
        items = as_list(source) if isinstance(source.data, list) else [source]
        return Value([self.evaluate(expression.each, {**names, syntax.SPLAT_ITEM: item}) for item in items])

    def _loop(self, loop: syntax.For, names: Names) -> Value:
        """Return the list or map of a `for` expression. It is unknown if its source, a key or a condition is."""
        source = self.evaluate(loop.source, names)
        source_pairs = pairs(source)
        if source_pairs is None:
            # Evaluate the body once with an unknown item, to learn what the items of the result look like.
            key_name, item_name = loop.names
            sample = {**names, key_name: NOT_KNOWN, item_name: index(source, NOT_KNOWN)}
            return _unknown_collection(source, self._evaluate_or_none(loop.value, sample))
        rows: list[tuple[Value, Value]] = []
        unknown_selectors: list[Value] = []
        spent_before = self.budget.spent
        for turn, pair in enumerate(source_pairs):
            self.budget.spend_on_turn(spent_before, turn, len(source_pairs))
            loop_names = {**names, **dict(zip(loop.names, pair, strict=True))}
            condition = self.evaluate(loop.condition, loop_names) if loop.condition else TRUE
            if condition.is_unknown or as_flag(condition):
                key = self.evaluate(loop.key, loop_names) if loop.key else TRUE  # a list ignores its keys
                rows.append((key, self.evaluate(loop.value, loop_names)))
                if not is_known(condition, key):
                    unknown_selectors += condition, key
        if unknown_selectors:
            items = [value for _, value in rows]
            return unknown_from(*items).derived("for", *unknown_selectors, candidates=[Value([item]) for item in items])
        return Value(TupleOf(value for _, value in rows)) if loop.key is None else _map_from_rows(rows, loop.groups)


def _can(value: Value | None) -> Value:
    """Return the result of `can` for an expression's value, which is None after an error."""
    if value is None:
        return FALSE
    may_still_fail = value.is_unknown and not value.is_filled
    return NOT_KNOWN.derived("can", value) if may_still_fail else TRUE


def _derived_from_call(result: Value, function: str, arguments: Sequence[Value]) -> Value:
    """Return a function's unknown result with its derivation."""
    if function == "lookup":  # `index` has already recorded the map and the key
        # The result may also be the default, which is the third argument.
        return result.derived(function, candidates=[result, *arguments[2:]])
    if function in _RETURN_AN_ARGUMENT:
        return result.derived(function, candidates=arguments)
    return result.derived(function, *arguments)


def _unknown_collection(source: Value, item: Value | None) -> Value:
    """Return the result of a loop over an unknown source. `item` is what each of its items looks like."""
    # For tracing: the result's length depends on the source's keys, and its content on `item`.
    size = NOT_KNOWN.derived("", candidates=[source], key=Value(ONLY_KEYS))
    return unknown_from(item=item).derived("for", size, candidates=[Value([item])] if item else [])


def _map_from_rows(rows: Sequence[tuple[Value, Value]], groups: bool) -> Value:
    """Return a map of the key and value pairs. With `groups`, each key has the list of all its values."""
    grouped: dict[str, list[Value]] = {}
    for key, value in rows:
        grouped.setdefault(as_text(key), []).append(value)
    return Value(Record({key: Value(TupleOf(values)) if groups else values[0] for key, values in grouped.items()}))
