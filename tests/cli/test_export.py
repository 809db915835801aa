"""`archlint export`, and the recipe that publishes it."""

from __future__ import annotations

import datetime
import json
import os
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
import yaml

from archlint.engine.teams.exporting import export_text, settings_in
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.manifest.text.tree import TreeCopy
from archlint.testing import lint
from tests.support.manifests import TECHNOLOGY
from tests.support.teams import BILLING, COMPOSE, SHOP, STOCK, TODAY

pytestmark = pytest.mark.tier("ci")


ROOT = Path(__file__).resolve().parents[2]
SYSTEMS = sorted((ROOT / "fixtures/systems").glob("*.archlint.yaml"))
PRIVATE = """\
# canary-comment
archlint: 1
x-notes: canary-block
system: {name: shop, owner: storefront, description: canary-description, tags: [canary-tag]}
services:
  description:  # archlint: ignore[LAW120] canary-reason
    load: {peak: 5/s}
    origins: {load.peak: "measured 2026-11-01, from https://canary.example.org/query"}
    calls: [{to: orders, description: canary-call}]
datastores:
  orders:
    technology: postgresql
    settings:
      max_connections: 200
      password: canary-password
      primary_conninfo: "postgres://app:canary-secret@db/orders"
      data_directory: /srv/canary/data
    sla: {availability: 99.9%, source: ../canary/contract.pdf}
"""


def findings(company, folder: str) -> list[tuple]:
    report = json.loads(company.run(folder, "check", "--format", "json", "--no-cache").out)
    shown = [each for finding in report["findings"] for each in (finding, *finding.get("repeats", ()))]
    return sorted((found["code"], found["path"], found["severity"], found["exposure"] or 0) for found in shown)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    "source", [*SYSTEMS, ROOT / "examples/bookshop", ROOT / "examples/notes"], ids=lambda p: p.name
)
def test_an_export_gives_the_findings_of_its_source(company, source):
    if source.is_dir():
        shutil.copytree(source, company.root / "source")
    else:
        company.write("source/archlint.yaml", source.read_text(encoding="utf-8"))
    if not (company.root / "source/archlint.yaml").exists():
        assert company.run("source", "init", "--live").code == 0
    export = company.run("source", "export").out
    company.write("copy/archlint.yaml", export)
    assert findings(company, "copy") == findings(company, "source")
    assert company.run("copy", "export").out == export
    assert not re.search(r"^from:|\.ya?ml|\.tf\b| # ", export, re.MULTILINE)


def test_an_export_has_no_secret_comment_or_local_path(company):
    company.write("shop/archlint.yaml", PRIVATE)
    export = company.run("shop", "export").out
    assert "canary" not in export
    for kept in ("owner: storefront", "  description:\n", "max_connections: 200", "measured 2026-11-01", TODAY):
        assert kept in export
    company.write("copy/archlint.yaml", export)
    assert company.run("copy", "export").code == 0


def test_a_key_or_a_schedule_with_slashes_is_no_local_path(company):
    company.write(
        "a/archlint.yaml",
        "archlint: 1\nsystem: {name: a}\njobs: {sweep: {at: '*/5 0/2 * * *'}}\n"
        "datastores: {docs: {partition_key: {name: /tenant/id}}}\n",
    )
    export = company.run("a", "export").out
    assert "*/5 0/2 * * *" in export
    assert "/tenant/id" in export


def test_a_default_of_a_draft_stays_a_default(company):
    shutil.copytree(ROOT / "examples/notes", company.root / "notes")
    company.write("notes/archlint.yaml", "archlint: 1\nfrom: auto\nsystem: {name: notes}\n")
    draft = json.loads(company.run("notes", "import", "auto", ".", "--format", "json").out)["manifest"]
    origins = [text for service in draft["services"].values() for text in service.get("origins", {}).values()]
    export = company.run("notes", "export").out
    assert origins
    for kind in ("default", "estimated"):
        assert export.count(f": {kind}") >= sum(text.startswith(kind) for text in origins)


def test_a_renamed_component_stays_one(company):
    company.write("shop/compose.yaml", COMPOSE.replace("  web:", "  shop-web:"))
    company.write("shop/archlint.yaml", SHOP.replace("  web:\n", "  web:\n    deployed: shop-web\n"))
    export = company.run("shop", "export").out
    assert "shop-web" not in export
    assert export.count("replicas: 8") == 1


def test_only_an_export_of_the_same_system_is_replaced(company):
    company.set_up()
    for target in ("archlint.yaml", "../company/stock.archlint.yaml", "../stock/archlint.yaml"):
        before = (company.root / "billing" / target).read_bytes()
        assert company.run("billing", "export", "-o", target).code == 2
        assert (company.root / "billing" / target).read_bytes() == before
    for _ in range(2):
        assert company.run("billing", "export", "-o", "billing.archlint.yaml").code == 0


@pytest.mark.parametrize(
    ("files", "code"),
    [
        ({"a/archlint.yaml": BILLING.replace("replicas: 6", "replcas: 6")}, 1),
        ({"a/archlint.yaml": SHOP}, 2),
        ({"a/archlint.yaml": BILLING, "a/b/archlint.yaml": STOCK}, 2),
    ],
    ids=["invalid", "nothing is deployed", "two systems"],
)
def test_nothing_is_written_without_one_whole_system(company, files, code):
    for name, text in files.items():
        company.write(name, text)
    assert company.run("a", "export", "-o", "../a.archlint.yaml").code == code
    assert not (company.root / "a.archlint.yaml").exists()


