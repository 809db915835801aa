"""Holds the rules for a Procfile, which starts production on some platforms and development elsewhere."""

from __future__ import annotations

from archlint.importers.selection.compose import RELOADING
from archlint.importers.selection.evidence import Procfile
from archlint.importers.selection.layout import Layout
from archlint.knowledge.parsing import rows_of


def is_deployed_otherwise(layout: Layout, procfile: Procfile) -> bool:
    """Return whether another format deploys a Procfile's processes, or a chart or module failed to be read.

    A platform for which archlint has no reader does not count, because it may well run the Procfile.
    """
    unsupported_formats = {name for name, *_ in rows_of("unread_forms.tsv")}
    unsupported_formats.add("deployment")  # a pipeline that deploys files from elsewhere
    is_covered_by_other_format = procfile.is_drafted
    if is_covered_by_other_format:
        return True
    return any(entry.form not in unsupported_formats for entry in layout.inventory.of("unread"))


def sign_of_development(layout: Layout, procfile: Procfile) -> str | None:
    """Return a reason if the `web` process runs a development server, or else None."""
    return "'web' runs a development server" if RELOADING.search(procfile.commands.get("web", "")) else None


def serves_requests(layout: Layout) -> bool:
    """Return whether a Procfile outside of tests and examples has a `web` process."""
    files = (layout.file(path) for path in layout.named("Procfile") if layout.purpose_of(path) is None)
    return any(file is not None and "\nweb:" in f"\n{file.text}" for file in files)
