"""Recognises technologies by their images, names, ports and addresses."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from functools import cache

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Section
from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.generated.known_signs import IMAGES, KINDS, PORTS, RESOURCES, SCHEMES
from archlint.knowledge.words import word_list, words_by_kind

__all__ = ["PORTS", "RESOURCES", "SCHEMES", "KnownTechnology", "of_image", "of_slug", "of_words", "slug_of"]

_SECTIONS: Mapping[str, Section] = frozendict(
    {
        "datastore": "datastores", "cache": "caches", "broker": "brokers", "network": "networks",
        "external": "externals",
    }
)  # fmt: skip
_HOLDS_DATA = ("datastores", "caches", "brokers")

_PROXY_WORDS = re.compile("|".join(word_list("before a store")), re.IGNORECASE)
_AMBIGUOUS_IMAGES = words_by_kind("ambiguous image")
_WORDS = re.compile(r"[a-z0-9]+(?:\.\d+)*")
_SEPARATORS = re.compile(r"[^a-z0-9]+")
_VERSION = re.compile(r"v?(\d+(?:\.\d+){0,2})(?![\d.])")


class KnownTechnology(Struct, frozen=True):
    """A technology: its slug, its version if known, and the section of its instances."""

    slug: str
    section: Section
    version: str | None = None

    @property
    def technology(self) -> str:
        """Return the value for the manifest: `slug@version`, or only the slug."""
        return f"{self.slug}@{self.version}" if self.version else self.slug


def of_image(image: str, ports: Iterable[int | None] = ()) -> KnownTechnology | None:
    """Return the technology that an image such as `docker.io/bitnami/postgresql:16.2` runs, or None."""
    path, version = _split_image(image)
    table = _technologies_by_image()
    parts = path.lower().split("/")
    if is_namesake(path.lower(), ports):
        return None
    for name in ("/".join(parts[-2:]), parts[-1]):
        if name in table:
            slug, section = table[name]
            # The tag of a sample image isn't the technology's version.
            is_example = _EXAMPLE_IMAGES.search(image)
            return KnownTechnology(slug, section, None if is_example else _version_inside(name, image, version))
    return None


def is_namesake(path: str, ports: Iterable[int | None]) -> bool:
    """Return whether an image merely shares its name with a known product, as a team's own `artemis` does.

    It counts as the product only if it has that product's publisher or port.
    """
    *publishers, name = path.removeprefix("docker.io/").split("/")
    if name not in _AMBIGUOUS_IMAGES:
        return False
    # Docker Hub's official images have the implicit publisher `library`.
    publishers_and_ports = {*(publishers or ["library"]), *map(str, ports)}
    return publishers_and_ports.isdisjoint(_AMBIGUOUS_IMAGES[name])


class Names(Struct, frozen=True):
    """The workload name and the image that may show a known product. A name that shows nothing is empty."""

    workload: str
    image: str


class BuiltImage(Struct, frozen=True):
    """What a repository shows about an image that it builds. `base` is empty if its Dockerfile wasn't found."""

    base: str = ""
    command: tuple[str, ...] = ()
    has_own_code: bool = False


def without_number(name: str) -> str:
    """Return a name in lower case and without a trailing number, such as `redis` for `Redis-1`."""
    return re.sub(r"(?:[-_.]|(?<!\d))\d+$", "", name.lower())


def products_named(names: Names) -> list[str]:
    """Return the names of the known products that a workload or its image is named after."""
    path = _split_image(names.image)[0].lower()
    workload = without_number(names.workload)
    products = [path.rpartition("/")[2]] if of_image(path) or is_for_operators("", path) else []
    if of_slug(workload) or is_for_operators(workload):
        products.append(_stem(workload))
    # An exporter is a role, so a team's own is one too.
    return [name for name in products if not name.endswith("exporter")]


