"""Opens the store of computed results that a request may use."""

from __future__ import annotations

from contextlib import suppress

from archlint.engine.request import Request
from archlint.files.disk_cache import open_store
from archlint.files.import_cache import Memory
from archlint.files.keys import program_key


def memory_for(request: Request) -> Memory | None:
    """Return a store for computed results: on disk if the cache is on and can be opened, else in memory.

    Return None if there is no disk cache and the run has only one revision: nothing could be reused.
    """
    with suppress(OSError):
        if request.cache and (store := open_store(request.places)):
            return Memory(store, program_key())
    return None if request.revision is None else Memory()
