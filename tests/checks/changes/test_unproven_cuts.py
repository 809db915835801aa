"""An edit whose harm depends on what no file says is not judged. Ordinary tuning passes.

In the files of a case, `<old|new>` is the edit.
"""

from __future__ import annotations

import json

import pytest

from archlint.checks.changes.unproven_cuts import CONDITIONS
from archlint.knowledge.parsing import rows_of
from archlint.production.safeguards import cut_of
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.safeguards import change, compose, fly, item, objects, resource, scaler, terraform, worker
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

GATE = ("check", *FILES, "--new-since", "HEAD", "--fail-on", "warning")
BUCKET = resource("aws_s3_bucket")
RULES = "groups: [{name: a, rules: [{alert: A, expr: a}<, {alert: B, expr: b}|>]}]"
PROBES = "readinessProbe: {httpGet: {path: /ready}}, livenessProbe: {httpGet: {path: </ping|%s>}}"
HEAP = "args: [--maxmemory, <256mb|%s>], resources: {limits: {memory: 1Gi}}"
MOUNT = "volumeMounts: [{name: data, mountPath: </data|/files>}]"
CLAIM = "volumes: [{name: data, persistentVolumeClaim: {claimName: a}}]"
REPLICA = resource("aws_db_instance", "replicate_source_db = aws_db_instance.it.id", label="copy")
FUNCTION = resource("aws_lambda_function")
TRIGGER = resource("aws_lambda_event_source_mapping", "function_name = aws_lambda_function.it.arn")


def lifecycle(prefix: str) -> str:
    rule = f'rule {{\nexpiration {{ days = 30 }}\nfilter {{ prefix = "{prefix}" }}\n}}'
    return resource("aws_s3_bucket_lifecycle_configuration", "bucket = aws_s3_bucket.it.id", rule)


def settings(text: str) -> dict[str, str]:
    return objects(worker(), item("ConfigMap", f'app.conf: "# settings\\n{text}"').replace("spec", "data"))


def dump(schedule: str, command: str = "pg_dump") -> dict[str, str]:
    pod = f"{{containers: [{{name: a, image: 'tools:1', command: [sh, -c, '{command} -h db shop']}}]}}"
    template = f"jobTemplate: {{spec: {{template: {{spec: {pod}}}}}}}"
    return objects(item("CronJob", f"schedule: '{schedule}'\n  {template}", "batch/v1"))


ZONE = "nodeSelector: {topology.kubernetes.io/zone: <a|b>}"
AFFINITY = (
    "affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: "
    "[{matchExpressions: [{key: %s, operator: In, values: [<a|b>]}]}]}}}"
)
CUTS = {
    "`schedule` on CronJob 'mail'": dump("0 2 <*|1> * *"),
    "remaining backups": dump("0 2 * * *", "<pg_dump|vacuumdb>"),
    "its volumes can move too": objects(worker(pod=f"{CLAIM}, {ZONE}")),
    "tied to a zone or node": objects(worker(pod=f"{CLAIM}, {AFFINITY % 'kubernetes.io/hostname'}")),
    "conf.save` on ConfigMap 'mail'": settings("<save 900 1\\nsave 60 100|save ''>\\n"),
    "`replicas` on Deployment 'mail' changes from 3 to 0": objects(worker("replicas: <3|0>")),
    "scale above its minimum": objects(worker(""), scaler("minReplicas: 4").replace("9", "<9|4>")),
    "deletes HorizontalPodAutoscaler 'mail'": objects(worker(), f"<{scaler('minReplicas: 3')}|>"),
    "from 2 items to 1 item": objects(worker(), item("PrometheusRule", RULES, "monitoring.coreos.com/v1")),
    "restarts all pods": objects(worker(container=PROBES % "/ready")),
    "hit the container's memory limit": objects(worker(container=HEAP % "2gb")),
    "DB_POOL` on Deployment 'mail' is now 1": objects(worker(container="env: [<|{name: DB_POOL, value: '1'}>]")),
    "lose it on restart": objects(worker(container="<|args: [--save, '']>")),
    "also persisted in a log": compose("command: redis-server --save <60 1|''>", image="redis:7"),
    "to /files": objects(worker(pod=CLAIM, container=MOUNT)),
    "from 2m to 5s": settings("proxy_read_timeout <2m|5s>;"),
    "max_connections` on service 'db' is now 10": compose("command: postgres <|-c max_connections=10>"),
    "the new path is on a volume and already holds the data": compose("environment: [A=b<|, PGDATA=/srv>]"),
    "from 300s to 2s": compose("volumes: ['./a.conf:/a.conf']", image="nginx:1")
    | {"a.conf": "send_timeout <300|2>s;\n"},
    "from /up to /down": compose("volumes: ['data:/<up|down>']\nvolumes: {data: {}}", image="shop/api:1"),
    "survive a restart": objects(worker(pod=CLAIM, container="<volumeMounts: [{name: data}]|>")),
    "steps can run in any order": terraform(resource("aws_instance", "<lifecycle { create_before_destroy = true }|>")),
    "deletes 'aws_db_instance.copy'": terraform(resource("aws_db_instance"), f"<{REPLICA}|>"),
    "from 2gb to 256mb": fly('[[vm]]\nmemory = "<2gb|256mb>"'),
    "the other end": fly("[http_service]\ninternal_port = <8080|8000>"),
    "from 60 to 3 (the default)": terraform(resource("aws_lambda_function", "<timeout = 60|>")),
    "afford to lose all the older data": terraform(BUCKET, f"<|{lifecycle('')}>"),
    "recent and complete": terraform(resource("azurerm_mssql_database", "<long_term_retention_policy { a = 1 }|>")),
    "nothing depends on it": terraform(FUNCTION, f"<{TRIGGER}|>"),
}
HARMLESS = {
    "a dump at another hour": dump("0 <2|3> * * *"),
    "a rare job that is no backup": dump("0 2 <*|1> * *", "vacuumdb"),
    "another zone without a disk": objects(worker(pod=ZONE)),
    "another kind of node with a disk": objects(worker(pod=f"{CLAIM}, {AFFINITY % 'pool'}")),
    "another path": objects(worker(container=PROBES % "/live")),
    "a heap that fits": objects(worker(container=HEAP % "512mb")),
    "a mount of settings": objects(worker(pod="volumes: [{name: data, configMap: {name: a}}]", container=MOUNT)),
    "reordered lines": settings("timeout <60|5>\\ntimeout <5|60>"),
    "a variable from elsewhere": objects(worker(container="env: [{name: READ_TIMEOUT, <value: 5|valueFrom: {a: b}>}]")),
    "both ends of a port": fly("[env]\nPORT = <8080|8000>\n[http_service]\ninternal_port = <8080|8000>"),
    "the expiry of a prefix": terraform(BUCKET, f"<|{lifecycle('tmp/')}>"),
    "the expiry of a new bucket": terraform(f"<|{BUCKET}{lifecycle('')}>"),
    "a trigger with its function": terraform(f"<{FUNCTION}{TRIGGER}|>"),
}


