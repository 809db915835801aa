"""Values that the recordings do not have, such as weeks of data. Names and labels are those of `as_exported`."""

import math

from tests.support.recording import as_exported, selector

END = 1_793_491_200
"""2026-11-01, 00:00 UTC."""
HOUR, DAY = 3_600, 86_400
HTTP, CLIENT = "http_server_request_duration_seconds", "http_client_request_duration_seconds"
SPIKE = END - 23 * DAY + 13 * HOUR + 7 * 60 + 30
SECONDS = (0.05, 0.1, 0.25, 0.5, 1)
MILLISECONDS = (50, 100, 250, 500, 1000)


def gauge(name, value, /, *, start=END - 2 * HOUR, end=END, every=15, **labels):
    """`value` is a number, or a function of the seconds since `start`."""
    series = selector(as_exported(name, **labels))
    for at in range(start, end + 1, every):
        yield f"{series} {value(at - start) if callable(value) else value} {at}\n"


def counter(name, rate, **labels):
    return gauge(name, lambda seconds: rate * seconds, **labels)


def histogram(name, rate, takes, bounds=(), **labels):
    """Each request takes the same time."""
    yield from counter(f"{name}_count", rate, **labels)
    yield from counter(f"{name}_sum", rate * takes, **labels)
    for bound in (*bounds, math.inf) if bounds else ():
        le = "+Inf" if bound == math.inf else str(bound)
        yield from counter(f"{name}_bucket", rate * (takes <= bound), le=le, **labels)


