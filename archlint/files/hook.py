"""Reads from pre-commit's variables which change it asks about: in a commit, a push or CI."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from archlint.files.errors import UsageError

if TYPE_CHECKING:
    from archlint.files.git import Repository

_PIPELINES = ("CI", "TF_BUILD")
"""Azure Pipelines sets only the second."""
_BASE_COMMITS = ("CI_MERGE_REQUEST_TARGET_BRANCH_SHA", "CI_MERGE_REQUEST_DIFF_BASE_SHA")
"""GitLab's variables. The first is set only for merged results, whose checkout also has the target's newer commits."""
_BASE_BRANCHES = (
    "GITHUB_BASE_REF",
    "SYSTEM_PULLREQUEST_TARGETBRANCH",  # Azure Pipelines: `refs/heads/main`, or `main` for a repository on GitHub
    "CI_MERGE_REQUEST_TARGET_BRANCH_NAME",  # GitLab, where a job passes on only some variables
    "CHANGE_TARGET",  # Jenkins
    "BITBUCKET_PR_DESTINATION_BRANCH",
)


def is_hook(environment: Mapping[str, str]) -> bool:
    """Return whether pre-commit runs this process."""
    return environment.get("PRE_COMMIT") == "1"


def is_push(environment: Mapping[str, str]) -> bool:
    return is_hook(environment) and "PRE_COMMIT_LOCAL_BRANCH" in environment


def base_of_push(environment: Mapping[str, str]) -> str:
    """Return the commit that the remote has, or "" if the push brings the whole history."""
    return environment.get("PRE_COMMIT_FROM_REF", "")


def named_commit(environment: Mapping[str, str]) -> str:
    """Return the revision that is pushed or that `--to-ref` names, or "" if pre-commit asks about the working tree."""
    if not is_hook(environment) or _is_checkout(environment):
        return ""
    # A push of the whole history has no range.
    return environment.get("PRE_COMMIT_TO_REF") or environment.get("PRE_COMMIT_LOCAL_BRANCH", "")


def commit_of_hook(repository: Repository, environment: Mapping[str, str]) -> str:
    """Return the id of the `named_commit`, or "". Raises UsageError if the repository does not have it."""
    name = named_commit(environment)
    return repository.resolve(name) if name else ""


def _is_checkout(environment: Mapping[str, str]) -> bool:
    """Return whether the hook runs after a branch switch, where the range of commits isn't a change."""
    return "PRE_COMMIT_CHECKOUT_TYPE" in environment


def base_of_hook(repository: Repository, environment: Mapping[str, str]) -> str:
    """Return the revision to compare with under pre-commit: `--from-ref`, the pull request's base, or HEAD.

    Raises UsageError in a pipeline that would always compare a commit with itself.
    """
    if (from_ref := environment.get("PRE_COMMIT_FROM_REF")) and not _is_checkout(environment):
        return from_ref
    if base := _base_of_pull_request(environment):
        return base
    is_pipeline = any(environment.get(name, "").lower() not in ("", "0", "false") for name in _PIPELINES)
    # In a pipeline, HEAD only works if a tracked file has changed. "??" marks an untracked one.
    if not is_pipeline or any(state != "??" for state in repository.status().values()):
        return "HEAD"
    raise UsageError(
        "no change to check, because nothing differs from HEAD and this pipeline has no pull request; "
        "run `pre-commit run --from-ref BASE --to-ref HEAD`, or set SKIP=archlint-changes"
    )


def _base_of_pull_request(environment: Mapping[str, str]) -> str | None:
    """Return the base of the pull request or merge group that the pipeline runs for, or None if there is none."""
    for name in _BASE_COMMITS:
        if commit := environment.get(name):
            return commit
    for name in _BASE_BRANCHES:
        if branch := environment.get(name):
            return f"origin/{branch.removeprefix('refs/heads/')}"
    return _base_of_merge_group(environment) if environment.get("GITHUB_EVENT_NAME") == "merge_group" else None


def _base_of_merge_group(environment: Mapping[str, str]) -> str:
    """Return the base commit of a GitHub merge group, from the event file. Raises UsageError if it has none."""
    import json

    # In a merge queue GitHub leaves GITHUB_BASE_REF empty, so only the event has the base.
    try:
        with open(environment["GITHUB_EVENT_PATH"], encoding="utf-8") as stream:
            return str(json.load(stream)["merge_group"]["base_sha"])
    except (OSError, ValueError, LookupError, TypeError) as error:
        raise UsageError(
            "the merge group event has no base commit; run `pre-commit run --from-ref BASE --to-ref HEAD`"
        ) from error
