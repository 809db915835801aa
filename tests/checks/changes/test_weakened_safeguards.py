"""The gate stops an edit that weakens a safeguard, in any format, and passes its near misses.

In the files of a case, `<old|new>` is the edit.
"""

from __future__ import annotations

import json

import pytest

from archlint.checks.changes.weakened_safeguards import HARMS
from archlint.knowledge.parsing import rows_of
from archlint.production.safeguards import weakened_safeguard
from tests.support.gate.repository import git, write
from tests.support.gate.running import FILES, codes
from tests.support.gate.safeguards import (
    REMOTE,
    SELECTOR,
    change,
    compose,
    fly,
    item,
    objects,
    resource,
    scaler,
    terraform,
    worker,
)
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


def release(values: str) -> dict[str, str]:
    spec = f"chart: {{spec: {{chart: post, sourceRef: {{kind: HelmRepository, name: all}}}}}}\n  values: {values}"
    return objects(worker(), item("HelmRelease", spec, "helm.toolkit.fluxcd.io/v2"))


BUDGET = item("PodDisruptionBudget", f"minAvailable: 1\n  {SELECTOR}", "policy/v1")
SPREAD = "topologySpreadConstraints: [{topologyKey: zone}]"
VERSIONING = resource(
    "aws_s3_bucket_versioning", "bucket = aws_s3_bucket.it.id", 'versioning_configuration { status = "Enabled" }'
)
ALARM = resource("aws_cloudwatch_metric_alarm", 'alarm_actions = ["a"]', "dimensions = { Id = aws_instance.it.id }")
MACHINES = "requirements: [{key: karpenter.sh/capacity-type, values: [<on-demand|spot>]}]"
WRAPPER = CHART | {
    "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: post, version: 1.0.0}]}"
}

