"""Holds the rules for copies: files that deploy the same as something that is read, whatever their names."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Sequence

from archlint.importers.selection.candidates import Candidates, RuleMatches
from archlint.importers.selection.environments import is_shared, read_path
from archlint.importers.selection.evidence import Application, BuiltRoot, PlainFile, ReleaseValues, RootModule, Workload
from archlint.importers.selection.layout import Layout

ONE_OFF_KIND = "Job"
"""Unrelated folders often have a Job named `migrate` or `seed`, so such a name alone shows no copy."""


def copied_roots(candidates: Candidates[str]) -> RuleMatches[str]:
    """Yield each sibling of the wanted root module that declares mostly the same resources, with its name.

    For example, `training/db` may be a copy of `prod/db`.
    """
    wanted_roots = [
        folder
        for folder in candidates.left
        if candidates.evidence.contents and _certainly_names_environment(candidates.layout, folder)
    ]
    for folder in candidates.left:
        if folder in wanted_roots:
            continue
        steps = folder.split("/")
        for wanted_root in wanted_roots:
            wanted_steps = wanted_root.split("/")
            if len(steps) != len(wanted_steps):
                continue
            differences = [(step, wanted) for step, wanted in zip(steps, wanted_steps, strict=True) if step != wanted]
            if len(differences) != 1:
                continue
            name, wanted_name = differences[0]
            # The differing folder must be configured, or name only an environment: `prod`, but not `prod-db`.
            is_environment_folder = candidates.layout.is_stated(wanted_root) or not read_path(wanted_name).rest
            if is_environment_folder and not candidates.evidence.differ(folder, wanted_root):
                yield folder, name
                break


def _certainly_names_environment(layout: Layout, folder: str) -> bool:
    """Return whether a folder's path names the wanted environment beyond doubt, as `prod` does and `live` does not."""
    label = read_path(layout.name_of(folder)).label
    return layout.is_stated(folder) or (label is not None and label.is_certain and layout.is_wanted(folder))


def same_applications(candidates: Candidates[str]) -> RuleMatches[str]:
    """Yield the files whose application a likelier file deploys.

    Next to `fly.production.toml`, `fly.toml` is for another environment, whatever it calls its application.
    """
    wanted = candidates.layout.wanted
    applications = candidates.evidence.applications
    paths = sorted((path for path in candidates.left if path in applications), key=wanted.rank)
    # A stem is the `rest` of a path without its environment: `fly` for `fly.production.toml`.
    wanted_stems = {read_path(path).rest for path in paths if wanted.matches(path)}
    deployed: set[object] = set()
    for path in paths:
        is_duplicate = applications[path] in deployed
        if is_duplicate or (read_path(path).rest in wanted_stems and not wanted.matches(path)):
            yield path, ""
        else:
            deployed.add(applications[path])


def second_files(candidates: Candidates[Application]) -> RuleMatches[Application]:
    """Yield all but the first file of each application. The likeliest file must come first."""
    first: dict[object, Application] = {}
    return ((file, "") for file in candidates.left if first.setdefault(file.name, file) is not file)


def second_releases(candidates: Candidates[ReleaseValues]) -> RuleMatches[ReleaseValues]:
    """Yield all but the first values file of each Helm release, as other productions named after the file.

    For `oslo.yaml` and `bern.yaml`, this yields the second as `bern`, and records `oslo` as the environment read.
    """
    firsts: dict[object, ReleaseValues] = {}
    for file in candidates.left:
        first = firsts.setdefault(file.name, file)
        if first is file:
            continue
        has_distinctive_name = bool(first.subject)
        if has_distinctive_name and first.stem != file.stem:
            candidates.environments[first] = first.stem
        yield file, file.stem


