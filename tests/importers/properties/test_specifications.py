"""What the formats' specifications say, where a reader would guess otherwise. Each test names the version."""

import pytest

MANAGER = "envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager"


def plan(*resources, changes=()):
    listed = [
        {"address": f"{kind}.{name}", "mode": "managed", "type": kind, "name": name, "values": {"name": name, **values}}
        for kind, name, values in resources
    ]
    changed = [{"address": address, "change": {"actions": [action]}} for address, action in changes]
    return {
        "format_version": "1.2",
        "terraform_version": "1.9.5",
        "planned_values": {"root_module": {"resources": listed}},
        "resource_changes": changed,
        "configuration": {"root_module": {}},
    }


@pytest.mark.parametrize("action", ["delete", "forget"])
def test_terraform_1_9_lists_what_it_deletes_or_forgets_among_the_planned_values(draft, action):
    kept, left = ({"engine": "postgres", "identifier": name} for name in ("kept", "left"))
    document = plan(
        ("aws_db_instance", "kept", kept), ("aws_db_instance", "left", left), changes=[("aws_db_instance.left", action)]
    )
    assert list(draft("terraform", {"plan.json": document})["datastores"]) == ["kept"]


def test_cloud_run_v2_scaling_of_a_service_counts_over_its_revisions(draft):
    scaling = {"template": [{"scaling": [{"min_instance_count": 1, "max_instance_count": 9}]}]}
    document = plan(
        ("google_cloud_run_v2_service", "a", {"scaling": [{"min_instance_count": 4}], **scaling}),
        ("google_cloud_run_v2_service", "b", {"scaling": [{"scaling_mode": "MANUAL", "manual_instance_count": 5}]}),
        ("google_cloud_run_v2_service", "c", scaling),
    )
    services = draft("terraform", {"plan.json": document})["services"]
    assert [services[name]["replicas"] for name in "abc"] == [{"min": 4, "max": 9}, 5, {"min": 1, "max": 9}]


def test_asyncapi_2_6_merges_traits_over_an_operation_and_3_0_does_not(draft):
    def group(name):
        return {"kafka": {"groupId": {"type": "string", "enum": [name]}}}

    traits = [{"bindings": group("first")}, {"bindings": group("last")}]
    older = {
        "asyncapi": "2.6.0",
        "info": {"title": "Older", "version": "1"},
        "servers": {"live": {"url": "kafka.example.net:9092", "protocol": "kafka"}},
        "channels": {"orders": {"publish": {"bindings": group("own"), "traits": traits}}},
    }
    newer = {
        "asyncapi": "3.0.0",
        "info": {"title": "Newer", "version": "1"},
        "servers": {"live": {"host": "kafka.example.net:9092", "protocol": "kafka"}},
        "channels": {"orders": {"address": "orders"}},
        "operations": {
            "take": {
                "action": "receive", "channel": {"$ref": "#/channels/orders"},
                "bindings": group("own"), "traits": traits,
            }
        },
    }  # fmt: skip
    services = draft("asyncapi", {"older.json": older, "newer.json": newer})["services"]
    groups = {name: service["consumes"][0].get("group") for name, service in services.items()}
    assert groups == {"older": "last", "newer": "own"}


def test_calm_1_0_a_bus_that_connects_to_a_service_delivers_to_it(draft):
    nodes = [("web", "service"), ("bus", "messagebus"), ("mail", "service")]
    document = {
        "nodes": [{"unique-id": id, "node-type": kind, "name": id, "description": ""} for id, kind in nodes],
        "relationships": [
            {
                "unique-id": f"{source}-{to}",
                "relationship-type": {"connects": {"source": {"node": source}, "destination": {"node": to}}},
            }
            for source, to in (("web", "bus"), ("bus", "mail"))
        ],
    }
    data = draft("calm", {"calm.json": document})
    assert data["services"] == {name: {"depends_on": [{"on": "bus"}]} for name in ("mail", "web")}
    assert "depends_on" not in data["brokers"]["bus"]


