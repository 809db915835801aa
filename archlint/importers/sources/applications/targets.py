"""Finds the component of the draft that a library connects to."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from archlint.common.phrases import listed_names
from archlint.importers.drafting.addresses import named_hosts
from archlint.importers.drafting.declared import links_from
from archlint.importers.drafting.draft import Component, Draft, Section
from archlint.importers.drafting.names import as_name
from archlint.importers.selection.record import DeclaredLink
from archlint.importers.sources.applications.application import Application, LibraryUse
from archlint.importers.sources.applications.figures import LibraryValues
from archlint.importers.sources.applications.secret_addresses import address_names_at, links_named_by, only_link
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.libraries.building import languages
from archlint.manifest.names import normal
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.programs import Value

SERVING_SECTIONS = ("services", "externals", "networks")
_SAME_PROTOCOL = {
    "mariadb": "mysql",
    "valkey": "redis",
    "pgbouncer": "postgresql",
    "pgpool": "postgresql",
    "redpanda": "kafka",
}
_RELATIONAL = frozenset({"postgresql", "mysql", "sql-server", "oracle"})
_CACHES = frozenset({"redis", "memcached"})
ANY_JOB_STORE = _RELATIONAL | _CACHES
_ANY_ENGINE_SERVICES = frozenset({"rds", "aurora", "cloud-sql", "rds-proxy"})
_EMBEDDED_ENGINES = ("sqlite", "jdbc:h2", "hsqldb")
_ADDRESS_SUFFIX = re.compile(r"(?:_{1,2}BASE)?_{1,2}(?:URL|URI|ENDPOINT|HOST|ADDRESS)$", re.IGNORECASE)
_ADDRESS_VARIABLES = ("DATABASE_URL", "DATABASE_URI", "DB_URL", "SQLALCHEMY_DATABASE_URI")


class Connection(NamedTuple):
    """A library's store and the application's address for it. It has a `link` if only the manifest shows the call."""

    store: Component
    address: Value | None
    link: DeclaredLink | None = None


class Targets:
    """A finder of the targets of libraries. Workloads from one folder share a store that no file deploys."""

    def __init__(self, draft: Draft) -> None:
        self._draft = draft
        self._catalogue = Catalogue()
        self._store_by_folder: dict[str, Component] = {}
        self._names_in_use = {
            name for component in draft for field in ("calls", "depends_on") for name, _ in component.items(field)
        }

    def at(self, address: Value, application: Application) -> Component | None:
        """Return the component at an address, or None if it is unknown or is the application itself."""
        names = (application.program.resolve(named.host) for named in named_hosts(address.text.partition(" ")[0]))
        component = next((self._draft.find(name) for name in names if name), None)
        return None if component is None or component.name == application.program.component else component

    def outside(self, route: LibraryUse) -> Component | None:
        """Return the component for a route whose target no file deploys, or None. A new one is added as an external.

        It is named after its host, or else after the variable or client that leads to it.
        """
        name = external_name(route.name, route.address)
        host = _known_host(route.address)
        if host and route.application.program.resolve(host):  # a file does deploy it
            return None
        return self._external(name, route.application, route.library.name, route.origin)

    def of_write(self, caller: Application, client: str, address: Value | None, origin: Origin) -> Component | None:
        """Return the service at the address of a write in the code, or else an external for it, or None."""
        target = self.at(address, caller) if address else None
        if target is not None and target.section in SERVING_SECTIONS:
            return target
        name = external_name(client, address)
        library = "the application's code"
        # The name may be taken by the caller or by a datastore.
        return self._external(name, caller, library, origin) or self._external(f"{name}-api", caller, library, origin)

    def _external(self, name: str, caller: Application, library: str, origin: Origin) -> Component | None:
        """Return the other service or the external of this name, which is added if it is new, or None."""
        is_standalone_manifest = self._draft.is_whole
        if not name or not is_standalone_manifest:
            return None
        if (existing := self._draft.find(name)) is not None:
            is_other = name != caller.program.component
            return existing if existing.section in ("services", "externals") and is_other else None
        external = self._draft.component("externals", name, origin)
        external.state("description", f"called by {library}; no file deploys it", origin)
        return external

    def speaks(self, component: Component, technologies: set[str]) -> bool:
        """Return whether a component may be compatible with one of these technologies."""
        return self._is_compatible(
            component.stated("technology"), component.stated("mode"), component.section, technologies
        )

    def _is_compatible(self, name: str | None, mode: str | None, section: str, technologies: set[str]) -> bool:
        """Return whether a technology and mode may be one of `technologies`. An unknown SQL engine may be any."""
        lineage = self._catalogue.running(name, mode).lineage if name else ()
        has_unknown_engine = len(lineage) == 1 and lineage[0] in _ANY_ENGINE_SERVICES
        if has_unknown_engine and not _RELATIONAL.isdisjoint(technologies):
            return True
        if not name and section == "datastores" and technologies <= _RELATIONAL:
            return True
        return not protocols_of(lineage).isdisjoint(technologies)

    def needed_by(self, component: Component, technologies: set[str]) -> list[Component]:
        """Return a component's dependencies of these technologies, except those that it only reads."""
        items = (pair for field in ("calls", "depends_on") for pair in component.items(field))
        names = dict.fromkeys(name for name, dependency in items if dependency.stated("access") != "read")
        return [
            target
            for target in map(self._draft.find, names)
            if target is not None and self.speaks(target, technologies)
        ]

    def store(self, use: LibraryUse, component: Component) -> Connection | None:
        """Return the store that a library uses, with the application's address for it, or None."""
        application = use.application
        settings = LibraryValues(use)
        technologies = _technologies(use, settings)
        address_variables = () if technologies <= _CACHES else _ADDRESS_VARIABLES
        candidates = (settings.address, *map(application.environment.variables.get, address_variables))
        addresses = [value for value in candidates if value is not None]
        if not technologies or settings.applies is False:
            return None
        for address in addresses:
            target = self.at(address, application)
            if target is not None and (self.speaks(target, technologies) or not target.stated("technology")):
                return Connection(target, address)
        # No address leads to a datastore, so use the component's only compatible dependency.
        first_address = next(iter(addresses), None)
        needed = self.needed_by(component, technologies)
        if len(needed) == 1:
            return Connection(needed[0], next(self._addresses_of(needed[0], application), first_address))
        # Otherwise use a call that the manifest declares, or guess the database behind a secret address.
        if first_address is not None and any(engine in first_address.text for engine in _EMBEDDED_ENGINES):
            return None
        may_guess = _has_main_database(use, addresses) and not needed and self._draft.is_whole
        if link := self._declared_store(use, component, technologies, first_address):
            return self._declared_connection(use, link, technologies, first_address, may_guess=may_guess)
        target = self._store_for_secret_address(use, technologies) if may_guess else None
        return None if target is None else Connection(target, first_address)

    def _declared_connection(
        self, use: LibraryUse, link: DeclaredLink, technologies: set[str], address: Value | None, *, may_guess: bool
    ) -> Connection:
        """Return the connection for a call that the manifest declares, with a stand-in store if no file deploys one.

        The connection keeps the `link` only if the files alone wouldn't have suggested the same store.
        """
        guessed_store = None
        if may_guess:
            if normal(link.target) == normal(self._name_for_secret_store(use)):
                # The manifest uses the name of a guessed database, so add that one to the draft first.
                self._store_for_secret_address(use, technologies)
            guessed_store = self._guessed_store(use, technologies)
        section: Section = "caches" if link.target_section == "caches" else "datastores"
        store = self._draft.stand_in(section, link.target, use.origin)
        is_suggested_by_files = store is guessed_store and store.name not in self._draft.stand_ins
        return Connection(store, address, link=None if is_suggested_by_files else link)

    def declared(self, owner: Component, field: str, technologies: set[str]) -> list[DeclaredLink]:
        """Return a component's declared links to targets that may be of these technologies."""
        return [link for link in links_from(owner, field, self._draft) if self._leads_to(link, technologies)]

    def _leads_to(self, link: DeclaredLink, technologies: set[str]) -> bool:
        """Return whether a link's target may be one of the technologies, going by the draft or else by the manifest."""
        target = self._draft.matching(link.target)
        if target is None or (link.target_technology and not target.stated("technology")):
            return self._is_compatible(
                link.target_technology, mode=None, section=link.target_section, technologies=technologies
            )
        return self.speaks(target, technologies)

    def _declared_store(
        self, use: LibraryUse, caller: Component, technologies: set[str], address: Value | None
    ) -> DeclaredLink | None:
        """Return the declared call that a pool is for: the only one, the one its address names, or the only write."""
        calls = self.declared(caller, "calls", technologies)
        links = [link for link in calls if not link.topic and link.target_section != "brokers"]
        if not links:
            return None
        named = links_named_by(address_names_at(address.origin), links) if address else []
        writes = [link for link in links if not link.only_reads]
        chosen = only_link(links) or only_link(named) or only_link(writes)
        if chosen is None:
            self.note_unused_settings(use, caller, links)
        return chosen

    def declared_service(self, route: LibraryUse, caller: Component, target: Component | None) -> DeclaredLink | None:
        """Return the declared call that a client makes, or None. `target` is the component at its address.

        The call is matched by `target`, or else by host, or else by the name of the client or of its address variable.
        """
        calls = links_from(caller, "calls", self._draft)
        if target is None and caller.section != "jobs":
            # A call that the files show without its address gets the same settings, whether or not it is declared.
            calls += (DeclaredLink(caller.name, name) for name, _ in caller.items("calls"))
        links = [link for link in calls if self.is_service_call(link)]
        if target is not None:
            return only_link([link for link in links if self._draft.matching(link.target) is target])
        if not links:
            return None
        if host := _known_host(route.address):
            return only_link([link for link in links if normal(link.target) == normal(as_name(host))])
        names = [route.name, *address_names_at(route.address.origin)] if route.address else [route.name]
        return only_link(links_named_by(names, links))

    def is_service_call(self, link: DeclaredLink) -> bool:
        target = self._draft.matching(link.target)
        return not link.topic and (target.section if target else link.target_section) in SERVING_SECTIONS

    def note_unused_settings(self, use: LibraryUse, owner: Component, links: Iterable[DeclaredLink]) -> None:
        targets = listed_names(dict.fromkeys(link.target for link in links), most=6)
        message = (
            f"the files don't show which of {targets} the {use.library.name} settings in '{owner.name}' are for. "
            "Declare them in the manifest"
        )
        self._draft.note(message, use.origin, kind="ambiguous-target", subjects=[owner.name, use.library.name])

    def job_queue(self, use: LibraryUse, worker: Component) -> Component | None:
        """Return the server that holds a job library's queues, or None.

        It is the server at the library's address. If that is a secret, it is the only server of the only technology
        that the library can use.
        """
        address = LibraryValues(use).address
        technologies = set(use.library.stores)
        if address is not None and (server := self.at(address, use.application)) is not None:
            return server
        if len(technologies) > 1 or (address is not None and address.is_known):
            return None
        servers = self.needed_by(worker, technologies)
        may_have_secret_address = address is not None or use.application.environment.hidden != "nothing"
        if not servers and may_have_secret_address:
            servers = [
                component
                for component in self._draft
                if component.stated("technology") and self.speaks(component, technologies)
            ]
        # A server that is named as a cache isn't assumed to hold jobs.
        return servers[0] if len(servers) == 1 and "cache" not in servers[0].name else None

    def _addresses_of(self, store: Component, application: Application) -> Iterator[Value]:
        """Return the values of the application's variables that are addresses of a store."""
        values = application.environment.variables.values()
        return (
            value
            for value in values
            if (":" in value.text or "=" in value.text) and self.at(value, application) is store
        )

    def _store_for_secret_address(self, use: LibraryUse, technologies: set[str]) -> Component | None:
        """Guess the database behind a secret address, adding one if no file deploys any. Return None if ambiguous."""
        assert use.application.source is not None
        folder = use.application.source.folder
        if store := self._guessed_store(use, technologies):
            self._store_by_folder[folder] = store
        elif not self._unclaimed_stores(technologies):
            name = self._name_for_secret_store(use)
            store = self._draft.component("datastores", name, use.origin)
            self._store_by_folder[folder] = store
            # Leave `technology` unset, because a self-hosted server's defaults don't apply to a managed one.
            store.state("description", f"the database of {use.library.name}, which no file deploys", use.origin)
            store.state("model", "relational", use.origin)
        return store

    def _name_for_secret_store(self, use: LibraryUse) -> str:
        assert use.application.source is not None
        is_first = self._draft.find("database") is None
        return "database" if is_first else as_name(f"{use.application.source.folder}-database")

    def _guessed_store(self, use: LibraryUse, technologies: set[str]) -> Component | None:
        """Return the database of the application's folder, or else the only one that nothing uses, or None."""
        assert use.application.source is not None
        if store := self._store_by_folder.get(use.application.source.folder):
            return store
        stores = self._unclaimed_stores(technologies)
        return stores[0] if len(stores) == 1 and stores[0].name not in self._names_in_use else None

    def _unclaimed_stores(self, technologies: set[str]) -> list[Component]:
        """Return the compatible datastores that aren't yet assigned to an application folder."""
        claimed = self._store_by_folder.values()
        stores = (part for part in self._draft if part.section == "datastores" and part not in claimed)
        return [store for store in stores if self.speaks(store, technologies)]

    def remember(self, use: LibraryUse, store: Component) -> None:
        """Record a store as the database of all workloads from the application's folder."""
        is_orm_or_pool = not use.library.stores  # a client for one technology, such as Redis, lists it
        if use.application.source is not None and is_orm_or_pool:
            self._store_by_folder.setdefault(use.application.source.folder, store)


