"""Quotes the commands that hints print, so that users can paste them into their shell."""

from __future__ import annotations

import os
import re
lazy import shlex

_PLAIN_ON_WINDOWS = re.compile(r"[\w%+=:./\\-]+")
_BACKSLASHES_BEFORE_QUOTE = re.compile(r'(?<!\\)(\\++)(?="|\Z)')


def shell_words(*words: str) -> str:
    """Return the words joined by spaces, each quoted for the user's shell if it needs that."""
    is_git_bash = "MSYSTEM" in os.environ
    if os.name == "nt" and not is_git_bash:
        return " ".join(map(_quote_for_windows, words))
    return shlex.join(words)


def _quote_for_windows(word: str) -> str:
    """Return a word as cmd and PowerShell read it. cmd knows no single quotes."""
    if _PLAIN_ON_WINDOWS.fullmatch(word):
        return word
    is_cmd = "PROMPT" in os.environ
    if not is_cmd and ("$" in word or "`" in word):  # PowerShell expands these between double quotes
        return "'" + word.replace("'", "''") + "'"
    # A single backslash would escape the quote after it.
    escaped = _BACKSLASHES_BEFORE_QUOTE.sub(r"\1\1", word)
    return '"' + escaped.replace('"', '""') + '"'
