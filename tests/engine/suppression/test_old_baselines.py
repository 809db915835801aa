"""Baselines of earlier releases hide what they rightly hid, and gain their project and production at the next write.

Each folder of `old_baselines` is named after the commit that wrote its files, in a copy of `repository`.
"""

import json
import shutil
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

OLD = Path(__file__).with_name("old_baselines")
FILE = ".archlint-baseline.json"
SELECT = ("--select", "OPS010,LAW120,LAW020,PRM072")
OBJECTIVE = ("--objective", "99.9%")
RUNS = {
    "plain": ("plain",),
    "objects": ("--from", "kubernetes", "mail", *OBJECTIVE),
    "roots": ("--from", "auto", "billing/infra", "--env", "prod-us"),
    "chart": ("--from", "auto", "search", "--env", "prod-us", *OBJECTIVE),
    "live": ("search",),
}
PLACES = {
    "plain": ("plain", None),
    "objects": ("mail", None),
    "roots": ("billing/infra", "prod-us"),
    "chart": ("search", "prod-us"),
    "live": ("search", "prod-eu"),
}
FILES = [(file.parent.name, file.stem) for file in sorted(OLD.glob("*/*.json"))]
LAST = "e2af847d"


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(shutil.copytree(OLD / "repository", tmp_path / "checkout"))
    Path(".git").mkdir()


def take(commit, name):
    shutil.copy(OLD / commit / f"{name}.json", FILE)
    return entries()


def entries():
    return json.loads(Path(FILE).read_text("utf-8"))["findings"]


def reasons(archlint, *arguments):
    """The reason for which each finding is hidden, or None."""
    report = json.loads(archlint("check", *arguments, *SELECT, "--baseline", FILE, "--format", "json").out)
    return [finding["suppressed"] and finding["suppressed"]["reason"] for finding in report["findings"]]


def test_each_release_is_there():
    assert {commit for commit, _ in FILES} == {"4299738", "15cba66d", "3a724367", LAST}


@pytest.mark.parametrize(("commit", "name"), FILES)
def test_it_hides_its_findings_and_gains_their_place(archlint, commit, name):
    old = take(commit, name)
    # The first release had no --objective.
    run = [word for word in RUNS[name] if commit != "4299738" or word not in OBJECTIVE]
    assert set(reasons(archlint, *run)) == {f"known at {commit}"}
    assert archlint("baseline", "write", *run, *SELECT).code == 0
    judged = [entry for entry in entries() if entry["code"] in SELECT[1]]
    assert {(entry["project"], entry.get("production")) for entry in judged} == {PLACES[name]}
    assert [entry["reason"] for entry in entries()] == [f"known at {commit}"] * len(old)


def test_a_finding_whose_key_was_reworded_keeps_its_entry(archlint):
    take("4299738", "objects")
    assert archlint("baseline", "check", "--from", "kubernetes", "mail", "--select", "LIM190/cpu-limit").code == 0


@pytest.mark.parametrize(
    ("name", "other"),
    [
        ("roots", ("--from", "auto", "billing/infra", "--env", "prod-eu")),
        ("roots", ("--from", "auto", "billing/infra")),
        ("objects", RUNS["chart"]),
        ("objects", RUNS["live"]),
        ("chart", RUNS["objects"]),
    ],
)
def test_it_hides_nothing_of_another_place_and_a_run_there_keeps_it(archlint, name, other):
    (old,) = take(LAST, name)
    assert reasons(archlint, *other) == [None]
    for action in ("prune", "write"):
        assert "1 of them not checked" in archlint("baseline", action, *other, *SELECT).out
        assert old in entries()


def test_a_root_of_another_production_is_not_taken_for_one_that_moved(archlint, monkeypatch):
    monkeypatch.chdir("billing/infra")
    take(LAST, "roots")
    assert reasons(archlint, "--from", "auto", ".") == [None]


def test_an_entry_is_gone_once_no_production_has_its_finding(archlint):
    take(LAST, "chart")
    prune = ("baseline", "prune", "--from", "auto", "search", *OBJECTIVE, *SELECT)
    Path("search/chart/values-prod-eu.yaml").write_text("replicaCount: 3\n")
    assert "kept 1 from a production environment that wasn't checked" in archlint(*prune).out
    Path("search/chart/values-prod-us.yaml").write_text("replicaCount: 3\n")
    assert "1 removed; 0 entries" in archlint(*prune).out


def test_an_entry_is_kept_while_a_folder_of_the_same_name_may_have_its_finding(archlint):
    take(LAST, "roots")
    Path("search/infra").mkdir()
    Path("search/infra/main.tf").write_text('resource "aws_db_instance" "index" { backup_retention_period = 7 }\n')
    assert "kept 1 from a project" in archlint("baseline", "prune", "--from", "auto", "search/infra", *SELECT).out
    assert "kept 1 from a project" in archlint("baseline", "prune", *SELECT).out
