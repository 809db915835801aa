"""Writes output: standard output in its own encoding, and files completely or not at all."""

from __future__ import annotations

import errno
import os
import stat
import sys
from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from typing import TextIO

import click
from msgspec.structs import replace

from archlint.files.boundary import reject_link_out, repository_of
from archlint.files.errors import UsageError
from archlint.report import RenderOptions
from archlint.report.style import encode_text, visible, visible_in_json, visible_in_log, without_line_commands

_MIN_COLUMNS = 40
_OPEN_FILES = ("/dev/stdout", "/dev/stderr", "/dev/fd/", "/proc/self/fd/")


_PLAIN = RenderOptions()
_MODES_OF_DELETED: dict[str, int] = {}
"""The permissions of deleted reports: a new report gets those of the old one."""


def options_for_terminal(color: str, options: RenderOptions = _PLAIN) -> RenderOptions:
    """Return the options with the colour, character set and width that standard output supports."""
    stream = sys.stdout
    columns = _columns(stream)
    return replace(
        options,
        color=use_color(color, stream, os.environ),
        ascii=not _encoding(stream).lower().replace("_", "-").startswith("utf"),
        columns=columns or options.columns,
    )


def use_color(choice: str, stream: TextIO, environment: Mapping[str, str]) -> bool:
    """Return whether to colour the output.

    The option decides, then NO_COLOR, then FORCE_COLOR, then whether the stream is a terminal.
    """
    if choice != "auto":
        return choice == "always"
    if environment.get("NO_COLOR"):
        return False
    if environment.get("FORCE_COLOR", "0") not in ("", "0"):
        return True
    return stream.isatty() and environment.get("TERM") != "dumb"


def to_stdout(text: str, encoding: str | None = None) -> None:
    """Write text to standard output. `encoding` is that of a machine format; None means the terminal's.

    A closed pipe (`archlint check | head`) is not an error. Raises UsageError when the disk is full.
    """
    stream = sys.stdout.buffer
    text = visible_in_log(text) if encoding is None else visible_in_json(text)
    try:
        stream.write(encode_text(text, encoding or _encoding(sys.stdout)))
        stream.flush()
    except OSError as error:
        if not is_closed_pipe(error):
            raise UsageError(f"cannot write to standard output: {error.strerror}") from error
        discard(sys.stdout)


def to_stderr(text: str) -> None:
    """Print lines to standard error, with control characters and commands for a CI service escaped."""
    if not text:
        return
    lines = map(visible, text.replace("\r\n", "\n").removesuffix("\n").split("\n"))
    try:
        click.echo(without_line_commands("\n".join(lines)), err=True)
    except OSError as error:
        if not is_closed_pipe(error):
            raise
        discard(sys.stderr)


def is_closed_pipe(error: Exception) -> bool:
    """Return whether the error of a write means that the reader is gone. Windows reports that as EINVAL."""
    return isinstance(error, BrokenPipeError) or (isinstance(error, OSError) and error.errno == errno.EINVAL)


def show_notes(notes: Iterable[str]) -> None:
    """Print notes, such as what a run left out, to standard error."""
    for note in notes:
        to_stderr(visible(f"note: {note}"))


def is_stream(path: str) -> bool:
    """Return whether the path is a device, a pipe or an open descriptor, and not a file that can be replaced."""
    # `/dev/stdout` may lead to a log file that has other lines.
    return path.startswith(_OPEN_FILES) or (os.path.exists(path) and not os.path.isfile(path))


def delete_old_report(path: str) -> None:
    """Delete the file where a report will be written. Raises UsageError if it cannot be written there.

    An empty file outside of a repository stays: GitHub prepares one for the summary of each step.
    """
    reject_link_out(path)
    target = os.path.realpath(path)
    if is_stream(path) or not os.path.isfile(target):
        return
    with _write_errors_as_usage(path):
        if os.path.getsize(target) or repository_of(os.path.dirname(target)):
            # Remember the permissions, so that the new report gets them too.
            _MODES_OF_DELETED[target] = stat.S_IMODE(os.stat(target).st_mode)
            os.unlink(target)


def to_file(path: str, text: str) -> None:
    """Write a generated file in UTF-8, completely or not at all. To edit a user's file, use `save_edits`."""
    to_files({path: text})


def to_files(texts: Mapping[str, str | bytes]) -> None:
    """Write texts in UTF-8 and bytes as they are, by path. Older files are replaced only when all are written.

    Raises UsageError for a failure. `archlint.cli.overwrite_guard` decides whether a file may be replaced. A link is
    written through, unless it leads out of its repository: then nothing is written.
    """
    temporary_files: dict[str, str] = {}
    try:
        for path, text in texts.items():
            reject_link_out(path)
            content = text if isinstance(text, bytes) else encode_text(text, "utf-8")
            with _write_errors_as_usage(path):
                if is_stream(path):
                    with open(path, "ab") as stream:  # a stream can't be replaced; this fails for a folder
                        stream.write(content)
                else:
                    temporary_files[path] = _write_temporary_file(os.path.realpath(path), content)
        for path, draft in list(temporary_files.items()):
            target = os.path.realpath(path)
            with _write_errors_as_usage(path):
                # Only root can give a file away. For other users, only a write into the old file keeps its owner.
                if _has_other_owner(target, draft) and os.access(target, os.W_OK):
                    del temporary_files[path]  # if the copy fails, the draft may be the only complete text
                    _move_into_file(draft, path)
                else:
                    os.replace(draft, target)
                    del temporary_files[path]
    finally:
        for temporary_file in temporary_files.values():
            with suppress(OSError):
                os.unlink(temporary_file)


