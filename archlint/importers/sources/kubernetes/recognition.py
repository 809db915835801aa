"""Recognises the technology of a pod's main container: by its image, or by the port and name of a known server."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.operations.support import is_release
from archlint.importers.drafting.technologies import KnownTechnology, Names, names_a_pooler, of_image, of_slug
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.products import identifying_names
from archlint.production.containers import image_name
from archlint.production.parts import Origin, Part

_SENTINEL_WORDS = frozenset({"--sentinel", "redis-sentinel", "valkey-sentinel"})
_CLIENTS = re.compile(
    r"(?:.*/)?(?:psql|pg_\w+|mysql|mysqldump|mysqladmin|mongo|mongosh|mongodump|mongorestore|redis-cli|redis-benchmark|"
    r"redis-sentinel|cqlsh|nodetool|clickhouse-client|rabbitmqadmin|kafka-\w+-perf-test(?:\.sh)?|kafka-topics(?:\.sh)?|"
    r"etcdctl|mc|mongos)"
)
_IDLE = re.compile(
    r"(?:\S*sh -\w*c (?:-- )?)?(?:while (?:true|:) ?; do )?(?:exec )?"
    r"(?:\S*/)?(?:sleep \w+|tail -f /dev/null)(?: ?; done)?;?"
)
_COMPANION_IMAGE = re.compile(
    r"exporter|proxy|router|operator|admin|dashboard|client|backup|migrat|console|commander|balancer|\bui\b|"
    r"redis-?insight"
)
"""Words in the image names of tools that run next to a server."""
_DATA_FOLDERS = {
    "/var/lib/postgresql": "postgresql",
    "/var/lib/mysql": "mysql",
    "/data/db": "mongodb",
    "/var/lib/cassandra": "cassandra",
    "/var/lib/rabbitmq": "rabbitmq",
}
"""A container that mounts one of these and has a server's port is the server, even if its image is `admin-db`."""
_WITHOUT_DATA = ("mongos", "vtctld", "vtorc")
"""Routers and controllers that run from the image of their store."""
_STORE = re.compile(r"(?:^|[-_])(?:db|database|sql)$")
"""Names of containers that hold a store of some kind."""
_BUILT_ON = re.compile(r":(\d{1,2}\.\d{1,2}(?:\.\d{1,3})?)-v?\d{1,3}\.\d")
_PORTS: Mapping[int, tuple[tuple[str, str], ...]] = frozendict(
    {
        3306: (("mariadb", "mariadb"), ("mysql", "mysql")),
        5432: (("postgres", "postgresql"), ("pgsql", "postgresql"), ("timescale", "postgresql")),
        27017: (("mongo", "mongodb"),),
        6379: (("valkey", "valkey"), ("keydb", "keydb"), ("redis", "redis")),
        11211: (("memcache", "memcached"),),
        9092: (("kafka", "kafka"),),
        5672: (("rabbit", "rabbitmq"), ("amqp", "rabbitmq")),
        9042: (("scylla", "scylladb"), ("cassandra", "cassandra"), ("cql", "cassandra")),
        9200: (("opensearch", "opensearch"), ("elasticsearch", "elasticsearch")),
        9300: (("opensearch", "opensearch"), ("elasticsearch", "elasticsearch")),
        2181: (("zookeeper", "zookeeper"),),
        2379: (("etcd", "etcd"),),
        26257: (("cockroach", "cockroachdb"),),
        4222: (("nats", "nats"),),
        8123: (("clickhouse", "clickhouse"),),
        7687: (("neo4j", "neo4j"), ("bolt", "neo4j")),
    }
)
"""Ports of known servers, each with the words that confirm it and the technology that each word means."""


class ContainerTechnology(Struct, frozen=True):
    """The technology that a container runs, and the origin of the evidence."""

    technology: KnownTechnology
    origin: Origin


def names_of(name: str, main: Part, repositories: Sequence[Repository]) -> Names:
    """Return the workload name and the image that may identify a known product."""
    names = Names(name, main["image"].text() or "")
    return identifying_names(names, _command_words(main), _ports(main), repositories)


def _command_words(main: Part) -> list[str]:
    return [word for key in ("command", "args") for part in main[key].each() for word in (part.text() or "").split()]


def _ports(main: Part) -> list[int | None]:
    return [port["containerPort"].integer() for port in main["ports"].each()]


