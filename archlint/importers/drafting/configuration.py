"""Reads a technology's settings from variables, arguments and files: only known keys, and never secrets."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import takewhile
lazy import shlex

from archlint.knowledge.catalogue import Catalogue
from archlint.production.parts import UNKNOWN_TEXT

_PREFIXES: Mapping[str, tuple[str, ...]] = frozendict(
    {
        "kafka": ("KAFKA_CFG_", "KAFKA_"),
        "zookeeper": ("ZOOKEEPER_", "ZOO_CFG_", "ZOO_"),
        "etcd": ("ETCD_",),
        "elasticsearch": ("",),
        "opensearch": ("",),
        "cassandra": ("CASSANDRA_CFG_",),
        "mysql": ("MYSQL_",),
        "mariadb": ("MARIADB_",),
        "redis": ("REDIS_",),
        "rabbitmq": ("RABBITMQ_",),
    }
)
"""The prefixes of configuration keys in the variables that a technology's images read."""
_PREFIXES_OF_IMAGES = (
    ("bitnami", "POSTGRES_"), *((word, "POSTGRESQL_") for word in ("bitnami", "sclorg", "rhel", "centos")),
)  # fmt: skip
"""The prefixes for PostgreSQL, by a word in the image's name. The official image reads none."""
_FLAG_VARIABLES = (("bitnami", "_EXTRA_FLAGS"), ("redis-stack", "REDIS_ARGS"), ("postgres", "POSTGRES_INITDB_ARGS"))
"""Endings of variables that hold arguments of the server, by a word in the image's name."""
_SHORT_FLAGS = {("postgresql", "-N"): "--max_connections", ("postgresql", "-B"): "--shared_buffers"}

_SEMI_SYNC = tuple(
    f"rpl_semi_sync_{key}"
    for key in (
        "master_enabled", "master_timeout", "master_wait_no_slave",
        "source_enabled", "source_timeout", "source_wait_no_replica",
    )
)  # fmt: skip
_EXTRA_KEYS: Mapping[str, tuple[str, ...]] = frozendict(
    {
        "kafka": (
            "offsets.topic.replication.factor", "transaction.state.log.replication.factor",
            "transaction.state.log.min.isr", "auto.create.topics.enable", "log.retention.bytes", "log.retention.ms",
            "log.segment.bytes", "num.io.threads", "num.network.threads", "auto.leader.rebalance.enable",
            "group.initial.rebalance.delay.ms", "log.flush.interval.messages",
        ),
        "postgresql": (
            "shared_buffers", "work_mem", "wal_level", "synchronous_standby_names", "archive_mode", "max_wal_size",
            "fsync", "full_page_writes", "hot_standby", "lock_timeout", "wal_keep_size",
        ),
        "mysql": ("sync_binlog", "binlog_format", "innodb_buffer_pool_size", "gtid_mode", "read_only", *_SEMI_SYNC),
        "mariadb": (
            "sync_binlog", "binlog_format", "innodb_buffer_pool_size", "read_only", "max_connections", *_SEMI_SYNC,
        ),
        "redis": ("maxmemory", "save", "cluster-enabled", "min-replicas-max-lag"),
        "dragonfly": ("maxmemory",),
        "valkey": ("maxmemory", "save", "cluster-enabled", "min-replicas-max-lag", "appendonly", "appendfsync"),
        "elasticsearch": ("discovery.type", "bootstrap.memory_lock"),
        "opensearch": ("discovery.type", "bootstrap.memory_lock"),
        "rabbitmq": ("cluster_partition_handling",),
        "etcd": ("auto-compaction-mode",),
        "mongodb": ("replSet", "wiredTigerCacheSizeGB", "oplogSize"),
        "memcached": ("-m", "-c", "-I", "-t"),
    }
)  # fmt: skip
"""Keys that are worth importing, in addition to those of the catalogue's limits and defaults."""

_LONGEST_COMMAND = 20_000
"""In characters. The time that shlex takes grows with the square of a word's length."""
_VALUE = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.,:-]{0,60}|-1")
_VALUES_BY_KEY = {"synchronous_standby_names": re.compile(r"[A-Za-z0-9*][A-Za-z0-9_.,:*() -]{0,60}")}
_NUMBER = re.compile(r"-?\d{1,15}")
_COMMENT = re.compile(r"(?<!\S)#.*")
_SIZES = ("max_connections", "maxmemory")
ACCESS_FILES = ("pg_hba.conf", "pg_ident.conf")
_KEY_SEPARATORS = re.compile(r"[._-]+")


@cache
def known_keys(slug: str) -> Mapping[str, str]:
    """Return the configuration keys of a technology, by their normalised spelling."""
    return frozendict({_normalise_key(key): key for key in _configuration_keys(slug)})


def _configuration_keys(slug: str) -> tuple[str, ...]:
    technology = Catalogue().technology(slug)
    keys = dict.fromkeys(_EXTRA_KEYS.get(slug, ()))
    if technology is not None:
        for limit in technology.limits:
            keys.update(dict.fromkeys(key for key in (limit.key, *limit.also) if key))
        keys.update(dict.fromkeys(default.key for default in technology.defaults))
    return tuple(keys)


