"""The resource types that hold data, and the attributes whose change replaces them."""

from __future__ import annotations

import re
from collections.abc import Mapping
from functools import cache
from itertools import product

from msgspec import Struct, field

from archlint.knowledge.parsing import rows_of
from archlint.production.identity import TERRAFORM, Address

_LISTED_PROVIDERS = ("aws_", "google_", "azurerm_")
_STORE_TYPE_OF_OTHER_PROVIDER = re.compile(
    r".*_(database|db|table|bucket|volume|disk|queue|topic|stream)(?:_cluster|_instance)?"
)


class ValueRule(Struct, frozen=True):
    """A row of knowledge/replacing_values.tsv, for one attribute."""

    attribute: str
    before: str
    after: str
    replaces: bool

    def fits(self, before: str, after: str) -> bool:
        """Return whether a change of the attribute from `before` to `after` matches this rule."""
        if self.after == "lower":
            return _is_lower(after, before)
        return bool(re.fullmatch(self.before, before) and re.fullmatch(self.after, after))


def _is_lower(version: str, other: str) -> bool:
    """Return whether `version` is lower than `other`, by the numbers that both have: `6.x` is not below `6.2`."""
    pairs = zip(re.findall(r"\d{1,9}", version), re.findall(r"\d{1,9}", other), strict=False)
    return next((int(first) < int(second) for first, second in pairs if int(first) != int(second)), False)


class Store(Struct, frozen=True):
    """A row of knowledge/stores.tsv and of replacements.tsv. Attributes have dots between their blocks."""

    kind: str
    """The identifier of what it is, such as "queue". Checks decide by this, and print `noun`."""
    safeguards: Mapping[str, bool] = field(default_factory=dict)
    """The attributes that protect the store, each with its default."""
    sizes: tuple[str, ...] = ()
    copy_of: tuple[str, ...] = ()
    replaced_by: Mapping[str, str] = field(default_factory=dict)
    """The attributes whose change replaces the store, each with its comparison: `exact`, `stated` or `loose`."""
    value_rules: tuple[ValueRule, ...] = ()

    @property
    def noun(self) -> str:
        """Return what messages call the store."""
        return {"store": "datastore", "claim": "volume claim"}.get(self.kind, self.kind)

    @property
    def replacing_attributes(self) -> list[str]:
        """Return the attributes whose change may replace the store."""
        return list(dict.fromkeys((*self.replaced_by, *(rule.attribute for rule in self.value_rules))))

    def replaces_between(self, attribute: str, before: str, after: str) -> bool | None:
        """Return whether changing the attribute between these lower-case values replaces the store.

        Returns None if no rule covers these values.
        """
        rules = (rule for rule in self.value_rules if rule.attribute == attribute)
        return next((rule.replaces for rule in rules if rule.fits(before, after)), None)


def store_at(address: Address) -> Store | None:
    """Return what is known of the store type of an address, or None if that type holds no data."""
    # Types of other providers than the three large clouds are recognised by their last word.
    if address.format == TERRAFORM and not address.type.startswith(_LISTED_PROVIDERS):
        match = _STORE_TYPE_OF_OTHER_PROVIDER.fullmatch(address.type)
        if match is None:
            return None
        kind = match[1]
        return Store("database" if kind == "db" else kind)
    return _stores().get(address.type)


@cache
def _stores() -> dict[str, Store]:
    """Return the known stores by resource type, from stores.tsv, replacements.tsv and replacing_values.tsv."""
    comparisons_by_type = {}
    for resource_type, exact, stated, loose, *_ in rows_of("replacements.tsv"):
        # Each column lists attributes whose change replaces the store, and is named after how they are compared.
        comparisons_by_type[resource_type] = {
            **dict.fromkeys(_words(exact), "exact"),
            **dict.fromkeys(_words(stated), "stated"),
            **dict.fromkeys(_words(loose), "loose"),
        }

    value_rules = _value_rules()
    stores = {}
    for types, kind, safeguards, sizes, copy_of in rows_of("stores.tsv"):
        defaults = {word.partition("=")[0]: word.endswith("=true") for word in _words(safeguards)}
        for type in types.split():
            rules = tuple(value_rules.get(type, ()))
            stores[type] = Store(
                kind, defaults, _words(sizes), _words(copy_of), comparisons_by_type.get(type, {}), rules
            )
    return stores


def _value_rules() -> dict[str, list[ValueRule]]:
    """Return the rows of replacing_values.tsv by resource type."""
    rules: dict[str, list[ValueRule]] = {}
    for types, attributes, before, after, result in rows_of("replacing_values.tsv"):
        for type, name in product(types.split(), attributes.split()):
            rules.setdefault(type, []).append(ValueRule(name, before, after, result == "replaces"))
    return rules


def _words(column: str) -> tuple[str, ...]:
    """Return the words of a table cell; none for "-"."""
    return () if column == "-" else tuple(column.split())
