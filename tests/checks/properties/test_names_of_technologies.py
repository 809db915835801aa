"""A technology is judged the same under each of its names, and a managed variant as what it runs."""

from __future__ import annotations

import pytest

from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.generated.known_names import NAMES
from archlint.testing import lint

ONE_ZONE = "archlint: 1\nsystem: {{name: shop}}\ndatastores: {{carts: {{technology: {}, zones: [eu-a], size: 1GB}}}}\n"


def findings(text):
    return [(f.code, f.path, f.message, f.severity) for f in lint(text).findings]


KNOWN = tuple(technology for slug in Catalogue().slugs() if (technology := Catalogue().technology(slug)))
MOST_NAMES = max(len(technology.aliases) for technology in KNOWN)
SECTIONS = {"datastore": "datastores", "cache": "caches", "broker": "brokers", "network": "networks"}
DEMANDS = {
    "datastores": "nodes: 2, zones: [eu-a], size: 900TB, records: 90G, load: {reads: 900k/s, writes: 900k/s}, "
    "failover: {automatic: true, time: 1s}, partition_key: {cardinality: 3}, counters: [{name: xid, now: 1.9G}]",
    "caches": "nodes: 2, zones: [eu-a], keys: 90G, entry_size: 2GiB, load: {reads: 900k/s, writes: 900k/s}",
    "brokers": "nodes: 2, zones: [eu-a], topics: {all: {partitions: 900k, message_size: 1GiB, load: {peak: 9M/s}}}",
    "networks": "zones: [eu-a], load: {peak: 900M/s}, connections: {max: 900M}",
    "services": "replicas: 2, zones: [eu-a], capacity: {concurrency: 1, service_time: 1s}, load: {peak: 900k/s}",
}
"""More than any technology of a kind can do."""


def overloaded(named):
    """A manifest in which one component runs each technology, under the name that is given for its slug."""
    sections = {section: [] for section in DEMANDS}
    for technology in KNOWN:
        if technology.slug in named:
            section = SECTIONS.get(technology.kinds[0], "services")
            runs = f"technology: {named[technology.slug]}, {DEMANDS[section]}"
            sections[section].append(f"  of-{technology.slug}: {{{runs}}}\n")
    calls = (f"{{to: of-{slug}, access: write, payload: 3GiB, pool: {{size: 900}}}}" for slug in named)
    sections["services"].append(f"  caller: {{replicas: 90, calls: [{', '.join(calls)}]}}\n")
    texts = (f"{section}:\n{''.join(rows)}" for section, rows in sections.items() if rows)
    return "archlint: 1\nsystem: {name: shop}\n" + "".join(texts)


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("which", range(MOST_NAMES))
def test_every_alias_of_every_technology_gets_the_findings_of_its_slug(which):
    """A name that includes a mode or an engine gets those of the slug in that mode."""
    by_alias, by_slug = {}, {}
    for technology in KNOWN:
        if which < len(technology.aliases):
            alias = by_alias[technology.slug] = technology.aliases[which]
            _, *way = NAMES[alias]
            mode = next((said for said in reversed(way) if said), None)
            by_slug[technology.slug] = f"{technology.slug}, mode: {mode}" if mode else technology.slug
    assert by_alias
    expected = findings(overloaded(by_slug))
    assert expected
    assert findings(overloaded(by_alias)) == expected


@pytest.mark.parametrize("named", ["dynamodb", "amazon-dynamodb", "aws-dynamodb@2019"])
def test_what_a_provider_spreads_is_no_single_point_in_one_zone(named):
    assert "LAW120" not in {code for code, *_ in findings(ONE_ZONE.format(named))}


COUNTER = "archlint: 1\nsystem: {{name: shop}}\ndatastores: {{orders: {{{}, counters: [{{name: xid, now: 1.2G}}]}}}}\n"


@pytest.mark.parametrize(
    "named",
    [
        "technology: postgresql@16",
        "technology: postgres",
        "technology: rds-postgresql@16",
        "technology: rds@16, mode: postgresql",
        "technology: cloud-sql, mode: postgres",
        "technology: timescaledb",
    ],
)
def test_postgresql_is_judged_wherever_it_runs(named):
    assert "LIM120" in {code for code, *_ in findings(COUNTER.format(named))}


def test_another_engine_of_the_same_service_is_not_postgresql():
    assert "LIM120" not in {code for code, *_ in findings(COUNTER.format("technology: rds, mode: mysql"))}
