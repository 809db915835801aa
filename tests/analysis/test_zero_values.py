"""A capacity of 0 is never milder than a capacity of 1."""

import pytest

from archlint.cli.main import main
from archlint.testing import passes, reports, whole

POOL = "services: {web: {replicas: 2, load: {peak: 200/s}, calls: [{to: db, pool: {size: %s, hold: 15ms}}]}, db: {}}"


def test_an_empty_pool_is_worse_than_one_connection_and_its_fix_works():
    (empty,) = reports("LAW021", POOL % 0)
    (single,) = reports("LAW021", POOL % 1)
    assert empty.severity == single.severity
    assert empty.exposure > single.exposure
    passes("LAW021", POOL % empty.advised[0].value)
    passes("LAW021", POOL % "0, bounded: false")
    passes("MAN031", POOL % "0, bounded: false")


@pytest.mark.parametrize(
    "manifest",
    [
        "services: {web: {capacity: {concurrency: %d}}}",
        "services: {web: {replicas: %d, load: {peak: 5/s}}}",
        "services: {web: {calls: [{to: db, bulkhead: {max_concurrent: %d}}]}, db: {}}",
        "services: {web: {calls: [{to: db, pool: %d}]}, db: {}}",
        "services: {web: {consumes: [{from: bus/a, batch: %d}]}}\nbrokers: {bus: {topics: {a: {}}}}",
        "services: {web: {consumes: [{from: bus/a, batch: {size: %d}}]}}\nbrokers: {bus: {topics: {a: {}}}}",
        "brokers: {bus: {topics: {orders: {partitions: %d}}}}",
        "datastores: {db: {partition_key: {cardinality: %d}}}",
        "networks: {pooler: {connections: {max: %d}}}",
    ],
)
def test_an_impossible_zero_is_named(manifest):
    (finding,) = reports("MAN031", manifest % 0)
    assert "is 0" in finding.message
    passes("MAN031", manifest % 1)


@pytest.mark.parametrize("fields", ["replicas: 0", "replicas: {min: 0, max: 3}, load: {peak: 5/s}"])
def test_a_service_may_be_switched_off_or_scale_to_zero(fields):
    passes("MAN031", f"services: {{web: {{{fields}}}}}")


def needing(section, fields, call=""):
    """Return a manifest whose flow calls 'db'."""
    web = f"services:\n  web: {{replicas: 3, zones: [a, b, c], calls: [{{to: db{call}}}]}}\n"
    heading = "" if section == "services" else f"{section}:\n"
    return whole(f"flows: {{buy: {{entry: web, slo: 99.9%}}}}\n{web}{heading}  db: {{{fields}}}\n")


@pytest.mark.parametrize(
    ("section", "fields", "met"),
    [
        ("datastores", "technology: postgresql, nodes: 0", False),
        ("datastores", "technology: postgresql, nodes: 0, measured: {availability: 99.99%}", False),
        ("datastores", "technology: postgresql, zones: {a: 0, b: 0}", False),
        ("caches", "technology: redis, nodes: 0", False),
        ("services", "replicas: 0", False),
        ("services", "replicas: {min: 0, max: 0}", False),
        ("datastores", "technology: mongodb, nodes: 3, zones: [a, b, c], shards: 0", None),
        ("services", "replicas: 3, zones: [a, b, c], processes: 0", None),
    ],
)
def test_a_required_count_of_zero_is_reported_and_meets_no_slo(section, fields, met, ask):
    assert reports("MAN031", needing(section, fields))
    assert ask(needing(section, fields), "slo")["flows"][0]["met"] is met


@pytest.mark.parametrize(
    ("section", "fields", "call"),
    [
        ("services", "replicas: 0", ", required: false"),
        ("services", "replicas: {min: 0, max: 4}, zones: [a, b]", ""),
        ("services", "replicas: 0, technology: cloud-run", ""),
        ("datastores", "technology: dynamodb, nodes: 0", ""),
    ],
)
def test_a_component_that_is_optional_or_starts_on_demand_needs_no_instance(section, fields, call, ask):
    passes("MAN031", needing(section, fields, call))
    assert ask(needing(section, fields, call), "slo")["flows"][0]["met"]


@pytest.mark.parametrize("command", ["slo", "headroom", "impact", "cost", "graph"])
@pytest.mark.parametrize("nodes", [0, 1])
def test_each_analysis_warns_of_a_zero(command, nodes, tmp_path, capsys):
    path = tmp_path / "archlint.yaml"
    path.write_text(needing("datastores", f"technology: postgresql, nodes: {nodes}"))
    main([command, str(path)])
    assert ("datastores.db.nodes" in capsys.readouterr().err) == (nodes == 0)
