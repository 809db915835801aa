"""Resolves references: `name`, `broker/topic`, `system/component` or `system/broker/topic`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct, field

from archlint.common.phrases import closest_name
from archlint.manifest.text.problems import Correction, Path
from archlint.system.elements import Client, Component, Job, Network, Outside, Service, System, Topic
lazy from archlint.manifest.names import meant_topic
lazy from archlint.manifest.spelling import is_near
lazy from archlint.manifest.text.writing import flow

NAMES_SHOWN = 6
COMPARISONS = 50_000
"""The most names that one run compares for suggestions. That takes a second at worst."""


class Unresolved(Struct, frozen=True):
    """The message for a reference that does not resolve, with a suggestion if a known name is similar."""

    message: str
    known: tuple[str, ...] = ()
    hint: str | None = None


class Directory(Struct):
    """All names that a reference of this run may mean.

    `unread` has the component names of each system whose file is not valid: they exist, but nothing else is known. A
    live manifest that is not joined with its files has None there, because the files may have any name. `comparisons`
    is how many more names may be compared for suggestions.
    """

    systems: Mapping[str, System]
    unread: dict[str, frozenset[str] | None] = field(default_factory=dict)
    comparisons: int = COMPARISONS
    absent: set[str] = field(default_factory=set)
    """The systems that references have named, and that are not part of the run."""

    def find(self, system: System, reference: str, *, topic: bool = False) -> Component | Unresolved:
        """Return the component that `reference` means in `system`, or an `Unresolved` that says why there is none.

        A component of `system` wins over one of another system. `topic` says that the field takes a topic: then `a/b`
        never means a system outside the run.
        """
        local = self._local_matches(system, reference)
        if len(local) > 1:
            readings = " or ".join(f"a {component.kind}" for component in local)
            return Unresolved(
                f"'{reference}' is ambiguous; it could be {readings} in this system", hint="Rename one of them."
            )
        if local:
            return local[0]
        head, _, rest = reference.partition("/")
        if not rest:
            return self._unresolved(system, reference)
        if head in self.systems:
            component = self.systems[head].components.get(rest)
            return component if component is not None else self._not_in_other_system(system, reference)
        if head in self.unread:  # a system whose manifest is invalid, so at most its names are known
            names = self.unread[head]
            is_known = names is None or rest in names
            return outside(system, reference) if is_known else self._unresolved(system, reference)
        if head in system.brokers or (topic and "/" not in rest):
            return self._unresolved(system, reference)
        # Otherwise, the prefix names a system that isn't part of this run.
        self.absent.add(head)
        return outside(system, reference)

    def _not_in_other_system(self, system: System, reference: str) -> Unresolved:
        """Return the message for a name that a system of the run does not have. Its hint has that system's names."""
        other = self.systems[reference.partition("/")[0]]
        if other is system:
            return self._unresolved(system, reference)
        names = [f"{other.name}/{component}" for component in other.components]
        suggestion = self.suggest(reference, names)
        message = f"'{reference}' is not in the manifest"
        team = f"the '{other.spec.owner}' team" if other.spec.owner else "the owning team"
        ask = f"{team} what happened to it."
        shown = ", ".join(f"`{name}`" for name in names[:NAMES_SHOWN])
        hint = f"Use a name from that system: {shown}. Or ask {ask}" if names else f"Ask {ask}"
        if suggestion:
            return Unresolved(f"{message}; did you mean `{suggestion}`?", tuple(names), hint)
        return Unresolved(f"{message} for '{other.name}'", hint=hint)

    @staticmethod
    def _local_matches(system: System, reference: str) -> list[Component]:
        """Return the components of `system` that the reference can mean, with or without the system's name in front."""
        readings = [system.components.get(reference)]
        head, _, rest = reference.partition("/")
        if head == system.name and rest:
            readings.append(system.components.get(rest))
        return [component for component in readings if component is not None]

    def _unresolved(self, system: System, reference: str) -> Unresolved:
        """Return the "not in the manifest" message for a reference, with a similar name if there is one."""
        suggestion = self.suggest(reference, self._referable_names(system))
        hint = f"; did you mean `{suggestion}`?" if suggestion else ""
        return Unresolved(
            f"'{reference}' is not in the manifest{hint}",
            tuple(self._referable_names(system)) if suggestion else (),
        )

    def _referable_names(self, system: System) -> Iterator[str]:
        """Yield the component names of `system`, and those of the other systems as `system/component`."""
        yield from system.components
        for name, other in self.systems.items():
            if other is not system:
                yield from (f"{name}/{component}" for component in other.components)

    def suggest(self, name: str, names: Iterable[str]) -> str | None:
        """Return the most similar of `names`; None if none is similar or the run has compared too many names."""
        if self.comparisons <= 0:
            return None

        candidates = list(names)
        self.comparisons -= len(candidates)
        return closest_name(name, [other for other in candidates if is_near(name, other)], similarity=0)


