"""Files that may not be what production gets: each rule, and its near miss."""

from __future__ import annotations

import datetime

import pytest

from archlint.engine.findings.priority import by_urgency
from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest
from archlint.plugin import INFO
from archlint.queries.drafted import check_from


def store(name, namespace=""):
    """PostgreSQL 9.6 is out of support, which is a warning."""
    return f"""\
apiVersion: apps/v1
kind: StatefulSet
metadata: {{name: {name}, namespace: "{namespace}"}}
spec:
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers:
        - name: db
          image: postgres:9.6
"""


def chart(folder):
    name = folder.rpartition("/")[2]
    return {
        f"{folder}/Chart.yaml": f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n",
        f"{folder}/values.yaml": "size: 1\n",
        f"{folder}/templates/db.yaml": store(name),
    }


def application(path):
    metadata = f"metadata: {{name: {path.rpartition('/')[2]}}}"
    return f"apiVersion: argoproj.io/v1alpha1\nkind: Application\n{metadata}\nspec: {{source: {{path: {path}}}}}\n---\n"


@pytest.fixture
def checked(searched):
    def check(files, path="."):
        searched(files)
        request = Request(paths=(path,), today=datetime.date(2026, 1, 1))
        return check_from([SourceRequest("auto", (path,))], request)[0]

    return check


def verdicts(report):
    """Whether each old store is warned of."""
    found = [finding for finding in report.findings if finding.code == "OPS103"]
    for finding in found:
        assert (finding.severity == INFO) == ("may not apply to production" in finding.full_message)
    assert any("findings there are info only" in note for note in report.notes) == any(
        own.severity == INFO for own in found
    )
    return {finding.component.rpartition(".")[2]: finding.severity > INFO for finding in found}


CHARTS = chart("charts/shop") | chart("charts/spare")
HELMFILE = "releases:\n- {name: shop, chart: charts/shop}\n"


@pytest.mark.parametrize(
    ("files", "is_warned"),
    [
        ({"app.yaml": application("charts/shop")}, False),
        ({"helmfile.yaml": HELMFILE}, False),
        ({"Makefile": "up:\n\thelm upgrade shop charts/shop\n"}, False),
        ({}, True),
        ({"deploy.sh": "helm lint charts/shop\nhelm upgrade $1 charts/$1\n"}, True),
        ({"helmfile.yaml": HELMFILE, "up.sh": "helm install spare charts/spare\n"}, True),
        ({"helmfile.yaml": HELMFILE, "charts/spare/values-prod.yaml": "size: 2\n"}, True),
    ],
)
def test_a_chart_that_nothing_deploys(checked, files, is_warned):
    assert verdicts(checked(CHARTS | files)) == {"shop": True, "spare": is_warned}


def test_a_chart_that_is_named_is_judged(checked):
    assert verdicts(checked(CHARTS | {"helmfile.yaml": HELMFILE}, "charts/spare")) == {"spare": True}


def test_a_chart_that_is_installed_elsewhere_is_not_read_with_its_defaults(checked):
    report = checked(CHARTS | {"helmfile.yaml": HELMFILE + "- {name: spare, chart: acme/spare, installed: false}\n"})
    assert verdicts(report) == {"shop": True}
    assert [entry.path for entry in report.inventory.of("unused")] == ["charts/spare"]


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        ("wiki", "wiki-dev", {}),
        ("game-main", "game-internal", {}),
        ("game-prod", "game-sample", {}),
        ("wiki", "kafka-dev", {"b": False}),
        ("wiki", "migration_test/db", {"b": False}),
        ("ingress", "ingress-internal", {"b": True}),
        ("wiki", "dev-portal", {"b": True}),
        ("speed-test/api", "speed-test/db", {"b": True}),
    ],
)
@pytest.mark.parametrize("by_argo", [False, True])
def test_folders_that_are_named_for_a_stage(checked, first, second, expected, by_argo):
    files = {f"{first}/one.yaml": store("a"), f"{second}/two.yaml": store("b")}
    files |= {"apps.yaml": application(first) + application(second)} if by_argo else {}
    assert verdicts(checked(files)) == {"a": True, **expected}


@pytest.mark.parametrize(
    ("files", "is_warned"),
    [
        ({"db/b.yaml": store("b", "dev")}, False),
        ({"db/b.yaml": store("b", "dev-tools")}, True),
        ({"db/b.yaml": '#@ load("@ytt:data", "data")\n' + store("b")}, False),
    ],
)
def test_manifests_that_production_may_not_get(checked, files, is_warned):
    assert verdicts(checked({"k8s/a.yaml": store("a")} | files)) == {"a": True, "b": is_warned}


