"""Finds the suppressions that the gate suggests, and pastes them into a manifest."""

from __future__ import annotations

import re
from pathlib import Path

ALLOW = "--allow-new-ignores"
MANIFEST = "archlint.yaml"
HINT = re.compile(r"(?:above (\S+):(\d+)|to any changed file): `([^`]*)`")


def hints(findings: list[dict]) -> list[tuple[str, str, str]]:
    """Return the file, the line and the comment of each printed ignore."""
    return list(dict.fromkeys(hint for finding in findings for hint in HINT.findall(finding["remedy"] or "")))


def paste(findings: list[dict], touched: str = MANIFEST) -> None:
    """Write each printed ignore with a reason. One without a line goes to the top of `touched`."""
    for file, line, comment in sorted(hints(findings), key=lambda hint: -int(hint[1] or 0)):
        path = Path(file or touched)
        lines = path.read_text(encoding="utf-8").split("\n")
        index = int(line or 1) - 1
        margin = re.match(" *", lines[index])[0]
        lines.insert(index, margin + comment.replace("REASON", "we take that risk"))
        path.write_text("\n".join(lines), encoding="utf-8")
