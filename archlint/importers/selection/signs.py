"""Finds what the text of a deployment file says about its environment, in any format."""

from __future__ import annotations

import re
from functools import lru_cache

from archlint.importers.selection.environments import PRODUCTION, names_environment, read_path
from archlint.knowledge.parsing import rows_of
from archlint.knowledge.words import word_set

_REMEMBERED_FILES = 64
_NAMES_PRODUCTION = "it names production as its environment"
_COMMENT = re.compile(r"(?m)(?:^|[ \t])(?:#|//).*")
_ASSIGNMENT = re.compile(
    r"""(?<![\w-])([\w-]++)(?=["']?(?:,?\s++"?(?:Parameter)?[Vv]alue"?:| *+[:=]) *+["']?([A-Za-z][\w-]*+)(?![.(:=]))"""
)
"""Matches `env: prod`, `ENV=prod`, and a `name` that is followed by its `value`."""
_DEFAULT = re.compile(
    r"""(?m)^[ \t]*+(?:variable ")?([\w-]++)(?:" *+\{|:)\s++(?:(?:[Tt]ype|[Dd]escription) *+[:=].*+\s++)*+"""
    r"""[Dd]efault *+[:=] *+["']?([A-Za-z][\w-]*+)"""
)
"""Matches a Terraform variable or a CloudFormation parameter with its default."""
_STATE = re.compile(r"""\bbackend "\w++" *+\{[^{}]{0,1000}?\b(?:key|prefix) *+= *+"([^"]{1,300}+)\"""")
_CONSTRAINT = re.compile(r"\.labels\.([\w.-]++) *+== *+([\w-]++)")


@lru_cache(_REMEMBERED_FILES)
def environments_in(text: str) -> frozenset[str]:
    """Return the standard environments that a file's variables, labels, namespaces, constraints and state name."""
    kinds = set()
    code = _COMMENT.sub("", text)
    states = (("backend", key) for key in _STATE.findall(code))
    for key, value in (*_ASSIGNMENT.findall(code), *_CONSTRAINT.findall(code), *_DEFAULT.findall(code), *states):
        is_selector = key in ("namespace", "backend") or names_environment(key)
        if not is_selector and key not in word_set("mode of a framework"):
            continue
        label = read_path(value).label
        # Staging and local builds also run with `NODE_ENV=production`.
        if label and label.is_certain and (is_selector or label.kind != PRODUCTION):
            kinds.add(label.kind)
    return frozenset(kinds)


def declared_production(text: str) -> str | None:
    """Return a clause if a file names production as its environment, and no other. Otherwise return None."""
    return _NAMES_PRODUCTION if environments_in(text) == {PRODUCTION} else None


@lru_cache(_REMEMBERED_FILES)
def sign_of_production(path: str, text: str, *, is_reusable: bool = False) -> str | None:
    """Return the first sign that a file is for production, as a clause. Return None if it names another environment.

    The safeguards of a reusable module don't show that anything deploys it.
    """
    label = read_path(path).label
    if label and label.is_certain and label.kind == PRODUCTION:
        return "its path names production"
    if environments := environments_in(text):
        return _NAMES_PRODUCTION if PRODUCTION in environments else None
    if is_reusable:
        return None
    code = _COMMENT.sub("", text)
    for sign, text_pattern, *path_patterns in rows_of("production_signs.tsv"):
        if re.search(text_pattern, code) and all(re.search(pattern, path) for pattern in path_patterns):
            return sign
    return None