def test_a_canary_does_not_stand_for_its_row(checked):
    report = checked({"a.yaml": store("db-canary"), "b.yaml": store("db-stable")})
    first = min((finding for finding in report.findings if finding.code == "OPS103"), key=by_urgency)
    assert first.file == "b.yaml"


@pytest.mark.parametrize(("namespace", "is_shared"), [("", False), ("shop", True)])
def test_a_budget_selects_in_another_folder_only_by_a_stated_namespace(searched, namespace, is_shared):
    budget = f'---\napiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {{name: a, namespace: "{namespace}"}}\n'
    budget += "spec: {minAvailable: 2, selector: {matchLabels: {app: a}}}\n"
    other = store("b", namespace).replace("app: b", "app: a")
    stores = searched({"one/a.yaml": store("a", namespace) + budget, "two/b.yaml": other}).finished.data["datastores"]
    budgets = {name: own["scheduling"]["disruption_budget"] for name, own in stores.items()}
    assert budgets == {"a": {"min_available": 2}, "b": {"min_available": 2} if is_shared else "none"}


@pytest.mark.parametrize(("named", "restart"), [("compose.prod.yml", None), ("monitoring.yml", "none")])
def test_swarm_restarts_what_a_script_gives_it(searched, named, restart):
    compose = "services:\n  web: {image: 'acme/web:1', ports: ['80:80']}\n"
    imported = searched({"compose.prod.yml": compose, "bin/up.sh": f"docker stack deploy -c {named} shop\n"})
    assert imported.finished.data["services"]["web"].get("restart") == restart


@pytest.mark.parametrize(
    ("names", "is_warned"),
    [
        (["spare/values-summit.yaml"], False),
        (["spare/values-staging.yaml", "shop/values-prod.yaml"], False),
        (["spare/values-staging.yaml"], True),
        (["spare/values-staging.yaml", "spare/values-training.yaml"], True),
        (["spare/values-summit.yaml", "spare/values-prod.yaml"], True),
        (["spare/values-secrets.yaml", "shop/values-prod.yaml"], True),
    ],
)
def test_a_chart_with_values_only_for_other_environments(checked, names, is_warned):
    files = {f"charts/{name}": "size: 2\n" for name in names}
    assert verdicts(checked(CHARTS | files)) == {"shop": True, "spare": is_warned}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("readme", "is_warned"),
    [
        ("# Portal\n\n> This stack (and substacks) has been destroyed.\n", False),
        ("# Portal (DEPRECATED)\n", False),
        ("# Portal\n**Deprecated:** use the shop.\n", False),
        ("This service is no longer deployed.\n", False),
        ("# Portal\nIt replaces the deprecated wiki.\n", True),
        ("# Portal\nThis file is deprecated. See the manual.\n", True),
        ("# Portal\n" + "Text.\n" * 5 + "## Deprecated\n", True),
    ],
)
def test_a_folder_whose_readme_says_that_it_is_gone(checked, readme, is_warned):
    files = {"k8s/a.yaml": store("a"), "portal/db/b.yaml": store("b"), "portal/README.md": readme}
    assert verdicts(checked(files)) == {"a": True, "b": is_warned}
    assert verdicts(checked(files, "portal")) == {"b": True}


WEB = store("web").replace("StatefulSet", "Deployment").replace("postgres:9.6", "acme/web:1")
COMPOSE = "services:\n  b: {image: 'postgres:9.6'}\n  app: {image: 'acme/web:1', restart: always}\n"


@pytest.mark.parametrize(
    ("files", "is_warned"),
    [
        ({"k8s/web.yaml": WEB}, False),
        ({"k8s/web.yaml": WEB, "ci.sh": "docker compose -f compose.prod.yml build\n"}, False),
        ({"k8s/web.yaml": WEB, "up.sh": "docker compose -f compose.prod.yml up --build\n"}, True),
        ({"k8s/web.yaml": WEB, "compose.prod.yml": COMPOSE.replace("acme/web:1", "redis:8")}, True),
        ({}, True),
    ],
)
def test_a_compose_file_next_to_what_deploys_the_application(checked, files, is_warned):
    assert verdicts(checked({"compose.prod.yml": COMPOSE} | files)) == {"b": is_warned}


