"""What a repository does not show gives no finding and no all-clear, and options and comments never go unheard."""

from __future__ import annotations

import json

import pytest

from tests.support.deployments.helm_charts import CHART, write

pytestmark = pytest.mark.tier("ci")

CATALOG = """\
apiVersion: backstage.io/v1alpha1
kind: Component
metadata: {name: shop}
spec: {type: service, owner: team, lifecycle: production}
"""
ENCRYPTED = b"\0GITCRYPT\0\xff"
REPLICAS = "{{ .Values.replicaCount }}"
UNDECIDED = 'eq (include "platform.tier" .) "gold"'
PROBE = "          readinessProbe: {tcpSocket: {port: 80}}\n"
BUDGET = "apiVersion: policy/v1\nkind: PodDisruptionBudget\nmetadata: {name: shop}\nspec: {maxUnavailable: 1}\n"
DATABASE = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  backup_retention_period = var.days\n}\n'
DAYS = 'variable "days" {\n  default = 0\n}\n'


def workload(replicas="1", container="", name="shop"):
    return f"""\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {name}
spec:
  replicas: {replicas}
  selector:
    matchLabels: {{app: {name}}}
  template:
    metadata:
      labels: {{app: {name}}}
    spec:
      containers:
        - name: main
          image: example.org/app:1
{container}---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{type: LoadBalancer, selector: {{app: {name}}}, ports: [{{port: 80}}]}}
"""


def chart(template=None, values="replicaCount: 1\n"):
    template = template or workload(REPLICAS)
    return {"shop/Chart.yaml": CHART, "shop/values.yaml": values, "shop/templates/web.yaml": template}


def overlay(text):
    return {
        "base/kustomization.yaml": "resources: [web.yaml]\n",
        "base/web.yaml": workload(),
        "prod/kustomization.yaml": f"resources: [../base]\n{text}",
    }


def application(helm, name="shop"):
    return (
        f"apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\nspec:\n"
        f"  destination: {{namespace: {name}}}\n  source:\n    path: shop\n    helm:\n      {helm}\n"
    )


