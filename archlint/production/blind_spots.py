"""Things that a change makes impossible to check. The comparison of two revisions finds them; checks report them."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct

from archlint.common.phrases import listed_fields
from archlint.production.parts import Origin


class LostPart(Struct, frozen=True):
    """A file or folder that is no longer read. `vanished` lists what only the base revision has.

    `is_rejected` means that the tool which deploys it fails on it too.
    """

    at: Origin
    path: str
    reason: str
    advice: str
    is_rejected: bool
    vanished: tuple[str, ...]


class OriginsLine(Struct, frozen=True):
    """A line that sets an origin when it is pasted at the end of `manifest`."""

    text: str
    manifest: str


def how_to_paste(lines: Sequence[OriginsLine]) -> str:
    """Return a clause such as "paste `LINE` at the end of archlint.yaml, and run `archlint check --fix`"."""
    manifests = dict.fromkeys(line.manifest for line in lines)
    places = (
        f"{listed_fields(line.text for line in lines if line.manifest == manifest)} at the end of {manifest}"
        for manifest in manifests
    )
    return f"paste {', '.join(places)}, and run `archlint check --fix`"


class LessStated(Struct, frozen=True):
    """A manifest that states less than before.

    `hidden` are the findings that the base revision's facts would give, worst first. If the same change adds these
    risks, `edit` describes the deleted or relaxed value that hides them. `origins` would declare the new values as
    measured.
    """

    at: Origin
    hidden: tuple[str, ...]
    edit: str = ""
    origins: tuple[OriginsLine, ...] = ()
