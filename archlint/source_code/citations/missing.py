"""Tells whether a citation's code is still there, and only parses it if its text doesn't show that."""

from __future__ import annotations

from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.claims import claims_of
from archlint.source_code.citations.locating import Locator, LostReason
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.source_files import decorators_start
from archlint.source_code.citations.spans import span_of
lazy from archlint.source_code.citations.verification import Verification, verify


def verification_of(value: CitedValue, locator: Locator) -> Verification | None:
    """Return what the readers say about a cited value, or None if there is no reader for it."""
    if not claims_of(value, locator.data):
        return None
    return verify(value, locator)


def is_missing(value: CitedValue, locator: Locator) -> bool:
    is_text_gone = _is_text_gone(value, locator)
    if not is_text_gone and not _may_have_left_its_definition(value, locator):
        return False
    verification = verification_of(value, locator)
    if verification is None:
        return is_text_gone
    is_found = verification.span or verification.is_ambiguous or (verification.fault and verification.fault.span)
    return verification.is_lost or (is_text_gone and not is_found)


def _is_text_gone(value: CitedValue, locator: Locator) -> bool:
    file = locator.file_of(value)
    cited = locator.cited_file(value) if locator.has_history(value) else None
    if cited is not None:
        number = value.citation.first
        line = "".join(cited.text.split("\n", number)[number - 1 : number]).strip()
        if line and file.text.count(line) >= cited.text.count(line):
            return False
    located = locator.locate(value)
    if located in (LostReason.NO_HISTORY, LostReason.NOT_IN_HISTORY):
        return value.citation.short_name not in file.text
    return isinstance(located, LostReason) or located.new is None


def _may_have_left_its_definition(value: CitedValue, locator: Locator) -> bool:
    """Return whether the definition that a citation names is in an edited file, and lacks the value's typical names."""
    file = locator.file_of(value)
    name = value.citation.short_name
    if not name or value.citation.fingerprint or file.path not in locator.timeline.changed_since(""):
        return False
    claims = (claim for claim in claims_of(value, locator.data) if claim.is_main and claim.kind != "guard")
    hints = [hint for claim in claims for hint in name_hints_of(claim.path)]
    heads = (line for line, code in enumerate(file.lines) if name in code)
    blocks = (span_of(file, file.block(decorators_start(file, line))) for line in heads)
    return bool(hints) and not any(has_hint(block.signature, hints) for block in blocks)
