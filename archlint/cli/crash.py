"""The crash report: a text that a user can paste into a bug report.

It says where archlint failed, and with which kind of exception. An exception's message may quote anybody's file, so
only messages that Python itself words are shown, without their quoted parts.
"""

from __future__ import annotations

import platform
import re
import sys
from collections.abc import Iterator, Sequence
from traceback import format_tb

from archlint.files.shell import shell_words
from archlint.manifest.text.credentials import without_credentials
from archlint.version import VERSION

_WORDED_BY_PYTHON = (ArithmeticError, AttributeError, IndexError, NameError, RecursionError, TypeError)
_QUOTED = re.compile(r"'[^']*'|\"[^\"]*\"|`[^`]*`")


def crash_report(error: BaseException, arguments: Sequence[str]) -> str:
    return "\n".join(
        (
            "error: archlint crashed; this is a bug in archlint, not a problem with your manifest",
            "please report it and include the lines below",
            "",
            "```text",
            f"archlint {VERSION}, Python {platform.python_version()}, {sys.platform}",
            f"command: {without_credentials(shell_words('archlint', *arguments))}",
            "\n\n".join(_traces(error)),
            "```",
        )
    )


def _traces(error: BaseException) -> Iterator[str]:
    """Yield the traceback of the error and of each error that led to it, the earliest first."""
    cause = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    if cause is not None:
        yield from _traces(cause)
    frames = "".join(format_tb(error.__traceback__))
    yield f"Traceback (most recent call last):\n{frames}{type(error).__qualname__}{_safe_message(error)}"


def _safe_message(error: BaseException) -> str:
    """Return ": message" without its quoted parts if Python itself worded the error; else an empty text."""
    is_worded_by_python = type(error).__module__ == "builtins" and isinstance(error, _WORDED_BY_PYTHON)
    return f": {_QUOTED.sub('...', str(error))}" if is_worded_by_python and str(error) else ""
