"""Tells a routine upgrade of a chart, module, base or image from one that needs a review."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.gate.diff.key_edits import steps_of
from archlint.importers.selection.gaps import key_of_location
from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.generated.known_signs import KINDS
from archlint.knowledge.words import word_set
from archlint.production.value_edits import ValueEdit
lazy from archlint.production.images import Image, image_of
lazy from archlint.production.parts import Part
lazy from archlint.production.store_versions import StoreVersion, doubt_about, engine_named

_VERSION = re.compile(r"(?<![\d.])(\d{1,9}\.\d{1,9}(?:\.\d{1,9})?)(?!\.?\d)")
_DIGEST = re.compile(r"@sha256:\w++")
_NOT_ONE_RELEASE = re.compile(r"(?i)(?<!~)>|[<*|,]|\d\.x|\d[-.]?(?:alpha|beta|rc|pre|dev|snapshot)|\.\d++-\d")
"""Matches an open range or a pre-release."""
_IMAGE_TAG = re.compile(r"(?::[\w.-]++)?(?:@sha256:\w++)?$")
_NAMES_OF_IMAGE = ("repository", "newName", "name", "image")
_NAMES_OF_CHART = ("chart", "name", "url", "repoURL", "path")


class ChartVersions(NamedTuple):
    """The address and version of each unread chart that an edited line feeds, in both revisions."""

    base: frozenset[tuple[str, str]] = frozenset()
    head: frozenset[tuple[str, str]] = frozenset()

    @property
    def names(self) -> list[str]:
        return sorted({address.rpartition("/")[2] for address, _ in self.base | self.head})

    @property
    def keep_source(self) -> bool:
        return {address for address, _ in self.base} == {address for address, _ in self.head}

    def takes_version_from(self, edit: ValueEdit) -> bool:
        """Return whether the edit sets a chart's version under any key, such as a template's variable."""
        old_versions = {version for _, version in self.base - self.head}
        new_versions = {version for _, version in self.head - self.base}
        return edit.before.text() in old_versions and edit.after.text() in new_versions


class Upgrade(NamedTuple):
    """A patch or minor upgrade. `name` is empty if the edit doesn't show what is upgraded."""

    name: str
    old: str
    new: str


def routine_upgrade(edit: ValueEdit, charts: ChartVersions) -> Upgrade | None:
    """Return the upgrade that an edited version or address makes, or None if it isn't routine."""
    old_text = _DIGEST.sub("", edit.before.text() or "")
    new_text = _DIGEST.sub("", edit.after.text() or "")
    old_pieces = _VERSION.split(old_text)
    new_pieces = _VERSION.split(new_text)
    has_same_source = old_pieces[::2] == new_pieces[::2] and charts.keep_source
    if not has_same_source or _NOT_ONE_RELEASE.search(new_text):
        return None
    # An address may have the version twice.
    changed = {(old, new) for old, new in zip(old_pieces[1::2], new_pieces[1::2], strict=True) if old != new}
    if len(changed) != 1:
        return None
    ((old, new),) = changed
    before = _numbers(old)
    after = _numbers(new)
    if after <= before or after[0] != before[0] or len(after) != len(before):
        return None
    if after[1] != before[1] and (after[0] == 0 or _pins_datastore(edit, charts)):
        return None
    if after[1] > before[1] + 1 and not _pins_module(edit):
        return None
    steps = (step for step in reversed(steps_of(edit)[:-1]) if step not in word_set("key above a version"))
    own_name = next(steps, key_of_location(new_text) if "/" in new_text else "")
    return Upgrade(charts.names[0] if len(charts.names) == 1 else own_name, old, new)


def _numbers(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]


def _pins_module(edit: ValueEdit) -> bool:
    """Return whether the version is that of a Terraform module or a SAM application, whose minors may be skipped.

    A module only describes resources. A chart or base runs a program, which may migrate its state in each release.
    """
    match steps_of(edit):
        case ["module" | "terraform", *keys]:
            return {"chart", "helm"}.isdisjoint(word for key in keys[1:] for word in words_of_name(key))
        case [*_, "SemanticVersion"]:
            return True
    return False


