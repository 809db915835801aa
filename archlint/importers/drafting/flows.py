"""What users ask for, as far as the sources show it: a flow for each component that is reached from outside."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator

from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.technologies import is_for_operators
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.names import drafted_flow
from archlint.production.parts import Origin
from archlint.records import dataclass

OF_THE_SYSTEM = "system.slo"
"""In place of an objective: a live manifest states one for all flows, so the draft states none."""
_CACHES_OF_PAGES = ("varnish", "squid")
_REACHING = ("calls", "depends_on", "publishes")
_STARTED_BY_EVENTS = frozenset({"lambda", "cloud-functions", "azure-functions"})
"""Functions that users reach only through a gateway or an address of their own, which a source then shows."""


def state_flows(draft: Draft, objective: str | None, is_live: bool = False) -> None:
    """A flow for each entry, also if another one calls it; `objective`, such as 99.9%, is promised for each.

    Where no source says what is public and an objective is given, what nothing calls is an entry. With `is_live`, a
    manifest may state the calls that no source shows.
    """
    public: dict[str, _Entry] = {}
    for found in _public(draft):
        if found.name not in draft.controllers:
            public.setdefault(found.name, found)
    tools = draft.tools | set(filter(is_for_operators, public))
    public = {name: found for name, found in public.items() if name not in tools} or public
    if not public and objective is not None:
        uncalled = {found.name: found for found in _uncalled(draft)}
        aside = draft.side_doors | tools
        public = {name: found for name, found in uncalled.items() if name not in aside} or uncalled
    open_to_all = public.keys() - draft.side_doors
    for name in public.keys() & draft.side_doors:
        if not open_to_all.isdisjoint(_behind(draft, name)):  # a console of an entry does not take its place
            del public[name]
    # The requests to a proxy are those of what it passes them to.
    passed = {name for entry in public if _is_proxy(draft.find(entry)) for name in _targets(draft.find(entry))}
    public = {name: found for name, found in public.items() if found.through or name not in passed} or public
    if objective not in (None, OF_THE_SYSTEM) and not public and (first := next(iter(draft), None)) is not None:
        draft.top.state("system.slo.availability", objective, first.origin.noted("given by --objective"))
        draft.note("no file shows what users reach, so --objective holds for all: state `flows` in a manifest")
    for name, entry in public.items():
        flow = draft.top.mapping("flows", drafted_flow(name), entry.origin)
        flow.state("entry", name, entry.origin)
        flow.state("through", list(entry.through) or None, entry.origin)
        if objective not in (None, OF_THE_SYSTEM):
            flow.state("slo.availability", objective, entry.origin.noted("given by --objective"))
        if not is_live and not any(_targets(draft.find(name))):
            draft.note(f"users reach {name}, and no source says what {name} calls: state its `calls`", entry.origin)


@dataclass(frozen=True, slots=True)
class _Entry:
    """A component that users reach, and the networks that their requests pass before it."""

    name: str
    origin: Origin
    through: tuple[str, ...] = ()


def _public(draft: Draft) -> Iterator[_Entry]:
    """What clients call, and what a source says is open to the outside."""
    for client in draft:
        for name, call in client.items("calls") if client.section == "clients" else ():
            if _is_at_run_time(call):
                yield from _entered(draft, name, call.origin, tuple(call.stated("through") or ()))
    yield from (_Entry(name, origin) for name, origin in draft.entries.items() if _serves(draft.find(name)))


def _entered(draft: Draft, name: str, origin: Origin, through: tuple[str, ...]) -> Iterator[_Entry]:
    """The component itself, or what a balancer or gateway of that name leads to."""
    component = draft.find(name)
    if _serves(component):
        yield _Entry(name, origin, through)
    elif component is not None and component.section == "networks" and name not in through:
        for target in sorted(_targets(component)):
            yield from _entered(draft, target, origin, (*through, name))


def _uncalled(draft: Draft) -> Iterator[_Entry]:
    """What may have users, and nothing but workers calls: a worker that uses a service is no way into it."""
    reached = {target for one in draft if one.name not in draft.workers for target in _targets(one)}
    for component in draft:
        if component.name not in reached and any(_targets(component)) and _may_have_users(component, draft):
            yield _Entry(component.name, component.origin)


def _may_have_users(component: Component, draft: Draft) -> bool:
    """Not what messages or events start, and not what only moves messages from one broker to another."""
    if component.section != "services" or component.name in draft.workers or any(component.items("consumes")):
        return False
    if component.stated("technology") in _STARTED_BY_EVENTS:
        return False
    needed = [draft.find(name) for name, _ in component.items("depends_on")]
    others = any(component.items("calls")) or any(component.items("publishes"))
    return others or not needed or any(one is None or one.section != "brokers" for one in needed)


def _serves(component: Component | None) -> bool:
    """Whether users may speak to it: of caches those that speak HTTP."""
    if component is None or component.section != "caches":
        return component is not None and component.section == "services"
    return str(component.stated("technology")).partition("@")[0] in _CACHES_OF_PAGES


def _is_proxy(component: Component | None) -> bool:
    name = component and component.stated("technology")
    technology = Catalogue().technology(name.partition("@")[0]) if name else None
    return technology is not None and "network" in technology.kinds


def _behind(draft: Draft, entry: str) -> set[str]:
    """All that an entry reaches, without itself."""
    seen = {entry}
    queue = deque([entry])
    while queue:
        for name in _targets(draft.find(queue.popleft())):
            if name not in seen:
                seen.add(name)
                queue.append(name)
    return seen - {entry}


def _targets(component: Component | None) -> set[str]:
    """What a component needs or tells while it runs."""
    if component is None:
        return set()
    return {
        name.partition("/")[0] for field in _REACHING for name, item in component.items(field) if _is_at_run_time(item)
    }


def _is_at_run_time(item: Statement) -> bool:
    """Whether requests need it: not only deployments, or those who watch."""
    return item.stated("phase") in (None, "runtime") and item.stated("required") is not False
