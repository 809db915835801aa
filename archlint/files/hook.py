"""Reads from the variables of pre-commit and CI which change a run is about, and whether its author is trusted."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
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
_CI_VARIABLES = (
    *_PIPELINES,
    # A job may set `CI=false` for a build tool, and a container may get only some variables.
    "GITHUB_ACTIONS",
    "GITHUB_EVENT_NAME",
    "GITLAB_CI",
    "CI_PIPELINE_SOURCE",
    *_BASE_COMMITS,
    *_BASE_BRANCHES,
    # These systems don't set `CI`, or not in all versions. Source: vendors.json of the ci-info package.
    "JENKINS_URL",
    "TEAMCITY_VERSION",
    "CODEBUILD_BUILD_ARN",
    "BUILDER_OUTPUT",
    "GO_PIPELINE_LABEL",
    "bamboo_planKey",
)
_FOR_PRE_COMMIT = "run `pre-commit run --from-ref BASE --to-ref HEAD`"
PASS_BASE = "pass the branch or commit to compare with, as in `archlint gate origin/main`"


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
    if from_ref := _from_ref(environment):
        return from_ref
    if base := _base_of_pull_request(environment, _FOR_PRE_COMMIT):
        return base
    if not _first_set(environment, _PIPELINES) or has_tracked_changes(repository):
        return "HEAD"
    raise UsageError(
        "no change to check, because nothing differs from HEAD and this pipeline has no pull request; "
        f"{_FOR_PRE_COMMIT}, or set SKIP=archlint-changes"
    )


def base_of_gate(repository: Repository, environment: Mapping[str, str]) -> str:
    """Return the revision that `gate` compares with. Raises UsageError if there is none.

    Under pre-commit, HEAD stands for what `base_of_hook` or the push chooses.
    """
    has_range = is_push(environment) or _from_ref(environment)
    if is_hook(environment) and (has_range or not ci_variable(environment)):
        return "HEAD"
    if base := _base_of_pull_request(environment, PASS_BASE):
        _reject_other_checkout(repository, environment)
        return "HEAD" if is_hook(environment) else base
    # The first push of a branch has only zeros.
    if (before := _before_push_to_default_branch(environment)) and before.strip("0"):
        return before
    if is_hook(environment) and has_tracked_changes(repository):
        return "HEAD"  # a job that makes a commit
    if name := _default_branch_of_pipeline(environment):
        return f"origin/{name}"
    if branch := repository.default_branch_name():
        return branch
    if not repository.head():
        raise UsageError("the repository has no commits to compare with yet; commit your files first")
    raise UsageError(f"can't find the default branch; {repository.how_to_get_branches()}, or {PASS_BASE}")


def ci_variable(environment: Mapping[str, str]) -> str:
    """Return the name of a variable which shows that CI runs this process, or "" if none does."""
    return _first_set(environment, _CI_VARIABLES)


def has_tracked_changes(repository: Repository) -> bool:
    return any(state != "??" for state in repository.status().values())  # "??" marks an untracked file


def is_trusted_change(environment: Mapping[str, str], *, has_terminal: bool) -> bool:
    """Return whether there is evidence that the change doesn't come from a fork, or has passed a review."""
    if not ci_variable(environment):
        # Git sets GIT_PREFIX for all its hooks. At the root of the repository, it is empty.
        return has_terminal or is_hook(environment) or "GIT_PREFIX" in environment
    return (
        _is_merge_queue(environment)
        or _is_own_pull_request(environment)
        or _before_push_to_default_branch(environment) is not None
    )


def _first_set(environment: Mapping[str, str], names: Iterable[str]) -> str:
    return next((name for name in names if environment.get(name, "").lower() not in ("", "0", "false")), "")


def _from_ref(environment: Mapping[str, str]) -> str:
    return "" if _is_checkout(environment) else environment.get("PRE_COMMIT_FROM_REF", "")


