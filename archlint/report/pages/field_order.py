"""Groups the fields of an element, with those that most manifests use first."""

from __future__ import annotations

from collections.abc import Sequence
from functools import cache

from archlint.knowledge.parsing import rows_of
from archlint.report.pages.fields import DocumentedField, route_without_names

USUAL = "Fields that most manifests use"
_OTHERS = "Other fields"
_KINDS_OF_DEFAULTS = {"call": "calls", "service": "services", "store": "datastores"}


def group_fields(element: DocumentedField, parts: Sequence[DocumentedField]) -> dict[str, list[DocumentedField]]:
    """Return the fields by heading. An element without a row in field_order.tsv has one group, in schema order."""
    key = route_without_names(element.route).rpartition(".")[2]
    common_keys = _keys_by_row().get(_KINDS_OF_DEFAULTS.get(key, key))
    if common_keys is None:
        return {"Fields": list(parts)}
    # In field_order.tsv, capitalised rows are headings. The others list one kind's most common keys.
    headings = {USUAL: common_keys} | {name: keys for name, keys in _keys_by_row().items() if name[0].isupper()}
    remaining = {part.key: part for part in parts}
    groups = {heading: [remaining.pop(key) for key in keys if key in remaining] for heading, keys in headings.items()}
    groups[_OTHERS] = list(remaining.values())
    return {heading: fields for heading, fields in groups.items() if fields}


@cache
def _keys_by_row() -> dict[str, list[str]]:
    """Return the field keys of each row of field_order.tsv, by the name of the row."""
    return {name: keys.split() for name, keys in rows_of("field_order.tsv")}
