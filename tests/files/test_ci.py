"""The base of the gate on each CI system, in clones as they make them."""

from __future__ import annotations

import subprocess
from pathlib import Path

import pytest

from tests.support.gate import pipelines as ci
from tests.support.gate.one_service import IGNORE, blocked, gate_report, manifest
from tests.support.gate.repository import commit, git

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

SINGLE = [("LAW120", "archlint.yaml")]


def commit_id(revision: str = "HEAD") -> str:
    return subprocess.run(["git", "rev-parse", revision], check=True, capture_output=True, text=True).stdout.strip()


def replicas(count: int | str) -> None:
    commit({"archlint.yaml": manifest(count)})


def branch(name: str, start: str = "HEAD") -> None:
    git("switch", "--create", name, start)


@pytest.fixture
def build(tmp_path, monkeypatch):
    """Return a function that enters a job: a detached clone of the current commit, with these variables."""

    def enter(variables: dict[str, str], *options: str) -> None:
        head = commit_id()
        git("symbolic-ref", "HEAD", "refs/heads/main")
        git("clone", "--template=", *options, Path.cwd().as_uri(), str(tmp_path / "job"))
        monkeypatch.chdir(tmp_path / "job")
        git("switch", "--detach", head)
        for name, value in variables.items():
            monkeypatch.setenv(name, value)

    return enter


# Pull requests

EXTERNAL = {"GITLAB_CI": "true", "CI_PIPELINE_SOURCE": "external_pull_request_event", "CI_COMMIT_BRANCH": "topic"}
TARGETS = {
    "Buildkite": lambda at, name: {"BUILDKITE_BRANCH": "main", "BUILDKITE_PULL_REQUEST_BASE_BRANCH": name},
    "Drone": lambda at, name: {"DRONE_BUILD_EVENT": "pull_request", "DRONE_BRANCH": name, "DRONE_TARGET_BRANCH": name},
    "CodeBuild": lambda at, name: {"CODEBUILD_WEBHOOK_BASE_REF": f"refs/heads/{name}"},
    "GitLab external": lambda at, name: EXTERNAL | {"CI_EXTERNAL_PULL_REQUEST_TARGET_BRANCH_NAME": name},
    "GitHub review": lambda at, name: ci.github(at, "pull_request_review", {"pull_request": {"base": {"ref": name}}}),
    "Bitbucket": lambda at, name: {"BITBUCKET_PR_DESTINATION_BRANCH": name},
    "Jenkins": lambda at, name: {"JENKINS_URL": "jenkins", "BRANCH_NAME": "PR-7", "CHANGE_TARGET": name},
}


@pytest.mark.parametrize("system", TARGETS)
@pytest.mark.parametrize(("main", "target", "expected"), [(1, 3, SINGLE), (3, 1, [])], ids=["harmful", "harmless"])
def test_a_pull_request_is_compared_with_its_target(system, main, target, expected, archlint, build, tmp_path):
    replicas(main)
    branch("team/orders")
    replicas(target)
    branch("topic")
    replicas(1)
    build(TARGETS[system](tmp_path, "team/orders"))
    assert blocked(archlint) == expected


def test_a_review_without_its_event_has_no_base(archlint, build):
    replicas(3)
    branch("topic")
    commit({})
    build({"GITHUB_EVENT_NAME": "pull_request_review"})
    assert archlint("gate").code == 2


# Builds of a branch

WITH_PREVIOUS = {
    "GitHub": lambda at, name, before: ci.github_push(at, before, name),
    "GitLab": lambda at, name, before: ci.gitlab_push(before, name),
    "Jenkins": lambda at, name, before: {"JENKINS_URL": "j", "BRANCH_NAME": name, "GIT_PREVIOUS_COMMIT": before},
    "Jenkins freestyle": lambda at, name, before: {
        "JENKINS_URL": "j",
        "GIT_BRANCH": f"origin/{name}",
        "GIT_PREVIOUS_SUCCESSFUL_COMMIT": before,
        "GIT_PREVIOUS_COMMIT": commit_id("HEAD~1"),  # its build failed
    },
    "Drone": lambda at, name, before: {
        "DRONE_BUILD_EVENT": "push",
        "DRONE_TARGET_BRANCH": name,
        "DRONE_COMMIT_BEFORE": before,
    },
    "CodeBuild": lambda at, name, before: {
        "CODEBUILD_BUILD_ARN": "arn",
        "CODEBUILD_WEBHOOK_HEAD_REF": f"refs/heads/{name}",
        "CODEBUILD_WEBHOOK_PREV_COMMIT": before,
    },
}
WITHOUT_PREVIOUS = {
    "Azure": lambda name: {"TF_BUILD": "True", "BUILD_SOURCEBRANCH": f"refs/heads/{name}"},
    "CircleCI": lambda name: {"CIRCLECI": "true", "CIRCLE_BRANCH": name},
    "Buildkite": lambda name: {"BUILDKITE": "true", "BUILDKITE_BRANCH": name, "BUILDKITE_PULL_REQUEST_BASE_BRANCH": ""},
    "Bitbucket": lambda name: {"BITBUCKET_BUILD_NUMBER": "7", "BITBUCKET_BRANCH": name},
    "Jenkins again": lambda name: {"JENKINS_URL": "j", "BRANCH_NAME": name, "GIT_PREVIOUS_COMMIT": commit_id()},
}


