"""Holds, broken or not known: by the vendors' pages and Jepsen's analyses (model-labelled), and after each remedy."""

from __future__ import annotations

import datetime
import json
import re
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from archlint.cli.analysis.obligations import command
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.guarantees import Guarantee
from archlint.queries.obligations.guarantees import GuaranteeRow, guarantees
from archlint.testing import lint

EXAMPLE = Path(__file__).parents[3] / "fixtures" / "blocks" / "guarantees.archlint.yaml"
QUESTIONS = [
    line.split("\t") for line in Path(__file__).with_name("guarantee_questions.tsv").read_text().splitlines()[1:]
]
SERVICES = {
    "datastores": (
        "  web:\n    settings: {CLIENT}\n"
        "    calls: [{to: data, access: write, idempotency: compare-and-set}, {to: data, access: read}]\n"
    ),
    "brokers": (
        "  web: {settings: {CLIENT}, publishes: [{to: bus/work}]}\n"
        "  worker: {replicas: 3, consumes: [{from: bus/work, dedupe: natural}]}\n"
    ),
}
Judge = Callable[[str], GuaranteeRow]


def manifest(capability: str, section: str, fields: str, client: str = "") -> str:
    name = "data" if section == "datastores" else "bus"
    services = SERVICES[section].replace("CLIENT", client)
    flows = f"flows: {{use: {{entry: web, requires: [{capability}]}}}}\n"
    return f"archlint: 1\nsystem: {{name: shop}}\nservices:\n{services}{section}:\n  {name}: {{{fields}}}\n{flows}"


@pytest.fixture
def judge(tmp_path: Path) -> Judge:
    def judged(text: str) -> GuaranteeRow:
        (tmp_path / "archlint.yaml").write_text(text)
        found = load_workspace(Request(datetime.date(2026, 11, 20), (str(tmp_path / "archlint.yaml"),)))
        assert [mistake.message for mistake in found.mistakes.findings] == []
        (row,) = guarantees(found.analyses)
        return row

    return judged


@pytest.mark.tier("ci")
@pytest.mark.parametrize("question", QUESTIONS, ids=lambda row: f"{row[1]}-{row[3].split()[1]}")
def test_the_verdict_is_that_of_the_source(judge: Judge, question: list[str]) -> None:
    assert judge(manifest(*question[1:5])).state == question[0]


@pytest.mark.parametrize(
    ("capability", "section", "fields", "client"),
    [
        ("DurableWrite", "datastores", "technology: acmedb", ""),
        ("ReadYourWrites", "datastores", "nodes: 3", ""),
        ("Integrity", "datastores", "technology: postgresql", ""),
        ("PerKeyOrder", "datastores", "technology: postgresql", ""),
        ("HighAvailability", "datastores", "technology: postgresql", ""),
        ("DurableWrite", "datastores", "technology: postgresql, settings: {lazy_flush: true}", ""),
        ("ReadYourWrites", "datastores", "technology: spanner", "staleReads: true"),
        ("PerKeyOrder", "brokers", "technology: kafka@3.9, topics: {work: {partitions: 4}}", ""),
        ("AtLeastOnceDelivery", "brokers", "technology: rabbitmq, topics: {work: {}}", ""),
    ],
)
def test_what_is_not_known_is_not_judged(judge: Judge, capability: str, section: str, fields: str, client: str) -> None:
    text = manifest(capability, section, fields, client)
    assert judge(text).state == "not known"
    assert "CAP010" in [group.code for group in lint(text, select=("CAP010",)).not_evaluated]


@pytest.mark.parametrize(
    ("capability", "fields"),
    [
        ("SerializableTransaction", "technology: oracle, consistency: serializable"),
        (
            "SerializableTransaction",
            "technology: mysql, consistency: serializable, settings: {isolation: READ-COMMITTED}",
        ),
        ("DurableWrite", "technology: postgresql, durability: {acknowledged_after: fsync}, settings: {fsync: 'off'}"),
        ("DurableWrite", "technology: valkey, nodes: 3, failover: {automatic: true}, replication: {mode: sync}"),
        ("DurableWrite", "nodes: 2, failover: {automatic: true}, replication: {mode: async}, rpo: 1m"),
        ("ExactlyOnceEffect", "technology: postgresql, nodes: 2, replication: {mode: multi-leader}"),
    ],
)
def test_a_stronger_word_does_not_give_a_guarantee(judge: Judge, capability: str, fields: str) -> None:
    assert judge(manifest(capability, "datastores", fields)).state == "broken"


