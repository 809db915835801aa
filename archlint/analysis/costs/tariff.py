"""Selects the prices for one component, by its provider, its region and the variant that it declares."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import cache, lru_cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.costs.providers import billed_by, region_of
from archlint.analysis.technology import running
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.planning.price import Price, PriceList, word_of
from archlint.knowledge.planning.regions import factor_of
from archlint.system.elements import Component, stated
lazy from archlint.knowledge.planning.sizes import named

MACHINE_SETTINGS = frozenset(
    (
        "cachenodetype", "dbinstanceclass", "hostinstancetype", "instanceclass", "instancetype", "machinetype",
        "nodetype", "skuname", "vmsize",
    )
)  # fmt: skip
"""Settings that name a machine, without the marks between their words."""


class Tariff(Struct, frozen=True):
    """The prices that apply to one component, and what selects them.

    `technology` is the name in the price list, or None for plain machines. `words` are the component's mode and the
    values of its settings. `machine` is the price of the machine that the settings name. The keys of `settings` are
    normalised by `word_of`.
    """

    prices: PriceList
    provider: str | None
    region: str | None
    technology: str | None = None
    sellers: tuple[str | None, ...] = (None,)
    words: frozenset[str] = frozenset()
    settings: Mapping[str, object] | None = None
    machine: Price | None = None

    @property
    def listed(self) -> tuple[Price, ...]:
        """Return the technology's prices for all variants, without the prices of machines.

        A technology that runs on plain machines also gets the prices of their disks and licences.
        """
        technology_prices = (
            () if self.technology is None else _provider_prices(self.prices, self.technology, self.provider)
        )
        is_plain = self.machine is not None and self.machine.technology is None
        if is_plain or self.technology is None:
            return (*technology_prices, *_plain_machine_extras(self.prices, self.provider))
        return technology_prices

    def of(self, *pays: str) -> list[Price]:
        """Return the applicable prices for these kinds of cost, such as "storage", adjusted to the settings.

        Prices with a `when` condition, such as a disk type, come before general ones.
        """
        applicable = (price for price in self.listed if price.pays in pays and price.applies(self.words))
        return [price.under(self.words) for price in sorted(applicable, key=lambda price: not price.when)]

    def here(self, price: Price) -> Price:
        """Return the price, scaled to the tariff's region."""
        # Only machines and disks have a known regional factor. The user's own prices are never scaled.
        if price.is_own or not self._is_machine_or_disk(price):
            return price
        return price.scaled(factor_of(self.region) / factor_of(price.region))

    def _is_machine_or_disk(self, price: Price) -> bool:
        """Return whether the price is for a machine or a disk.

        It is not if the thing is sold as a whole with all its copies, such as request units or a bucket.
        """
        if price.pays == "storage":
            return not price.all_copies or self.machine is not None
        if price.all_copies:
            return False
        is_per_node_option = bool(price.by)  # such as provisioned IOPS
        return price.pays in ("instance", "node", "vcpu") or is_per_node_option

    def machine_named(self, name: str) -> Price | None:
        """Return the price of the named machine for the component's engine, or else for another engine."""
        candidates: tuple[Price, ...] = ()
        for seller in self.sellers:
            candidates = _machine_prices_named(self.prices, seller, name)
            if candidates:
                break
        if not candidates:
            return None
        fitting = (price for price in candidates if price.engine is None or word_of(price.engine) in self.words)
        best = max(fitting, key=self._engine_match_rank, default=candidates[0])
        price_of_variant = best.under(self.words)
        return self.here(price_of_variant)

    def _engine_match_rank(self, price: Price) -> tuple[bool, bool]:
        """Return a sort key: an engine that a setting names ranks above the technology's usual engine."""
        values = [str(value) for value in (self.settings or {}).values()]
        return price.engine is not None, price.engine in values

    def setting(self, names: Iterable[str]) -> float | None:
        """Return the value of the first of these settings that is a number, or None."""
        values = (str((self.settings or {}).get(word_of(name), "")) for name in names)
        return next((float(value) for value in values if value.replace(".", "", 1).isdecimal()), None)


