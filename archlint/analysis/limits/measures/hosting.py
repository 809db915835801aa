"""Computes the measures that hosting platforms limit. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, Term, of_field
from archlint.analysis.limits.measures.services import batch_time, instance_memory, longest_wait, used_memory
from archlint.analysis.limits.slow_answers import asked_through, slow_answers
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import greatest
from archlint.analysis.technology import platforms_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Caller, Datastore, External, Job, Network, Service, stated


def request_time(subject: Subject) -> Found:
    """Yield the seconds of the slowest answer of the component, or of each service behind it if it is a router.

    A service without a declared latency takes at least as long as its slowest call. Pure consumers are skipped.
    """
    component = subject.component
    behind = asked_through(component) if isinstance(component, Network) else ()
    # A service that runs on the router's platform is compared by itself.
    for service in (component, *(target for target in behind if component not in platforms_of(target))):
        if isinstance(service, Service) and subject.load.only_consumes(service):
            continue
        if not isinstance(service, Service | External):
            continue
        if answers := slow_answers(service):
            for time, field in answers:
                yield Figure(time, service, field, "request_time", relation=Relation(unit="s"))
        elif not isinstance(service, Service):
            continue
        elif wait := longest_wait(service.calls):
            yield wait
        elif service.entered_by or service.incoming_calls:
            yield Unknown("latency.p99" if service is component else "services.*.latency.p99")


def background_time(subject: Subject) -> Found:
    """Yield the seconds of work that no request waits for: a run of a job, or a batch of a consumer."""
    if isinstance(subject.component, Service):
        return map(batch_time, subject.component.consumes)
    return of_field("duration_max", "duration", "s", needed=True)(subject)


def shutdown_time(subject: Subject) -> Found:
    """Yield the seconds that the service needs after the stop signal, unless it sets `deploy.drain`."""
    service = subject.component
    if not isinstance(service, Service) or stated(service.spec, "deploy.drain") is not None:
        return  # OPS096 compares the two
    if isinstance(seconds := stated(service.spec, "deploy.shutdown"), float):
        yield Figure(seconds, service, "deploy.shutdown", "shutdown_time", relation=Relation(unit="s"))
        return
    batches = (batch for batch in map(batch_time, service.consumes) if isinstance(batch, Figure))
    assumes = "a worker needs this long to finish after the shutdown signal"
    yield from (batch._replace(certain=False, assumes=assumes) for batch in batches)


def replicas(subject: Subject) -> Found:
    """Yield the maximum replicas of the service, without those that a deploy adds."""
    most = greatest(subject.component)
    if isinstance(most, Known):
        yield Figure(most.value, subject.component, "replicas", "most")


def memory_use(subject: Subject) -> Found:
    """Yield the bytes that an instance needs for one request, and its memory limit if that is higher."""
    used = used_memory(subject.component)
    if used is not None:
        yield used
    for granted in instance_memory(subject):
        if isinstance(granted, Figure) and (used is None or granted.value > used.value):
            yield granted._replace(is_chosen=True)


def _most_per_request(call: Call) -> float:
    return call.spec.per_request_max or call.spec.per_request


def calls_made_per_request(subject: Subject) -> Found:
    """Yield the maximum calls to services and externals that one request or run makes."""
    caller = subject.component
    assert isinstance(caller, Caller)
    calls = [call for call in caller.calls if isinstance(call.target, Service | External)]
    if calls:
        terms = tuple(Term(f"to {call.called}", _most_per_request(call)) for call in calls)
        total = sum(term.value for term in terms)
        # Calls of different operations may never meet in one request.
        yield Figure(total, caller, "calls", "calls_per_request", terms=terms, certain=len(calls) == 1)


def calls_taken_per_request(subject: Subject) -> Found:
    """Yield for each call to the store how often one request of its caller makes it."""
    for call in calls_to(subject.component):
        field = "per_request_max" if call.spec.per_request_max else "per_request"
        yield Figure(_most_per_request(call), call, field, "calls_per_request", relation=Relation())


HOSTING_MEASURES: MeasureTable = {
    "request_time": ((Service, External, Network), request_time),
    "background_time": ((Service, Job), background_time),
    "calls_made_per_request": ((Service, Job), calls_made_per_request),
    "calls_taken_per_request": ((Datastore,), calls_taken_per_request),
    "memory_use": ((Service,), memory_use),
    "replicas": ((Service,), replicas),
    "shutdown_time": ((Service,), shutdown_time),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
