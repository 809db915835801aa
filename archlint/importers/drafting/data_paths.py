"""Finds the path in which a database container keeps its data, and the mount that holds it."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from pathlib import PurePosixPath

from msgspec import Struct

from archlint.importers.drafting.draft import Component
from archlint.importers.drafting.lone_copies import runs_a_script
from archlint.importers.drafting.technologies import of_image
from archlint.knowledge.parsing import rows_of
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Program, command_words
lazy from archlint.production.images import UPSTREAM
lazy from archlint.production.servers import DataMount, Storage
lazy from archlint.production.store_versions import StoreVersion

MOVING_VARIABLES = ("PGDATA", "_DATA_DIR", "_DATA_DIR_LIST", "_VOLUME_DIR", "_LOG_DIRS")
"""Ends of variables that move the data elsewhere."""

_OFFICIAL_IMAGES = {"postgres": "postgresql", "mysql": "mysql", "mariadb": "mariadb", "mongo": "mongodb"}
_POSTGRES_HOME = PurePosixPath("/var/lib/postgresql")
_SHARED_FOLDERS = ("/", "/var", "/var/lib", "/usr", "/usr/share", "/opt", "/home")
_MAJOR = re.compile(r"\d{1,4}")
_ANY_IMAGE = "*"
_MAY_SAVE_NOTHING = re.compile(r"""--save(?! ["']?\d)|\.conf\b|AOF_ENABLED=no""")
"""Matches a setting that turns the snapshots or the log of Redis off, or a configuration file, which may."""
_KEEPS_LOG = re.compile(r"""--appendonly ["']?yes""")


class DataFolder(Struct, frozen=True):
    """A well-known image's default data directory, and the volume that the image declares for it."""

    path: PurePosixPath
    volume: PurePosixPath

    def overlaps(self, mount: PurePosixPath) -> bool:
        """Return whether a mount holds the directory, or a part of it."""
        return mount.is_relative_to(self.path) or self.path.is_relative_to(mount)


def may_hold_jobs(component: Component) -> bool:
    """Return whether the component is a cache that job queues run on too, so that its volume may matter."""
    return str(component.stated("technology")).partition("@")[0] in ("redis", "valkey")


def data_folder_of(image: str) -> DataFolder | None:
    """Return the default data folder of an official database image or one with its own row, or None."""
    name, _, tag = image.removeprefix("docker.io/").removeprefix("library/").partition(":")
    if name not in _OFFICIAL_IMAGES:
        return _folder_of_publisher(image)
    row = _row_for(f"{_OFFICIAL_IMAGES[name]}@{tag}", name)
    if row is None:
        return None
    path = PurePosixPath(row.default)
    if name == "postgres" and not _MAJOR.match(tag):  # the path depends on the version
        return DataFolder(_POSTGRES_HOME, volume=_POSTGRES_HOME)
    # From version 18, the volume has a folder for each major version.
    return DataFolder(path, volume=_POSTGRES_HOME if path.parent.parent == _POSTGRES_HOME else path)


def _folder_of_publisher(image: str) -> DataFolder | None:
    technology = of_image(image)
    row = _row_for(technology.slug, image) if technology else None
    if row is None or row.publisher == _ANY_IMAGE or "$" in row.default:
        return None
    # The volume that the image declares isn't known, so a mount of any parent folder counts.
    return DataFolder(PurePosixPath(row.default), volume=PurePosixPath("/"))


def data_path_of(store: Component, program: Program) -> PurePosixPath | None:
    """Return the data directory of a database server; None if it is unknown or may differ between instances."""
    row = _row_for(str(store.stated("technology")), program.image)
    if row is None or runs_a_script(program):
        return None
    path = _configured_path(program, row.variable, row.flag) or row.default
    is_known = path.startswith("/") and "$" not in path and UNKNOWN_TEXT not in path
    return PurePosixPath(path) if is_known else None


def storage_of(version: StoreVersion, program: Program, mounts: Mapping[str, DataMount]) -> Storage:
    """Return a server's persistent `mounts`, with its data directory if it is known to write to one."""
    row = _row_of_version(version)
    variables = program.environment.variables
    settings = " ".join((_command_line(program), *(f"{name}={value.text}" for name, value in variables.items())))
    may_save_nothing = _MAY_SAVE_NOTHING.search(settings) and not _KEEPS_LOG.search(settings)
    if row is None or may_save_nothing or runs_a_script(program):
        return Storage(mounts)
    configured = _configured_path(program, row.variable, row.flag)
    if configured is not None and (not configured.startswith("/") or "$" in configured or UNKNOWN_TEXT in configured):
        return Storage(mounts)
    path = PurePosixPath(configured or row.default)
    is_certain = _has_all_mounts(program, path) and (configured is not None or not _may_move_data(program, settings))
    return Storage(mounts, path, is_certain)


def _row_of_version(version: StoreVersion) -> _Row | None:
    """Return the row of an image if it is certainly the image's, and otherwise None."""
    image = version.image
    name = f"{image.publisher}/{image.name}"
    major = version.tag.version[:1]
    # Without a version in the tag, the row must be the same for the oldest and the newest one.
    first, *others = (_row_for(f"{version.technology}@{number}", name) for number in major or (0, 9999))
    if first is None or any(other != first for other in others):
        return None
    return first if first.publisher != _ANY_IMAGE or image.publisher == UPSTREAM else None


def _has_all_mounts(program: Program, path: PurePosixPath) -> bool:
    """Return whether all mounts are known, and none holds only a part of the data directory."""
    if program.volumes is None:
        return False
    targets = [PurePosixPath(target) for target in program.volumes]
    return not any(UNKNOWN_TEXT in str(target) or path in target.parents for target in targets)


def _may_move_data(program: Program, settings: str) -> bool:
    """Return whether a configuration file, an unseen variable or a setting that names a mount may move the data."""
    if program.environment.hidden != "nothing" or any(mount.is_configuration for mount in program.mounts):
        return True
    return any(target.rstrip("/") in settings for target in program.volumes or ())


class _Row(Struct, frozen=True):
    publisher: str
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
        if is_listed and (publisher == _ANY_IMAGE or publisher in image):
            return _Row(publisher, default.format(major=major), variable, flag)
    return None


def is_data_path(target: str) -> bool:
    """Return whether a mount path is the default data directory of some server, or that server's folder around it."""
    major = next(filter(_MAJOR.fullmatch, target.split("/")), "")
    paths = (PurePosixPath(default.format(major=major or 0)) for _, _, default, *_ in rows_of("data_paths.tsv"))
    return target not in _SHARED_FOLDERS and any(path.is_relative_to(target) for path in paths)


def mount_that_holds(path: PurePosixPath, targets: Iterable[str]) -> str | None:
    """Return the innermost of these mount paths that contains the path, or None."""
    return max((target for target in targets if target and path.is_relative_to(target)), key=len, default=None)


def _configured_path(program: Program, variable: str, flag: str) -> str | None:
    """Return the path that a command-line flag or else a variable sets. `flag` is "-" if the server has none."""
    words = _command_line(program)
    if flag != "-" and (argument := re.search(rf"(?<!\S){re.escape(flag)}[= ](\S+)", words)):
        return argument[1]
    value = program.environment.variables.get(variable)
    return None if value is None else value.text


def _command_line(program: Program) -> str:
    return " ".join(word.text for word in command_words(program))
