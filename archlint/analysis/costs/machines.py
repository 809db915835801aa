"""Finds a component's machines, their average number, and their cost with licences."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator
from functools import lru_cache

from archlint.analysis.costs.charges import Charge, Dependent, Unpriced, shown_count
from archlint.analysis.costs.tariff import Tariff, named_machine, source_of
from archlint.analysis.load.instances import instances_field, rate_of_one, scale
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.orchestration import is_platform
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Component, stated
lazy from archlint.knowledge.planning.price import Price, PriceList

Count = Known[tuple[int, int]] | Unknown

SPOT = frozenset({"spot", "preemptible", "fargatespot"})
"""Words for machines whose price moves from day to day, and is far below the list."""

_CUSTOM_MACHINE = r"db-custom-(\d{1,3})-(\d{1,7})"
"""A machine of Cloud SQL: CPUs and MiB."""
_BURSTABLE = re.compile(r"(db\.)?t(2|3a?|4g)\.")
"""Machines of AWS with CPU credits. The small sizes keep two CPUs."""
_LICENSED_SOFTWARE = frozenset({"oracle", "sqlserver", "windows"})


def machine_price(component: Component, tariff: Tariff) -> Price | Unpriced:
    """Return the price of one instance, or an Unpriced that names the field to set."""
    if not SPOT.isdisjoint(tariff.words):
        return Unpriced("spot prices vary", "cost")
    if tariff.machine:
        return tariff.machine
    if node_prices := tariff.of("node"):
        return tariff.here(node_prices[0])
    if size := size_of(component):
        return _price_by_size(*size, tariff) or Unpriced("cloud provider unknown", "topology.regions")
    if name := named_machine(component):
        return Unpriced(f"no list price for {name}", "cost")
    return Unpriced("instance type not set", "settings.instance_type")


def instance_charges(component: Component, tariff: Tariff, load: Load) -> Iterator[Charge | Unpriced]:
    """Yield the charges for all instances of the component, or an Unpriced for what isn't set."""
    machine = machine_price(component, tariff)
    if isinstance(machine, Unpriced):
        yield machine
        return
    is_priced_by_size = tariff.machine is None and not tariff.of("node")
    if is_priced_by_size and (size := size_of(component)):
        cpu, memory = size
        yield from _missing_size(cpu, memory, tariff)
    # A price that covers all replicas is paid exactly once.
    count = Known((1, 1)) if machine.all_copies else instances(component, load)
    if isinstance(count, Unknown):
        yield Unpriced(f"{machine.item} count not set", count.fields[0])
    else:
        least, most = count.value
        yield from with_licence(machine, least, most, tariff, is_at_mean_load=count.basis == "derived")


def with_licence(
    machine: Price, least: float, most: float, tariff: Tariff, *, is_at_mean_load: bool = False
) -> Iterator[Charge | Unpriced]:
    """Yield the charge for `least` to `most` machines, then the charge for their licence if they need one."""
    label = f"{shown_count(least, most)} x {machine.item}" + (" at mean load" if is_at_mean_load else "")
    yield Charge(label, least * machine.amount, most * machine.amount, source_of(machine))
    yield from _licence_charges(machine, least, most, tariff)


def _licence_charges(machine: Price, least: float, most: float, tariff: Tariff) -> Iterator[Charge | Unpriced]:
    """Yield the per-vCPU licence fee for `least` to `most` machines, or an Unpriced if a fee is due but unknown."""
    licence = next(iter(tariff.of("licence")), None)
    if licence is None:
        needs_licence = not _LICENSED_SOFTWARE.isdisjoint(tariff.words)
        if needs_licence:
            yield Unpriced("the licence", "settings.edition", is_part=True)
        return
    if not licence.usd:
        return
    is_aws_burstable = _BURSTABLE.match(machine.item)
    is_plain_machine = machine.technology is None
    has_special_fee = machine.use == "burstable" or (is_plain_machine and is_aws_burstable)
    if not machine.vcpu or has_special_fee:
        yield Unpriced("the licence", "cost", is_part=True)
        return
    min_vcpu = 2 if is_aws_burstable else 0  # even their small sizes keep two CPUs
    fee_per_machine = licence.amount * max(machine.vcpu, min_vcpu)
    yield Charge(licence.item, least * fee_per_machine, most * fee_per_machine, source_of(licence))