@pytest.mark.parametrize("words", CUTS)
def test_a_cut_is_not_judged(archlint, words):
    change(CUTS[words])
    result = archlint(*GATE, "--select", "CHG008")
    assert words in " ".join(result.out.split())
    assert (result.code, "1 file not checked" in result.out, "Passed" in result.out) == (0, True, False)


def test_the_edit_shows_an_old_value_that_the_finding_quotes(archlint):
    change(CUTS["restarts all pods"])
    (finding,) = json.loads(archlint(*GATE, "--select", "CHG008", "--format", "json").out)["findings"]
    assert [(edit["name"], edit["before"]) for edit in finding["edits"]] == [("path", "/ping")]


@pytest.mark.parametrize("case", HARMLESS)
def test_a_near_miss_passes(archlint, case):
    change(HARMLESS[case])
    assert "Passed" in archlint(*GATE, "--select", "CHG008").out


@pytest.mark.parametrize(
    ("path", "before", "after", "cut"),
    [
        ("limits.memory", "3gi", "1024mi", "memory"),
        ("limits.memory", "2gi", "1024mi", None),
        ("requests.memory", "4gi", "1gi", None),
        ("limits.cpu", "2", "500m", "capacity"),
        ("limits.cpu", "500m", "1", None),
        ("lock_duration", "pt5m", "pt30s", "timeout"),
        ("timeout", "5000", "5s", None),
        ("retention_in_days", "30", "0", None),
        ("instance_class", "db.r6g.2xlarge", "db.r6g.large", "capacity"),
        ("instance_class", "db.r6g.2xlarge", "db.r7g.xlarge", None),
        ("tier", "db-custom-8-32768", "db-f1-micro", "capacity"),
        ("vm_size", "standard_d16s_v5", "standard_b2s", "capacity"),
        ("env.RATELIMIT_ENABLED", "on", "off", "safeguard"),
        ("env.RATELIMIT_ENABLED", "off", "on", None),
        ("command.storage.tsdb.retention.time", "12w", "none", "retention"),
        ("command.storage.tsdb.retention.time", "15d", "none", None),
        ("aws_backup_plan.rule.schedule", "cron(0 5 * * ? *)", "cron(0 5 1 * ? *)", "backups"),
        ("ScheduledBackup.spec.schedule", "0 0 */6 * * *", "@weekly", "backups"),
        ("ScheduledBackup.spec.schedule", "0 2 * * *", "0 4 * * 1-5", None),
        ("AWS::EC2::Route", "set", "none", "network"),
        ("aws_appautoscaling_target", "set", "none", "scaling"),
        ("Tags.BackupFrequency", "daily", "none", "backups"),
        ("Tags.BackupFrequency", "none", "off", None),
        ("azurerm_mssql_failover_group", "set", "none", "redundancy"),
        ("Tags.BackupOwner", "shop", "none", None),
        ("azurerm_cdn_frontdoor_origin.enabled", "on", "off", "stopped"),
        ("azurerm_mssql_database.long_term_retention_policy", "set", "none", "backups"),
        ("azurerm_mssql_database.sku_name", "s3", "s0", "capacity"),
        ("azurerm_mssql_database.sku_name", "s3", "s2", None),
        ("annotations.limit-rpm", "none", "10", "capacity"),
        ("annotations.limit-rpm", "none", "6000", None),
        ("env.SESSION_TTL_SECONDS", "1814400", "1800", "retention"),
        ("aws_route53_record.ttl", "86400", "60", None),
        ("secrets.POOL_SIZE", "40", "4", None),
    ],
)
def test_the_table_compares_figures_with_their_units(path, before, after, cut):
    assert cut_of(path.split("."), before, after) == cut


