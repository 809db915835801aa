"""Each hook judges the change of each stage. Real git starts real pre-commit, which runs the archlint of the tests."""

from __future__ import annotations

import os
import re
import shutil
import sys
from pathlib import Path

import pytest
import yaml

from tests.support.packaging.pre_commit import ALL, RISKY, SAFE, Repository, environment, new_repository
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

MANIFEST = "-shop/archlint.yaml"
"""pre-commit passes it to `archlint-files` without a `--` before it."""
COMPOSE = "services: {checkout: {image: shop/checkout, deploy: {replicas: 20}}}\n"
HARMLESS = SAFE + "    tier: important\n"
ARGUMENTS = {
    "archlint-drift": [f"./{MANIFEST}", "--against", "compose", "compose.yaml"],
    "archlint-gate": ["--block=ALL"],  # the overload in RISKY is no core risk
}
ALL_PASS = dict.fromkeys(ALL, "Passed")
ALL_FAIL = dict.fromkeys(ALL, "Failed")


def configuration(arguments: dict[str, list[str]]) -> dict[str, str]:
    hooks = [
        hook
        | {
            "name": id,
            "language": "system",
            "language_version": "default",
            "verbose": True,
            "args": arguments.get(id, []),
        }
        for id, hook in ALL.items()
    ]
    return {".pre-commit-config.yaml": yaml.safe_dump({"repos": [{"repo": "local", "hooks": hooks}]})}


@pytest.fixture(scope="module")
def template(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """`shop` has all hooks for all stages. Its remote has `main`; the branches `harmless` and `harmful` are local."""
    folder = tmp_path_factory.mktemp("stages")
    shop = new_repository(folder / "shop", folder / "home")
    shop.commit(configuration(ARGUMENTS) | {MANIFEST: SAFE, "compose.yaml": COMPOSE})
    shop.git("init", "--bare", "--template=", "../remote")
    shop.git("remote", "add", "origin", "../remote")
    shop.git("push", "origin", "main")
    for branch, text in {"harmless": HARMLESS, "harmful": RISKY}.items():
        shop.git("switch", "-c", branch, "main")
        shop.commit({MANIFEST: text})
    shop.git("switch", "main")
    assert shop.pre_commit("install", "-t", "pre-commit", "-t", "pre-merge-commit", "-t", "pre-push").returncode == 0
    return folder


@pytest.fixture
def shop(template: Path, tmp_path: Path) -> Repository:
    shutil.copytree(template, tmp_path, dirs_exist_ok=True)
    in_pipeline = re.compile("CI|GITHUB_|TF_BUILD|CHANGE_TARGET")
    variables = {name: value for name, value in environment(tmp_path / "home").items() if not in_pipeline.match(name)}
    variables["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"
    variables["ARCHLINT_NO_CACHE"] = "1"
    return Repository(tmp_path / "shop", variables)


def outcomes(output: str) -> dict[str, str]:
    """By the id of each hook that ran. A hook may fail only for its findings."""
    assert not re.search(r"exit code: (?!1\n)", output), output
    return dict(re.findall(r"^(archlint[\w-]*)\.+(Passed|Failed)$", output, re.MULTILINE))


def only_the_gate(shop: Repository) -> None:
    shop.environment["SKIP"] = ",".join(ALL.keys() - {"archlint-changes"})


def test_a_commit(shop: Repository) -> None:
    assert outcomes(shop.commit({MANIFEST: HARMLESS}).stdout) == ALL_PASS
    assert outcomes(shop.commit({MANIFEST: RISKY}).stdout) == ALL_FAIL


def test_a_merge(shop: Repository) -> None:
    merged = shop.run("git", "merge", "--no-ff", "--no-edit", "harmful").stdout
    assert outcomes(merged) == ALL_FAIL | {"archlint-changes": "Passed", "archlint-gate": "Passed"}
    assert "See `--format full`" in merged, "the gate points to what the other branch had before"


def test_a_push_of_a_branch_that_is_not_checked_out(shop: Repository) -> None:
    stopped = shop.run("git", "push", "origin", "harmful").stdout
    assert outcomes(stopped) == ALL_FAIL
    assert "SKIP=archlint-changes git push" in stopped
    shop.git("switch", "harmful")
    assert outcomes(shop.run("git", "push", "origin", "harmless:main").stdout) == ALL_PASS


def test_a_range(shop: Repository) -> None:
    assert outcomes(shop.pre_commit("run", "--from-ref", "main", "--to-ref", "harmful").stdout) == ALL_FAIL


def test_a_staged_repair_is_not_pushed(shop: Repository) -> None:
    only_the_gate(shop)
    shop.git("switch", "harmful")
    shop.git("restore", "--source=main", "--staged", "--worktree", ".")
    assert outcomes(shop.run("git", "push", "origin", "HEAD").stdout) == {"archlint-changes": "Failed"}


def test_a_forced_push_that_takes_a_repair_away(shop: Repository) -> None:
    only_the_gate(shop)
    shop.git("switch", "harmful")
    shop.commit({MANIFEST: SAFE}, "--no-verify")
    shop.git("push", "--no-verify", "origin", "HEAD:main")
    assert outcomes(shop.run("git", "push", "--force", "origin", "HEAD^:main").stdout) == {"archlint-changes": "Failed"}


def test_a_push_is_not_blamed_for_what_it_has_merged_from_the_default_branch(shop: Repository) -> None:
    only_the_gate(shop)
    shop.git("switch", "-c", "pages")
    shop.commit({"README.md": "Shop\n"}, "--no-verify")
    shop.git("push", "--no-verify", "origin", "pages", "harmful:main")
    shop.git("merge", "--no-verify", "--no-edit", "origin/main")
    assert outcomes(shop.run("git", "push", "origin", "pages").stdout) == {"archlint-changes": "Passed"}


def test_a_push_of_the_whole_history_has_nothing_to_compare_with(shop: Repository) -> None:
    only_the_gate(shop)
    shop.git("init", "--bare", "--template=", "../empty")
    pushed = shop.run("git", "push", "../empty", "harmful")
    assert pushed.returncode == 0
    assert f"Not checked: {MANIFEST}" in pushed.stdout
    assert "Incomplete: 1 file not checked" in pushed.stdout


def test_the_recipe_for_fixes_works_with_the_gate(shop: Repository) -> None:
    only_the_gate(shop)
    recipe = re.search(r"`(args: .*?)`", (ROOT / "docs/reference/editors.md").read_text(encoding="utf-8"))
    assert recipe
    files = configuration({"archlint-changes": yaml.safe_load(recipe[1])["args"]})
    fixed = shop.commit(files | {MANIFEST: RISKY.replace("replicas", "replicaz")}).stdout
    assert (shop.folder / MANIFEST).read_text(encoding="utf-8") == RISKY
    assert outcomes(fixed) == {"archlint-changes": "Failed"}
    assert "LAW020" in fixed, "the gate judges the corrected file"
