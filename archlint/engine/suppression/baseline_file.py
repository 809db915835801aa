"""Reads and writes a baseline file: sorted JSON with one finding per line, so that a diff shows each change."""

from __future__ import annotations

import json
import math
from collections.abc import Iterator
from typing import Any, NoReturn

from archlint.common.phrases import did_you_mean, lower_first, with_full_stop
from archlint.engine.findings.fingerprint import ADDRESS_VERSION
from archlint.engine.registry.registry import Registry
from archlint.engine.suppression.baseline import Baseline, Entry, Identity, baseline_of
from archlint.engine.suppression.raised_severities import (
    FIRST_WITH_ADDRESSES,
    FIRST_WITH_PROJECTS,
    SEVERITIES,
    may_have_risen,
)
from archlint.files.boundary import reject_link_out
from archlint.files.discovery import shown_path
from archlint.files.errors import UsageError
from archlint.files.files import Files
from archlint.files.paths import with_slashes
from archlint.files.tree import DISK
from archlint.manifest.text.decoding import encoding_of
from archlint.plugin import Severity

VERSION = 1

_SEVERITIES = {severity.label: severity for severity in sorted(Severity, reverse=True)}
_STRING_KEYS = ("fingerprint", "code", "system", "route", "severity")
_OPTIONAL_TEXTS = ("project", "production", "source", "objective", "file", "key")
_OPTIONAL_KEYS = (*_OPTIONAL_TEXTS, "limit")
_KEYS = (
    "fingerprint", "code", "project", "production", "source", "objective", "file", "system", "route", "key",
    "exposure", "limit", "severity", "reason",
)  # fmt: skip
_HELP = "Fix the baseline, or delete and recreate it"


def render_baseline(baseline: Baseline) -> str:
    """Return the JSON text of the baseline's file."""
    lines = (json.dumps(row_of(entry), ensure_ascii=False, allow_nan=False) for entry in baseline.entries.values())
    rows = ",\n".join(f"  {line}" for line in lines)
    # An argument or a file name that isn't valid UTF-8 has lone surrogates, which JSON can only hold as escapes.
    rows = rows.encode(errors="backslashreplace").decode()
    findings = f"[\n{rows}\n ]" if rows else "[]"
    # "severities" is the oldest release that wrote an entry whose check's severity has risen. It defaults to 1.
    release_dependent = [entry for entry in baseline.entries.values() if entry.may_have_risen]
    release = min((entry.release for entry in release_dependent), default=1)
    severities = f' "severities": {release},\n' if release > 1 else ""
    return f'{{\n "version": {VERSION},\n{severities} "findings": {findings}\n}}\n'


def row_of(entry: Entry) -> dict[str, object]:
    """Return a baseline entry as the JSON object of its line. Optional keys that are empty are left out."""
    row = {
        name: getattr(entry, name)
        for name in _KEYS
        if name not in _OPTIONAL_KEYS or getattr(entry, name) not in ("", None)
    }
    return row | {"severity": entry.severity.label}


def read_baseline(file: str, registry: Registry, must_exist: bool = True, files: Files = DISK) -> Baseline:
    """Read and parse a baseline file. Return an empty baseline if the file is absent and `must_exist` is false.

    Raises UsageError, with the place, for a file that is absent, unreadable or malformed.
    """
    reject_link_out(file)
    name = files.label + shown_path(file)
    try:
        content = files.content(file)
    except FileNotFoundError as error:
        if not must_exist:
            return Baseline(file=file)
        raise UsageError(f"{name}: baseline not found; create one with `archlint baseline write`") from error
    except OSError as error:
        raise UsageError(f"{name}: cannot be read: {error.strerror}") from error
    return _BaselineReader(file, content, name, registry).baseline()


