"""The retries of Celery tasks and Dramatiq actors."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import lru_cache

from msgspec.structs import replace

from archlint.knowledge.retries import RetryLibrary, retry_facts
from archlint.source_code.retries.application import ApplicationCode, CodeClass, class_of
from archlint.source_code.retries.attempts import AttemptTracer, class_names
from archlint.source_code.retries.following import terms_of, value_of
from archlint.source_code.retries.jobs.classes import inherited, job_class
from archlint.source_code.retries.jobs.options import Job
from archlint.source_code.retries.rules import (
    ALL_ERRORS,
    RetryRule,
    class_filters,
    limits_at_enqueues,
    limits_in,
    own_values_of,
    requested_retries,
    values_of,
)
from archlint.source_code.retries.signs import CELERY_CONF, is_for_production
from archlint.source_code.tracing.terms import NOTHING, Term
from archlint.source_code.tracing.trace import Step

_NO_RETRIES_OF_BROKER = re.compile(r"Retries\([^()]{0,200}max_retries ?= ?0\b")


def is_task(decorator: Term) -> bool:
    return any(decorator.name in retry_facts().jobs[name].marks for name in ("celery", "dramatiq"))


def job_retries(write: Step, tracer: AttemptTracer) -> Iterator[RetryRule]:
    for task in _tasks_around(write, tracer):
        has_spread = any(argument.kind == "spread" for argument in task.decorator.arguments)
        if task.library.id == "celery":
            yield from _celery_retries(task)
        elif not has_spread or task.option(task.library.retries):
            yield from _dramatiq_retries(task)
        if has_spread:
            yield replace(task.rule(task.decorator, "retried by its options"), is_doubtful=True)


def job_around(write: Step, tracer: AttemptTracer) -> Job | None:
    task = next(_tasks_around(write, tracer), None)
    if task is None:
        return None
    classes = list(task.classes())
    # A base class of another package is an unknown option.
    bases = [] if classes else own_values_of(["base"], task.decorator.arguments)
    foreign = [Term("call", base.name, place=base.place) for base in bases]
    settings = _celery_settings(tracer.code) if task.library.id == "celery" else []
    return Job(task.name, task.library, classes, [*task.annotations(), *foreign], settings=settings)


@lru_cache(maxsize=2)  # one for each revision
def _celery_settings(code: ApplicationCode) -> list[Term]:
    """Return what `app.conf`, the `CELERY_` constants and a module such as `celeryconfig.py` set."""
    modules = {path for path in code.sources if path.endswith("celeryconfig.py")} | set(code.having("\ntask_"))
    configuring = (path for path in code.having(".conf") if CELERY_CONF.search(code.read(path)))
    paths = filter(is_for_production, sorted({*modules, *configuring, *code.having("CELERY_")}))
    settings: list[Term] = []
    for found in (found for module in map(code.module, paths) if module for found in module.definitions):
        is_setting = found.name.startswith(("CELERY_", "task_")) or found.module.path.endswith("celeryconfig.py")
        if found.name and is_setting and not found.is_function:
            settings += [term for term in terms_of(found, code) if term.label == found.name][-1:]
        elif CELERY_CONF.search(found.text):
            for term in terms_of(found, code):
                if term.name == "update" and term.receiver.name == "conf":
                    settings += term.arguments
                elif term.kind == "pair" and CELERY_CONF.search(code.line_at(term.place)):
                    settings.append(term)
    return settings


def _tasks_around(write: Step, tracer: AttemptTracer) -> Iterator[_Task]:
    entry = tracer.trace.entry
    decorators = [scope for scope in write.term.scopes if scope.place[0] == entry.module.path]
    for name in ("celery", "dramatiq"):
        library = retry_facts().jobs[name]
        marks = (scope for scope in decorators if scope.name in library.marks and scope.place[1] in entry.lines)
        task = _Task(tracer, library, next(marks, NOTHING))
        if task.decorator is not NOTHING or task.own_class:
            yield task


class _Task:
    """A task that is declared by a decorator, or as a class."""

    def __init__(self, tracer: AttemptTracer, library: RetryLibrary, decorator: Term) -> None:
        self.tracer = tracer
        self.library = library
        self.decorator = decorator
        self.own_class = job_class(tracer, library)
        self.name = self.own_class.name if self.own_class else tracer.trace.entry.name

    def option(self, names: Sequence[str]) -> list[Term]:
        """Return the value that applies as a list, which is empty if the option isn't set."""
        code = self.tracer.code
        if values := own_values_of(names, [*self.annotations(), *self.decorator.arguments]):
            return values[:1]
        members = (inherited(name, holder, code) for holder in self.classes() for name in names)
        return [value_of(member, code) for member in members if member][:1]

    def setting(self, *names: str) -> list[Term]:
        """Return the values of a global setting, which Django writes in upper case with a prefix."""
        spellings = [*names, *(f"CELERY_{name.upper()}" for name in names)]
        return values_of(spellings, self._configuration(*spellings))

    def _configuration(self, *words: str) -> list[Term]:
        code = self.tracer.code
        definitions = (found for found in code.definitions_with(*words) if is_for_production(found.module.path))
        return [term for definition in definitions for term in terms_of(definition, code)]

    def annotations(self) -> list[Term]:
        """Return the options that `task_annotations` gives this task, and then those for all tasks.

        Example: `app.conf.task_annotations = {"*": {"autoretry_for": (Exception,)}}` is for all tasks.
        """
        pairs: list[Term] = []
        for value in self.setting("task_annotations"):
            pairs += (term for term in value.walk() if term.kind == "pair")
        for_all = (pair for pair in pairs if pair.label == "*")
        return [pair.parts[1] for pair in (*self._for_this_task(pairs), *for_all)]

    def _for_this_task(self, pairs: Sequence[Term]) -> list[Term]:
        """Return the pairs whose key is the `name` in the decorator, or a path such as `billing.tasks.charge`."""
        given_names = [value.name for value in values_of(["name"], self.decorator.arguments)]
        path_ending = f".{self.name}"
        return [pair for pair in pairs if pair.label in given_names or pair.label.endswith(path_ending)]

    def classes(self) -> Iterator[CodeClass]:
        if self.own_class:
            yield CodeClass(self.own_class.module, "Meta")
            yield self.own_class
            return
        bases = values_of(["base"], self.decorator.arguments)
        for base in bases or values_of(["task_cls", "Task"], self._configuration("task_cls", ".Task =")):
            if found := self.tracer.code.class_named(base.name, class_of(self.tracer.trace.entry)):
                yield found

    def rule(self, cause: Term, reason: str, errors: Sequence[Term] | None = None) -> RetryRule:
        place = cause.place if cause.place[0] else self.tracer.trace.entry.place
        filters = ALL_ERRORS if errors is None else class_filters(errors)
        excluded = class_filters(self.option(self.library.excluded))
        return RetryRule(place, reason, self.library, errors=filters, excluded=excluded, job=self.name)


