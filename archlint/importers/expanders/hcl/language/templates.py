"""Quoted texts and heredocs: escapes, indentation, `~`, and the directives `if` and `for`."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec import Struct

from archlint.importers.expanders.hcl.language.limits import MAX_NESTING
from archlint.importers.expanders.hcl.language.syntax import (
    Broken,
    Call,
    Conditional,
    Expression,
    For,
    Literal,
    Template,
)

_ESCAPE = re.compile(r"\$\$\{|%%\{|\\(?:u[0-9a-fA-F]{4}|U000[0-9a-fA-F]{5}|.)")
_ESCAPED = {"\\n": "\n", "\\r": "\r", "\\t": "\t"}
_INDENT = re.compile(r"\n([ \t]*+)(?![\r\n])")


class Marker(Struct, frozen=True):
    """`${...}` or `%{...}`. `kind` is value, if, else, for or end."""

    kind: str
    expression: Expression
    names: tuple[str, str]
    strips_before: bool
    strips_after: bool


def unescaped(text: str, is_heredoc: bool) -> str:
    """Return a template's literal text with its escapes resolved. A heredoc has only `$${` and `%%{`."""
    if is_heredoc:
        return text.replace("$${", "${").replace("%%{", "%{")
    return _ESCAPE.sub(_unescape_match, text)


def _unescape_match(match: re.Match[str]) -> str:
    """Return the text that a matched escape sequence means."""
    escape = match[0]
    is_code_point = escape.startswith(("\\u", "\\U")) and len(escape) > 2
    if is_code_point:
        code = int(escape[2:], 16)
        return "?" if 0xD800 <= code <= 0xDFFF else chr(code)  # a surrogate can't be encoded
    return _ESCAPED.get(escape, escape[1:])


def template_of(pieces: list[str | Marker], is_indented: bool) -> Expression:
    """Return the expression of a template. `pieces` alternate between texts and markers, with a text at each end."""
    texts = [piece for piece in pieces if isinstance(piece, str)]
    markers = [piece for piece in pieces if isinstance(piece, Marker)]
    for index, marker in enumerate(markers):
        if marker.strips_before:
            texts[index] = _stripped_end(texts[index])
        if marker.strips_after:
            texts[index + 1] = _stripped_start(texts[index + 1])
    pieces[::2] = _dedented(texts) if is_indented else texts
    if not markers:
        return Literal(str(pieces[0]))
    if len(markers) == 1 and not any(texts):
        return markers[0].expression  # "${list}" is the list
    expression, _ = _parse_until_end(iter(pieces), depth=0)
    return expression


def _stripped_start(text: str) -> str:
    """Return the text without leading white space, as `~` strips it: no further than one line."""
    line, newline, rest = text.partition("\n")
    return (line + newline).lstrip() + rest


def _stripped_end(text: str) -> str:
    """Return the text without trailing white space, as `~` strips it: no further than one line."""
    start = text.rfind("\n", 0, len(text) - 1) + 1
    return text[:start] + text[start:].rstrip()


def _dedented(texts: list[str]) -> list[str]:
    """Return the texts of a `<<-` heredoc without the indentation that all its lines share."""
    # Add temporary line breaks at both ends, so that `_INDENT` treats the first and last line like the rest.
    texts = list(texts)
    texts[0] = "\n" + texts[0]
    texts[-1] += "\n"
    # An "x" stands for each interpolation between the texts.
    joined = "x".join(texts)[:-1]
    line_indents = [len(match[1]) for match in _INDENT.finditer(joined) if match.end() < len(joined)]
    indent = min(line_indents, default=0)
    texts = [_INDENT.sub(lambda match: "\n" + match[1][indent:], text) for text in texts]
    texts[0] = texts[0][1:]
    texts[-1] = texts[-1][:-1]
    return texts


def _parse_until_end(pieces: Iterator[str | Marker], depth: int) -> tuple[Expression, str]:
    """Consume pieces up to the next `else` or end, and return their expression and which of the two ended it."""
    parts: list[Expression] = []
    for piece in pieces:
        if isinstance(piece, str):
            if piece:
                parts.append(Literal(piece))
        elif piece.kind in ("else", "end"):
            return Template(tuple(parts)), piece.kind
        elif piece.kind == "value" or depth > MAX_NESTING:
            parts.append(piece.expression if piece.kind == "value" else Broken())
        else:
            # An `if` or `for` directive. A `for` joins the output of its iterations into one string.
            body, ending = _parse_until_end(pieces, depth + 1)
            otherwise = _parse_until_end(pieces, depth + 1)[0] if ending == "else" else Literal("")
            loop = Call("join", (Literal(""), For(piece.names, piece.expression, body)))
            parts.append(loop if piece.kind == "for" else Conditional(piece.expression, body, otherwise))
    return Template(tuple(parts)), "end"
