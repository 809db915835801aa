"""A secret in any free text of a manifest, an ignore or a baseline is in no output of any command."""

from __future__ import annotations

import itertools
import json
import re
import subprocess
from pathlib import Path

import pytest

from archlint.manifest.fast_path.compiled import MODELS
from archlint.manifest.fast_path.specs import Spec
from archlint.manifest.loading import load
from archlint.manifest.text.credentials import without_credentials
from tests.support.trees import children

pytestmark = pytest.mark.tier("ci")

SECRET = re.compile(r"Zq\d+madeUp")
TEXT = "description: TEXT, owner: TEXT"
COMMON = f"{TEXT}, tags: [TEXT]"
MANIFEST = f"""\
archlint: 1
system:
  {{name: shop, {COMMON}, domain: TEXT, requires: [TEXT], origins: {{growth: "estimated, SECRET"}}, growth: 5%/month,
   billing: {{provider: TEXT, region: TEXT, product: TEXT}}}}
teams: {{support: {{description: TEXT, contact: TEXT}}}}
topology: {{regions: {{eu: {{provider: TEXT, zones: [a, b]}}}}}}
flows:
  buy: {{entry: web, peak: 100/s, slo: 99.9%, through: [edge], {TEXT}, requires: [TEXT]}}
clients:
  app: {{{COMMON}, calls: [web]}}
networks:
  edge: {{{COMMON}, nodes: 1, rate_limit: {{rate: 10/s, per: TEXT}}}}
services:
  web:  # archlint: ignore[LAW120] agreed in SECRET
    {{{COMMON}, replicas: 1, sla: {{availability: 99%, source: TEXT}}, api: {{version: TEXT}},
     ceilings: [{{name: TEXT, max: 10, use: 11, grows_with: TEXT}}], load_shedding: {{policy: TEXT}},
     deploy: {{moving_tag: TEXT}}, scheduling: {{priority: TEXT, claims: [TEXT]}},
     settings: {{endpoint: TEXT, image: TEXT}},
     no_effect: {{probe: {{because: unknown-key, instead: TEXT, meant_for: TEXT}}}},
     load: {{peak: 100/s}}, origins: {{load.peak: "measured at SECRET"}}, operations: {{pay: {{description: TEXT}}}},
     calls: [{{to: db, access: write, retries: 3, description: TEXT, protocol: TEXT, pool: {{size: 500, name: TEXT}}}},
             {{to: cards, access: write, idempotency: {{key: TEXT}}}}, recent],
     publishes: [{{to: bus/orders, key: TEXT}}]}}
  worker: {{owner: support, consumes: [{{from: bus/orders, group: TEXT, dedupe: {{by: TEXT}}}}]}}
jobs:
  nightly: {{{COMMON}, every: 1d, at: TEXT, calls: [db]}}
datastores:
  db:
    {{{COMMON}, technology: postgresql, nodes: 1, partition_key: {{name: TEXT, hottest: 90%}},
     settings: {{max_connections: 20, primary_conninfo: TEXT, synchronous_commit: TEXT, plan: TEXT}},
     indexes: {{keys: [{{name: TEXT}}]}}, counters: [{{name: TEXT, bits: 31, now: 2G, rate: 2M/day}}]}}
  archive: {{partition_key: TEXT}}
caches:
  recent: {{{COMMON}, backed_by: db, partition_key: TEXT}}
brokers:
  bus: {{{COMMON}, technology: kafka, topics: {{orders: {{{TEXT}, key: TEXT, partition_key: TEXT}}}}}}
externals:
  cards: {{{COMMON}, provider: TEXT}}
transactions:
  pay: {{{TEXT}, protocol: saga, steps: [{{do: TEXT, undo: TEXT, on: db}}]}}
locks: {{run: {{{TEXT}, store: db, holders: [nightly]}}}}
guards: [{{action: TEXT}}]
changes: {{code: {{description: TEXT, window: TEXT, temporary_flags: [{{name: TEXT}}]}}}}
operations:
  alarms: {{slow: {{metric: TEXT, unit: TEXT, metric_unit: TEXT, statistic: TEXT}}}}
  certificates: [{{name: TEXT, expires: 2020-01-01}}]
verification: {{invariants: [{{name: TEXT}}], linearizability: {{tool: TEXT}}}}
reservations: {{seat: {{{TEXT}}}}}
projections: {{list: {{{TEXT}}}}}
snapshots: {{state: {{{TEXT}}}}}
shadow: {{copy: {{{TEXT}}}}}
filters: {{seen: {{{TEXT}}}}}
waivers:
  - {{check: LAW120, path: datastores.db, owner: TEXT, reason: TEXT, until: 2999-01-01}}
"""
NAME_PLACES = {("WaiverSpec", "check"), ("WaiverSpec", "path"), ("WaiverSpec", "productions")}
REPORTS = ("text", "full", "concise", "grouped", "json", "sarif", "github", "gitlab", "junit", "markdown")
COMMANDS = [
    *(f"check --show-unknown --show-accepted --format {name}" for name in REPORTS),
    *(f"check --new-since HEAD --allow-new-ignores --format {name}" for name in ("text", "markdown", "json")),
    *(f"{answer} --format json" for answer in ("impact", "slo", "headroom", "cost", "obligations", "runbook", "graph")),
    *(
        "impact",
        "impact --down db",
        "slo",
        "slo --of buy",
        "headroom",
        "cost",
        "obligations",
        "obligations --guarantees",
    ),
    *("slo --format openslo", "slo --format prometheus", "graph", "graph --format svg", "graph --format dot"),
    *("runbook", "runbook -o written", "obligations --write written", "report", "export", "check --statistics"),
    "baseline write --baseline written/baseline.json",
]


