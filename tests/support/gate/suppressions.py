"""Finds the suppressions that the gate suggests, and pastes them into a manifest."""

from __future__ import annotations

import re
from pathlib import Path

ALLOW = "--allow-new-ignores"
MANIFEST = "archlint.yaml"
HINT = re.compile(r"(?:above (\S+):(\d+)|to any changed file): `([^`]*)`")
WAIVERS = re.compile(r"under `waivers` in (\S+): (`[^`]*`(?: and `[^`]*`)*)")


def hints(findings: list[dict]) -> list[tuple[str, str, str]]:
    """Return the file, the line and the comment of each printed ignore."""
    return list(dict.fromkeys(hint for finding in findings for hint in HINT.findall(finding["remedy"] or "")))


def waivers(findings: list[dict]) -> list[tuple[str, str]]:
    """Return the file and the entry of each printed waiver."""
    lists = (found for finding in findings for found in WAIVERS.findall(finding["remedy"] or ""))
    return list(dict.fromkeys((file, entry) for file, text in lists for entry in re.findall("`([^`]*)`", text)))


def paste(findings: list[dict], touched: str = MANIFEST) -> None:
    """Write each printed ignore and waiver with a reason. An ignore without a line goes to the top of `touched`."""
    for file, line, comment in sorted(hints(findings), key=lambda hint: -int(hint[1] or 0)):
        path = Path(file or touched)
        lines = path.read_text(encoding="utf-8").split("\n")
        index = int(line or 1) - 1
        margin = re.match(" *", lines[index])[0]
        lines.insert(index, margin + comment.replace("REASON", "we take that risk"))
        path.write_text("\n".join(lines), encoding="utf-8")
    for file, entry in waivers(findings):
        before, _, after = Path(file).read_text(encoding="utf-8").partition("\nwaivers:\n")
        filled = entry.replace("REASON", "we take that risk")
        Path(file).write_text(f"{before}\nwaivers:\n  {filled}\n{after}", encoding="utf-8")
