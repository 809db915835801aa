"""Finds which findings rest on an estimate or a default, and where the values of a finding come from.

Checks do not have to name their inputs for this. The checks that fired run again without the assumed values. A finding
that is then gone, or milder, rests on these values. If neither run shows on which of them, the checks run without one
field at a time.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import cache, cached_property

from msgspec.structs import replace

from archlint.analysis.formulas.graph import postorder
from archlint.common.phrases import listed
from archlint.engine.findings.places import concrete_path, route_of
from archlint.engine.registry.registry import is_built_in
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.readings import lowered_for_guess
from archlint.manifest.field_paths import format_route
from archlint.manifest.origins import ValueOrigin, imported_origin, origins_of
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at
from archlint.plugin import ERROR, INFO, WARNING, Element, Evaluation, Finding, Related, Trait
lazy from archlint.system.elements import Component, System

Identity = tuple[str, str, str]
"""The code of a check, a system and the route of a subject. It is the same in both runs."""
_ValueWithOrigin = tuple["System", ValueOrigin]
"""A system, and the origin of one of its values."""
FieldGroup = tuple[str | int, bool, bool]
"""Assumed values that are removed together: their key, and whether they are estimates or common defaults."""
_MAX_NAMED_VALUES = 3
"""How many values a message names."""


class Origins:
    """The origins of the values of all systems of a run."""

    def __init__(self, systems: Iterable[System]) -> None:
        self._connected = cache(_upstream_and_downstream)
        self._by_system = {system: origins_of(system.document) for system in systems}
        self._assumed_by_holder: dict[tuple[System, Path], list[_ValueWithOrigin]] = defaultdict(list)
        for system, origins in self._by_system.items():
            for origin in origins.values():
                if origin.is_assumed:
                    self._assumed_by_holder[system, _holder_path(origin.path)].append((system, origin))

    @property
    def assumed(self) -> Mapping[System, list[Path]]:
        """Return the paths of the values that are estimates or defaults, by system."""
        return self._assumed_paths(group=None)

    def _assumed_paths(self, group: FieldGroup | None) -> Mapping[System, list[Path]]:
        """Return the paths of the assumed values of a group, or of all groups, by system."""
        paths: dict[System, list[Path]] = defaultdict(list)
        for (system, _), values in self._assumed_by_holder.items():
            if origins := [origin for _, origin in values if group is None or _group_of(origin) == group]:
                paths[system] += [origin.path for origin in origins]
                paths[system] += _default_retry_policies(origins, system)
        return paths

    @cached_property
    def guessed(self) -> Mapping[System, list[Path]]:
        """Return the paths of the links that only a permission or shared configuration suggests, by system."""
        return self._inferred_links(lambda origin: origin.is_guess)

    @cached_property
    def unconfirmed(self) -> Mapping[System, list[Path]]:
        """Return the paths of the guessed links, and of the calls that only an address suggests, by system."""
        return self._inferred_links(lambda origin: origin.may_not_exist)

    def _inferred_links(self, is_wanted: Callable[[ValueOrigin], bool]) -> Mapping[System, list[Path]]:
        links = {
            system: [path for path, origin in system.inferred_links.items() if is_wanted(origin)]
            for system in self._by_system
        }
        return {system: paths for system, paths in links.items() if paths}

    def annotate_findings(
        self,
        outcomes: Outcomes,
        without_assumed: Callable[[set[str]], Outcomes | None],
        without_values: Callable[[set[str], Mapping[System, list[Path]]], Outcomes | None],
    ) -> Outcomes:
        """Return the outcomes with the origins of each finding's values, and with the assumptions that it rests on.

        `without_assumed` runs the checks of some codes without the assumed values, or returns None if it cannot.
        `without_values` does the same for only some of them.
        Findings of one check and system that rest on a common default become one finding.
        """
        codes = {raised.check.code for raised in outcomes.raised if not isinstance(raised.subject, Evaluation)}
        second_outcomes = without_assumed(codes) if self._assumed_by_holder and codes else None
        second_run = None if second_outcomes is None else _SecondRun(second_outcomes)

        @cache
        def run_without(code: str, group: FieldGroup) -> _SecondRun | None:
            rerun = without_values({code}, self._assumed_paths(group))
            return None if rerun is None else _SecondRun(rerun)

        annotated: list[Raised] = []
        first_index: dict[tuple[System, str], int] = {}
        for raised in outcomes.raised:
            current, is_common = self._annotate(raised, second_run, run_without)
            if is_common:
                system_and_code = (current.subject.system, current.check.code)
                if system_and_code in first_index:
                    index = first_index[system_and_code]
                    annotated[index] = _add_related(annotated[index], current.finding)
                    continue
                first_index[system_and_code] = len(annotated)
            annotated.append(current)
        return replace(outcomes, raised=annotated)

    def _annotate(self, raised: Raised, second_run: _SecondRun | None, run_without: _RunWithout) -> tuple[Raised, bool]:
        """Return the finding with its origins and assumptions, and whether it depends on a common default.

        Only defaults on the finding's own component count. Nearly every system has such a finding, so it is lowered to
        info.
        """
        values = list(dict.fromkeys(self._values_at_places(raised.finding)))
        assumed = [(system, origin) for system, origin in values if origin.is_assumed]
        if isinstance(raised.subject, Evaluation):
            return raised, False  # it is about this run's coverage, so it depends on no value

        # The second run had no assumed values, so a finding that it lacks depends on some.
        if second_run is not None and not second_run.has(raised):
            assumed = self._assumptions_behind(raised, values, second_run, run_without)
            raised = _lower_if_estimate_meets_default(raised, assumed)
        elif second_run is not None:
            # The finding holds without assumptions, so only name one at its own field, and never for an error.
            path = concrete_path(raised.finding.at, raised.finding.field)
            assumed = [
                (system, origin) for system, origin in assumed if origin.path == path and raised.severity <= WARNING
            ]

        distinct = dict.fromkeys([*assumed, *values])
        origins = tuple((_value_route(system, origin), origin.text) for system, origin in distinct)
        if not origins:
            return raised, False

        finding = raised.finding
        if assumed:
            finding = replace(finding, assumes=_describe_assumptions(assumed, finding))
        is_common = _has_own_common_default(raised, assumed)
        if is_common:
            finding = replace(finding, severity=INFO)
        return replace(raised, finding=finding, origins=origins), is_common

    def _assumptions_behind(
        self, raised: Raised, values: list[_ValueWithOrigin], second_run: _SecondRun, run_without: _RunWithout
    ) -> list[_ValueWithOrigin]:
        """Return the estimates and defaults that a finding depends on. `values` are those at its own places."""
        assumed_here = [(system, origin) for system, origin in values if origin.is_assumed]
        known_paths = [origin.path for _, origin in values if not origin.is_assumed]
        # Search nearby for the fields that the check missed without assumptions, unless they are known here.
        missed = {need for need in second_run.needs(raised) if not any(_is_field(path, need) for path in known_paths)}
        by_distance = list(self._values_by_distance(raised))
        assumed = list(dict.fromkeys([*_needed_values(by_distance, missed), *assumed_here]))
        return assumed or _decisive_values(raised, by_distance, run_without)

    def _values_at_places(self, finding: Finding) -> Iterator[_ValueWithOrigin]:
        """Yield the values with a known origin at the finding's field, at its `clears` and at its related places."""
        places = [(finding.at, finding.field), *((clear.at or finding.at, clear.field) for clear in finding.clears)]
        for element, field in [*places, *((related.at, related.field) for related in finding.related)]:
            if not field:
                continue
            path = concrete_path(element, field)
            origins = self._by_system.get(element.system, {})
            overlapping = [
                origin
                for value_path, origin in origins.items()
                if value_path[: len(path)] == path or path[: len(value_path)] == value_path
            ]
            for origin in overlapping:
                yield element.system, origin
            if not overlapping and (imported := imported_origin(element.system.document, path)):
                yield element.system, imported

    def _values_by_distance(self, raised: Raised) -> Iterator[list[_ValueWithOrigin]]:
        """Yield lists of assumed values: first of the finding's elements, then of their neighbours, and so on.

        The last list has all assumed values of the finding's system.
        """
        finding = raised.finding
        ring: list[Element] = [raised.subject, finding.at, *finding.concerns, *(other.at for other in finding.related)]
        seen: set[Element] = set()
        connected = self._connected(raised.subject.system)
        while ring := [element for element in dict.fromkeys(ring) if element not in seen]:
            seen.update(ring)
            holders = dict.fromkeys((element.system, _holder_path(element.path)) for element in ring)
            yield [value for holder in holders for value in self._assumed_by_holder.get(holder, ())]
            ring = [
                other for element in ring for other in _neighbours(element) if (other.component or other) in connected
            ]
        yield [
            value
            for (system, _), values in self._assumed_by_holder.items()
            if system is finding.at.system
            for value in values
        ]


