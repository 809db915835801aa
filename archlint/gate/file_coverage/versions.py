"""Tells a routine upgrade of a chart, module, base or image from one that needs a review."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from archlint.common.name_words import words_of_name
from archlint.gate.diff.key_edits import steps_of, values_of
from archlint.importers.selection.gaps import key_of_location
from archlint.knowledge.generated.known_names import NAMES
from archlint.knowledge.generated.known_signs import KINDS
from archlint.knowledge.words import word_set
from archlint.production.value_edits import ValueEdit

_VERSION = re.compile(r"(?<![\d.])(\d{1,9}\.\d{1,9}(?:\.\d{1,9})?)(?!\.?\d)")
_DIGEST = re.compile(r"@sha256:\w++")
_NOT_ONE_RELEASE = re.compile(r"(?i)(?<!~)>|[<*|,]|\d\.x|\d[-.]?(?:alpha|beta|rc|pre|dev|snapshot)|\.\d++-\d")
"""Matches an open range or a pre-release."""
_IMAGE_TAG = re.compile(r"(?::[\w.-]++)?(?:@sha256:\w++)?$")
_SERIES = re.compile(r"(?:v|pg)?(\d{1,4})(?:\.(\d++))?(?![a-f\d])")
_POSTGRES_IN_TAG = re.compile(r"pg\d++")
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
    steps = (step for step in reversed(steps_of(edit)[:-1]) if step not in word_set("key above a version"))
    own_name = next(steps, key_of_location(new_text) if "/" in new_text else "")
    return Upgrade(charts.names[0] if len(charts.names) == 1 else own_name, old, new)


def _numbers(version: str) -> list[int]:
    return [int(number) for number in version.split(".")]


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


def changes_data_format(edit: ValueEdit, charts: ChartVersions) -> bool:
    """Return whether an edited image or tag gives a datastore or broker another major version, or its first one."""
    texts = list(map(str, values_of(edit)))
    is_image = all(":" in _DIGEST.sub("", text) or "/" in text for text in texts)
    images = [image_without_version(texts[0])] if is_image else _texts_beside(edit, _NAMES_OF_IMAGE)
    names = [*(image.rpartition("/")[2] for image in images), *reversed(steps_of(edit)), *charts.names]
    # The nearest name decides, so `postgresql.metrics.image` is no datastore.
    words = next((words for words in map(_datastore_in, names) if words is not None), None)
    if not words:
        return False
    length = 1 if word_set("datastore with a two-part series").isdisjoint(words) else 2
    tags = (text.removeprefix(image_without_version(text)).lstrip(":") if is_image else text for text in texts)
    return edit.is_added or len({_series_of(tag, length) for tag in tags}) > 1


def _series_of(tag: str, length: int) -> tuple[str, ...]:
    """Return the numbers of a tag that stay the same within a major version. A commit or a digest has none."""
    match = _SERIES.match(tag)
    numbers = match.groups("")[:length] if match else ()
    return (*numbers, *_POSTGRES_IN_TAG.findall(tag))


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