@pytest.fixture
def run(archlint, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def in_repository(files, *arguments):
        write(tmp_path, files)
        return archlint(*arguments)

    return in_repository


@pytest.fixture
def report(run):
    command = ("check", "--from", "auto", ".", "--objective", "99.9%", "--format", "json")
    return lambda files, *options: json.loads(run(files, *command, *options).out)


@pytest.fixture
def replicas(run):
    def drafted(files, *options):
        manifest = json.loads(run(files, "import", "auto", ".", "--format", "json", *options).out)["manifest"]
        return {name: spec.get("replicas") for name, spec in manifest.get("services", {}).items()}

    return drafted


def found(report, words):
    return [finding for finding in report["findings"] if words in finding["message"]]


def unread(report):
    return {entry["path"]: entry["reason"] for entry in report["inventory"]["entries"] if entry["role"] == "unread"}


@pytest.mark.parametrize(
    ("files", "path"),
    [
        ({".gitmodules": '[submodule "a"]\n\tpath = ext/a\n\turl = ../shop-deploy.git\n'}, "ext/a"),
        ({"k8s/deployment.yaml": ENCRYPTED}, "k8s/deployment.yaml"),
        ({"k8s/web.yaml": "kind: ENC[AES256_GCM,data:a]\nspec: {}\nsops: {mac: a}\n"}, "k8s/web.yaml"),
        ({"ecs/prod/ecspresso.jsonnet": "{}", "ecs/stg/ecspresso.jsonnet": "{}"}, "ecs/prod"),
        ({"api/.chalice/config.json": "{}"}, "api/.chalice"),
        ({".gitlab-ci.yml": "deploy:\n  script: kubectl set image deploy/shop web=shop:2\n"}, ".gitlab-ci.yml"),
        ({"app/appspec.yml": "version: 0.0\n"}, "app"),
        ({"deploy/shop.service": "[Service]\nExecStart=/bin/shop\n"}, "deploy"),
        ({"api/serverless.ts": "export default {service: 'api'}\n"}, "api"),
        ({"ops/site.yml": "- name: Deploy\n  become: true\n  hosts: web\n"}, "ops"),
        ({"infra/cdk.json": "{}", "infra/cdk.out/tree.json": "{}"}, "infra"),
        ({"a.yaml": "apiVersion: acme.io/v1\nkind: WebService\nmetadata: {name: a}\nspec: {size: small}\n"}, "a.yaml"),
        (chart("{{ if }\nkind: Deployment\n"), "shop/templates/web.yaml"),
    ],
)
def test_what_deploys_unread_leaves_no_verdict_on_a_model(run, report, files, path):
    assert list(unread(report({**files, "catalog-info.yaml": CATALOG}))) == [path]
    assert run({}, "check", "--from", "auto", ".").code == 2


@pytest.mark.parametrize(
    "files",
    [
        {".gitmodules": '[submodule "a"]\n\tpath = themes/a\n\turl = ../theme.git\n'},
        {"k8s/deployment-secrets.yaml": ENCRYPTED},
        {"config/services.yaml": "services:\n  mailer:\n    arguments: [@logger]\n"},
    ],
)
def test_what_deploys_nothing_is_not_missed(run, report, files):
    assert unread(report({**files, "catalog-info.yaml": CATALOG})) == {}
    assert run({}, "check", "--from", "auto", ".").code == 0


@pytest.mark.parametrize("name", ["shop/Chart.yaml", "shop/values.yaml", "shop/templates/web.yaml", "main.tf"])
def test_a_file_in_another_encoding_is_named_with_the_cause(report, name):
    files = {**chart(), "main.tf": DAYS + DATABASE}
    assert "is not valid UTF-8" in unread(report({**files, name: files[name].encode() + b"# \xfc\n"}))[name]


def test_junit_passes_no_file_that_was_not_read(run):
    files = {"web.yaml": workload(), "infra/cdk.json": "{}"}
    out = run(files, "check", "--from", "auto", ".", "--format", "junit").out
    assert "cdk.json" not in out
    assert '<skipped message="CDK application' in out


@pytest.mark.parametrize(
    "files",
    [
        chart(workload(f"{{{{ if {UNDECIDED} }}}}4{{{{ else }}}}1{{{{ end }}}}")),
        chart(workload(f"{{{{ ternary 4 1 (and true (not ({UNDECIDED}))) }}}}")),
        chart(workload("{{ int .Values.replicaCount }}"), "replicaCount: ${COUNT}\n"),
        chart(workload("{{ int .Values.replicaCount }}"), "replicaCount: __COUNT__\n"),
        {**chart(workload().replace("  replicas: 1\n", "")), "shop/templates/hpa.yaml": '{{ include "lib.scale" . }}'},
        {**chart(), "app.yaml": application("valueFiles: [$config/prod/shop.yaml]")},
        overlay("patches: [{path: scale.yaml}]\n"),
        {"web.yaml": workload("#@ data.values.replicas")},
    ],
)
def test_a_count_that_depends_on_what_is_unknown_is_unknown(replicas, files):
    assert replicas(files) == {"shop": None}


@pytest.mark.parametrize(
    "files",
    [
        chart(workload(f"{{{{ if and ({UNDECIDED}) false }}}}4{{{{ else }}}}1{{{{ end }}}}")),
        {**chart(), "app.yaml": application("valueFiles: [secrets.yaml]")},
        overlay("patches: [{path: secret.yaml}]\n"),
        {**chart(values="replicaCount: 3\n"), "shop/values-prod.yaml.j2": "replicaCount: 1\ntag: {{ tag }}\n"},
    ],
)
def test_a_count_that_does_not_depend_on_it_stands(replicas, files):
    assert replicas(files) == {"shop": 1}


@pytest.mark.parametrize(
    ("files", "absence"),
    [
        (chart(workload("3", f"          {{{{- if {UNDECIDED} }}}}\n{PROBE}          {{{{- end }}}}\n")), "readiness"),
        ({**chart(), "shop/templates/a.yaml": f"{{{{- if {UNDECIDED} }}}}\n{BUDGET}{{{{- end }}}}\n"}, "disruption"),
        ({**chart(), "shop/templates/pdb.yaml": '{{ include "lib.budget" . }}\n'}, "disruption"),
        ({**chart(), "shop/values-prod.yaml": ENCRYPTED}, "disruption"),
        (overlay("components: [https://example.org/platform//budget]\n"), "disruption"),
    ],
)
def test_what_may_be_in_an_unread_part_is_not_absent(report, files, absence):
    assert found(report(files), f"no {absence}") == []
    assert found(report({"other.yaml": workload("3", name="other")}), f"'other' has no {absence}")


def test_a_block_with_a_syntax_error_shows_no_absence(report):
    assert found(report({"main.tf": DAYS + DATABASE.replace('"postgres"', '"postgres')[:-2]}), "no backup") == []


def test_values_of_an_environment_with_a_name_of_its_own(replicas):
    files = {**chart(), "shop/values-prod.yaml": "replicaCount: 4\n", "shop/values-tokyo.yaml": "replicaCount: 7\n"}
    assert replicas(files, "--env", "tokyo") == {"shop": 7}


@pytest.mark.parametrize(("first", "second"), [("paris", "tokyo"), ("prod-eu", "prod-us")])
def test_two_clusters_do_not_melt(replicas, report, first, second):
    scaler = (
        "apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: shop}\n"
        "spec: {minReplicas: 2, maxReplicas: 3, scaleTargetRef: {kind: Deployment, name: shop}}\n"
    )
    files = {f"{first}/web.yaml": workload("5"), f"{second}/web.yaml": workload("2"), f"{second}/hpa.yaml": scaler}
    assert replicas(files) == {"shop": 5}
    assert report({})["inventory"]["other_environments"] == [second]
    assert replicas({}, "--env", second)["shop"]["max"] == 3


def test_an_application_without_an_environment_is_not_part_of_staging(replicas):
    files = {
        **chart(),
        "apps/shop.yaml": application("valuesObject: {replicaCount: 5}"),
        "apps/shop-staging.yaml": application("valuesObject: {replicaCount: 2}", "shop-staging"),
    }
    assert replicas(files, "--env", "staging") == {"shop": 2}


def test_a_helmfile_for_developers_alone_is_not_production(replicas):
    helmfile = "environments: {dev: {}}\n---\nreleases: [{name: shop, chart: ./shop, values: [{replicaCount: 2}]}]\n"
    assert replicas({**chart(), "helmfile.yaml": helmfile}) == {}
    assert replicas({}, "--env", "dev") == {"shop": 2}


@pytest.mark.parametrize(
    ("options", "note"),
    [
        (("--var-file", "a.tfvars"), "`--var-file a.tfvars` has no effect"),
        (("--values", "a.yaml"), "`--values a.yaml` has no effect"),
        (("--env", "prod-asia"), "no files match the 'prod-asia' environment, so archlint read 'prod-eu'"),
    ],
)
def test_an_option_without_effect_gets_a_note(run, options, note):
    files = {**chart(), "shop/values-prod-eu.yaml": "replicaCount: 2\n", "a.tfvars": "a = 1\n", "a.yaml": "a: 1\n"}
    assert note in run(files, "import", "auto", ".", *options).err


def test_a_broken_variable_file_that_a_person_names_is_refused(run):
    result = run(
        {"main.tf": DAYS + DATABASE, "a.tfvars": "days = [\n"}, "import", "auto", ".", "--var-file", "a.tfvars"
    )
    assert (result.code, "a.tfvars: it has a syntax error" in result.err) == (2, True)


IGNORE = "archlint: ignore[LAW120, OPS010] accepted"
JSON_PATCH = (
    "patches:\n- target: {kind: Deployment}\n  patch: |\n    - op: add\n      path: /spec/replicas\n      value: 1"
)


@pytest.mark.parametrize(
    ("files", "words"),
    [
        (chart(workload().replace("  replicas", f"  {{{{- /* {IGNORE} */}}}}\n  replicas")), "has only 1 replica"),
        (chart(workload(REPLICAS).replace("name: shop\n", f"name: shop  # {IGNORE}\n")), "has only 1 replica"),
        (overlay(f"{JSON_PATCH}  # {IGNORE}\n"), "has only 1 replica"),
        ({"main.tf": f"# {IGNORE}\n{DATABASE}", "variables.tf": DAYS}, "no backup"),
        ({"main.tf": f"{DAYS}/* {IGNORE} */\n{DATABASE}"}, "no backup"),
    ],
)
def test_an_ignore_works_in_any_comment_and_at_the_component(report, files, words):
    assert [bool(finding["suppressed"]) for finding in found(report(files), words)] == [True]


@pytest.mark.parametrize(
    ("files", "words", "key"),
    [
        ({"main.tf": DAYS + DATABASE}, "no backup", "`var.days`"),
        (overlay(JSON_PATCH), "has only 1 replica", "`spec.replicas`"),
        ({**chart(), "a.yaml": application("values: |\n        replicaCount: 1")}, "1 replica", "values.replicaCount`"),
        (
            {**chart(), "a.yaml": application("parameters: [{name: replicaCount, value: '1'}]")},
            "has only 1 replica",
            "parameters.replicaCount`",
        ),
        (
            {
                **chart(
                    workload("3", "          env: [{name: DB_HOST, value: shop-postgresql}]\n"), "postgresql: {a: 1}"
                ),
                "shop/Chart.yaml": CHART + "dependencies: [{name: postgresql, version: 15.0.0}]\n",
            },
            "has only 1 node",
            "This chart doesn't support failover",
        ),
        ({"fly.toml": 'app = "shop"\n[[restart]]\npolicy = "never"\n'}, "stays down", "`[[restart]]`"),
    ],
)
def test_a_remedy_names_the_key_to_change(report, files, words, key):
    assert key in found(report(files), words)[0]["remedy"]


def test_missing_requests_stand_at_the_values_that_give_the_resources(report):
    template = workload("3", "          resources:\n            {{- toYaml .Values.resources | nindent 12 }}\n")
    (finding,) = found(report(chart(template, "resources: {}\n")), "memory request")
    assert finding["file"] == "shop/values.yaml"


def test_cloudformation_in_jinja_is_named_as_not_read(report):
    text = "Resources:\n{% for name in names %}\n  {{ name }}:\n    Type: AWS::SQS::Queue\n{% endfor %}\n"
    assert "CloudFormation folder" in json.dumps(report({"apps/main-cf.yml.j2": text}))
