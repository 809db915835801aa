"""The action on self-hosted runners and in `container:` jobs."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.packaging.recipes import ACTION, BASH, RISKY, SAFE, Result
from tests.support.paths import ROOT

pytestmark = [pytest.mark.tier("ci"), pytest.mark.skipif(sys.platform != "linux", reason="tests Linux runners")]

PYTHON_STEPS = {step["name"]: step["run"] for step in ACTION["runs"]["steps"] if "$PYTHON" in step.get("run", "")}

LIBRARY_SOURCE = r"""
#include <stdio.h>
#include <stdlib.h>
void report(void) { fprintf(stderr, "started with %s\n", getenv("LD_LIBRARY_PATH")); }
"""
PROGRAM_SOURCE = "void report(void); int main(void) { report(); return 0; }"


@pytest.fixture(scope="module")
def python_prefix(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Build a stub `bin/python` that, like a relocated Python, can't find its shared library in `lib`."""
    if shutil.which("cc") is None:
        pytest.skip("no C compiler is installed")
    prefix = tmp_path_factory.mktemp("tool cache")
    (prefix / "bin").mkdir()
    (prefix / "lib").mkdir()
    for source, options in (
        (LIBRARY_SOURCE, "-shared -fPIC -o lib/libpythonstub.so"),
        (PROGRAM_SOURCE, "-Llib -lpythonstub -o bin/python"),
    ):
        subprocess.run(["cc", "-xc", "-", *options.split()], input=source, text=True, cwd=prefix, check=True)
    assert b"libpythonstub.so" in subprocess.run([prefix / "bin/python"], env={}, capture_output=True).stderr
    return prefix


@pytest.fixture
def workspace(tmp_path: Path) -> Path:
    folder = tmp_path / "work space"
    folder.mkdir()
    return folder


def run_step(name: str, workspace: Path, variables: dict[str, str]) -> Result:
    """Run a step of the action, and assert that it changes no settings for later steps."""
    home = workspace.parent
    environment = {
        "PATH": os.environ["PATH"],
        "HOME": str(home),
        "RUNNER_TEMP": str(home),
        "GITHUB_WORKSPACE": str(workspace),
    }
    files = ("GITHUB_ENV", "GITHUB_PATH", "GITHUB_STEP_SUMMARY", "COMMENT", "SARIF")
    environment |= {file: str(home / file) for file in files} | variables
    result = subprocess.run([*BASH, PYTHON_STEPS[name]], cwd=workspace, env=environment, capture_output=True, text=True)
    assert {"GITHUB_ENV", "GITHUB_PATH", ".gitconfig"}.isdisjoint(os.listdir(home))
    return result


@pytest.mark.parametrize("step", PYTHON_STEPS)
@pytest.mark.parametrize(
    ("job_variables", "suffix"),
    [({}, ""), ({"LD_LIBRARY_PATH": ""}, ""), ({"LD_LIBRARY_PATH": "/job/lib"}, ":/job/lib")],
    ids=["unset", "empty", "set"],
)
def test_python_finds_its_shared_library(
    step: str, job_variables: dict[str, str], suffix: str, python_prefix: Path, workspace: Path
) -> None:
    result = run_step(step, workspace, {"PYTHON": str(python_prefix / "bin/python")} | job_variables)
    assert result.returncode == 0, result.stderr
    assert "libpythonstub.so" not in result.stderr
    starts = {line for line in result.stderr.splitlines() if line.startswith("started with ")}
    assert starts == {f"started with {python_prefix}/lib{suffix}"}


def check_as_another_user(workspace: Path, variables: dict[str, str]) -> Result:
    """Check a risky change in a repository that git treats as another user's."""
    version = subprocess.check_output(["git", "--version"], text=True).split()[2]
    if tuple(map(int, version.split(".")[:2])) < (2, 38):
        pytest.skip("git reads safe.directory from the environment since 2.38")
    (workspace / "archlint.yaml").write_text(SAFE, encoding="utf-8")
    git = ["git", "-c", "user.name=a", "-c", "user.email=a@example.org"]
    for command in ("init -q", "add .", "commit -qm one"):
        subprocess.run([*git, *command.split()], cwd=workspace, check=True)
    (workspace / "archlint.yaml").write_text(RISKY, encoding="utf-8")
    environment = {
        "PYTHON": sys.executable,
        "PYTHONPATH": str(ROOT),
        "LD_LIBRARY_PATH": os.environ.get("LD_LIBRARY_PATH", ""),
        "ARGUMENTS": "--new-since=HEAD",
        "GIT_TEST_ASSUME_DIFFERENT_OWNER": "1",
        "GIT_CONFIG_NOSYSTEM": "1",
    }
    return run_step("Check", workspace, environment | variables)


def test_a_workspace_owned_by_another_user_is_checked(workspace: Path) -> None:
    result = check_as_another_user(workspace, {})
    assert result.returncode == 1, result.stderr
    assert "LAW020" in result.stdout


def test_only_the_workspace_is_trusted(workspace: Path) -> None:
    result = check_as_another_user(workspace, {"GITHUB_WORKSPACE": str(workspace.with_name("other"))})
    assert result.returncode == 2
    assert "safe.directory" in result.stderr


def test_the_jobs_git_settings_are_kept(workspace: Path) -> None:
    settings = {"GIT_CONFIG_COUNT": "1", "GIT_CONFIG_KEY_0": "safe.directory", "GIT_CONFIG_VALUE_0": str(workspace)}
    result = check_as_another_user(workspace, settings | {"GITHUB_WORKSPACE": str(workspace.with_name("other"))})
    assert result.returncode == 1, result.stderr
    assert "LAW020" in result.stdout
