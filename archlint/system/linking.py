"""Resolves every reference of a system. An unknown name is a MAN004 problem with a suggestion."""

from __future__ import annotations

import re
from collections import ChainMap
from collections.abc import Mapping
from functools import cached_property
from itertools import islice
from typing import Any

from archlint.manifest.text.problems import Problem
from archlint.manifest.text.tree import value_at
from archlint.system.build import listed
from archlint.system.dependencies import join
from archlint.system.elements import (
    NONE,
    Call,
    Component,
    Consume,
    DependsOn,
    Element,
    External,
    Flow,
    Network,
    Path,
    Publish,
    System,
    Topic,
    stated,
)
from archlint.system.mentions import mentions
from archlint.system.references import (
    NAMES_SHOWN,
    Directory,
    Unresolved,
    correction_of_topic,
    fix_for_topic,
    fix_for_unknown,
    outside,
)
from archlint.system.spellings import backends_among, only_topic, route_to

_SECTIONS_WITH_OWNER = (
    "transactions",
    "locks",
    "changes",
    "reservations",
    "projections",
    "snapshots",
    "shadow",
    "filters",
)

_TEAM_SEPARATOR = r"[,;|&+/]|\sand\s|\s(?=@)"
"""The pattern between the names of several teams."""


def link_backends(system: System, directory: Directory) -> None:
    """Find the backends of each network. Call this for all systems first: a flow or call may lead through any."""
    linker = _Linker(system, directory)
    for network in system.networks.values():
        needs = (need for need in network.depends_on if need.is_required and need.spec.phase == "runtime")
        targets = (linker.find_quietly(need.spec.on) for need in needs)
        network.backends = backends_among(network, filter(None, targets))


def link_system(system: System, directory: Directory) -> list[Problem]:
    """Resolve the references of a system and add its edges. Return a problem for each unknown reference."""
    linker = _Linker(system, directory)
    for caller in system.callers:
        for call in caller.calls:
            linker.link_call(call)
        for publish in caller.publishes:
            linker.link_publish(publish)
        for consume in caller.consumes:
            linker.link_consume(consume)
    for component in system.components.values():
        for depends in component.depends_on:
            linker.link_depends_on(depends)
        linker.link_component(component)
    for flow in system.flows.values():
        linker.link_flow(flow)
    linker.link_mentions()
    linker.link_shared_work()
    linker.link_names()
    return linker.problems