def outside(system: System, reference: str) -> Outside:
    """Return the placeholder component for a reference to something unknown.

    There is one placeholder per reference, so that all calls to it have the same target.
    """
    placeholder = system.outside.get(reference)
    if placeholder is None:
        placeholder = system.outside[reference] = Outside(system, reference, ("system",), None)
    return placeholder


def fix_for_unknown(system: System, *, is_topic: bool) -> str:
    """Return the hint for an unknown reference: some known names, and how to add a new one."""
    candidates = [component for component in system.components.values() if isinstance(component, Topic) == is_topic]
    # List datastores and the like first, then services and networks, and clients and jobs last.
    candidates.sort(
        key=lambda component: (isinstance(component, Client | Job), isinstance(component, Service | Network))
    )
    names = [f"`{component.name}`{_place_in_files(component)}" for component in candidates[:NAMES_SHOWN]]
    is_live = system.document.layers is not None
    if len(candidates) > NAMES_SHOWN:
        command = " (`archlint import auto .` lists all)" if is_live else ""
        names.append(f"{len(candidates) - NAMES_SHOWN:,} more{command}")
    start = f"Use an existing name: {', '.join(names)}. Or add" if names else "Add"
    if is_topic:
        return f"{start} it under its broker's `topics` and refer to it as `broker/topic`."
    deployed_hint = " If the deployment files use another name, set `deployed: NAME`." if is_live else ""
    return f"{start} it to the matching section (`externals` if someone else runs it).{deployed_hint}"


def fix_for_topic(system: System, reference: str, near: str) -> str | None:
    """Return the hint for an unknown topic, or None if there is no specific one.

    A new topic goes to the broker `near`, if that is a broker.
    """
    head, _, name = reference.partition("/")
    if head in system.caches or head in system.datastores:
        return _fix_for_queue_in_store(system, head, name)
    brokers = {broker.name: list(broker.spec.topics or ()) for broker in system.brokers.values()}
    is_in_other_system = reference.count("/") > 1
    if is_in_other_system or (not brokers and system.document.layers is not None):
        return None
    if not brokers:
        broker, topic = (head, name) if name else ("queues", head)
        section = f"`brokers: {{{broker}: {{topics: {{{topic}: {{}}}}}}}}`"
        return f"Add the section {section}." if name else f"Write `{broker}/{topic}` and add the section {section}."
    intended = meant_topic(reference, brokers, near)
    broker, _, topic = intended.partition("/")
    if topic in brokers[broker]:
        return f"Write `{intended}`."
    addition = f"`{topic}: {{}}` under `topics` in '{broker}'"
    if not brokers[broker]:
        addition = f"`topics: {{{topic}: {{}}}}` to '{broker}'"
    return f"Add {addition}." if intended == reference else f"Write `{intended}` and add {addition}."


def _fix_for_queue_in_store(system: System, store: str, name: str) -> str:
    """Return the hint for a cache or datastore that is used as a queue: declare a broker that runs on it."""
    topic = name or "default"
    technology = system.caches[store].spec.technology if store in system.caches else None
    fields = {"technology": technology} if technology else {}
    # Write the entry as one line of YAML, without the outer braces.
    line = flow({f"{store}-queues": {**fields, "runs_on": [store], "topics": {topic: {}}}})[1:-1]
    return f"Declare the queue as a broker by adding `{line}` under `brokers`, then use `{store}-queues/{topic}`."


def correction_of_topic(system: System, path: Path, name: str) -> Correction | None:
    """Return a correction from `topic` to `broker/topic`, or None unless exactly one broker has that topic."""
    holders = [broker.name for broker in system.brokers.values() if name in (broker.spec.topics or ())]
    return Correction(path, "value", f"{holders[0]}/{name}", is_certain=True) if len(holders) == 1 else None


def _place_in_files(component: Component) -> str:
    """Return " (file:line)" of an imported component, or "" for another component."""
    # An imported name may be that of a folder or module, so only its place shows what it is.
    layers = component.system.document.layers
    place = layers.line_of(component.path) if layers else None
    return f" ({place[0]}:{place[1]})" if place else ""
