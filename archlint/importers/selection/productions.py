"""Finds a repository's productions: its regions and clusters, of which one import reads only the first."""

from __future__ import annotations

import posixpath
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.files.inventory import Contents, Entry, Productions, UnreadProductions, Variant
from archlint.importers.selection.environments import (
    PRODUCTION,
    WantedEnvironment,
    distance,
    is_place,
    is_shared,
    kind_of,
    production_of,
    read_path,
    stage_in,
    words_of,
)
from archlint.importers.selection.given_values import given_files_choose_production
from archlint.importers.selection.record import Choice, Inventory
from archlint.importers.selection.rules import CONFIGURED

Twin = tuple[str, str]
"""The path of something that was read, and the path of a copy that was dropped for it."""

_CHART = "Helm chart"
_COPY_RULES = ("repeated-root", "same-workloads")
_CUSTOM_NAME_RULES = ("other-cluster", "other-alternative", "copied-root")
_OTHER_CLUSTER_RULES = ("left-by-flux", "applied-elsewhere", "no-application")


def add_productions(contents: Contents, inventory: Inventory, twins: Iterable[Twin]) -> Contents:
    """Return the contents with a list of the repository's production environments, read or not.

    If the user has already chosen one, through `--env` or values files, mark the contents as chosen instead.
    """
    choice = inventory.choice
    if choice.production:
        return replace(contents, environments=(choice.production,), is_chosen=True)
    requested = choice.environment
    productions = _find_productions(contents, inventory, twins)
    if contents.is_production:
        contents = replace(contents, unread_copies=tuple(_unnamed_copies(contents, inventory, productions)))
    # The configuration lists the productions, and its list replaces those that were found.
    if requested and choice.further_environments:
        listed = Productions(requested, choice.further_environments)
        unread = _unread_of_list(listed, productions)
        return replace(contents, productions=(listed,), is_chosen=True, unread_productions=unread)
    # `--env` names a production that wasn't read. The caller uses the list to import again.
    if requested and requested not in WantedEnvironment().spellings and productions.has_further(requested):
        return replace(contents, productions=(productions,))
    if given_files_choose_production(inventory):
        return replace(contents, environments=inventory.environments_read(productions.others), is_chosen=True)
    if requested and _is_chosen_by(requested, productions, contents, inventory):
        read = inventory.environments_read(productions.others)
        unread = _unread_folders(requested, productions)
        return replace(contents, environments=read, is_chosen=True, unread_productions=unread)
    # Nothing was chosen, so report the first production as read, and the rest as other environments.
    read = (productions.first,) if productions.first and productions.others else contents.environments
    others = tuple(dict.fromkeys((*productions.others, *contents.other_environments)))
    unread = _unread(_unread_names(productions, inventory), productions.first) if contents.is_production else ()
    return replace(
        contents, environments=read, other_environments=others, productions=(productions,), unread_productions=unread
    )


def _is_chosen_by(requested: str, productions: Productions, contents: Contents, inventory: Inventory) -> bool:
    """Return whether the requested name selects what was read, and so deselects the other productions."""
    if requested == productions.first:
        return True
    # Next to `prod-eu` and `prod-us`, a plain `production` chooses neither.
    if requested in WantedEnvironment().spellings:
        return False
    if not contents.is_production or not productions.others or requested in inventory.taken:
        return True
    # Any name with `prod` in it reads the first production, even a misspelt one. `prod-eu` may also fit two clusters.
    wanted = WantedEnvironment(requested)
    read_names = (*inventory.taken, *(entry.path for entry in contents.of("deploys")))
    return any(map(wanted.is_named_by, read_names)) and not any(map(wanted.is_named_by, productions.others))


def _unread(names: Sequence[str], read: str) -> tuple[UnreadProductions, ...]:
    return (UnreadProductions(tuple(names), read),) if names else ()


def _unnamed_copies(contents: Contents, inventory: Inventory, productions: Productions) -> Iterator[str]:
    """Yield the charts that were skipped as copies of another chart, and belong to no named environment."""
    # An overlay that repeats a chart is usually another way to install the same system, so it doesn't count.
    charts = {entry.path for entry in contents.of("deploys") if entry.form == _CHART}
    for entry in contents.entries:
        if entry.rule != "repeated-root" or entry.form != _CHART:
            continue
        is_named = production_of(entry.path, productions.others) or any(map(is_stage, entry.path.split("/")))
        if not is_named and not charts.isdisjoint(inventory.originals.get(entry.path, ())):
            yield entry.path


