"""Checks `required-version` and `require-plugins`."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct
lazy from packaging.specifiers import InvalidSpecifier, Specifier

_RELEASE = re.compile(r"\d+(?:\.\d+)*")
_REQUIREMENT = re.compile(r"\s*(?P<name>[A-Za-z0-9](?:[A-Za-z0-9._-]*[A-Za-z0-9])?)\s*(?P<versions>.*)", re.DOTALL)


class RequirementError(ValueError):
    """A requirement that cannot be read."""


class Requirement(Struct, frozen=True):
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
    return all(_meets(version, clause) for clause in clauses)


def _parse_clause(text: str) -> Specifier:
    """Parse a clause such as `>=1.2`. Raises RequirementError if it is invalid."""
    text = text.strip()
    try:
        return Specifier(text)
    except InvalidSpecifier as error:
        if re.fullmatch(r"~=\s*\d+", text):
            raise RequirementError(f"`{text}` needs a major and minor version, such as `~=1.2`") from error
        raise RequirementError(f"expected a version constraint such as `>=0.1` or `>=0.1, <2`, got `{text}`") from error


def _meets(version: str, clause: Specifier) -> bool:
    # Unlike pip, count `1.2rc1` and `1.2.dev3+g1a2b` as `1.2`, because plugins are often installed from git.
    if _RELEASE.fullmatch(clause.version):
        release = _RELEASE.match(version)
        version = release[0] if release else "0"
    return clause.contains(version, prereleases=True)
