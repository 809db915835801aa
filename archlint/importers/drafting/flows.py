"""Drafts a flow for each component that users reach from outside, as far as the sources show it."""

from __future__ import annotations

import os
from collections import deque
from collections.abc import Iterator

from msgspec import Struct

from archlint.files.boundary import contains
from archlint.importers.drafting.declared import has_pool
from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.technologies import is_for_operators
from archlint.importers.selection.record import Choice, Goals
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.names import drafted_flow, normal
from archlint.production.parts import Origin

SYSTEM_OBJECTIVE = "system.slo"
"""A placeholder for the objective: a live manifest sets one for all flows, so the draft sets none."""
_HTTP_CACHES = ("varnish", "squid")
_DEPENDENCY_FIELDS = ("calls", "depends_on", "publishes")
_STARTED_BY_EVENTS = frozenset({"lambda", "cloud-functions", "azure-functions"})
"""Functions that users reach only through a gateway or their own address, which a source then shows."""


def state_flows(draft: Draft, objective: str | None, choice: Choice) -> None:
    """Draft a flow for each entry, even if another entry calls it, with the `objective`, such as 99.9%.

    If no source says what is public and an objective is given, each uncalled service is an entry.
    """
    _state_best_effort_tiers(draft, choice)
    entries = _choose_entries(draft, may_guess=objective is not None)
    if choice.entries is not None:
        components = (draft.find(name) for name in choice.entries)
        entries = {part.name: entries.get(part.name) or _Entry(part.name, part.origin) for part in components if part}
    # `SYSTEM_OBJECTIVE` is a placeholder for an SLO that the manifest already sets.
    sets_objective = objective not in (None, SYSTEM_OBJECTIVE)
    if sets_objective and not entries and (first := next(iter(draft), None)) is not None:
        availability = _availability(first, choice) or objective
        draft.top.state("system.slo.availability", availability, first.origin.noted("set by --objective"))
        draft.note(
            "no user-facing entry point was found, so `--objective` applies to the whole system. "
            "To narrow it, declare `flows` in a manifest"
        )
    for name, entry in entries.items():
        flow = draft.top.mapping("flows", drafted_flow(name), entry.origin)
        flow.state("entry", name, entry.origin)
        flow.state("through", list(entry.through) or None, entry.origin)
        component = draft.find(name)
        if sets_objective and component and not _is_best_effort(component, choice):
            availability = _availability(component, choice) or objective
            flow.state("slo.availability", availability, entry.origin.noted("set by --objective"))
        # A live manifest may declare the calls that no source shows.
        if choice.manifest_folder is None and not any(_runtime_targets(component)):
            message = (
                f"'{name}' serves users, but the files don't show what it calls. Declare its `calls` in a manifest"
            )
            draft.note(message, entry.origin, kind="entry-without-calls", subjects=[name])


def _state_best_effort_tiers(draft: Draft, choice: Choice) -> None:
    for component in draft if choice.goals else ():
        if _is_best_effort(component, choice):
            component.state("tier", "best-effort", component.origin.noted("set by the manifest"))


def _is_best_effort(component: Component, choice: Choice) -> bool:
    return any(normal(component.name) in goals.best_effort for goals in _goals_for(component, choice))


def _goals_for(component: Component, choice: Choice) -> list[Goals]:
    """Return the goals of the nearest manifests at or above the folder of the component's file."""
    path = os.path.realpath(component.origin.file.name) if choice.goals else ""
    above = [goals for goals in choice.goals if contains(goals.folder, path)]
    nearest = max((goals.folder for goals in above), key=len, default="")
    return [goals for goals in above if goals.folder == nearest]


def _availability(component: Component, choice: Choice) -> str:
    """Return the SLO of the component's system, or "" if it has none, or if several manifests disagree."""
    declared = {goals.availability for goals in _goals_for(component, choice)}
    return declared.pop() if len(declared) == 1 else ""


def _choose_entries(draft: Draft, *, may_guess: bool) -> dict[str, _Entry]:
    """Return the components at which flows start, by name, and record in the draft whether they are a guess.

    Operator tools and proxy backends are dropped, unless nothing else remains. If nothing is public and `may_guess` is
    set, fall back to the uncalled services.
    """
    public: dict[str, _Entry] = {}
    for candidate in _public_entries(draft):
        if candidate.name not in draft.controllers:
            public.setdefault(candidate.name, candidate)
    tools = draft.tools | set(filter(is_for_operators, public))
    # "Side doors" are consoles and host-only ports, which may be only for operators.
    draft.guesses_entries = may_guess and public.keys() <= tools | draft.side_doors
    public = {name: candidate for name, candidate in public.items() if name not in tools} or public
    if not public and may_guess:
        uncalled = {candidate.name: candidate for candidate in _uncalled_entries(draft)}
        for_operators = draft.side_doors | tools
        public = {name: candidate for name, candidate in uncalled.items() if name not in for_operators} or uncalled
    return _without_proxy_backends(_without_consoles(public, draft), draft)


