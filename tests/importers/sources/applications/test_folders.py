"""Adding or removing a workload with another image changes no other service."""

import json
from pathlib import Path

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES

pytestmark = pytest.mark.tier("ci")

CODE = {
    "Dockerfile": 'FROM python:3.13-slim\nCOPY . .\nCMD ["gunicorn", "app.main:app", "--threads=10"]\n',
    "requirements.txt": "flask==3.0.3\ngunicorn==22.0.0\nSQLAlchemy==2.0.30\npsycopg2-binary==2.9.9\n",
    "app/main.py": 'import os\nfrom sqlalchemy import create_engine\ncreate_engine(os.environ["LOANS_URL"])\n',
}
PORTAL = {"image": "registry.example.org/team/portal:1.0"}
COMMAND = {"command": ["gunicorn", "app.main:app", "--threads=10"]}
VARIABLE = {"env": [{"name": "LOANS_URL", "value": "postgres://loans.example.org/loans"}]}
PIPELINE = {".github/workflows/build.yml": "run: docker build -t registry.example.org/team/portal .\n"}
SKAFFOLD = {"skaffold.yaml": "build: {artifacts: [{image: registry.example.org/team/portal}]}\n"}
EVIDENCE = {
    "command": (PORTAL | COMMAND, CODE),
    "variable": (PORTAL | VARIABLE, CODE),
    "pipeline": (PORTAL, CODE | PIPELINE),
    "skaffold": (PORTAL, CODE | SKAFFOLD),
    "project": (PORTAL, CODE | {"pyproject.toml": '[project]\nname = "portal"\n'}),
    "folder": (PORTAL, {f"portal/{path}": text for path, text in CODE.items()}),
}
OTHERS = {
    "in-house": {"image": "registry.example.org/team/covers:1.0"},
    "same last word": {"image": "registry.example.org/team/staff-portal:1.0"},
    "same server": {"image": "registry.example.org/team/covers:1.0", "command": ["gunicorn", "covers.wsgi"]},
    "vendor": {"image": "vendor/thumbnails:3"},
    "stock": {"image": "python:3.13"},
}


def kubernetes(workloads, folder="deploy"):
    return {
        f"{folder}/{name}.yaml": json.dumps(
            {
                "apiVersion": "apps/v1",
                "kind": "Deployment",
                "metadata": {"name": name},
                "spec": {"template": {"spec": {"containers": [{"name": name} | container]}}},
            },
            indent=1,
        )
        for name, container in workloads.items()
    }


def helm(workloads):
    return kubernetes(workloads, "chart/templates") | {"chart/Chart.yaml": "apiVersion: v2\nname: c\nversion: 1.0.0\n"}


def compose(workloads):
    services = {}
    for name, container in workloads.items():
        variables = {variable["name"]: variable["value"] for variable in container.get("env", ())}
        services[name] = {key: value for key, value in container.items() if key != "env"} | {"environment": variables}
    return {"compose.yaml": json.dumps({"services": services})}


def ecs(workloads):
    files = {}
    for name, container in workloads.items():
        definition = json.dumps([{"name": name} | container]).replace('"env"', '"environment"')
        files[f"infra/{name}.tf"] = (
            f'resource "aws_ecs_task_definition" "{name}" {{\n container_definitions = jsonencode({definition})\n}}\n'
            f'resource "aws_ecs_service" "{name}" {{\n task_definition = aws_ecs_task_definition.{name}.arn\n}}\n'
        )
    return files


FORMATS = [kubernetes, helm, compose, ecs]


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("deploy", FORMATS)
@pytest.mark.parametrize("name", ["atlas", "zoom"])
@pytest.mark.parametrize("other", OTHERS)
@pytest.mark.parametrize("evidence", EVIDENCE)
def test_an_unrelated_workload_changes_no_other_service(searched, deploy, name, other, evidence):
    portal, code = EVIDENCE[evidence]
    before = searched(code | deploy({"portal": portal}))
    after = searched(deploy(dict(sorted({"portal": portal, name: OTHERS[other]}.items()))))
    assert before.production.built_here == after.production.built_here == {"portal"}
    assert after.finished.data["services"]["portal"] == before.finished.data["services"]["portal"]
    assert after.finished.data.get("datastores") == before.finished.data.get("datastores")


@pytest.mark.parametrize(
    ("first", "second", "built"),
    [
        (PORTAL | COMMAND, {"image": "registry.example.org/team/portal:1.1"}, {"first", "second"}),
        (PORTAL | COMMAND, {"image": "registry.example.org/other/portal:1.0"}, {"first"}),
        (PORTAL | COMMAND, {"image": "${COVERS_IMAGE}"}, {"first"}),
        ({"image": "${IMAGE}"}, OTHERS["in-house"], {"first"}),
        ({"build": "."}, PORTAL | COMMAND, {"first"}),
        ({"build": "."}, PORTAL | {"build": "."}, {"first", "second"}),
        (PORTAL, OTHERS["vendor"], {"first"}),
        (PORTAL, OTHERS["in-house"], set()),
    ],
)
def test_only_the_same_image_or_a_build_shares_a_folder(searched, first, second, built):
    assert searched(CODE | compose({"first": first, "second": second})).production.built_here == built


@pytest.fixture
def built_in_head(monkeypatch):
    """Return the list to which each import of a head revision adds its workloads with a source folder."""
    from archlint.engine.live import drafting

    results = []
    import_comparable = drafting.import_comparable

    def record(request, *arguments):
        imported = import_comparable(request, *arguments)
        if not request.is_base:
            results.append(imported.production.built_here)
        return imported

    monkeypatch.setattr(drafting, "import_comparable", record)
    return results


@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize("deploy", FORMATS)
@pytest.mark.parametrize("other", [OTHERS["in-house"], OTHERS["in-house"] | COMMAND], ids=["tie", "likelier"])
def test_the_gate_keeps_the_folder_of_the_base(gate, built_in_head, deploy, other):
    commit(CODE | deploy({"portal": PORTAL}))
    write(deploy({"atlas": other, "portal": PORTAL}))
    gate(*FILES)
    assert built_in_head[-1] == {"portal"}


@pytest.mark.usefixtures("repository")
@pytest.mark.parametrize("portal", [PORTAL, PORTAL | COMMAND], ids=["tie", "owner"])
def test_the_gate_gives_no_folder_to_the_workload_that_is_left(gate, built_in_head, portal):
    commit(CODE | kubernetes({"atlas": OTHERS["in-house"], "portal": portal}))
    Path("deploy/portal.yaml").unlink()
    gate(*FILES)
    assert built_in_head[-1] == set()


@pytest.mark.usefixtures("repository")
def test_the_gate_reads_a_folder_that_the_change_adds(gate, built_in_head):
    commit(kubernetes({"portal": PORTAL}))
    write(CODE)
    gate(*FILES)
    assert built_in_head[-1] == {"portal"}
