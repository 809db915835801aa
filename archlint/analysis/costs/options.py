"""Prices the settings that affect a cost, and names those that have no price."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.costs.charges import Charge, Unpriced, shown_count
from archlint.analysis.costs.machines import SPOT, instances
from archlint.analysis.costs.providers import regions_of
from archlint.analysis.costs.tariff import Tariff, named_machine, source_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import running
from archlint.analysis.values import Unknown
from archlint.knowledge.planning.price import word_of
from archlint.system.elements import Component, stated

VARIANTS = frozenset(
    """accelerator acceleratortype accesstier accountreplicationtype accounttier architecture architectures billingmode
    capacitytype cpuallocation cpuarchitecture disktype edition gputype launchtype licensemodel licensetype os ostype
    provisioningmodel purchaseoption replication sku skutier storageaccounttype storageclass storagetype tableclass
    tenancy throughputmode tier volumetype""".split()  # noqa: SIM905
)
"""Settings whose value chooses among prices."""

QUANTITIES = frozenset(
    """acceleratorcount dedicatedmastercount diskiops disksize disksizegb gpu gpucount gpus iops localssdcount
    maxcapacity mincapacity processingunits provisionediops provisionedthroughput provisionedthroughputinmibps
    readcapacity readcapacityunits storagethroughput throughput throughputunits volumesize warmcount writecapacity
    writecapacityunits""".split()  # noqa: SIM905
)
"""Settings that count something that is paid for."""

MODES = frozenset({"maxio", "multiregion", "ondemand", "provisioned", "serverless"})
"""Modes of technologies that have prices of their own."""

_NEUTRAL_VALUES = frozenset(
    """amd64 default false fargate generalpubliclicense global linux multiaz multiazcluster multicluster
    none ondemand postgresqllicense regional regular services singleaz x8664 zonal""".split()  # noqa: SIM905
)
"""Values that change no price, or only by the number of nodes."""


def option_charges(component: Component, tariff: Tariff, load: Load) -> Iterator[Charge | Unpriced]:
    """Yield the charges for settings that count something paid for, such as IOPS or capacity units."""
    for price in tariff.of("other"):
        quantity_keys = price.by
        least = tariff.setting(quantity_keys)
        if least is None:
            if price.is_capacity and quantity_keys:
                yield Unpriced(f"{price.item} not set", f"settings.{quantity_keys[0]}")
            continue
        declared_maximum = tariff.setting(price.by_most)
        most = max(least, declared_maximum or least)

        # A price that covers all replicas is paid once per region, and any other once per node.
        count = (regions_of(component),) * 2
        if not price.all_copies:
            nodes = instances(component, load)
            if isinstance(nodes, Unknown):
                yield Unpriced(f"{price.item} per node", nodes.fields[0], is_part=True)
                continue
            count = nodes.value
        min_count, max_count = count
        least = max(0.0, least - price.included) * min_count
        most = max(0.0, most - price.included) * max_count
        if most:
            usd = tariff.here(price).of_units
            yield Charge(f"{shown_count(least, most)} x {price.item}", usd(least), usd(most), source_of(price))


def unpriced_options(component: Component, tariff: Tariff) -> Iterator[Unpriced]:
    """Yield the declared settings and modes that are known to affect prices, but have no price in the tariff."""
    settings = stated(component.spec, "settings") or {}
    price_settings = {
        key: value for key, value in settings.items() if word_of(key) in VARIANTS or word_of(key) in QUANTITIES
    }
    software = running(component)
    mode = word_of(software.mode or "") if software else ""
    if not price_settings and mode not in MODES:
        return
    priced_words = _priced_words(component, tariff)
    counted_keys = _priced_quantities(tariff)
    for key, value in price_settings.items():
        # A variant, such as `storage_type`, is priced by its value. A quantity, such as `iops`, is priced by its key.
        if word_of(key) in VARIANTS:
            is_priced = word_of(str(value)) in priced_words
        else:
            is_priced = word_of(key) in counted_keys or not value
        if not is_priced:
            yield Unpriced(f"{key} {value}", "cost", is_part=True)
    if mode in MODES and mode not in priced_words and software is not None:
        yield Unpriced(f"mode {software.mode}", "cost", is_part=True)


def _priced_quantities(tariff: Tariff) -> set[str]:
    """Return the normalised keys of the settings that a price of the tariff is multiplied by, such as `iops`."""
    return {
        word_of(key) for price in tariff.listed for key in (*price.by, *price.by_most) if price.applies(tariff.words)
    }


def _priced_words(component: Component, tariff: Tariff) -> set[str]:
    """Return the values of settings that the tariff's prices account for, or that change no price."""
    prices = list(tariff.listed)
    engine = None
    if tariff.machine:
        prices.append(tariff.machine)
        engine = tariff.machine.engine
    values = [named_machine(component) or "", engine or ""]
    for price in prices:
        # A value can select a price, rule it out, or scale it.
        values += price.when
        values += price.unless
        values += [value for value, _factor in price.factors]
    return {*_NEUTRAL_VALUES, *SPOT, *map(word_of, values)}
