"""The rules by which a file is read, though it may not be what production gets."""

from __future__ import annotations

import posixpath
import re

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import PRODUCTION, read_path, stage_in, stage_of_file
from archlint.importers.selection.evidence import BareChart, LoneChart, PlainFile
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_list

_OF_YTT = ("#@ load(", "#@ if ", "#@overlay/", "#@ for ")
_GONE = f"(?:{'|'.join(word_list('gone'))})"
_SAYS_GONE = re.compile(
    rf"^\W{{0,20}}({_GONE})(?:[*_ ]{{0,4}}$|\*{{0,2}}[:!.\]]| -)|^#.{{0,80}}[(\[]({_GONE})[)\]]|"
    rf"\bthis (?:{'|'.join(word_list('subject of a readme'))}) "
    rf"(?:\([^()]{{1,40}}\) )?(?:is|was|has been) (?:now )?({_GONE})",
    re.IGNORECASE,
)
_OPENING = 5
"""The lines of a README, without blank ones, that speak of its folder as a whole."""


def is_of_ytt(layout: Layout, path: str) -> bool:
    file = None if layout.is_folder(path) else layout.file(path)
    has_marks = file is not None and any(f"\n{mark}" in f"\n{file.text}" for mark in _OF_YTT)
    return has_marks or "_ytt_lib/" in path


def stage_folders(among: Candidates[str]) -> Found[str]:
    """Where all components have such a name, it is that of the product."""
    layout = among.layout
    for path in among.left:
        if (stage := _stage_of(layout, path)) and not all(_stage_of(layout, own) for own in among.evidence.components):
            yield path, stage


def _stage_of(layout: Layout, path: str) -> str | None:
    """The folder or file of a path that is named for a stage before production.

    A folder such as `smoke-tests` is set aside by its name: if it was read, production uses it.
    """
    if layout.wanted.kind != PRODUCTION or layout.is_wanted(path) or layout.purpose_of(path):
        return None
    steps = layout.name_of(path).split("/")
    if not layout.is_folder(path):
        name = steps.pop()
        steps += [posixpath.splitext(name)[0]] if stage_of_file(name) else []
    return next(filter(stage_in, steps), None)


def stage_namespaces(among: Candidates[PlainFile]) -> Found[PlainFile]:
    """A namespace such as `dev` counts only where something else is deployed."""
    wanted, files = among.layout.wanted, (*among.left, *among.set_aside)
    staged = [
        own for own in files if own.namespaces and all(map(stage_in, own.namespaces)) and not wanted.matches(own.path)
    ]
    folders = {posixpath.dirname(file.path) for file in staged}
    has_others = files[0].built or any(posixpath.dirname(file.path) not in folders for file in files)
    return ((file, min(file.namespaces)) for file in staged if has_others and wanted.kind == PRODUCTION)


def is_left_over(layout: Layout, chart: LoneChart) -> bool:
    """Where the repository shows how its charts are deployed, one that is left over may run nowhere."""
    pipelines = layout.pipelines
    if pipelines.name_chart(chart.path) or any(map(layout.wanted.matches, chart.values)):
        return False
    return chart.are_others_installed or (
        any(map(pipelines.name_chart, chart.charts)) and pipelines.install_only_by_name()
    )


def values_of_others(layout: Layout, chart: BareChart) -> str | None:
    """Next to `values-staging.yaml` the defaults may be production's, unless that has files for other charts."""
    is_for_sites = all(name.startswith("values") and read_path(name).label is None for name in chart.own_values)
    has_files = any(name.startswith("values") and layout.wanted.matches(name) for name in chart.other_files)
    is_doubted = chart.own_values and (is_for_sites or has_files)
    return f"{chart.own_values[0]}, none for {layout.wanted.name}" if is_doubted else None


def farewell(layout: Layout, path: str) -> str | None:
    """What a README above the path opens with. A module of Terraform is read only where something still uses it."""
    folders = [posixpath.join(*step) for step in layout.named_steps(path)] if path.startswith(layout.folder) else []
    for folder in (folder for folder in reversed(folders) if "modules" not in folder.split("/")):
        for readme in layout.readmes_in(folder):
            if file := layout.file(readme):
                lines = [line for line in file.text[:2_000].splitlines() if line.strip("> ")][:_OPENING]
                if found := next(filter(None, map(_SAYS_GONE.search, lines)), None):
                    return f"{layout.shown(readme)} says that it is {''.join(found.groups('')).lower()}"
    return None
