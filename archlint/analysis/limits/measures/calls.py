"""Computes the measures of single calls: to a component, through a network, or in a protocol.

archlint/knowledge/measures.py defines them.
"""

from __future__ import annotations

from archlint.analysis.limits.figures import (
    Figure,
    Found,
    MeasureFunction,
    MeasureTable,
    Relation,
    Subject,
    Term,
    missing_if,
)
from archlint.analysis.limits.slow_answers import slowest_answer
from archlint.analysis.load.connections.callers import calls_at, connects_each_time, mean_time, most_instances
from archlint.analysis.values import Unknown
from archlint.system.elements import (
    Cache,
    Call,
    Caller,
    Client,
    Component,
    Datastore,
    Element,
    External,
    Job,
    Network,
    Service,
    stated,
)


def calls_of(subject: Subject) -> list[Call]:
    """Return the calls to the subject; for a protocol, the subject's own calls in that protocol."""
    component = subject.component
    if not subject.protocol:
        return [call for store in (component, *component.hosted) for call in calls_at(store)]
    outgoing = component.calls if isinstance(component, Caller) else []
    return [call for call in outgoing if call.spec.protocol == subject.protocol]


def request_size(subject: Subject) -> Found:
    """Yield the payload bytes of each call of the subject, or Unknown for a write without a payload."""
    for call in calls_of(subject):
        payload = call.spec.payload
        if payload is not None:
            yield Figure(payload, call, "payload", "request_size",
                         relation=Relation(unit="B"), owners=_setting_owners(subject, call))  # fmt: skip
        elif call.may_write:  # a read sends a key or a query, which is small
            yield Unknown("services.*.calls.payload")


def response_size(subject: Subject) -> Found:
    """Yield the response bytes of each call of the subject, or Unknown for a read without a response size."""
    for call in calls_of(subject):
        response = call.spec.response
        if response is not None:
            yield Figure(response, call, "response", "response_size",
                         relation=Relation(unit="B"), owners=_setting_owners(subject, call))  # fmt: skip
        elif call.reads:
            yield Unknown("services.*.calls.response")


def async_request_size(subject: Subject) -> Found:
    for call in calls_of(subject):
        if call.spec.asynchronous and call.spec.payload is not None:
            yield Figure(call.spec.payload, call, "payload", "async_request_size",
                         relation=Relation(unit="B"), owners=_setting_owners(subject, call))  # fmt: skip
        elif call.spec.asynchronous:
            yield Unknown("services.*.calls.payload")


def streams_per_connection(subject: Subject) -> Found:
    """Yield the concurrent streams on one connection of each call: as declared, or by Little's law."""
    for call in calls_of(subject):
        streams = stated(call.spec, "connections.streams")
        if isinstance(streams, int):
            yield Figure(streams, call, "connections.streams", "streams_per_connection",
                         relation=Relation(), owners=_setting_owners(subject, call))  # fmt: skip
            continue
        pool = stated(call.spec, "pool.size")
        if isinstance(pool, int) and pool and not isinstance(call.caller, Client):
            yield from _streams_by_littles_law(subject, call, pool)


def _streams_by_littles_law(subject: Subject, call: Call, pool: int) -> Found:
    """Yield the streams on one connection: call rate x mean latency / connections of all instances."""
    rate = subject.load.of_call(call)
    instances = most_instances(call.caller)
    mean = mean_time(call.targets[0]) if len(call.targets) == 1 else None
    if isinstance(rate, Unknown) or isinstance(instances, Unknown) or mean is None or not instances.value:
        unknown = [name for term in (rate, instances) if isinstance(term, Unknown) for name in term.fields]
        yield Unknown(*unknown, *missing_if(mean is None or not unknown, "services.*.latency.mean"))
        return
    streams = rate.value * mean / (pool * instances.value)
    yield Figure(
        streams, call, "pool.size", "streams_at_peak",
        terms=(Term("calls", rate.value, "/s"), Term("mean time of one", mean, "s"),
               Term("connections", pool * instances.value)),
        formula="calls x mean time / connections", relation=Relation(factor=streams * pool, inverse=True),
        owners=_setting_owners(subject, call),
    )  # fmt: skip


