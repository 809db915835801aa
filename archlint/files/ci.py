"""Reads from the variables of a CI system what it builds, and whether the author is trusted."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from typing import NamedTuple
lazy import json

_EVENT = "event:"
"""A name with this prefix is a path of keys in GitHub's event file."""
_UNSET = ("", "0", "false")


class _Provider(NamedTuple):
    """The variables of a CI system. Each field has names separated by spaces, of which the first that is set counts."""

    signs: str
    target_commit: str = ""
    target_branch: str = ""
    event: str = ""
    """If this is set, the target only counts without a `push`, and the branch only with one."""
    branch: str = ""
    remote_branch: str = ""
    previous: str = ""
    default_branch: str = ""
    protected: str = ""
    open_requests: str = ""


# Sources: each system's reference of predefined variables. For the last row, vendors.json of the ci-info package.
_PROVIDERS = (
    _Provider(
        "GITHUB_ACTIONS GITHUB_EVENT_NAME",
        # GITHUB_BASE_REF is empty in a merge queue and for a review. The event's `base.sha` may be outdated.
        target_commit="event:merge_group.base_sha",
        target_branch="GITHUB_BASE_REF event:pull_request.base.ref",
        event="GITHUB_EVENT_NAME",
        branch="event:ref GITHUB_REF",
        previous="event:before",
        default_branch="event:repository.default_branch",
        protected="GITHUB_REF_PROTECTED",
    ),
    _Provider(
        "GITLAB_CI CI_PIPELINE_SOURCE",
        # The first is set only for merged results, whose checkout also has the target's newer commits.
        target_commit="CI_MERGE_REQUEST_TARGET_BRANCH_SHA CI_MERGE_REQUEST_DIFF_BASE_SHA",
        target_branch="CI_MERGE_REQUEST_TARGET_BRANCH_NAME CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME",
        branch="CI_COMMIT_BRANCH",
        previous="CI_COMMIT_BEFORE_SHA",
        default_branch="CI_DEFAULT_BRANCH",
        protected="CI_COMMIT_REF_PROTECTED",
        open_requests="CI_OPEN_MERGE_REQUESTS",
    ),
    _Provider("TF_BUILD", target_branch="SYSTEM_PULLREQUEST_TARGETBRANCH", branch="BUILD_SOURCEBRANCH"),
    _Provider(
        "JENKINS_URL",
        target_branch="CHANGE_TARGET",
        branch="BRANCH_NAME",
        remote_branch="GIT_BRANCH",
        previous="GIT_PREVIOUS_SUCCESSFUL_COMMIT GIT_PREVIOUS_COMMIT",
    ),
    _Provider("CIRCLECI", branch="CIRCLE_BRANCH", open_requests="CIRCLE_PULL_REQUEST"),
    _Provider("BITBUCKET_BUILD_NUMBER", target_branch="BITBUCKET_PR_DESTINATION_BRANCH", branch="BITBUCKET_BRANCH"),
    _Provider(
        "BUILDKITE",
        target_branch="BUILDKITE_PULL_REQUEST_BASE_BRANCH",
        branch="BUILDKITE_BRANCH",
        default_branch="BUILDKITE_PIPELINE_DEFAULT_BRANCH",
    ),
    _Provider(
        "DRONE",
        target_branch="DRONE_TARGET_BRANCH",  # a push sets it too
        event="DRONE_BUILD_EVENT",
        branch="DRONE_BRANCH DRONE_TARGET_BRANCH",
        previous="DRONE_COMMIT_BEFORE",
        default_branch="DRONE_REPO_BRANCH",
    ),
    _Provider(
        "CODEBUILD_BUILD_ARN",
        target_branch="CODEBUILD_WEBHOOK_BASE_REF",
        branch="CODEBUILD_WEBHOOK_HEAD_REF",
        previous="CODEBUILD_WEBHOOK_PREV_COMMIT",
    ),
    _Provider("CI TEAMCITY_VERSION BUILDER_OUTPUT GO_PIPELINE_LABEL bamboo_planKey"),
)

# A job may set `CI=false` for a build tool, and a container may get only some variables, so a target is a sign too.
_PROVIDER_BY_SIGN = {
    name: provider
    for provider in _PROVIDERS
    for name in f"{provider.signs} {provider.target_commit} {provider.target_branch}".split()
    if not name.startswith(_EVENT)
}


