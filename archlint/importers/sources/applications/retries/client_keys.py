"""Reads whether the writes of a retrying HTTP client send an idempotency key.

Any key counts, because a client resends the same request. The detector reports a key that is made inside a retry.
"""

from __future__ import annotations

from archlint.common.name_words import words_of_name
from archlint.files.log import debug
from archlint.importers.sources.applications.retries.parsed_code import mentions_key
from archlint.importers.sources.applications.retries.requests import definition_at, keys_of, requests_in, trace_of
from archlint.source_code.readers.sent_key import is_empty
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.writes import is_open
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.tracing.calls import is_building
from archlint.source_code.tracing.terms import CodeLine, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_word

_WRITE_VERBS = frozenset({"post", "patch"})
_URL_AND_BODY = 2


def all_may_send_key(writes: list[CodeLine], code: ApplicationCode) -> bool:
    """Return whether each write sends a key, or gets its headers from code that can't be followed."""
    verdicts = []
    for place in writes:
        if definition := definition_at(place, code):
            verdicts += _verdicts_at(place, definition, code)
    # Without a traced request, as in a language with no grammar, only the text can tell.
    return all(verdicts) if verdicts else any(mentions_key(code.read(path)) for path, _ in writes)


def _verdicts_at(place: CodeLine, definition: CodeDefinition, code: ApplicationCode) -> list[bool]:
    """Return whether the write on a line may send a key, or nothing if the line makes no request."""
    try:
        trace = trace_of(definition, code)
        requests = requests_in(trace)
        if posts := [step for step in requests if not _WRITE_VERBS.isdisjoint(words_of_name(step.term.name))]:
            nearest = min(posts, key=lambda step: (step.term.place[0] != place[0], abs(step.term.place[1] - place[1])))
            return [_may_send_key(nearest, trace)]
        # The method is an argument, and a call such as `Do` or `SendAsync` sends the request.
        # Inside a client's constructor, a call such as Faraday's `request :retry` only configures it.
        requests = [step for step in requests if not any(map(is_building, step.term.scopes))]
        return [any(_may_send_key(step, trace) for step in requests)] if requests else []
    except UNVERIFIABLE:
        debug("not followed for an idempotency key: %s:%d", place[0], place[1] + 1)
        return [True]


def _may_send_key(request: Step, trace: CodeTrace) -> bool:
    if any(not is_empty(passed.value) for passed in keys_of(request, trace)):
        return True
    arguments = enumerate(request.term.arguments)
    return any(_may_hold_headers(argument, index) and is_open(argument, trace) for index, argument in arguments)


def _may_hold_headers(argument: Term, index: int) -> bool:
    is_structured = argument.kind in ("pair", "spread", "collection")
    return is_structured or index >= _URL_AND_BODY or has_word("options", argument.name)
