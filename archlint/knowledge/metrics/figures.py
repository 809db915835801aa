"""Which query gives which field of a manifest. `figures.yaml` says what each key means."""

from __future__ import annotations

from functools import cache
from pathlib import Path
from typing import Literal, get_args

from msgspec import Struct

from archlint.knowledge.reading import CatalogueFile, Record

Take = Literal["last", "median", "peak", "mean", "ratio", "p99", "slope", "highest", "wait", "skew"]
Unit = Literal["count", "rate", "duration", "fraction", "bytes", "throughput"]
ExporterSection = Literal["datastores", "caches", "networks", "brokers"]
_KINDS = ("service", "network", "pooler", "datastore", "cache", "topic", "only-topic", "consume", "only-consume")


class FieldMetricRule(Struct, frozen=True):
    of: str
    runs: tuple[str, ...]
    field: str
    take: Take
    unit: Unit
    query: str
    per: str
    unless: str
    at_least: str
    because: str
    shows: str


class PoolMetrics(Struct, frozen=True):
    size: str
    hold: str
    label: str


class Exporter(Struct, frozen=True):
    runs: tuple[str, ...]
    metric: str
    section: ExporterSection
    queues: tuple[str, ...]
    without_queues: str
    short: tuple[str, ...]
    databases: str

    @property
    def technology(self) -> str:
        """Return the first technology that the exporter is for."""
        return self.runs[0]


class FieldMetricRules(Struct, frozen=True):
    figures: tuple[FieldMetricRule, ...]
    pools: tuple[PoolMetrics, ...]
    exporters: tuple[Exporter, ...]


@cache
def field_metric_rules() -> FieldMetricRules:
    """Return the rules of `figures.yaml`: which query measures which field, and the pools and exporters."""
    root = CatalogueFile(Path(__file__).with_name("figures.yaml")).root()
    return FieldMetricRules(
        tuple(map(_build_metric_rule, root.records("figures"))),
        tuple(PoolMetrics(*map(pool.text, ("size", "hold", "label"))) for pool in root.records("pools")),
        tuple(map(_build_exporter, root.records("exporters"))),
    )


def _build_exporter(record: Record) -> Exporter:
    exporter = Exporter(
        runs=record.texts("runs"),
        metric=record.text("metric"),
        section=record.choice("section", get_args(ExporterSection)),
        queues=record.texts("queues"),
        without_queues=record.optional_text("without_queues") or "",
        short=record.texts("short"),
        databases=record.optional_text("databases") or "",
    )
    record.done()
    return exporter


def _build_metric_rule(record: Record) -> FieldMetricRule:
    rule = FieldMetricRule(
        record.choice("of", _KINDS),
        record.texts("runs"),
        record.text("field"),
        record.choice("take", get_args(Take)),
        record.choice("unit", get_args(Unit)),
        record.text("query"),
        *(record.optional_text(key) or "" for key in ("per", "unless", "at_least", "because", "shows")),
    )
    record.done()
    return rule