def scaled_up_on(name: str) -> str:
    """Scale from 1 replica on `main` to 3 on a branch, and return that commit."""
    replicas(1)
    if name != "main":
        branch(name)
    replicas(3)
    return commit_id()


@pytest.mark.parametrize("system", WITH_PREVIOUS)
@pytest.mark.parametrize("name", ["main", "develop", "release/2.1", "production"])
def test_a_push_to_a_long_lived_branch_is_checked_as_a_whole(system, name, archlint, build, tmp_path):
    before = scaled_up_on(name)
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(WITH_PREVIOUS[system](tmp_path, name, before))
    assert blocked(archlint) == SINGLE


@pytest.mark.parametrize(
    ("system", "name"),
    [
        *((system, "topic") for system in WITH_PREVIOUS),
        *(("GitLab", name) for name in ("release-notes", "1234", "test")),
    ],
)
def test_a_second_push_does_not_clear_a_branch_that_will_be_merged(system, name, archlint, build, tmp_path):
    replicas(3)
    branch(name)
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(WITH_PREVIOUS[system](tmp_path, name, commit_id("HEAD~1")))
    assert blocked(archlint) == SINGLE


@pytest.mark.parametrize("system", WITHOUT_PREVIOUS)
@pytest.mark.parametrize(("count", "expected"), [(1, SINGLE), (4, []), (f"1{IGNORE}", [])])
def test_a_merge_is_compared_with_its_first_parent(system, count, expected, archlint, build):
    replicas(3)
    branch("topic")
    replicas(count)
    commit({"README.md": "Shop\n"})
    git("switch", "main")
    git("merge", "--no-ff", "--no-edit", "topic")
    build(WITHOUT_PREVIOUS[system]("main"))
    assert blocked(archlint) == expected


@pytest.mark.parametrize(
    ("more", "expected"),
    [
        ({}, SINGLE),
        ({"CI_COMMIT_REF_PROTECTED": "true"}, []),
        ({"CI_COMMIT_REF_PROTECTED": "true", "CI_OPEN_MERGE_REQUESTS": "shop/web!7"}, SINGLE),
    ],
)
def test_a_protected_branch_is_long_lived_unless_it_is_being_merged(more, expected, archlint, build):
    replicas(3)
    branch("oslo")
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(ci.gitlab_push(commit_id("HEAD~1"), "oslo") | more)
    assert blocked(archlint) == expected


@pytest.mark.parametrize("before", [ci.NO_COMMIT, "f" * 40], ids=["created", "forced"])
def test_a_new_or_rewritten_branch_is_compared_with_the_default_one(before, archlint, build):
    replicas(3)
    branch("staging")
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(ci.gitlab_push(before, "staging"))
    assert blocked(archlint) == SINGLE


@pytest.mark.parametrize("system", WITHOUT_PREVIOUS)
def test_without_a_previous_commit_another_branch_may_be_new_unless_it_ends_in_a_merge(system, archlint, build):
    replicas(3)
    branch("release/2")
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(WITHOUT_PREVIOUS[system]("release/2"))
    assert blocked(archlint) == SINGLE
    git("merge", "--no-ff", "--no-edit", commit_on_top())
    assert blocked(archlint) == []


def commit_on_top() -> str:
    """Return a harmless commit after HEAD, which stays where it is."""
    commit({"notes.md": "Harmless\n"})
    newer = commit_id()
    git("reset", "--hard", "HEAD~1")
    return newer


