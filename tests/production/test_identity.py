"""Addresses, and which thing of one revision is which of the next."""

from __future__ import annotations

import pytest

from archlint.importers.importing import SourceRequest, import_sources
from archlint.production.changes import Revisions
from archlint.production.identity import without_tags


def database(label="orders", more="", name="orders"):
    return f'resource "aws_db_instance" "{label}" {{\n  identifier = "{name}"\n  engine = "postgres"\n  {more}\n}}\n'


def moved(old, new):
    return f"moved {{\n  from = {old}\n  to = {new}\n}}\n"


def call(label, more=""):
    return f'module "{label}" {{\n  source = "./modules/db"\n  {more}\n}}\n'


def pods(name, image="shop/web:1", kind="Deployment", namespace=None):
    where = f", namespace: {namespace}" if namespace else ""
    version = "batch/v1" if kind == "Job" else "apps/v1"
    pod = f"{{spec: {{containers: [{{name: main, image: '{image}'}}]}}}}"
    return f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: {name}{where}}}\nspec: {{template: {pod}}}\n"


@pytest.fixture
def read(tmp_path):
    def read(files, checkout="one"):
        (tmp_path / checkout / ".git").mkdir(parents=True)
        for name, text in files.items():
            (tmp_path / checkout / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / checkout / name).write_text(text)
        return import_sources([SourceRequest("auto", (str(tmp_path / checkout),))])

    return read


def fates(read, before, after):
    revisions = Revisions(read(before).production, read(after, "two").production)
    changes = [change for change in (*revisions.resources, *revisions.objects) if change.before is not None]
    return [outcome_of(change) for change in changes]


def outcome_of(change):
    if change.after is None:
        return "gone"
    return "renamed" if change.is_renamed else "same"


def test_each_component_has_an_address_that_holds_no_name_of_the_checkout(read):
    files = {
        "infra/main.tf": call("db", 'for_each = toset(["eu"])'),
        "infra/modules/db/main.tf": database("this"),
        "stack/template.yaml": "Resources:\n  Mails: {Type: 'AWS::SQS::Queue'}\n",
        "k8s/all.yaml": pods("web", namespace="shop") + pods("migrate-1-4-0", "shop/web:1.4.0", "Job"),
    }
    assert {address.identity for address in read(files).addresses.values()} >= {
        'terraform:infra:module.db["eu"].aws_db_instance.this',
        "cloudformation:stack/template.yaml:AWS::SQS::Queue.Mails",
        "kubernetes:shop:Deployment.web",
        "kubernetes:default:Job.migrate",
    }


def test_a_service_of_compose_is_known_by_its_project(read):
    imported = read({"compose.yaml": "name: shop\nservices:\n  db: {image: 'postgres:17', restart: always}\n"})
    assert imported.addresses["db"].identity == "compose:shop:service.db"


