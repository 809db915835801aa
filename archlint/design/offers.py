"""Looks up a provider's machines, prices, capacities and SLAs in the catalogue."""

from __future__ import annotations

import copy
from collections.abc import Sequence
from pathlib import Path

from archlint.design.clouds import CLOUDS
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.planning.building import planning_data
from archlint.knowledge.planning.capacity import Capacity
from archlint.knowledge.planning.latency import Latency, key_of
from archlint.knowledge.planning.places import round_trip
from archlint.knowledge.planning.price import Price, word_of
from archlint.knowledge.planning.rates import Cluster, End, Rates, rates_of
from archlint.knowledge.planning.regions import factor_of
from archlint.knowledge.planning.sizes import named

_SIZES = ("large", "xlarge", "2xlarge", "4xlarge", "8xlarge", "12xlarge", "16xlarge")


def _machine_names(name: str) -> list[str]:
    """Return the machine names that a pattern means: `*` or an empty part between dots is replaced by each size."""
    if "*" in name:
        return [name.replace("*", str(vcpu)) for vcpu in (2, 4, 8, 16, 32, 48, 64)]
    parts = name.split(".")
    return [name] if all(parts) else [".".join(part or size for part in parts) for size in _SIZES]


class Offers:
    """The offers of one provider: AWS at first, and `of` returns those of another.

    `technologies` and `prices` are an organisation's own files. Raises CatalogueError if they are invalid.
    """

    def __init__(self, technologies: Sequence[Path] = (), prices: Sequence[Path] = ()) -> None:
        self.knowledge = Catalogue(technologies, prices)
        self.knowledge.verify()
        self._data = planning_data(prices)
        self._limits: dict[object, float | None] = {}
        self._machines: dict[object, tuple[Price, ...]] = {}
        self._prices: dict[object, Price | None] = {}
        self._by_provider = {"aws": self}
        self.provider = "aws"
        self.cloud = CLOUDS["aws"]

    def of(self, provider: str) -> Offers:
        """Return the offers of the named provider."""
        if provider not in self._by_provider:
            other = copy.copy(self)  # shares the catalogue and the caches
            self._by_provider[provider] = other
            other.provider = provider
            other.cloud = CLOUDS[provider]
        return self._by_provider[provider]

    def machines(self, technology: str | None, *names: str) -> tuple[Price, ...]:
        """Return the prices of the named machines of a technology, or of plain machines for None.

        Built-in prices are converted to the region of the price list.
        """
        if (technology, names) not in self._machines:
            listed = self._data.prices.machines(technology)
            prices = []
            for pattern in names:
                for name in _machine_names(pattern):
                    matches = named(listed, name)
                    price = matches[0] if matches else self._custom_machine(technology, name)
                    prices.append(price if price.is_own else price.scaled(1 / factor_of(price.region)))
            self._machines[technology, names] = tuple(prices)
        return self._machines[technology, names]

    def _custom_machine(self, technology: str | None, name: str) -> Price:
        """Return the price of a Cloud SQL machine that is named by its vCPUs and MiB, such as db-custom-2-7680."""
        vcpu, mib = map(int, name.split("-")[-2:])
        usd = self.bill(technology, "vcpu", vcpu) + self.bill(technology, "memory", mib * 2**20)
        return Price(self.provider, "instance", name, usd, "month", technology, vcpu=vcpu, memory=mib * 2**20)

    def list_price(self, technology: str | None, pays: str, setting: str | None = None) -> Price | None:
        """Return a technology's price for a kind of charge (`pays`), such as "storage", or None.

        A price for `setting`, such as a storage class, wins over a general one, and the setting's price factor is
        applied.
        """
        key = self.provider, technology, pays, setting
        if key not in self._prices:
            words = [word_of(setting or "")]
            candidates = (
                offer
                for offer in self._data.prices.of(technology)
                if (offer.provider, offer.pays) == (self.provider, pays)
            )
            applicable = (offer for offer in candidates if offer.applies(words))
            # An offer with a `when` condition is specific to the setting, and sorts first.
            price = min(applicable, key=lambda offer: not offer.when, default=None)
            self._prices[key] = price and price.under((setting,))
        return self._prices[key]

    def item(self, name: str) -> Price:
        """Return the built-in price with this name that belongs to no technology."""
        return next(price for price in self._data.prices.of(None) if price.item == name)

    def price(self, technology: str | None, pays: str) -> float:
        """Return USD for one request or byte, or 0 if the technology does not charge for `pays`."""
        return self.bill(technology, pays, 1.0)

    def bill(self, technology: str | None, pays: str, used: float, setting: str | None = None) -> float:
        """Return USD for this many requests or bytes in a month, or 0 if the technology does not charge for them."""
        price = self.list_price(technology, pays, setting)
        return 0.0 if price is None else price.of_volume(used)

    @property
    def between_zones(self) -> float:
        """Return USD for one byte that is sent between zones. AWS bills both sides."""
        return self.price(None, "to-zone") * (2 if self.provider == "aws" else 1)

    def rates(self, technology: str, vcpu: float = 1, end: End = "usual") -> Rates:
        """Return the capacity of one node with this many vCPUs, in a cluster with three copies."""
        return rates_of(self._data.capacities, (technology,), Cluster(vcpu, 1), end)

    def disk(self, use: str) -> float:
        """Return USD a month for one byte of the disks that are made for this use, or else of general disks."""
        disks = (
            price for price in self._data.prices.of(None) if (price.provider, price.pays) == (self.provider, "storage")
        )
        return next((price.amount for price in disks if price.use == use), self.price(None, "storage"))

    def capacity(self, technology: str, serves: str, unit: str | None = None) -> Capacity:
        """Return the catalogue's capacity of a technology for what it `serves`, per `unit` if that is given."""
        capacities = (
            capacity
            for capacity in self._data.capacities
            if (capacity.technology, capacity.serves) == (technology, serves)
        )
        return next(capacity for capacity in capacities if unit in (None, capacity.each))

    def latency(self, technology: str, replication: str = "none") -> Latency:
        """Return the usual latency of a technology with this replication, or else its general latency."""
        return self._data.latencies.get(key_of(technology, replication)) or self._data.latencies[technology]

    def round_trip(self, region: str, other: str) -> float:
        """Return the round trip time between two regions in seconds, from the price files or else built in."""
        return self._data.round_trips.get((region, other)) or round_trip(region, other)

    def limit(self, technology: str | None, *names: str) -> float | None:
        """Return the highest value of the first of these limits that the technology documents, or None."""
        if (technology, names) not in self._limits:
            entry = self.knowledge.technology(technology) if technology else None
            limits = (entry.limits_named(name) for name in names) if entry is not None else ()
            self._limits[technology, names] = next(
                (max(limit.amount for limit in variants) for variants in limits if variants), None
            )
        return self._limits[technology, names]

    def sla(self, technology: str | None, regions: int) -> float | None:
        """Return the SLA of a technology over several zones and this many regions, or None if it has none.

        Of several editions the lowest SLA counts, unless one edition is made for several regions.
        """
        multi_region_limits = []
        if regions > 2:
            multi_region_limits.append("sla_three_regions")
        if regions > 1:
            multi_region_limits += ["sla_global_tables", "sla_multi_region_writes"]
        best = self.limit(technology, *multi_region_limits, "sla_multi_az", "sla_multi_cluster")
        entry = self.knowledge.technology(technology) if technology and best is None else None
        if entry is None:
            return best
        if regions > 1 and "multi-region" in entry.modes:
            return self.limit(technology, "sla")
        return self.lowest_limit(technology, "sla")

    def lowest_limit(self, technology: str | None, name: str) -> float | None:
        """Return the lowest value of a limit that differs by edition, or None if it is not documented."""
        entry = self.knowledge.technology(technology) if technology else None
        return min((limit.amount for limit in entry.limits_named(name)), default=None) if entry else None

    def failures(self, element: str) -> tuple[float, float]:
        """Return how often a year an instance, a zone or a region is lost, and for how many seconds."""
        rate = next(candidate for candidate in self.knowledge.failure_rates() if candidate.element == element)
        return rate.failures_per_year.typical, 0.0 if rate.recovery is None else rate.recovery.typical
