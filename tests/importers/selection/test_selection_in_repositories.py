"""`--from auto`, `init`, `import` and `drift` in a repository: what is read, and what is said of the rest."""

from __future__ import annotations

import json
from pathlib import Path

import jsonschema
import pytest

from archlint.importers.reading.excerpts import safe_excerpt
from archlint.report import FORMATS
from archlint.report.findings.schema import report_schema

CATALOG = """\
apiVersion: backstage.io/v1alpha1
kind: Component
metadata: {name: shop}
spec: {type: service, owner: team, lifecycle: production}
"""


def workload(name, replicas=1, image="example.org/app:1", address=None):
    container = {"name": "main", "image": image, "ports": [{"containerPort": 80}]}
    if address:
        container["env"] = [{"name": "BACKEND_URL", "value": address}]
    labels = {"app": name}
    spec = {
        "replicas": replicas,
        "selector": {"matchLabels": labels},
        "template": {"metadata": {"labels": labels}, "spec": {"containers": [container]}},
    }
    service = {"selector": labels, "ports": [{"port": 80}]}
    return "".join(
        f"---\napiVersion: {version}\nkind: {kind}\nmetadata: {{name: {name}}}\nspec: {json.dumps(body)}\n"
        for version, kind, body in (("apps/v1", "Deployment", spec), ("v1", "Service", service))
    )


@pytest.fixture
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)

    def write(files):
        for name, content in files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_bytes(content if isinstance(content, bytes) else content.encode())

    return write


def replicas(archlint, *options):
    manifest = json.loads(archlint("import", "auto", ".", "--format", "json", *options).out)["manifest"]
    return {name: spec.get("replicas") for name, spec in manifest.get("services", {}).items()}


def roles(archlint):
    inventory = json.loads(archlint("check", "--from", "auto", ".", "--format", "json").out)["inventory"]
    return {entry["path"]: entry["role"] for entry in inventory["entries"]}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("production", "other"),
    [
        ("k8s/production/web.yaml", "k8s/staging/web.yaml"),
        (".k8s/live/web.yaml", ".k8s/dev/web.yaml"),
        ("deploy/web-prod.yaml", "deploy/web-dev.yaml"),
        ("deploy/prod.yml", "deploy/pre-prod.yml"),
        ("deploy/PRD/web.yaml", "deploy/non_prod/web.yaml"),
        ("deploy/web.yaml", "deploy/web.test.yaml"),
        ("live/prod/web.yaml", "live/stage/web.yaml"),
        ("clusters/prod/web.yaml", "clusters/zebra/web.yaml"),
        ("clusters/prod-eu/web.yaml", "clusters/prod-us/web.yaml"),
        ("prod/us-east-1/web.yaml", "prod/us-west-2/web.yaml"),
        ("envs/prod/web.yaml", "envs/prod-dr/web.yaml"),
        ("envs/shop/web.yaml", "envs/shop-test/web.yaml"),
        ("clusters/alpha/web.yaml", "clusters/alpha-sandbox/web.yaml"),
        ("clusters/prod/apps/web.yaml", "clusters/zebra/other/all.yaml"),
        ("deploy/web-prod.yaml", "deploy/web-staging-canary.yaml"),
        ("deploy/web.yaml", "deploy/web.example.yaml"),
        ("deploy/web-euprod.yaml", "deploy/web-eudev.yaml"),
        ("deploy/web.yaml", "examples/web.yaml"),
        ("deploy/web.yaml", "app/tests/web.yaml"),
    ],
)
def test_production_is_read_and_nothing_else(archlint, repository, production, other):
    repository({production: workload("web", 4), other: workload("web", 1) + workload("extra")})
    assert replicas(archlint) == {"web": 4}
    found = roles(archlint)
    assert found[production] == "deploys"
    assert found[other] != "deploys"


@pytest.mark.parametrize(
    "name", ["dev-portal", "live-chat", "integration-hub", "test-runner", "review", "redis-2", "docs"]
)
def test_a_component_is_no_environment(archlint, repository, name):
    repository({f"apps/{name}/all.yaml": workload(name, 2), "apps/web/all.yaml": workload("web", 3)})
    assert replicas(archlint) == {name: 2, "web": 3}


