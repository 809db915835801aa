"""Describes a part of production that an importer skips."""

from __future__ import annotations

import re

from msgspec import Struct
from msgspec.structs import replace

from archlint.files.inventory import Entry
from archlint.importers.reading.extents import Extent

REVIEW_ADVICE = "review the change manually"
_SECRET_OR_VERSION = re.compile(r"^.*://[^/]*|^[^/]*@|(?<!:)\?.*|[#@].*|v?\d+(?:\.\d+)+|[A-Za-z0-9]{20,}")


def key_of_location(location: str | None) -> str:
    """Return a gap's key for a path or URL, without the host, credentials, query and version."""
    return _SECRET_OR_VERSION.sub("", (location or "")[:1000]).strip("./")


class Gap(Struct, frozen=True):
    """A skipped part of production, for `Repository.skip` or `Sources.skip`. The gate passes no edit of its inputs.

    Reports list it under `path` and `form`, a singular noun such as "Helm chart". `reason` quotes no value. The other
    fields without a description are those of `Entry`.
    """

    path: str
    form: str
    reason: str
    advice: str = ""
    is_rejected: bool = False
    subject: str = ""
    is_other_version: bool = False
    fed_by: Extent | None = None
    """The lines and files that decide what it deploys. None means everything at `path`."""
    file_form: str = ""
    """For a folder: the row of `unread_forms.tsv` that says which of its files count."""
    name: str = ""
    """Its name in `exclude`, after `PATH#`. The default is its subject or form. Users keep it, so don't change it."""
    key: str = ""
    """Tells apart the parts of one file that share a name, as `PATH#NAME:KEY`. It should survive edits."""
    instance: str = ""
    """Tells apart the instances of one auxiliary part, so that the gate notices when one is removed."""
    is_auxiliary: bool = False
    """Whether `auxiliary_parts.tsv` lists it. Then only its removal or reduction makes a verdict "Incomplete"."""
    is_secret: bool = False
    awaits_values: bool = False
    is_modelled: bool = False
    """Whether a built-in model stands in for it. Then adding or removing it is checked, and only edits count."""
    chart: tuple[str, str] | None = None
    """The address and version of the remote chart that it is."""

    @classmethod
    def in_lines(
        cls, lines: Extent, reason: str, advice: str = REVIEW_ADVICE, *, key: str, is_other_version: bool = False
    ) -> Gap:
        """Return a gap that hides no whole component. It has no `form`, so it is only reported if it is edited."""
        return cls(
            path="", form="", reason=reason, advice=advice, is_other_version=is_other_version, fed_by=lines, key=key
        )

    def also_fed_by(self, lines: Extent) -> Gap:
        """Return a copy for more input lines of the same unread part. Its empty `form` keeps it out of report lists."""
        return replace(self, form="", name=self.part_name, fed_by=lines)

    @property
    def has_path(self) -> bool:
        """Return whether the gap is a file or folder. One from `in_lines` is only lines, with no format or name."""
        return bool(self.form or self.file_form or self.name)

    @property
    def part_name(self) -> str:
        """Return the name by which users exclude this gap, as in `PATH#NAME`."""
        return self.name or self.subject or (self.form or self.file_form).lower() or "unread-lines"

    @property
    def entry(self) -> Entry:
        return Entry(
            self.path,
            "unread",
            self.form,
            reason=self.reason,
            advice=self.advice,
            is_rejected=self.is_rejected,
            is_other_version=self.is_other_version,
            subject=self.subject,
            is_secret=self.is_secret,
            awaits_values=self.awaits_values,
        )
