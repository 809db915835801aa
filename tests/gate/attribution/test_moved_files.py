"""A block is the same whether or not the change also moves the edited text to another file."""

from __future__ import annotations

import re

import pytest

from tests.support.gate.repository import below, commit, git, write
from tests.support.gate.running import change

pytestmark = [pytest.mark.tier("ci", one_in=4), pytest.mark.usefixtures("repository")]


def deployment(name, count="3"):
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
spec:
  replicas: {count}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: app
          image: example.org/{name}:1.0
          readinessProbe: {{tcpSocket: {{port: 80}}}}
          ports: [{{containerPort: 80}}]
"""


def service(name):
    spec = f"{{type: LoadBalancer, selector: {{app: {name}}}, ports: [{{port: 80}}]}}"
    return f"apiVersion: v1\nkind: Service\nmetadata: {{name: {name}}}\nspec: {spec}\n"


def documents(*texts):
    return "---\n".join(texts)


def chart(name, count):
    return {
        "Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n",
        "templates/app.yaml": documents(deployment(name, "{{ .Values.app.count }}"), service(name)),
        "values.yaml": f"app:\n  count: {count}\n",
    }


def database(days="7"):
    return f"""\
resource "aws_db_instance" "orders" {{
  identifier              = "orders"
  engine                  = "postgres"
  instance_class          = "db.m6g.large"
  multi_az                = true
  backup_retention_period = {days}
  deletion_protection     = true
}}
"""


def module_call(folder):
    return f'module "db" {{\n  source = "./{folder}"\n}}\n'


WEB = documents(deployment("web"), service("web"))
API = documents(deployment("api", "4"), service("api"))
VARIABLE = 'variable "days" {}\n'
WITH_VARIABLE = {"main.tf": VARIABLE + database("var.days")}
MANIFEST = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 20/s, slo: 99.9%}}
services:
  web:
    replicas: 3
"""
FEWER = ("replicas: 3", "replicas: 1", "3")
NO_BACKUP = ("= 7", "= 0", "7")
# The base, the head before its edit, and the edit: the old text, the new text and the old value.
MOVES = {
    "folder": ({"k8s/web.yaml": WEB}, {"deploy/web.yaml": WEB}, FEWER),
    "name and comments": ({"k8s/web.yaml": WEB}, {"k8s/front.yml": "# about\n" * 90 + WEB}, FEWER),
    "split": ({"all.yaml": documents(API, WEB)}, {"api.yaml": API, "web.yaml": WEB}, FEWER),
    "split off": ({"all.yaml": documents(WEB, API)}, {"all.yaml": API, "web.yaml": WEB}, FEWER),
    "merged": ({"api.yaml": API, "web.yaml": WEB}, {"all.yaml": documents(API, WEB)}, FEWER),
    "merged into one": ({"api.yaml": API, "web.yaml": WEB}, {"api.yaml": documents(API, WEB)}, FEWER),
    "removed key": (
        {"k8s/web.yaml": WEB},
        {"deploy/web.yaml": WEB},
        ("          readinessProbe: {tcpSocket: {port: 80}}\n", "", None),
    ),
    "charts": (
        below("charts/web", chart("web", 3)) | below("charts/api", chart("api", 4)),
        below("helm/web", chart("web", 3)) | below("helm/api", chart("api", 4)),
        ("count: 3", "count: 1", "3"),
    ),
    "module": (
        {"main.tf": module_call("db"), "db/main.tf": database()},
        {"main.tf": module_call("modules/orders"), "modules/orders/main.tf": database()},
        NO_BACKUP,
    ),
    "block": ({"main.tf": VARIABLE + database()}, {"main.tf": VARIABLE, "db.tf": database()}, NO_BACKUP),
    "tfvars": (
        WITH_VARIABLE | {"terraform.tfvars": "days = 7\n"},
        WITH_VARIABLE | {"backup.auto.tfvars": "days = 7\n"},
        NO_BACKUP,
    ),
    "manifest": ({"archlint.yaml": MANIFEST}, {"docs/shop.archlint.yaml": MANIFEST}, FEWER),
}


@pytest.mark.parametrize("is_committed", [False, True], ids=["staged", "committed"])
@pytest.mark.parametrize("name", MOVES)
def test_a_moved_value_keeps_its_old_value(archlint, name, is_committed):
    base, moved, (old, new, old_value) = MOVES[name]
    (edited,) = [file for file, text in moved.items() if old in text]
    change(base, moved | {edited: moved[edited].replace(old, new)})
    git("add", "--all")
    if is_committed:
        commit({})
    report = archlint("gate", "HEAD~" if is_committed else "HEAD").out
    line = moved[edited].partition(old)[0].count("\n") + 1
    assert re.findall(r"(?m)^(\S+:\d+): Blocked", report) == [f"{edited}:{line}"], report
    assert f"Revert to `{old_value}`" in report if old_value else "Revert the removal" in report, report


def test_a_new_workload_has_no_old_value_from_a_similar_one(archlint):
    commit({"api.yaml": API, "web.yaml": WEB})
    write({"api.yaml": deployment("api", "4"), "admin.yaml": documents(deployment("admin", "1"), service("admin"))})
    assert "Revert to" not in archlint("gate", "HEAD").out
