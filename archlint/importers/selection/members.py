"""Holds the rules that tell apart several environments within one root module, template or cluster."""

from __future__ import annotations

import posixpath
from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence

from archlint.importers.selection.candidates import Candidates
from archlint.importers.selection.environments import (
    PRODUCTION,
    EnvironmentLabel,
    WantedEnvironment,
    is_holder,
    names_environment,
    read_path,
    stage_beside,
    stage_of_file,
    words_of,
)
from archlint.importers.selection.evidence import Member


def beside_production(candidates: Candidates[Member]) -> Iterator[tuple[Member, str]]:
    """Yield each resource, module or object of another environment, with that environment's name.

    One sign is enough, such as the name `staging_db` next to `prod_db`. But this only applies if a running member
    belongs to production or to the wanted environment.
    """
    wanted = candidates.layout.wanted
    labels = dict[Member, EnvironmentLabel]()
    running: dict[str, EnvironmentLabel] = {}
    for siblings in _siblings(candidates.left):
        module_label = next((labels[member] for member in siblings[0].line[1:] if member in labels), None)
        is_in_other_environment = module_label is not None and module_label.kind != wanted.kind
        for member, label in zip(siblings, _labels(siblings, wanted), strict=True):
            if label and not is_in_other_environment and not candidates.layout.is_stated(member.path):
                labels[member] = label
            if member.runs and (label := labels.get(member, module_label)):
                running[label.kind] = label
    if wanted.kind in running:
        candidates.layout.inventory.taken[running[wanted.kind].name] = None
    if not running.keys().isdisjoint((PRODUCTION, wanted.kind)):
        yield from ((member, label.name) for member, label in labels.items() if label.kind != wanted.kind)


def own_environments(candidates: Candidates[Member]) -> Iterator[tuple[Member, str]]:
    """Yield the running members with two signs of another environment, and members named after them.

    For example, `web-dev-hpa` belongs to `web-dev`. No neighbour in production is needed.
    """
    layout = candidates.layout
    excluded = set(candidates.set_aside)
    running = {other_member for member in candidates.left if member.runs for other_member in member.line}
    for siblings in _siblings([*candidates.left, *candidates.set_aside]):
        labels = {
            other_member: _label_by_two_signs(other_member, siblings, layout.wanted)
            for other_member in siblings
            if other_member in running
        }
        # The names that other members may extend. A bare environment name, such as `dev`, is too general.
        leaders = {words_of(member.name) for member in siblings if labels.get(member) or member in excluded}
        leaders = {words for words in leaders if read_path("-".join(words)).rest}
        for member in siblings:
            if not excluded.isdisjoint(member.line):
                continue
            words = words_of(member.name)
            name_label = read_path(member.name).label
            is_named_after_leader = name_label and any(words[:length] in leaders for length in range(2, len(words) + 1))
            label = labels.get(member)
            if label is None and is_named_after_leader:
                label = name_label
            if label is None:
                continue
            folder_label = read_path(layout.top_of(member.path)).label
            if label.kind == layout.wanted.kind:
                if label.kind != PRODUCTION:
                    candidates.environments[member] = label.name
            elif folder_label is None or folder_label.kind != label.kind:
                excluded.add(member)
                yield member, label.name


def _siblings(members: Iterable[Member]) -> Iterable[list[Member]]:
    """Return the members grouped by the module that holds them."""
    groups: dict[Member | None, list[Member]] = {}
    for member in members:
        groups.setdefault(member.outer, []).append(member)
    return groups.values()


