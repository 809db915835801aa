"""The json of answers is what the standard library writes, to the byte."""

import json
import math

from msgspec import Struct

from archlint.report.analysis.encoding import MAX_JOINED_LENGTH, as_json
from archlint.version import VERSION


class Row(Struct, frozen=True):
    name: str
    values: tuple


def test_values_that_are_shared_long_or_odd():
    leaf = Row('"é\\\n\x00,', (1, 1.0, True, None, 1e-7, 1 / 3, math.inf, (), "", {"a": [0]}, {}))
    long = (leaf, "x" * MAX_JOINED_LENGTH, leaf)
    plain = {"name": leaf.name, "values": [1, 1.0, True, None, 1e-7, 0.333333333333, None, [], "", {"a": [0]}, {}]}
    listed = [plain, "x" * MAX_JOINED_LENGTH, plain]
    head = {"version": 1, "kind": "rows", "tool": {"name": "archlint", "version": VERSION}}
    expected = {**head, "name": "all", "values": [listed, plain, listed, {"name": "deeper", "values": listed}]}
    written = as_json("rows", Row("all", (long, leaf, long, Row("deeper", long))))
    assert written == json.dumps(expected, ensure_ascii=False, indent=1) + "\n"
