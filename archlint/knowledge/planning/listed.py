"""The built-in prices alone, each built on first use of its technology. `check` needs no more.

They are not validated here. A test checks that they equal those of `building`, which validates every field.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import cache, cached_property
from pathlib import Path
from typing import Any

from archlint.knowledge.compiling import compiled
from archlint.knowledge.parsing import parse
from archlint.knowledge.planning.price import Price, PriceList


@cache
def listed_prices() -> PriceList:
    """Return the providers' built-in list prices, without custom ones."""
    return _LazyPriceList(
        [_read_price_file(Path(__file__).with_name(name)) for name in ("machines.yaml", "prices.yaml")]
    )


def _read_price_file(file: Path) -> Mapping[str, Any]:
    text = file.read_text("utf-8")
    data: Mapping[str, Any] = compiled(file, text) or parse(text)
    return data


class _LazyPriceList(PriceList):
    def __init__(self, files: Sequence[Mapping[str, Any]]) -> None:
        self._rows = [row for data in files for row in data["prices"]]
        self._sources = {name: source for data in files for name, source in data["sources"].items()}
        self._cache: dict[tuple[str, str | None], tuple[Price, ...]] = {}

    @cached_property
    def prices(self) -> tuple[Price, ...]:  # type: ignore[override]
        return tuple(map(self._build_price, self._rows))

    def of(self, technology: str | None) -> tuple[Price, ...]:
        """Return the prices of a technology; with None, those of machines and disks that run anything."""
        return self._prices_where("technology", technology)

    def sold_by(self, provider: str) -> tuple[Price, ...]:
        return self._prices_where("provider", provider.lower())

    def _prices_where(self, key: str, value: str | None) -> tuple[Price, ...]:
        """Return the prices whose field `key` has this value. The result is cached."""
        if (key, value) not in self._cache:
            self._cache[key, value] = tuple(self._build_price(row) for row in self._rows if row.get(key) == value)
        return self._cache[key, value]

    def _build_price(self, row: Mapping[str, Any]) -> Price:
        """Convert a row of a built-in price file to a Price: lists become tuples, and sizes become bytes."""
        fields = dict(row)
        source = self._sources[fields.pop("source")]
        gib = fields.pop("memory_gib", None)
        fields["tiers"] = tuple((tier["above"], tier["usd"]) for tier in row.get("tiers", ()))
        fields["factors"] = tuple(row.get("factors", {}).items())
        fields |= {key: tuple(row[key]) for key in ("when", "unless", "by", "by_most") if key in row}
        fields["is_capacity"] = fields.pop("capacity", False)
        disk_gb = fields.pop("disk_gb", None)
        fields["disk"] = disk_gb and disk_gb * 1e9
        fields["memory"] = gib and gib * 2**30
        fields["all_copies"] = fields.pop("copies", None) == "included"
        return Price(**fields, source=source["title"], url=source["url"])
