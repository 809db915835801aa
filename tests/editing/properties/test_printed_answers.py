"""Every answer line that `archlint check` prints can be pasted as it is, alone or with all the others."""

from pathlib import Path

import pytest

from tests.support.fixture_cases import parts_of
from tests.support.gate.repository import write
from tests.support.pasting import MANIFEST, paste_failures, pasted, printed_lines
from tests.support.paths import ROOT

MANIFESTS = sorted(
    [
        *ROOT.glob("examples/*/archlint.yaml"),
        *ROOT.glob("fixtures/systems/*.archlint.yaml"),
        *ROOT.glob("fixtures/checks/*/risky.yaml"),
    ]
)
HEAD = "archlint: 1\nsystem: {name: shop}\nflows: {buy: {entry: web, peak: 50/s, slo: 99.9%}}\n"
LIVE = HEAD + "from: auto\n"
COMPOSE = """\
services:
  web: {image: shop/web:1, restart: always, deploy: {replicas: 2}, environment: {DATABASE_URL: "postgres://db/shop"}}
  shop-mailer: {image: shop/mailer:1, restart: always}
  db: {image: postgres:16, restart: always, command: postgres -c max_connections=50}
"""
STREAMS = """\
resource "aws_lambda_function" "web" {}
resource "aws_kinesis_stream" "clicks" { name = "clicks" }
resource "aws_dynamodb_table" "orders" { name = "orders" }
"""
SYSTEMS = {
    "only read": HEAD + "services: {web: {calls: [{to: db, access: read}]}}\ndatastores: {db: {technology: mysql}}\n",
    "unused": HEAD + "services: {web: {replicas: 2}, chef: {replicas: 2}}\n",
    "no service": "archlint: 1\nsystem: {name: shop}\ndatastores: {db: {}}\nbrokers: {bus: {topics: {a: {}}}}\n",
    "anchors": HEAD + "services:\n  web: &app\n    calls: [db]\n  admin: *app\ndatastores: {db: {}}\n",
    "no version": HEAD
    + "services: {web: {publishes: [bus/a]}, work: {consumes: [bus/a]}}\n"
    + "brokers: {bus: {technology: rabbitmq, topics: {a: {}}}}\n",
    "live": LIVE + "services: {web: {replicas: 5}, mailer: {}, search: {deployed: old}}\n"
    "datastores: {db: {connections: {max: 200}}}\n",
}


def assert_all_lines_can_be_pasted(archlint):
    first_screen = archlint("check").out
    all_questions = archlint("check", "--show-unknown").out
    assert not paste_failures(first_screen, all_questions)
    write({MANIFEST: pasted(Path(MANIFEST).read_text("utf-8"), printed_lines(first_screen))})
    assert "error MAN00" not in archlint("check", "--fix").out


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


@pytest.mark.tier("ci", one_in=16)
@pytest.mark.parametrize("path", MANIFESTS, ids=lambda path: f"{path.parent.name}/{path.name}")
def test_the_lines_for_fixtures_and_examples(archlint, path):
    parts = parts_of(path)
    write(parts.files | {MANIFEST: parts.manifest})
    if "error MAN00" in archlint("check").out:
        pytest.skip("an invalid manifest gets no questions")
    assert_all_lines_can_be_pasted(archlint)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", SYSTEMS)
def test_the_lines_that_name_other_components(archlint, name):
    write({MANIFEST: SYSTEMS[name], "compose.yaml": COMPOSE})
    assert printed_lines(archlint("check", "--show-unknown").out)
    assert_all_lines_can_be_pasted(archlint)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("files", [{"compose.yaml": COMPOSE}, {"main.tf": STREAMS}], ids=["compose", "terraform"])
def test_the_lines_for_a_manifest_without_components(archlint, files):
    write(files | {MANIFEST: LIVE})
    assert_all_lines_can_be_pasted(archlint)
