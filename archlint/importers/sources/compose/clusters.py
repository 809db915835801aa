"""Finds containers that are nodes of one store or broker: they have each other's addresses, or name one cluster."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence

from archlint.importers.drafting.names import common_prefix
from archlint.importers.sources.compose.connections import ServiceConnection
from archlint.importers.sources.compose.recognition import HOLDS_DATA, Kind
from archlint.importers.sources.compose.service import Service

_NOT_CLUSTERED = frozenset({"prometheus", "dynamodb"})
_ROLES = ("primary", "master", "leader", "replica", "slave", "secondary", "standby", "node", "server", "main")
_REVERSED_SUFFIX = re.compile(rf"(?>(?:\d++[-_.]?|(?:{'|'.join(role[::-1] for role in _ROLES)})[-_.])*)")
"""Matches the numbers and roles at the end of a name, in the reversed name. That way each is read only once."""
_RANGE = re.compile(r"\{\d+\.\.\.\d+\}")
_CLUSTER_ID_VARIABLES = (
    "CLUSTER_ID",
    "KAFKA_CLUSTER_ID",
    "KAFKA_KRAFT_CLUSTER_ID",
    "KAFKA_ZOOKEEPER_CONNECT",
    "KAFKA_CFG_ZOOKEEPER_CONNECT",
)
_REPLICA_SET = ("--replSet", "--replset")


def clusters_of(
    services: Mapping[str, Service], kinds: Mapping[str, Kind], reaches: Mapping[str, Sequence[ServiceConnection]]
) -> dict[str, list[str]]:
    """Return the services of each cluster that has several members, keyed by its first member."""
    # Union-find, in which each cluster's root is its earliest service.
    parent: dict[str, str] = {
        key: key for key, kind in kinds.items() if _can_form_cluster(kind) and not _is_single_node(services[key])
    }
    position = {key: index for index, key in enumerate(services)}
    for member, other in _candidate_pairs(services, kinds, reaches):
        if member in parent and other in parent and _slug(kinds[member]) == _slug(kinds[other]):
            first, second = sorted((_find_root(parent, member), _find_root(parent, other)), key=position.__getitem__)
            parent[second] = first
    members: dict[str, list[str]] = {}
    for key in parent:
        members.setdefault(_find_root(parent, key), []).append(key)
    return {first: keys for first, keys in members.items() if len(keys) > 1}


def _can_form_cluster(kind: Kind) -> bool:
    return kind.section in HOLDS_DATA and kind.technology is not None and kind.technology.slug not in _NOT_CLUSTERED


def _is_single_node(service: Service) -> bool:
    """Return whether a service has `discovery.type: single-node`, so Elasticsearch or OpenSearch joins no cluster."""
    discovery_type = service.environment.get("discovery.type")
    return discovery_type is not None and discovery_type.text is not None and discovery_type.text.known == "single-node"


def _slug(kind: Kind) -> str | None:
    """Return the name of the kind's technology in the catalogue, or None if it is unknown."""
    return None if kind.technology is None else kind.technology.slug


def _find_root(parent: dict[str, str], key: str) -> str:
    """Return the representative of the set that `key` is in (union-find), and shorten the path to it."""
    while parent[key] != key:
        parent[key] = parent[parent[key]]
        key = parent[key]
    return key


def _candidate_pairs(
    services: Mapping[str, Service], kinds: Mapping[str, Kind], reaches: Mapping[str, Sequence[ServiceConnection]]
) -> Iterator[tuple[str, str]]:
    """Yield pairs of services that may be in one cluster: one has the other's address, or both share a cluster id."""
    for key in kinds:
        yield from ((key, reach.to) for reach in reaches.get(key, ()))
    first_member_by_id: dict[tuple[str | None, str], str] = {}
    for key, kind in kinds.items():
        for cluster_id in _cluster_ids(services[key]):
            first_member = first_member_by_id.setdefault((_slug(kind), cluster_id), key)
            yield first_member, key


def _cluster_ids(service: Service) -> Iterator[str]:
    """Yield the settings of a service that all members of its cluster share. They are compared, never shown."""
    for key in _CLUSTER_ID_VARIABLES:
        variable = service.environment.get(key)
        if variable is not None and variable.text is not None and variable.text.known:
            yield f"{key}={variable.text.known}"
    words = service.words
    for index, word in enumerate(words):
        name, equals, value = word.partition("=")
        if name in _REPLICA_SET:
            next_word = words[index + 1] if index + 1 < len(words) else ""
            yield f"replSet={value if equals else next_word}"
        elif "://" in word and _RANGE.search(word, word.index("://")):
            yield word  # a range of peers, such as `http://minio{1...4}/data`


def cluster_name(members: Sequence[str], taken_names: Iterable[str]) -> str:
    """Return the common stem of the members' names, or the first name if the stem is too short or is taken."""
    stems = list(dict.fromkeys(_stem(member) for member in members))
    if len(stems) == 1:
        common = stems[0]
    else:
        common = common_prefix(members).rstrip("-_.0123456789")
        ends_mid_word = any(member[len(common) : len(common) + 1].isalpha() for member in members)
        if ends_mid_word:
            return members[0]
    other_names = set(taken_names) - set(members)
    return common if len(common) > 1 and common not in other_names else members[0]


def _stem(name: str) -> str:
    """Return a name without the numbers and roles at its end: `redis-replica-1` gives `redis`."""
    ending = _REVERSED_SUFFIX.match(name[::-1])
    return name[: len(name) - ending.end()] if ending else name
