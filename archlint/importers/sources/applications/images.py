"""Decides which workloads run the same image."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Sequence

from archlint.knowledge.words import word_set
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.programs import Program

_REFERENCE = re.compile(r"\$\{[^{}]{0,200}\}")

ImageIdentity = tuple[str, str]
"""An image, and the expression of its unknown parts."""


def image_name(image: str) -> str:
    """Return the last part of an image's path, without its tag, or "" if a variable hides it."""
    name = _REFERENCE.sub(UNKNOWN_TEXT, image).partition("@")[0].rpartition("/")[2].partition(":")[0]
    return "" if UNKNOWN_TEXT in name else name.lower()


class SharedImages:
    """An index of programs by their image."""

    def __init__(self, programs: Sequence[Program]) -> None:
        self._programs: dict[ImageIdentity, list[Program]] = {}
        places = Counter(program.image_expression.place for program in programs)
        for program in programs:
            place = program.image_expression.place
            # A template that is rendered for several workloads may get another image each time.
            is_ambiguous = not image_name(program.image) and place is not None and places[place] > 1
            if not is_ambiguous and (identity := image_identity(program)):
                self._programs.setdefault(identity, []).append(program)

    def programs_with(self, identity: ImageIdentity) -> list[Program]:
        return self._programs.get(identity, [])


def image_identity(program: Program) -> ImageIdentity | None:
    """Return a key that is equal for equal images: the image, and the template expression of any unknown part.

    Return None if that expression is missing, or for a stock image, which has none of the team's code.
    """
    name = image_name(program.image)
    if name in word_set("stock image"):
        return None
    if name and UNKNOWN_TEXT not in program.image and "$" not in program.image:
        return program.image, ""
    expression = program.image_expression.text
    return (program.image, expression) if expression else None
