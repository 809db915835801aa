"""Things that a change makes impossible to judge. The comparison of two revisions finds them; checks report them."""

from __future__ import annotations

from archlint.production.parts import Origin
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class LostPart:
    """A file or folder that is no longer read. `vanished` are the things that only the older revision has.

    `is_refused` means that the tool which deploys it fails on it too.
    """

    at: Origin
    path: str
    reason: str
    advice: str
    is_refused: bool
    vanished: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class OriginsLine:
    """A complete `origins` field as one line of YAML, and the labels of the elements to set it on."""

    text: str
    owners: tuple[str, ...]

    @property
    def phrase(self) -> str:
        return f"`{self.text}` on {' and '.join(self.owners)}"


@dataclass(frozen=True, slots=True)
class LessStated:
    """A manifest that states less than before.

    `hidden` are the findings that its older facts give, worst first. If the same change adds these risks, `edit` is the
    deleted or eased value that hides them, in words. `origins` would declare the new values as measured.
    """

    at: Origin
    hidden: tuple[str, ...]
    edit: str = ""
    origins: tuple[OriginsLine, ...] = ()