def test_of_clusters_with_names_of_their_own_the_largest_is_read(archlint, repository):
    repository({"clusters/ant/web.yaml": workload("web", 2), "clusters/bee/web.yaml": workload("web", 3)})
    repository({"clusters/bee/api.yaml": workload("api", 4), "clusters/base/dns.yaml": workload("dns", 5)})
    assert replicas(archlint) == {"web": 3, "api": 4, "dns": 5}
    out = archlint("check", "--from", "auto", ".").out
    assert "Read environment 'bee': 3 files, 3 components." in out
    assert "Not checked: production environment 'ant'." in out
    assert replicas(archlint, "--env", "ant") == {"web": 2, "dns": 5}


def test_a_folder_among_environments_that_has_a_word_for_one_is_one(archlint, repository):
    names = {"production": "web", "staging": "web", "dev-payments": "trial", "jobs": "mailer"}
    repository({f"k8s/{folder}/all.yaml": workload(name, 2) for folder, name in names.items()})
    assert replicas(archlint) == {"web": 2, "mailer": 2}
    assert replicas(archlint, "--env", "dev-payments") == {"trial": 2, "mailer": 2}


def test_a_component_with_a_copy_makes_no_environments_of_its_neighbours(archlint, repository):
    names = {"backup-prod": "backup", "backup-staging": "backup", "dev-desktops": "desktop", "playground": "play"}
    repository({f"k8s/{folder}/all.yaml": workload(name, 2) for folder, name in names.items()})
    assert replicas(archlint) == {"backup": 2, "desktop": 2, "play": 2}


def test_a_helmfile_may_have_any_name_and_values_a_count_for_each_role(archlint, repository):
    release = "releases:\n  - name: wiki\n    chart: acme/wiki\n    values: [{replicaCount: {web: 3, queue: 2}}]\n"
    repository({"public.yaml": f"repositories: [{{name: acme, url: 'https://charts.example'}}]\n{release}"})
    assert replicas(archlint) == {"wiki-web": 3, "wiki-queue": 2}


def test_a_chart_that_an_app_of_apps_switches_off_is_not_deployed(archlint, repository):
    application = (
        "{{- if .Values.NAME }}\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: NAME}\n"
        "spec:\n  source:\n    repoURL: https://git.example/ops\n    path: apps/NAME\n{{- end }}\n"
    )
    repository({"root/Chart.yaml": "apiVersion: v2\nname: root\n", "root/values.yaml": "web: true\nlab: false\n"})
    for name in ("web", "lab"):
        repository({f"root/templates/{name}.yaml": application.replace("NAME", name)})
        repository({f"apps/{name}/Chart.yaml": f"apiVersion: v2\nname: {name}\n"})
        repository({f"apps/{name}/templates/all.yaml": workload(name, 2).replace("}}", "} }").replace("}}", "} }")})
    assert replicas(archlint) == {"web": 2}
    assert roles(archlint)["apps/lab"] == "unused"


def test_the_only_values_of_a_chart_that_is_elsewhere_are_read(archlint, repository):
    repository({"wiki/values.yaml": "replicaCount: 3\nimage: {repository: acme/wiki}\n"})
    assert replicas(archlint) == {"wiki": 3}


class TestEnvironments:
    @pytest.fixture(autouse=True)
    def files(self, repository):
        counts = {"prod-eu": 6, "prod-us": 5, "staging": 2, "dev": 1}
        repository({f"k8s/{name}/web.yaml": workload("web", count) for name, count in counts.items()})

    def test_the_report_names_the_one_that_was_taken_and_the_others(self, archlint):
        out = archlint("check", "--from", "auto", ".").out
        assert out.startswith(
            "Read environment 'prod-eu': 1 file, 1 component. Other environments (`--env`): staging, dev.\n"
        )
        assert "Not checked: production environment 'prod-us'." in out

    @pytest.mark.parametrize(("name", "count"), [("prod-us", 5), ("staging", 2), ("stg", 2), ("dev", 1), ("prod", 6)])
    def test_the_option_chooses_another(self, archlint, name, count):
        assert replicas(archlint, "--env", name) == {"web": count}

    @pytest.mark.tier("ci")
    def test_the_configuration_chooses_for_all_commands(self, archlint):
        Path("archlint.toml").write_text('env = "staging"\n')
        assert replicas(archlint) == {"web": 2}
        assert replicas(archlint, "--env", "dev") == {"web": 1}
        assert "Read environment 'staging' (not production)" in archlint("check", "--from", "auto", ".").out
        archlint("init")
        assert "# Environment: staging" in Path("archlint.yaml").read_text()
        assert archlint("drift", "archlint.yaml", "--against", "auto", ".").code == 0
        assert archlint("drift", "archlint.yaml", "--against", "auto", ".", "--env", "prod").code == 1

    def test_one_that_is_not_there_is_wrong_usage(self, archlint):
        result = archlint("check", "--from", "auto", ".", "--env", "moon")
        assert result.code == 2
        assert "environment 'moon' was not found; choose one of prod-eu, prod-us, staging, dev" in result.err

    def test_a_folder_that_is_named_is_meant(self, archlint):
        assert "replicas: 2" in archlint("import", "auto", "k8s/staging").out

    def test_a_baseline_names_it_in_its_next_step(self, archlint):
        assert "--env=staging" in archlint("baseline", "write", "--from", "auto", "--env", "staging").out

    def test_the_option_needs_a_source(self, archlint):
        assert "--values requires --from" in archlint("check", "--values", __file__).err


