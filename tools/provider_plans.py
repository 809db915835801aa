"""Asks the program of Terraform's provider for AWS for the plan of a change.

It speaks version 5 of Terraform's plugin protocol, whose fields have the numbers of `tfplugin5.proto`. A plan needs no
account, and nothing is applied. Needs `pip install grpcio msgpack protobuf`.
"""

from __future__ import annotations

import json
import subprocess
from collections import defaultdict
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from subprocess import DEVNULL, PIPE
from threading import Thread
from typing import Any

import grpc
import msgpack
from google.protobuf.empty_pb2 import Empty
from google.protobuf.unknown_fields import UnknownFieldSet

from tools.provider_trials import Attribute, Values, whole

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
_ERROR = 1


def _fields(message: bytes) -> dict[int, list[Any]]:
    found = defaultdict(list)
    for field in UnknownFieldSet(Empty.FromString(message)):
        found[field.field_number].append(field.data)
    return found


def _field(number: int, data: bytes) -> bytes:
    length = len(data)
    size = bytearray()
    while length >= 0x80:
        size.append(length & 0x7F | 0x80)
        length >>= 7
    return bytes([number << 3 | 2, *size, length]) + data


def _value(number: int, values: Values | None) -> bytes:
    return _field(number, _field(1, msgpack.packb(values)))


def _block(message: bytes) -> dict[str, Attribute]:
    fields = _fields(message)
    found = {}
    for own in map(_fields, fields[2]):
        found[own[1][0].decode()] = Attribute(json.loads(own[2][0]), any(own[4]), any(own[4] + own[5]), any(own[6]))
    for own in map(_fields, fields[3]):
        found[own[1][0].decode()] = Attribute(is_required=any(own[4]), block=_block(own[2][0]), nesting=own[3][0])
    return found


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
        self._program = program
        self._aws = HTTPServer(("127.0.0.1", 0), _NothingThere)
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

    def block(self, type: str) -> dict[str, Attribute]:
        return _block(self.schemas[type])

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
