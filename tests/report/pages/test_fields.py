"""Each field of a manifest has a page, and stands in the manual."""

import runpy
from pathlib import Path

import pytest

from archlint.cli.topics import explain_topic
from archlint.engine.registration import load_registry
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.questions import field_questions
from archlint.knowledge.synonyms import synonym_rows
from archlint.report.pages.field_order import USUAL, group_fields
from archlint.report.pages.field_page import explanation_of_field
from archlint.report.pages.field_search import field_at, fields_named, no_such_field
from archlint.report.pages.fields import manifest_fields, parts_of
from archlint.report.pages.synonym_page import explanation_of_synonym, field_of_synonym
from archlint.testing import lint, whole

ROOT = Path(__file__).resolve().parents[3]


@pytest.mark.parametrize(
    ("topic", "route"),
    [
        ("services.*.queue", "services.*.queue"),
        ("services.shop.queue.depth", "services.*.queue.depth"),
        ("services.shop.calls[ledger].timeout", "services.*.calls.*.timeout"),
        ("retries.attempts", "services.*.calls.*.retries.attempts"),
        ("operations.monitoring.detection", "operations.monitoring.detection"),
        ("flows", "flows"),
        ("services.calls.retries", "services.*.calls.*.retries"),
        ("services.calls.retries.on", "services.*.calls.*.retries.on"),
        ("retries.on", "services.*.calls.*.retries.on"),
        ("services.api.calls.db.timeout", "services.*.calls.*.timeout"),
        ("services.<name>.calls[].pool", "services.*.calls.*.pool"),
        ("services.web.pool.size", "services.*.calls.*.pool.size"),
        ("Service.Replicas", "services.*.replicas"),
        ("cache.hit-ratio", "caches.*.hit_ratio"),
        ('brokers.events.topics["orders.v1"].retention', "brokers.*.topics.*.retention"),
        ("brokers.kafka.settings.unclean.leader.election.enable", "brokers.*.settings.*"),
        ("datastores.orders", "datastores.*"),
        ("pool size", "services.*.calls.*.pool.size"),
    ],
)
def test_a_field_is_found_by_its_route_or_its_end(topic, route):
    assert field_at(topic).route == route


@pytest.mark.parametrize(
    "topic",
    ["services.*.nothing", "kafka", "", "datastores.replicas", "zones down", "services.shop.calls[ledger].timeout.x"],
)
def test_what_is_no_field_is_not_found(topic):
    assert field_at(topic) is None


def test_a_page_has_the_values_the_question_and_the_checks():
    page = explanation_of_field(field_at("services.*.queue"), load_registry().checks).item
    assert page["values"] == "a number, `unbounded`, a mapping or `none`"
    assert page["question"] == "how many requests can queue up while it is busy?"
    assert "LAW023" in page["read by"]
    assert "depth" in page["parts"]


def test_each_question_is_about_a_field():
    """Settings and limits have the names that their technology gives them."""
    catalogue = Catalogue()
    technologies = map(catalogue.technology, catalogue.slugs())
    limits = {f"externals.*.limits.{limit.id}" for technology in technologies for limit in technology.limits}
    asked = {route for route in field_questions() if ".settings." not in route}
    assert asked - manifest_fields().keys() - limits == set()


def test_the_manual_lists_the_fields_of_today():
    pages = runpy.run_path(str(ROOT / "tools" / "manual.py"))["pages"]()
    assert {file.name for file, text in pages.items() if file.read_text("utf-8") != text} == set(), "run `make schemas`"
    assert set((ROOT / "docs/reference/fields").iterdir()) <= pages.keys()


def spellings(route):
    """With and without names, brackets and the section."""
    bare = route.replace(".*", "")
    end = bare if route.startswith("defaults.") else bare.split(".", 1)[-1]  # `service.tier` is that of a service
    return {route, bare, route.replace("*", "my-name"), route.replace(".*", "[db]"), end}


@pytest.mark.tier("ci")
def test_every_field_is_found_however_its_route_is_written():
    for route, field in manifest_fields().items():
        assert field_at(route) == field
        for topic in spellings(route):
            found = {other.route.replace(".*", "") for other in fields_named(topic)}
            # `operations.calls` may also be read as a route from the top, which wins.
            assert route.replace(".*", "") in found or topic.replace(".*", "") in found, topic


def test_every_field_says_which_values_it_takes():
    assert [route for route, field in manifest_fields().items() if not field.values] == []


@pytest.mark.tier("ci")
def test_every_name_alone_leads_to_a_field_also_where_it_is_another_topic(monkeypatch):
    monkeypatch.setattr("archlint.report.pages.field_page.readers", lambda field, checks: [])  # for speed
    registry = load_registry()
    for key in {field.key for field in manifest_fields().values()} - {"*"}:
        page = explain_topic(key, registry)
        assert page.kind == "field" or "as a field" in page.properties, key


def test_a_page_lists_the_values_of_a_list_and_the_other_meanings_of_a_name():
    assert "`connect`, `timeout`, `5xx`" in field_at("retries.on").values
    page = explain_topic("timeout", load_registry())
    assert page.title == "services.*.calls.*.timeout"
    assert {"services.*.timeout", "services.*.queue.timeout"} <= set(page.item["others"])
    assert "jobs.*.calls.*.timeout" not in page.item["others"]


def test_a_field_that_does_not_exist_gets_those_that_do():
    message = no_such_field("services.web.capacity.concurency")
    assert "did you mean `services.web.capacity.concurrency`?" in message
    assert "service_time" in message


def test_a_name_alone_is_the_field_of_a_component():
    assert field_at("queue").route == "services.*.queue"
    assert field_at("backup").route == "datastores.*.backup"


@pytest.mark.parametrize(
    ("shown", "route"),
    [
        ("orders-db.backup", "datastores.*.backup"),
        ("web.calls[db].access", "services.*.calls.*.access"),
        ("events.topics.orders.retention", "brokers.*.topics.*.retention"),
    ],
)
def test_a_field_is_found_as_a_question_shows_it(shown, route):
    assert field_at(shown).route == route


@pytest.mark.parametrize(
    ("text", "route"),
    [
        ("services: {web: {consumes: [{from: a/b, pause: 1s}]}}", "services.*.consumes"),
        ("services: {web: {operations: {buy: {calls: [{to: a, zzz: 1}]}}}}", "services.*.operations.*.calls"),
        ("brokers: {bus: {topics: {mail: {zzz: 1}}}}", "brokers.*.topics"),
    ],
)
def test_an_unknown_field_leads_to_the_page_of_what_holds_it(text, route):
    (finding,) = (finding for finding in lint(whole(text)).findings if finding.code == "MAN002")
    assert field_at(finding.remedy.partition("`archlint explain ")[2].partition("`")[0]).route == route


def test_the_usual_fields_of_an_element_come_first_and_none_is_lost():
    rows = [(field_at(name), keys) for name, keys in rows_of("field_order.tsv") if name.islower()]
    elements = [(element, keys) for element, keys in rows if element is not None]
    assert elements
    for element, keys in elements:
        groups = group_fields(element, parts_of(element))
        assert [field.key for field in groups[USUAL]] == keys.split()
        assert sum(map(len, groups.values())) == len(parts_of(element))


def test_each_word_of_the_trade_has_a_page():
    assert field_of_synonym("dlq").key == "dead_letter"
    assert field_of_synonym("VisibilityTimeout").key == "lease"
    for row in synonym_rows():
        page = explanation_of_synonym(row.words[0], ())
        assert not next(iter(page.sections.values())).endswith(": "), row
