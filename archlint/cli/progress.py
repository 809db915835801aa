"""A sign of life on a terminal, for runs that take longer than a second."""

from __future__ import annotations

import os
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager
lazy from shutil import get_terminal_size
lazy from threading import Event, Thread

from archlint.files.activity import Activity
lazy from archlint.report.style import visible

QUIET = 1.0
"""The delay before the first progress line, and between its updates."""
_WIDTH_WITHOUT_PATH = len("reading , 100s ")


@contextmanager
def progress(activity: str | Callable[[], str]) -> Iterator[None]:
    """Show the activity and its seconds on standard error during the `with` block, and erase the line after it.

    Only a terminal gets it, never a log.
    """
    if not sys.stderr.isatty() or os.environ.get("TERM") == "dumb":
        yield
        return
    done = Event()
    Activity.file = ""
    thread = Thread(target=_show_progress, args=(activity, done), daemon=True)
    thread.start()
    try:
        yield
    finally:
        done.set()
        thread.join()


def _reading_line() -> str:
    """Return "reading FILE" for the file that is being read, or an empty text. A long path is cut at its start."""
    name = visible(Activity.file)
    # A line that wraps cannot be erased.
    room = max(get_terminal_size().columns - _WIDTH_WITHOUT_PATH, 10)
    if not name:
        return ""
    if len(name) > room:
        tail_length = room - len("...")
        name = "..." + name[-tail_length:]
    return f"reading {name}"


def _show_progress(activity: str | Callable[[], str], done: Event) -> None:
    """Rewrite the progress line every second until `done` is set, then erase it."""
    seconds = 0
    while not done.wait(QUIET):
        seconds += 1
        line = Activity.step or _reading_line() or (activity if isinstance(activity, str) else activity())
        sys.stderr.write(f"\r{line}, {seconds}s\x1b[K")
        sys.stderr.flush()
    if seconds:
        sys.stderr.write("\r\x1b[K")
        sys.stderr.flush()