def _move_into_file(draft: str, path: str) -> None:
    """Copy the draft into an existing file, and delete it. If the copy doesn't finish, keep the draft and name it."""
    kept_draft = f"The file may be incomplete. Its new content is saved in {draft}"
    try:
        with open(draft, "rb") as stream:
            _overwrite(path, stream.read())
    except OSError as error:
        raise UsageError(f"cannot write {path}: {error.strerror}. {kept_draft}") from error
    except KeyboardInterrupt:
        show_notes([f"writing {path} was interrupted. {kept_draft}"])
        raise
    os.unlink(draft)


def _overwrite(path: str, content: bytes) -> None:
    """Replace a file's content in place. It grows first, so on most file systems a full disk leaves it unchanged."""
    old_size = os.path.getsize(path)
    try:
        with open(path, "ab") as stream:
            stream.write(content[old_size:])
    except BaseException:
        os.truncate(path, old_size)
        raise
    with open(os.open(path, os.O_WRONLY), "wb") as stream:  # a descriptor, because `open` would empty the file
        stream.write(content)
        stream.truncate()
        os.fsync(stream.fileno())  # a network file system may only report a full disk here


def _has_other_owner(target: str, draft: str) -> bool:
    """Return whether the target exists, with another owner or group than the draft."""
    if not os.path.exists(target):
        return False
    old = os.stat(target)
    new = os.stat(draft)
    return (old.st_uid, old.st_gid) != (new.st_uid, new.st_gid)


@contextmanager
def _write_errors_as_usage(path: str) -> Iterator[None]:
    """Turn an OSError in the `with` block into a UsageError that names the path."""
    try:
        yield
    except OSError as error:
        raise UsageError(f"cannot write {path}: {error.strerror}") from error


@contextmanager
def locked_for_update(path: str) -> Iterator[None]:
    """Make other processes wait that want to change the same file, so that no update is lost.

    The folder is locked, not a file: the system unlocks it when a process ends, however it ends.
    """
    try:
        import fcntl

        folder = os.open(os.path.dirname(os.path.realpath(path)), os.O_RDONLY)
    except ImportError, OSError:  # Windows; a folder that is not there yet
        yield
        return
    try:
        with suppress(OSError):  # a file system without locks
            fcntl.flock(folder, fcntl.LOCK_EX)
        yield
    finally:
        os.close(folder)


def _write_temporary_file(target: str, content: bytes) -> str:
    """Write the content to a new file next to `target`, with the same owner and permissions, and return its path."""
    folder = os.path.dirname(target)
    with suppress(FileExistsError):  # the folder is a file, which `open` reports more clearly
        os.makedirs(folder, exist_ok=True)
    # A random name, so that nobody can plant a symlink there. `tempfile` isn't used, because it ignores the umask
    # and makes files private to their owner.
    temporary_file = os.path.join(folder, f".archlint-{os.urandom(8).hex()}.tmp")
    descriptor = os.open(temporary_file, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o666)
    try:
        with open(descriptor, "wb") as stream:
            stream.write(content)
        if _has_other_owner(target, temporary_file):
            with suppress(OSError):  # `to_files` falls back to copying
                os.chown(temporary_file, os.stat(target).st_uid, os.stat(target).st_gid)
        with suppress(FileNotFoundError):
            os.chmod(temporary_file, _MODES_OF_DELETED.get(target) or stat.S_IMODE(os.stat(target).st_mode))
    except BaseException:
        os.unlink(temporary_file)
        raise
    return temporary_file


def _encoding(stream: TextIO) -> str:
    """Return the encoding of a stream; UTF-8 if it has none."""
    return getattr(stream, "encoding", None) or "utf-8"


def _columns(stream: TextIO) -> int:
    """Return the terminal's width, or that in the variable COLUMNS, but at least 40. Return 0 in a pipe."""
    from_environment = os.environ.get("COLUMNS", "")
    try:
        columns = (
            int(from_environment) if from_environment.isdecimal() else os.get_terminal_size(stream.fileno()).columns
        )
    except OSError, ValueError:
        return 0
    return columns and max(_MIN_COLUMNS, columns)


def discard(stream: TextIO) -> None:
    """Redirect a standard stream to the null device, so that the flush at exit cannot fail."""
    nowhere = os.open(os.devnull, os.O_WRONLY)
    os.dup2(nowhere, stream.fileno())
    os.close(nowhere)