@pytest.mark.parametrize(("redrive", "state"), [("true", "broken"), ("false", "holds"), ("", "not known")])
def test_a_dead_letter_is_out_of_order_once_it_is_put_back(judge: Judge, redrive: str, state: str) -> None:
    fields = "technology: kafka@3.9, topics: {work: {key: id, dead_letter: bus/dead}, dead: {}}"
    text = manifest("PerKeyOrder", "brokers", fields)
    assert judge(text.replace("dedupe: natural", f"redrive: {redrive}") if redrive else text).state == state


def test_of_two_clients_the_worse_counts(judge: Judge) -> None:
    fields = "technology: service-bus, topics: {work: {}}"
    text = manifest("AtLeastOnceDelivery", "brokers", fields, "receiveMode: PeekLock")
    assert judge(text.replace("replicas: 3", "settings: {receiveMode: ReceiveAndDelete}")).state == "broken"


@pytest.mark.parametrize(
    ("capability", "technology", "first", "access", "state"),
    [
        ("ReadYourWrites", "dynamodb", "ConsistentRead: true", "read", "broken"),
        ("LinearizableWrite", "dynamodb", "ConsistentRead: true", "read", "broken"),
        ("ReadYourWrites", "dynamodb", "ConsistentRead: true", "write", "holds"),
        ("ReadYourWrites", "elasticsearch", "refresh: wait_for", "write", "broken"),
        ("ReadYourWrites", "elasticsearch", "refresh: wait_for", "read", "holds"),
        ("SerializableTransaction", "postgresql", "default_transaction_isolation: serializable", "write", "broken"),
    ],
)
def test_a_client_that_states_nothing_has_the_default(
    judge: Judge, capability: str, technology: str, first: str, access: str, state: str
) -> None:
    text = manifest(capability, "datastores", f"technology: {technology}", first)
    second = f"access: read}}, api]\n  api: {{calls: [{{to: data, access: {access}}}]}}"
    assert judge(text.replace("access: read}]", second)).state == state


def test_each_consumer_needs_the_setting(judge: Judge) -> None:
    text = manifest("PerKeyOrder", "brokers", "technology: nats, mode: jetstream, topics: {work: {}}")
    text = text.replace("replicas: 3", "settings: {max_ack_pending: 1}")
    assert judge(text).state == "holds"
    assert judge(text.replace("  worker:", "  mailer: {consumes: [bus/work]}\n  worker:")).state == "broken"


def test_one_instance_keeps_its_own_session(judge: Judge) -> None:
    text = manifest("ReadYourWrites", "datastores", "technology: cosmos-db")
    assert judge(text.replace("settings: {}", "replicas: 1")).state == "holds"


@pytest.mark.parametrize(
    ("consume", "state"),
    [
        ("lease: 10m, dedupe: {by: id, ttl: 1m}", "broken"),
        ("lease: 10m, max_deliveries: 5, dedupe: {by: id, ttl: 1h}", "holds"),
        ("lease: 10m, dedupe: {by: id, ttl: 1h}", "not known"),
        ("dedupe: {by: id, ttl: 7d}", "holds"),
    ],
)
def test_an_id_is_kept_for_as_long_as_its_message_can_come(judge: Judge, consume: str, state: str) -> None:
    text = manifest("ExactlyOnceEffect", "brokers", "technology: pubsub, topics: {work: {retention: 7d}}")
    assert judge(text.replace("dedupe: natural", consume)).state == state