def _without_consoles(entries: dict[str, _Entry], draft: Draft) -> dict[str, _Entry]:
    """Drop each entry that may be only for operators (a side door), if it leads to one that is open to all."""
    open_to_all = entries.keys() - draft.side_doors
    side_doors = entries.keys() & draft.side_doors
    consoles = {name for name in side_doors if not open_to_all.isdisjoint(_reachable_from(draft, name))}
    return {name: entry for name, entry in entries.items() if name not in consoles}


def _without_proxy_backends(entries: dict[str, _Entry], draft: Draft) -> dict[str, _Entry]:
    """Drop the entries that a proxy's flow already covers, unless they have their own gateway or none would remain."""
    backends: set[str] = set()
    for component in map(draft.find, entries):
        if _is_proxy(component):
            backends |= _runtime_targets(component)
    remaining = {name: entry for name, entry in entries.items() if entry.through or name not in backends}
    return remaining or entries


class _Entry(Struct, frozen=True):
    """A component that users reach, and the networks that their requests pass before it."""

    name: str
    origin: Origin
    through: tuple[str, ...] = ()


def _public_entries(draft: Draft) -> Iterator[_Entry]:
    """Yield the components that clients call, and those that a source shows to be open to the outside."""
    for client in draft:
        if client.section != "clients":
            continue
        for name, call in client.items("calls"):
            if _is_at_run_time(call):
                yield from _entries_at(draft, name, call.origin, tuple(call.stated("through") or ()))
    yield from (_Entry(name, origin) for name, origin in draft.entries.items() if _can_serve_users(draft.find(name)))


def _entries_at(draft: Draft, name: str, origin: Origin, through: tuple[str, ...]) -> Iterator[_Entry]:
    """Yield the component as an entry, or, if it is a balancer or gateway, the entries behind it."""
    component = draft.find(name)
    if _can_serve_users(component):
        yield _Entry(name, origin, through)
    elif component is not None and component.section == "networks" and name not in through:
        for target in sorted(_runtime_targets(component)):
            yield from _entries_at(draft, target, origin, (*through, name))


def _uncalled_entries(draft: Draft) -> Iterator[_Entry]:
    """Yield the services that have dependencies, may have users, and have no callers other than workers."""
    reached = {target for caller in draft if caller.name not in draft.workers for target in _runtime_targets(caller)}
    for component in draft:
        if component.name in reached:
            continue
        has_dependencies = any(_runtime_targets(component)) or has_pool(component, draft)
        if has_dependencies and _may_have_users(component, draft):
            yield _Entry(component.name, component.origin)


def _may_have_users(component: Component, draft: Draft) -> bool:
    """Return whether a component is a service that is not event-driven and does more than connect brokers."""
    if component.section != "services" or component.name in draft.workers or any(component.items("consumes")):
        return False
    if component.stated("technology") in _STARTED_BY_EVENTS:
        return False
    needed = [draft.find(name) for name, _ in component.items("depends_on")]
    calls_or_publishes = any(component.items("calls")) or any(component.items("publishes"))
    return (
        calls_or_publishes
        or not needed
        or any(dependency is None or dependency.section != "brokers" for dependency in needed)
    )


def _can_serve_users(component: Component | None) -> bool:
    """Return whether a component is a service or an HTTP cache."""
    if component is None:
        return False
    if component.section == "caches":
        return str(component.stated("technology")).partition("@")[0] in _HTTP_CACHES
    return component.section == "services"


def _is_proxy(component: Component | None) -> bool:
    name = component and component.stated("technology")
    technology = Catalogue().technology(name.partition("@")[0]) if name else None
    return technology is not None and "network" in technology.kinds


def _reachable_from(draft: Draft, entry: str) -> set[str]:
    """Return the names of all components that an entry reaches, without the entry itself."""
    seen = {entry}
    queue = deque([entry])
    while queue:
        for name in _runtime_targets(draft.find(queue.popleft())):
            if name not in seen:
                seen.add(name)
                queue.append(name)
    return seen - {entry}


def _runtime_targets(component: Component | None) -> set[str]:
    """Return the names of the components that a component calls, depends on or publishes to at run time."""
    if component is None:
        return set()
    return {
        name.partition("/")[0]
        for field in _DEPENDENCY_FIELDS
        for name, item in component.items(field)
        if _is_at_run_time(item)
    }


def _is_at_run_time(dependency: Statement) -> bool:
    """Return whether a dependency is required at run time, not optional or only for another phase."""
    return dependency.stated("phase") in (None, "runtime") and dependency.stated("required") is not False
