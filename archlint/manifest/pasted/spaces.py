"""Handles the no-break and zero-width spaces that chats and web pages put into copied text. YAML has none."""

from __future__ import annotations

import re

_ZERO_WIDTH = "\u200b\u2060\ufeff"
SPECIAL_SPACES = "\xa0\u202f\u205f\u3000" + "".join(map(chr, range(0x2000, 0x200B))) + _ZERO_WIDTH
SPACES = " \t" + SPECIAL_SPACES

_SPACE_OR_OWN_TEXT = re.compile(
    rf"""(?P<own>(?<![\w\\])"(?>(?:[^"\\]|\\.)*)"|(?<!\w)'[^']*+'|(?<![^\s{SPACES}])#[^\r\n]*)|[{SPECIAL_SPACES}]"""
)


def with_plain_spaces(text: str) -> str:
    """Return YAML of the same length with ordinary spaces, except in quotes and comments."""
    return _SPACE_OR_OWN_TEXT.sub(lambda match: match["own"] or " ", text)
