"""Follows the calls of a retried job to those that move money without an idempotency key."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from fnmatch import fnmatchcase

from archlint.importers.sources.applications.jobs.errors import errors_after_payment
from archlint.importers.sources.applications.jobs.keys import changes_with_each_attempt
from archlint.importers.sources.applications.jobs.model import (
    Function,
    Invocation,
    RetriedJob,
    Retry,
    Span,
    with_definitions,
)
from archlint.knowledge.libraries.library import PaymentLibrary, PaymentMethod
from archlint.records import dataclass

MAX_FILES = 3
"""The job's file and two others. Further away, most calls are behind conditions that the job never meets."""
_NOT_GIVEN = frozenset({"", "false", "nil", "none"})

Chain = tuple[tuple[Function, Invocation], ...]
"""The calls from a job to a payment, each with the function that makes it."""


@dataclass(frozen=True, slots=True)
class Payment:
    span: Span
    method: PaymentMethod
    retry: Retry


def repeated_payments(job: RetriedJob, library: PaymentLibrary) -> Iterator[Payment]:
    """Yield each payment without an idempotency key that a retry of the job can repeat."""
    for chain in _calls_of_libraries(job.function):
        _, call = chain[-1]
        method = _payment_method_named(call.name, library)
        if method is None or not _pays_without_key(chain, method, library):
            continue
        for retry in job.retries:
            if _can_follow_payment(retry, chain, library):
                yield Payment(call.span, method, retry)
                break


def _calls_of_libraries(entry: Function) -> Iterator[Chain]:
    """Yield the shortest call chain from `entry` to each call that leaves the application's own code."""
    waiting: list[tuple[Function, Chain]] = [(entry, ())]
    seen = {entry.span}
    for function, callers in waiting:
        files = {function.span.text, *(caller.span.text for caller, _ in callers)}
        for call in function.calls():
            chain = (*callers, (function, call))
            target = call.target()
            if target is None:
                yield chain
            elif target.span not in seen and len(files | {target.span.text}) <= MAX_FILES:
                seen.add(target.span)
                waiting.append((target, chain))


def _payment_method_named(name: str, library: PaymentLibrary) -> PaymentMethod | None:
    for method in library.methods:
        if any(fnmatchcase(name, pattern) for pattern in method.names):
            return method
    return None


def _pays_without_key(chain: Chain, method: PaymentMethod, library: PaymentLibrary) -> bool:
    """Return whether the last call of a chain certainly pays without a stable idempotency key."""
    function, call = chain[-1]
    keywords = call.keywords()
    if keywords is None:
        return False
    if _is_given(library.key, keywords) and not changes_with_each_attempt(keywords[library.key], function, library):
        return False
    argument_that_moves_money = method.only_with
    if argument_that_moves_money and not _is_given(argument_that_moves_money, keywords):
        return False
    # Paying out the whole balance is safe to repeat, because a second run finds it empty.
    return not _pays_the_balance(chain, keywords, library)


def _is_given(argument: str, keywords: Mapping[str, str]) -> bool:
    """Return whether an argument is passed with a value other than false, nil or None."""
    return keywords.get(argument, "").lower() not in _NOT_GIVEN


def _pays_the_balance(chain: Chain, keywords: Mapping[str, str], library: PaymentLibrary) -> bool:
    """Return whether the amount comes from the account's balance, which a second run finds empty."""
    function, _ = chain[-1]
    sources = [with_definitions(keywords.get("amount", ""), function)]
    # A caller may have read the balance, and passed it on.
    for caller, call in chain[:-1]:
        # Remove the function's name, so that only the definitions of its arguments are followed.
        arguments = call.source().replace(call.name.rpartition(".")[2], "", 1)
        sources.append(with_definitions(arguments, caller))
    return any(word in source for word in library.balance for source in sources)


def _can_follow_payment(retry: Retry, chain: Chain, library: PaymentLibrary) -> bool:
    """Return whether a retry can be triggered after the provider has moved the money."""
    _, call_of_job = chain[0]
    payment_offset = call_of_job.span.start
    repeated_statements = retry.follows  # set only for a `retry()` that needs no error
    if repeated_statements:
        # No response is lost here, so a called function could detect the earlier payment. Only direct calls count.
        is_direct_call = len(chain) == 1
        return is_direct_call and any(
            statement.start <= payment_offset < statement.end for statement in repeated_statements
        )
    if retry.guarded is not None and not retry.guarded.start <= payment_offset < retry.guarded.end:
        # The payment is outside the `try` block, so it is only repeated if it comes before it.
        return payment_offset < retry.guarded.start
    blocks = (block for _, call in reversed(chain) for block in call.blocks())
    errors = errors_after_payment(blocks, library)
    # Each error is the set of class names that catch it.
    return any(classes & retry.errors and not classes & retry.excluded for classes in errors)
