"""`ARCHLINT_DEBUG=1` prints the log. It is a variable, so that it also reaches a hook and a pipeline."""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import contextmanager
lazy import logging

from archlint.files.log import LOGGER, stage
from archlint.report.style import visible


@contextmanager
def debug_log() -> Iterator[None]:
    """Print the log to standard error during the `with` block, if ARCHLINT_DEBUG is set."""
    if os.environ.get("ARCHLINT_DEBUG", "").lower() in ("", "0", "false", "no", "off"):
        yield
        return

    class OneLine(logging.Formatter):
        def format(self, record: logging.LogRecord) -> str:
            """Return the log message on one line, with the prefix "debug:"."""
            return f"debug: {visible(record.getMessage())}"

    handler = logging.StreamHandler()
    handler.setFormatter(OneLine())
    logger = logging.getLogger(LOGGER)
    logger.addHandler(handler)
    logger.setLevel(logging.DEBUG)
    try:
        with stage("all"):
            yield
    finally:
        logger.removeHandler(handler)
        logger.setLevel(logging.NOTSET)
