"""A suppressed finding blocks when it gets worse, and the block prints a way out that works."""

from pathlib import Path
from typing import NamedTuple

import pytest

from tests.support.gate import blast_radius
from tests.support.gate.one_service import gate_report, manifest, objects
from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import blocking_findings, codes
from tests.support.gate.shop import CHART, LIVE, replicas
from tests.support.gate.suppressions import ALLOW, MANIFEST, paste, waivers

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

REASON = "we take that risk"  # what `paste` writes too
VALUES, EU, US = "chart/values.yaml", "chart/values-prod-eu.yaml", "chart/values-prod-us.yaml"


class Case(NamedTuple):
    """A finding on the line with `marked`, and an edit that makes it worse. Each edit is (file, old, new)."""

    files: dict[str, str]
    code: str
    path: str
    marked: tuple[str, str]
    worse: tuple[str, str, str]


def plain(*layers: dict) -> dict[str, str]:
    return {MANIFEST: blast_radius.manifest(*layers)}


def consumer(timeout: int) -> dict[str, str]:
    function = 'resource "aws_lambda_function" "web" {\n  runtime = "python3.13"\n  timeout = %s\n}\n'
    queue = 'resource "aws_sqs_queue" "jobs" {\n  visibility_timeout_seconds = 30\n}\n'
    ends = "event_source_arn = aws_sqs_queue.jobs.arn\n  function_name = aws_lambda_function.web.arn"
    mapping = f'resource "aws_lambda_event_source_mapping" "jobs" {{\n  {ends}\n}}\n'
    return {"web.tf": function % timeout + mapping, "queue.tf": queue}


OVERLOAD = Case(
    plain(blast_radius.OVERLOAD),
    "LAW130",
    "services.rota",
    (MANIFEST, "rota: {"),
    (MANIFEST, "per_replica: 10/s", "per_replica: 5/s"),
)
SPREAD = Case(
    plain(blast_radius.ONE_REPLICA),
    "LAW120",
    "services.rota",
    (MANIFEST, "rota: {"),
    (MANIFEST, "web: {replicas: 3", f"web: {{replicas: 3, calls: [{blast_radius.call('rota')}]"),
)
IN_CHART = Case(
    replicas(3) | {MANIFEST: LIVE},
    "LAW130",
    "services.web",
    (VALUES, "replicaCount"),
    (MANIFEST, "200/s", "100/s"),
)
CASES = {
    "more exposure": OVERLOAD,
    "another flow": SPREAD,
    "higher severity": Case(
        plain(blast_radius.ONE_REPLICA, {"flows.plan": "entry: rota, peak: 50/s, slo: 95%"}),
        "LAW120",
        "services.rota",
        (MANIFEST, "rota: {"),
        (MANIFEST, "slo: 95%", "slo: 99.9%"),
    ),
    "no earlier finding": SPREAD._replace(files=plain(), worse=(MANIFEST, "rota: {replicas: 3", "rota: {replicas: 1")),
    "live manifest": IN_CHART,
    "deployment file of a live manifest": IN_CHART._replace(worse=(VALUES, "Count: 3", "Count: 2")),
    "one of two environments": IN_CHART._replace(
        files=CHART | {MANIFEST: LIVE, EU: "replicaCount: 3\n", US: "replicaCount: 3\n"},
        marked=("chart/templates/web.yaml", "  replicas:"),
        worse=(EU, "3", "2"),
    ),
    "additional environment": Case(
        CHART | {MANIFEST: LIVE, EU: "replicaCount: 6\n", US: "replicaCount: 6\n"},
        "LAW120",
        "services.web",
        ("chart/templates/web.yaml", "  replicas:"),
        (US, "6", "1"),
    ),
    "deployment files alone": Case(consumer(60), "PRM074", "", ("queue.tf", "visibility"), ("web.tf", "= 60", "= 600")),
    "deployment files beside a plain manifest": Case(
        {MANIFEST: manifest(1), "k8s/web.yaml": objects(3)},
        "LAW120",
        "services.web",
        (MANIFEST, "replicas: 1"),
        ("k8s/web.yaml", "replicas: 3", "replicas: 1"),
    ),
}
HELD = [(name, way) for name, case in CASES.items() for way in ("ignore", "waiver") if way == "ignore" or case.path]


def hold(case: Case, *ways: str, at: str = "") -> None:
    """Commit the case with an ignore comment or a waiver for its finding."""
    write(case.files)
    if "ignore" in ways:
        file, text = case.marked
        line = next(line for line in Path(file).read_text("utf-8").splitlines() if text in line)
        marked = f"# archlint: ignore[{case.code}] {REASON}\n{line}"
        write({file: case.files[file].replace(line, marked, 1)})
    if "waiver" in ways:
        terms = f"check: {case.code}, path: {case.path}, owner: ann, until: 2099-01-31, reason: {REASON}{at}"
        write({MANIFEST: f"{Path(MANIFEST).read_text('utf-8')}waivers:\n  - {{{terms}}}\n"})
    commit({})


@pytest.fixture
def stops(archlint):
    def run(*options: str) -> list[dict]:
        code, run.report = gate_report(archlint, "HEAD", "--block", "ALL", *options)
        found = blocking_findings(run.report)
        assert code == bool(found)
        return found

    return run


