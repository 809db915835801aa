"""The rules for copies: what deploys the same as something that is read, whatever a team calls it."""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Sequence
from typing import TypeVar

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import is_shared, read_path
from archlint.importers.selection.evidence import Application, Built, PlainFile, ReleaseValues, RootModule, Workload
from archlint.importers.selection.layout import Layout

A = TypeVar("A", bound=Application)


def copied_roots(among: Candidates[str]) -> Found[str]:
    """Next to `prod`, a folder that deploys the same is another environment, whatever its name: `training`."""
    named = [folder for folder in among.left if among.evidence.contents and _is_named(among.layout, folder)]
    for folder in (folder for folder in among.left if folder not in named):
        steps = folder.split("/")
        for other in named:
            names = [(own, step) for own, step in zip(steps, other.split("/"), strict=False) if own != step]
            is_beside = len(names) == 1 and len(steps) == other.count("/") + 1
            is_beside = is_beside and (among.layout.is_stated(other) or not read_path(names[0][1]).rest)
            if is_beside and not among.evidence.differ(folder, other):
                yield folder, names[0][0]
                break


def _is_named(layout: Layout, folder: str) -> bool:
    """Whether its path names the wanted environment beyond doubt, as `prod` does and `live` does not."""
    label = read_path(layout.name_of(folder)).label
    return layout.is_stated(folder) or (label is not None and label.is_certain and layout.is_wanted(folder))


def same_applications(among: Candidates[str]) -> Found[str]:
    """Beside `fly.production.toml`, `fly.toml` is for another environment, whatever it calls its application."""
    wanted, applications = among.layout.wanted, among.evidence.applications
    paths = sorted((path for path in among.left if path in applications), key=wanted.rank)
    replaced = {read_path(path).rest for path in paths if wanted.matches(path)}
    taken: set[object] = set()
    for path in paths:
        if applications[path] in taken or (read_path(path).rest in replaced and not wanted.matches(path)):
            yield path, ""
        else:
            taken.add(applications[path])


def second_files(among: Candidates[A]) -> Found[A]:
    """The likeliest file of each application comes first."""
    first: dict[object, Application] = {}
    return ((file, "") for file in among.left if first.setdefault(file.name, file) is not file)


def second_releases(among: Candidates[ReleaseValues]) -> Found[ReleaseValues]:
    return ((file, posixpath.basename(file.path).rpartition(".")[0]) for file, _ in second_files(among))


def planned_roots(among: Candidates[RootModule]) -> Found[RootModule]:
    """A plan is that of the root module that it lies in, else of one whose addresses it mostly has."""
    folders = {root.path for root in among.left}
    for root in among.left:
        for path, addresses in root.plans.items():
            is_own = posixpath.dirname(path) == root.path
            is_alike = 2 * len(root.addresses & set(addresses)) > len(root.addresses) or (is_own and not root.addresses)
            if is_alike and (is_own or posixpath.dirname(path) not in folders):
                yield root, ""


class _Deployed:
    """The workloads of the roots so far. One that names no namespace may go into any."""

    def __init__(self) -> None:
        self._namespaces: dict[tuple[str, str], set[str]] = {}

    def add(self, workloads: Iterable[Workload]) -> None:
        for kind, name, namespace in workloads:
            self._namespaces.setdefault((kind, name), set()).add(namespace)

    def share_of(self, workloads: Sequence[Workload]) -> float:
        """The share of them that is there already; 0 without any."""
        return sum(self._has(*workload) for workload in workloads) / max(len(workloads), 1)

    def _has(self, kind: str, name: str, namespace: str) -> bool:
        namespaces = self._namespaces.get((kind, name), set())
        return not namespaces.isdisjoint(("", namespace)) if namespace else bool(namespaces)


def copied_folders(among: Candidates[PlainFile]) -> Found[PlainFile]:
    """Folders side by side that mostly have the same workloads are clusters, whatever they are called."""
    folders: dict[str, list[PlainFile]] = {}
    for file in among.left:
        folders.setdefault(posixpath.dirname(file.path), []).append(file)
    beside: dict[str, _Deployed] = {}
    for folder, files in folders.items():
        name = posixpath.basename(folder)
        workloads = [] if is_shared(name) else [workload for file in files for workload in file.whole]
        deployed = beside.setdefault(posixpath.dirname(folder) if folder else "..", _Deployed())
        if deployed.share_of(workloads) > 1 / 2:
            yield from ((file, name) for file in files)
        else:
            deployed.add(workloads)


def built_already(among: Candidates[PlainFile]) -> Found[PlainFile]:
    deployed = _Deployed()
    deployed.add(workload for root in among.left[0].built for workload in root.workloads)
    return ((file, "") for file in among.left if deployed.share_of(file.workloads) == 1)


def repeated_roots(among: Candidates[Built]) -> Found[Built]:
    """Each is another cluster. The importer tells of twins in plain files."""
    deployed = _Deployed()
    for root in among.left:
        if not root.is_plain and deployed.share_of(root.workloads) > 1 / 2:
            yield root, ""
        else:
            deployed.add(root.workloads)
