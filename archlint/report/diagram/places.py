"""Says in words what runs where. Arrows to a host would hide the calls."""

from __future__ import annotations

from archlint.common.phrases import listed
from archlint.queries.graph import Graph, GraphNode

NAMED = 4


def guests_by_host(graph: Graph) -> dict[str, str]:
    """Return for each host what runs on it, such as "web, menu and 4 more"; the host with most comes first."""
    guests: dict[str, list[str]] = {}
    for part in graph.parts:
        for host in part.runs_on:
            guests.setdefault(host, []).append(part.name)
    return {host: listed(guests[host], most=NAMED) for host in sorted(guests, key=lambda host: -len(guests[host]))}


def kind_and_place(part: GraphNode) -> str:
    """Return the kind of a part with its hosts, such as "service on cluster"."""
    return f"{part.kind} on {listed(part.runs_on)}" if part.runs_on else part.kind


def place_notes(graph: Graph) -> list[str]:
    """Return sentences on what the largest hosts run, unless the diagram already frames their workloads."""
    groups = {part.name: part.group for part in graph.parts}
    has_frames = len(set(groups.values())) > 1
    hosts = {host for part in graph.parts for host in part.runs_on if not has_frames or part.group != f"on {host}"}
    notes = [f"{host} runs {guests}." for host, guests in guests_by_host(graph).items() if host in hosts]
    if len(notes) > NAMED:
        notes[NAMED - 1 :] = [f"Hover over a component to see which of {len(notes)} hosts it runs on."]
    return notes
