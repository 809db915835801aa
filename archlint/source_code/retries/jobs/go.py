"""The retries of Asynq tasks."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.knowledge.retries import retry_facts
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.jobs.options import Job
from archlint.source_code.retries.rules import ALL_ERRORS, RetryRule, count_of
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.terms import Term
from archlint.source_code.tracing.trace import Step


def job_retries(_: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    asynq = retry_facts().jobs["asynq"]
    entry = tracer.trace.entry
    if not _is_handler(entry):
        return
    rule = RetryRule(entry.place, "Asynq retries by default", asynq, errors=ALL_ERRORS, job=entry.full_name)
    rule = replace(rule, backoff_of="sidekiq")  # Asynq has the same formula and count
    limits = list(_limits_of(entry, tracer.code))
    for limit in limits or [[]]:
        own = replace(rule, place=limit[0].place, reason="retried by `MaxRetry`") if limit else rule
        yield from own.limited_by(limit)


def job_around(_: Step, tracer: AttemptTracer) -> Job | None:
    asynq = retry_facts().jobs["asynq"]
    entry = tracer.trace.entry
    code = tracer.code
    if not _is_handler(entry):
        return None
    builders = _builders_of(_task_types_of(entry, code), code)
    users = [user for builder in builders for user in _users_of(builder, code)]
    terms = (term for definition in (*builders, *users) for term in terms_of(definition, code))
    return Job(entry.full_name, asynq, calls=[term for term in terms if term.name in asynq.holders])


def _is_handler(function: CodeDefinition) -> bool:
    return any(f"{mark}) error" in function.text.partition("{")[0] for mark in retry_facts().jobs["asynq"].marks)


def _users_of(builder: CodeDefinition, code: ApplicationCode) -> list[CodeDefinition]:
    return [found for found in code.definitions_with(f"{builder.name}(") if "Enqueue" in found.text]


def _limits_of(handler: CodeDefinition, code: ApplicationCode) -> Iterator[list[Term]]:
    """Yield the `MaxRetry` of each place that enqueues a handler's tasks. It is empty where none is set.

    Example: the 0 of `client.Enqueue(asynq.NewTask("pay", nil), asynq.MaxRetry(0))`.
    """
    if not code.having("MaxRetry("):
        return
    task_types = _task_types_of(handler, code)
    builders = _builders_of(task_types, code)
    limits: list[list[Term]] = []
    for builder in builders:
        limits += _limits_of_builder(builder, code)
    are_own_tasks = bool(task_types) or len(builders) == 1
    if are_own_tasks or all(map(_forbids_retries, limits)):
        yield from limits
    elif any(map(_may_forbid_retries, limits)):
        yield [Term("opaque", place=handler.place)]  # it isn't known which of the tasks are this handler's


def _task_types_of(handler: CodeDefinition, code: ApplicationCode) -> set[str]:
    """Return the types that a handler is registered for: `TypePay` in `mux.HandleFunc(TypePay, HandlePay)`."""
    registration = re.compile(rf'\.Handle(?:Func)?\((?:\w++\.)?([\w":.-]++), [\w.(&]*?\b{handler.name}\b')
    task_types: set[str] = set()
    for path in code.having(handler.name):
        task_types.update(registration.findall(code.read(path)))
    return task_types


def _builders_of(task_types: set[str], code: ApplicationCode) -> list[CodeDefinition]:
    """Return the definitions that call `NewTask` and name one of the types. Without types, all that call it count."""
    builders = list(code.definitions_with("NewTask("))
    if not task_types:
        return builders
    return [builder for builder in builders if any(task_type in builder.text for task_type in task_types)]


def _limits_of_builder(builder: CodeDefinition, code: ApplicationCode) -> list[list[Term]]:
    """Return the limit at each definition that enqueues a builder's task, or else the builder's own."""
    users = _users_of(builder, code)
    own_terms = terms_of(builder, code)
    if not users:
        return [_last_limit(own_terms)]
    # An option of `Enqueue` overrides that of `NewTask`.
    return [_last_limit([*own_terms, *terms_of(user, code)]) for user in users]


def _last_limit(terms: Sequence[Term]) -> list[Term]:
    """Return the argument of the last `MaxRetry` as a list, which is empty if there is none."""
    options = retry_facts().jobs["asynq"].retries
    limits = [term.arguments[0] for term in terms if term.name in options and term.arguments]
    return limits[-1:]


def _forbids_retries(limit: Sequence[Term]) -> bool:
    return bool(limit) and count_of(limit[0]) == 0


def _may_forbid_retries(limit: Sequence[Term]) -> bool:
    """Return whether a limit is 0 or unknown, as in `MaxRetry(cfg.Retries)`."""
    return bool(limit) and count_of(limit[0]) in (0, None)
