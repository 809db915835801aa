"""A limit gives the same answers, whichever way a manifest states it."""

from pathlib import Path

import pytest

from archlint.analysis.settings.meanings import defaults_of
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.catalogue import Catalogue
from archlint.plugin import stated
from archlint.queries.headroom import headroom
from archlint.queries.slo import objectives
from archlint.testing import TODAY, lint, whole


def request_of(text):
    return Request(today=TODAY, paths=("-",), stdin=whole(text).encode(), stdin_filename="archlint.yaml")


def findings(text, *codes):
    """As the command runs them: a check is skipped where the manifest has nothing for it."""
    report = run(request_of(text))
    assert not report.faults
    return [(found.code, found.severity.label, found.message) for found in report.findings if found.code in codes]


def walls(text):
    request = request_of(text)
    found = headroom(load_workspace(request).analyses, request, 10).limits
    return [(wall.component, wall.note) for wall in found if wall.resource == "connections"]


SIX_CALLERS = "The total comes from 6 'web' instances x 5 connections"
CONNECTIONS = ("LAW022", "LIM001", "LIM002", "LIM003")


def callers(replicas, pool="{size: 5}", to="db"):
    web = f"replicas: {replicas}, capacity: {{concurrency: 5, service_time: 50ms}}, calls: [{{to: {to}, pool: {pool}}}]"
    return f"services: {{web: {{{web}}}}}\nflows: {{browse: {{entry: web, peak: 300/s}}}}\n"


