"""Holds the rules that choose one of several files of values or variables, stages, or applications."""

from __future__ import annotations

import posixpath

from archlint.importers.selection.candidates import Candidates, RuleMatches
from archlint.importers.selection.environments import EnvironmentLabel, read_path
from archlint.importers.selection.evidence import Alternative, Deployer
from archlint.importers.selection.layout import Layout


def not_chosen(candidates: Candidates[Alternative]) -> RuleMatches[Alternative]:
    """Choose one alternative, and yield each of the others with its environment's name.

    The candidates must be sorted with the likeliest first. If a choice is required and none is for the wanted
    environment, fall back to one that doesn't clearly name another environment.
    """
    layout = candidates.layout
    labels = {option: read_path(layout.name_of(option.path)).label for option in candidates.left}
    fitting = [option for option in labels if layout.is_wanted(option.path)]
    fitting += [option for option, label in labels.items() if option.is_needed and label is None]
    fitting += [option for option, label in labels.items() if option.is_needed and label and not label.is_certain]
    chosen = fitting[0] if fitting else None
    for option, label in labels.items():
        uses_file_name = option.is_needed and len(labels) > 1 and not layout.is_stated(option.path)
        name = ""
        if label:
            name = label.name
        elif uses_file_name:
            name = posixpath.basename(option.path).partition(".")[0]

        if option is not chosen:
            yield option, name
        elif label is None and layout.wanted.is_named_by(layout.name_of(option.path)):
            candidates.environments[option] = layout.wanted.name
        elif name:
            # A fallback such as `dev-portal` names a component, not an environment.
            names_component = label and label.is_usual and not layout.is_wanted(option.path)
            if not names_component:
                candidates.environments[option] = name


def stage_of_targets(layout: Layout, deployer: Deployer) -> str | None:
    """Return the stage of a deployer's first folder if all its folders have a stage, or else None."""
    stages = list(map(layout.stage_of, deployer.folders))
    return stages[0] if stages and all(stages) else None


def other_deployers(candidates: Candidates[Deployer]) -> RuleMatches[Deployer]:
    """Yield the deployers of other environments, each with the environment's name.

    One file or generator may deploy several environments. A deployer's name only counts if it has a twin: another
    deployer whose name differs only in the environment. The same goes for a Flux path, because Flux applies it only to
    its own cluster, where `apps/dev` is a production namespace.
    """
    layout = candidates.layout
    wanted = candidates.layout.wanted
    folder_label = read_path(layout.folder).label
    twins: dict[object, dict[Deployer, EnvironmentLabel | None]] = {}
    for deployer in candidates.left:
        if not any(map(layout.is_stated, (deployer.path, *deployer.folders))):
            parsed = read_path(deployer.name)
            twins.setdefault(parsed.rest, {})[deployer] = _label_from_hints(deployer) or parsed.label
    for labels in twins.values():
        has_twins = len({label and label.name for label in labels.values()}) > 1
        wanted_labels = (
            label
            for label in labels.values()
            if label and (wanted.matches(label.name) or (folder_label and folder_label.kind == label.kind))
        )
        chosen_environment = min((label.name for label in wanted_labels), key=wanted.rank, default=None)
        for deployer, label in labels.items():
            if (
                label
                and label.name != chosen_environment
                and (has_twins or (deployer.is_of_argo and _label_from_hints(deployer)))
            ):
                yield deployer, label.name
            elif chosen_environment and has_twins:
                candidates.environments[deployer] = chosen_environment


def _label_from_hints(deployer: Deployer) -> EnvironmentLabel | None:
    """Return the first certain environment label among a deployer's hints, or None."""
    return next((label for hint in deployer.hints if (label := read_path(hint).label) and label.is_certain), None)
