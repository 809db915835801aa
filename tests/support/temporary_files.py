"""A pytest plugin that keeps temporary files in memory. On a slow disk, deleting them takes minutes."""

import os
import tempfile

import pytest

SHARED_MEMORY = "/dev/shm"
MIN_FREE_BYTES = 4 * 2**30  # the packaging tests keep several environments and copies of the repository


def can_hold_test_files(folder: str) -> bool:
    """Return whether the folder is writable, has room, and allows running programs."""
    if not hasattr(os, "ST_NOEXEC") or not os.access(folder, os.W_OK):
        return False
    mount = os.statvfs(folder)
    return not mount.f_flag & os.ST_NOEXEC and mount.f_bavail * mount.f_frsize >= MIN_FREE_BYTES


@pytest.hookimpl(tryfirst=True)
def pytest_configure() -> None:
    if "TMPDIR" not in os.environ and can_hold_test_files(SHARED_MEMORY):
        os.environ["TMPDIR"] = SHARED_MEMORY
        tempfile.tempdir = None  # drop the cached default
