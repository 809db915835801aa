"""Derives a component's section and technology from the free-text resource types of other tools."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Section
from archlint.importers.drafting.technologies import of_slug, of_words
from archlint.knowledge.catalogue import Catalogue

_SECTIONS: Mapping[str, Section] = frozendict(
    {
        "datastore": "datastores", "cache": "caches", "broker": "brokers", "network": "networks",
        "service": "services",
    }
)  # fmt: skip
_SECTION_WORDS: Mapping[Section, frozenset[str]] = frozendict(
    {
        "caches": frozenset({"cache", "caching"}),
        "brokers": frozenset({"queue", "topic", "broker", "stream", "eventbus", "bus", "amqp", "mqtt", "messaging"}),
        "datastores": frozenset(
            {
                "database", "db", "datastore", "store", "storage", "bucket", "table", "blob", "warehouse", "index",
                "filesystem", "nosql", "sql", "datalake", "dataset",
            }
        ),
        "networks": frozenset(
            {"cdn", "dns", "gateway", "loadbalancer", "balancer", "vpc", "network", "ingress", "vpn", "proxy"}
        ),
        "jobs": frozenset({"job", "cronjob", "batch"}),
    }
)  # fmt: skip
_OBJECT_STORE_WORDS = frozenset({"bucket", "blob"})


class ComponentKind(Struct, frozen=True):
    """A component's section, its technology if known, and whether it is an object store."""

    section: Section
    technology: str | None = None
    objects: bool = False


@cache
def kind_of_type(text: str) -> ComponentKind | None:
    """Return the kind that a type such as `s3-bucket`, `kafka-topic` or `PostgresInstance` names, or None."""
    words = words_of_name(text, digits="attach", camel_case=False)
    return _kind_of_words(words) or _kind_of_words(words_of_name(text, digits="attach"))


def _kind_of_words(words: list[str]) -> ComponentKind | None:
    technology = of_slug("-".join(words)) or of_words(" ".join(words))
    if technology is not None:
        return ComponentKind(technology.section, technology.technology)
    catalogued = _kind_in_catalogue(words)
    if catalogued is not None:
        return catalogued
    for section, section_words in _SECTION_WORDS.items():
        if not section_words.isdisjoint(words) or "".join(words) in section_words:
            return ComponentKind(section, None, not _OBJECT_STORE_WORDS.isdisjoint(words))
    return None


def _kind_in_catalogue(words: list[str]) -> ComponentKind | None:
    """Return the kind of a catalogue technology that the words name, such as `s3` or `api-gateway`, or None."""
    catalogue = Catalogue()
    for length in (3, 2, 1):
        for start in range(len(words) - length + 1):
            slug = catalogue.resolve("-".join(words[start : start + length]))
            technology = None if slug is None else catalogue.technology(slug)
            if technology is not None and (kind := technology.kinds[0]) in _SECTIONS:
                return ComponentKind(_SECTIONS[kind], slug)
    return None