def test_calm_1_0_who_interacts_with_a_system_uses_its_entry(draft):
    relations = [
        {"interacts": {"actor": "user", "nodes": ["shop"]}},
        {"composed-of": {"container": "shop", "nodes": ["web", "db"]}},
        {"connects": {"source": {"node": "web"}, "destination": {"node": "db"}}},
    ]
    nodes = [("user", "actor"), ("shop", "system"), ("web", "service"), ("db", "database")]
    document = {
        "nodes": [{"unique-id": id, "node-type": kind, "name": id, "description": ""} for id, kind in nodes],
        "relationships": [{"unique-id": str(at), "relationship-type": one} for at, one in enumerate(relations)],
    }
    data = draft("calm", {"calm.json": document})
    assert data["clients"]["user"]["calls"] == [{"to": "web"}]
    assert list(data["services"]) == ["web"]


def test_structurizr_instances_with_an_open_end_are_any_number(draft):
    def replicas(instances):
        model = {
            "softwareSystems": [{"id": "1", "name": "Shop", "containers": [{"id": "2", "name": "Web"}]}],
            "deploymentNodes": [
                {
                    "id": "3",
                    "name": "n",
                    "instances": instances,
                    "containerInstances": [{"id": "4", "containerId": "2"}],
                }
            ],
        }
        return draft("structurizr", {"workspace.json": {"name": "Shop", "model": model}})["services"]["web"].get(
            "replicas"
        )

    assert [replicas(text) for text in ("1..N", "2..N", "2..4", "3")] == [None, {"min": 2}, {"min": 2, "max": 4}, 3]


def test_compose_an_included_file_is_no_project_of_its_own(draft):
    files = {
        "cart/compose.yaml": "services: {cart: {image: cart}}\n",
        "all/compose.yaml": "include: [../cart/compose.yaml]\n",
    }
    assert list(draft("compose", files)["services"]) == ["cart"]


def test_envoy_1_31_the_timeout_of_a_route_covers_all_tries(draft):
    route = {"cluster": "api", "timeout": "8s", "retry_policy": {"num_retries": 2, "retry_on": "5xx"}}
    manager = {
        "@type": f"type.googleapis.com/{MANAGER}",
        "stat_prefix": "in",
        "route_config": {
            "virtual_hosts": [{"name": "a", "domains": ["*"], "routes": [{"match": {"prefix": "/"}, "route": route}]}]
        },
    }
    address = {"socket_address": {"address": "api", "port_value": 80}}
    cluster = {
        "name": "api",
        "type": "STRICT_DNS",
        "load_assignment": {
            "cluster_name": "api",
            "endpoints": [{"lb_endpoints": [{"endpoint": {"address": address}}]}],
        },
    }
    listener = {
        "name": "main",
        "address": {"socket_address": {"address": "0.0.0.0", "port_value": 80}},
        "filter_chains": [{"filters": [{"name": "http", "typed_config": manager}]}],
    }
    data = draft("envoy", {"envoy.json": {"static_resources": {"listeners": [listener], "clusters": [cluster]}}})
    (call,) = next(
        part for part in (*data.get("services", {}).values(), *data.get("networks", {}).values()) if "calls" in part
    )["calls"]
    assert (call["timeout"], call["retries"]["per_try_timeout"], call["retries"]["attempts"]) == ("8s", "8s", 3)


def test_kubernetes_1_31_a_limit_stands_for_the_request_before_a_limit_range(draft):
    limits = {"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "d"}}
    limits["spec"] = {"limits": [{"type": "Container", "defaultRequest": {"memory": "64Mi"}}]}
    container = {"name": "web", "image": "web", "resources": {"limits": {"memory": "2Gi"}}}
    spec = {
        "selector": {"matchLabels": {"a": "b"}},
        "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [container]}},
    }
    web = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec}
    scheduling = draft("kubernetes", {"a.json": limits, "b.json": web})["services"]["web"]["scheduling"]
    assert (scheduling["limits"], "requests" in scheduling) == ({"memory": "2GiB"}, False)


@pytest.mark.parametrize(
    ("bounds", "requests", "limits"),
    [
        ({"max": {"memory": "2Gi"}}, {"memory": "2GiB"}, {"memory": "2GiB"}),
        ({"max": {"memory": "2Gi"}, "default": {"memory": "1Gi"}}, {"memory": "1GiB"}, {"memory": "1GiB"}),
        ({"min": {"memory": "64Mi"}}, {"memory": "64MiB"}, "none"),
    ],
)
def test_kubernetes_1_31_bounds_of_a_limit_range_are_defaults_too(draft, bounds, requests, limits):
    """SetDefaults_LimitRangeItem in pkg/apis/core/v1/defaults.go: the maximum is the limit, the minimum the request."""
    range_ = {"apiVersion": "v1", "kind": "LimitRange", "metadata": {"name": "d"}}
    range_["spec"] = {"limits": [{"type": "Container", **bounds}]}
    scheduling = draft("kubernetes", {"a.json": range_, "b.json": _deployment(2)})["services"]["web"]["scheduling"]
    assert (scheduling["requests"], scheduling["limits"]) == (requests, limits)


