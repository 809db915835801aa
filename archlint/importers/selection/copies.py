"""The rules for copies: what deploys the same as something that is read, whatever a team calls it."""

from __future__ import annotations

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import read_path
from archlint.importers.selection.layout import Layout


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
