"""Drafts each write that a retry can duplicate once, for the workload that most likely makes it."""

from __future__ import annotations

import posixpath
from collections.abc import Sequence
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.timing.library_defaults import JOB_QUEUES, JOB_QUEUES_SUFFIX
from archlint.common.name_words import words_of_name
from archlint.files.log import debug
from archlint.files.paths import relative_path
from archlint.importers.drafting.declared import settings_of
from archlint.importers.drafting.draft import Component, Draft, PlaceholderTopic, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.selection.record import CitedLines, DeclaredLink
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.code import Code
from archlint.importers.sources.applications.retries.parsed_code import (
    declares_keys,
    line_of_client,
    lines_of_writes,
    mentions_key,
    origin_of_line,
    parsed_code,
)
from archlint.importers.sources.applications.targets import ANY_JOB_STORE, Targets, external_name
from archlint.knowledge.words import word_list
from archlint.production.parts import Origin
from archlint.source_code.retries.signs import may_write
lazy from archlint.importers.sources.applications.call_sites import address_of_call
lazy from archlint.importers.sources.applications.retries.cited_calls import cites_write
lazy from archlint.importers.sources.applications.retries.client_keys import all_may_send_key
lazy from archlint.knowledge.retries import retry_facts
lazy from archlint.source_code.retries.detector import RetriedWrite, retried_writes
lazy from archlint.source_code.tracing.terms import CodeLine

_LOST_RESPONSE = ["timeout", "reset"]


class _Workload(Struct, frozen=True):
    component: Component
    application: Application

    @property
    def command(self) -> str:
        return " ".join(word.text for word in self.application.words)


class RetriedWriteDrafter:
    """Collects the workloads of one repository, and then drafts the retried writes in their code."""

    def __init__(self, draft: Draft, targets: Targets, repository: Repository) -> None:
        self._draft = draft
        self._targets = targets
        self._repository = repository
        self._workloads: dict[Code, list[_Workload]] = {}
        self._job_libraries: dict[str, set[str]] = {}
        """By the name of a worker: the IDs of the job libraries that it runs."""
        self._drafted: set[CodeLine] = set()
        self._parsed = cache(parsed_code)
        self._files_with_key = cache(_files_with_key)

    def add_workload(self, component: Component, application: Application) -> None:
        if application.code is not None:
            self._workloads.setdefault(application.code, []).append(_Workload(component, application))

    def add_worker(self, worker: Component, use: LibraryUse) -> None:
        self._job_libraries.setdefault(worker.name, set()).add(use.library.id)

    def add_drafted_route(self, route: LibraryUse) -> None:
        """Record that the writes of a retrying client are drafted, so that they aren't drafted again."""
        self._drafted.update(lines_of_writes(route))

    # Retrying clients

    def may_send_key(self, route: LibraryUse, *, is_retried: bool) -> bool:
        """Return whether all writes of a client may have an idempotency key. Only retried writes are parsed."""
        code = route.application.code
        files_with_key = self._files_with_key(code) if code else []
        if code is None or not files_with_key:
            return False
        hooks = word_list("hook of an HTTP client")
        if not is_retried or any(hook in text for text in files_with_key for hook in hooks):
            return True
        if route.library.writes[0].startswith("@"):  # an annotated interface has no code to trace
            return all(declares_keys(text, route.library.writes) for text in route.sources or ())
        return all_may_send_key(lines_of_writes(route), self._parsed(code))

    def link_citing(self, route: LibraryUse) -> DeclaredLink | None:
        """Return the declared call that cites a route's client or all of its writes, or None."""
        code = route.application.code
        if code is None:
            return None
        name = external_name(route.name, route.address)
        client = line_of_client(route)
        writes = lines_of_writes(route)
        for link in self._citing_links():
            cites_client = client is not None and self._cites(link, client, name, code)
            if cites_client or (writes and all(self._cites(link, write, name, code) for write in writes)):
                return link
        return None

    # Citations

    def _citing_links(self) -> list[DeclaredLink]:
        """Return the declared calls to services and externals that cite code."""
        return [link for link in self._draft.declared_links if link.cited and self._targets.is_service_call(link)]

    def _cites(self, link: DeclaredLink, write: CodeLine, target: str, code: Code) -> bool:
        is_named_alike = set(words_of_name(link.target)).issubset(words_of_name(target))
        has_same_target = is_named_alike or target == link.target_technology
        citations = (cited for cited in map(self._in_repository, link.cited) if cited.file in code.paths)
        return any(
            cites_write(cited, write, self._parsed(code), has_same_target=has_same_target) for cited in citations
        )

    def _in_repository(self, cited: CitedLines) -> CitedLines:
        """Return a citation with its repository path. It starts at the manifest's folder, or else at the root."""
        repository = self._repository
        folder = relative_path(repository.inventory.choice.manifest_folder or repository.root, repository.root)
        path = posixpath.normpath(posixpath.join(folder, cited.file))
        return replace(cited, file=path if repository.is_file(path) else posixpath.normpath(cited.file))

    # The detector

    def state(self) -> None:
        """Draft the retried writes of all workloads that were added."""
        for code, workloads in self._workloads.items():
            # A write that both a job and a loop repeat is drafted for the job.
            for write in sorted(_find_writes(code, workloads), key=lambda write: (bool(write.doubt), not write.queue)):
                if write.place in self._drafted:
                    continue
                self._drafted.add(write.place)
                if write.doubt:
                    message = f"a retry of `{write.unit}` may duplicate this write, but archlint can't evaluate that"
                    self._draft.note(message, origin_of_line(code, write.place), kind="doubtful-write")
                else:
                    self._state_write(write, max(workloads, key=lambda workload: self._fit(workload, write)), code)

    def _fit(self, workload: _Workload, write: RetriedWrite) -> tuple[bool, ...]:
        """Return a sort key that is highest for the workload that most likely makes a write."""
        component = workload.component
        libraries = self._job_libraries.get(component.name, set())
        is_service = component.section == "services"
        is_worker = bool(libraries) or component.name in self._draft.workers
        started_files = {posixpath.basename(word.text) for word in workload.application.words}
        starts_its_file = any(posixpath.basename(path) in started_files for path, _ in (write.place, write.retried_at))
        if not write.queue:
            return starts_its_file, is_service, not is_worker
        is_named_worker = any(word in f"{component.name} {workload.command}" for word in word_list("worker of jobs"))
        return is_service, write.queue in libraries, bool(libraries), starts_its_file, is_named_worker, is_worker

    def _state_write(self, write: RetriedWrite, workload: _Workload, code: Code) -> None:
        """Draft a write as a call, or add what the code shows to the declared call that cites it."""
        component = workload.component
        origin = origin_of_line(code, write.place)
        retried_at = origin_of_line(code, write.retried_at)
        client, address = address_of_call(workload.application, code.files.text(write.place[0]), origin)
        name = write.provider.id if write.provider else external_name(client, address)
        is_job = bool(write.queue) and component.section == "services"
        if link := next((link for link in self._citing_links() if self._cites(link, write.place, name, code)), None):
            call = settings_of(link, origin, self._draft)
            is_job = is_job and self._draft.matching(link.owner) is component
        elif write.provider:
            provider = self._get_or_add_provider(name, origin)
            call = _holder_of(write, component, retried_at).append("calls", provider.name, origin)
        elif target := self._targets.of_write(workload.application, client, address, origin):
            call = _holder_of(write, component, retried_at).append("calls", target.name, origin)
        else:
            return
        _state_call(call, write, origin, is_job=is_job, default=link is not None)
        if is_job:
            self._add_job_topic_if_missing(component, write.queue, retried_at)

    def _get_or_add_provider(self, technology: str, origin: Origin) -> Component:
        for component in self._draft:
            if component.section == "externals" and component.stated("technology") == technology:
                return component
        name = technology if self._draft.find(technology) is None else f"{technology}-provider"
        provider = self._draft.component("externals", name, origin)
        provider.state("technology", technology, origin)
        return provider

    def _add_job_topic_if_missing(self, worker: Component, queue: str, origin: Origin) -> None:
        """Draft the topic of a worker whose job library wasn't recognised, because PRM072 needs one."""
        if any(topic.worker == worker.name for topic in self._draft.placeholder_topics):
            return
        library = retry_facts().jobs[queue].name
        if broker := add_job_topic(worker, library, ANY_JOB_STORE, origin, self._draft):
            broker.topic(worker.name, origin).state("delivery", "at-least-once", origin, default=True)


