"""The retries of Laravel jobs."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.knowledge.retries import retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import terms_of, value_of
from archlint.source_code.retries.jobs.classes import class_decorators, job_class
from archlint.source_code.retries.jobs.options import Job
from archlint.source_code.retries.rules import (
    ALL_ERRORS,
    RetryRule,
    class_filters,
    count_of,
    requested_retries,
    values_of,
)
from archlint.source_code.retries.signs import is_for_production
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.tracing.simplifying import entry_of
from archlint.source_code.tracing.terms import NOTHING, CodeLine, Term
from archlint.source_code.tracing.trace import Step

_WORKER = re.compile(r"queue:(?:work|listen)(?:\\\n|,\s*\n|\n\s*- (?!\w+:)|.){0,600}")
_FLAG_VALUE = r"""(?:[=\s"',]|- )+([\w,.-]+)"""
_QUEUE = r"""(?:onQueue\(|queue\s*=)\s*["']([\w.-]+)"""
_DEFAULT_QUEUE = "default"


def job_retries(_: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    laravel = retry_facts().jobs["laravel"]
    code = tracer.code
    job = job_class(tracer, laravel)
    setting = _attempts_of(job, code) if job else None
    if job is None or setting is None:
        return  # with a single attempt, even a released job doesn't run again
    place, name, attempts = setting
    has_veto = any(veto in job.module.text for veto in laravel.vetoes)
    rules = [rule for rule, _ in requested_retries(tracer, laravel, job.name)]
    caps = _values_of(laravel.caps, job, code, has_method=False)
    if not caps or count_of(caps[0]) != 1:
        rule = RetryRule(place, f"retried by {name}", laravel, errors=ALL_ERRORS, job=job.name, is_doubtful=has_veto)
        rule = replace(rule, excluded=class_filters(_final_errors(code)))
        rules.insert(0, rule.delayed_by(_values_of(laravel.delays, job, code)))
    yield from (limited for rule in rules for limited in rule.limited_by(attempts, counts_first=True))


def job_around(_: Step, tracer: AttemptTracer) -> Job | None:
    laravel = retry_facts().jobs["laravel"]
    job = job_class(tracer, laravel)
    if job is None:
        return None
    groups = [*_supervisors(tracer.code), *_configured("queue", ["connections"], tracer.code)]
    return Job(
        job.name, laravel, [job], settings=[group.parts[1] if group.kind == "pair" else group for group in groups]
    )


def _settings(names: Sequence[str], job: CodeClass, code: ApplicationCode) -> list[CodeDefinition | Term]:
    """Return the methods, attributes and properties with these names. The one that Laravel uses comes first."""
    settings: list[CodeDefinition | Term] = []
    for ancestor in code.ancestors(job):
        settings += (attribute for attribute in class_decorators(ancestor, code) if attribute.name in names)
        settings += (member for name in names if name[0].islower() for member in reversed(ancestor.members(name)))
    return sorted(settings, key=lambda setting: not _is_method(setting))


def _is_method(setting: CodeDefinition | Term) -> bool:
    return isinstance(setting, CodeDefinition) and setting.is_function


def _values_of(names: Sequence[str], job: CodeClass, code: ApplicationCode, *, has_method: bool = True) -> list[Term]:
    """Return the value that applies as a list, which is empty if the option isn't set."""
    settings = [setting for setting in _settings(names, job, code) if has_method or not _is_method(setting)]
    if not settings:
        return []
    if isinstance(settings[0], CodeDefinition):
        return [value_of(settings[0], code)]
    return [value.parts[1] if value.kind == "pair" else value for value in settings[0].arguments[:1]]


def _final_errors(code: ApplicationCode) -> Iterator[Term]:
    """Yield the errors after which the exception handler lets no job retry."""
    names = retry_facts().jobs["laravel"].excluded
    for definition in code.definitions_with(*names):
        is_of_handler = "Exceptions" in definition.module.text and is_for_production(definition.module.path)
        for term in terms_of(definition, code) if is_of_handler else ():
            if term.label in names and (term.kind == "call" or "Handler" in definition.owner):
                yield from term.parts[1:]


def _attempts_of(job: CodeClass, code: ApplicationCode) -> tuple[CodeLine, str, list[Term]] | None:
    """Return the place and the name of what may give a job several attempts, and their limit if it has one."""
    laravel = retry_facts().jobs["laravel"]
    if deadlines := _settings(laravel.deadlines, job, code):
        return deadlines[0].place, f"`{deadlines[0].name}`", []
    if counts := _settings(laravel.attempts, job, code):
        return counts[0].place, f"`{counts[0].name}`", _values_of(laravel.attempts, job, code)
    place = job.module.path, job.declared.line
    queues = _queues_of(job, code)
    for served, count in (*_workers(code), *_horizon_workers(code)):
        if count and count_of(count) != 1 and not queues.isdisjoint(served):
            return place, "its worker's `tries`", [count]
    return None


def _queues_of(job: CodeClass, code: ApplicationCode) -> set[str]:
    queues = re.findall(_QUEUE, "\n".join(ancestor.module.text for ancestor in code.ancestors(job)))
    declared = _values_of(retry_facts().jobs["laravel"].queues, job, code)
    queues += (queue.name for queue in declared if queue.kind == "text")
    for path in code.having(f"{job.name}::dispatch"):
        queues += re.findall(rf"{job.name}::dispatch[^;]{{0,500}}?{_QUEUE}", code.read(path))
    return set(queues or [_DEFAULT_QUEUE])


def _workers(code: ApplicationCode) -> Iterator[tuple[list[str], Term | None]]:
    """Yield the queues and the `tries` of each `queue:work` command."""
    for command in (command for text in code.settings.values() for command in _WORKER.findall(text)):
        tries = re.search(f"--tries{_FLAG_VALUE}", command)
        queues = re.search(f"--queue{_FLAG_VALUE}", command)
        if tries:
            yield (queues[1] if queues else _DEFAULT_QUEUE).split(","), Term("text", tries[1].rstrip(","))


def _horizon_workers(code: ApplicationCode) -> Iterator[tuple[list[str], Term | None]]:
    """Yield the queues and the `tries` of each supervisor that Horizon runs in production."""
    supervisors = _supervisors(code)
    for name in dict.fromkeys(supervisor.label for supervisor in supervisors):
        options = [supervisor for supervisor in supervisors if supervisor.label == name]
        queues = [term.name for value in values_of(["queue"], options)[:1] for term in value.walk()]
        yield queues or [_DEFAULT_QUEUE], next(iter(values_of(["tries"], options)), None)


def _supervisors(code: ApplicationCode) -> list[Term]:
    """Return Horizon's supervisors for production, and then their defaults."""
    return [*_configured("horizon", ["environments", "production"], code), *_configured("horizon", ["defaults"], code)]


def _configured(name: str, keys: Sequence[str], code: ApplicationCode) -> Iterator[Term]:
    """Yield the entries under these nested keys of a file in `config/`."""
    modules = (code.module(path) for path in code.sources if path.endswith(f"config/{name}.php"))
    for statement in (found for module in modules if module for found in module.definitions):
        if statement.node.kind == "exit":
            value = AttemptTracer(statement, code, frozenset(), None).visit(statement.node.children[0])
            for key in keys:
                value = entry_of(value, key) or NOTHING
            yield from value.parts
