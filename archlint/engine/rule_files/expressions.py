"""Compiles the CEL expressions of rules, and evaluates them at an element."""

from __future__ import annotations

import logging
import re
import sys
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from types import ModuleType
from typing import Any

from msgspec import Struct

from archlint.common.phrases import did_you_mean
from archlint.engine.registry.field_types import ITEM, Plans, unknown_field
from archlint.engine.rule_files.chains import Chain, Token, chains_of, tokenize, with_pulse
from archlint.engine.rule_files.values import Environment
from archlint.engine.running.time_limit import TimedOut, has_timed_out
from archlint.files.errors import UsageError
from archlint.plugin import NONE, Unknown, quantity

LIBRARY = "common-expression-language"
"""What the extra `rules` installs. Advice names this: the package `archlint` of a public index is not ours."""

MAX_OPERATORS = 1_000
MAX_CHARACTERS = 50_000
"""Without these limits the CEL library can crash the whole process.

It recurses for each operator until the stack is full, and it cannot show an error in a very long line.
"""

_PULSE = "_pulse"
_SYNTAX = re.compile(r"ERROR: <input>:(\d+):(\d+): (?:Syntax error: )?(.*)")


class ExpressionError(Exception):
    """A mistake in the text of an expression, and its `index` in that text."""

    def __init__(self, message: str, index: int = 0) -> None:
        super().__init__(message)
        self.index = index


class StatedAbsent(Exception):  # noqa: N818 - an outcome
    """An expression has no value, because fields that it uses are set to `none`."""

    def __init__(self, fields: Sequence[str]) -> None:
        super().__init__(*fields)
        self.fields = tuple(fields)


class RuleFailed(Exception):  # noqa: N818 - the word for it
    """An expression cannot be evaluated at an element, because the expression itself is wrong."""


class Expression(Struct):
    """A compiled CEL expression that is valid as far as can be told without an element."""

    source: str
    program: Any
    chains: tuple[Chain, ...]

    @property
    def roots(self) -> tuple[str, ...]:
        """Return the names of the variables that the expression uses, each once."""
        return tuple(dict.fromkeys(chain.root for chain in self.chains))

    def value(self, environment: Environment, subject: str) -> Any:
        """Evaluate the expression and return its value. Raises Unknown, StatedAbsent or RuleFailed if it has none."""
        try:
            return self.program.execute(_context(environment))
        except Exception as error:
            if has_timed_out():
                raise TimedOut from None
            missing, absent = self._missing_and_absent_fields(environment, subject)
            if missing and (isinstance(error, KeyError | RuntimeError) or not absent):
                raise Unknown(*missing) from None
            if absent:
                raise StatedAbsent(absent) from None
            if isinstance(error, KeyError):  # of an item that no chain leads to: its last step is all that is known
                raise Unknown(str(error.args[0])) from None
            raise RuleFailed(_first_sentence(error)) from None

    def holds(self, environment: Environment, subject: str) -> bool:
        """Evaluate the expression as a condition. Raises RuleFailed if the value is no boolean."""
        value = self.value(environment, subject)
        if not isinstance(value, bool):
            raise RuleFailed(f"expected true or false, got {value!r}")
        return value

    def _missing_and_absent_fields(self, environment: Environment, subject: str) -> tuple[list[str], list[str]]:
        """Return the fields of the expression that are not set, and those that are set to `none`."""
        missing: list[str] = []
        absent: list[str] = []
        for chain in self.chains:
            if chain.root in environment.missing:
                missing.extend(environment.missing[chain.root])
                continue
            states = set(_field_states(environment.values.get(chain.root), chain.needed))
            if "missing" in states:
                missing.append(field_of(chain, subject))
            elif "absent" in states:
                absent.append(field_of(chain, subject))
        return _outermost(missing), _outermost(absent)


def _outermost(fields: list[str]) -> list[str]:
    """Return the fields without duplicates, and without those that lie below another of them."""
    return [
        field
        for field in dict.fromkeys(fields)
        if not any(field.startswith((f"{other}.", f"{other}[")) for other in fields)
    ]


def field_of(chain: Chain, subject: str) -> str:
    """Return the route of the field that a chain needs. It starts with the variable, unless that is the subject."""
    parts = chain.needed if chain.root == subject else (chain.root, *chain.needed)
    return ".".join(parts).replace(f".{ITEM}", ITEM)


def _field_states(value: Any, parts: tuple[str, ...]) -> Iterator[str]:
    """Yield `stated`, `missing` or `absent` for the field at these steps, once for each list item on the way."""
    if value == NONE and isinstance(value, str):
        yield "absent"
    elif not parts:
        yield "stated"
    elif isinstance(value, list) and parts[0] == ITEM:
        for item in value:
            yield from _field_states(item, parts[1:])
    elif isinstance(value, dict) and parts[0] != ITEM:
        if parts[0] in value:
            yield from _field_states(value[parts[0]], parts[1:])
        else:
            yield "missing"


