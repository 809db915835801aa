"""Finds the calls that move across a cited check or lock that no reader understands."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.source_code.readers.effects import effects_in
from archlint.source_code.readers.locks import Locks, new_releases
from archlint.source_code.readers.markers import meaning_of
from archlint.source_code.readers.matching import TracePair
from archlint.source_code.references.cited_code import ChangedReference, CitedCode
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.syntax.statements import own_nodes
from archlint.source_code.tracing.terms import CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.tracing.tracer import trace_of


def moved_calls(cited: CitedCode) -> Iterator[ChangedReference]:
    """Yield each call that has left the cited statement's protection, and each earlier release of a lock.

    Example: `bank.settle(order)` moves above a cited `ensure_new(order)`, or out of a cited `with once(order):`.
    """
    home = cited.home
    difference = cited.difference
    is_edited = cited.key is not None and home.is_function and home in difference.removed
    new_home = cited.successor(home) if is_edited and not cited.settings else None
    if new_home is None:
        return
    base = trace_of(home, difference.before, frozenset({home.module.path}), (), frozenset())
    head = trace_of(new_home, difference.after, frozenset({new_home.module.path}), base.parameters, frozenset())
    pair = TracePair(base, head)
    terms = (*(step.term for step in base.steps), *base.tests)
    lines = _own_lines(cited)
    anchors = [term for term in terms if term.place in lines]
    for term in (*_exposed(anchors, pair), *_released(anchors, pair)):
        yield ChangedReference(None, term.place)


def _own_lines(cited: CitedCode) -> set[CodeLine]:
    """Return the lines of the cited statements, without those of the blocks that they open."""
    inner = {node for statement in cited.statements for child in statement.children for node in child.walk()}
    outermost = (statement for statement in cited.statements if statement not in inner)
    return {(cited.home.module.path, node.line) for statement in outermost for node in _calls_and_fields(statement)}


def _calls_and_fields(statement: SyntaxNode) -> Iterator[SyntaxNode]:
    return (node for node in own_nodes(statement) if node.kind in ("call", "member"))


def _exposed(anchors: Sequence[Term], pair: TracePair) -> Iterator[Term]:
    """Yield the calls with less protection than before, and new unprotected ones that may replace or copy a call."""
    known = {_label_of(anchor) for anchor in anchors}
    before = {step: _protection(step, known, pair.base) for step in effects_in(pair.base)}
    before = {step: found for step, found in before.items() if step.term not in anchors}
    predecessors = {pair.successor(old): old for old in before}
    unchanged = Counter((step.term.spelling, found) for step, found in before.items())
    protected = [old for old, found in before.items() if found]
    is_any_gone = not all(map(pair.successor, protected))
    for new in effects_in(pair.head):
        found = _protection(new, known, pair.head)
        if unchanged[new.term.spelling, found] or _label_of(new.term) in known:
            continue
        if new in predecessors:
            is_exposed = not before[predecessors[new]] <= found
        else:
            is_exposed = not found and (is_any_gone or any(old.term.name == new.term.name for old in protected))
        if is_exposed:
            yield new.term


def _label_of(term: Term) -> int:
    """Return what identifies a call or a test in both revisions, whatever its callback does."""
    return hash((term.name, *(meaning_of(part) for part in term.parts if part.kind != "callback")))


def _protection(step: Step, anchors: set[int], trace: CodeTrace) -> frozenset[str]:
    """Return how a step is related to the cited calls and tests."""
    related = {
        "after": (earlier.term for earlier in trace.steps[: step.order]),
        "inside": step.term.scopes,
        "depends on": trace.tests_in(step.condition),
    }
    found = {relation for relation, terms in related.items() if any(_label_of(term) in anchors for term in terms)}
    # A call that runs a function is recorded after it.
    return frozenset(found - {"after"} if "inside" in found else found)


def _released(anchors: Sequence[Term], pair: TracePair) -> Iterator[Term]:
    before = Locks(pair.base, set())
    if not any(taken.term in anchors for taken in before.acquisitions):
        return
    after = Locks(pair.head, set())
    for old in effects_in(pair.base):
        if old not in before.releases and (new := pair.successor(old)):
            yield from new_releases(old, before, new, after)
