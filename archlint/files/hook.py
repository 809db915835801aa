"""Decides which change a run is about under pre-commit or in CI, and whether its author is trusted."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.files import ci
from archlint.files.errors import UsageError
lazy from archlint.files.branch_builds import (
    base_of_branch,
    commit_before_build,
    is_default_branch,
    long_lived_branch,
    parent_branch,
)
lazy from archlint.files.git import Repository

_PIPELINES = ("CI", "TF_BUILD")
"""Azure Pipelines sets only the second."""
PASS_RANGE = "run `pre-commit run --from-ref BASE --to-ref HEAD`"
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


def _is_run_by_git(environment: Mapping[str, str]) -> bool:
    # Git sets GIT_PREFIX for all its hooks. At the root of the repository, it is empty.
    return "GIT_PREFIX" in environment


def base_of_hook(repository: Repository, environment: Mapping[str, str]) -> str:
    """Return the revision to compare with under pre-commit.

    That is `--from-ref`, the pull request's base, the branch's base if `pre-commit run` has nothing staged, or HEAD.
    Raises UsageError in a pipeline that would always compare a commit with itself.
    """
    if from_ref := _from_ref(environment):
        return from_ref
    if base := _base_of_pull_request(environment, PASS_RANGE):
        return base
    if ci.first_set(environment, _PIPELINES) and not has_tracked_changes(repository):
        raise UsageError(
            "no change to check, because nothing differs from HEAD and this pipeline has no pull request; "
            f"{PASS_RANGE}, or set SKIP=archlint-changes"
        )
    if _is_run_by_git(environment) or _is_checkout(environment) or repository.has_staged_changes():
        return "HEAD"
    return _base_of_own_commits(repository) or "HEAD"  # pre-commit.ci sets no variable, so it gets here too


def _base_of_own_commits(repository: Repository) -> str:
    """Return the branch that HEAD starts from, or "" if there is none or HEAD adds no commit to it."""
    default = repository.default_branch_name()
    if default is None:
        return ""
    base = parent_branch(repository, default)
    return "" if repository.merge_base(base, "HEAD") in ("", repository.head()) else base


def base_of_gate(repository: Repository, environment: Mapping[str, str]) -> str:
    """Return the revision that `gate` compares with. Raises UsageError if there is none.

    Under pre-commit, HEAD stands for what `base_of_hook` or the push chooses.
    """
    if is_hook(environment) and (is_push(environment) or _from_ref(environment)):
        return "HEAD"
    if not ci.ci_variable(environment):
        return "HEAD" if is_hook(environment) else _default_branch(repository)
    if base := _base_of_pull_request(environment, PASS_BASE):
        _reject_other_checkout(repository, environment)
        return "HEAD" if is_hook(environment) else base
    build = ci.build_of(environment)
    if before := commit_before_build(repository, build):
        return before
    if is_hook(environment) and has_tracked_changes(repository):
        return "HEAD"  # a job that makes a commit
    default = f"origin/{build.default_branch}" if build.default_branch else _default_branch(repository)
    return base_of_branch(repository, build, default)


def _default_branch(repository: Repository) -> str:
    if branch := repository.default_branch_name():
        return branch
    if not repository.head():
        raise UsageError("the repository has no commits to compare with yet; commit your files first")
    raise UsageError(f"can't find the default branch; {repository.how_to_get_branches()}, or {PASS_BASE}")


def may_have_no_commits(repository: Repository, environment: Mapping[str, str]) -> bool:
    """Return whether CI builds a branch other than the default one. A new branch has no commits of its own."""
    build = ci.build_of(environment)
    return bool(build.branch) and not is_default_branch(repository, build)


def has_tracked_changes(repository: Repository) -> bool:
    return any(state != "??" for state in repository.status().values())  # "??" marks an untracked file


def is_trusted_change(repository: Repository, environment: Mapping[str, str], *, has_terminal: bool) -> bool:
    """Return whether there is evidence that the change doesn't come from a fork, or has passed a review."""
    if not ci.ci_variable(environment):
        return has_terminal or is_hook(environment) or _is_run_by_git(environment)
    if ci.is_merge_queue(environment) or ci.is_from_own_repository(environment):
        return True
    return bool(long_lived_branch(repository, ci.build_of(environment)))


def _from_ref(environment: Mapping[str, str]) -> str:
    return "" if _is_checkout(environment) else environment.get("PRE_COMMIT_FROM_REF", "")


def _base_of_pull_request(environment: Mapping[str, str], advice: str) -> str:
    """Return the base of the pull request or merge group that the pipeline runs for, or "" if there is none.

    Raises UsageError with the `advice` if the event of one names no base.
    """
    target = ci.build_of(environment).target
    event = environment.get("GITHUB_EVENT_NAME", "")
    if not target and event.startswith(("merge_group", "pull_request")):
        raise UsageError(f"the `{event}` event has no base; {advice}")
    return target


def _reject_other_checkout(repository: Repository, environment: Mapping[str, str]) -> None:
    """Raise UsageError if the job of a pull request has checked out the default branch instead."""
    if environment.get("GITHUB_EVENT_NAME") != "pull_request_target":
        return
    head = ci.event_value(environment, "pull_request.head.sha")
    if not head.isalnum() or not repository.is_ancestor(head, "HEAD"):
        raise UsageError("`pull_request_target` doesn't check out the pull request; use the `pull_request` event")
