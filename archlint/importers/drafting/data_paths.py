"""Finds the path in which a database container keeps its data, and the mount that holds it."""

from __future__ import annotations

import re
from collections.abc import Iterable
from pathlib import PurePosixPath

from msgspec import Struct

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.lone_copies import runs_a_script
from archlint.knowledge.parsing import rows_of
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Program

_OFFICIAL_IMAGES = {"postgres": "postgresql", "mysql": "mysql", "mariadb": "mariadb", "mongo": "mongodb"}
_POSTGRES_HOME = PurePosixPath("/var/lib/postgresql")
_SHARED_FOLDERS = ("/", "/var", "/var/lib", "/usr", "/usr/share")
_MAJOR = re.compile(r"\d{1,4}")


class DataFolder(Struct, frozen=True):
    """An official image's default data directory, and the volume that the image declares for it."""

    path: PurePosixPath
    volume: PurePosixPath

    def overlaps(self, mount: PurePosixPath) -> bool:
        """Return whether a mount holds the directory, or a part of it."""
        return mount.is_relative_to(self.path) or self.path.is_relative_to(mount)


def data_folder_of(image: str) -> DataFolder | None:
    """Return the default data folder of an official database image, or None for other images."""
    name, _, tag = image.removeprefix("docker.io/").removeprefix("library/").partition(":")
    row = _row_for(f"{_OFFICIAL_IMAGES.get(name)}@{tag}", name)
    if row is None:
        return None
    path = PurePosixPath(row.default)
    if name == "postgres" and not _MAJOR.match(tag):  # the path depends on the version
        return DataFolder(_POSTGRES_HOME, volume=_POSTGRES_HOME)
    # From version 18, the volume has a folder for each major version.
    return DataFolder(path, volume=_POSTGRES_HOME if path.parent.parent == _POSTGRES_HOME else path)


def data_path_of(store: Component, program: Program) -> PurePosixPath | None:
    """Return the data directory of a database server; None if it is unknown or may differ between instances."""
    row = _row_for(str(store.stated("technology")), program.image)
    if row is None or runs_a_script(program):
        return None
    path = _configured_path(program, row.variable, row.flag) or row.default
    is_known = path.startswith("/") and "$" not in path and UNKNOWN_TEXT not in path
    return PurePosixPath(path) if is_known else None


class _Row(Struct, frozen=True):
    default: str
    variable: str
    flag: str


def _row_for(technology: str, image: str) -> _Row | None:
    """Return the first row of data_paths.tsv for an image and its technology, such as `postgresql@18.1`."""
    slug, _, version = technology.partition("@")
    major = int(match[0]) if (match := _MAJOR.match(version)) else 0
    for publisher, technologies, default, variable, flag in rows_of("data_paths.tsv"):
        entries = (entry.partition("@") for entry in technologies.split())
        is_listed = any(name == slug and major >= int(first or 0) for name, _, first in entries)
        if is_listed and (publisher == "*" or publisher in image):
            return _Row(default.format(major=major), variable, flag)
    return None


def is_data_path(target: str) -> bool:
    """Return whether a mount path is the default data directory of some server, or that server's folder around it."""
    paths = (PurePosixPath(default) for _, _, default, *_ in rows_of("data_paths.tsv"))
    return target not in _SHARED_FOLDERS and any(path.is_relative_to(target) for path in paths)


def mount_that_holds(path: PurePosixPath, targets: Iterable[str]) -> str | None:
    """Return the innermost of these mount paths that contains the path, or None."""
    return max((target for target in targets if target and path.is_relative_to(target)), key=len, default=None)


def _configured_path(program: Program, variable: str, flag: str) -> str | None:
    """Return the path that a command-line flag or else a variable sets. `flag` is "-" if the server has none."""
    words = " ".join(word.text for word in (*(program.entrypoint or ()), *(program.command or ())))
    if flag != "-" and (argument := re.search(rf"(?<!\S){re.escape(flag)}[= ](\S+)", words)):
        return argument[1]
    value = program.environment.variables.get(variable)
    return None if value is None else value.text
