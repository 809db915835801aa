"""Decodes the bytes of a file to text, or says why they are not text."""

from __future__ import annotations

import re

from archlint.manifest.text.problems import Place, Problem
from archlint.manifest.text.spans import Lines

MAX_BYTES = 16 * 1024 * 1024

_BYTE_ORDER_MARKS = (
    (b"\xff\xfe\x00\x00", "utf-32", "le"),
    (b"\x00\x00\xfe\xff", "utf-32", "be"),
    (b"\xff\xfe", "utf-16", "le"),
    (b"\xfe\xff", "utf-16", "be"),
)
"""Windows saves text with these marks. They are unambiguous, so such files are read as they are."""
_UNMARKED = (
    (re.compile(rb"\x00{3}[^\x00]|[^\x00]\x00{3}", re.DOTALL), "UTF-32"),
    (re.compile(rb"\x00[^\x00]\x00[^\x00]|[^\x00]\x00[^\x00]\x00", re.DOTALL), "UTF-16"),
)
_BOM = b"\xef\xbb\xbf"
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
    for mark, encoding, _ in _BYTE_ORDER_MARKS:
        if source.startswith(mark):
            try:
                return source.decode(encoding), None
            except UnicodeDecodeError:
                message = f"the file mixes {encoding.upper()} with another encoding; save it as UTF-8"
                return "", Problem("MAN001", message, (), "place", _START)
    if unmarked := _unmarked_encoding(source):
        message = f"the file is encoded as {unmarked}; save it as UTF-8"
        return "", Problem("MAN001", message, (), "place", _START)
    source = source.removeprefix(_BOM)
    try:
        return source.decode(), None
    except UnicodeDecodeError as error:
        return source.decode(errors="replace"), _not_utf8_problem(source, error.start)


def encoding_of(source: bytes) -> str:
    """Return the codec that reads a file by its byte order mark, and drops the mark."""
    return next((encoding for mark, encoding, _ in _BYTE_ORDER_MARKS if source.startswith(mark)), "utf-8-sig")


def encoded_like(source: bytes, text: str) -> bytes:
    """Return the text in the encoding of `source`, with the same byte order mark."""
    for mark, encoding, order in _BYTE_ORDER_MARKS:
        if source.startswith(mark):
            return mark + text.encode(f"{encoding}-{order}")
    return text.encode("utf-8-sig" if source.startswith(_BOM) else "utf-8")


def _unmarked_encoding(source: bytes) -> str | None:
    """Return "UTF-32" or "UTF-16" if the first bytes look like it without a byte order mark, else None."""
    for pattern, encoding in _UNMARKED:
        if pattern.match(source):
            return encoding
    return None


def _not_utf8_problem(source: bytes, index: int) -> Problem:
    before = source[:index].decode()
    line, column = Lines(before).position(len(before))
    message = f"byte 0x{source[index]:02X} is not valid UTF-8; save the file as UTF-8"
    return Problem("MAN001", message, (), "place", Place(line, column, line, column + 1))
