"""Records what a search of a repository read, what it skipped and why, and what it could not read."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence, Set
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

lazy from archlint.files.gitignore import Rules

Role = Literal[
    "deploys", "describes", "unread", "other-environment", "development", "tests", "examples", "generated", "vendored",
    "encrypted", "unused",
]  # fmt: skip


def part_id(path: str, name: str, key: str = "") -> str:
    """Return `PATH#NAME` or `PATH#NAME:KEY`, by which `exclude` names one unread part of a file.

    A folder's path ends with a separator.
    """
    labels = ("-".join(re.findall(r"[\w.]+", label)) for label in (name, key))
    return f"{path}#" + ":".join(filter(None, labels))


def is_excluded_part(part: str, exclude: Iterable[Rules]) -> bool:
    """Return whether `exclude` matches a part's ID, `PATH#NAME:KEY`, with or without its key."""
    without_key = re.sub(r":[\w.-]+$", "", part)
    for rules in exclude:
        # A pattern without `#` is for files, so `*-test` matches no part.
        for pattern in reversed(rules.patterns):
            if "#" not in pattern.regex.pattern:
                continue
            rule = replace(rules, patterns=(pattern,))
            if any(rule.verdict(name, is_folder=False) is not None for name in (part, without_key)):
                return not pattern.negated
    return False


class Entry(Struct, frozen=True):
    """One file, or one folder that is a unit, such as a chart. `form` is what people call it: `Helm chart`."""

    path: str
    role: Role
    form: str = ""
    environment: str = ""
    reason: str = ""
    advice: str = ""
    """How the user can get it read."""
    is_rejected: bool = False
    """For an unread entry: whether the deployment tool also fails there, as on a syntax error or a missing file."""
    is_other_version: bool = False
    """For an unread remote chart or module: whether the disk has it, but from another source or version."""
    subject: str = ""
    """The module or resource type that the entry is about, if that is only a part of the file."""
    rule: str = ""
    """The rule of selection that decided its role."""
    is_secret: bool = False
    """For an unread entry: whether it is only a value that the pipeline supplies, so it hides no object."""
    awaits_values: bool = False
    """For a rejected entry: whether it only asks for values, which whoever deploys it may pass from elsewhere."""


class UnreadPart(Struct, frozen=True):
    """A part that may run, store or protect something in production. Several of one type may share an `entry`."""

    entry: Entry
    declared_in: str
    name: str
    key: str = ""

    @property
    def id(self) -> str:
        return part_id(self.declared_in, self.name, self.key)


class UnreadInput(Struct, frozen=True):
    """A file or folder that feeds a part of production which was not read. `path` is absolute, without links."""

    path: str
    reason: str
    advice: str
    lines: tuple[int, ...] = ()
    """The lines that feed the unread part. Empty if the whole file or folder does."""
    form: str = ""
    """For a folder in a format without a reader: the row of `unread_forms.tsv` that says which files count."""
    is_rejected: bool = False
    is_other_version: bool = False
    declared_in: str = ""
    """The absolute path of the part that it feeds. The next fields are those of that part's `Gap`."""
    name: str = ""
    key: str = ""
    instance: str = ""
    is_auxiliary: bool = False
    is_secret: bool = False
    is_modelled: bool = False
    chart: tuple[str, str] | None = None

    @property
    def part_id(self) -> str:
        return part_id(self.declared_in, self.name, self.key)

    def has_any(self, lines: Set[int]) -> bool:
        """Return whether any of these line numbers feeds the unread part."""
        return not self.lines or not lines.isdisjoint(self.lines)


class Variant(Struct, frozen=True):
    """A folder that counts as a production, with its files for a further production, such as `values-prod-us.yaml`."""

    folder: str
    environment: str

    @property
    def name(self) -> str:
        return f"{self.folder}/{self.environment}"


class Productions(Struct, frozen=True):
    """The regions or clusters of one system. An audit reads the `first`, whose name may be empty."""

    first: str
    others: tuple[str, ...]
    manifest: str = ""
    variants: tuple[Variant, ...] = ()

    @property
    def names(self) -> tuple[str, ...]:
        """Return the names of all productions, starting with the one that an audit reads."""
        return self.first, *self.others

    def has_further(self, name: str) -> bool:
        """Return whether a production after the first, or a variant, has this name."""
        return name in self.others or any(variant.name == name for variant in self.variants)


class UnreadProductions(Struct, frozen=True):
    """The production environments of one system that an audit left out, although the user didn't deselect them.

    All names are values for `--env`. `read` is the one that the audit did read, or empty if that has no name.
    """

    names: tuple[str, ...]
    read: str = ""
    manifest: str = ""

    @property
    def runs(self) -> tuple[str, ...]:
        """Return the value of `--env` for each of the runs that together cover production."""
        return (self.read, *self.names) if self.read else self.names


