"""Describes a source: which files it reads, and what their format can express."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from msgspec import Struct, field

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.sources import Sources
from archlint.importers.selection.repository import Repository
from archlint.production.parts import SourceFile

DATA_FILES = ("*.yaml", "*.yml", "*.json")


class Importer(Struct, frozen=True):
    """Writes what the files of one format say into a draft."""

    title: str
    """What such a file is, for messages: `a Compose file`."""
    recognises: Callable[[SourceFile], bool]
    """Tells its own files from others. Raises SourceError for a file that holds no data."""
    draft_from: Callable[[Sources, Draft], None]
    reads: tuple[str, ...] = DATA_FILES
    """Patterns of the names of the files that it looks at in a folder."""
    find: Callable[[Repository], Iterable[str]] | None = None
    """The files of a folder that is read for this source alone, in place of `reads`."""
    choose: Callable[[Repository, Mapping[str, SourceFile], Draft], Iterable[SourceFile]] | None = None
    """Picks the production files among the recognised ones, given by path, and records them in the inventory.

    Without it, files are chosen by their paths. The draft already holds the sources that are nearer to production.
    """
    expand: Callable[[Repository], Iterable[SourceFile]] | None = None
    """Renders or evaluates the files of a folder that are no data yet, and claims them."""
    feeds: str = ""
    """The source that drafts what `expand` gives, together with its own files, where all sources are read."""
    can_say: tuple[str, ...] = ()
    """The controls whose absence the format can show. A draft takes `none` from the source for these alone, so any
    other control is asked for and never missed. With `settings`, a setting that is left out has its default."""
    is_partial: bool = False
    """Whether the system may have parts that the files omit."""
    of_calls: bool = False
    """Whether it only adds details to calls from other sources, and so is read after them."""
    exported_by: Mapping[str, str] = field(default_factory=dict)
    """How to get data out of a file that it cannot read, by the ending or the name of the file."""
    advice_on: Callable[[SourceFile], str | None] | None = None
    """What to give in place of a file that it does not recognise."""
