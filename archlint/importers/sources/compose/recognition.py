"""Recognises what a Compose service is: a service, a store, a broker, a job, or clients that simulate users."""

from __future__ import annotations

import re
from collections.abc import Mapping
from itertools import pairwise

from msgspec import Struct

from archlint.importers.drafting.draft import Section
from archlint.importers.drafting.technologies import (
    KnownTechnology,
    is_load_generator,
    is_namesake,
    names_a_pooler,
    of_image,
    of_slug,
    without_number,
)
from archlint.importers.sources.compose.interpolation import UNKNOWN
from archlint.importers.sources.compose.service import Service
from archlint.knowledge.words import word_list
from archlint.production.dumps import ENGINES_OF_TOOL
from archlint.production.parts import Origin

HOLDS_DATA = ("datastores", "caches", "brokers")

_SERVERS: Mapping[str, str] = frozendict(
    {
        "postgres": "postgresql", "mysqld": "mysql", "mariadbd": "mariadb", "mongod": "mongodb",
        "redis-server": "redis", "valkey-server": "valkey", "etcd": "etcd", "nats-server": "nats",
        "rabbitmq-server": "rabbitmq",
        "memcached": "memcached", "cockroach": "cockroachdb",
    }
)  # fmt: skip
_PROBES: Mapping[str, str] = frozendict(
    {
        "pg_isready": "postgresql", "redis-cli": "redis", "valkey-cli": "valkey", "mysqladmin": "mysql",
        "mongosh": "mongodb", "mongo": "mongodb", "rabbitmq-diagnostics": "rabbitmq", "rabbitmqctl": "rabbitmq",
        "cqlsh": "cassandra", "nodetool": "cassandra", "etcdctl": "etcd", "mariadb-admin": "mariadb",
        "clickhouse-client": "clickhouse", "cypher-shell": "neo4j",
    }
)  # fmt: skip
_DUMPS = frozenset(ENGINES_OF_TOOL)
_CLIENTS = frozenset(
    {
        *_DUMPS, "psql", "pg_restore", "redis-cli", "valkey-cli", "mysql", "mongo", "mongosh", "cqlsh", "etcdctl",
        "rabbitmqadmin", "kafka-topics", "kafka-topics.sh", "kafka-configs", "cub", "rpk", "curl", "wget", "mc", "nats",
    }
)  # fmt: skip
_OPTIONS_WITH_NAME = frozenset({"-h", "--host", "-U", "-u", "--user", "--username", "-d", "--dbname"})
"""Options of clients: `-U postgres` starts no server."""
_BROKER_KEYS: Mapping[str, str] = frozendict(
    {
        "KAFKA_PROCESS_ROLES": "kafka", "KAFKA_ADVERTISED_LISTENERS": "kafka", "KAFKA_CFG_PROCESS_ROLES": "kafka",
        "KAFKA_CFG_ADVERTISED_LISTENERS": "kafka", "KAFKA_CONTROLLER_QUORUM_VOTERS": "kafka",
        "ZOOKEEPER_CLIENT_PORT": "zookeeper", "ZOO_MY_ID": "zookeeper", "ETCD_ADVERTISE_CLIENT_URLS": "etcd",
        "OPENSEARCH_JAVA_OPTS": "opensearch", "ES_JAVA_OPTS": "elasticsearch",
    }
)  # fmt: skip
"""Variables that only a server of the technology reads."""
_STORE_KEYS: Mapping[str, str] = frozendict(
    {
        "MYSQL_ROOT_PASSWORD": "mysql", "MYSQL_ROOT_PASSWORD_FILE": "mysql", "MARIADB_ROOT_PASSWORD": "mariadb",
        "MARIADB_ROOT_PASSWORD_FILE": "mariadb", "MONGO_INITDB_ROOT_USERNAME": "mongodb",
        "MONGO_INITDB_DATABASE": "mongodb", "POSTGRES_HOST_AUTH_METHOD": "postgresql",
        "POSTGRES_INITDB_ARGS": "postgresql", "POSTGRES_PASSWORD": "postgresql", "POSTGRES_DB": "postgresql",
    }
)  # fmt: skip
"""Variables that both servers and their clients get. They decide only if the service is named like a store."""
_STORE_NAME = re.compile(r"(^|[-_.])(db|database|sql|mysql|postgres|postgresql|pg|mongo|mongodb|mariadb)[-_.]?\d*$")
_NOT_A_STORE = frozenset(
    {
        "migrate", "migration", "migrations", "init", "seed", "setup", "backup", "wait", "admin", "ui", "exporter",
        "proxy", "client", "test", "tests", "api",
    }
)  # fmt: skip
_VARIABLE_IMAGE = re.compile(r"\$\{?(\w+?)_(?:IMAGE|IMG)(?:_\w+)?\b")
_COMPANION_WORDS = frozenset(
    {
        "exporter", "proxy", "ui", "manager", "operator", "commander", "insight", "express", "admin", "dashboard",
        "console", "web",
    }
)  # fmt: skip


class Kind(Struct, frozen=True):
    """The manifest section of a service, its technology if it is recognised, and the origin of that evidence."""

    section: Section
    technology: KnownTechnology | None
    origin: Origin


def kind_of(service: Service, is_awaited_to_end: bool) -> Kind:
    """Return the section and technology of a service. `is_awaited_to_end`: another waits for it to complete."""
    if is_awaited_to_end or service.runs_once or _is_a_client_tool(service):
        return Kind("jobs", None, service.origin)
    if is_load_generator(service.key, service.image_text):
        return Kind("clients", None, service.origin)
    if service.spec["provider"]:
        return Kind("externals", None, service.origin)
    recognised = _technology(service)
    if recognised is not None:
        technology, origin = recognised
        return Kind(technology.section, technology, origin)
    if _is_named_as_a_store(service):
        return Kind("datastores", None, service.origin.noted("its name suggests a datastore"))
    return Kind("services", None, service.origin)


