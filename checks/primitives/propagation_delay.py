"""Checks for changes that others learn of too late, by gossip or by polling."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.epidemics import rounds_to_all
from archlint.analysis.formulas.thresholds import exceeds, round_down, round_up
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.load.instances import greatest
from archlint.analysis.load.scaling import in_cell
from archlint.analysis.primitives.cache_entries import writes_to
from archlint.analysis.replication.writes import primary_of
from archlint.analysis.timing.retry_policy import is_retried, retried_on
from archlint.checks.primitives.intervals import show_every
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Component,
    Element,
    Evidence,
    Finding,
    Iterator,
    Job,
    NotApplicable,
    Related,
    Service,
    check,
    edit,
    either,
    given,
    need,
    present,
    show,
    stated,
)
from archlint.system.naming import name_targets
from archlint.system.schedules import usual_gap


def _gossips(service: Service) -> bool:
    return present(stated(service.spec, "peers.gossip")) is not None


@check("PRM180", "gossip-convergence", severity=WARNING, applies=_gossips, mentions=("peers",), harm=2, when=3)
def gossip_convergence(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Peers keep sending requests to an instance that has shut down.

    What it finds: a service that uses gossip for discovery (`peers.gossip`), where an instance finishes draining
    (`deploy.drain`) before all its peers know that it is leaving. Gossip converges in log(n) / log(f + 1) + ln(n) / f
    rounds, for n instances that each contact f peers (`fan_out`).

    Why it matters: a deploy replaces every instance, and after each replacement some requests go to an instance that no
    longer exists.

    At 3 AM: every deploy and scale-down causes a small burst of errors that clears within a minute.

    How to fix: increase `deploy.drain`, so that an instance keeps serving for longer after announcing its shutdown. Or
    shorten the gossip interval.

    When it is wrong: callers immediately retry a refused connection on another instance. Declare that with
    `retries: {on: [connect]}`.

    Sources: P. T. Eugster et al., "Epidemic Information Dissemination in Distributed Systems", IEEE Computer 37(5),
    2004; B. Pittel, "On Spreading a Rumor", SIAM Journal on Applied Mathematics 47(1), 1987.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {carts: {replicas: 300, peers: {gossip: {every: 1s, fan_out: 1}}, deploy: {drain: 10s}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {carts: {replicas: 300, peers: {gossip: {every: 1s, fan_out: 1}}, deploy: {drain: 30s}}}
    """
    drain = stated(service.spec, "deploy.drain")
    every = stated(service.spec, "peers.gossip.every")
    fan_out = stated(service.spec, "peers.gossip.fan_out")
    if drain is None or every is None or fan_out is None:
        raise NotApplicable
    count = in_cell(service, need(service, greatest(service)))
    if count < 2 or _all_callers_retry_connect(service):
        raise NotApplicable
    drain_time = 0.0 if drain == "none" else float(drain)
    spread_time = math.ceil(rounds_to_all(count, fan_out)) * every
    if not exceeds(spread_time, drain_time):
        return
    yield Finding(
        at=service,
        field="deploy.drain",
        message=(
            f"An instance of '{service.label}' stops {show(drain_time, 's')} after announcing its shutdown, "
            f"but gossip takes about {show(spread_time, 's')} to reach the last of {show(count, 'instances')}. "
            "Until then, requests to the stopped instance fail"
        ),
        summary=f"peers call stopped '{service.label}' instances",
        exposure=spread_time / drain_time if drain_time else None,
        evidence=(
            Evidence("instances", count),
            Evidence("rounds", math.ceil(rounds_to_all(count, fan_out))),
            Evidence("known to all after", spread_time, "s"),
            Evidence("drain", drain_time, "s"),
        ),
        formula="(log n / log(f + 1) + ln n / f) x time between rounds <= drain",
        clears=(Clear("deploy.drain", spread_time, show(spread_time, "s"), WARNING),),
        remedy=(
            "Keep serving for "
            + edit("deploy.drain", round_up(2 * spread_time, "s").text)
            + " after announcing a shutdown (`deploy.drain`)."
        ),
        related=(Related(service, "gossips to a few peers per round", "peers.gossip"),),
    )


def _all_callers_retry_connect(service: Service) -> bool:
    """Return whether the service has callers, and all of them retry a refused connection."""
    retried = [is_retried(call) and not {"connect", "any"}.isdisjoint(retried_on(call)) for call in calls_to(service)]
    return bool(retried) and all(retried)


def _is_poll(call: Call) -> bool:
    """Return whether the call may read, and runs on a timer or in a periodic job."""
    return call.may_read and _interval(call) is not None


def _interval(call: Call) -> float | None:
    """Return the seconds between two runs of a periodic call, or of the job that makes it, or None."""
    every = usual_gap(call.caller) if isinstance(call.caller, Job) else call.spec.every
    return None if every is None else float(every)


