"""Asks the program of Terraform's provider for AWS which changes replace a resource, by planning each of them.

It speaks version 5 of Terraform's plugin protocol, whose fields have the numbers of `tfplugin5.proto`. A plan needs no
account, and nothing is applied. Needs `pip install grpcio msgpack protobuf`.
"""

from __future__ import annotations

import json
import subprocess
from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from subprocess import DEVNULL, PIPE
from threading import Thread
from typing import Any

import grpc
import msgpack
from google.protobuf.empty_pb2 import Empty
from google.protobuf.unknown_fields import UnknownFieldSet

_ENVIRONMENT = {
    "TF_PLUGIN_MAGIC_COOKIE": "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2",
    "PLUGIN_PROTOCOL_VERSIONS": "5",
    "AWS_EC2_METADATA_DISABLED": "true",
}
_OFFLINE = {
    "region": "us-east-1",
    "access_key": "none",
    "secret_key": "none",
    "max_retries": 1,
    "skip_credentials_validation": True,
    "skip_requesting_account_id": True,
}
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
    "aws_ebs_volume": {"type": ("io2", "io1"), "iops": (100, 200)},
}
"""Where the answer depends on a value, two real ones. Each trial of another attribute has the first."""
_SINGLE, _LIST = 1, 2
_ERROR = 1
Values = dict[str, Any]


def _fields(message: bytes) -> dict[int, list[Any]]:
    found = defaultdict(list)
    for field in UnknownFieldSet(Empty.FromString(message)):
        found[field.field_number].append(field.data)
    return found


def _field(number: int, data: bytes) -> bytes:
    length, size = len(data), bytearray()
    while length >= 0x80:
        size.append(length & 0x7F | 0x80)
        length >>= 7
    return bytes([number << 3 | 2, *size, length]) + data


def _value(number: int, values: Values | None) -> bytes:
    return _field(number, _field(1, msgpack.packb(values)))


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


def _block(message: bytes) -> dict[str, Attribute]:
    fields, found = _fields(message), {}
    for own in map(_fields, fields[2]):
        found[own[1][0].decode()] = Attribute(json.loads(own[2][0]), any(own[4]), any(own[4] + own[5]), any(own[6]))
    for own in map(_fields, fields[3]):
        found[own[1][0].decode()] = Attribute(is_required=any(own[4]), block=_block(own[2][0]), nesting=own[3][0])
    return found


def whole(block: Mapping[str, Attribute], stated: Values) -> Values:
    return {name: [] if own.nesting > _SINGLE else None for name, own in block.items()} | stated


class _NothingThere(BaseHTTPRequestHandler):
    """Stands for AWS, on loopback: the plan of a table asks whether it exists."""

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b'{"__type": "ResourceNotFoundException"}'
        self.send_response(400)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class Provider:
    """Some values crash the program. It is then started again."""

    def __init__(self, program: Path) -> None:
        self._program, self._aws = program, HTTPServer(("127.0.0.1", 0), _NothingThere)
        Thread(target=self._aws.serve_forever, daemon=True).start()
        self._start()

    def _start(self) -> None:
        environment = _ENVIRONMENT | {"AWS_ENDPOINT_URL": f"http://127.0.0.1:{self._aws.server_port}"}
        self._process = subprocess.Popen(self._program, env=environment, stdout=PIPE, stderr=DEVNULL, text=True)
        socket = self._process.stdout.readline().split("|")[3] if self._process.stdout else ""
        self._channel = grpc.insecure_channel(f"unix:{socket}", [("grpc.max_receive_message_length", -1)])
        schemas = self._call("GetSchema", b"")
        self.schemas = {own[1][0].decode(): _fields(own[2][0])[2][0] for own in map(_fields, schemas[2])}
        self._call("Configure", _value(2, whole(_block(_fields(schemas[1][0])[2][0]), _OFFLINE)))

    def close(self) -> None:
        self._channel.close()
        self._process.kill()
        self._process.communicate()

    def _call(self, method: str, request: bytes) -> dict[int, list[Any]]:
        return _fields(self._channel.unary_unary(f"/tfplugin5.Provider/{method}")(request, timeout=120))

    def plan(self, type: str, state: Values | None, proposed: Values, stated: Values) -> tuple[Values, set[str]]:
        """The planned state, and the attributes that replace it. Raises ValueError with the provider's error."""
        request = _field(1, type.encode()) + _value(2, state) + _value(3, proposed) + _value(4, stated)
        try:
            answer = self._call("PlanResourceChange", request)
        except grpc.RpcError as error:
            self.close()
            self._start()
            raise ValueError("it crashes") from error
        if errors := [own[2][0].decode() for own in map(_fields, answer[4]) if own[1] == [_ERROR]]:
            raise ValueError(errors[0])
        planned = msgpack.unpackb(_fields(answer[1][0])[1][0], ext_hook=lambda *_: None)
        return planned, {_fields(_fields(path)[1][0])[1][0].decode() for path in answer[2]}


class Trials:
    """Changes of one resource that has only its required attributes."""

    def __init__(self, provider: Provider, type: str) -> None:
        self._provider, self._type, self._block = provider, type, _block(provider.schemas[type])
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
            state, change = self._created(name, old) | {"id": "a"}, self._change(name, new)
            return name in self._provider.plan(self._type, state, state | change, self._stated | change)[1]
        except ValueError as error:
            self.refused[name] = str(error)
            return False

    def _created(self, name: str, value: Any) -> Values:
        stated = self._stated | self._change(name, value)
        return self._provider.plan(self._type, None, stated, stated)[0]

    def _change(self, name: str, value: Any) -> Values:
        """A table must declare exactly the attributes that its keys name."""
        if self._type != "aws_dynamodb_table" or name == "attribute":
            return {name: value}
        table = self._stated | {name: value}
        keys = {table["hash_key"], table["range_key"], *(own["range_key"] for own in table["local_secondary_index"])}
        return {name: value, "attribute": [{"name": key, "type": "S"} for key in sorted(keys - {None})]}
