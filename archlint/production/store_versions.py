"""Decides whether another image or engine version of a datastore or broker is known to be safe for its data."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache
from typing import Literal

from msgspec import Struct

from archlint.knowledge.generated.known_names import NAMES, VARIANTS
from archlint.knowledge.parsing import rows_of
from archlint.production.image_tags import Numbers, Tag, numbers_of, parse_tag
from archlint.production.images import Image

Doubt = Literal["other image", "unknown version", "downgrade", "major version", "skipped version", "other variant"]
"""Why a new version isn't known to be safe."""

_NEWEST = 10**20
_MUSL = "alpine"


class StoreVersion(Struct, frozen=True):
    """What a server runs. `technology` is empty if it is unknown. The image of a managed engine has only a tag."""

    technology: str
    image: Image

    @property
    def tag(self) -> Tag:
        return parse_tag(self.image.tag, self.technology)


def engine_named(name: str) -> str:
    """Return the technology that keeps the data, such as `mysql` for `aurora-mysql`, or "" for an unknown name."""
    if name not in NAMES:
        return ""
    slug, *mode_and_engine = NAMES[name]
    if len(mode_and_engine) == 2 and mode_and_engine[1]:
        return str(mode_and_engine[1])
    engine, _ = VARIANTS.get(str(slug), (None, ()))
    return engine or str(slug)


def doubt_about(old: StoreVersion, new: StoreVersion) -> Doubt | None:
    """Return why a change isn't known to be safe, or None for a rebuild or a patch or minor upgrade of one image."""
    is_other_technology = len({old.technology, new.technology} - {""}) > 1
    if is_other_technology or not new.image.is_copy_of(old.image):
        return "other image"
    technology = old.technology or new.technology
    before = parse_tag(old.image.tag, technology)
    after = parse_tag(new.image.tag, technology)
    if old.image.tag == new.image.tag:
        # Under a tag such as `latest`, only the digest holds the version.
        loses_version = not before.version and old.image.digest not in ("", new.image.digest)
        return "unknown version" if loses_version else None
    if not before.version or not after.version:
        return "unknown version"
    return _doubt_about_numbers(technology, before.version, after.version) or _doubt_about_variant(
        technology, before, after
    )


def _doubt_about_numbers(technology: str, old: Numbers, new: Numbers) -> Doubt | None:
    old = _with_last_minor(technology, old)
    new = _with_last_minor(technology, new)
    if old == new:
        return None
    # The old tag may float, as `8` does, and so already run a newer data format than the new one reads.
    if _is_lower(new, old) or any(_rejections(technology, _newest(old), technology, new)):
        return "downgrade"
    if old[0] != new[0]:
        return "major version"
    has_series = _has_series(technology, old)
    if not has_series and _fact(technology, "no skips") is None:
        return None
    if len(old) == 1 or len(new) == 1:
        return "unknown version"
    if has_series:
        return "major version" if new[1] != old[1] else None
    return "skipped version" if new[1] > old[1] + 1 else None


def _doubt_about_variant(technology: str, old: Tag, new: Tag) -> Doubt | None:
    if old.edition != new.edition or not _keeps_bundled(old, new):
        return "other variant"
    if _fact(technology, "collation") is None:
        return None
    # A tag without a system is Debian's current release, which a tag may also spell out.
    is_other_release = bool(old.systems and new.systems) and old.systems.isdisjoint(new.systems)
    return "other variant" if is_other_release or _MUSL in old.systems ^ new.systems else None


def _keeps_bundled(old: Tag, new: Tag) -> bool:
    """Return whether each extension or build in the old tag stays, and at most gets a minor upgrade."""
    remaining = list(new.bundled)
    for label, before in old.bundled:
        after = next((numbers for other, numbers in remaining if other == label), None)
        is_build = len(before) == 1
        if after is None:
            if label or not is_build:
                return False
            continue
        remaining.remove((label, after))
        if is_build and old.version != new.version:  # each release counts its builds anew
            continue
        if _is_lower(after, before) or (not is_build and after[0] != before[0]):
            return False
    return True


def is_unreadable(old: StoreVersion, new: StoreVersion) -> bool:
    """Return whether the new server is documented to reject the data that the old one wrote."""
    written_by = old.tag.version
    # A team may number its own image as it likes.
    if not (written_by and old.image.is_from_vendor and new.image.is_from_vendor):
        return False
    return any(_rejections(old.technology, written_by, new.technology, new.tag.version))


def _rejections(writer: str, written_by: Numbers, reader: str, read_by: Numbers) -> Iterator[bool]:
    """Yield, for each row of unreadable_data.tsv on such data, whether even the newest such reader rejects it."""
    oldest_writer = (*written_by, 0, 0)
    for row_writer, since, row_reader, below, _ in rows_of("unreadable_data.tsv"):
        if (row_writer, row_reader) != (writer, reader) or oldest_writer < numbers_of(since):
            continue
        match below:
            case "any":
                yield True
            case "lower":
                yield _newest(read_by) < oldest_writer
            case "lower series":
                yield _newest(read_by)[:2] < oldest_writer[:2]
            case _:
                yield _newest(read_by) < numbers_of(below)


def _newest(version: Numbers) -> Numbers:
    """Return the upper bound of the releases that a version such as `8` or `8.2` stands for."""
    return (*version, _NEWEST)


def _is_lower(version: Numbers, other: Numbers) -> bool:
    """Return whether `version` is lower by the numbers that both have: `17` is not below `17.6`."""
    length = min(len(version), len(other))
    return version[:length] < other[:length]


def _with_last_minor(technology: str, version: Numbers) -> Numbers:
    """Return the minor version that a bare major version points to, if that is final; otherwise `version`."""
    finals = map(numbers_of, _fact(technology, "last") or ())
    return next((final for final in finals if final[:1] == version), version)


def _has_series(technology: str, version: Numbers) -> bool:
    """Return whether a new second number is a major upgrade. Below 1.0 it always is."""
    ends = _fact(technology, "series")
    return version[0] == 0 or (ends is not None and all(version[0] < int(end) for end in ends))


@cache
def _fact(technology: str, name: str) -> tuple[str, ...] | None:
    """Return the values of a technology's row in store_versions.tsv, or None if it has no such row."""
    for technologies, fact, values, _ in rows_of("store_versions.tsv"):
        if fact == name and technology in technologies.split():
            return () if values == "-" else tuple(values.split())
    return None
