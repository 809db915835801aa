"""The keys of a requirements file: what each accepts and means, and what is wrong with a value."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, Literal

from msgspec import Struct

from archlint.common.phrases import closest_name, did_you_mean
from archlint.design.clouds import CLOUDS
from archlint.knowledge.blocks.names import CAPABILITIES
from archlint.knowledge.planning.places import known_regions, region_of
from archlint.knowledge.planning.regions import provider_at
from archlint.manifest.readings import quantity
from archlint.manifest.text import typos
from archlint.manifest.text.problems import Path, Problem
from archlint.manifest.units import Dimension, Worst, example, parse_quantity, pattern

Kind = Dimension | Literal["word", "words", "flag", "externals"]

_SIMILARITY = 0.75
"""How like a known word a word must be to get it as a suggestion."""


class RequirementKey(Struct, frozen=True):
    """What a key accepts and means. `worst` is the end of a range that counts; `words` are the allowed values."""

    kind: Kind
    says: str
    worst: Worst = "high"
    words: tuple[str, ...] = ()


FIELDS: Mapping[str, RequirementKey] = {
    "name": RequirementKey("word", "Name of the system"),
    "domain": RequirementKey(
        "word", "Business domain, such as payments, feed, inventory or iot. Determines consistency needs"
    ),
    "peak": RequirementKey("rate", "Peak request rate. Counts only writes if `reads` is set"),
    "reads": RequirementKey("rate", "Peak rate of read-only requests"),
    "writes": RequirementKey("rate", "Peak rate of write requests. An alternative to `peak`"),
    "searches": RequirementKey("rate", "Peak rate of full-text searches, which count as part of the reads"),
    "mean": RequirementKey("rate", "Average request rate over 30 days, used to estimate cost"),
    "surge": RequirementKey("multiple", "Traffic spike the system must survive, as a multiple of peak load"),
    "excess": RequirementKey(
        "word", "Whether surge traffic above the peak is shed or waits at the edge", words=("shed", "wait")
    ),
    "cacheable": RequirementKey(
        "fraction", "Share of reads that are the same for all users and may be up to `max_age` old", "low"
    ),
    "pages": RequirementKey("amount", "Number of distinct responses that cover most cacheable reads"),
    "max_age": RequirementKey("duration", "How long a CDN may cache a response", "low"),
    "connections": RequirementKey("amount", "Number of concurrent long-lived connections, such as WebSockets"),
    "fan_out": RequirementKey("amount", "Number of connections each write is pushed to"),
    "users": RequirementKey("amount", "Active users"),
    "data": RequirementKey("bytes", "Total data size, before replication"),
    "indexed": RequirementKey("bytes", "How much of `data` is searchable"),
    "files": RequirementKey("bytes", "How much of `data` is files, such as images, videos and documents"),
    "file_size": RequirementKey("bytes", "Average file size"),
    "uploads": RequirementKey("rate", "Peak rate of file uploads"),
    "downloads": RequirementKey("rate", "Peak rate of file downloads"),
    "cold": RequirementKey("bytes", "How much of `data` is retained but never read by requests, not counting `files`"),
    "growth": RequirementKey("growth", "Monthly growth in load and data"),
    "record": RequirementKey("bytes", "Size of a request or record"),
    "queries_per_request": RequirementKey("amount", "Sequential datastore reads or writes per request. Defaults to 1"),
    "partition_key": RequirementKey(
        "word", "Key for records and messages, such as tenant. The default depends on `domain`"
    ),
    "busiest_key": RequirementKey("fraction", "Share of requests that go to the busiest partition key value"),
    "request_time": RequirementKey("duration", "CPU time per request in your own code"),
    "query_time": RequirementKey("duration", "CPU time per read in PostgreSQL"),
    "transaction_time": RequirementKey("duration", "CPU time for 20 statements in CockroachDB, summed over all nodes"),
    "search_time": RequirementKey("duration", "CPU time per search, summed over all shards"),
    "partition_throughput": RequirementKey("throughput", "How fast your consumer reads one Kafka partition", "low"),
    "objective": RequirementKey("fraction", "Availability SLO: the share of requests that must succeed over 30 days"),
    "latency_p99": RequirementKey("duration", "Target for p99 request latency", "low"),
    "rpo": RequirementKey(
        "duration", "Recovery point objective: acceptable data loss if a zone, or one of several regions, fails", "low"
    ),
    "rto": RequirementKey(
        "duration", "Recovery time objective: acceptable downtime if a zone, or one of several regions, fails", "low"
    ),
    "provider": RequirementKey(
        "word", "Cloud provider. Defaults to the provider of `regions`, or AWS", words=tuple(CLOUDS)
    ),
    "stores": RequirementKey("words", "The only datastores the design may use, such as postgresql"),
    "exclude": RequirementKey(
        "words", "Datastores the design must not use. `self-hosted` excludes any you would run yourself"
    ),
    "home_regions": RequirementKey("flag", "Whether each record is only used from one region"),
    "regions": RequirementKey("words", "The exact regions to deploy in, or the zones the design may use"),
    "zones": RequirementKey("count", "Maximum number of zones per region"),
    "requires": RequirementKey("words", "Required capabilities. See `archlint catalog capabilities`"),
    "teams": RequirementKey("count", "Number of teams that build and run the system"),
    "budget": RequirementKey("money", "Maximum monthly cost, including operations staff", "low"),
    "externals": RequirementKey("externals", "Third-party services that requests depend on"),
}
EXTERNAL: Mapping[str, RequirementKey] = {
    "name": RequirementKey("word", "Name of the service"),
    "latency_p99": RequirementKey("duration", "The service's p99 latency"),
    "availability": RequirementKey("fraction", "Share of requests to the service that succeed", "low"),
    "rate_limit": RequirementKey("rate", "Maximum request rate the service allows you", "low"),
    "later": RequirementKey("flag", "Whether it is called from a queue, so that no request waits for it"),
}


def parameter_in(label: str) -> float | None:
    """Return the 2 of `FaultTolerance(2)` or the seconds of `BoundedStaleness(5s)`, or None for other labels."""
    match = re.fullmatch(r"FaultTolerance\(([1-9])\)|BoundedStaleness\((.+)\)", label)
    if match is None:
        return None
    faults, staleness = match.groups()
    try:
        return float(faults) if faults else parse_quantity(staleness, "duration")
    except ValueError:
        return None


def problems_in(data: Mapping[str, Any], fields: Mapping[str, RequirementKey], path: Path) -> Iterator[Problem]:
    """Yield a problem for each unknown key and each invalid value in the requirements."""
    for key, value in data.items():
        key_path = (*path, key)
        if key not in fields:
            yield Problem("MAN002", f"unknown key `{key}`{_key_hint(key, fields)}", key_path, "key")
        elif (message := _value_problem(value, fields[key], key)) is not None:
            yield Problem("MAN002", message, key_path)
        elif fields[key].kind == "externals":
            for index, external in enumerate(value):
                yield from problems_in(external, EXTERNAL, (*key_path, index))
                if "name" not in external:
                    yield Problem("MAN002", "`name` is missing", (*key_path, index), "key")


def _value_problem(value: object, field: RequirementKey, key: str) -> str | None:
    """Return a message that says what is wrong with the value of a key, or None if it is valid."""
    if field.kind == "flag":
        return None if isinstance(value, bool) else f"`{key}` must be true or false"
    if field.words:
        return None if value in field.words else f"`{key}` must be {' or '.join(field.words)}"
    if field.kind == "word":
        return None if isinstance(value, str) and value.strip() else f"`{key}` must be a non-empty string"
    if field.kind == "words":
        if not isinstance(value, list) or not value or not all(isinstance(entry, str) for entry in value):
            return f"`{key}` must be a list of strings, such as [{_EXAMPLES[key]}]"
        return next((message for entry in value if (message := _name_problem(entry, key))), None)
    if field.kind == "externals":
        is_valid = isinstance(value, list) and all(isinstance(entry, dict) for entry in value)
        return None if is_valid else "`externals` must be a list, such as [{name: card-network, latency_p99: 400ms}]"
    try:
        number = quantity(value, (field.kind,), field.worst, 0.0)
    except ValueError as error:
        return str(error)
    if field.kind != "fraction" and (ambiguity := typos.on_point(str(value))):
        return ambiguity
    return f"`{key}` must be greater than 0" if key in _POSITIVE and number <= 0 else None


def _name_problem(word: str, key: str) -> str | None:
    """Return what is wrong with the name of a region, a zone, a store or a capability, or None if it is valid."""
    if key == "regions":
        return None if region_of(word) in known_regions() else _unknown_region_message(word)
    if key in ("stores", "exclude"):
        known = sorted({name for cloud in CLOUDS.values() for store in cloud.stores for name in store.names})
        return (
            None
            if word in known
            else f"archlint can't size `{word}`{did_you_mean(word, known, _SIMILARITY) or _known_names_hint(known)}"
        )
    capability = word.partition("(")[0].strip()
    if capability in CAPABILITIES:
        needs_parameter = capability == "BoundedStaleness"
        is_valid = parameter_in(word) is not None or (word == capability and not needs_parameter)
        return None if is_valid else f"write `{word}` as `{_EXAMPLES.get(capability, capability)}`"
    hint = did_you_mean(capability, CAPABILITIES, _SIMILARITY)
    return f"unknown capability `{word}` (see `archlint catalog capabilities`){hint}"


def _unknown_region_message(word: str) -> str:
    # A similar name may be a region in another country, so none is proposed.
    provider = provider_at(region_of(word))
    if provider is None:
        return f"`{word}` is not an AWS, Google Cloud or Azure region, such as eu-west-1, europe-west3 or westeurope"
    return f"archlint doesn't know the {CLOUDS[provider].name} region `{word}`; use the nearest one instead"


def _known_names_hint(known: Iterable[str]) -> str:
    return f"; supported datastores: {', '.join(known)}"


_EXAMPLES = {
    "regions": "eu-west-1",
    "stores": "postgresql",
    "exclude": "self-hosted",
    "requires": "LinearizableWrite",
    "BoundedStaleness": "BoundedStaleness(5s)",
    "FaultTolerance": "FaultTolerance(2)",
}
_POSITIVE = frozenset((
    "peak", "mean", "surge", "data", "indexed", "record", "latency_p99", "zones", "teams", "objective", "request_time",
    "query_time", "transaction_time", "search_time", "partition_throughput", "file_size", "fan_out", "pages",
    "busiest_key",
))  # fmt: skip
_SYNONYMS = {
    "objective": ("availability", "slo", "sla", "uptime"),
    "peak": ("rps", "qps", "tps", "throughput", "load"),
    "data": ("size", "storage"),
    "latency_p99": ("p99",),
    "budget": ("cost",),
    "requires": ("consistency",),
    "provider": ("cloud",),
    "stores": ("database", "db"),
    "connections": ("websockets", "concurrent"),
    "later": ("async", "queued"),
    "max_age": ("ttl",),
    "busiest_key": ("hottest", "hottest_key", "hot_key", "skew"),
    "partition_key": ("key", "shard_key"),
    "queries_per_request": ("queries", "statements", "per_request"),
}
"""What people write in place of a key."""


def _key_hint(key: str, fields: Mapping[str, RequirementKey]) -> str:
    """Return the end of the message for an unknown key: the key that may be meant, or else all known keys."""

    matches = [name for name, synonyms in _SYNONYMS.items() if key in synonyms and name in fields]
    name = matches[0] if matches else closest_name(key, fields)
    return f"; did you mean `{name}`?" if name else f"; valid keys: {', '.join(fields)}"


def values_of(data: Mapping[str, Any], fields: Mapping[str, RequirementKey]) -> Iterator[tuple[str, Any]]:
    """Yield each key of valid requirements with its parsed value, in canonical units."""
    for key, value in data.items():
        kind = fields[key].kind
        if kind == "flag":
            yield key, value
        elif kind == "word":
            yield key, value.strip()
        elif kind == "words":
            yield key, tuple(dict.fromkeys(value))
        elif kind == "externals":
            yield key, tuple(dict(values_of(external, EXTERNAL)) for external in value)
        else:
            number = quantity(value, (kind,), fields[key].worst, 0.0)
            yield key, int(number) if kind == "count" else number


def requirements_schema() -> dict[str, Any]:
    """Return the JSON Schema (2020-12) of a requirements file."""
    return {
        "$schema": "https://json-schema.org/draft/2020-12/schema",
        "title": "Requirements for archlint design",
        **_object_schema(FIELDS, ()),
        "anyOf": [{"required": ["peak"]}, {"required": ["writes"]}],
    }


def _object_schema(fields: Mapping[str, RequirementKey], required: tuple[str, ...]) -> dict[str, Any]:
    properties = {name: {**_field_schema(field), "description": field.says} for name, field in fields.items()}
    return {
        "type": "object",
        "properties": properties,
        "required": list(required),
        "patternProperties": {"^x-": {}},
        "additionalProperties": False,
    }


def _field_schema(field: RequirementKey) -> dict[str, Any]:
    if field.kind == "flag":
        return {"type": "boolean"}
    if field.words:
        return {"enum": list(field.words)}
    if field.kind == "word":
        return {"type": "string", "minLength": 1}
    if field.kind == "words":
        return {"type": "array", "items": {"type": "string", "minLength": 1}, "minItems": 1}
    if field.kind == "externals":
        return {"type": "array", "items": _object_schema(EXTERNAL, ("name",))}
    text = {"type": "string", "pattern": pattern(field.kind), "examples": [example(field.kind)]}
    if field.kind in ("count", "amount"):
        return {"anyOf": [{"type": "integer" if field.kind == "count" else "number", "minimum": 0}, text]}
    return {"anyOf": [text, {"const": 0}]}
