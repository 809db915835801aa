"""Checks `required-version` and `require-plugins`. Only release numbers are compared: `1.10` is above `1.9`."""

from __future__ import annotations

import operator
import re
from collections.abc import Callable, Iterable, Iterator, Mapping

from archlint.common.records import dataclass

_CLAUSE = re.compile(r"\s*(==|!=|>=|<=|~=|>|<)\s*(\d+(?:\.\d+)*)\s*\Z")
_RELEASE = re.compile(r"\d+(?:\.\d+)*")
_REQUIREMENT = re.compile(r"\s*(?P<name>[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?)\s*(?P<versions>.*)", re.DOTALL)

Release = tuple[int, ...]

_COMPARISONS: Mapping[str, Callable[[Release, Release], bool]] = {
    "==": operator.eq, "!=": operator.ne, ">=": operator.ge, "<=": operator.le, ">": operator.gt, "<": operator.lt,
}  # fmt: skip


class RequirementError(ValueError):
    """A requirement that cannot be read."""


@dataclass(frozen=True, slots=True)
class Requirement:
    """The normalised name of a distribution, and the versions of it that are allowed."""

    name: str
    versions: str


def parse_requirement(text: str) -> Requirement:
    """Parse `acme-checks` or `acme-checks>=1.2, <2`. Raises RequirementError for invalid text."""
    match = _REQUIREMENT.fullmatch(text)
    if match is None:
        raise RequirementError(f"expected a requirement such as `acme-checks` or `acme-checks>=1.2`, got `{text}`")
    versions = match["versions"].strip()
    if versions:
        # Only to raise for an invalid clause.
        satisfies("0", versions)
    return Requirement(re.sub(r"[-_.]+", "-", match["name"]).lower(), versions)


def missing_plugins(requirements: Iterable[str], installed: Mapping[str, str]) -> Iterator[tuple[int, str]]:
    """Yield the index and a message for each requirement that is invalid or not met by the installed versions."""
    for index, text in enumerate(requirements):
        try:
            requirement = parse_requirement(text)
        except RequirementError as error:
            yield index, str(error)
            continue
        version = installed.get(requirement.name)
        if version is None:
            yield index, f"the plugin `{requirement.name}` is not installed"
        elif requirement.versions and not satisfies(version, requirement.versions):
            yield index, f"requires `{requirement.name}` {requirement.versions}, but {version} is installed"


def satisfies(version: str, condition: str) -> bool:
    """Return whether a version meets every clause of a text such as `>=1.2, <2`.

    Raises RequirementError for an invalid clause.
    """
    clauses = [_parse_clause(clause) for clause in condition.split(",")]
    release = _RELEASE.match(version)
    actual = _parse_release(release.group()) if release else ()
    return all(_meets(actual, comparison, required) for comparison, required in clauses)


def _parse_clause(text: str) -> tuple[str, str]:
    """Return the operator and the version of a clause such as `>=1.2`. Raises RequirementError if it is invalid."""
    match = _CLAUSE.match(text)
    if match is None:
        raise RequirementError(f"expected a version constraint such as `>=0.1` or `>=0.1, <2`, got `{text.strip()}`")
    if match[1] == "~=" and "." not in match[2]:
        raise RequirementError(f"`{text.strip()}` needs a major and minor version, such as `~=1.2`")
    return match[1], match[2]


def _meets(actual: Release, comparison: str, required_text: str) -> bool:
    """Return whether a release meets one clause, given as its operator and its version."""
    required = _parse_release(required_text)
    if comparison == "~=":
        prefix = tuple(map(int, required_text.split(".")))[:-1]
        padded = actual + (0,) * len(prefix)
        return actual >= required and padded[: len(prefix)] == prefix
    return _COMPARISONS[comparison](actual, required)


def _parse_release(text: str) -> Release:
    """Return the numbers of a version without trailing zeros, so that 1.0 equals 1."""
    numbers = list(map(int, text.split(".")))
    while numbers and numbers[-1] == 0:
        numbers.pop()
    return tuple(numbers)
