"""What a run knows about the systems of other teams."""

from __future__ import annotations

from msgspec import Struct

from archlint.files.discovery import Source
from archlint.manifest.text.reader import Document
lazy from archlint.engine.findings.fingerprint import fingerprint

EXPORTED = "x-exported"
"""The key under which an export has its date."""
ACCEPTED = "x-accepted"
"""The key under which an export lists the risks that its team has accepted."""
LEFT_OUT = "x-left-out"
"""The key under which an export has a digest of the key of each setting that it leaves out."""
DRAFTED = "x-drafted"
"""The key that marks the export of a live manifest. It lists the components whose files state all their settings."""


def digest_of_key(key: str) -> str:
    """Return the hash that stands for an omitted setting in an export. It can only be matched by knowing the key."""
    return fingerprint(LEFT_OUT, system="", route="", key=key)


def digests_left_out(export: Document) -> set[str]:
    """Return the hashed keys of the settings that another team's export omits."""
    digests = export.extensions.get((LEFT_OUT,))
    return set(map(str, digests)) if isinstance(digests, list) else set()


class OtherSystem(Struct, frozen=True):
    """A system that was read but not checked. `note` has the date of an old copy, and its unknown technologies."""

    name: str
    note: str = ""


class UnreadSystem(Struct, frozen=True):
    """A system, or a path of `others`, that could not be read. `linked_to` are the own files that may need it.

    `reached_through` are the systems that pass requests on to it. `uses` are its references, such as `billing/ledger`;
    None if they cannot be read.
    """

    name: str
    reason: str
    advice: str
    linked_to: frozenset[str] = frozenset()
    reached_through: frozenset[str] = frozenset()
    uses: frozenset[str] | None = frozenset()
    is_path: bool = False


class AcceptedRisk(Struct, frozen=True):
    """A finding at `path` of `system`, which the system `accepted_in` accepts `by` an ignore, a waiver or a baseline.

    `owner` has accepted it, `at` this exposure. The last three fields say what a run knows of it now: `team` owns
    what is at risk.
    """

    check: str
    system: str
    path: str
    risk: str
    by: str
    owner: str
    reason: str
    until: str
    accepted_in: str
    at: float | None
    team: str = ""
    is_found: bool = True
    exposure: float | None = None

    @property
    def identity(self) -> tuple[str, str, str, str]:
        return self.system, self.path, self.check, self.accepted_in

    @property
    def text(self) -> str:
        """Return who has accepted it, how, until when and why."""
        who = f"'{self.owner}' (system '{self.accepted_in}')" if self.owner else f"system '{self.accepted_in}'"
        exposure = "" if self.at is None else f", at an exposure of {self.at:.3g}"
        end = f"until {self.until}" if self.until else "with no expiry"
        return f"Accepted by {who} in its {self.by}{exposure}, {end}: {self.reason or 'no reason given'}"


class RemovedSystem(Struct, frozen=True):
    """An own system that a change removes or renames. `stub` has its name and no component, so references to it fail.

    `old` is its manifest in the base commit.
    """

    name: str
    stub: Source
    old: Source


class OtherSystems(Struct, frozen=True):
    """The other systems of a run. The base and the head get the same `copies`.

    `replaced` are the base commit's manifests that the comparison leaves out. `touched` are the own manifests
    that a change may affect, and `joined` all files that references join with these. `settings_from` pairs a file with
    the own manifest whose configuration checks it. `used` are the references of the own manifests in both revisions.
    `has_teams` means that other teams are in sight, linked or not. `renamed` pairs the old and the new name of each
    system that has a copy under both, if the change moves the own references from one to the other.
    """

    copies: tuple[Source, ...] = ()
    read: tuple[OtherSystem, ...] = ()
    unread: tuple[UnreadSystem, ...] = ()
    removed: tuple[RemovedSystem, ...] = ()
    replaced: frozenset[str] = frozenset()
    touched: frozenset[str] = frozenset()
    joined: frozenset[str] = frozenset()
    settings_from: tuple[tuple[str, str], ...] = ()
    used: frozenset[str] = frozenset()
    has_teams: bool = False
    renamed: tuple[tuple[str, str], ...] = ()


NO_OTHERS = OtherSystems()
