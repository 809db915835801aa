"""Flux, Argo CD, helmfile, and manifests with placeholders."""

import pytest

TEMPLATE = """\
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
spec:
  replicas: {{ .Values.replicas }}
  template: {spec: {containers: [{name: main, image: example/app}]}}
"""
CHART = {
    "charts/app/Chart.yaml": "apiVersion: v2\nname: app\nversion: 1.0.0\n",
    "charts/app/values.yaml": "replicas: 1\n",
    "charts/app/templates/all.yaml": TEMPLATE,
}
SECRET = "hunter2hunter2"


def deployment(name, replicas=1):
    return TEMPLATE.replace("{{ .Release.Name }}", name).replace("{{ .Values.replicas }}", str(replicas))


def an_object(kind, name, body):
    versions = {
        "Kustomization": "kustomize.toolkit.fluxcd.io/v1", "HelmRelease": "helm.toolkit.fluxcd.io/v2",
        "Application": "argoproj.io/v1alpha1", "ApplicationSet": "argoproj.io/v1alpha1",
    }  # fmt: skip
    key = "spec" if kind in versions else "data"
    return f"---\napiVersion: {versions.get(kind, 'v1')}\nkind: {kind}\nmetadata:\n  name: {name}\n{key}: {body}\n"


def release(name, more=""):
    chart = "{spec: {chart: ./charts/app, sourceRef: {kind: GitRepository, name: flux-system}}}"
    return an_object("HelmRelease", name, f"{{chart: {chart}, {more}}}")


def application(name, helm="{}", path="charts/app"):
    return an_object("Application", name, f"{{source: {{repoURL: x.git, path: {path}, helm: {helm}}}}}")


def counts(imported):
    return {name: spec.get("replicas") for name, spec in imported.finished.data.get("services", {}).items()}


def paths(imported, role):
    return [entry.path for entry in imported.inventory.entries if entry.role == role]


def test_flux_follows_paths_with_patches_and_variables(searched):
    patch = '{target: {kind: Deployment, name: b}, patch: "[{op: replace, path: /spec/replicas, value: 7}]"}'
    files = {
        "clusters/prod/sync.yaml": an_object(
            "Kustomization", "own", "{path: ./clusters/prod, postBuild: {substitute: {DIR: apps}}}"
        ),
        "clusters/prod/apps.yaml": an_object(
            "Kustomization",
            "apps",
            f"{{path: './${{DIR}}/live', patches: [{patch}], "
            "postBuild: {substituteFrom: [{kind: ConfigMap, name: v}]}}",
        )
        + an_object("ConfigMap", "v", "{COUNT: '4'}"),
        "clusters/staging/apps.yaml": an_object("Kustomization", "apps", "{path: ./apps/next}"),
        "apps/live/a.yaml": deployment("a", "${COUNT}"),
        "apps/live/deep/b.yaml": deployment("b") + "---\n" + deployment("c", "${OTHER:=2}"),
        "apps/next/d.yaml": deployment("d"),
        "apps/forgotten.yaml": deployment("e"),
    }
    imported = searched(files)
    assert counts(imported) == {"a": 4, "b": 7, "c": 2}
    assert "replicas: 4  # from clusters/prod/apps.yaml:12" in imported.text()
    assert paths(imported, "unread") == []


def test_a_default_does_not_count_where_a_secret_may_set_the_variable(searched):
    sync = an_object("Kustomization", "a", "{path: apps, postBuild: {substituteFrom: [{kind: Secret, name: v}]}}")
    assert counts(searched({"sync.yaml": sync, "apps/a.yaml": deployment("a", "${COUNT:=2}")})) == {"a": None}


def test_the_controllers_of_flux_are_set_aside(searched):
    files = {"flux-system/kustomization.yaml": "resources: [gotk-components.yaml]", "a.yaml": deployment("a")}
    imported = searched(files | {"flux-system/gotk-components.yaml": deployment("source-controller")})
    assert counts(imported) == {"a": 1}
    assert set(paths(imported, "generated")) == {"flux-system/gotk-components.yaml"}


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ("values: {replicas: 6}", 6),
        ("valuesFrom: [{kind: ConfigMap, name: v}]", 3),
        ("valuesFrom: [{kind: ConfigMap, name: v}], values: {replicas: 6}", 6),
        ("valuesFrom: [{kind: ConfigMap, name: v, valuesKey: n, targetPath: replicas}], values: {replicas: 6}", 8),
        ("valuesFrom: [{kind: Secret, name: absent, targetPath: replicas}]", None),
        ("valuesFrom: [{kind: Secret, name: absent, optional: true}]", 1),
        ("postRenderers: [{kustomize: {patches: [{target: {kind: Deployment}, patch: 'spec: {replicas: 9}'}]}}]", 9),
    ],
)
def test_the_values_of_a_release(searched, more, expected):
    files = {
        "shop.yaml": release("shop", more),
        "values.yml": an_object("ConfigMap", "v", "{values.yaml: 'replicas: 3', n: '8'}"),
    }
    assert counts(searched(CHART | files)) == {"shop": expected}


