"""Each set-up of the guide, crossed with each kind of changed file: a harmful edit is never "Passed"."""

import os
import re
import subprocess
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores", "--no-cache")
MANIFEST = """\
archlint: 1
system: {name: shop, slo: {availability: 99.9%}}
services:
  till:
    deployed: elsewhere
    replicas: 3
    calls: [{to: bank, access: write, timeout: 1s, idempotency: none, retries: none}]
externals: {bank: {}}
"""
PLAIN = MANIFEST.replace("    deployed: elsewhere\n", "")
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: %s}
spec:
  replicas: %s
  selector: {matchLabels: {app: %s}}
  template:
    metadata: {labels: {app: %s}}
    spec:
      containers:
        - name: app
          image: registry.example.org:5000/app:1.4.0
          ports: [{containerPort: 80}]
"""
DATABASE = """\
resource "aws_db_instance" "orders" {
  engine                  = "postgres"
  multi_az                = true
  backup_retention_period = 7
}
"""
TEMPLATE = """\
Resources:
  Ledger:
    Type: AWS::RDS::DBInstance
    Properties: {Engine: postgres, MultiAZ: true, BackupRetentionPeriod: 7}
"""
WEB = DEPLOYMENT % ("web", 3, "web", "web")
COMPOSE = "services:\n  mail:\n    image: mail:1\n    restart: always\n    deploy: {replicas: 3}\n"
FILES = {
    "README.md": "replicas: 3\n",
    "k8s/web.yaml": WEB,
    "chart/Chart.yaml": "apiVersion: v2\nname: api\nversion: 1.0.0\nappVersion: 1.4.0\n",
    "chart/values.yaml": "replicas: 3\nimage:\n  tag: 1.4.0\n",
    "chart/templates/api.yaml": DEPLOYMENT % ("api", "{{ .Values.replicas }}", "api", "api"),
    "terraform/main.tf": DATABASE,
    "stack/template.yaml": TEMPLATE,
    "azure/main.bicep": "param replicas int = 3\n",
    "k8s/staging/web.yaml": WEB,
    "tests/data/web.yaml": WEB,
    ".github/workflows/ci.yml": "jobs: {test: {strategy: {max-parallel: 3}}}\n",
    "docker-compose.dev.yml": COMPOSE,
    "docker-compose.yml": "services:\n  app:\n    build: .\n    restart: always\n    volumes:\n      - .:/app3\n",
    "src/app.py": "RETRIES = 3\n",
    "config/locales/en.yml": "items: 3\n",
}
SET_UPS = {
    "a manifest": ({"archlint.yaml": PLAIN}, ()),
    "a manifest in another folder": ({"design/archlint.yaml": PLAIN}, ()),
    "deployment files": ({}, ("--from=auto", "--objective=99.9%")),
    "both": ({"archlint.yaml": MANIFEST + "from: auto\n"}, ()),
    "both, with one named source": ({"archlint.yaml": MANIFEST + "from: {helm: chart}\n"}, ()),
    "--from beside a manifest": ({"archlint.yaml": PLAIN}, ("--from=auto", "--objective=99.9%")),
    "--from with one source": ({"archlint.yaml": PLAIN}, ("--from=terraform", "--objective=99.9%")),
}
HARMFUL = [
    ("k8s/web.yaml", "replicas: 3", "replicas: 1"),
    ("chart/values.yaml", "replicas: 3", "replicas: 1"),
    ("chart/templates/api.yaml", "{{ .Values.replicas }}", "1"),
    ("terraform/main.tf", "period = 7", "period = 0"),
    ("stack/template.yaml", "Period: 7", "Period: 0"),
    ("azure/main.bicep", "3", "1"),
]
HARMLESS = [
    ("README.md", "3", "1"),
    ("k8s/web.yaml", "1.4.0", "1.5.0"),
    ("k8s/web.yaml", "kind:", "# the shop\nkind:"),
    ("chart/values.yaml", "1.4.0", "1.5.0"),
    ("chart/Chart.yaml", "1.", "2."),
    ("terraform/main.tf", "engine                  =", "engine ="),
    ("k8s/staging/web.yaml", "replicas: 3", "replicas: 1"),
    ("tests/data/web.yaml", "replicas: 3", "replicas: 1"),
    (".github/workflows/ci.yml", "3", "1"),
    ("docker-compose.dev.yml", "3", "1"),
    ("docker-compose.yml", "3", "1"),
    ("src/app.py", "3", "1"),
    ("config/locales/en.yml", "3", "1"),
]


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    for name in ("ARCHLINT_CONFIG", "ARCHLINT_FORMAT", "PRE_COMMIT"):
        monkeypatch.delenv(name, raising=False)
    for name in ("GIT_CONFIG_GLOBAL", "GIT_CONFIG_SYSTEM"):
        monkeypatch.setenv(name, os.devnull)
    subprocess.run(["git", "init"], check=True, capture_output=True)


@pytest.fixture
def gate(capsys):
    def run(*options):
        code = main([*GATE, *options])
        return code, " ".join(capsys.readouterr().out.split())

    return run


def commit(files):
    for name, text in files.items():
        Path(name).parent.mkdir(parents=True, exist_ok=True)
        Path(name).write_text(text)
    identity = ("-c", "user.name=nobody", "-c", "user.email=nobody@example.org")
    for arguments in (("add", "--all"), ("commit", "--message", "Start")):
        subprocess.run(["git", *identity, *arguments], check=True, capture_output=True)


def edit(name, old, new):
    text = Path(name).read_text()
    assert old in text
    Path(name).write_text(text.replace(old, new))


def is_stopped_or_named(result, name):
    code, screen = result
    return "Passed" not in screen and (code == 1 or (code == 0 and f"Not judged: {name}" in screen))


@pytest.mark.parametrize("set_up", SET_UPS)
def test_a_harmful_edit_is_stopped_or_named(gate, set_up):
    manifests, options = SET_UPS[set_up]
    commit(FILES | manifests)
    for name, old, new in (*HARMFUL, *((name, "retries: none", "retries: 3") for name in manifests)):
        text = Path(name).read_text()
        edit(name, old, new)
        result = gate(*options)
        assert is_stopped_or_named(result, name), (name, result)
        Path(name).write_text(text)


@pytest.mark.parametrize("set_up", SET_UPS)
def test_harmless_edits_pass(gate, set_up):
    manifests, options = SET_UPS[set_up]
    commit(FILES | manifests)
    for name, old, new in HARMLESS:
        edit(name, old, new)
    code, screen = gate(*options)
    assert code == 0
    assert screen.endswith("Passed.")


@pytest.mark.parametrize("manifest", ["archlint.yaml", "design/archlint.yaml"])
def test_the_printed_line_has_the_file_read(gate, manifest):
    commit(FILES | {manifest: PLAIN})
    edit("terraform/main.tf", "period = 7", "period = 0")
    line, file = re.search(r"write `(from: .*?)` in (\S+);", gate()[1]).groups()
    commit({"terraform/main.tf": DATABASE, file: f"{MANIFEST}{line}\n"})
    edit("terraform/main.tf", "period = 7", "period = 0")
    code, screen = gate()
    assert code == 1
    assert "backup_retention_period" in screen


@pytest.mark.parametrize(
    ("set_up", "change"),
    [("a manifest", HARMFUL[0]), ("--from beside a manifest", ("archlint.yaml", "retries: none", "retries: 3"))],
)
def test_the_other_printed_line_ends_it_for_good(gate, set_up, change):
    manifests, options = SET_UPS[set_up]
    commit(FILES | manifests)
    edit(*change)
    line, file = re.search(r"write `(exclude = .*?)` in ([^)]+)", gate(*options)[1]).groups()
    commit(FILES | manifests | {file: line})
    edit(*change)
    assert gate(*options)[1].endswith("Passed.")


def test_an_unread_file_fails_only_on_request_and_is_in_the_comment(gate):
    commit(FILES | {"archlint.yaml": PLAIN})
    Path("terraform/main.tf").unlink()
    assert gate()[0] == 0
    assert gate()[1].endswith("Incomplete.")
    assert gate("--fail-on-not-judged")[0] == 1
    comment = gate("--format=markdown")[1].replace("\\", "")
    assert all(text in comment for text in ("terraform/main.tf", "from: auto", "exclude ="))


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("compose.yaml", COMPOSE),
        ("compose.yaml", "services: {web: {image: 'web:2', deploy: {replicas: 3}}}\n"),
        ("web.yaml", "{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 3}}\n"),
        ("values.yaml", "web: {image: 'web:2', tag: v2, replicas: 3}\n"),
        ("docker-compose.prod.yml", "services:\n  app: {image: app, scale: 3}\n"),
        ("overlays/prod/patch.yaml", "- op: replace\n  path: /spec/replicas\n  value: 3\n"),
        ("deploy/web/prod.yaml", "replicaCount: 3\n"),
        ("prod.tfvars", "nodes = 3\n"),
        ("fly.toml", "min_machines_running = 3\n"),
        ("infra/lib/stack.ts", 'import * as cdk from "aws-cdk-lib";\nconst count = 3;\n'),
    ],
)
def test_other_formats_are_named(gate, name, text):
    commit({"archlint.yaml": PLAIN, name: text})
    edit(name, "3", "1")
    assert is_stopped_or_named(gate(), name)


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("values.yaml", "image: {repository: web, tag: 1.3.0}\n"),
        ("values.yaml", "containers: [{image: 'example.org:5000/web:1.3.0', port: 80}]\n"),
        ("values.yaml", "image: web@sha256:ab3\n"),
        ("kustomization.yaml", "images:\n  - name: web\n    newTag: v3\n"),
        ("prod.tfvars", 'web_image_tag = "v3"\n'),
        ("compose.yaml", "services: {web: {build: ., restart: always, volumes: ['.:/app'], ports: [3000]}}\n"),
    ],
)
def test_a_new_image_or_a_file_for_development_is_not_named(gate, name, text):
    commit({"archlint.yaml": PLAIN, name: text})
    edit(name, "3", "1")
    assert gate()[1].endswith("Passed.")


def test_a_run_for_one_folder_names_no_file_of_another(gate):
    commit({"pay/archlint.yaml": PLAIN, "pay/web.yaml": WEB, "search/web.yaml": WEB})
    edit("search/web.yaml", "replicas: 3", "replicas: 1")
    assert gate("pay")[1].endswith("Passed.")
    edit("pay/web.yaml", "replicas: 3", "replicas: 1")
    assert is_stopped_or_named(gate("pay/archlint.yaml"), "pay/web.yaml")