def tariff_of(component: Component, prices: PriceList) -> Tariff:
    """Return the prices that apply to the component, by its technology, provider, region and machine type."""
    software = running(component)
    settings = settings_of(component)
    product = stated(component.spec, "billing.product") or _PRODUCT_BY_KIND.get(stated(component.spec, "kind"))
    slugs: tuple[str, ...] = tuple(software.lineage) if software else ()
    if product:
        slugs = (product, *slugs)
    selectors = [*_variant_words(settings), *slugs]
    if software and software.mode:
        selectors.append(software.mode)
    words = frozenset(map(word_of, selectors))

    default_technology = "ecs" if "fargate" in slugs else None  # Fargate's prices are listed under ECS
    technology = next((slug for slug in slugs if prices.of(slug)), default_technology)
    provider = billed_by(component, prices, technology)
    tariff = Tariff(prices, provider, region_of(component), technology, _sellers(slugs), words, settings)
    # A named machine type shows best who bills the component, so its price overrides the guesses above.
    name = named_machine(component)
    machine = None if name is None else tariff.machine_named(name)
    if machine is None:
        return tariff
    return replace(tariff, provider=machine.provider, technology=machine.technology or technology, machine=machine)


def _sellers(slugs: tuple[str, ...]) -> tuple[str | None, ...]:
    """Return the products whose price lists to search for a machine, in order. None means plain virtual machines.

    `slugs` are the component's technologies, the most specific first.
    """
    if "aurora" in slugs:  # Aurora's instance classes have RDS names but cost about a fifth more, so skip RDS prices
        return (*slugs[: slugs.index("aurora") + 1], None)
    managed_products = [product for slug in slugs[:2] for product in _sold_as().get(slug, ())]
    return (*slugs, None, *managed_products)


@cache
def _sold_as() -> Mapping[str, list[str]]:
    """Return the managed products that run each engine."""
    return {slug: products.split() for slugs, products in rows_of("planning/sold_as.tsv") for slug in slugs.split()}


_PRODUCT_BY_KIND: Mapping[str | None, str] = {"nat": "nat-gateway"}


def settings_of(component: Component) -> dict[str, object]:
    """Return the component's settings, with keys normalised by `word_of`."""
    return {word_of(key): value for key, value in (stated(component.spec, "settings") or {}).items()}


def _variant_words(settings: Mapping[str, object]) -> Iterator[str]:
    """Yield the value of each setting as text. A switch that is on, like `spot: true`, yields its key."""
    for key, value in settings.items():
        yield key if str(value).lower() == "true" else str(value)


def named_machine(component: Component) -> str | None:
    """Return the machine type that the component's settings name, or None."""
    settings = settings_of(component)
    machine = next((str(value) for key, value in settings.items() if key in MACHINE_SETTINGS), None)
    # A tier such as `db-custom-2-7680` names a machine type too.
    tier = str(settings.get("tier", ""))
    return machine or (tier if "." in tier or tier.startswith("db-") else None)


@lru_cache(maxsize=256)
def _provider_prices(prices: PriceList, technology: str | None, provider: str | None) -> tuple[Price, ...]:
    """Return the provider's prices for the technology, without machines.

    If the provider does not sell the technology, return the prices of its only seller. Never mix two providers.
    """
    rows = [price for price in prices.of(technology) if price.pays != "instance"]
    of_provider = tuple(price for price in rows if price.provider == provider)
    if of_provider:
        return of_provider
    sellers = {price.provider for price in rows}
    return tuple(rows) if len(sellers) == 1 else ()


@lru_cache(maxsize=16)
def _plain_machine_extras(prices: PriceList, provider: str | None) -> tuple[Price, ...]:
    """Return the provider's prices for what comes with plain machines: storage, licences, backups and options."""
    extras = []
    for price in _provider_prices(prices, None, provider):
        is_option = bool(price.by)  # it is multiplied by a setting, such as IOPS
        if price.pays in ("storage", "licence", "backup") or is_option:
            extras.append(price)
    return tuple(extras)


@lru_cache(maxsize=1024)
def _machine_prices_named(prices: PriceList, technology: str | None, name: str) -> tuple[Price, ...]:
    return tuple(named(prices.machines(technology), name))


def source_of(price: Price) -> str:
    """Return the origin of a price as text: its provider and date, or else its `source`."""
    return f"{price.provider}, {price.date}" if price.date else price.source


def billed_bytes(size: float) -> float:
    """Return a size in bytes as providers bill it.

    Providers write GB and mean GiB, so 100GiB and 100GB are both billed as 100 GB.
    """
    is_binary_size = size % 2**20 == 0 and size % 10**6 != 0
    return size * 1e9 / 2**30 if is_binary_size else size
