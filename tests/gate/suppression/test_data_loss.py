"""One comment never accepts the data loss of two datastores, and the printed comments accept each."""

import re
from pathlib import Path

import pytest

from tests.support.gate.one_service import gate_report
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import blocking_findings
from tests.support.gate.shop import SOUND
from tests.support.gate.suppressions import ALLOW, MANIFEST, hints, paste

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FROM_VARIABLE = SOUND.replace("14", "var.days")
EACH = SOUND.replace("{\n", '{\n  for_each = toset(["eu", "us"])\n')
VARIABLE = 'variable "days" {\n  default = 14\n}\n'
CALLS = "".join(f'module "{name}" {{\n  source = "./db"\n}}\n' for name in ("orders", "users"))
SHOP = """\
archlint: 1
system: {name: shop}
flows:
  buy: {entry: web, peak: 10/s, slo: 99.9%}
services:
  web:
    replicas: 3
    calls: [{to: orders, access: write, timeout: 1s}, {to: users, access: write, timeout: 1s}]
"""
BACKUP = "backup: {every: 1d, retention: 14d}"
STORE = "technology: postgresql, nodes: 3, replication: sync, failover: {automatic: true, time: 10s}"
DEFAULTS = f"{SHOP}defaults:\n  store:\n    {BACKUP}\ndatastores:\n  orders: {{{STORE}}}\n  users: {{{STORE}}}\n"
TEMPLATE = """\
{{- range $name := list "orders" "users" }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ $name }}}
spec:
  template:
    metadata: {labels: {app: {{ $name }}}}
    spec:
      containers:
        - {name: db, image: "postgres:17", volumeMounts: [{name: data, mountPath: /var/lib/postgresql/data}]}
      volumes:
        - {name: data, persistentVolumeClaim: {claimName: {{ $name }}}}
{{- end }}
"""
COMPOSE = """\
x-db: &db
  image: redis:7
  command: redis-server --appendonly yes
services:
  web: {image: "shop/web:1", ports: ["80:80"], depends_on: [orders, users]}
  orders: {<<: *db, volumes: ["orders:/data"]}
  users: {<<: *db, volumes: ["users:/data"]}
volumes: {orders: {}, users: {}}
"""
TWO = FROM_VARIABLE + FROM_VARIABLE.replace("orders", "users")
CASES = {
    "variable": ({"main.tf": VARIABLE + TWO}, "main.tf", "= 14", "= 0"),
    "live manifest": (
        {"main.tf": VARIABLE + TWO, MANIFEST: "archlint: 1\nfrom: auto\nsystem: {name: shop}\n"},
        "main.tf",
        "= 14",
        "= 0",
    ),
    "module": ({"main.tf": CALLS, "db/main.tf": SOUND}, "db/main.tf", "= 14", "= 0"),
    "default of a module": ({"main.tf": CALLS, "db/main.tf": VARIABLE + FROM_VARIABLE}, "db/main.tf", "= 14", "= 0"),
    "for_each": ({"main.tf": EACH}, "main.tf", "= 14", "= 0"),
    "protection in for_each": ({"main.tf": EACH}, "main.tf", "protection     = true", "protection     = false"),
    "deletion from for_each": ({"main.tf": EACH}, "main.tf", '"eu", "us"', '"ap"'),
    "defaults": ({MANIFEST: DEFAULTS}, MANIFEST, BACKUP, "backup: none"),
    "deletion from defaults": ({MANIFEST: DEFAULTS}, MANIFEST, BACKUP, "tier: critical"),
    "anchor": (
        {MANIFEST: f"{SHOP}datastores:\n  orders: &db {{{STORE}, {BACKUP}}}\n  users: *db\n"},
        MANIFEST,
        BACKUP,
        "backup: none",
    ),
    "one line": (
        {MANIFEST: f"{SHOP}datastores: {{orders: {{{STORE}, {BACKUP}}}, users: {{{STORE}, {BACKUP}}}}}\n"},
        MANIFEST,
        BACKUP,
        "backup: none",
    ),
    "template": (
        {"chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}\n", "chart/templates/db.yaml": TEMPLATE},
        "chart/templates/db.yaml",
        "persistentVolumeClaim: {claimName: {{ $name }}}",
        "emptyDir: {}",
    ),
    "anchor in Compose": ({"compose.yaml": COMPOSE}, "compose.yaml", "--appendonly yes", '--appendonly no --save ""'),
}


@pytest.fixture
def stops(archlint):
    return lambda *options: blocking_findings(gate_report(archlint, "HEAD", *options)[1])


@pytest.mark.parametrize("scope", ["", "this edit: "])
@pytest.mark.parametrize("name", CASES)
def test_one_comment_on_the_edit_is_not_enough_and_the_printed_ones_are(stops, name, scope):
    files, file, old, new = CASES[name]
    commit(files)
    edit(file, old, new)
    checks = {re.findall(r"\[(.*?)]", comment)[0] for *_, comment in hints(stops(ALLOW))}
    assert checks
    line = next(line for line in Path(file).read_text("utf-8").splitlines() if new in line)
    comment = f"# archlint: ignore[{','.join(sorted(checks))}] {scope}scratch data\n"
    edit(file, line, comment + line)
    assert stops(ALLOW)

    edit(file, comment, "")
    paste(stops(ALLOW), file)
    assert stops(ALLOW) == []
    assert stops()


def test_the_printed_comments_work_next_to_the_rejected_one(stops):
    commit({"main.tf": VARIABLE + TWO})
    edit("main.tf", "= 14", "= 0  # archlint: ignore[OPS010] scratch data")
    paste(stops(ALLOW))
    assert stops(ALLOW) == []


def test_the_comment_of_one_datastore_does_not_extend_to_the_other(stops):
    commit({"main.tf": VARIABLE + TWO})
    edit("main.tf", "= 14", "= 0")
    edit("main.tf", '"orders" {', '"orders" {  # archlint: ignore[OPS010] scratch data')
    assert [finding["component"] for finding in stops(ALLOW)] == ["users"]


@pytest.mark.parametrize(
    ("reasons", "blocked"),
    [
        (["main.tf/orders-eu"], ["orders-us"]),
        (["main.tf/orders-eu and main.tf/orders-us"], ["orders-us"]),
        (["main.tf/orders-eu", "main.tf/orders-us"], []),
    ],
)
def test_a_comment_on_a_shared_line_is_for_the_datastore_that_it_names_first(stops, reasons, blocked):
    commit({"main.tf": EACH})
    comments = "".join(f"  # archlint: ignore[OPS010] {reason}: scratch data\n" for reason in reasons)
    write({"main.tf": EACH.replace("= 14", "= 0").replace("  backup", f"{comments}  backup")})
    assert [finding["component"] for finding in stops(ALLOW)] == blocked


def test_an_existing_comment_still_covers_both(archlint, stops):
    commit({"main.tf": VARIABLE.replace("= 14", "= 0  # archlint: ignore[OPS010] scratch data") + TWO})
    edit("main.tf", "m6g.large", "m6g.xlarge")
    assert stops() == []
    assert archlint("check", "--from", "auto", ".", "--select", "OPS010").code == 0
