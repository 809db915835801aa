"""Tests a reader on the cited code itself: one that doesn't notice its deletion has read something else."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.source_code.budget import trace_cache
from archlint.source_code.entries import counterpart
from archlint.source_code.readers.markers import may_write
from archlint.source_code.readers.outcomes import CodeReading, Happening, Standing
from archlint.source_code.syntax.codebase import Codebase
from archlint.source_code.syntax.modules import ParsedModule, parsed_module
from archlint.source_code.tracing.trace import CodeTrace
from archlint.source_code.verifier import CodeQuery, Verifier


def tested(query: CodeQuery, verifier: Verifier) -> CodeQuery | None:
    """Return the query without the readers that don't notice when the cited lines are cut, or None if none does."""
    while query.readers and verifier.read(query):
        if _passes(query, verifier):
            return query
        query = replace(query, readers=query.readers[1:])
    return None


@trace_cache(64)
def _passes(query: CodeQuery, verifier: Verifier) -> bool:
    return notices_cut(verifier.read(query), query, verifier, verifier.visible_for(query))


def notices_cut(
    readings: Sequence[CodeReading],
    query: CodeQuery,
    verifier: Verifier,
    visible: frozenset[str],
    only: frozenset[str] | None = None,
) -> bool:
    """Return whether a reading is lost without the cited lines. `visible` and `only` are those of its own trace."""
    cut = _without_lines(verifier.code, query.path, query.lines)
    if cut is None:
        return False
    for reading in sorted(readings, key=lambda reading: len(reading.trace.steps)):
        entry = counterpart(reading.trace.entry, verifier.code, cut, ())
        if entry is None or _is_lost_in(verifier.trace(entry, cut, visible, (), only), reading):
            return True
    return False


def _is_lost_in(cut: CodeTrace, reading: CodeReading) -> bool:
    outcome = reading.compare(cut)
    # Any call that is cut is "gone". That shows nothing if the key only went to a lookup.
    is_for_lookup = reading.is_sent and not may_write(reading.step)
    return outcome.standing is not Standing.HOLDS and not (is_for_lookup and outcome.happening is Happening.CALL_GONE)


@trace_cache(16)
def _without_lines(code: Codebase, path: str, lines: range) -> Codebase | None:
    """Return the code after the smallest cut of these lines that still parses, or None if there is none."""
    module = code.module(path)
    assert module is not None
    cuts = (parsed_module(path, text, module.grammar) for text in _cuts(module, lines))
    cut = next((cut for cut in cuts if len(cut.error_lines) <= len(module.error_lines)), None)
    if cut is None:
        return None
    return Codebase(lambda other: cut.text if other == path else code.read(other), code.list_folder)


def _cuts(module: ParsedModule, lines: range) -> Iterator[str]:
    """Yield the file without the lines, and then without each construct around them. Line numbers stay the same."""
    code = module.text.encode(errors="replace")
    rows = code.split(b"\n")
    cited = b"\n".join(rows[lines.start : lines.stop])
    start = sum(len(row) + 1 for row in rows[: lines.start]) + len(cited) - len(cited.lstrip())
    end = start + len(cited.strip())
    ranges = [(start, end)]
    root = next((root for root in module.roots if start < root.end_byte), module.roots[-1])
    raw = root.descendant_for_byte_range(start, start + 1)
    while raw and raw.parent:
        ranges.append((min(start, raw.start_byte), max(end, raw.end_byte)))
        raw = raw.parent
    for first, last in dict.fromkeys(ranges):
        yield (code[:first] + re.sub(rb"[^\n]+", b"", code[first:last]) + code[last:]).decode(errors="replace")
