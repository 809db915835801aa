"""Migrations of an ordinary system: with care each passes, and no forgotten safeguard passes unnamed."""

from __future__ import annotations

from typing import NamedTuple

import pytest

from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

BACKUP = ", backup: {every: 1d, retention: 14d}"
CLUSTER = "nodes: 2, zones: [a, b], replication: sync, failover: {automatic: true, time: 1m}"
KEY = ", idempotency: {key: order_id}"
RETRIES = "retries: {attempts: 2, backoff: exponential, base: 100ms, jitter: full}"
DEAD_LETTERS = ", dead_letter: mq/failed"
PAY = f"      - {{to: cards, access: write, timeout: 4s, {RETRIES}{KEY}, in: [buy]}}\n"
SAVE = "      - {to: orders, access: write, timeout: 1s, pool: 10, in: [buy]}\n"
PUBLISH = "    publishes: [{to: mq/placed, via: outbox, acks: all, in: [buy]}]\n"
CATALOG = "      - {to: catalog, access: read, timeout: 800ms}\n"
REVIEWS = "      - {to: reviews, access: read, timeout: 800ms, in: [browse]}\n"
ORDERS = f"  orders: {{technology: postgresql@16, {CLUSTER}{BACKUP}}}\n"
PRODUCTS = f"  products: {{technology: postgresql@16, {CLUSTER}{BACKUP}}}\n"
STARS = "  stars: {technology: postgresql@16, nodes: 1, backup: {every: 6h, retention: 30d}}\n"
READ_STARS = "      - {to: stars, access: read, timeout: 400ms, pool: 5}\n"
READ_PRODUCTS = "      - {to: products, access: read, timeout: 500ms, pool: 5}\n"
REVIEWS_SERVICE = f"  reviews:\n    replicas: 2\n    zones: [a, b]\n    calls:\n{READ_STARS}"
RABBIT = "technology: rabbitmq, nodes: 3, zones: [a, b, c]"
TOPICS = "placed: {replication_factor: 3}, shipped: {replication_factor: 3}, failed: {replication_factor: 3}"
SHOP = f"""\
archlint: 1
system: {{name: shop}}
flows:
  browse: {{entry: web, peak: 150/s, slo: 99.5%}}
  buy: {{entry: web, peak: 10/s, slo: 99.5%}}
services:
  web:
    replicas: 4
    zones: [a, b, c]
    calls:
{CATALOG}{REVIEWS}{SAVE}{PAY}{PUBLISH}\
  catalog:
    replicas: 3
    zones: [a, b]
    calls:
      - {{to: pages, access: read, timeout: 50ms, required: false}}
{READ_PRODUCTS}{REVIEWS_SERVICE}\
  packer:
    replicas: 2
    consumes: [{{from: mq/placed, dedupe: {{by: order_id}}, max_deliveries: 5{DEAD_LETTERS}}}]
    calls: [{{to: orders, access: write, timeout: 2s, pool: 5, idempotency: natural}}]
    publishes: [{{to: mq/shipped, via: outbox}}]
  mailer:
    replicas: 2
    consumes: [{{from: mq/shipped, dedupe: natural, max_deliveries: 3{DEAD_LETTERS}}}]
    calls: [{{to: mail, access: write, timeout: 5s, idempotency: none}}]
datastores:
{ORDERS}{PRODUCTS}{STARS}\
caches:
  pages: {{technology: redis, nodes: 2, replication: async, backed_by: products, hit_ratio: 90%, ttl: 5m}}
brokers:
  mq: {{{RABBIT}, topics: {{{TOPICS}}}}}
externals:
  cards: {{technology: stripe, duplicates: harmful}}
  mail: {{technology: sendgrid}}
"""


class Migration(NamedTuple):
    """The careful edits, and what may be forgotten after them: a text, what is left of it, and who says so.

    A finding on the lost field `stops` the change, or the report only `names` it.
    """

    edits: list[tuple[str, str]]
    stops: tuple[tuple[str, str], ...] = ()
    names: tuple[tuple[str, str], ...] = ()


def service(name: str, *lines: str) -> tuple[str, str]:
    return "  packer:\n", f"  {name}:\n    replicas: 5\n    zones: [b, c]\n{''.join(lines)}  packer:\n"


def store(name: str, fields: str) -> tuple[str, str]:
    return "caches:\n", f"  {name}: {{{fields}{NEW_BACKUP}}}\ncaches:\n"


def ledger(fields: str) -> list[tuple[str, str]]:
    return [(ORDERS, ""), ("to: orders", "to: ledger"), store("ledger", fields)]