class _Linker:
    """Resolves the references of one system, and collects the problems."""

    def __init__(self, system: System, directory: Directory) -> None:
        self.system = system
        self.directory = directory
        self.problems: list[Problem] = []

    @cached_property
    def places(self) -> frozenset[str]:
        """Return the names of the system's zones, regions, failure domains and providers."""
        return places(self.system)

    @cached_property
    def _general_hints(self) -> dict[str, str]:
        """Return the hints for an unknown component and an unknown topic."""
        return {
            "component": fix_for_unknown(self.system, is_topic=False),
            "topic": fix_for_unknown(self.system, is_topic=True),
        }

    def component(self, path: Path, reference: str | None, *, topic: bool = False) -> Component | None:
        """Return the component that a reference names. For an unknown name, record a problem and return None."""
        if reference is None or reference == NONE:
            return None
        target = self.directory.find(self.system, reference, topic=topic)
        if isinstance(target, Unresolved):
            is_topic = topic or reference.partition("/")[0] in self.system.brokers
            hint = target.hint or (
                self._fix_for_topic(path, reference) if is_topic else self._general_hints["component"]
            )
            correction = correction_of_topic(self.system, path, reference) if topic else None
            self.problems.append(
                Problem("MAN004", target.message, path, hint=hint, known=target.known, correction=correction)
            )
            return None
        return target

    def topic(self, path: Path, reference: str | None) -> Topic | None:
        """Return the topic that a reference names, or None. Record a problem if it is unknown or of another kind."""
        target = self.component(path, reference, topic=True)
        if target is None or isinstance(target, Topic):
            return target
        if (topic := only_topic(target)) and self._may_name_broker(path, topic):
            return topic
        if target.spec is not None:  # a placeholder for something outside this run may well be a topic
            message = f"'{reference}' is a {target.kind}, not a topic; expected `broker/topic`"
            hint = self._fix_for_topic(path, str(reference))
            self.problems.append(Problem(code="MAN004", message=message, path=path, hint=hint))
        return None

    def _source_broker(self, path: Path) -> str:
        """Return the name of the broker of the topic or `consumes` entry that contains the field at `path`."""
        is_on_topic = path[0] == "brokers"  # as in ("brokers", BROKER, "topics", ...)
        source = path[1] if is_on_topic else value_at(self.system.document.data, (*path[:-1], "from"))
        broker, _, _ = str(source).partition("/")
        return broker

    def _may_name_broker(self, path: Path, topic: Topic) -> bool:
        """Return whether the field at `path` may name this topic by its broker alone."""
        # `system/broker` reads like `broker/topic` in a run without that system.
        if topic.system is not self.system:
            return False
        if path[-1] != "dead_letter":
            return True
        # A dead letter queue can't be the topic that its messages come from.
        return len(topic.broker.topics) == 1 and self._source_broker(path) != topic.broker.name

    def _fix_for_topic(self, path: Path, reference: str) -> str:
        """Return the hint for an unknown topic: what to write in the manifest."""
        fix = None
        may_search_similar_names = self.directory.comparisons > 0
        if may_search_similar_names:
            # A dead letter queue is most likely on the broker of its messages.
            fix = fix_for_topic(self.system, reference, near=self._source_broker(path))
        return fix or self._general_hints["topic"]

    def present(self, path: Path, reference: str) -> Component:
        """Return the component that a reference names.

        For an unknown name, record a problem and return an `Outside`.
        """
        target = self.component(path, reference)
        return target if target is not None else outside(self.system, reference)

    def components(self, path: Path, references: Any) -> tuple[Component, ...]:
        """Return the components that a list of references names, with an `Outside` for each unknown name."""
        return tuple(self.present((*path, index), name) for index, name in enumerate(listed(references)))

    def link_call(self, call: Call) -> None:
        """Resolve the targets, fallbacks and networks of a call, and add its edges."""
        spec = call.spec
        if spec.any_of:
            call.targets = self.components(self._any_of_path(call), spec.any_of)
        else:
            call.targets = (self.present((*call.path, "to"), call.name),)
        call.fallbacks = self.fallbacks(call.path, spec.fallback)
        call.fallback = call.fallbacks[0] if call.fallbacks else None
        call.through = self.components((*call.path, "through"), spec.through)
        if isinstance(call.target, Network):
            _lead_to_backend(call, call.target)
        # Unless `through` is set, calls to external systems leave through the caller's NAT gateway.
        if not call.through and spec.through is None and all(isinstance(target, External) for target in call.targets):
            call.through = self._nat_gateway_of(call.caller)
        join(call.caller, call.targets, "call", call)

    def _nat_gateway_of(self, caller: Component) -> tuple[Component, ...]:
        """Return the NAT gateway that the caller or its hosts list as a dependency that is not required.

        The result is empty unless there is exactly one.
        """
        components = self.system.components
        hosts = filter(None, map(components.get, listed(stated(caller.spec, "runs_on"))))
        gateways = set()
        for user in (caller, *hosts):
            for dependency in user.depends_on:
                if dependency.is_required:
                    continue
                target = components.get(dependency.spec.on)
                if target is not None and stated(target.spec, "kind") == "nat":
                    gateways.add(target)
        return tuple(gateways) if len(gateways) == 1 else ()

    def fallbacks(self, path: Path, fallback: Any) -> tuple[Component | None, ...]:
        """Return the components of the fallbacks in the order in which they are tried; None where one needs none."""
        if fallback is None or fallback == NONE:
            return ()
        first = self.component((*path, "fallback", "to"), fallback.to)
        later_steps = enumerate(fallback.then or ())
        return (
            first,
            *(self.component((*path, "fallback", "then", index, "to"), step.to) for index, step in later_steps),
        )

    def _any_of_path(self, call: Call) -> Path:
        """Return the path of the call's `any_of`, which is either next to `to` or inside it."""
        path = (*call.path, "any_of")
        is_top_level = self.system.document.spans.value_place(path) is not None
        return path if is_top_level else (*call.path, "to", "any_of")

    def link_publish(self, publish: Publish) -> None:
        publish.topic = self.topic((*publish.path, "to"), publish.spec.to)
        if publish.topic is not None:
            publish.topic.publishers.append(publish)
        target = publish.topic or outside(self.system, publish.spec.to)
        join(publish.publisher, (target,), "publish", publish)

    def link_consume(self, consume: Consume) -> None:
        consume.topic = self.topic((*consume.path, "from"), consume.spec.source)
        consume.dead_letter = self.topic((*consume.path, "dead_letter"), consume.spec.dead_letter)
        if consume.topic is not None:
            consume.topic.consumers.append(consume)
            join(consume.consumer, (consume.topic,), "consume", consume)
        if consume.dead_letter is not None:
            join(consume.consumer, (consume.dead_letter,), "dead_letter", consume)

    def link_depends_on(self, depends: DependsOn) -> None:
        depends.targets = (self.present((*depends.path, "on"), depends.spec.on),)
        depends.fallbacks = self.fallbacks(depends.path, depends.spec.fallback)
        depends.fallback = depends.fallbacks[0] if depends.fallbacks else None
        join(depends.owner, depends.targets, "depends_on", depends)

    def link_flow(self, flow: Flow) -> None:
        """Resolve the flow's entry and networks.

        An entry that is a broker with one topic means that topic. A network with one backend means that backend, and is
        added to `through`.
        """
        entry = self.component((*flow.path, "entry"), flow.spec.entry)
        flow.through = self.components((*flow.path, "through"), flow.spec.through)
        if entry is not None:
            networks, flow.entry = route_to(only_topic(entry) or entry)
            flow.through = tuple(dict.fromkeys((*flow.through, *networks))) if networks else flow.through
            flow.entry.entered_by.append(flow)

    def link_component(self, component: Component) -> None:
        """Add the edges for a component's `runs_on`, `backed_by`, `replica_of`, `failover`, and a topic's broker."""
        spec = component.spec
        path = component.path
        runs_on = self.components((*path, "runs_on"), getattr(spec, "runs_on", None))
        for host in runs_on:
            join(component, (host,), "runs_on", component)
        for field in ("backed_by", "replica_of"):
            reference = getattr(spec, field, None)
            if reference is not None and reference != NONE:
                join(component, (self.present((*path, field), reference),), field, component)
        failover = getattr(spec, "failover", None)
        if failover is not None and failover != NONE:
            for field in ("to", "controller"):
                self._link_failover(component, field, getattr(failover, field, None))
        if isinstance(component, Topic):
            join(component, (component.broker,), "topic", component)

    def _link_failover(self, component: Component, field: str, reference: str | None) -> None:
        """Add the edge for a field of `failover`, unless it names a place (a zone, a region, a domain)."""
        if reference is not None and reference not in self.places:
            target = self.present((*component.path, "failover", field), reference)
            join(component, (target,), f"failover_{field}", component)

    def link_mentions(self) -> None:
        """Record a problem for each unknown name in the references that make no edge."""
        for path, reference, may_be_place in mentions(self.system):
            if not (may_be_place and reference in self.places):
                self.component(path, reference)
        for topic in self.system.topics.values():
            self.topic((*topic.path, "dead_letter"), topic.spec.dead_letter)

    def link_shared_work(self) -> None:
        """Add edges from lock holders to the lock's store, orchestrators to their steps, and read models to sources."""
        for lock in self.system.locks.values():
            for holder in listed(lock.spec.holders):
                self._join_named(holder, lock.spec.store, "lock", lock)
        for transaction in self.system.transactions.values():
            for name in (transaction.spec.state, *(step.on for step in transaction.spec.steps or ())):
                self._join_named(transaction.spec.orchestrator, name, "transaction", transaction)
        for projection in self.system.manifest.projections.values():
            target = self.find_quietly(projection.to)
            if target is not None:
                self._join_named(projection.to, projection.source, "projection", target)

    def _join_named(self, source: str | None, target: str | None, kind: str, item: Element) -> None:
        """Add an edge between two components given by name, unless a name is unknown or both are the same."""
        # An unknown name is reported elsewhere, at the field that holds it.
        dependant = self.find_quietly(source)
        dependency = self.find_quietly(target)
        if dependant is not None and dependency is not None and dependant is not dependency:
            join(dependant, (dependency,), kind, item)

    def find_quietly(self, reference: str | None) -> Component | None:
        """Return the component that a reference names, or None, without recording a problem."""
        target = None if reference is None or reference == NONE else self.directory.find(self.system, reference)
        return target if isinstance(target, Component) else None

    def link_names(self) -> None:
        """Record a problem for each unknown owner, zone, flow, operation or lock.

        Owners and zones are checked only if the manifest declares teams or zones.
        """
        system = self.system
        manifest = self.system.manifest
        zones = dict.fromkeys(zone_names(system))
        if system.teams:
            self._check_owners()
        for component in system.components.values() if zones else ():
            self._check_zones(component.path, getattr(component.spec, "zones", None), zones)
            self._check_name((*component.path, "primary"), getattr(component.spec, "primary", None), zones, "zone")
        for call in system.calls:
            self._check_origins(call)
        for publish in system.publishes:
            self._check_origins(publish)
        for name, reservation in manifest.reservations.items():
            self._check_name(("reservations", name, "lock"), reservation.lock, system.locks, "lock")

    def _check_owners(self) -> None:
        """Record a problem for each `owner` in the manifest that is not a declared team."""
        system = self.system
        manifest = self.system.manifest
        self._check_owner(("system", "owner"), system.spec.owner)
        for element in (*system.components.values(), *system.flows.values()):
            self._check_owner((*element.path, "owner"), getattr(element.spec, "owner", None))
        for section in _SECTIONS_WITH_OWNER:
            for name, spec in getattr(manifest, section).items():
                self._check_owner((section, name, "owner"), getattr(spec, "owner", None))

    def _check_owner(self, path: Path, owner: str | None) -> None:
        """Record a problem unless `owner` names one declared team or several."""
        # Several teams may own a component together. A check says whether that is wise.
        teams = self.system.teams
        if owner is None or owner in teams:
            return
        names = [name.strip() for name in re.split(_TEAM_SEPARATOR, owner)]
        names_several_teams = len(names) >= 2 and all(name in teams for name in names)
        if not names_several_teams:
            self._check_name(path, owner, teams, "team")

    def _check_zones(self, path: Path, stated_zones: Any, known: Mapping[str, Any]) -> None:
        """Record a problem for each of a component's zones that is not in `known`."""
        if isinstance(stated_zones, dict):
            for zone in stated_zones:
                self._check_name((*path, "zones", zone), zone, known, "zone", on_key=True)
        elif stated_zones != NONE:
            for index, zone in enumerate(listed(stated_zones)):
                self._check_name((*path, "zones", index), zone, known, "zone")

    def _check_origins(self, send: Call | Publish) -> None:
        """Record a problem for each name under `in` that is no flow, and no operation or topic of the owner."""
        origins = listed(send.spec.only_in)
        if origins:
            operations = getattr(send.owner.spec, "operations", None) or {}
            topics = {consume.name: consume for consume in getattr(send.owner, "consumes", ())}
            known = ChainMap[str, Any](self.system.flows, operations, topics)
            kind = "operation, flow or consumed topic" if topics else "operation or flow"
            for index, origin in enumerate(origins):
                self._check_name((*send.path, "in", index), origin, known, kind)

    def _check_name(
        self, path: Path, name: str | None, known: Mapping[str, Any], kind: str, *, on_key: bool = False
    ) -> None:
        """Record a MAN004 problem, with a suggestion, if `name` is set and is not in `known`."""
        if name is None or name == NONE or name in known:
            return
        suggestion = self.directory.suggest(name, known)
        message = f"unknown {kind} '{name}'" + (f"; did you mean `{suggestion}`?" if suggestion else "")
        names = ", ".join(f"`{other}`" for other in islice(known, NAMES_SHOWN))
        hint = f"Use an existing name (such as {names}), or declare this {kind}." if names else f"Declare this {kind}."
        self.problems.append(
            Problem(
                "MAN004",
                message,
                path,
                "key" if on_key else "value",
                hint=hint,
                known=tuple(known) if suggestion else (),
            )
        )