class _SecondRun:
    """The outcomes of the checks without the assumed values."""

    def __init__(self, outcomes: Outcomes) -> None:
        self._findings: dict[tuple[str, ...], list[Raised]] = defaultdict(list)
        for raised in outcomes.raised:
            self._findings[raised.identity].append(raised)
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
            for other in self._findings.get(raised.identity, ())
        )

    def needs(self, raised: Raised) -> set[str]:
        """Return the fields that the finding's check missed on the same subject in this run."""
        return self._needs.get(_identity(raised.check.code, raised.subject), set())


_RunWithout = Callable[[str, FieldGroup], _SecondRun | None]
"""Runs the check of a code without one group of values. Returns None if it cannot."""


def _assumes_default(raised: Raised) -> bool:
    """Return whether the finding depends on a default that its check supplied."""
    if Trait.ASSUMED_DEFAULT in (*raised.check.traits, *raised.finding.traits):
        return True
    if is_built_in(raised.check):
        return False
    # In a plugin or a rule, this prefix stands for the trait.
    return raised.finding.assumes.startswith("the default")


def _lower_if_estimate_meets_default(raised: Raised, assumed: list[_ValueWithOrigin]) -> Raised:
    """Lower the finding to info if it compares an estimate with a default, because neither value is known."""
    estimate = next((origin for _, origin in assumed if origin.is_estimate), None)
    if estimate is not None and _assumes_default(raised):
        return lowered_for_guess(raised, without_guess=None, guess=estimate.path)
    return raised


