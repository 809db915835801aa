"""All that archlint uses of gotpl: its parser, its `printf`, and the functions of Sprig that only compute.

Its own engine is not used. That stops at the first error, cannot tell where a piece of output came from, and hands
the attributes of Python objects to templates.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import lru_cache
from typing import Any

from gotpl import FunctionResult, TemplateSyntaxError
from gotpl.funcs.sprig import text_func_map
from gotpl.parse import nodes
from gotpl.parse.parser import ParserLimits, parse_template
from gotpl.runtime.gofmt import sprintf
from gotpl.runtime.values import UNTYPED_NIL as NIL_ARGUMENT
from gotpl.runtime.values import number_value
from msgspec import Struct

__all__ = ["NIL_ARGUMENT", "PURE", "Fault", "nodes", "number", "parse", "result_of", "sprintf"]

_LIMITS = ParserLimits(max_source_bytes=2_000_000, max_tokens=200_000, max_nesting=50)
_PURE_MODULES = ("defaults", "dicts", "lists", "numeric", "reflect", "regex", "semver", "strings", "url")
"""The other modules read the environment, the network, the clock or random numbers, or make keys."""

_FUNCTIONS = text_func_map()
PURE: Mapping[str, Callable[..., Any]] = {
    name: function for name, function in _FUNCTIONS.items() if function.__module__.rpartition(".")[2] in _PURE_MODULES
}


class Fault(Struct, frozen=True):
    """The reason why a text is not a template."""

    reason: str
    is_rejected: bool


@lru_cache(maxsize=4096)
def parse(text: str, functions: frozenset[str]) -> nodes.ParsedTemplate | Fault:
    """Return the tree of a Go template, or a Fault. Positions in the tree count bytes of UTF-8.

    The result is cached, so charts and revisions with the same text share it.
    """
    try:
        return parse_template(text, functions=functions, limits=_LIMITS)
    except TemplateSyntaxError as error:
        if "limit" not in str(error):
            return Fault(f"line {error.line} has invalid Helm template syntax", is_rejected=True)
    except ValueError, RecursionError:
        pass
    return Fault("it is too long or nested too deeply", is_rejected=False)


def number(text: str) -> object:
    """Return the value of a number literal of a Go template."""
    return number_value(text, is_complex=False)


def result_of(returned: object) -> object:
    """Return the value of a Go function, or raise the error that the function returned with it."""
    if not isinstance(returned, FunctionResult):
        return returned
    if returned.error is not None:
        raise returned.error
    return returned.value
