"""The steps of a fix in a deployment file."""

from __future__ import annotations

from msgspec import Struct


class FixStep(Struct, frozen=True):
    """A key to change, and its new value if the fix has one."""

    key: str
    value: str = ""
    blocks: tuple[str, ...] = ()
    """The blocks around the key, the outermost first."""
    is_minimum: bool = False
    holds_field: bool = False
    """Whether the finding's field is read from this key."""

    @classmethod
    def at(cls, dotted_path: str) -> FixStep:
        """Return the step that changes the key at a path such as `point_in_time_recovery.enabled`."""
        *blocks, key = dotted_path.split(".")
        return cls(key, blocks=tuple(blocks))

    @property
    def path(self) -> tuple[str, ...]:
        return *self.blocks, self.key
