"""Parses operators by their precedence."""

from __future__ import annotations

from collections import deque
from collections.abc import Sequence

from archlint.importers.expanders.hcl.language.limits import MAX_OPERATORS
from archlint.importers.expanders.hcl.language.syntax import Broken, Call, Conditional, Expression

Token = Expression | str
_LEVELS = (("||",), ("&&",), ("==", "!="), ("<", "<=", ">", ">="), ("+", "-"), ("*", "/", "%"))
_PRECEDENCE = {sign: level for level, signs in enumerate(_LEVELS) for sign in signs}
NEGATION = "negation"


def parse_operators(tokens: Sequence[Token]) -> Expression:
    """Return the expression that a flat list of operands and operator signs forms."""
    if len(tokens) == 1 and not isinstance(tokens[0], str):
        return tokens[0]
    return _parse_conditional(deque(tokens)) if len(tokens) <= 2 * MAX_OPERATORS else Broken()


def _parse_conditional(tokens: deque[Token]) -> Expression:
    """Consume and return an expression that may have `? :`."""
    condition = _parse_binary(tokens, 0)
    if not tokens or tokens.popleft() != "?":  # this also takes the colon that ends a first branch
        return condition
    return Conditional(condition, _parse_conditional(tokens), _parse_conditional(tokens))


def _parse_binary(tokens: deque[Token], min_precedence: int) -> Expression:
    """Consume and return an expression whose binary operators have at least this precedence."""
    left = _parse_unary(tokens)
    while tokens and isinstance(sign := tokens[0], str) and _PRECEDENCE.get(sign, -1) >= min_precedence:
        tokens.popleft()
        left = Call(sign, (left, _parse_binary(tokens, _PRECEDENCE[sign] + 1)))
    return left


def _parse_unary(tokens: deque[Token]) -> Expression:
    """Consume and return one operand, with any `-` or `!` before it."""
    token = tokens.popleft() if tokens else Broken()
    if not isinstance(token, str):
        return token
    operator = NEGATION if token == "-" else token
    return Call(operator, (_parse_unary(tokens),))