def add_job_topic(
    worker: Component, library: str, stores: frozenset[str], origin: Origin, draft: Draft
) -> Component | None:
    """Draft a worker's queues as one topic that it consumes. Return the broker, or None if its name is taken."""
    broker = draft.component("brokers", as_name(library.lower() + JOB_QUEUES_SUFFIX), origin)
    if broker.section != "brokers":
        return None
    broker.state("mode", JOB_QUEUES, origin)
    broker.topic(worker.name, origin)
    draft.placeholder_topics.append(PlaceholderTopic(broker.name, worker.name, stores))
    worker.item("consumes", f"{broker.name}/{worker.name}", origin)
    return broker


def _files_with_key(code: Code) -> list[str]:
    """Return the code of each file that mentions an idempotency key."""
    return [text.code for text in code.programs if mentions_key(text.text) and mentions_key(text.code)]


def _find_writes(code: Code, workloads: Sequence[_Workload]) -> Sequence[RetriedWrite]:
    if not any(may_write(text.text) for text in code.programs):
        return ()
    found = retried_writes(parsed_code(code, [workload.command for workload in workloads]))
    for path, line in found.unfollowed:
        debug("not followed for retried writes: %s:%d", path, line + 1)
    return (*found.writes, *found.doubtful)


def _holder_of(write: RetriedWrite, component: Component, retried_at: Origin) -> Statement:
    """Return the operation for the job or function that repeats a write. A scheduled job has no operations."""
    if component.section != "services":
        return component
    operation = component.mapping("operations", as_name(write.unit) or "job", retried_at)
    operation.state("description", write.reason, retried_at, default=True)
    return operation


def _state_call(call: Statement, write: RetriedWrite, origin: Origin, *, is_job: bool, default: bool) -> None:
    """Set what a call does, and its retries. A job's call has none, because its topic delivers it again."""
    does = write.does or "writes data"
    if not is_job:
        does += " with a new idempotency key on each attempt" if write.renewed_at else " without an idempotency key"
        # A finding is placed at the origin of `retries`, and the fix belongs at the write.
        call.state("retries.on", _LOST_RESPONSE, origin.noted(write.reason), default=default)
    call.state("description", does, origin, default=default)
    call.state("access", "write", origin, default=default)