class _BaselineReader:
    """Parses a baseline with the standard JSON decoder. It computes offsets only for error messages."""

    def __init__(self, file: str, content: bytes, name: str, registry: Registry) -> None:
        self.file = file
        self.name = name
        self._registry = registry
        try:
            self.text = content.decode(encoding_of(content))
        except UnicodeDecodeError as error:
            self.text = content[: error.start].decode(encoding_of(content), "replace")
            self._reject("invalid UTF-8", len(self.text))

    def baseline(self) -> Baseline:
        """Parse the text into a Baseline. Raises UsageError with line and column if it is malformed."""
        try:
            document = json.loads(self.text, parse_constant=_reject_json_constant)
            self._validate_document(document)
            release = document.get("severities", 1)
            entries = [self._parse_entry(row, index, release) for index, row in enumerate(document["findings"])]
        except json.JSONDecodeError as error:
            conflict = (
                " (unresolved merge conflict?)" if self._line_at(error.pos).startswith(("<<<", "===", ">>>")) else ""
            )
            self._reject(f"invalid JSON: {lower_first(error.msg)}{conflict}", error.pos)
        except (RecursionError, ValueError) as error:
            self._reject(f"invalid baseline: {error}", 0)
        self._reject_duplicates(entries)
        return baseline_of(entries, self.file)

    def _validate_document(self, document: object) -> None:
        """Raise UsageError if the top level of the parsed file is malformed."""
        if not isinstance(document, dict) or not isinstance(document.get("findings"), list):
            self._reject('expected an object with "version" and "findings"', 0)
        version = document.get("version")
        if type(version) is not int or version != VERSION:
            self._reject(f"unsupported baseline version {json.dumps(version)} (expected {VERSION})", 0)
        for key in sorted(document.keys() - {"version", "severities", "findings"}):
            self._reject(f"unknown key `{key}`", 0)
        if type(document.get("severities", 1)) is not int:
            self._reject("`severities` must be an integer", 0)

    def _parse_entry(self, row: Any, index: int, release: int) -> Entry:
        """Validate one row of `findings`, and return it as an Entry."""
        problem = _row_problem(row)
        if problem is not None:
            self._reject(problem, self._entry_offset(index))
        fields: dict[str, Any] = {name: row[name] for name in _STRING_KEYS} | {"severity": _SEVERITIES[row["severity"]]}
        fields |= {name: row.get(name, "") for name in _OPTIONAL_TEXTS}
        fields |= {name: with_slashes(fields[name]) for name in ("project", "production", "file")}

        check = self._registry.find(row["code"])
        fields["may_have_risen"] = check is not None and may_have_risen(check.rises, fields["severity"])
        # The release only matters if the check's severity has risen. Otherwise use the current one.
        release = _release_of_row(row, release) if fields["may_have_risen"] else SEVERITIES
        return Entry(
            **fields, exposure=row.get("exposure"), limit=row.get("limit"), reason=row.get("reason"), release=release
        )

    def _reject_duplicates(self, entries: list[Entry]) -> None:
        """Raise UsageError if two entries have the same fingerprint and place."""
        seen: set[Identity] = set()
        for index, entry in enumerate(entries):
            if entry.identity in seen:
                self._reject(f"duplicate fingerprint {entry.fingerprint}", self._entry_offset(index))
            seen.add(entry.identity)

    def _entry_offset(self, index: int) -> int:
        """Return the offset in the text at which the entry of this index starts."""
        return next(offset for number, offset in enumerate(_entry_offsets(self.text)) if number == index)

    def _line_at(self, offset: int) -> str:
        """Return the text of the line that contains the offset."""
        return self.text[self.text.rfind("\n", 0, offset) + 1 :].split("\n", 1)[0]

    def _reject(self, message: str, offset: int) -> NoReturn:
        """Raise UsageError with the file, the line and column of the offset, and the message."""
        line = self.text.count("\n", 0, offset) + 1
        column = offset - self.text.rfind("\n", 0, offset)
        raise UsageError(f"{self.name}:{line}:{column}: {with_full_stop(message)} {_HELP}")


def _row_problem(row: object) -> str | None:
    """Return what is wrong with one row of `findings`, or None if it is valid."""
    if not isinstance(row, dict):
        return "each entry must be an object"
    for key in row:
        if key not in _KEYS:
            return f"unknown key `{key}` in an entry{did_you_mean(key, _KEYS)}"
    for key in (*_STRING_KEYS, *(name for name in _OPTIONAL_TEXTS if name in row)):
        if not isinstance(row.get(key), str):
            return f"`{key}` must be a string, got {json.dumps(row.get(key))}" if key in row else f"`{key}` is missing"
    if any("\0" in row.get(key, "") for key in ("project", "file")):
        return "paths can't contain NUL characters"
    if row.get("production") and not row.get("project"):
        return "`production` requires `project`"
    if row["severity"] not in _SEVERITIES:
        return f"`severity` must be one of {', '.join(_SEVERITIES)}, got {json.dumps(row['severity'])}"
    for key in ("exposure", "limit"):
        if row.get(key) is not None and not _is_exposure(row[key]):
            return f"`{key}` must be a non-negative number or null, got {json.dumps(row[key])}"
    reason = row.get("reason")
    if reason is not None and not isinstance(reason, str):
        return f"`reason` must be a string or null, got {json.dumps(reason)}"
    return None


def _release_of_row(row: dict[str, Any], release_of_file: int) -> int:
    """Return the oldest release of archlint that can have written a baseline row.

    The file records only the release of its oldest row, but a row that uses a later feature must be newer.
    """
    if row.get("project"):
        return max(release_of_file, FIRST_WITH_PROJECTS)
    if row["fingerprint"].startswith(ADDRESS_VERSION):
        return max(release_of_file, FIRST_WITH_ADDRESSES)
    return release_of_file


def _is_exposure(value: object) -> bool:
    """Return whether the value is a finite number that is not negative."""
    return isinstance(value, int | float) and not isinstance(value, bool) and 0 <= value < math.inf


def _entry_offsets(text: str) -> Iterator[int]:
    """Yield the offset of each entry. The text must be valid JSON with a top-level list `findings`."""
    decoder = json.JSONDecoder()
    offset = text.index("{") + 1
    # Skip the top-level keys and values before `findings`.
    while True:
        key, offset = decoder.raw_decode(text, _skip_separators(text, offset))
        offset = _skip_separators(text, offset)
        if key == "findings":
            break
        _, offset = decoder.raw_decode(text, offset)
    offset += 1  # past the opening `[`
    while text[offset := _skip_separators(text, offset)] != "]":
        yield offset
        _, offset = decoder.raw_decode(text, offset)


def _skip_separators(text: str, offset: int) -> int:
    """Return the first offset from `offset` on that is no white space, comma or colon."""
    while text[offset] in " \t\r\n,:":
        offset += 1
    return offset


def _reject_json_constant(name: str) -> Any:
    """Raise ValueError for `NaN` or `Infinity`, which Python's JSON decoder would accept."""
    raise ValueError(f"{name} is not a valid JSON number")
