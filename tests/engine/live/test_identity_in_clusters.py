"""Objects of two clusters do not meet, and a second cluster changes no identity."""

from __future__ import annotations

import json
import subprocess
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

FILES = ("--from", "auto", ".")
EU, US, OWN = "name: eu", "server: 'https://us.example'", "server: 'https://kubernetes.default.svc'"


def app(name="web", label="web", port="http", node_port=30080):
    pod = f"{{containers: [{{name: a, image: 'shop/{name}:1', ports: [{{name: {port}, containerPort: 80}}]}}]}}"
    return f"""\
---
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}, namespace: shop}}
spec:
  selector: {{matchLabels: {{app: {label}}}}}
  template: {{metadata: {{labels: {{app: {label}}}}}, spec: {pod}}}
{service(name, label, port, node_port)}"""


def service(name, label, port, node_port):
    ports = f"[{{port: 80, targetPort: {port}, nodePort: {node_port}}}]"
    spec = f"{{type: NodePort, selector: {{app: {label}}}, ports: {ports}}}"
    return f"---\napiVersion: v1\nkind: Service\nmetadata: {{name: {name}, namespace: shop}}\nspec: {spec}\n"


def overlay(folder, text):
    return {f"{folder}/kustomization.yaml": "resources: [all.yaml]\n", f"{folder}/all.yaml": text}


def argo(**applications):
    """Each with its destination and its objects."""
    files = {"argo/all.yaml": ""}
    for name, (destination, text) in applications.items():
        spec = f"{{source: {{path: apps/{name}}}, destination: {{{destination}}}}}"
        head = "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\n"
        files["argo/all.yaml"] += f"{head}metadata: {{name: {name}}}\nspec: {spec}\n"
        files |= overlay(f"apps/{name}", text)
    return files


def flux(remote):
    head = "---\napiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\n"
    text = f"{head}metadata: {{name: a}}\nspec: {{path: apps/a}}\n{head}metadata: {{name: b}}\n"
    text += f"spec: {{path: apps/b, {remote}}}\n"
    return {"flux/all.yaml": text, **overlay("apps/a", WEB), **overlay("apps/b", API)}


def helmfile(context):
    text = f"releases: [{{name: a, chart: ./a, kubeContext: eu}}, {{name: b, chart: ./b, kubeContext: {context}}}]\n"
    return {"helmfile.yaml": text, "a/all.yaml": WEB, "b/all.yaml": API}


def chart(cluster, label):
    return {
        "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        "web/templates/all.yaml": app(label="'{{ .Values.label }}'"),
        f"web/values-prod-{cluster}.yaml": f"label: {label}\n",
    }


WEB = app()
API = app("api", "api")
RELABELLED = app(label="front")
BOTH = {"archlint.toml": '[roles]\n"clusters/*" = "deploys"\n'}


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    subprocess.run(["git", "init", "-q"], check=True)


def write(files):
    for old in (path for path in Path().rglob("*.yaml") if str(path) not in files):
        old.unlink()
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)


def codes(archlint, *options):
    report = json.loads(archlint("check", *FILES, "--format", "json", *options).out)
    return [finding["code"] for finding in report["findings"] if not finding["suppressed"]]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (argo(a=(EU, WEB), b=(US, API)), []),
        (argo(a=(EU, WEB), b=(OWN, API)), []),
        (argo(a=(EU, WEB), b=("name: '${CLUSTER}'", API)), []),
        (argo(a=(EU, WEB), b=(EU, API)), ["KUB002"]),
        (argo(a=("name: in-cluster", WEB), b=(OWN, API)), ["KUB002"]),
        (argo(a=(EU, WEB), b=(US, WEB), c=(US, API)), ["KUB002"]),
        (argo(a=(EU, WEB), b=(US, service("admin", "web", "admin", 30081))), []),
        (argo(a=(EU, WEB), b=(EU, service("admin", "web", "admin", 30081))), ["KUB001"]),
        (flux("kubeConfig: {secretRef: {name: us}}"), []),
        (flux(""), ["KUB002"]),
        (helmfile("us"), []),
        (helmfile("eu"), ["KUB002"]),
        (overlay("clusters/eu", WEB) | overlay("clusters/us", API) | BOTH, []),
        ({"clusters/prod-eu/a.yaml": WEB, "clusters/prod-us/a.yaml": API} | BOTH, []),
        (overlay("apps/web/prod", WEB) | overlay("apps/api/production", API), ["KUB002"]),
    ],
)
def test_objects_meet_only_in_one_cluster(archlint, files, expected):
    write(files)
    assert codes(archlint, "--select", "KUB") == expected


@pytest.mark.parametrize(
    ("before", "after", "expected"),
    [
        (overlay("clusters/eu", WEB), overlay("clusters/eu", WEB) | overlay("clusters/ap", RELABELLED), []),
        (overlay("clusters/eu", WEB) | overlay("clusters/ap", RELABELLED), overlay("clusters/eu", WEB), []),
        (overlay("deploy/eu", WEB), overlay("deploy/eu", WEB) | overlay("deploy/ap", RELABELLED), []),
        (chart("eu", "web"), chart("eu", "web") | chart("ap", "front"), []),
        (argo(b=(EU, WEB)), argo(a=(US, RELABELLED), b=(EU, WEB)), []),
        (argo(a=(US, WEB), b=(EU, WEB)), argo(a=(US, WEB), b=(EU, RELABELLED)), ["CHG004"]),
        (argo(a=(EU, WEB)), argo(a=("server: 'https://eu.example'", RELABELLED)), ["CHG004"]),
        (overlay("clusters/eu", WEB), overlay("clusters/europe", RELABELLED), ["CHG004"]),
        (overlay("clusters/eu", WEB), overlay("clusters/europe", WEB), []),
    ],
)
def test_an_object_is_compared_with_that_of_its_own_cluster(archlint, before, after, expected):
    write(before)
    subprocess.run(["git", "add", "."], check=True)
    subprocess.run(["git", "-c", "user.name=a", "-c", "user.email=a@example.org", "commit", "-qm", "a"], check=True)
    write(after)
    assert codes(archlint, "--select", "KUB,CHG", "--new-since", "HEAD") == expected


@pytest.mark.parametrize(
    "after",
    [argo(a=(US, WEB + API), b=(EU, WEB + API)), overlay("clusters/ap", WEB + API) | overlay("clusters/eu", WEB + API)],
)
def test_a_second_cluster_brings_no_accepted_finding_back(archlint, after):
    write(argo(b=(EU, WEB + API)))
    assert {"KUB002", "LIM190"} <= set(codes(archlint))
    archlint("baseline", "write", *FILES)
    write(after)
    assert codes(archlint, "--baseline", ".archlint-baseline.json") == []
