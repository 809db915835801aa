"""Limits that depend on a plan or size, tried with a technology that exists only here."""

from __future__ import annotations

import json

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue, CatalogueError
from archlint.knowledge.plans import Plans

POND = """\
slug: pond
name: Pond
kinds: [datastore]
plans: {key: plan, also: [package], names: [free, small, large-1, large-2, custom], aliases: {hobby: free}}
x-source: &manual {title: Manual, url: "https://pond.example/limits", year: 2026}
limits:
  - {id: size, by_plan: {free: 1, small: 10, "*": 100}, unit: GB, kind: hard, measure: total_size,
     scope: database, breaks: writes fail, confidence: high, source: *manual}
  - {id: rows, by_plan: {free: 1000, "large-*": 5000}, unit: rows, kind: quota, measure: records,
     scope: database, breaks: writes fail, confidence: high, source: *manual}
behaviours:
  - {does: replaces-its-leader, condition: {tier: "large-*"}, source: *manual}
"""


@pytest.fixture
def folder(tmp_path, monkeypatch):
    (tmp_path / "own").mkdir()
    (tmp_path / "own" / "pond.yaml").write_text(POND, "utf-8")
    (tmp_path / "archlint.toml").write_text('technologies = "own"\n', "utf-8")
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.fixture
def check(folder, capsys):
    """Return the findings on limits and the questions on settings, for a store with these fields."""

    def run(fields):
        manifest = f"archlint: 1\nsystem: {{name: shop}}\ndatastores:\n  db: {{technology: pond, {fields}}}\n"
        (folder / "archlint.yaml").write_text(manifest, "utf-8")
        main(["check", "--select", "LIM00", "--format", "json"])
        report = json.loads(capsys.readouterr().out)
        return report["findings"], [question for question in report["questions"] if ".settings." in question["path"]]

    return run


@pytest.mark.parametrize("settings", ["plan: small", "Package: Small", "tier: small", "plan: 'pond-db:small'"])
def test_the_limit_of_the_stated_plan_holds_under_any_of_its_words(check, settings):
    (finding,), questions = check(f"size: 12GB, settings: {{{settings}}}")
    assert (finding["severity"], finding["exposure"], questions) == ("error", 1.2, [])
    assert "Pond (plan: small) allows at most 10GB" in finding["message"]
    assert "Or change `settings.plan` to large-1, which allows 100GB." in finding["remedy"]


def test_a_figure_that_only_some_plans_allow_raises_the_question(check):
    findings, (question,) = check("size: 12GB")
    assert findings == []
    assert question["path"] == "datastores.db.settings.plan"
    assert question["at_stake"] == "'db' needs 12GB, but the size limit on the small plan is 10GB."


def test_a_figure_that_all_plans_allow_raises_nothing(check):
    assert check("size: 500MB") == ([], [])


def test_a_figure_beyond_all_plans_needs_no_plan(check):
    (finding,), questions = check("size: 150GB")
    assert (finding["severity"], finding["exposure"], questions) == ("warning", 1.5, [])
    assert "Pond (any plan) allows at most 100GB" in finding["message"]


def test_a_plan_without_a_figure_may_allow_anything(check):
    findings, (question,) = check("records: 9000")
    assert (findings, question["codes"]) == ([], ["LIM002"])


def test_a_quota_is_a_warning_until_the_own_figure_is_stated(check):
    (finding,), _ = check("records: 2000, settings: {plan: hobby}")
    assert finding["severity"] == "warning"
    assert "`limits: {rows: 2500}`" in finding["remedy"]
    assert check("records: 2000, settings: {plan: hobby}, limits: {rows: 2500}") == ([], [])


def test_a_behaviour_follows_the_plan(folder):
    catalogue = Catalogue([folder / "own"])
    verdicts = [
        catalogue.does(catalogue.running("pond"), "replaces-its-leader", plan) for plan in ("large-2", "small", None)
    ]
    assert verdicts == [True, False, None]


@pytest.mark.parametrize(
    ("stated", "plan"),
    [(4, "4"), (4.0, "4"), (40, "40"), ("0.25", "0.25"), (25, None), ("db.R6g.large", "db.r*.large")],
)
def test_a_size_is_read_as_people_write_it(stated, plan):
    assert Plans(names=("0.25", "4", "40", "db.r*.large")).named(str(stated)) == plan


def test_a_figure_for_a_plan_that_is_not_listed_is_refused(folder):
    (folder / "own" / "pond.yaml").write_text(POND.replace("small: 10", "smal: 10"), "utf-8")
    with pytest.raises(CatalogueError, match=r"`smal` matches nothing in `plans\.names`"):
        Catalogue([folder / "own"]).technology("pond")


@pytest.mark.parametrize(
    ("fields", "named"),
    [
        ("technology: solr", ["db (Apache Solr)"]),
        (
            "technology: alloydb",
            ["db (AlloyDB for PostgreSQL)"],
        ),  # the limits of its engine are not those of the provider
        ("technology: pond, settings: {plan: huge}", ["db (Pond huge)"]),
        ("technology: pond, settings: {plan: small}", None),
        ("technology: pond", None),
        ("technology: puddle", None),  # MAN015 reports it
    ],
)
def test_a_technology_or_plan_without_limits_is_named(folder, capsys, fields, named):
    (folder / "archlint.yaml").write_text(
        f"archlint: 1\nsystem: {{name: shop}}\ndatastores: {{db: {{{fields}}}}}\n", "utf-8"
    )
    main(["check", "--select", "LIM00", "--format", "json"])
    assert json.loads(capsys.readouterr().out).get("without_limits") == named
    main(["check", "--select", "LIM00"])
    assert ("technology limits ('db')" in capsys.readouterr().out) == bool(named)
