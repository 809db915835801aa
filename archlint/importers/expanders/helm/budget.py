"""Limits on the work of templates. A step is an action, a call, a turn of a loop, or 16 characters."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from functools import lru_cache
from hashlib import sha256
from typing import Any

STEPS_OF_TEMPLATE = 1_000_000
STEPS_OF_REPOSITORY = 30_000_000
STEPS_AT_START = 2_000_000
STEPS_EARNED = 3_000
"""The steps that each parsed or rendered template adds to the budget.

Real templates take less on average, so only loops use up STEPS_AT_START.
"""
CHARACTERS_IN_STEP = 16
MAX_NESTING = 40
"""The depth of `include`, `template` and `tpl`."""
MAX_DATA_DEPTH = 100
STEPS_OF_SEARCH = 200_000
"""A regular expression that may take more is not tried, and its result is unknown."""
_MAX_PATTERN = 2_000

_WIDTH = re.compile(r"%([-+# \d.*\[\]]*)")
_DIGITS = re.compile(r"\d+")
_REPEAT = re.compile(r"\{[\d,]+\}")


class LimitError(Exception):
    """A template exceeded a limit. The message says which."""


@lru_cache(maxsize=4096)
def text_key(text: str) -> str:
    """Return the hex SHA-256 of a text."""
    return sha256(text.encode("utf-8", "surrogatepass")).hexdigest()


class Budget:
    """Counts the steps that the templates of one repository take. `left` is what the current template may still use."""

    __slots__ = (
        "_charged_parse_steps",
        "_earned",
        "_parse_steps_since_mark",
        "_repository_balance",
        "_template_allowance",
        "_template_count",
        "left",
    )

    def __init__(self) -> None:
        self._earned = min(STEPS_AT_START, STEPS_OF_REPOSITORY)
        self._repository_balance = self._earned
        self._template_allowance = STEPS_OF_TEMPLATE
        self.left = self._template_allowance
        self._template_count = 0
        self._charged_parse_steps: dict[str, int] = {}
        self._parse_steps_since_mark: dict[str, int] = {}

    def next_template(self) -> None:
        """Settle the steps of the last template, and grant the next template its steps.

        Templates draw on one balance for the repository. Each adds a little to it, up to a total limit.
        """
        self._template_count += 1
        earned = min(STEPS_EARNED, STEPS_OF_REPOSITORY - self._earned)
        self._earned += earned
        allowance = self._template_allowance
        spent = allowance - self.left if self.left >= 0 else 2 * allowance  # an overrun costs double
        self._repository_balance = max(self._repository_balance - spent, 0) + earned
        self._template_allowance = min(STEPS_OF_TEMPLATE, self._repository_balance)
        self.left = self._template_allowance

    def spend(self, steps: int) -> None:
        """Count steps for the current template. Raises LimitError if it has none left."""
        self.left -= steps
        if self.left < 0:
            if self._template_allowance < STEPS_OF_TEMPLATE:
                raise LimitError("this repository's templates take too many steps to render")
            raise LimitError(f"it takes more than {STEPS_OF_TEMPLATE:,} steps to render")

    def stop_hopeless_loop(self, start: int, done: int, turns: int) -> None:
        """Raise LimitError early if a loop would take far too long, extrapolating from `done` of its `turns`.

        `start` is the steps that were left when the loop began.
        """
        spent = start - self.left
        # Once the loop has used 5% of a template's limit, give up if it is on course for 10 times that limit.
        if spent > STEPS_OF_TEMPLATE // 20 and spent * turns > 10 * STEPS_OF_TEMPLATE * done:
            self.spend(self.left + 1)

    def spend_on_parsing(self, text: str) -> None:
        """Count the steps for parsing a text, only the first time that this text is parsed."""
        key = text_key(text)
        steps = len(text) // 2
        self._parse_steps_since_mark[key] = steps
        if key not in self._charged_parse_steps:
            self.spend(steps)
            self._charged_parse_steps[key] = steps

    def mark(self) -> tuple[int, int]:
        """Start to measure some work, and return the counters to pass to `work`."""
        self._parse_steps_since_mark = {}
        return self._template_count, self._spent

    def work(self, since: tuple[int, int]) -> tuple[int, int, dict[str, int]]:
        """Return the templates, steps and parsed texts since a `mark`, as the arguments for `repeat`.

        No limit may have been reached meanwhile.
        """
        templates_before, spent_before = since
        return self._template_count - templates_before, self._spent - spent_before, self._parse_steps_since_mark

    def repeat(self, templates: int, steps: int, parsed: dict[str, int]) -> bool:
        """Charge a cached result's work as if it were done again. Return False if it may exceed the budget.

        This gives later templates the same budget with and without the cache.
        """
        steps += sum(cost for key, cost in parsed.items() if key not in self._charged_parse_steps)
        if steps > self._available:
            return False
        self._repository_balance -= steps
        self._charged_parse_steps |= parsed
        for _ in range(templates):
            self.next_template()
        return True

    @property
    def _available(self) -> int:
        """Return the steps that the repository has left, after those that the current template has used."""
        return self._repository_balance - (self._template_allowance - self.left)

    @property
    def _spent(self) -> int:
        """Return the steps used so far, without those for parsing."""
        return self._earned - self._available - sum(self._charged_parse_steps.values())

    def spend_on(self, value: object, depth: int = 0) -> None:
        """Count the steps for walking through a value, before a function does that. Raises LimitError."""
        # Data may contain itself, or one list many times.
        if isinstance(value, str):
            self.spend(len(value) // CHARACTERS_IN_STEP)
        elif isinstance(value, dict | list):
            if depth > MAX_DATA_DEPTH:
                raise LimitError(f"its data is nested more than {MAX_DATA_DEPTH} levels deep")
            self.spend(len(value) * (1 + depth // 8))
            for child in (*value, *value.values()) if isinstance(value, dict) else value:
                # A short text costs no steps, so it isn't worth a call.
                if not isinstance(child, str) or len(child) >= CHARACTERS_IN_STEP:
                    self.spend_on(child, depth + 1)


def _steps_for_characters(count: int) -> int:
    return count // CHARACTERS_IN_STEP


def _printf_cost(layout: str, *arguments: object) -> int:
    """Return the steps that `printf` may take with this format and these arguments."""
    # A width may have any size, and `%[1]s` repeats an argument.
    verb_options = _WIDTH.findall(layout)
    characters = sum(int(digits) for option in verb_options for digits in _DIGITS.findall(option))
    if "*" in layout:  # `%*d` takes its width from an argument
        largest_number = max((abs(number) for number in arguments if isinstance(number, int)), default=0)
        characters += len(verb_options) * largest_number
    if characters or "[" in layout:
        # At worst, every item of a collection is padded, and every verb prints all arguments.
        padding = (characters + 1) * max(map(_count_of_values, arguments), default=1)
        arguments_length = sum(len(str(argument)) for argument in arguments)
        characters = padding + len(verb_options) * arguments_length
    return _steps_for_characters(characters) + len(verb_options)


def _count_of_values(value: object) -> int:
    """Return an upper bound of the values that a `printf` width pads: it pads each value of a collection."""
    return len(str(value)) if isinstance(value, dict | list) else 1


def _search_cost(pattern: str, text: str, *_: object) -> int:
    """Return the steps that one search of a regular expression in a text may take.

    The estimate is the pattern's states times the text's length, at 16 characters per step. `a{5}` adds 5 states, and
    `(ab){5}` multiplies them by 5. An overlong pattern is only partly scanned, and is charged its length squared.
    """
    # The engine follows all states of a pattern at once, and writes out counted repeats.
    states = len(pattern) if len(pattern) <= _MAX_PATTERN else len(pattern) ** 2
    group_repeats = 1
    for repeat in _REPEAT.finditer(pattern[:_MAX_PATTERN]):
        count = max(1, *map(int, _DIGITS.findall(repeat[0])))
        repeats_group = pattern[repeat.start() - 1] in ")}?*+"
        if repeats_group:
            group_repeats *= count
        else:
            states += count
    return states * group_repeats * (len(text) + 16) // 16


def _repeated_search_cost(pattern: str, text: str, replacement: object = "") -> int:
    """Return the steps that finding or replacing all matches may take. Each search may read to the text's end."""
    searches = 1 + len(text) // 64
    search_steps = _search_cost(pattern, text) * searches
    max_output_length = len(text) * len(str(replacement))
    return search_steps + _steps_for_characters(max_output_length)


