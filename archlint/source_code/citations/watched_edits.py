"""Refines an edit that comparing text has found: it may be harmless after all, or certainly drop the declared key."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.common.name_words import words_of_name
from archlint.knowledge.grammars import grammar_of
from archlint.manifest.citations import CitedValue
from archlint.manifest.text.tree import value_at
from archlint.source_code.citations.claims import SAFEGUARDS, declared_key
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import CodeSpan, extent_of
lazy from archlint.source_code.call_outlines import outline_at
lazy from archlint.source_code.syntax.differences import keeps_statements
lazy from archlint.source_code.syntax.modules import parsed_module
lazy from archlint.source_code.syntax.nodes import UNVERIFIABLE
lazy from archlint.source_code.vocabulary import has_part, has_word


def is_harmless(followed: FollowedSpan, value: CitedValue, data: dict[str, object]) -> bool:
    """Return whether an edit only formats the code, or only changes the data of a call that is cited for `none`."""
    old = followed.old
    new_file = followed.file
    grammar = grammar_of(old.file.path)
    if grammar is None or grammar_of(new_file.path) != grammar or not new_file.text:
        return _is_only_rewrapped(old, new_file)
    before = parsed_module(old.file.path, old.file.text, grammar)
    after = parsed_module(new_file.path, new_file.text, grammar)
    if keeps_statements(before, old.code_lines, after):
        return True
    hints = _hints_of_absent_fields(value, data)
    if not hints or followed.new is None:
        return False

    def may_be_safeguard(name: str) -> bool:
        return has_hint(name, hints) or (_cites_key_or_check(value) and _may_be_a_key(name))

    try:
        outline = outline_at(before, old.lines, may_be_safeguard)
        return bool(outline) and outline == outline_at(after, followed.new.lines, may_be_safeguard)
    except UNVERIFIABLE:  # the edit is reported
        return False


def _is_only_rewrapped(span: CodeSpan, file: CodeFile) -> bool:
    """Return whether a line is only joined with the rest of its call chain, in a language without a grammar."""
    whole = extent_of(span.file, span.lines)
    if whole is None or whole.lines == span.lines or not file.language.is_source:
        return False
    return len(list(file.find(whole.signature))) >= len(list(span.file.find(whole.signature)))


def _hints_of_absent_fields(value: CitedValue, data: dict[str, object]) -> list[str]:
    """Return the names that would add the cited fields, if all are `none` and such names are known for each."""
    hints: list[str] = []
    for path in value.paths:
        own = name_hints_of(("idempotency",) if path[-1] in SAFEGUARDS else path)
        own = name_hints_of(("attempts",)) if path[-1] == "retries" else own
        if not own or value_at(data, path) != "none":
            return []
        hints += own
    return hints


def _cites_key_or_check(value: CitedValue) -> bool:
    return any(path[-1] in SAFEGUARDS for path in value.paths)


def _may_be_a_key(name: str) -> bool:
    # `id` and `reference` may be one, but `customer_id` is data.
    words = words_of_name(name)
    is_named_so = bool(words) and has_word("possible key", words[-1]) and words[-1] != "id"
    return is_named_so or has_part("key", name) or has_part("claim", name) or has_word("duplicate", name)


def drops_key(followed: FollowedSpan, value: CitedValue, data: dict[str, object], added: Iterable[str]) -> bool:
    """Return whether the declared key is gone from the cited statement, and can't have been renamed or moved.

    `added` are the lines that the whole change adds.
    """
    key = words_of_name(declared_key(value, data) or "")
    new = followed.new
    if not key or new is None or not _has_words(followed.old.tokens, key) or _has_words(new.tokens, key):
        return False
    has_new_name = any(token.isidentifier() for token in set(new.tokens) - set(followed.old.tokens))
    hints = name_hints_of(("idempotency",))
    if has_new_name or has_hint(new.signature, hints):
        return False
    return not any(_has_words([line], key) or has_hint(line, hints) for line in added)


def _has_words(tokens: Sequence[str], words: Sequence[str]) -> bool:
    """Return whether code has these words in a row, as both `order_id` and `order.id` have "order" and "id"."""
    return f" {' '.join(words)} " in f" {' '.join(words_of_name(' '.join(tokens)))} "
