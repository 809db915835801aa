"""Hints for people who give archlint a file of another tool, or have no manifest yet."""

from __future__ import annotations

from pathlib import Path

from archlint.files.boundary import root_of, why_outside
from archlint.files.shell import shell_words
from archlint.importers import SOURCES
from archlint.importers.importing import importer_of
from archlint.importers.reading.files import ParsedFile, decode
from archlint.production.parts import SourceError

SUFFIXES = (".yaml", ".yml", ".json")
_MAX_FILE_BYTES = 2_000_000


def source_of(path: Path) -> str | None:
    """Return the name of the first importer that recognises the file, such as `compose`; None if none does."""
    if path.suffix not in SUFFIXES or not path.is_file() or path.stat().st_size > _MAX_FILE_BYTES:
        return None
    if why_outside(str(path), root_of(str(path.parent))):
        return None
    try:
        file = ParsedFile(path.name, decode(path.name, path.read_bytes()), str(path))
        return next((source for source in SOURCES if file.documents and importer_of(source).recognises(file)), None)
    except SourceError, OSError:
        return None


def hints(place: Path) -> list[str]:
    """Return the lines that suggest the next commands for a folder without a manifest."""
    where = "" if place == Path() else f" {shell_words(str(place))}"
    return [
        f"Run `archlint check --from auto{where or ' .'}` to check your deployment files directly.",
        f"Run `archlint init --live{where}` to create a short manifest for what they don't cover, such as load.",
    ]
