"""Ignores and waivers. The engine notes what they suppressed; then checks visit them."""

from __future__ import annotations

import datetime
from typing import NamedTuple

from archlint.system.elements import Element, Path, System
lazy from archlint.manifest.models.waivers import WaiverSpec
lazy from archlint.manifest.text.problems import Place


class Mistake(NamedTuple):
    """The reason why an ignore or a waiver can suppress nothing.

    `text` is the name in it that is wrong, if any. `field` is the field of the waiver that is wrong.
    """

    message: str
    remedy: str = ""
    text: str = ""
    field: str = ""


class Ignore(Element):
    """An `# archlint: ignore[...]` comment. `name` is its text, and `names` are the checks it suppresses.

    `place` is the comment's location. It applies to `line` (None if nothing follows it), and `path` is the field path
    of the value on that line. `unused` lists the names that suppressed nothing even though their checks ran.
    """

    __slots__ = ("line", "mistakes", "names", "place", "reason", "unused")
    kind = "ignore"

    def __init__(
        self,
        system: System,
        text: str,
        path: Path,
        place: Place,
        line: int | None,
        names: tuple[str, ...],
        reason: str,
        mistakes: tuple[Mistake, ...],
    ) -> None:
        super().__init__(system, text, path, None)
        self.place = place
        self.line = line
        self.names = names
        self.reason = reason
        self.mistakes = mistakes
        self.unused: tuple[str, ...] = ()


class Waiver(Element):
    """A `waivers` entry. `name` is the check or limit that it waives.

    - `missing` lists the required fields that aren't set. An incomplete waiver suppresses nothing.
    - `expired` means that its `until` date has passed.
    - `matches` counts the findings it matches, whether or not it suppresses them.
    - `unused` means that it matched nothing even though its check ran.
    - `unknown_productions` lists the production environments that it names but the system doesn't have.
    """

    __slots__ = ("expired", "matches", "missing", "mistake", "unknown_productions", "unused")
    kind = "waiver"
    spec: WaiverSpec

    def __init__(self, system: System, path: Path, spec: WaiverSpec, today: datetime.date) -> None:
        super().__init__(system, spec.check, path, spec)
        self.missing = tuple(field for field in ("owner", "reason", "until") if not getattr(spec, field))
        self.expired = spec.until is not None and spec.until < today
        self.mistake: Mistake | None = None
        self.matches = 0
        self.unused = False
        self.unknown_productions: tuple[str, ...] = ()

    @property
    def holds(self) -> bool:
        """Return whether the waiver may suppress findings: it is complete, not expired, and has no mistake."""
        return not (self.missing or self.expired or self.mistake)