@pytest.mark.parametrize(("ttl", "state"), [("1m", "broken"), ("5m", "not known"), ("1d", "holds")])
def test_a_key_is_kept_for_as_long_as_its_write_is_retried(judge: Judge, ttl: str, state: str) -> None:
    call = f"timeout: 30s, retries: 3, idempotency: {{key: id, ttl: {ttl}}}"
    text = manifest("ExactlyOnceEffect", "datastores", "technology: postgresql")
    assert judge(text.replace("idempotency: compare-and-set", call)).state == state


def decided_by_a_setting() -> Iterator[tuple[str, Guarantee]]:
    catalogue = Catalogue()
    for slug in catalogue.slugs():
        technology = catalogue.technology(slug)
        assert technology is not None
        for guarantee in technology.guarantees if {"datastore", "broker"} & set(technology.kinds) else ():
            is_simple = not (guarantee.given or guarantee.when or guarantee.where or guarantee.condition.versions)
            if guarantee.key and is_simple and guarantee.to != "replica-reads":
                yield slug, guarantee


def with_settings(slug: str, guarantee: Guarantee, settings: dict[str, str], topic: str = "") -> str:
    fields = f"technology: {slug}, nodes: 3, settings: {json.dumps(settings)}"
    fields += f", mode: {guarantee.condition.mode}" if guarantee.condition.mode else ""
    if guarantee.to in ("reads", "writes", "failovers"):
        fields += ", failover: {automatic: true}" if guarantee.to == "failovers" else ""
        text = manifest(guarantee.gives, "datastores", fields)
        return text if guarantee.gives == "ExactlyOnceEffect" else text.replace(", idempotency: compare-and-set", "")
    topic += ", dead_letter: bus/dead" if guarantee.to == "dead-letters" else ""
    text = manifest(guarantee.gives, "brokers", f"{fields}, topics: {{work: {{key: id{topic}}}, dead: {{}}}}")
    return (
        text if guarantee.key == "publisher_confirms" else text.replace("{to: bus/work}", "{to: bus/work, acks: all}")
    )


@pytest.mark.tier("ci")
def test_each_remedy_that_sets_a_value_gives_the_guarantee(judge: Judge) -> None:
    failed, tried = [], 0
    for slug, guarantee in decided_by_a_setting():
        settings = {str(guarantee.key): "none" if "*" in guarantee.kept_by else "wrong"}
        remedies = " ".join(hop.remedy for hop in judge(with_settings(slug, guarantee, settings)).hops)
        if "has no setting" in remedies:
            continue
        settings |= dict.fromkeys(re.findall(r"`([\w.-]+)`\.(?: |$)", remedies), "first")
        settings |= dict(re.findall(r"`([\w.-]+)` to `([^`]+)`", remedies))
        for mapping in re.findall(r"`settings: (\{[^`]+\})`", remedies):
            settings |= yaml.load(mapping.replace("VALUE", "first"), yaml.BaseLoader)
        topic = "".join(f", {field}" for field in re.findall(r"`(delivery: [\w-]+)`", remedies))
        tried += 1
        if (after := judge(with_settings(slug, guarantee, settings, topic))).state != "holds":
            failed.append((slug, guarantee.gives, guarantee.key, [(hop.because, hop.needs) for hop in after.hops]))
    assert not failed, "\n".join(map(str, failed))
    assert tried > 100


def test_obligations_shows_each_hop_with_its_setting() -> None:
    found = json.loads(CliRunner().invoke(command, [str(EXAMPLE), "--format", "json"]).stdout)["guarantees"]
    assert [(row["state"], row["capability"]) for row in found] == [
        ("broken", "DurableWrite"),
        ("not known", "PerKeyOrder"),
        ("holds", "ReadYourWrites"),
    ]
    assert found[0]["hops"][0]["path"] == "datastores.orders.settings.synchronous_commit"
    assert found[1]["hops"][0]["needs"] == ["brokers.bus.topics.placed.settings.SequenceNumberForOrdering"]
    assert "Guarantees: 1 broken, 1 not known, 1 holds." in CliRunner().invoke(command, [str(EXAMPLE)]).stdout
