"""Sizes of a family of machines. Within a family, all three providers ask a price in proportion to the size."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import lru_cache

from archlint.knowledge.planning.price import Price, PriceList

CUSTOM_SURCHARGE = 1.05
"""Google's price for a machine of a custom size, compared with its predefined ones."""

_STEPS = {"nano": 1 / 8, "micro": 1 / 4, "small": 1 / 2, "medium": 1.0, "large": 2.0, "xlarge": 4.0}
_AWS = re.compile(rf"(.+)\.(?:([1-9]\d?)(?=x))?({'|'.join(_STEPS)})(\.search)?")
_GCP_OR_AZURE = re.compile(
    r"((?:db-)?[a-z0-9]+-(?:standard|highmem|highcpu)-|[a-z]+_gen5_|(?:[a-z]+_)?standard_[a-z]{1,2})"
    r"([1-9]\d{0,2})(?:-\d\d?)?([a-z]*(?:_v\d)?)"
)
"""Azure's second number counts the processors that are switched on; all are paid for."""
_CUSTOM = re.compile(r"(?:([a-z]\d[a-z]?)-)?custom-(\d{1,3})-(\d{1,7})")
_SHARED_CORE_GIB = {"db-f1-micro": 0.6, "db-g1-small": 1.7}
"""Cloud SQL documentation: Database flags, `max_connections`."""


def named(machines: Iterable[Price], name: str) -> list[Price]:
    """Return the prices of a machine type: listed ones first, then those derived from its family, nearest first."""
    listed_machines = list(machines)
    # AWS renamed this suffix, and the price list has the new one.
    name = name.replace(".elasticsearch", ".search")
    if custom := _CUSTOM.fullmatch(name.lower()):
        # A custom Google machine, such as `n2-custom-4-8192`. Without a series, it is N1.
        series, vcpu, memory_mib = custom.groups()
        return list(_custom_machine_price(listed_machines, name, series or "n1", int(vcpu), int(memory_mib) * 2**20))
    return [
        *(machine for machine in listed_machines if machine.item.lower() == name.lower()),
        *_scaled_from_family(listed_machines, name),
    ]


def database_memory(prices: PriceList, name: str) -> float | None:
    """Return the bytes of memory of a machine type of Amazon RDS or Cloud SQL; None if it is not known."""
    name = name.lower()
    if custom := _CUSTOM.match(name.removeprefix("db-")):
        _series, _vcpu, memory_mib = custom.groups()
        return int(memory_mib) * 2**20
    if name in _SHARED_CORE_GIB:
        return _SHARED_CORE_GIB[name] * 2**30
    if name.startswith("db-"):
        machines = named(prices.machines("cloud-sql"), name)
    else:
        machines = named(prices.machines("rds"), f"db.{name.removeprefix('db.')}")
    return next((machine.memory for machine in machines if machine.memory), None)


def _scaled_from_family(machines: Sequence[Price], name: str) -> Iterator[Price]:
    """Yield a price for the named machine from each listed machine of its family, the nearest size first."""
    family, size = family_of(name)
    relatives = []
    for machine in machines:
        listed_family, listed_size = family_of(machine.item)
        if listed_family == family:
            relatives.append((size / listed_size, machine))
    # Half the size and double the size count as equally near.
    for factor, machine in sorted(relatives, key=lambda pair: max(pair[0], 1 / pair[0])):
        vcpu, memory, disk = (amount and amount * factor for amount in (machine.vcpu, machine.memory, machine.disk))
        yield machine._replace(
            item=name, usd=machine.usd * factor, vcpu=vcpu, memory=memory, disk=disk, note=f"from {machine.item}"
        )


def _custom_machine_price(machines: Sequence[Price], name: str, series: str, vcpu: int, memory: int) -> Iterator[Price]:
    """Yield the price of a custom Google machine, if its series has a standard and a highmem price."""
    # Two machines with the same processors differ by the price of their memory.
    standard, highmem = (
        next(_scaled_from_family(machines, f"{series}-{kind}-{vcpu}"), None) for kind in ("standard", "highmem")
    )
    if standard and highmem and standard.memory and highmem.memory and highmem.memory > standard.memory:
        extra_memory = memory - standard.memory
        extra_usd = extra_memory * (highmem.usd - standard.usd) / (highmem.memory - standard.memory)
        usd = standard.usd + extra_usd
        yield standard._replace(item=name, usd=usd * CUSTOM_SURCHARGE, memory=memory)


@lru_cache(maxsize=4096)
def family_of(name: str) -> tuple[str, float]:
    """Return a machine type's family and relative size: `m5.2xlarge` gives `("m5.*", 8)`.

    A name in an unknown format is its own family, with size 1.
    """
    if match := _AWS.fullmatch(name.lower()):
        family, multiple, size_word, suffix = match.groups(default="")
        return f"{family}.*{suffix}", int(multiple or 1) * _STEPS[size_word]
    if match := _GCP_OR_AZURE.fullmatch(name.lower()):
        family, vcpu, suffix = match.groups()
        return f"{family}*{suffix}", int(vcpu)
    return name, 1.0