def _has_own_common_default(raised: Raised, assumed: list[_ValueWithOrigin]) -> bool:
    """Return whether an assumed value on the finding's own component is a default that nearly everyone keeps."""
    components = {(element.system, _holder_path(element.path)) for element in (raised.subject, raised.finding.at)}
    return any(origin.is_common and (system, _holder_path(origin.path)) in components for system, origin in assumed)


def _needed_values(by_distance: list[list[_ValueWithOrigin]], needs: set[str]) -> Iterator[_ValueWithOrigin]:
    """Yield the nearest values for each field that the check missed in the second run."""
    for need in sorted(needs):
        searched = by_distance[:1] if need == "nodes" else by_distance  # a neighbour's node count is irrelevant
        for values in searched:
            matches = [(system, origin) for system, origin in values if _is_field(origin.path, need)]
            if matches:
                yield from matches
                break


def _decisive_values(
    raised: Raised, by_distance: list[list[_ValueWithOrigin]], run_without: _RunWithout
) -> list[_ValueWithOrigin]:
    """Return the nearest values without which the finding is gone or milder, or else the nearest of all."""
    nearest = next(filter(None, by_distance), [])
    if not is_built_in(raised.check):
        # A plugin's check isn't rerun for each value. Use the fields that its finding mentions.
        return _nearest_matches(by_distance, lambda origin: _mentions_field(raised.finding, origin.path)) or nearest
    # Values are removed group by group. With a single group, a rerun would show nothing new.
    if len({_group_of(origin) for values in by_distance for _, origin in values}) == 1:
        return nearest

    def is_decisive(origin: ValueOrigin) -> bool:
        run = run_without(raised.check.code, _group_of(origin))
        return run is not None and not run.has(raised)

    # A common default lowers the finding to information, so being near is not enough for it.
    return (
        _nearest_matches(by_distance, is_decisive)
        or _nearest_matches(by_distance, lambda origin: not origin.is_common)
        or nearest
    )


