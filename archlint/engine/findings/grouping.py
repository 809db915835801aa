"""The keys by which reports group similar findings.

A group shows one message and one fix for all its members. Many fixes have no edits, so only their text tells them
apart. The keys therefore compare whole texts, after masking the names of each finding's own subject.
"""

from __future__ import annotations

import re
from collections.abc import Hashable

from archlint.engine.findings.results import ReportedFinding
from archlint.manifest.field_paths import item_of
from archlint.manifest.models import EDGE_KEYS

_WORD = re.compile(r"\b\w+")
_MASKED_NAME = re.compile(r"\*(?:[-/.](?:\*|\d+))+")


def cause_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings with the same check, cause, severity and fix."""
    # A group never hides an error behind a warning, or a finding that blocks behind advice.
    return finding.code, finding.cause, finding.severity, finding.fails_at_most, general_fix(finding)


def similarity_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings of one rule that differ only in their subject."""
    return finding.selector, _without_names(finding.full_message, finding), cause_key(finding)


def kind_of_fix(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings of one rule whose first alternatives differ only in names."""
    advice = finding.alternatives[0].full_text if finding.alternatives else finding.hint
    return finding.selector, _without_names(advice, finding)


def general_fix(finding: ReportedFinding) -> str:
    """Return the whole remedy without the finding's names and line."""
    return _without_names(finding.remedy.replace(f"{finding.file}:{finding.place.line}", ""), finding)


def _without_names(text: str, finding: ReportedFinding) -> str:
    """Return the text with `*` for each name of the finding's subject, also inside a name such as `use-web`."""
    names = [finding.component, str(finding.address or "")]
    if link := item_of(finding.path, EDGE_KEYS):
        names.append(link.name)
    words = {word for name in names for word in _WORD.findall(name) if not word.isdigit()}
    for word in words:
        text = _without_word(text, word)
    # Collapse a name of several parts, such as `*-*-2`, into one `*`.
    return _MASKED_NAME.sub("*", text)


def _without_word(text: str, word: str) -> str:
    """Return the text with `*` for the word, except where it is only a part of a longer word."""
    start = text.find(word)
    while start >= 0:
        match = _WORD.match(text, start)
        if match is not None and match[0] == word:
            text = f"{text[:start]}*{text[match.end() :]}"
        start = text.find(word, start + 1)
    return text
