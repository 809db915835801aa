"""Reads the documentation of a check from its docstring, for `explain`, the reference and SARIF."""

from __future__ import annotations

import inspect
import re

from msgspec import Struct

from archlint.engine.findings.manifest_errors import ManifestError
from archlint.plugin import Check

SECTIONS = ("What it finds", "Why it matters", "At 3 AM", "How to fix", "When it is wrong", "Sources")
EXAMPLES = ("Risky", "Safe")

_HEADING = re.compile(r"^(What it finds|Why it matters|At 3 AM|How to fix|When it is wrong|Sources|Risky|Safe):")


class Page(Struct, frozen=True):
    """The documentation of one check: a summary, sections by heading, and two example manifests."""

    summary: str
    sections: dict[str, str]
    risky: str
    safe: str


def page_of(check: Check | ManifestError) -> Page:
    """Parse the docstring of a check into a Page. A missing section is empty; the test kit rejects that.

    A heading starts at the left margin (`What it finds: text ...`), and its text continues in the next lines. The
    examples `Risky:` and `Safe:` are indented manifests.
    """
    text = inspect.cleandoc(check.documentation)
    blocks: dict[str, list[str]] = {"": []}
    current_heading = ""
    for line in text.splitlines():
        match = _HEADING.match(line)
        if match:
            current_heading = match.group(1)
            blocks[current_heading] = [line[match.end() :].strip()]
        else:
            blocks[current_heading].append(line)
    return Page(
        summary=_join_into_one_line(blocks[""]),
        sections={heading: _section_text(blocks.get(heading, [])) for heading in SECTIONS},
        risky=_join_and_dedent(blocks.get("Risky", [])),
        safe=_join_and_dedent(blocks.get("Safe", [])),
    )


def _join_into_one_line(lines: list[str]) -> str:
    return " ".join(line.strip() for line in lines if line.strip())


def _section_text(lines: list[str]) -> str:
    """Return the lines of a section as one dedented text that starts with a capital letter."""
    text = _join_and_dedent(lines)
    # In the docstring the text continues its heading. On a page it starts a sentence.
    return text[:1].upper() + text[1:]


def _join_and_dedent(lines: list[str]) -> str:
    head = lines[:1]
    rest = inspect.cleandoc("\n".join(["", *lines[1:]]))
    return "\n".join([*head, rest]).strip()
