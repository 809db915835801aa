"""Drafts the payments that the retried jobs of a worker repeat: each job is an operation, each call site a write."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.jobs.model import RetriedJob, Span
from archlint.importers.sources.applications.jobs.payments import Payment, repeated_payments
from archlint.knowledge.libraries.building import languages
from archlint.knowledge.libraries.library import PaymentLibrary
from archlint.production.parts import Origin


class Payments:
    """A drafter of repeated payments. Of workers that share their source, only the first gets the payments."""

    def __init__(self, draft: Draft) -> None:
        self._draft = draft
        self._searched: set[tuple[Code, str]] = set()
        self._stated: set[Span] = set()

    def state(self, worker: Component, use: LibraryUse, *, retries_by_default: bool) -> None:
        """Find the payments that the retried jobs of a worker repeat, and draft each of them once."""
        code = use.application.code
        if code is None or (code, use.library.id) in self._searched:
            return
        self._searched.add((code, use.library.id))
        library = languages()[code.language].payments
        if library is None or not code.package(library.packages) or not code.having(library.used):
            return
        for job in _retried_jobs(code, use, retries_by_default):
            for payment in repeated_payments(job, library):
                if payment.span not in self._stated:
                    self._stated.add(payment.span)
                    self._state_payment(worker, job, payment, library)

    def _state_payment(self, worker: Component, job: RetriedJob, payment: Payment, library: PaymentLibrary) -> None:
        """Draft a job as an operation of the worker, with a write call to the payment provider."""
        origin = _origin_of_span(payment.span)
        retried_at = _origin_of_span(payment.retry.span)
        provider = self._get_or_add_provider(library.technology, origin)
        operation = worker.mapping("operations", as_name(job.name) or "job", retried_at)
        operation.state("description", payment.retry.reason, retried_at, default=True)
        call = operation.append("calls", provider.name, origin)
        call.state("description", payment.method.does, origin)
        call.state("access", "write", origin)

    def _get_or_add_provider(self, technology: str, origin: Origin) -> Component:
        for component in self._draft:
            if component.section == "externals" and component.stated("technology") == technology:
                return component
        name = technology if self._draft.find(technology) is None else f"{technology}-provider"
        provider = self._draft.component("externals", name, origin)
        provider.state("technology", technology, origin)
        return provider


def _retried_jobs(code: Code, use: LibraryUse, retries_by_default: bool) -> Iterator[RetriedJob]:
    """Return the jobs in Ruby or Python code that the library of this use retries."""
    # The readers are imported late, because few runs need a Ruby parser.
    if code.language == "ruby":
        from archlint.importers.sources.applications.jobs.ruby_jobs import RubyJobs

        return RubyJobs(code, use.library.id, retries_by_default).retried()
    from archlint.importers.sources.applications.jobs.python_jobs import retried_tasks

    return retried_tasks(code, use.library.id)


def _origin_of_span(span: Span) -> Origin:
    return span.text.origin(span.start, span.end)
