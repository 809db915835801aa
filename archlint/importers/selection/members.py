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
    running_environments: dict[str, EnvironmentLabel] = {}
    for siblings in _siblings(candidates.left):
        _, *enclosing_modules = siblings[0].line
        module_label = next((labels[module] for module in enclosing_modules if module in labels), None)
        is_module_excluded = module_label is not None and module_label.kind != wanted.kind
        for member, label in zip(siblings, _labels(siblings, wanted), strict=True):
            if label and not is_module_excluded and not candidates.layout.is_stated(member.path):
                labels[member] = label
            effective_label = labels.get(member, module_label)
            if member.runs and effective_label:
                running_environments[effective_label.kind] = effective_label
    if wanted.kind in running_environments:
        environments_read = candidates.layout.inventory.taken
        environments_read[running_environments[wanted.kind].name] = None
    if not running_environments.keys().isdisjoint((PRODUCTION, wanted.kind)):
        yield from ((member, label.name) for member, label in labels.items() if label.kind != wanted.kind)


def own_environments(candidates: Candidates[Member]) -> Iterator[tuple[Member, str]]:
    """Yield the running members with two signs of another environment, and members named after them.

    For example, `web-dev-hpa` belongs to `web-dev`. No neighbour in production is needed.
    """
    layout = candidates.layout
    excluded = set(candidates.set_aside)
    # A member's `line` is itself and the modules around it. A module runs if anything in it does.
    running = {other_member for member in candidates.left if member.runs for other_member in member.line}
    for siblings in _siblings([*candidates.left, *candidates.set_aside]):
        labels = {
            other_member: _label_by_two_signs(other_member, siblings, layout.wanted)
            for other_member in siblings
            if other_member in running
        }
        # The names that other members may extend. A bare environment name, such as `dev`, is too general.
        name_prefixes = {words_of(member.name) for member in siblings if labels.get(member) or member in excluded}
        name_prefixes = {words for words in name_prefixes if read_path("-".join(words)).rest}
        for member in siblings:
            if not excluded.isdisjoint(member.line):
                continue
            label = labels.get(member) or _label_if_name_extends(member, name_prefixes)
            if label is None:
                continue
            searched_folder_label = read_path(layout.top_of(member.path)).label
            if label.kind == layout.wanted.kind:
                if label.kind != PRODUCTION:
                    candidates.environments[member] = label.name
            elif searched_folder_label is None or searched_folder_label.kind != label.kind:
                excluded.add(member)
                yield member, label.name


def _label_if_name_extends(member: Member, prefixes: set[tuple[str, ...]]) -> EnvironmentLabel | None:
    """Return the environment in a member's name if its first two or more words are one of the prefixes, or None."""
    words = words_of(member.name)
    label = read_path(member.name).label
    if label and any(words[:length] in prefixes for length in range(2, len(words) + 1)):
        return label
    return None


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
    is_stage_file = stage_of_file(file) and not read_path(file).rest  # such as `staging.tf`
    stage_file_label = read_path(file).label if is_stage_file else None
    environment_file_label = _label_from_file_name(file)  # such as `environment-dev.tf`
    explicit = [label for label in (name_label, environment_file_label, stage_file_label) if label]
    if not explicit:
        return None

    declared_kinds = _environments_in_inputs_and_tags(member)
    signs = Counter(label.kind for label in explicit)
    signs.update(declared_kinds)
    if environment_file_label:  # it counts twice, so it is enough by itself
        signs[environment_file_label.kind] += 1
    names_of_same_type = (sibling.name for sibling in siblings if sibling.sort == member.sort)
    if name_label and stage_beside(member.name, names_of_same_type):  # `web-dev` next to `web`
        signs[name_label.kind] += 1

    for label in explicit:
        is_contradicted = wanted.kind in declared_kinds and label.kind != wanted.kind
        if signs[label.kind] >= 2 and not is_contradicted:
            return label
    return None