def test_argo_rollouts_1_7_a_rollout_runs_the_pods_of_the_deployment_that_it_refers_to(draft):
    rollout = {"apiVersion": "argoproj.io/v1alpha1", "kind": "Rollout", "metadata": {"name": "web"}}
    reference = {"apiVersion": "apps/v1", "kind": "Deployment", "name": "web"}
    rollout["spec"] = {"replicas": 5, "workloadRef": reference, "strategy": {"canary": {"steps": [{"setWeight": 10}]}}}
    services = draft("kubernetes", {"a.json": _deployment(0), "b.json": rollout})["services"]
    assert list(services) == ["web"]
    assert (services["web"]["replicas"], services["web"]["health_check"]) == (5, "none")


@pytest.mark.parametrize(
    ("trigger", "metadata", "consumed"),
    [
        (
            "kafka",
            {"bootstrapServers": "bus-kafka-bootstrap:9092", "topic": "orders", "consumerGroup": "g"},
            {"from": "bus/orders", "group": "g"},
        ),
        ("rabbitmq", {"hostFromEnv": "AMQP", "queueName": "mails", "mode": "QueueLength"}, {"from": "rabbit/mails"}),
    ],
)
def test_keda_2_16_what_scales_by_a_queue_takes_its_messages(draft, trigger, metadata, consumed):
    kafka = {"apiVersion": "kafka.strimzi.io/v1beta2", "kind": "Kafka", "metadata": {"name": "bus"}}
    rabbit = {"apiVersion": "rabbitmq.com/v1beta1", "kind": "RabbitmqCluster", "metadata": {"name": "rabbit"}}
    scaled = {"apiVersion": "keda.sh/v1alpha1", "kind": "ScaledObject", "metadata": {"name": "web"}}
    scaled["spec"] = {"scaleTargetRef": {"name": "web"}, "triggers": [{"type": trigger, "metadata": metadata}]}
    web = _deployment(2)
    web["spec"]["template"]["spec"]["containers"][0]["env"] = [{"name": "AMQP", "value": "amqp://rabbit:5672"}]
    items = [web, {**kafka, "spec": {"kafka": {"replicas": 3}}}, {**rabbit, "spec": {"replicas": 3}}, scaled]
    data = draft("kubernetes", {"a.json": {"apiVersion": "v1", "kind": "List", "items": items}})
    assert data["services"]["web"]["consumes"] == [consumed]


def test_cloudformation_an_arn_that_a_template_puts_together_names_its_queue(draft):
    """Pseudo parameters stand for the region and the account of the stack."""
    arn = {"Fn::Sub": "arn:${AWS::Partition}:sqs:${AWS::Region}:${AWS::AccountId}:mails-dead"}
    queues = {
        "MailsDLQ": {"Type": "AWS::SQS::Queue", "Properties": {"QueueName": "mails-dead"}},
        "Mails": {
            "Type": "AWS::SQS::Queue",
            "Properties": {"RedrivePolicy": {"deadLetterTargetArn": arn, "maxReceiveCount": 4}},
        },
    }
    brokers = draft("cloudformation", {"t.json": {"Resources": queues}})["brokers"]
    assert brokers["Mails"]["topics"]["Mails"]["dead_letter"] == "MailsDLQ/mails-dead"


