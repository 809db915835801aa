"""Evaluates expressions of constants and environment variables. Other languages are first rewritten as Python."""

from __future__ import annotations

import ast
import operator
import re
import warnings
from collections.abc import Callable, Mapping
from typing import Any

from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin
from archlint.production.programs import Environment
from archlint.records import dataclass

CORES = "x0cores0x"
"""A marker in a text for the number of the node's processors. A number before it is a factor."""


@dataclass(frozen=True, slots=True)
class Cores:
    """A count for each processor of the node. A small constant that is added to it is ignored."""

    factor: float = 1


@dataclass(frozen=True, slots=True)
class Seconds:
    amount: float


@dataclass(frozen=True, slots=True)
class Name:
    """A module, class or function by its dotted name."""

    dotted: str


@dataclass(frozen=True, slots=True)
class Evaluated:
    """A plain value, or a dict or list of `Evaluated`. `origin` is that of the variable or key that gave it."""

    value: Any = UNKNOWN
    origin: Origin | None = None

    @property
    def text(self) -> str:
        """Return the value as the text of a setting, or `UNKNOWN_TEXT`."""
        value = self.value
        if value is None:
            return "none"
        if isinstance(value, bool | dict):
            return "true" if value else "false"
        if isinstance(value, list):
            return " ".join(item.text for item in value)
        if isinstance(value, Cores | Seconds):
            return f"{value.factor:g}{CORES}" if isinstance(value, Cores) else f"{value.amount:f}s"
        return str(value) if isinstance(value, str | int | float) else UNKNOWN_TEXT

    @property
    def truth(self) -> bool | None:
        """Return whether the value is truthy, or None if it is unknown.

        A variable from a Secret counts as not empty.
        """
        return None if self.value is UNKNOWN or isinstance(self.value, Name) else bool(self.value)


