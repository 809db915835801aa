"""The cache on disk: one file for each key. Any failure is a cache miss, never an error.

An entry appears whole or not at all, and a key has only one right content. So runs need no lock.
"""

from __future__ import annotations

import json
import os
import re
import stat
import sys
import time
from collections.abc import Iterable
from contextlib import suppress
from hashlib import sha256
from pathlib import Path
from typing import Any

from archlint.files.discovery import repository_root

MOST_BYTES = 100_000_000
MAX_AGE_SECONDS = 14 * 86_400
"""Long enough for the first commit after a holiday."""
_BLOCK_BYTES = 4096
_ENTRY_NAME = re.compile(r"[0-9a-f]{64}(\.[0-9a-f]{16})?")
"""The file name of an entry. It has a suffix while it is being written."""


def digest(value: object) -> str:
    """Return the hex SHA-256 of bytes, or of a value whose `repr` describes it completely."""
    return sha256(value if isinstance(value, bytes) else ascii(value).encode()).hexdigest()


def cache_folder() -> Path | None:
    """Return archlint's cache folder, or None if the environment gives no absolute path for it."""
    # Only the user's environment chooses the folder, never a file.
    home = os.path.expanduser("~")
    platform_folders = {"win32": os.environ.get("LOCALAPPDATA", ""), "darwin": os.path.join(home, "Library", "Caches")}
    places = (os.environ.get("XDG_CACHE_HOME", ""), platform_folders.get(sys.platform, os.path.join(home, ".cache")))
    return next((Path(place, "archlint") for place in places if os.path.isabs(place)), None)


def open_store(checked: Iterable[str]) -> Store | None:
    """Create and open the cache folder, or return None if it is unusable or others could have written to it.

    Others are other users, and the repository of the `checked` paths.
    """
    folder = cache_folder()
    try:
        if folder is None or _is_in_checkout(folder, checked):
            return None
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
        status = folder.stat()
        if hasattr(os, "getuid"):
            if status.st_uid != os.getuid() or status.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
                return None
            if status.st_mode & (stat.S_IRWXG | stat.S_IRWXO):
                folder.chmod(0o700)
    except OSError:
        return None
    return Store(folder)


def _is_in_checkout(folder: Path, checked: Iterable[str]) -> bool:
    """Return whether the folder lies in the repository of a checked path, or in that of the current folder."""
    starts = {path if os.path.isdir(path) else os.path.dirname(path) for path in checked}
    roots = {repository_root(Path(start)) for start in starts}
    if ((current_root := repository_root(Path())) / ".git").exists():
        roots.add(current_root)
    places = {Path(os.path.realpath(step)) for step in (folder, *folder.parents)}  # a link in a checkout counts too
    return any(place.is_relative_to(root) for root in map(os.path.realpath, roots) for place in places)


class Store:
    def __init__(self, folder: Path) -> None:
        self._folder = folder

    def get(self, key: str) -> Any:
        """Return the JSON value of a key, or None if the entry is missing or damaged."""
        content = self.read(key)
        return None if content is None else json.loads(content)

    def put(self, key: str, value: object) -> None:
        """Write the value as JSON under the key."""
        self.write(key, json.dumps(value, separators=(",", ":")).encode())

    def read(self, key: str, is_used: bool = False) -> bytes | None:
        """Return the bytes of an entry, or None if it is missing or damaged. `is_used` resets the entry's age."""
        path = os.path.join(self._folder, key)
        try:
            with open(path, "rb") as file:
                checksum, _, content = file.read().partition(b"\n")
            if is_used:
                os.utime(path)
        except OSError:
            return None
        return content if checksum == _checksum(key, content) else None

    def write(self, key: str, content: bytes) -> None:
        """Write an entry atomically, with a checksum. Errors are ignored."""
        unfinished = os.path.join(self._folder, f"{key}.{os.urandom(8).hex()}")
        with suppress(OSError):  # `trim` removes what is left behind
            with open(unfinished, "xb", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
                file.write(_checksum(key, content) + b"\n" + content)
            os.replace(unfinished, os.path.join(self._folder, key))

    def trim(self) -> None:
        """Remove expired entries, and the oldest entries beyond the size limit. Other files stay."""
        entries = []
        with suppress(OSError), os.scandir(self._folder) as listing:
            for entry in listing:
                with suppress(OSError):  # another run removed it
                    if _ENTRY_NAME.fullmatch(entry.name):
                        entries.append((entry.stat().st_mtime, entry.stat().st_size + _BLOCK_BYTES, entry.path))
        free_bytes = MOST_BYTES
        oldest = time.time() - MAX_AGE_SECONDS
        for modified, size, path in sorted(entries, reverse=True):
            free_bytes -= size
            if free_bytes < 0 or modified < oldest:
                with suppress(OSError):
                    os.unlink(path)


def _checksum(key: str, content: bytes) -> bytes:
    return digest(key.encode() + content).encode()