def names_of_built(names: Names, built: BuiltImage, command: Sequence[str], ports: Sequence[int | None]) -> Names:
    """Return the names that identify a workload whose image the repository builds.

    A team may give its own program any name, so a product's name needs its base image, port or command as evidence.
    """

    def is_confirmed(product: str) -> bool:
        has_port = any(_is_port_of(product, port) for port in ports)
        return has_port or product in built.base or _is_started(product, command, built)

    workload = names.workload if all(map(is_confirmed, products_named(Names(names.workload, "")))) else ""
    if products_named(Names("", built.base)):
        return Names(workload, built.base)
    return Names(workload, names.image if all(map(is_confirmed, products_named(Names("", names.image)))) else "")


def _is_started(product: str, command: Sequence[str], built: BuiltImage) -> bool:
    """Return whether a workload starts a product that a package installed, such as `redis-server` for `redis`."""
    # A monitor such as Flower runs from the application's image, often through a script like `/start-flower`.
    if product in word_list("monitor of an application") and any(product in argument for argument in command):
        return True
    words = (word for argument in (*command, *built.command) for word in argument.split())
    programs = {word.removeprefix("/usr/bin/").removeprefix("/usr/sbin/") for word in words}
    # Next to a team's own code, a program with the image's name is that code.
    return not built.has_own_code and not programs.isdisjoint((product, f"{product}d", f"{product}-server"))


def _is_port_of(product: str, port: int | None) -> bool:
    """Return whether a port confirms a product. Forks share the port of a store, as MariaDB and Valkey do."""
    technology = of_slug(product)
    is_store = technology is not None and technology.section in _HOLDS_DATA
    return (is_store and port in PORTS) or str(port) in _AMBIGUOUS_IMAGES.get(product, ())


def is_from_vendor(image: str) -> bool:
    """Return whether an image is an official one, or comes from a vendor or from a publisher named after it."""
    path = _split_image(image)[0].lower().removeprefix("docker.io/")
    folder, _, name = path.rpartition("/")
    publisher = folder.rpartition("/")[2] or "library"
    # A build tool such as Skaffold adds the registry and the tag to a bare name.
    is_official = publisher == "library" and image != name
    is_listed = publisher in word_list("publisher of products") or f"{publisher}/{name}" in _technologies_by_image()
    return is_official or is_listed or publisher.startswith(name)


_OWN_VERSIONS = re.compile(
    r"^(cp-zookeeper|spilo|dse-server|dynamodb-local|azure-sql-edge|nats-streaming|spotify/kafka|crunchy-postgres)"
)
"""Images whose tags number the image, not what runs in it."""
_EXAMPLE_IMAGES = re.compile(
    r"(^|/)(google[-_]samples|google_containers|registry\.k8s\.io|k8s\.gcr\.io)/[\w-]+:v\d+$|debezium/kafka:"
)
"""Images of examples and tools, whose tags are their own versions."""
_NUMBER_IN_NAME = re.compile(r"^spilo-(\d+)$")
_NUMBER_IN_TAG = re.compile(r"(?:kafka-|pg|(?<!\d)\d+\.\d+-)(\d+(?:\.\d+){0,2})")
_CONFLUENT = {"8": "4", "7": "3", "6": "2", "5": "2"}
"""Major versions of Confluent Platform and of the Kafka in them; the minor ones agree but for an offset in 6."""


def _version_inside(name: str, image: str, version: str | None) -> str | None:
    """Return the version of the technology that an image runs, or None if it is unknown.

    For most images this is `version`, the start of the tag. Some have their own numbering.
    """
    if (numbered := _NUMBER_IN_NAME.match(name)) is not None:
        return numbered[1]
    if name in ("strimzi/kafka", "wurstmeister/kafka", "timescaledb-ha", "pgvector", "pgvector/pgvector"):
        in_tag = _NUMBER_IN_TAG.search(image.partition(":")[2].partition("@")[0])
        return in_tag[1] if in_tag is not None else None
    if name in ("cp-kafka", "cp-server", "confluent-local"):
        major, _, minor = (version or "").partition(".")
        minor = minor.partition(".")[0]
        if major not in _CONFLUENT or not minor:
            return None
        # Confluent Platform 6.0 contains Kafka 2.6. In other major versions, the minor versions agree.
        return f"{_CONFLUENT[major]}.{int(minor) + 6 if major == '6' else minor}"
    return None if _OWN_VERSIONS.match(name) else version


