"""A dot in every name changes only names: each command prints for `web.zz` what it prints for `web-zz`."""

import html
import json
import re
from pathlib import Path

import pytest
import yaml

from archlint.cli.editing.requests import request_of_check
from archlint.editing.project import Project
from archlint.manifest.field_paths import key_route
from archlint.manifest.text.reader import read
from archlint.report import FORMATS
from tests.support.gate.repository import commit, edit, write
from tests.support.paths import ROOT
from tests.support.renaming import with_suffix

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

FILE = "archlint.yaml"
SUFFIXES = ("-zz", ".zz")
"""Both sort after every other continuation of a name."""
SHOP = """\
archlint: 1
system: {name: shop, owner: sales}
teams: {sales: {size: 4}}
flows:
  buy: {entry: kiosk, operation: pay, peak: 200/s, slo: {availability: 99.9%, latency_p99: 500ms}}
services:
  kiosk:
    replicas: 2
    zones: {east: 1, west: 1}
    capacity: {per_replica: 150/s}
    operations: {pay: {latency: {p99: 900ms}}}
    calls:
      - {to: db, access: write, timeout: 1s, pool: {size: 2, hold: 15ms}}
      - {to: bank, access: write, retries: 3}
    publishes: [bus/orders]
  packer: {replicas: 1, consumes: [{from: bus/orders, per_instance: 300/s}]}
jobs:
  nightly: {every: 1d, calls: [db]}
datastores:
  db: {technology: postgresql@16, nodes: 1, domains: {host: box}, counters: [{name: orders, bits: 32}]}
brokers:
  bus: {technology: kafka, topics: {orders: {partitions: 1}}}
externals:
  bank: {}
changes:
  code: {per: 4/day, failure_rate: 10%, restore: 1h}
"""
WITH_JSON = ("slo", "impact", "impact --of db{}", "impact --zone east{}", "headroom", "cost", "runbook", "obligations")
COMMANDS = (
    *(f"check --format {format}" for format in FORMATS),
    *(f"check --new-since HEAD --format {format}" for format in FORMATS),
    *WITH_JSON,
    *(f"{command} --format json" for command in WITH_JSON),
    *(f"graph --format {format}" for format in ("mermaid", "dot", "json", "svg")),
    "check --show-unknown",
    "slo --format prometheus",
    "slo --format openslo",
    "headroom --after zone-loss",
    "obligations --guarantees",
    "report -o -",
    "export",
)


@pytest.fixture
def run(archlint):
    def run_valid(command):
        result = archlint(*command.split(), "--today", "2026-11-15")
        assert result.code in (0, 1), result.err
        assert not re.search(r"\bMAN00\d\[", result.out), result.out
        return result

    return run_valid


def renamed(text, suffix):
    document = with_suffix(read(text.encode(), FILE).data, suffix)
    return {FILE: yaml.safe_dump(json.loads(json.dumps(document, default=str)), sort_keys=False)}


def words_of(result):
    """Return the words of the output, without what may depend on a name: quotes, layout and hashes."""
    text = html.unescape(f"{result.code} {result.err} {result.out}").replace("<wbr>", "").replace("\\", "")
    assert not re.search(r"\b(services|datastores|brokers|flows|changes|topics)\.[\w-]+\.zz\.", text)
    text = re.sub(r'(?<=\w)\["([\w./-]+[.-]zz[\w-]*)"\]', r".\1", text).replace(".zz", "-zz")
    text = re.sub(r"\b[0-9a-f]{7,}\b", "HASH", text)
    return text.replace('"', "").replace("><", "> <").split()


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("command", COMMANDS)
def test_each_command_prints_the_same(run, command):
    outputs = []
    for suffix in SUFFIXES:
        commit(renamed(SHOP.replace("nodes: 1", "nodes: 2").replace(", retries: 3", ""), suffix))
        write(renamed(SHOP, suffix))
        outputs.append(words_of(run(command.format(suffix))))
    assert outputs[0] == outputs[1]


