"""Limits on the work and memory that a stranger's HCL can take. They are counts, so they are the same everywhere."""

from __future__ import annotations

MAX_NESTING = 60
"""The depth of blocks and brackets in the text."""
MAX_OPERATORS = 200
"""The operators in one expression."""
MAX_DEPTH = 400
"""Expressions that wait for each other."""
MAX_SIZE = 200_000
"""The size of one value: its items at any depth, where 16 characters of text count as one."""
MAX_INSTANCES = 1_000
"""The instances of one `count` or `for_each`."""
MAX_MODULE_DEPTH = 16
MAX_ROOT_STEPS = 1_500_000
MAX_STEPS = 8_000_000
"""The steps of all root modules together."""
Share = tuple[int, int]
"""The steps that one root module may take, and the limit that a message names."""


class LimitError(Exception):
    """A limit was reached. `try` and `can` do not catch this.

    The message completes "it is read only in part: ..." and quotes no value.
    """


class Budget:
    """Counts steps. `exceeded` has the message of each limit that was reached and is not yet reported."""

    def __init__(self, share: Share | None = None) -> None:
        self.depth = 0
        self.spent = 0
        self._max_spent, self._reported_limit = share or (MAX_ROOT_STEPS, MAX_ROOT_STEPS)
        self._steps_per_root = MAX_ROOT_STEPS
        self.exceeded: dict[str, None] = {}
        self.has_unknown_path = False
        """Whether a file function got an unknown path. Only then is it worth tracing what reads that file."""

    def next_share(self) -> Share:
        """Return the steps that the next root module may take, and the limit to name in a message."""
        # Each root module that took too much leaves less for the next, but never too little to work.
        previous_root_ran_out = self.spent == self._max_spent
        if previous_root_ran_out:
            self._steps_per_root = max(self._steps_per_root // 4, MAX_ROOT_STEPS // 100)
        self._max_spent = min(self.spent + self._steps_per_root, MAX_STEPS)
        available_steps = self._max_spent - self.spent
        reported_limit = MAX_STEPS if self._max_spent == MAX_STEPS else self._steps_per_root
        return available_steps, reported_limit

    def spend(self, steps: int = 1) -> None:
        """Count steps of work. Raises LimitError if they exceed the share."""
        if self.spent + steps > self._max_spent:
            self.spent = self._max_spent
            raise LimitError(f"evaluation takes more than {self._reported_limit:,} steps")
        self.spent += steps

    def spend_on_turn(self, start: int, done: int, turns: int) -> None:
        """Count one turn of a loop, and raise LimitError early if the whole loop would take far too long.

        `start` is what was spent when the loop began. `done` of its `turns` are finished.
        """
        used = self.spent - start
        # Once the loop has used 5% of a root's limit, give up if it is on course for 10 times that limit.
        is_hopeless = used > MAX_ROOT_STEPS // 20 and used * turns > 10 * MAX_ROOT_STEPS * done
        self.spend(MAX_STEPS if is_hopeless else 1)


def check_size(size: float) -> None:
    """Raise LimitError if the size of a value is above MAX_SIZE."""
    if size > MAX_SIZE:
        raise LimitError(f"a value has more than {MAX_SIZE:,} items or {MAX_SIZE * 16:,} characters")