def test_without_production_the_nearest_is_read_and_named(archlint, repository):
    repository({"k8s/staging/web.yaml": workload("web", 2), "k8s/dev/web.yaml": workload("web", 1)})
    assert replicas(archlint) == {"web": 2}
    assert "Read environment 'staging' (not production)" in archlint("check", "--from", "auto", ".").out


def test_files_for_developers_alone_give_no_verdict(archlint, repository):
    repository({"k8s/dev/web.yaml": workload("web")})
    result = archlint("check", "--from", "auto", ".")
    assert (result.code, "no findings" in result.out) == (2, False)
    assert "(`--env`): dev" in result.out


@pytest.mark.tier("ci")
@pytest.mark.parametrize("model", [{}, {"catalog-info.yaml": CATALOG}], ids=["alone", "with a catalog"])
@pytest.mark.parametrize("format", FORMATS)
def test_an_unread_deployment_is_never_an_all_clear(archlint, repository, model, format):
    repository({"infra/cdk.json": "{}", **model})
    result = archlint("check", "--from", "auto", ".", "--format", format)
    assert result.code == 2
    assert "no findings" not in result.out
    assert format in ("junit", "gitlab") or "cdk synth" in result.out
    allowed = archlint("check", "--from", "auto", ".", "--format", format, "--allow-empty")
    assert (allowed.code, allowed.out) == (0, result.out)


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("name", "text", "form"),
    [
        ("infra/Pulumi.yaml", "name: shop\nruntime: nodejs\n", "Pulumi program"),
        ("jobs/web.hcl", 'job "web" {\n}\n', "Nomad job"),
        ("ops/site.yml", "- hosts: all\n  roles: [web]\n", "Ansible folder"),
        ("azure/main.bicep", "param location string\n", "Bicep folder"),
        ("k8s/main.jsonnet", "{apiVersion: 'v1'}\n", "Jsonnet folder"),
    ],
)
def test_an_unread_part_changes_only_the_last_lines_and_lowers_the_share(archlint, repository, name, text, form):
    repository({"web.yaml": workload("web")})
    before = archlint("check", "--from", "auto", ".", "--format", "json")
    repository({name: text})
    after = archlint("check", "--from", "auto", ".", "--format", "json")
    old = json.loads(before.out)
    new = json.loads(after.out)
    jsonschema.validate(new, report_schema())
    assert (after.code, new["findings"]) == (before.code, old["findings"])
    assert new["summary"]["evaluated_share"] < old["summary"]["evaluated_share"]
    assert f"Not read: 1 {form}" in archlint("check", "--from", "auto", ".").out
    assert f"# Not read: {form}" in archlint("import", "auto", ".").out


def test_models_alone_are_judged(archlint, repository):
    repository({"catalog-info.yaml": CATALOG})
    result = archlint("check", "--from", "auto", ".")
    assert (result.code, "no findings in 1 file" in result.out) == (0, True)


@pytest.mark.parametrize(
    "content",
    [
        b"\x00GITCRYPT\x00\xd5\xad",
        b"$ANSIBLE_VAULT;1.1;AES256\n6162\n",
        b"caf\xe9: 1\n",
        b"a: [1,\n",
        b"\x89PNG\x00",
        b"",
    ],
)
def test_a_file_that_is_not_ours_is_no_error(archlint, repository, content):
    repository({"web.yaml": workload("web"), "config/other.yaml": content, "config/other.json": content})
    result = archlint("check", "--from", "auto", ".")
    assert (result.code, "other" in result.err) == (0, False)


