"""Marks the workloads of a well-known chart with what a Fix needs to name its values."""

from __future__ import annotations

from collections.abc import Iterable
from functools import cache, reduce

from archlint.importers.expanders.helm.values import stated
from archlint.importers.reading.expanded import placed
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.knowledge.technology import ChartFacts
from archlint.production.charts import KNOWN_CHART
from archlint.production.parts import Part


@cache
def charts_named(name: str) -> tuple[ChartFacts, ...]:
    """Return the catalogue's facts on each publisher's chart with this name."""
    technology = Catalogue().technology(CHARTS[name]) if name in CHARTS else None
    return tuple(facts for facts in technology.charts if name in facts.names) if technology else ()


def stated_at(values: Part, route: str) -> Part:
    """Return the value at a dotted path, or an empty part."""
    return reduce(stated, filter(None, route.split(".")), values)


def mark_workloads(objects: Iterable[Part], facts: ChartFacts, values: Part, prefix: str, *, has_keys: bool) -> None:
    """Attach to each workload which well-known chart it comes from, and the values of that chart's known keys.

    `prefix` is the path above the values, such as `redis.`. `has_keys` is False if the chart may only share the known
    one's name.
    """
    mark = {
        "name": facts.names[0],
        "publisher": facts.publisher,
        "has_keys": has_keys,
        "prefix": prefix,
        "values": {route: stated_at(values, route).text() or default for route, default in facts.defaults.items()},
    }
    for document in objects:
        if document["spec"]["template"].is_mapping:
            document.value.put(KNOWN_CHART, placed(mark, document.origin))


def mark_rendered_workloads(objects: Iterable[Part], name: str, values: Part, prefix: str) -> None:
    """Mark the workloads of a chart on the disk, if it has the name and all keys of a well-known one."""
    for facts in charts_named(name):
        if all(stated_at(values, route) for route in facts.defaults):
            mark_workloads(objects, facts, values, prefix, has_keys=True)