WAYS_TO_STATE_27 = [
    "connections: {max: 27}",
    "connections: {max: 30, reserve: 3}",
    "settings: {max_connections: 27}",
    "technology: postgresql, settings: {max_connections: 30, superuser_reserved_connections: 3}",
    "technology: postgresql, settings: {max_connections: 30, superuser_reserved_connections: 1, "
    "reserved_connections: 2}",
    "technology: postgresql, connections: {max: 27, reserve: 0}, settings: {max_connections: 500}",
    "technology: postgresql, settings: {command: 'postgres -c max_connections=27'}, connections: {reserve: 0}",
    "technology: rds, settings: {max_connections: '27'}",
    "technology: cloud-sql, mode: mysql, settings: {database_flags: max_connections=27}",
    "technology: mariadb, settings: {max-connections: 27}",
    "technology: redis, settings: {maxclients: 27}",
    "technology: memcached, settings: {command: memcached -c 27}",
    "technology: mongodb, settings: {net.maxIncomingConnections: 27}",
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize("store", WAYS_TO_STATE_27)
def test_a_limit_on_connections(store):
    stores = f"datastores: {{db: {{{store}}}}}\n"
    held = f"At full scale, connection pools can open 30 connections to 'db', but it accepts only 27. {SIX_CALLERS}"
    assert findings(callers(6) + stores, *CONNECTIONS) == [("LAW022", "error", held)]
    assert findings(callers(4) + stores, *CONNECTIONS) == []
    assert walls(callers(4) + stores) == [("db", "'db' allows 27 connections, enough for 5 'web' replicas")]
    unpooled = f"At full scale, callers can open 30 connections to 'db', but it accepts only 27. {SIX_CALLERS}"
    assert findings(callers(6, "none") + stores, *CONNECTIONS) == [("LAW022", "warning", unpooled)]


def test_a_reserve_that_nobody_stated_makes_only_a_warning():
    stores = "datastores: {db: {technology: postgresql, connections: {max: 30}}}\n"
    ((code, severity, message),) = findings(callers(6) + stores, *CONNECTIONS)
    assert (code, severity) == ("LAW022", "warning")
    assert message.endswith(f"it accepts only 27 (30 minus 3 reserved by default). {SIX_CALLERS}")


def test_callers_without_a_pool_count_against_the_default_of_the_technology():
    text = callers(30, "none") + "datastores: {db: {technology: postgresql}}\n"
    ((code, _, message),) = findings(text, *CONNECTIONS)
    assert (code, "150 connections" in message) == ("LIM002", True)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("logical", ["", "technology: mysql, "])
@pytest.mark.parametrize("server", ["connections: {max: 27}", "technology: rds-mysql, settings: {max_connections: 27}"])
@pytest.mark.parametrize("replicas", [4, 6, 30])
def test_a_logical_store_uses_the_connections_of_its_server(server, logical, replicas):
    direct = callers(replicas) + f"datastores: {{db: {{{server}}}}}\n"
    hosted = callers(replicas, to="orders") + f"datastores: {{db: {{{server}}}, orders: {{{logical}runs_on: [db]}}}}\n"
    assert findings(hosted, *CONNECTIONS) == findings(direct, *CONNECTIONS)
    assert walls(hosted) == walls(direct)
    assert not [question for question in lint(whole(hosted)).questions if "orders.connections" in question.path]


SERVER = "technology: postgresql, nodes: 1, capacity: {writes: 1000/s}, disk: {size: 100GB}, backup: none"


@pytest.mark.parametrize("stated", ["", ", load: {reads: 0/s, writes: 800/s}"])
def test_a_server_has_the_load_data_and_nodes_of_its_logical_stores(stated):
    def shop(first, second, stores):
        calls = f"[{{to: {first}, access: write, timeout: 1s}}, {{to: {second}, access: write, timeout: 1s}}]"
        flows = "flows: {buy: {entry: web, peak: 800/s, slo: 99.9%}}"
        return f"services: {{web: {{replicas: 3, calls: {calls}}}}}\ndatastores: {{{stores}}}\n{flows}\n"

    def at_stores(text):
        report = run(request_of(text))
        return {(found.code, found.path, found.severity) for found in report.findings if "datastores" in found.path}

    logical = f"{{runs_on: [db], size: 80GB, growth: 1GB/month{stated}}}"
    hosted = shop("a", "b", f"db: {{{SERVER}}}, a: {logical}, b: {logical}")
    direct = shop("db", "db", f"db: {{{SERVER}, size: 160GB, growth: 2GB/month}}")
    assert at_stores(hosted) == at_stores(direct)
    assert {"LAW041", "LAW120", "OPS010", "OPS041"} <= {code for code, _, _ in at_stores(hosted)}
    (of_hosted,), (of_direct,) = (
        objectives(load_workspace(request_of(text)).analyses).flows for text in (hosted, direct)
    )
    assert (of_hosted.expected, of_hosted.missing) == (pytest.approx(of_direct.expected), of_direct.missing)


def test_a_store_on_the_storage_of_another_technology_is_no_logical_store():
    stores = "datastores: {disks: {technology: ceph, connections: {max: 5}}, db: {technology: mysql, runs_on: [disks]}}"
    assert findings(callers(6) + stores, *CONNECTIONS) == []


def test_a_logical_store_may_have_a_limit_of_its_own():
    stores = "datastores: {db: {connections: {max: 500}}, orders: {runs_on: [db], connections: {max: 20}}}\n"
    ((_, _, message),) = findings(callers(6, to="orders") + stores, *CONNECTIONS)
    assert message.endswith(f"30 connections to 'orders', but it accepts only 20. {SIX_CALLERS}")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "pooler",
    [
        "kind: pooler, connections: {max: OPENS, clients: ACCEPTS}",
        "technology: pgbouncer, connections: {max: OPENS, clients: ACCEPTS}",
        "technology: pgbouncer, settings: {default_pool_size: OPENS, max_client_conn: ACCEPTS}",
        "technology: pgbouncer, settings: {PGBOUNCER_MAX_DB_CONNECTIONS: OPENS, PGBOUNCER_MAX_CLIENT_CONN: ACCEPTS}",
    ],
)
@pytest.mark.parametrize(
    ("opens", "accepts", "ending"),
    [
        (10, 100, None),
        (
            30,
            100,
            "60 connections to 'db', but it accepts only 50. "
            "The total comes from 2 'pooler' instances x 30 connections",
        ),
        (
            10,
            40,
            "100 connections to 'pooler', but it accepts only 80 on its 2 nodes. "
            "The total comes from 10 'web' instances x 10 connections",
        ),
    ],
)
def test_a_pooler_opens_and_accepts_different_numbers(pooler, opens, accepts, ending):
    pooler = pooler.replace("OPENS", str(opens)).replace("ACCEPTS", str(accepts))
    text = (
        "services: {web: {replicas: 10, calls: [{to: db, through: [pooler], pool: {size: 10}}]}}\n"
        f"networks: {{pooler: {{nodes: 2, {pooler}}}}}\ndatastores: {{db: {{connections: {{max: 50}}}}}}\n"
    )
    held = [("LAW022", "error", f"At full scale, connection pools can open {ending}")]
    assert findings(text, *CONNECTIONS) == (held if ending else [])


