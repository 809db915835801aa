"""Turning off or deleting a datastore's backup job blocks, and an edit of what it dumps never passes unseen."""

import json
import re

import pytest

from tests.support.gate.repository import edit
from tests.support.gate.safeguards import change, resource, terraform

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {replicas: 2, template: {spec: {containers: [{name: web, image: 'shop/web:1'}]}}}
"""
MANIFEST = "archlint: 1\nsystem: {name: shop}\n"
DUMP = "pg_dump -h orders.example.org -f /out/a shop"


def container(script=DUMP, more="", image="postgres:17"):
    return f"{{name: dump, image: '{image}', command: [sh, -c, '{script}'], {more}}}"


def job(script=DUMP, name="nightly", spec="", more="", pod="", image="postgres:17"):
    return f"""\
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {name}
spec:
  schedule: '0 2 * * *'
  {spec}
  jobTemplate:
    spec:
      template:
        spec: {{containers: [{container(script, more, image)}], {pod}}}
"""


def database(name="db", sidecar="", pod=""):
    return f"""\
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: {name}}}
spec:
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      {pod}
      containers:
        - {{name: db, image: 'postgres:17', volumeMounts: [{{name: data, mountPath: /var/lib/postgresql/data}}]}}
        {sidecar}
  volumeClaimTemplates: [{{metadata: {{name: data}}, spec: {{resources: {{requests: {{storage: 9Gi}}}}}}}}]
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: 5432}}]}}
"""


def custom(api, kind, spec, name="nightly"):
    return f"apiVersion: {api}\nkind: {kind}\nmetadata: {{name: {name}}}\nspec:\n  {spec}\n"


def objects(*documents):
    return {"app.yaml": "\n---\n".join((WEB, *documents))}


def gone(text):
    return f"<{text}|>"


def added(text):
    return f"<|{text}>"


def compose(
    services, database="  db: {image: 'postgres:17', restart: always, volumes: [./db:/var/lib/postgresql/data]}\n"
):
    return {
        "compose.production.yaml": f"services:\n  web: {{image: 'shop/web:1', restart: always}}\n{database}{services}"
    }


def service(more="", name="nightly", script="while true; do pg_dump -h db -f /out/a shop; sleep 1d; done"):
    return f"  {name}:\n    image: postgres:17\n    restart: always\n    command: [sh, -c, '{script}']\n    {more}\n"


def chart(values, template):
    files = {"Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n", "values.yaml": values}
    files |= {"templates/web.yaml": WEB, "templates/job.yaml": template}
    return {f"chart/{name}": text for name, text in files.items()}


def switched(key):
    return chart(f"{key}:\n  enabled: <true|false>\n", f"{{{{ if .Values.{key}.enabled }}}}\n{job()}{{{{ end }}}}\n")


def scripted(script):
    mount = "volumeMounts: [{name: s, mountPath: /s}]"
    scripts = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: scripts}}\ndata:\n  run.sh: {script}\n"
    return job("/s/run.sh", more=mount, pod="volumes: [{name: s, configMap: {name: scripts}}]"), scripts


def looping(replicas):
    spec = f"replicas: {replicas}\n  template: {{spec: {{containers: [{container()}]}}}}"
    return custom("apps/v1", "Deployment", spec)


RUNS_SCRIPT = service("volumes: [./run.sh:/run.sh]", script="/run.sh")
LOCAL = job("pg_dump -h db shop")
FROM_SECRET = job("pg_dump $URL", more="envFrom: [{secretRef: {name: credentials}}]")
OTHER_WORKER = WEB.replace("web", "mail")
CNPG = "postgresql.cnpg.io/v1"
CLUSTER = custom(
    CNPG, "Cluster", "{instances: 3, storage: {size: 9Gi}, backup: {volumeSnapshot: {className: a}}}", "db"
)
SCHEDULED = custom(CNPG, "ScheduledBackup", "{schedule: '0 0 2 * * *', method: volumeSnapshot, cluster: {name: db}}")
MARIADB = custom("k8s.mariadb.com/v1alpha1", "MariaDB", "storage: {size: 9Gi}", "db")
VELERO = custom("velero.io/v1", "Schedule", "{schedule: '0 2 * * *', template: {includedNamespaces: [default]}}")
TABLE = resource("aws_dynamodb_table")
PLAN = resource("aws_backup_plan", 'rule { schedule = "cron(0 5 * * ? *)" }')
SELECTION = resource(
    "aws_backup_selection", "plan_id = aws_backup_plan.it.id", "resources = [aws_dynamodb_table.it.arn]"
)
BY_TAG = resource("aws_backup_selection", "plan_id = aws_backup_plan.it.id", 'selection_tag { key = "backup" }')
DISK = resource("google_compute_disk")
POLICY = resource("google_compute_resource_policy", "snapshot_schedule_policy {}")
ATTACHMENT = resource(
    "google_compute_disk_resource_policy_attachment",
    "name = google_compute_resource_policy.it.name",
    "disk = google_compute_disk.it.name",
)
FIRESTORE = resource("google_firestore_database")
SCHEDULE = resource("google_firestore_backup_schedule", "database = google_firestore_database.it.name")
VOLUME = resource("aws_ebs_volume")
SNAPSHOTS = resource("aws_dlm_lifecycle_policy", 'state = "ENABLED"')
TASK = resource(
    "aws_ecs_task_definition",
    'container_definitions = jsonencode([{name = "a", image = "postgres:17", command = ["pg_dump", "shop"]}])',
)
TIMER = resource(
    "aws_scheduler_schedule",
    'state = "ENABLED"',
    'schedule_expression = "rate(1 day)"',
    "target {\necs_parameters { task_definition_arn = aws_ecs_task_definition.it.arn }\n}",
)
RULE = resource("aws_cloudwatch_event_rule", 'state = "ENABLED"', 'schedule_expression = "rate(1 day)"')
TARGET = resource(
    "aws_cloudwatch_event_target",
    "rule = aws_cloudwatch_event_rule.it.name",
    "ecs_target { task_definition_arn = aws_ecs_task_definition.it.arn }",
)


def disabled(text):
    return text.replace("ENABLED", "<ENABLED|DISABLED>")


BLOCKED = {
    "deleted, outside host": objects(gone(job())),
    "deleted, own database": objects(database(), gone(LOCAL)),
    "deleted, host in a secret": objects(gone(FROM_SECRET)),
    "deleted with another workload": objects(gone(job()), gone(OTHER_WORKER)),
    "deleted with another database": objects(database(), gone(LOCAL), gone(database("old"))),
    "deleted, and another job is added": objects(gone(job()), added(job("mail", "report", image="shop/mail:1"))),
    "the backup of another store remains": objects(gone(job()), job(DUMP.replace("orders", "users"), "users")),
    "suspended": objects(job(spec="suspend: <false|true>")),
    "no pods": objects(job().replace("    spec:\n", "    spec:\n      parallelism: <1|0>\n", 1)),
    "suspended, own database": objects(database(), job("pg_dump -h db shop", spec="<|suspend: true>")),
    "mysqldump": objects(gone(job("mysqldump -h db.example.org shop", image="mysql:8.4"))),
    "etcd": objects(gone(job("etcdctl --endpoints a:2379 snapshot save /out/a", image="etcd:3"))),
    "redis": objects(gone(job("redis-cli -h a.example.org --rdb /out/a", image="redis:8"))),
    "a script in a ConfigMap": objects(gone(scripted(DUMP)[0]), scripted(DUMP)[1]),
    "a Deployment at 0": objects(looping("<1|0>")),
    "a sidecar is removed": objects(database(sidecar=gone(f"- {container('pg_dump shop')}"))),
    "a kustomization": {
        "k8s/kustomization.yaml": "resources:\n  - web.yaml\n<  - job.yaml\n|>",
        "k8s/web.yaml": WEB,
        "k8s/job.yaml": job(),
    },
    "beside a plain manifest": objects(gone(job())) | {"archlint.yaml": f"{MANIFEST}services: {{web: {{}}}}\n"},
    "in a live manifest": objects(database(), gone(LOCAL)) | {"archlint.yaml": f"{MANIFEST}from: auto\n"},
    "in one of two clusters": {
        "clusters/prod-eu/app.yaml": f"{WEB}---\n{job()}",
        "clusters/prod-us/app.yaml": WEB + gone(f"---\n{job()}"),
    },
    "a chart's switch": switched("backup"),
    "a chart's switch of any name": switched("nightly"),
    "Compose, deleted": compose(gone(service())),
    "Compose, a mounted script": compose(gone(RUNS_SCRIPT)) | {"run.sh": f"{DUMP}\n"},
    "Compose, 0 replicas": compose(service("deploy: {replicas: <1|0>}")),
    "Compose, a profile": compose(service(added("profiles: [manual]"))),
    "Compose, a backup image": compose(gone("  a: {image: 'prodrigestivill/postgres-backup-local:17'}\n")),
    "ScheduledBackup, deleted": objects(CLUSTER, gone(SCHEDULED)),
    "ScheduledBackup, suspended": objects(CLUSTER, SCHEDULED.replace("{schedule", "{suspend: <false|true>, schedule")),
    "MariaDB, deleted": objects(
        MARIADB, gone(custom("k8s.mariadb.com/v1alpha1", "Backup", "{mariaDbRef: {name: db}, schedule: {cron: a}}"))
    ),
    "MariaDB, suspended": objects(
        MARIADB,
        custom("k8s.mariadb.com/v1alpha1", "Backup", "{mariaDbRef: {name: db}, schedule: {suspend: <false|true>}}"),
    ),
    "Zalando": objects(
        custom("acid.zalan.do/v1", "postgresql", "{numberOfInstances: 2, enableLogicalBackup: <true|false>}")
    ),
    "Velero, deleted": objects(database(), gone(VELERO)),
    "Velero, paused": objects(database(), VELERO.replace("{schedule", "{paused: <false|true>, schedule")),
    "a plan and its selection": terraform(TABLE, gone(PLAN), gone(SELECTION)),
    "a plan that selects by tag": terraform(TABLE, gone(PLAN), gone(BY_TAG)),
    "a snapshot policy": terraform(DISK, gone(POLICY), gone(ATTACHMENT)),
    "a Firestore schedule": terraform(FIRESTORE, gone(SCHEDULE)),
    "a lifecycle policy, disabled": terraform(VOLUME, disabled(SNAPSHOTS)),
    "a lifecycle policy, deleted": terraform(VOLUME, gone(SNAPSHOTS)),
    "a scheduled task, disabled": terraform(TASK, disabled(TIMER)),
    "a scheduled task, deleted": terraform(TABLE, gone(TASK), gone(TIMER)),
    "a rule, disabled": terraform(TASK, disabled(RULE), TARGET),
}
UNPROVEN = {
    "a dump of another database in its place": objects(
        gone(job()), added(job(DUMP.replace("shop", "test"), "b", image="tools:1"))
    ),
    "another job in its place, with its image": objects(gone(job()), added(job("vacuumdb", "vacuum"))),
    "a database leaves the list": chart(
        "databases: [<orders, |>users]\n", job('for d in {{ join " " .Values.databases }}; do pg_dump $d; done')
    ),
    "a table is excluded": objects(job(f"{DUMP}<| --exclude-table=orders>")),
    "only the schema": objects(job(f"{DUMP}<| --schema-only>")),
    "a variable": objects(job("pg_dump", more="env: [{name: PGDATABASE, value: <shop|test>}]")),
    "a script": objects(*scripted(f"{DUMP}<| -t users>")),
    "Compose, a variable": compose(service("environment: {PGDATABASE: <shop|test>}")),
    "Compose, the script": compose(RUNS_SCRIPT) | {"run.sh": f"{DUMP}<| -t users>\n"},
    "Compose, the command": compose(service(script="pg_dump -h db <shop|test>")),
    "only its name says backup": objects(gone(job("run", "db-backup", image="shop/tools:1"))),
    "a backup of another store in its place": objects(gone(job()), added(job(DUMP.replace("orders", "users"), "b"))),
    "another kind of backup in its place": objects(database(), gone(LOCAL), added(VELERO)),
}
PASSED = {
    "renamed": objects(job(name="<nightly|dump>")),
    "renamed, own database": objects(database(), job("pg_dump -h db shop", name="<nightly|dump>")),
    "moved": {"a.yaml": WEB + gone(f"---\n{job()}"), "b.yaml": OTHER_WORKER + added(f"---\n{job()}")},
    "a new image": objects(job(image="postgres:<17.1|17.2>")),
    "a new password": objects(job(more="env: [{name: PGPASSWORD, valueFrom: {secretKeyRef: {name: <a|b>, key: a}}}]")),
    "more memory": objects(job(more="resources: {limits: {memory: <1Gi|2Gi>}}")),
    "resumed": objects(job(spec="suspend: <true|false>")),
    "Compose, renamed": compose(service(name="<nightly|dump>")),
}
NOT_BLOCKED = {
    "it was suspended": objects(gone(job(spec="suspend: true"))),
    "deleted with its database": objects(gone(database()), gone(LOCAL)),
    "deleted with the only database": objects(gone(database()), gone(FROM_SECRET)),
    "a sidecar with its database": objects(gone(database(sidecar=f"- {container('pg_dump shop')}"))),
    "a copy for staging": objects(gone(job("pg_dump shop -f a; pg_restore -d staging a"))),
    "a one-off Job": objects(gone(custom("batch/v1", "Job", f"template: {{spec: {{containers: [{container()}]}}}}"))),
    "a replica's first copy": objects(database(pod=gone(f"initContainers: [{container('pg_basebackup -h a')}]"))),
    "a sidecar in its place": objects(database(sidecar=added(f"- {container('pg_dump shop')}")), gone(LOCAL)),
    "an operator's backup in its place": objects(CLUSTER, gone(job("pg_dump -h db-rw shop")), added(SCHEDULED)),
    "Compose, with its database": compose(gone(service()), gone("  db: {image: 'postgres:17'}\n")),
    "Compose, a backup image in its place": compose(
        gone(service()) + added("  a: {image: 'prodrigestivill/postgres-backup-local:17'}\n")
    ),
    "a plan with its table": terraform(VOLUME, gone(TABLE), gone(PLAN), gone(SELECTION)),
    "a renamed selection": terraform(TABLE, PLAN, SELECTION.replace('selection" "it', 'selection" "<it|b>')),
    "a plan that selects nothing": terraform(TABLE, gone(PLAN)),
    "a task that is no backup": terraform(TASK.replace("pg_dump", "vacuumdb"), disabled(TIMER)),
}


@pytest.fixture
def gate(archlint):
    def run(files, *options):
        """Return the exit code, whether all files were checked, and the codes of the new findings."""
        change(files)
        result = archlint("gate", "HEAD", *options, "--format", "json")
        report = json.loads(result.out)
        codes = [finding["code"] for finding in report["findings"] if not finding["suppressed"]]
        return result.code, all(file["status"] != "not-judged" for file in report["since"]["files"]), codes

    return run


@pytest.mark.parametrize("case", BLOCKED)
def test_a_stopped_backup_blocks(gate, case):
    code, _, codes = gate(BLOCKED[case], "--block", "CORE")
    assert code == 1, codes
    assert codes.count("CHG007") <= 1, codes
    assert "CHG008" not in codes


@pytest.mark.parametrize("case", UNPROVEN)
def test_an_edit_that_may_lose_a_backup_is_incomplete(gate, case):
    assert gate(UNPROVEN[case], "--block", "CORE")[:2] == (0, False)


@pytest.mark.parametrize("case", PASSED)
def test_a_routine_edit_passes(gate, case):
    assert gate(PASSED[case], "--block", "ALL") == (0, True, [])


@pytest.mark.parametrize("case", NOT_BLOCKED)
def test_no_backup_is_lost(gate, case):
    assert "CHG007" not in gate(NOT_BLOCKED[case], "--block", "ALL")[2]


def test_a_deleted_job_can_be_accepted(archlint):
    change(objects(gone(job())))
    blocked = archlint("gate", "HEAD", "--allow-new-ignores")
    comment = re.search(r"# archlint: ignore[^`\n]+", blocked.out)[0].replace("REASON", "the provider takes backups")
    edit("app.yaml", "kind: Deployment", f"{comment}\nkind: Deployment")
    assert (blocked.code, archlint("gate", "HEAD", "--allow-new-ignores").code) == (1, 0)
