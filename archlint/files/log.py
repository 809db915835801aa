"""The debug log. It gets names of files, revisions and environments, and never a value from a file."""

from __future__ import annotations

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
lazy import logging

lazy from archlint.manifest.text.credentials import without_credentials

LOGGER = "archlint"


def debug(message: str, *arguments: object) -> None:
    """Write a message to the debug log, with credentials removed."""
    # If nothing has imported `logging`, there is no handler. So a plain run does not pay for that import.
    if "logging" not in sys.modules:
        return
    logger = logging.getLogger(LOGGER)
    if logger.isEnabledFor(logging.DEBUG):
        logger.debug("%s", without_credentials(message % arguments))


@contextmanager
def stage(name: str) -> Iterator[None]:
    """Log how long the `with` block takes."""
    started = time.perf_counter()
    yield
    debug("stage %s: %.3f s", name, time.perf_counter() - started)
