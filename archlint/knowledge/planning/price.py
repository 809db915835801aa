"""A price of a provider's list, and a list of them."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable, Mapping
from functools import cached_property, lru_cache
from typing import Literal, NamedTuple, get_args

Pays = Literal[
    "instance", "node", "vcpu", "memory", "storage", "reads", "writes", "requests", "messages", "data", "data_in",
    "data_out", "busy_memory", "busy_vcpu", "warm_memory", "warm_vcpu", "partition", "component", "licence", "backup",
    "to-zone", "to-region", "to-internet", "other",
]  # fmt: skip
PAYS: tuple[Pays, ...] = get_args(Pays)

HOURS = 730.0
"""Hours of a month, as the calculators of the providers count."""

PER: Mapping[str, float] = {
    "month": 1.0,
    "hour": HOURS,
    "vcpu_hour": HOURS,
    "gib_hour": HOURS / 2**30,
    "gb_hour": HOURS / 1e9,
    "gb_month": 1e-9,
    "million_requests": 1e-6,
    "request": 1.0,
    "gb": 1e-9,
    "tib": 2.0**-40,
    "gb_second": 1e-9,
    "vcpu_second": 1.0,
}
"""What a price is for, as a factor to USD a month, a request, a byte, or a byte held for a second."""

LISTED = ("mb", "unit_hour", "acu_hour", "iops_month", "mbps_month", "host_month", "metric_month")
"""Units that no field of a manifest has: only a setting or `billing` counts them."""


_CLOUDS = {"aws": "aws", "amazon": "aws", "gcp": "gcp", "google": "gcp", "azure": "azure", "microsoft": "azure"}


def provider_named(text: str) -> str:
    """Return a provider's name as prices spell it: `aws` for "Amazon Web Services"; unknown ones in lower case."""
    return _CLOUDS.get(text.partition(" ")[0].lower(), text.lower())


@lru_cache(maxsize=4096)
def word_of(text: str) -> str:
    """Return only the letters and digits, in lower case, so that `PD_SSD`, `pd-ssd` and `PdSsd` are equal."""
    return "".join(filter(str.isalnum, text.lower()))


class Price(NamedTuple):
    """`usd` for one unit of `per`, as the provider writes it; `amount` is canonical.

    `technology` is None for what runs anything, such as a machine. `times` is how often one message is paid for;
    `all_copies`, that a price of storage covers every copy in a region; `unit_bytes`, the most that counts as one
    request. `tiers`: above so many units of `per` in a month, that price. `factors`: on the price, by a value that
    a setting of the component has. The schema of price files describes the other fields; `is_own`: from such a file.
    """

    provider: str
    pays: Pays
    item: str
    usd: float
    per: str
    technology: str | None = None
    engine: str | None = None
    vcpu: float | None = None
    memory: float | None = None
    use: str | None = None
    times: float = 1.0
    all_copies: bool = False
    region: str | None = None
    date: str = ""
    source: str = ""
    url: str = ""
    note: str = ""
    unit_bytes: float | None = None
    tiers: tuple[tuple[float, float], ...] = ()
    factors: tuple[tuple[str, float], ...] = ()
    when: tuple[str, ...] = ()
    unless: tuple[str, ...] = ()
    by: tuple[str, ...] = ()
    by_most: tuple[str, ...] = ()
    included: float = 0.0
    is_capacity: bool = False
    up_to: float | None = None
    disk: float | None = None
    is_own: bool = False
    assumes: str = ""
    least_seconds: float = 0.0

    @property
    def amount(self) -> float:
        """Return the price in USD per month, per request, per byte, or per byte held for a second."""
        return self.usd * PER[self.per] * self.times

    def applies(self, words: Collection[str]) -> bool:
        """Return whether the price applies to a component whose mode and settings have these words."""
        is_met = not self.when or any(word_of(word) in words for word in self.when)
        return is_met and not any(word_of(word) in words for word in self.unless)

    def is_assumed(self, words: Collection[str]) -> bool:
        """Return whether the price assumes a choice that the component's settings, given as `words`, leave open."""
        if not self.assumes:
            return False
        chooses_priced_option = any(word_of(option) in words for option, _factor in self.factors)
        return not chooses_priced_option

    def under(self, values: Collection[object]) -> Price:
        """Return the price times the factors for these values of a component's settings."""
        words = {word_of(str(value)) for value in values} if self.factors else ()
        factors = [factor for value, factor in self.factors if word_of(value) in words]
        return self.scaled(math.prod(factors)) if factors else self

    def of_units(self, count: float) -> float:
        """Return the USD per month for `count` of the units that it is sold by: machines, GB, IOPS, capacity units."""
        return count * self.usd * self.times * (HOURS if self.per.endswith("hour") else 1)

    def scaled(self, factor: float) -> Price:
        """Return the price with its amount and its tiers multiplied by the factor."""
        tiers = tuple((above, usd * factor) for above, usd in self.tiers)
        return self._replace(usd=self.usd * factor, tiers=tiers)

    def of_volume(self, used: float) -> float:
        """Return the USD for this many requests or bytes in a month, each part at the price of its tier."""
        units = used * PER[self.per] * self.times
        usd = 0.0
        # Charge the highest tier first. What remains below the lowest tier costs the base price.
        for tier_start, price in reversed(self.tiers):
            usd += max(0.0, units - tier_start) * price
            units = min(units, tier_start)
        return usd + units * self.usd

    @property
    def key(self) -> tuple[str, str | None, Pays, str, str | None]:
        """Return what identifies the price: one in a later file with the same key replaces it."""
        return self.provider, self.technology, self.pays, self.item, self.engine


