"""The rules that take one of several: of files of values or variables, of stages, and of applications."""

from __future__ import annotations

import posixpath

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import Label, read_path
from archlint.importers.selection.evidence import Alternative, Deployer
from archlint.importers.selection.layout import Layout


def not_chosen(among: Candidates[Alternative]) -> Found[Alternative]:
    """The likeliest come first. If one is needed and none is wanted, one that shows no other environment is taken."""
    layout = among.layout
    labels = {option: read_path(layout.name_of(option.path)).label for option in among.left}
    fitting = [option for option in labels if layout.is_wanted(option.path)]
    fitting += [option for option, label in labels.items() if option.is_needed and label is None]
    fitting += [option for option, label in labels.items() if option.is_needed and label and not label.is_certain]
    for option, label in labels.items():
        has_own_name = option.is_needed and len(labels) > 1 and not layout.is_stated(option.path)
        name = label.name if label else posixpath.basename(option.path).partition(".")[0] if has_own_name else ""
        if option not in fitting[:1]:
            yield option, name
        elif label is None and layout.wanted.is_named_by(layout.name_of(option.path)):
            among.environments[option] = layout.wanted.name
        elif name and not (label and label.is_usual and not layout.is_wanted(option.path)):  # `dev-portal` is none
            among.environments[option] = name


def stage_of_targets(layout: Layout, deployer: Deployer) -> str | None:
    stages = list(map(layout.stage_of, deployer.folders))
    return stages[0] if stages and all(stages) else None


def other_deployers(among: Candidates[Deployer]) -> Found[Deployer]:
    """One file or generator may deploy several environments. A name alone shows one only next to its twin.

    So does a path of Flux, which applies to its own cluster only: `apps/dev` there is a namespace of production.
    """
    layout, wanted = among.layout, among.layout.wanted
    given = read_path(layout.folder).label
    twins: dict[object, dict[Deployer, Label | None]] = {}
    for deployer in among.left:
        if not any(map(layout.is_stated, (deployer.path, *deployer.folders))):
            named = read_path(deployer.name)
            twins.setdefault(named.rest, {})[deployer] = _hinted(deployer) or named.label
    for labels in twins.values():
        has_twins = len({label and label.name for label in labels.values()}) > 1
        fitting = (
            own for own in labels.values() if own and (wanted.matches(own.name) or (given and given.kind == own.kind))
        )
        best = min((label.name for label in fitting), key=wanted.rank, default=None)
        for deployer, label in labels.items():
            if label and label.name != best and (has_twins or (deployer.is_of_argo and _hinted(deployer))):
                yield deployer, label.name
            elif best and has_twins:
                among.environments[deployer] = best


def _hinted(deployer: Deployer) -> Label | None:
    return next((label for hint in deployer.hints if (label := read_path(hint).label) and label.is_certain), None)
