"""Holds the rules that tell environments apart by the values that a variable has, or may have."""

from __future__ import annotations

import posixpath
from collections import Counter
from collections.abc import Mapping

from archlint.importers.selection.candidates import Candidates, RuleMatches
from archlint.importers.selection.environments import (
    PRODUCTION,
    WantedEnvironment,
    distance,
    is_shared,
    kind_of,
    names_environment,
    read_path,
)
from archlint.importers.selection.evidence import RestrictedToEnvironments
from archlint.knowledge.words import word_set

Values = Mapping[str, str]
"""The value of one variable, by the path of each root that sets it."""


def other_environments(candidates: Candidates[str]) -> RuleMatches[str]:
    """Yield each Terraform root module that a variable assigns to another environment, with that environment's name.

    A variable counts if sibling roots set it to production and to another standard environment, as with `env = "prod"`
    and `env = "dev"`. For a root of the wanted environment, the value is recorded instead.
    """
    layout = candidates.layout
    for variable, value_by_root in _variables_of_neighbours(candidates):
        production_root = _root_of_production(value_by_root)
        if production_root is None or not any(map(layout.wanted.matches, value_by_root.values())):
            continue
        for path, value in value_by_root.items():
            if path in candidates.set_aside or layout.is_wanted(path) or is_shared(value):
                continue
            if layout.wanted.matches(value):
                candidates.environments.setdefault(path, value)
            # A generic variable such as `name` only counts if the root has mostly the same resources as production.
            elif names_environment(variable) or not candidates.evidence.differ(path, production_root):
                yield path, value


def without_production(candidates: Candidates[RestrictedToEnvironments]) -> RuleMatches[RestrictedToEnvironments]:
    """Yield each stack or values file that doesn't allow production, with its closest allowed environment.

    A custom name may mean production, unless another stack lists it alongside production.
    """
    layout = candidates.layout
    if layout.wanted.kind != PRODUCTION:  # `nonprod` may mean any other environment
        return
    with_production = [stack for stack in candidates.left if any(map(layout.wanted.matches, stack.environments))]
    known_stages = word_set("allowed stage").union(*(stack.environments for stack in with_production))
    for stack in candidates.left:
        is_named_by_user = layout.folder != "" and layout.folder in (stack.path, posixpath.dirname(stack.path))
        if stack in with_production or is_named_by_user or layout.is_wanted(stack.path):
            continue
        standard_names = list(filter(_is_usual_environment, stack.environments))
        custom_names = set(stack.environments).difference(standard_names)
        if standard_names and custom_names <= known_stages:
            yield stack, min(standard_names, key=lambda name: distance(WantedEnvironment(name).kind))


def _is_usual_environment(name: str) -> bool:
    label = read_path(name).label
    return label is not None and label.is_usual and label.is_certain


def _variables_of_neighbours(candidates: Candidates[str]) -> list[tuple[str, Values]]:
    """Return each variable of the roots in one folder, with its values."""
    variables_of = candidates.evidence.variables
    if variables_of is None:
        return []
    paths = [*candidates.left, *candidates.set_aside]
    neighbours = Counter(map(posixpath.dirname, paths))
    values: dict[tuple[str, str], dict[str, str]] = {}
    for path in paths:
        folder = posixpath.dirname(path)
        if neighbours[folder] > 1:
            for variable, value in variables_of(path).items():
                values.setdefault((folder, variable), {})[path] = value
    return [(variable, by_root) for (_, variable), by_root in values.items()]


def _root_of_production(values: Values) -> str | None:
    """Return the root whose value is production, if another root has another usual environment; else None."""
    if all(kind_of(value.lower()) in (None, PRODUCTION) for value in values.values()):
        return None
    return next((path for path, value in values.items() if WantedEnvironment(value).kind == PRODUCTION), None)