def test_a_broken_file_of_production_is_an_error_and_one_of_tests_is_not(archlint, repository):
    broken = "apiVersion: apps/v1\nkind: Deployment\nspec: [1,\n"
    repository({"web.yaml": workload("web"), "tests/broken.yaml": broken})
    assert archlint("check", "--from", "auto", ".").code == 0
    repository({"db.yaml": broken})
    result = archlint("check", "--from", "auto", ".")
    assert (result.code, "db.yaml:" in result.err) == (1, True)


def test_the_starter_describes_nothing_until_it_is_filled_in(archlint, repository):
    archlint("init")
    result = archlint("check")
    assert (result.code, "no findings" in result.out, "unedited template" in result.out) == (0, False, True)
    Path("archlint.yaml").write_text(Path("archlint.yaml").read_text().replace("# replicas: 3", "replicas: 3"))
    assert "template" not in archlint("check").out


@pytest.mark.tier("ci")
def test_the_first_screen_of_many_workloads_names_what_most_depend_on(archlint, repository):
    shared = "zone-of-the-long-named-shared-session-store-primary"
    line_counts = []
    for count in (50, 100):  # each half is longer than any list in the report
        addresses = {f"app{n:02}": f"http://{shared}" if n % 2 else None for n in range(count)}
        apps = {f"apps/{name}.yaml": workload(name, address=address) for name, address in addresses.items()}
        repository({**apps, "store.yaml": workload(shared)})
        result = archlint("check", "--from", "auto", ".", "--objective", "99.9%")
        lines = result.out.splitlines()
        first = next(at for at, line in enumerate(lines) if "LAW120" in line)
        assert shared in lines[first + 1]
        assert result.err == ""
        line_counts.append(len(lines))
    assert line_counts[1] <= line_counts[0], "more workloads make the report longer"


@pytest.mark.parametrize("line", ["password: hunter two", "password = hunter", "password: {{ .Values.x }} hunter"])
def test_a_place_that_is_a_whole_line_shows_only_its_key(line):
    assert safe_excerpt(line) == "password"


def test_a_figure_that_a_manifest_cannot_say_costs_only_itself(archlint, repository):
    rollout = '"strategy": {"rollingUpdate": {"maxUnavailable": "500%"}}, "replicas"'
    scaler = {"scaleTargetRef": {"kind": "Deployment", "name": "api"}, "minReplicas": 5, "maxReplicas": 9}
    head = "---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {name: api}\n"
    repository({"all.yaml": workload("api", 2).replace('"replicas"', rollout) + f"{head}spec: {scaler}\n"})
    result = archlint("check", "--from", "auto", ".")
    assert (result.code, "OPS093" in result.out.splitlines()[2]) == (0, True)
    assert "ignored `services.api.deploy.max_unavailable`" in result.err
    assert "expected at most 100%, got `500%`)" in result.err


def test_a_mistake_stands_before_a_choice(archlint, repository):
    scaler = {"scaleTargetRef": {"kind": "Deployment", "name": "api"}, "minReplicas": 5, "maxReplicas": 9}
    autoscaler = (
        f"---\napiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: api}}\nspec: {scaler}\n"
    )
    repository({"all.yaml": workload("web", address="http://api") + workload("api", 2) + autoscaler})
    out = archlint("check", "--from", "auto", ".", "--objective", "99.9%").out
    assert "OPS093" in out.splitlines()[2]
    assert "LAW120" in out


@pytest.mark.tier("ci")
def test_a_draft_gets_the_verdict_of_its_sources(archlint, repository):
    repository({"all.yaml": workload("web", 3, address="http://api") + workload("api", 3, address="http://web")})
    Path("in.yaml").write_text(
        "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: in}\n"
        "spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}\n"
    )
    direct = archlint("check", "--from", "auto", ".", "--objective", "99.9%")
    archlint("init", "--objective", "99.9%")
    assert (direct.code, archlint("check").code) == (0, 0)


@pytest.mark.parametrize(
    ("base", "siblings", "is_read"),
    [("dev", ("dev", "prod"), False), ("prod", ("dev", "prod"), True), ("dev", ("dev",), True)],
)
def test_an_overlay_of_a_stage_is_not_production_if_that_has_its_own(archlint, repository, base, siblings, is_read):
    files = {"app/base/kustomization.yaml": "resources: [web.yaml]\n", "app/base/web.yaml": workload("web")}
    files |= {f"app/{name}/kustomization.yaml": "resources: [../base]\n" for name in siblings}
    repository(files | {"app/purple/kustomization.yaml": f"resources: [../{base}]\nnameSuffix: -purple\n"})
    assert ("web-purple" in replicas(archlint)) == is_read