@pytest.mark.tier("ci")
@pytest.mark.parametrize("where", ["networks", "services"])
@pytest.mark.parametrize(
    ("limit", "admitted"),
    [
        ("300/s", 300),
        ("{rate: 300/s}", 300),
        ("{rate: 300/s, per: Global}", 300),
        ("{rate: 100/s, per: instance}", 300),
        ("{rate: 200/s, per: node}", 600),
        ("{rate: 3/s, per: client}", None),
        ("{rate: 3/s, per: ip address}", None),
        ("none", None),
    ],
)
def test_a_rate_limit_for_all_for_each_instance_or_for_each_client(where, limit, admitted):
    if where == "networks":
        text = f"networks: {{gate: {{nodes: 3, rate_limit: {limit}}}}}\nservices: {{web: {{replicas: 3}}}}\n"
        text += "flows: {buy: {entry: web, through: [gate], peak: 400/s, slo: 99%}}\n"
    else:
        text = f"services: {{gate: {{replicas: 3, rate_limit: {limit}, calls: [web]}}, web: {{replicas: 3}}}}\n"
        text += "flows: {buy: {entry: gate, peak: 400/s, slo: 99%}}\n"
    analyses = load_workspace(request_of(text)).analyses
    refuses = admitted == 300
    assert bool(findings(text, "PRM121")) == refuses
    assert bool(objectives(analyses).flows[0].saturated) == refuses
    if where == "services":
        (system,) = analyses.systems.values()
        assert analyses.load.requests(system.services["web"]).value == (300 if refuses else 400)


@pytest.mark.parametrize(
    ("component", "month"),
    [
        # 50 to 66 is 32%, and the data grows by 24% of today's a month: 1.33 months after 1 December.
        ("size: 50GB, growth: 12GB/month, ceilings: [{name: n, max: 66, use: 50, grows_with: data}]", "2027-01"),
        # 2 at 25B is 4 today; 10 is 150% more, at 24% a month: 6.25 months.
        ("size: 50B, growth: 12B/month, ceilings: [{name: n, max: 10, use: 2, at: 25B, grows_with: size}]", "2027-06"),
        # ln(2) / ln(1.1) = 7.3 months.
        ("load: {reads: 9/s}, ceilings: [{name: n, max: 100, use: 50, grows_with: load}]", "2027-07"),
        ("load: {reads: 9/s}, ceilings: [{name: n, max: 20, use: 5, grows_with: load, scale: quadratic}]", "2027-07"),
        ("load: {reads: 9/s}, ceilings: [{name: n, max: 200, use: 50, grows_with: load}]", None),
        ("size: 50GB, growth: 1GB/month, ceilings: [{name: memory, max: 66GB, use: 50GB, grows_with: data}]", None),
        ("size: 50GB, growth: 12GB/month, ceilings: [{name: tenants, max: 66, use: 50, grows_with: tenants}]", None),
    ],
)  # fmt: skip
def test_growth_reaches_a_ceiling_of_your_own_as_it_does_a_documented_limit(component, month):
    head = "archlint: 1\nas_of: 2026-12-01\nsystem: {name: shop, growth: 10%/month}\n"
    found = findings(f"{head}datastores: {{db: {{{component}}}}}\n", "LIM005", "LIM007")
    assert [f"reach the limit in {month}" in message for _, _, message in found] == ([True] if month else [])


