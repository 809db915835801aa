"""A system whose edits cause several findings each, and helpers that read and follow the gate's text report."""

from __future__ import annotations

import re
from pathlib import Path

GATE = ("check", "--new-since", "HEAD", "--fail-on", "warning")
ALLOW = "--allow-new-ignores"
MANIFEST = "archlint.yaml"
LIBRARY = """\
archlint: 1
system: {name: library}
flows:
  borrow: {entry: desk, peak: 200/s, slo: 99.9%}
  browse: {entry: shelf, peak: 200/s, slo: 99.9%}
services:
  desk:
    replicas: 6
    capacity: {per_replica: 80/s, concurrency: 32}
    calls:
      - {to: covers, access: read, timeout: 300ms, required: false}
      - {to: loans, access: write, timeout: 100ms, pool: 10}
  shelf:
    replicas: 5
    capacity: {per_replica: 80/s}
datastores:
  loans:
    technology: postgresql@16
    nodes: 2
    zones: [a, b]
    failover: {automatic: true, time: 30s}
    connections: 200
    backup: {every: 1d, point_in_time: 5m, retention: 14d}
externals:
  covers: {}
"""
TWO_WRITERS = """\
archlint: 1
system: {name: library}
defaults:
  call:
    timeout: 500ms
    retries: {attempts: 1}
services:
  fines: {replicas: 3, calls: [{to: bank, access: write, idempotency: none}]}
  orders: {replicas: 3, calls: [{to: publisher, access: write, idempotency: none}]}
externals:
  bank: {duplicates: harmful}
  publisher: {duplicates: harmful}
"""
_HEADING = re.compile(r"(?m)^(\S+):(\d+): (Blocked|Advice|Note): ")
_ACCEPTANCE = re.compile(r"add (?:above (?:this line|(\S+):(\d+))|(to any changed file)): `(# archlint: [^`]*)`")


def blocks_in(report: str) -> list[str]:
    """Return the paragraphs of the blocked edits, each on one line."""
    paragraphs = (" ".join(paragraph.split()) for paragraph in report.split("\n\n"))
    return [paragraph for paragraph in paragraphs if (heading := _HEADING.match(paragraph)) and heading[3] == "Blocked"]


def comments_in(report: str) -> list[tuple[str, int, str]]:
    """Return the file, line and text of each printed ignore comment. One that may go anywhere has line 1."""
    comments = []
    for block in blocks_in(report):
        edited_file, edited_line, _ = _HEADING.match(block).groups()
        for file, line, anywhere, comment in _ACCEPTANCE.findall(block):
            comments.append((file or edited_file, 1 if anywhere else int(line or edited_line), comment))
    return comments


def add_above(file: str, line: int, comment: str) -> None:
    lines = Path(file).read_text(encoding="utf-8").split("\n")
    lines.insert(line - 1, re.match(" *", lines[line - 1])[0] + comment)
    Path(file).write_text("\n".join(lines), encoding="utf-8")


def paste_comments(report: str) -> None:
    """Write each printed ignore comment with a reason, from the bottom up."""
    for file, line, comment in sorted(comments_in(report), key=lambda comment: -comment[1]):
        add_above(file, line, comment.replace("REASON", "we take that risk"))
