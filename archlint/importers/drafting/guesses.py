"""Marks calls that the sources only suggest. `origins` lists them, and no warning rests on one alone."""

from __future__ import annotations

from collections import defaultdict

from archlint.importers.drafting.draft import Draft


def guess_shared_addresses(draft: Draft) -> None:
    """Mark a call as a guess if its address comes only from lines that several programs share.

    Such a line does not show which of them use the address. Workloads of one image are one program. An application's
    own files may confirm the call later.
    """
    images = {program.component: program.image for program in reversed(draft.production.programs) if program.image}
    programs_by_place: dict[tuple[str, str, int], set[str]] = defaultdict(set)
    for (caller, target), places in draft.given_addresses.items():
        for place in places:
            programs_by_place[target, place.file.name, place.start].add(images.get(caller, caller))
    for (caller, target), places in draft.given_addresses.items():
        is_shared = all(len(programs_by_place[target, place.file.name, place.start]) > 1 for place in places)
        if is_shared and (component := draft.find(caller)) is not None:
            for field in ("calls", "depends_on"):
                if any(name == target and item.origin in places for name, item in component.items(field)):
                    component.guess(field, target, "shared configuration")


def guess_routes_of_controllers(draft: Draft) -> None:
    """Mark the calls of a gateway's controller to services as guesses.

    All flows pass the controller, but only some of its routes use a service that its files name.
    """
    for controller in filter(None, map(draft.find, draft.controllers)):
        for name, _ in controller.items("calls"):
            if (target := draft.find(name)) is not None and target.section == "services":
                controller.guess("calls", name, "the configuration of a gateway")
