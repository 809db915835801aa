"""Edits are saved for all files or for none."""

import os

import pytest

from archlint.cli.editing.writing import save_edits
from archlint.files.errors import UsageError


@pytest.mark.parametrize(
    ("content", "text", "reason"),
    [
        (b"old", "caf\udce9", r"U\+DCE9 can't be encoded in UTF-8"),
        ("old".encode("utf-16"), "caf\udce9", r"U\+DCE9 can't be encoded in UTF-16"),
        ("café".encode("cp1252"), "new", "byte 0xE9 is not valid UTF-8"),
    ],
)
def test_nothing_is_written_if_text_would_be_lost(tmp_path, content, text, reason):
    first = tmp_path / "first"
    second = tmp_path / "second"
    first.write_bytes(b"old")
    second.write_bytes(content)
    with pytest.raises(UsageError, match=f"cannot write .*second: {reason}"):
        save_edits({str(first): "new", str(second): text})
    assert {file.name: file.read_bytes() for file in tmp_path.iterdir()} == {"first": b"old", "second": content}


def test_an_unchanged_file_is_not_replaced(tmp_path):
    file = tmp_path / "baseline.json"
    file.write_bytes("same".encode("utf-16"))
    os.utime(file, (0, 0))
    save_edits({str(file): "same"})
    assert file.stat().st_mtime == 0
