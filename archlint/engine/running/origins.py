"""Finds which findings rest on an estimate or a default, and where the figures of a finding come from.

Checks do not have to name their inputs for this. The checks that fired run again without the assumed figures. A finding
that is then gone, or milder, rests on these figures.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, cached_property
from typing import TYPE_CHECKING

from archlint.analysis.formulas.graph import postorder
from archlint.engine.findings.places import concrete_path, route_of
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.readings import lowered_for_guess
from archlint.manifest.origins import FigureOrigin, imported_origin, origins_of
from archlint.manifest.routes import format_route
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at
from archlint.phrases import listed
from archlint.plugin import ERROR, INFO, WARNING, Element, Evaluation, Finding, Related
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.system.elements import Component, System

Identity = tuple[str, str, str]
"""The code of a check, a system and the route of a subject. It is the same in both runs."""
Figure = tuple["System", FigureOrigin]
"""A system, and the origin of one of its figures."""
_MAX_NAMED_FIGURES = 3
"""How many figures a message names."""


class Origins:
    """The origins of the figures of all systems of a run."""

    def __init__(self, systems: Iterable[System]) -> None:
        self._connected = cache(_upstream_and_downstream)
        self._by_system = {system: origins_of(system.document) for system in systems}
        self._by_holder: dict[tuple[System, Path], list[Figure]] = defaultdict(list)
        for system, origins in self._by_system.items():
            for origin in origins.values():
                if origin.is_assumed:
                    self._by_holder[system, _holder_path(origin.path)].append((system, origin))

    @property
    def assumed(self) -> Mapping[System, list[Path]]:
        """Return the paths of the figures that are estimates or defaults, by system."""
        paths: dict[System, list[Path]] = defaultdict(list)
        for (system, _), origins in self._by_holder.items():
            paths[system] += [origin.path for _, origin in origins]
            paths[system] += _default_retry_policies([origin for _, origin in origins], system)
        return paths

    @cached_property
    def guessed(self) -> Mapping[System, list[Path]]:
        """Return the paths of the calls that are guesses and may not exist, by system."""
        paths = {
            system: [path[:-1] for path in origins if origins[path].is_guess]
            for system, origins in self._by_system.items()
        }
        return {system: calls for system, calls in paths.items() if calls}

    def annotate_findings(self, outcomes: Outcomes, without_assumed: Callable[[set[str]], Outcomes | None]) -> Outcomes:
        """Return the outcomes with the origins of each finding's figures, and with the assumptions that it rests on.

        `without_assumed` runs the checks of some codes without the assumed figures, or returns None if it cannot.
        Findings of one check and system that rest on a common default become one finding.
        """
        codes = {raised.check.code for raised in outcomes.raised if not isinstance(raised.subject, Evaluation)}
        second_outcomes = without_assumed(codes) if self._by_holder and codes else None
        second_run = None if second_outcomes is None else _SecondRun(second_outcomes)
        annotated: list[Raised] = []
        first_index: dict[tuple[System, str], int] = {}
        for raised in outcomes.raised:
            current, is_common = self._annotate(raised, second_run)
            index = (
                first_index.setdefault((current.subject.system, current.check.code), len(annotated))
                if is_common
                else len(annotated)
            )
            if index < len(annotated):
                annotated[index] = _add_related(annotated[index], current.finding)
            else:
                annotated.append(current)
        return replace(outcomes, raised=annotated)

    def _annotate(self, raised: Raised, second_run: _SecondRun | None) -> tuple[Raised, bool]:
        """Return the finding with its origins and assumptions, and whether it rests on a common default.

        Such a default must be of the finding's own component. Nearly every system has that finding, so it becomes info.
        """
        figures = list(dict.fromkeys(self._figures_at_places(raised.finding)))
        assumed = [figure for figure in figures if figure[1].is_assumed]
        if isinstance(raised.subject, Evaluation):
            return raised, False  # it is about the checks of this run, and no figure
        finding = raised.finding
        if second_run is not None and not second_run.has(raised):
            # A figure that is read at the place of the finding is not looked for among strangers.
            read_paths = [figure[1].path for figure in figures if not figure[1].is_assumed]
            needs = {need for need in second_run.needs(raised) if not any(_is_field(path, need) for path in read_paths)}
            assumed = self._decisive_figures(raised, assumed, needs)
            estimate = next((origin for _, origin in assumed if origin.is_estimate), None)
            if finding.assumes.startswith("the default") and estimate is not None:
                raised = lowered_for_guess(raised, None, estimate.path)  # against a default: neither side is known
                finding = raised.finding
        elif second_run is not None:
            finding_path = concrete_path(raised.finding.at, raised.finding.field)
            assumed = [figure for figure in assumed if figure[1].path == finding_path and raised.severity <= WARNING]
        origins = tuple((_figure_route(figure), figure[1].text) for figure in dict.fromkeys([*assumed, *figures]))
        finding = replace(finding, assumes=_describe_assumptions(assumed, finding)) if assumed else finding
        holders = {(element.system, _holder_path(element.path)) for element in (raised.subject, finding.at)}
        is_common = any(
            origin.is_common and (system, _holder_path(origin.path)) in holders for system, origin in assumed
        )
        finding = replace(finding, severity=INFO) if is_common else finding
        return replace(raised, finding=finding, origins=origins) if origins else raised, is_common

    def _figures_at_places(self, finding: Finding) -> Iterator[Figure]:
        """Yield the figures with a known origin at the finding's field, at its `clears` and at its related places."""
        places = [(finding.at, finding.field), *((clear.at or finding.at, clear.field) for clear in finding.clears)]
        for element, field in [*places, *((related.at, related.field) for related in finding.related)]:
            if not field:
                continue
            path, origins = concrete_path(element, field), self._by_system.get(element.system, {})
            overlapping = [
                origin
                for figure_path, origin in origins.items()
                if figure_path[: len(path)] == path or path[: len(figure_path)] == figure_path
            ]
            imported = None if overlapping else imported_origin(element.system.document, path)
            yield from ((element.system, origin) for origin in ([imported] if imported else overlapping))

    def _decisive_figures(self, raised: Raised, named: list[Figure], needs: set[str]) -> list[Figure]:
        """Return the assumed figures that a finding most likely rests on.

        These are the nearest figures that the check missed in the second run, and the figures in `named`. Without any,
        they are the nearest that its formula or message mentions, or else the nearest of all.
        """
        rings = list(self._figures_by_distance(raised))
        figures: list[Figure] = []
        for need in sorted(needs):
            searched_rings = rings[:1] if need == "nodes" else rings  # those of a neighbour decide nothing here
            matches = ([figure for figure in ring if _is_field(figure[1].path, need)] for ring in searched_rings)
            figures += next(filter(None, matches), [])
        nearest = next(filter(None, rings), [])
        words = f"{raised.finding.formula} {raised.finding.message}"
        mentioned = ([figure for figure in ring if _is_named_in(figure[1].path, words)] for ring in rings)
        return list(dict.fromkeys([*figures, *named])) or next(filter(None, mentioned), nearest)

    def _figures_by_distance(self, raised: Raised) -> Iterator[list[Figure]]:
        """Yield lists of assumed figures: first of the finding's elements, then of their neighbours, and so on.

        The last list has all assumed figures of the finding's system.
        """
        finding = raised.finding
        ring: list[Element] = [raised.subject, finding.at, *finding.concerns, *(other.at for other in finding.related)]
        seen: set[Element] = set()
        connected = self._connected(raised.subject.system)
        while ring := [element for element in dict.fromkeys(ring) if element not in seen]:
            seen.update(ring)
            holders = dict.fromkeys((element.system, _holder_path(element.path)) for element in ring)
            yield [figure for holder in holders for figure in self._by_holder.get(holder, ())]
            ring = [
                other for element in ring for other in _neighbours(element) if (other.component or other) in connected
            ]
        yield [
            figure
            for (system, _), figures in self._by_holder.items()
            if system is finding.at.system
            for figure in figures
        ]


