"""Finds the Celery tasks and Dramatiq actors that run again after an error."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.jobs.model import RetriedJob, Retry, Span
from archlint.importers.sources.applications.jobs.python_calls import PythonFunction, errors_named, retry_in
from archlint.importers.sources.applications.jobs.python_names import Definition, PythonModules, Scope, nodes_in
from archlint.importers.sources.applications.jobs.python_retries import steps_before
from archlint.records import dataclass

_DECORATORS = {"celery": ("task", "shared_task", "periodic_task"), "dramatiq": ("actor",)}
_CLASSES = {"celery": ("Task", "run"), "dramatiq": ("GenericActor", "perform")}
"""The parent of a task that is written as a class, and the method that does its work."""
_NO_RETRIES = re.compile(r"""max_retries["']? ?[=:] ?0\b""")
_NO_RETRIES_OF_BROKER = re.compile(r"Retries\([^()]{0,200}max_retries ?= ?0\b")

Options = dict[str, tuple[Scope, ast.expr]]
"""The options of a task by name, each with the scope in which it is written."""


@dataclass(frozen=True, slots=True)
class _Task:
    """A task or actor. `declared_at` is its decorator, or its base class."""

    name: str
    function: Scope
    declared_at: Span
    options: Options

    def errors_in(self, option: str) -> frozenset[str]:
        """Return the names of the error classes that an option lists, or an empty set without that option."""
        if option not in self.options:
            return frozenset()
        scope, errors = self.options[option]
        return errors_named(errors, scope)

    def span_of(self, option: str) -> Span:
        scope, value = self.options[option]
        return scope.span(value)


def retried_tasks(code: Code, runner: str) -> Iterator[RetriedJob]:
    """Yield the tasks that are retried. `runner` is the library that the worker starts."""
    if runner not in _DECORATORS:
        return
    for task in _tasks(code, runner):
        retries = tuple(_celery_retries(task) if runner == "celery" else _dramatiq_retries(task, code))
        if retries and not _has_no_retries(task.options):
            yield RetriedJob(task.name, PythonFunction(task.function), retries)


def _tasks(code: Code, runner: str) -> Iterator[_Task]:
    """Yield all tasks that the code declares for this library, as decorated functions or as classes."""
    modules = PythonModules(code)
    base, _ = _CLASSES[runner]
    # Only parse files that contain text such as `@task`, `.task` or `Task)`.
    decorators = [f"{start}{name}" for name in _DECORATORS[runner] for start in "@."]
    for text in code.having([f"{base})", *decorators]):
        module = modules.of(text)
        for node in nodes_in(module.node):
            if isinstance(node, Definition):
                yield from _tasks_of_function(module.inner(node), node.decorator_list, runner)
            elif isinstance(node, ast.ClassDef):
                yield from _tasks_of_class(module.inner(node), node.bases, runner)


def _tasks_of_function(function: Scope, decorators: list[ast.expr], runner: str) -> Iterator[_Task]:
    """Yield the function as a task if it has a task decorator whose options are known."""
    for decorator in decorators:
        name = function.source(decorator).partition("(")[0].rpartition(".")[2]
        if name in _DECORATORS[runner] and (options := _decorator_options(function, decorator)) is not None:
            yield _Task(function.name, function, function.span(decorator), options)


def _tasks_of_class(task: Scope, parents: list[ast.expr], runner: str) -> Iterator[_Task]:
    """Yield the class as a task if it extends the library's task class and has the method that does the work."""
    base, method = _CLASSES[runner]
    function = task.member(method)
    if isinstance(function, Scope) and any(task.source(parent).endswith(base) for parent in parents):
        options = _class_attributes(task) | _class_attributes(task.member("Meta"))
        yield _Task(task.name, function, task.span(parents[0]), options)


def _decorator_options(function: Scope, decorator: ast.expr) -> Options | None:
    """Return a decorator's options, with defaults from its `base` class, or None if `**options` hides some."""
    options: Options = {}
    if isinstance(decorator, ast.Call):
        for keyword in decorator.keywords:
            if keyword.arg is None:
                return None
            options[keyword.arg] = function, keyword.value
            if keyword.arg == "base":
                options = _class_attributes(function.resolve(keyword.value)) | options
    return options


def _class_attributes(holder: Scope | str) -> Options:
    """Return the attributes of one of the application's classes, including inherited ones."""
    options: Options = {}
    if isinstance(holder, Scope):
        for ancestor in holder.ancestors():
            for name, values in ancestor.bindings.items():
                if isinstance(values[-1], ast.expr):
                    options.setdefault(name, (ancestor, values[-1]))
    return options


def _has_no_retries(options: Options) -> bool:
    """Return whether the options set `max_retries` to 0."""
    for name, (scope, node) in options.items():
        holder, value = scope.value_of(node) or (scope, node)
        if _NO_RETRIES.search(f"{name}={holder.source(value)}"):
            return True
    return False


def _celery_retries(task: _Task) -> Iterator[Retry]:
    """Yield the retries of a Celery task: by `autoretry_for` and by `retry()`.

    `acks_late` does not count: it repeats a task only when its whole worker is lost.
    """
    if errors := task.errors_in("autoretry_for"):
        excluded = task.errors_in("dont_autoretry_for")
        yield Retry(task.span_of("autoretry_for"), "retried by `autoretry_for`", errors, excluded=excluded)
    for node in nodes_in(task.function.node):
        if isinstance(node, ast.Try):
            yield from _retries_in(node, task.function)
    yield from _retries_without_error(task)


def _retries_without_error(task: _Task) -> Iterator[Retry]:
    """Yield each `retry()` outside `except` that repeats earlier statements of the task."""
    scope = task.function
    function = PythonFunction(scope)
    for node in nodes_in(scope.node):
        if not isinstance(node, ast.Call) or scope.source(node.func) not in ("self.retry", f"{task.name}.retry"):
            continue
        steps = tuple(map(scope.span, steps_before(node, function.parents)))
        if steps and not _NO_RETRIES.search(scope.source(node)):
            yield Retry(scope.span(node.func), "retried by `retry()`", errors=frozenset(), follows=steps)


def _retries_in(block: ast.Try, function: Scope) -> Iterator[Retry]:
    """Yield a retry for each `except` clause of a `try` that calls `retry()`."""
    guarded = Span(function.text, function.span(block).start, function.span(block.body[-1]).end)
    for handler in block.handlers:
        call = retry_in(handler)
        if call is not None and not _NO_RETRIES.search(function.source(call)):
            yield Retry(function.span(call.func), "retried by `retry()`", errors_named(handler.type, function), guarded)


def _dramatiq_retries(task: _Task, code: Code) -> Iterator[Retry]:
    if "retry_when" in task.options:  # a function decides
        return
    excluded = task.errors_in("throws")
    if "max_retries" in task.options:
        yield Retry(task.span_of("max_retries"), "retried by `max_retries`", excluded=excluded)
    elif not any(_NO_RETRIES_OF_BROKER.search(text.code) for text in code.having(("Retries(",))):
        yield Retry(task.declared_at, "Dramatiq retries by default", excluded=excluded)