def credit_charges(component: Component, tariff: Tariff) -> Iterator[Dependent]:
    """Yield the price of CPU credits, if the component's burstable AWS machine is billed for them.

    From T3 on, AWS bills for work above the baseline, unless `cpu_credits` is `standard` or `none`.
    """
    billed_items = stated(component.spec, "billing.total") or {}
    mode = (tariff.settings or {}).get("cpucredits")
    machine_names = (named_machine(component) or "", *billed_items)
    burstable = next(filter(None, map(_BURSTABLE.match, machine_names)), None)
    if burstable is None:
        return
    database_prefix, generation = burstable.groups()
    default_mode = "standard" if generation == "2" else "unlimited"
    if (mode or default_mode) != "unlimited":
        return
    item = "CPU credits of a database" if database_prefix else "CPU credits"
    price = next((candidate for candidate in tariff.prices.of(None) if candidate.item == item), None)
    if price is not None and item not in billed_items:
        field_to_set = "billing.total" if mode else "settings.cpu_credits"
        yield Dependent(item, price.usd, "vCPU-hour", (field_to_set,))


def size_of(component: Component) -> tuple[float, float] | None:
    """Return the CPUs and bytes of memory reserved for an instance, or None if neither is known.

    If only one is set, the other is 0.
    """
    name = named_machine(component)
    if name is not None:
        custom = re.fullmatch(_CUSTOM_MACHINE, name)
        if custom is None:
            return None  # only a custom machine has its size in its name, such as `db-custom-2-7680`
        cpu_count, mebibytes = custom.groups()
        return int(cpu_count), int(mebibytes) * 2**20
    cpu = stated(component.spec, "scheduling.requests.cpu")
    if cpu is None and is_platform(component):
        cpu = stated(component.spec, "scheduling.limits.cpu")  # the size of a node
    memory = stated(component.spec, "scheduling.requests.memory")
    if memory is None:
        memory = stated(component.spec, "memory.limit")
    vcpus = float(cpu) if isinstance(cpu, int | float) else 0.0
    memory_bytes = float(memory) if isinstance(memory, int | float) else 0.0
    return (vcpus, memory_bytes) if vcpus or memory_bytes else None


def _missing_size(cpu: float, memory: float, tariff: Tariff) -> Iterator[Unpriced]:
    if not cpu:
        yield Unpriced("CPU", "scheduling.requests.cpu", is_part=True)
    if not memory and tariff.of("memory"):
        yield Unpriced("memory", "scheduling.requests.memory", is_part=True)


def _price_by_size(cpu: float, memory: float, tariff: Tariff) -> Price | None:
    """Return the monthly price of an instance of this size, or None if no price fits.

    The prices per vCPU and GiB count if there are any. Otherwise the instance pays its share of the cheapest machine.
    """
    label = ", ".join(text for text, size in ((f"{cpu:g} vCPU", cpu), (f"{memory / 2**30:.3g} GiB", memory)) if size)
    cpu_prices = tariff.of("vcpu")
    memory_prices = tariff.of("memory")
    if cpu_prices and memory_prices:
        price = cpu_prices[0]
        usd = cpu * cpu_prices[0].amount + memory * memory_prices[0].amount
    elif machines := _general_purpose_machines(tariff.prices, tariff.provider):
        price = min(machines, key=lambda machine: _share_of_machine(cpu, memory, machine) * machine.amount)
        usd = _share_of_machine(cpu, memory, price) * price.amount
        label += " of a machine"
    else:
        return None
    return tariff.here(price._replace(item=label, usd=usd, per="month", times=1.0, vcpu=cpu))


@lru_cache(maxsize=16)
def _general_purpose_machines(prices: PriceList, provider: str | None) -> list[Price]:
    return [price for price in prices.machines() if price.provider == provider and price.use == "general"]


def _share_of_machine(cpu: float, memory: float, machine: Price) -> float:
    """Return the larger of the shares of the machine's CPUs and memory that an instance takes."""
    if not machine.vcpu or not machine.memory:
        return math.inf
    return max(cpu / machine.vcpu, memory / machine.memory)


def instances(component: Component, load: Load) -> Count:
    """Return the least and the most instances that are paid for, standbys included.

    If the mean load is known, both are the number that this load needs.
    """
    size = scale(component)
    if isinstance(size, Unknown):
        return Unknown(instances_field(component))
    least = size.value.least
    most = size.value.most
    standby_count = standbys(component)
    mean = load.mean_of(component)
    instance_rate = rate_of_one(component)
    if least != most and isinstance(mean, Known) and isinstance(instance_rate, Known):
        at_mean_load = size.value.at(mean.value, instance_rate.value)
        if at_mean_load is not None:
            return Known((at_mean_load + standby_count, at_mean_load + standby_count), "derived")
    return Known((least + standby_count, most + standby_count))