def test_a_technology_of_the_team_is_named(company):
    company.write("a/archlint.yaml", BILLING.replace("postgresql@16", "abacus"))
    company.write("a/archlint.toml", 'technologies = "own"\n')
    company.write("a/own/abacus.yaml", TECHNOLOGY)
    assert "uses abacus" in company.run("a", "export").err


def test_the_manual_shows_the_manifests_of_the_example():
    shown = re.findall(r"```yaml\n(.*?)```", (ROOT / "docs/teams.md").read_text(encoding="utf-8"), re.DOTALL)
    files = [ROOT / "examples/teams" / team / "archlint.yaml" for team in ("billing", "shop")]
    assert shown == [file.read_text(encoding="utf-8") for file in files]


@pytest.mark.needs("sh")
def test_the_recipes_of_the_manual_publish_and_stop(company):
    page = (ROOT / "docs/teams.md").read_text(encoding="utf-8")
    scripts = dict(re.findall(r"<!-- script: (\w+) -->\n```sh\n(.*?)```", page, re.DOTALL))
    shutil.copytree(ROOT / "examples/teams", company.root, dirs_exist_ok=True)
    subprocess.run(["git", "init", "-q", "--bare", "-b", "main", "shared.git"], cwd=company.root, check=True)
    variables = {"COMPANY_URL": (company.root / "shared.git").as_uri(), "TMPDIR": str(company.root)}
    variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"

    def run(team: str, script: str) -> int:
        return subprocess.run(["sh", "-c", script], cwd=company.root / team, env=os.environ | variables).returncode

    for number in range(3):
        company.write(f"team{number}/archlint.yaml", f"archlint: 1\nsystem: team{number}\nservices: {{web: {{}}}}\n")
    names = ["shop", "team0", "team1", "team2"]
    with ThreadPoolExecutor(len(names)) as pool:
        assert list(pool.map(lambda name: run(name, scripts["publish"].replace("shop", name)), names)) == [0] * 4
    (configuration,) = re.findall(r"```toml\n(others = .*?)```", page, re.DOTALL)
    company.write("billing/archlint.toml", configuration)
    company.commit("billing")
    company.edit("billing/archlint.yaml", "replicas: 6", "replicas: 2")
    assert run("billing", "git update-ref refs/remotes/origin/main HEAD") == 0
    assert run("billing", f"{scripts['gate'].rstrip()} -o ../report.txt") == 1
    assert "Affects 'shop' (owner: storefront)" in (company.root / "report.txt").read_text(encoding="utf-8")
    assert {file.name for file in company.root.glob("company/*.yaml")} == {f"{name}.archlint.yaml" for name in names}
    assert company.run("billing", "export", "-o", "../company/billing.archlint.yaml").code == 0
    assert run("billing", f"set -e\n{scripts['company']}") == 0


PASTED = """\
archlint: 1
system: {name: parcels, owner: depot}
brokers:
  log:
    technology: kafka
    settings: {KAFKA_MIN_INSYNC_REPLICAS: 2, basic.auth.user.info: "depot:canary", vendor.pin: 483920}
caches:
  labels:
    technology: redis
    settings: {command: "redis-server --maxmemory 1gb --user app on >canary --save 60 1"}
"""


def test_an_export_has_only_the_settings_that_checks_read_and_names_the_others(company):
    company.write("depot/archlint.yaml", PASTED)
    result = company.run("depot", "export")
    exported = yaml.safe_load(result.out)
    assert exported["brokers"]["log"]["settings"] == {"KAFKA_MIN_INSYNC_REPLICAS": 2}
    assert exported["caches"]["labels"]["settings"] == {"command": "--maxmemory=1gb --save 60 1"}
    assert "basic.auth.user.info and vendor.pin" in result.err


WITH_SETTINGS = [
    file
    for folder in ("checks", "technologies")
    for file in sorted((ROOT / "fixtures" / folder).glob("*/*.yaml"))
    if re.search(rb"(?ms)^archlint: 1$.*settings:", file.read_bytes()) and not file.parent.name.startswith("MAN")
]


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("file", WITH_SETTINGS, ids=lambda file: f"{file.parent.name}/{file.stem}")
def test_the_settings_of_an_export_give_the_same_risks(file):
    """If this fails for a new setting, list it in the file of its technology, or in settings_read_by_name.txt."""

    def risks(text):
        findings = (finding for finding in lint(text).findings if not finding.code.startswith("MAN"))
        return sorted((finding.code, finding.path, finding.severity) for finding in findings)

    document = load(file.read_bytes(), file.name).document
    if "from" in document.data or any(key.startswith("x-") for key in document.data):
        pytest.skip("it has files or an older revision")
    exported = yaml.safe_load(export_text(document, datetime.date(2026, 11, 15), Catalogue()))
    kept = dict(settings_in(exported, ()))
    tree = TreeCopy(document.data)
    for holder, _ in settings_in(document.data, ()):
        tree.put((*holder, "settings"), kept.get(holder, {}))
    assert risks(json.dumps(tree.data, default=str)) == risks(json.dumps(document.data, default=str))
