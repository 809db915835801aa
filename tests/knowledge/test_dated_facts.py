"""Tables that go out of date say how old they are, and the tool that makes them reads its source rightly."""

import datetime
import runpy
from pathlib import Path

import pytest

from archlint.analysis.operations.support import support_of
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.dates import DATED, HALF_A_YEAR, date_of
from tests.support.gate.repository import commit, write

OLDEST = min(map(date_of, DATED))
DAY = datetime.timedelta(days=1)


def judged(technology, today):
    stores = f"datastores: {{db: {{technology: {technology}}}}}"
    text = f"archlint: 1\nsystem: {{name: shop}}\nservices: {{web: {{calls: [db]}}}}\n{stores}\n"
    return run(Request(today=today, paths=("-",), stdin=text.encode(), select=("OPS103",)))


def test_one_line_says_that_the_dates_are_half_a_year_old():
    assert judged("postgresql@18", OLDEST + HALF_A_YEAR - DAY).notes == ()
    (note,) = judged("postgresql@18", OLDEST + HALF_A_YEAR).notes
    assert f"is over six months old ({OLDEST})" in note


@pytest.mark.parametrize(
    ("version", "words"),
    [(11, "had lost standard support by 2023-11-09"), (17, "was scheduled to leave standard support on 2029-")],
)
def test_a_date_that_was_still_ahead_is_announced(version, words):
    (finding,) = judged(f"postgresql@{version}", datetime.date(2030, 6, 1)).findings
    assert words in finding.message


def test_a_major_version_ends_with_its_last_release_and_only_if_all_have_an_end():
    assert support_of("mongodb", "", (4,)).end == support_of("mongodb", "", (4, 4, 1)).end
    assert support_of("mongodb", "", (4, 0)).end < support_of("mongodb", "", (4,)).end
    assert support_of("mongodb", "", (99,)) is None
    assert support_of("elasticsearch", "", (8, 15, 3)).end == support_of("elasticsearch", "", (8, 16)).end


def test_the_tool_writes_a_row_for_each_known_end():
    tool = runpy.run_path(str(Path(__file__).resolve().parents[2] / "tools/dated_facts.py"))
    ends = {"3.0": False, "2.1": "2030-01-31", "2.0": "2024-05-01", "1.9": "2019-01-01", "1.0": True}
    releases = [
        {"releaseCycle": cycle, "eol": datetime.date.fromisoformat(end) if isinstance(end, str) else end}
        for cycle, end in ends.items()
    ]
    rows = tool["product_rows"](tool["Product"]("tide", "tide"), releases)
    assert [(version, str(end)) for _, _, version, end in rows] == [
        ("2.0", "2024-05-01"),
        ("2.1", "2030-01-31"),
        ("2", "2030-01-31"),
    ]


def test_limits_are_listed_by_age_with_quotas_first():
    rows = runpy.run_path(str(Path(__file__).parents[2] / "tools" / "dated_facts.py"))["limit_rows"](Catalogue())
    order = [(kind != "quota", year) for year, kind, _, _ in rows]
    assert order == sorted(order)
    assert [name for _, _, name, _ in rows].count("azure-postgresql/max_connections") == 1


HEAD = "archlint: 1\nsystem: {name: shop}\n"
LIVE = HEAD + "from: auto\n"
VERSIONED = HEAD + "datastores: {db: {technology: postgresql@16}}"
LATER = ("--today", "2035-01-01")
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{name: web, image: "acme/web:1"}]}}}
"""
MODULE = 'module "jobs" {\n  source = "terraform-aws-modules/sqs/aws"\n  name = "jobs"\n}\n'


def outdated_facts(result):
    assert result.code in (0, 1), result.err
    notes = [line for line in (result.out + result.err).splitlines() if "Upgrade archlint" in line]
    return {fact for fact in DATED.values() for note in notes if fact in note}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("manifest", "files", "facts"),
    [
        (HEAD + "services: {web: {replicas: 2}}", {}, set()),
        (HEAD + "datastores: {db: {technology: postgresql}}", {}, set()),
        (HEAD + "datastores: {db: {technology: in-house@2}}", {}, set()),
        (VERSIONED, {}, {"end-of-support dates"}),
        (VERSIONED.replace("@16", "@99"), {}, {"end-of-support dates"}),
        (HEAD + "services: {web: {settings: {Runtime: node@22}}}", {}, {"end-of-support dates"}),
        (HEAD + "services: {web: {settings: {image: 'acme/web:1'}}}", {}, {"withdrawn images"}),
        (LIVE, {"compose.yaml": "services: {web: {image: 'acme/web:1'}}"}, {"withdrawn images"}),
        (LIVE, {"web.yaml": DEPLOYMENT}, {"removed APIs", "withdrawn images"}),
        (LIVE, {"main.tf": 'resource "aws_sqs_queue" "jobs" {}'}, set()),
        (LIVE, {"main.tf": MODULE}, {"registry modules"}),
        (VERSIONED, {"b.archlint.yaml": HEAD.replace("shop", "till")}, {"end-of-support dates"}),
    ],
)
def test_the_note_names_only_used_facts_also_from_the_cache(
    archlint, repository, tmp_path, monkeypatch, manifest, files, facts
):
    monkeypatch.delenv("ARCHLINT_NO_CACHE", raising=False)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setattr("archlint.engine.session.LARGE", 0)
    commit({"archlint.yaml": manifest, **files})
    for _ in range(2):
        assert outdated_facts(archlint("check", "--format", "json", *LATER)) == facts


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    "options", ["-q", "-q --format json", "-q --format github", "--ignore OPS103", "--new-since HEAD"]
)
def test_options_that_omit_the_note(archlint, repository, options):
    commit({"archlint.yaml": HEAD})
    write({"archlint.yaml": VERSIONED})
    result = archlint("check", *options.split(), *LATER)
    assert result.code == 0
    assert "Upgrade archlint" not in " ".join((result.out + result.err).split())