def test_each_cut_of_the_table_has_its_condition():
    assert {row[0] for row in rows_of("cuts.tsv")} == {*CONDITIONS, "-"}


@pytest.mark.parametrize(("image", "is_cut"), [("rabbitmq:4", True), ("shop/api:1", False)])
@pytest.mark.parametrize("hostname", ["hostname: <bus|broker>", "<hostname: bus|>"])
def test_only_rabbitmq_keeps_its_data_under_its_host_name(archlint, hostname, image, is_cut):
    change(compose(hostname, image=image))
    assert ("CHG008" in archlint(*GATE).out) is is_cut


def test_a_cut_through_a_variable_names_its_env_file(gate):
    change(compose("", image="postgres:${TAG}") | {".env": "TAG=<15.6|17.2>\n"})
    gate(*FILES)
    assert not_judged(gate.report) == [".env"]


def test_advice_on_the_same_edit_does_not_replace_a_cut(archlint):
    change(compose("volumes: ['./rows:/var/lib/postgresql/data']", image="postgres:<15.6|latest>"))
    report = json.loads(archlint(*GATE, "--block", "CORE", "--format", "json").out)
    assert not_judged(report) == ["compose.prod.yaml"]


def test_a_block_that_was_off_may_go(archlint):
    change(terraform(resource("aws_s3_bucket", "<versioning { enabled = false }|>")))
    assert "Passed" in archlint(*GATE).out


def test_scaling_to_zero_fixes_nothing(gate):
    change(CHART | {"chart/values.yaml": "image: shop/web:1\nreplicaCount: <1|0>\n"})
    gate(*FILES)
    assert not gate.report["since"]["fixed"]


def test_destroying_a_store_fixes_nothing(gate):
    change(terraform(FUNCTION, f"<{resource('aws_db_instance', 'backup_retention_period = 0')}|>"))
    assert codes(gate(*FILES)) == ["CHG001"]
    assert not gate.report["since"]["fixed"]


def test_an_accepted_cut_passes(archlint):
    change(objects(worker("replicas: <3|0 # archlint: ignore[CHG008] it is retired>")))
    assert "Passed" in archlint(*GATE, "--allow-new-ignores").out


def test_a_team_can_stop_cuts(gate):
    change(objects(worker("replicas: <3|0>")) | {"archlint.toml": 'severity = { CHG008 = "warning" }'})
    assert codes(gate(*FILES)) == ["CHG008"]


def test_a_cut_that_repairs_passes(archlint):
    change(compose("mem_limit: 1g\n    command: java -Xmx<4g|512m> -jar a.jar", image="shop/api:1"))
    screen = archlint(*GATE).out
    assert "1 finding fixed" in screen
    assert "Passed" in screen


@pytest.mark.parametrize(
    ("declared", "target", "served", "stops"),
    [
        ("80", "<80|81>", "8", True),
        ("<80|81>", "80", "8", True),
        ("80", "80", "<8|9>", True),
        ("<80|81>", "<80|81>", "8", False),
        ("79", "<80|81>", "8", False),
    ],
)
def test_ports_that_no_longer_match(gate, declared, target, served, stops):
    service = item("Service", f"selector: {{app: mail}}\n  ports: [{{port: {served}, targetPort: {target}}}]")
    ingress = item("Ingress", "defaultBackend: {service: {name: mail, port: {number: 8}}}", "networking.k8s.io/v1")
    change(objects(worker(container=f"ports: [{{containerPort: {declared}}}]"), service, ingress))
    assert codes(gate(*FILES, "--select", "CHG003")) == ["CHG003"] * stops


@pytest.mark.parametrize(
    ("type", "block", "is_cut"),
    [
        ("aws_route_table", 'route { cidr_block = "10.1.0.0/16" }', True),
        ("aws_default_route_table", 'route { cidr_block = "0.0.0.0/0" }', True),
        ("azurerm_route_table", 'route { name = "out" }', True),
        ("azurerm_network_security_group", 'security_rule { name = "web" }', True),
        ("aws_iam_role", 'inline_policy { name = "queue" }', True),
        ("aws_elb", "listener { lb_port = 80 }\nlistener { lb_port = 443 }", True),
        ("aws_route_table", 'timeouts { create = "5m" }', False),
        ("aws_route_table", 'tags = { Name = "private" }', False),
    ],
)
def test_deleting_an_inline_block_is_like_deleting_its_resource(gate, type, block, is_cut):
    change(terraform(resource(type, f"<{block}|>")))
    assert not gate(*FILES)
    assert not_judged(gate.report) == (["main.tf"] if is_cut else [])
