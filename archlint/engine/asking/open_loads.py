"""Asks for the facts without which a known load can be read in two ways, each with what depends on the answer."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.analysis.load.known_load import assumed_load
from archlint.analysis.load.messages import may_be_for_batch
from archlint.knowledge.questions import FieldQuestion, field_questions
from archlint.plugin import Check, show
from archlint.records import NamedTuple, replace
from archlint.system.elements import Call, Element, System
from archlint.system.schedules import schedule_of

if TYPE_CHECKING:
    from archlint.analysis.analyses import Analyses
    from archlint.engine.scope import Unevaluated


class OpenLoad(NamedTuple):
    """The `words` of a question for the unstated `field` of an element. The checks of `codes` would judge the answer.

    `is_specific` means that one of the answers is known to give a finding.
    """

    at: Element
    field: str
    words: FieldQuestion
    codes: Sequence[str]
    is_specific: bool = False


def open_loads(system: System, unknown: Unevaluated, analyses: Analyses, checks: Sequence[Check]) -> Iterator[OpenLoad]:
    """Yield the open loads whose answer one of the `checks` would judge."""
    if codes := [check.code for check in checks if check.asks == "access"]:
        yield from _calls_without_access(system, analyses, codes)
    selected = {check.code for check in checks}
    yield from (load for load in _calls_after_batches(unknown, analyses) if selected.issuperset(load.codes))
    if codes := [check.code for check in checks if check.asks == "every"]:
        yield from _unread_schedules(system, codes)


def _calls_without_access(system: System, analyses: Analyses, codes: Sequence[str]) -> Iterator[OpenLoad]:
    for store in (*system.datastores.values(), *system.caches.values()):
        if not analyses.load.without_access(store):
            continue
        from archlint.analysis.growing.open_writes import open_writes  # it imports all limits

        writes = open_writes(store, analyses.measures)
        if writes is not None and writes.rate > writes.most and writes.at.system is system:
            stake = f"If over {show(writes.most, '/s')} of {show(writes.rate, '/s')} are writes, {store.label} is full."
            route = "datastores.*.load.writes" if writes.at is store else "services.*.calls.*.access"
            words = replace(field_questions()[route], stake=stake)
            yield OpenLoad(writes.at, writes.field, words, codes, is_specific=True)


def _calls_after_batches(unknown: Unevaluated, analyses: Analyses) -> Iterator[OpenLoad]:
    """Yield the calls that overload something if they are made for each message of a batch."""
    missed = ((code, call) for (code, fields), calls in unknown.items() if "per_request" in fields for call in calls)
    undecided = [(code, call) for code, call in missed if isinstance(call, Call) and may_be_for_batch(call)]
    for_each_message = assumed_load(analyses.load, for_each_message=True) if undecided else analyses.load
    for code, call in undecided:
        most = getattr(for_each_message.of_call(call), "value", 0.0)
        least = getattr(analyses.load.of_call_at_least(call), "value", 0.0)
        stake = f"For each message it makes {show(most, '/s')}, once for each batch {show(least, '/s')}."
        words = replace(field_questions()["services.*.calls.*.per_request"], stake=stake)
        yield OpenLoad(call, "per_request", words, [code], is_specific=True)


def _unread_schedules(system: System, codes: Sequence[str]) -> Iterator[OpenLoad]:
    for job in system.jobs.values():
        if job.spec.at is not None and schedule_of(job) is None:
            words = field_questions()["jobs.*.every"]
            if job.spec.duration_max:
                stake = f"Its `at` is not understood. Below {show(job.spec.duration_max, 's')}, its runs overlap."
                words = replace(words, stake=stake)
            yield OpenLoad(job, "every", words, codes, is_specific=bool(job.spec.duration_max))
