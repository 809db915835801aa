"""The keys of a technology's configuration, and the other names under which tools and manifests set them."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property, lru_cache
from typing import Literal, NamedTuple

from archlint.knowledge.conditions import VersionRange

_SEPARATORS = re.compile(r"[._-]+")
_MAX_CASE_SENSITIVE = 2
"""Names up to this length keep their case: flags such as `-m` and `-M` mean different things."""

Meaning = Literal[
    "backups",  # switch: the provider takes backups
    "backup-retention",  # time for which they are kept; 0 switches them off
    "point-in-time-recovery",  # switch
    "versioning",  # switch: deleted and overwritten objects are kept
    "earlier-state",  # time by which a replica is delayed, or a store can be rewound
    "deletion-protection",  # switch: the whole store cannot be deleted
    "skips-final-backup",  # switch: no backup is left of a store that is deleted
    "replicas",  # copies of each record in addition to the first
    "connections",  # that a store accepts
    "reserved-connections",  # of these, for administration; several keys add up
    "pooled-connections",  # that one node of a pooler opens to its store
    "pooled-wait",  # time after which a pooler rejects a query that got no connection
    "memory-ceiling",  # size up to which one process grows before it frees memory
    "memory-share",  # the same, in percent of the limit of its container
    "balancer-retries",  # of one request, in addition to the first attempt
    "disk-size",
    "disk-grows",  # switch: the provider enlarges the disk
    "disk-grows-to",  # size at which that ends
    "data-retention",  # time after which data is deleted
    "data-size",  # size from which the oldest data is deleted
    "rotation",  # old files are deleted, by any other rule
    "log-retention",  # time for which the replication log is kept
    "log-size",  # size of it that is kept for a slow reader
    "producer-buffer",  # size
    "queue-length",  # messages
    "deliveries",  # of one message, at most
    "counts-deliveries",  # switch: the default of the key for `deliveries` holds
    "stream-retries",  # of one record of a stream, at most
    "concurrent-runs",  # of a function that a queue starts, at most
    "reserved-runs",  # of a function at once, at most, whatever starts it
    "runs-per-shard",  # of a function that a stream starts, at once
    "ends-redelivery",  # a message that always fails is moved away or dropped
    "lease",  # time until a message without an answer is delivered again
    "retries-writes-once",  # switch: the driver repeats a write once, with an ID that the server recognises
    "of-writers",  # it decides what reads see, and is set by the client that writes
    "ordered",  # switch: messages are delivered in order
    "single-consumer",  # switch: one consumer of a queue gets all messages, the others wait
    "dedicated-reads",  # switch: messages are pushed to a reader, which shares no limit of a partition with others
    "key-split",  # shards over which each value of the partition key is spread
    "startup-grace",  # time before failed probes count
    "never-preempts",  # switch: its pods evict no others
]
"""What checks ask of settings, whatever a technology calls it."""


class Key(NamedTuple):
    """A configuration key. `names` are what flags, variables and attributes of Terraform or CloudFormation call it.

    A bare number under one of the names is in `unit`, where that is not the unit of the key itself. `field` is the
    manifest's field that sets the same. A switch sets `value` there `when` it is set to that word.
    Checks find the key by what it `means`. Outside its `versions`, a server only knows the first of the `names`.
    """

    key: str
    names: tuple[str, ...] = ()
    unit: str | None = None
    field: str | None = None
    when: str | None = None
    value: float | str | bool | None = None
    means: Meaning | None = None
    versions: VersionRange | None = None


@lru_cache(maxsize=4096)
def plain(name: str) -> str:
    """Return a name without case and separators, so that `max-pods`, `maxPods` and `MAX_PODS` are equal."""
    return name if len(name) <= _MAX_CASE_SENSITIVE else _SEPARATORS.sub("", name.lower())


def spellings(name: str, variables: Iterable[str]) -> Iterator[str]:
    """Yield the name as it is compared: whole, and then without each prefix of the technology's variables."""
    yield plain(name)
    for prefix in variables:
        if name.startswith(prefix) and len(name) > len(prefix):
            yield plain(name[len(prefix) :])


class KeyIndex:
    """Finds a technology's configuration keys by name. If several keys match, the first wins."""

    def __init__(self, keys: Iterable[Key], variables: Sequence[str]) -> None:
        self._keys = tuple(keys)
        self._variables = variables
        self._positions: dict[str, int] = {}
        for position, key in enumerate(self._keys):
            for name in (key.key, *key.names):
                self._positions.setdefault(name, position)

    @cached_property
    def _plain_positions(self) -> dict[str, int]:
        # In reverse, so that the first key with a plain name replaces the later ones.
        return {plain(name): position for name, position in reversed(self._positions.items())}

    def find(self, name: str) -> Key | None:
        """Return the key of this name, spelt exactly or in another way; None if there is none."""
        if name in self._positions:
            return self._keys[self._positions[name]]
        known = self._plain_positions
        positions = [known[spelling] for spelling in spellings(name, self._variables) if spelling in known]
        return self._keys[min(positions)] if positions else None