def _deployment(replicas):
    pod = {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "web", "image": "web"}]}}
    spec = {"replicas": replicas, "selector": {"matchLabels": {"a": "b"}}, "template": pod}
    return {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": spec}


def test_score_v1b1_resources_of_one_type_class_and_id_are_one(draft):
    def workload(name, **resources):
        return {
            "apiVersion": "score.dev/v1b1",
            "metadata": {"name": name},
            "containers": {"main": {"image": "."}},
            "resources": resources,
        }

    same = {"type": "postgres", "id": "orders"}
    files = {
        "a.json": workload("a", db=same),
        "b.json": workload("b", db=same, large={**same, "class": "large"}, own={"type": "postgres"}),
    }
    assert set(draft("score", files)["datastores"]) == {"orders", "orders-large", "b-own"}


def test_openapi_3_1_variables_of_servers_have_defaults(draft):
    service = {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "stock"}, "spec": {"selector": {"a": "b"}}}
    server = {
        "url": "http://{name}.{space}.svc/v1",
        "variables": {"name": {"default": "stock"}, "space": {"default": "x"}},
    }
    document = {
        "openapi": "3.1.0",
        "info": {"title": "Goods on hand", "version": "2"},
        "paths": {},
        "servers": [server],
    }
    spec = {
        "template": {"metadata": {"labels": {"a": "b"}}, "spec": {"containers": [{"name": "stock", "image": "stock"}]}}
    }
    workload = {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "stock"}, "spec": spec}
    files = {"api.json": document, "service.json": service, "workload.json": workload}
    assert draft("auto", files)["services"]["stock"]["api"] == {"version": "2"}


def test_threagile_1_0_what_is_not_redundant_is_one_instance(draft):
    asset = {"type": "process", "technology": "web-service-rest", "availability": "critical"}
    assets = {
        "Shop": {"id": "shop", **asset, "redundant": False},
        "Cart": {"id": "cart", **asset, "redundant": True, "availability": "archive"},
    }
    services = draft("threagile", {"model.json": {"threagile_version": "1.0.0", "technical_assets": assets}})[
        "services"
    ]
    assert services == {"shop": {"tier": "critical", "replicas": 1}, "cart": {"tier": "best-effort"}}


def test_backstage_v1alpha1_references_without_a_kind_have_that_of_their_field(draft):
    def entity(kind, name, **spec):
        return {"apiVersion": "backstage.io/v1alpha1", "kind": kind, "metadata": {"name": name}, "spec": spec}

    files = {
        "web.json": entity(
            "Component", "web", type="website", owner="shop", consumesApis=["stock"], dependsOn=["mail"]
        ),
        "mail.json": entity("Component", "mail", type="service", owner="group:default/shop"),
        "stock.json": entity("Component", "stock", type="service", owner="user:ann", providesApis=["stock"]),
        "api.json": entity("API", "stock", type="openapi", owner="shop", definition="-"),
    }
    services = draft("backstage", files)["services"]
    assert services["web"] == {"owner": "shop", "calls": [{"to": "stock"}], "depends_on": [{"on": "mail"}]}
    assert [services[name]["owner"] for name in ("mail", "stock")] == ["shop", "ann"]


def test_sam_2016_10_31_defaults(draft):
    """A table has no throughput of its own, a state machine is a standard one, and an API is made for its events."""
    function = {"Handler": "a.b", "Runtime": "python3.13"}
    events = {"Get": {"Type": "HttpApi", "Properties": {"Path": "/", "Method": "get"}}}
    resources = {
        "Web": {"Type": "AWS::Serverless::Function", "Properties": {**function, "Events": events}},
        "Carts": {"Type": "AWS::Serverless::SimpleTable"},
        "Pay": {"Type": "AWS::Serverless::StateMachine", "Properties": {"Definition": {"States": {}}}},
    }
    data = draft("cloudformation", {"t.json": {"Transform": "AWS::Serverless-2016-10-31", "Resources": resources}})
    assert data["datastores"]["Carts"]["mode"] == "on-demand"
    assert data["services"]["Pay"]["settings"] == {"tier": "standard"}
    assert data["networks"] == {
        "ServerlessHttpApi": {"technology": "api-gateway", "settings": {"tier": "http"}, "kind": "gateway"}
    }


def test_zipkin_v2_a_span_without_a_kind_is_no_call(draft):
    def span(id, service, kind=None, parent=None):
        told = {
            "traceId": "1",
            "id": id,
            "name": "x",
            "timestamp": 1,
            "duration": 5,
            "localEndpoint": {"serviceName": service},
        }
        return told | ({"kind": kind} if kind else {}) | ({"parentId": parent} if parent else {})

    trace = [
        span("a", "web", "SERVER"), span("b", "web", parent="a"), span("c", "web", "CLIENT", "b"),
        span("c", "api", "SERVER", "b"),
    ]  # fmt: skip
    services = draft("jaeger", {"trace.json": trace})["services"]
    assert [call["to"] for call in services["web"]["calls"]] == ["api"]
    assert "calls" not in services["api"]