_OPERATORS: Mapping[type[ast.AST], Callable[[Any, Any], Any]] = {
    ast.Add: operator.add, ast.Sub: operator.sub, ast.Mult: operator.mul, ast.FloorDiv: operator.floordiv,
    ast.Div: operator.truediv, ast.Eq: operator.eq, ast.NotEq: operator.ne, ast.Gt: operator.gt, ast.GtE: operator.ge,
    ast.Lt: operator.lt, ast.LtE: operator.le, ast.Is: operator.eq, ast.IsNot: operator.ne,
}  # fmt: skip
_GETS_VARIABLE = re.compile(
    r"(?:os\.getenv|os\.environ\.get|decouple\.config|env|os\.Getenv)"
    r"|(?:[\w.]{1,200}\.)?env\.(?:str|int|float|bool|db|db_url|url|get_credential)"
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

_AS_PYTHON = (
    (re.compile(r"ENV\.fetch\(([^(){}]{1,80})\)\s?\{([^{}]{0,200})\}"), r"os.getenv(\1, \2)"),
    (re.compile(r"(?:ENV\.fetch|System\.get_?env|Environment\.GetEnvironmentVariable)\b"), "os.getenv"),
    (re.compile(r"(?:ENV|process\.env)\[([^\[\]]{1,80})\]"), r"os.getenv(\1)"),
    (re.compile(r"process\.env\.(\w{1,80})"), r'os.getenv("\1")'),
    (re.compile(r"<(?:number|string|int)>(?=\()|(?<=[\w)])!(?!=)| as (?:number|string)\b"), ""),
    (re.compile(r"\|\||\?\?"), " or "),
    (re.compile(r"&&"), " and "),
    (re.compile(r"(?<=\w)::(?=[A-Z])"), "."),
    (re.compile(r"%[iw]\[([\w ]{0,200})\]"), lambda found: str(found[1].split())),
    (re.compile(r"(?<=[=!]=)="), ""),
    (re.compile(r"\.(?:present|presence)\??"), ""),
    (re.compile(r"^([^?]{1,200}) \? ([^?:]{1,200}) : ([^?:]{1,200})$"), r"(\2) if (\1) else (\3)"),
    (re.compile(r"(?<=[\[ ]):(\w{1,40})"), r'"\1"'),
    (re.compile(r"Rails\.env\.(\w{1,40})\?"), r'(os.getenv("RAILS_ENV", "production") == "\1")'),
    (re.compile(r"\b(true|false)\b"), lambda found: found[1].title()),
    (re.compile(r"\b(?:nil|null|undefined)\b"), "None"),
)


def parse(text: str, mode: str = "exec") -> Any:
    """Return the syntax tree of Python source, or None if it does not parse."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(text, mode=mode)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None


def arithmetic(text: str) -> str:
    """Return the result of a shell's `$((...))` expression as a text, or `UNKNOWN_TEXT`."""
    # Rewrite it as Python. The CORES marker stands for `$(nproc)`, and a number directly before it is a factor.
    expression = text.replace(CORES, "*cpu_count()")
    expression = expression.replace("/", "//")  # shells divide integers
    expression = expression.lstrip(" *").replace("* *", "*")  # a marker without a factor has left a stray `*`
    tree = parse(expression, mode="eval")
    return Evaluator(Environment(), at=None).of(tree.body).text if tree else UNKNOWN_TEXT


class Evaluator:
    """An evaluator of expressions. `at` is their place; `names` are the known constants and imports.

    `of` calls the method that is named after the type of a node, such as `_binop` for `ast.BinOp`.
    """

    def __init__(self, environment: Environment, at: Origin | None) -> None:
        self.environment = environment
        self.at = at
        self.names: dict[str, Evaluated] = {}

    def of_source_text(self, text: str) -> Evaluated:
        """Evaluate an expression of Ruby, JavaScript, Go, Java or C#."""
        text = text[:_MAX_LENGTH]
        for pattern, replacement in _AS_PYTHON:
            text = pattern.sub(replacement, text)
        tree = parse(f"({text.strip()}\n)", "eval")
        return self.of(tree.body) if tree else Evaluated()

    def of(self, node: ast.AST) -> Evaluated:
        """Evaluate a node of Python's syntax tree. The result is unknown if that fails."""
        method: Callable[[ast.AST], Evaluated] | None = getattr(self, f"_{type(node).__name__.lower()}", None)
        try:
            return method(node) if method else Evaluated()
        except (TypeError, ValueError, ArithmeticError, RecursionError):
            return Evaluated()

    def place(self, node: ast.AST) -> Origin | None:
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

    def called(self, node: ast.Call) -> str:
        """Return the dotted name of the function that a call calls, with imports resolved."""
        function = node.func
        if not isinstance(function, ast.Attribute):
            callee = self.of(function).value
            return callee.dotted if isinstance(callee, Name) else getattr(function, "id", "")
        owner = self.of(function.value).value
        owner_name = owner.dotted if isinstance(owner, Name) else getattr(function.value, "id", "")
        return f"{owner_name}.{function.attr}"

    def arguments(self, node: ast.Call) -> dict[str, Evaluated] | None:
        """Return a call's evaluated arguments by keyword or position, or None if `**` passes unknown ones."""
        by_key = {
            str(index): self._evaluate_with_origin(argument, argument) for index, argument in enumerate(node.args)
        }
        for keyword in node.keywords:
            evaluated = self._evaluate_with_origin(keyword.value, keyword)
            if keyword.arg is None and not isinstance(evaluated.value, dict):
                return None
            by_key |= evaluated.value if keyword.arg is None else {keyword.arg: evaluated}
        return by_key

    def _evaluate_with_origin(self, node: ast.AST, key: ast.AST) -> Evaluated:
        """Evaluate a node, and give the result the origin of `key` if it has none."""
        evaluated = self.of(node)
        return evaluated if evaluated.origin is not None else Evaluated(evaluated.value, self.place(key))

    def _constant(self, node: ast.Constant) -> Evaluated:
        return Evaluated(node.value)

    def _name(self, node: ast.Name) -> Evaluated:
        return self.named(node.id)

    def _attribute(self, node: ast.Attribute) -> Evaluated:
        """Evaluate `a.b`, including Ruby's `.to_i` and `.to_f`."""
        owner = self.of(node.value)
        if node.attr in ("to_i", "to_f"):
            return _to_number(owner) if owner.value is not None else Evaluated(0)
        return self.member(owner.value, node.attr) if isinstance(owner.value, Name) else Evaluated()

    def _list(self, node: ast.List | ast.Tuple | ast.Set) -> Evaluated:
        """Evaluate a list, tuple or set. A pair of a number and a unit of time is a duration."""
        items = [self.of(item) for item in node.elts]
        if len(items) == 2 and isinstance(items[1].value, Seconds):  # 5, TimeUnit.SECONDS
            return Evaluated(Seconds(items[0].value * items[1].value.amount))
        return Evaluated(items)

    _tuple = _set = _list

    def _dict(self, node: ast.Dict) -> Evaluated:
        """Evaluate a dict literal. It is unknown if `**` unpacks something unknown."""
        entries: dict[str, Evaluated] = {}
        for key, value in zip(node.keys, node.values, strict=True):
            evaluated = self._evaluate_with_origin(value, key or value)
            if key is None and not isinstance(evaluated.value, dict):
                return Evaluated()
            entries |= evaluated.value if key is None else {self.of(key).text: evaluated}
        return Evaluated(entries)

    def _subscript(self, node: ast.Subscript) -> Evaluated:
        """Evaluate `a[key]` for a known dict or `os.environ`."""
        owner = self.of(node.value).value
        key = self.of(node.slice).text
        if owner == Name("os.environ"):
            return self._variable(key, Evaluated(UNKNOWN_TEXT), node)
        return owner.get(key, Evaluated()) if isinstance(owner, dict) else Evaluated()

    def _joinedstr(self, node: ast.JoinedStr) -> Evaluated:
        """Evaluate an f-string."""
        parts = [self.of(part.value if isinstance(part, ast.FormattedValue) else part) for part in node.values]
        return Evaluated("".join(part.text for part in parts)[:_MAX_LENGTH], _first_origin(parts))

    def _ifexp(self, node: ast.IfExp) -> Evaluated:
        """Evaluate `a if test else b`. It is unknown if the test is unknown."""
        holds = self.of(node.test).truth
        if holds is None:
            return Evaluated()
        return self.of(node.body if holds else node.orelse)

    def _boolop(self, node: ast.BoolOp) -> Evaluated:
        """Evaluate `and` or `or`, with short-circuiting."""
        operand = Evaluated()
        for part in node.values:
            previous = operand
            operand = self.of(part)
            if operand.truth is None:
                return Evaluated()
            # `or` stops at the first true operand, and `and` at the first false one.
            if operand.truth == isinstance(node.op, ast.Or):
                return Evaluated(operand.value, operand.origin or previous.origin)
        return operand

    def _unaryop(self, node: ast.UnaryOp) -> Evaluated:
        """Evaluate `not x`, `-x` or `+x`."""
        operand = self.of(node.operand)
        if isinstance(node.op, ast.Not):
            return Evaluated() if operand.truth is None else Evaluated(not operand.truth)
        return Evaluated(-operand.value, operand.origin) if isinstance(node.op, ast.USub) else _to_number(operand)

    def _compare(self, node: ast.Compare) -> Evaluated:
        """Evaluate a single comparison or `in` test."""
        left = self.of(node.left)
        right = self.of(node.comparators[0])
        sign = node.ops[0]
        if isinstance(sign, ast.In | ast.NotIn) and right.value == Name("os.environ"):
            variable = self._variable(left.text, Evaluated(None), node)
            return Evaluated((variable.value is not None) == isinstance(sign, ast.In))
        # Assume that a test such as `cpu_count() > 1` holds.
        if isinstance(left.value, Cores) and isinstance(sign, ast.Gt):
            return Evaluated(True)
        if len(node.ops) > 1 or UNKNOWN_TEXT in left.text + right.text:
            return Evaluated()
        if isinstance(sign, ast.In | ast.NotIn):
            container = [item.value for item in right.value] if isinstance(right.value, list) else right.value
            return Evaluated((left.value in container) == isinstance(sign, ast.In))
        return Evaluated(_OPERATORS[type(sign)](left.value, right.value))

    def _binop(self, node: ast.BinOp) -> Evaluated:
        """Evaluate arithmetic on numbers, cores and durations, and `+` on texts and lists."""
        left = self.of(node.left)
        right = self.of(node.right)
        origin = _first_origin([left, right])
        operation = type(node.op)
        if isinstance(left.value, str) or isinstance(right.value, str):
            return Evaluated((left.text + right.text)[:_MAX_LENGTH], origin) if operation is ast.Add else Evaluated()
        if operation is ast.Add and isinstance(right.value, list):
            left_items = left.value if isinstance(left.value, list) else []  # it may be a library's, and unknown
            return Evaluated([*left_items, *right.value], origin)

        values = [left.value, right.value]
        with_unit = next((value for value in values if isinstance(value, Cores | Seconds)), None)
        numbers = [value for value in values if isinstance(value, int | float) and abs(value) < _MAX_NUMBER]
        if isinstance(with_unit, Cores) and numbers and operation in (ast.Mult, ast.Add, ast.Sub):
            # An added constant is ignored, so `2 * cores + 1` counts as 2 per core.
            return Evaluated(Cores(with_unit.factor * (numbers[0] if operation is ast.Mult else 1)), origin)
        if isinstance(with_unit, Seconds) and numbers and operation is ast.Mult:
            return Evaluated(Seconds(with_unit.amount * numbers[0]), origin)
        return (
            Evaluated(_OPERATORS[operation](*numbers), origin)
            if len(numbers) == 2 and operation in _OPERATORS
            else Evaluated()
        )

    def _call(self, node: ast.Call) -> Evaluated:
        """Evaluate a call of a known function, such as a getter of variables or a conversion. Others are unknown."""
        dotted = self.called(node)
        arguments = self.arguments(node)
        name = dotted.rpartition(".")[2]
        if arguments is None:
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
            or _collection_call(name, arguments)
            or _wrapped_argument(dotted, first, arguments)
            or self._conversion_call(dotted, first, node)
        )

    def _variable_from_getter(
        self, getter: str, variable_name: str, arguments: dict[str, Evaluated], node: ast.Call
    ) -> Evaluated:
        """Evaluate a call such as `env.int("SIZE", 5)`: the variable or its default, as the getter's type."""
        # `os.getenv` returns None for an unset variable. What other getters do is unknown.
        absent = Evaluated(None if getter.startswith("os.") else UNKNOWN_TEXT)
        default = arguments.get("default") or arguments.get("1") or absent
        variable = self._variable(variable_name, default, node)
        name = getter.rpartition(".")[2]
        if name in _NUMBER_FUNCTIONS or name.lower().endswith("int"):
            return _to_number(variable)
        return _to_boolean(variable) if name == "bool" else variable

    def _duration_call(
        self, name: str, first_argument: Evaluated, arguments: dict[str, Evaluated], node: ast.Call
    ) -> Evaluated | None:
        """Evaluate calls like `ofMillis(5)`, `timedelta(hours=1)` and `x.total_seconds()`. Return None for others."""
        if name in _SECONDS_PER_UNIT:
            return Evaluated(Seconds(first_argument.value * _SECONDS_PER_UNIT[name]))
        if name == "timedelta" and arguments and arguments.keys() <= _TIMEDELTA_SECONDS.keys():
            seconds = sum(float(argument.value) * _TIMEDELTA_SECONDS[unit] for unit, argument in arguments.items())
            return Evaluated(Seconds(seconds))
        if name == "total_seconds" and isinstance(node.func, ast.Attribute):
            duration = self.of(node.func.value).value
            return _to_number(Evaluated(duration.amount)) if isinstance(duration, Seconds) else Evaluated()
        return None

    def _conversion_call(self, dotted: str, first_argument: Evaluated, node: ast.Call) -> Evaluated:
        """Evaluate a string method such as `x.lower()` or a conversion such as `int(x)`. Other calls are unknown."""
        name = dotted.rpartition(".")[2]
        # Go's `time.Duration(x)` looks like a method, but converts its argument.
        may_be_string_method = name in (*_PASS_THROUGH_FUNCTIONS, "lower", "format") and "time" not in dotted
        if may_be_string_method and isinstance(node.func, ast.Attribute):
            receiver = self.of(node.func.value)
            text = receiver.text.lower() if name == "lower" else receiver.text.replace("{}", first_argument.text)
            return Evaluated(text, receiver.origin)
        if name in _NUMBER_FUNCTIONS:
            return _to_number(first_argument)
        return first_argument if name in _PASS_THROUGH_FUNCTIONS else Evaluated()

    def _database(self, dotted: str, arguments: dict[str, Evaluated], node: ast.Call) -> Evaluated:
        """Return the Django database settings that a helper such as `dj_database_url` makes from an address."""
        address = arguments.get("0", Evaluated("DATABASE_URL"))
        # `parse` takes the URL itself, while the other helpers take a variable name.
        if not dotted.endswith("parse"):
            address = self._variable(arguments.get("env", address).text, Evaluated(UNKNOWN_TEXT), node)
        settings = {"URL": address}
        if "conn_max_age" in arguments:
            settings["CONN_MAX_AGE"] = arguments["conn_max_age"]
        return Evaluated(settings)

    def _variable(self, name: str, default: Evaluated, node: ast.AST) -> Evaluated:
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
    return bool(_GETS_VARIABLE.fullmatch(function) or (argument.isupper() and _CUSTOM_GETTER.fullmatch(function)))