def _unread_of_list(listed: Productions, found: Productions) -> tuple[UnreadProductions, ...]:
    """Return the productions that an audit leaves out of the configuration's list, of which it reads the first."""
    # A team may list `staging` to have the gate check it. Any custom name counts as a production.
    names = [name for name in listed.others if distance(WantedEnvironment(name).kind) <= 1]
    # A plain `production` stands for both `prod-eu` and `prod-us`.
    if listed.first in WantedEnvironment().spellings and found.others and listed.first != found.first:
        return _unread(list(dict.fromkeys((*found.others, *names))), found.first)
    return _unread(names, listed.first)


def _unread_names(productions: Productions, inventory: Inventory) -> list[str]:
    """Return the values of `--env` that read what a run without it leaves out."""
    # `prod-us` alone would read only one of the variants `shop/prod-us` and `store/prod-us`.
    of_variants = {variant.environment for variant in productions.variants}
    names = [name for name in productions.others if name not in of_variants]
    names += [variant.name for variant in productions.variants]
    # Next to `values-prod-eu.yaml`, `values-eu.yaml` is a layer of that environment.
    environments = (*inventory.taken, *inventory.passed_over)
    for region in sorted(inventory.unread_regions):
        if not any(map(WantedEnvironment(region).is_named_by, environments)):
            names.append(region)
    return names


def _unread_folders(requested: str, productions: Productions) -> tuple[UnreadProductions, ...]:
    """Return the variants that a chosen production leaves out: `store/prod-us` if `prod-us` has read only `shop`."""
    first = productions.first
    if not _is_production(requested) or not first or _has_environment_word(first):
        return ()
    names = [f"{folder}/{requested}" for folder in productions.others if not _has_environment_word(folder)]
    return _unread(names, f"{first}/{requested}")


def may_name_production(name: str, contents: Contents) -> bool:
    """Return whether a custom name such as `bern` or `shop/prod-us` may be one of several productions.

    `contents` were read for that name, which alone doesn't show whether it is a production or a stage.
    """
    if _has_environment_word(name.partition("/")[0]):
        return False
    has_copy = any(entry.rule in _COPY_RULES for entry in contents.entries)
    return has_copy or not all(map(is_stage, contents.other_environments))


def is_among(name: str, productions: Productions) -> bool:
    """Return whether a name is one of several productions, or such a folder with an environment: `shop/prod-eu`."""
    folder, _, environment = name.partition("/")
    is_variant = folder in productions.names and _is_production(environment)
    return bool(productions.others) and (name in productions.names or is_variant)


def _find_productions(contents: Contents, inventory: Inventory, twins: Iterable[Twin]) -> Productions:
    """Return the production that was read, and the others.

    These are environments named for production, clusters without a stage's name, and copies of a folder or file.
    """
    deployed = [entry.path for entry in contents.of("deploys")]
    originals_and_copies = _names_of_copies(contents, inventory, twins, deployed)
    excluded_paths = [entry.path for entry in contents.listed if entry.rule == CONFIGURED and entry.role != "deploys"]
    all_names = {
        *_named_for_production(contents, inventory, deployed),
        *(entry.environment for entry in contents.listed if _is_unnamed_production(entry, inventory)),
        *_next_to_custom_name(contents, inventory),
        *(copy for _, copy in originals_and_copies),
    }
    excluded_by_user = {production_of(path, all_names) for path in excluded_paths}
    others = all_names - excluded_by_user

    # Prefer a name that distinguishes the production that was read: `prod-eu` or `bern` before a plain `prod`.
    read_names = sorted(
        inventory.taken, key=lambda name: (not _is_sibling(name, others, contents), bool(kind_of(name)), name)
    )
    candidates = (*(first for first, _ in originals_and_copies), *read_names)
    first = next((name for name in candidates if name not in others), "")
    copy_names = {name for pair in originals_and_copies for name in pair} & {first, *others}
    return Productions(first, tuple(sorted(others)), variants=tuple(_variants(copy_names, others, inventory)))


