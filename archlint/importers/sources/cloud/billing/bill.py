"""Writes the billing fields of one resource to the draft."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence

from msgspec import Struct

from archlint.importers.drafting.draft import INSTANCES, Statement
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.sources.cloud.facts import state_setting
from archlint.production.values import Value

Item = tuple[str, float | None]
"""A name in the price list and its quantity. The quantity is None if it is set to an unknown value."""


def number(value: Value, default: float | None = 0) -> float | None:
    """Return the number, `default` if none is set, or None if it is set to an unknown value."""
    amount = value.number()
    if value.is_hidden:
        return None
    return default if amount is None else amount


def text(value: Value, default: str) -> str:
    """Return the text, `default` if none is set, or "unknown" if it is set to an unknown value."""
    return "unknown" if value.is_hidden else value.text() or default


class MachinePool(Struct, frozen=True):
    """A group of equal machines. `machine` may end with words for its variant. `disks` are per machine."""

    machine: str
    least: float | None
    most: float | None
    disks: tuple[Item, ...] = ()


class Bill:
    """A writer of billing fields: to a component, or, with the system's `prefix`, to the top of the draft."""

    def __init__(self, resource: Resource, cloud: Cloud, statement: Statement, prefix: str = "") -> None:
        self.cloud = cloud
        self._origin = resource.origin
        self._statement = statement
        self._prefix = prefix

    def stated(self, field: str) -> object:
        """Return the value that the component already has for a field. Return None on the system's bill."""
        return None if self._prefix else self._statement.stated(field)

    def state(self, field: str, value: object) -> None:
        """Set a field, unless the component already has it."""
        if self.stated(field) is None:
            self._statement.state(field, value, self._origin)

    def add(self, item: str, count: float | None, most: float | None = None) -> None:
        """Add `count` of an item to the total, and `most` to its upper bound. A count of None means unknown."""
        if count is None:
            item = f"unknown amount of {item}"
            count = 1
            most = None
        total_field = f"{self._prefix}billing.total"
        upper_bound_field = f"{self._prefix}billing.up_to"
        if not count and not most:
            return

        new_total = self._statement.add(total_field, item, count, self._origin)
        previous_total = new_total - count
        upper_bound = max(most or 0, count)
        has_upper_bound = bool(self._statement.counted(upper_bound_field, item))
        if has_upper_bound:
            self._statement.add(upper_bound_field, item, upper_bound, self._origin)
        elif upper_bound > count:
            # The item's first upper bound must also cover the fixed amounts that were added earlier.
            self._statement.add(upper_bound_field, item, upper_bound + previous_total, self._origin)

    def add_paid_elsewhere(self, item: str) -> None:
        """Add an item with a count of 0, to show that it is paid with another component."""
        self._statement.add(f"{self._prefix}billing.total", item, 0, self._origin)

    def add_all(self, items: Iterable[Item]) -> None:
        """Add each item to the total."""
        for item, count in items:
            self.add(item, count)

    def add_per_instance(self, items: Iterable[Item]) -> None:
        """Add items that are billed once for each instance."""
        for item, count in items:
            if count is None:
                self.add(item, None)
            elif count:
                self._statement.add("billing.each", item, count, self._origin)

    def copy_setting(self, key: str, value: Value, *usual: str) -> None:
        """Copy a property to the component's settings, unless it is 0 or has one of the `usual` values.

        An unknown value adds an unknown item to the bill. An existing setting is kept.
        """
        if self.stated(f"settings.{key}") is not None:
            return
        if value.is_hidden:
            self.add(f"unknown {key}", 1)
        elif (value.text() or "").lower() not in usual and value.number() != 0:
            state_setting(self._statement, key, value)

    def set_setting(self, key: str, value: str | float | None) -> None:
        """Add an entry to the component's `settings`, unless the value is empty or the key exists."""
        if value and self.stated(f"settings.{key}") is None:
            self._statement.entry("settings", key, value, self._origin)

    def add_pools(self, key: str, pools: Sequence[MachinePool]) -> None:
        """Add the machines and disks of the pools to the bill.

        Add only the disks if the component's instances and its setting `key` already describe the machines.
        """
        if pools and self._matches_stated_instances(key, pools):
            self.add_per_instance(pools[0].disks)
            return
        for pool in pools:
            self.add(pool.machine, pool.least, pool.most)
            if pool.least is None:
                continue
            for item, size in pool.disks:
                min_size = None if size is None else size * (pool.least or 0)
                max_size = (size or 0) * (pool.most or 0)
                self.add(item, min_size, max_size)

    def _matches_stated_instances(self, key: str, pools: Sequence[MachinePool]) -> bool:
        """Return whether the component's instances and its setting `key` already describe all the pools."""
        fixed = self.stated(INSTANCES)
        minimum = fixed if isinstance(fixed, int) else self.stated(f"{INSTANCES}.min")
        maximum = fixed if isinstance(fixed, int) else self.stated(f"{INSTANCES}.max")
        if minimum != sum(pool.least or 0 for pool in pools):
            return False
        if maximum != sum(pool.most or 0 for pool in pools):
            return False
        machine = self.stated(f"settings.{key}")
        return all(pool.machine == machine and pool.disks == pools[0].disks for pool in pools)


BillersByType = Mapping[str, Callable[[Resource, Bill], None]]


def sold_as(product: str, **settings: str) -> Callable[[Resource, Bill], None]:
    """Return a function that bills a resource as `product`. `settings` maps setting keys to its property names.

    It is for resources whose technology does not determine the product.
    """

    def state(resource: Resource, bill: Bill) -> None:
        bill.state("billing.product", product or None)
        for key, name in settings.items():
            bill.copy_setting(key, resource.get(name))

    return state


def copy_settings(**settings: str) -> Callable[[Resource, Bill], None]:
    """Return a function that copies the named properties of a resource to settings."""
    return sold_as(product="", **settings)


def parse_cpu_count(value: Value) -> float | None:
    """Return the number of CPUs in a text such as `2`, `500m` or `1 vCPU`, or None."""
    spelling = (value.text() or "").lower().removesuffix("vcpu").strip()
    digits = spelling.removesuffix("m")
    if not digits.replace(".", "", 1).isdecimal():
        return None
    cpus = float(digits) / (1000 if spelling.endswith("m") else 1)
    return int(cpus) if cpus.is_integer() else cpus