WEAKER = {
    "a count": (objects(worker("replicas: <3|1>")), "`replicas` on Deployment 'mail' changes from 3 to 1"),
    "a deleted count": (objects(worker("<replicas: 3|>")), "from 3 to 1 (the default)"),
    "a minimum": (objects(worker(""), scaler("minReplicas: <4|1>")), "`minReplicas` on Deployment 'mail'"),
    "a new autoscaler": (objects(worker("<replicas: 3|>"), f"<|{scaler('minReplicas: 1')}>"), "from 3 to 1"),
    "a deleted autoscaler": (objects(worker(""), f"<{scaler('minReplicas: 2')}|>"), "from 2 to 1"),
    "a deleted budget": (
        objects(worker(), f"<{BUDGET}|>"),
        "deletes PodDisruptionBudget 'mail' but keeps Deployment 'mail'",
    ),
    "a deleted probe": (objects(worker(container="<readinessProbe: {tcpSocket: {port: 1}}|>")), "is removed"),
    "a budget for all": (objects(worker(), BUDGET.replace("minAvailable: 1", "maxUnavailable: <1|3>")), "all pods"),
    "a claim": (objects(worker(pod="volumes: [{name: a, <persistentVolumeClaim|emptyDir>: {a: b}}]")), "its data"),
    "an argument": (objects(worker(container="args: [--appendonly, '<yes|no>']")), "from yes to no"),
    "an item of a list": (objects(worker(), item("NodePool", MACHINES, "karpenter.sh/v1")), "on-demand to spot"),
    "a suspended backup": (
        objects(worker(), item("CronJob", "suspend: <false|true>", "batch/v1").replace("mail", "db-backup")),
        "lose the ability to restore",
    ),
    "machines of Fly.io": (fly("[http_service]\nmin_machines_running = <4|1>"), "on 'mail' changes from 4 to 1"),
    "a deleted alarm": (terraform(resource("aws_instance"), f"<{ALARM}|>"), "but keeps 'aws_instance.it'"),
    "a twin": ({"a/mail.yaml": worker(), "a/post.yaml": worker("replicas: <3|1>")}, "from 3 to 1"),
    "an item of a custom resource": (
        objects(worker(), item("Post", "pools: [<|{name: a, replicas: 1}, >{name: b, replicas: <2|1>}]", "a.org/v1")),
        "`pools.replicas` on Post 'mail'",
    ),
    "a remote chart": (release("{index: {persistence: {enabled: <yes|no>}}}"), "inferred from the key name"),
    "an absent dependency": (
        WRAPPER | {"chart/values.yaml": "image: a\nreplicaCount: 2\npost: {backup: {enabled: <true|false>}}"},
        "`backup.enabled` on 'shop/post'",
    ),
    "an unfetched module": (
        terraform('variable "safe" { default = false }', f'module "it" {{\n{REMOTE}\nzone_redundant = var.safe\n}}')
        | {"prod.tfvars": "<safe = true|>"},
        "`zone_redundant` on 'module.it' changes from true to false",
    ),
    "a unit of Terragrunt": (
        {"prod/db/terragrunt.hcl": f"terraform {{ {REMOTE} }}\ninputs = {{ multi_az = <true|false> }}"}
        | objects(worker()),
        "`multi_az` on 'prod/db'",
    ),
    "another provider": (terraform(resource("digitalocean_database_cluster", "node_count = <2|1>")), "`node_count`"),
    "a deleted block": (
        terraform(resource("google_storage_bucket", "<versioning { enabled = true }|>")),
        "from true to false (the default)",
    ),
    "an added line": (terraform(resource("aws_db_instance", "<|skip_final_snapshot = true>")), "(the default) to true"),
    "an ignored tag": (
        terraform(resource("aws_db_instance", "multi_az = <true|false>", 'lifecycle { ignore_changes = [tags["a"]] }')),
        "`multi_az`",
    ),
    "a deleted resource": (terraform(resource("aws_s3_bucket"), f"<{VERSIONING}|>"), "but keeps 'aws_s3_bucket.it'"),
    "a restart in Compose": (compose("<restart: always|>"), "`restart` on service 'db' changes from always"),
    "a setting of a command": (compose("command: postgres <|-c fsync=off>"), "`command.fsync`"),
    "a volume of Compose": (compose("<volumes: ['data:/data']|>\nvolumes: {data: {}}"), "volume at `/data`"),
    "an alarm": (terraform(resource("aws_cloudwatch_metric_alarm", '<alarm_actions = ["a"]|>')), "notifies"),
    "a deleted selection": (
        terraform(
            resource("aws_s3_bucket"),
            resource("aws_backup_plan", "rule { enable_continuous_backup = true }"),
            "<",
            resource("aws_backup_selection", "plan_id = aws_backup_plan.it.id", "resources = [aws_s3_bucket.it.arn]"),
            "|>",
        ),
        "but keeps 'aws_s3_bucket.it', so you lose the ability to restore data",
    ),
    "a template": (
        {"template.yaml": "Resources: {It: {Type: 'AWS::RDS::DBInstance', Properties: {Port: 1, <MultiAZ: true|>}}}"},
        "`MultiAZ` on 'It'",
    ),
}
HARMLESS = {
    "two are left": objects(worker("replicas: <3|2>")),
    "scaling to 0": objects(worker("replicas: <3|0>")),
    "an unknown count": objects(worker("replicas: <3|${COUNT}>")),
    "an overruled count": objects(worker("replicas: <3|1>"), scaler("minReplicas: 2")),
    "a count becomes a minimum": objects(worker("<replicas: 3|>"), f"<|{scaler('minReplicas: 3')}>"),
    "the budget of one replica": objects(worker("replicas: 1"), f"<{BUDGET}|>"),
    "a budget that leaves one": objects(worker(), BUDGET.replace("minAvailable: 1", "maxUnavailable: <1|2>")),
    "an alarm with its machine": terraform(f"<{resource('aws_instance')}{ALARM}|>"),
    "a renamed budget": objects(worker(), BUDGET.replace("name: mail", "name: <mail|post>")),
    "another way to spread": objects(worker(pod=f"<affinity: {{podAntiAffinity: {{a: b}}}}|{SPREAD}>")),
    "a Secret": objects(worker(), item("Secret", "replicas: <3|1>").replace("spec", "stringData")),
    "a volume that was only read": compose("<volumes: ['data:/data:ro']|>\nvolumes: {data: {}}"),
    "a restart policy": compose("<restart: always|deploy: {restart_policy: {condition: any}}>"),
    "a disabled part": release("{index: {enabled: false, replicas: <3|1>}}"),
    "autoscaling in values": release("{index: {replicas: <3|1>, autoscaling: {enabled: true, minReplicas: 2}}}"),
    "an unknown default": release("{index: {a: b, <replicas: 3|>}}"),
    "an ignored count": terraform(
        resource("aws_ecs_service", "desired_count = <2|1>", "lifecycle { ignore_changes = [desired_count] }")
    ),
    "a block becomes a resource": terraform(
        resource("aws_s3_bucket", "<versioning { enabled = true }|>"), f"<|{VERSIONING}>"
    ),
    "another environment": {"prod/mail.yaml": worker(), "staging/mail.yaml": worker("replicas: <3|1>")},
}


@pytest.mark.parametrize("case", WEAKER)
def test_a_weakened_safeguard_gets_one_warning(gate, case):
    files, words = WEAKER[case]
    change(files)
    (finding,) = gate(*FILES, "--select", "CHG007")
    assert words in finding["message"]


