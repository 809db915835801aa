"""A manifest's name that the deployment files use for something else."""

import json
from pathlib import Path

import pytest
import yaml

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop}\nflows:\n  browse: {entry: web, peak: 5/s, slo: 99.9%}\n"
LIVE = HEAD + "from: auto\n"
API = "openapi: 3.0.0\ninfo: {title: web, version: '1'}\npaths: {/a: {get: {responses: {'200': {description: ok}}}}}\n"
FRAGMENT = "services:\n  web: {command: npm start}\n"


def deployment(name, replicas=1):
    return (
        f"apiVersion: apps/v1\nkind: Deployment\nmetadata: {{name: {name}}}\n"
        f"spec: {{replicas: {replicas}, template: {{spec: {{containers: [{{name: a, image: acme/{name}:1}}]}}}}}}\n"
    )


NAMESAKES = [
    {"api/openapi.yaml": API},
    {"compose.prod.yml": FRAGMENT},
    {"compose.prod.yml": FRAGMENT, "run.sh": "docker compose -f compose.prod.yml up\n"},
    {"legacy-site/web.yaml": deployment("web", 3), "legacy-site/README.md": "# Site (deprecated)\n"},
]


@pytest.fixture
def write(tmp_path, monkeypatch):
    (tmp_path / ".git").mkdir()
    monkeypatch.chdir(tmp_path)

    def write_files(manifest, files):
        for name, text in {"archlint.yaml": manifest, **files}.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_text(text)

    return write_files


def found(archlint, code):
    findings = json.loads(archlint("check", "--format", "json").out)["findings"]
    return [(row["path"], row["file"]) for row in findings if row["code"] == code]


@pytest.mark.parametrize("namesake", NAMESAKES, ids=" ".join)
def test_a_namesake_outside_production_does_not_hide_the_workload(archlint, write, namesake):
    write(LIVE + "services:\n  web: {}\n", {"k8s/web.yaml": deployment("shop-web"), **namesake})
    assert len(found(archlint, "MAN022")) == 1
    archlint("init", "--live")
    assert yaml.safe_load(Path("archlint.yaml").read_text())["services"]["web"] == {"deployed": "shop-web"}
    assert not found(archlint, "MAN022")
    assert ("services.web.replicas", "k8s/web.yaml") in found(archlint, "LAW120")


@pytest.mark.parametrize("namesake", NAMESAKES, ids=" ".join)
@pytest.mark.parametrize(("fields", "workload"), [("{}", "billing"), ("{deployed: web}", "shop-web")])
def test_the_name_counts_if_nothing_else_fits_or_the_manifest_confirms_it(archlint, write, namesake, fields, workload):
    write(LIVE + f"services:\n  web: {fields}\n", {"k8s/other.yaml": deployment(workload), **namesake})
    assert not found(archlint, "MAN022")


def test_a_workload_with_doubted_values_keeps_its_match(archlint, write):
    chart = {
        "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        "chart/values.yaml": "a: 1\n",
        "chart/values-acme.yaml": "a: 2\n",
        "chart/templates/web.yaml": deployment("web"),
    }
    write(LIVE + "services:\n  web: {}\n", {"k8s/admin.yaml": deployment("admin-web"), **chart})
    assert not found(archlint, "MAN022")


@pytest.mark.parametrize(("others", "free_name"), [("", "web-2"), ("  web_2: {deployed: elsewhere}\n", "web-3")])
def test_the_other_workload_of_that_name_is_still_checked(archlint, write, others, free_name):
    files = {"k8s/shop.yaml": deployment("shop-web"), "k8s/web.yaml": deployment("web")}
    write(LIVE + "services:\n  web: {deployed: shop-web}\n" + others, files)
    assert not found(archlint, "MAN003")
    assert ("services.web.replicas", "k8s/shop.yaml") in found(archlint, "LAW120")
    assert free_name in archlint("check", "--format", "full", "--show-unknown").out
