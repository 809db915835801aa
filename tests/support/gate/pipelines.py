"""The variables that GitHub Actions and GitLab CI give a job, as their documentation describes them."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

NO_COMMIT = "0" * 40
_REPOSITORY = {"full_name": "shop/web", "default_branch": "main"}
_PROJECT = {"CI_DEFAULT_BRANCH": "main", "CI_PROJECT_ID": "42", "CI_PROJECT_PATH": "shop/web"}
_GITLAB = {"CI": "true", "GITLAB_CI": "true"} | _PROJECT


def github(folder: Path, name: str, event: dict[str, Any], base_ref: str = "") -> dict[str, str]:
    """Write the event into the folder, and return the variables of its job."""
    file = folder / "event.json"
    file.write_text(json.dumps({"repository": _REPOSITORY, **event}), encoding="utf-8")
    return {
        "CI": "true",
        "GITHUB_ACTIONS": "true",
        "GITHUB_REPOSITORY": "shop/web",
        "GITHUB_EVENT_NAME": name,
        "GITHUB_EVENT_PATH": str(file),
        "GITHUB_BASE_REF": base_ref,
    }


def github_pull_request(folder: Path, *, is_fork: bool = False, base: str = "main") -> dict[str, str]:
    head = {"repo": {"full_name": "stranger/web"} if is_fork else _REPOSITORY}
    return github(folder, "pull_request", {"pull_request": {"number": 7, "head": head}}, base)


def github_merge_queue(folder: Path, base: str) -> dict[str, str]:
    return github(folder, "merge_group", {"merge_group": {"base_sha": base, "base_ref": "refs/heads/main"}})


def github_push(folder: Path, before: str, branch: str = "main") -> dict[str, str]:
    return github(folder, "push", {"ref": f"refs/heads/{branch}", "before": before})


def gitlab_merge_request(base: str, *, is_fork: bool = False) -> dict[str, str]:
    return _GITLAB | {
        "CI_PIPELINE_SOURCE": "merge_request_event",
        "CI_COMMIT_BEFORE_SHA": NO_COMMIT,
        "CI_MERGE_REQUEST_IID": "7",
        "CI_MERGE_REQUEST_EVENT_TYPE": "detached",
        "CI_MERGE_REQUEST_DIFF_BASE_SHA": base,
        "CI_MERGE_REQUEST_TARGET_BRANCH_SHA": "",
        "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "main",
        "CI_MERGE_REQUEST_PROJECT_ID": "42",
        "CI_MERGE_REQUEST_SOURCE_PROJECT_ID": "43" if is_fork else "42",
        "CI_PROJECT_ID": "43" if is_fork else "42",  # a fork's pipeline runs in the fork
    }


def gitlab_merge_train(base: str) -> dict[str, str]:
    train = {"CI_MERGE_REQUEST_EVENT_TYPE": "merge_train", "CI_MERGE_REQUEST_TARGET_BRANCH_SHA": base}
    return gitlab_merge_request("an-older-commit", is_fork=True) | train


def gitlab_push(before: str, branch: str = "main", source: str = "push") -> dict[str, str]:
    return _GITLAB | {"CI_PIPELINE_SOURCE": source, "CI_COMMIT_BRANCH": branch, "CI_COMMIT_BEFORE_SHA": before}
