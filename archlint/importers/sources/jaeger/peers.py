"""Finds the target of a span when the target sends no spans: a store, a broker or another named peer."""

from __future__ import annotations

import re
from typing import Literal

from msgspec import Struct

from archlint.importers.drafting.addresses import named_hosts
from archlint.importers.drafting.draft import Section
from archlint.importers.drafting.observed import is_bare_address
from archlint.importers.drafting.technologies import of_slug, slug_of
from archlint.importers.sources.jaeger.spans import Span

_EMBEDDED_DATABASES = frozenset({"sqlite", "h2", "hsqldb", "hsql", "derby", "duckdb", "leveldb", "rocksdb", "bbolt"})
"""Databases that run inside the program."""
_GENERIC_SYSTEMS = frozenset({"other_sql", "other", "sql", "jdbc", "jms", "unknown"})
_PUBLISH = frozenset({"publish", "create", "send"})
_CONSUME = frozenset({"receive", "process", "deliver", "poll"})
_SQL_WRITES = frozenset(
    {
        "insert", "update", "delete", "merge", "replace", "upsert", "create", "alter", "drop", "truncate", "set",
        "hset", "hmset", "setex", "setnx", "del", "incr", "incrby", "decr", "lpush", "rpush", "sadd", "zadd", "expire",
        "putitem", "updateitem", "deleteitem", "batchwriteitem", "findandmodify", "bulkwrite", "index", "bulk",
    }
)  # fmt: skip
_MESSAGING = ("producer", "consumer")
_HTTP_WRITES = frozenset({"put", "patch", "delete"})
_HOSTS = ("server.address", "net.peer.name", "peer.hostname", "http.host", "net.sock.peer.name", "peer.address")


class Peer(Struct, frozen=True):
    """The target of a span.

    `system` is a technology's slug or the span's name for the system, and empty for other peers. `host` is None if the
    span has no host or only an IP address.
    """

    kind: Literal["store", "broker", "other"]
    system: str
    name: str | None
    host: str | None
    database: str | None = None

    @property
    def section(self) -> Section:
        """Return the section of the manifest that the peer belongs in."""
        technology = of_slug(self.system) if self.system else None
        if self.kind == "other":
            return "services"
        if self.kind == "broker":
            return "brokers"
        return "caches" if technology is not None and technology.section == "caches" else "datastores"

    @property
    def technology(self) -> str | None:
        """Return the slug of the peer's technology, or None if it is unknown or belongs in another section."""
        kind = of_slug(self.system) if self.system else None
        return kind.slug if kind is not None and kind.section == self.section else None


class Message(Struct, frozen=True):
    """A message that a span publishes or consumes, with its broker and topic."""

    broker: Peer
    topic: str
    publishes: bool
    group: str | None


def host_of(span: Span) -> str | None:
    """Return the host name that a span calls, without its port. Return None for an IP address."""
    cluster = (span.tag("upstream_cluster.name", "upstream_cluster") or "").split("|")
    if len(cluster) == 4:  # Istio's `direction|port|subset|host`
        return cluster[3] or None
    url = span.tag("http.url", "url.full")
    candidates = [span.tags.get(key) for key in _HOSTS]
    if url and "://" in url:
        candidates.append(url)
    for text in candidates:
        for address in named_hosts(text or ""):  # the first address decides
            return None if is_bare_address(address.host) else address.host.lower()
    return None


def peer_of(span: Span) -> Peer | None:
    """Return the target of a span, or None if the span names none or calls an embedded database.

    For a producer or consumer span, return only its broker.
    """
    database = span.tag("db.namespace", "db.name", "db.instance")
    system = (span.tag("db.system.name", "db.system", "db.type") or "").lower()
    if system in _EMBEDDED_DATABASES:
        return None
    if system or span.tag("sql.query"):
        return Peer("store", _technology_slug(system), _peer_service_name(span), host_of(span), database)
    name = _peer_service_name(span)
    host = host_of(span)
    if span.kind in _MESSAGING:
        known_broker = of_slug(name or "")
        if known_broker is None or known_broker.section != "brokers":
            return None
        return Peer("broker", known_broker.slug, name, host)
    return Peer("other", "", name, host) if name or host else None


def message_of(span: Span) -> Message | None:
    """Return the message that a span publishes or consumes, or None."""
    system = (span.tag("messaging.system") or _system_from_brave_tags(span) or "").lower()
    publishes = _publishes(span)
    if not system or publishes is None:
        return None
    topic = _topic(span)
    if topic is None:
        return None
    broker = Peer("broker", _technology_slug(system), _peer_service_name(span), host_of(span))
    group = span.tag("messaging.consumer.group.name", "messaging.kafka.consumer.group", "messaging.consumer_group")
    return Message(broker, topic, publishes, None if publishes else group)


def _technology_slug(system: str) -> str:
    """Return the slug for a system name of OpenTelemetry or OpenTracing, or "" for a generic name."""
    slug = slug_of("postgresql" if system == "pgx" else system)  # a driver
    return "" if slug in _GENERIC_SYSTEMS else slug


def _system_from_brave_tags(span: Span) -> str | None:
    """Return the messaging system that the tags of Brave, Zipkin's instrumentation, show, or None."""
    tags = {"kafka.topic": "kafka", "rabbit.queue": "rabbitmq", "rabbit.routing_key": "rabbitmq"}
    tags |= {"jms.queue": "jms", "jms.topic": "jms"}
    return next((system for key, system in tags.items() if span.tag(key)), None)


def _peer_service_name(span: Span) -> str | None:
    name = span.tag("peer.service")
    return None if name is None or is_bare_address(name) or name.lower() == "unknown" else name


def _publishes(span: Span) -> bool | None:
    """Return True if a span publishes, False if it consumes, and None if it does neither."""
    operation = span.tag("messaging.operation.type", "messaging.operation", "messaging.operation.name") or ""
    if operation.lower() in _PUBLISH or operation.lower() in _CONSUME:
        return operation.lower() in _PUBLISH
    return {"producer": True, "consumer": False}.get(span.kind)


def _topic(span: Span) -> str | None:
    """Return the name of the span's topic or queue, or None if it is missing or temporary."""
    if any(
        (span.tag(f"messaging.{key}") or "").lower() == "true"
        for key in ("destination.temporary", "destination.anonymous", "temp_destination")
    ):
        return None
    name = span.tag(
        "messaging.destination.template",
        "messaging.destination.name",
        "messaging.destination",
        "message_bus.destination",
        "kafka.topic",
        "rabbit.queue",
        "rabbit.exchange",
        "rabbit.routing_key",
        "jms.queue",
        "jms.topic",
        "messaging.rabbitmq.destination.routing_key",
        "messaging.rabbitmq.routing_key",
    )
    # Reduce a URL or ARN to the queue's name.
    return re.split(r"[/:]", name)[-1] if name and re.match(r"https?://|arn:", name) else name


def writes(span: Span) -> bool:
    """Return whether the span's database statement or HTTP method shows a write."""
    statement = (
        span.tag("db.operation.name", "db.operation", "db.query.text", "db.statement", "sql.query") or ""
    ).split(None, 1)
    method = (span.tag("http.request.method", "http.method") or "").lower()
    return (bool(statement) and statement[0].lower() in _SQL_WRITES) or method in _HTTP_WRITES


def protocol_of(span: Span) -> str | None:
    rpc = span.tag("rpc.system.name", "rpc.system")
    if rpc:
        return rpc.lower()
    http = ("http.method", "http.request.method", "http.url", "url.full")
    return "http" if span.tag(*http) else None
