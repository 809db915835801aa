"""Finds the questions whose risk is possible, but which declared facts make unlikely. They come after the others."""

from __future__ import annotations

from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.duplicates.resending import resend_of
from archlint.analysis.duplicates.second_runs import runner_of
from archlint.analysis.load.key_names import parts_of
from archlint.analysis.primitives.unsafe_writes import is_exposed
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.technology import goes_to_buckets, is_notice, keeps_objects
from archlint.analysis.timing.slow_targets import time_waited
from archlint.analysis.values import Known
from archlint.common.time_units import DAY
from archlint.engine.questions.wording import key_name_at
from archlint.system.elements import Call, Consume, Datastore, Element, External, Path, Service, System, present, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.formulas.skew import hottest_share
lazy from archlint.engine.questions.examples import Stake
lazy from archlint.knowledge.questions import OrdinaryAnswer

_MARGIN = 2
"""A threshold is out of reach if it is this many times what the declared facts suggest."""
_AMOUNTS_OF_DATA = ("size", "growth", "records")
_MOST_OF_THE_LOAD = 0.5
_FEW_WRITES = 0.1
"""Writes a second that add 3GB a year at 1kB each."""


def is_unlikely(system: System, path: Path, stake: Stake, analyses: Analyses) -> bool:
    """Return whether the answer at the path is unlikely to pass the threshold of its question."""
    if stake.most is None:
        return False
    if path[-2:] == ("partition_key", "hottest"):
        return _is_unlikely_share(system, path, stake.most)
    if path[-2:] == ("partition_key", "largest"):
        return _stays_small(system, path, analyses)
    consume = next((consume for consume in system.consumes if (*consume.path, "processing") == path[:-1]), None)
    return consume is not None and _ends_soon(consume, stake.most, analyses)


def is_typical_at(element: Element, answer: OrdinaryAnswer) -> bool:
    """Return whether the answer is a plausible cause of its risk at this element.

    A field may have several answers: `raised_by` says how common each is, and a paired one is tried with a second
    answer.
    """
    if answer.field == "partition_key.hottest" and isinstance(element, Datastore):
        return _has_unnamed_objects(element) == (answer.variant == "object")
    if answer.field == "replication.voters":  # deployment files may not show Sentinels that run apart
        return element.has_imported("nodes") and stated(element.spec, "nodes") == 2
    if answer.variant == "sentinel":
        return stated(element.spec, "failover.automatic") is True
    if answer.field == "rpo.corruption":
        return stated(element.spec, "rpo") is None and (present(stated(element.spec, "backup.every")) or 0) > DAY
    if answer.field == "failover.time" and answer.raised_by == "some":
        return stated(element.spec, "failover.automatic") is False  # only a manual failover typically takes long
    if answer.field == "duplicates" and answer.is_paired and isinstance(element, External):
        # Only notifications, such as mail, need this answer: retrying any other write is a warning anyway.
        return any(is_notice(call, element) for call in element.incoming_calls)
    if answer.field == "zones" and answer.topic == "duplicates":
        # A lock that is scoped to one zone doesn't exclude holders in other zones.
        locks = (lock.spec for lock in element.system.locks.values())
        return any(lock.scope == "zone" and element.name in (lock.holders or ()) for lock in locks)
    if answer.field == "shards" and answer.raised_by == "own" and not answer.is_paired:
        return any(stated(element.spec, field) for field in _AMOUNTS_OF_DATA)
    if isinstance(element, Call):
        return _is_typical_of_call(element, answer)
    return True


def _has_unnamed_objects(store: Datastore) -> bool:
    """Return whether the store is a bucket whose key isn't described, so that its hottest key is one object."""
    return keeps_objects(store) and store.spec.partition_key is None