@pytest.mark.parametrize(
    ("helm", "expected"),
    [
        ("{valueFiles: [big.yaml]}", 5),
        ("{valueFiles: [big.yaml], values: 'replicas: 6'}", 6),
        ("{values: 'replicas: 6', valuesObject: {replicas: 7}}", 7),
        ("{valuesObject: {replicas: 7}, parameters: [{name: replicas, value: '8'}]}", 8),
        ("{valueFiles: [absent.yaml], ignoreMissingValueFiles: true}", 1),
    ],
)
def test_the_values_of_an_application(searched, helm, expected):
    files = {"argo/shop.yaml": application("shop", helm), "charts/app/big.yaml": "replicas: 5"}
    assert counts(searched(CHART | files)) == {"shop": expected}


def test_a_chart_that_is_elsewhere_gets_values_from_another_source(searched):
    sources = "[{chart: web, repoURL: example.org, helm: {valueFiles: [$own/shop.yml]}}, {repoURL: x.git, ref: own}]"
    imported = searched(
        {"argo/a.yaml": an_object("Application", "shop", f"{{sources: {sources}}}"), "shop.yml": "replicaCount: 3"}
    )
    assert counts(imported) == {"shop": 3}
    assert paths(imported, "unread") == ["argo/a.yaml"]


def test_an_application_of_another_repository_is_unread(searched):
    text = an_object("Application", "a", "{source: {repoURL: example.org/other.git, path: .}}")
    imported = searched(
        {"a.yaml": text, "b.yaml": text.replace("path: .", "path: absent").replace("name: a", "name: b")}
    )
    assert paths(imported, "unread") == ["a.yaml", "b.yaml"]


def test_an_app_of_apps_through_a_chart_and_a_directory(searched):
    files = {
        "root.yaml": application("root", "{values: 'apps: [a, b]'}", "charts/apps"),
        "charts/apps/Chart.yaml": "apiVersion: v2\nname: apps\nversion: 1.0.0\n",
        "charts/apps/templates/all.yaml": "{{ range .Values.apps }}\n"
        + application("{{ . }}", "{values: 'replicas: 2'}")
        + "{{ end }}\n"
        + an_object("Application", "plain", "{source: {path: plain, directory: {recurse: true, exclude: 'old/*'}}}"),
        "plain/deep/c.yaml": deployment("c", 3),
        "plain/old/d.yaml": deployment("d"),
    }
    assert counts(searched(CHART | files)) == {"a": 2, "b": 2, "c": 3}


@pytest.mark.parametrize("dot", ["", "."], ids=["plain", "Go"])
def test_an_application_set_generates_the_applications_of_production(searched, dot):
    spec = f"""
  goTemplate: {"true" if dot else "false"}
  generators:
    - matrix:
        generators:
          - git: {{directories: [{{path: apps/*}}, {{path: apps/old, exclude: true}}]}}
          - list: {{elements: [{{env: staging}}, {{env: prod}}]}}
  template:
    metadata: {{name: '{{{{{dot}path.basename}}}}-{{{{ {dot}env }}}}'}}
    spec:
      source:
        path: charts/app
        helm:
          releaseName: '{{{{{dot}path.basename}}}}'
          valueFiles: ['/{{{{{".path.path" if dot else "path"}}}}}/{{{{{dot}env}}}}.yaml']"""
    files = {
        f"apps/{name}/{env}.yaml": f"replicas: {count}"
        for name in ("a", "b", "old")
        for env, count in (("prod", 4), ("staging", 2))
    }
    files |= CHART | {"set.yaml": an_object("ApplicationSet", "all", spec)}
    assert counts(searched(files)) == {"a": 4, "b": 4}
    assert counts(searched(files, environment="staging")) == {"a": 2, "b": 2}


def test_files_of_git_give_parameters_and_a_generator_that_asks_a_server_is_unread(searched):
    spec = """
  generators: [{git: {files: [{path: "teams/**/app.json"}]}}, {scmProvider: {}}]
  template:
    metadata: {name: '{{app.name}}'}
    spec: {source: {path: charts/app, helm: {values: 'replicas: {{app.count}}'}}}"""
    files = {
        "set.yaml": an_object("ApplicationSet", "all", spec),
        "teams/x/y/app.json": '{"app": {"name": "a", "count": 3}}',
    }
    imported = searched(CHART | files)
    assert counts(imported) == {"a": 3}
    assert paths(imported, "unread") == ["set.yaml"]


def test_applications_that_lead_to_each_other_end(searched):
    files = {
        "a/a.yaml": application("a", path="b"),
        "b/b.yaml": application("b", path="a") + "---\n" + deployment("shop"),
    }
    assert counts(searched(files)) == {"shop": 1}


