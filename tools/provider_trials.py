"""Finds the attributes that replace a resource, by having its provider plan a change of each of them."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

_USUAL: dict[str, dict[str, tuple[Any, Any]]] = {
    "aws_rds_cluster": {"engine": ("aurora-postgresql", "aurora-mysql")},
    "aws_elasticache_replication_group": {
        "engine": ("redis", "valkey"),
        "engine_version": ("7.1", "7.2"),
        "port": (6380, 6379),
    },
    "aws_opensearch_domain": {"engine_version": ("OpenSearch_2.11", "OpenSearch_2.11")},
    "aws_elasticsearch_domain": {"elasticsearch_version": ("7.10", "7.10")},
    "aws_dynamodb_table": {"hash_key": ("a", "b")},
    "aws_kinesis_stream": {"shard_count": (1, 2)},
    "aws_fsx_lustre_file_system": {"deployment_type": ("PERSISTENT_2", "PERSISTENT_1")},
    "aws_ebs_volume": {"type": ("io2", "io1"), "iops": (100, 200)},
}
"""Where the answer depends on a value, two real ones. Each trial of another attribute has the first."""
_SINGLE, _LIST = 1, 2
Values = dict[str, Any]
Plan = Callable[[str, Values | None, Values, Values], tuple[Values, set[str]]]
"""As `Provider.plan`."""


@dataclass(frozen=True)
class Attribute:
    """With `block`, it is a nested block."""

    type: Any = None
    is_required: bool = False
    is_stated: bool = True
    is_computed: bool = False
    block: Mapping[str, Attribute] | None = None
    nesting: int = 0

    def sample(self, which: int) -> Any:
        """One of two values that differ."""
        if self.block is None:
            return _sample(self.type, which)
        inner = whole(self.block, {name: own.sample(which) for name, own in self.block.items() if own.is_required})
        return inner if self.nesting == _SINGLE else [inner]


def _sample(type: Any, which: int) -> Any:
    if isinstance(type, str):
        return {"bool": bool(which), "number": 20 + which}.get(type, "ab"[which])
    if type[0] == "object":
        return {name: _sample(inner, which) for name, inner in type[1].items()}
    return {"key": _sample(type[1], which)} if type[0] == "map" else [_sample(type[1], which)]


def whole(block: Mapping[str, Attribute], stated: Values) -> Values:
    return {name: [] if own.nesting > _SINGLE else None for name, own in block.items()} | stated


class Trials:
    """Changes of one resource that has only its required attributes."""

    def __init__(self, plan: Plan, type: str, block: Mapping[str, Attribute]) -> None:
        self._plan = plan
        self._type = type
        self._block = block
        required = {name: own.sample(0) for name, own in self._block.items() if own.is_required}
        self._usual = _USUAL.get(type, {})
        self._stated = whole(self._block, required | {name: pair[0] for name, pair in self._usual.items()})
        self.refused: dict[str, str] = {}
        self._created("id", None)  # else all would be refused

    def replacing(self) -> dict[str, str]:
        """What replaces it in both directions, with how it is compared: `exact`, `stated` or `loose`."""
        found = {}
        for name, own in self._block.items():
            first, second = self._usual.get(name) or (own.sample(0), own.sample(1))
            if own.block is not None and own.nesting == _LIST:
                for key, inner in own.block.items():
                    values = ([first[0] | {key: inner.sample(which)}] for which in (0, 1))
                    if inner.is_stated and inner.block is None and self._replaces_both_ways(name, *values):
                        found[f"{name}.{key}"] = "stated"
            elif own.is_stated and name not in ("id", "region") and self._replaces_both_ways(name, first, second):
                found[name] = self._how(name, own, second)
        return found

    def _how(self, name: str, own: Attribute, value: Any) -> str:
        if isinstance(value, str) and not self._replaces(name, value, value.upper()):
            return "loose"
        absent = whole(self._block, {})[name]
        has_default = own.is_required or own.is_computed or self._created(name, absent)[name]
        return "exact" if not has_default and self._replaces_both_ways(name, absent, value) else "stated"

    def _replaces_both_ways(self, name: str, first: Any, second: Any) -> bool:
        return self._replaces(name, first, second) and self._replaces(name, second, first)

    def _replaces(self, name: str, old: Any, new: Any) -> bool:
        try:
            state = self._created(name, old) | {"id": "a"}
            change = self._change(name, new)
            return name in self._plan(self._type, state, state | change, self._stated | change)[1]
        except ValueError as error:
            self.refused[name] = str(error)
            return False

    def _created(self, name: str, value: Any) -> Values:
        stated = self._stated | self._change(name, value)
        return self._plan(self._type, None, stated, stated)[0]

    def _change(self, name: str, value: Any) -> Values:
        """A table must declare exactly the attributes that its keys name."""
        if self._type != "aws_dynamodb_table" or name == "attribute":
            return {name: value}
        table = self._stated | {name: value}
        keys = {table["hash_key"], table["range_key"], *(own["range_key"] for own in table["local_secondary_index"])}
        return {name: value, "attribute": [{"name": key, "type": "S"} for key in sorted(keys - {None})]}