class EnvironmentPair(Struct, frozen=True):
    """The production environment that a system reads in the base and in the head. `names` are all that it has.

    A revision without this environment has None. An empty name means the one that an audit reads. `manifests` are the
    names of the system's manifest in both revisions. The manifest's load applies to the pair that `is_primary`.
    """

    manifests: tuple[str, ...]
    base: str | None
    head: str | None
    names: tuple[str, ...] = ()
    is_primary: bool = False

    @property
    def name(self) -> str:
        """Return the environment's name in the head, or else in the base, or else an empty string."""
        return self.head or self.base or ""


class Contents(Struct, frozen=True):
    """The result of searching a repository.

    `environments` were read and `other_environments` were not. Both are spelt as in the repository.
    """

    entries: tuple[Entry, ...] = ()
    environments: tuple[str, ...] = ()
    other_environments: tuple[str, ...] = ()
    is_production: bool = True
    """False where another environment was asked for, or was read because the repository has no production."""
    has_deployment: bool = True
    """Whether a file that deploys gave a component."""
    alternatives: tuple[Entry, ...] = ()
    """Files of values or variables that a rule has decided on. They deploy nothing by themselves."""
    inputs: tuple[str, ...] = ()
    """The files that feed what was read. These paths, and the next, are absolute and without links."""
    inferred: tuple[str, ...] = ()
    """The files of values, variables or overrides that are applied because of their names."""
    unread_inputs: tuple[UnreadInput, ...] = ()
    searched: tuple[str, ...] = ()
    """The folders that were searched for all formats."""
    is_chosen: bool = False
    """Whether the user has chosen what to read, so that no other production counts."""
    productions: tuple[Productions, ...] = ()
    """One for each system."""
    missing: tuple[Entry, ...] = ()
    """The unread entries that make an audit "Incomplete". The others are auxiliary or excluded."""
    unread_productions: tuple[UnreadProductions, ...] = ()
    """These also make an audit "Incomplete". At most one for each system."""
    unread_copies: tuple[str, ...] = ()
    """So do these charts, which repeat another chart's workloads, and which no `--env` selects."""

    @property
    def other_productions(self) -> list[str]:
        """Return the names of all systems' productions other than the first, without repeats."""
        return list(dict.fromkeys(name for productions in self.productions for name in productions.others))

    @property
    def listed(self) -> list[Entry]:
        """Return all entries and alternatives, sorted by path."""
        return sorted((*self.entries, *self.alternatives), key=lambda entry: entry.path)

    def of(self, *roles: Role) -> list[Entry]:
        """Return the entries that have one of these roles."""
        return [entry for entry in self.entries if entry.role in roles]

    @property
    def is_unread(self) -> bool:
        """Return whether deployment files were seen, but none was read."""
        return not self.has_deployment and bool(self.of("unread", "other-environment"))

    def read_share(self, components: int) -> float:
        """Return the share of the system that was read, from 0 to 1. Each missing part counts as one component."""
        if self.is_unread:
            return 0.0
        unread = len(self.missing)
        return components / (components + unread) if unread else 1.0


def merge_searches(searches: Sequence[Contents]) -> Contents | None:
    """Return the searches of several live manifests merged into one, or None if there are none."""
    if len(searches) < 2:
        return searches[0] if searches else None
    read_environments = dict.fromkeys(name for search in searches for name in search.environments)
    other_environments = dict.fromkeys(
        name for search in searches for name in search.other_environments if name not in read_environments
    )
    return Contents(
        entries=tuple(dict.fromkeys(entry for search in searches for entry in search.entries)),
        environments=tuple(read_environments),
        other_environments=tuple(other_environments),
        is_production=all(search.is_production for search in searches),
        has_deployment=any(search.has_deployment for search in searches),
        alternatives=tuple(dict.fromkeys(entry for search in searches for entry in search.alternatives)),
        inputs=tuple(dict.fromkeys(path for search in searches for path in search.inputs)),
        inferred=tuple(dict.fromkeys(path for search in searches for path in search.inferred)),
        unread_inputs=tuple(dict.fromkeys(unread for search in searches for unread in search.unread_inputs)),
        searched=tuple(dict.fromkeys(folder for search in searches for folder in search.searched)),
        is_chosen=any(search.is_chosen for search in searches),
        productions=tuple(productions for search in searches for productions in search.productions),
        missing=tuple(dict.fromkeys(entry for search in searches for entry in search.missing)),
        unread_productions=tuple(unread for search in searches for unread in search.unread_productions),
        unread_copies=tuple(dict.fromkeys(path for search in searches for path in search.unread_copies)),
    )
