"""Spellings with one meaning are linked to one form, and all others are left as they are written."""

import pytest

from archlint.manifest.loading import load
from archlint.system.workspace import link

QUEUE = "brokers: {b: {topics: {t: {}}}}"
WITH_DEAD_LETTERS = "brokers: {b: {topics: {t: {dead_letter: b/failed}, failed: {}}}}"
TWO_TOPICS = "brokers: {b: {topics: {t: {}, u: {}}}}"


def linked(*sections):
    text = "\n".join(("archlint: 1", "system: {name: shop}", *sections))
    workspace = link([load(text.encode(), "archlint.yaml")])
    return workspace.systems["shop"], [problem.code for problem in workspace.problems["archlint.yaml"]]


def names(components):
    return [component.name for component in components]


@pytest.mark.parametrize("brokers", [QUEUE, WITH_DEAD_LETTERS])
def test_a_broker_with_one_topic_is_that_topic(brokers):
    system, problems = linked(
        brokers, "flows: {f: {entry: b}}", "services: {a: {publishes: [{to: b}]}, c: {consumes: [{from: b}]}}"
    )
    topic = system.topics["b/t"]
    assert not problems
    assert system.flows["f"].entry is topic
    assert [publish.publisher.name for publish in topic.publishers] == ["a"]
    assert [consume.consumer.name for consume in topic.consumers] == ["c"]


def test_a_broker_with_two_topics_is_neither():
    system, problems = linked(TWO_TOPICS, "flows: {f: {entry: b}}", "services: {a: {publishes: [{to: b}]}}")
    assert problems == ["MAN004"]
    assert system.flows["f"].entry is system.brokers["b"]


def test_dead_letters_do_not_go_to_the_topic_that_they_come_from():
    assert linked(QUEUE, "services: {c: {consumes: [{from: b/t, dead_letter: b}]}}")[1] == ["MAN004"]


@pytest.mark.parametrize(
    ("brokers", "service", "is_publisher"),
    [
        (QUEUE, "{calls: [{to: b, access: write}]}", True),
        (QUEUE, "{calls: [{to: b}]}", True),
        (QUEUE, "{calls: [{any_of: [b], access: write}]}", True),
        (TWO_TOPICS, "{calls: [{to: b/t, access: write}]}", True),
        (QUEUE, "{calls: [{to: b, access: write}], consumes: [{from: b/t}]}", True),
        (TWO_TOPICS, "{calls: [{to: b, access: write}]}", False),
        (QUEUE, "{calls: [{to: b, access: read}]}", False),
        (QUEUE, "{calls: [{to: b, phase: startup}]}", False),
        (QUEUE, "{calls: [{to: b}], consumes: [{from: b/t}]}", False),
        (QUEUE, "{calls: [{to: b, access: write}], publishes: [{to: b/t}]}", False),
    ],
)
def test_a_write_to_a_topic_is_a_publish(brokers, service, is_publisher):
    system, _ = linked(brokers, f"services: {{a: {service}}}")
    call = system.services["a"].calls[0]
    assert any(publish.call is call for publish in system.topics["b/t"].publishers) is is_publisher


@pytest.mark.parametrize(
    ("networks", "through", "end"),
    [
        ("{g: {depends_on: [a]}}", ["g"], "a"),
        ("{g: {depends_on: [h]}, h: {depends_on: [a]}}", ["g", "h"], "a"),
        ("{g: {depends_on: [db, a, dns]}, dns: {kind: resolver}}", ["g"], "a"),
        ("{g: {depends_on: [a, {on: c, phase: startup}]}}", ["g"], "a"),
        ("{g: {kind: pooler, depends_on: [db]}}", ["g"], "db"),
        ("{g: {depends_on: [b]}}", ["g"], "b/t"),
        ("{g: {depends_on: [a, c]}}", [], "g"),
        ("{g: {kind: cdn, depends_on: [a]}}", [], "g"),
        ("{g: {kind: nat, depends_on: [a]}}", [], "g"),
        ("{g: {depends_on: [h]}, h: {depends_on: [g]}}", [], "g"),
    ],
)
def test_a_network_with_one_backend_leads_there(networks, through, end):
    system, _ = linked(
        QUEUE,
        f"networks: {networks}",
        "flows: {f: {entry: g}}",
        "services: {a: {}, c: {}, front: {calls: [{to: g}]}}",
        "datastores: {db: {}}",
    )
    flow = system.flows["f"]
    call = system.services["front"].calls[0]
    assert (names(flow.through), flow.entry.name) == (through, end)
    assert (names(call.through), call.target.name) == (through, end)
