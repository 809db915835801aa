"""Finds the declared replication and failover that a technology can't provide, and puts what it provides in `spec`.

All analyses then agree that such a declaration protects nothing. `as_written` keeps it, for MAN031 to report.
A quorum of shared storage is true, but says nothing about the nodes, so it leaves `spec` without a finding.
"""

from __future__ import annotations

import copy
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from archlint.analysis.settings.configuration import has_value, named_setting
from archlint.analysis.technology import behaves, known_technology, runs_itself
from archlint.system.elements import NONE, Component, Path, Topic, present, stated

_UNREPLICATED: Mapping[Path, str] = {("replication",): NONE}
_STANDBY_MODES_THAT_WAIT = ("sync", "semi-sync")
_QUORUM_FIELDS = ("mode", "factor", "voters", "write_quorum", "read_quorum")
_NAME_THE_TOOL = "If another tool replicates the data, name that tool in `technology`"


class UnmetDeclaration(NamedTuple):
    """`true_values` are what the technology gives instead, by field. `because` follows the technology's name."""

    true_values: Mapping[Path, str | int]
    because: str
    alternative: str = ""


def correct_declarations(components: Iterable[Component]) -> None:
    """Replace each declaration that its technology can't meet with the true value, in place."""
    for component in components:
        for unmet in unmet_declarations(component):
            for path, value in unmet.true_values.items():
                component.spec = _with_value(component.spec, path, value)
        if _declares_quorum_of_storage(component):
            for field in _QUORUM_FIELDS:
                component.spec = _with_value(component.spec, ("replication", field), None)


def _declares_quorum_of_storage(store: Component) -> bool:
    """Return whether the declared quorum is that of a storage layer which replicates apart from the nodes."""
    replication = present(stated(store.spec, "replication"))
    if replication is None or not (replication.mode == "quorum" or _is_several(replication.write_quorum)):
        return False
    # Spanner's nodes share their storage within a zone, but its replicas do vote.
    return behaves(store, "shares-its-storage") and not behaves(store, "commits-by-majority")


def _with_value(spec: Any, path: Path, value: str | int | None) -> Any:
    if not path:
        return value
    step = path[0]
    edited = copy.copy(spec)
    fields = edited if isinstance(step, int) else vars(edited)
    inner = spec[step] if isinstance(step, int) else getattr(spec, step)
    fields[step] = _with_value(inner, path[1:], value)
    return edited


def unmet_declarations(component: Component) -> Iterator[UnmetDeclaration]:
    if isinstance(component, Topic):
        if _is_several(component.as_written.replication_factor) and behaves(component, "does-not-replicate"):
            yield UnmetDeclaration({("replication_factor",): 1}, "doesn't replicate messages")
        return
    if present(stated(component.as_written, "replication")):
        yield from _unmet_replication(component)
    if _declares_own_failover(component) and _has_no_failover(component):
        alternative = "If another component promotes a replica, name it in `failover.controller`"
        yield UnmetDeclaration({("failover",): NONE}, "doesn't fail over by itself in this setup", alternative)


def _declares_own_failover(store: Component) -> bool:
    """Return whether the store declares an automatic failover that involves no other component."""
    failover = present(stated(store.as_written, "failover"))
    return bool(failover and failover.automatic is True and not (present(failover.to) or present(failover.controller)))


def _has_no_failover(store: Component) -> bool:
    if behaves(store, "is-embedded"):
        # Copies that are only read need no promotion, and a consensus protocol elects its own leader.
        is_written = any(call.may_write for call in store.incoming_calls)
        return is_written and stated(store.as_written, "replication.mode") == "async"
    # A provider brings its own failover, whatever the mode.
    return behaves(store, "has-no-failover") and runs_itself(store)


def _unmet_replication(store: Component) -> Iterator[UnmetDeclaration]:
    replication = store.as_written.replication
    # The nodes of a monitoring tool each collect their own copy.
    if behaves(store, "does-not-replicate") and not behaves(store, "is-a-monitoring-tool"):
        if replication.mode != NONE and (replication.mode or replication.members or _is_several(replication.factor)):
            yield UnmetDeclaration(_UNREPLICATED, "doesn't replicate data between its nodes", _NAME_THE_TOOL)
    # Teams do ship an embedded database's log, or put a consensus protocol on top. Neither is a synchronous standby.
    elif behaves(store, "is-embedded") and replication.mode in _STANDBY_MODES_THAT_WAIT:
        yield UnmetDeclaration(_UNREPLICATED, "has no standby to wait for", _NAME_THE_TOOL)
    elif _never_waits_for_a_replica(store) and (true_values := _as_asynchronous(replication)):
        yield UnmetDeclaration(true_values, "replicates asynchronously, so a failover can lose acknowledged writes")


def _never_waits_for_a_replica(store: Component) -> bool:
    """Return whether the technology replicates asynchronously, and no shared log or setting makes up for that."""
    if not behaves(store, "replicates-asynchronously") or behaves(store, "shares-its-storage"):
        return False
    technology = known_technology(store)
    keys = (key for key in (technology.settings if technology else ()) if key.value == "sync")
    return not any(
        key.when and (found := named_setting(store, key.key)) and has_value(found.value, key.when) for key in keys
    )


def _is_several(count: object) -> bool:
    return isinstance(count, int) and count > 1


def _as_asynchronous(replication: Any) -> dict[Path, str | int]:
    true_values: dict[Path, str | int] = {}
    if replication.mode in (*_STANDBY_MODES_THAT_WAIT, "quorum"):
        true_values["replication", "mode"] = "async"
    if _is_several(replication.write_quorum):
        true_values["replication", "write_quorum"] = 1
    for index, member in enumerate(present(replication.members) or ()):
        if member.mode in _STANDBY_MODES_THAT_WAIT:
            true_values["replication", "members", index, "mode"] = "async"
    return true_values
