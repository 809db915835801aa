"""The retries of BullMQ jobs, which their producers configure."""

from __future__ import annotations

import re
from collections.abc import Iterator
from functools import lru_cache

from msgspec.structs import replace

from archlint.knowledge.retries import retry_facts
from archlint.source_code.retries.application import ApplicationCode
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.following import terms_of
from archlint.source_code.retries.jobs.classes import class_decorators, job_class
from archlint.source_code.retries.jobs.options import Job
from archlint.source_code.retries.rules import ALL_ERRORS, RetryRule, count_of, limits_in, own_values_of, values_of
from archlint.source_code.syntax.modules import CodeDefinition, ParsedModule
from archlint.source_code.syntax.nodes import SyntaxNode
from archlint.source_code.tracing.conditions import NEVER
from archlint.source_code.tracing.simplifying import entry_of
from archlint.source_code.tracing.terms import NOTHING, Term
from archlint.source_code.tracing.trace import CodeTrace, Step

_QUEUE_VARIABLE = re.compile(r"\bconst (\w{1,80}+)[^=\n]{0,200}+= new Queue\b")
_ARGUMENT = r"""\(\s*(["'`]?)([\w.:{}-]+)"""


def job_retries(write: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    worker = _worker_around(write, tracer)
    if worker is None:
        return
    queue, job = worker
    bullmq = job.library
    if any(count_of(cap) == 1 for cap in own_values_of(bullmq.caps, job.calls)[-1:]):
        return
    for attempts in _attempts_of(queue, write, tracer) if queue else ():
        rule = RetryRule(attempts.place, "retried by `attempts`", bullmq, job.scope, ALL_ERRORS, job=job.name)
        yield from rule.limited_by([attempts], counts_first=True)


def job_around(write: Step, tracer: AttemptTracer) -> Job | None:
    worker = _worker_around(write, tracer)
    if worker is None:
        return None
    queue, job = worker
    producing = [*_settings_of(queue, tracer.code), *_adding(queue, write, tracer)] if queue else []
    return replace(job, calls=[*job.calls, *producing])


def _worker_around(write: Step, tracer: AttemptTracer) -> tuple[str, Job] | None:
    """Return the name of the queue whose worker makes a write, and its job with only the worker's own options."""
    bullmq = retry_facts().jobs["bullmq-jobs"]
    code = tracer.code
    owner = tracer.trace.entry.owner
    workers = (scope for scope in write.term.scopes if scope.kind == "new" and scope.name in bullmq.marks)
    if worker := next(workers, None):
        queue = _name_of(worker.arguments[0])
        return queue, Job(owner or queue, bullmq, calls=worker.arguments[2:], scope=worker)
    job = job_class(tracer, bullmq)
    if job is None:
        return None
    queue = _decorator_argument(re.search(f"@Processor{_ARGUMENT}", job.head), job.module.path, code)
    processors = [decorator for decorator in class_decorators(job, code) if decorator.name == "Processor"]
    return queue, Job(owner or queue, bullmq, [job], processors)


def _attempts_of(queue: str, write: Step, tracer: AttemptTracer) -> list[Term]:
    """Return the attempts of each job that is added to a queue and may reach the write."""
    options = retry_facts().jobs["bullmq-jobs"].attempts
    defaults = values_of(options, _settings_of(queue, tracer.code))[:1]
    if not _calls_that_add(queue, tracer.code):
        return defaults
    attempts = []
    for call in _adding(queue, write, tracer):
        if call.name == "addBulk":
            attempts += own_values_of(options, values_of(["opts"], call.arguments)) or defaults
        else:
            attempts += limits_in(options, call.arguments[2:])[-1:] or defaults
    return attempts


def _settings_of(queue: str, code: ApplicationCode) -> list[Term]:
    """Return what configures a queue, and then what configures all queues."""
    calls = _producer_calls(code)
    settings = [value for call in calls for name, value in _declared_queues(call) if name == queue]
    settings += (call for call in calls if call.receiver.name == "BullModule" and call.name.startswith("forRoot"))
    return settings


def _calls_that_add(queue: str, code: ApplicationCode) -> list[Term]:
    calls = (call for call in _producer_calls(code) if call.name in ("add", "addBulk"))
    return [call for call in calls if _queue_of(call, code) == queue]


def _adding(queue: str, write: Step, tracer: AttemptTracer) -> Iterator[Term]:
    """Yield the calls that add a job which may reach the write."""
    for call in _calls_that_add(queue, tracer.code):
        if call.name == "addBulk" or (call.arguments and _may_run(call.arguments[0], write, tracer.trace)):
            yield call


@lru_cache(maxsize=2)  # one for each revision
def _producer_calls(code: ApplicationCode) -> list[Term]:
    definitions = code.definitions_with("new Queue", "BullModule.", ".add(", ".addBulk(")
    names = {name for path in code.having("new Queue") for name in _QUEUE_VARIABLE.findall(code.read(path))}
    producers = (found for found in definitions if "queue" in found.module.text.lower() or names & found.words)
    return [term for found in (*producers, *_module_decorators(code)) for term in terms_of(found, code)]


def _module_decorators(code: ApplicationCode) -> Iterator[CodeDefinition]:
    """Yield each NestJS `@Module(...)` that registers queues as a statement, as a trace has no class decorators."""
    for module in filter(None, map(code.module, code.having("BullModule."))):
        statements = ParsedModule(module.path, module.text.replace("@Module(", ";Module("), module.grammar)
        yield from (found for found in statements.definitions if found.text.startswith("Module("))


def _declared_queues(call: Term) -> Iterator[tuple[str, Term]]:
    """Yield the name and the settings of each queue that a call creates."""
    if call.kind == "new" and call.name == "Queue" and call.arguments:
        yield _name_of(call.arguments[0]), call
    elif call.name == "registerQueue":
        yield from ((_name_of(entry_of(queue, "name") or NOTHING), queue) for queue in call.arguments)


def _queue_of(call: Term, code: ApplicationCode) -> str:
    if declared := next(_declared_queues(call.receiver), None):
        return declared[0]
    path = call.place[0]
    injection = re.search(rf"@InjectQueue{_ARGUMENT}[^,:]{{0,80}}\b{re.escape(call.receiver.name)}:", code.read(path))
    return _decorator_argument(injection, path, code)


def _decorator_argument(match: re.Match[str] | None, path: str, code: ApplicationCode) -> str:
    """Return the queue that a NestJS decorator names, or "". The trace doesn't have those of classes and parameters."""
    if match is None or match[1]:
        return match[2] if match else ""
    constant, *members = match[2].split(".")
    node = SyntaxNode("name", constant)
    for member in members:
        node = SyntaxNode("member", member, (node,))
    module = code.module(path)
    assert module is not None
    return _name_of(AttemptTracer(module.definitions[0], code, frozenset(code.having(constant)), None).visit(node))


def _name_of(queue: Term) -> str:
    """Return a queue's name, or that of its constant, or "" if it is computed."""
    return queue.name if queue.kind in ("text", "name", "member") else ""


def _may_run(job: Term, write: Step, trace: CodeTrace) -> bool:
    """Return whether a worker that branches on `job.name` makes the write for this job."""
    path = write.condition
    for test in trace.tests_in(write.condition):
        if test.name == "==" and test.parts[0].name == "name" and test.parts[1].kind == job.kind:
            path = trace.conditions.both(path, trace.truth(test) * (1 if test.parts[1].name == job.name else -1))
    return path != NEVER
