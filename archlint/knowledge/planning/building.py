"""Reads and checks the files of prices and capacities. One file may hold both."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from functools import cache
from pathlib import Path
from typing import NamedTuple

from msgspec import Struct

from archlint.knowledge.compiling import compiled
from archlint.knowledge.planning.capacity import BASES, EACH, SERVES, Capacity
from archlint.knowledge.planning.latency import REPLICATIONS, Latency, key_of
from archlint.knowledge.planning.price import LISTED, PAYS, PER, Price, PriceList, provider_named
from archlint.knowledge.reading import CatalogueFile, Record
from archlint.knowledge.source import CONFIDENCES, Source, build_source

_FOLDER = Path(__file__).parent
BUILT_IN = tuple(_FOLDER / f"{name}.yaml" for name in ("machines", "prices", "capacities", "latencies"))
DATE = re.compile(r"[12]\d{3}(-(0[1-9]|1[0-2])(-[0-3]\d)?)?")


class Planning(Struct, frozen=True):
    """What things cost, and what one unit of them serves."""

    prices: PriceList
    capacities: tuple[Capacity, ...]
    latencies: Mapping[str, Latency]
    round_trips: Mapping[tuple[str, str], float]


def planning_data(custom_files: Iterable[Path] = ()) -> Planning:
    """Return the built-in prices, capacities and latencies, overridden by custom files. The last file wins."""
    files = [*map(_built_in_file, BUILT_IN), *(_read_planning_file(file) for file in custom_files)]
    return Planning(
        PriceList(price for file in files for price in file.prices),
        tuple({capacity.key: capacity for file in files for capacity in file.capacities}.values()),
        {technology: latency for file in files for technology, latency in file.latencies},
        {
            pair: time
            for file in files
            for (start, end), time in file.round_trips
            for pair in ((start, end), (end, start))
        },
    )


def built_in_capacities() -> tuple[Capacity, ...]:
    """Return the built-in capacities without reading the much longer price files."""
    return _built_in_file(_FOLDER / "capacities.yaml").capacities


class _PlanningFile(NamedTuple):
    prices: tuple[Price, ...]
    capacities: tuple[Capacity, ...]
    latencies: tuple[tuple[str, Latency], ...]
    round_trips: tuple[tuple[tuple[str, str], float], ...]


@cache
def _built_in_file(file: Path) -> _PlanningFile:
    """Return the contents of a built-in file. It is read once, because a design uses many catalogues."""
    return _read_planning_file(file, built_in=True)


def _read_planning_file(file: Path, *, built_in: bool = False) -> _PlanningFile:
    """Return the contents of one file. Raises CatalogueError, with the place, if the file is invalid."""
    root = CatalogueFile(file, compiled if built_in else None).root()
    sources = _build_sources(root.optional_record("sources"))
    prices = tuple(_build_price(record, sources, file.name, built_in) for record in root.records("prices"))
    capacities = tuple(_build_capacity(record) for record in root.records("capacities"))
    latencies = tuple(_build_latency(record) for record in root.records("latencies"))
    trips = tuple(_build_round_trip(record) for record in root.records("round_trips"))
    root.done()
    if not (prices or capacities or latencies or trips):
        root.fail("the file has neither `prices` nor `capacities` nor `latencies` nor `round_trips`")
    return _PlanningFile(prices, capacities, latencies, trips)


def _build_round_trip(record: Record) -> tuple[tuple[str, str], float]:
    """Return two regions and the round trip between them, in seconds."""
    round_trip = (record.text("from"), record.text("to")), record.number("ms") / 1000
    record.done()
    return round_trip


def _build_latency(record: Record) -> tuple[str, Latency]:
    """Return the key of a technology and its replication, and their latency in seconds."""
    technology = record.text("technology")
    p50 = record.number("p50")
    p99 = record.number("p99")
    source = build_source(record.record("source"))
    replication = record.choice("replication", REPLICATIONS, "none")
    record.done()
    if not 0 < p50 <= p99:
        record.fail("`p99` must be at least `p50`, and both more than 0", "p99")
    return key_of(technology, replication), Latency(p50 / 1000, p99 / 1000, f"{source.title}, {source.year}")


def _build_sources(record: Record | None) -> Mapping[str, Source]:
    return {} if record is None else {name: build_source(record.record(name)) for name in record.names()}


def _build_price(record: Record, sources: Mapping[str, Source], file: str, built_in: bool) -> Price:
    source_name = record.optional_text("source") or file
    source = sources.get(source_name)
    price = Price(
        provider=provider_named(record.text("provider")),
        pays=record.choice("pays", PAYS),
        item=record.text("item"),
        usd=record.number("usd"),
        per=record.choice("per", (*PER, *LISTED)),
        technology=record.optional_text("technology"),
        engine=record.optional_text("engine"),
        vcpu=record.optional_number("vcpu"),
        memory=_gib_to_bytes(record.optional_number("memory_gib")),
        use=record.optional_text("use"),
        times=record.optional_number("times") or 1.0,
        all_copies=record.choice("copies", ("each", "included"), "each") == "included",
        region=record.optional_text("region"),
        date=record.optional_text("date") or "",
        source=source_name if source is None else source.title,
        url=(source.url or "") if source is not None else "",
        note=record.optional_text("note") or "",
        unit_bytes=record.optional_number("unit_bytes"),
        tiers=tuple(sorted(map(_build_tier, record.records("tiers")))),
        factors=_build_factors(record.optional_record("factors")),
        when=record.texts("when"),
        unless=record.texts("unless"),
        by=record.texts("by"),
        by_most=record.texts("by_most"),
        included=record.optional_number("included") or 0.0,
        is_capacity=record.flag("capacity"),
        up_to=record.optional_number("up_to"),
        disk=(disk := record.optional_number("disk_gb")) and disk * 1e9,
        is_own=not built_in,
        assumes=record.optional_text("assumes") or "",
        least_seconds=record.optional_number("least_seconds") or 0.0,
    )
    record.done()
    if price.date and not DATE.fullmatch(price.date):
        record.fail(f"`{price.date}` is no date; write one as 2026-11", "date")
    if price.per in LISTED and price.pays != "other":
        record.fail(f"a price per `{price.per}` is not computed with; use `pays: other`", "per")
    if price.tiers and price.pays in ("instance", "vcpu", "memory"):
        record.fail("machines have no `tiers`; set the price you pay", "tiers")
    return price


def _build_factors(record: Record | None) -> tuple[tuple[str, float], ...]:
    """Return each value of a setting with its factor on the price."""
    return () if record is None else tuple((name, record.number(name)) for name in record.names())


def _build_tier(record: Record) -> tuple[float, float]:
    """Return the monthly volume above which a tier applies, and its price in USD."""
    tier = record.number("above"), record.number("usd")
    record.done()
    return tier


def _gib_to_bytes(gib: float | None) -> float | None:
    return None if gib is None else gib * 2**30


def _build_capacity(record: Record) -> Capacity:
    capacity = Capacity(
        technology=record.text("technology"),
        serves=record.choice("serves", SERVES),
        each=record.choice("each", EACH),
        unit=record.text("unit"),
        low=record.number("low"),
        usual=record.number("usual"),
        high=record.number("high"),
        basis=record.choice("basis", BASES),
        per=record.optional_text("per") or "",
        metric=record.optional_text("metric") or "",
        conditions=record.optional_text("conditions") or "",
        moves=record.optional_text("moves") or "",
        confidence=record.choice("confidence", CONFIDENCES, "medium"),
        source=build_source(record.record("source")),
        vcpu=record.optional_number("vcpu"),
        ask=record.flag("ask"),
    )
    record.done()
    if not capacity.low <= capacity.usual <= capacity.high:
        record.fail("`low`, `usual`, `high` must rise", "usual")
    return capacity
