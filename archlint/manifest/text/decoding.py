"""Decodes the bytes of a file to text, or says why they are not text."""

from __future__ import annotations

import codecs
import json

from archlint.manifest.text.problems import Place, Problem
from archlint.manifest.text.spans import Lines

MAX_BYTES = 16 * 1024 * 1024

_UNMARKED = {"utf-16-le": "UTF-16", "utf-16-be": "UTF-16", "utf-32-le": "UTF-32", "utf-32-be": "UTF-32"}
"""Guesses for a file without a byte order mark. A stray zero byte causes one too, and would garble the whole file."""
_START = Place(1, 1, 1, 1)


def decode(source: bytes) -> tuple[str, Problem | None]:
    """Return a manifest's text without its byte order mark, and a problem if it is too large or badly encoded.

    With a problem, the text is only good for showing.
    """
    if len(source) > MAX_BYTES:
        message = f"the file exceeds the {MAX_BYTES // 1024 // 1024} MiB manifest size limit"
        return "", Problem("MAN006", message, (), "place", _START)
    return decode_text(source)


def decode_text(source: bytes) -> tuple[str, Problem | None]:
    """Return the text of a file of any size without its byte order mark, and a problem if it is badly encoded."""
    encoding = json.detect_encoding(source)
    if encoding in _UNMARKED:
        message = f"the file is encoded as {_UNMARKED[encoding]}; save it as UTF-8"
        return "", Problem("MAN001", message, (), "place", _START)
    try:
        return source.decode(encoding), None
    except UnicodeDecodeError as error:
        if error.encoding == "utf-8":
            return decode_lossy(source), _not_utf8_problem(error)
        message = f"the file mixes {encoding.upper()} with another encoding; save it as UTF-8"
        return "", Problem("MAN001", message, (), "place", _START)


def decode_lossy(source: bytes) -> str:
    """Return a file's text with U+FFFD in place of invalid bytes. Never write it back."""
    return source.decode(json.detect_encoding(source), errors="replace")


def encoding_of(source: bytes) -> str:
    """Return the codec that reads a file by its byte order mark, and drops the mark."""
    encoding = json.detect_encoding(source)
    return "utf-8" if encoding in _UNMARKED else encoding


def encoded_like(source: bytes, text: str) -> bytes:
    """Return the text in the encoding of `source`, with the same byte order and byte order mark."""
    encoding = encoding_of(source)
    # These two codecs read either byte order, but write the machine's.
    if encoding in ("utf-16", "utf-32"):
        order = "le" if source.startswith(codecs.BOM_UTF16_LE) else "be"
        return f"\ufeff{text}".encode(f"{encoding}-{order}")
    return text.encode(encoding)


def _not_utf8_problem(error: UnicodeDecodeError) -> Problem:
    before = error.object[: error.start].decode()
    line, column = Lines(before).position(len(before))
    message = f"byte 0x{error.object[error.start]:02X} is not valid UTF-8; save the file as UTF-8"
    return Problem("MAN001", message, (), "place", Place(line, column, line, column + 1))
