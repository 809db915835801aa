"""Holds the rules for files that are read, although production may not get them."""

from __future__ import annotations

import posixpath
import re

from archlint.importers.selection.candidates import Candidates, RuleMatches
from archlint.importers.selection.environments import PRODUCTION, read_path, stage_in, stage_of_file
from archlint.importers.selection.evidence import BareChart, LoneChart, PlainFile
from archlint.importers.selection.layout import Layout
from archlint.knowledge.words import word_list

_YTT_MARKS = ("#@ load(", "#@ if ", "#@overlay/", "#@ for ")
_GONE = f"(?:{'|'.join(word_list('gone'))})"
_SAYS_GONE = re.compile(
    rf"^\W{{0,20}}({_GONE})(?:[*_ ]{{0,4}}$|\*{{0,2}}[:!.\]]| -)|^#.{{0,80}}[(\[]({_GONE})[)\]]|"
    rf"\bthis (?:{'|'.join(word_list('subject of a readme'))}) "
    rf"(?:\([^()]{{1,40}}\) )?(?:is|was|has been) (?:now )?({_GONE})",
    re.IGNORECASE,
)
_OPENING_LINES = 5
"""The number of non-blank lines at the top of a README that describe its folder as a whole."""


def is_ytt_template(layout: Layout, path: str) -> bool:
    file = None if layout.is_folder(path) else layout.file(path)
    has_marks = file is not None and any(f"\n{mark}" in f"\n{file.text}" for mark in _YTT_MARKS)
    return has_marks or "_ytt_lib/" in path


def stage_folders(candidates: Candidates[str]) -> RuleMatches[str]:
    """Yield the paths that are named for a stage before production, with that name.

    If all components have such a name, it is the name of the product, and nothing is yielded.
    """
    layout = candidates.layout
    for path in candidates.left:
        stage = _stage_of(layout, path)
        if stage and not all(_stage_of(layout, component_file) for component_file in candidates.evidence.components):
            yield path, stage


def _stage_of(layout: Layout, path: str) -> str | None:
    """Return the first folder or file name on a path that names a stage before production, or None."""
    # A folder such as `smoke-tests` is set aside by its name. If it was read, production uses it.
    if layout.wanted.kind != PRODUCTION or layout.is_wanted(path) or layout.purpose_of(path):
        return None
    steps = layout.name_of(path).split("/")
    if not layout.is_folder(path):
        name = steps.pop()
        if stage_of_file(name):
            steps.append(posixpath.splitext(name)[0])
    return next(filter(stage_in, steps), None)


def stage_namespaces(candidates: Candidates[PlainFile]) -> RuleMatches[PlainFile]:
    """Yield the files whose namespaces are all stages such as `dev`, if something else is deployed too."""
    wanted = candidates.layout.wanted
    files = (*candidates.left, *candidates.set_aside)
    staged = [
        plain_file
        for plain_file in files
        if plain_file.namespaces and all(map(stage_in, plain_file.namespaces)) and not wanted.matches(plain_file.path)
    ]
    folders = {posixpath.dirname(file.path) for file in staged}
    has_overlays_or_releases = bool(files[0].built)  # the same for every file
    deploys_more = has_overlays_or_releases or any(posixpath.dirname(file.path) not in folders for file in files)
    if not deploys_more or wanted.kind != PRODUCTION:
        return ()
    return ((file, min(file.namespaces)) for file in staged)


def is_left_over(layout: Layout, chart: LoneChart) -> bool:
    """Return whether a chart may run nowhere, because the repository deploys other charts but not this one."""
    pipelines = layout.pipelines
    if pipelines.name_chart(chart.path) or any(map(layout.wanted.matches, chart.values)):
        return False
    if chart.are_others_installed:
        return True
    # A script that takes the chart from a variable could install this one too.
    scripts_name_other_charts = any(map(pipelines.name_chart, chart.charts))
    return scripts_name_other_charts and pipelines.install_only_by_name()


def values_of_others(layout: Layout, chart: BareChart) -> str | None:
    """Return why production may not use a chart's defaults, or None: `values-a.yaml, but none for 'prod'`.

    The defaults are doubtful if all the chart's values files have custom names, or if other charts have production
    values. Otherwise, as next to `values-staging.yaml`, they may well be production's.
    """
    all_have_custom_names = all(
        name.startswith("values") and read_path(name).label is None for name in chart.own_values
    )
    others_have_production_values = any(
        name.startswith("values") and layout.wanted.matches(name) for name in chart.other_files
    )
    is_doubted = chart.own_values and (all_have_custom_names or others_have_production_values)
    return f"{chart.own_values[0]}, but none for '{layout.wanted.name}'" if is_doubted else None


def deprecation_notice(layout: Layout, path: str) -> str | None:
    """Return a sentence if a README above the path opens by saying that it is deprecated, or else None."""
    folders = [posixpath.join(*step) for step in layout.named_steps(path)] if path.startswith(layout.folder) else []
    # Skip `modules`: a Terraform module is read only if something still uses it.
    for folder in reversed(folders):
        if "modules" in folder.split("/"):
            continue
        for readme in layout.readmes_in(folder):
            file = layout.file(readme)
            if file and (word := _deprecation_word(file.text)):
                return f"{layout.shown(readme)} says it is {word}"
    return None


def _deprecation_word(readme: str) -> str | None:
    """Return the word, such as `deprecated`, by which a README's opening lines retire its folder, or None."""
    lines = [line for line in readme[:2_000].splitlines() if line.strip("> ")]
    for line in lines[:_OPENING_LINES]:
        if match := _SAYS_GONE.search(line):
            return "".join(match.groups("")).lower()  # only one of the groups matches
    return None