def _names_of_copies(
    contents: Contents, inventory: Inventory, twins: Iterable[Twin], deployed: Sequence[str]
) -> list[tuple[str, str]]:
    """Return pairs such as `("oslo", "bern")`: the production of a path that was read, and that of its skipped copy.

    `twins` are known pairs of such paths. The names come from the folder or file name in which two paths differ.
    """
    copies = [entry.path for entry in contents.entries if entry.rule in _COPY_RULES]
    path_pairs = [
        (original, copy) for copy in copies for original in _likely_original(copy, deployed, inventory.originals)
    ]
    from_folders = [_twin_folders(original, copy) for original, copy in dict.fromkeys((*twins, *path_pairs))]
    from_files = [_twin_files(original, copy) for original, copy in path_pairs]
    return [names for names in (*from_folders, *from_files) if names]


def _variants(folders: Iterable[str], other_productions: Collection[str], inventory: Inventory) -> Iterator[Variant]:
    """Yield each pair of a custom-named folder and another production that it has files for, like `shop/prod-us`.

    Such a pair needs its own import: `shop` alone is read with its first values, such as those for `prod-eu`, and
    `prod-us` alone leaves `shop` out.
    """
    unread = [
        (path, name)
        for path, name in inventory.passed_over_paths
        if name in other_productions and _has_environment_word(name)
    ]
    for folder in sorted(folders):
        if _has_environment_word(folder):
            continue
        wanted_folder = WantedEnvironment(folder)
        environments = {name for path, name in unread if wanted_folder.is_named_by(path)}
        for environment in sorted(environments):
            yield Variant(folder, environment)


def choose_production(choice: Choice, name: str, names: Sequence[str]) -> Choice:
    """Return a choice that reads only the production `name`. A custom-named cluster still gets production's values."""
    environment = name if choice.further_environments or _has_environment_word(name) else None
    folder, _, rest = name.partition("/")
    # A variant such as `shop/prod-us` is a folder plus an environment. `prod/eu-west-1` is just one name.
    if _has_environment_word(rest) and not _has_environment_word(folder):
        name, environment = folder, rest
        # The environment already chooses between names such as `prod-eu` and `prod-us`.
        names = [other_name for other_name in names if not _has_environment_word(other_name)]
    others = tuple(other_name for other_name in names if other_name != name)
    return replace(choice, environment=environment, production=name, other_productions=others)


def _has_environment_word(name: str) -> bool:
    """Return whether a name has a usual word for an environment, as `prod-eu` has and `bern` has not."""
    return any(map(kind_of, words_of(name)))


def _is_sibling(name: str, others: Collection[str], contents: Contents) -> bool:
    """Return whether a folder of this name is next to the folder of another production."""
    names_by_parent: dict[str, set[str]] = {}
    if others:
        for entry in contents.entries:
            steps = entry.path.split("/")
            for index, step in enumerate(steps):
                if step == name or step in others:
                    names_by_parent.setdefault("/".join(steps[:index]), set()).add(step)
    return any(name in folders and len(folders) > 1 for folders in names_by_parent.values())


def _named_for_production(contents: Contents, inventory: Inventory, deployed: Sequence[str]) -> Iterator[str]:
    """Yield the names of the unread environments and clusters that are named for production."""
    for name in inventory.passed_over:
        # A plain `prod` that is also read was only passed over for another file of the same production.
        if not _is_production(name):
            continue
        is_read_as_well = name in WantedEnvironment().spellings and name in inventory.taken
        if not is_read_as_well:
            yield name
    # Clusters that Flux or Argo CD don't apply here were skipped without a name, so take it from their paths.
    read_names = {label.name for path in deployed if (label := read_path(path).label)}
    if not read_names:
        return
    for entry in contents.entries:
        if entry.rule not in _OTHER_CLUSTER_RULES:
            continue
        label = read_path(entry.path).label
        if label is None or label.name in read_names:
            continue
        if label.kind == PRODUCTION and label.is_certain:
            yield label.name


