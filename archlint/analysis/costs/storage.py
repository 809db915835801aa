"""Computes the cost of a component's data: its disks or stored bytes, and its backups."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.costs.charges import Charge, Dependent, Unpriced
from archlint.analysis.costs.providers import regions_of
from archlint.analysis.costs.tariff import Tariff, billed_bytes, source_of
from archlint.analysis.costs.usage import kept, one_copy
from archlint.analysis.technology import does
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, stated
lazy from archlint.knowledge.planning.price import Price

LOCAL_SLACK = 1.1
"""The tolerance for a local disk's size, because a manifest may describe 5,000 GB as 5TiB."""


def storage_charges(component: Component, tariff: Tariff) -> Iterator[Charge | Dependent | Unpriced]:
    """Yield the monthly charge for the component's disks or stored data, or what is missing to price it."""
    disk = _stated_number(component, "disk.size")
    has_data = isinstance(component, Datastore | Broker) and not does(component, "keeps-in-memory")
    is_sold_by_size = isinstance(component, Cache) and tariff.machine is None and tariff.technology is not None
    if not (has_data or is_sold_by_size or disk):
        return
    if _fits_on_local_disks(component, tariff, disk):
        return

    price = _storage_price(component, tariff)
    if price is None:
        if disk or (isinstance(component, Datastore) and _stated_number(component, "size")):
            yield Unpriced("storage", "cost", is_part=True)
        return
    if not price.usd:
        return
    size = _paid_size(component, price, disk)
    if isinstance(size, Unknown):
        yield Dependent("storage", price.amount * 1e9, "GB", size.fields)
    elif size.value:
        cost = price.of_volume(size.value)
        yield Charge(_size_text(size.value, disk or _stated_number(component, "size")), cost, cost, source_of(price))


def _size_text(billed: float, declared: float | None) -> str:
    """Return the billed storage, as "2 x 500 GB" if it is several copies of the declared size."""
    copies = round(billed / billed_bytes(declared), 6) if declared else 1.0
    if copies > 1 and copies.is_integer():
        return f"{copies:.0f} x {billed / copies / 1e9:,.0f} GB"
    return f"{billed / 1e9:,.0f} GB"


def _fits_on_local_disks(component: Component, tariff: Tariff, disk: float | None) -> bool:
    """Return whether the disks included in the machines hold the data, and no volume type is chosen."""
    local_bytes = tariff.machine.disk if tariff.machine else None
    if not local_bytes:
        return False
    chooses_volume_type = any(price.when for price in tariff.of("storage"))
    if chooses_volume_type:
        return False
    size = kept(component)
    nodes = stated(component.spec, "nodes") or 1
    needed = disk or (size.value / nodes if isinstance(size, Known) else None)
    return needed is not None and needed <= local_bytes * LOCAL_SLACK


def _storage_price(component: Component, tariff: Tariff) -> Price | None:
    """Return the storage price for the component. A price for its kind of machine wins over a general one."""
    machine_kind = tariff.machine.use if tariff.machine else None
    size = one_copy(component)
    gb = billed_bytes(size.value) / 1e9 if isinstance(size, Known) else 0.0
    fitting = (
        candidate
        for candidate in tariff.of("storage")
        if candidate.use in (None, machine_kind) and (not candidate.up_to or gb <= candidate.up_to)
    )
    price = min(fitting, key=lambda candidate: candidate.use is None, default=None)
    return None if price is None else tariff.here(price)


def _paid_size(component: Component, price: Price, disk: float | None) -> Known[float] | Unknown:
    """Return the bytes of storage that are billed, as the provider counts them.

    `disk` is the provisioned size of one node's disk. If it is set, it is billed instead of the data on it.
    """
    size = one_copy(component)
    nodes = stated(component.spec, "nodes")
    # If the price includes replication, one copy is billed per region. Otherwise every node's disk is.
    if price.all_copies:
        size = Known(disk) if disk else size
        return size if isinstance(size, Unknown) else Known(billed_bytes(size.value) * regions_of(component))
    if disk:
        return Known(billed_bytes(disk) * nodes) if nodes else Unknown("nodes")
    size = kept(component)
    return size if isinstance(size, Unknown) else Known(billed_bytes(size.value))


def backup_charges(component: Component, tariff: Tariff) -> Iterator[Charge | Dependent | Unpriced]:
    """Yield the charge for one full backup copy, if the component has backups."""
    backup = stated(component.spec, "backup")
    if backup in (None, NONE) or all(stated(backup, name) in (None, NONE) for name in _BACKUP_FIELDS):
        return
    # A price of 0 means that backups are included.
    price = next(iter(tariff.of("backup")), None)
    size = one_copy(component)
    if price is None:
        yield Unpriced("backups", "cost", is_part=True)
    elif price.usd and isinstance(size, Unknown):
        yield Dependent("backups", price.amount * 1e9, "GB", size.fields)
    elif price.usd and isinstance(size, Known) and size.value:
        cost = price.of_volume(billed_bytes(size.value))
        yield Charge("a backup", cost, cost, source_of(price))


_BACKUP_FIELDS = ("every", "point_in_time", "retention")


def _stated_number(component: Component, field: str) -> float | None:
    value = stated(component.spec, field)
    return float(value) if isinstance(value, int | float) else None
