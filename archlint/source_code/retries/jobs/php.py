"""The retries of Laravel jobs."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.knowledge.retries import retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import value_of
from archlint.source_code.retries.jobs.classes import inherited, job_class
from archlint.source_code.retries.rules import ALL_ERRORS, RetryRule, count_of, requested_retries, values_of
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
    limit = inherited("maxExceptions", job, code)
    if limit is None or count_of(value_of(limit, code)) != 1:
        rule = RetryRule(place, f"retried by {name}", laravel, errors=ALL_ERRORS, job=job.name, is_doubtful=has_veto)
        delays = filter(None, (inherited(name, job, code) for name in laravel.delays))
        rules.insert(0, rule.delayed_by([value_of(delay, code) for delay in delays]))
    yield from (limited for rule in rules for limited in rule.limited_by(attempts, counts_first=True))


def _attempts_of(job: CodeClass, code: ApplicationCode) -> tuple[CodeLine, str, list[Term]] | None:
    """Return the place and the name of what may give a job several attempts, and their limit if it has one."""
    if deadline := inherited("retryUntil", job, code):
        return deadline.place, "`retryUntil`", []
    for name in retry_facts().jobs["laravel"].attempts:
        if tries := inherited(name, job, code):
            return tries.place, f"`{name}`", [value_of(tries, code)]
    place = job.module.path, job.declared.line
    if attribute := re.search(r"Tries\(([^()]+)\)", job.head):
        return place, "`Tries`", [Term("text", attribute[1])]
    queues = _queues_of(job, code)
    for served, count in (*_workers(code), *_horizon_workers(code)):
        if count and count_of(count) != 1 and not queues.isdisjoint(served):
            return place, "its worker's `tries`", [count]
    return None


def _queues_of(job: CodeClass, code: ApplicationCode) -> set[str]:
    queues = re.findall(_QUEUE, "\n".join(ancestor.module.text for ancestor in code.ancestors(job)))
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
    modules = (code.module(path) for path in code.sources if path.endswith("config/horizon.php"))
    for statement in (found for module in modules if module for found in module.definitions):
        if statement.node.kind != "exit":
            continue
        configuration = AttemptTracer(statement, code, frozenset(), None).visit(statement.node.children[0])
        defaults = entry_of(configuration, "defaults") or NOTHING
        production = entry_of(entry_of(configuration, "environments") or NOTHING, "production") or NOTHING
        supervisors = [*production.parts, *defaults.parts]
        for name in dict.fromkeys(supervisor.label for supervisor in supervisors):
            options = [supervisor for supervisor in supervisors if supervisor.label == name]
            queues = [term.name for value in values_of(["queue"], options)[:1] for term in value.walk()]
            yield queues or [_DEFAULT_QUEUE], next(iter(values_of(["tries"], options)), None)
