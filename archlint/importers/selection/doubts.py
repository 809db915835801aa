"""The rules by which a file is read, though it may not be what production gets."""

from __future__ import annotations

import posixpath
import re

from archlint.importers.selection.candidates import Candidates, Found
from archlint.importers.selection.environments import PRODUCTION, stage_in, stage_of_file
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


def ytt_template(layout: Layout, path: str) -> str | None:
    file = None if layout.is_folder(path) else layout.file(path)
    has_marks = file is not None and any(f"\n{mark}" in f"\n{file.text}" for mark in _OF_YTT)
    return "ytt" if has_marks or "_ytt_lib/" in path else None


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
