"""Finds the files that `docker compose up` reads in a folder."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

from archlint.files.paths import with_slashes
from archlint.importers.drafting.importer import DATA_FILES
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.compose.environment import variables_of

DEFAULTS = ("compose.yaml", "compose.yml", "docker-compose.yml", "docker-compose.yaml")
OVERRIDES = (
    "compose.override.yaml", "compose.override.yml", "docker-compose.override.yml", "docker-compose.override.yaml",
)  # fmt: skip
_COMPOSE_NAME = re.compile(r"(?:^|[-_.])(?<!^serverless-)compose(?=[-_.])", re.IGNORECASE)


def has_compose_file_name(path: str) -> bool:
    """Return whether a file is named like a Compose file: `compose.yaml`, `docker-compose.prod.yml`."""
    name = posixpath.basename(path)
    return name.lower().endswith((".yaml", ".yml", ".json")) and _COMPOSE_NAME.search(name) is not None


def files_in(repository: Repository) -> Iterator[str]:
    """Yield the Compose files of the repository's folder or, if it has none, those of the folders below it."""
    top_project = _project_in(repository, repository.folder)
    folders = sorted({posixpath.dirname(path) for path in repository.named(*DATA_FILES)})
    yield from top_project or (path for folder in folders for path in _project_in(repository, folder))


def _project_in(repository: Repository, folder: str) -> list[str]:
    """Return the files of the Compose project in a folder, the lowest layer first; empty if there is none."""
    if listed := files_listed_in(repository, posixpath.join(folder, ".env")):
        return listed
    default, override = (first_existing(repository, folder, names) for names in (DEFAULTS, OVERRIDES))
    if default is not None:
        return [default, override] if override else [default]
    named = [path for path in repository.files_in(folder) if has_compose_file_name(path)]
    return named if len(named) == 1 else []


def first_existing(repository: Repository, folder: str, names: tuple[str, ...]) -> str | None:
    """Return the path of the first of `names` that is a file in the folder, or None."""
    return next((path for name in names if repository.is_file(path := posixpath.join(folder, name))), None)


def files_listed_in(repository: Repository, env_file: str) -> list[str]:
    """Return the files that `COMPOSE_FILE` names in an env file; empty if one of them is missing."""
    if not repository.is_file(env_file) or repository.resolve("", env_file) is None:
        return []
    file = repository.file(env_file)
    if file is None:
        return []
    variables = {key: text.known for key, text, _ in variables_of(file, {}) if text is not None}
    names = re.split("[:;]", with_slashes(variables.get("COMPOSE_FILE") or ""))
    paths = [posixpath.normpath(posixpath.join(posixpath.dirname(env_file), name)) for name in names if name]
    for path in paths:
        # Keep paths outside the repository, because the code that reads the files skips and reports them.
        is_inside = repository.resolve("", path) is not None
        if is_inside and not repository.is_file(path):
            return []
    return paths