def _context(environment: Environment) -> Any:
    """Return the CEL context with the environment's variables."""
    # It is built once for all expressions of a rule, because passing the values to CEL takes most of the time.
    if environment.context is None:
        functions = {"quantity": quantity, _PULSE: _pulse}
        environment.context = _import_cel().Context(variables=environment.values, functions=functions)
    return environment.context


def _pulse() -> bool:
    """Return True. CEL calls this for each list item, so that Python code runs and a timeout can stop the rule."""
    if has_timed_out():  # `|| true` swallows the first exception, and the next subject would run until the next signal
        raise TimedOut
    return True


def _import_cel() -> Any:
    """Return the module of the CEL library. Raises UsageError if it is not installed."""
    if "cel" not in sys.modules:
        with suppress(ImportError, AttributeError):  # the plain import below works, or says why not
            _import_cel_without_command_line()
    try:
        import cel
    except ModuleNotFoundError as error:
        if error.name not in (None, "cel"):  # it is installed, and a part of it is missing
            raise
        raise UsageError(
            "rule files require the `rules` extra, which is not installed. "
            f"For pre-commit, add `additional_dependencies: [{LIBRARY}]` to the hook. "
            f"For pip, run `pip install {LIBRARY}`"
        ) from error
    logging.getLogger("cel").disabled = True  # it writes to standard error what it raises anyway
    return cel


def _import_cel_without_command_line() -> None:
    """Import the CEL library, but not `cel.cli`. A later `import cel.cli` still gets the real module."""
    # The package imports its command line without using it, and so 250 modules of prompt_toolkit, rich and typer.
    sys.modules["cel.cli"] = ModuleType("cel.cli")
    try:
        import cel
    finally:
        del sys.modules["cel.cli"]
    vars(cel).pop("cli", None)


def _first_sentence(error: Exception) -> str:
    """Return the first sentence of the error's message, starting in lower case and without its period."""
    text = " ".join(str(error.args[0] if error.args else error).split())
    return (text[:1].lower() + text[1:]).partition(". ")[0].rstrip(".")


def compile_expression(source: str, variables: Mapping[str, Plans]) -> Expression:
    """Compile a CEL expression. Raises ExpressionError for wrong syntax, or an unknown variable, field or quantity."""
    tokens = tokenize(source)
    _reject_too_long(source, tokens)
    try:
        program = _import_cel().compile(source)
    except ValueError as error:
        raise _syntax_error(source, str(error)) from None
    if (interruptible := with_pulse(source, tokens, _PULSE)) != source:
        program = _import_cel().compile(interruptible)
    chains = tuple(chains_of(source))
    for chain in chains:
        if chain.root not in variables:
            hint = did_you_mean(chain.root, variables) or f"; expected one of {', '.join(variables)}"
            raise ExpressionError(f"unknown variable `{chain.root}`{hint}", chain.places[0])
        unknown = unknown_field(variables[chain.root], chain.parts)
        if unknown is not None:
            index, hint = unknown
            parent = ".".join((chain.root, *chain.parts[:index])).replace(f".{ITEM}", ITEM)
            missing = "items" if chain.parts[index] == ITEM else f"field `{chain.parts[index]}`"
            raise ExpressionError(
                f"`{parent}` has no {missing}{hint}", chain.places[min(index + 1, len(chain.places) - 1)]
            )
    _reject_bad_quantities(tokens)
    return Expression(source, program, chains)


def _syntax_error(source: str, text: str) -> ExpressionError:
    """Turn the error text of the CEL library into an ExpressionError with its index in the source."""
    match = _SYNTAX.search(text)
    if match is None:
        return ExpressionError(text)
    lines = source.split("\n")
    line = int(match[1])
    column = int(match[2])
    index = sum(len(earlier_line) + 1 for earlier_line in lines[: line - 1]) + column - 1
    message = match[3].partition(" expecting ")[0].replace("mismatched input '<EOF>'", "unexpected end of expression")
    return ExpressionError(f"invalid CEL: {message}", min(index, max(len(source) - 1, 0)))


def _reject_too_long(source: str, tokens: list[Token]) -> None:
    """Raise ExpressionError if the expression has too many characters or operators."""
    if len(source) > MAX_CHARACTERS:
        raise ExpressionError(f"the expression has {len(source):,} characters; the limit is {MAX_CHARACTERS:,}")
    operators = [token for token in tokens if token.kind == "other" and token.text != ","]
    if len(operators) > MAX_OPERATORS:
        message = f"the expression has {len(operators):,} operators and brackets; the limit is {MAX_OPERATORS:,}"
        raise ExpressionError(message, operators[MAX_OPERATORS].start)


def _reject_bad_quantities(tokens: list[Token]) -> None:
    """Raise ExpressionError if the literal argument of a `quantity("...")` call is no valid quantity."""
    for name, opening, text in zip(tokens, tokens[1:], tokens[2:], strict=False):
        if name.text == "quantity" and opening.text == "(" and text.kind == "text":
            try:
                quantity(text.text.strip("\"'"))
            except ValueError as error:
                raise ExpressionError(str(error), text.start) from None
