"""The walls of a run, each resource once."""

from __future__ import annotations

from archlint.queries.walls.of_checks import walls_of_checks
from archlint.queries.walls.of_connections import wall_of_connections
from archlint.queries.walls.of_replicas import wall_of_replicas
from archlint.queries.walls.of_supplies import walls_of_supplies
from archlint.queries.walls.probes import ABOVE, place_of
from archlint.queries.walls.sweep import Sweep
from archlint.queries.walls.wall import Resource, Wall, WallMaker
from archlint.system.elements import Component, Service, stated


def with_all_zones(sweep: Sweep, maker: WallMaker) -> dict[Resource, Wall]:
    walls = walls_of_checks(sweep, maker)
    for component in _components(sweep):
        walls.update(walls_of_supplies(component, sweep, maker, without_a_zone=False))
        if component.kind in ("datastore", "cache") and (wall := wall_of_connections(component, sweep, maker)):
            walls[place_of(component), wall.resource, ""] = wall
    return walls


def without_a_zone(sweep: Sweep, maker: WallMaker) -> dict[Resource, Wall]:
    """What a zone takes along is full earlier; all else stays where it is."""
    walls = with_all_zones(sweep, maker)
    for component in _components(sweep):
        found = dict(walls_of_supplies(component, sweep, maker, without_a_zone=True))
        if isinstance(component, Service) and (wall := wall_of_replicas(component, sweep, maker)):
            found[place_of(component), "capacity", ""] = wall
            if stated(component.spec, "capacity.service_time") is not None:  # the rate of a replica has them
                walls.pop((place_of(component), "slots", ""), None)
        for key, wall in found.items():
            if key not in walls or (walls[key].by_load and wall.at * ABOVE < walls[key].at):
                walls[key] = wall
    return walls


def _components(sweep: Sweep) -> list[Component]:
    return [one for system in sweep.today.systems.values() for one in system.components.values()]
