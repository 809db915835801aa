"""Computed values: `Known`, with the value and its basis, or `Unknown`, with the missing fields."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from math import fsum
from typing import Any, Literal, overload

from msgspec import Struct

from archlint.manifest.absent import AbsentOperand, NotApplicable

type Basis = Literal["stated", "derived", "default"]


class Unknown(Exception):  # noqa: N818 - not an error: a check that lacks its inputs is "not evaluated"
    """A value that can't be computed. `fields` has the missing field paths, sorted and without duplicates.

    Code that derives values returns it like any other result. Only raise it where the value is actually needed.
    """

    def __init__(self, *fields: str) -> None:
        if not fields:
            raise ValueError("an unknown figure names at least one field")
        self.fields: tuple[str, ...] = fields if len(fields) == 1 else tuple(sorted(set(fields)))
        self.args = self.fields

    def __str__(self) -> str:
        return f"not stated: {', '.join(self.fields)}"

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Unknown) and self.fields == other.fields

    def __hash__(self) -> int:
        return hash(self.fields)

    def within(self, route: str) -> Unknown:
        """Return an `Unknown` with each field prefixed by the field path `route`."""
        return Unknown(*(_join_route(route, field) for field in self.fields))


def _join_route(route: str, field: str) -> str:
    if not route:
        return field
    return route + field if field.startswith("[") else f"{route}.{field}"


class Known[T](Struct, frozen=True):
    """A value and its basis. `sources` lists the field paths and defaults it was computed from."""

    value: T
    basis: Basis = "stated"
    sources: tuple[str, ...] = ()


type Derived[T] = Known[T] | Unknown


def stated[T](value: T | None, route: str) -> Derived[T]:
    """Return the value of the manifest's field at `route` as Known, or Unknown if the value is None."""
    return Unknown(route) if value is None else Known(value, "stated", (route,))


def assumed[T](value: T, source: str) -> Known[T]:
    """Return a `Known` for a value that isn't set, but comes from the default named `source`."""
    return Known(value, "default", (source,))


def require[T](derived: Derived[T]) -> T:
    """Return the value of a `Known`, or raise `Unknown`."""
    if isinstance(derived, Unknown):
        # A new exception is raised, so that the stored one gathers no tracebacks.
        raise Unknown(*derived.fields)
    return derived.value


@overload
def combine[A, T](function: Callable[[A], T], first: Derived[A], /) -> Derived[T]: ...
@overload
def combine[A, B, T](function: Callable[[A, B], T], first: Derived[A], second: Derived[B], /) -> Derived[T]: ...
@overload
def combine[A, B, C, T](
    function: Callable[[A, B, C], T], first: Derived[A], second: Derived[B], third: Derived[C], /
) -> Derived[T]: ...
@overload
def combine[T](function: Callable[..., T], /, *derived: Derived[Any]) -> Derived[T]: ...
def combine[T](function: Callable[..., T], /, *derived: Derived[Any]) -> Derived[T]:
    """Return `function` applied to the values, or one `Unknown` with the fields of all unknown arguments.

    A result that depends on a default, even indirectly, has the basis "default".
    """
    values, basis, sources, unknown = _split_known_and_unknown(derived)
    return unknown or Known(function(*values), basis, sources)


def gather[T](items: Iterable[Derived[T]]) -> Derived[list[T]]:
    """Return all the values in order, or one Unknown with the fields of all unknown items."""
    values, basis, sources, unknown = _split_known_and_unknown(items)
    return unknown or Known(values, basis, sources)


def total(items: Iterable[Derived[float]]) -> Derived[float]:
    """Return the sum of the values, or `Unknown` if any is unknown. An empty sum is a derived 0."""
    return combine(fsum, gather(items))


def lower_bound_sum(items: Iterable[Derived[float]]) -> tuple[Known[float], Unknown | None]:
    """Return the sum of the known values, and an `Unknown` with the missing fields (None if there are none).

    The sum is only a lower bound if no term can be negative. Use it to show that the known parts already exceed a
    limit.
    """
    values, basis, sources, unknown = _split_known_and_unknown(items)
    return Known(fsum(values), basis, sources), unknown


def first_known[T](preferred: Derived[T], *others: Derived[T]) -> Derived[T]:
    """Return the first `Known` value, or the `Unknown` in `preferred` if there is none."""
    return next((item for item in (preferred, *others) if isinstance(item, Known)), preferred)


def _split_known_and_unknown[T](items: Iterable[Derived[T]]) -> tuple[list[T], Basis, tuple[str, ...], Unknown | None]:
    """Return the known values, their joint basis and sources, and an Unknown for the other items or None."""
    values: list[T] = []
    basis: Basis = "derived"
    sources: list[str] = []
    fields: list[str] = []
    for item in items:
        if isinstance(item, Unknown):
            fields += item.fields
        else:
            values.append(item.value)
            sources += item.sources
            if item.basis == "default":
                basis = "default"
    unique_sources = tuple(dict.fromkeys(sources)) if sources else ()
    unknown = Unknown(*fields) if fields else None
    return values, basis, unique_sources, unknown


@contextmanager
def unless_undecided() -> Iterator[None]:
    """Suppress `Unknown` and `NotApplicable` in the block. Arithmetic on a `none` value still raises."""
    try:
        yield
    except AbsentOperand:
        raise
    except NotApplicable, Unknown:
        pass
