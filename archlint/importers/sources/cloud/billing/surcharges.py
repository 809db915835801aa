"""Finds the surcharges for an old version or a licensed image."""

from __future__ import annotations

import datetime
import re
from collections.abc import Iterable

from archlint.analysis.operations.support import support_of
from archlint.importers.sources.cloud.billing.bill import Bill
from archlint.production.values import Value

_PRODUCTS = {
    "eks": ("eks", ""), "mysql": ("rds", "mysql"), "postgres": ("rds", "postgresql"), "aurora": ("aurora", "mysql"),
    "aurora-mysql": ("aurora", "mysql"), "aurora-postgresql": ("aurora", "postgresql"),
    "redis": ("elasticache", "redis"),
}  # fmt: skip
"""The names in `support.tsv` for the names that Terraform uses."""
_BILLED_BY = datetime.date(2026, 12, 31)
"""The date for which fees are computed. It is fixed, so that a draft is the same on each day."""
_THIRD_YEAR = {"mysql": (5, 7), "postgres": (11,), "aurora-postgresql": (11,)}
"""The newest version whose fee had risen by that date."""

_LICENSED_IMAGE = re.compile(r"(?<![a-z])(?:rhel|sles|suse|ubuntu-pro|sql[-_ ]?(?:server[-_ ]?)?20\d\d)(?![a-z])")


def _version_numbers(version: Value) -> tuple[int, ...]:
    return tuple(map(int, re.findall(r"\d{1,4}", version.text() or "")))


def needs_extended_support(product: str, version: Value) -> bool:
    """Return whether AWS charges for extended support of this version. Without a version, AWS uses a current one."""
    support = support_of(*_PRODUCTS[product], _version_numbers(version)) if product in _PRODUCTS else None
    return support is not None and support.end <= _BILLED_BY


def is_in_third_year(product: str, version: Value) -> bool:
    """Return whether the version has reached the higher fee of the third year of extended support."""
    release = _version_numbers(version)
    newest = _THIRD_YEAR.get(product)
    return bool(newest and release and release[: len(newest)] <= newest)


def state_image(references: Iterable[Value], bill: Bill) -> None:
    """Set Windows or an image licence on the bill, if the name of the image shows it.

    `references` name an image or the data source that looks it up. A bare id is assumed to be Linux.
    """
    names: list[str] = []
    for reference in references:
        names.append(reference.template() or "")
        for source in bill.cloud.reached(reference):
            names += (text for name in ("name", "name_regex", "family") for text in source.get(name).texts())
            names += (
                text for image_filter in source.get("filter").blocks() for text in image_filter.get("values").texts()
            )
    words = " ".join(names).lower()
    bill.set_setting("os_type", "windows" if "windows" in words else None)
    bill.add("the licence of its image", 1 if _LICENSED_IMAGE.search(words) else 0)
