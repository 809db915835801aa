"""Of several edits on one line, a block names those that cause it, and applying its revert ends the finding."""

from __future__ import annotations

import re
from typing import NamedTuple

import pytest

from tests.support.gate.by_edit import blocks_in, paste_comments
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci", one_in=4), pytest.mark.usefixtures("repository")]

DATABASE = """\
variable "db" {}
resource "aws_db_instance" "orders" {
  identifier              = "orders"
  engine                  = "postgres"
  instance_class          = "db.m6g.large"
  allocated_storage       = var.db.size
  multi_az                = true
  backup_retention_period = DAYS
  deletion_protection     = true
}
"""
WEB = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: COUNT
  minReadySeconds: WAIT
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "example.org/web:1.0", ports: [{containerPort: 80}]}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {type: LoadBalancer, selector: {app: web}, ports: [{port: 80}]}
"""
ONE_LINE_WEB = (
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {@, selector: {matchLabels: {app: web}}, "
    "template: {metadata: {labels: {app: web}}, spec: {containers: [{name: web, image: 'example.org/web:1.0'}]}}}\n---"
    + WEB.partition("---")[2]
)
JSON_WEB = (
    '{"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web"}, "spec": {@, '
    '"selector": {"matchLabels": {"app": "web"}}, "template": {"metadata": {"labels": {"app": "web"}}, '
    '"spec": {"containers": [{"name": "web", "image": "example.org/web:1.0"}]}}}}\n'
)
POSTGRES = """\
services:
  web:
    image: example.org/web:1.0
    restart: always
    ports: ["80:8080"]
    environment: {DATABASE_URL: "postgres://db/shop"}
  db:
    image: postgres:17
    restart: always
    command: COMMAND
    volumes: [data:/var/lib/postgresql/data]
volumes:
  data: {}
"""
MANIFEST = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 20/s, slo: 99.9%}}
services:
  web: {@}
"""
API = "  api: {replicas: 3}\n"
JAVA = 'args: [sh, -c, "java -Xmx{{ .Values.web.heap }} -Dwait={{ .Values.web.wait }}"]'
JAVA_WEB = (
    WEB.replace("COUNT", "3")
    .replace("WAIT", "5")
    .replace("ports: [{containerPort: 80}]", f"resources: {{limits: {{memory: 1Gi}}}}, {JAVA}")
)


class Key(NamedTuple):
    """`text` has `%` for the value. The key isn't written if the value is None."""

    name: str
    text: str
    before: str | None
    after: str | None


class Case(NamedTuple):
    """The keys go to `@` in the files. Only the first is harmful."""

    files: dict[str, str]
    keys: tuple[Key, ...]
    separator: str = ", "


def chart(values: str, count: str = "{{ .Values.web.count }}") -> dict[str, str]:
    return {
        "chart/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "chart/templates/web.yaml": WEB.replace("COUNT", count).replace("WAIT", "{{ .Values.web.wait }}"),
        "chart/values.yaml": values,
    }


def terraform(days: str = "var.db.days", name: str = "terraform.tfvars", text: str = "db = { @ }\n") -> dict[str, str]:
    return {"main.tf": DATABASE.replace("DAYS", days), name: text}


def postgres(command: str) -> dict[str, str]:
    return {"compose.yaml": POSTGRES.replace("COMMAND", command)}