def planted(text):
    """Return the text with another secret for each placeholder."""
    numbers = itertools.count()
    text = text.replace("TEXT", '"see SECRET"')
    return re.sub("SECRET", lambda _: f"https://wiki.example.org/p?token=Zq{next(numbers)}madeUp", text)


def is_free_text(plan):
    if plan[0] == "by kind":
        return any(is_free_text(arm) for _, arm in plan[1])
    return is_free_text(plan[1]) if plan[0] == "list" else plan == ("text", r"\S")


def hidden_fields(value):
    """Yield the model and the name of each field below a value whose secret was hidden."""
    if isinstance(value, Spec):
        yield from ((type(value).__name__, name) for name, inner in vars(value).items() if "***" in str(inner))
    inner = vars(value) if isinstance(value, Spec) else value
    for _, part in children(inner):
        yield from hidden_fields(part)


def test_the_manifest_has_a_secret_in_each_field_of_free_text():
    loaded = load(planted(MANIFEST).encode(), "archlint.yaml")
    assert loaded.problems == ()
    sections = [getattr(loaded.manifest, name, None) for name in loaded.document.data]
    fields = {(model, name) for model, (plans, _, _) in MODELS.items() for _, name, plan in plans if is_free_text(plan)}
    # `defaults` has the fields of a call, `from` names files, and `misread` names fields.
    expected = {field for field in fields if field[0] not in ("CallFields", "FromSpec") and field[1] != "misread"}
    expected -= NAME_PLACES
    assert expected - set(hidden_fields(sections)) == set()


@pytest.fixture(scope="module")
def repository(tmp_path_factory):
    folder = tmp_path_factory.mktemp("planted")
    git = ("git", "-C", str(folder), "-c", "user.name=Test", "-c", "user.email=test@example.org")
    older = (
        MANIFEST.partition("waivers:")[0].replace("replicas: 1", "replicas: 2").replace("agreed in SECRET", "agreed")
    )
    (folder / "archlint.yaml").write_text(planted(older).replace("Zq", "Zq9"))
    for arguments in (("init", "-q"), ("add", "."), ("commit", "-qm", "first")):
        subprocess.run([*git, *arguments], check=True)
    (folder / "archlint.yaml").write_text(planted(MANIFEST))
    return folder


@pytest.mark.parametrize("command", COMMANDS)
def test_no_command_prints_a_secret(command, repository, archlint, monkeypatch, tmp_path):
    monkeypatch.chdir(repository)
    result = archlint(*command.replace("written", str(tmp_path)).split())
    assert result.code in (0, 1), result.err
    texts = [result.out, result.err, *(file.read_text() for file in tmp_path.rglob("*") if file.is_file())]
    assert any(texts)
    assert [line for text in texts for line in text.splitlines() if SECRET.search(line)] == []


def test_the_reason_of_a_baseline_is_hidden_in_reports_and_stays_in_its_file(archlint, monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)
    manifest = (
        "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, slo: 99.9%}}\nservices: {web: {replicas: 1}}\n"
    )
    Path("archlint.yaml").write_text(manifest)
    archlint("baseline", "write", "--baseline", "known.json")
    baseline = json.loads(Path("known.json").read_text())
    for entry in baseline["findings"]:
        entry["reason"] = planted("see SECRET")
    Path("known.json").write_text(json.dumps(baseline))
    report = archlint("check", "--baseline", "known.json", "--show-accepted", "--format", "json").out
    assert "token=***" in report
    assert not SECRET.search(report)
    archlint("baseline", "prune", "--baseline", "known.json")
    assert SECRET.search(Path("known.json").read_text())


@pytest.mark.tier("test")
@pytest.mark.parametrize(
    ("text", "shown"),
    [
        ("mailto:payroll@example.org", None),
        ("#team-auth (24x7)", None),
        ("ask in #sig-auth or #secrets 9-17h", None),
        ("https://teams.microsoft.com/l/channel/19%3AaZ9kQ2mX7pL4vB8nC1xY5tR3wE6u%40thread.tacv2/General", None),
        ("19:aZ9kQ2mX7pL4vB8nC1xY5tR3wE6u@thread.tacv2", None),
        (
            "#team-auth (https://chat.example.org/hook?token=k7MadeUp55x)",
            "#team-auth (https://chat.example.org/hook?token=***",
        ),
        ("#password hunter22", "#password ***"),
        ("admin:k7MadeUp55x@db.example.org", "admin:***"),
    ],
)
def test_a_contact_is_no_secret(text, shown):
    assert without_credentials(text) == (shown or text)