@pytest.mark.parametrize(("name", "way"), HELD)
def test_it_blocks_and_only_a_trusted_author_can_paste_the_way_out(stops, name, way):
    case = CASES[name]
    hold(case, way)
    edit(*case.worse)
    blocking = stops(ALLOW)
    assert case.code in codes(blocking)
    paste(blocking)
    assert stops(ALLOW) == []
    assert stops.report["since"]["accepted"]
    assert case.code in codes(stops())


@pytest.mark.parametrize("way", ["ignore", "waiver"])
@pytest.mark.parametrize("name", ["another flow", "no earlier finding", "additional environment"])
def test_a_rewritten_reason_accepts_it(archlint, stops, name, way):
    case = CASES[name]
    hold(case, way)
    edit(*case.worse)
    assert "Rewriting" in archlint("gate", "HEAD", ALLOW).out
    assert "Rewriting" not in archlint("gate", "HEAD").out
    file = case.marked[0] if way == "ignore" else MANIFEST
    edit(file, REASON, "REASON")
    assert case.code in codes(stops(ALLOW))
    edit(file, "REASON", "bookings can wait")
    assert stops(ALLOW) == []
    assert case.code in codes(stops())


@pytest.mark.parametrize("way", ["ignore", "waiver"])
@pytest.mark.parametrize("case", [OVERLOAD, IN_CHART], ids=["plain", "live"])
def test_the_next_change_is_measured_against_the_pasted_level(stops, case, way):
    _, capacity, halved = case.worse
    hold(case, way)
    edit(*case.worse)
    blocking = stops(ALLOW)
    assert waivers(blocking)
    paste(blocking)
    commit({})
    edit(MANIFEST, halved, capacity)
    assert stops() == []
    commit({})
    edit(*case.worse)
    assert stops() == []
    edit(MANIFEST, halved, halved.replace("5/s", "4/s").replace("100/s", "80/s"))
    assert case.code in codes(stops(ALLOW))


def test_an_updated_peak_may_not_exceed_the_level_of_a_waiver_behind_an_ignore(stops):
    hold(OVERLOAD, "ignore", "waiver", at=", at: 1.67")
    edit(MANIFEST, "peak: 50/s", "peak: 70/s")
    assert codes(stops(ALLOW)) == ["LAW130"]


@pytest.mark.parametrize("name", ["another flow", "no earlier finding"])
def test_a_level_covers_no_other_flow(stops, name):
    hold(CASES[name], "waiver", at=", at: 1000")
    edit(*CASES[name].worse)
    assert codes(stops(ALLOW)) == ["LAW120"]


def test_a_later_expiry_date_accepts_no_higher_level(stops):
    hold(OVERLOAD, "waiver")
    edit(*OVERLOAD.worse)
    edit(MANIFEST, "2099-01-31", "2099-03-31")
    assert codes(stops(ALLOW)) == ["LAW130"]


@pytest.mark.parametrize("way", ["ignore", "waiver"])
@pytest.mark.parametrize(
    "harmless",
    [
        ("rota", "shifts"),
        ("per_replica: 10/s", "per_replica: 12/s"),
        ("peak: 50/s", "peak: 54/s"),
        ("web: {replicas: 3", "web: {replicas: 4"),
        (REASON, "it is only a pilot"),
    ],
    ids=["rename", "improvement", "growth within 10%", "unrelated edit", "new reason"],
)
def test_a_harmless_change_passes_even_from_a_fork(stops, way, harmless):
    hold(OVERLOAD, way)
    edit(MANIFEST, *harmless)
    assert stops() == []


@pytest.mark.parametrize("at", ["", ", at: 5"])
def test_a_spread_that_does_not_block_is_listed(stops, at):
    hold(OVERLOAD, "waiver", at=at)
    peak = "20/s" if at else "1/s"
    edit(MANIFEST, "flows:\n", f"flows:\n  export: {{entry: rota, peak: {peak}, tier: critical}}\n")
    assert stops() == []
    listed = stops.report["since"]["revealed"]
    assert [finding["code"] for finding in stops.report["findings"] if finding["fingerprint"] in listed] == ["LAW130"]


def test_a_merge_brings_what_the_other_branch_accepted(archlint, stops):
    hold(OVERLOAD, "ignore")
    git("switch", "-c", "feature")
    commit({"notes.txt": "text"})
    git("switch", "main")
    edit(*OVERLOAD.worse)
    paste(stops(ALLOW))
    commit({})
    git("switch", "feature")
    git("merge", "--no-commit", "main")
    assert stops() == []


def test_a_comment_that_moves_with_its_file_is_not_renewed(stops):
    case = CASES["deployment files alone"]
    hold(case, "ignore")
    git("mv", "queue.tf", "jobs.tf")
    assert stops() == []
    edit(*case.worse)
    assert case.code in codes(stops(ALLOW))


def test_an_audit_still_applies_the_ignore(archlint):
    hold(OVERLOAD, "ignore")
    edit(*OVERLOAD.worse)
    assert archlint("check", "--select", "LAW130", "--fail-on", "warning").code == 0
