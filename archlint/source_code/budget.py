"""Limits the time and memory of reading code. All work that can grow faster than the code spends steps.

A step takes about 2 microseconds and 200 bytes. Steps are counted, so a result doesn't depend on the machine.
"""

from __future__ import annotations

import gc
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import lru_cache
from typing import ParamSpec, TypeVar, cast

from archlint.source_code.syntax.nodes import OutOfStepsError, UnverifiableError

TRACE_STEPS = 200_000
"""A long function with its helpers takes about a tenth of this."""
CITATION_STEPS = 900_000
RUN_STEPS = 10_000_000
_KEPT_STEPS = 500_000
"""Citations share their traces, until that much work has piled up."""

_Parameters = ParamSpec("_Parameters")
_Result = TypeVar("_Result")
_cache_clearers: list[Callable[[], None]] = []


class _Meter:
    left = sys.maxsize


_meter = _Meter()


def spend(steps: int) -> None:
    _meter.left -= steps
    if _meter.left < 0:
        raise OutOfStepsError


@contextmanager
def limited_to(steps: int) -> Iterator[None]:
    """Raise UnverifiableError if the work inside takes more steps. They also count towards any outer limit."""
    held_back = max(0, _meter.left - steps)
    _meter.left -= held_back
    try:
        yield
    except OutOfStepsError:
        if not held_back:  # the outer limit is reached, so nothing may handle this as a failure of one trace
            raise
        raise UnverifiableError from None
    finally:
        _meter.left += held_back


def trace_cache(size: int) -> Callable[[Callable[_Parameters, _Result]], Callable[_Parameters, _Result]]:
    """Return a decorator like `lru_cache`, for a function whose cache keeps traces alive."""

    def decorate(function: Callable[_Parameters, _Result]) -> Callable[_Parameters, _Result]:
        cached = lru_cache(size)(function)
        _cache_clearers.append(cached.cache_clear)
        return cast("Callable[_Parameters, _Result]", cached)

    return decorate


class RunBudget:
    """The steps that one run has left."""

    def __init__(self) -> None:
        self._left = RUN_STEPS
        self._kept = 0

    @contextmanager
    def for_one_citation(self) -> Iterator[None]:
        """Raise UnverifiableError if the work inside takes more steps than a citation gets, or than are left."""
        if self._left <= 0:
            raise UnverifiableError(is_run_exhausted=True)
        if self._kept > _KEPT_STEPS:
            self._free_traces()
        start = _meter.left
        try:
            with limited_to(CITATION_STEPS):
                yield
        finally:
            self._left -= start - _meter.left
            self._kept += start - _meter.left

    def _free_traces(self) -> None:
        for clear in _cache_clearers:
            clear()
        # Traces are cyclic, and commands run without the collector. All since the last call is in its first generation.
        gc.collect(0)
        self._kept = 0
