"""What looks like a database, a second replica, a cluster or thousands of tries, and is none."""

from __future__ import annotations

import json

import pytest

from archlint.testing import lint

SERVICE = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "app"}, "spec": {"selector": {"app": "a"}}}


def deployment(name: str, container: dict, replicas: int = 1, **pod: object) -> dict:
    template = {"metadata": {"labels": {"app": "a"}}, "spec": {"containers": [{"name": "main", **container}], **pod}}
    spec = {"replicas": replicas, "template": template}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": name}, "spec": spec}


def files(*objects: dict) -> dict[str, str]:
    return {"all.yaml": "\n---\n".join(map(json.dumps, objects))}


@pytest.mark.parametrize(
    ("container", "is_store"),
    [
        ({"image": "team/core-pgbouncer:3"}, False),
        ({"image": "team/postgres-pooler:3"}, False),
        ({"name": "pgcat"}, False),
        ({"command": ["/usr/bin/pgpool"]}, False),
        ({"env": [{"name": "POSTGRES_POOL_MODE", "value": "session"}]}, False),
        ({"image": "team/carpool:3"}, True),
    ],
)
def test_a_pooler_in_a_pod_is_no_database(draft, container, is_store):
    usual = {"image": "team/core:3", "ports": [{"containerPort": 5432}], "env": [{"name": "POSTGRES_USER"}]}
    assert ("datastores" in draft("kubernetes", files(deployment("core", usual | container)))) == is_store


@pytest.mark.parametrize(("image", "is_store"), [("team/core-pgbouncer:3", False), ("team/core:3", True)])
def test_a_pooler_of_compose_is_no_database(draft, image, is_store):
    service = {"image": image, "healthcheck": {"test": ["CMD", "pg_isready"]}}
    assert ("datastores" in draft("compose", {"compose.yaml": {"services": {"db": service}}})) == is_store


@pytest.mark.parametrize(
    ("other", "replicas"),
    [({"image": "team/web:2"}, [2]), ({"image": "team/mail:1"}, [1, 1]), ({"args": ["work"]}, [1, 1])],
)
def test_workloads_behind_one_service_are_replicas_only_of_one_program(draft, other, replicas):
    web = {"image": "team/web:1"}
    drafted = draft("kubernetes", files(deployment("web", web), deployment("other", web | other), SERVICE))
    assert [service["replicas"] for service in drafted["services"].values()] == replicas


SEARCH = {"image": "opensearchproject/opensearch:2.19.0"}
ALONE = {"env": [{"name": "discovery.type", "value": "single-node"}]}


@pytest.mark.parametrize(
    ("container", "mode"),
    [
        (ALONE, "none"),
        ({"args": ["-Ediscovery.type=single-node"]}, "none"),
        ({"volumeMounts": [{"name": "c", "mountPath": "/usr/share/opensearch/config"}]}, "none"),
        ({}, None),
    ],
)
def test_single_nodes_form_no_cluster(draft, container, mode):
    data = {"opensearch.yml": "discovery.type: single-node\n"}
    config = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "c"}, "data": data}
    search = deployment("search", SEARCH | container, 2, volumes=[{"name": "c", "configMap": {"name": "c"}}])
    assert draft("kubernetes", files(search, config))["datastores"]["search"].get("replication", {}).get("mode") == mode


def test_two_single_nodes_behind_one_service_stay_two(draft):
    nodes = (deployment(name, SEARCH | ALONE) for name in ("logs", "shop"))
    assert list(draft("kubernetes", files(*nodes, SERVICE))["datastores"]) == ["logs", "shop"]


@pytest.mark.parametrize(("discovery", "has_quorum"), [("single-node", False), ("multi-node", True)])
def test_single_nodes_have_no_quorum(discovery, has_quorum):
    store = f"{{technology: elasticsearch, tier: critical, nodes: 2, settings: {{discovery.type: {discovery}}}}}"
    report = lint(f"archlint: 1\nsystem: {{name: shop}}\ndatastores:\n  search: {store}\n")
    said = " ".join(finding.message for finding in report.findings)
    assert any(word in said for word in ("quorum", "majority", "vot", "members")) == has_quorum, said


@pytest.mark.parametrize(
    ("kind", "limit", "retrier", "tries"),
    [
        ("STANDARD", {}, {}, 21),  # 30 s x (2^20 - 1) are 364 days
        ("EXPRESS", {}, {}, 4),  # 30 + 60 + 120 s of 300 s
        ("STANDARD", {"TimeoutSeconds": 100}, {"BackoffRate": 1}, 4),
        ("STANDARD", {}, {"MaxDelaySeconds": 60}, 5001),
    ],
)
def test_a_step_is_tried_as_often_as_fits_into_one_execution(draft, kind, limit, retrier, tries):
    retry = {"ErrorEquals": ["States.ALL"], "IntervalSeconds": 30, "MaxAttempts": 5000, **retrier}
    task = {"Type": "Task", "Resource": {"Fn::GetAtt": ["Send", "Arn"]}, "Retry": [retry]}
    machine = {"StateMachineType": kind, "Definition": {"States": {"Send": task}, **limit}}
    resources = {
        "Send": {"Type": "AWS::Lambda::Function"},
        "Refund": {"Type": "AWS::StepFunctions::StateMachine", "Properties": machine},
    }
    drafted = draft("cloudformation", {"template.json": {"Resources": resources}})
    assert drafted["services"]["Refund"]["calls"][0]["retries"]["attempts"] == tries


@pytest.mark.parametrize(("tier", "severity"), [("standard", "info"), ("express", "warning")])
def test_rare_tries_are_information_where_no_request_waits(tier, severity):
    call = {"to": "mail", "retries": {"attempts": 8, "backoff": "exponential", "base": "2s"}}
    services = {"refund": {"technology": "step-functions", "settings": {"tier": tier}, "calls": [call]}, "mail": {}}
    report = lint(json.dumps({"archlint": 1, "system": {"name": "shop"}, "services": services}))
    assert [finding.severity.label for finding in report.findings if finding.code == "PRM083"] == [severity]
