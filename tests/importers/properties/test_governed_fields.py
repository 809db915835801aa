"""No field is read without the one that governs it, and a form that is not understood is noted."""

from __future__ import annotations

import json

import pytest


@pytest.fixture
def drafted(searched):
    """The draft of one document, and its notes as one text."""

    def draft(source, *documents):
        files = {f"{source}-{at}.json": json.dumps(document) for at, document in enumerate(documents)}
        imported = searched(files, source)
        return imported.finished.data, " ".join(remark.message for remark in imported.remarks)

    return draft


def envoy(route, **cluster):
    routes = [{"route": {"cluster": "orders", **route}}]
    chain = {"filters": [{"typed_config": {"route_config": {"virtual_hosts": [{"routes": routes}]}}}]}
    static = {"listeners": [{"filter_chains": [chain]}], "clusters": [{"name": "orders", **cluster}]}
    return {"node": {"id": "edge"}, "static_resources": static}


BUDGET = {"thresholds": [{"retry_budget": {"budget_percent": {"value": 20}}}]}


@pytest.mark.parametrize(
    ("document", "call"),
    [
        (envoy({"retry_policy": {"num_retries": 3}}, circuit_breakers=BUDGET), {"timeout": "15s", "retries": "none"}),
        (envoy({"retry_policy": {"per_try_timeout": "2s"}}), {"timeout": "2s", "retries": "none"}),
        (envoy({"timeout": {"seconds": 1, "nanos": 500_000_000}}), {"timeout": "1500ms"}),
        (envoy({"timeout": "soon"}), {}),
        (envoy({"max_grpc_timeout": "0s"}), {}),
        (envoy({}, outlier_detection={"consecutive_5xx": 3, "enforcing_consecutive_5xx": 0}), {"timeout": "15s"}),
    ],
)
def test_envoy(drafted, document, call):
    data, notes = drafted("envoy", document)
    assert data["services"]["edge"]["calls"] == [{"to": "orders", **call}]
    assert ("ignored" in notes) == (not call)


TO_CART = {"route": [{"destination": {"host": "cart"}}]}


@pytest.mark.parametrize(
    ("routes", "call"),
    [
        ({"http": [{**TO_CART, "retries": {"attempts": 0, "perTryTimeout": "1s"}}]}, {"retries": "none"}),
        ({"http": [{**TO_CART, "retries": {"retryOn": "5xx"}}]}, {"retries": "none"}),
        ({"tcp": [TO_CART]}, {}),
        ({"tcp": [{"route": [{"destination": {"host": "cart"}, "weight": 0}]}]}, {}),
        ({"tcp": [TO_CART], "http": [{**TO_CART, "timeout": "1s", "match": [{"sourceLabels": {"a": "b"}}]}]}, {}),
    ],
)
def test_istio(drafted, routes, call):
    rule = {"apiVersion": "networking.istio.io/v1", "kind": "VirtualService", "spec": {"gateways": ["in"], **routes}}
    assert drafted("istio", rule)[0]["clients"]["outside"]["calls"] == [{"to": "cart", "through": ["in"], **call}]


def calm(*relationships):
    nodes = [{"unique-id": name, "node-type": "service", "name": name} for name in ("portal", "ledger")]
    return {"nodes": nodes, "relationships": list(relationships)}


@pytest.mark.parametrize(
    "relationship",
    [
        {"relationship-type": "connects", "source": "portal", "destination": "ledger"},
        {"relationship-type": "interacts", "parties": {"actor": "portal", "nodes": ["ledger"]}},
        {"relationship-type": {"connects": {"source": "portal", "destination": {"node": "ledger"}}}},
    ],
)
def test_calm_has_several_forms_of_a_relationship(drafted, relationship):
    assert drafted("calm", calm(relationship))[0]["services"]["portal"]["calls"] == [{"to": "ledger"}]


@pytest.mark.parametrize(
    "relationship",
    [{"relationship-type": {"options": []}}, {"relationship-type": "connects", "source": "portal", "destination": "x"}],
)
def test_calm_notes_a_relationship_that_it_leaves_out(drafted, relationship):
    assert "ignored" in drafted("calm", calm(relationship))[1]


def threagile(**assets):
    stated = {
        name: {"technology": technology, "communication_links": list(links)}
        for name, (technology, *links) in assets.items()
    }
    return {"threagile_version": "1.0.0", "technical_assets": stated}


def test_a_proxy_before_several_services_needs_none_of_them(drafted):
    model = threagile(
        scale=("iot", {"target": "wall"}),
        wall=("waf", {"target": "proxy"}),
        proxy=("reverse-proxy", {"target": "shop"}, {"target": "blog"}),
        shop=("web-server",),
        blog=("cms",),
    )
    data, _ = drafted("threagile", model)
    assert data["clients"]["scale"]["calls"] == [{"to": to, "through": ["wall", "proxy"]} for to in ("blog", "shop")]
    assert data["networks"] == {"wall": {}, "proxy": {}}


def test_several_links_of_the_same_two_are_as_needed_as_the_most_needed(drafted):
    links = [
        {"target": "db", "usage": "devops"},
        {"target": "db", "readonly": True},
        {"target": "db", "readonly": False},
    ]
    model = threagile(shop=("erp", *links, {"target": "logs"}, {"target": "gone"}), db=("db",), logs=("monitoring",))
    data, notes = drafted("threagile", model)
    assert data["services"]["shop"]["calls"] == [{"to": "db", "access": "write"}, {"to": "logs", "required": False}]
    assert "isn't defined in this file" in notes


