"""The keys by which reports group similar findings.

A group shows one message and one fix for all its members. Many fixes have no edits, so only their text tells them
apart. The keys therefore compare whole texts, after masking the names of each finding's own subject.
"""

from __future__ import annotations

import re
from collections.abc import Hashable

from msgspec.structs import replace

from archlint.engine.findings.results import ReportedFinding
from archlint.manifest.field_paths import component_of, item_of
from archlint.manifest.models import EDGE_KEYS
lazy from archlint.common.name_words import words_of_name

_WORD = re.compile(r"\b\w+")
_NAME = re.compile(r"[\w-]+")
_SPAN = re.compile(r"(?<!\w)'(?P<quoted>[^'\s]+)'|`[^`]*`|[\w-]+")
"""A quoted name, a piece of code, or a word."""
_MASKED_NAME = re.compile(r"\*(?:[-/.](?:\*|\d+))+")


def cause_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings with the same check, cause, severity and fix."""
    # A group never hides an error behind a warning, or a finding that blocks behind advice.
    return finding.code, finding.cause, finding.severity, finding.fails_at_most, general_fix(finding)


def similarity_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings of one rule that differ only in their subject."""
    refusals = [f"{row.name} {row.text}" for row in finding.evidence if row.is_refusal]
    # The ignores and the offer to revert are left out, because a group prints those of all its members.
    fixes = [alternative.full_text for alternative in finding.alternatives]
    # Each member has its own inferred call, which a group names only for the first.
    masked = replace(finding, inferred_call="*") if finding.inferred_call else finding
    text = "\n".join([masked.full_message, *fixes, finding.hint, *refusals])
    text = text.replace(f"{finding.file}:{finding.place.line}", "")
    return finding.selector, finding.severity, finding.fails_at_most, finding.cause, _without_subject(text, finding)


def summary_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings of one rule whose summaries differ only in their subject."""
    return finding.selector, _without_subject(finding.summary or finding.message, finding)


def short_form_key(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings with the same summary and fix, even if their numbers differ."""
    return summary_key(finding), finding.severity, finding.fails_at_most, kind_of_fix(finding)


def kind_of_fix(finding: ReportedFinding) -> Hashable:
    """Return a key that is equal for findings of one rule whose first alternatives differ only in names."""
    advice = finding.alternatives[0].full_text if finding.alternatives else finding.hint
    return finding.selector, _without_names(advice, finding)


def general_fix(finding: ReportedFinding) -> str:
    """Return the whole remedy without the finding's names and line."""
    return _without_names(finding.remedy.replace(f"{finding.file}:{finding.place.line}", ""), finding)


def _subject_names(finding: ReportedFinding) -> list[str]:
    """Return the names of a finding's component, its object, and the other end of its call or topic."""
    link = item_of(finding.path, EDGE_KEYS)
    return list(filter(None, (finding.component, str(finding.address or ""), link.name if link else "")))


def _without_subject(text: str, finding: ReportedFinding) -> str:
    """Return the text without the subject's names, and without their words in related names such as 'OrdersDlq'.

    Prose stays as it is, so that a function named `stream` doesn't change "a bad stream record".
    """
    # The component at risk may differ from that of the field to change, as a consumer does from its queue.
    _, route_at_risk = finding.subject
    names = [*_subject_names(finding), *component_of(route_at_risk)[1:]]
    own_words = {word for name in names for word in words_of_name(name)}
    whole_names = {part for name in names for part in _NAME.findall(name) if not part.isdigit()}

    def mask_code(code: re.Match[str]) -> str:
        return "*" if code[0] in whole_names else code[0]

    def mask(span: re.Match[str]) -> str:
        if span["quoted"]:
            return f"'{' '.join(word for word in words_of_name(span['quoted']) if word not in own_words)}'"
        is_prose = span[0].isalpha() and span[0] in (span[0].lower(), span[0].capitalize())
        return span[0] if is_prose else _NAME.sub(mask_code, span[0])

    return _SPAN.sub(mask, text)


def _without_names(text: str, finding: ReportedFinding) -> str:
    """Return the text with `*` for each name of the finding's subject, also inside a name such as `use-web`."""
    words = {word for name in _subject_names(finding) for word in _WORD.findall(name) if not word.isdigit()}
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
