"""Skips the freeing of memory, which a short process does not need.

In `archlint check` on a small manifest, `sys.exit` adds 8% to the CPU instructions and the garbage collector adds 6%
(Python 3.11, `valgrind --tool=cachegrind --cache-sim=no`). Keep each shortcut only while it saves at least 5%.
"""

from __future__ import annotations

import gc
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import NoReturn


@contextmanager
def without_garbage_collection() -> Iterator[None]:
    """Pause the collector of cycles. A run keeps nearly all that it builds, so a search finds little to free."""
    was_collecting = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_collecting:
            gc.enable()


def exit_at_once(code: int) -> NoReturn:
    """Flush the output and end the process, without freeing its objects or running `atexit` handlers."""
    for stream in (sys.stdout, sys.stderr):
        with suppress(OSError):  # the reader is gone, or the disk is full and that has been said
            stream.flush()
    os._exit(code)
