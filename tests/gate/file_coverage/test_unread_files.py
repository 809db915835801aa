"""Each set-up of the guide, crossed with each kind of changed file: a harmful edit is never "Passed"."""

import json
import os
import re
import shlex
import subprocess
import tomllib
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


def verdict_of(screen):
    (verdict,) = re.findall(r"\b(Passed|Failed|Incomplete):", screen)
    return verdict


def passes(result):
    code, screen = result
    return code == 0 and verdict_of(screen) == "Passed"


def is_stopped_or_named(result, name):
    code, screen = result
    return "Passed" not in screen and (code == 1 or (code == 0 and f"Not checked: {name}" in screen))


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
    assert passes(gate(*options))


@pytest.mark.parametrize("manifest", ["archlint.yaml", "design/archlint.yaml"])
def test_the_printed_line_has_the_file_read(gate, manifest):
    commit(FILES | {manifest: PLAIN})
    edit("terraform/main.tf", "period = 7", "period = 0")
    line, file = re.search(r"write `(from: .*?)` in (\S+)\. ", gate()[1]).groups()
    commit({"terraform/main.tf": DATABASE, file: f"{MANIFEST}{line}\n"})
    edit("terraform/main.tf", "period = 7", "period = 0")
    code, screen = gate()
    assert code == 1
    assert "backup_retention_period" in screen


@pytest.mark.parametrize(
    ("set_up", "change"),
    [
        ("both, with one named source", HARMFUL[0]),
        ("--from beside a manifest", ("archlint.yaml", "retries: none", "retries: 3")),
    ],
)
def test_the_other_printed_line_ends_it_for_good(gate, set_up, change):
    manifests, options = SET_UPS[set_up]
    commit(FILES | manifests)
    edit(*change)
    line, file = re.search(r"write `(exclude = .*?)` in ([\w./]+\w)", gate(*options)[1]).groups()
    commit(FILES | manifests | {file: line})
    edit(*change)
    assert passes(gate(*options))


def test_an_unread_file_fails_only_on_request_and_is_in_the_comment(gate):
    commit(FILES | {"archlint.yaml": PLAIN})
    Path("terraform/main.tf").unlink()
    assert gate()[0] == 0
    assert verdict_of(gate()[1]) == "Incomplete"
    assert gate("--fail-on-not-judged")[0] == 1
    comment = gate("--format=markdown")[1].replace("\\", "")
    assert all(text in comment for text in ("terraform/main.tf", "from: auto", "from: none"))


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
    assert passes(gate())


def test_a_run_for_one_folder_names_no_file_of_another(gate):
    commit({"pay/archlint.yaml": PLAIN, "pay/web.yaml": WEB, "search/web.yaml": WEB})
    edit("search/web.yaml", "replicas: 3", "replicas: 1")
    assert passes(gate("pay"))
    edit("pay/web.yaml", "replicas: 3", "replicas: 1")
    assert is_stopped_or_named(gate("pay/archlint.yaml"), "pay/web.yaml")


NONE = PLAIN + "from: none\n"
HELM_ONLY = MANIFEST + "from: {helm: chart}\n"
STRICT = "--fail-on-not-judged"


def test_pasting_from_none_passes_this_change_and_later_ones(gate):
    commit(FILES | {"archlint.yaml": PLAIN})
    for change in HARMFUL:
        edit(*change)
    screen = gate()[1]
    lines = re.findall(r"write `(.*?)`", screen)
    assert lines == ["from: auto", "from: none"]
    Path("archlint.yaml").write_text(f"{PLAIN}{lines[1]}\n")
    assert passes(gate(STRICT))
    for output in (gate()[1], gate("--format=markdown")[1]):
        assert "`from` on the system is now none" in output
        assert "write `from" not in output
    assert [item["path"] for item in json.loads(gate("--format=json")[1])["since"]["edits"]] == ["from"]
    commit(FILES)
    edit(*HARMFUL[3])
    assert passes(gate(STRICT))
    assert gate(STRICT, "--format=json")[0] == 0
    assert gate("--from=auto")[0] == 1


def test_from_none_still_blocks_a_risk_in_the_manifest(gate):
    commit({"archlint.yaml": PLAIN})
    Path("archlint.yaml").write_text(NONE.replace("retries: none", "retries: 3"))
    assert gate()[0] == 1


@pytest.mark.parametrize("source", ["auto", "{helm: chart}"])
@pytest.mark.parametrize("change", [HARMFUL[1], HARMFUL[3]])
def test_switching_to_none_is_like_removing_from(gate, source, change):
    commit(FILES | {"archlint.yaml": f"{MANIFEST}from: {source}\n"})
    edit(*change)
    results = []
    for text in (PLAIN, NONE):
        Path("archlint.yaml").write_text(text)
        code, screen = gate()
        assert "`from` on the system" in screen
        results.append((code, verdict_of(screen), re.findall(r"CHG\d+|Not checked: \S+\.\w+", screen)))
    assert results[0] == results[1]
    assert "Passed" not in screen
    assert "write `from: none`" not in screen


@pytest.mark.parametrize(("text", "verdict"), [(PLAIN, "Incomplete"), (MANIFEST + "from: auto\n", "Failed")])
def test_leaving_none_applies_at_once(gate, text, verdict):
    commit({"archlint.yaml": NONE, "terraform/main.tf": DATABASE})
    Path("archlint.yaml").write_text(text)
    assert passes(gate())
    edit(*HARMFUL[3])
    assert verdict_of(gate()[1]) == verdict