def _pins_datastore(edit: ValueEdit, charts: ChartVersions) -> bool:
    """Return whether a chart or base runs a datastore or broker, whose image a minor upgrade may replace."""
    steps = steps_of(edit)
    if steps[0] in ("module", "terraform"):  # the engine's version is an input of a module
        return False
    names = charts.names or [*_texts_beside(edit, _NAMES_OF_CHART), *(edit.after.text() or "").split("/"), *steps]
    # The chart of an operator's clusters may just be called `cluster`.
    sources = [address for address, _ in charts.head if word_set("generic name of a chart").issuperset(charts.names)]
    return any(map(_datastore_in, (*names, *sources)))


def image_without_version(image: object) -> str:
    return _IMAGE_TAG.sub("", str(image), count=1)


def may_harm_datastore(edit: ValueEdit, charts: ChartVersions) -> bool:
    """Return whether an edited image or tag is a datastore's or broker's, and isn't known to be safe for its data."""
    name, words = _datastore_of(edit, charts)
    if not words:
        return False
    technologies = sorted(filter(None, map(engine_named, words))) or sorted(words)
    old, new = (StoreVersion(technologies[0], image) for image in _images_of(edit))
    if edit.is_added and not new.tag.version:  # such as `latest`, or only a digest
        return True
    # A name such as `queue` or `kafka-to-s3` may be that of a team's own program, whose tags are commits.
    is_own_build = not kind_of_technology(name) and not (old.tag.version or new.tag.version)
    return not is_own_build and doubt_about(old, new) is not None


def mirrors_datastore(edit: ValueEdit, charts: ChartVersions) -> bool:
    """Return whether an edited image, repository or registry is a datastore's or broker's, and stays that image."""
    _, words = _datastore_of(edit, charts)
    old, new = _images_of(edit)
    return bool(words) and new.is_copy_of(old) and not may_harm_datastore(edit, charts)


def _datastore_of(edit: ValueEdit, charts: ChartVersions) -> tuple[str, set[str]]:
    """Return the name that shows whose image is edited, and its words that mean a datastore or broker, if any."""
    names = [*(image.name for image in _images_of(edit)), *reversed(steps_of(edit)), *charts.names]
    # The nearest name decides, so `postgresql.metrics.image` is no datastore.
    return next(((name, words) for name in names if (words := _datastore_in(name)) is not None), ("", set()))


def _images_of(edit: ValueEdit) -> tuple[Image, Image]:
    """Return the old and the new image that an edited value is, or is a part of."""
    sections = edit.parent or ValueEdit(edit.before.with_value(None), edit.after.with_value(None))
    key = words_of_name(steps_of(edit)[-1])[-1]
    return _image_in(sections.before, key, edit.before), _image_in(sections.after, key, edit.after)


def _image_in(section: Part, key: str, value: Part) -> Image:
    """Return the image that a section of values describes. `value` is the edited one, and `key` its key's last word."""
    text = "" if value.value is None else value.text() or str(value.value)
    if key in ("digest", "sha"):
        return replace(_image_in(section, "tag", section["tag"]), digest=text)
    if key in ("repository", "registry"):
        return _image_in(section, "tag", section["tag"])
    if key not in ("tag", "version") or ":" in _DIGEST.sub("", text):
        return image_of(text)
    path = (section["registry"].text(), section.first(*_NAMES_OF_IMAGE).text() or "image")
    return image_of(f"{'/'.join(filter(None, path))}:{text}")


def _texts_beside(edit: ValueEdit, keys: Iterable[str]) -> Iterator[str]:
    if edit.parent is not None:
        yield from filter(None, (edit.parent.after[key].text() for key in keys))


def _datastore_in(name: str) -> set[str] | None:
    """Return the words of a name that mean a datastore or broker: none for a tool, and None if it shows neither."""
    words = {*words_of_name(name, digits="attach"), *words_of_name(name, camel_case=False)}
    if not word_set("beside a datastore").isdisjoint(words):
        return set()
    known = (word for word in words if kind_of_technology(word) in ("datastore", "cache", "broker"))
    return {*known, *(words & (word_set("any datastore") | word_set("chart of a datastore")))} or None


def kind_of_technology(word: str) -> str | None:
    """Return the kind of the technology that a word names, unless it is for telemetry."""
    # Two letters, such as `es`, are more often a language.
    is_known = len(word) > 2 and word in NAMES and word not in word_set("provider of telemetry")
    return KINDS[str(NAMES[word][0])] if is_known else None