@pytest.mark.parametrize("case", HARMLESS)
def test_a_near_miss_passes(gate, case):
    change(HARMLESS[case])
    assert not gate(*FILES, "--select", "CHG007")


@pytest.mark.parametrize(
    ("path", "before", "after", "safeguard"),
    [
        ("replicaCount", "2", "1", "copies"),
        ("admin.replicas", "2", "1", "copies"),
        ("numberOfInstances", "3", "1", "copies"),
        ("maxReplicas", "2", "1", None),
        ("max_instance_count", "2", "1", None),
        ("scaling_config.min_size", "2", "1", "minimum"),
        ("ServerlessV2ScalingConfiguration.MinCapacity", "2", "1", None),
        ("env.KAFKA_DEFAULT_REPLICATION_FACTOR", "3", "1", "replication"),
        ("labels.replicas", "3", "1", None),
        ("BackupRetentionPeriod", "7", "0", "backups"),
        ("BackupRetentionPeriod", "14", "7", None),
        ("retention_in_days", "7", "0", None),
        ("skip_final_snapshot", "on", "off", None),
        ("copy_tags_to_snapshot", "on", "off", None),
        ("terminationGracePeriodSeconds", "30", "5", "shutdown"),
        ("terminationGracePeriodSeconds", "60", "20", None),
        ("capacity_type", "on_demand", "spot", "spot"),
        ("message_retention_seconds", "345600", "60", "backlog"),
        ("message_retention_seconds", "345600", "86400", None),
        ("enablePDB", "on", "off", "budget"),
        ("minAvailable", "50%", "0", "budget"),
        ("captcha.enabled", "on", "off", None),
        ("redrive_policy.maxReceiveCount", "5", "1", "redelivery"),
        ("redrive_policy.maxReceiveCount", "5", "3", None),
        ("account_replication_type", "gzrs", "lrs", "zones"),
    ],
)
def test_the_table_goes_by_the_last_words_of_a_path(path, before, after, safeguard):
    assert weakened_safeguard(path.split("."), before, after) == safeguard


def test_each_safeguard_of_the_table_has_its_harm():
    of_manifests = {row[1] for row in rows_of("manifest_edits.tsv") if row[0] == "weakened"}
    assert {row[0] for row in rows_of("safeguards.tsv")} | of_manifests == {*HARMS, "-"}


def test_an_edit_that_another_warning_names_is_not_repeated_and_fixes_nothing(gate):
    change(CHART | {"chart/values.yaml": "image: shop/web:1\nreplicaCount: <2|1>\n"})
    assert codes(gate(*FILES)) == ["LAW120"]
    assert not gate.report["since"]["fixed"]


def test_one_ignore_accepts_the_edit(gate):
    change(CHART | {"chart/values.yaml": "image: a:1\nreplicaCount: <2|1 # archlint: ignore[LAW120] it is retired>\n"})
    assert not gate(*FILES, "--allow-new-ignores")


def test_two_edits_get_two_warnings(gate):
    lines = ("multi_az_enabled = <true|false>", "port = 1", "<snapshot_retention_limit = 5|>")
    change(terraform(resource("aws_elasticache_replication_group", *lines)))
    findings = gate(*FILES, "--select", "CHG007")
    edits = sorted((edit["name"], edit["before"]) for finding in findings for edit in finding["edits"])
    assert len(findings) == 2
    assert edits == [("multi_az_enabled", "true"), ("snapshot_retention_limit", "5")]


@pytest.mark.parametrize(
    ("declared", "given", "stops"),
    [
        ("<wait|queue_wait>", "wait = 20", True),
        ("wait", "<wait|waits> = 20", True),
        ("<wait|queue_wait>", "<wait|queue_wait> = 20", False),
        ("<wait|queue_wait>", "wait = 5", False),
    ],
)
def test_a_rename_leaves_a_variable_of_production_behind(gate, declared, given, stops):
    queue = resource("aws_sqs_queue", f"delay_seconds = var.{declared}")
    change(terraform(f'variable "{declared}" {{ default = 5 }}', queue) | {"prod.tfvars": given})
    assert bool(gate(*FILES, "--select", "CHG005")) is stops


@pytest.mark.parametrize(("count", "stops"), [(9, True), (6, False)])
def test_a_rename_leaves_a_value_of_production_behind(gate, count, stops):
    renamed = {name: text.replace("replicaCount", "<replicaCount|pods>") for name, text in CHART.items()}
    change(renamed | {"chart/values-prod.yaml": f"replicaCount: {count}"})
    assert bool(gate(*FILES, "--select", "CHG005")) is stops