@pytest.mark.parametrize(
    ("detached", "plain", "folder", "is_skipped"),
    [
        ("a/", "b/", "a/k8s", True),
        ("a/", "b/", "b/k8s", False),
        ("a/", "b/docs/", "k8s", False),
        ("a.", "b.", "k8s", False),
        ("a/", "", "a/k8s", True),
        ("apps/a/", "", "apps/b", False),
        ("", "b/", "k8s", True),
        ("", "b/docs/", "b/k8s", False),
    ],
)
def test_from_none_skips_no_file_of_another_manifest(gate, detached, plain, folder, is_skipped):
    other = PLAIN.replace("shop", "other")
    commit({f"{detached}archlint.yaml": NONE, f"{plain}archlint.yaml": other, f"{folder}/web.yaml": WEB})
    edit(f"{folder}/web.yaml", "replicas: 3", "replicas: 1")
    result = gate(STRICT)
    assert passes(result) == is_skipped
    assert is_skipped or f"`from: none` in {plain}archlint.yaml." in result[1]


def test_a_live_manifest_still_reads_the_folder_of_one_with_none(gate):
    live = MANIFEST.replace("shop", "other") + "from: auto\n"
    commit(FILES | {"archlint.yaml": live, "terraform/archlint.yaml": NONE})
    edit(*HARMFUL[3])
    assert gate()[0] == 1


@pytest.mark.parametrize(
    "command",
    [
        "check",
        "check --fix",
        "check --env prod",
        "export",
        "slo",
        "impact bank",
        "drift archlint.yaml --against auto .",
        "import auto . --into archlint.yaml",
    ],
)
def test_other_commands_treat_none_like_no_from(capsys, command):
    commit(FILES)
    results = []
    for line in ("# plain", "from: none"):
        Path("archlint.yaml").write_text(PLAIN.replace("\n", f"\n{line}\n", 1))
        results.append((main(command.split()), capsys.readouterr().out))
    assert results[0] == results[1]


def printed_exclude(capsys, *options):
    """Return the report's only `exclude` line, with its line breaks, and the file to put it in."""
    main([*GATE, *options])
    (found,) = re.findall(r"`(exclude\s[^`]*)`\s+in\s+`?([\w./]+\w)", capsys.readouterr().out)
    return found


@pytest.mark.parametrize("options", [(), ("--format=markdown",)])
@pytest.mark.parametrize(("file", "table"), [("archlint.toml", ""), ("pyproject.toml", "[tool.archlint]\n")])
def test_one_exclude_line_keeps_the_list_and_covers_all_files(gate, capsys, file, table, options):
    folders = ["old", "k8s", "[eu]", "a, b  c", 'q"*', "!x/y", "#x/y", "b`t", "b\\s", "zürich", "long name " * 12 + "x"]
    files = {f"{folder}/web.yaml": WEB for folder in folders}
    commit(FILES | files | {"archlint.yaml": HELM_ONLY, file: f'{table}exclude = ["old/"]\n', "pay/k8s/web.yaml": WEB})
    for name in files:
        edit(name, "replicas: 3", "replicas: 4")
    line, target = printed_exclude(capsys, *options)
    assert target == file
    Path(file).write_text(table + line)
    assert "exclude =" not in gate()[1]
    commit({})
    for name in files:
        edit(name, "replicas: 4", "replicas: 1")
    assert passes(gate(STRICT))
    edit("pay/k8s/web.yaml", "replicas: 3", "replicas: 1")
    assert gate(STRICT)[0] == 1


def test_the_exclude_line_leaves_in_what_is_read(capsys):
    manifest = MANIFEST + "from: {terraform: [infra/db, terraform]}\n"
    database = DATABASE.replace("orders", "users")
    commit(FILES | {"archlint.yaml": manifest, "infra/db/main.tf": database, "infra/web.yaml": WEB})
    edit("infra/web.yaml", "replicas: 3", "replicas: 1")
    edit("terraform/main.tf", "= 7", "= 8")
    assert printed_exclude(capsys)[0] == 'exclude = ["infra/web.yaml"]'


@pytest.mark.parametrize(
    ("base", "file", "kept"), [("base.toml", "base.toml", "old/"), ("ci/base.toml", "archlint.toml", "ci/**/old/")]
)
def test_the_exclude_line_keeps_an_inherited_list(capsys, base, file, kept):
    commit(FILES | {"archlint.yaml": HELM_ONLY, "archlint.toml": f'extend = "{base}"', base: 'exclude = ["old/"]'})
    edit(*HARMFUL[0])
    line, target = printed_exclude(capsys)
    assert (tomllib.loads(line)["exclude"], target) == ([kept, "./k8s/"], file)


@pytest.mark.parametrize("option", ["--exclude=old/", "--isolated", "--config=ci/lint.toml"])
def test_an_option_is_offered_where_the_configuration_would_have_no_effect(gate, option):
    commit(FILES | {"archlint.yaml": HELM_ONLY, "ci/lint.toml": ""})
    edit(*HARMFUL[0])
    added = re.search(r"add `(--exclude .*?)`", gate(option)[1])[1]
    assert passes(gate(option, *shlex.split(added)))
