"""Each kind of rule fires in its failure and is quiet otherwise, by `promtool test rules`.

Series have one sample a minute, the default of Prometheus. `0+600x60` counts 10 requests a second for an hour.
Each has all labels of the nearest recorded series; an empty value drops one.
"""

import json
import re
import subprocess
from pathlib import Path

import pytest
import yaml

from archlint.knowledge.metrics.mapping import built_in_mapping
from tests.support.recording import as_exported, selector

pytestmark = pytest.mark.tier("ci")

HTTP = "http_server_request_duration_seconds"
PAGE, TICKET, DOWN, STOPPED = "ErrorBudgetBurnsPage", "ErrorBudgetBurnsTicket", "EntryIsDown", "RequestsHaveStopped"
UNMEASURED, NO_BUCKET = "ObjectiveIsNotMeasured", "LatencyBucketIsMissing"
UP = 'up{job="web"}'
ROUTE_LABELS = {label for convention in built_in_mapping().conventions for label in convention.routes}
ONE_CONVENTION = 'metrics.convention = "opentelemetry"'
"""For tests of hours: promtool parses each alternative again in each minute."""


def shop(slo="99.9%", web="{replicas: 3}"):
    return f"services: {{web: {web}}}\nflows: {{buy: {{entry: web, slo: {slo}}}}}"


def requests(good, bad=None, labels='job="web"'):
    series = {"200": good, "500": bad}
    return {
        f'{HTTP}_count{{{labels}, http_response_status_code="{code}"}}': values
        for code, values in series.items()
        if values
    }


def histogram(within, name=HTTP, labels='job="web"', minutes=90):
    """600 requests a minute; `within` has how many of them lie in each bucket."""
    buckets = {f'{name}_bucket{{{labels}, le="{le}"}}': count for le, count in {**within, "+Inf": 600}.items()}
    return {series: f"0+{count}x{minutes}" for series, count in {**buckets, f"{name}_count{{{labels}}}": 600}.items()}


def exported(series):
    """`code` is a team's own name for the label of the status."""
    metric, _, rest = series.partition("{")
    labels = {label: json.loads(value) for label, value in re.findall(r'(\w+)=("(?:\\.|[^"])*")', rest)}
    renamed = {"code": labels.pop("code")} if "code" in labels else {}
    return selector(as_exported(metric, **labels) | renamed)