def test_one_replica_that_no_flow_reaches_is_information(archlint):
    write(CHART | objects(worker("replicas: 1"), item("Service", "selector: {app: mail}\n  ports: [{port: 80}]")))
    (finding,) = json.loads(archlint("check", *FILES, "--select", "LAW120", "--format", "json").out)["findings"]
    assert (finding["severity"], finding["path"]) == ("info", "services.mail.replicas")


@pytest.mark.parametrize("start", [" ", "---\n\n\t"])
def test_helm_trims_each_document(gate, start):
    template = {"chart/templates/web.yaml": start + CHART["chart/templates/web.yaml"]}
    change(CHART | template | {"chart/values.yaml": "image: a:1\nreplicaCount: <2|1>\n"})
    assert codes(gate(*FILES)) == ["LAW120"]


@pytest.mark.parametrize("spec", ['kafka: {replicas: <3|"${COUNT}">}', "kafka: {version: 4, <replicas: 3|>}"])
def test_a_safeguard_that_becomes_unknown_is_not_judged(archlint, spec):
    change(objects(worker("replicas: <3|4>")) | {"k8s/post.yaml": item("Kafka", spec, "kafka.strimzi.io/v1")})
    result = archlint("check", *FILES, "--new-since", "HEAD")
    assert result.code == 0
    assert "post.yaml (`replicas`" in result.out
    assert "mail.yaml" not in result.out
    assert "Passed" not in result.out


def test_a_neighbour_that_gets_as_weak_fixes_nothing(archlint, gate):
    zones = ("num_cache_clusters = 2", "automatic_failover_enabled = true", "multi_az_enabled = <true|false>")
    database = resource("aws_db_instance", 'engine = "postgres"', "multi_az = false", label="orders")
    change(terraform(resource("aws_elasticache_replication_group", *zones), database))
    assert "CHG007" in codes(gate(*FILES, "--select", "CHG007,OPS106"))
    assert not gate.report["since"]["fixed"]
    git("restore", ".")
    assert "OPS106" in archlint("check", *FILES, "--select", "OPS106", "--format", "concise").out


@pytest.mark.parametrize(
    "files",
    [
        release("{extraObjects: [{kind: Secret, data: {replicas: '<7391|1>'}}]}"),
        terraform(resource("aws_ssm_parameter", 'name = "/mail/timeout"', 'value = "<7391|1>"')),
    ],
)
def test_a_figure_in_a_secret_is_not_quoted(archlint, files):
    change(files)
    screen = archlint("check", *FILES, "--new-since", "HEAD", "--format", "full").out
    assert "CHG00" in screen
    assert "7391" not in screen


def test_a_budget_may_change_its_key(archlint):
    change(objects(worker(), BUDGET.replace("minAvailable: 1", "<minAvailable: 50%|maxUnavailable: 1>")))
    assert "Passed" in archlint("check", *FILES, "--new-since", "HEAD").out


@pytest.mark.parametrize(("bucket", "expected"), [("it", []), ("other", ["CHG007"])])
def test_a_safeguard_only_replaces_one_of_the_same_store(gate, bucket, expected):
    successor = VERSIONING.replace('"it"', '"new"').replace("bucket.it", f"bucket.{bucket}")
    buckets = (resource("aws_s3_bucket", label=label) for label in ("it", "other"))
    change(terraform(*buckets, f"<{VERSIONING}|{successor}>"))
    assert codes(gate(*FILES)) == expected


SYNCHRONIZE = "TYPEORM_SYNCHRONIZE"
SAM_GLOBALS = f"""\
Transform: AWS::Serverless-2016-10-31
Globals: {{Function: {{Environment: {{Variables: {{{SYNCHRONIZE}: "EDIT"}}}}}}}}
Resources:
  Orders: {{Type: "AWS::Serverless::Function", Properties: {{Handler: a.b}}}}
"""


@pytest.mark.parametrize(("edit", "expected"), [("<false|true>", ["CHG007"]), ("<true|false>", [])])
@pytest.mark.parametrize(
    "files",
    [compose("env_file: app.env") | {"app.env": f"{SYNCHRONIZE}=EDIT\n"}, {"template.yaml": SAM_GLOBALS}],
    ids=["env file", "globals"],
)
def test_a_shared_variable_that_rebuilds_the_schema_blocks(gate, files, edit, expected):
    change({name: text.replace("EDIT", edit) for name, text in files.items()})
    assert codes(gate(*FILES)) == expected


@pytest.mark.parametrize("source", ["./messages", "messages"])
def test_a_lost_volume_blocks_although_its_absence_alone_is_only_info(gate, source):
    files = compose(f"<volumes: ['{source}:/usr/share/elasticsearch/data']|>", image="elasticsearch:8.15.0")
    change({name: f"{text}\nvolumes: {{messages: {{}}}}\n" for name, text in files.items()})
    assert codes(gate(*FILES)) == ["CHG009"]
