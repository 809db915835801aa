"""What is kept of deployment files: the same bytes as without it, less work, and no secret on the disk."""

from __future__ import annotations

import json
import os
import random
import re
from base64 import b64encode
from pathlib import Path

import pytest

from archlint.engine import session
from archlint.engine.live import comparable
from archlint.importers import importing
from archlint.importers.expanders.hcl import expanding
from archlint.importers.expanders.helm import budget
from archlint.importers.expanders.helm.rendering import Rendering
from tests.support.gate.repository import git, write

pytestmark = pytest.mark.tier("ci")

GATE = ("--new-since", "HEAD")
SOURCES = ("--from", "auto", "--objective", "99.9%")
SECRET = "correct-horse-7391"

RELEASE = """\
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: %s, namespace: shop}
spec:
  chart: {spec: {chart: ./chart, sourceRef: {kind: GitRepository, name: shop}}}
  values:
    replicas: 2
    limits: {memory: 512Mi}
    scales: off
"""
FILES = {
    "README.md": "A shop.\n",
    "releases.yaml": "".join(RELEASE % name for name in ("web", "cart", "search")),
    "chart/Chart.yaml": "{apiVersion: v2, name: app, version: 1.0.0}\n",
    "chart/values.yaml": f"image: shop/app:1\nreplicas: 3\nword: {SECRET}\nprobe: {{periodSeconds: 5}}\n",
    "chart/files/store.conf": "redis://sessions:6379",
    "chart/templates/_names.tpl": '{{- define "name" }}{{ .Release.Name }}{{ end }}',
    "chart/templates/app.yaml": """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ include "name" . }}}
spec:
  replicas: {{ .Values.replicas }}
  selector: {matchLabels: {app: {{ include "name" . }}}}
  template:
    metadata: {labels: {app: {{ include "name" . }}}}
    spec:
      containers:
        - name: app
          image: {{ .Values.image }}
          ports: [{containerPort: 80}]
          env:
            - {name: STORE_URL, value: "{{ .Files.Get "files/store.conf" }}"}
            - {name: GREETING, value: "{{ .Values.word }}"}
          resources:
            limits: {{- toYaml .Values.limits | nindent 14 }}
---
apiVersion: v1
kind: Service
metadata: {name: {{ include "name" . }}}
spec: {type: LoadBalancer, selector: {app: {{ include "name" . }}}, ports: [{port: 80}]}
{{- if .Values.scales }}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: {{ include "name" . }}}
spec: {scaleTargetRef: {kind: Deployment, name: {{ include "name" . }}}, minReplicas: 1, maxReplicas: 4}
{{- end }}
""",
    "terraform/main.tf": f"""\
resource "aws_db_instance" "orders" {{
  engine                  = "postgres"
  password                = "{SECRET}"
  backup_retention_period = 7
}}
""",
}
WORKER = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: worker}
spec:
  replicas: 2
  selector: {matchLabels: {app: worker}}
  template:
    metadata: {labels: {app: worker}}
    spec: {containers: [{name: app, image: "shop/worker:1", envFrom: [{configMapRef: {name: settings}}]}]}
"""
OVERLAY = """\
namespace: %s
resources: [../../../base]
replicas: [{name: worker, count: 3}]
configMapGenerator: [{name: settings, envs: [settings.env]}]
"""
PARTS = {
    "base/kustomization.yaml": "resources: [worker.yaml]\n",
    "base/worker.yaml": WORKER,
    **{f"apps/{name}/production/kustomization.yaml": OVERLAY % name for name in ("mail", "billing")},
    **{f"apps/{name}/production/settings.env": f"WORD={SECRET}\nURL=http://web.shop\n" for name in ("mail", "billing")},
    "modules/queue/main.tf": 'variable "name" {}\nresource "aws_sqs_queue" "this" {\n  name = var.name\n}\n',
    "queues/main.tf": """\
terraform {
  backend "s3" { key = "queues" }
}
variable "name" {}
module "jobs" {
  source = "../modules/queue"
  name   = "${var.name}-${trimspace(file("suffix.txt"))}"
}
resource "aws_sqs_queue" "events" { visibility_timeout_seconds = 30 }
output "events" { value = aws_sqs_queue.events.arn }
""",
    "queues/production.tfvars": 'name = "jobs"\n',
    "queues/suffix.txt": "one\n",
    "functions/main.tf": """\
