"""Pairs the environments of two revisions, and says which of them a change touches."""

from __future__ import annotations

import os
from collections.abc import Iterator, Mapping, Sequence
from posixpath import basename

from archlint.engine.findings.results import FileVerdict
from archlint.files.discovery import is_properties_file
from archlint.files.inventory import Contents, EnvironmentPair, Productions, Variant
from archlint.files.revision import Revision
from archlint.gate.diff.lines import ChangedFile
from archlint.gate.file_coverage.unused_files import with_folders
from archlint.gate.result import EnvironmentResult
from archlint.importers.selection.environments import PRODUCTION, production_of, read_path
from archlint.importers.selection.productions import choose_production
from archlint.importers.selection.purposes import purpose_of
from archlint.importers.selection.record import Choice
from archlint.knowledge.words import word_list

_RENAMED_SHARE = 0.5
"""The share of its lines that an environment keeps when it gets another name."""


def pair_environments(default: EnvironmentResult, revision: Revision) -> list[EnvironmentPair]:
    """Return the pairs of base and head environments that `default` hasn't compared.

    In `default`, each revision read its own primary environment. If those differ, a pair with `is_primary` is
    returned to replace that comparison.
    """
    base_inventory = default.base.inventory
    head_inventory = default.head.inventory
    in_base = {productions.manifest: productions for productions in base_inventory.productions}
    removed_manifests = in_base.keys() - {productions.manifest for productions in head_inventory.productions}
    pairs: list[EnvironmentPair] = []
    for head in head_inventory.productions:
        if head.manifest in in_base:
            base = in_base[head.manifest]
        elif len(removed_manifests) == 1:  # take it for a renamed manifest
            base = in_base[min(removed_manifests)]
        else:
            base = head
        if base.others or head.others:
            plain_pairs = list(
                _pairs_of_manifest(base, head, _paths_in(base_inventory), _paths_in(head_inventory), revision)
            )
            pairs += (*plain_pairs, *_pairs_of_variants(base, head, plain_pairs))
    return pairs


def _pairs_of_manifest(
    base: Productions, head: Productions, base_paths: Sequence[str], head_paths: Sequence[str], revision: Revision
) -> Iterator[EnvironmentPair]:
    """Yield the pairs of one manifest's base and head environments: kept, renamed, removed or added.

    The default comparison has paired the primary environment of each revision. That pair is left out if it is right.
    """
    names = _names_of_both(base, head)
    # A folder is listed only while it repeats another one, so a name that is not listed may be there all the same.
    existing_in_base = {*base.names, *(production_of(path, names) for path in base_paths)}
    existing_in_head = {*head.names, *(production_of(path, names) for path in head_paths)}
    added = [name for name in head.names if name and name not in existing_in_base]
    manifests = (base.manifest, head.manifest)
    primary = base.first
    for name in base.names:
        is_primary = name == primary
        successor = name if name in existing_in_head else _successor(name, added, names, revision)
        if successor is None and is_primary and head.first not in base.others:
            successor = head.first  # a new name in first place is taken for a rename
        added = [other for other in added if other != successor]
        if is_primary and successor is None:
            primary = head.first  # the next one takes its place
            yield EnvironmentPair(manifests, base=name, head=None, names=names)
        elif name == base.first and successor not in head.others:
            added = [other for other in added if other != head.first]  # the default comparison covers this pair
        else:
            yield EnvironmentPair(manifests, name, successor, names, is_primary)
    for name in head.names:
        if name in added:
            yield EnvironmentPair(manifests, base=None, head=name, names=names)
        elif name in head.others and name in existing_in_base and name not in base.names:
            yield EnvironmentPair(manifests, base=name, head=name, names=names)  # it existed, but wasn't listed