@pytest.mark.parametrize(("settings", "codes"), [("{}", []), ("{server.tomcat.threads.max: 200}", ["LIM002"])])
def test_the_threads_of_tomcat_bound_a_jvm_only_where_they_are_set(settings, codes):
    text = f"services: {{web: {{technology: jvm, capacity: {{concurrency: 2000}}, settings: {settings}}}}}\n"
    assert [code for code, _, _ in findings(text, "LIM002")] == codes


SECTIONS = {"store": "datastores", "cache": "caches", "service": "networks", "topic": "brokers"}
DEFAULTS = [
    (file.stem, default)
    for file in sorted((Path(__file__).parents[3] / "archlint" / "knowledge" / "technologies").glob("*.yaml"))
    for default in Catalogue().technology(file.stem).defaults
    if default.field and default.of in SECTIONS
]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("slug", "default"), DEFAULTS, ids=lambda value: getattr(value, "key", value))
def test_each_key_whose_default_has_a_field_fills_that_field(slug, default):
    """Else the technology's default would count for a manifest that has changed it."""
    topics = ", topics: {orders: {}}" if default.of == "topic" else ""
    is_runtime = "runtime" in Catalogue().technology(slug).kinds
    section = "services" if is_runtime and default.of == "service" else SECTIONS[default.of]
    text = f"{section}: {{it: {{technology: {slug}, settings: {{'{default.key}': 7}}{topics}}}}}"
    (system,) = load_workspace(request_of(text)).analyses.systems.values()
    component = system.components["it"]
    if default.field.startswith(("balancing", "retries", "outlier_ejection", "pool_mode")):
        assert default.field not in defaults_of(component)  # most of these take words, and no number
    else:
        assert stated((component.topics["orders"] if topics else component).spec, default.field)


@pytest.mark.parametrize(
    ("of_broker", "of_topic", "retention"),
    [
        ("log.retention.hours: 2", "", 7200),
        ("log.retention.hours: 2, log.retention.minutes: 1", "", 60),
        ("log.retention.hours: 2, log.retention.ms: -1", "", "unlimited"),
        ("log.retention.ms: -1", "retention.ms: 5000", 5),
    ],
)
def test_the_strongest_setting_of_kafka_is_the_retention(of_broker, of_topic, retention):
    topics = f"{{orders: {{settings: {{{of_topic}}}}}}}"
    text = f"brokers: {{events: {{technology: kafka, settings: {{{of_broker}}}, topics: {topics}}}}}"
    (system,) = load_workspace(request_of(text)).analyses.systems.values()
    assert system.brokers["events"].topics["orders"].spec.retention == retention


ON_A_SERVER = {
    "LAW065": ("timeout: 1s, access: read", "latency: {p50: 2s, p99: 4s}", ""),
    "PRM022": ("reads_from: replicas, max_staleness: 1s", "nodes: 3, replication: {mode: async, lag_p99: 30s}", ""),
    "PRM093": ("circuit_breaker: {error_rate: 50%, min_calls: 0}", "shards: 8", ""),
    "PRM170": ("access: write", "nodes: 2, replication: {mode: multi-leader}, conflict_resolution: none", ""),
    "CAP010": (
        "reads_from: replicas",
        "nodes: 3, replication: {mode: async, lag_p99: 2s}",
        "requires: [MonotonicReads]",
    ),
    "LIM001": ("access: write, payload: 2GiB", "technology: postgresql@16", ""),
    "LAW071": ("per_request: 3", "zones: [u]", "slo: {latency_p99: 200ms}"),
}


