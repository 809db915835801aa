"""Calls that the sources only suggest. `origins` marks them, and no warning rests on one alone."""

from __future__ import annotations

from collections import defaultdict

from archlint.importers.drafting.draft import Draft


def guess_shared_addresses(draft: Draft) -> None:
    """A line that gives one address to different programs does not show which of them use it.

    Workloads of one image are one program. What an application's own files say later confirms a call.
    """
    images = {program.component: program.image for program in reversed(draft.production.programs) if program.image}
    readers: dict[tuple[str, str, int], set[str]] = defaultdict(set)
    for (caller, target), places in draft.given_addresses.items():
        for place in places:
            readers[target, place.file.name, place.start].add(images.get(caller, caller))
    for (caller, target), places in draft.given_addresses.items():
        is_shared = all(len(readers[target, place.file.name, place.start]) > 1 for place in places)
        if is_shared and (component := draft.find(caller)) is not None:
            for field in ("calls", "depends_on"):
                if any(name == target and item.origin in places for name, item in component.items(field)):
                    component.guess(field, target, "shared configuration")


def guess_routes_of_controllers(draft: Draft) -> None:
    """All flows pass the controller of a gateway, but only some of its routes use a service that its files name."""
    for controller in filter(None, map(draft.find, draft.controllers)):
        for name, _ in controller.items("calls"):
            if (target := draft.find(name)) is not None and target.section == "services":
                controller.guess("calls", name, "the configuration of a gateway")