def plain_fixtures():
    for file in sorted(ROOT.glob("fixtures/checks/*/risky*.yaml")):
        is_manifest = "expected" not in file.name and not file.parent.name.startswith("MAN00")
        if is_manifest and b"\n--- #" not in file.read_bytes():
            yield pytest.param(file, id=f"{file.parent.name}-{file.stem}")


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("file", list(plain_fixtures()))
def test_each_check_reports_the_same(run, file):
    outputs = []
    for suffix in SUFFIXES:
        write(renamed(file.read_text(encoding="utf-8"), suffix))
        outputs.append(words_of(run(f"check --select {file.parent.name} --format full")))
    assert outputs[0] == outputs[1]


def open_paths(run, options):
    findings = json.loads(run(f"check --format json {options}").out)["findings"]
    return [finding["path"] for finding in findings if not finding["suppressed"]]


def test_a_baseline_suppresses_every_finding(run):
    write(renamed(SHOP, ".zz"))
    assert open_paths(run, "")
    run("baseline write --baseline known.json")
    assert open_paths(run, "--baseline known.json") == []


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("nodes: 1", "nodes: 1  # archlint: ignore[LAW120] ordered"),
        ("changes:", """waivers: [{check: LAW120, path: 'datastores["db.zz"]', reason: ordered,
           owner: sales.zz, until: 2027-01-01}]\nchanges:"""),
    ],
    ids=["ignore", "waiver"],
)  # fmt: skip
def test_a_suppression_holds(run, old, new):
    write(renamed(SHOP, ".zz"))
    assert 'datastores["db.zz"].nodes' in open_paths(run, "--select LAW120")
    edit(FILE, old, new)
    assert 'datastores["db.zz"].nodes' not in open_paths(run, "--select LAW120")


def test_fix_records_the_same_answers(run):
    manifests = []
    for suffix in SUFFIXES:
        answers = {
            key_route("datastores", f"db{suffix}", "backup"): "none",
            key_route("brokers", f"bus{suffix}", "topics", f"orders{suffix}", "retention"): "7d",
            key_route("services", f"kiosk{suffix}", "calls") + f"[bank{suffix}].timeout": "2s",
        }
        write({FILE: renamed(SHOP, suffix)[FILE] + "".join(f"{route}: {value}\n" for route, value in answers.items())})
        run("check --fix --format concise")
        manifests.append(Path(FILE).read_text(encoding="utf-8").replace(suffix, ""))
    assert manifests[0] == manifests[1]
    assert yaml.safe_load(manifests[1])["datastores"]["db"]["backup"] == "none"


COMPOSE = """\
services:
  kiosk{0}: {{image: example/kiosk, depends_on: [db{0}, cache{0}], deploy: {{replicas: 5}}}}
  db{0}: {{image: "postgres:15"}}
  cache{0}: {{image: "redis:7"}}
"""


@pytest.mark.parametrize(
    "command",
    [
        f"drift {FILE} compose.yaml --against compose",
        f"drift {FILE} compose.yaml --against compose --format json",
        "import compose compose.yaml",
        "design needs.yaml --today 2026-11-15",
    ],
)
def test_each_command_that_reads_other_files_prints_the_same(archlint, command):
    outputs = []
    for suffix in SUFFIXES:
        write(renamed(SHOP, suffix))
        write({"compose.yaml": COMPOSE.format(suffix), "needs.yaml": f"name: kiosk{suffix}\npeak: 50/s\n"})
        result = archlint(*command.split())
        assert f"kiosk{suffix}" in result.out, result.err
        outputs.append(words_of(result))
    assert outputs[0] == outputs[1]


def test_the_editor_shows_and_renames_the_same():
    results = []
    for suffix in SUFFIXES:
        write(renamed(SHOP, suffix))
        project = Project(request_of_check((str(Path.cwd()),)))
        file = project.report.findings[0].file
        symbol = project.name_at(file, project.text(file).index(f"db{suffix}")).symbol
        hover = [line.replace(suffix, "") for line in project.hover(symbol)]
        renaming = project.renaming(symbol, "ledger")
        assert hover
        assert len(renaming) == 3  # its entry, and two calls
        results.append((hover, renaming))
    assert results[0] == results[1]