@pytest.mark.parametrize(
    ("environment", "count"), [("Live", 3), ("Default", 3), ("Pre-Production", None), ("Dev", None)]
)
def test_structurizr_counts_the_instances_of_production_alone(drafted, environment, count):
    node = {"environment": environment, "instances": "3", "containerInstances": [{"containerId": "2"}]}
    system = {"id": "1", "name": "Shop", "containers": [{"id": "2", "name": "Web"}]}
    data, _ = drafted("structurizr", {"model": {"softwareSystems": [system], "deploymentNodes": [node]}})
    assert data["services"]["web"].get("replicas") == count


def asyncapi(protocol, binding, action="send"):
    channels = {"a": {"address": "a", "bindings": {protocol: binding}}, "b": {"address": "b"}}
    return {
        "asyncapi": "3.0.0",
        "info": {"title": "Shop"},
        "servers": {"live": {"host": "bus", "protocol": protocol}},
        "channels": channels,
        "operations": {"tell": {"action": action, "channel": {"$ref": "#/channels/a"}}},
    }


@pytest.mark.parametrize(
    ("protocol", "binding", "topic"),
    [
        (
            "kafka",
            {"topicConfiguration": {"cleanup.policy": ["compact"], "retention.ms": 1000}},
            {"cleanup": "compact"},
        ),
        ("pulsar", {"retention": {"time": 60, "size": 0}}, {}),
        ("amqp", {"is": "routingKey", "queue": {"durable": False}}, {}),
    ],
)
def test_asyncapi(drafted, protocol, binding, topic):
    (broker,) = drafted("asyncapi", asyncapi(protocol, binding))[0]["brokers"].values()
    assert broker["topics"]["a"] == topic


def test_an_exchange_routes_to_the_channel_that_it_names(drafted):
    data, _ = drafted("asyncapi", asyncapi("amqp", {"is": "routingKey", "channel": {"$ref": "#/channels/b"}}))
    assert [item["to"].partition("/")[2] for item in data["services"]["shop"]["publishes"]] == ["a", "b"]


def test_asyncapi_notes_an_action_of_another_version(drafted):
    assert "isn't `send` or `receive`" in drafted("asyncapi", asyncapi("kafka", {}, "publish"))[1]


def test_nobody_waits_for_an_asynchronous_api_of_backstage(drafted):
    def entity(kind, name, **spec):
        return {"apiVersion": "backstage.io/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}

    mail = entity("Component", "mail", type="service", consumesApis=["orders"], dependsOn=[{"name": "x"}])
    data, notes = drafted("backstage", mail, entity("API", "orders", type="asyncapi"))
    assert data["services"]["mail"]["calls"] == [{"to": "orders", "async": True}]
    assert "isn't an entity reference" in notes


def test_compose(drafted):
    store = {"image": "postgres", "volumes": [{"type": "tmpfs", "target": "/var/lib/postgresql/data"}]}
    data, _ = drafted("compose", {"services": {"db": store}})
    assert data["datastores"]["db"]["disk"] == {"persistent": False}
    web = {"image": "web", "deploy": {"update_config": {"parallelism": 0}}}
    assert drafted("compose", {"services": {"web": web}})[0]["services"]["web"]["deploy"] == {"strategy": "recreate"}


def template(**resources):
    return {
        "Resources": {
            name: {"Type": f"AWS::{type}", "Properties": stated} for name, (type, stated) in resources.items()
        }
    }


GROUP = ("AutoScaling::AutoScalingGroup", {"MinSize": 1, "MaxSize": 6, "DesiredCapacity": 3})
TASKS = ("ECS::Service", {"DesiredCount": 3})
TARGET = ("ApplicationAutoScaling::ScalableTarget", {"MinCapacity": 1, "MaxCapacity": 6, "ResourceId": {"Ref": "Web"}})


@pytest.mark.parametrize(
    ("resources", "is_scaled"),
    [
        ({"Web": GROUP}, False),
        ({"Web": GROUP, "Up": ("AutoScaling::ScalingPolicy", {"AutoScalingGroupName": {"Ref": "Web"}})}, True),
        ({"Web": GROUP, "Night": ("AutoScaling::ScheduledAction", {"AutoScalingGroupName": {"Ref": "Web"}})}, True),
        ({"Web": TASKS, "Bounds": TARGET}, False),
        ({"Web": TASKS, "Bounds": TARGET,
          "Up": ("ApplicationAutoScaling::ScalingPolicy", {"ScalingTargetId": {"Ref": "Bounds"}})}, True),
    ],
)  # fmt: skip
def test_bounds_count_only_where_something_scales(drafted, resources, is_scaled):
    data, _ = drafted("cloudformation", template(**resources))
    assert data["services"]["Web"]["replicas"] == ({"min": 1, "max": 6} if is_scaled else 3)


def test_sam(drafted):
    queued = {"Topic": {"Ref": "News"}, "SqsSubscription": {"QueueArn": {"Ref": "Mails"}, "BatchSize": 5}}
    function = {
        "DeploymentPreference": {"Enabled": False, "Type": "Canary10Percent5Minutes"},
        "Events": {"News": {"Type": "SNS", "Properties": queued}},
    }
    document = template(News=("SNS::Topic", {}), Mails=("SQS::Queue", {}), Send=("Serverless::Function", function))
    document["Globals"] = {"Function": {"Timeout": 99}}
    document["Resources"]["Send"]["IgnoreGlobals"] = ["Timeout"]
    data, _ = drafted("cloudformation", document)
    send = data["services"]["Send"]
    assert [(item["from"], item["batch"]) for item in send["consumes"]] == [("Mails/Mails", 5)]
    assert "deploy" not in send
    assert "99" not in str(send)
    assert [item["on"] for item in data["brokers"]["Mails"]["depends_on"]] == ["News"]