class PriceList:
    """All prices; a later one replaces an earlier one of the same thing."""

    def __init__(self, prices: Iterable[Price]) -> None:
        by_key: dict[object, Price] = {}
        for price in prices:
            by_key[price.key] = _inherit_unset_fields(price, by_key.get(price.key))
        self.prices = tuple(by_key.values())

    @cached_property
    def _by_technology(self) -> Mapping[str | None, tuple[Price, ...]]:
        """Return the prices grouped by technology."""
        groups: dict[str | None, list[Price]] = {}
        for price in self.prices:
            groups.setdefault(price.technology, []).append(price)
        return {technology: tuple(prices) for technology, prices in groups.items()}

    def of(self, technology: str | None) -> tuple[Price, ...]:
        """Return the prices of a technology; with None, those of machines and disks that run anything."""
        return self._by_technology.get(technology, ())

    def sold_by(self, provider: str) -> tuple[Price, ...]:
        return tuple(price for price in self.prices if price.provider == provider_named(provider))

    def machines(self, technology: str | None = None) -> tuple[Price, ...]:
        """Return the prices of a technology's machine types; with None, those of machines that run anything."""
        return tuple(price for price in self.of(technology) if price.pays == "instance")

    @cached_property
    def providers(self) -> frozenset[str]:
        return frozenset(price.provider for price in self.prices)


def _inherit_unset_fields(price: Price, replaced: Price | None) -> Price:
    """Return a price with the size and conditions that it leaves out taken from the price that it replaces."""
    if replaced is None:
        return price
    # A price that sets `vcpu` describes its own machine, so it inherits no size.
    inherited: tuple[str, ...] = _CONDITIONS if price.vcpu is not None else (*_CONDITIONS, "vcpu", "memory", "use")
    is_billed_by_setting = bool(replaced.by)  # such as provisioned IOPS
    if is_billed_by_setting or replaced.pays == "instance":
        # These also keep whether one price covers all replicas.
        inherited += ("all_copies",)
    return price._replace(**{name: getattr(replaced, name) for name in inherited if not getattr(price, name)})


_CONDITIONS = (
    "factors", "when", "unless", "by", "by_most", "included", "is_capacity", "up_to", "disk",
    "assumes", "least_seconds",
)  # fmt: skip