NEW_BACKUP = ", backup: {every: 12h, retention: 35d}"
NO_BACKUP = (NEW_BACKUP, "backup")
NO_KEY = (KEY, "idempotency")
NO_REPLICAS = ("    replicas: 5\n", "replicas")
NO_OUTBOX = (", via: outbox", "via")
NO_DEAD_LETTERS = (", dead_letter: bus/failed", "dead_letter")
HOP = "      - {to: %s, access: write, timeout: 12s, in: [buy]}\n"
NO_TIMEOUT_OF_HOP = (", timeout: 12s", "timeout")
CALLS = "    calls:\n"
ON_BUS = [("mq/", "bus/"), ("  mq:", "  bus:")]
WITHOUT_COPIES = ("{replication_factor: 3}", "{retention: 4d}")
MIGRATIONS = {
    "MySQL": Migration(ledger(f"technology: mysql@8, {CLUSTER}"), (NO_BACKUP,)),
    "Aurora": Migration(ledger("technology: aurora-postgresql, nodes: 4"), (NO_BACKUP, (", nodes: 4", "nodes"))),
    "DynamoDB": Migration(ledger("technology: dynamodb, partition_key: order_id"), (NO_BACKUP,)),
    "Cosmos DB": Migration(ledger("technology: cosmos-db, partition_key: order_id"), (NO_BACKUP,)),
    "CockroachDB": Migration(ledger("technology: cockroachdb, nodes: 3, zones: [a, b, c]"), (NO_BACKUP,)),
    "an unknown database": Migration(ledger(f"technology: ourdb, {CLUSTER}"), (NO_BACKUP,)),
    "a single node stays one": Migration(
        [(STARS, ""), ("to: stars", "to: ratings"), store("ratings", "technology: mongodb, nodes: 1")], (NO_BACKUP,)
    ),
    "the old database stays": Migration(
        [("to: stars", "to: ratings"), store("ratings", "technology: mysql, nodes: 1")], names=(NO_BACKUP,)
    ),
    "another cache": Migration(
        [("pages", "hot"), ("redis, nodes: 2", "elasticache, nodes: 2")],
        ((" nodes: 2, replication: async,", "nodes"),),
    ),
    "a cache without copies": Migration(
        [("pages", "hot"), ("redis, nodes: 2, replication: async", "memcached, nodes: 4")], ((" nodes: 4,", "nodes"),)
    ),
    "SQS": Migration(
        [*ON_BUS, (RABBIT, "technology: sqs"), WITHOUT_COPIES, (" acks: all,", "")], (NO_DEAD_LETTERS, NO_OUTBOX)
    ),
    "Pub/Sub with other names": Migration(
        [*ON_BUS, (RABBIT, "technology: pubsub"), WITHOUT_COPIES, ("placed", "new-orders"), ("shipped", "sent")],
        (NO_DEAD_LETTERS,),
        ((", dedupe: {by: order_id}", "dedupe"),),
    ),
    "Kafka": Migration(
        [*ON_BUS, ("rabbitmq", "kafka"), ("factor: 3", "factor: 3, min_insync_replicas: 2, partitions: 6")],
        (NO_DEAD_LETTERS, NO_OUTBOX),
        (("replication_factor: 3, ", "replication_factor"),),
    ),
    "one queue leaves its broker": Migration(
        [
            (f"3{DEAD_LETTERS}", "3, dead_letter: bus/failed"),
            ("mq/shipped", "bus/shipped"),
            (" shipped: {replication_factor: 3},", ""),
            ("externals:", "  bus: {technology: sqs, topics: {shipped: {}, failed: {retention: 14d}}}\nexternals:"),
        ],
        (NO_DEAD_LETTERS,),
    ),
    "another payment provider": Migration(
        [("cards", "psp"), ("stripe", "adyen")], (NO_KEY, (", timeout: 4s", "timeout"))
    ),
    "the old provider stays": Migration(
        [("to: cards", "to: psp"), ("  mail:", "  psp: {technology: adyen, duplicates: harmful}\n  mail:")],
        (NO_KEY, (", timeout: 4s", "timeout")),
    ),
    "another mail provider": Migration(
        [("to: mail", "to: ses"), ("mail: {technology: sendgrid}", "ses: {technology: ses}")],
        names=((", timeout: 5s", "timeout"),),
    ),
    "a service for payments": Migration(
        [(PAY, HOP % "payer"), service("payer", CALLS, PAY.replace(", in: [buy]", ""))],
        (NO_KEY,),
        (NO_REPLICAS, NO_TIMEOUT_OF_HOP),
    ),
    "a service for orders": Migration(
        [(SAVE + PAY + PUBLISH, HOP % "checkout"), service("checkout", CALLS, SAVE, PAY, PUBLISH)],
        (NO_KEY, NO_OUTBOX),
        (NO_REPLICAS, NO_TIMEOUT_OF_HOP),
    ),
    "a flow gets its own service and store": Migration(
        [
            ("buy: {entry: web", "buy: {entry: checkout"),
            (SAVE + PAY + PUBLISH, ""),
            service("checkout", CALLS, SAVE.replace("orders", "sales"), PAY, PUBLISH),
            store("sales", f"technology: mysql, {CLUSTER}"),
        ],
        (NO_KEY,),
        (NO_BACKUP, NO_REPLICAS),
    ),
    "a service becomes two": Migration(
        [
            (CATALOG, CATALOG.replace("catalog", "prices") + CATALOG.replace("catalog", "texts")),
            ("  catalog:", "  texts:"),
            service("prices", CALLS, READ_PRODUCTS.replace("500ms", "450ms")),
        ],
        names=(NO_REPLICAS, (", timeout: 450ms", "timeout")),
    ),
    "a split that removes nothing": Migration(
        [
            (SAVE, SAVE + HOP % "returns"),
            service("returns", CALLS, SAVE.replace("orders", "parcels")),
            store("parcels", f"technology: mysql, {CLUSTER}"),
        ],
        names=(NO_BACKUP, NO_REPLICAS, NO_TIMEOUT_OF_HOP),
    ),
    "a store becomes two": Migration(
        [
            (ORDERS, ORDERS.replace("orders", "sales")),
            (SAVE, SAVE.replace("orders", "sales")),
            ("to: orders", "to: parcels"),
            store("parcels", f"technology: postgresql@16, {CLUSTER}"),
        ],
        names=(NO_BACKUP,),
    ),
    "two services become a new one": Migration(
        [
            (CATALOG + REVIEWS, CATALOG.replace("catalog", "content")),
            (REVIEWS_SERVICE, ""),
            ("  catalog:\n    replicas: 3\n", "  content:\n    replicas: 5\n"),
            (READ_PRODUCTS, READ_PRODUCTS + READ_STARS.replace("}", ", in: [browse]}")),
        ],
        (NO_REPLICAS,),
        ((", timeout: 400ms", "timeout"),),
    ),
    "a worker joins another": Migration(
        [
            (SHOP[SHOP.index("  mailer:") : SHOP.index("datastores:")], ""),
            ("failed}]", "failed}, {from: mq/shipped, dedupe: natural, dead_letter: mq/failed, max_deliveries: 3}]"),
            ("natural}]", "natural, in: [mq/placed]}, {to: mail, access: write, timeout: 5s, in: [mq/shipped]}]"),
            ("via: outbox}]", "via: outbox, in: [mq/placed]}]"),
        ],
        ((" dead_letter: mq/failed,", "dead_letter"),),
        ((", timeout: 5s", "timeout"),),
    ),
    "two stores become a new one": Migration(
        [
            (ORDERS + PRODUCTS, ""),
            ("orders", "main"),
            ("products", "main"),
            store("main", f"technology: mysql@8, connections: 400, {CLUSTER}"),
        ],
        (NO_BACKUP,),
    ),
    "a store joins another": Migration(
        [(STARS, ""), ("to: stars", "to: products")], names=((", timeout: 400ms", "timeout"),)
    ),
}
CARELESS = [
    pytest.param(name, text, field, (text, field) in migration.stops, id=f"{name}-{field}")
    for name, migration in MIGRATIONS.items()
    for text, field in (*migration.stops, *migration.names)
]


def migrate(name: str, *forgotten: tuple[str, str]) -> None:
    text = SHOP
    for old, new in (*MIGRATIONS[name].edits, *forgotten):
        assert old in text
        text = text.replace(old, new)
    commit({"archlint.yaml": SHOP})
    write({"archlint.yaml": text})


@pytest.mark.parametrize("name", MIGRATIONS)
def test_a_careful_migration_passes(gate, name):
    migrate(name)
    assert [finding["message"] for finding in gate("--allow-new-ignores")] == []


@pytest.mark.parametrize(("name", "text", "field", "stops"), CARELESS)
def test_a_forgotten_safeguard_is_named(archlint, name, text, field, stops):
    migrate(name, (text, ""))
    result = archlint("check", "--new-since", "HEAD", "--fail-on", "warning", "--allow-new-ignores")
    assert f"`{field}` on" in " ".join(result.out.split()) or f"(`{field}:" in result.out, result.out + result.err
    assert result.code == 1 or not stops, result.out