class _SecondRun:
    """The outcomes of the checks without the assumed figures."""

    def __init__(self, outcomes: Outcomes) -> None:
        self._findings: dict[tuple[Identity, str], list[Raised]] = defaultdict(list)
        for raised in outcomes.raised:
            self._findings[_identity(raised.check.code, raised.subject), raised.finding.key].append(raised)
        self._needs: dict[Identity, set[str]] = defaultdict(set)
        for (code, fields), elements in outcomes.unknown.items():
            for element in elements:
                self._needs[_identity(code, element)].update(fields)

    def has(self, raised: Raised) -> bool:
        """Return whether this run has the same finding with the same assumptions. An error must be an error again."""
        original = raised.finding
        return any(
            (other.severity == ERROR or raised.severity < ERROR)
            and (other.finding.unstated, other.finding.assumes) == (original.unstated, original.assumes)
            for other in self._findings.get((_identity(raised.check.code, raised.subject), original.key), ())
        )

    def needs(self, raised: Raised) -> set[str]:
        """Return the fields that the finding's check missed on the same subject in this run."""
        return self._needs.get(_identity(raised.check.code, raised.subject), set())


def _default_retry_policies(origins: list[FigureOrigin], system: System) -> Iterator[Path]:
    """Yield the paths of the retry policies that consist only of defaults.

    They must be removed whole: an empty policy would still say that the call is retried.
    """
    defaults = [origin.path for origin in origins if origin.is_default]
    for policy in (path[:-1] for path in defaults if path[-2:] == ("retries", "attempts")):
        policy_data = value_at(system.document.data, policy)
        if isinstance(policy_data, dict) and all((*policy, key) in defaults for key in policy_data):
            yield policy


