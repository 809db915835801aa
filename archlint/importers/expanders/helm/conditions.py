"""Decides what a template gives under a condition, or in a loop, that depends on an unknown value."""

from __future__ import annotations

import re
from collections.abc import Sequence
from itertools import pairwise

from archlint.importers.expanders.helm.traced import MISSING, is_undecided, is_unknown, places_in, without_gaps
from archlint.production.parts import UNKNOWN_TEXT, Part
lazy from archlint.production.provenance import is_safeguard

_ENTRY = re.compile(r"^( *)(?:- |[\w./-]{1,300}:(?!\S))", re.MULTILINE)
_KEY = re.compile(r"^[ -]*+(\w{1,300}):", re.MULTILINE)
_OBJECT = re.compile(r"^kind:", re.MULTILINE)
_API_VERSION = re.compile(r"(?:apiVersion: )?[\"']?(?:[a-z0-9.]+/)?v\d(?:(?:alpha|beta)\d)?[\"']?")
_NAME_PIECE = re.compile(r"-[\w-]*|[\w-]*-")


def has_objects(text: str) -> bool:
    """Return whether a text has a whole Kubernetes object, with `apiVersion` and `kind`."""
    return "apiVersion:" in text and _OBJECT.search(text) is not None


def output_of(likely: Sequence[str], other: Sequence[str]) -> Sequence[str]:
    """Return the output of an undecidable condition, from the pieces that its two branches print.

    Whole objects stay, and the rendering marks them as guesses. Keys and values that differ become unknown.
    """
    text = without_gaps("".join(likely))
    other_text = without_gaps("".join(other))
    if text == other_text or has_objects(text):
        return likely
    differs_only_in_spacing = text.split() == other_text.split()
    if differs_only_in_spacing:
        return likely
    if has_objects(other_text):
        return likely if text.strip() else other
    if all(_API_VERSION.fullmatch(branch.strip()) for branch in (text, other_text)):
        # Both branches print an API version, so prefer the stable one.
        return other if "alpha" in text or "beta" in text else likely
    if indents := [entry[1] for entry in _ENTRY.finditer(f"{text}\n{other_text}")]:
        # The branches print keys or items, which become one unknown line at their outermost level.
        return [f"\n{min(indents, key=len)}{UNKNOWN_TEXT}\n"]
    # For a name fragment such as `-canary`, take the likely branch, because it only tells objects apart.
    if is_unknown(text) or all(_NAME_PIECE.fullmatch(branch) or not branch.strip() for branch in (text, other_text)):
        return likely
    # The branches print different scalars. Keep only the white space around the value.
    printed = text if text.strip() else other_text
    return [printed.replace(printed.strip(), UNKNOWN_TEXT)]


def hidden_safeguards(branch: Sequence[str]) -> list[Part]:
    """Return the template lines and values of a branch that was dropped, if it sets a safeguard."""
    keys = _KEY.findall("".join(branch))
    # Some safeguards are only recognised together with the key above them.
    return list(places_in(branch)) if any(map(is_safeguard, pairwise(["", *keys]))) else []


def either(likely: object, other: object) -> object:
    """Return the value for an undecidable choice between two: unknown if they differ, except for collections.

    If the likely value is a collection, that is returned.
    """
    if likely is other or isinstance(likely, dict | list):
        return likely
    if likely == other and not is_undecided(likely):
        return likely
    # Both markers are unknown, but `MISSING` is falsy, which preserves the guess in later conditions.
    if not likely:
        return MISSING
    return likely if is_unknown(likely) else UNKNOWN_TEXT
