"""Reports a source folder that a workload may run but doesn't get, and the files that go unread because of that."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import listed
from archlint.importers.drafting.draft import Draft
from archlint.importers.reading.extents import extent_of_files
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.applications import dependencies
from archlint.importers.sources.applications.application import Application
from archlint.importers.sources.applications.call_sites import calls_of
from archlint.importers.sources.applications.figures import LibraryValues
from archlint.importers.sources.applications.images import may_share_publisher
from archlint.importers.sources.applications.uses import uses_of
from archlint.production.parts import Origin
from archlint.production.programs import program_name

_ADVICE = "set the folder of the workload that runs this code under `applications` in the configuration"


def report_tie(
    folder: str, rivals: Sequence[Application], with_source: Sequence[Application], draft: Draft, repository: Repository
) -> None:
    """Add a note, and record the files with the rivals' settings in the folder as unread."""
    owners = [owner for owner in with_source if owner.source and owner.source.folder == folder]
    if owners:
        rivals = [rival for rival in rivals if _may_run_other_part(rival, owners)]
    if not rivals:
        return
    quoted = listed(sorted(f"'{rival.program.component}'" for rival in rivals))
    reason = f"it is unclear which image is built from '{repository.shown(folder)}', so it wasn't read for {quoted}"
    draft.note(f"{reason}. To read it, {_ADVICE}", rivals[0].program.origin, kind="tied-source", subjects=[folder])

    paths = {rival.source.dockerfile for rival in rivals if rival.source and rival.source.dockerfile}
    for rival in rivals:
        paths.update(repository.path_of(origin.file) for origin in _origins_of_settings(rival) if origin.file.path)
    # Deployment files are compared anyway, and a dependency file only selects defaults.
    locations = {repository.location(path) for path in paths if not dependencies.language_of(path)}
    unread = extent_of_files(locations - repository.inventory.inputs)
    repository.skip(Gap.in_lines(unread, reason, _ADVICE, key="source"))


def _may_run_other_part(rival: Application, owners: Sequence[Application]) -> bool:
    """Return whether another image of the team would start a program of the code that no owner starts."""
    return (
        rival.starts_its_code
        and any(may_share_publisher(rival.program.image, owner.program.image) for owner in owners)
        and all(program_name(rival.words) != program_name(owner.words) for owner in owners)
    )


def _origins_of_settings(application: Application) -> Iterator[Origin]:
    """Yield the places of an application's start commands, and of its libraries' settings and calls."""
    yield from (command.words[0].origin for command in application.commands)
    for use in uses_of(application):
        has_routes = use.library.calls not in (None, "store", "topics")
        for route in calls_of(use) if has_routes else [use]:
            yield from (value.origin for value in LibraryValues(route).by_field.values())