def _environments_in_inputs_and_tags(member: Member) -> set[str]:
    """Return the environments that a resource's inputs and tags name, as in `env = "dev"`."""
    labels = (read_path(text).label for key, text in (*member.inputs, *member.tags()) if names_environment(key))
    return {label.kind for label in labels if label}


def _labels(members: Sequence[Member], wanted: WantedEnvironment) -> list[EnvironmentLabel | None]:
    """Return each member's environment by its strongest sign: its inputs, key, name, or file.

    Tags alone are no sign, because they are often copied from an example.
    """
    files = [posixpath.basename(member.path) for member in members]
    file_twins = _labels_from_twins(
        members,
        name_of=lambda member: posixpath.basename(member.path),
        sort_of=lambda member: member.sort,
        wanted=wanted,
    )
    # A label that one member gets from its file applies to all members of that file.
    file_labels = {file: label for file, label in zip(files, file_twins, strict=True) if label}

    by_inputs = [_label_from_inputs(member, wanted) for member in members]
    by_key = _labels_from_twins(members, lambda member: member.key, lambda member: (member.sort, member.name), wanted)
    by_name = _labels_from_twins(members, lambda member: member.name, lambda member: member.sort, wanted)
    by_file = [file_labels.get(file) or _label_from_file_name(file) for file in files]
    signs = zip(by_inputs, by_key, by_name, by_file, strict=True)
    return [of_inputs or of_key or of_name or of_file for of_inputs, of_key, of_name, of_file in signs]


def _label_from_inputs(member: Member, wanted: WantedEnvironment) -> EnvironmentLabel | None:
    """Return the environment that an input such as `environment = "dev"` gives a member, or None."""
    for name, text in member.inputs:
        reading = read_path(text)
        label = reading.label
        if label is None:
            if not wanted.matches(text):
                continue
            label = EnvironmentLabel(wanted.kind, wanted.name, is_certain=True)  # a custom name from `--env`
        else:
            may_name_a_component = bool(reading.rest) and not label.is_certain  # such as `dev-portal`
            if not label.is_usual or may_name_a_component:
                continue
        name_label = read_path(f"{member.name}-{member.key}").label
        is_clearly_environment_input = any(map(is_holder, words_of(name)))
        # A `stage` or `workspace` may be that of a gateway or a tool, so the member's name must repeat its value.
        is_repeated_in_name = name_label is not None and name_label.kind == label.kind
        if is_clearly_environment_input or is_repeated_in_name:
            return label
    return None


def _labels_from_twins(
    members: Sequence[Member],
    name_of: Callable[[Member], str],
    sort_of: Callable[[Member], Hashable],
    wanted: WantedEnvironment,
) -> list[EnvironmentLabel | None]:
    """Return for each member the environment in its name if it has a twin, or else None.

    Twins have the same type (`sort_of`), and names that differ only in the environment, like `staging_files` and
    `prod_files`. One of them must be for production or the wanted environment.
    """
    parsed_names = [read_path(name_of(member)) for member in members]
    labelled = {index: (parsed.label, parsed.rest) for index, parsed in enumerate(parsed_names) if parsed.label}
    environments_by_group: dict[Hashable, set[str]] = {}
    for index, (label, other_words) in labelled.items():
        environments_by_group.setdefault((sort_of(members[index]), other_words), set()).add(label.kind)
    labels: list[EnvironmentLabel | None] = [None] * len(members)
    for index, (label, other_words) in labelled.items():
        environments = environments_by_group[sort_of(members[index]), other_words]
        if len(environments) > 1 and not environments.isdisjoint((PRODUCTION, wanted.kind)):
            labels[index] = label
    return labels


def _label_from_file_name(name: str) -> EnvironmentLabel | None:
    """Return the environment of a file such as `environment-dev.tf`, or None. `ci.tf` and `local.tf` need a twin."""
    reading = read_path(name)
    other_words = [word for words in reading.rest for word in words]
    if other_words and all(word.startswith("env") and is_holder(word) for word in other_words):
        return reading.label
    return None
