"""Builds laws and failure rates from the checked records of their files."""

from __future__ import annotations

import re

from archlint.knowledge.facts import ELEMENTS, Estimate, FailureRate, Law
from archlint.knowledge.measures import UNITS, Dimension
from archlint.knowledge.reading import Record
from archlint.knowledge.source import CONFIDENCES, PROVENANCES, build_source

_SELECTOR = re.compile(r"[A-Z]{3}[0-9]{2,3}")


def build_law(record: Record) -> Law:
    law = Law(
        id=record.text("id"),
        name=record.text("name"),
        statement=record.text("statement"),
        formula=record.text("formula"),
        example=record.text("example"),
        detect=record.text("detect"),
        mitigate=record.texts("mitigate"),
        costs=record.text("costs"),
        sources=tuple(build_source(item) for item in record.records("sources")),
        symbols=_text_pairs(record.optional_record("symbols")),
        corrections=record.texts("corrections"),
        aliases=record.texts("aliases"),
        checks=record.texts("checks"),
    )
    record.done()
    if not all(map(_SELECTOR.fullmatch, law.checks)):
        record.fail("`checks` must be codes or code prefixes, such as `LAW02`", "checks")
    return law


def build_failure_rate(record: Record) -> FailureRate:
    recovery = record.optional_record("recovery")
    rate = FailureRate(
        record.choice("element", ELEMENTS),
        record.text("name"),
        record.text("covers"),
        _build_estimate(record.record("failures_per_year"), None),
        None if recovery is None else _build_estimate(recovery, "seconds"),
    )
    record.done()
    return rate


def _build_estimate(record: Record, dimension: Dimension | None) -> Estimate:
    """Return a record's low, typical and high values: in seconds for a duration, else as bare numbers."""
    factor = UNITS[record.choice("unit", _units_of(dimension))].factor if dimension else 1.0
    low, typical, high = (record.number(name) * factor for name in ("low", "typical", "high"))
    if not low <= typical <= high:
        record.fail("`low`, `typical` and `high` must be in ascending order", "typical")
    estimate = Estimate(
        low=low,
        typical=typical,
        high=high,
        source=build_source(record.record("source")),
        confidence=record.choice("confidence", CONFIDENCES),
        provenance=record.choice("provenance", PROVENANCES, "source"),
        note=record.optional_text("note"),
    )
    record.done()
    return estimate


def _text_pairs(record: Record | None) -> tuple[tuple[str, str], ...]:
    """Return each key of a record with its text."""
    return () if record is None else tuple((key, record.text(key)) for key in record.names())


def _units_of(dimension: Dimension) -> tuple[str, ...]:
    """Return the names of all units of a dimension."""
    return tuple(name for name, unit in UNITS.items() if unit.dimension == dimension)
