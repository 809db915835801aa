"""Reads the names of cloud resources from their addresses, by the forms in `cloud_addresses.tsv`."""

from __future__ import annotations

import re
from collections.abc import Iterator, Set
from functools import cache

from msgspec import Struct

from archlint.knowledge.parsing import rows_of
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.resources import Resource

_LABEL = r"[a-z0-9-]{1,63}"
_PLACEHOLDERS = {
    "name": r"(?P<name>[\w.-]{1,256})",
    "host": f"(?P<name>{_LABEL})",
    "short": f"(?P<name>{_LABEL})",
    "region": rf"(?P<region>[a-z-]{{3,30}}\d\d?|{UNKNOWN_TEXT})",
    "project": r"(?P<project>[\w-]{1,63})",
    "id": r"\w{1,63}",
    "label": _LABEL,
    "number": r"\d{1,4}",
}
_VARIABLE = re.compile(r"\$\{[^{}]{1,200}\}|\$\(\w{1,200}\)")
_NOT_LITERAL = re.compile(r"\(.{0,200}\)|\{\w+\}")
_DIRECTION = re.compile(r"north|south|east|west|central|gov")
_SHORT_NAME_LENGTH = 22
"""The hosts of MSK may have only so many characters of the cluster's name."""


class AddressForm(Struct, frozen=True):
    """A row of the table. Each address of this form contains `marker`."""

    text: str
    marker: str
    types: frozenset[str]
    attributes: tuple[str, ...]
    reads_only: bool

    def name_of(self, resource: Resource) -> str:
        """Return the name of a resource as `comparable` spells it, or "" if it is not known."""
        name = resource.get(*self.attributes).text() or ""
        if name and resource.get("fifo_queue").flag():  # a module may add the ending that SQS demands
            name = name.removesuffix(".fifo") + ".fifo"
        return self.comparable(name)

    def comparable(self, name: str) -> str:
        """Normalise a resource name to the case and length that it has in addresses of this form."""
        # MSK hosts have a shortened cluster name without hyphens. A name within any host is case-insensitive.
        if "{short}" in self.text:
            return name.lower().replace("-", "")[:_SHORT_NAME_LENGTH]
        return name.lower() if "{host}" in self.text else name


class CloudAddress(Struct, frozen=True):
    """What an address says about its resource. `region` and `project` are "" where it does not say."""

    form: AddressForm
    name: str
    region: str
    project: str

    def may_be_at(self, resource: Resource) -> bool:
        """Return whether the resource's region and project match this address, as far as both are known."""
        project = resource.get("project").text()
        if project and self.project and project != self.project:
            return False
        return may_be_in_region(resource, self.region)


def cloud_addresses(text: str, types: Set[str]) -> Iterator[CloudAddress]:
    """Yield each address in a text that may lead to a resource of one of these types."""
    text = _VARIABLE.sub(UNKNOWN_TEXT, text)
    lower_text = text.lower()
    for form in address_forms():
        if form.marker not in lower_text or form.types.isdisjoint(types):
            continue
        for match in _pattern(form.text).finditer(text):
            known = {key: part for key, part in match.groupdict("").items() if UNKNOWN_TEXT not in part}
            if name := form.comparable(known.get("name", "")):
                yield CloudAddress(form, name, known.get("region", "").lower(), known.get("project", ""))


def may_be_in_region(resource: Resource, region: str) -> bool:
    """Return whether a resource is in this region, or one of the two regions is not known."""
    if not region[-1:].isdigit():  # none, or a placeholder
        return True
    attribute = resource.get("region")
    resource_region = attribute.text() if attribute else resource.region
    return not resource_region or region in _spellings_of_region(resource_region)


def _spellings_of_region(region: str) -> tuple[str, ...]:
    """Return a region and the short forms that ElastiCache has for it, such as `apne1` or `apn2`."""
    short = _DIRECTION.sub(lambda direction: direction[0][0], region).replace("-", "")
    return region, short, short.replace("ne", "n")


@cache
def address_forms() -> tuple[AddressForm, ...]:
    """Load the table of address templates. A form's `marker` is its longest literal part, for a quick search."""
    forms = []
    for text, types, attributes, access in rows_of("cloud_addresses.tsv"):
        marker = max(_NOT_LITERAL.split(text), key=len)
        forms.append(AddressForm(text, marker, frozenset(types.split()), tuple(attributes.split()), access == "read"))
    return tuple(forms)


@cache
def _pattern(form: str) -> re.Pattern[str]:
    """Return the pattern of a form. It matches no part of a longer host or name."""
    body = form.replace(".", r"\.").format_map(_PLACEHOLDERS)
    return re.compile(rf"(?<![\w.-]){body}(?![\w-]|\.\w)", re.IGNORECASE)