def _nearest_matches(
    by_distance: list[list[_ValueWithOrigin]], matches: Callable[[ValueOrigin], bool]
) -> list[_ValueWithOrigin]:
    """Return the matching values of the nearest group that has any."""
    for group in by_distance:
        if values := [(system, origin) for system, origin in group if matches(origin)]:
            return values
    return []


def _group_of(origin: ValueOrigin) -> FieldGroup:
    """Return the key shared by assumed values that are removed together, to test whether a finding needs them."""
    key = "retries" if "retries" in origin.path else origin.path[-1]  # a retry policy is removed whole
    return key, origin.is_estimate, origin.is_common


def _default_retry_policies(origins: list[ValueOrigin], system: System) -> Iterator[Path]:
    """Yield the paths of the retry policies that consist only of defaults.

    They must be removed whole: an empty policy would still say that the call is retried.
    """
    defaults = [origin.path for origin in origins if origin.is_default]
    for path in defaults:
        if path[-2:] != ("retries", "attempts"):
            continue
        policy = path[:-1]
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
    """Return the system's components, everything upstream or downstream of them, and the flows that reach them.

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
    """Return whether the value at `path` is, or is part of, the field. A flow's `peak` counts as `load.peak`."""
    keys = ".".join(step for step in path[len(_holder_path(path)) :] if isinstance(step, str))
    contains_field = f".{field}." in f".{keys}."
    is_end_of_field = f".{field}".endswith(f".{keys}")
    return contains_field or is_end_of_field


def _value_route(system: System, origin: ValueOrigin) -> str:
    return format_route(origin.path, system.document.data, system.ordinals)


def _short_route(value: _ValueWithOrigin, finding: Finding) -> str:
    """Return the route of a value, relative to the finding's call, consumer or component if it belongs to that."""
    system, origin = value
    route = _value_route(system, origin)
    element_path = concrete_path(finding.at, "")
    if system is not finding.at.system:
        return route
    for holder in (element_path, _holder_path(element_path)):
        if holder and origin.path[: len(holder)] == holder:
            return route.removeprefix(f"{format_route(holder, system.document.data, system.ordinals)}.")
    return route


def _describe_origin(origin: ValueOrigin) -> str:
    """Return "an estimated value", or a phrase such as "HikariCP's default"."""
    if origin.is_estimate:
        return "an estimated value"
    return f"{origin.default_of}'s default" if origin.default_of else f"the {origin.title}"


def _describe_assumptions(assumed: list[_ValueWithOrigin], finding: Finding) -> str:
    """Return a phrase that lists the assumed values.

    Example: "an estimated value for `flows.buy.peak` and HikariCP's default for `calls[db].pool.size`".
    """
    # If the finding's own `timeout` is listed, leave out `calls[other].timeout`.
    endings_in_other_items = tuple(f"].{_short_route(value, finding)}" for value in assumed)
    assumed = [value for value in assumed if not _short_route(value, finding).endswith(endings_in_other_items)]
    phrases = [
        f"{_describe_origin(origin)} for `{_short_route((system, origin), finding)}`"
        for system, origin in assumed[:_MAX_NAMED_VALUES]
    ]
    if len(assumed) > _MAX_NAMED_VALUES:
        phrases.append(f"{len(assumed) - _MAX_NAMED_VALUES} more")
    return listed(phrases)


def _mentions_field(finding: Finding, path: Path) -> bool:
    """Return whether the formula or message has the last word of the field: "surge" for `deploy.max_surge`."""
    words = re.findall(r"[a-z0-9]+", f"{finding.formula} {finding.message}")
    return str(path[-1]).rpartition("_")[2] in words
