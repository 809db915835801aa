"""A call that is inferred from an address carries no load and causes no error, until someone gives it a rate."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WORKLOAD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {{name: {name}}}
spec:
  replicas: {replicas}
  selector: {{matchLabels: {{app: {name}}}}}
  template:
    metadata: {{labels: {{app: {name}}}}}
    spec:
      containers: [{{name: {name}, image: "shop/{name}:1", ports: [{{containerPort: 80}}], {given}}}]
---
apiVersion: v1
kind: Service
metadata: {{name: {name}}}
spec: {{selector: {{app: {name}}}, ports: [{{port: 80}}]}}
---
"""


def kubernetes(of_web="env: [{name: PROXY_HOST, value: proxy}]", extra=""):
    proxy = WORKLOAD.format(name="proxy", replicas=2, given="env: [{name: BACKEND_HOST, value: web}]")
    return {"k8s/app.yaml": proxy + WORKLOAD.format(name="web", replicas=4, given=of_web) + extra}


CONFIG = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web}\ndata: {PURGE_URL: 'http://proxy'}\n"
COMPOSE = """\
services:
  proxy: {image: "shop/proxy:1", environment: {BACKEND_URL: "http://web"}, deploy: {replicas: 2}, restart: always}
  web: {image: "shop/web:1", environment: {PURGE_URL: "http://proxy"}, deploy: {replicas: 4}, restart: always}
"""
FORMATS = {
    "variable": kubernetes(),
    "argument": kubernetes("args: ['--purge-url=http://proxy']"),
    "ConfigMap": kubernetes("envFrom: [{configMapRef: {name: web}}]", CONFIG),
    "Compose": {"compose.yaml": COMPOSE},
}


def manifest(proxy="calls: [{to: web, share: 40%}]", web="tier: critical", peak=400):
    text = f"""\
archlint: 1
from: auto
system: {{name: library}}
flows:
  read: {{entry: proxy, peak: {peak}/s, slo: 99.9%}}
services:
  proxy:
    {proxy}
  web:
    capacity: {{concurrency: 16, service_time: 300ms}}
    {web}
"""
    return {"archlint.yaml": text}


def findings(archlint, code):
    report = json.loads(archlint("check", "--format", "json").out)
    return [finding for finding in report["findings"] if finding["code"] == code]


def overloads(archlint):
    return [(finding["severity"], round(finding["exposure"], 2)) for finding in findings(archlint, "LAW020")]


@pytest.mark.parametrize("files", FORMATS.values(), ids=FORMATS)
def test_a_loop_of_addresses_leaves_the_declared_load(archlint, files):
    write(files | manifest())
    assert overloads(archlint) == []
    write(manifest(peak=800))
    assert overloads(archlint) == [("error", 1.5)]


@pytest.mark.parametrize(
    "call", ["web", "{to: web, timeout: 1s}", "{to: web, per_request: 1}", "{to: web, rate: 400/s}"]
)
def test_a_declared_call_carries_load(archlint, call):
    write(kubernetes() | manifest(proxy=f"calls: [{call}]"))
    assert overloads(archlint) == [("error", 1.88)]


def test_an_unknown_load_is_not_said_to_fit(archlint):
    write(kubernetes() | manifest(proxy="tier: critical"))
    report = json.loads(archlint("check", "--format", "json", "--show-unknown").out)
    assert not {"LAW020", "MAN010"} & {finding["code"] for finding in report["findings"]}
    assert "LAW020" in {group["code"] for group in report["not_evaluated"]}


def test_an_answer_about_a_timeout_gives_no_rate(archlint):
    write(kubernetes() | {"archlint.yaml": manifest()["archlint.yaml"] + "services.web.calls[proxy].timeout: 9s\n"})
    archlint("check", "--fix")
    assert overloads(archlint) == []
    write({"archlint.yaml": Path("archlint.yaml").read_text() + "services.web.calls[proxy].share: 100%\n"})
    archlint("check", "--fix")
    assert overloads(archlint) == [("error", 1.25)]


@pytest.mark.parametrize(("rate", "expected"), [("", []), (", share: 100%", [("error", 1.88)])])
def test_an_imported_copy_keeps_the_guess(archlint, rate, expected):
    write(kubernetes())
    draft = archlint("import", "kubernetes", "k8s").out.replace("{to: web}", f"{{to: web{rate}}}")
    draft = draft.replace("    replicas: 4", "    capacity: {concurrency: 16, service_time: 300ms}\n    replicas: 4")
    write({"archlint.yaml": draft + "flows: {read: {entry: proxy, peak: 400/s}}\n"})
    assert overloads(archlint) == expected


def test_the_route_of_a_proxy_keeps_its_load(archlint):
    compose = """\
services:
  proxy: {image: "nginx:1.27", ports: ["80:80"], volumes: ["./nginx.conf:/etc/nginx/conf.d/default.conf"]}
  web: {image: "shop/web:1", deploy: {replicas: 4}}
"""
    nginx = "server {\n  listen 80;\n  location / {\n    proxy_pass http://web:8000;\n  }\n}\n"
    write({"compose.yaml": compose, "nginx.conf": nginx} | manifest(proxy="tier: critical"))
    assert overloads(archlint) == [("error", 1.88)]


@pytest.mark.parametrize(
    ("origin", "severity"),
    [("read app.yaml:1", "error"), ("estimated rate only", "error"), ("estimated from an address", "warning")],
)
def test_an_address_alone_causes_no_error(archlint, origin, severity):
    text = f"""\
archlint: 1
system: {{name: shop}}
services:
  web:
    calls: [{{to: cards, access: write, timeout: 1s, retries: {{attempts: 3}}, idempotency: none}}]
    origins: {{"calls[cards].to": {origin}}}
externals:
  cards: {{technology: stripe}}
"""
    write({"archlint.yaml": text})
    assert [finding["severity"] for finding in findings(archlint, "PRM070")] == [severity]


def test_a_new_address_passes_the_gate_and_a_higher_peak_does_not(archlint):
    commit(kubernetes("env: []") | manifest())
    write(kubernetes())
    assert archlint("gate", "HEAD").out.splitlines()[-1].startswith("Passed")
    write(manifest(peak=2000))
    assert archlint("gate", "HEAD").code == 1


@pytest.mark.parametrize(("peak", "code"), [(100, 0), (400, 1)])
def test_removing_a_declaration_hides_no_overload(archlint, peak, code):
    commit(kubernetes() | manifest(proxy="calls: [web]", peak=100))
    write(manifest(proxy="description: the cache", peak=peak))
    assert archlint("gate", "HEAD").code == code
