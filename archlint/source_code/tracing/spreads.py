"""Lists what a spread or a merge may add to a mapping."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.source_code.budget import spend
from archlint.source_code.merges import Merge, merge_named
from archlint.source_code.tracing.conditions import ALWAYS, NEVER, Condition
from archlint.source_code.tracing.terms import LITERALS, NOTHING, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import is_named

_MAX_DEPTH = 12
_WITHOUT_ENTRIES = (*LITERALS, "template", "function", "callback", "nothing")


def merge_of(call: Term) -> Merge | None:
    if call.kind != "call":
        return None
    return merge_named(call.name, None if call.receiver is NOTHING else call.receiver.name)


def merged_by(change: Step) -> Sequence[Term]:
    """Return the mappings and pairs that a step writes over the entries of its owner.

    Examples: the `extra` of `options.update(extra)`, and the `name` of `for name in extra: options[name] = ...`.
    """
    term = change.term
    if is_named("merges beneath", term.name):
        return ()
    if merge := merge_of(term):
        return term.arguments[not merge.is_method :]
    entry = term.parts if term.kind == "pair" else term.arguments
    is_copied_in_loop = len(entry) == 2 and any(owner.kind == "item" for owner in entry[0].chain())
    return entry[:1] if is_copied_in_loop else ()


def entries_in(
    source: Term, trace: CodeTrace, condition: Condition = ALWAYS, depth: int = _MAX_DEPTH
) -> Iterator[tuple[Condition, Term]]:
    """Yield in order the pairs that a mapping may have, and its parts that can't be evaluated, with their conditions.

    Example: `{a: 1, ...(ready && {b: 2}), ...extra}` has `a: 1`, `b: 2` if `ready`, and `extra`.
    """
    spend(1)
    both = trace.conditions.both
    is_arithmetic = source.kind == "operation" and source.name not in ("|", "+")
    if condition == NEVER or is_arithmetic or source.kind in _WITHOUT_ENTRIES:
        return
    if source.kind == "pair" or not depth:
        yield condition, source
    elif source.kind == "choice":
        for sign, part in zip((1, -1), source.parts, strict=True):
            yield from entries_in(part, trace, both(condition, sign * source.condition), depth - 1)
    elif source.kind in ("collection", "spread"):
        for part in source.parts:
            if source.kind == "spread" or part.kind in ("pair", "spread"):
                yield from entries_in(part, trace, condition, depth - 1)
        for change in trace.changes.get(source.identity, ()):
            if change.owner.identity != source.identity:  # it changes a nested mapping
                continue
            assigned = [change.term] if change.term.kind == "pair" else []
            for part in merged_by(change) or assigned:
                yield from entries_in(part, trace, both(condition, change.condition), depth - 1)
    elif condition == ALWAYS or not trace.conditions.implies(condition, -trace.truth(source)):
        yield condition, source