def month():
    """`month`: 100/s on average, 150/s at the top of a day, 400/s once for 90s; its two pods are replaced daily.

    `growing` has a tenth more each month, and `young` only the last 15 days.
    """
    bare = dict.fromkeys(as_exported(f"{HTTP}_count").keys() - {"__name__"}, "")  # long lines load slowly
    for day in range(30):
        start = END - (30 - day) * DAY
        counts = [0.0]
        for at in range(start, start + DAY, 15):
            rate = 400 if SPIKE <= at < SPIKE + 90 else 100 + 50 * math.sin(at / DAY * 2 * math.pi)
            counts.append(counts[-1] + rate * 15 / 2)
        for pod in "ab":
            labels = {"start": start, "end": start + DAY - 15, "job": "month", "instance": f"{pod}{day}"}
            yield from gauge(
                f"{HTTP}_count", lambda seconds, counts=counts: round(counts[seconds // 15]), **bare | labels
            )
            yield from gauge("up", 1, every=240, **labels)
    each_second = math.log(1.1) / (30.4375 * DAY)
    slowly = bare | {"start": END - 30 * DAY, "every": 120}
    yield from gauge(f"{HTTP}_count", lambda s: 50 * math.expm1(each_second * s) / each_second, job="growing", **slowly)
    yield from counter(f"{HTTP}_count", 100, job="young", start=END - 15 * DAY, every=120)
    yield from counter(f"{HTTP}_count", 7, job="retired", start=END - 20 * DAY, end=END - 20 * DAY + HOUR)
    days = {"start": END - 2 * DAY, "every": 240, "job": "archive"}
    yield from gauge("pg_database_size_bytes", lambda s: 5e10 + 2e4 * s, datname="shop", **days)
    # 240 messages arrive at once, a minute after a step of five, and leave with 4/s.
    queue = {"queue": "brief", "start": END - 5 * DAY, "end": END - 5 * DAY + HOUR}
    yield from gauge("rabbitmq_queue_messages_ready", lambda s: 4 * (720 - s) if 660 <= s < 720 else 0, **queue)
    yield from gauge("rabbitmq_channel_messages_acked_total", lambda s: 4 * min(60, max(0, s - 660)), **queue)
    # A consumer of 10/s stops for six hours, across the end of a day, and then takes all at once.
    group = {"topic": "audit", "partition": "0", "consumergroup": "archive", "start": END - 3 * DAY, "every": 120}

    def behind(seconds):
        return 10 * (seconds - 20 * HOUR) if 20 * HOUR < seconds < 26 * HOUR else 0

    yield from gauge("kafka_consumergroup_lag", behind, **group)
    yield from gauge("kafka_consumergroup_current_offset", lambda s: 10 * s - behind(s), **group)


def services():
    """Two hours."""
    for job in ("pods", "pods-again"):
        yield from histogram(HTTP, 60, 0.1, job=job, instance="a", service_name="twice")
    for replica in "01":
        yield from histogram(HTTP, 60, 0.1, job="paired", instance="a", prometheus_replica=replica)
    for namespace, rate in (("prod", 80), ("staging", 3)):
        yield from histogram(HTTP, rate, 0.1, job="staged", instance=namespace, namespace=namespace)
        yield from histogram(HTTP, rate, 0.1, job=f"{namespace}/pushed", instance=namespace)
    yield from histogram(HTTP, 12, 0.1, job="collector", exported_job="shop/collected", instance="c")
    yield from histogram("http_server_duration_milliseconds", 90, 40, job="moved", end=END - HOUR)
    yield from histogram(HTTP, 30, 0.02, job="moved", start=END - HOUR)
    yield from histogram(HTTP, 0, 0, job="idle")
    yield from gauge("up", 1, job="custom")
    for code, rate in (("200", 45), ("500", 5)):
        yield from histogram("shop_request_latency_ms", rate, 25, job="custom", code=code)
    yield from histogram(HTTP, 5, 0.1, job="it's\"} or vector(9) #\x7f.*")
    yield from histogram("rpc_server_duration_milliseconds", 25, 8, job="ledger", rpc_grpc_status_code="0")

    yield from histogram(HTTP, 50, 0.5, job="front")
    yield from histogram(CLIENT, 150, 0.07, SECONDS, job="front", server_address="api.shop.svc.cluster.local")
    yield from histogram(CLIENT, 10, 3, SECONDS, job="front", server_address="api.stripe.com")
    yield from histogram(HTTP, 150, 0.04, SECONDS, job="api")

    yield from histogram("http_client_duration_milliseconds", 20, 9, job="ledger", net_peer_name="")  # as of urllib
    yield from histogram(CLIENT, 30, 0.3, job="api", server_address="api.stripe.com")
    yield from histogram(CLIENT, 1, 0.1, job="spring", server_address="blog")

    spring = {"job": "apps", "application": "spring"}
    yield from histogram("http_server_requests_seconds", 38, 0.2, status="200", uri="/cart", **spring)
    yield from histogram("http_server_requests_seconds", 2, 0.2, status="503", uri="/pay", **spring)
    for pool, size, rate, hold in (("orders-pool", 10, 80, 0.015), ("HikariPool-2", 5, 4, 0.3)):
        yield from gauge("hikaricp_connections_max", size, pool=pool, **spring)
        yield from histogram("hikaricp_connections_usage_seconds", rate, hold, pool=pool, **spring)

    spans = {"service_name": "traced", "status_code": "STATUS_CODE_UNSET"}
    for kind, rate in (("SPAN_KIND_SERVER", 20), ("SPAN_KIND_CLIENT", 70)):
        yield from counter("traces_span_metrics_calls_total", rate, span_kind=kind, **spans)
        yield from histogram("traces_span_metrics_duration_milliseconds", rate, 30, span_kind=kind, **spans)
    edge = {"client": "traced", "server": "catalog"}
    yield from counter("traces_service_graph_request_total", 5, **edge)
    yield from counter("traces_service_graph_request_failed_total", 0.05, **edge)
    yield from histogram("traces_service_graph_request_client_seconds", 5, 0.2, SECONDS, **edge)


def proxies():
    for source, target, rate in (("unknown", "cart", 40), ("cart", "stock", 20)):
        for reporter in ("destination", "source")[: 1 if source == "unknown" else 2]:
            ends = {"source_canonical_service": source, "destination_canonical_service": target, "reporter": reporter}
            for code, share in (("200", 0.99), ("503", 0.01)):
                labels = {**ends, "response_code": code}
                yield from counter("istio_requests_total", rate * share, **labels)
                takes = 120 if code == "200" else 900
                yield from histogram("istio_request_duration_milliseconds", rate * share, takes, MILLISECONDS, **labels)
    for direction, rate, more in (("inbound", 15, {}), ("outbound", 45, {"dst_deployment": "votes"})):
        labels = {"direction": direction, "deployment": "emoji", **more}
        yield from counter("response_total", rate, classification="success", **labels)
        yield from histogram("response_latency_ms", rate, 70, MILLISECONDS, **labels)
    yield from counter("nginx_ingress_controller_requests", 33, exported_service="blog", status="200")
    name = "nginx_ingress_controller_request_duration_seconds"
    yield from histogram(name, 33, 0.3, SECONDS, exported_service="blog", status="200")
    yield from counter("envoy_cluster_upstream_rq_xx", 7, envoy_cluster_name="legacy", envoy_response_code_class="2")
    yield from histogram("envoy_cluster_upstream_rq_time", 7, 60, MILLISECONDS, envoy_cluster_name="legacy")
    yield from gauge("kube_deployment_spec_replicas", 6, deployment="stock")
    yield from gauge("kube_deployment_spec_replicas", 4, deployment="cart")
    yield from gauge("kube_horizontalpodautoscaler_spec_min_replicas", 2, horizontalpodautoscaler="cart")
    yield from gauge("kube_horizontalpodautoscaler_spec_max_replicas", 9, horizontalpodautoscaler="cart")


def stores():
    yield from gauge("mysql_global_variables_max_connections", 151, job="maria-exporter")
    yield from gauge("mysql_global_status_threads_connected", 140, job="maria-exporter")
    yield from gauge("mysql_slave_status_seconds_behind_master", 2, job="maria-exporter")
    for node in "ab":  # each is the replica of the other
        yield from gauge("mysql_slave_status_sql_delay", 0, job="maria-exporter", instance=node)
        for command, rate in (("insert", 60), ("update", 40), ("show_status", 5)):
            labels = {"command": command, "job": "maria-exporter", "instance": node}
            yield from counter("mysql_global_status_commands_total", rate, **labels)
    bulk = {"datname": "shop", "instance": "bulk:9187"}
    yield from gauge("pg_database_size_bytes", lambda s: 5e10 + 2e4 * s, **bulk)
    yield from counter("pg_stat_database_tup_inserted", 5000, **bulk)
    yield from counter("pg_stat_database_xact_commit", 50, **bulk)
    yield from gauge("pg_replication_lag_seconds", 0, instance="bulk:9187")

    yield from histogram("db_client_connection_use_time_seconds", 10, 0.35, job="patient")
    for job, totals, suffix in (("newer", "_totals", "_total"), ("older", "", "_total"), ("oldest", "", "")):
        yield from counter(f"pgbouncer_stats{totals}_sql_transactions_pooled_total", 40, job=job, database="shop")
        yield from counter(f"pgbouncer_stats{totals}_client_wait_seconds{suffix}", 8, job=job, database="shop")
        for name, size in (("shop", 4), ("pgbouncer", 2)):
            yield from gauge("pgbouncer_databases_pool_size", size, job=job, name=name, database=name)

    for job, other in (("pages", "mget"), ("mixed", "lrange")):
        yield from counter("redis_keyspace_hits_total", 750, job=job)
        yield from counter("redis_keyspace_misses_total", 250, job=job)
        yield from counter("redis_commands_total", 300, cmd="get", job=job)
        yield from counter("redis_commands_total", 100, cmd=other, job=job)

    yield from gauge("kafka_brokers", 3, job="kafka")
    yield from gauge("kafka_topic_partitions", 2, topic="orders.v1")
    yield from gauge("kafka_consumergroup_members", 2, consumergroup="billing")
    for partition, lag in (("0", 6000), ("1", -1)):
        labels = {"topic": "orders.v1", "partition": partition}
        yield from gauge("kafka_topic_partition_replicas", 3, **labels)
        yield from counter("kafka_topic_partition_current_offset", 100, **labels)
        yield from gauge("kafka_consumergroup_lag", lag, consumergroup="billing", start=END - HOUR, **labels)
        yield from counter("kafka_consumergroup_current_offset", 100, consumergroup="billing", **labels)
    yield from counter("rabbitmq_detailed_queue_messages_acked_total", 9, queue="mails")
    yield from gauge("rabbitmq_detailed_queue_consumers", 3, queue="mails")


def backlogs():
    """Two partitions get 10/s each. `stuck` stops at one for 20 minutes, then takes 30/s; `quiet` has a marker left."""

    def behind(seconds):
        return max(0, min(10 * (seconds - 1800), 12_000 - 20 * (seconds - 3000)))

    for group, lags in (("stuck", (behind, lambda _: 0)), ("quiet", (lambda _: 1, lambda _: 1))):
        for partition, lag in enumerate(lags):
            labels = {"topic": "jobs", "partition": str(partition), "consumergroup": group}
            rate = 10 if group == "stuck" else 0.001
            yield from gauge("kafka_consumergroup_lag", lag, **labels)
            yield from gauge(
                "kafka_consumergroup_current_offset", lambda s, lag=lag, rate=rate: 9 + int(rate * s) - lag(s), **labels
            )
    for vhost, rate in (("prod", 40), ("test", 1)):
        yield from counter("rabbitmq_queue_messages_published_total", rate, queue="audit", queue_vhost=vhost)
        yield from gauge("rabbitmq_queue_messages_ready", 2 * rate, queue="audit", vhost=vhost)


def clusters():
    """With the labels and the side traffic that these programs have in Kubernetes."""
    mesh = {"job": "envoy-stats", "namespace": "shop", "source_canonical_service": "unknown", "response_code": "200"}
    for status, rate in (("0", 45), ("5", 3), ("14", 2)):
        labels = {**mesh, "reporter": "destination", "destination_canonical_service": "quotes"}
        yield from counter("istio_requests_total", rate, request_protocol="grpc", grpc_response_status=status, **labels)
    labels = {**mesh, "reporter": "waypoint", "destination_canonical_service": "ambient"}
    yield from counter("istio_requests_total", 18, pod="waypoint-1", **labels)

    inbound = {"job": "linkerd-proxy", "direction": "inbound", "deployment": "books", "status_code": "200"}
    for port, route, rate, takes in (("7000", "default", 4, 80), ("7000", "probe", 1, 1), ("4191", "default", 1, 1)):
        labels = {**inbound, "target_port": port, "route_name": route}
        yield from counter("response_total", rate, classification="success", **labels)
        yield from histogram("response_latency_ms", rate, takes, MILLISECONDS, **labels)

    for uri, rate, takes in (("/owners", 3, 0.2), ("/actuator/health/**", 1, 0.002), ("/actuator/prometheus", 1, 0.01)):
        labels = {"job": "clinic", "uri": uri, "status": "200", "outcome": "SUCCESS"}
        yield from histogram("http_server_requests_seconds", rate, takes, **labels)
        yield from gauge("http_server_requests_seconds", takes, quantile="0.5", **labels)

    for pod in "ab":
        own = {"namespace": "ingress-nginx", "service": "ingress-nginx-controller-metrics", "pod": pod}
        for status, rate in (("200", 19), ("502", 1)):
            labels = {**own, "exported_namespace": "shop", "exported_service": "wiki", "status": status}
            yield from counter("nginx_ingress_controller_requests", rate, **labels)
        state = {"job": "kube-state-metrics", "instance": pod, "namespace": "shop"}
        yield from gauge("kube_deployment_spec_replicas", 3, deployment="wiki", **state)
        yield from gauge("kube_statefulset_replicas", 5, statefulset="books", **state)
    for cluster, rate in (("prod", 80), ("staging", 3)):
        yield from histogram(HTTP, rate, 0.1, job="federated", instance=cluster, cluster=cluster, namespace="shop")
    yield from gauge("mysql_slave_status_seconds_behind_source", 4, job="recent")
    yield from gauge("mysql_global_status_threads_connected", lambda s: 140 if s == 1815 else 20, job="recent")