def _collection_call(name: str, arguments: dict[str, Evaluated]) -> Evaluated | None:
    """Evaluate `min`, `max`, or `dict` with only keyword arguments. Return None for other calls."""
    if name in ("max", "min") and arguments:
        values = [argument.value for argument in arguments.values()]
        if name == "min":
            return Evaluated(min(values))
        # In `max(2, cpu_count())`, the core count is assumed to be the larger.
        cores = [value for value in values if isinstance(value, Cores)]
        return Evaluated(cores[0] if cores else max(values))
    has_positional_argument = "0" in arguments
    return Evaluated(arguments) if name == "dict" and not has_positional_argument else None


def _wrapped_argument(dotted: str, first_argument: Evaluated, arguments: dict[str, Evaluated]) -> Evaluated | None:
    """Return a pydantic `Field`'s default, an `httpx.Timeout`'s read timeout or `urljoin`'s base URL, or else None."""
    name = dotted.rpartition(".")[2]
    # With an alias, another variable may override the default.
    if name == "Field" and not arguments.keys() & {"alias", "validation_alias", "env"}:
        return arguments.get("default", first_argument)
    if dotted == "httpx.Timeout":
        return arguments.get("read") or arguments.get("timeout", first_argument)
    return first_argument if name == "urljoin" else None