def _is_a_client_tool(service: Service) -> bool:
    """Return whether a service runs a client, such as `psql`, from the image of a store.

    A service that is restarted counts only if it makes backups.
    """
    if of_image(service.names.image) is None or service.spec["ports"]:
        return False
    if service.spec["healthcheck"] and not _tests_a_file(service):
        return False
    words = [word.rpartition("/")[2].rstrip(";") for word in service.script]
    # Skip the values of options: `-U postgres` names a user, not the server program.
    programs = {word for before, word in pairwise(["", *words]) if before not in _OPTIONS_WITH_NAME}
    clients = _DUMPS if service.is_restarted else _CLIENTS
    return programs.isdisjoint({*_SERVERS, "server"}) and not programs.isdisjoint(clients)


def _tests_a_file(service: Service) -> bool:
    """Return whether a service's health check only looks for a file, as that of a set-up job does."""
    program = next((word for word in service.health_check_words if word not in ("CMD", "CMD-SHELL")), "")
    return program in ("test", "[", "ls", "cat")


def _technology(service: Service) -> tuple[KnownTechnology, Origin] | None:
    """Return the technology of a service and the origin of the evidence, from its image or other signs; or None."""
    image_origin = service.spec["image"].origin or service.origin
    technology = of_image(service.names.image, service.container_ports())
    if technology is not None:
        is_sentinel = service.words[:1] == ["redis-sentinel"]  # it uses the Redis image, but holds no data
        return None if is_sentinel else (technology, image_origin)
    # An unknown image such as `${POSTGRES_IMAGE}` may still name its technology.
    raw = service.spec["image"].last
    variable = _VARIABLE_IMAGE.match(str(raw.value)) if raw is not None else None
    if variable is not None and service.image_text.startswith(UNKNOWN):
        technology = of_slug(variable[1].lower().replace("_", "-"))
        if technology is not None:
            return technology, image_origin.noted("inferred from the variable name")
    return None if _is_store_proxy(service) else _technology_by_signs(service)


def _is_store_proxy(service: Service) -> bool:
    """Return whether the service is a pooler, proxy or tunnel in front of a store."""
    # Such a service often takes the name of its store, so that the clients keep their address.
    _, image = service.image_owner_and_name
    last_word = re.split(r"[-_.]", image)[-1]
    return names_a_pooler(service.key, image) or last_word in word_list("before a store")


def _technology_by_signs(service: Service) -> tuple[KnownTechnology, Origin] | None:
    """Return the technology that a service's variables, command, health check or, last, its name shows; or None."""
    variables = {key: variable for key, variable in service.environment.items() if variable.is_inline}
    for key, slug in _BROKER_KEYS.items():
        if key in variables:
            return _technology_with_origin(slug, variables[key].origin)
    if service.words:
        command, executable = service.arguments[0]
        program = executable.rpartition("/")[2]
        if program in _SERVERS:
            return _technology_with_origin(_SERVERS[program], command.origin)
    probed = _technology_by_health_check(service)
    if probed is not None:
        return probed
    # A datastore's clients may have the same variables, so these only count together with a datastore's name.
    _, image_name = service.image_owner_and_name
    if _is_named_as_a_store(service) or _STORE_NAME.search(image_name):
        for key, slug in _STORE_KEYS.items():
            if key in variables:
                return _technology_with_origin(slug, variables[key].origin)
    return _technology_by_name(service)


def _technology_by_health_check(service: Service) -> tuple[KnownTechnology, Origin] | None:
    """Return the technology whose client the health check runs against the service's own container, or None."""
    words = [word.rpartition("/")[2] for word in service.health_check_words]
    program = next((word for word in words if word in _PROBES), None)
    if program is None:
        return None
    for flag, host in pairwise(words):
        if flag in ("-h", "--host", "-host") and host not in ("localhost", "127.0.0.1", service.key):
            return None
    return _technology_with_origin(_PROBES[program], service.spec.at("healthcheck", "test").origin or service.origin)


def _technology_by_name(service: Service) -> tuple[KnownTechnology, Origin] | None:
    """Return the store or broker technology that the service is named after, unless its image contradicts that."""
    name = without_number(service.names.workload)
    technology = of_slug(name)
    if technology is None or technology.section not in HOLDS_DATA or is_namesake(name, service.container_ports()):
        return None
    _, image = service.image_owner_and_name
    if image and UNKNOWN not in service.image_text:
        words = set(re.split(r"[-_.]", image))
        # The image must start like the service's name, and not be a companion such as `redis-exporter`.
        if not image.startswith(service.name_words[0][:5]) or words & _COMPANION_WORDS:
            return None
    return _technology_with_origin(technology.slug, service.origin.noted("inferred from its name"))


def _technology_with_origin(slug: str, origin: Origin) -> tuple[KnownTechnology, Origin] | None:
    """Return the technology `slug` together with `origin`, or None if it is not known."""
    technology = of_slug(slug)
    return None if technology is None else (technology, origin)


def _is_named_as_a_store(service: Service) -> bool:
    """Return whether the service's name ends like `db` or `postgres`, and it is not a tool or a proxy."""
    is_pooler = _is_store_proxy(service)
    return (
        bool(_STORE_NAME.search(service.key.lower())) and _NOT_A_STORE.isdisjoint(service.name_words) and not is_pooler
    )