def recognise_technology(main: Part, image: str) -> ContainerTechnology | None:
    """Return the known technology that a container runs; None if it is unknown, idle, or only a client of a store.

    `image` is the image that identifies it: its own, or the base of one that the repository builds.
    """
    if is_idle(main) or main["name"].text() in _WITHOUT_DATA:
        return None
    technology = of_image(image, _ports(main))
    if technology is None:
        return _technology_by_port(main) or _technology_by_data_folder(main)
    command = main["command"][0].text() or main["args"][0].text() or ""
    return (
        None
        if _CLIENTS.fullmatch(command) or is_sentinel(main)
        else ContainerTechnology(technology, main["image"].origin)
    )


def is_idle(main: Part) -> bool:
    """Return whether a container only sleeps, so that people can open a shell in it."""
    return _IDLE.fullmatch(" ".join(_command_words(main))) is not None


def is_sentinel(main: Part) -> bool:
    """Return whether a container is a Redis Sentinel, which has the image of Redis but holds no data."""
    words = [part.text() for key in ("command", "args") for part in main[key].each()]
    switches = (variable for variable in main["env"].each() if variable["name"].text() == "SENTINEL")
    is_named = main["name"].text() == "sentinel" or not _SENTINEL_WORDS.isdisjoint(words)
    return is_named or any(variable["value"].flag() for variable in switches)


def _technology_by_port(main: Part) -> ContainerTechnology | None:
    """Return the server that a well-known port suggests and a name confirms, such as 5432 and `postgres`, or None."""
    has_data = bool(_mounted_data_folders(main))
    names = (image_name(main), main["name"].text() or "", main["command"][0].text() or "")
    is_pooler = names_a_pooler(*names) or "odyssey" in names or _configures_a_pool(main)
    # Poolers, exporters and admin tools use the server's port or name too, but don't mount its data folder.
    if not has_data and (is_pooler or _COMPANION_IMAGE.search(image_name(main))):
        return None
    for port in main["ports"].each():
        candidates = _PORTS.get(port["containerPort"].integer() or 0)
        if candidates is None:
            continue
        hints = " ".join(_name_hints(main, port)).lower()
        if _STORE.search(main["name"].text() or "") and not any(word in hints for word, _ in candidates):
            # The container is only named like a database, so assume the usual server for this port.
            usual_server, _ = candidates[-1]
            hints = usual_server
        for word, slug in candidates:
            if word in hints and (technology := of_slug(slug)) is not None:
                origin = port["containerPort"].origin.noted(f"inferred from its port and the word `{word}`")
                version = _version_built_on(slug, main)
                return ContainerTechnology(
                    replace(technology, version=version), main["image"].origin if version else origin
                )
    return None


def _technology_by_data_folder(main: Part) -> ContainerTechnology | None:
    """Return the server whose data folder a container mounts, if it is named like a database and has no ports."""
    if main["ports"] or main["command"] or not _STORE.search(main["name"].text() or ""):
        return None
    for slug, path in _mounted_data_folders(main):
        if not _COMPANION_IMAGE.search(image_name(main)) and (technology := of_slug(slug)):
            return ContainerTechnology(technology, path.origin.noted("inferred from its name and data folder"))
    return None


def _mounted_data_folders(main: Part) -> list[tuple[str, Part]]:
    """Return (technology, mount path) for each mount at or below a known data folder, such as `/var/lib/mysql`."""
    paths = [mount["mountPath"] for mount in main["volumeMounts"].each()]
    return [
        (slug, path)
        for path in paths
        for folder, slug in _DATA_FOLDERS.items()
        if f"{path.text()}/".startswith(f"{folder}/")
    ]


def _configures_a_pool(main: Part) -> bool:
    """Return whether a container has variables of a connection pooler, which a server does not have."""
    names = (variable["name"].text() or "" for variable in main["env"].each())
    return any(name.endswith(("POOL_MODE", "MAX_CLIENT_CONN", "BACKEND_NODES")) for name in names)


def _version_built_on(slug: str, main: Part) -> str | None:
    """Return the server's version from an image tag such as `6.8.9-2.1.0`, if the server had that release."""
    match = _BUILT_ON.search(main["image"].text() or "")
    return match[1] if match and is_release(slug, match[1]) else None


def _name_hints(main: Part, port: Part) -> Iterator[str]:
    """Yield the texts that may name a server: image, names of container, port and variables, and data folders."""
    yield image_name(main)
    yield main["name"].text() or ""
    yield port["name"].text() or ""
    for variable in main["env"].each():
        yield variable["name"].text() or ""
    for mount in main["volumeMounts"].each():
        if (path := mount["mountPath"].text() or "").endswith("/data"):
            yield path