class Build(NamedTuple):
    """What a CI system says about its run. Outside CI, and for what it doesn't say, a field is empty.

    `target` is the base of a pull request or merge group. Without one, `branch` is the branch that is built, and
    `previous` has its commits before the push or in earlier builds. Jenkins may only name a `remote_branch`.
    """

    target: str = ""
    branch: str = ""
    remote_branch: str = ""
    previous: tuple[str, ...] = ()
    default_branch: str = ""
    is_protected: bool = False
    has_open_request: bool = False


def ci_variable(environment: Mapping[str, str]) -> str:
    """Return the name of a variable which shows that CI runs this process, or "" if none does."""
    return first_set(environment, _PROVIDER_BY_SIGN)


def first_set(environment: Mapping[str, str], names: Iterable[str]) -> str:
    return next((name for name in names if environment.get(name, "").lower() not in _UNSET), "")


def build_of(environment: Mapping[str, str]) -> Build:
    provider = _PROVIDER_BY_SIGN.get(ci_variable(environment))
    if provider is None:
        return Build()

    def value(names: str) -> str:
        return next(_values(environment, names), "")

    event = value(provider.event)
    default_branch = value(provider.default_branch)
    target_branch = _branch_name(value(provider.target_branch))
    target = value(provider.target_commit) or (target_branch and f"origin/{target_branch}")
    if event != "push" and (target or event):
        return Build(target, default_branch=default_branch)
    return Build(
        branch=_branch_name(value(provider.branch)),
        remote_branch=value(provider.remote_branch).removeprefix("refs/remotes/"),
        previous=tuple(_values(environment, provider.previous)),
        default_branch=default_branch,
        is_protected=value(provider.protected) == "true",
        has_open_request=bool(value(provider.open_requests)),
    )


def _values(environment: Mapping[str, str], names: str) -> Iterator[str]:
    for name in names.split():
        is_key = name.startswith(_EVENT)
        if value := event_value(environment, name.removeprefix(_EVENT)) if is_key else environment.get(name):
            yield value


def _branch_name(ref: str) -> str:
    """Return `main` for `main` or `refs/heads/main`, and "" for another kind of ref, such as a tag."""
    name = ref.removeprefix("refs/heads/")
    return "" if name.startswith("refs/") else name


def is_merge_queue(environment: Mapping[str, str]) -> bool:
    is_merge_train = environment.get("CI_MERGE_REQUEST_EVENT_TYPE") == "merge_train"
    return is_merge_train or environment.get("GITHUB_EVENT_NAME") == "merge_group"


def is_from_own_repository(environment: Mapping[str, str]) -> bool:
    """Return whether GitLab, Azure Pipelines or GitHub says that a change doesn't come from a fork."""
    # Not CI_PROJECT_ID, because a fork's pipeline runs in the fork.
    if target := environment.get("CI_MERGE_REQUEST_PROJECT_ID"):
        return environment.get("CI_MERGE_REQUEST_SOURCE_PROJECT_ID") == target
    if target := environment.get("CI_EXTERNAL_PULL_REQUEST_TARGET_REPOSITORY"):
        return environment.get("CI_EXTERNAL_PULL_REQUEST_SOURCE_REPOSITORY") == target
    # Only a project's members can start a branch pipeline. In a fork, its merge requests name another project.
    if environment.get("CI_PIPELINE_SOURCE") and environment.get("CI_COMMIT_BRANCH"):
        return all(project == environment.get("CI_PROJECT_PATH") for project, _ in open_merge_requests(environment))
    # Azure also says "False" in a build without a pull request.
    if environment.get("SYSTEM_PULLREQUEST_TARGETBRANCH"):
        return environment.get("SYSTEM_PULLREQUEST_ISFORK", "").lower() == "false"
    source = event_value(environment, "pull_request.head.repo.full_name")  # a deleted fork has no `repo`
    target = event_value(environment, "pull_request.base.repo.full_name") or environment.get("GITHUB_REPOSITORY")
    return bool(source) and source == target


def open_merge_requests(environment: Mapping[str, str]) -> list[tuple[str, str]]:
    """Return the project's path and the number of each merge request from the branch of a GitLab pipeline."""
    references = filter(None, environment.get("CI_OPEN_MERGE_REQUESTS", "").split(","))
    return [reference.rpartition("!")[::2] for reference in references]


def event_value(environment: Mapping[str, str], keys: str) -> str:
    """Return the text at the dotted keys of GitHub's event, or "" if the event or that text is missing."""
    try:
        with open(environment["GITHUB_EVENT_PATH"], encoding="utf-8") as stream:
            value = json.load(stream)
        for key in keys.split("."):
            value = value[key]
    except OSError, ValueError, LookupError, TypeError:
        return ""  # each caller then has no base or no evidence, and the run says so
    return value if isinstance(value, str) else ""