@pytest.mark.parametrize(
    ("name", "script", "restart"),
    [
        ("justfile", 'F := "-f compose.yml" + (\n if P {" -f compose.dev.yml"}\n else {" -f compose.prod.yml"}\n)', 1),
        ("Makefile", "DC = docker compose -f compose.yml\nup:\n\t$(DC) -f compose.prod.yml up\n", 1),
        ("Makefile", "F := -f compose.yml\nifdef PROD\nF += -f compose.prod.yml\nendif\n", 1),
        ("up.sh", 'F="-f compose.yml"\nF="$F -f compose.prod.yml"\n', 1),
        ("Makefile", "F = -f compose.yml\nF = -f compose.prod.yml\n", 0),
        ("Makefile", "DEV = docker compose -f compose.yml\nup:\n\tdocker compose -f compose.prod.yml up\n", 0),
    ],
)
def test_layers_that_a_script_puts_together_in_variables(searched, name, script, restart):
    web = "services:\n  web: {image: 'acme/web:1', %s}\n"
    files = {"compose.yml": web % "restart: always", "compose.prod.yml": web % "ports: ['80:80']"}
    imported = searched(files | {"compose.dev.yml": web % "tty: true", name: script})
    assert (imported.finished.data["services"]["web"].get("restart") != "none") == bool(restart)


@pytest.mark.parametrize(
    ("path", "command", "replicas"),
    [
        ("deploy.sh", 'helm upgrade shop charts/shop -n prod --set size="$SIZE"', None),
        ("Makefile", "helm upgrade shop charts/shop -f charts/shop/values-prod.yaml \\\n --set a.b=1,size=5", 5),
        ("charts/shop/up.sh", 'install "$NAME" -f "$HERE/values-prod.yaml" --set size=$SIZE', None),
        ("deploy.sh", "helm upgrade shop charts/shop --set size=2", 2),
        ("deploy.sh", "helm upgrade shop charts/shop --set size=5", 2),
        ("deploy.sh", "helm upgrade wiki acme/wiki --set size=5", 2),
        ("deploy.sh", "helm upgrade shop charts/shop -n staging --set size=5", 2),
        ("deploy-staging.sh", "helm upgrade shop charts/shop --set size=5", 2),
        ("check.sh", "helm template shop charts/shop --set size=5", 2),
    ],
)
def test_a_value_that_a_script_sets_counts_if_it_is_literal(searched, path, command, replicas):
    template = WEB.replace("spec:\n", "spec:\n  replicas: {{ .Values.size }}\n", 1)
    own = {"charts/shop/templates/db.yaml": template, "charts/shop/values-prod.yaml": "size: 2\n", path: command}
    assert searched(chart("charts/shop") | own).finished.data["services"]["web"].get("replicas") == replicas


@pytest.mark.parametrize(
    ("step", "is_known"),
    [
        ("run: |\n      cat > terraform.tfvars <<END\n      zones = ${{ inputs.zones }}\n      END", False),
        ('run: |\n      echo "zones=$ZONES" >> ci.auto.tfvars', False),
        ("with:\n      tfvars-content: |\n        zones=${{ inputs.zones }}", False),
        ("run: |\n      zones=2\n      terraform apply -var-file=prod.tfvars", True),
    ],
)
def test_a_variable_that_a_pipeline_writes_is_not_known(searched, step, is_known):
    database = 'resource "aws_db_instance" "db" {\n  engine = "postgres"\n  multi_az = var.zones\n}\n'
    files = {"main.tf": 'variable "zones" {\n  default = false\n}\n' + database}
    imported = searched(files | {".github/workflows/up.yml": f"steps:\n  - name: up\n    {step}\n"})
    assert imported.finished.data["datastores"]["db"].get("nodes") == (1 if is_known else None)


@pytest.mark.parametrize(("kind", "count"), [("HorizontalPodAutoscaler", None), ("ScaledObject", 0)])
def test_an_autoscaler_of_kubernetes_leaves_a_parked_workload_alone(searched, kind, count):
    version = "keda.sh/v1alpha1" if kind == "ScaledObject" else "autoscaling/v2"
    scaler = f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: web}}\n"
    scaler += "spec: {scaleTargetRef: {kind: Deployment, name: web}, maxReplicas: 9}\n"
    imported = searched({"web.yaml": WEB.replace("spec:\n", "spec:\n  replicas: 0\n", 1) + scaler})
    assert imported.finished.data["services"]["web"].get("deploy", {}).get("replicas") == count


@pytest.mark.parametrize(
    ("name", "is_warning"), [("staging", False), ("db-dev", False), ("api_stage", True), ("db", True)]
)
def test_a_file_of_a_root_module_that_is_named_for_a_stage(tmp_path, name, is_warning):
    def database(label):
        return f'resource "aws_db_instance" "{label}" {{\n  engine = "postgres"\n  engine_version = "11"\n}}\n'

    (tmp_path / "main.tf").write_text('provider "aws" {}\n' + database("orders"))
    (tmp_path / f"{name}.tf").write_text(database("trial"))
    request = Request(paths=(str(tmp_path),), today=datetime.date(2026, 11, 15), select=("OPS103",))
    report, _ = check_from([SourceRequest("auto", (str(tmp_path),))], request)
    assert {own.component: own.severity > INFO for own in report.findings} == {"orders": True, "trial": is_warning}
