"""No line is too long for a pattern: each gets texts of 100 kB that are made to let it backtrack.

A pattern whose steps grow with the length takes milliseconds; one whose steps grow with the square takes minutes, and
is ended. The clock does nothing else here.
"""

from __future__ import annotations

import ast
import json
import pkgutil
import re
import re._compiler as compiler  # type: ignore[import-not-found]
import re._constants as ops  # type: ignore[import-not-found]
import re._parser as parser  # type: ignore[import-not-found]
import sys
from collections.abc import Iterator, Mapping
from functools import cache, partial
from importlib import import_module
from itertools import chain, product
from pathlib import Path
from typing import Any

import pytest

import archlint
from archlint.common.process import without_garbage_collection
from archlint.engine.running.time_limit import TimedOut
from tests.support.time_limits import run_with_time_limit
from tests.support.trees import children

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[1]
LENGTH = 100_000
SECONDS = 2.0
"""Of the processor, for one text."""

METHODS = ("match", "fullmatch", "search", "sub", "subn", "split", "findall", "finditer")
LIKED = ' a0.-"\\\n'
REPEATS = (ops.MAX_REPEAT, ops.MIN_REPEAT)
Nodes = list[Any]
Uses = dict[re.Pattern[Any], set[str]]


@cache
def uses() -> Uses:
    """The patterns of archlint, each with the methods that are called on it; those of schemas are searched for."""
    found: Uses = {}
    for module in pkgutil.walk_packages(archlint.__path__, "archlint."):
        if not module.name.endswith("__main__"):
            import_module(module.name)
    for name, loaded in sorted(sys.modules.items()):
        if name.startswith("archlint.") and getattr(loaded, "__file__", None):
            for pattern, methods in written_in(Path(str(loaded.__file__)), vars(loaded)):
                found.setdefault(pattern, set()).update(methods)
    for file in ROOT.glob("schemas/*.json"):
        for text in patterns_of(json.loads(file.read_text(encoding="utf-8"))):
            found.setdefault(re.compile(text), set()).add("search")
    return found


def written_in(file: Path, names: Mapping[str, Any]) -> Iterator[tuple[re.Pattern[Any], set[str]]]:
    """The patterns of a module: its compiled ones, and what it hands to a function of `re` as a text or by a name."""
    source = file.read_text(encoding="utf-8")
    named = {value.pattern: name for name, value in names.items() if isinstance(value, re.Pattern)}
    called = set(re.findall(r"\.(\w+)\(", source)).intersection(METHODS) or {"search"}
    for name, value in names.items():
        if isinstance(value, re.Pattern):
            yield value, set(re.findall(rf"\b{name}\.(\w+)\b", source)).intersection(METHODS) or called
    for node in ast.walk(ast.parse(source if "import re\n" in source else "")):
        match node:
            case ast.Call(func=ast.Attribute(value=ast.Name("re"), attr=method), args=[first, *_]):
                text = names.get(first.id) if isinstance(first, ast.Name) else getattr(first, "value", None)
                if isinstance(text, str) and text not in named:
                    yield re.compile(text), {method} if method in METHODS else called


def patterns_of(schema: Any) -> Iterator[str]:
    if isinstance(schema, dict):
        yield from schema.get("patternProperties", ())
        if isinstance(schema.get("pattern"), str):
            yield schema["pattern"]
    for _, inner in children(schema):
        yield from patterns_of(inner)


@cache
def accepted(node: Any, liked: str) -> str:
    """A character that a class or a dot accepts, the liked one if it does."""
    one = compiler.compile(parser.SubPattern(parser.State(), [node]), re.DOTALL)
    return next(filter(one.fullmatch, chain(liked, LIKED, map(chr, range(33, 0x3000)))))


def frozen(node: Any) -> Any:
    return tuple(map(frozen, node)) if isinstance(node, list | tuple) else node