def _pairs_of_variants(
    base: Productions, head: Productions, pairs: Sequence[EnvironmentPair]
) -> Iterator[EnvironmentPair]:
    """Yield the base and head name of each variant: a folder with an environment, such as `shop/prod-us`.

    A variant is renamed, removed or added with its folder and environment, whose own pairs are in `pairs`.
    """
    names = _names_of_both(base, head)
    manifests = (base.manifest, head.manifest)
    head_names = {base.first: head.first} if head.variants else {}
    head_names |= {pair.base: pair.head for pair in pairs if pair.base and pair.head}
    removed = {pair.base for pair in pairs if pair.head is None}
    added = {pair.head for pair in pairs if pair.base is None}
    unpaired = list(head.variants)
    # A folder is listed only while it repeats another one, so a variant that is not listed may be there all the same.
    for variant in base.variants:
        folder = head_names.get(variant.folder, variant.folder)
        environment = head_names.get(variant.environment, variant.environment)
        successor = Variant(folder, environment)
        exists_unlisted = successor.folder not in head.names and variant.folder not in removed
        is_kept = successor in head.variants or exists_unlisted
        yield EnvironmentPair(manifests, variant.name, successor.name if is_kept else None, names)
        unpaired = [other for other in unpaired if other != successor]
    for variant in unpaired:
        existed_unlisted = variant.folder not in {*base.names, *added}
        yield EnvironmentPair(manifests, variant.name if existed_unlisted else None, variant.name, names)


def _names_of_both(base: Productions, head: Productions) -> tuple[str, ...]:
    return tuple(dict.fromkeys(filter(None, (*base.names, *head.names))))


def _successor(name: str, added: Sequence[str], names: Sequence[str], revision: Revision) -> str | None:
    """Return the added environment that has most of the lines of a removed one, or None."""
    if not added:
        return None
    base_lines: set[str] = set()
    head_lines: dict[str, set[str]] = {other: set() for other in added}
    for path in revision.changed:
        owner = production_of(revision.from_root(path), names) or ""
        if owner == name:
            base_lines.update(ChangedFile(path, revision).base)
        elif owner in head_lines:
            head_lines[owner].update(ChangedFile(path, revision).head)
    shared_counts = {other: len(base_lines & lines) for other, lines in head_lines.items()}
    best = max(shared_counts, key=shared_counts.__getitem__, default=None)
    return best if best and shared_counts[best] > _RENAMED_SHARE * len(base_lines) else None


def _paths_in(inventory: Contents) -> list[str]:
    """Return the paths of the inventory's entries that deploy or are unread."""
    return [entry.path for entry in inventory.of("deploys", "unread")]


def is_touched(pair: EnvironmentPair, revision: Revision, verdicts: Mapping[str, FileVerdict]) -> bool:
    """Return whether the change may affect this environment.

    It is unaffected only if every changed file deploys nothing or belongs to another environment.
    """
    if pair.base != pair.head:
        return True
    choice = choose_production(Choice(), pair.name, pair.names)
    for path in revision.changed:
        name = revision.from_root(path)
        # A path may name two environments, a folder and an environment. It is then for both.
        named_in_path = production_of(name, (choice.production, *choice.other_productions))
        if named_in_path == choice.production and not name.endswith(word_list("ending of a document")):
            return True
        # Another environment's file is shared if its name is part of this one's: `prod-us` may use `values-prod.yaml`.
        is_shared = named_in_path is None or (named_in_path in basename(name) and named_in_path in str(pair.head))
        if is_shared and _may_deploy(path, revision, verdicts.get(path)):
            return True
    return False


def _may_deploy(path: str, revision: Revision, primary_verdict: FileVerdict | None) -> bool:
    """Return whether a changed file may be read by an additional environment, even if the primary one doesn't."""
    name = revision.from_root(path)
    if primary_verdict is not None:
        # "other-environment" may mean an additional environment, unless the path names a stage such as `dev`.
        return primary_verdict.status != "other-environment" or not _names_stage(name)
    # JSON files are mostly for other tools.
    is_data = name.endswith(word_list("ending of a deployment file")) and not name.endswith(".json")
    # A template can read each file of its chart.
    is_in_chart = not name.endswith(word_list("ending of a document")) and bool(charts_around(path, revision))
    return (is_data or is_in_chart or is_properties_file(basename(name))) and purpose_of(name) is None


def charts_around(path: str, revision: Revision) -> list[str]:
    """Return the folders of the charts that contain a file in the head revision."""
    return [folder for folder in with_folders(path) if revision.now.is_file(os.path.join(folder, "Chart.yaml"))]


def _names_stage(name: str) -> bool:
    """Return whether the path names tests, examples or the like, or an environment other than production."""
    label = read_path(name).label
    return purpose_of(name) is not None or (label is not None and label.kind != PRODUCTION)