def _is_unnamed_production(entry: Entry, inventory: Inventory) -> bool:
    """Return whether a skipped entry with a custom name is another production.

    Next to `envs/prod`, `envs/training` is only a stage. A cluster or a region is a production.
    """
    if entry.rule not in _CUSTOM_NAME_RULES or is_stage(entry.environment):
        return False
    is_cluster = f"/clusters/{entry.environment}/" in f"/{entry.path}/"
    if is_cluster or all(map(is_place, words_of(entry.environment))):
        return True
    was_named_production_read = any(map(_is_production, inventory.taken))
    return not was_named_production_read


def _next_to_custom_name(contents: Contents, inventory: Inventory) -> Iterator[str]:
    """Yield `oslo` if `overlays/oslo` was skipped for `overlays/bern`, even if another part has a `prod`."""
    custom_names = [name for name in inventory.taken if not _has_environment_word(name) and not is_stage(name)]
    skipped = {entry.environment for entry in contents.entries if entry.rule == "other-cluster"}
    for name in skipped:
        if not is_stage(name) and any(_is_sibling(read, [name], contents) for read in custom_names):
            yield name


def _likely_original(copy: str, deployed: Sequence[str], originals: Mapping[str, Sequence[str]]) -> list[str]:
    """Return the path that a copy most likely repeats, in a list, or an empty list.

    It is the deployed path that differs in one folder, else its known original if that is next to it, or else the same
    file name in a sibling folder.
    """
    known_originals = originals.get(copy)
    if known_originals:  # only a root that shares workloads with the copy can be its original
        deployed = [path for path in deployed if any(f"{path}/".startswith(f"{root}/") for root in known_originals)]
    for path in deployed:
        if _twin_folders(path, copy):
            return [path]
    if known_originals and posixpath.dirname(known_originals[0]) == posixpath.dirname(copy):
        return [known_originals[0]]
    name = posixpath.basename(copy)
    for path in deployed:
        sibling = posixpath.join(posixpath.dirname(path), name)
        if _twin_folders(sibling, copy):
            return [sibling]
    return []


def _twin_folders(first: str, copy: str) -> tuple[str, str] | None:
    """Return the one pair of folders in which two paths differ, or None unless both are productions.

    For `oslo/web.yaml` and `bern/web.yaml`, these are `oslo` and `bern`.
    """
    if first.count("/") != copy.count("/"):
        return None
    step_pairs = zip(first.split("/"), copy.split("/"), strict=True)
    differing = [(step, copy_step) for step, copy_step in step_pairs if step != copy_step]
    if len(differing) != 1:
        return None
    read, dropped = differing[0]
    for name in (read, dropped):
        if "." in name or is_shared(name) or is_stage(name):
            return None
    # Next to `prod`, a folder such as `training` is only a stage. One named after a region is a production.
    is_other_stage = _is_production(read) and not _is_production(dropped) and not all(map(is_place, words_of(dropped)))
    return None if is_other_stage else (read, dropped)


def _twin_files(first: str, copy: str) -> tuple[str, str] | None:
    """Return the productions that two files in one folder are named after, or None unless they differ in one word.

    For `shop-prod-oslo.yaml` and `shop-prod-bern.yaml`, these are `prod-oslo` and `prod-bern`.
    """
    words = words_of(posixpath.basename(first))
    copy_words = words_of(posixpath.basename(copy))
    are_neighbours = posixpath.dirname(first) == posixpath.dirname(copy) and "." in posixpath.basename(copy)
    if not are_neighbours or len(words) != len(copy_words):
        return None
    differing_indexes = [place for place, word in enumerate(words) if word != copy_words[place]]
    if len(differing_indexes) != 1:
        return None
    # Pair the differing word with the word before it, then with the word after it.
    for start in (max(differing_indexes[0] - 1, 0), differing_indexes[0]):
        read = "-".join(words[start : start + 2])
        dropped = "-".join(copy_words[start : start + 2])
        if _is_production(read) and _is_production(dropped):
            return read, dropped
    return None


def _is_production(name: str) -> bool:
    return WantedEnvironment(name).kind == PRODUCTION and not is_stage(name)


def is_stage(name: str) -> bool:
    """Return whether a name shows an environment other than production."""
    return bool(stage_in(name)) or any(kind_of(word) not in (None, PRODUCTION) for word in words_of(name))