def _add_related(raised: Raised, other: Finding) -> Raised:
    """Return the finding with the other finding as one more related place."""
    related = (*raised.finding.related, Related(other.at, other.summary or other.message, other.field))
    return replace(raised, finding=replace(raised.finding, related=related))


def _identity(code: str, subject: Element) -> Identity:
    """Return the key that finds the same check and subject in both runs."""
    return code, subject.system.name, route_of(subject)


def _holder_path(path: Path) -> Path:
    """Return the start of a path that names its component or flow, or the `system` section."""
    return path[:1] if path[:1] == ("system",) else path[:2]


def _upstream_and_downstream(system: System) -> set[Element]:
    """Return the system's components, all that lead to them or that they lead to, and the flows that enter.

    Other dependencies of its callers, and other callers of its targets, are left out.
    """
    components = system.components.values()
    downstream = postorder(
        components, lambda component: (target for edge in component.outgoing for target in edge.targets)
    )
    upstream = postorder(components, lambda component: (edge.source for edge in component.incoming))
    return {
        *downstream,
        *upstream,
        *system.flows.values(),
        *(flow for component in upstream for flow in component.entered_by),
    }


def _neighbours(element: Element) -> Iterator[Element]:
    """Yield the element's component, the flows that enter it, its direct dependencies and its direct dependants."""
    component: Component | None = element.component or getattr(element, "entry", None)
    if component is not None:
        yield from (component, *component.entered_by)
        yield from (target for edge in component.outgoing for target in edge.targets)
        yield from (edge.source for edge in component.incoming)


def _is_field(path: Path, field: str) -> bool:
    """Return whether the figure at `path` is, or is part of, the field. A flow's `peak` counts as `load.peak`."""
    keys = ".".join(step for step in path[len(_holder_path(path)) :] if isinstance(step, str))
    return f".{field}." in f".{keys}." or f".{field}".endswith(f".{keys}")


def _is_named_in(path: Path, text: str) -> bool:
    """Return whether the text has the last word of the path's field: "surge" for `deploy.max_surge`."""
    return str(path[-1]).rpartition("_")[2] in re.findall(r"[a-z0-9]+", text)


def _figure_route(figure: Figure) -> str:
    system, origin = figure
    return format_route(origin.path, system.document.data, system.ordinals)


def _short_route(figure: Figure, finding: Finding) -> str:
    """Return the route of a figure, relative to the finding's call, consumer or component if it belongs to that."""
    system, origin = figure
    route, element_path = _figure_route(figure), concrete_path(finding.at, "")
    for holder in (element_path, _holder_path(element_path)) if system is finding.at.system else ():
        if holder and origin.path[: len(holder)] == holder:
            return route.removeprefix(f"{format_route(holder, system.document.data, system.ordinals)}.")
    return route


def _describe_assumptions(assumed: list[Figure], finding: Finding) -> str:
    """Return a phrase that lists the assumed figures.

    Example: `an estimate of flows.buy.peak and the default of HikariCP for calls[db].pool.size`.
    """
    # If a field of the finding's own call or consumer is listed, leave out the same field of the others.
    fields = tuple(f"].{_short_route(figure, finding)}" for figure in assumed)
    assumed = [figure for figure in assumed if not _short_route(figure, finding).endswith(fields)]
    phrases = [
        f"an estimate of {_short_route(figure, finding)}"
        if figure[1].is_estimate
        else f"the {figure[1].title} for {_short_route(figure, finding)}"
        for figure in assumed[:_MAX_NAMED_FIGURES]
    ]
    if len(assumed) > _MAX_NAMED_FIGURES:
        phrases.append(f"{len(assumed) - _MAX_NAMED_FIGURES} more")
    return listed(phrases)
