"""Evaluates expressions of constants and environment variables."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment
from archlint.source_code.merges import Merge
from archlint.source_code.settings.holders import merge_of
from archlint.source_code.settings.text_reader import parse_expression
from archlint.source_code.settings.values import (
    ANY_KEY,
    CORES,
    Cores,
    Evaluated,
    Name,
    Seconds,
    either,
    entries_of,
    is_open,
    merged,
)
from archlint.source_code.syntax.nodes import SyntaxNode

_ARITHMETIC: Mapping[str, Callable[[Any, Any], Any]] = {
    "+": operator.add, "-": operator.sub, "*": operator.mul, "//": operator.floordiv, "/": operator.truediv,
}  # fmt: skip
_COMPARISONS: Mapping[str, Callable[[Any, Any], bool]] = {
    "==": operator.eq, "!=": operator.ne, ">": operator.gt, ">=": operator.ge, "<": operator.lt, "<=": operator.le,
    "in": lambda item, items: item in items, "not in": lambda item, items: item not in items,
}  # fmt: skip
_STANDARD_GETTERS = (
    "os.getenv", "os.environ.get", "os.Getenv", "ENV.fetch", "System.getenv", "System.get_env",
    "Environment.GetEnvironmentVariable",
)  # fmt: skip
"""Without a default, these give no value for a variable that isn't set. What other getters do then is unknown."""
_LIBRARY_GETTER = re.compile(
    r"decouple\.config|env|(?:[\w.]{1,200}\.)?env\.(?:str|int|float|bool|db|db_url|url|get_credential)"
)
_CUSTOM_GETTER = re.compile(
    r"(?i)(?!.*(?:dur|sec|milli|time))(?:[\w.]{0,80}env\w{0,40}|[\w.]{0,80}config\w{0,9}\.get\w{0,9})"
)
"""An application's own getter for a variable, such as `getEnvInt("SIZE", 5)`.

Getters of durations are excluded: each has its own unit.
"""
_COUNTS_CORES = (
    "cpu_count",
    "NumCPU",
    "physical_processor_count",
    "processor_count",
    "nprocessors",
    "sched_getaffinity",
)
_SECONDS_PER_UNIT = {
    "time.Millisecond": 0.001, "time.Second": 1, "time.Minute": 60, "time.Hour": 3600, "ofMillis": 0.001,
    "ofSeconds": 1, "ofMinutes": 60, "FromMilliseconds": 0.001, "FromSeconds": 1, "FromMinutes": 60,
    "TimeUnit.MILLISECONDS": 0.001, "TimeUnit.SECONDS": 1, "TimeUnit.MINUTES": 60,
}  # fmt: skip
_TIMEDELTA_SECONDS = {"seconds": 1, "minutes": 60, "hours": 3600, "days": 86400}
_PASS_THROUGH_FUNCTIONS = (
    "str", "String", "int32", "Duration", "strip", "frozenset", "set", "list", "tuple", "rstrip", "stop_after_attempt",
)  # fmt: skip
_NUMBER_FUNCTIONS = ("int", "float", "Integer", "Number", "parseInt", "Float", "Atoi", "to_integer", "Parse")
_MAX_NUMBER = 10**12
_MAX_LENGTH = 2000


def arithmetic(text: str) -> str:
    """Return the result of a shell's `$((...))` expression as a text, or `UNKNOWN_TEXT`."""
    # The CORES marker stands for `$(nproc)`, and a number directly before it is a factor.
    expression = text.replace(CORES, "*cpu_count()")
    expression = expression.replace("/", "//")  # shells divide integers
    expression = expression.lstrip(" *").replace("* *", "*")  # a marker without a factor has left a stray `*`
    return Evaluator(Environment(), at=None).of(parse_expression(expression, "py")).text