def test_kiali_2_traffic_of_a_graph_is_calls(draft):
    nodes = [
        {"data": {"id": id, "nodeType": "app", "namespace": "shop", "app": id, "workload": id}} for id in ("web", "api")
    ]
    edges = [
        {
            "data": {
                "id": "e",
                "source": "web",
                "target": "api",
                "traffic": {"protocol": "http", "rates": {"http": "4.00"}},
            }
        }
    ]
    graph = {"timestamp": 1, "duration": 60, "graphType": "app", "elements": {"nodes": nodes, "edges": edges}}
    services = draft("service-graph", {"graph.json": graph})["services"]
    assert [call["to"] for call in services["web"]["calls"]] == ["api"]


@pytest.mark.parametrize(
    ("level", "consistency", "mode"), [("Strong", "linearizable", "sync"), ("Session", "session", "async")]
)
def test_azurerm_4_a_strong_write_to_cosmos_db_waits_for_all_regions(draft, level, consistency, mode):
    account = {"consistency_policy": [{"consistency_level": level}], "geo_location": [{"location": at} for at in "ab"]}
    store = draft("terraform", {"p.json": plan(("azurerm_cosmosdb_account", "db", account))})["datastores"]["db"]
    assert (store["consistency"], store["replication"]["mode"]) == (consistency, mode)


def test_cloud_run_v2_zeros_of_a_state_are_no_bounds(draft):
    unset = [{"min_instance_count": 0, "max_instance_count": 0}]
    values = {"scaling": unset, "template": [{"scaling": [{"min_instance_count": 2, "max_instance_count": 0}]}]}
    data = draft("terraform", {"p.json": plan(("google_cloud_run_v2_service", "a", values))})
    assert data["services"]["a"]["replicas"] == {"min": 2}


@pytest.mark.parametrize(
    ("cluster", "pool", "nodes"),
    [
        ({"location": "europe-west1"}, {"node_count": 2}, (6, 6)),
        ({"location": "europe-west1-b", "node_locations": ["europe-west1-c"]}, {"node_count": 2}, (4, 4)),
        ({"location": "europe-west1"}, {"node_count": 2, "node_locations": ["europe-west1-c"]}, (2, 2)),
        ({"location": "us-east1"}, {"autoscaling": [{"total_min_node_count": 1, "total_max_node_count": 5}]}, (1, 5)),
    ],
)
def test_gke_v1_counts_nodes_for_each_zone(draft, cluster, pool, nodes):
    pool = {"cluster": "k", **pool}
    document = plan(("google_container_cluster", "k", cluster), ("google_container_node_pool", "p", pool))
    assert tuple(draft("terraform", {"p.json": document})["services"]["k"]["replicas"].values()) == nodes


def test_asyncapi_3_0_an_absent_address_is_unknown_and_the_last_trait_wins(draft):
    text = """
asyncapi: 3.0.0
info: {title: App, version: "1"}
servers: {bus: {host: kafka.example.net, protocol: kafka}}
channels: {orders: {address: orders}, answers: {description: made at run time}}
operations:
  take:
    action: receive
    channel: {$ref: "#/channels/orders"}
    traits: [{bindings: {kafka: {groupId: first}}}, {bindings: {kafka: {groupId: last}}}]
"""
    data = draft("asyncapi", {"a.yaml": text})
    assert list(data["brokers"]["bus"]["topics"]) == ["orders"]
    assert data["services"]["app"]["consumes"] == [{"from": "bus/orders", "group": "last"}]


def _object(version, kind, name, **spec):
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}


def test_istio_1_24_a_timeout_covers_the_two_retries_that_are_the_default(draft):
    route = {"timeout": "4s", "route": [{"destination": {"host": "web"}}]}
    rule = _object("networking.istio.io/v1", "VirtualService", "web", gateways=["edge"], http=[route])
    (call,) = draft("istio", {"a.json": rule})["clients"]["outside"]["calls"]
    assert (call["timeout"], call["retries"]["per_try_timeout"], call["retries"]["attempts"]) == ("4s", "4s", 3)


def test_gateway_api_1_2_a_timeout_of_zero_is_none(draft):
    rule = {"backendRefs": [{"name": "web"}], "timeouts": {"request": "0s"}}
    route = _object("gateway.networking.k8s.io/v1", "HTTPRoute", "r", rules=[rule])
    files = {"a.json": route, "b.json": _deployment(2), "c.json": _object("v1", "Service", "web", selector={"a": "b"})}
    assert draft("kubernetes", files)["clients"]["outside"]["calls"] == [{"to": "web", "timeout": "none"}]


