"""The retries of Sidekiq and Active Job."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.knowledge.retries import retry_facts
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.retries.application import ApplicationCode, CodeClass
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.jobs.classes import job_class
from archlint.source_code.retries.jobs.options import Job
from archlint.source_code.retries.rules import (
    ALL_ERRORS,
    ErrorFilter,
    RetryRule,
    class_filters,
    count_of,
    limits_at_enqueues,
    limits_in,
    requested_retries,
    values_of,
)
from archlint.source_code.retries.signs import is_for_production
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.spreads import merge_of
from archlint.source_code.tracing.terms import Term
from archlint.source_code.tracing.trace import Step

_ADAPTER = re.compile(r"^[^#\n]*queue_adapter {0,40}=([^=\n].{0,200})", re.MULTILINE)
_DEFAULTS = ("default_job_options", "default_worker_options")
_LIMIT_IN_YAML = re.compile(r"max_retries: *+(?:<%[^\d\n]*+(?=\d))?(\d++|\S++)")


def job_retries(_: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    jobs = retry_facts().jobs
    if job := job_class(tracer, jobs["sidekiq"]):
        for limits in limits_at_enqueues(job.name, jobs["sidekiq"], tracer.code):
            yield from _sidekiq_retries(job, tracer.code, limits)
    elif job := job_class(tracer, jobs["active-job"]):
        yield from (rule for rule, _ in requested_retries(tracer, jobs["active-job"], _name_of(job)))
        yield from _active_job_retries(job, tracer.code)


def job_around(_: Step, tracer: AttemptTracer) -> Job | None:
    sidekiq = retry_facts().jobs["sidekiq"]
    if job := job_class(tracer, sidekiq):
        return Job(_name_of(job), sidekiq, [job], _default_options(tracer.code))
    library = retry_facts().jobs["active-job"]
    job = job_class(tracer, library)
    if job is None:
        return None
    if "sidekiq" in _adapter_of(job, tracer.code):
        return Job(_name_of(job), replace(library, retries=sidekiq.retries), [job], _default_options(tracer.code))
    return Job(_name_of(job), library, [job])


def _default_options(code: ApplicationCode) -> list[Term]:
    """Return the assignments to `Sidekiq.default_job_options` or to its entries, and what is merged into it."""
    options: list[Term] = []
    for term in _configuration(code):
        if term.kind == "call" and term.receiver.name in _DEFAULTS and merge_of(term):
            options += term.arguments
        elif term.kind == "pair" and any(name in code.line_at(term.place) for name in _DEFAULTS):
            options.append(term)
    return options


def _configuration(code: ApplicationCode) -> list[Term]:
    statements = code.definitions_with(*_DEFAULTS, "[:max_retries]")
    settings = (found for found in statements if found.mentions("Sidekiq") and is_for_production(found.module.path))
    return [term for setting in settings for term in terms_of(setting, code)]


def _name_of(job: CodeClass) -> str:
    return job.declared.full_name.replace("::", ".")


def _macros(job: CodeClass, code: ApplicationCode, *names: str) -> Iterator[tuple[Term, CodeDefinition]]:
    """Yield these calls in the class body, each with its statement. The last one of the nearest class comes first."""
    for ancestor in code.ancestors(job):
        for statement in reversed(ancestor.members("")):
            if any(map(statement.mentions, names)):
                yield from ((call, statement) for call in reversed(terms_of(statement, code)) if call.name in names)


def _active_job_retries(job: CodeClass, code: ApplicationCode) -> Iterator[RetryRule]:
    library = retry_facts().jobs["active-job"]
    discarded: tuple[ErrorFilter, ...] = ()
    for handler, statement in _macros(job, code, *library.errors, *library.excluded):
        errors = class_filters(handler.arguments)
        is_retry = handler.name in library.errors
        reason = f"retried by `{handler.name}`"
        rule = RetryRule(handler.place, reason, library, errors=errors, excluded=discarded, job=_name_of(job))
        if any(map(statement.mentions, library.again)):
            yield rule
        elif is_retry:
            rule = rule.delayed_by(values_of(library.delays, handler.arguments))
            options = [argument for argument in handler.arguments if argument.kind in ("pair", "spread")]
            yield from rule.limited_by(limits_in(library.attempts, options), counts_first=True)
        # Without a block, `retry_on` raises the error again after its last attempt.
        has_block = any(argument.kind == "callback" for argument in handler.arguments)
        if (has_block or not is_retry) and not statement.mentions("raise"):
            discarded += errors
    # An error that no handler takes goes to the adapter.
    if "sidekiq" in _adapter_of(job, code):
        yield from (replace(rule, excluded=discarded, library=library) for rule in _sidekiq_retries(job, code, []))


def _adapter_of(job: CodeClass, code: ApplicationCode) -> str:
    """Return the code that names the job's adapter: in the nearest class, an environment, or `application.rb`."""
    paths = [*code.having("active_job.queue_adapter"), *code.having("Base.queue_adapter")]
    paths = sorted(filter(is_for_production, paths), key=lambda path: path.endswith("application.rb"))
    texts = [*(ancestor.module.text for ancestor in code.ancestors(job)), *map(code.read, paths)]
    return next((adapter for text in texts for adapter in reversed(_ADAPTER.findall(text))), "")