def _comparison_cost(items: list[object], *others: object) -> int:
    """Return the steps for comparing each list item with the other arguments, or else with each other item."""
    return _steps_for_characters(len(str(items)) * (len(others) or len(items)))


_SEARCHES = {"Match": _search_cost, "Find": _search_cost} | dict.fromkeys(
    ("FindAll", "ReplaceAll", "ReplaceAllLiteral", "Split"), _repeated_search_cost
)
COSTS: Mapping[str, Callable[..., Any]] = {
    "repeat": lambda count, text: _steps_for_characters(count * len(text)),
    "indent": lambda width, text: _steps_for_characters(width * (text.count("\n") + 1)),
    "nindent": lambda width, text: _steps_for_characters(width * (text.count("\n") + 1)),
    "replace": lambda old, new, text: _steps_for_characters(text.count(old) * len(new)),
    "join": lambda separator, items: (
        _steps_for_characters(len(separator) * len(items)) if isinstance(items, list) else 0
    ),
    "wrapWith": lambda _width, separator, text: _steps_for_characters(len(separator) * len(text)),
    **dict.fromkeys(("trimAll", "trimall"), lambda cut, text: _steps_for_characters(len(cut) * len(text))),
    "until": abs,
    "untilStep": lambda start, stop, step: abs((stop - start) // (step or 1)),
    "seq": lambda *ends: sum(map(abs, ends)),
    "round": lambda _number, digits, *_: abs(digits),
    "printf": _printf_cost,
    **dict.fromkeys(("uniq", "mustUniq", "without", "mustWithout"), _comparison_cost),
    **dict.fromkeys(("split", "splitn", "splitList"), lambda *arguments: arguments[-1].count(arguments[0])),
    **dict.fromkeys(("semver", "semverCompare"), lambda *texts: _steps_for_characters(sum(map(len, texts)) ** 2)),
    **{f"{prefix}{name}": cost for prefix in ("regex", "mustRegex") for name, cost in _SEARCHES.items()},
}
"""The steps of the functions whose work or result may be much larger than their arguments."""
