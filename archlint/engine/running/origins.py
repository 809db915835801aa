"""Which findings rest on an estimate or a default, and where the figures of a finding are from.

No check has to name its inputs for that. The checks that fired run again without the assumed figures: what they do not
find again, or only as milder, rests on these.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, cached_property
from typing import TYPE_CHECKING

from archlint.analysis.formulas.graph import postorder
from archlint.engine.places import concrete_path, route_of
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.manifest.origins import COMMON, FigureOrigin, imported_origin, origins_of
from archlint.manifest.routes import format_route
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at
from archlint.plugin import ERROR, INFO, WARNING, Element, Evaluation, Finding, Related
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.system.elements import Component, System

Identity = tuple[str, str, str]
"""A check, a system and the route of a subject: the same in both runs."""
Placed = tuple["System", FigureOrigin]
_NAMED = 3
"""Figures that a message names."""


class Origins:
    """The origins of the figures of all systems of a run."""

    def __init__(self, systems: Iterable[System]) -> None:
        self._in_line = cache(_in_line_with)
        self._stated = {system: origins_of(system.document) for system in systems}
        self._by_holder: dict[tuple[System, Path], list[Placed]] = defaultdict(list)
        for system, origins in self._stated.items():
            for origin in origins.values():
                if origin.is_assumed:
                    self._by_holder[system, _holder(origin.path)].append((system, origin))

    @property
    def assumed(self) -> Mapping[System, list[Path]]:
        """The figures that nobody has read or measured."""
        paths: dict[System, list[Path]] = defaultdict(list)
        for (system, _), origins in self._by_holder.items():
            paths[system] += [origin.path for _, origin in origins]
            paths[system] += _retried_by_default([origin for _, origin in origins], system)
        return paths

    @cached_property
    def guessed(self) -> Mapping[System, list[Path]]:
        """The calls that may not exist."""
        paths = {system: [at[:-1] for at in own if own[at].is_guess] for system, own in self._stated.items()}
        return {system: own for system, own in paths.items() if own}

    def marked(self, outcomes: Outcomes, without_assumed: Callable[[set[str]], Outcomes | None]) -> Outcomes:
        """`without_assumed` runs the checks of some codes on the other figures alone, where that can be done."""
        codes = {raised.check.code for raised in outcomes.raised if not isinstance(raised.subject, Evaluation)}
        second = without_assumed(codes) if self._by_holder and codes else None
        firm = None if second is None else _SecondRun(second)
        marked: list[Raised] = []
        first: dict[tuple[System, str], int] = {}
        for raised in outcomes.raised:
            own, is_common = self._marked(raised, firm)
            at = first.setdefault((own.subject.system, own.check.code), len(marked)) if is_common else len(marked)
            if at < len(marked):
                marked[at] = _also(marked[at], own.finding)
            else:
                marked.append(own)
        return replace(outcomes, raised=marked)

    def _marked(self, raised: Raised, firm: _SecondRun | None) -> tuple[Raised, bool]:
        """With whether it rests on a common default of its own component: nearly every system has that finding."""
        named = list(dict.fromkeys(self._at_places_of(raised.finding)))
        assumed = [placed for placed in named if placed[1].is_assumed]
        if isinstance(raised.subject, Evaluation):
            return raised, False  # it is about the checks of this run, and no figure
        finding = raised.finding
        if firm is not None and not firm.has(raised):
            # A figure that is read at the place of the finding is not looked for among strangers.
            read = [placed[1].path for placed in named if not placed[1].is_assumed]
            needs = {need for need in firm.needs(raised) if not any(_is_field(path, need) for path in read)}
            assumed = self._decisive(raised, assumed, needs)
            if finding.assumes.startswith("the default") and any(_is_estimate(origin) for _, origin in assumed):
                finding = replace(finding, severity=INFO)  # an estimate against a default: neither side is known
        elif firm is not None:
            own = concrete_path(raised.finding.at, raised.finding.field)
            assumed = [placed for placed in assumed if placed[1].path == own and raised.severity <= WARNING]
        shown = tuple((_route(placed), placed[1].text) for placed in dict.fromkeys([*assumed, *named]))
        finding = replace(finding, assumes=_in_words(assumed, finding)) if assumed else finding
        about = {(element.system, _holder(element.path)) for element in (raised.subject, finding.at)}
        is_common = any(origin.is_common and (system, _holder(origin.path)) in about for system, origin in assumed)
        finding = replace(finding, severity=INFO) if is_common else finding
        return replace(raised, finding=finding, origins=shown) if shown else raised, is_common

    def _at_places_of(self, finding: Finding) -> Iterator[Placed]:
        places = [(finding.at, finding.field), *((clear.at or finding.at, clear.field) for clear in finding.clears)]
        for element, field in [*places, *((related.at, related.field) for related in finding.related)]:
            if not field:
                continue
            path, stated = concrete_path(element, field), self._stated.get(element.system, {})
            below = [origin for at, origin in stated.items() if at[: len(path)] == path or path[: len(at)] == at]
            imported = None if below else imported_origin(element.system.document, path)
            yield from ((element.system, origin) for origin in ([imported] if imported else below))

    def _decisive(self, raised: Raised, named: list[Placed], needs: set[str]) -> list[Placed]:
        """The nearest assumed figures that the check asked for in the second run; else those that it names itself."""
        rings = list(self._by_distance(raised))
        found: list[Placed] = []
        for need in sorted(needs):
            near = rings[:1] if need == "nodes" else rings  # those of a neighbour decide nothing here
            matches = ([placed for placed in ring if _is_field(placed[1].path, need)] for ring in near)
            found += next(filter(None, matches), [])
        nearest = next(filter(None, rings), [])
        words = f"{raised.finding.formula} {raised.finding.message}"
        in_words = ([placed for placed in ring if _is_named_in(placed[1].path, words)] for ring in rings)
        return list(dict.fromkeys([*found, *named])) or next(filter(None, in_words), nearest)

    def _by_distance(self, raised: Raised) -> Iterator[list[Placed]]:
        """The assumed figures of what the finding is about, then of the neighbours of that, and so on."""
        finding = raised.finding
        ring: list[Element] = [raised.subject, finding.at, *finding.concerns, *(other.at for other in finding.related)]
        seen: set[Element] = set()
        in_line = self._in_line(raised.subject.system)
        while ring := [element for element in dict.fromkeys(ring) if element not in seen]:
            seen.update(ring)
            holders = dict.fromkeys((element.system, _holder(element.path)) for element in ring)
            yield [placed for holder in holders for placed in self._by_holder.get(holder, ())]
            ring = [
                other for element in ring for other in _neighbours(element) if (other.component or other) in in_line
            ]
        yield [
            placed for (system, _), held in self._by_holder.items() if system is finding.at.system for placed in held
        ]


class _SecondRun:
    """What the checks say without the assumed figures."""

    def __init__(self, outcomes: Outcomes) -> None:
        self._found: dict[tuple[Identity, str], list[Raised]] = defaultdict(list)
        for raised in outcomes.raised:
            self._found[_identity(raised.check.code, raised.subject), raised.finding.key].append(raised)
        self._needs: dict[Identity, set[str]] = defaultdict(set)
        for (code, fields), elements in outcomes.unknown.items():
            for element in elements:
                self._needs[_identity(code, element)].update(fields)

    def has(self, raised: Raised) -> bool:
        """Whether it found the same, as sure; and of an error, whether it is one again."""
        first = raised.finding
        return any(
            (other.severity == ERROR or raised.severity < ERROR)
            and (other.finding.unstated, other.finding.assumes) == (first.unstated, first.assumes)
            for other in self._found.get((_identity(raised.check.code, raised.subject), first.key), ())
        )

    def needs(self, raised: Raised) -> set[str]:
        return self._needs.get(_identity(raised.check.code, raised.subject), set())


def _retried_by_default(origins: list[FigureOrigin], system: System) -> Iterator[Path]:
    """The policies that consist of defaults. An empty one would still say that the call is retried."""
    defaults = [origin.path for origin in origins if origin.text.startswith("default")]
    for policy in (path[:-1] for path in defaults if path[-2:] == ("retries", "attempts")):
        stated = value_at(system.document.data, policy)
        if isinstance(stated, dict) and all((*policy, key) in defaults for key in stated):
            yield policy


def _also(raised: Raised, other: Finding) -> Raised:
    related = (*raised.finding.related, Related(other.at, other.summary or other.message, other.field))
    return replace(raised, finding=replace(raised.finding, related=related))


def _identity(code: str, subject: Element) -> Identity:
    return code, subject.system.name, route_of(subject)


def _is_estimate(origin: FigureOrigin) -> bool:
    return origin.text.startswith("estimated")


def _holder(path: Path) -> Path:
    return path[:1] if path[:1] == ("system",) else path[:2]


def _in_line_with(system: System) -> set[Element]:
    """Its own parts, what leads to them and what they lead to: not what else its callers and its targets have."""
    own = system.components.values()
    below = postorder(own, lambda one: (target for edge in one.outgoing for target in edge.targets))
    above = postorder(own, lambda one: (edge.source for edge in one.incoming))
    return {*below, *above, *system.flows.values(), *(flow for one in above for flow in one.entered_by)}


def _neighbours(element: Element) -> Iterator[Element]:
    component: Component | None = element.component or getattr(element, "entry", None)
    if component is not None:
        yield from (component, *component.entered_by)
        yield from (target for edge in component.outgoing for target in edge.targets)
        yield from (edge.source for edge in component.incoming)


def _is_field(path: Path, field: str) -> bool:
    """`load.peak` is also the `peak` of a flow."""
    keys = ".".join(step for step in path[len(_holder(path)) :] if isinstance(step, str))
    return f".{field}." in f".{keys}." or f".{field}".endswith(f".{keys}")


def _is_named_in(path: Path, words: str) -> bool:
    """`deploy.max_surge` by its last word: `most instances + deploy surge`."""
    return str(path[-1]).rpartition("_")[2] in re.findall(r"[a-z0-9]+", words)


def _route(placed: Placed) -> str:
    system, origin = placed
    return format_route(origin.path, system.document.data, system.ordinals)


def _short_route(placed: Placed, finding: Finding) -> str:
    """The field alone where it is of the call, consumer or component that the finding is about."""
    system, origin = placed
    route, own = _route(placed), concrete_path(finding.at, "")
    for holder in (own, _holder(own)) if system is finding.at.system else ():
        if holder and origin.path[: len(holder)] == holder:
            return route.removeprefix(f"{format_route(holder, system.document.data, system.ordinals)}.")
    return route


def _in_words(assumed: list[Placed], finding: Finding) -> str:
    """`an estimate of flows.buy.peak and the default of HikariCP for calls[db].pool.size`

    A field of the finding's own call or consumer stands for the same field of the others.
    """
    fields = tuple(f"].{_short_route(placed, finding)}" for placed in assumed)
    assumed = [placed for placed in assumed if not _short_route(placed, finding).endswith(fields)]
    words = [
        f"an estimate of {_short_route(placed, finding)}"
        if _is_estimate(placed[1])
        else f"the {placed[1].text.partition(', ')[0].removesuffix(COMMON)} for {_short_route(placed, finding)}"
        for placed in assumed[:_NAMED]
    ]
    if len(assumed) > _NAMED:
        words.append(f"{len(assumed) - _NAMED} more")
    return " and ".join(filter(None, (", ".join(words[:-1]), words[-1])))
