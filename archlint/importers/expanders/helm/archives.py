"""Unpacks .tgz charts in memory. Nothing is written, and no link is followed."""

from __future__ import annotations

import io
import posixpath
import tarfile
import zlib

MAX_UNPACKED = 20 * 1024 * 1024
MAX_UNPACKED_IN_REPOSITORY = 200 * 1024 * 1024
MAX_FILES = 5_000
_GZIP = 16 + zlib.MAX_WBITS


class ArchiveError(Exception):
    """An archive cannot be unpacked. The message is for the user."""


class Unpacker:
    """Unpacks the archives of one repository, within a total size limit."""

    def __init__(self) -> None:
        self._bytes_left = MAX_UNPACKED_IN_REPOSITORY

    def unpack(self, packed: bytes) -> dict[str, bytes]:
        """Return the files of a .tgz chart by their paths in the chart. Raises ArchiveError."""
        limit = min(MAX_UNPACKED, max(self._bytes_left, 0))
        try:
            content = zlib.decompressobj(_GZIP).decompress(packed, limit + 1)
            self._bytes_left -= len(content)
            if len(content) > limit:
                raise ArchiveError(f"it unpacks to more than {limit >> 20} MiB")
            return _files_in_tar(content)
        except zlib.error, tarfile.TarError, ValueError, RecursionError:
            raise ArchiveError("it isn't a chart archive") from None


def _files_in_tar(content: bytes) -> dict[str, bytes]:
    """Return the regular files of a tar archive by their paths below its top folder. Raises ArchiveError."""
    files = {}
    with tarfile.open(fileobj=io.BytesIO(content), mode="r:") as archive:
        for count, member in enumerate(archive):
            if count >= MAX_FILES:
                raise ArchiveError(f"it contains more than {MAX_FILES:,} files")
            if member.isreg() and not member.issparse():
                path = posixpath.normpath(member.name).partition("/")[2]
                files[path] = content[member.offset_data : member.offset_data + member.size]
    return files