def _lead_to_backend(call: Call, network: Network) -> None:
    """Redirect a call to a network with a single backend, so it targets that backend `through` the network."""
    networks, backend = route_to(network)
    # Control calls, and a backend's calls to its own gateway, really target the network itself.
    if networks and backend is not call.caller and call.trigger != "control":
        call.targets = (backend,)
        call.through = tuple(dict.fromkeys((*call.through, *networks)))


def zone_names(system: System) -> list[str]:
    """Return the zones of the topology, in order. A region without zones counts as one zone."""
    topology = system.manifest.topology
    if topology is None:
        return []
    names: list[str] = []
    for region, spec in (topology.regions or {}).items():
        zones = list(spec.zones) if spec is not None and spec.zones else []
        names.extend(zones or [region])
    return names


def places(system: System) -> frozenset[str]:
    """Return the names of the system's zones, regions, failure domains and providers.

    Some fields accept such a place instead of a component.
    """
    names = set(zone_names(system))
    topology = system.manifest.topology
    if topology is not None:
        names.update(topology.regions or {})
    for component in system.components.values():
        names.update(str(value) for value in (getattr(component.spec, "domains", None) or {}).values())
        provider = getattr(component.spec, "provider", None)
        if provider:
            names.add(provider)
    return frozenset(names)