@pytest.mark.parametrize("name", ["topic", "release/2.1"])
def test_a_branch_without_commits_passes_unless_its_base_is_given(name, archlint, build):
    replicas(1)
    branch(name)
    build(ci.gitlab_push(ci.NO_COMMIT, name))
    assert [archlint("gate").code, archlint("gate", "HEAD").code] == [0, 2]


def test_a_forks_main_is_not_the_default_branch_on_jenkins(archlint, build):
    replicas(3)
    branch("pull/7")
    replicas(f"1{IGNORE}")
    commit({"README.md": "Shop\n"})
    build({"JENKINS_URL": "j", "GIT_BRANCH": "main"})
    assert blocked(archlint) == SINGLE


def test_a_branch_is_compared_with_the_release_line_that_it_starts_from(archlint, build):
    scaled_up_on("develop")
    branch("topic")
    replicas(1)
    git("branch", "release/1.0", "main")
    build(ci.gitlab_push(ci.NO_COMMIT, "topic"))
    code, report = gate_report(archlint)
    assert (code, report["since"]["revision"]) == (1, "origin/develop")


def test_a_hook_with_nothing_staged_does_not_blame_a_branch_for_its_release_line(archlint, build):
    replicas(3)
    branch("develop")
    replicas(1)
    branch("topic")
    commit({"README.md": "Shop\n"})
    build({"PRE_COMMIT": "1"})
    code, report = gate_report(archlint)
    assert (code, report["since"]["revision"]) == (0, "origin/develop")


@pytest.mark.parametrize(("name", "merge"), [("develop", "--no-ff"), ("staging", "--ff-only")])
def test_trying_a_branch_out_elsewhere_does_not_clear_it(name, merge, archlint, build):
    replicas(3)
    branch("topic")
    replicas(1)
    branch(name, "main")
    git("merge", merge, "--no-edit", "topic")
    git("switch", "topic")
    commit({"README.md": "Shop\n"})
    build(ci.gitlab_push(commit_id("HEAD~1"), "topic"))
    assert blocked(archlint) == SINGLE


# Names and history


@pytest.mark.parametrize("ref", ["tags/origin/main", "heads/origin/main", "remotes/origin/origin/main", "tags/main"])
@pytest.mark.parametrize("arguments", [(), ("origin/main",), ("origin/main~0",), ("main",)])
@pytest.mark.parametrize("variables", [{}, {"GITHUB_BASE_REF": "main"}], ids=["terminal", "CI"])
def test_no_other_ref_replaces_the_base_branch(ref, arguments, variables, archlint, build):
    replicas(3)
    branch("topic")
    replicas(1)
    commit({"README.md": "Shop\n"})
    build(variables)
    git("update-ref", f"refs/{ref}", "HEAD~1")
    assert blocked(archlint, *arguments) == SINGLE


@pytest.mark.parametrize(("arguments", "name"), [((), "origin/main"), (("main",), "main")])
def test_a_tag_does_not_stand_in_for_a_branch_that_is_only_on_the_remote(arguments, name, archlint, build):
    replicas(3)
    branch("topic")
    replicas(1)
    commit({"README.md": "Shop\n"})
    build({"GITHUB_BASE_REF": "main"})
    git("branch", "--delete", "--force", "main")
    git("tag", name, "HEAD~1")
    assert blocked(archlint, *arguments) == SINGLE
    git("update-ref", "-d", "refs/remotes/origin/main")
    git("tag", "refs/remotes/origin/main", "HEAD~1")
    assert archlint("gate").code == 2


@pytest.mark.parametrize(
    ("first", "main", "topic", "depth", "code"),
    [(3, 1, 1, 4, 2), (1, 3, 1, 4, 2), (3, 1, 1, 8, 0), (1, 3, 1, 8, 1)],
    ids=["main's risk", "the branch's risk", "main's risk, deep enough", "the branch's risk, deep enough"],
)
def test_a_shallow_clone_never_gives_an_older_merge_base(first, main, topic, depth, code, archlint, build):
    for _ in range(9):
        replicas(first)
    git("branch", "old")
    replicas(main)
    branch("topic")
    commit({"archlint.yaml": manifest(topic), "README.md": "Shop\n"})
    # This merge is a short way back to an older commit. On the long way, the clone ends before the fork.
    git("switch", "old")
    commit({"notes.md": ""})
    git("switch", "main")
    for _ in range(5):
        commit({})
    git("merge", "--no-edit", "old")
    git("switch", "topic")
    build({"GITHUB_BASE_REF": "main"}, f"--depth={depth}", "--no-single-branch")
    assert Path(".git/shallow").is_file()
    assert archlint("gate").code == code