def _label_by_two_signs(
    member: Member, siblings: Sequence[Member], wanted: WantedEnvironment
) -> EnvironmentLabel | None:
    """Return the environment that at least two signs show for a member, or None.

    One sign must be its name or its file, because tags and inputs may come from the default of a variable.
    """
    file = posixpath.basename(member.path)
    name_label = read_path(member.name).label or read_path(member.key).label
    is_stage = stage_of_file(file) and not read_path(file).rest
    explicit = [
        label
        for label in (name_label, _label_from_file_name(file), read_path(file).label if is_stage else None)
        if label
    ]
    if not explicit:
        return None
    declared = (read_path(text).label for key, text in (*member.inputs, *member.tags()) if names_environment(key))
    declared_kinds = {label.kind for label in declared if label}
    # A file name such as `environment-dev.tf` counts twice, so it is enough by itself.
    signs = Counter([*declared_kinds, *(label.kind for label in (*explicit, _label_from_file_name(file)) if label)])
    if name_label and stage_beside(member.name, (sibling.name for sibling in siblings if sibling.sort == member.sort)):
        signs[name_label.kind] += 1
    fitting = (label for label in explicit if wanted.kind not in declared_kinds or label.kind == wanted.kind)
    return next((label for label in fitting if signs[label.kind] > 1), None)


def _labels(members: Sequence[Member], wanted: WantedEnvironment) -> list[EnvironmentLabel | None]:
    """Return each member's environment by its strongest sign: its inputs, key, name, or file.

    Tags alone are no sign, because they are often copied from an example.
    """
    files = [posixpath.basename(member.path) for member in members]
    by_file = _labels_from_twins(
        members, lambda member: posixpath.basename(member.path), lambda member: member.sort, wanted
    )
    file_labels = {file: label for file, label in zip(files, by_file, strict=True) if label}
    signs = (
        [_label_from_inputs(member, wanted) for member in members],
        _labels_from_twins(members, lambda member: member.key, lambda member: (member.sort, member.name), wanted),
        _labels_from_twins(members, lambda member: member.name, lambda member: member.sort, wanted),
        [file_labels.get(file) or _label_from_file_name(file) for file in files],
    )
    return [next(filter(None, labels), None) for labels in zip(*signs, strict=True)]


def _label_from_inputs(member: Member, wanted: WantedEnvironment) -> EnvironmentLabel | None:
    """Return the environment that an input such as `environment = "dev"` gives a member, or None."""
    for name, text in member.inputs:
        reading = read_path(text)
        label = reading.label
        if label is None and wanted.matches(text):
            label = EnvironmentLabel(wanted.kind, wanted.name, is_certain=True)
        elif label is None or not label.is_usual or (reading.rest and not label.is_certain):
            continue
        name_label = read_path(f"{member.name}-{member.key}").label
        # A `stage` or `workspace` may be that of a gateway or a tool, so the name must repeat it.
        if any(map(is_holder, words_of(name))) or (name_label is not None and name_label.kind == label.kind):
            return label
    return None


def _labels_from_twins(
    members: Sequence[Member],
    name_of: Callable[[Member], str],
    sort_of: Callable[[Member], Hashable],
    wanted: WantedEnvironment,
) -> list[EnvironmentLabel | None]:
    """Return each member's environment if it has a twin, as `staging_files` next to `prod_files` of the same sort."""
    readings = [read_path(name_of(member)) for member in members]
    labelled = {index: (reading.label, reading.rest) for index, reading in enumerate(readings) if reading.label}
    kinds: dict[Hashable, set[str]] = {}
    for index, (label, rest) in labelled.items():
        kinds.setdefault((sort_of(members[index]), rest), set()).add(label.kind)
    labels: list[EnvironmentLabel | None] = [None] * len(members)
    for index, (label, rest) in labelled.items():
        twins = kinds[sort_of(members[index]), rest]
        if len(twins) > 1 and not twins.isdisjoint((PRODUCTION, wanted.kind)):
            labels[index] = label
    return labels


def _label_from_file_name(name: str) -> EnvironmentLabel | None:
    """Return the environment of a file such as `environment-dev.tf`, or None. `ci.tf` and `local.tf` need a twin."""
    reading = read_path(name)
    other_words = [word for words in reading.rest for word in words]
    if other_words and all(word.startswith("env") and is_holder(word) for word in other_words):
        return reading.label
    return None