def pool_size(subject: Subject) -> Found:
    """Yield the declared pool size of each call that the subject makes."""
    component = subject.component
    for call in component.calls if isinstance(component, Caller) else ():
        size = stated(call.spec, "pool.size")
        if isinstance(size, int):
            yield Figure(size, call, "pool.size", "pool_size", relation=Relation(),
                         owners=(component,))  # fmt: skip


def _call_field_measure(field: str, means: str, unit: str = "") -> MeasureFunction:
    """Return a measure function that yields the number which this field declares in each call.

    A call without the field yields nothing, because the technology's default applies then.
    """

    def measure(subject: Subject) -> Found:
        """Yield the declared value of the field for each call of the subject."""
        for call in calls_of(subject):
            value = stated(call.spec, field)
            if isinstance(value, int | float):
                yield Figure(float(value), call, field, means, relation=Relation(unit=unit),
                             owners=_setting_owners(subject, call))  # fmt: skip

    return measure


def connection_idle_time(subject: Subject) -> Found:
    """Yield for each call the longest time that a connection is idle: its idle timeout, or a shorter lifetime."""
    for call in calls_of(subject):
        fields = ("connections.idle_timeout", "connections.lifetime")
        times = {field: time for field in fields if isinstance(time := stated(call.spec, field), float)}
        if times:
            field = min(times, key=times.__getitem__)
            yield Figure(times[field], call, field, "connection_idle_time", relation=Relation(unit="s"),
                         owners=_setting_owners(subject, call))  # fmt: skip


def connection_rate(subject: Subject) -> Found:
    """Yield the new connections per second that the subject gets from the calls that reuse none."""
    rates = {call: subject.load.of_call(call) for call in calls_of(subject) if connects_each_time(call)}
    known = {call: rate.value for call, rate in rates.items() if not isinstance(rate, Unknown)}
    missing = sorted({name for rate in rates.values() if isinstance(rate, Unknown) for name in rate.fields})
    if known:
        yield Figure(
            sum(known.values()), subject.component, None, "connection_rate",
            terms=tuple(Term(f"from {call.caller.label}", rate, "/s") for call, rate in known.items()),
            formula="sum of rates over calls without connection reuse", missing=tuple(missing),
        )  # fmt: skip
    elif missing:
        yield Unknown(*missing)


def transaction_time(subject: Subject) -> Found:
    """Yield the seconds for which each writing call holds its connection, or else the store's slowest answer."""
    writes = [call for call in calls_of(subject) if call.may_write]
    holds = {call: hold for call in writes if isinstance(hold := stated(call.spec, "pool.hold"), float)}
    assumes = "all of this time is spent in one transaction"
    for call, hold in holds.items():
        yield Figure(hold, call, "pool.hold", "connection_hold", relation=Relation(unit="s"),
                     certain=False, assumes=assumes)  # fmt: skip
    if writes and not holds and (slowest := slowest_answer(subject.component)):
        seconds, field = slowest
        yield Figure(seconds, subject.component, field, "request_time", relation=Relation(unit="s"),
                     certain=False, assumes=assumes)  # fmt: skip


def _setting_owners(subject: Subject, call: Call) -> tuple[Element, ...]:
    """Return the elements whose settings can change a limit on the call: the caller; for a protocol, targets too."""
    return (call.caller, *(call.targets if subject.protocol else ()))


_CALLED: tuple[type[Component], ...] = (Service, Datastore, Cache, External, Network, Client, Job)

CALL_MEASURES: MeasureTable = {
    "async_request_size": (_CALLED, async_request_size),
    "call_attempts": (_CALLED, _call_field_measure("retries.attempts", "call_attempts")),
    "call_timeout": (_CALLED, _call_field_measure("timeout", "call_timeout", "s")),
    "connection_idle_time": (_CALLED, connection_idle_time),
    "connection_rate": ((Datastore, Cache), connection_rate),
    "pool_size": ((Service, Job), pool_size),
    "request_size": (_CALLED, request_size),
    "response_size": (_CALLED, response_size),
    "streams_per_connection": (_CALLED, streams_per_connection),
    "transaction_time": ((Datastore,), transaction_time),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