def _normalise_key(key: str) -> str:
    # Short flags, such as `-I`, keep their case.
    return key if len(key) <= 2 else _KEY_SEPARATORS.sub(".", key.lower()).strip(".")


def settings_in_variable(slug: str, image: str, key: str, value: str) -> list[tuple[str, str | int]]:
    """Return the known settings of a technology that one environment variable sets."""
    keys = known_keys(slug)
    for image_word, ending in _FLAG_VARIABLES:
        if image_word in image and key.endswith(ending):
            return [(name, setting) for _, name, setting in settings_in_arguments(slug, words_of([value]))]
    if "bitnami" in image:
        if key.endswith("_NUM_SYNCHRONOUS_REPLICAS") and re.fullmatch(r"[1-9]", value):
            return [("synchronous_standby_names", f"{value} (*)")]  # its standbys share one name
        if key.endswith("_SYNCHRONOUS_COMMIT_MODE"):
            key = key.removesuffix("_MODE")
    prefixes = list(_PREFIXES.get(slug, ()))
    if slug == "postgresql":
        prefixes += [prefix for word, prefix in _PREFIXES_OF_IMAGES if word in image]
    for prefix in prefixes:
        if not key.upper().startswith(prefix):
            continue
        name = keys.get(_normalise_key(key[len(prefix) :]))
        if name:
            parsed = _setting_value(name, value)
            return [] if parsed is None else [(name, parsed)]
    return []


def settings_in_arguments(slug: str, words: Sequence[str]) -> Iterator[tuple[int, str, str | int]]:
    """Yield the word index, key and value of each known setting: `--key=value`, `--key value`, `-c key=value`."""
    keys = known_keys(slug)
    for index, name, value, next_index in _options_in(slug, words):
        option_name = name if name in keys else name.lstrip("-")
        key = keys.get(option_name if option_name in keys else _normalise_key(option_name))
        if key == "save" and value.isdigit():  # Redis takes pairs of seconds and changes
            yield index, key, " ".join([value, *takewhile(str.isdigit, words[next_index:])])
        elif key == "save" and not value:
            yield index, key, "none"
        elif key is not None and (setting := _setting_value(key, value)) is not None:
            yield index, key, setting


def _options_in(slug: str, words: Sequence[str]) -> Iterator[tuple[int, str, str, int]]:
    """Yield each option of a server's command line: its index, name and value, and the index after the value."""
    for index, word in enumerate(words):
        is_joined = slug == "postgresql" and word.startswith("-c") and "=" in word  # as in `-ckey=value`
        argument = word[2:] if is_joined else _SHORT_FLAGS.get((slug, word), word)
        name, equals, value = argument.partition("=")
        is_flag = word.startswith("-")
        follows_setting_flag = index > 0 and words[index - 1] in ("-c", "--set", "-O", "-E")
        if equals and (is_flag or follows_setting_flag):
            yield index, name, value, index + 1
        elif is_flag:
            next_word = words[index + 1] if index + 1 < len(words) else ""
            yield index, name, next_word, index + 2


def settings_in_file(slug: str, text: str) -> Iterator[tuple[int, str, str | int]]:
    """Yield the line offset, key and value of each known setting in lines such as `key value` or `key = value`."""
    offset = 0
    for line in text.split("\n"):
        words = words_of([line.partition("#")[0].replace("=", " ", 1)])
        if words:
            # Parse the line as if it were the flag `--key value`.
            for _, key, value in settings_in_arguments(slug, [f"--{words[0]}", *words[1:]]):
                yield offset, key, value
        offset += len(line) + 1


def _setting_value(key: str, value: str) -> str | int | None:
    """Return a setting's value as a number or a plain text, or None if it may not be copied."""
    # A hidden size is set to "unknown". Otherwise its default or earlier value would count.
    if UNKNOWN_TEXT in value or not _VALUES_BY_KEY.get(key, _VALUE).fullmatch(value):
        return "unknown" if key in _SIZES else None
    return int(value) if _NUMBER.fullmatch(value) else value


def settings_of_unseen_file(slug: str) -> list[tuple[str, str | int]]:
    """Return the settings to mark as unknown if the server reads a file that the sources do not show."""
    return [("max_connections", "unknown")] if "max_connections" in known_keys(slug).values() else []


def is_configuration(path: str) -> bool:
    """Return whether a server reads settings from a file or folder at this path in its container."""
    return path.rstrip("/").endswith((".conf", ".cnf", "conf.d")) and not path.endswith(ACCESS_FILES)


def without_comments(script: str) -> str:
    return _COMMENT.sub("", script)


def words_of(texts: Iterable[str]) -> list[str]:
    """Split one or more command texts into words, as a shell does."""
    words: list[str] = []
    for text in texts:
        try:
            words += text.split() if len(text) > _LONGEST_COMMAND else shlex.split(text, posix=True)
        except ValueError:
            words += text.split()
    return words
