"""All that can be added to a manifest: each field of the schema with an ordinary value, and ordinary neighbours."""

from __future__ import annotations

import json
from collections.abc import Iterator
from functools import cache
from typing import Any, NamedTuple

from archlint.manifest.text.short_forms import long_form_at
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
from tests.support.paths import ROOT

SCHEMA = json.loads((ROOT / "schemas" / "manifest.schema.json").read_text("utf-8"))
Route = tuple[str | int, ...]

SPECS = {
    "system": "SystemSpec", "clients": "ClientSpec", "services": "ServiceSpec", "jobs": "JobSpec",
    "datastores": "DatastoreSpec", "caches": "CacheSpec", "brokers": "BrokerSpec", "topics": "TopicSpec",
    "externals": "ExternalSpec", "networks": "NetworkSpec", "flows": "FlowSpec", "calls": "CallSpec",
    "publishes": "PublishSpec", "consumes": "ConsumeSpec", "depends_on": "DependencySpec",
}  # fmt: skip

BY_TYPE = {
    "AddressRange": "10.0.0.0/16", "Amount": 3, "Bound": 100, "Bytes": "32MB", "Count": 3, "Date": "2026-11-01",
    "Duration": "30s", "Figure": 1000, "Fraction": "50%", "Growth": "5%/month", "InstancesOrShare": 1,
    "Label": "other", "Money": "20000 USD/month", "Multiple": "1.5x", "Name": "other", "Percentage": "70%",
    "PositiveCount": 3, "Rate": "50k/s", "Reference": "other-db", "Setting": "other", "Slug": "home-made",
    "Throughput": "30MB/s", "TransferPrice": "0.02 USD/GB", "OriginText": "measured",
}  # fmt: skip

BY_FIELD = {
    "zones": [["a", "b", "c"]], "availability": ["99.9%"], "batch": [1, 10], "processes": [1, 4],
    "service_time": ["20ms"], "max_lag": ["1h"], "dead_letter": ["other-bus/other"], "through": [["other-proxy"]],
    "runs_on": [["other-db"]], "publishes.mean": ["5/s"], "flows.mean": ["5/s"], "load.mean": ["5/s"],
    "requires": [["DurableWrite"]], "patterns": [["outbox", "bulkhead"]], "retries": ["none"], "slo": ["none"],
    "sla": [{}], "ceilings": [[]], "counters": [[]],
}  # fmt: skip
"""By the end of the field's name, where the value of its type is not ordinary, or a short form."""

OF_STRUCTURE = frozenset({"to", "from", "any_of", "entry", "for", "in", "operation", "deployed", "misread", *SPECS})
"""Fields that join elements, or belong to live manifests. The neighbours add such edges."""

NEIGHBOURS = {
    "other-db": ("datastores", {"nodes": 3}),
    "other-cache": ("caches", {"nodes": 3}),
    "other-bus": ("brokers", {"nodes": 3, "topics": {"other": {}}}),
    "other-proxy": ("networks", {"kind": "load-balancer", "nodes": 3}),
}


class Addition(NamedTuple):
    """The value is merged into what is at the route.

    `facts` is what it states, such as `calls.required=false`. A field brings the required ones of its mapping.
    """

    facts: tuple[str, ...]
    route: Route
    value: Any


def with_additions(manifest: dict, additions: list[Addition]) -> dict:
    tree = TreeCopy(manifest)
    for _, route, value in additions:
        tree.put(route, merged(value_at(tree.data, route), value))
        for name, (section, fields) in NEIGHBOURS.items():
            if name in str(value):
                tree.put((section, name), fields)
    return tree.data


def merged(before: Any, value: Any) -> Any:
    if isinstance(before, dict) and isinstance(value, dict):
        return before | {key: merged(before.get(key), inner) for key, inner in value.items()}
    return [*before, *value] if isinstance(before, list) and isinstance(value, list) else value


def elements_of(holder: dict, route: Route = ()) -> Iterator[tuple[str, Route, dict]]:
    """Each with its kind and route."""
    for kind in SPECS:
        held = holder.get(kind, ())
        if kind == "system" and held:
            yield kind, (kind,), held
            continue
        for key, element in held.items() if isinstance(held, dict) else enumerate(held):
            if isinstance(element, dict):
                yield kind, (*route, kind, key), element
                yield from elements_of(element, (*route, kind, key))


