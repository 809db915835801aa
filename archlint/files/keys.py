"""Parts of cache keys: the installed program, and what a search leaves out."""

from __future__ import annotations

import os
import sys
from collections.abc import Iterable, Iterator

import archlint
from archlint.files import STARTED
from archlint.files.disk_cache import digest
from archlint.version import VERSION
lazy from archlint.files.gitignore import Rules


def exclusion_key(exclude: Iterable[Rules]) -> str:
    """Return a digest of the exclusion rules, for use in a cache key."""
    # The `repr` of a regular expression is truncated, so add each pattern in full.
    return digest([(rules, [pattern.regex.pattern for pattern in rules.patterns]) for rules in exclude])


def program_key() -> str:
    """Return a digest of archlint's files, the Python version and the installed libraries. Raises OSError."""
    names = {name for folder in sys.path if os.path.isdir(folder) for name in os.listdir(folder)}
    libraries = sorted(name for name in names if name.endswith("-info"))
    # A wheel is identified by its contents, so a pipeline that installs it again finds its cache entries. An editable
    # installation keeps its version and its list of files, so there the file times count.
    return digest((sys.version, libraries, _wheel_contents() or _source_files()))


def _wheel_contents() -> list[bytes]:
    """Return the path and hash of each installed file, or an empty list if archlint did not come from a wheel."""
    record = os.path.join(os.path.dirname(archlint.__path__[0]), f"archlint-{VERSION}.dist-info", "RECORD")
    if not os.path.isfile(record):
        return []
    _require_unchanged_since_start(os.stat(record).st_ctime_ns)
    with open(record, "rb") as lines:
        return sorted(line.strip() for line in lines if line.startswith(b"archlint/") and b"__pycache__" not in line)


def _source_files() -> list[tuple[str, int, int, int]]:
    """Return the path, size, mtime and ctime of each file of archlint.

    Raises OSError if one changed since the start.
    """
    files = [file for folder in archlint.__path__ for file in _file_stats(folder)]
    _require_unchanged_since_start(max((changed_ns for *_, changed_ns in files), default=0))
    return files


def _require_unchanged_since_start(changed_ns: int) -> None:
    """Raise OSError if the time, in nanoseconds, is after the start of this process."""
    if changed_ns / 1e9 > STARTED:  # as under an editor's server that keeps running
        raise OSError("archlint has changed since this process started")


def _file_stats(folder: str) -> Iterator[tuple[str, int, int, int]]:
    """Yield the path, size, mtime and ctime (in nanoseconds) of each file below a folder, without `__pycache__`."""
    with os.scandir(folder) as listing:
        entries = sorted(listing, key=lambda entry: entry.name)
    for entry in entries:
        # This follows links, because `checks` is a link in a checkout.
        if not entry.is_dir():
            status = entry.stat()
            yield entry.path, status.st_size, status.st_mtime_ns, status.st_ctime_ns
        elif entry.name != "__pycache__":
            yield from _file_stats(entry.path)