def _sidekiq_retries(job: CodeClass, code: ApplicationCode, enqueued: list[Term]) -> Iterator[RetryRule]:
    """Yield the rule for a job that is `enqueued` with this limit, or without one."""
    sidekiq = retry_facts().jobs["sidekiq"]
    place = job.module.path, job.declared.line
    delays = (statement for _, statement in _macros(job, code, "sidekiq_retry_in"))
    has_veto = any(veto in statement.text for statement in delays for veto in sidekiq.vetoes)
    reason = "Sidekiq retries by default"
    rule = RetryRule(place, reason, sidekiq, errors=ALL_ERRORS, job=_name_of(job), is_doubtful=has_veto)
    macros = (options for options, _ in _macros(job, code, "sidekiq_options"))
    options = next((options for options in macros if limits_in(sidekiq.retries, options.arguments)), None)
    if enqueued:
        limits = enqueued
        rule = replace(rule, place=enqueued[0].place, reason="retried by the `retry` that it is enqueued with")
    elif options:
        limits = limits_in(sidekiq.retries, options.arguments)
        rule = replace(rule, place=options.place, reason="retried by `sidekiq_options`")
    else:
        limits = _default_limits(code)
    rule = replace(rule, backoff_of=sidekiq.id)
    durations = _durations_of(job, code)
    # `retry_for` replaces any count, but not `retry: false`.
    if durations and not (limits and limits[0].name == "false"):
        quantity = quantity_of(durations[0])
        seconds = quantity.value if quantity else None
        yield replace(rule, place=durations[0].place, reason="retried by `retry_for`", duration=seconds)
    else:
        yield from rule.limited_by(limits)


def _durations_of(job: CodeClass, code: ApplicationCode) -> list[Term]:
    """Return the job's `retry_for`, as in `sidekiq_options retry_for: 3.days`. The list is empty without one."""
    names = retry_facts().jobs["sidekiq"].deadlines
    arguments = [argument for options, _ in _macros(job, code, "sidekiq_options") for argument in options.arguments]
    durations = values_of(names, [*arguments, *_default_options(code)])[:1]
    return [duration for duration in durations if duration.kind != "constant"]  # `nil` resets an inherited one


def _default_limits(code: ApplicationCode) -> list[Term]:
    """Return the retry limits in Sidekiq's configuration, first those that may disable retries."""
    texts = (text for path, text in code.settings.items() if "sidekiq" in path)
    limits = [Term("text", limit) for text in texts for limit in _LIMIT_IN_YAML.findall(text)]
    limits += values_of(retry_facts().jobs["sidekiq"].retries, _configuration(code))
    return sorted(limits, key=lambda limit: limit.name == "true" or bool(count_of(limit)))
