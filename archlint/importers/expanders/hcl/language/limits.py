"""Limits of the work and memory that a stranger's HCL can take. They are counted, so they are the same everywhere."""

from __future__ import annotations

MAX_NESTING = 60
"""Of blocks and brackets in the text."""
MAX_OPERATORS = 200
"""In one expression."""
MAX_DEPTH = 400
"""Expressions that wait for each other."""
MAX_SIZE = 200_000
"""Of one value: its items at any depth, where 16 characters of text count as one."""
MAX_INSTANCES = 1_000
"""Of one `count` or `for_each`."""
MAX_MODULE_DEPTH = 16
MAX_ROOT_STEPS = 1_500_000
MAX_STEPS = 8_000_000
"""Of all root modules together."""
Share = tuple[int, int]
"""The steps that one root module may take, and the limit that a message names."""


class LimitError(Exception):
    """`try` and `can` do not catch it. The message completes "it is read only in part: ..." and quotes no value."""


class Budget:
    """Counts steps. `exceeded` has the message of each limit that was reached and is not yet reported."""

    def __init__(self, share: Share | None = None) -> None:
        self.depth = self.spent = 0
        self._end, self._most = share or (MAX_ROOT_STEPS, MAX_ROOT_STEPS)
        self._granted = MAX_ROOT_STEPS
        self.exceeded: dict[str, None] = {}

    def next_share(self) -> Share:
        """For another root module. Each that took too much leaves less for the next, and starves none."""
        if self.spent == self._end:
            self._granted = max(self._granted // 4, MAX_ROOT_STEPS // 100)
        self._end = min(self.spent + self._granted, MAX_STEPS)
        return self._end - self.spent, MAX_STEPS if self._end == MAX_STEPS else self._granted

    def spend(self, steps: int = 1) -> None:
        if self.spent + steps > self._end:
            self.spent = self._end
            raise LimitError(f"evaluation takes more than {self._most:,} steps")
        self.spent += steps

    def spend_on_turn(self, start: int, done: int, turns: int) -> None:
        """A loop that would take far too long is stopped early. `start` is what was spent when it began."""
        used = self.spent - start
        is_hopeless = used > MAX_ROOT_STEPS // 20 and used * turns > 10 * MAX_ROOT_STEPS * done
        self.spend(MAX_STEPS if is_hopeless else 1)


def check_size(size: float) -> None:
    if size > MAX_SIZE:
        raise LimitError(f"a value has more than {MAX_SIZE:,} items or {MAX_SIZE * 16:,} characters")
