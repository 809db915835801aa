"""Where a system of a run is: its project and its production. A risk is accepted for such a place."""

from __future__ import annotations

import os

from msgspec import Struct


class Site(Struct, frozen=True):
    """The project and the production that a run has read for one system. Paths start at the current folder.

    `project` is the folder of the manifest, or the first path of `--from`.
    """

    project: str
    manifest: str
    source: str = ""
    """The sources of `--from` and `--with`; empty if the manifest is a file."""
    objective: str = ""
    """That of `--objective`."""
    paths: tuple[str, ...] = ()
    """The files and folders that `from` or `--from` names; empty for a plain manifest."""
    production: str = ""
    """Empty if nothing names it."""
    chosen_environment: str = ""
    """The environment that an option, a setting or a path has selected, for the verdict to name."""
    is_default: bool = True
    """Whether a run reads this production if nothing chooses one."""
    other_productions: tuple[str, ...] = ()
    other_environments: tuple[str, ...] = ()
    """All that were seen and not read: the other productions, and stages."""
    files: tuple[str, ...] = ()
    """The files that were read for it."""
    unread_parts: tuple[str, ...] = ()
    """The paths of the parts of production that were not read, except auxiliary and excluded ones."""
    unread_part_ids: tuple[str, ...] = ()
    """How `exclude` names these parts, with absolute paths."""
    missing_parts: tuple[str, ...] = ()
    """The paths of the parts that another run may read, such as a module that is not downloaded."""
    whole_components: tuple[str, ...] = ()
    """The drafted components that are in no unread part."""
    is_other: bool = False
    """Whether it is another team's system, which the run reads but doesn't check."""

    @classmethod
    def of_manifest(cls, name: str, is_other: bool = False) -> Site:
        """Return the site of a plain manifest."""
        return cls(os.path.dirname(name) or os.curdir, name, files=(name,), is_other=is_other)