def _values(schema: dict, name: str) -> Iterator[tuple[tuple[str, ...], Any]]:
    """Ordinary values of a field, each with the path of the leaf that it states. Raises KeyError where it has none."""
    if "$ref" in schema:
        kind = schema["$ref"].rpartition("/")[2]
        yield from [((), BY_TYPE[kind])] if kind in BY_TYPE else _values(SCHEMA["$defs"][kind], name)
    elif "examples" in schema:
        yield (), schema["examples"][0]
    elif "anyOf" in schema:
        yield from (found for arm in schema["anyOf"] for found in _values(arm, name))
    elif "enum" in schema or "const" in schema:
        yield from (((), word) for word in schema.get("enum") or [schema["const"]])
    elif "properties" in schema:
        required = {key: next(_values(schema["properties"][key], key))[1] for key in schema.get("required", ())}
        for key, inner in schema["properties"].items():
            for leaf, value in () if key in OF_STRUCTURE else _of_field(inner, f"{name}.{key}"):
                yield (key, *leaf), {**required, key: value}
    elif schema["type"] == "array":
        yield from ((leaf, [value]) for leaf, value in _values(schema["items"], name))
    elif schema["type"] == "object":
        yield from ((leaf, {"other": value}) for leaf, value in _values(schema["additionalProperties"], name))
    else:
        plain = {"boolean": [True, False], "number": [0.5], "integer": [3], "string": ["other"]}
        yield from (((), value) for value in plain[schema["type"]])


def _of_field(schema: dict, name: str) -> Iterator[tuple[tuple[str, ...], Any]]:
    own = [value for end, values in BY_FIELD.items() if name == end or name.endswith(f".{end}") for value in values]
    yield from (((), value) for value in own)
    yield from ((leaf, value) for leaf, value in _values(schema, name) if leaf or not own)


@cache
def fields_of(kind: str) -> list[tuple[tuple[str, ...], Any]]:
    """The path of each leaf, with the value of its first step."""
    return [(leaf, value[leaf[0]]) for leaf, value in _values(SCHEMA["$defs"][SPECS[kind]], kind)]


def new_fields(kind: str, route: Route, element: dict) -> Iterator[Addition]:
    """Those that the element does not state."""
    for leaf, whole in fields_of(kind):
        for depth in range(1, len(leaf) + 1):
            stated = value_at(element, leaf[:depth])
            value = value_at(whole, leaf[1:depth])
            if stated is ABSENT and value is not ABSENT and not _has_short_form((*route, *leaf[:depth]), value):
                facts = _facts(".".join((kind, *leaf[:depth])), value)
                yield Addition(tuple(facts), (*route, *leaf[:depth]), value)
            if not isinstance(stated, dict):
                break


def _facts(field: str, value: Any) -> Iterator[str]:
    if isinstance(value, dict) and "failed" in value:  # the other fields of such a control do not hold
        yield f"{field}.failed={value['failed']}"
    elif isinstance(value, dict) and value:
        for key, inner in value.items():
            yield from _facts(f"{field}.{key}", inner)
    elif isinstance(value, list) and value:
        for item in value:
            yield from _facts(field, item)
    else:
        yield f"{field}={value if isinstance(value, str) else json.dumps(value)}"


def _has_short_form(route: Route, value: Any) -> bool:
    """Only the reader spells these out, so in a tree they are not valid. Each long form is an addition of its own."""
    return long_form_at(route, value) != value


def new_neighbours(kind: str, route: Route) -> Iterator[Addition]:
    name = f"{route[1]}/{route[3]}" if kind == "topics" else route[-1]
    service = ("services", "other")
    flow = ("flows", "other")
    job = ("jobs", "other")
    found: dict[str, tuple[Route, Any]] = {}
    if kind in ("services", "datastores", "caches", "externals"):
        found["caller without load"] = service, {"calls": [{"to": name}]}
        found["caller with 1/s"] = service, {"calls": [{"to": name, "access": "read", "rate": "1/s"}]}
        found["nightly job"] = job, {"every": "1d", "calls": [{"to": name}]}
    if kind == "services":
        calls = (*route, "calls")
        found["flow with 1/s"] = flow, {"entry": name, "peak": "1/s"}
        found["flow without load"] = flow, {"entry": name}
        found["flow of best effort"] = flow, {"entry": name, "peak": "1/s", "tier": "best-effort"}
        found["call of a database"] = calls, [{"to": "other-db"}]
        found["call that reads"] = calls, [{"to": "other-db", "access": "read"}]
        found["call of a cache"] = calls, [{"to": "other-cache", "access": "read"}]
        found["call that is idempotent"] = calls, [{"to": "other-db", "access": "write", "idempotency": "natural"}]
        found["publishes elsewhere"] = (*route, "publishes"), [{"to": "other-bus/other"}]
        found["consumes elsewhere"] = (*route, "consumes"), [{"from": "other-bus/other"}]
    if kind == "topics":
        found["publisher without rate"] = service, {"publishes": [{"to": name}]}
        found["publisher with 1/s"] = service, {"publishes": [{"to": name, "rate": "1/s"}]}
        found["consumer of another group"] = service, {"consumes": [{"from": name, "group": "other"}]}
        found["second topic"] = (*route[:3], "other"), {}
    yield from (Addition((f"{kind}+{what}",), *change) for what, change in found.items())
