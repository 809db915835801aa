"""Finds the Sidekiq and Active Job jobs that run again after an error."""

from __future__ import annotations

import re
from collections.abc import Iterator

from tree_sitter import Node

from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.jobs.model import RetriedJob, Retry
from archlint.importers.sources.applications.jobs.ruby_calls import RAISES_AGAIN, errors_named, find_method
from archlint.importers.sources.applications.jobs.ruby_classes import (
    RubyClass,
    RubyClasses,
    arguments_of,
    field_of,
    source_of,
)
from archlint.records import replace

_SIDEKIQ_PARENTS = frozenset({"Sidekiq::Job", "Sidekiq::Worker"})
_ACTIVE_JOB_PARENTS = frozenset({"ActiveJob::Base", "ApplicationJob"})
_RETRY = r"""\bretry["']?\]? {0,9}(?:=>|:|=) {0,9}(\w{1,40})"""
_CLASS_RETRY_OPTION = re.compile(_RETRY)
_DEFAULT_RETRY_OPTION = re.compile(
    rf"default_(?:job|worker)_options[^}}]{{0,300}}?{_RETRY}|\[:max_retries\] ?= ?(\w{{1,40}})"
)
_ADAPTER = re.compile(r"queue_adapter {0,40}=([^=\n].{0,200})")
_ONE_ATTEMPT = re.compile(r"attempts(?::| =>) ?[01]\b")
_OTHER_ENVIRONMENT = re.compile(r"environments/(?!production)")


class RubyJobs:
    """A finder of retried jobs. `runner` is the worker's library; `retries_by_default` is from its settings file."""

    def __init__(self, code: Code, runner: str, retries_by_default: bool) -> None:
        self._code = code
        self._classes = RubyClasses(code)
        self._runs_sidekiq = runner == "sidekiq"
        defaults = self._configured_values(
            _DEFAULT_RETRY_OPTION, ("default_job_options", "default_worker_options", ":max_retries")
        )
        self._retries_by_default = retries_by_default and all(map(_enables_retries, defaults))
        self._adapters = self._configured_values(_ADAPTER, ("active_job.queue_adapter", "Base.queue_adapter"))

    def _configured_values(self, pattern: re.Pattern[str], words: tuple[str, ...]) -> list[str]:
        """Return the values that `pattern` captures in production files with one of `words`. The last one applies."""
        texts = [text for text in self._code.having(words) if not _OTHER_ENVIRONMENT.search(text.name)]
        # `application.rb` comes first, so that the other files override it.
        texts.sort(key=lambda text: not text.name.endswith("application.rb"))
        return [match[match.lastindex or 0] for text in texts for match in pattern.finditer(text.code)]

    def retried(self) -> Iterator[RetriedJob]:
        """Yield each job class that has a `perform` method and is retried."""
        for text in self._code.having(("def perform", "Job <", "Worker <")):
            for job in self._classes.defined_in(text):
                perform = find_method(self._classes, job, "perform", is_static=False)
                if perform is not None and job.node.type == "class" and (retries := tuple(self._retries(job))):
                    yield RetriedJob(job.name.replace("::", "."), perform, retries)

    def _retries(self, job: RubyClass) -> Iterator[Retry]:
        """Yield the reasons why a Sidekiq or Active Job class is retried."""
        ancestors = self._classes.ancestors(job)
        parents = {source_of(name).removeprefix("::") for ancestor in ancestors for name in ancestor.parents}
        if parents & _SIDEKIQ_PARENTS:
            yield from self._sidekiq_retries(ancestors)
        elif parents & _ACTIVE_JOB_PARENTS:
            yield from self._active_job_retries(ancestors)

    def _active_job_retries(self, ancestors: list[RubyClass]) -> Iterator[Retry]:
        """Yield the retries by `retry_on`, and those by Sidekiq if it is the adapter."""
        discarded: frozenset[str] = frozenset()
        # The last handler of the nearest class gets an error first.
        for ancestor in ancestors:
            for handler in reversed(ancestor.macros("retry_on", "discard_on", "rescue_from")):
                errors = errors_named(arguments_of(handler))
                if field_of(handler, "method") == "retry_on" and not _ONE_ATTEMPT.search(source_of(handler)):
                    span = ancestor.span(handler.named_children[0])
                    yield Retry(span, "retried by `retry_on`", errors, excluded=discarded)
                if not _passes_errors_on(handler):
                    discarded |= errors
        # An error that no handler takes goes to the adapter.
        class_adapters = [adapter for ancestor in ancestors for adapter in _ADAPTER.findall(ancestor.text.code)]
        # The nearest class that sets an adapter overrides the last global setting.
        adapters_by_precedence = [*class_adapters, *reversed(self._adapters)]
        if adapters_by_precedence and "sidekiq" in adapters_by_precedence[0]:
            yield from (replace(retry, excluded=discarded) for retry in self._sidekiq_retries(ancestors))

    def _sidekiq_retries(self, ancestors: list[RubyClass]) -> Iterator[Retry]:
        """Yield Sidekiq's retry of a job, by the nearest `sidekiq_options` or by default, unless it is turned off."""
        if not self._runs_sidekiq:
            return
        for ancestor in ancestors:
            for options in reversed(ancestor.macros("sidekiq_options")):
                if retry_option := _CLASS_RETRY_OPTION.search(source_of(options)):
                    written = retry_option[1]  # a literal, or the name of a constant
                    retry_value = source_of(ancestor.constants.get(written)) or written
                    if _enables_retries(retry_value):
                        yield Retry(ancestor.span(options.named_children[0]), "retried by `sidekiq_options`")
                    return
        if self._retries_by_default:
            job = ancestors[0]
            yield Retry(job.span(job.node.named_children[0]), "Sidekiq retries by default")


def _passes_errors_on(handler: Node) -> bool:
    """Return whether a handler raises again. Without a block, `retry_on` does so after its last attempt."""
    if field_of(handler, "method") == "retry_on" and not field_of(handler, "block"):
        return True
    return RAISES_AGAIN.search(source_of(handler)) is not None


def _enables_retries(retries: str) -> bool:
    """Return whether a `retry` value is `true` or a positive number. A computed value does not count."""
    return retries == "true" or (retries.isdecimal() and int(retries) > 0)
