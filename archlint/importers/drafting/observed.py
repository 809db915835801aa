"""Collects the calls that were observed in a running system. Calls that did not happen meanwhile are missing."""

from __future__ import annotations

import re
from typing import Any

from msgspec import Struct, field

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Draft, Section
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.technologies import KnownTechnology, is_load_generator, of_slug, of_words
from archlint.production.parts import Origin

_NOT_A_STORE_WORDS = frozenset(
    {
        "exporter", "proxy", "ui", "manager", "operator", "admin", "consumer", "producer", "client", "service", "api",
        "worker", "gateway", "adapter", "sync", "connector", "connect", "bridge", "writer", "reader", "listener",
        "publisher", "subscriber", "loader", "importer", "processor", "streams", "app", "server", "handler",
    }
)  # fmt: skip
"""Words in the names of programs that run next to a store."""
_INTERNAL = re.compile(r"\.(svc|local|internal|lan|intern|corp|cluster|consul)(\.|$)")
_ADDRESS = re.compile(r"[\d.]+|\[?[0-9a-f]*:[0-9a-f:.]*\]?|localhost|host\.docker\.internal", re.IGNORECASE)


class ObservedComponent(Struct):
    """An observed component. `facts` are its fields other than calls."""

    origin: Origin
    section: Section = "services"
    technology: str | None = None
    facts: dict[str, tuple[Any, Origin]] = field(default_factory=dict)


class ObservedCall(Struct):
    """Calls from one component to another. `protocols` are all that were seen."""

    origin: Origin
    note: str = ""
    count: int = 0
    protocols: dict[str, None] = field(default_factory=dict)
    facts: dict[str, Any] = field(default_factory=dict)


class ObservedGraph:
    """Components by name and the calls between them, in the order in which they are first seen."""

    def __init__(self) -> None:
        self.components: dict[str, ObservedComponent] = {}
        self.calls: dict[tuple[str, str], ObservedCall] = {}

    def add(self, name: str, origin: Origin, section: Section = "services", technology: str | None = None) -> str:
        """Add or update a component, and return its valid name, or "" if the name has no valid part."""
        name = as_name(name)
        if name:
            observed = self.components.setdefault(name, ObservedComponent(origin, section, technology))
            if observed.section == "services":
                observed.section = section
            observed.technology = observed.technology or technology
        return name

    def call(self, source: str, target: str, origin: Origin, protocol: str | None = None) -> ObservedCall:
        """Count and return the call between two added components. Calls to itself are kept, but not drafted."""
        call = self.calls.setdefault((source, target), ObservedCall(origin))
        call.count += 1
        if protocol:
            call.protocols[protocol] = None
        return call

    def draft(self, draft: Draft) -> None:
        """Write the observed components and calls into the draft."""
        self._classify_by_name()
        for name, observed in self.components.items():
            component = draft.component(observed.section, name, observed.origin)
            component.state("technology", observed.technology, observed.origin)
            for key, (value, origin) in observed.facts.items():
                component.state(key, value, origin)
        for (source, target), call in self.calls.items():
            caller = draft.find(source)
            callee = draft.find(target)
            if caller is None or callee is None or caller.name == callee.name or callee.section == "clients":
                continue
            drafted_call = caller.call(callee.name, call.origin.noted(call.note) if call.note else call.origin)
            for key, value in call.facts.items():
                drafted_call.state(key, value, call.origin)
            if len(call.protocols) == 1 and callee.section != "brokers":
                drafted_call.state("protocol", next(iter(call.protocols)), call.origin)

    def _classify_by_name(self) -> None:
        """Turn services named like a load generator into clients, and leaves named like a store into stores."""
        callers = {source for source, target in self.calls if source != target}
        for name, observed in self.components.items():
            if observed.section != "services":
                continue
            if is_load_generator(name):
                observed.section = "clients"
            elif name not in callers and (store := store_by_name(name)) is not None:
                observed.section = store.section
                observed.technology = store.slug
                observed.origin = observed.origin.noted("its name suggests a datastore")


def store_by_name(name: str) -> KnownTechnology | None:
    """Return the store, cache or broker that a name such as `redis-cart` or `mysqldb` suggests, or None."""
    words = words_of_name(name, digits="attach", camel_case=False)
    if not _NOT_A_STORE_WORDS.isdisjoint(words):
        return None
    technology = of_words(" ".join(words)) or of_slug(name.lower().removesuffix("db"))
    return technology if technology is not None and technology.section != "services" else None


def is_bare_address(host: str) -> bool:
    """Return whether a host is an IP address or the local machine, and so says nothing about what runs there."""
    return bool(_ADDRESS.fullmatch(host))


def is_outside(host: str) -> bool:
    """Return whether a host looks like a public domain name."""
    return "." in host and not _INTERNAL.search(host) and not is_bare_address(host)