def test_opstree_v1beta2_a_redis_cluster_has_as_many_followers_as_leaders(draft):
    cluster = _object("redis.redis.opstreelabs.in/v1beta2", "RedisCluster", "r", clusterSize=3)
    cache = draft("kubernetes", {"a.json": cluster})["caches"]["r"]
    assert (cache["nodes"], cache["shards"]) == (6, 3)


def test_redis_7_arguments_win_over_the_file_and_a_sleeping_client_is_no_cache(draft):
    file = {"redis.conf": "appendonly no\n# appendfsync always\nsave 900 1 300 10\n"}
    server = {"image": "redis:7", "args": ["/etc/redis.conf", "--appendonly", "yes"]}
    files = {
        "a.json": _object("v1", "ConfigMap", "c") | {"data": file},
        "b.json": _object("v1", "Pod", "r", containers=[server], volumes=[{"configMap": {"name": "c"}}]),
        "c.json": _object("v1", "Pod", "cli", containers=[{"image": "redis:7", "command": ["sleep", "infinity"]}]),
    }
    (cache,) = draft("kubernetes", files)["caches"].values()
    assert cache["settings"] == {"appendonly": "yes", "save": "900 1 300 10"}


@pytest.mark.parametrize(
    ("variable", "calls"),
    [("SHOP_URL", True), ("CORS_ORIGIN", False), ("REDIRECT_URI", False), ("REPLACED_URL", False)],
)
def test_kubernetes_1_31_env_replaces_env_from_and_addresses_for_browsers_are_no_calls(draft, variable, calls):
    own = [{"name": "REPLACED_URL", "value": "http://localhost"}]
    container = {"image": "api", "envFrom": [{"configMapRef": {"name": "c"}}], "env": own}
    files = {
        "a.json": _object("v1", "ConfigMap", "c") | {"data": {variable: "http://web"}},
        "b.json": _object("v1", "Pod", "api", containers=[container]),
        "c.json": _object("v1", "Service", "web", selector={"a": "b"}),
        "d.json": _deployment(2),
    }
    assert ("calls" in draft("kubernetes", files)["services"]["api"]) == calls


def test_compose_2_29_defaults_of_variables_and_what_is_no_edge(draft):
    text = """
services:
  web: {image: web, env_file: .env, depends_on: [worker], scale: "${EMPTY:-${UNSET-3}}"}
  worker: {image: web}
  db: {image: postgres, env_file: .env}
  cache: {image: redis, command: 'redis-server --save ""'}
"""
    data = draft("compose", {"compose.yaml": text, ".env": "EMPTY=\nREDIS_HOST=cache\n"})
    assert (data["services"]["web"]["replicas"], data["services"]["web"]["calls"]) == (3, [{"to": "cache"}])
    assert (data["services"]["worker"]["replicas"], data["services"]["worker"]["restart"]) == (1, "none")
    assert "depends_on" not in data["datastores"]["db"]
    assert data["caches"]["cache"]["settings"] == {"save": "none"}


def test_structurizr_3_technology_lists_what_a_container_is_made_with(draft):
    containers = [
        {"id": "2", "name": "Mobile API"},
        {"id": "3", "name": "Billing", "technology": "Java, Kafka"},
        {"id": "4", "name": "Bus", "technology": "Kafka", "relationships": [{"id": "5", "destinationId": "3"}]},
    ]
    model = {"softwareSystems": [{"id": "1", "name": "Shop", "containers": containers}]}
    services = draft("structurizr", {"w.json": {"model": model}})["services"]
    assert services == {"billing": {"depends_on": [{"on": "bus"}]}, "mobile-api": {}}


def test_openslo_v1_a_target_is_a_share_and_for_sloth_v1_and_pyrra_v1alpha1_a_percentage(draft):
    ratio = {"ratio": {"total": {"metric": 'requests{job="c"}'}}}
    files = {
        "a.json": _object("openslo/v1", "SLO", "availability", service="a", objectives=[{"target": 0.995}]),
        "b.json": {"version": "prometheus/v1", "service": "b", "slos": [{"name": "uptime", "objective": 99.5}]},
        "c.json": _object("pyrra.dev/v1alpha1", "ServiceLevelObjective", "c", target="99.5", indicator=ratio),
    }
    assert [flow["slo"]["availability"] for flow in draft("auto", files)["flows"].values()] == ["99.5%"] * 3
