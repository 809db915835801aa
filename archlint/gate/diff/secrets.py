"""Decides which values an edit must not quote. A PIN looks like any other number, so its location decides."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

lazy from archlint.production.model import Production
lazy from archlint.production.parts import Part

_HOLDS_SECRETS = re.compile(r"secret|stringData|encryptedData|sensitive|ssm(?:_|::)parameter", re.IGNORECASE)
_SECRET_KIND = re.compile(r"""\bkind["']?\s*[:=]\s*["']?\w*Secret\b""")
_DATA = re.compile(r"""\bdata["']?\s*[:=]|\bpatch:""")
_INLINE_CONTENT = re.compile(r"[{\[]\s*[^\s#]")
_WITHOUT_DEPTH = ("#", "//", "{{")
"""Comments and the actions of templates may have any indentation."""


def secret_lines(lines: Sequence[str]) -> set[int]:
    """Return the numbers (from 1) of the lines in the data of a Secret, or in any block named for secrets."""
    has_secret_object = any(map(_SECRET_KIND.search, lines))
    numbers: set[int] = set()
    block_indent: int | None = None  # of the line that opened the current block of secrets
    for number, line in enumerate(lines, 1):
        text = line.lstrip()
        indent = len(line) - len(line.lstrip(" \t-"))
        # Blank lines, comments and template actions may have any indentation, so they never end a block.
        indent_matters = bool(text) and not text.startswith(_WITHOUT_DEPTH)
        if block_indent is not None and (indent > block_indent or not indent_matters):
            numbers.add(number)
        elif indent_matters and (_HOLDS_SECRETS.search(text) or (has_secret_object and _DATA.search(text))):
            block_indent = indent
            # The opening line only counts if it has values too, as in `data: {pin: 1234}`.
            if _INLINE_CONTENT.search(text):
                numbers.add(number)
        else:
            block_indent = None
    return numbers


def open_values(production: Production) -> set[str]:
    """Return the values that an environment deploys outside of secrets.

    These do not include a chart value that only reaches a Secret, a `sensitive` variable or a `NoEcho` parameter.
    """
    parts = [item.part for item in production.objects if not _HOLDS_SECRETS.search(item.kind)]
    parts += [resource.body.part for resource in production.resources if not _HOLDS_SECRETS.search(resource.type)]
    return {text for part in parts for text in _open_texts(part)}


def _open_texts(root: Part) -> Iterator[str]:
    """Yield the texts in a nested part, skipping everything below a key that is named for secrets."""
    pending = [root]
    seen: set[int] = set()  # aliases of YAML repeat one value many times
    while pending:
        part = pending.pop()
        if _HOLDS_SECRETS.search(str(part.name)) or id(part.value) in seen:
            continue
        seen.add(id(part.value))
        pending += (*part.values(), *part.each())
        if text := part.text():
            yield text
