"""The paths that `others` and `--others` name, and the manifests in them."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from msgspec import Struct

from archlint.engine.configuration.search import Configurations
from archlint.engine.findings.other_systems import UnreadSystem
from archlint.engine.request import Request
from archlint.files.boundary import contains, why_outside
from archlint.files.discovery import Source, discover, is_manifest, read_source
from archlint.files.errors import UsageError
from archlint.files.gitignore import Rules, parse
from archlint.files.paths import relative_path

_KEY = "others"
_NAME_IT = "rename it to NAME.archlint.yaml, or pass it with `--others`"


class OtherPath(Struct, frozen=True):
    """An absolute path with other teams' systems. `named_in` is the folder of its configuration, or the current one."""

    path: str
    named_in: str
    root: str | None = None
    """The repository of that configuration, which may come from strangers. None if the user has named the path."""


def other_paths(request: Request, manifests: Sequence[str]) -> list[OtherPath]:
    """Return the paths of the command line, or else those that the configurations of the run and its manifests name."""
    if request.other_paths:
        return [OtherPath(os.path.abspath(path), os.getcwd()) for path in dict.fromkeys(request.other_paths)]
    if request.configurations is None:
        return []
    paths = list(_configured(request.configurations, manifests))
    if request.revision is not None and request.side.may_choose_inputs:
        # Use both revisions' paths: a change may add or fix one, but dropping one must not hide its effects there.
        head = request.configurations.at(request.revision.head.with_untracked)
        paths = [*_configured(head, manifests), *(old for old in paths if os.path.exists(old.path))]
    return list(dict.fromkeys(paths))


def _configured(configurations: Configurations, manifests: Sequence[str]) -> Iterator[OtherPath]:
    """Yield each path that `others` lists in the configuration of the run, or in that of one of the manifests."""
    for configuration in (configurations.of_run(), *map(configurations.of_manifest, manifests)):
        for setting in configuration.lists(_KEY):
            for text in setting.texts:
                yield OtherPath(os.path.abspath(setting.located(text)), setting.file.folder, setting.file.root)


def exclusions(paths: Iterable[OtherPath], request: Request) -> Iterator[Rules]:
    """Yield a rule for each path that a search for own files must leave out: a submodule, or a folder of copies."""
    places = [os.path.abspath(place) for place in request.places]
    if request.force_exclude:  # pre-commit has named the files, and not the user
        places = [os.getcwd()]
    for other in paths:
        is_below_configuration = other.path != other.named_in and contains(other.named_in, other.path)
        if not is_below_configuration:
            continue
        is_searched_on_purpose = any(contains(other.path, place) for place in places)
        if not is_searched_on_purpose:
            folder, name = os.path.split(other.path)
            escaped_name = re.sub(r"([\\*?\[ ])", r"\\\1", name)
            yield Rules(folder, parse([f"/{escaped_name}"]))


def manifests_in(other: OtherPath) -> list[Source] | UnreadSystem:
    """Return the manifests of a path, those nearest to its top first; or why it gives none."""
    path = other.path
    name = relative_path(path)
    if not os.path.exists(path):
        return UnreadSystem(name, "it is listed in `others` but doesn't exist", "clone it, or correct the path")
    if not os.path.isdir(path) and not os.path.isfile(path):
        return UnreadSystem(name, "it is listed in `others` but isn't a file or folder", "correct the path")
    is_foreign_file = other.root is not None and os.path.isfile(path) and why_outside(path, other.root) is not None
    if is_foreign_file and not is_manifest(os.path.basename(path)):
        return UnreadSystem(name, "it is outside the repository and isn't named like a manifest", _NAME_IT)
    try:
        # A checkout may hold older copies of third systems further down.
        files = sorted(discover([Path(path)]), key=lambda file: len(file.parts))
        sources = [Source(relative_path(str(file)), read_source(file).content, is_other=True) for file in files]
    except UsageError as error:
        return UnreadSystem(name, str(error).replace(path, name), "correct the path")
    advice = "put exports named NAME.archlint.yaml into it, or run `git submodule update --init`"
    return sources or UnreadSystem(name, "it is listed in `others` but contains no manifest", advice)