@pytest.fixture
def promtool(program):
    def run(*arguments):
        done = subprocess.run([program("promtool"), *arguments], capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr

    return run


@pytest.fixture
def fires(promtool, archlint):
    """Asserts which alerts fire: `cases` are series, each with the names that fire at some minutes."""

    def test(manifest, *cases, command="slo", configuration=""):
        arguments = ("--format", "prometheus", "-o", "rules.yaml") if command == "slo" else ("-o", "pages")
        archlint(manifest, *command.split(), *arguments, configuration=configuration)
        tests = [
            {
                "interval": "1m",
                "input_series": [{"series": exported(name), "values": values} for name, values in series.items()],
                "promql_expr_test": [
                    {
                        "expr": 'group by (alertname) (ALERTS{alertstate="firing"})',
                        "eval_time": f"{minute}m",
                        "exp_samples": [{"labels": f'{{alertname="{name}"}}', "value": 1} for name in names],
                    }
                    for minute, names in expected.items()
                ],
            }
            for series, expected in cases
        ]
        rules = "rules.yaml" if command == "slo" else "pages/alerts.yaml"
        text = yaml.safe_dump({"rule_files": [rules], "tests": tests})
        Path("test.yaml").write_text(text)
        # promtool compiles each pattern again in each minute. Those of a label that no series has leave nothing out.
        for label in ROUTE_LABELS - set(re.findall(r"(\w+)=", text)):
            Path(rules).write_text(re.sub(rf', {label}!~"[^"]+"', "", Path(rules).read_text()))
        promtool("test", "rules", "test.yaml")

    return test


def test_the_queries_of_a_page_show_each_route_and_node_as_they_are_printed(promtool, archlint):
    manifest = shop("{availability: 99%, latency_p99: 1s}") + "\ndatastores: {db: {technology: postgresql}}"
    pages = archlint(manifest, "runbook", "--of", "web", "--of", "db")
    blocks = re.findall(r"```promql\n(.*?)```", pages, re.DOTALL)
    failing, slow, *others, nodes = blocks
    buy, probe = (f'job="web", http_route="{route}"' for route in ("/buy", "/healthz"))
    series = requests("0+540x10", "0+60x10", buy) | requests("0+6000x10", labels=probe)
    series |= {f'{HTTP}_bucket{{{buy}, le="{bound}"}}': "0+600x10" for bound in ("2", "+Inf")}
    series |= {'pg_up{instance="db-0"}': "1x10", 'pg_up{instance="db-1"}': "0x10"}
    expected = {query: {} for query in others} | {
        f"round(100 * ({failing}))": {'{http_route="/buy"}': 10, '{http_route="/healthz"}': 0},
        f"round(100 * {slow})": {'{http_route="/buy"}': 198},  # 99% of the bucket from 0s to 2s
        nodes: {'pg_up{instance="db-0"}': 1, 'pg_up{instance="db-1"}': 0},
    }
    checks = [
        {
            "expr": query,
            "eval_time": "10m",
            "exp_samples": [{"labels": labels, "value": value} for labels, value in samples.items()],
        }
        for query, samples in expected.items()
    ]
    inputs = [{"series": name, "values": values} for name, values in series.items()]
    test = {"interval": "1m", "input_series": inputs, "promql_expr_test": checks}
    Path("test.yaml").write_text(yaml.safe_dump({"tests": [test]}))
    promtool("test", "rules", "test.yaml")


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("command", ["slo", "runbook"])
@pytest.mark.parametrize(
    "labels", ['job="web"', 'job="shop/web"', 'job="collector", exported_job="web"', 'service_name="web"']
)
def test_failures_page_however_opentelemetry_reaches_prometheus(fires, labels, command):
    others = requests("0+0x60", "0+600x60", labels.replace("web", "web-admin"))
    fires(
        shop(),
        (requests("0+480x60", "0+120x60", labels), {40: [PAGE, TICKET]}),
        (requests("0+600x60", None, labels) | others, {40: []}),
        command=command,
    )


def test_the_speed_of_the_burn_decides_between_page_and_ticket(fires):
    # 0.1% are allowed. A page needs 0.6% for six hours, a ticket 0.1% for three days.
    fires(
        shop(),
        (requests("0+9991x90", "0+9x90"), {90: []}),
        (requests("0+9950x90", "0+50x90"), {90: [TICKET]}),
        (requests("0+9930x90", "0+70x90"), {90: [PAGE, TICKET]}),
        configuration=ONE_CONVENTION,
    )


def test_a_page_ends_soon_after_the_failures_and_a_blip_wakes_nobody(fires):
    outage = requests("0+600x360 216000+0x10 216600+600x60", "0+0x360 0+600x10 6000+0x60")
    blip = requests("0+600x420", "0+0x360 100+0x60")
    fires(
        shop(), (outage, {360: [], 367: [PAGE, TICKET], 410: [TICKET]}), (blip, {365: []}), configuration=ONE_CONVENTION
    )


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("window", ["10m", "1h", "12h", "7d", "90d"])
def test_a_service_that_meets_its_objective_is_quiet_in_any_window(fires, window):
    fires(
        shop(f"{{availability: 99.9%, window: {window}}}"),
        (requests("0+9991x40", "0+9x40"), {40: []}),
        (requests("0+9985x40", "0+15x40"), {40: [TICKET]}),
        (requests("0+9000x40", "0+1000x40"), {40: [PAGE, TICKET]}),
        configuration=ONE_CONVENTION,
    )


def test_a_latency_is_judged_with_any_buckets(fires):
    old = "http_server_duration_milliseconds"
    fires(
        shop("{latency_p99: 400ms}"),
        (histogram({"0.25": 597, "0.5": 600}), {60: []}),
        (histogram({"0.25": 300, "0.5": 300, "1.0": 600}), {60: [PAGE, TICKET]}),
        (histogram({"0.5": 600}), {60: [NO_BUCKET]}),
        (histogram({"0.25": 300, "0.4": 600, "0.5": 600}), {60: []}),
        (histogram({"0.25": 300, "0.4": 300, "0.5": 600}), {60: [PAGE, TICKET]}),
        # During a deploy, only some instances have the new bucket.
        (histogram({"0.25": 600, "0.5": 600}) | histogram({"0.4": 600}, labels='job="web", pod="new"'), {60: []}),
        configuration=ONE_CONVENTION,
    )
    fires(
        shop("{latency_p99: 400ms}"),
        (histogram({"0.25": 300, "0.5": 600}), {60: [NO_BUCKET]}),
        (histogram({"250.0": 600, "500.0": 600}, old), {60: []}),
        (histogram({"250": 300, "500": 300, "1e+06": 600}, old), {60: [PAGE, TICKET]}),
        (requests("0+600x60"), {60: [UNMEASURED]}),
    )


def test_missing_metrics_open_a_ticket_and_wake_nobody(fires):
    fires(shop(), ({UP: "1x60"}, {20: [], 60: [UNMEASURED]}), ({"shop_other": "1x60"}, {60: [UNMEASURED]}))


@pytest.mark.parametrize("command", ["slo", "runbook"])
def test_all_instances_down_page(fires, command):
    ended = requests("0+600x30")
    available = 'kube_deployment_status_replicas_available{deployment="web"}'
    fires(
        shop(web="{}"),
        (ended | {UP: "1x30 0x30"}, {30: [], 34: [DOWN], 55: [DOWN]}),
        (ended, {30: [], 40: [DOWN], 55: [DOWN]}),
        (requests("0+600x30 18000+0x30") | {available: "3x30 0x30"}, {34: [DOWN], 55: [DOWN]}),
        (requests("0+600x60") | {'up{job="web", instance="a"}': "0x60", UP: "1x60"}, {55: []}),
        command=command,
    )


def test_a_long_outage_pages_until_it_ends(fires):
    fires(
        shop(), (requests("0+600x30 _x180 0+600x20"), {200: [DOWN, UNMEASURED], 220: []}), configuration=ONE_CONVENTION
    )


def test_requests_that_stop_page_but_a_quiet_night_does_not(fires):
    alive = {UP: "1x200"}
    fires(
        shop(),
        (requests("0+600x60 36000+0x120 36600+600x20") | alive, {60: [], 72: [STOPPED], 170: [STOPPED], 190: []}),
        (requests("0+600x30 18010+10x30 18310+0x60") | alive, {75: [], 120: []}),
        # After a restart there is no series until the first request.
        (requests("0+6x30") | alive, {50: []}),
        (requests("0+6x30") | {'target_info{job="web"}': "1x60"}, {50: []}),
        configuration=ONE_CONVENTION,
    )


@pytest.mark.parametrize("web", ["{replicas: {min: 0, max: 5}}", "{technology: cloud-run}"])
def test_a_service_may_scale_to_zero(fires, web):
    fires(shop(web=web), (requests("0+6x30") | {UP: "1x30 0x90"}, {120: []}))


@pytest.mark.tier("ci", one_in=5)
@pytest.mark.parametrize(
    ("web", "configuration", "counter", "failed"),
    [
        ("{}", "", 'http_server_duration_milliseconds_count{job="web"', 'http_status_code="503"'),
        ("{}", "", 'http_request_duration_seconds_count{job="web"', 'status_code="500"'),
        ("{}", "", 'http_request_duration_seconds_count{job="web", status_code=""', 'code="500"'),
        ("{}", "", 'flask_http_request_duration_seconds_count{job="web"', 'status="500"'),
        ("{}", """failed = 'status="429"'""", 'http_requests_total{job="web"', 'status="429"'),
        ("{technology: spring-boot}", "", 'http_server_requests_seconds_count{application="web"', 'status="500"'),
        ("{technology: envoy}", "", 'envoy_http_downstream_rq_xx{job="web"', 'envoy_response_code_class="5"'),
        ("{technology: grpc}", "", 'grpc_server_handled_total{job="web"', 'grpc_code="Unavailable"'),
        ("{technology: grpc}", "", 'rpc_server_call_duration_seconds_count{job="web"', 'error_type="INTERNAL"'),
        ("{technology: grpc}", "", 'rpc_server_duration_milliseconds_count{job="web"', 'rpc_grpc_status_code="14"'),
        ("{}", 'convention = "istio"', 'istio_requests_total{reporter="destination", '
         'destination_canonical_service="web"', 'response_code="503"'),
        ("{}", 'convention = "linkerd"', 'response_total{direction="inbound", deployment="web"',
         'classification="failure"'),
        ("{}", 'convention = "ingress-nginx"', 'nginx_ingress_controller_requests{exported_service="web"',
         'status="502"'),
        ("{}", """requests = "hits_total"\nfailed = 'ok="no"'\nservice = 'app="$name"'""", 'hits_total{app="web"',
         'ok="no"'),
        ("{}", 'components.web.name = "front.v2"\nrename.http_response_status_code = "code"',
         f'{HTTP}_count{{job="front.v2", http_response_status_code=""', 'code="500"'),
    ],
)  # fmt: skip
def test_other_names_of_metrics(fires, web, configuration, counter, failed):
    label = failed.partition("=")[0]
    only_failures_have_it = label == "error_type"
    healthy = {f"{counter}}}" if only_failures_have_it else f'{counter}, {label}="0"}}': "0+600x40"}
    fires(
        shop(web=web),
        (healthy, {40: []}),
        ({f'{counter}, {label}=""}}': "0+600x40"}, {40: [] if only_failures_have_it else [UNMEASURED]}),
        (healthy | {f"{counter}, {failed}}}": "0+60x40"}, {40: [PAGE, TICKET]}),
        configuration=f"[metrics]\n{configuration}",
    )


def test_labels_narrow_the_series_to_an_environment_and_to_a_flow(fires):
    def route(name, env):
        return f'job="web", env="{env}", http_route="{name}"'

    healthy = requests("0+600x40", None, route("/buy", "prod"))
    fires(
        shop(),
        (healthy | requests(None, "0+60x40", route("/buy", "test")), {40: []}),
        (healthy | requests(None, "0+60x40", route("/look", "prod")), {40: []}),
        (healthy | requests(None, "0+60x40", route("/buy", "prod")), {40: [PAGE, TICKET]}),
        configuration="""[metrics]\nlabels = 'env="prod"'\nflows.buy = 'http_route="/buy"'""",
    )


def watched(signals):
    """Cases: all series healthy, and for each alert its series failing. A number is a gauge, `+n` a counter."""

    def values(value):
        if not isinstance(value, str):
            return f"{value:.1f}+0x40"
        return f"0{value}x40" if value[0] == "+" else value

    def labelled(series):
        return series if "{" in series else f'{series}{{instance="x:9100"}}'

    healthy = {labelled(series): values(good) for _, series, good, _ in signals if good is not None}
    failing = [
        (healthy | {labelled(series): values(bad)}, {40: [f"x_{alert}"] if alert else []})
        for alert, series, _, bad in signals
        if bad is not None
    ]
    return [(healthy, {40: []}), *failing, ({"shop_other": "1x40"}, {40: ["x_is_not_measured"]})]


FSYNC = 'etcd_disk_wal_fsync_duration_seconds_bucket{instance="x", le="%s"}'
EVICTED = "entries_that_are_evicted_because_memory_is_full"
SIGNALS = {
    "networks: {x: {technology: alb}}": [
        ("healthy_targets", 'aws_applicationelb_healthy_host_count_minimum{load_balancer="app/x/1"}', 3, 0),
        ("errors_of_the_balancer_itself", 'aws_applicationelb_httpcode_elb_5_xx_count_sum{load_balancer="x"}', None, 9),
    ],
    "networks: {x: {technology: envoy}}": [
        ("healthy_hosts_of_the_smallest_upstream", 'envoy_cluster_membership_healthy{job="x"}', 3, 0),
    ],
    "networks: {x: {technology: haproxy}}": [
        ("", 'haproxy_backend_active_servers{instance="x", proxy="stats"}', 0, None),
        ("backends_that_have_lost_all_servers", "haproxy_backend_active_servers", 3, "3x20 0x20"),
        ("requests_that_wait", "haproxy_backend_current_queue", 0, 5),
    ],
    "networks: {x: {technology: pgbouncer}}": [
        ("clients_that_wait_for_a_connection", "pgbouncer_pools_client_waiting_connections", 2, 50),
        ("longest_wait", "pgbouncer_pools_client_maxwait_seconds", 0, 20),
    ],
    "datastores: {x: {technology: cassandra}}": [
        ("whether_each_node_is_active", "cassandra_endpoint_active", 1, 0),
        ("requests_without_enough_replicas", "cassandra_client_request_unavailable_exceptions_total", "+0", "+9"),
        ("requests_that_time_out", "cassandra_client_request_timeouts_total", "+1", "+600"),
    ],
    "datastores: {x: {technology: consul, nodes: 3}}": [
        ("whether_it_has_a_leader", "consul_raft_leader", 1, 0),
        ("voters", "consul_raft_peers", 3, 2),
    ],
    "datastores: {x: {technology: dynamodb}}": [
        ("", 'aws_dynamodb_consumed_read_capacity_units_sum{table_name="x"}', 50, None),
        ("throttled_requests", 'aws_dynamodb_throttled_requests_sum{table_name="x"}', None, 4),
        ("errors_of_the_service", 'aws_dynamodb_system_errors_sum{table_name="x"}', None, 4),
    ],
    "datastores: {x: {technology: elasticsearch, nodes: 3}}": [
        ("shards_without_a_node", "elasticsearch_cluster_health_unassigned_shards", 0, 2),
        ("nodes_that_answer", "elasticsearch_cluster_health_number_of_nodes", 3, 2),
        ("requests_that_are_refused", "elasticsearch_thread_pool_rejected_count", "+0", "+9"),
    ],
    "datastores: {x: {technology: etcd, nodes: 3}}": [
        ("members_without_a_leader", "etcd_server_has_leader", 1, 0),
        ("time_of_a_write_to_disk_p99", FSYNC % "0.008", "+100", "+10"),
        ("", FSYNC % "0.064", "+100", None),
        ("", FSYNC % "+Inf", "+100", None),
        ("size_of_the_database", "etcd_mvcc_db_total_size_in_bytes", 1e8, 1.9e9),
    ],
    "datastores: {x: {technology: mongodb}}": [
        ("health_of_the_worst_member", "mongodb_rs_members_health", 1, 0),
        ("free_connections", 'mongodb_ss_connections{instance="x", conn_type="available"}', 800, 10),
        ("whether_each_node_answers", "mongodb_up", 1, 0),
    ],
    "datastores: {x: {technology: mysql, nodes: 2, rpo: 10s, connections: {max: 100}}}": [
        ("connections_in_use", "mysql_global_status_threads_connected", 70, 80),
        ("queries_at_work", "mysql_global_status_threads_running", 5, 60),
        ("replication_lag", "mysql_slave_status_seconds_behind_master", 1, 30),
        ("replication_lag", 'mysql_slave_status_seconds_behind_source{instance="x2"}', None, 30),
    ],
    "datastores: {x: {technology: mariadb, nodes: 2, rpo: 10s}}": [
        ("connections_in_use", "mysql_global_status_threads_connected", 110, 120),  # of 151
        ("", "mysql_global_status_threads_running", 5, None),
        ("replication_lag", "mysql_slave_status_seconds_behind_master", 1, 30),
    ],
    "datastores: {x: {technology: mysql, nodes: 1, rpo: 1h, connections: {max: 100}}}": [
        ("", "mysql_global_status_threads_connected", 70, None),
        ("", "mysql_global_status_threads_running", 5, None),
    ],
    "datastores: {x: {technology: postgresql, nodes: 2, rpo: 10s}}": [
        ("connections_in_use", "pg_stat_activity_count", 70, 80),
        ("longest_transaction", "pg_stat_activity_max_tx_duration", 2, 400),
        ("replication_lag", "pg_replication_lag_seconds", 1, 30),
    ],
    "datastores: {x: {technology: redis}}": [
        (EVICTED, "redis_evicted_keys_total", "+0", "+9"),
        ("whether_each_node_answers", "redis_up", 1, 0),
    ],
    "datastores: {x: {technology: valkey}}": [
        (EVICTED, 'redis_evicted_keys_total{job="x-exporter", instance="192.0.2.1:9121"}', "+0", "+9"),
        ("whether_each_node_answers", 'redis_up{job="x-exporter", instance="192.0.2.1:9121"}', 1, 0),
    ],
    "datastores: {x: {technology: zookeeper, nodes: 3}}": [
        ("leaders", "zk_server_leader", 1, 0),
        ("nodes_that_answer", "zk_up", 3, 2),
    ],
    # A cache that is full and evicts is healthy.
    **{
        f"caches: {{x: {{technology: {name}, memory: {{size: 1GB}}, hit_ratio: 95%}}}}": [
            ("", "redis_memory_used_bytes", 9.9e8, None),
            ("", "redis_evicted_keys_total", "+9", None),
            ("", "redis_keyspace_hits_total", "+95", None),
            ("hit_ratio", "redis_keyspace_misses_total", "+5", "+50"),
        ]
        for name in ("redis", "valkey")
    },
    "caches: {x: {technology: memcached}}": [
        ("whether_each_node_answers", "memcached_up", 1, 0),
        ("", "memcached_items_evicted_total", "+9", None),
    ],
    "brokers: {x: {technology: kafka, nodes: 3}}": [
        ("brokers_that_answer", "kafka_brokers", 3, 2),
        ("partitions_with_a_missing_copy", "kafka_topic_partition_under_replicated_partition", 0, 1),
        ("messages_that_wait", "kafka_consumergroup_lag", 50, 20000),
    ],
    "brokers: {x: {technology: kinesis}}": [
        ("throttled_writes", 'aws_kinesis_write_provisioned_throughput_exceeded_average{stream_name="x"}', 0, 1),
        ("throttled_reads", 'aws_kinesis_read_provisioned_throughput_exceeded_average{stream_name="x"}', 0, 1),
    ],
    "brokers: {x: {technology: rabbitmq}}": [
        ("nodes_that_block_publishers_because_memory_is_full", "rabbitmq_alarms_memory_used_watermark", 0, 1),
        ("nodes_that_block_publishers_because_the_disk_is_full", "rabbitmq_alarms_free_disk_space_watermark", 0, 1),
        ("messages_that_wait", 'rabbitmq_queue_messages_ready{instance="x", job="a", queue="q"}', 6000, 20000),
        ("", 'rabbitmq_queue_messages_ready{instance="x", job="b", queue="", vhost=""}', 6000, None),  # the same
    ],
    "services: {x: {technology: lambda, replicas: {min: 1, max: 9}}}": [
        ("invocations_that_fail", 'aws_lambda_errors_sum{function_name="x"}', 0, 3),
        ("throttled_invocations", 'aws_lambda_throttles_sum{function_name="x"}', 0, 3),
    ],
    "services: {x: {replicas: 3, scheduling: {spread: zone}, memory: {limit: 1GB}}}": [
        ("instances_that_are_ready", 'kube_pod_status_ready{condition="true", pod="x-1"}', 3, 2),
        ("memory_of_an_instance", 'container_memory_working_set_bytes{container="x"}', 5e8, 9.5e8),
        ("restarts_in_the_last_10_minutes", 'kube_pod_container_status_restarts_total{pod="x-1"}', "+0", "+1"),
    ],
    "services: {x: {replicas: 3, restart: always}}": [
        ("instances_that_are_ready", 'up{job="x"}', 3, 2),
        ("restarts_in_the_last_10_minutes", 'process_start_time_seconds{job="x"}', "+0", "+60"),
        ("probes_that_succeed", "probe_success", None, 0),
    ],
    "externals: {x: {}}": [
        ("probes_that_succeed", "probe_success", 1, 0),
        ("time_of_a_probe", "probe_duration_seconds", 0.2, 3),
    ],
    "jobs: {x: {every: 5m, scheduling: {priority: low}}}": [
        ("time_since_its_last_success", 'kube_cronjob_status_last_successful_time{cronjob="x"}', "+60", "+0"),
        ("", 'kube_job_status_failed{job_name="x-1"}', 1, None),
        ("runs_at_work", 'kube_cronjob_status_active{cronjob="x"}', 1, 2),
    ],
    "jobs: {x: {every: 5m}}": [("time_since_its_last_success", 'push_time_seconds{job="x"}', "+60", "+0")],
}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("manifest", SIGNALS)
def test_what_a_page_looks_at(fires, manifest):
    fires(manifest, *watched(SIGNALS[manifest]), command="runbook")


@pytest.mark.parametrize(
    ("broker", "alert", "series"),
    [
        ("kafka", "messages_of_q_that_wait", 'kafka_consumergroup_lag{topic="q", consumergroup="a\\"b"}'),
        ("rabbitmq", "messages_of_q_that_wait", 'rabbitmq_detailed_queue_messages_ready{queue="q"}'),
        ("sqs", "age_of_the_oldest_message_of_q", 'aws_sqs_approximate_age_of_oldest_message_maximum{queue_name="q"}'),
    ],
)
def test_a_consumer_that_falls_behind(fires, broker, alert, series):
    manifest = f"""
        services: {{x: {{consumes: [{{from: bus/q, group: 'a"b', max_lag: 100s}}]}}}}
        brokers: {{bus: {{technology: {broker}, topics: {{q: {{load: {{peak: 1/s}}}}}}}}}}"""
    fires(manifest, *watched([(alert, series, 90, 110)]), command="runbook --of x")


@pytest.mark.parametrize(
    ("broker", "waiting", "left"),
    [
        ("kafka", "kafka_consumergroup_lag", "kafka_consumergroup_current_offset"),
        ("rabbitmq", "rabbitmq_queue_messages_ready", "rabbitmq_channel_messages_acked_total"),
    ],
)
def test_a_backlog_without_a_stated_rate_and_a_lost_consumer(fires, broker, waiting, left):
    manifest = f"""
        services: {{x: {{consumes: [{{from: bus/q, group: g, max_lag: 100s}}]}}}}
        brokers: {{bus: {{technology: {broker}, topics: {{q: {{}}}}}}}}"""
    labels = '{topic="q", consumergroup="g"}' if broker == "kafka" else '{queue="q"}'
    consumers = "kafka_consumergroup_members" if broker == "kafka" else "rabbitmq_queue_consumers"
    signals = [
        ("time_that_the_waiting_messages_of_q_need", waiting + labels, 90, 110),
        ("time_that_the_waiting_messages_of_q_need", left + labels, "+60", "+0"),
        ("does_not_consume_bus_q_g", consumers + labels, 2, "2x20 0x20"),
    ]
    fires(manifest, *watched(signals), command="runbook --of x")


def test_the_only_exporter_is_taken_until_there_is_a_second(fires):
    def exporter(job, values):
        return {
            f'nginx_up{{job="{job}", instance="{job}:1"}}': values,
            f'up{{job="{job}", instance="{job}:1"}}': "1x40",
        }

    lost = "x_whether_each_node_answers"
    fires(
        "networks: {x: {technology: nginx}}",
        (exporter("a", "1x40"), {40: []}),
        (exporter("a", "1x20 0x20"), {24: [lost]}),
        (exporter("a", "1x20"), {20: []}),
        ({'nginx_up{job="a", instance="a:1"}': "1x20"}, {40: [lost]}),
        (exporter("a", "1x40") | exporter("b", "0x40"), {40: ["x_is_not_measured"]}),
        (exporter("x", "1x40") | exporter("b", "0x40"), {40: []}),
        command="runbook",
    )


@pytest.mark.parametrize(
    ("name", "fields", "series"),
    [
        ("pg_exporter", "{}", 'pg_up{job="stores"}'),
        ("x_exporter", "{depends_on: [{'on': db, phase: control, required: false}]}", 'pg_up{job="stores"}'),
        ("node_exporter", "{}", 'up{job="node"}'),
        ("nodeexporter", "{}", 'up{job="node"}'),
        ("db_metrics", "{depends_on: [{'on': db, phase: control, required: false}]}", 'pg_up{job="db"}'),
    ],
)
def test_an_exporter_that_delivers_is_measured(fires, name, fields, series):
    fires(
        f"services: {{{name}: {fields}}}\ndatastores: {{db: {{technology: postgresql}}}}",
        ({series: "1x35"}, {35: []}),
        ({"shop_other": "1x35"}, {35: [f"{name}_is_not_measured"]}),
        command=f"runbook --of {name}",
    )


def test_probes_hide_neither_failures_nor_silence(fires):
    probes = requests("0+60000x80", None, 'job="web", http_route="/healthz"') | {UP: "1x80"}
    fires(
        shop(),
        (probes | requests("0+594x60", "0+6x60"), {60: [PAGE, TICKET]}),
        (probes | requests("0+600x60 36000+0x20"), {75: [STOPPED]}),
    )


def test_a_service_that_has_had_only_probes_is_measured(fires):
    probes = histogram({"0.5": 600}, labels='job="web", http_route="/healthz"')
    fires(shop("{availability: 99%, latency_p99: 1s}"), (probes, {35: []}), command="runbook")


def test_a_queue_that_no_message_has_left(fires):
    manifest = """
        services: {x: {consumes: [{from: bus/q, max_lag: 100s}]}}
        brokers: {bus: {technology: rabbitmq, topics: {q: {}}}}"""
    ready, stuck = 'rabbitmq_queue_messages_ready{queue="q"}', "x_time_that_the_waiting_messages_of_q_need"
    fires(manifest, ({ready: "0x35 5x10"}, {35: [], 45: [stuck]}), command="runbook --of x")


def test_what_callers_see_of_a_component(fires):
    manifest = "services: {web: {calls: [{to: x, timeout: 500ms}]}}\nexternals: {x: {}, xmail: {}}"
    client, labels = "http_client_request_duration_seconds", 'server_address="api.x.example"'
    # All answers take 250 to 500ms: their p99 is interpolated to 497ms, and 400ms are the limit.
    healthy = histogram({"0.25": 0, "0.5": 600}, client, labels)
    fires(
        manifest,
        (healthy | {f'{client}_count{{server_address="xmail.example", error_type="500"}}': "0+60x40"}, {40: []}),
        (healthy | {f'{client}_count{{{labels}, error_type="timeout"}}': "0+60x40"}
         | {f'{client}_bucket{{{labels}, error_type="timeout", le="0.5"}}': "0+60x40"},
         {40: ["x_share_of_calls_to_it_that_fail"]}),
        (histogram({"0.25": 0, "0.5": 500, "1": 600}, client, labels), {40: ["x_p99_that_its_callers_see"]}),
        command="runbook --of x",
    )  # fmt: skip


def test_a_service_behind_the_entry(fires):
    manifest = "services: {web: {calls: [x]}, x: {latency: {p99: 200ms}}}\nflows: {buy: {entry: web, slo: 99.9%}}"
    good = 'job="x", http_response_status_code="200"'
    healthy = histogram({"0.25": 300, "0.5": 600}, labels=good)
    failed = 'job="x", http_response_status_code="500"'
    fires(
        manifest,
        (healthy, {40: []}),
        (healthy | histogram({"0.5": 600}, labels=failed), {40: ["x_share_of_requests_that_fail"]}),
        (histogram({"0.25": 300, "0.5": 300}, labels=good), {40: ["x_p99_of_its_answers"]}),
        command="runbook --of x",
    )


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    ("owner", "others"),
    [
        ("{{ .Labels }} {{{ }}", ["404", "a-b", "A_B", "x" * 70, "x" * 71, "null"]),
        *((owner, []) for owner in ("' \" \\ $(x) $labels", "Zahlung 💳", "1e3", "no", "a: #c")),
    ],
)
def test_any_name_and_owner_is_valid_and_arrives_as_typed(archlint, promtool, owner, others):
    slo = {"availability": "99.9%", "latency_p99": "1s"}
    names = ["a.b", *others]
    manifest = {
        "system": {"name": "shop", "owner": owner},
        "services": {name: {"replicas": 2} for name in names},
        "flows": {name: {"entry": name, "slo": slo} for name in names},
    }
    archlint(manifest, "runbook", "-o", "pages")
    archlint(manifest, "slo", "--format", "prometheus", "-o", "rules.yaml")
    promtool("check", "rules", "--lint-fatal", "rules.yaml", "pages/alerts.yaml")
    expected = {
        "exp_labels": {"severity": "page", "component": "a.b", "team": owner},
        "exp_annotations": {"summary": "'a.b' has no ready instances, or has stopped reporting metrics"},
    }
    test = {
        "interval": "1m",
        "input_series": [{"series": 'up{job="a.b"}', "values": "0x5"}],
        "alert_rule_test": [{"eval_time": "5m", "alertname": DOWN, "exp_alerts": [expected]}],
    }
    Path("test.yaml").write_text(yaml.safe_dump({"rule_files": ["rules.yaml"], "tests": [test]}))
    promtool("test", "rules", "test.yaml")
