"""Groups for a large system that states too few: what is called from one component stays together."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.analysis.formulas.graph import Graph as Calls
from archlint.analysis.formulas.graph import reachable
from archlint.queries.graph import Graph
from archlint.records import replace

FEWEST, MOST = 10, 30
"""Members of a group that is made here. Fewer stay with their caller."""


def with_even_groups(found: Graph) -> Graph:
    """A group with more than half of all components is divided."""
    group, size = Counter(part.group for part in found.parts).most_common(1)[0]
    if size <= len(found.parts) / 2:
        return found
    names = dict.fromkeys(part.name for part in found.parts if part.group == group)
    inner = ((line.source, line.target) for line in found.lines if line.source in names and line.target in names)
    lead = "" if group.endswith(" stated") else f"{group}: "
    new = {member: lead + name for name, members in _clusters(Calls(names, inner)) for member in members}
    return replace(found, parts=tuple(replace(part, group=new.get(part.name, part.group)) for part in found.parts))


def _clusters(calls: Calls[str]) -> Iterator[tuple[str, Sequence[str]]]:
    """Each component counts for the caller that is nearest to an entry."""
    callers = reachable(calls, [name for name in calls if not calls.predecessors(name)])
    for name in calls:  # of a cycle that nothing enters
        if name not in callers:
            callers |= {one: caller for one, caller in reachable(calls, [name]).items() if one not in callers}
    below: dict[str | None, list[str]] = {}
    for name, caller in reversed(callers.items()):
        members = [name, *below.pop(name, ())]
        if len(members) < FEWEST:
            below[caller] = [*members, *below.get(caller, ())]
        else:
            yield from _parts(f"{name} group", members)
    yield from _parts("others", below.get(None, []))


def _parts(name: str, members: Sequence[str]) -> Iterator[tuple[str, Sequence[str]]]:
    count = math.ceil(len(members) / MOST)
    for number in range(count):
        some = members[len(members) * number // count : len(members) * (number + 1) // count]
        yield f"{name} ({number + 1})" if count > 1 else name, some