class Evaluator:
    """An evaluator of expressions. `at` is their place; `names` are the known constants and imports.

    `of` calls the method that is named after the kind of a node, such as `_of_call`.
    """

    def __init__(self, environment: Environment, at: Origin | None) -> None:
        self.environment = environment
        self.at = at
        self.names: dict[str, Evaluated] = {}

    def of(self, node: SyntaxNode) -> Evaluated:
        """Evaluate a node. The result is unknown if that fails."""
        method: Callable[[SyntaxNode], Evaluated] | None = getattr(self, f"_of_{node.kind}", None)
        try:
            return method(node) if method else Evaluated()
        except TypeError, ValueError, ArithmeticError, RecursionError:
            return Evaluated()

    def of_all(self, nodes: Sequence[SyntaxNode]) -> Evaluated:
        """Evaluate nodes as a list. A pair of a number and a unit of time is a duration."""
        items = [self.of(node) for node in nodes]
        if len(items) == 2 and isinstance(items[0].value, int | float) and isinstance(items[1].value, Seconds):
            return Evaluated(Seconds(items[0].value * items[1].value.amount))  # 5, TimeUnit.SECONDS
        return Evaluated(items)

    def place(self, node: SyntaxNode) -> Origin | None:
        """Return the origin of a node. This class gives all nodes the same origin."""
        return self.at

    def named(self, name: str) -> Evaluated:
        """Return the value of a known name, or else the name itself as a `Name`."""
        return self.names.get(name) or Evaluated(Name(name))

    def member(self, owner: Name, name: str) -> Evaluated:
        """Evaluate `owner.name`: as a unit of time, a count of cores, or else a longer dotted name."""
        dotted = f"{owner.dotted}.{name}"
        if dotted in _SECONDS_PER_UNIT:
            return Evaluated(Seconds(_SECONDS_PER_UNIT[dotted]))
        return Evaluated(Cores() if name in _COUNTS_CORES else Name(dotted))

    def called(self, call: SyntaxNode) -> str:
        """Return the dotted name of the function that a call calls, with imports resolved."""
        receiver = call.children[0]
        if receiver.kind == "empty":
            callee = self.named(call.name).value
            return callee.dotted if isinstance(callee, Name) else call.name
        owner = self.of(receiver).value
        variable = receiver.name if receiver.kind == "name" else ""
        return f"{owner.dotted if isinstance(owner, Name) else variable}.{call.name}"

    def arguments(self, nodes: Sequence[SyntaxNode]) -> dict[str, Evaluated] | None:
        """Return arguments or entries by their key or position, or None if they can't be parsed.

        If unknown ones may be among them, the result `is_open`.
        """
        by_key: dict[str, Evaluated] = {}
        for index, node in enumerate(nodes):
            if node.kind == "unparsed":  # it may be the rest of the argument before it
                return None
            if node.kind == "spread" and node.name != "*":
                unpacked = self.of(node.children[0]) if node.children else Evaluated()
                by_key = merged([by_key, entries_of(unpacked)])
                continue
            key = node.children[0] if node.kind == "pair" else node
            name = self.of(key).text if node.kind == "pair" else str(index)
            # A key that can't be evaluated is one entry, and probably not a setting that is written out beside it.
            by_key[f"{name}{index}" if name == ANY_KEY else name] = self.at_place(node, key)
        return by_key

    def merged_operands(self, nodes: Sequence[SyntaxNode], merge: Merge) -> dict[str, Evaluated]:
        """Return the entries that a merge makes of mappings and named arguments."""
        mappings = []
        for node in nodes:
            is_entry = node.kind == "pair" or node.name == "**"
            entries = self.arguments([node]) if is_entry else None
            mappings.append(entries_of(self.of(node)) if entries is None else entries)
        return merged(mappings[:: -1 if merge.first_wins else 1], is_deep=merge.is_deep)

    def at_place(self, node: SyntaxNode, key: SyntaxNode) -> Evaluated:
        """Evaluate a node, and give the result the origin of `key` if it has none."""
        evaluated = self.of(node)
        return Evaluated(evaluated.value, evaluated.origin or self.place(key))

    def _of_number(self, node: SyntaxNode) -> Evaluated:
        digits = node.name.lower().rstrip("lu")
        is_float = not digits.startswith("0x") and not digits.replace("_", "").isdecimal()
        return Evaluated(float(digits.rstrip("fdm")) if is_float else int(digits, 0))

    def _of_text(self, node: SyntaxNode) -> Evaluated:
        return Evaluated(node.name)

    def _of_constant(self, node: SyntaxNode) -> Evaluated:
        return Evaluated(None if node.name == "null" else node.name == "true")

    def _of_name(self, node: SyntaxNode) -> Evaluated:
        return self.named(node.name)

    def _of_pair(self, node: SyntaxNode) -> Evaluated:
        return self.of(node.children[1])

    def _of_block(self, node: SyntaxNode) -> Evaluated:
        return self.of(node.children[0]) if len(node.children) == 1 else Evaluated()

    def _of_function(self, node: SyntaxNode) -> Evaluated:
        """Evaluate the block of Ruby's `ENV.fetch("SIZE") { 5 }`. Other functions are unknown."""
        _, body, modifiers = node.children
        return self.of(body) if [modifier.name for modifier in modifiers.children] == ["block"] else Evaluated()

    def _of_member(self, node: SyntaxNode) -> Evaluated:
        """Evaluate `a.b`, including Node's variables, and Ruby's methods without arguments."""
        owner = self.of(node.children[0])
        if node.name in ("to_i", "to_f"):
            return _to_number(owner) if owner.value is not None else Evaluated(0)
        if node.name in ("present?", "presence"):
            return owner
        if owner.value == Name("process.env"):
            return self.variable(node.name, Evaluated(None), node)
        if owner.value == Name("Rails.env") and node.name.endswith("?"):
            environment = self.variable("RAILS_ENV", Evaluated("production"), node).text
            return Evaluated() if UNKNOWN_TEXT in environment else Evaluated(f"{environment}?" == node.name)
        return self.member(owner.value, node.name) if isinstance(owner.value, Name) else Evaluated()

    def _of_collection(self, node: SyntaxNode) -> Evaluated:
        """Evaluate a list or a dict. A dict is open if it unpacks something unknown."""
        if node.name != "{" or any(item.kind not in ("pair", "spread", "function") for item in node.children):
            return self.of_all(node.children)
        entries = self.arguments(node.children)
        return Evaluated() if entries is None else _mapping(entries)

    def _of_index(self, node: SyntaxNode) -> Evaluated:
        """Evaluate `a[key]` for a known dict or the environment."""
        owner = self.of(node.children[0]).value
        key = self.of(node.children[1]).text
        if owner == Name("os.environ"):
            return self.variable(key, Evaluated(UNKNOWN_TEXT), node)
        if owner in (Name("ENV"), Name("process.env")):
            return self.variable(key, Evaluated(None), node)
        return owner.get(key, Evaluated()) if isinstance(owner, dict) else Evaluated()

    def _of_template(self, node: SyntaxNode) -> Evaluated:
        parts = [self.of(part) for part in node.children]
        return Evaluated("".join(part.text for part in parts)[:_MAX_LENGTH], _first_origin(parts))

    def _of_if(self, node: SyntaxNode) -> Evaluated:
        condition, then, otherwise = node.children
        holds = self.of(condition).truth
        if holds is None:
            return either(self.of(then), self.of(otherwise))
        return self.of(then if holds else otherwise)

    def _of_operation(self, node: SyntaxNode) -> Evaluated:
        if node.name in ("and", "or"):
            return self._short_circuit(node)
        if len(node.children) == 1:
            return _unary(node.name, self.of(node.children[0]))
        left, right = map(self.of, node.children)
        if node.name == "|" and (isinstance(left.value, dict) or isinstance(right.value, dict)):
            return _mapping(merged(map(entries_of, (left, right))))
        if node.name in ("in", "not in") and right.value == Name("os.environ"):
            is_set = self.variable(left.text, Evaluated(None), node).value is not None
            return Evaluated(is_set == (node.name == "in"))
        return _compared(node.name, left, right) if node.name in _COMPARISONS else _calculated(node.name, left, right)

    def _short_circuit(self, node: SyntaxNode) -> Evaluated:
        operand = Evaluated()
        for part in node.children:
            previous = operand
            operand = self.of(part)
            if operand.truth is None and part is not node.children[-1]:
                return either(Evaluated(None) if node.name == "and" else operand, self.of(node.children[-1]))
            if operand.truth is None:
                return operand if isinstance(operand.value, dict) else Evaluated()
            # `or` stops at the first true operand, and `and` at the first false one.
            if operand.truth == (node.name == "or"):
                return Evaluated(operand.value, operand.origin or previous.origin)
        return operand

    def _of_call(self, node: SyntaxNode) -> Evaluated:
        """Evaluate a call of a known function, such as a getter of variables or a conversion. Others are unknown."""
        if merge := merge_of(node):
            return _mapping(self.merged_operands(node.children[not merge.is_method :], merge))
        dotted = self.called(node)
        arguments = self.arguments(node.children[1:])
        name = dotted.rpartition(".")[2]
        if arguments is None or is_open(arguments):
            return Evaluated()
        # Positional arguments are keyed by their index.
        first = arguments.get("0", Evaluated())
        if dotted.startswith("dj_database_url.") or dotted in ("env.db", "env.db_url"):
            return self._database(dotted, arguments, node)
        if isinstance(first.value, str) and _reads_variable(dotted, first.value):
            return self._variable_from_getter(dotted, first.value, arguments, node)
        if name in _COUNTS_CORES or (name == "len" and isinstance(first.value, Cores)):
            return Evaluated(Cores())
        return (
            self._duration_call(name, first, arguments, node)
            or _min_or_max(name, arguments)
            or _wrapped_argument(dotted, first, arguments)
            or self._conversion_call(dotted, first, node)
        )

    def _variable_from_getter(
        self, getter: str, variable_name: str, arguments: dict[str, Evaluated], node: SyntaxNode
    ) -> Evaluated:
        """Evaluate a call such as `env.int("SIZE", 5)`: the variable or its default, as the getter's type."""
        absent = Evaluated(None if getter in _STANDARD_GETTERS else UNKNOWN_TEXT)
        default = arguments.get("default") or arguments.get("1") or absent
        variable = self.variable(variable_name, default, node)
        name = getter.rpartition(".")[2]
        if name in _NUMBER_FUNCTIONS or name.lower().endswith("int"):
            return _to_number(variable)
        return _to_boolean(variable) if name == "bool" else variable

    def _duration_call(
        self, name: str, first_argument: Evaluated, arguments: dict[str, Evaluated], node: SyntaxNode
    ) -> Evaluated | None:
        """Evaluate calls like `ofMillis(5)`, `timedelta(hours=1)` and `x.total_seconds()`. Return None for others."""
        if name in _SECONDS_PER_UNIT:
            return Evaluated(Seconds(first_argument.value * _SECONDS_PER_UNIT[name]))
        if name == "timedelta" and arguments and arguments.keys() <= _TIMEDELTA_SECONDS.keys():
            seconds = sum(float(argument.value) * _TIMEDELTA_SECONDS[unit] for unit, argument in arguments.items())
            return Evaluated(Seconds(seconds))
        if name == "total_seconds":
            duration = self.of(node.children[0]).value
            return _to_number(Evaluated(duration.amount)) if isinstance(duration, Seconds) else Evaluated()
        return None

    def _conversion_call(self, dotted: str, first_argument: Evaluated, node: SyntaxNode) -> Evaluated:
        """Evaluate a string method such as `x.lower()` or a conversion such as `int(x)`. Other calls are unknown."""
        name = dotted.rpartition(".")[2]
        # Go's `time.Duration(x)` looks like a method, but converts its argument.
        may_be_string_method = name in (*_PASS_THROUGH_FUNCTIONS, "lower", "format") and "time" not in dotted
        if may_be_string_method and node.children[0].kind != "empty":
            receiver = self.of(node.children[0])
            text = receiver.text.lower() if name == "lower" else receiver.text.replace("{}", first_argument.text)
            return Evaluated(text, receiver.origin)
        if name in _NUMBER_FUNCTIONS:
            return _to_number(first_argument)
        return first_argument if name in _PASS_THROUGH_FUNCTIONS else Evaluated()

    def _database(self, dotted: str, arguments: dict[str, Evaluated], node: SyntaxNode) -> Evaluated:
        """Return the Django database settings that a helper such as `dj_database_url` makes from an address."""
        address = arguments.get("0", Evaluated("DATABASE_URL"))
        # `parse` takes the URL itself, while the other helpers take a variable name.
        if not dotted.endswith("parse"):
            address = self.variable(arguments.get("env", address).text, Evaluated(UNKNOWN_TEXT), node)
        settings = {"URL": address}
        if "conn_max_age" in arguments:
            settings["CONN_MAX_AGE"] = arguments["conn_max_age"]
        return Evaluated(settings)

    def variable(self, name: str, default: Evaluated, node: SyntaxNode) -> Evaluated:
        """Return the value of an environment variable: `default` if it is not set, unknown if it may be hidden."""
        origin = self.place(node)
        if origin is None or UNKNOWN_TEXT in name:
            return Evaluated()
        variable = self.environment.get(name, origin)
        if variable is None:
            return Evaluated(default.value, self.environment.without(name, origin))
        # `get` also returns a placeholder for a variable that an unread file may set.
        is_hidden = name not in self.environment.variables
        return Evaluated() if is_hidden else Evaluated(variable.text, variable.origin)


