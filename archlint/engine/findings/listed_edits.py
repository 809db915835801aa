"""What a change does to a system, edit by edit, as reports show it."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct

from archlint.common.phrases import first_few, listed

EditKind = Literal["added", "gone", "renamed", "changed", "replaced"]
WrittenKind = Literal["changed", "added", "gone", "renamed"]
EffectKind = Literal["replaced", "weakened", "cut", "eased", "deleted", "raised", "measured"]
"""What an edit means, the most severe first. knowledge/manifest_edits.tsv says which field has which effect."""


class ListedEdit(Struct, frozen=True):
    """One edit to a `field` of its `owner`, or to the whole owner (a service, call or flow) if `field` is empty.

    `before` and `after` are the values as written, or the names in a rename or replacement. Each is None if that
    revision lacks the field or element. `path` is the route in the head, or in the base for a removal.
    """

    kind: EditKind
    system: str
    path: str
    noun: str
    owner: str
    field: str
    before: str | None
    after: str | None
    file: str
    line: int
    effect: EffectKind | None = None
    effect_name: str = ""
    """The safeguard or the cut; or what is eased: `objective`, `load`, `capacity`, `harm` and so on."""
    default: str = ""
    """For a deleted field: what the language says in its place, such as `true` for `required`."""
    origin: str = ""
    """The new value's origin, if the change adds or updates it."""
    unchanged_source: str = ""
    """The file that the origin of a new safeguard names, if the change leaves that file as it is."""
    other_owners: tuple[str, ...] = ()
    """Those that get the same edit from the same line of `defaults`."""
    links: tuple[tuple[str, str], ...] = ()
    """For a link or a flow that comes or goes: the source and the target of each arrow."""
    has_moved: bool = False
    """Whether what is renamed goes to another manifest."""
    is_stated: bool = True
    """Whether the value is set in a manifest, and not derived from deployment files."""
    former_owner: str = ""
    """The other component or link that had the value `before`, and whose work the owner takes over."""
    quoted_owners: tuple[str, ...] = ()
    """All owners as a sentence names them. It may be empty if `owner` is a plain name."""
    owner_has_noun: bool = False
    """Whether `owner` already says what it is, as in `flow buy`."""

    @property
    def is_not_carried_over(self) -> bool:
        """Return whether the owner lacks a field that the element whose work it takes over had."""
        return bool(self.former_owner and self.field) and self.after is None

    @property
    def owners(self) -> str:
        """Return the owner, and how many more there are."""
        owners = self.quoted_owners or (f"'{self.owner}'",)
        return listed(owners) if len(owners) <= 3 else first_few(owners, 1)

    @property
    def text(self) -> str:
        """Return the edit of a field in words, such as "`replicas` on 'web' changes from 3 to 1"."""
        subject = f"`{self.field}` on {self.owners}" if self.field else self.owners
        origin = f" ({self.origin})" if self.origin else ""
        if self.former_owner:
            now = "not set" if self.after is None else f"{self.after}{origin}"
            return f"{subject} is {now} ({self.former_owner} had {self.before or 'no value'})"
        if self.after is None:
            default = f", so it defaults to {self.default}" if self.default else ""
            return f"{subject} is no longer set (was {self.before}){default}"
        if self.before is None:
            return f"{subject} is now {self.after}{origin}"
        if self.before == self.after:
            return f"{subject} is still {self.after}, but `origins` now says `{self.origin}`"
        return f"{subject} changes from {self.before} to {self.after}{origin}"


class WrittenEdit(Struct, frozen=True):
    """An edit of a `key`, or of its whole `owner` if the key is empty. A value that may be a secret is empty.

    In a rename, `before` and `after` are the two names.
    """

    file: str
    line: int
    kind: WrittenKind
    key: str = ""
    owner: str = ""
    """As a sentence names it, such as `'web' -> 'cards'` or `Deployment 'web'`."""
    before: str = ""
    after: str = ""
    default: str = ""
    """What applies in place of a deleted value."""
    block: str = ""
    """The address of the Terraform block that has the key."""
    path: str = ""
    """The route of the field, if a manifest sets it."""
    is_fact: bool = False
    """Whether the value describes production, as a load or a measurement does. Reverting it only hides a risk."""
    is_override: bool = False
    """Whether a new key of a deployment file replaces the default of something that already exists."""

    @property
    def can_be_reverted(self) -> bool:
        """Return whether going back is a fix. An addition needs a fix that keeps it."""
        return (self.kind != "added" or self.is_override) and not self.is_fact

    def covers(self, file: str, path: str) -> bool:
        """Return whether this is the edit of the field at a route of a manifest, or of a field around it."""
        return bool(self.path) and file == self.file and f"{path}.".startswith((f"{self.path}.", f"{self.path}["))

    @property
    def full_key(self) -> str:
        return ".".join(filter(None, (self.block, self.key)))

    @property
    def subject(self) -> str:
        key = f"`{self.full_key}`" if self.full_key else ""
        return " on ".join(filter(None, (key, self.owner)))

    @property
    def text(self) -> str:
        """Return the edit in words, such as "`web.autoscaling.enabled` changes from true to false"."""
        if self.kind == "renamed":
            return f"'{self.before}' is renamed to '{self.after}'"
        if self.kind == "added":
            return f"{self.subject} is set to {self.after}" if self.after else f"{self.subject} is added"
        if self.kind == "gone":
            old_value = f" (was {self.before})" if self.before else ""
            default = f", so it defaults to {self.default}" if self.default else ""
            return f"{self.subject} is removed{old_value}{default}"
        if not self.after:
            return f"{self.subject} changes (was {self.before})" if self.before else f"{self.subject} changes"
        old_value = f" from {self.before}" if self.before else ""
        return f"{self.subject} changes{old_value} to {self.after}"


class EditGroup(Struct, frozen=True):
    """The edited line that a new finding is reported under. Without a known edit, it is the finding's own line."""

    file: str
    line: int
    neighbours: tuple[WrittenEdit, ...] = ()
    """The adjacent edits of the same component that only weaken it further."""
    takes_comment: bool = False
    """Whether the line is edited, and an ignore comment can stand above it."""