def names_a_pooler(*names: str) -> bool:
    """Return whether an image, container or service is named after a pooler.

    A pooler has the port and variables of its store.
    """
    return any(word in name.lower() for name in names for word in word_list("pooler"))


def store_behind(scheme: str | None, name: str, image: str) -> KnownTechnology | None:
    """Return the technology that a scheme such as `mongodb://` implies for its target, or None.

    Return None also if the target's image is known, or if the target looks like a proxy.
    """
    if scheme not in SCHEMES or of_image(image) or _PROXY_WORDS.search(f"{name} {image.rpartition('/')[2]}"):
        return None
    return of_slug(SCHEMES[scheme or ""])


def of_slug(slug: str) -> KnownTechnology | None:
    """Return the technology with this slug, alias or image name, or None."""
    section_by_slug = dict(_technologies_by_name().values())
    name = slug.strip().lower()
    if name in section_by_slug:
        return KnownTechnology(name, section_by_slug[name])
    entry = _technologies_by_name().get(name)
    if entry is None:
        slug_of_alias = NAMES[name][0] if name in NAMES else ""
        entry = _technologies_by_name().get(slug_of_alias)
    return KnownTechnology(*entry) if entry else None


def slug_of(name: str) -> str:
    """Return the slug for another tool's spelling of a technology, such as `azure.cosmosdb`, or else the name."""
    return _slugs_by_compact_name().get(_SEPARATORS.sub("", name.lower()), name)


def of_words(text: str) -> KnownTechnology | None:
    """Return the store, cache or broker that a text such as `Amazon RDS for PostgreSQL 16` names, or None."""
    words = _WORDS.findall(text.lower())
    table = _technologies_by_name()
    for index, word in enumerate(words):
        next_word = words[index + 1] if index + 1 < len(words) else ""
        two_word_name = f"{word}-{next_word}" if next_word else word
        entry = table.get(two_word_name) or table.get(word)
        if entry is None:
            continue
        slug, section = entry
        if section in _HOLDS_DATA:
            version = _VERSION.fullmatch(next_word)
            return KnownTechnology(slug, section, version[1] if version else None)
    return None


_LOAD_GENERATORS = re.compile(
    r"(^|[-_./])(load-?gen(erator)?|load-?test(er|ing)?|traffic-?gen(erator)?|user-sim(ulator)?|k6|locust|jmeter|gatling|"
    r"microsim|tracegen|telemetrygen)($|[-_.:/@])"
)


def is_load_generator(name: str, image: str = "") -> bool:
    """Return whether a name or image is that of a load generator, which represents users."""
    return bool(_LOAD_GENERATORS.search(name.lower()) or _LOAD_GENERATORS.search(image.lower()))


WORKERS = frozenset({"worker", "workers", "rqworker", "sidekiq", "scheduler", "cron", "beat", "consumer"})
"""Words in the names of programs that fetch their own work."""

