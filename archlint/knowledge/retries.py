"""The records of `retries.yaml`: payment SDKs, their errors, and the libraries that retry code."""

from __future__ import annotations

from collections.abc import Mapping
from enum import StrEnum
from functools import cache
from pathlib import Path

from msgspec import Struct

from archlint.knowledge.reading import CatalogueFile, Record

_PROVIDER_LISTS = ("key_in_params", "own_methods", "repeatable", "lookups", "balances", "full_amounts")
_LIBRARY_LISTS = (
    "used", "marks", "methods", "errors", "excluded", "results", "attempts", "retries", "again", "stops", "counters",
    "vetoes", "enabled_by", "ends", "delays", "enqueues", "enqueues_with", "unlimited", "languages", "deadlines",
    "caps", "queues", "evaluated", "harmless", "timeouts", "after_timeout", "settings",
)  # fmt: skip


class ErrorCause(StrEnum):
    LOST_RESPONSE = "lost response"
    SERVER_ERROR = "server error"
    RATE_LIMIT = "rate limit"
    OTHER = "other"


class PaymentMethod(Struct, frozen=True):
    """A method that moves money again if it is repeated.

    It may only do so with the argument `only_with`, which can be passed at `position` too, or if the argument
    `only_with_false` is false.
    """

    does: str
    resource: str
    methods: tuple[str, ...]
    only_with: str | None
    only_with_false: str | None
    position: int


class PaymentProvider(Struct, frozen=True, eq=False):
    """An SDK, whose `id` is its technology. Its `key` is in a separate argument, except in `key_in_params` languages.

    `repeatable` methods need no key. `lookups` can show an earlier payment, and `balances` shrink with each payment.
    `full_amounts` are the fields with all that a payment has taken.
    `own_methods` show the provider even if the client has a neutral name.
    """

    id: str
    host: str | None
    key: str
    key_in_params: tuple[str, ...]
    payments: tuple[PaymentMethod, ...]
    own_methods: tuple[str, ...]
    repeatable: tuple[str, ...]
    lookups: tuple[str, ...]
    balances: tuple[str, ...]
    full_amounts: tuple[str, ...]
    source: str


class KnownError(Struct, frozen=True):
    """An error `of` a provider, of `http` clients or of a method. `only` and `unless` list languages."""

    of: tuple[str, ...]
    only: tuple[str, ...]
    unless: tuple[str, ...]
    cause: ErrorCause
    names: frozenset[str]
    source: str


