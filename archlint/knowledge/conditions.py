"""The conditions under which a fact about a technology holds: mode, version and tier."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase
from typing import NamedTuple

from archlint.knowledge.running import plain_mode

_BOUND = re.compile(r"(>=|<=|>|<|==)?(\d+(?:\.\d+)*)")
_VERSION = re.compile(r"v?(\d+(?:\.\d+)*)")
_PARTS = 4


class VersionRange(NamedTuple):
    """Conditions that all hold, such as `>=1.1 <4.0`."""

    text: str

    @classmethod
    def parse(cls, text: str) -> VersionRange:
        """Return the range of a text. Raises ValueError if a part is not an operator and a dotted number."""
        parts = text.split()
        if not parts or not all(_BOUND.fullmatch(part) for part in parts):
            raise ValueError(f"expected a version range such as `>=1.1 <4.0`, got `{text}`")
        return cls(text)

    @property
    def bounds(self) -> tuple[str, ...]:
        """Return the versions that the range names, without their operators."""
        return tuple(match[2] for part in self.text.split() if (match := _BOUND.fullmatch(part)))

    def admits(self, version: str | None) -> bool | None:
        """Return whether `version` is in the range; None if that cannot be decided.

        A version names a whole line of releases: `16` is inside `>=14` and undecided against `>=16.3`.
        """
        line = _release_line(version)
        if line is None:
            return None
        return _all_of([_meets_bound(bound, line) for bound in self.text.split()])


class Setting(NamedTuple):
    """What a manifest declares about how a technology is run."""

    mode: str | None = None
    version: str | None = None
    tier: str | None = None


class Condition(NamedTuple):
    """When a limit applies. Every field that is set must match, so an empty condition always holds."""

    mode: str | None = None
    versions: VersionRange | None = None
    tier: str | None = None

    def holds(self, setting: Setting) -> bool | None:
        """Return whether the condition holds for a setting; None if the setting leaves out what would decide."""
        if not any(self):
            return True  # most facts are unconditional
        return _all_of([verdict for _, verdict in self._verdicts(setting)])

    def undecided(self, setting: Setting) -> tuple[str, ...]:
        """Return which of mode, version and tier must be set to decide the condition; empty if it is decided."""
        if self.holds(setting) is not None:
            return ()
        return tuple(name for name, verdict in self._verdicts(setting) if verdict is None)

    def _verdicts(self, setting: Setting) -> list[tuple[str, bool | None]]:
        """Return for mode, version and tier whether each matches the setting; None where it is not decided."""
        return [
            ("mode", _matches_if_set(self.mode and plain_mode(self.mode), setting.mode)),
            ("version", True if self.versions is None else self.versions.admits(setting.version)),
            ("tier", _matches_if_set(self.tier, setting.tier)),
        ]

    def __str__(self) -> str:
        versions = self.versions and f"version {self.versions.text}"
        parts = (self.mode and f"mode {self.mode}", versions, self.tier and f"tier {self.tier}")
        return ", ".join(part for part in parts if part)


def first_release(version: str) -> tuple[int, ...]:
    """Return the first release that a version may mean, as a sort key: `16` is (16, 0, 0, 0)."""
    line = _release_line(version)
    return line[0] if line is not None else ()


def _matches_if_set(required: str | None, actual: str | None) -> bool | None:
    """Return whether a value matches the required pattern, if any. None means that the value is needed but unset."""
    if required is None:
        return True
    if actual is None:
        return None
    return required == actual or ("*" in required and fnmatchcase(actual, required))


def _all_of(verdicts: list[bool | None]) -> bool | None:
    """Return False if any verdict is False, else None if any is None, else True."""
    if False in verdicts:
        return False
    return None if None in verdicts else True


def _release_line(version: str | None) -> tuple[tuple[int, ...], tuple[int, ...]] | None:
    """Return the half-open range of releases that `version` covers, or None if it is not a version.

    `16` covers 16.0 up to 17.0, and `16.3` covers 16.3 up to 16.4.
    """
    match = _VERSION.match(version) if version else None
    if match is None:
        return None
    parts = [int(part) for part in match[1].split(".")][:_PARTS]
    return _pad_version(parts), _pad_version([*parts[:-1], parts[-1] + 1])


def _pad_version(parts: list[int]) -> tuple[int, ...]:
    """Return the parts of a version with zeros appended, up to four parts."""
    return tuple(parts + [0] * (_PARTS - len(parts)))


def _meets_bound(bound: str, line: tuple[tuple[int, ...], tuple[int, ...]]) -> bool | None:
    """Return whether a line of releases meets a bound such as `>=16.3`; None if only a part of the line does.

    `line` is a half-open range of versions: `16` is the line from 16.0 up to 17.0.
    """
    match = _BOUND.fullmatch(bound)
    if match is None:
        raise ValueError(f"invalid version constraint `{bound}`")
    operator = match[1] or "=="
    (line_start, line_end) = line
    bound_line = _release_line(match[2])
    if bound_line is None:
        raise ValueError(f"missing version in `{bound}`")
    low, high = bound_line  # `<=3` and `>3` refer to all 3.x releases
    at_least = {">=": low, ">": high, "==": low}.get(operator)
    below = {"<": low, "<=": high, "==": high}.get(operator)
    # Each side of the bound holds if the whole line is inside it, and fails if the whole line is outside it.
    verdicts = []
    if at_least is not None:
        verdicts.append(_verdict(holds=line_start >= at_least, fails=line_end <= at_least))
    if below is not None:
        verdicts.append(_verdict(holds=line_end <= below, fails=line_start >= below))
    return _all_of(verdicts)


def _verdict(holds: bool, fails: bool) -> bool | None:
    """Return True if it holds, False if it fails, and None if neither is certain."""
    if holds:
        return True
    return False if fails else None
