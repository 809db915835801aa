"""Decides whether a value that cites a file, and that the draft lacks, was removed from that file.

The alternative is that a person read it there, and no importer can. `import` cites files only in `# from` comments, and
also puts one on each component. People write such comments too, and all `read` origins.
"""

from __future__ import annotations

import os
import re
from functools import cache

from msgspec import Struct

from archlint.importers.drafting.quantities import seconds_of
from archlint.importers.importing import Imported
from archlint.knowledge.languages import is_source_code
from archlint.knowledge.libraries.building import languages
from archlint.manifest.origins import ValueOrigin
from archlint.manifest.text.problems import Path
from archlint.production.parts import SourceFile

_ONE_LINE = re.compile(r"read \S.*:([0-9]{1,9})")
_NUMBER = re.compile(r"[0-9]{1,15}(?:\.[0-9]{1,9})?")
_LIBRARY_NAMES = {"threads": "capacity.concurrency"}


class CitedField(Struct, frozen=True):
    """The `file` that a manifest cites for the `value` at `path`. `origin` adds the line, if that is known."""

    path: Path
    value: object
    file: str
    origin: ValueOrigin | None
    is_comment: bool

    @property
    def line(self) -> int | None:
        """Return the cited line. Return None for a range or a remark, which mark a derived value."""
        match = _ONE_LINE.fullmatch(self.origin.text) if self.origin else None
        return int(match[1]) if match else None


def files_named(name: str, imported: Imported) -> list[SourceFile]:
    """Return the files of an import that a cited name may mean."""
    # Compare base names, because a citation is spelt from the folder in which it was written.
    files = [file for file in imported.files if os.path.basename(file.name) == os.path.basename(name)]
    return [file for file in files if f"/{file.name}".endswith(f"/{name}")] or files


def is_removed_from(citation: CitedField, file: SourceFile, imported: Imported, *, is_component_imported: bool) -> bool:
    """Return whether a cited value that the new import lacks was removed from the file.

    Otherwise it is still there, and was read by a person because no importer can read it. The cited line shows which:
    it may still have the value's number or the field's name.
    """
    line = _cited_line(citation, file)
    has_number = _shows_number(line, citation.value)
    has_name = _shows_name(line, citation.path)
    if file.name in imported.application_files or is_source_code(file.name):
        importer_can_read_it = not is_source_code(file.name) or _is_library_setting(citation.path)
        return citation.is_comment and is_component_imported and importer_can_read_it and not (has_number or has_name)
    if citation.is_comment:
        # After a removal, the next line takes the cited place, and may have the same number by chance.
        return not has_number or (is_component_imported and not has_name)
    # A person may have derived the value from any number or variable on the line.
    is_plain_number = citation.line is not None and bool(_spellings(citation.value))
    may_be_derived = has_name or "$" in line or _NUMBER.search(line) is not None
    return is_plain_number and not may_be_derived and not _shows_number(file.text, citation.value)


def _cited_line(citation: CitedField, file: SourceFile) -> str:
    """Return the text of the cited line, or "" if there is no such line."""
    lines = file.text.split("\n")
    return lines[citation.line - 1] if citation.line and citation.line <= len(lines) else ""


def _spellings(value: object) -> set[float]:
    """Return the numbers by which a file may set a value: its own, and for a duration its seconds and milliseconds."""
    match = _NUMBER.match(str(value))
    if match is None:
        return set()
    seconds = seconds_of(str(value))
    return {float(match[0]), *((float(seconds), float(seconds * 1000)) if seconds else ())}


def _shows_number(text: str, value: object) -> bool:
    return not _spellings(value).isdisjoint(map(float, _NUMBER.findall(text)))


def _shows_name(line: str, path: Path) -> bool:
    """Return whether a line mentions the field, as `SMS_TIMEOUT` does `timeout`."""
    return isinstance(path[-1], str) and path[-1].lower() in line.lower()


def _is_library_setting(path: Path) -> bool:
    """Return whether some library has a setting for the field, or for a part of it."""
    field = ".".join(step for step in path[2:] if isinstance(step, str))
    return any(f"{setting}.".startswith(f"{field}.") for setting in _library_fields())


@cache
def _library_fields() -> frozenset[str]:
    """Return the manifest fields that importers can fill in from some library's setting."""
    libraries = (library for language in languages().values() for library in language.libraries)
    fields = (setting.gives for library in libraries for setting in library.settings if setting.gives)
    return frozenset(_LIBRARY_NAMES.get(field, field) for field in fields)
