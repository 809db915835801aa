"""The finding that a check of objects, resources or changes yields."""

from __future__ import annotations

import datetime

from msgspec import Struct

from archlint.fix import Precaution, Remedy
from archlint.production.identity import Address
from archlint.production.parts import Origin
from archlint.system.traits import Trait


class FileFinding(Struct, frozen=True, kw_only=True):
    """A risk in deployment files. `at` is the location that the first fix changes.

    `message`, `summary`, `remedy` and `assumes` work as in `Finding`. Files can contain passwords under any name, so
    only quote names and numbers. `key` distinguishes a check's findings on the same subject. It is part of the
    fingerprint, so it must not contain a line number, index or container name.
    """

    at: Origin
    message: str
    summary: str
    remedy: Remedy
    key: str = ""
    rule: str = ""
    """One of the `rules` of its check."""
    severity: int | None = None
    """None means the severity of the check."""
    assumes: str = ""
    related: tuple[tuple[Origin, str], ...] = ()
    """Related locations, each with a message explaining the connection."""
    about: Address | None = None
    """The object or resource that the finding is about. None means the check's subject."""
    is_removed: bool = False
    """Whether that object or resource was removed. If so, `at` is in the base revision."""
    valid_from: datetime.date = datetime.date.min
    """A run with an earlier `--today` does not report it."""
    traits: tuple[Trait, ...] = ()
    """Traits in addition to the check's."""
    quoted: tuple[str, ...] = ()
    """The names and values that `message` quotes from the files, apart from the subject's address.

    The gate looks for changed lines that contain them, and may show them there.
    """


class CautionedFinding(FileFinding, frozen=True, kw_only=True):
    """A built-in check's finding with more details on its first fix. These aren't part of the plugin API."""

    precautions: tuple[Precaution, ...] = ()
    """The precautions for the first alternative. The engine fills in their `path`."""
    snippet: tuple[str, ...] = ()
    """The lines of code that the first alternative asks for."""
    is_fixed_by_revert: bool = False
    """Whether the first alternative only reverts the edit. The gate may then name the key that the author edited."""


_FILE_SEPARATOR = " in "


def key_in_file(key: str, origin: Origin) -> str:
    """Return "KEY in FILE", by which a rule for changes names a missing value in `Unknown`.

    The gate can then say which file was not checked.
    """
    return f"{key}{_FILE_SEPARATOR}{origin.file.name}"


def key_and_file(need: str) -> tuple[str, str]:
    """Split a text from `key_in_file` into key and file. The file is "" for a bare key."""
    key, _, file = need.partition(_FILE_SEPARATOR)
    return key, file
