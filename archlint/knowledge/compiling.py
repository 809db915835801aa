"""The files of built-in technologies as JSON, which is read in a tenth of the time that YAML takes.

`compiled/<slug>.json` holds a checksum and the data of `technologies/<slug>.yaml`; so do prices, capacities and failure
rates. After a change of either file, or a merge, it is out of date and not used, until `make schemas` writes it again.
The files are committed, so that an installation runs none of our code and a run writes nothing into the package.
"""

from __future__ import annotations

import json
from collections.abc import Iterable
from pathlib import Path
from typing import Any
from zlib import crc32

from archlint.knowledge.parsing import parse

COMPILED = Path(__file__).parent / "compiled"


def compiled(file: Path, text: str) -> Any:
    """Return the precompiled data of a built-in YAML file; None if there is none, or it is out of date."""
    try:
        content = (COMPILED / f"{file.stem}.json").read_bytes()
    except FileNotFoundError:
        return None
    first_line, _, rest = content.partition(b"\n")
    if first_line != _checksum_line(text, rest):
        return None
    _, data = json.loads(content)
    return data


def _checksum_line(text: str, rest: bytes) -> bytes:
    """Return `[CHECKSUM,`, which opens the JSON array of a compiled file. It covers the YAML `text` and the `rest`."""
    # The other lines count too, because git merges these files by keeping the lines of both sides.
    return b"[%d," % crc32(rest, crc32(text.encode()))


def write_compiled(folder: Path, files: Iterable[Path]) -> None:
    """Write the JSON of each file into the folder, replacing the old files.

    Files without limits or planning data are skipped, because they are short.
    """
    for old in folder.glob("*.json"):
        old.unlink()
    for file in files:
        text = file.read_text(encoding="utf-8")
        data = parse(text)
        if not isinstance(data, list):
            if data.keys().isdisjoint(("limits", "prices", "capacities", "latencies")):
                continue
            data = {key: value for key, value in data.items() if not key.startswith("x-")}
        # The file is the array `[checksum, data]`, and the checksum line has its opening bracket.
        rest = f"{_json_in_rows(data)}]\n".encode()
        (folder / f"{file.stem}.json").write_bytes(_checksum_line(text, rest) + b"\n" + rest)


def _json_in_rows(data: object) -> str:
    """Return JSON with a line for each key and each row of a table, so that a diff shows which of them changed."""
    if isinstance(data, dict):
        entries = (f"{_json(str(key))}:{_json_in_rows(value)}" for key, value in data.items())
        return "{\n" + ",\n".join(entries) + "\n}"
    if isinstance(data, list) and any(isinstance(row, dict) for row in data):
        return "[\n" + ",\n".join(map(_json, data)) + "\n]"
    return _json(data)


def _json(data: object) -> str:
    return json.dumps(data, ensure_ascii=False, separators=(",", ":"))
