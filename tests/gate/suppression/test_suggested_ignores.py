"""One stop, one round: the ignores that a stop prints, pasted where it says, let the change pass."""

from __future__ import annotations

import json
import re
import shutil
from pathlib import Path

import pytest
import yaml

from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from tests.support.fixture_cases import all_cases, parts_of
from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, GATE, blocking_findings, codes, report_of
from tests.support.gate.shop import SOUND
from tests.support.gate.suppressions import ALLOW, MANIFEST, hints, paste

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

NOTES = "decisions.md"
ROOT = Path(__file__).parents[3]
IGNORE = re.compile(r"ignore\[([^]]+)\]")
NOT_IGNORABLE = {*MANIFEST_ERRORS, *(f"MAN0{number}" for number in range(11, 17)), "CHG010", "CHG011"}
RISKY = [case for case in all_cases() if case.fires and case.code not in NOT_IGNORABLE]


def revisions_of(case) -> tuple[dict[str, str], dict[str, str]]:
    """Return the base and head files of a change that adds the risk of a fixture."""
    manifest, files, base_files = parts_of(case.manifest)
    head = {MANIFEST: manifest} | files
    if base_files:
        return head | base_files, head
    name = yaml.safe_load(manifest)["system"]["name"]
    return {MANIFEST: manifest if files else f"archlint: 1\nsystem: {{name: {name}}}\n"}, head


@pytest.fixture
def stops(archlint):
    """Gives the findings that stop the change. Some fixtures have no verdict, or a broken file."""
    return lambda *options: blocking_findings(report_of(archlint, ALLOW, *options))


def assert_shows_what_it_ignores(archlint, *options: str) -> None:
    for form in ("text", "markdown"):
        report = archlint(*GATE, ALLOW, *options, "--format", form).out
        visible = report.partition("<details>")[0]
        selectors = (selector for selectors in IGNORE.findall(visible) for selector in selectors.split(","))
        ignored = {selector.partition("/")[0] for selector in selectors}
        assert {code for code in ignored if code not in IGNORE.sub("", visible)} == set()


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("case", RISKY, ids=str)
def test_the_printed_ignores_are_for_shown_findings_and_accept_each_risk(archlint, stops, case):
    base, head = revisions_of(case)
    commit(base)
    write(head)
    today = ("--today", str(case.today))
    assert_shows_what_it_ignores(archlint, *today)
    paste(stops(*today))
    assert set(codes(stops(*today))) <= NOT_IGNORABLE


def test_a_hidden_finding_that_needs_an_ignore_is_named(archlint, stops):
    flow = "flows: {buy: {entry: web, peak: 800/s, slo: 99.9%}}"
    service = "services:\n  web: {replicas: 9, zones: [a, b, c], capacity: {per_replica: 200/s}}"
    manifest = f"archlint: 1\nsystem: {{name: shop}}\n{flow}\n{service}\n"
    commit({MANIFEST: manifest})
    write({MANIFEST: manifest.replace("replicas: 9", "replicas: 1").replace("a, b, c", "a")})
    blocking = stops()
    selectors = [code for *_, comment in hints(blocking) for code in IGNORE.findall(comment)[0].split(",")]
    ignored = {code.partition("/")[0] for code in selectors}
    assert ignored > set(codes(blocking))
    assert_shows_what_it_ignores(archlint)


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("case", [case for case in RISKY if case.has_files], ids=str)
def test_the_printed_ignores_accept_each_risk_without_a_manifest(stops, case):
    base, head = revisions_of(case)
    del base[MANIFEST], head[MANIFEST]
    commit(base)
    write(head | {NOTES: ""})
    paste(stops(*FILES), NOTES)
    assert stops(*FILES) == []


SOURCES = ("cloudformation", "compose", "helm", "kubernetes", "kustomize", "serverless")
DEPLOYMENTS = [ROOT / "examples" / "bookshop", ROOT / "examples" / "notes"]
DEPLOYMENTS += [ROOT / "fixtures" / "imports" / source for source in SOURCES]


@pytest.mark.tier("ci", one_in=4)
@pytest.mark.parametrize("folder", DEPLOYMENTS, ids=lambda folder: folder.name)
def test_the_printed_ignores_accept_all_risks_of_a_new_deployment(stops, folder):
    commit({NOTES: ""})
    shutil.copytree(folder, "deploy", ignore=shutil.ignore_patterns("*.draft.yaml", MANIFEST))
    if folder.name == "serverless":  # only this name makes it a deployment file
        shutil.move("deploy/album.yaml", "deploy/serverless.yml")
    paste(stops(*FILES), NOTES)
    assert stops(*FILES) == []


