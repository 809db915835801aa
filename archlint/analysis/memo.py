"""Caches what follows from an element alone, because hundreds of checks ask for it.

Nothing is kept outside of `remembering`: settings still fill specs before the checks, `headroom` changes loads between
its questions, and a plugin may change the model.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from functools import wraps
from typing import Any

lazy from archlint.system.elements import System

_CACHE: ContextVar[defaultdict[object, dict[object, Any]] | None] = ContextVar("known", default=None)
_NOT_CACHED = sentinel("_NOT_CACHED")


@contextmanager
def remembering() -> Iterator[None]:
    """Turn on the cache of `once` functions for a block of code in which no system changes.

    A block inside another one shares its cache.
    """
    outer = _CACHE.get()
    token = _CACHE.set(defaultdict(dict) if outer is None else outer)
    try:
        yield
    finally:
        _CACHE.reset(token)


@contextmanager
def not_remembering() -> Iterator[None]:
    """Turn off the cache of `once` functions for a block of code that may change a system."""
    token = _CACHE.set(None)
    try:
        yield
    finally:
        _CACHE.reset(token)


def once[**P, T](function: Callable[P, T]) -> Callable[P, T]:
    """Decorate a function so that its results are cached by positional arguments inside `remembering`.

    Use it for a function of elements that takes some microseconds, and whose result no caller changes.
    """

    @wraps(function)
    def remembered(*arguments: P.args, **named: P.kwargs) -> T:
        """Return the cached result, or call the function; calls with keywords are never cached."""
        if named or (cache := _CACHE.get()) is None:
            return function(*arguments, **named)
        results = cache[function]
        result: T = results.get(arguments, _NOT_CACHED)
        if result is _NOT_CACHED:
            result = function(*arguments, **named)
            results[arguments] = result
        return result

    return remembered


def first_system_of(system: System) -> System:
    """Return the workspace's first system, which is the cache key for workspace-wide results."""
    return next(iter(system.workspace.values()), system)


class LazyMapping[K, T](Mapping[K, T]):
    """A value for each of the `keys`, computed on first use."""

    def __init__(self, keys: Collection[K], compute: Callable[[K], T]) -> None:
        self._keys = keys
        self._compute = compute
        self._known: dict[K, T] = {}

    def __getitem__(self, key: K) -> T:
        if key not in self._known:
            if key not in self._keys:
                raise KeyError(key)
            self._known[key] = self._compute(key)
        return self._known[key]

    def __contains__(self, key: object) -> bool:
        return key in self._keys

    def __iter__(self) -> Iterator[K]:
        return iter(self._keys)

    def __len__(self) -> int:
        return len(self._keys)