MODULE = {"modules/db/main.tf": database("this")}
EACH = 'for_each = toset(["a"])'
TERRAFORM = {
    "another label": (database(), database("sales"), "renamed"),
    "another database": (database(), database("sales", name="sales"), "gone"),
    "moved": (database(), database("sales") + moved("aws_db_instance.orders", "aws_db_instance.sales"), "same"),
    "moved twice": (
        database("a"),
        database("c")
        + moved("aws_db_instance.b", "aws_db_instance.c")
        + moved("aws_db_instance.a", "aws_db_instance.b"),
        "same",
    ),
    "count of 1": (database(), database(more="count = 1"), "same"),
    "count to for_each": (database(more="count = 1"), database(more=EACH), "renamed"),
    "an instance is moved": (
        database(more="count = 1"),
        database(more=EACH) + moved("aws_db_instance.orders[0]", 'aws_db_instance.orders["a"]'),
        "same",
    ),
    "moved, and a count of 1": (
        database(),
        database("sales", "count = 1") + moved("aws_db_instance.orders", "aws_db_instance.sales"),
        "renamed",
    ),
    "keys become known": (database(more="for_each = var.keys"), database(more=EACH), "same"),
    "count of 1 on a module": (call("db"), call("db", "count = 1"), "renamed"),
    "a module is moved": (call("db", EACH), call("sql", EACH) + moved("module.db", "module.sql"), "same"),
    "a module gets a key": (call("db"), call("db", EACH) + moved("module.db", 'module.db["a"]'), "same"),
    "into a module": (
        database(),
        call("db", EACH) + moved("aws_db_instance.orders", 'module.db["a"].aws_db_instance.this'),
        "same",
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("before", "after", "fate"), TERRAFORM.values(), ids=TERRAFORM)
def test_resources_are_paired_as_terraform_does(read, before, after, fate):
    old, new = ({"main.tf": text, **(MODULE if "./modules" in text else {})} for text in (before, after))
    assert fates(read, old, new) == [fate]


def test_moved_is_read_in_json_too(read):
    block = '{"moved": [{"from": "aws_db_instance.orders", "to": "aws_db_instance.sales"}]}'
    assert fates(read, {"main.tf": database()}, {"main.tf": database("sales"), "moved.tf.json": block}) == ["same"]


def test_a_root_that_moves_keeps_its_resources(read):
    old = read({"a/main.tf": database()})
    new = read({"infra/b/main.tf": database()}, "two")
    revisions = Revisions(old.production, new.production)
    assert [change.is_renamed for change in revisions.resources] == [False]
    assert revisions.new_address(old.addresses["orders"]) == new.addresses["orders"]


KUBERNETES = {
    "the same image": (pods("web"), pods("shop", "shop/web:2"), ["renamed"]),
    "another image": (pods("web"), pods("shop", "shop/api:1"), ["gone"]),
    "two candidates": (pods("web"), pods("shop") + pods("store"), ["gone"]),
    "another kind": (pods("web"), pods("web", kind="StatefulSet") + pods("worker"), ["renamed"]),
    "another namespace": (pods("web", namespace="a"), pods("web", namespace="b"), ["renamed"]),
    "the namespace is stated": (pods("web"), pods("web", namespace="b"), ["same"]),
}


@pytest.mark.parametrize(("before", "after", "expected"), KUBERNETES.values(), ids=KUBERNETES)
def test_workloads_are_paired_by_likeness(read, before, after, expected):
    assert fates(read, {"k8s/all.yaml": before}, {"k8s/all.yaml": after}) == expected


@pytest.mark.parametrize(
    ("name", "image", "expected"),
    [
        ("migrate-v1.4.0", "host:5000/shop:v1.4.0", "migrate"),
        ("shop-3f9a2c1-migrate", "shop:main-3f9a2c1d77", "shop-migrate"),
        ("v1-4-0-migrate", "shop:v1.4.0", "migrate"),
        ("migrate-1-4-0", "shop:1.4.0-alpine", "migrate"),
        ("migrate-14", "shop:1", "migrate-14"),
        ("load-latest", "shop:latest", "load-latest"),
    ],
)
def test_a_tag_is_no_part_of_the_name_of_a_job(name, image, expected):
    assert without_tags(name, [image]) == expected


@pytest.mark.parametrize(("second", "main"), [("claims", "second"), ("nginx", "first")])
def test_the_application_is_the_container_that_gets_the_requests_unless_that_is_a_proxy(read, second, main):
    text = f"""
apiVersion: apps/v1
kind: Deployment
metadata: {{name: intake}}
spec:
  template:
    metadata: {{labels: {{app: intake}}}}
    spec:
      containers:
        - {{name: first, image: 'shop/first:1', ports: [{{containerPort: 9000}}]}}
        - {{name: second, image: '{second}:1', ports: [{{name: http, containerPort: 8080}}]}}
---
apiVersion: v1
kind: Service
metadata: {{name: intake}}
spec: {{selector: {{app: intake}}, ports: [{{port: 80, targetPort: http}}]}}
"""
    assert read({"all.yaml": text}).production.workloads[0].main["name"].text() == main