class RetryLibrary(Struct, frozen=True, eq=False):
    """A job queue, or a wrapper that retries a function. An option is an argument's name or position, or a call.

    A job's option that none of these lists has is unknown.

    used        texts, one of which is in a file that uses the wrapper
    languages   the grammars of a job queue
    marks       its decorators, functions or base classes
    methods     the methods that run a job class
    by_default  whether a job is retried without any setting. `default_retries` is how often, unless the catalogue says
    errors      options that select the retried errors. `excluded` rule errors out, and `results` select responses
    attempts    options that count all attempts. `retries` count those after the first
    deadlines   options that retry until a time, whatever the count. `caps` end the retries early, and add none
    unlimited   values of those options that mean no limit
    again       calls that run the job again
    stops       errors that end the retries. `ends` are the calls that do
    delays      options with the time before a retry
    enqueues    methods that enqueue a job. `enqueues_with` take options that override the job's own
    queues      options with the job's queue
    holders     calls and keys that take a job's options, each with the position of the first
    evaluated   other options that the library's module in `source_code/retries/jobs/` reads
    harmless    options, parent classes and hooks that cause no retry. `holder.name` is only so in that holder
    timeouts    options that are harmless unless the job is retried after any error, or has a text of `after_timeout`
    settings    patterns of the other global settings that are harmless, in lower case and without `celery_`
    counters    names of the attempt number
    vetoes      settings that archlint can't evaluate, so it doesn't block
    enabled_by  texts, one of which must be in code that has the text `application`. A library leaves that to its users
    """

    id: str
    name: str
    by_default: bool
    default_retries: float | None
    source: str
    used: tuple[str, ...]
    marks: tuple[str, ...]
    methods: tuple[str, ...]
    errors: tuple[str, ...]
    excluded: tuple[str, ...]
    results: tuple[str, ...]
    attempts: tuple[str, ...]
    retries: tuple[str, ...]
    again: tuple[str, ...]
    stops: tuple[str, ...]
    counters: tuple[str, ...]
    vetoes: tuple[str, ...]
    application: str | None
    enabled_by: tuple[str, ...]
    unlimited: tuple[str, ...]
    ends: tuple[str, ...]
    delays: tuple[str, ...]
    enqueues: tuple[str, ...]
    enqueues_with: tuple[str, ...]
    languages: tuple[str, ...]
    deadlines: tuple[str, ...]
    caps: tuple[str, ...]
    queues: tuple[str, ...]
    holders: Mapping[str, int]
    evaluated: tuple[str, ...]
    harmless: tuple[str, ...]
    timeouts: tuple[str, ...]
    after_timeout: tuple[str, ...]
    settings: tuple[str, ...]

    @property
    def limits(self) -> tuple[str, ...]:
        """Return the options that decide how often a job runs."""
        return *self.attempts, *self.retries, *self.deadlines, *self.caps


class RetryFacts(Struct, frozen=True):
    providers: tuple[PaymentProvider, ...]
    errors: tuple[KnownError, ...]
    statuses: Mapping[str, tuple[str, ...]]
    jobs: Mapping[str, RetryLibrary]
    wrappers: tuple[RetryLibrary, ...]


@cache
def retry_facts() -> RetryFacts:
    root = CatalogueFile(Path(__file__).with_suffix(".yaml")).root()
    statuses = root.record("statuses")
    facts = RetryFacts(
        tuple(map(_build_provider, root.records("providers"))),
        tuple(map(_build_error, root.records("errors"))),
        {cause: statuses.texts(cause) for cause in statuses.names()},
        {library.id: library for library in map(_build_library, root.records("jobs"))},
        tuple(map(_build_library, root.records("wrappers"))),
    )
    root.done()
    return facts


def _build_provider(record: Record) -> PaymentProvider:
    provider = PaymentProvider(
        id=record.text("id"),
        host=record.optional_text("host"),
        key=record.text("key"),
        payments=tuple(map(_build_method, record.records("payments"))),
        source=record.text("source"),
        **{name: record.texts(name) for name in _PROVIDER_LISTS},
    )
    record.done()
    return provider


def _build_method(record: Record) -> PaymentMethod:
    method = PaymentMethod(
        does=record.text("does"),
        resource=record.text("resource"),
        methods=record.texts("methods"),
        only_with=record.optional_text("only_with"),
        only_with_false=record.optional_text("only_with_false"),
        position=int(record.optional_number("position") or 0),
    )
    record.done()
    return method


def _build_error(record: Record) -> KnownError:
    error = KnownError(
        cause=ErrorCause(record.choice("cause", tuple(ErrorCause))),
        names=frozenset(record.texts("names")),
        source=record.text("source"),
        **{name: record.texts(name) for name in ("of", "only", "unless")},
    )
    record.done()
    return error


def _build_library(record: Record) -> RetryLibrary:
    holders = record.optional_record("holders")
    library = RetryLibrary(
        id=record.text("id"),
        name=record.text("name"),
        application=record.optional_text("application"),
        by_default=record.flag("by_default"),
        holders={name: int(holders.number(name)) for name in holders.names()} if holders else {},
        default_retries=record.optional_number("default_retries"),
        source=record.text("source"),
        **{name: record.texts(name) for name in _LIBRARY_LISTS},
    )
    record.done()
    return library