API = """\
archlint: 1
system: {name: tickets}
flows:
  buy: {entry: api, peak: 1500/s, slo: 99.9%}
services:
  api:
    replicas: 4
    capacity: {per_replica: 800/s}
    calls:
      - {to: orders, access: read, timeout: 1s}
datastores:
  orders:
    nodes: 2
    replication: sync
    failover: {automatic: true, time: 10s}
    backup: {every: 1d, retention: 14d}
"""


def test_the_findings_of_one_line_get_one_comment(gate):
    commit({MANIFEST: API})
    edit(MANIFEST, "replicas: 4", "replicas: 1")
    stop = gate(ALLOW)
    assert hints(stop) == [(MANIFEST, "7", "# archlint: ignore[LAW130/high-load,LAW120] REASON")]
    paste(stop)
    assert gate(ALLOW) == []
    assert gate() != []


def test_the_ignore_of_a_hidden_finding_is_printed_too(gate):
    commit({MANIFEST: API.replace("peak: 1500/s", "peak: 100/s")})
    edit(MANIFEST, "peak: 100/s", "peak: 2900/s")
    stop = gate(ALLOW)
    shown = {finding["code"] for main in stop for finding in (main, *main.get("repeats", ()))}
    assert "LAW130" not in shown
    assert any("LAW130" in comment for *_, comment in hints(stop))
    paste(stop)
    assert gate(ALLOW) == []


def test_an_ignore_between_two_edits_does_not_part_them(gate):
    commit({MANIFEST: API})
    edit(MANIFEST, API[API.index("    failover") :], "    backup: none\n")
    paste(gate(ALLOW))
    assert gate(ALLOW) == []


def test_an_ignore_that_names_its_subject_may_name_several_checks(gate):
    commit({"main.tf": SOUND + SOUND.replace("orders", "users")})
    write({"main.tf": "# archlint: ignore[CHG001, CHG007] aws_db_instance.users: it is empty\n" + SOUND})
    assert gate(*FILES, ALLOW) == []
    edit("main.tf", "it is empty", "REASON")
    assert codes(gate(*FILES, ALLOW)) == ["CHG001"]


def test_a_finding_in_json_is_accepted_in_another_file(gate):
    database = {"Type": "AWS::RDS::DBInstance", "Properties": {"Engine": "postgres", "BackupRetentionPeriod": 7}}
    commit({"stack.json": json.dumps({"Resources": {"Orders": database}}, indent=1), "main.tf": SOUND})
    edit("stack.json", ": 7", ": 0")
    stop = gate(*FILES, ALLOW)
    assert [file for file, *_ in hints(stop)] == [""]
    paste(stop, "main.tf")
    assert gate(*FILES, ALLOW) == []


def test_what_is_hidden_in_another_system_is_accepted_at_the_own_edit(gate):
    provider = API.replace("flows:\n  buy: {entry: api, peak: 1500/s, slo: 99.9%}\n", "")
    write({"../company/tickets.archlint.yaml": provider})
    shop = "archlint: 1\nsystem: {name: shop}\nflows:\n  buy: {entry: web, peak: 100/s, slo: 99.9%}\n"
    commit(
        {MANIFEST: shop + "services:\n  web: {replicas: 3, calls: [{to: tickets/api, access: read, timeout: 2s}]}\n"}
    )
    edit(MANIFEST, "peak: 100/s", "peak: 2900/s")
    stop = gate(ALLOW, "--others", "../company")
    assert any("LAW130" in comment and file == MANIFEST for file, _, comment in hints(stop))
    paste(stop)
    assert gate(ALLOW, "--others", "../company") == []


@pytest.mark.tier("ci", one_in=32)
@pytest.mark.parametrize("case", [case for case in RISKY if "peak: " in parts_of(case.manifest)[0]], ids=str)
def test_the_printed_waivers_and_ignores_accept_ten_times_the_load(stops, case):
    _, files = revisions_of(case)
    commit(files)
    write({MANIFEST: re.sub(r"(peak: \d+)", r"\g<1>0", files[MANIFEST])})
    today = ("--today", str(case.today))
    paste(stops(*today))
    assert set(codes(stops(*today))) <= NOT_IGNORABLE