HELMFILE = """\
environments:
  staging: {values: [{count: 2, extra: {enabled: true}}]}
  production: {values: [env/production.yaml]}
---
hooks: [{events: [prepare], command: touch, args: [hook-ran]}]
helmfiles: [nested/*.yaml, helmfile.yaml.gotmpl]
templates:
  usual: {chart: ./charts/app, values: ['values/{{`{{ .Release.Name }}`}}.yaml.gotmpl']}
releases:
  - {name: a, inherit: [{template: usual}]}
  - {name: b, chart: ./charts/app, set: [{name: replicas, value: {{ add .Values.count 1 }} }]}
  - {name: c, chart: ./charts/app, values: [{replicas: {{ exec "touch" (list "exec-ran") }} }]}
  - {name: d, chart: ./charts/app, values: [{replicas: {{ env "COUNT" }} }]}
  - {name: extra, chart: ./charts/app, condition: extra.enabled}
  - {name: off, chart: ./charts/app, installed: {{ ne .Environment.Name "production" }} }
"""


def test_helmfile_renders_production_and_runs_nothing(searched, tmp_path, monkeypatch):
    monkeypatch.setenv("COUNT", "11")
    files = {
        "helmfile.yaml.gotmpl": HELMFILE,
        "env/production.yaml": "count: 5\nextra: {enabled: false}\n",
        "values/a.yaml.gotmpl": "replicas: {{ .Values.count }}\n",
        "nested/more.yaml": "releases: [{name: e, chart: ../charts/app, values: [{replicas: 3}]}]",
    }
    imported = searched(CHART | files)
    assert counts(imported) == {"a": 5, "b": 6, "c": None, "d": None, "e": 3}
    assert "replicas: 5  # from env/production.yaml:1" in imported.text()
    assert not list(tmp_path.glob("*-ran"))


@pytest.mark.parametrize(
    ("name", "placeholder"),
    [("a.yaml.j2", "{{ count }}"), ("a.yml.erb", "<%= count %>"), ("a.yaml.tmpl", "{{ .Count }}"),
     ("a.yaml", "${COUNT}"), ("a.yaml", "$COUNT"), ("a.yaml", "'{{ count }}'")],
)  # fmt: skip
def test_one_placeholder_costs_one_value(searched, name, placeholder):
    imported = searched({name: deployment("a", placeholder) + "---\n" + deployment("b", 2)})
    assert counts(imported) == {"a": None, "b": 2}
    assert paths(imported, "unread") == []


def test_a_name_that_is_a_placeholder_comes_from_the_path(searched):
    files = {f"{name}/k8s/deployment.yaml.j2": deployment("{{ name }}-web", 2) for name in ("shop", "blog")}
    assert counts(searched(files)) == {"blog-web": 2, "shop-web": 2}


def test_a_job_that_is_named_when_it_is_started_is_left_out(searched):
    job = deployment("__JOB_NAME__").replace("apps/v1", "batch/v1").replace("Deployment", "Job")
    imported = searched({"task.tmpl": job, "web.tmpl": deployment("web", "__COUNT__")})
    assert counts(imported) == {"web": None}
    assert "jobs" not in imported.finished.data


@pytest.mark.needs("symlinks")
def test_a_file_and_a_link_to_it_are_one(searched, tmp_path):
    (tmp_path / "production").mkdir()
    (tmp_path / "production/a.yaml.erb").symlink_to("../a.yaml.erb")
    assert searched({"a.yaml.erb": deployment("a", "<%= count %>")}).remarks == ()


def test_a_namespace_of_flux_is_no_environment_without_a_twin(searched):
    files = {
        "sync.yaml": an_object("Kustomization", "git", "{path: apps/dev/git}"),
        "apps/dev/git/a.yaml": deployment("git"),
    }
    imported = searched(files)
    assert counts(imported) == {"git": 1}
    assert paths(imported, "other-environment") == []


def test_what_sops_has_encrypted_is_recorded_and_unknown(searched):
    imported = searched({"a.yaml": deployment("a", "ENC[AES256_GCM,data:AA==,type:int]") + "sops: {mac: 'ENC[x]'}\n"})
    assert counts(imported) == {"a": None}
    assert paths(imported, "encrypted") == ["a.yaml"]


def test_a_custom_resource_that_runs_something_is_unread(searched):
    text = "apiVersion: example.org/v1\nkind: {}\nmetadata: {{name: a}}\nspec: {}\n"
    imported = searched(
        {"a.yaml": text.format("Engine", "{pool: {replicas: 2}}"), "b.yaml": text.format("Rule", "{a: 1}")}
    )
    assert paths(imported, "unread") == ["a.yaml"]


def test_no_secret_is_printed(printed, tmp_path):
    files = CHART | {
        "kustomization.yaml": f"resources: ['https://me:{SECRET}@example.invalid/x', all.yaml]\n"
        f"secretGenerator: [{{name: s, literals: [N={SECRET}]}}]\npatches: [{{patch: 'password: [{SECRET}'}}]\n",
        "all.yaml": release("shop", "valuesFrom: [{kind: Secret, name: v, valuesKey: N, targetPath: replicas}]")
        + an_object("Secret", "v", f"{{N: {SECRET}}}")
        + application("other", path=f"'https://me:{SECRET}@example.invalid'"),
    }
    for name, text in files.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text)
    texts = printed("auto", tmp_path)
    assert "shop" in texts["draft"]
    assert [line for text in texts.values() for line in text.splitlines() if SECRET in line] == []
