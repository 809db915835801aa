"""`--block CORE` blocks its risks and certain outages, also in a system that already has findings."""

import json

import pytest

from tests.support.gate.repository import commit, edit

pytestmark = [pytest.mark.usefixtures("repository"), pytest.mark.tier("ci")]

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores", "--block", "CORE")
SHARDED = "technology: mongodb, shards: 6, nodes: 18, capacity: {writes: 18k/s}"
TWO_SHARDS = "technology: mongodb, shards: 2, nodes: 6, capacity: {writes: 6k/s}"
SHOP = f"""\
archlint: 1
system: {{name: shop}}
flows:
  save: {{entry: api, peak: 9000/s, slo: 99.9%}}
services:
  api:
    replicas: 30
    capacity: {{per_replica: 900/s}}
    calls: [{{to: store, access: write, timeout: 1s}}, {{to: legacy, access: read, timeout: none}}]
    publishes: [{{to: events/orders, rate: 50/s, via: outbox}}]
  legacy: {{replicas: 1}}  # an existing core risk
  mailer: {{replicas: 2, consumes: [{{from: events/orders, group: mail, per_instance: 90/s}}]}}
  audit: {{replicas: 4, consumes: [{{from: events/orders, group: audit}}]}}
datastores:
  store: {{{SHARDED}}}
brokers:
  events: {{technology: kafka, nodes: 3, topics: {{orders: {{partitions: 6, replication_factor: 3}}}}}}
"""
APP = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
        - name: web
          image: shop/web:1
          envFrom: [{configMapRef: {name: settings}}]
          ports: [{containerPort: 8080}, {containerPort: 9090}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80, targetPort: 8080}]}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: "settings"}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: "web"}}}
