"""Charts and modules of others that are on the disk: after `helm pull` and `terraform init`."""

import json
import shutil

import pytest

from tests.support.deployments.helm_charts import CHART, WEB, write

TEMPLATE = WEB + "  template: {spec: {containers: [{name: web, image: example/web}]}}\n"
APPLICATION = """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec:
  source: {repoURL: 'https://charts.example.org', chart: shop, targetRevision: '%s'}
"""
WRAPPER = "apiVersion: v2\nname: store\nversion: 1.0.0\ndependencies: [{name: shop, version: '%s'}]"
MODULE = """variable "days" { default = 3 }
resource "aws_db_instance" "this" {
  identifier = "tickets"
  engine = "postgres"
  backup_retention_period = var.days
}"""
RDS = "terraform-aws-modules/rds/aws"


def pull(folder, version, replicas, *, packed):
    files = {"Chart.yaml": CHART.replace("1.0.0", version), "values.yaml": f"replicaCount: {replicas}"}
    write(folder / version / "shop", {**files, "templates/web.yaml": TEMPLATE})
    if packed:
        archive = shutil.make_archive(str(folder / f"shop-{version}"), "gztar", folder / version, "shop")
        shutil.move(archive, folder / f"shop-{version}.tgz")
        shutil.rmtree(folder / version)


def counts(imported):
    return [spec.get("replicas") for spec in imported.finished.data.get("services", {}).values()]


@pytest.mark.parametrize("packed", [True, False])
@pytest.mark.parametrize(("path", "text"), [("app.yaml", APPLICATION), ("store/Chart.yaml", WRAPPER)])
@pytest.mark.parametrize(("wanted", "expected"), [("1.2.0", [2]), ("1.x", [10]), ("2.0.0", [])])
def test_a_pulled_chart_is_rendered_in_the_version_that_is_asked(
    searched, tmp_path, packed, path, text, wanted, expected
):
    pull(tmp_path / "pulled", "1.2.0", 2, packed=packed)
    pull(tmp_path / "pulled", "1.10.0", 10, packed=packed)
    imported = searched({path: text % wanted}, charts=("pulled",))
    assert counts(imported) == expected
    assert any(entry.is_other_version for entry in imported.inventory.of("unread")) == (not expected)
    assert "pulled" not in imported.text()


def test_without_the_chart_the_report_says_how_to_get_it(searched):
    [entry] = searched({"app.yaml": APPLICATION % "1.2.0"}).inventory.of("unread")
    assert "--charts" in entry.advice


def initialised(source, version, recorded):
    call = f'module "db" {{\n source = "{source}"\n' + (f' version = "{version}"\n' if version else "") + "}"
    records = [{"Key": "db", "Dir": ".terraform/modules/db", **recorded}]
    files = {"modules.json": json.dumps({"Modules": records}), "db/inner/main.tf": MODULE}
    files["db/main.tf"] = 'module "inner" {\n source = "./inner"\n}'
    return {"prod/main.tf": call} | {f"prod/.terraform/modules/{name}": text for name, text in files.items()}


@pytest.mark.parametrize(
    ("source", "version", "recorded", "is_read"),
    [
        ("git@example.org:a/b.git?ref=v1", "", {"Source": "git::ssh://git@example.org/a/b.git?ref=v1"}, True),
        ("github.com/a/b?ref=v2", "", {"Source": "git::https://github.com/a/b.git?ref=v1"}, False),
        (RDS, "~> 6.1", {"Source": f"registry.terraform.io/{RDS}", "Version": "6.10.0"}, True),
        (RDS, "~> 6.1.0", {"Source": f"registry.terraform.io/{RDS}", "Version": "6.10.0"}, False),
        (RDS, ">= 5, < 6", {"Source": f"registry.opentofu.org/{RDS}", "Version": "6.0.0"}, False),
    ],
)
def test_an_installed_module_is_read_for_the_same_source_and_version(searched, source, version, recorded, is_read):
    imported = searched(initialised(source, version, recorded))
    stores = imported.finished.data.get("datastores", {}).values()
    assert (
        "3d" in [store["backup"]["retention"] for store in stores if store.get("backup", "none") != "none"]
    ) == is_read
    assert any(entry.is_other_version for entry in imported.inventory.of("unread")) != is_read
    assert ".terraform" not in imported.text()


def test_a_record_leads_only_to_installed_modules(searched):
    files = initialised("github.com/a/b", "", {"Source": "git::https://github.com/a/b.git", "Dir": "../../outside"})
    assert "terraform init" in searched(files).inventory.of("unread")[0].advice
