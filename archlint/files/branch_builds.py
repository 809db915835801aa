"""Chooses the base for a CI build of a branch, for which no pull request names a target."""

from __future__ import annotations

import re

from archlint.files.ci import Build
from archlint.files.git import HEAD, Repository

_FIRST_PARENT = f"{HEAD}~1"
_RELEASE_LINE = re.compile(
    r"main|master|trunk|develop|development|next|stable|release"
    r"|(releases?|support|maintenance|stable)[-/]v?\d[\w.-]{0,40}"
    r"|v?\d{1,4}(\.(\d{1,4}|x)){1,2}|[\d.-]{1,12}-stable"
)
"""Branches that others start from, and are merged into."""
_DEPLOYED_BRANCH = re.compile(r"((env|deploy)/)?(dev|qa|uat|stage|staging|preprod|prod|production)")
"""Branches that an environment follows. Teams also push unmerged work to them, to try it out."""


def long_lived_branch(repository: Repository, build: Build) -> str:
    """Return the branch of the build if changes are merged into it, or "" if it may be merged into another."""
    branch = _branch_of(repository, build)
    if not branch or is_default_branch(repository, build):
        return branch
    is_known = build.is_protected or _RELEASE_LINE.fullmatch(branch) or _DEPLOYED_BRANCH.fullmatch(branch)
    # With an open request, this build may decide the merge of all its commits, not only of the last push.
    return branch if is_known and not build.has_open_request else ""


def is_default_branch(repository: Repository, build: Build) -> bool:
    default = build.default_branch or (repository.default_branch_name() or "").removeprefix("origin/")
    return _branch_of(repository, build) == default


def _branch_of(repository: Repository, build: Build) -> str:
    """Return the name of the branch that is built, or "" if it is unknown."""
    if build.branch or not build.remote_branch:
        return build.branch
    # Jenkins' plugins for pull requests set the variable too, but check out a commit that the branch doesn't have.
    name = build.remote_branch.removeprefix("origin/")
    is_elsewhere = repository.has(f"origin/{name}") and not repository.is_ancestor(HEAD, f"origin/{name}")
    return "" if is_elsewhere else name


def commit_before_build(repository: Repository, build: Build) -> str:
    """Return what a long-lived branch had before the commits of its build, or "" if the build has no such commit."""
    if not long_lived_branch(repository, build):
        return ""
    head = repository.head()
    previous = next((commit for commit in build.previous if commit != head), "")
    if previous and not previous.strip("0"):
        return ""  # a new branch
    if is_default_branch(repository, build):
        return previous or _FIRST_PARENT
    # Any other branch may be new or rewritten. Then all its commits count, as for a branch that will be merged.
    if previous:
        return previous if repository.is_ancestor(previous, HEAD) else ""
    return _FIRST_PARENT if len(repository.recorded_parents(HEAD)) > 1 else ""


def base_of_branch(repository: Repository, build: Build, default: str) -> str:
    """Return the branch that the build's branch starts from, or `default` if the build names none."""
    own = _branch_of(repository, build)
    return parent_branch(repository, default, own) if own else default


def parent_branch(repository: Repository, default: str, own: str = "") -> str:
    """Return the release line other than `own` that HEAD starts from, such as `origin/develop`, or else `default`."""
    lines = [f"origin/{name}" for name in repository.remote_branches() if name != own and _RELEASE_LINE.fullmatch(name)]
    return repository.branch_forked_from(lines, default) or default
