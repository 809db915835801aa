"""The retries of Asynq tasks."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.knowledge.retries import retry_facts
from archlint.records import replace
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.rules import ALL_ERRORS, RetryRule, count_of
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.terms import Term
from archlint.source_code.tracing.trace import Step


def job_retries(_: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    asynq = retry_facts().jobs["asynq"]
    entry = tracer.trace.entry
    is_handler = any(f"{mark}) error" in entry.text.partition("{")[0] for mark in asynq.marks)
    if not is_handler:
        return
    rule = RetryRule(entry.place, "Asynq retries by default", asynq, errors=ALL_ERRORS, job=entry.full_name)
    rule = replace(rule, backoff_of="sidekiq")  # Asynq has the same formula and count
    limits = list(_limits_of(entry, tracer.code))
    for limit in limits or [[]]:
        own = replace(rule, place=limit[0].place, reason="retried by `MaxRetry`") if limit else rule
        yield from own.limited_by(limit)


def _limits_of(handler: CodeDefinition, code: ApplicationCode) -> Iterator[list[Term]]:
    """Yield the `MaxRetry` of each place that enqueues a handler's tasks. It is empty where none is set."""
    if not code.having("MaxRetry("):
        return
    registration = re.compile(rf'\.Handle(?:Func)?\((?:\w++\.)?([\w":.-]++), [\w.(&]*?\b{handler.name}\b')
    kinds = {kind for path in code.having(handler.name) for kind in registration.findall(code.read(path))}
    builders = [
        found for found in code.definitions_with("NewTask(") if not kinds or any(kind in found.text for kind in kinds)
    ]
    limits = []
    for builder in builders:
        users = [found for found in code.definitions_with(f"{builder.name}(") if "Enqueue" in found.text]
        own_terms = terms_of(builder, code)
        for enqueuing in [terms_of(user, code) for user in users] or [[]]:
            # An option of `Enqueue` overrides that of `NewTask`.
            terms = [*own_terms, *enqueuing]
            limits.append([term.arguments[0] for term in terms if term.name == "MaxRetry" and term.arguments][-1:])
    if kinds or len(builders) == 1 or all(limit and count_of(limit[0]) == 0 for limit in limits):
        yield from limits
    elif any(limit and not count_of(limit[0]) for limit in limits):
        yield [Term("opaque", place=handler.place)]  # it isn't known which of the tasks are this handler's