def _unary(sign: str, operand: Evaluated) -> Evaluated:
    if sign == "not":
        return Evaluated() if operand.truth is None else Evaluated(not operand.truth)
    if sign == "-":
        return Evaluated(-operand.value, operand.origin)
    return _to_number(operand) if sign == "+" else Evaluated()


def _compared(sign: str, left: Evaluated, right: Evaluated) -> Evaluated:
    # Assume that a test such as `cpu_count() > 1` holds.
    if isinstance(left.value, Cores) and sign == ">":
        return Evaluated(True)
    if UNKNOWN_TEXT in left.text + right.text:
        return Evaluated()
    other = [item.value for item in right.value] if isinstance(right.value, list) else right.value
    return Evaluated(_COMPARISONS[sign](left.value, other))


def _calculated(sign: str, left: Evaluated, right: Evaluated) -> Evaluated:
    """Evaluate arithmetic on numbers, cores and durations, and `+` on texts and lists."""
    origin = _first_origin([left, right])
    if isinstance(left.value, str) or isinstance(right.value, str):
        return Evaluated((left.text + right.text)[:_MAX_LENGTH], origin) if sign == "+" else Evaluated()
    if sign == "+" and isinstance(right.value, list):
        left_items = left.value if isinstance(left.value, list) else []  # it may be a library's, and unknown
        return Evaluated([*left_items, *right.value][:_MAX_LENGTH], origin)

    values = [left.value, right.value]
    with_unit = next((value for value in values if isinstance(value, Cores | Seconds)), None)
    numbers = [value for value in values if isinstance(value, int | float) and abs(value) < _MAX_NUMBER]
    if isinstance(with_unit, Cores) and numbers and sign in ("*", "+", "-"):
        # An added constant is ignored, so `2 * cores + 1` counts as 2 per core.
        return Evaluated(Cores(with_unit.factor * (numbers[0] if sign == "*" else 1)), origin)
    if isinstance(with_unit, Seconds) and numbers and sign == "*":
        return Evaluated(Seconds(with_unit.amount * numbers[0]), origin)
    return Evaluated(_ARITHMETIC[sign](*numbers), origin) if len(numbers) == 2 and sign in _ARITHMETIC else Evaluated()


