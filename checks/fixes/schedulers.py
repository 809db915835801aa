"""Advises how to start each periodic task only once, without taking a service's other work down."""

from __future__ import annotations

from itertools import count

from archlint.analysis.load.instances import must_run_alone
from archlint.analysis.orchestration import is_called
from archlint.plugin import Call, Component, Remedy, quoted_edit, stated


def serves_requests(service: Component) -> bool:
    """Return whether anything shows that requests fail while no instance of the service runs."""
    is_selected = stated(service.spec, "scheduling.selected") is True
    return is_called(service) or is_selected or stated(service.spec, "load") is not None


def advise_leader_lock(service: Component) -> Remedy:
    """Return the instruction to guard the service's periodic tasks with a lock, without a period."""
    lock = f"{_unused_lock_name(service)}: {{scope: leader, holders: [{service.name}]}}"
    statement = quoted_edit(f"locks: {{{lock}}}", service, from_top=True)
    place = "at the top level of the manifest" if service.is_imported else "at the top level"
    return "Run periodic tasks only on the instance that holds a leader lock (" + statement + f" {place})"


def lock_for_rolling_deploys(service: Component) -> Remedy:
    """Return the sentence to append to advice for a rolling deploy, or "" unless the service must run alone."""
    if not must_run_alone(service):
        return ""
    return (
        " " + advise_leader_lock(service) + ". Otherwise the old and new versions both run the tasks during a deploy."
    )


def _unused_lock_name(service: Component) -> str:
    # With a shared name, the fix for one service would overwrite the holders of another's lock.
    name = f"{service.name}-leader"
    suffixes = count(2)
    while name in service.system.locks or name in service.system.components:
        name = f"{service.name}-leader-{next(suffixes)}"
    return name


def cause_of_scheduled_write(call: Call) -> str:
    """Return the `shares` name that lists a timer's write under the finding on its scheduler."""
    return f"scheduled write of {call.caller.name} to {call.called}"