def _base_of_pull_request(environment: Mapping[str, str], advice: str) -> str | None:
    """Return the base of the pull request or merge group that the pipeline runs for, or None if there is none.

    Raises UsageError with the `advice` if a merge group names no base.
    """
    for name in _BASE_COMMITS:
        if commit := environment.get(name):
            return commit
    for name in _BASE_BRANCHES:
        if branch := environment.get(name):
            return f"origin/{branch.removeprefix('refs/heads/')}"
    if environment.get("GITHUB_EVENT_NAME") != "merge_group":
        return None
    # In a merge queue GitHub leaves GITHUB_BASE_REF empty, so only the event has the base.
    if commit := _event_value(environment, "merge_group.base_sha"):
        return commit
    raise UsageError(f"the merge group event has no base commit; {advice}")


def _reject_other_checkout(repository: Repository, environment: Mapping[str, str]) -> None:
    """Raise UsageError if the job of a pull request has checked out the default branch instead."""
    if environment.get("GITHUB_EVENT_NAME") != "pull_request_target":
        return
    head = _event_value(environment, "pull_request.head.sha")
    if not head.isalnum() or repository.merge_base(head, "HEAD") != head:
        raise UsageError("`pull_request_target` doesn't check out the pull request; use the `pull_request` event")


def _is_merge_queue(environment: Mapping[str, str]) -> bool:
    is_merge_train = environment.get("CI_MERGE_REQUEST_EVENT_TYPE") == "merge_train"
    return is_merge_train or environment.get("GITHUB_EVENT_NAME") == "merge_group"


def _is_own_pull_request(environment: Mapping[str, str]) -> bool:
    """Return whether GitLab, Azure Pipelines or GitHub says that a pull request is from the same repository."""
    # Not CI_PROJECT_ID, because a fork's pipeline runs in the fork.
    if target := environment.get("CI_MERGE_REQUEST_PROJECT_ID"):
        return environment.get("CI_MERGE_REQUEST_SOURCE_PROJECT_ID") == target
    # Azure also says "False" in a build without a pull request.
    if environment.get("SYSTEM_PULLREQUEST_TARGETBRANCH"):
        return environment.get("SYSTEM_PULLREQUEST_ISFORK", "").lower() == "false"
    source = _event_value(environment, "pull_request.head.repo.full_name")  # a deleted fork has no `repo`
    target = _event_value(environment, "pull_request.base.repo.full_name") or environment.get("GITHUB_REPOSITORY")
    return bool(source) and source == target


def _before_push_to_default_branch(environment: Mapping[str, str]) -> str | None:
    """Return the commit that the default branch had before the pipeline's push, or None for any other event."""
    default = _default_branch_of_pipeline(environment)
    if not default:
        return None
    if environment.get("CI_PIPELINE_SOURCE") == "push" and environment.get("CI_COMMIT_BRANCH") == default:
        return environment.get("CI_COMMIT_BEFORE_SHA", "")
    ref = _event_value(environment, "ref") or environment.get("GITHUB_REF")
    if environment.get("GITHUB_EVENT_NAME") == "push" and ref == f"refs/heads/{default}":
        return _event_value(environment, "before")
    return None


def _default_branch_of_pipeline(environment: Mapping[str, str]) -> str:
    return environment.get("CI_DEFAULT_BRANCH") or _event_value(environment, "repository.default_branch")


def _event_value(environment: Mapping[str, str], keys: str) -> str:
    """Return the text at the dotted keys of GitHub's event, or "" if the event or that text is missing."""
    import json

    try:
        with open(environment["GITHUB_EVENT_PATH"], encoding="utf-8") as stream:
            value = json.load(stream)
        for key in keys.split("."):
            value = value[key]
    except OSError, ValueError, LookupError, TypeError:
        return ""  # each caller then has no base or no evidence, and the run says so
    return value if isinstance(value, str) else ""
