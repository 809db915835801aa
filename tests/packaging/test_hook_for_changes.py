"""The hooks `archlint-changes` and `archlint-gate`, with real git and pre-commit, and the archlint of the tests."""

from __future__ import annotations

import os
import re
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.gate.one_service import IGNORE, objects
from tests.support.gate.pipelines import github_pull_request, github_push
from tests.support.packaging.pre_commit import ALL, RISKY, SAFE, Repository, new_repository, outcome

FILES = ["--from=auto", "--objective=99.9%"]


def deployed(name: str, replicas: int) -> dict[str, str]:
    return {f"{name}.yaml": objects(replicas, name)}


def web(replicas: int) -> dict[str, str]:
    return deployed("web", replicas)


def with_hook(folder: Path, git_template: Path, arguments: list[str], hook_id: str = "archlint-changes") -> Repository:
    shop = new_repository(folder / "shop", folder / "home", git_template)
    shop.environment["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    hook = ALL[hook_id] | {"language": "system", "language_version": "default", "args": arguments}
    (shop.folder / ".pre-commit-config.yaml").write_text(
        yaml.safe_dump({"repos": [{"repo": "local", "hooks": [hook]}]})
    )
    return shop


@pytest.fixture
def shop(tmp_path: Path, git_template: Path) -> Repository:
    """With a sound service and a risky one."""
    shop = with_hook(tmp_path, git_template, FILES)
    assert shop.commit(web(4) | deployed("api", 1), "--no-verify").returncode == 0
    return shop


@pytest.mark.tier("ci")
def test_a_first_commit_passes_and_an_amend_is_judged(tmp_path: Path, git_template: Path) -> None:
    shop = with_hook(tmp_path, git_template, FILES)
    assert outcome(shop.commit(web(4) | deployed("api", 1)).stdout) == "Passed"
    assert outcome(shop.commit({"README.md": "Shop\n"}, "--amend").stdout) == "Passed"
    stopped = shop.commit(web(1), "--amend")
    assert (outcome(stopped.stdout), shop.commits) == ("Failed", 1)
    assert "SKIP=archlint-changes" in stopped.stdout


def test_the_commit_that_adopts_a_plain_manifest_passes(tmp_path: Path, git_template: Path) -> None:
    shop = with_hook(tmp_path, git_template, [])
    shop.commit({"README.md": "Shop\n"}, "--no-verify")
    assert outcome(shop.commit({"archlint.yaml": RISKY}).stdout) == "Passed"
    (shop.folder / "draft.archlint.yaml").write_text("[")
    (shop.folder / "archlint.yaml").write_text(SAFE)
    assert outcome(shop.run("git", "commit", "--all", "-m", "mend").stdout) == "Passed", "untracked files do not count"
    assert (
        outcome(shop.commit({"archlint.yaml": RISKY, "draft.archlint.yaml": SAFE.replace("shop", "b")}).stdout)
        == "Failed"
    )


@pytest.mark.tier("ci")
def test_only_what_is_staged_counts(shop: Repository) -> None:
    (shop.folder / "web.yaml").write_text(*web(1).values())
    (shop.folder / "new.yaml").write_text(*deployed("new", 1).values())
    assert outcome(shop.run("git", "commit", "--allow-empty", "-m", "nothing").stdout) == "Passed"
    shop.git("add", "new.yaml")
    assert outcome(shop.run("git", "commit", "--allow-empty", "--only", "-m", "not that").stdout) == "Passed"
    assert outcome(shop.run("git", "commit", "-m", "that").stdout) == "Failed"


def test_a_deletion_alone_is_judged(shop: Repository) -> None:
    scaler = "{scaleTargetRef: {kind: Deployment, name: web}, minReplicas: 4, maxReplicas: 8}"
    text = f"apiVersion: autoscaling/v2\nkind: HorizontalPodAutoscaler\nmetadata: {{name: web}}\nspec: {scaler}\n"
    shop.commit(web(1) | {"scaler.yaml": text}, "--no-verify")
    shop.git("rm", "scaler.yaml")
    assert outcome(shop.run("git", "commit", "-m", "delete").stdout) == "Failed"


@pytest.mark.tier("ci")
def test_in_a_merge_what_either_parent_has_is_not_new(shop: Repository) -> None:
    shop.git("switch", "-c", "other")
    shop.commit(web(1), "--no-verify")
    shop.git("switch", "main")
    shop.commit({"README.md": "Shop\n"}, "--no-verify")
    assert outcome(shop.run("git", "merge", "--no-edit", "other").stdout) == "Passed"
    shop.git("reset", "--hard", "HEAD^")
    shop.git("merge", "--no-commit", "other")
    stopped = shop.commit(deployed("new", 1))
    assert outcome(stopped.stdout) == "Failed"
    shop.git("rm", "--force", "new.yaml")
    assert outcome(shop.commit({}).stdout) == "Passed"


@pytest.mark.tier("ci")
def test_a_linked_work_tree(shop: Repository, tmp_path: Path) -> None:
    shop.git("worktree", "add", "-b", "other", str(tmp_path / "linked"))
    linked = Repository(tmp_path / "linked", shop.environment)
    assert outcome(linked.commit(web(3)).stdout) == "Passed"
    assert outcome(linked.commit(web(1)).stdout) == "Failed"


@pytest.mark.tier("ci")
def test_a_pipeline_is_not_green_for_ever(shop: Repository) -> None:
    shop.git("update-ref", "refs/remotes/origin/main", "HEAD")
    shop.commit(web(1), "--no-verify")
    assert "LAW120" in shop.pre_commit("run", "--all-files").stdout
    assert "LAW120" in shop.pre_commit("run", "--from-ref", "origin/main", "--to-ref", "HEAD").stdout
    shop.environment["CI"] = "true"
    refused = shop.pre_commit("run", "--all-files").stdout
    assert "exit code: 2" in refused
    assert "--from-ref" in refused
    shop.environment["GITHUB_BASE_REF"] = "main"
    assert "LAW120" in shop.pre_commit("run", "--all-files").stdout
    shop.environment["GITHUB_BASE_REF"] = "not-fetched"
    # The clone is not shallow.
    assert "run `git fetch` to get remote branches" in shop.pre_commit("run", "--all-files").stdout


# archlint-gate


@pytest.fixture
def gated(tmp_path: Path, git_template: Path) -> Repository:
    """The same services, with the gate's hook and no options."""
    shop = with_hook(tmp_path, git_template, [], "archlint-gate")
    first = shop.commit(web(4) | deployed("api", 1))
    assert outcome(first.stdout) == "Passed", first.stdout
    return shop


IGNORED = {"web.yaml": objects(f"1{IGNORE}")}


@pytest.mark.tier("ci")
def test_the_gate_compares_a_commit_with_the_last_one_and_allows_an_ignore(gated: Repository) -> None:
    gated.git("switch", "-c", "other")
    stopped = gated.commit(web(1))
    assert outcome(stopped.stdout) == "Failed"
    assert "since HEAD" in stopped.stdout
    assert "SKIP=archlint-gate git commit" in stopped.stdout
    assert outcome(gated.commit(IGNORED).stdout) == "Passed"
    gated.commit(web(1), "--no-verify")
    (gated.folder / "untracked.yaml").write_text(*deployed("new", 1).values())
    assert outcome(gated.run("git", "commit", "--allow-empty", "-m", "nothing").stdout) == "Passed"


@pytest.mark.tier("ci")
def test_with_nothing_staged_the_gate_checks_the_branch_or_says_that_it_checked_nothing(gated: Repository) -> None:
    def verdicts(output: str) -> list[str]:
        return re.findall(r"(?m)^(Passed|Incomplete|Failed): .* since (\w+)", output)

    assert verdicts(gated.pre_commit("run", "--all-files").stdout) == [("Incomplete", "HEAD")]
    gated.git("switch", "-c", "topic")
    gated.commit(web(1) | {"README.md": "Shop \n"}, "--no-verify")
    assert verdicts(gated.pre_commit("run", "--all-files").stdout) == [("Failed", "main")]
    (gated.folder / "README.md").write_text("Shop\n")  # as by an earlier hook that fixes files
    assert verdicts(gated.pre_commit("run", "--all-files").stdout) == [("Failed", "main")]
    gated.git("add", "README.md")
    assert verdicts(gated.pre_commit("run", "--all-files").stdout) == [("Passed", "HEAD")]
    gated.commit({})
    # A commit isn't blocked for those before it.
    assert verdicts(gated.run("git", "commit", "--amend", "-m", "reworded").stdout) == [("Incomplete", "HEAD")]
    gated.git("branch", "--delete", "main")
    assert verdicts(gated.pre_commit("run", "--all-files").stdout) == [("Incomplete", "HEAD")]


@pytest.mark.tier("ci")
def test_the_gate_blocks_a_push(gated: Repository, tmp_path: Path) -> None:
    gated.git("init", "--bare", "--template=", str(tmp_path / "remote"))
    gated.git("remote", "add", "origin", str(tmp_path / "remote"))
    gated.git("push", "origin", "main")
    assert gated.pre_commit("install", "-t", "pre-push").returncode == 0
    gated.commit(web(1), "--no-verify")
    gated.commit({"README.md": "Shop\n"}, "--no-verify")
    stopped = gated.run("git", "push", "origin", "main")
    assert outcome(stopped.stdout) == "Failed"
    assert "SKIP=archlint-gate git push" in stopped.stdout


@pytest.mark.tier("ci")
def test_the_gate_under_pre_commit_in_a_pipeline(gated: Repository, tmp_path: Path) -> None:
    before = gated.git("rev-parse", "HEAD")
    gated.git("update-ref", "refs/remotes/origin/main", before)
    gated.commit(IGNORED, "--no-verify")

    def run_in(variables: dict[str, str]) -> str:
        return Repository(gated.folder, gated.environment | variables).pre_commit("run", "--all-files").stdout

    assert outcome(run_in(github_pull_request(tmp_path))) == "Passed"
    assert "1 blocking edit since origin/main" in run_in(github_pull_request(tmp_path, is_fork=True))
    assert f"1 finding suppressed since {before}" in run_in(github_push(tmp_path, before))
    gated.git("update-ref", "refs/remotes/origin/main", "HEAD")
    assert "exit code: 2" in run_in({"CI": "true"})
