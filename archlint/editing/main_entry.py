"""Finds a draft's main public entry, and the program that does its work."""

from __future__ import annotations

from collections.abc import Mapping, Set

from archlint.analysis.load.instances import scale
from archlint.analysis.technology import is_proxy
from archlint.analysis.values import Unknown
from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Exposure
from archlint.importers.drafting.technologies import is_for_operators
from archlint.knowledge.words import word_set
from archlint.system.elements import Component, Datastore, Service, System, stated


def ranked_entries(system: System, exposures: Mapping[str, Exposure], platform: Set[Component]) -> list[Component]:
    """Return the entries that aren't part of the `platform`, the most likely main entry first.

    Without flows to such an entry, all other services count.
    """
    entries = [flow.entry for flow in system.flows.values() if flow.entry and flow.entry not in platform]
    entries = entries or [service for service in system.services.values() if service not in platform]

    def rank(entry: Component) -> tuple[int, ...]:
        """Return a sort key that is highest for a public entry with a main name and much behind it."""
        exposure = exposures.get(entry.name, Exposure.PUBLIC)
        is_public = exposure != Exposure.INTERNAL and not stated(entry.spec, "staff_only")
        return is_public, exposure, not _is_side_service(entry), _main_name_score(entry), *_weight(entry)

    return sorted(entries, key=rank, reverse=True)


def server_behind(entry: Component, platform: Set[Component]) -> Service | None:
    """Return the application that does an entry's work: the entry, or the best service behind a proxy; else None."""
    # A proxy is rarely the bottleneck.
    if isinstance(entry, Service) and not is_proxy(entry):
        return entry
    for components in (reached_from(entry), entry.system.services.values()):
        programs = [service for service in components if isinstance(service, Service) and not is_proxy(service)]
        programs = [program for program in programs if program not in platform]
        if programs:
            return max(programs, key=_rank_of_program)
    return None


def reached_from(start: Component) -> list[Component]:
    """Return the component and all components that it reaches, the nearest first."""
    reached = {start: None}
    queue = [start]
    for component in queue:
        new_targets = [target for edge in component.outgoing for target in edge.targets if target not in reached]
        reached.update(dict.fromkeys(new_targets))
        queue += dict.fromkeys(new_targets)
    return list(reached)


def _rank_of_program(service: Service) -> tuple[int, ...]:
    """Return a sort key that is highest for the service that is most likely the main program."""
    return not _is_side_service(service), _main_name_score(service), *_weight(service)


def _distinct_words(name: str) -> set[str]:
    return set(words_of_name(name, digits="drop"))


def _own_words(component: Component) -> set[str]:
    """Return the words of a component's name without those of the system's name.

    So in the system `docs`, `docs-web` is not a side service.
    """
    return _distinct_words(component.name) - _distinct_words(component.system.name)


def _is_side_service(component: Component) -> bool:
    """Return whether the name suggests an auxiliary service or a tool for operators."""
    # A word that also names its database is the name of a product: `status-web` with the database `status`.
    databases = (target for edge in component.outgoing for target in edge.targets if _is_database(target))
    words = _own_words(component).difference(*(_distinct_words(database.name) for database in databases))
    return is_for_operators(component.name) or not word_set("side service").isdisjoint(words)


def _is_database(component: Component) -> bool:
    return isinstance(component, Datastore) and stated(component.spec, "model") != "object"


def _main_name_score(component: Component) -> int:
    """Return how much the name suggests the main entry: 2 for `web` or the system's name, 1 for `orders-web`.

    Other names give 0.
    """
    words = _own_words(component)
    main_words = word_set("main entry")
    if words <= main_words:  # the system's own name leaves no words at all
        return 2
    return 0 if main_words.isdisjoint(words) else 1


def _weight(component: Component) -> tuple[int, int, int]:
    """Return the numbers of instances, of databases and of all components that a component reaches."""
    reached = reached_from(component)
    sizes = (scale(service) for service in reached if isinstance(service, Service))
    instances = sum(1 if isinstance(size, Unknown) else size.value.least for size in sizes)
    return instances, sum(map(_is_database, reached)), len(reached)
