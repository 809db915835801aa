"""Regular expressions. Terraform's take linear time and Python's do not, so the worst case is counted first."""

from __future__ import annotations

import re
import warnings
from importlib import import_module
from typing import Any

from archlint.importers.expanders.hcl.language.limits import Budget, LimitError, check_size

MAX_PATTERN = 1_000
MAX_MATCH_ATTEMPTS = 50_000_000
_ATTEMPTS_PER_STEP = 200
_CLASSES = {
    "[:alnum:]": "A-Za-z0-9", "[:alpha:]": "A-Za-z", "[:digit:]": "0-9", "[:lower:]": "a-z", "[:upper:]": "A-Z",
    "[:space:]": r"\s", "[:word:]": r"\w", "(?<": "(?P<", r"\z": r"\Z",
}  # fmt: skip
_GROUP = re.compile(r"\$(?:\{(\w+)\}|(\w+)|\$)")
_TOO_SLOW = "a regular expression may take too long"


def find_all(pattern: str, text: str, budget: Budget) -> list[object]:
    """Return for each match its named groups as a map, else its groups as a list, else its text."""
    matches = _compile_within_budget(pattern, text, budget).finditer(text)
    return [match.groupdict() or match.groups() or match[0] for match in matches]


def substitute(text: str, pattern: str, new: str, budget: Budget) -> str:
    """Return the text with each match of the pattern replaced by `new`, in which `$1` and `${name}` are groups."""
    compiled = _compile_within_budget(pattern, text, budget)
    check_size((len(text) + 1) * len(new) / 16)

    def replacement(match: re.Match[str]) -> str:
        """Return `new` with its group references filled in from the match."""
        groups = {
            **{str(number): match[number] for number in range(compiled.groups + 1)},
            **match.groupdict(),
            "$": "$",
        }
        # The reference is `${name}` (group 1), `$name` (group 2), or `$$` for a literal dollar sign.
        return _GROUP.sub(lambda reference: groups.get(reference[1] or reference[2] or "$") or "", new)

    return compiled.sub(replacement, text)


def _compile_within_budget(pattern: str, text: str, budget: Budget) -> re.Pattern[str]:
    """Return a Terraform pattern compiled for Python, and count its worst case on the text.

    Raises re.error and LimitError.
    """
    if len(pattern) > MAX_PATTERN:
        raise LimitError(_TOO_SLOW)
    for name, members in _CLASSES.items():
        pattern = pattern.replace(name, members)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore")  # they would quote the pattern
        starts = 1 if pattern.startswith("^") and "|" not in pattern else len(text) + 1
        attempts = _max_paths(import_module("re._parser").parse(pattern), len(text)) * starts
        if attempts > MAX_MATCH_ATTEMPTS:
            raise LimitError(_TOO_SLOW)
        budget.spend(attempts // _ATTEMPTS_PER_STEP)
        return re.compile(pattern, re.ASCII)


def _max_paths(parsed: Any, length: int) -> int:
    """Return an upper bound on the backtracking paths of a regular expression, from one start position.

    `parsed` is the output of `re._parser.parse`, and `length` is the length of the text.
    """
    paths = 1
    for operation, argument in parsed:
        kind = str(operation)
        if kind.endswith("_REPEAT"):
            min_repeats, max_repeats, repeated = argument
            inner_paths = _max_paths(repeated, length)
            max_repeats = min(max_repeats, max(length, min_repeats))
            # The engine may try every number of repeats, and every inner path in each repeat.
            is_fixed_count = min_repeats == max_repeats and max_repeats <= length
            repeat_counts = 1 if is_fixed_count else max_repeats + 1
            exponent = min(max_repeats, 64)  # 2 ** 64 is already over the limit
            paths *= repeat_counts * inner_paths**exponent
        elif kind == "BRANCH":
            _, branches = argument
            paths *= sum(_max_paths(branch, length) for branch in branches)
        elif kind == "SUBPATTERN":
            *_, group_content = argument
            paths *= _max_paths(group_content, length)
        elif kind.startswith(("ASSERT", "GROUPREF", "ATOMIC")):
            raise re.error("Terraform has no such construct")
        paths = min(paths, MAX_MATCH_ATTEMPTS + 1)
    return paths