def sample(nodes: Nodes, liked: str, least: int = 0) -> str:
    """A short text that the nodes match; with `least`, what may be left out is there so often, and each alternative."""
    text = ""
    for op, value in nodes:
        match op:
            case ops.LITERAL:
                text += chr(value)
            case ops.IN | ops.ANY | ops.NOT_LITERAL:
                text += accepted((op, frozen(value)), liked)
            case ops.SUBPATTERN:
                text += sample(value[3], liked, least)
            case ops.ATOMIC_GROUP:
                text += sample(value, liked, least)
            case ops.BRANCH:
                text += "".join(sample(part, liked, least) for part in value[1][: len(value[1]) if least else 1])
            case ops.MAX_REPEAT | ops.MIN_REPEAT | ops.POSSESSIVE_REPEAT:
                text += sample(value[2], liked, least) * max(value[0], min(least, value[1]))
    return text


def repetitions(nodes: Nodes, before: Nodes) -> Iterator[tuple[Nodes, Nodes]]:
    """What may be repeated for ever, with what leads up to it."""
    for at, (op, value) in enumerate(nodes):
        prefix = [*before, *nodes[:at]]
        inner = [value[2]] if op in REPEATS else []
        inner += [value[3]] if op == ops.SUBPATTERN else []
        inner += value[1] if op == ops.BRANCH else []
        inner += [value] if op == ops.ATOMIC_GROUP else []
        inner += [value[1]] if op in (ops.ASSERT, ops.ASSERT_NOT) else []
        if op in REPEATS and value[1] == ops.MAXREPEAT:
            yield prefix, list(value[2])
        for part in inner:
            yield from repetitions(list(part), prefix)


def attacks(pattern: re.Pattern[Any]) -> set[tuple[str, str]]:
    """Return how texts start and what they repeat: what the pattern repeats, what leads up to that, or both."""
    tree = parser.parse(pattern.pattern, pattern.flags)
    texts = set()
    for prefix, body in repetitions(list(tree), []):
        for liked in LIKED:
            start = sample(prefix, liked)
            pump = sample(body, liked, 1)
            texts |= {(start, pump), ("", pump), ("", start + pump), ("", start)}
    return {(start, pump) for start, pump in texts if pump}


def takes_long(pattern: re.Pattern[Any], methods: set[str], seconds: float) -> bool:
    """A tenth of the length is tried first: where steps grow with the square, it takes a hundredth of the time."""
    distinct_methods = {"findall" if method in METHODS[3:] else method for method in methods}
    for (start, pump), method in product(sorted(attacks(pattern)), sorted(distinct_methods)):
        ends = partial(is_ended, pattern, method, start, pump)
        # Some searches notice the limit only at their end, so the whole length comes last.
        if ends(LENGTH // 10, seconds / 400) and (ends(LENGTH // 4, seconds) or ends(LENGTH, seconds)):
            return True
    return False


def is_ended(pattern: re.Pattern[Any], method: str, start: str, pump: str, length: int, seconds: float) -> bool:
    text = start + pump * (length // len(pump)) + "\x01"
    given = text if isinstance(pattern.pattern, str) else text.encode("latin-1")
    try:
        # A collection can outlast the limit, and a callback of the collector would then swallow TimedOut.
        with without_garbage_collection():
            run_with_time_limit(seconds, partial(getattr(pattern, method), given))
    except TimedOut:
        return True
    return False


def test_no_pattern_takes_long_for_a_long_line() -> None:
    found = uses()
    assert len(found) > 150
    assert [pattern.pattern for pattern, methods in found.items()
            if takes_long(pattern, methods, SECONDS)] == []  # fmt: skip


@pytest.mark.parametrize(
    ("pattern", "method"),
    [
        (r"(-?\d+|-main)+$", "match"),  # one run of digits is many runs
        (r"\s*,", "split"),  # each space begins another try
        (r"\{\{(.*?)\}\}", "findall"),  # and each bracket
        (r'"(?:[^"\\]|\\.)*"', "search"),  # and each quote
        (r"\d+\s*[a-z]*\s*", "fullmatch"),  # two runs share one text
        (r"(?:a|b|ab)*c", "match"),
    ],
)
def test_the_texts_find_patterns_that_backtrack(pattern: str, method: str) -> None:
    assert takes_long(re.compile(pattern), {method}, 0.2)
