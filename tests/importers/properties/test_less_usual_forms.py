"""Forms that real repositories use beside the usual one: they are drafted as what they are."""

import pytest


def resource(type, name, body=""):
    return f'resource "{type}" "{name}" {{\n' + body.replace("; ", "\n") + "\n}\n"


def drafted(searched, files):
    return searched(files if isinstance(files, dict) else {"main.tf": files}).finished.data


def test_a_job_of_cloud_run_starts_by_its_schedule_and_calls_what_it_is_given(searched):
    task = 'timeout = "900s"; containers {; env {; name = "DB"; value = google_spanner_instance.ledger.name; }; }'
    start = 'uri = "https://run.googleapis.com/v2/jobs/${google_cloud_run_v2_job.export.name}:run"'
    data = drafted(
        searched,
        resource(
            "google_cloud_run_v2_job",
            "export",
            f"template {{; task_count = 9; parallelism = 3; template {{; {task}; }}; }}",
        )
        + resource("google_cloud_scheduler_job", "nightly", f'schedule = "0 3 * * *"; http_target {{ {start} }}')
        + resource("google_spanner_instance", "ledger"),
    )
    assert data["jobs"] == {
        "export": {
            "technology": "cloud-run",
            "at": "0 3 * * *",
            "replicas": 3,
            "settings": {"tier": "jobs", "taskTimeout": 900},
            "calls": data["jobs"]["export"]["calls"],
            "origins": data["jobs"]["export"]["origins"],
        }
    }
    assert "ledger" in str(data["jobs"]["export"]["calls"])


@pytest.mark.parametrize(
    ("scaling", "expected"),
    [
        ("manual_instance_count = 4", 4),
        ('scaling_mode = "AUTOMATIC"; min_instance_count = 2; max_instance_count = 5', {"min": 2, "max": 5}),
        ("scaling_mode = var.unknown; manual_instance_count = 1", None),
    ],
)
def test_a_worker_pool_has_its_count_and_is_no_entry(searched, scaling, expected):
    data = drafted(searched, resource("google_cloud_run_v2_worker_pool", "mail", f"scaling {{; {scaling}; }}"))
    assert data["services"]["mail"].get("replicas") == expected
    assert "flows" not in data


@pytest.mark.parametrize(
    ("body", "nodes"),
    [
        ("shard_count = 1", 1),
        ("shard_count = 3; replica_count = 1", 6),
        ("shard_count = 1; replica_count = var.n", None),
    ],
)
def test_valkey_of_memorystore(searched, body, nodes):
    text = resource("google_memorystore_instance", "carts", f'engine_version = "VALKEY_8_0"; {body}')
    cache = drafted(searched, text)["caches"]["carts"]
    assert (cache["technology"], cache.get("nodes")) == ("valkey@8.0", nodes)


@pytest.mark.parametrize(
    ("properties", "nodes"),
    [
        ("ReplicasPerNodeGroup: 0", 1),
        ("ReplicasPerNodeGroup: 2", 3),
        ("ReplicasPerNodeGroup: 2, NumNodeGroups: !ImportValue shards", None),
        ("ReplicasPerNodeGroup: 2, SnapshotName: old", None),
        ("ReplicasPerNodeGroup: 1, NodeGroupConfiguration: [{Slots: 0-9}, {ReplicaCount: 2}]", 5),
        ("NodeGroupConfiguration: [{ReplicaCount: 1}, !ImportValue shard]", None),
    ],
)
def test_nodes_of_a_group_of_elasticache(searched, properties, nodes):
    text = f"Resources:\n  Carts: {{Type: AWS::ElastiCache::ReplicationGroup, Properties: {{{properties}}}}}\n"
    assert drafted(searched, {"stack.yaml": text})["caches"]["Carts"].get("nodes") == nodes


@pytest.mark.parametrize(
    ("address", "image", "section"),
    [
        ("mongodb://documents:27017/orders", "example/documents", "datastores"),
        ("amqp://documents", "example/documents", "brokers"),
        ("documents:27017", "example/documents", "services"),
        ("postgres://documents/orders", "example/own-pgcat", "services"),
    ],
)
def test_the_address_of_a_store_in_an_image_of_its_own(searched, address, image, section):
    orders = f"orders: {{image: example/orders, environment: ['STORE_URL={address}']}}"
    text = f"services:\n  {orders}\n  documents: {{image: {image}}}"
    assert "documents" in searched({"compose.yaml": text}, "compose").finished.data[section]


def workload(name, namespace="shop", url="", volumes="[]"):
    container = f"{{name: app, image: example/{name}, env: [{{name: A_URL, value: '{url}'}}]}}"
    pod = f"{{volumes: {volumes}, containers: [{container}]}}"
    top = f"metadata: {{name: {name}{f', namespace: {namespace}' if namespace else ''}}}"
    template = f"{{metadata: {{labels: {{app: {name}}}}}, spec: {pod}}}"
    return (
        f"---\n{{apiVersion: apps/v1, kind: Deployment, {top}, spec: {{template: {template}}}}}\n"
        f"---\n{{apiVersion: v1, kind: Service, {top}, spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}}}\n"
    )


@pytest.mark.parametrize(
    ("url", "volumes", "section"),
    [
        ("mongodb://documents.shop.svc", "[{name: a, persistentVolumeClaim: {claimName: a}}]", "datastores"),
        ("mongodb://documents.other", "[{name: a, persistentVolumeClaim: {claimName: a}}]", "services"),
        ("mongodb://documents", "[]", "services"),
    ],
)
def test_in_kubernetes_such_a_store_has_a_volume(searched, url, volumes, section):
    text = workload("orders", url=url) + workload("documents", volumes=volumes)
    assert "documents" in drafted(searched, {"shop.yaml": text})[section]


def route(backend):
    spec = f"{{parentRefs: [{{name: edge}}], hostnames: [pay.shop.org], rules: [{{backendRefs: [{backend}]}}]}}"
    top = "apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: pay, namespace: edge}"
    return f"---\n{{{top}, spec: {spec}}}\n"


@pytest.mark.parametrize(("backend", "namespace"), [("{name: pay, namespace: shop}", "shop"), ("{name: pay}", "")])
def test_a_route_leads_to_a_service_of_another_namespace_or_of_none(searched, backend, namespace):
    text = route(backend) + workload("pay", namespace) + workload("orders", url="https://pay.shop.org")
    data = drafted(searched, {"shop.yaml": text})
    assert data["clients"]["outside"]["calls"] == [{"to": "pay", "through": ["edge"]}]
    assert [call["to"] for call in data["services"]["orders"]["calls"]] == ["pay"]


@pytest.mark.parametrize(
    ("values", "is_reached"),
    [
        ("httpRoute: {enabled: true, parentRefs: [{name: edge}]}", True),
        ("route: {main: {hostnames: [pay.shop.org]}}", True),
        ("httpRoute: {enabled: false, hostnames: [pay.shop.org]}", False),
    ],
)
def test_a_route_in_the_values_of_a_chart_that_is_elsewhere(searched, values, is_reached):
    release = (
        f'name = "pay"; chart = "pay"; repository = "https://example.org"; values = ["{{replicaCount: 2, {values}}}"]'
    )
    data = drafted(searched, resource("helm_release", "pay", release))
    assert data["services"]["pay"]["replicas"] == 2
    assert ("clients" in data) == is_reached