def external_name(client: str, address: Value | None) -> str:
    """Return the name for a target that no file deploys: its host, or else its variable or client."""
    client_name = _ADDRESS_SUFFIX.sub("", client).replace("_", "-")
    return as_name(_known_host(address) or (client_name.lower() if client_name.isupper() else client_name))


def _known_host(address: Value | None) -> str | None:
    hosts = named_hosts(address.text.partition(" ")[0] if address else "")
    return next((named.host for named in hosts if UNKNOWN_TEXT not in named.host), None)


def protocols_of(lineage: Iterable[str]) -> set[str]:
    """Return the technologies whose clients can connect to a technology with this lineage."""
    return {_SAME_PROTOCOL.get(slug, slug) for slug in lineage}


def job_stores_of(use: LibraryUse) -> frozenset[str]:
    """Return the technologies in which a job library can keep its queues."""
    # A library with adapters, such as Active Job, lists none.
    return frozenset(use.library.stores) or ANY_JOB_STORE


def _technologies(use: LibraryUse, settings: LibraryValues) -> set[str]:
    """Return the datastore technologies that a library may connect to.

    An ORM supports several, so use the one it is configured for, or else those whose drivers are installed.
    """
    if use.library.stores:
        return set(use.library.stores)
    configured = settings.by_field.get("store")
    code = use.application.code
    if configured is not None and configured.value is not None:
        return {str(configured.value)} & _RELATIONAL
    drivers = languages()[use.library.language].drivers
    return {name for name, packages in drivers.items() if code is not None and code.package(packages)}


def _has_main_database(use: LibraryUse, addresses: Iterable[Value]) -> bool:
    """Return whether an ORM or pool outside a serverless function has a database URL, possibly a secret one."""
    has_url = any(not address.is_known or "://" in address.text for address in addresses)
    has_hidden_variables = use.application.environment.hidden != "nothing"
    works_with_any_driver = use.library.stores == ()
    return works_with_any_driver and (has_url or has_hidden_variables) and not use.application.program.is_function
