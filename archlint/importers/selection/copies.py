"""The rules for copies: what deploys the same as something that is read, whatever a team calls it."""

from __future__ import annotations

import posixpath
import re

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import PRODUCTION, kind_of, read_path, words_of
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_list

_STARTS = re.compile(r"(?:- )?(?:command|path|image|dockerfile|no-route)\b")
"""Lines in which the files of two applications differ, and those of two environments do not."""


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


def renamed_copies(among: Candidates[str]) -> Found[str]:
    """`manifest-alice.yml` next to `manifest-staging.yml`.

    Where no other file is for production, that is the copy with a name such as `stable`, or that says so most often.
    """
    layout, wanted, paths = among.layout, among.layout.wanted, among.evidence.applications
    named = [path for path in paths if (label := read_path(posixpath.basename(path)).label) and label.is_certain]
    families: dict[object, dict[str, str]] = {}
    for path in sorted((path for path in among.left if named and path not in named), key=wanted.rank):
        for model in named:
            if name := _name_as_copy(layout, path, model):
                families.setdefault(read_path(model).rest, {})[path] = name

    def rank(copy: tuple[str, str]) -> tuple[bool, bool, int]:
        path, name = copy
        kinds = [kind_of(word) for line in _lines(layout, path, name) for word in words_of(line)]
        return wanted.matches(path), name in word_list("copy for users"), kinds.count(PRODUCTION)

    for rest, names in families.items():
        best, _ = max(names.items(), key=rank)
        has_own = any(read_path(path).rest == rest for path in among.left)
        if wanted.matches(best) or (wanted.kind == PRODUCTION and not has_own):
            among.environments[best] = names.pop(best)
        yield from names.items()


def _name_as_copy(layout: Layout, path: str, model: str) -> str | None:
    """The word that stands where `model` has its environment, if most lines of the two are the same."""
    own, other = (set(words_of(posixpath.basename(name))) for name in (path, model))
    if posixpath.dirname(path) != posixpath.dirname(model) or len(own - other) != 1 or len(other - own) != 1:
        return None
    [name], [environment] = own - other, other - own
    first, second = _lines(layout, path, name), _lines(layout, model, environment)
    is_alike = 2 * len(first & second) > len(first | second) and not any(map(_STARTS.match, first ^ second))
    return name if is_alike and kind_of(environment) else None


def _lines(layout: Layout, path: str, name: str) -> set[str]:
    """Without the name of the environment."""
    file = layout.file(path)
    text = re.sub(rf"(?<![a-z]){name}(?![a-z])", "", file.text) if file else ""
    return {line.strip() for line in text.splitlines() if line.strip() and not line.lstrip().startswith("#")}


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