_WATCHERS = re.compile(
    r"(^|/)(opentelemetry-collector[\w-]*|otel-?col(lector)?[\w-]*|promtail|alloy|fluentd|fluent-bit|vector|prometheus|"
    r"pushgateway|[\w-]+[-_]exporter|filebeat|metricbeat|heartbeat|telegraf|cadvisor|datadog-agent|grafana-agent)$"
)
_TELEMETRY = re.compile(
    r"(^|/)(jaeger|jaeger-[\w-]+|all-in-one|zipkin[\w-]*|tempo|loki|logstash|statsd|graphite|apm-server|grafana|"
    r"grafana-(oss|enterprise)|kibana|opensearch-dashboards|alertmanager|pgadmin4?|adminer|phpmyadmin|mailhog|mailpit|"
    r"maildev|mailcatcher|mongo-express|redis-commander|redisinsight|kafka-ui|kafdrop|akhq|flower|pgweb|dozzle|"
    r"portainer(-ce)?|watchtower|datalust/seq|wavefronthq/proxy|aws-xray-daemon|aws-otel-collector|pyroscope|kiali|"
    r"skywalking-(oap-server|ui)|aspire-dashboard|netdata|smtp4dev|inbucket|cloudbeaver|redpandadata/console|swagger-ui|"
    r"echo-?server|https?-echo|http-https-echo|whoami|httpbin)$"
)


_TOOLS_IN_RELEASES = frozenset({"prometheus", "grafana", "alertmanager", "kibana", "loki", "jaeger", "pgadmin"})


def _stem(name: str) -> str:
    """Return a tool's name without affixes: `grafana` for `grafana-server`, and for Helm's `shop-grafana`."""
    stem = re.sub(r"[-_.]?(server|service|svc)$", "", name.lower())
    last_word = stem.rpartition("-")[2]
    return last_word if last_word in _TOOLS_IN_RELEASES else stem


def collects_telemetry(name: str, image: str = "") -> bool:
    """Return whether a name or image is a telemetry collector's. It needs none of the components that it reaches."""
    return bool(_WATCHERS.search(_stem(name)) or _WATCHERS.search(_split_image(image)[0].lower()))


def is_for_operators(name: str, image: str = "") -> bool:
    """Return whether a name or image is that of a telemetry tool or a console, for which no request waits."""
    return collects_telemetry(name, image) or bool(
        _TELEMETRY.search(_stem(name)) or _TELEMETRY.search(_split_image(image)[0].lower())
    )


def is_known_tool(name: str, image: str) -> bool:
    """Return whether a name or an image is that of a well-known tool."""
    image_name = image.rpartition("/")[2].partition(":")[0]
    texts = ["-".join(words_of_name(text, digits="attach")) for text in (name, image_name)]
    is_listed = any(f"-{tool}-" in f"-{text}-" for tool in word_list("tool of a platform") for text in texts)
    return is_listed or is_for_operators(name, image)


def _split_image(image: str) -> tuple[str, str | None]:
    """Return an image's path without tag and digest, and the version that its tag starts with."""
    name = image.strip().partition("@")[0]
    path, colon, tag = name.rpartition(":")
    if not colon or "/" in tag:
        path, tag = name, ""
    version = _VERSION.match(tag)
    return path, version[1] if version else None


@cache
def _technologies_by_image() -> Mapping[str, tuple[str, Section]]:
    """Return the slug and section by image name: `postgres`, or `owner/name` if the name alone is ambiguous."""
    # A proxy that runs from an image is drafted as a service, because its calls show like those of services.
    as_services: Mapping[Section, Section] = {"networks": "services"}
    by_image = {image: (slug, _section_of_technology(slug)) for image, slug in IMAGES.items()}
    return {image: (slug, as_services.get(section, section)) for image, (slug, section) in by_image.items()}


@cache
def _technologies_by_name() -> Mapping[str, tuple[str, Section]]:
    """Return the slug and section of all recognised technologies, by slug and by image name."""
    managed = {slug: (slug, _section_of_technology(slug)) for slug in RESOURCES.values()}
    return {
        **managed,
        **{slug: (slug, section) for slug, section in _technologies_by_image().values()},
        **_technologies_by_image(),
    }


@cache
def _slugs_by_compact_name() -> Mapping[str, str]:
    """Return the slug for each name of a technology without its hyphens."""
    return {name.replace("-", ""): slug for name, (slug, *_) in NAMES.items()}


def _section_of_technology(slug: str) -> Section:
    return _SECTIONS.get(KINDS[slug], "services")
