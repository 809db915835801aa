"""Converts paths of the operating system, and those written in files, into paths with forward slashes."""

from __future__ import annotations

import os
import sys


def with_slashes(path: str) -> str:
    """Return a path written in a file, with forward slashes. A backslash separates folders on each system."""
    return path.replace("\\", "/")


def is_absolute(path: str) -> bool:
    """Return whether a path written in a file starts at a root, a drive or a network share, on any system."""
    path = with_slashes(path)
    return path.startswith("/") or (path[:1].isalpha() and path[1:3] == ":/")


def decode_paths(content: bytes) -> str:
    """Return the text of a file of git that names paths. Unlike `os.fsdecode`, it takes any bytes on Windows too."""
    return content.decode(sys.getfilesystemencoding(), "surrogateescape")


def relative_path(path: str, start: str = os.curdir) -> str:
    """Return the path from `start`, with forward slashes. On another drive of Windows it stays absolute."""
    try:
        relative = os.path.relpath(path, start)  # noqa: TID251
    except ValueError:
        relative = os.path.abspath(path)
    return relative.replace(os.sep, "/")