def _is_typical_of_call(call: Call, answer: OrdinaryAnswer) -> bool:
    """Return whether the answer is a plausible cause of its risk on this call."""
    if answer.field == "idempotency" and not answer.is_paired:
        return (call.writes and goes_to_buckets(call)) == (answer.variant == "object")
    if answer.topic == "duplicates" and answer.field == "retries.attempts":
        is_generic_question = answer.raised_by == "any"
        if is_generic_question and not _is_decided_by_retries(call):
            return False
        return harm_of_call(call) is not Harm.HARMLESS
    if answer.field == "idempotency" and answer.is_paired:
        # This answer is tried together with `access: write`. Only a scheduled call needs both to get a finding.
        return call.access is None and runner_of(call) is not None
    if answer.topic == "single point" and answer.field == "timeout":
        return not call.is_required  # a required target takes down the flow anyway
    if answer.topic == "partition" and answer.field in ("payload", "response"):
        return not isinstance(call.target, External | Service)  # these have no partitions that the team can see
    return True


def _is_decided_by_retries(call: Call) -> bool:
    """Return whether the call may be an unprotected write, and nothing shows whether it is sent again."""
    return call.may_write and call.spec.retries is None and is_exposed(call) and resend_of(call) is None


def _is_unlikely_share(system: System, path: Path, threshold: float) -> bool:
    """Return whether the hottest key is unlikely to get more than the `threshold` share of the load."""
    key_name = key_name_at(system, path)
    if key_name is None:
        return threshold > _MOST_OF_THE_LOAD
    owner = next((component for component in system.components.values() if component.path == path[:-2]), None)
    cardinality = None if owner is None else stated(owner.spec, "partition_key.cardinality")
    # One tenant, status or date can outweigh any number of others. Plain IDs follow Zipf's law at worst.
    if not cardinality or any(part.kind != "id" for part in parts_of(key_name)):
        return False
    worst_share = hottest_share(cardinality, exponent=1.0)
    return threshold > _MARGIN * worst_share


def _stays_small(system: System, path: Path, analyses: Analyses) -> bool:
    """Return whether a store is seldom written, and declares neither a key nor an amount of data."""
    store = system.components[str(path[1])]
    if key_name_at(system, path) or any(stated(store.spec, field) for field in _AMOUNTS_OF_DATA):
        return False
    writes = analyses.load.writes(store)
    return isinstance(writes, Known) and writes.value < _FEW_WRITES


def _ends_soon(consume: Consume, threshold: float, analyses: Analyses) -> bool:
    """Return whether handling a message only waits for calls, whose total time stays well below the threshold."""
    calls = [call for call in consume.consumer.calls if call.follows_request]
    # Files are worked on between the calls, as when a video is encoded.
    if not calls or any(keeps_objects(target) for call in calls for target in call.targets):
        return False
    waits = [time_waited(call, analyses.retries) for call in calls]
    known_seconds = [wait.value for wait in waits if isinstance(wait, Known)]
    if len(known_seconds) < len(waits):
        return False
    return _MARGIN * sum(known_seconds) < threshold


def needs_no_objective(system: System) -> bool:
    """Return whether an availability SLO is unlikely to matter for this system.

    That is so if nothing is declared with a single instance, and the system either takes no requests or serves them
    entirely from components that their provider keeps redundant.
    """
    components = system.components.values()
    if any(component.is_imported for component in components):
        return False  # it may take requests that no file shows
    if any(stated(part.spec, field) == 1 for part in components for field in ("replicas", "nodes")):
        return False
    if system.flows:
        entries = [flow.entry for flow in system.flows.values()]
        return all(entry is not None and spreads_itself(entry) and not entry.outgoing for entry in entries)
    if not system.services and not system.jobs:
        return False
    return all(map(_takes_no_requests, system.services.values()))


def _takes_no_requests(service: Service) -> bool:
    """Return whether nothing calls the service, and it consumes messages or only makes background calls."""
    if service.incoming_calls:
        return False
    return bool(service.consumes) or (bool(service.calls) and not any(call.follows_request for call in service.calls))