def _first_origin(parts: list[Evaluated]) -> Origin | None:
    return next((part.origin for part in parts if part.origin is not None), None)


def _to_number(evaluated: Evaluated) -> Evaluated:
    if isinstance(evaluated.value, Cores) or evaluated.value is None:
        return evaluated
    number = float(evaluated.value)
    return Evaluated(int(number) if number.is_integer() else number, evaluated.origin)


def _to_boolean(evaluated: Evaluated) -> Evaluated:
    return (
        Evaluated()
        if UNKNOWN_TEXT in evaluated.text
        else Evaluated(evaluated.text.lower() in ("true", "1", "yes", "on"), evaluated.origin)
    )


def _reads_variable(function: str, argument: str) -> bool:
    """Return whether a call reads an environment variable, as `os.getenv("x")` and `getEnvInt("SIZE")` do."""
    is_known_getter = function in _STANDARD_GETTERS or _LIBRARY_GETTER.fullmatch(function)
    return bool(is_known_getter or (argument.isupper() and _CUSTOM_GETTER.fullmatch(function)))


def _mapping(entries: dict[str, Evaluated]) -> Evaluated:
    return Evaluated() if entries.keys() == {ANY_KEY} else Evaluated(entries)


def _min_or_max(name: str, arguments: dict[str, Evaluated]) -> Evaluated | None:
    """Evaluate `min` or `max`. Return None for other calls."""
    if name not in ("max", "min") or not arguments:
        return None
    values = [argument.value for argument in arguments.values()]
    if name == "min":
        return Evaluated(min(values))
    # In `max(2, cpu_count())`, the core count is assumed to be the larger.
    cores = [value for value in values if isinstance(value, Cores)]
    return Evaluated(cores[0] if cores else max(values))


def _wrapped_argument(dotted: str, first_argument: Evaluated, arguments: dict[str, Evaluated]) -> Evaluated | None:
    """Return a pydantic `Field`'s default, an `httpx.Timeout`'s read timeout or `urljoin`'s base URL, or else None."""
    name = dotted.rpartition(".")[2]
    # With an alias, another variable may override the default.
    if name == "Field" and not arguments.keys() & {"alias", "validation_alias", "env"}:
        return arguments.get("default", first_argument)
    if dotted == "httpx.Timeout":
        return arguments.get("read") or arguments.get("timeout", first_argument)
    return first_argument if name == "urljoin" else None