SIZE = Key("size", "size = %", "100", "200")
WAIT = Key("wait", "wait: %", "5", "9")
READY = Key("minReadySeconds", "minReadySeconds: %", "5", "9")
MEMORY = Key("work_mem", "-c work_mem=%", "4MB", "8MB")
CASES = {
    "tfvars": Case(terraform(), (Key("days", "days = %", "7", "0"), SIZE)),
    "computed": Case(terraform("var.db.weeks * 7"), (Key("weeks", "weeks = %", "1", "0"), SIZE)),
    "removed from HCL": Case(terraform("try(var.db.days, 0)"), (Key("days", "days = %", "7", None), SIZE)),
    "added to HCL": Case(terraform("try(var.db.days, 7)"), (Key("days", "days = %", None, "0"), SIZE)),
    "tfvars as JSON": Case(
        terraform(name="terraform.tfvars.json", text='{"db": {@}}\n'),
        (Key("days", '"days": %', "7", "0"), Key("size", '"size": %', "100", "200")),
    ),
    "Helm values": Case(chart("web: {@}\n"), (Key("count", "count: %", "3", "1"), WAIT)),
    "Helm condition": Case(
        chart("web: {@}\n", "{{ if .Values.web.redundant }}3{{ else }}1{{ end }}"),
        (Key("redundant", "redundant: %", "true", "false"), WAIT),
    ),
    "equal values": Case(chart("web: {@}\n"), (Key("count", "count: %", "3", "1"), Key("wait", "wait: %", "3", "1"))),
    "Kubernetes": Case({"web.yaml": ONE_LINE_WEB}, (Key("replicas", "replicas: %", "3", "1"), READY)),
    "removed from YAML": Case({"web.yaml": ONE_LINE_WEB}, (Key("replicas", "replicas: %", "3", None), READY)),
    "harmless key added": Case(
        {"web.yaml": ONE_LINE_WEB}, (Key("replicas", "replicas: %", "3", "1"), READY._replace(before=None))
    ),
    "JSON": Case(
        {"web.json": JSON_WEB, "service.yaml": WEB.partition("---\n")[2]},
        (Key("replicas", '"replicas": %', "3", "1"), READY._replace(text='"minReadySeconds": %')),
    ),
    "command": Case(postgres("postgres @"), (Key("fsync", "-c fsync=%", "on", "off"), MEMORY), " "),
    "added flag": Case(postgres('"postgres @"'), (Key("fsync", "-c fsync=%", None, "off"), MEMORY), " "),
    "list of flags": Case(
        postgres("[postgres, @]"),
        (Key("fsync", '-c, "fsync=%"', "on", "off"), MEMORY._replace(text="-c, work_mem=%")),
    ),
    "manifest": Case(
        {"archlint.yaml": MANIFEST},
        (Key("replicas", "replicas: %", "3", "1"), Key("owner", "owner: %", "blue", "green")),
    ),
    "mapping in a manifest": Case(
        {"archlint.yaml": MANIFEST.replace("@", "replicas: 3, calls: [{to: api, timeout: 1s, retries: {@}}]") + API},
        (Key("jitter", "backoff: exponential, jitter: %", "full", "none"), Key("attempts", "attempts: %", "3", "2")),
    ),
    "condition on other lines": Case(
        chart("web:\n  @\n", "{{ if .Values.web.redundant }}3{{ else }}1{{ end }}"),
        (Key("redundant", "redundant: %", "true", "false"), WAIT),
        "\n  ",
    ),
    "values in a templated command": Case(
        chart("web:\n  count: 3\n  @\n") | {"chart/templates/web.yaml": JAVA_WEB},
        (Key("heap", "heap: %", "512m", "2g"), WAIT),
        "\n  ",
    ),
    "two fields of a manifest": Case(
        {"archlint.yaml": MANIFEST},
        (Key("replicas", "replicas: %", "3", "1"), Key("timeout", "timeout: %", "5s", "4s")),
    ),
}


def files_with(case: Case, values: dict[Key, str | None]) -> dict[str, str]:
    keys = case.separator.join(key.text.replace("%", value) for key, value in values.items() if value is not None)
    return {name: text.replace("@", keys) for name, text in case.files.items()}


@pytest.mark.parametrize("order", [1, -1], ids=["harmful first", "harmful last"])
@pytest.mark.parametrize("name", CASES)
def test_the_printed_revert_ends_the_finding_and_keeps_harmless_edits(archlint, name, order):
    case = CASES[name]
    harmful, *harmless = case.keys
    commit(files_with(case, {key: key.before for key in case.keys[::order]}))
    head = {key: key.after for key in case.keys[::order]}
    write(files_with(case, head))
    (block,) = blocks_in(re.sub(r"(?m)^note:.*\n", "", archlint("gate", "HEAD").out))
    heading = block.partition("Blocked: ")[2].partition(" [")[0]
    assert re.match(rf"`[^`]*\b{harmful.name}`", heading), block
    assert not any(key.name in heading for key in harmless), block
    printed = re.search(r"Revert to `([^`]*)`", block)
    assert bool(printed) == (None not in (harmful.before, harmful.after)), block
    write(files_with(case, head | {harmful: printed[1] if printed else harmful.before}))
    assert archlint("gate", "HEAD").code == 0


@pytest.mark.parametrize("name", ["tfvars", "command", "condition on other lines", "values in a templated command"])
def test_the_printed_ignore_accepts_the_risk(archlint, name):
    case = CASES[name]
    commit(files_with(case, {key: key.before for key in case.keys[::-1]}))
    write(files_with(case, {key: key.after for key in case.keys[::-1]}))
    paste_comments(re.sub(r"(?m)^note:.*\n", "", archlint("gate", "HEAD", "--allow-new-ignores").out))
    assert archlint("gate", "HEAD", "--allow-new-ignores").code == 0


def test_keys_that_each_cause_the_finding_are_all_named(archlint):
    files = terraform("min(var.db.days, var.db.most)", text="db = { size = 100, days = 7, most = 9 }\n")
    commit(files)
    write({"terraform.tfvars": "db = { size = 200, days = 0, most = 0 }\n"})
    report = " ".join(archlint("gate", "HEAD").out.split())
    assert "`db.days`" in report
    assert "`db.most`" in report
    assert "db.size" not in report


def test_a_secret_beside_a_flag_is_not_shown(archlint):
    commit(postgres("postgres -phunter2 --password 4711 -c fsync=on"))
    write(postgres("postgres -phunter3 --password 4712 -c fsync=off"))
    for layout in ("text", "full", "json"):
        assert not re.search(r"hunter|471[12]", archlint("gate", "HEAD", "--format", layout).out)
