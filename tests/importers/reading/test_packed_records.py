"""Records keep their values and their sharing through `RecordPacker`."""

from __future__ import annotations

import json

from msgspec import Struct

from archlint.importers.reading.packed_records import RecordPacker


class Node(Struct, frozen=True):
    name: str
    children: tuple[Node, ...] = ()


def test_a_repeated_record_is_unpacked_once() -> None:
    leaf = Node("leaf")
    branch = Node("branch", (leaf,))
    root = Node("root", (branch, leaf, branch))
    stored = json.dumps(RecordPacker([], [Node]).pack(root))
    unpacked = RecordPacker([], [Node]).unpack(json.loads(stored))
    assert unpacked == root
    assert unpacked.children[0] is unpacked.children[2]
    assert unpacked.children[0].children[0] is unpacked.children[1]