@check(
    "PRM191",
    "polling-for-changes",
    severity=WARNING,
    applies=_is_poll,
    mentions=("max_staleness", "projections"),
    harm=2,
    when=4,
    causes=("target.polls",),
)
def polling_for_changes(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A reader polls too infrequently to meet its freshness target.

    What it finds: a polling interval (`every` on a call or job) that exceeds the reader's `max_staleness`, or the
    allowed lag of a projection built from the polled datastore (`projections.*.max_lag`). For a job, the interval can
    also come from `at`, and the `max_staleness` of its output's readers counts too. Nothing is reported if changes also
    arrive sooner, through events or another writer.

    Why it matters: a change made just after a poll goes unseen for a full interval. Polling faster multiplies the load
    on the datastore, and most polls find nothing new.

    At 3 AM: search results show items that are sold out. Run the job now.

    How to fix: publish the changes (change data capture, or an outbox). Or poll more often.

    When it is wrong: changes also arrive by another path, and the job only picks up missed ones. Add that path to the
    manifest.

    Sources: Debezium documentation, "Features": changes are captured from the log with low delay, without the need for
    frequent polling, https://debezium.io/documentation/reference/stable/features.html.

    Risky:
        archlint: 1
        system: {name: shop}
        jobs: {index: {every: 15m, calls: [{to: products, access: read}, {to: search, access: write}]}}
        datastores: {products: {}, search: {model: search}}
        projections: {catalogue: {from: products, to: search, max_lag: 1m}}

    Safe:
        archlint: 1
        system: {name: shop}
        jobs: {index: {every: 15m, calls: [{to: products, access: read}, {to: search, access: write}]}}
        datastores: {products: {}, search: {model: search}}
        projections: {catalogue: {from: products, to: search, max_lag: 1h}}
    """
    every = _interval(call)
    assert every is not None
    strictest = min(_accepted_ages(call, every), key=lambda candidate: candidate[0], default=None)
    if strictest is None or _is_notified(call):
        raise NotApplicable
    accepted, requirer, stated_at = strictest
    if not exceeds(every, accepted):
        return
    is_job = isinstance(call.caller, Job)
    yield Finding(
        at=call.caller if is_job else call,
        field="every",
        message=(
            f"'{call.caller.label}' polls {name_targets(call)} {show_every(every)}, but {requirer} no older than "
            f"{show(accepted, 's')}. A change made just after a poll arrives {show(every - accepted, 's')} too late"
        ),
        summary=f"'{call.caller.label}' sees changes up to {show(every, 's')} late",
        exposure=every / accepted if accepted else None,
        evidence=(Evidence("interval", every, "s"), Evidence("accepted", accepted, "s")),
        formula="poll interval <= allowed staleness",
        clears=(Clear("every", accepted, show(accepted, "s"), WARNING),) if accepted else (),
        remedy=either(
            f"Publish changes from {name_targets(call)} with change data capture",
            "Poll every " + edit("every", round_down(accepted / 2, "s").text) + " (`every`)",
        ),
        related=(stated_at,),
        key=call.name,
    )


def _accepted_ages(call: Call, every: float) -> Iterator[tuple[float, str, Related]]:
    """Yield each limit on the age of polled data: its seconds, a phrase for who sets it, and its location.

    The limit of the poll itself counts, or else those of the projections and readers of what the poller writes.
    """
    if call.spec.max_staleness is not None:
        yield _accepted_by(call)
        return
    written = _filled_only_by(call, every)
    polled_names = {call.name}
    for target in call.targets:
        polled_names.add(target.name)
        if primary := primary_of(target):
            polled_names.add(primary.name)
    yield from _lag_limits_of_projections(call, polled_names, written)
    if isinstance(call.caller, Job):
        yield from _staleness_limits_of_readers(call.caller, polled_names, written)


def _lag_limits_of_projections(
    poll: Call, polled_names: set[str], written: list[Component]
) -> Iterator[tuple[float, str, Related]]:
    """Yield (`max_lag`, phrase, location) for each projection from a polled component to a written one."""
    system = poll.system
    written_names = {target.name for target in written}
    for name, spec in system.manifest.projections.items():
        if spec.max_lag is not None and str(spec.source) in polled_names and str(spec.to) in written_names:
            projection = Element(system, name, ("projections", name), spec)
            yield float(spec.max_lag), f"'{name}' guarantees data", Related(projection, "sets the lag limit", "max_lag")


def _staleness_limits_of_readers(
    job: Job, polled_names: set[str], written: list[Component]
) -> Iterator[tuple[float, str, Related]]:
    """Yield (`max_staleness`, phrase, location) for each reader of a component that only the polling job fills."""
    for target in written:
        has_other_source = any(edge.kind in ("projection", "backed_by") for edge in target.outgoing)
        other_calls = [call for call in calls_to(target) if call.caller is not job]
        others_only_read = all(call.reads or call.spec.max_staleness is not None for call in other_calls)
        if target.name not in polled_names and others_only_read and not has_other_source:
            yield from (_accepted_by(call) for call in other_calls if call.spec.max_staleness is not None)


def _accepted_by(call: Call) -> tuple[float, str, Related]:
    """Return the `max_staleness` of the call, a phrase for who accepts it, and its location."""
    where = Related(call, "sets the staleness limit", "max_staleness")
    return given(call.spec.max_staleness), f"'{call.caller.label}' needs data", where


def _is_notified(call: Call) -> bool:
    """Return whether the caller also consumes the events of its target, or of the target's writers."""
    senders = set()
    for consume in call.caller.consumes:
        if consume.topic is not None:
            senders |= {publish.publisher for publish in consume.topic.publishers}
    if not senders:
        return False
    for target in call.targets:
        if target in senders or any(write.caller in senders for write in writes_to(target)):
            return True
    return False


def _filled_only_by(call: Call, every: float) -> list[Component]:
    """Return the components that the caller writes, and that nobody else writes more often than `every`."""
    targets = (target for own_call in call.caller.calls if own_call.writes for target in own_call.targets)
    filled = []
    for target in targets:
        other_writes = (write for write in writes_to(target) if write.caller is not call.caller)
        # Where others write sooner, the poll only repairs what they missed. A write with no interval is immediate.
        others_write_sooner = any((_interval(write) or 0.0) < every for write in other_writes)
        if not others_write_sooner:
            filled.append(target)
    return filled