def planned_roots(candidates: Candidates[RootModule]) -> RuleMatches[RootModule]:
    """Yield the root modules whose plan or state is in the repository.

    A plan belongs to the root module in its folder, or else to one whose addresses it mostly has.
    """
    folders = {root.path for root in candidates.left}
    for root in candidates.left:
        for path, addresses in root.plans.items():
            is_in_folder = posixpath.dirname(path) == root.path
            shares_most_addresses = 2 * len(root.addresses & set(addresses)) > len(root.addresses)
            if is_in_folder:
                belongs_to_root = shares_most_addresses or not root.addresses
            else:
                belongs_to_root = shares_most_addresses and posixpath.dirname(path) not in folders
            if belongs_to_root:
                yield root, ""


class _DeployedWorkloads:
    """The workloads of the roots seen so far. A workload without a namespace matches any namespace."""

    def __init__(self) -> None:
        self._namespaces: dict[tuple[str, str], set[str]] = {}

    def add(self, workloads: Iterable[Workload]) -> None:
        for kind, name, namespace in workloads:
            self._namespaces.setdefault((kind, name), set()).add(namespace)

    def share_of(self, workloads: Sequence[Workload]) -> float:
        """Return the share of these workloads that is already deployed, or 0 if there are none."""
        return sum(self._is_deployed(*workload) for workload in workloads) / max(len(workloads), 1)

    def is_repeated_by(self, workloads: Sequence[Workload]) -> bool:
        """Return whether most of these workloads are already deployed, and not just the one-off ones."""
        lasting = [(kind, name, namespace) for kind, name, namespace in workloads if kind != ONE_OFF_KIND]
        return self.share_of(workloads) > 1 / 2 and self.share_of(lasting) > 0

    def _is_deployed(self, kind: str, name: str, namespace: str) -> bool:
        namespaces = self._namespaces.get((kind, name), set())
        if not namespace:  # matches any namespace
            return bool(namespaces)
        return namespace in namespaces or "" in namespaces


def copied_folders(candidates: Candidates[PlainFile]) -> RuleMatches[PlainFile]:
    """Yield the files of each folder that mostly repeats the workloads of its siblings, with the folder's name.

    Such folders are clusters, whatever they are called.
    """
    folders: dict[str, list[PlainFile]] = {}
    for file in candidates.left:
        folders.setdefault(posixpath.dirname(file.path), []).append(file)
    by_parent: dict[str, _DeployedWorkloads] = {}
    for folder, files in folders.items():
        name = posixpath.basename(folder)
        workloads = [] if is_shared(name) else [workload for file in files for workload in file.whole]
        # The repository root gets the parent "..", so that it isn't compared with its own subfolders.
        deployed = by_parent.setdefault(posixpath.dirname(folder) if folder else "..", _DeployedWorkloads())
        if deployed.is_repeated_by(workloads):
            yield from ((file, name) for file in files)
        else:
            deployed.add(workloads)


def built_already(candidates: Candidates[PlainFile]) -> RuleMatches[PlainFile]:
    """Yield the plain files whose workloads are all deployed by overlays, applications or releases."""
    deployed = _DeployedWorkloads()
    built_roots = candidates.left[0].built  # the same for every file
    deployed.add(workload for root in built_roots for workload in root.workloads)
    return ((file, "") for file in candidates.left if deployed.share_of(file.workloads) == 1)


def repeated_roots(candidates: Candidates[BuiltRoot]) -> RuleMatches[BuiltRoot]:
    """Yield the overlays and other roots that mostly repeat the workloads of earlier ones, and so are other clusters.

    For each, the inventory records which earlier roots it repeats.
    """
    layout = candidates.layout
    deployed = _DeployedWorkloads()
    first_roots: dict[tuple[str, str], str] = {}
    for root in candidates.left:
        # The importer reports duplicates in plain files.
        if not root.is_plain and deployed.is_repeated_by(root.workloads):
            originals = (first_roots[kind, name] for kind, name, _ in root.workloads if (kind, name) in first_roots)
            layout.inventory.originals[layout.shown(root.path)] = sorted(map(layout.shown, set(originals)))
            yield root, ""
        else:
            deployed.add(root.workloads)
            for kind, name, _ in root.workloads:
                first_roots.setdefault((kind, name), root.path)