@pytest.mark.parametrize("code", ON_A_SERVER)
def test_a_call_to_a_logical_store_is_one_to_its_server(code):
    call, server, flow = ON_A_SERVER[code]
    text = (
        "topology: {regions: {eu: {zones: [e]}, us: {zones: [u]}}, links: [{between: [eu, us], rtt: 90ms}]}\n"
        f"services: {{web: {{zones: [e], calls: [{{to: TARGET, {call}}}]}}}}\n"
        f"datastores: {{server: {{{server}}}, orders: {{runs_on: [server]}}}}\n"
        f"flows: {{buy: {{entry: web, {flow}}}}}\n"
    )
    direct, logical = ([one[:2] for one in findings(text.replace("TARGET", to), code)] for to in ("server", "orders"))
    assert direct == logical != []


def test_a_server_must_keep_the_strictest_rpo_of_its_logical_stores():
    text = "datastores: {server: {}, a: {runs_on: [server], rpo: 1h}, b: {runs_on: [server], rpo: 5m}}"
    assert load_workspace(request_of(text)).analyses.systems["shop"].components["server"].spec.rpo == 300


@pytest.mark.parametrize("technology", ["", ", technology: nginx"])
@pytest.mark.parametrize("latency", ["{p99: 3s}", "{mean: 3s}"])
def test_a_balancer_that_gives_up_too_early_is_one_finding(technology, latency):
    text = (
        f"networks: {{edge: {{kind: balancer, timeout: 1s{technology}}}}}\nservices: {{web: {{latency: {latency}}}}}\n"
        "flows: {buy: {entry: web, through: [edge], slo: 99.99%}}"
    )
    assert [found[0] for found in findings(text, "LAW065", "LIM180")] == ["LIM180"]
    (flow,) = objectives(load_workspace(request_of(text)).analyses).flows
    assert flow.timing_out == ("edge -> web",)


@pytest.mark.parametrize("time", ["capacity: {service_time: 40s}", "latency: {mean: 40s}"])
def test_a_drain_must_outlast_the_service_time(time):
    (found,) = lint(whole(f"services: {{web: {{{time}, deploy: {{drain: 5s}}}}}}"), select=("LAW139",)).findings
    assert "requests take up to 40s" in found.message


@pytest.mark.parametrize("never", ["0s", "none"])
def test_an_alert_at_the_expiry_is_none(never):
    text = f"operations: {{certificates: [{{name: edge, renewal: manual, alert_before: {never}}}]}}"
    assert [found[0] for found in findings(text, "OPS052")] == ["OPS052"]


@pytest.mark.parametrize(
    ("section", "technology", "setting", "field", "value"),
    [
        ("networks", "haproxy", "timeout server: 2s", "timeout", 2),
        ("services", "gunicorn", "workers: 4", "processes", 4),
        ("services", "puma", "workers: 4", "processes", 4),
        ("datastores", "mongodb", "maxIncomingConnections: 150", "connections.max", 150),
    ],
)
def test_a_setting_fills_its_field(section, technology, setting, field, value):
    text = f"{section}: {{part: {{technology: {technology}, settings: {{{setting}}}}}}}"
    assert stated(load_workspace(request_of(text)).analyses.systems["shop"].components["part"].spec, field) == value


@pytest.mark.parametrize(
    ("code", "at_call", "at_target", "control"),
    [
        ("LAW102", "fallback: %s", "measured: {availability: 90%%}", "use: default"),
        ("LAW061", "hedge: %s", "latency: {p50: 5ms, p90: 10ms, p95: 900ms}", "after: 10ms"),
        ("LAW130", "access: read", "rate_limit: %s, calls: [db]", "rate: 20/s"),
    ],
)
def test_a_control_that_last_failed_is_none(code, at_call, at_target, control):
    text = (
        f"services: {{web: {{calls: [{{to: api, {at_call}}}]}}, api: {{{at_target}}}, "
        "db: {capacity: {per_replica: 50/s}, replicas: 1}}\n"
        "flows: {buy: {entry: web, peak: 100/s, slo: {availability: 99%%, latency_p99: 500ms}}}"
    )
    failed = f"{control}, failed: 2026-01-02"
    absent, broken, repaired = (
        [found[:2] for found in findings(text % value, code)]
        for value in ("none", f"{{{failed}}}", f"{{{failed}, proven: 2026-01-03}}")
    )
    assert absent == broken != repaired
