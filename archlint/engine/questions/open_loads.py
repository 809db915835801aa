"""Asks for the facts that would settle an ambiguous load, and says what depends on each answer."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.memo import once
from archlint.engine.questions.specific import direct_senders
from archlint.knowledge.questions import FieldQuestion, field_questions
from archlint.plugin import Check, show
from archlint.system.elements import Component, Element, Publish, Service, System
from archlint.system.schedules import schedule_of
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.growing.open_writes import open_writes
lazy from archlint.analysis.load.rates.offered_load import Load

LOAD_FIELDS = ("load.peak", "load.reads", "load.writes")


class OpenLoad(NamedTuple):
    """The `words` of a question for an element's unset `field`. The checks in `codes` would use the answer.

    `is_specific` means that one of the answers is known to give a finding.
    """

    at: Element
    field: str
    words: FieldQuestion
    codes: Sequence[str]
    is_specific: bool = False


def open_loads(system: System, analyses: Analyses, checks: Sequence[Check]) -> Iterator[OpenLoad]:
    """Yield the questions on ambiguous loads whose answer one of the `checks` would use."""
    if codes := [check.code for check in checks if check.asks == "access"]:
        yield from _calls_without_access(system, analyses, codes)
    if codes := [check.code for check in checks if check.asks == "every"]:
        yield from _unread_schedules(system, codes)


def gets_load_from_flows(element: Element) -> bool:
    """Return whether all requests and messages that reach a component start at a flow."""
    return element in _fed_by_flows(element.system)


@once
def _fed_by_flows(system: System) -> set[Element]:
    """Return the flows' entries, and the components whose senders are all fed by flows in turn."""
    fed: set[Element] = set()
    for component in postorder(system.components.values(), direct_senders):
        senders = direct_senders(component)
        if component.entered_by or (senders and fed.issuperset(senders)):
            fed.add(component)
    return fed


def publishes_without_share(elements: Iterable[Element], load: Load) -> list[Publish]:
    """Return the upstream publishes that set no frequency, which leaves the load on these components unknown."""
    components = [element for element in elements if isinstance(element, Component) and gets_load_from_flows(element)]
    if not components:
        return []
    upstream: list[Publish] = []
    for sender in postorder(components, direct_senders):
        if not isinstance(sender, Service):
            continue
        for consume in sender.consumes:
            if consume.topic:
                upstream += consume.topic.publishers
    system = components[0].system
    in_system = [publish for publish in dict.fromkeys(upstream) if publish.system is system]
    return [publish for publish in in_system if load.states_no_frequency(publish)]


def _calls_without_access(system: System, analyses: Analyses, codes: Sequence[str]) -> Iterator[OpenLoad]:
    """Yield a question for each datastore or cache that is saturated if its calls without `access` are writes."""
    for store in (*system.datastores.values(), *system.caches.values()):
        if not analyses.load.without_access(store):
            continue
        writes = open_writes(store, analyses.measures)
        if writes is not None and writes.rate > writes.most and writes.at.system is system:
            most = show(writes.most, "/s")
            rate = show(writes.rate, "/s")
            stake = f"'{store.label}' is saturated if writes make up more than {most} of the {rate} load."
            route = "datastores.*.load.writes" if writes.at is store else "services.*.calls.*.access"
            words = replace(field_questions()[route], stake=stake)
            yield OpenLoad(writes.at, writes.field, words, codes, is_specific=True)


def _unread_schedules(system: System, codes: Sequence[str]) -> Iterator[OpenLoad]:
    """Yield a question on the interval (`every`) of each job whose `at` schedule can't be parsed."""
    for job in system.jobs.values():
        if job.spec.at is not None and schedule_of(job) is None:
            words = field_questions()["jobs.*.every"]
            if job.spec.duration_max:
                duration = show(job.spec.duration_max, "s")
                stake = f"archlint can't parse its `at` schedule. Runs overlap if they start under {duration} apart."
                words = replace(words, stake=stake)
            yield OpenLoad(job, "every", words, codes, is_specific=bool(job.spec.duration_max))