def _celery_retries(task: _Task) -> Iterator[RetryRule]:
    celery = task.library
    options = task.option(["retry_kwargs"])
    limits = task.option(celery.retries)
    delays = task.option(celery.delays)
    if errors := task.option(celery.errors):
        rule = task.rule(errors[0], "retried by `autoretry_for`", errors)
        if errors[0].kind != "collection" and all(map(str.isupper, class_names(errors[0]))):  # a setting lists them
            rule = replace(rule, errors=ALL_ERRORS, is_doubtful=True)
        rule = rule.delayed_by(values_of(celery.delays, options) or delays)
        yield from rule.limited_by(_without_null(limits_in(celery.retries, options)) or limits)
    for rule, call in requested_retries(task.tracer, celery, task.name):
        delayed = replace(rule, again_raises=True).delayed_by(values_of(celery.delays, [call]) or delays)
        yield from delayed.limited_by(_without_null(values_of(celery.retries, [call])) or limits)
    if _enabled_by(task, "acks_late"):
        yield from _requeues(task)


def _without_null(limits: Sequence[Term]) -> list[Term]:
    """Return the limits that are passed to `retry()`, where None means the task's own limit."""
    return [limit for limit in limits if limit.name != "null"]


def _requeues(task: _Task) -> Iterator[RetryRule]:
    """Yield the rules by which a task that isn't acknowledged yet goes back to its queue.

    Example: `raise Reject(error, requeue=True)`.
    """
    for throw in task.tracer.throws:
        error = throw.value
        flags = values_of(["requeue"], error.arguments) or error.arguments[1:]
        if error.name == "Reject" and any(flag.name == "true" for flag in flags):
            rule = RetryRule(error.place, "requeued by `Reject`", task.library, job=task.name, again_raises=True)
            yield replace(rule, again=throw.condition, order=throw.order)
    # Its process may die while it waits for the response.
    if flag := _enabled_by(task, "reject_on_worker_lost"):
        yield task.rule(flag, "requeued by `reject_on_worker_lost`")


def _enabled_by(task: _Task, name: str) -> Term | None:
    """Return the value that switches a flag on for the task or for all tasks, or None."""
    values = task.option([name]) or task.setting(f"task_{name}")
    return values[-1] if values and values[-1].name == "true" else None


def _dramatiq_retries(task: _Task) -> Iterator[RetryRule]:
    dramatiq = task.library
    code = task.tracer.code
    if predicates := task.option(dramatiq.vetoes):
        yield replace(task.rule(predicates[0], "retried by `retry_when`"), is_doubtful=True)
        return
    is_off_by_default = any(_NO_RETRIES_OF_BROKER.search(code.read(path)) for path in code.having("Retries("))
    rule = task.rule(task.decorator, "Dramatiq retries by default").delayed_by(task.option(dramatiq.delays), 0.001)
    for enqueued in limits_at_enqueues(task.name, dramatiq, code):
        if limits := enqueued or task.option(dramatiq.retries):
            limited = replace(task.rule(limits[0], "retried by `max_retries`"), delay=rule.delay)
            yield from limited.limited_by(limits)
        elif dramatiq.by_default and not is_off_by_default:
            yield rule