data "terraform_remote_state" "queues" { config = { key = "queues" } }
resource "aws_lambda_function" "reader" {
  function_name = "reader"
  timeout       = 5
}
resource "aws_lambda_event_source_mapping" "reader" {
  event_source_arn = data.terraform_remote_state.queues.outputs.events
  function_name    = aws_lambda_function.reader.arn
}
""",
}
"""Overlays, and root modules that read each other. They double the work of a run, so only some tests have them."""
LIVE = f"archlint: 1\nfrom: auto\nsystem: {{name: shop, slo: 99.9%}}\n# {SECRET}\n"
EDITS = [
    ("README.md", r"\Z", "More.\n"),
    ("README.md", r"\Z", "And more.\n"),
    ("releases.yaml", r"replicas: \d", "replicas: 1"),
    ("releases.yaml", r"replicas: \d", "replicas: 5"),
    ("releases.yaml", r"---\n", "---\n# lines move\n"),
    ("releases.yaml", r"scales: off", 'scales: "off"'),
    ("releases.yaml", r"    replicas: 1\n", "    replicas: 1  # archlint: ignore[LAW120] a tool\n"),
    ("releases.yaml", r"    replicas: \d\n", ""),
    ("chart/values.yaml", r"replicas: \d", "replicas: 1"),
    ("chart/values.yaml", r"\A", "# lines move\n"),
    ("chart/values.yaml", r"app:\w+", "app:latest"),
    ("chart/files/store.conf", r".+", "postgres://orders:5432"),
    ("chart/templates/app.yaml", r"\A", "# lines move\n"),
    ("chart/templates/_names.tpl", r"Name }}", "Name }}-app"),
    ("chart/templates/later.yaml", r"\A", '{{ required "give it" .Values.missing }}'),
    ("chart/.helmignore", r"\A", "later.yaml\n"),
    ("terraform/main.tf", r"= 7", "= 0"),
    ("terraform/main.tf", r'"orders\w*"', '"orders2"'),
    ("archlint.toml", r"(?s)\A.*", 'ignore = ["LAW120"]\n'),
    ("terraform/archlint.toml", r"(?s)\A.*", 'ignore = ["OPS", "PRM"]\n'),
    (".gitignore", r"(?s)\A.*", "extra.tf\n"),
    ("terraform/extra.tf", r"(?s)\A.*", 'resource "aws_sqs_queue" "mails" {}\n'),
]
EDITS_OF_PARTS = {
    ("apps/mail/production/kustomization.yaml", r"count: 3", "count: 1"): [],
    ("apps/mail/production/settings.env", r"web", "cart"): [],
    ("base/worker.yaml", r"worker:1", "worker:latest"): [],
    ("base/kustomization.yaml", r"\Z", "nameSuffix: -old\n"): [],
    ("terraform/main.tf", r"= 7", "= 1"): ["terraform"],
    ("functions/main.tf", r"= 5", "= 10"): ["functions"],
    ("modules/queue/main.tf", r"var.name", '"${var.name}s"'): ["queues"],
    ("queues/suffix.txt", r"one", "two"): ["queues"],
    ("queues/production.tfvars", r"jobs", "tasks"): ["functions", "queues"],
    ("queues/main.tf", r"events\.arn", "gone.arn"): ["functions", "queues"],
    ("queues/more.tf", r"\A", 'resource "aws_sqs_queue" "more" {}\n'): ["functions", "queues"],
    ("README.md", r"\Z", "More.\n"): [],
}
"""Each with the root modules that read it. `functions` reads the outputs of `queues`."""
EDITS += [
    *EDITS_OF_PARTS,
    ("queues/terraform.tfvars", r"(?s)\A.*", "name = \n"),
    ("base/worker.yaml", r"kind: ", "kind: [ "),
    ("archlint.toml", r"(?s)\A.*", 'roles = {"base/worker.yaml" = "examples", "modules" = "examples"}\n'),
]


def commit() -> None:
    git("add", "-A")
    git("commit", "-qm", "step", "--allow-empty")


def edit(name: str, pattern: str, text: str, chance: random.Random | None = None) -> None:
    old = Path(name).read_text() if os.path.exists(name) else ""
    if found := list(re.finditer(pattern, old)):
        start, end = (chance.choice(found) if chance else found[0]).span()
        Path(name).write_text(old[:start] + text + old[end:])


@pytest.fixture(autouse=True)
def cache(tmp_path, monkeypatch) -> Path:
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    write(FILES)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    git("init", "--template=")
    commit()
    return tmp_path / "cache" / "archlint"


@pytest.fixture
def parts(cache) -> None:
    write(PARTS)
    commit()


@pytest.fixture
def work(archlint, monkeypatch):
    """Runs `check`, and counts its drafts and renderings. It must print what a run does that shares nothing.

    `work.expanded` are the root modules that it has evaluated.
    """
    drafts, renderings, expanded = [], [], []
    evaluate = expanding._outcome
    draft = importing._import
    draft_alone = importing.import_sources
    render = Rendering._rendered
    monkeypatch.setattr(importing, "_import", lambda *given: drafts.append(1) or draft(*given))
    monkeypatch.setattr(Rendering, "_rendered", lambda self: renderings.append(1) or render(self))
    monkeypatch.setattr(expanding, "_outcome", lambda *given: expanded.append(given[0]) or evaluate(*given))

    def check(*options: str, format: str = "json") -> tuple[int, int]:
        arguments = ("check", "--today", "2026-11-15", "--format", format, *options)
        with monkeypatch.context() as plain:
            plain.setattr(comparable, "memory_for", lambda request: None)
            plain.setattr(importing.Recording, "holds_for", lambda *_: False)
            plain.setattr(comparable, "import_sources", lambda *given, known, **named: draft_alone(*given, **named))
            expected = archlint(*arguments, "--no-cache")
        assert expected.code in (0, 1), expected.err
        del drafts[:], renderings[:], expanded[:]
        assert archlint(*arguments) == expected
        return len(drafts), len(renderings)

    check.expanded = expanded
    return check


@pytest.fixture
def fill(archlint):
    """Only fills the cache."""
    return lambda: archlint("check", "--today", "2026-11-15", *SOURCES)


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("format", ["json", "text", "full", "sarif"])
@pytest.mark.usefixtures("parts")
def test_a_commit_that_touches_nothing_deployed_drafts_nothing(work, format):
    edit(*EDITS[0])
    assert work(*SOURCES, *GATE, "--no-cache", format=format) == (1, 3)
    assert work(*SOURCES, format=format) == (1, 3)
    assert work(*SOURCES, *GATE, format=format) == (0, 0)
    commit()
    edit(*EDITS[1])
    assert work(*SOURCES, *GATE, format=format) == (0, 0)


def test_with_an_empty_cache_such_a_commit_is_judged_once(work, monkeypatch):
    edit(*EDITS[0])
    cached = []
    judge = session.check_linked
    monkeypatch.setattr(session, "check_linked", lambda *given: cached.append(given[1].cache) or judge(*given))
    assert work(*SOURCES, *GATE) == (1, 3)
    assert cached == [False, False, True]
    assert work(*SOURCES, *GATE) == (0, 0)
    assert work(*SOURCES) == (1, 0)  # for its questions, which a gate does not work out
    assert work(*SOURCES) == (0, 0)


def add(name: str, text: str = "") -> None:
    Path(name).parent.mkdir(parents=True, exist_ok=True)
    Path(name).write_text(text)


@pytest.mark.usefixtures("parts")
def test_files_that_no_reader_looks_for_come_and_go_without_a_draft(work, fill):
    add("archlint.toml", 'roles = {"modules" = "examples"}\n')
    add("docs/old.md")
    add("docs/index.md")
    commit()
    fill()
    for name in ("NOTES.md", "docs/new.md", "docs/images/shop.png", "docs/node_modules/left/index.js"):
        add(name)
    Path("docs/old.md").unlink()
    git("add", "-A")
    assert work(*SOURCES, *GATE) == (0, 0)
    assert work(*SOURCES, *GATE, "--no-cache") == (1, 3)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("tools/deep/worker.yaml", WORKER.replace("worker", "tool")),
        ("tools/Worker.YAML", WORKER),
        ("infra/Pulumi.yaml", "name: shop\nruntime: go\n"),
        ("chart/templates/note.txt", '{{ fail "no" }}'),
        ("ops/backup/run.sh", "pg_dump orders\n"),
        ("queues/production.auto.tfvars", 'name = "tasks"\n'),
    ],
    ids=lambda value: value[:30],
)
def test_a_file_that_a_reader_looks_for_is_seen_when_it_comes_and_when_it_goes(work, fill, name, text):
    if name.startswith("queues/"):
        write(PARTS)
    edit("terraform/main.tf", r"= 7", "= 0")
    fill()
    add(name, text)
    assert work(*SOURCES)[0] == 1
    Path(name).unlink()
    work(*SOURCES)


def test_an_edit_renders_only_its_release_though_the_others_move(work):
    Path("archlint.yaml").write_text(LIVE)
    commit()
    assert work() == (1, 3)
    edit("releases.yaml", r"replicas: 2", "# why\n    replicas: 3")
    assert work(*GATE, "--no-cache") == (2, 4)
    assert work(*GATE) == (2, 1)
    commit()
    assert work(*GATE) == (0, 0)


@pytest.mark.tier("ci", one_in=6)
@pytest.mark.parametrize("step", EDITS_OF_PARTS, ids=lambda step: step[0])
@pytest.mark.usefixtures("parts")
def test_an_edit_expands_only_the_roots_that_read_it(work, fill, step):
    fill()
    edit(*step)
    work(*SOURCES, *GATE)
    assert sorted(work.expanded) == EDITS_OF_PARTS[step]


@pytest.mark.usefixtures("parts")
def test_a_kept_root_module_is_still_linked_to_one_that_is_evaluated_again(work, fill, archlint):
    fill()
    edit("functions/main.tf", r"= 5", "= 900")
    findings = json.loads(archlint("check", *SOURCES, *GATE, "--format", "json").out)["findings"]
    new = [finding["message"] for finding in findings if not finding.get("suppressed")]
    assert any("events" in message and "15m" in message for message in new), new


def test_the_older_revision_is_not_judged_again_and_its_ignores_still_count(work, fill, monkeypatch):
    edit("releases.yaml", r"replicas: 2", "replicas: 1  # archlint: ignore[LAW120] a tool")
    commit()
    fill()
    edit("terraform/main.tf", r"= 7", "= 0")
    cached = []
    judge = session.check_linked
    monkeypatch.setattr(session, "check_linked", lambda *given: cached.append(given[1].cache) or judge(*given))
    work(*SOURCES, *GATE)
    assert cached == [False, False, True]


def test_an_edit_behind_a_link_is_seen(work, fill):
    Path("terraform/main.tf").rename("database.txt")
    Path("terraform/main.tf").symlink_to("../database.txt")
    commit()
    edit("database.txt", r"= 7", "= 0")
    fill()
    assert work(*SOURCES, *GATE) == (2, 0)


@pytest.mark.usefixtures("parts")
def test_a_file_that_two_root_modules_link_to_may_leave_one(work, fill):
    Path("shared.txt").write_text('resource "aws_db_instance" "shared" { backup_retention_period = 0 }\n')
    for root in ("functions", "terraform"):
        Path(root, "shared.tf").symlink_to("../shared.txt")
    commit()
    fill()
    Path("functions/shared.tf").unlink()
    work(*SOURCES, *GATE)
    work(*SOURCES)


def test_other_options_get_their_own_report(work, fill):
    fill()
    for options in (("--objective", "99.99%"), ("--ignore", "LAW"), ("--exclude", "terraform"), ("--env", "prod")):
        assert work(*SOURCES, *options)[0] == 1


def test_what_only_a_comparison_finds_is_not_kept(work):
    edit("terraform/main.tf", r'"orders"', '"sales"')
    work(*SOURCES, *GATE)
    commit()
    assert work(*SOURCES, *GATE)[0] == 1


def test_kept_releases_use_up_the_steps_of_the_repository(work, fill, archlint, monkeypatch):
    steps = []
    spend = budget.Budget.spend
    with monkeypatch.context() as counting:
        counting.setattr(budget.Budget, "spend", lambda self, count: steps.append(count) or spend(self, count))
        archlint("check", *SOURCES, "--no-cache")
    fill()
    edit("terraform/main.tf", r"= 7", "= 0")
    monkeypatch.setattr(budget, "STEPS_OF_REPOSITORY", sum(steps) - 1)
    assert work(*SOURCES) == (1, 1)


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("seed", range(4))
@pytest.mark.usefixtures("parts")
def test_random_edits_give_the_same_bytes(work, seed):
    chance = random.Random(seed)
    options = SOURCES if seed % 2 else ()
    if not options:
        Path("archlint.yaml").write_text(LIVE)
    for step in chance.sample(EDITS, 8):
        if chance.random() < 0.6:
            commit()
        edit(*step, chance)
        work(*options, *chance.choice([(), GATE, (*GATE, "--allow-new-ignores")]))


def printing(expression):
    return "chart/templates/app.yaml", r"\.Values\.word", expression


PLANTED = {
    "under any name": [],
    "read by a chart": [("chart/files/store.conf", r".+", f"redis://:{SECRET}@sessions:6379")],
    "encoded": [printing(".Values.word | b64enc")],
    "in capitals": [printing(".Values.word | upper")],
    "joined": [printing('printf "x%sy" .Values.word')],
    "decoded": [("chart/values.yaml", SECRET, b64encode(SECRET.encode()).decode()), printing(".Values.word | b64dec")],
    "a number": [("terraform/main.tf", f'"{SECRET}"', "902817364")],
    "read by a module": [
        ("terraform/word.txt", r"\A", SECRET),
        ("terraform/main.tf", f'"{SECRET}"', 'file("word.txt")'),
    ],
    "tried as a path": [
        ("queues/main.tf", r"\Z", f'module "remote" {{ source = "git::https://bot:{SECRET}@git.example/m.git" }}\n'),
        ("base/kustomization.yaml", r"\]", f', "https://{SECRET}@git.example/base"]'),
        ("base/kustomization.yaml", r"\Z", f"secretGenerator: [{{name: db, literals: [WORD={SECRET}]}}]\n"),
    ],
}


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("how", PLANTED)
@pytest.mark.needs("permissions")
def test_no_password_is_in_the_cache_or_the_log(work, archlint, cache, monkeypatch, how):
    Path("archlint.yaml").write_text(LIVE)
    if how in ("under any name", "tried as a path"):
        write(PARTS)
    for step in PLANTED[how]:
        edit(*step)
    with monkeypatch.context() as logged:
        logged.setenv("ARCHLINT_DEBUG", "1")
        log = archlint("check").err
    kept = "".join(entry.read_text() for entry in cache.iterdir())
    assert "LAW120" in kept
    assert "debug: " in log
    for word in ("horse", "HORSE", "902817364", b64encode(SECRET.encode()).decode()[:12]):
        assert word not in kept + log
    assert {entry.stat().st_mode & 0o777 for entry in cache.iterdir()} == {0o600}
    is_computed = how in ("encoded", "in capitals", "joined", "decoded")
    assert work() == (1, 3 if is_computed else 0)


@pytest.mark.usefixtures("parts")
def test_the_log_tells_production_revisions_cache_and_stages(archlint, fill, monkeypatch):
    fill()
    edit("terraform/main.tf", r"= 7", "= 0")
    plain = archlint("check", *SOURCES, *GATE, "--no-cache")
    monkeypatch.setenv("ARCHLINT_DEBUG", "1")
    logged = archlint("check", *SOURCES, *GATE)
    assert (logged.code, logged.out) == (plain.code, plain.out)
    assert "debug" not in plain.err
    for line in (
        "production at the working tree: production",
        "comparing HEAD",
        "cache: hit for queues",
        "cache: miss for terraform",
        "stage run: ",
    ):
        assert f"debug: {line}" in logged.err


def test_on_the_next_day_only_a_gate_with_equal_sides_takes_the_report(work, fill):
    fill()
    edit(*EDITS[0])
    assert work(*SOURCES, *GATE, "--today", "2026-11-16", format="text") == (0, 0)
    assert work(*SOURCES, *GATE, "--today", "2026-11-16", format="json") == (1, 0)
    assert work(*SOURCES, "--today", "2026-11-17", format="text") == (1, 0)


def test_a_report_ends_with_its_waiver(work):
    waiver = "waivers: [{check: LAW120, path: datastores.orders, reason: soon, owner: shop, until: 2026-11-16}]\n"
    Path("archlint.yaml").write_text(LIVE + waiver)
    commit()
    edit(*EDITS[0])
    work(*GATE, format="text")
    assert work(*GATE, "--today", "2026-11-16", format="text") == (0, 0)
    assert work(*GATE, "--today", "2026-11-17", format="text") == (1, 0)


def test_who_shows_questions_does_not_take_the_report_of_a_gate(work):
    work(*SOURCES, *GATE, format="text")
    assert work(*SOURCES, format="text") == (1, 0)


@pytest.mark.usefixtures("parts")
def test_a_file_that_was_looked_for_in_vain_is_seen_when_it_comes(work, fill):
    edit("queues/main.tf", r"suffix.txt", "names/later.txt")
    fill()
    add("queues/names/later.txt", "two")
    assert work(*SOURCES)[0] == 1


@pytest.mark.usefixtures("parts")
def test_a_damaged_entry_is_a_miss(work, fill, cache):
    fill()
    for entry in cache.iterdir():
        entry.write_bytes(entry.read_bytes()[:-1])
    assert work(*SOURCES) == (1, 3)


@pytest.mark.parametrize("format", ["text", "json"])
def test_a_cached_report_names_the_components_without_limits(work, archlint, format):
    write({"archlint.yaml": "archlint: 1\nfrom: auto\nsystem: {name: shop}\ndatastores: {index: {technology: solr}}\n"})
    assert json.loads(archlint("check", "--format", "json", "--no-cache").out)["without_limits"]
    work(format=format)
    assert work(format=format) == (0, 0)
