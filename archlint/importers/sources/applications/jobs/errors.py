"""Finds the errors that can leave a job after the provider has moved the money."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.importers.sources.applications.jobs.model import ANY_ERROR, Block, Handler
from archlint.knowledge.libraries.library import PaymentLibrary

_ONLY_LOGS = re.compile(r"[\w.]{0,40}\b(?:_?log(?:ger|ging)?\.|puts\b|print\()", re.IGNORECASE)
_RAISED = re.compile(r"\braise (?:[\w.:]{1,200}[.:])?([A-Z]\w{0,80})")

ErrorClasses = frozenset[str]
"""One error, as the names of all classes that catch it."""


def errors_after_payment(blocks: Iterable[Block], library: PaymentLibrary) -> set[ErrorClasses]:
    """Return the errors that can arise in or after a payment and that no handler stops.

    `blocks` enclose the payment, the innermost first.
    """
    # The payment call itself may fail after the charge, if its response is lost.
    errors = {ANY_ERROR | {name, library.base_error} for name in library.lost_answer}
    for block in blocks:
        for statement in block.later:
            errors.update(_errors_raised_by(statement, library))
        errors = {passed for error in errors for passed in _errors_after_handlers(error, block.handlers)}
    return errors


def _errors_raised_by(statement: str, library: PaymentLibrary) -> Iterator[ErrorClasses]:
    """Yield the errors that a statement may raise. A statement that only logs raises none."""
    if _ONLY_LOGS.match(statement):
        return
    yield ANY_ERROR
    yield from _raised_by_name(statement)
    for name, signs in library.raised_by.items():
        if any(sign in statement for sign in signs):
            yield ANY_ERROR | {name}


def _errors_after_handlers(error: ErrorClasses, handlers: Iterable[Handler]) -> list[ErrorClasses]:
    """Return the errors that leave the handlers when they get this error. The first matching handler decides."""
    for handler in handlers:
        if error & handler.errors:
            return [error, *_raised_by_name(handler.source)] if handler.raises else []
    return [error]


def _raised_by_name(source: str) -> list[ErrorClasses]:
    """Return the errors that `raise` statements in the source name."""
    # An error is the set of classes that catch it: its own, and catch-all classes such as `Exception`.
    return [ANY_ERROR | {name} for name in _RAISED.findall(source)]
