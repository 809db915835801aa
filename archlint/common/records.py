"""Dataclasses and named tuples, used like those of the standard library. `speedups` has why they are our own."""

from archlint.common.speedups.named_tuples import NamedTuple
from archlint.common.speedups.record_classes import T, dataclass, field, replace

__all__ = ["NamedTuple", "T", "dataclass", "field", "replace"]
