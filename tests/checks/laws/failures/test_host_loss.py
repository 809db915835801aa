"""What the loss of one node of a pool does to the components that run on it."""

import pytest

from archlint.testing import lint, whole


def findings(code, pool, web, rest="", peak=400):
    text = f"""
flows: {{buy: {{entry: web, peak: {peak}/s, slo: 99.9%}}}}
services:
  pool: {{technology: kubernetes, {pool}}}
  web: {{runs_on: [pool], {web}}}
{rest}
"""
    report = lint(whole(text))
    assert not report.faults
    return [finding for finding in report.findings if finding.code == code]


def verdicts(*arguments, **options):
    return {(finding.component, finding.severity.label) for finding in findings(*arguments, **options)}


SIX = "replicas: 6, capacity: {per_replica: 100/s}"
OVERLOADED = {("web", "warning")}
NO_ROOM = {("pool", "warning")}


@pytest.mark.parametrize(
    ("pool", "peak", "expected"),
    [
        ("replicas: 2", 300, set()),
        ("replicas: 2", 301, OVERLOADED),
        ("replicas: 4", 400, set()),  # the fullest nodes have 2 pods
        ("replicas: 4", 401, OVERLOADED),
        ("replicas: 6", 401, set()),
        ("replicas: {min: 2, max: 9}", 301, OVERLOADED),
        ("replicas: {min: 3, max: 9}", 301, set()),
        ("replicas: 2, plane: control", 301, set()),
        ("replicas: 3, zones: [a, b, c]", 401, set()),  # LAW125 reports the zone
        ("replicas: 1", 301, set()),  # LAW120 reports the node
    ],
)
def test_the_pods_on_the_other_nodes_must_serve_the_peak(pool, peak, expected):
    assert verdicts("LAW028", pool, SIX, peak=peak) == expected


def test_an_autoscaled_pool_has_the_nodes_that_the_requests_need():
    web = SIX + ", scheduling: {requests: {memory: 4GiB}}"  # 2 pods per node
    assert not verdicts("LAW028", "replicas: {min: 2, max: 9}, memory: 8GiB", web)


def pods(count, **resources):
    return f"replicas: {count}, scheduling: {resources}"


@pytest.mark.parametrize(
    ("pool", "web", "expected"),
    [
        ("replicas: 3, memory: 8GiB", pods(8, requests={"memory": "2GiB"}), set()),
        ("replicas: 3, memory: 8GiB", pods(9, requests={"memory": "2GiB"}), NO_ROOM),
        ("replicas: 3, memory: 8GiB", pods(9, limits={"memory": "2GiB"}), NO_ROOM),
        ("replicas: 3, memory: 8GiB", pods(3, requests={"memory": "5GiB"}), NO_ROOM),  # 15GiB, but one pod per node
        ("replicas: 9, memory: 8GiB", pods(2, requests={"memory": "9GiB"}), NO_ROOM),
        ("replicas: {min: 3, max: 4}, memory: 8GiB", pods(9, requests={"memory": "2GiB"}), set()),
        ("replicas: {min: 2, max: 3}, memory: 8GiB", pods(9, requests={"memory": "2GiB"}), NO_ROOM),
        ("replicas: 3, autoscaling: {metric: cpu}, memory: 8GiB", pods(9, requests={"memory": "2GiB"}), set()),
        ("replicas: 3, scheduling: {limits: {cpu: 4}}", pods(8, requests={"cpu": 1}), set()),
        ("replicas: 3, scheduling: {limits: {cpu: 4}}", pods(9, requests={"cpu": 1}), NO_ROOM),
        ("replicas: 3", pods(9, requests={"memory": "2GiB"}), set()),
        (
            "replicas: 3, memory: 8GiB",
            pods(9, requests={"memory": "2GiB"}) + ", capacity: {per_replica: 100/s}",
            {("pool", "info")},  # the 6 survivors serve 600/s
        ),
    ],
)
def test_the_requests_must_fit_on_the_other_nodes(pool, web, expected):
    assert verdicts("LAW028", pool, web) == expected


@pytest.mark.parametrize(
    ("neighbour", "requested", "left"),
    [
        ("  api: {runs_on: [pool], replicas: 2, scheduling: {requests: {memory: 3GiB}}}", 18, 16),
        ("  agent: {runs_on: [pool], scheduling: {spread: every-host, requests: {memory: 3GiB}}}", 12, 10),
        ("datastores: {db: {runs_on: [pool], nodes: 1, scheduling: {requests: {memory: 5GiB}}}}", 17, 16),
        ("jobs: {export: {runs_on: [pool], scheduling: {requests: {memory: 5GiB}}}}", 17, 16),
    ],
)
def test_everything_on_the_pool_counts(neighbour, requested, left):
    (finding,) = findings("LAW028", "replicas: 3, memory: 8GiB", pods(6, requests={"memory": "2GiB"}), neighbour)
    assert finding.exposure == pytest.approx(requested / left)


def test_the_size_of_its_nodes_does_not_make_a_pool_a_pod():
    found = findings("LIM190", "replicas: 2, scheduling: {limits: {cpu: 4}}", "replicas: 3")
    assert "pool" not in {finding.component for finding in found}


@pytest.mark.parametrize(("machines", "expected"), [(3, OVERLOADED), (4, set())])
def test_nodes_that_share_a_machine_fail_together(machines, expected):
    metal = f"  metal: {{replicas: {machines}}}"
    assert verdicts("LAW028", "replicas: 4, runs_on: [metal]", "replicas: 2", metal) == expected


@pytest.mark.parametrize(
    ("nodes", "store", "is_reported"),
    [
        (2, "technology: etcd, nodes: 3", True),
        (3, "technology: etcd, nodes: 3", False),
        (2, "technology: etcd, nodes: 5", True),
        (3, "technology: etcd, nodes: 5", False),  # 3 of 5 are left
        (2, "technology: postgresql, nodes: 3, replication: async, failover: {automatic: true}", False),
    ],
)
def test_a_quorum_must_survive_a_node(nodes, store, is_reported):
    rest = f"datastores: {{db: {{runs_on: [pool], {store}}}}}"
    assert bool(findings("LAW152", f"replicas: {nodes}", "replicas: 4, calls: [db]", rest)) == is_reported


@pytest.mark.parametrize(("maximum", "advised"), [(2, "{min: 3, max: 3}"), (9, "{min: 3, max: 9}")])
def test_the_advised_minimum_of_nodes_never_exceeds_the_maximum(maximum, advised):
    """Three members keep their quorum only if each has its own node."""
    store = "datastores: {db: {runs_on: [pool], technology: etcd, nodes: 3}}"
    (finding,) = findings("LAW152", f"replicas: {{min: 2, max: {maximum}}}", "replicas: 4, calls: [db]", store)
    assert f"`replicas: {advised}`" in finding.remedy


@pytest.mark.parametrize(("peak", "nodes"), [(300, "2"), (400, "3"), (410, "6")])
def test_a_single_node_is_advised_enough_nodes_for_its_guests(peak, nodes):
    """Six pods serve 100/s each. A lost node takes 3 of them on 2 nodes, 2 on 3 to 5 nodes, and 1 on 6."""
    (finding,) = findings("LAW120", "replicas: 1", SIX, peak=peak)
    assert [value.value for value in finding.advised] == [nodes]
    assert findings("LAW028", f"replicas: {nodes}", SIX, peak=peak) == []
