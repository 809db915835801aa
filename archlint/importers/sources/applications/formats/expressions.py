"""Expressions of constants and variables of the environment. Those of other languages are first written as Python."""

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
"""In a text: the processors of the node. A number before it is a factor."""


@dataclass(frozen=True, slots=True)
class Cores:
    """So many for each processor of the node, and maybe a few more."""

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
        value = self.value
        if isinstance(value, bool | dict) or value is None:
            return {True: "true", False: "false"}[bool(value)] if value is not None else "none"
        if isinstance(value, list):
            return " ".join(item.text for item in value)
        if isinstance(value, Cores | Seconds):
            return f"{value.factor:g}{CORES}" if isinstance(value, Cores) else f"{value.amount:f}s"
        return str(value) if isinstance(value, str | int | float) else UNKNOWN_TEXT

    @property
    def truth(self) -> bool | None:
        """A variable from a Secret is not empty."""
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
_HELPER = re.compile(r"(?i)(?!.*(?:dur|sec|milli|time))(?:[\w.]{0,80}env\w{0,40}|[\w.]{0,80}config\w{0,9}\.get\w{0,9})")
"""An application's own way to a variable, such as `getEnvInt("SIZE", 5)`. One for durations has a unit of its own."""
_COUNTS_CORES = (
    "cpu_count",
    "NumCPU",
    "physical_processor_count",
    "processor_count",
    "nprocessors",
    "sched_getaffinity",
)
_SECONDS = {
    "time.Millisecond": 0.001, "time.Second": 1, "time.Minute": 60, "time.Hour": 3600, "ofMillis": 0.001,
    "ofSeconds": 1, "ofMinutes": 60, "FromMilliseconds": 0.001, "FromSeconds": 1, "FromMinutes": 60,
    "TimeUnit.MILLISECONDS": 0.001, "TimeUnit.SECONDS": 1, "TimeUnit.MINUTES": 60,
}  # fmt: skip
_PARTS = {"seconds": 1, "minutes": 60, "hours": 3600, "days": 86400}
_SAME = (
    "str", "String", "int32", "Duration", "strip", "frozenset", "set", "list", "tuple", "rstrip", "stop_after_attempt",
)  # fmt: skip
_NUMBERS = ("int", "float", "Integer", "Number", "parseInt", "Float", "Atoi", "to_integer", "Parse")
_LARGEST = 10**12
_LONGEST = 2000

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
    """The tree of Python source; None for what is none."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(text, mode=mode)
    except (SyntaxError, ValueError, RecursionError, MemoryError):
        return None


def arithmetic(text: str) -> str:
    """What `$((...))` of a shell gives."""
    tree = parse(text.replace(CORES, "*cpu_count()").replace("/", "//").lstrip(" *").replace("* *", "*"), "eval")
    return Evaluator(Environment(), None).of(tree.body).text if tree else UNKNOWN_TEXT


class Evaluator:
    """`at` is the place of what is evaluated; `names` are the constants and imports that are known."""

    def __init__(self, environment: Environment, at: Origin | None) -> None:
        self.environment, self.at = environment, at
        self.names: dict[str, Evaluated] = {}

    def of_other(self, text: str) -> Evaluated:
        """An expression of Ruby, JavaScript, Go, Java or C#."""
        text = text[:_LONGEST]
        for pattern, written in _AS_PYTHON:
            text = pattern.sub(written, text)
        tree = parse(f"({text.strip()}\n)", "eval")
        return self.of(tree.body) if tree else Evaluated()

    def of(self, node: ast.AST) -> Evaluated:
        method: Callable[[ast.AST], Evaluated] | None = getattr(self, f"_{type(node).__name__.lower()}", None)
        try:
            return method(node) if method else Evaluated()
        except (TypeError, ValueError, ArithmeticError, RecursionError):
            return Evaluated()

    def place(self, node: ast.AST) -> Origin | None:
        return self.at

    def named(self, name: str) -> Evaluated:
        return self.names.get(name) or Evaluated(Name(name))

    def member(self, owner: Name, name: str) -> Evaluated:
        dotted = f"{owner.dotted}.{name}"
        if dotted in _SECONDS:
            return Evaluated(Seconds(_SECONDS[dotted]))
        return Evaluated(Cores() if name in _COUNTS_CORES else Name(dotted))

    def called(self, node: ast.Call) -> str:
        """The dotted name of the function, imports resolved."""
        function = node.func
        if not isinstance(function, ast.Attribute):
            found = self.of(function).value
            return found.dotted if isinstance(found, Name) else getattr(function, "id", "")
        owner = self.of(function.value).value
        return f"{owner.dotted if isinstance(owner, Name) else getattr(function.value, 'id', '')}.{function.attr}"

    def arguments(self, node: ast.Call) -> dict[str, Evaluated] | None:
        """By keyword or position. None where `**` brings some that are not known."""
        found = {str(at): self._placed(argument, argument) for at, argument in enumerate(node.args)}
        for keyword in node.keywords:
            held = self._placed(keyword.value, keyword)
            if keyword.arg is None and not isinstance(held.value, dict):
                return None
            found |= held.value if keyword.arg is None else {keyword.arg: held}
        return found

    def _placed(self, node: ast.AST, key: ast.AST) -> Evaluated:
        held = self.of(node)
        return held if held.origin is not None else Evaluated(held.value, self.place(key))

    def _constant(self, node: ast.Constant) -> Evaluated:
        return Evaluated(node.value)

    def _name(self, node: ast.Name) -> Evaluated:
        return self.named(node.id)

    def _attribute(self, node: ast.Attribute) -> Evaluated:
        owner = self.of(node.value)
        if node.attr in ("to_i", "to_f"):
            return _number(owner) if owner.value is not None else Evaluated(0)
        return self.member(owner.value, node.attr) if isinstance(owner.value, Name) else Evaluated()

    def _list(self, node: ast.List | ast.Tuple | ast.Set) -> Evaluated:
        items = [self.of(item) for item in node.elts]
        if len(items) == 2 and isinstance(items[1].value, Seconds):  # 5, TimeUnit.SECONDS
            return Evaluated(Seconds(items[0].value * items[1].value.amount))
        return Evaluated(items)

    _tuple = _set = _list

    def _dict(self, node: ast.Dict) -> Evaluated:
        entries: dict[str, Evaluated] = {}
        for key, value in zip(node.keys, node.values, strict=True):
            held = self._placed(value, key or value)
            if key is None and not isinstance(held.value, dict):
                return Evaluated()
            entries |= held.value if key is None else {self.of(key).text: held}
        return Evaluated(entries)

    def _subscript(self, node: ast.Subscript) -> Evaluated:
        owner, key = self.of(node.value).value, self.of(node.slice).text
        if owner == Name("os.environ"):
            return self._variable(key, Evaluated(UNKNOWN_TEXT), node)
        return owner.get(key, Evaluated()) if isinstance(owner, dict) else Evaluated()

    def _joinedstr(self, node: ast.JoinedStr) -> Evaluated:
        parts = [self.of(part.value if isinstance(part, ast.FormattedValue) else part) for part in node.values]
        return Evaluated("".join(part.text for part in parts)[:_LONGEST], _first_origin(parts))

    def _ifexp(self, node: ast.IfExp) -> Evaluated:
        holds = self.of(node.test).truth
        return Evaluated() if holds is None else self.of(node.body if holds else node.orelse)

    def _boolop(self, node: ast.BoolOp) -> Evaluated:
        held = Evaluated()
        for part in node.values:
            before, held = held, self.of(part)
            if held.truth is None:
                return Evaluated()
            if held.truth == isinstance(node.op, ast.Or):
                return Evaluated(held.value, held.origin or before.origin)
        return held

    def _unaryop(self, node: ast.UnaryOp) -> Evaluated:
        held = self.of(node.operand)
        if isinstance(node.op, ast.Not):
            return Evaluated() if held.truth is None else Evaluated(not held.truth)
        return Evaluated(-held.value, held.origin) if isinstance(node.op, ast.USub) else _number(held)

    def _compare(self, node: ast.Compare) -> Evaluated:
        left, right, sign = self.of(node.left), self.of(node.comparators[0]), node.ops[0]
        if isinstance(sign, ast.In | ast.NotIn) and right.value == Name("os.environ"):
            found = self._variable(left.text, Evaluated(None), node)
            return Evaluated((found.value is not None) == isinstance(sign, ast.In))
        if isinstance(left.value, Cores) and isinstance(sign, ast.Gt):
            return Evaluated(True)
        if len(node.ops) > 1 or UNKNOWN_TEXT in left.text + right.text:
            return Evaluated()
        if isinstance(sign, ast.In | ast.NotIn):
            inside = [item.value for item in right.value] if isinstance(right.value, list) else right.value
            return Evaluated((left.value in inside) == isinstance(sign, ast.In))
        return Evaluated(_OPERATORS[type(sign)](left.value, right.value))

    def _binop(self, node: ast.BinOp) -> Evaluated:
        sides = [self.of(node.left), self.of(node.right)]
        values, origin, sign = [side.value for side in sides], _first_origin(sides), type(node.op)
        if any(isinstance(value, str) for value in values):
            return Evaluated((sides[0].text + sides[1].text)[:_LONGEST], origin) if sign is ast.Add else Evaluated()
        if sign is ast.Add and isinstance(values[1], list):  # a list of the library, and more
            return Evaluated([*(values[0] if isinstance(values[0], list) else ()), *values[1]], origin)
        scaled = next((value for value in values if isinstance(value, Cores | Seconds)), None)
        numbers = [value for value in values if isinstance(value, int | float) and abs(value) < _LARGEST]
        if isinstance(scaled, Cores) and numbers and sign in (ast.Mult, ast.Add, ast.Sub):
            return Evaluated(Cores(scaled.factor * (numbers[0] if sign is ast.Mult else 1)), origin)
        if isinstance(scaled, Seconds) and numbers and sign is ast.Mult:
            return Evaluated(Seconds(scaled.amount * numbers[0]), origin)
        return (
            Evaluated(_OPERATORS[sign](*numbers), origin) if len(numbers) == 2 and sign in _OPERATORS else Evaluated()
        )

    def _call(self, node: ast.Call) -> Evaluated:
        dotted, given = self.called(node), self.arguments(node)
        name = dotted.rpartition(".")[2]
        if given is None:
            return Evaluated()
        first = given.get("0", Evaluated())
        if dotted.startswith("dj_database_url.") or dotted in ("env.db", "env.db_url"):
            return self._database(dotted, given, node)
        if isinstance(first.value, str) and (
            _GETS_VARIABLE.fullmatch(dotted) or (first.value.isupper() and _HELPER.fullmatch(dotted))
        ):
            absent = Evaluated(None if dotted.startswith("os.") else UNKNOWN_TEXT)
            found = self._variable(first.value, given.get("default") or given.get("1") or absent, node)
            is_number = name in _NUMBERS or name.lower().endswith("int")
            return _number(found) if is_number else _flag(found) if name == "bool" else found
        if name in _COUNTS_CORES or (name == "len" and isinstance(first.value, Cores)):
            return Evaluated(Cores())
        if name in _SECONDS:
            return Evaluated(Seconds(first.value * _SECONDS[name]))
        if name in ("max", "min") and (values := [held.value for held in given.values()]):
            if name == "max" and (cores := [value for value in values if isinstance(value, Cores)]):
                return Evaluated(cores[0])
            return Evaluated((max if name == "max" else min)(values))
        if name == "dict" and "0" not in given:
            return Evaluated(given)
        if name == "Field" and not given.keys() & {"alias", "validation_alias", "env"}:
            return given.get("default", first)
        if name == "timedelta" and given and given.keys() <= _PARTS.keys():
            return Evaluated(Seconds(sum(float(held.value) * _PARTS[key] for key, held in given.items())))
        if name == "total_seconds" and isinstance(node.func, ast.Attribute):
            span = self.of(node.func.value).value
            return _number(Evaluated(span.amount)) if isinstance(span, Seconds) else Evaluated()
        if dotted == "httpx.Timeout":
            return given.get("read") or given.get("timeout", first)
        if name == "urljoin":
            return first
        if name in (*_SAME, "lower", "format") and isinstance(node.func, ast.Attribute) and "time" not in dotted:
            owner = self.of(node.func.value)
            return Evaluated(
                owner.text.lower() if name == "lower" else owner.text.replace("{}", first.text), owner.origin
            )
        return _number(first) if name in _NUMBERS else first if name in _SAME else Evaluated()

    def _database(self, dotted: str, given: dict[str, Evaluated], node: ast.Call) -> Evaluated:
        """The settings of Django that a helper makes of an address."""
        address = given.get("0", Evaluated("DATABASE_URL"))
        if not dotted.endswith("parse"):
            address = self._variable(given.get("env", address).text, Evaluated(UNKNOWN_TEXT), node)
        return Evaluated({"URL": address} | {key.upper(): held for key, held in given.items() if key == "conn_max_age"})

    def _variable(self, name: str, default: Evaluated, node: ast.AST) -> Evaluated:
        at = self.place(node)
        if at is None or UNKNOWN_TEXT in name:
            return Evaluated()
        found = self.environment.get(name, at)
        if found is None:
            return Evaluated(default.value, self.environment.without(name, at))
        is_hidden = name not in self.environment.variables
        return Evaluated() if is_hidden else Evaluated(found.text, found.origin)


def _first_origin(parts: list[Evaluated]) -> Origin | None:
    return next((part.origin for part in parts if part.origin is not None), None)


def _number(held: Evaluated) -> Evaluated:
    if isinstance(held.value, Cores) or held.value is None:
        return held
    number = float(held.value)
    return Evaluated(int(number) if number.is_integer() else number, held.origin)


def _flag(held: Evaluated) -> Evaluated:
    return (
        Evaluated()
        if UNKNOWN_TEXT in held.text
        else Evaluated(held.text.lower() in ("true", "1", "yes", "on"), held.origin)
    )
