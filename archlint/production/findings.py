"""The finding that a check of objects, resources or changes yields."""

from __future__ import annotations

import datetime

from archlint.fix import Remedy
from archlint.production.identity import Address
from archlint.production.parts import Origin
from archlint.records import dataclass
from archlint.traits import Trait


@dataclass(frozen=True, slots=True, kw_only=True)
class FileFinding:
    """A risk in deployment files. `at` is the place that the first remedy changes.

    `message`, `summary`, `remedy` and `assumes` are as for a manifest. Files hold passwords under any name, so a
    message quotes only names and numbers. `key` distinguishes the findings of one check about one thing. It enters the
    fingerprint, so it must hold no line, index or name of a container.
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
    """Other places, each with what it has to do with the finding."""
    about: Address | None = None
    """The thing that the finding is about. None means the thing that the check visits."""
    is_removed: bool = False
    """Whether that thing has left the files: `at` is then in the older revision."""
    valid_from: datetime.date = datetime.date.min
    """A run with an earlier `--today` does not report it."""
    traits: tuple[Trait, ...] = ()
    """They are added to those of its check."""
    quoted: tuple[str, ...] = ()
    """The names and values of the files that `message` prints, apart from the address of the thing.

    The gate looks for the changed lines that have them, and may show them there.
    """


_FILE_SEPARATOR = " in "


def key_in_file(key: str, origin: Origin) -> str:
    """Return "KEY in FILE", by which a rule for changes names a missing value in `Unknown`.

    The gate can then say which file was not judged.
    """
    return f"{key}{_FILE_SEPARATOR}{origin.file.name}"


def key_and_file(need: str) -> tuple[str, str]:
    """Split a text from `key_in_file` into key and file. The file is "" for a bare key."""
    key, _, file = need.partition(_FILE_SEPARATOR)
    return key, file