"""


def blocking(archlint, *options):
    """Return the rules of the findings that block."""
    result = archlint(*GATE, *options, "--format", "json")
    shown = [found for found in json.loads(result.out)["findings"] if not found["suppressed"]]
    blocks = [found for found in shown if found["severity"] != "info" and not found.get("advice")]
    assert result.code == (1 if blocks else 0)
    return {"/".join(filter(None, (found["code"], found.get("rule")))) for found in blocks}


def store(technology):
    return SHOP.replace(SHARDED, f"{technology}, capacity: {{writes: 18k/s}}")


CASSANDRA = store("technology: cassandra, nodes: 6, replication: {factor: 3}, settings: {consistency_level: QUORUM}")
LESS_CAPACITY = ("18k/s", "6k/s")
STOP_MAILER = ("mailer: {replicas: 2", "mailer: {replicas: 0")
SLOW = SHOP.replace("90/s", "10/s")
ONE_GROUP = SHOP.replace("group: audit", "group: mail")
ONLY_MAILER = SHOP.replace(", consumes: [{from: events/orders, group: audit}]", "")
MANIFEST_CHANGES = {
    "fewer shards": (SHOP, (SHARDED, TWO_SHARDS), {"LAW130/too-few-shards"}),
    "one shard": (SHOP, (SHARDED, "technology: mongodb, shards: 1, nodes: 3, capacity: {writes: 3k/s}"), {"LAW041"}),
    "a slower Cassandra": (CASSANDRA, LESS_CAPACITY, {"LAW130/too-few-shards"}),
    "a slower DynamoDB": (store("technology: dynamodb"), LESS_CAPACITY, {"LAW130/too-few-shards"}),
    "busy shards": (SHOP, ("18k/s", "11k/s"), set()),
    "an unsharded database": (store("technology: postgresql, nodes: 2"), LESS_CAPACITY, set()),
    "a stateless service": (SHOP, ("900/s", "200/s"), set()),
    "sharding is a partial fix": (
        SHOP.replace(SHARDED, "technology: mongodb, nodes: 3, capacity: {writes: 3k/s}"),
        ("nodes: 3, capacity: {writes: 3k/s}", "shards: 2, nodes: 6, capacity: {writes: 6k/s}"),
        set(),
    ),
    "every replica must be up": (CASSANDRA, ("QUORUM", "ALL"), {"LIM161/all-replicas"}),
    "one of two groups stops": (SHOP, STOP_MAILER, {"LAW133/stopped"}),
    "a slow group stops": (SLOW, STOP_MAILER, {"LAW133/stopped"}),
    "its instances are first set to 0": (SHOP, ("group: mail", "group: mail, instances: 0"), {"LAW133/stopped"}),
    "the last group stops": (ONLY_MAILER, STOP_MAILER, {"LAW133/stopped"}),
    "it stops at an unknown rate": (
        ONLY_MAILER.replace(" rate: 50/s,", "").replace(" peak: 9000/s,", ""),
        STOP_MAILER,
        {"CHG009/consumer"},
    ),
    "one member of a group stops": (ONE_GROUP, STOP_MAILER, set()),
    "a stopped group starts, but is slow": (SLOW.replace(*STOP_MAILER), STOP_MAILER[::-1], set()),
    "a group was already stopped": (SHOP.replace(*STOP_MAILER), ("50/s", "60/s"), set()),
}
DEPLOYMENT_CHANGES = {
    "a selector matches no pod": (("selector: {app: web}", "selector: {app: web, tier: x}"), {"OPS090"}),
    "a ConfigMap is renamed": (('"settings"', "options"), {"CHG003"}),
    "a Service targets another port": (("targetPort: 8080", "targetPort: 8081"), {"CHG003"}),
    "a Service targets an unknown name": (("targetPort: 8080", "targetPort: http"), {"KUB001"}),
    "a budget selects no pod": (('"web"', "wbe"), {"OPS115/selects-nothing"}),
    "a port is only no longer declared": (("{containerPort: 8080}, ", ""), set()),
    "the cluster rejects the update": (("web:1", "web:1\n          resources: {limits: {memory: 1GB}}"), {"KUB005"}),
}


@pytest.mark.parametrize("name", MANIFEST_CHANGES)
def test_a_change_to_a_manifest(archlint, name):
    base, (old, new), rules = MANIFEST_CHANGES[name]
    commit({"archlint.yaml": base})
    edit("archlint.yaml", old, new)
    assert blocking(archlint) == rules


@pytest.mark.parametrize("name", DEPLOYMENT_CHANGES)
def test_a_change_to_deployment_files(archlint, name):
    (old, new), rules = DEPLOYMENT_CHANGES[name]
    commit({"app.yaml": APP})
    edit("app.yaml", old, new)
    assert blocking(archlint, "--from", "auto", ".") == rules


def test_selecting_core_leaves_out_the_other_findings_of_its_checks(archlint):
    commit({"archlint.yaml": SHOP.replace(SHARDED, TWO_SHARDS).replace("900/s", "200/s")})
    findings = json.loads(archlint("check", "--select", "CORE", "--format", "json").out)["findings"]
    assert [found.get("rule") for found in findings if found["code"] == "LAW130"] == ["too-few-shards"]


def test_a_guess_blocks_if_its_check_is_named(archlint):
    commit({"app.yaml": APP})
    edit("app.yaml", "{containerPort: 8080}, ", "")
    assert blocking(archlint, "--block", "CHG003", "--from", "auto", ".") == {"CHG003"}


KEDA = """\
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web, annotations: {}}
spec: {maxReplicaCount: 9, scaleTargetRef: {name: web}}
"""
HPA = """\
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: web}
spec: {minReplicas: 2, maxReplicas: 9, scaleTargetRef: {kind: Deployment, name: web}}
"""
LIVE = """\
archlint: 1
system: {name: shop}
from: auto
services:
  web: {consumes: [events/orders]}
brokers:
  events: {deployed: elsewhere, topics: {orders: {load: {peak: 5/s}}}}
"""


@pytest.mark.parametrize(
    ("scaler", "old", "new", "is_stopped"),
    [
        ("", "replicas: 3", "replicas: 0", True),
        (HPA, "replicas: 3", "replicas: 0", True),
        (KEDA, "replicas: 3", "replicas: 0", False),
        (KEDA, "maxReplicaCount: 9", "maxReplicaCount: 0", True),
        (KEDA, "annotations: {}", "annotations: {autoscaling.keda.sh/paused-replicas: '0'}", True),
        (KEDA, "annotations: {}", "annotations: {autoscaling.keda.sh/paused-replicas: '2'}", False),
    ],
)
def test_a_consumer_is_stopped_in_its_deployment_file(archlint, scaler, old, new, is_stopped):
    commit({"archlint.yaml": LIVE, "app.yaml": APP + scaler})
    edit("app.yaml", old, new)
    assert ("LAW133/stopped" in blocking(archlint)) is is_stopped
