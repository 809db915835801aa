"""The hooks, by really running pre-commit in the repository of a user."""

from __future__ import annotations

import re
import runpy
import shutil
import subprocess
import sys
import tomllib
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st
from identify import identify

from archlint.files.discovery import is_manifest
from tests.support.gate.cited_code import KEY, MANIFEST, PAY
from tests.support.packaging.pre_commit import (
    ALL,
    CORE_RISK,
    RISKY,
    SAFE,
    Repository,
    environment,
    loaded,
    new_repository,
    outcome,
)
from tests.support.paths import ROOT

pytestmark = pytest.mark.tier("ci")

GUIDE = ROOT / "docs/reference/pre-commit.md"
EXAMPLE = re.compile(r"<!-- example: (pre-commit[^>]*?) -->\n```yaml\n(.*?)```\n", re.DOTALL)

UNRELATED = SAFE.replace("shop", "depot").replace("checkout", "shelves")


OFFERED = {id: hook for id, hook in ALL.items() if "files" in hook and id != "archlint-drift"}
"""The hooks that check manifests."""


def examples(file: Path) -> dict[str, str]:
    return dict(EXAMPLE.findall(file.read_text(encoding="utf-8")))


# The patterns

MANIFESTS = (
    "archlint.yaml",
    "archlint.yml",
    "payments.archlint.yaml",
    "teams/payments/archlint.yaml",
    "teams/payments/eu.west-1.archlint.yml",
    ".archlint.yaml",
    "a folder/naïve.archlint.yaml",
)
CONFIGURATION = ("archlint.toml", ".archlint.toml", "teams/payments/archlint.toml", ".archlint-baseline.json")
OTHERS = (
    "README.md",
    "pyproject.toml",
    "compose.yaml",
    "myarchlint.yaml",
    "archlint.yaml.bak",
    "archlint.yaml/notes.txt",
    "archlint_yaml",
    "archlint-rules.yaml",
    "archlint.json",
    "team.archlint.toml",
    "archlint-baseline.json",
    "old.archlint-baseline.json",
    ".archlint_cache/entry.yaml",
    "ARCHLINT.YAML",
)


def triggers(pattern: str, name: str) -> bool:
    """As pre-commit decides it: a search in the path from the repository's root, with forward slashes."""
    return re.search(pattern, name) is not None


@pytest.mark.parametrize("name", MANIFESTS)
def test_manifests_trigger_both_hooks(name: str) -> None:
    assert all(triggers(hook["files"], name) for hook in OFFERED.values())


@pytest.mark.parametrize("name", CONFIGURATION)
def test_configuration_triggers_only_the_hook_that_checks_everything(name: str) -> None:
    assert [hook for hook in OFFERED if triggers(OFFERED[hook]["files"], name)] == ["archlint"]


@pytest.mark.parametrize("name", OTHERS)
def test_other_files_trigger_no_hook(name: str) -> None:
    assert not any(triggers(hook["files"], name) for hook in OFFERED.values())


@given(st.text("archlint.yml", max_size=30) | st.from_regex(r"[a-z.]{0,9}\.?archlint\.ya?ml[a-z.]?", fullmatch=True))
def test_the_hooks_and_discovery_agree_on_what_a_manifest_is_called(name: str) -> None:
    assert triggers(OFFERED["archlint-files"]["files"], name) == is_manifest(name)


@pytest.mark.parametrize("name", [Path(name).name for name in MANIFESTS])
def test_manifests_have_the_type_that_the_hook_for_files_asks_for(name: str, tmp_path: Path) -> None:
    (tmp_path / name).write_text(SAFE, encoding="utf-8")
    assert set(OFFERED["archlint-files"]["types"]) <= identify.tags_from_path(str(tmp_path / name))


def test_the_pattern_for_pyproject_adds_nothing_else() -> None:
    documented = yaml.safe_load(examples(GUIDE)["pre-commit with pyproject.toml"])[0]["files"]
    offered = OFFERED["archlint"]["files"]
    names = (*MANIFESTS, *CONFIGURATION, *OTHERS)
    assert [name for name in names if triggers(documented, name) != triggers(offered, name)] == ["pyproject.toml"]


def test_the_readme_and_the_guide_show_the_same_configuration() -> None:
    assert examples(ROOT / "README.md")["pre-commit"] == examples(ROOT / "docs/gate.md")["pre-commit"]


# Real commits


@pytest.fixture(scope="session")
def home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Where pre-commit keeps clones and environments: one for all tests, so that archlint is installed once."""
    return tmp_path_factory.mktemp("pre-commit-home")


@pytest.fixture(scope="session")
def archlint(home: Path, tmp_path_factory: pytest.TempPathFactory) -> Repository:
    """A repository whose only commit holds the working tree, new and changed files included."""
    folder = tmp_path_factory.mktemp("archlint")
    runpy.run_path(str(ROOT / "tools" / "wheel.py"))["copy_sources"](ROOT, folder)
    repository = new_repository(folder, home)
    assert repository.commit({}).returncode == 0
    return repository


@dataclass(frozen=True, slots=True)
class User:
    """A user's repositories: each with a hook of archlint in its configuration, committed and installed."""

    folder: Path
    home: Path
    archlint: Repository
    git_template: Path

    def with_hook(self, hook: dict[str, Any]) -> Repository:
        repository = new_repository(self.folder, self.home, self.git_template)
        source = {"repo": str(self.archlint.folder), "rev": self.archlint.git("rev-parse", "HEAD"), "hooks": [hook]}
        configuration = yaml.safe_dump({"repos": [source]})
        files = {".pre-commit-config.yaml": configuration, "README.md": "Shop\n"}
        assert repository.commit(files, "--no-verify").returncode == 0
        return repository


@pytest.fixture
def user(tmp_path: Path, home: Path, archlint: Repository, git_template: Path) -> User:
    return User(tmp_path / "shop", home, archlint, git_template)


def test_the_hook_in_the_readme_works_as_written(archlint: Repository, tmp_path: Path) -> None:
    archlint.git("clone", "--quiet", str(archlint.folder), str(tmp_path / "archlint"))
    shop = new_repository(tmp_path / "shop", tmp_path / "home")
    configuration = shop.folder / ".pre-commit-config.yaml"
    configuration.write_text(examples(ROOT / "README.md")["pre-commit"], encoding="utf-8")
    for command in re.findall(r"`pre-commit (.+?)`", (ROOT / "README.md").read_text(encoding="utf-8")):
        result = shop.pre_commit(*command.split())
        assert result.returncode == 0, result.stdout
    assert loaded(configuration)["repos"][0]["rev"] == archlint.git("rev-parse", "HEAD")
    safe = shop.commit({"archlint.yaml": SAFE})
    assert (safe.returncode, outcome(safe.stdout)) == (0, "Passed"), safe.stdout
    risky = shop.commit({"archlint.yaml": CORE_RISK})
    assert (risky.returncode, outcome(risky.stdout), shop.commits) == (1, "Failed", 1), risky.stdout
    assert "PRM070" in risky.stdout
    overloaded = shop.commit({"archlint.yaml": RISKY})
    assert (overloaded.returncode, shop.commits) == (1, 1), overloaded.stdout
    assert "LAW020" in overloaded.stdout


def test_the_hook_installs_when_pre_commit_runs_on_an_older_python(user: User, tmp_path: Path) -> None:
    older = shutil.which("python3.14") or pytest.skip("python3.14 is not installed")
    subprocess.run([older, "-m", "venv", "--without-pip", tmp_path / "older"], check=True)
    python = str(tmp_path / "older" / "bin" / "python")
    subprocess.run([sys.executable, "-m", "pip", "--quiet", "--python", python, "install", "pre-commit"], check=True)
    shop = replace(user, home=tmp_path / "home").with_hook({"id": "archlint-gate"})
    assert shop.run(python, "-m", "pre_commit", "install", "--overwrite").returncode == 0
    safe = shop.commit({"archlint.yaml": SAFE})
    assert (safe.returncode, outcome(safe.stdout)) == (0, "Passed"), safe.stdout
    assert "PRM070" in shop.commit({"archlint.yaml": CORE_RISK}).stdout


def test_each_hook_asks_for_the_oldest_python_that_archlint_supports() -> None:
    required = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]["requires-python"]
    assert {hook["language_version"] for hook in ALL.values()} == {required.replace(">=", "python")}


def test_a_risky_manifest_stops_the_commit(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    result = shop.commit({"architecture/archlint.yaml": RISKY})
    assert (result.returncode, outcome(result.stdout), shop.commits) == (1, "Failed", 1), result.stdout
    assert re.search(r"^architecture/archlint.yaml:7:16: ", result.stdout, re.MULTILINE), result.stdout
    assert "LAW020" in result.stdout


@pytest.mark.tier("all")  # it installs archlint once more
def test_rules_run_with_the_line_that_the_message_and_the_guide_give(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    page = (ROOT / "docs/plugins.md").read_text(encoding="utf-8")
    rules = page.partition("<!-- example: rule -->\n```yaml\n")[2].partition("```")[0]
    manifest = SAFE + "    tier: critical\n    zones: [a]\n"
    result = shop.commit({"archlint.toml": 'rules = "rules.yaml"\n', "rules.yaml": rules, "archlint.yaml": manifest})
    (line,) = re.findall(r"`(additional_dependencies: .*?)`", result.stdout)
    assert f"`{line}`" in (ROOT / "docs/gate.md").read_text(encoding="utf-8")
    configuration = loaded(shop.folder / ".pre-commit-config.yaml")
    configuration["repos"][0]["hooks"][0] |= yaml.safe_load(line)
    result = shop.commit({".pre-commit-config.yaml": yaml.safe_dump(configuration)})
    assert (result.returncode, outcome(result.stdout)) == (1, "Failed"), result.stdout
    assert "ACM101" in result.stdout


def test_a_manifest_that_does_not_parse_stops_the_commit(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    result = shop.commit({"archlint.yaml": "archlint: 1\nsystem: {name: shop\n"})
    assert (result.returncode, outcome(result.stdout), shop.commits) == (1, "Failed", 1), result.stdout
    assert "MAN001" in result.stdout


def test_a_safe_manifest_is_committed(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    result = shop.commit({"archlint.yaml": SAFE})
    assert (result.returncode, outcome(result.stdout), shop.commits) == (0, "Passed", 2), result.stdout


def test_what_is_committed_is_judged_not_what_is_still_being_edited(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    (shop.folder / "archlint.yaml").write_text(SAFE, encoding="utf-8")
    shop.git("add", "archlint.yaml")
    (shop.folder / "archlint.yaml").write_text(RISKY, encoding="utf-8")
    result = shop.run("git", "commit", "--quiet", "--message", "change")
    assert (result.returncode, outcome(result.stdout)) == (0, "Passed"), result.stdout
    assert (shop.folder / "archlint.yaml").read_text(encoding="utf-8") == RISKY


@pytest.mark.parametrize("name", ["README.md", "src/main.py", "compose.yaml", "pyproject.toml"])
def test_other_files_are_committed_without_a_check_even_beside_a_risky_manifest(user: User, name: str) -> None:
    shop = user.with_hook({"id": "archlint"})
    assert shop.commit({"archlint.yaml": RISKY}, "--no-verify").returncode == 0
    result = shop.commit({name: "# changed\n"})
    assert (result.returncode, outcome(result.stdout), shop.commits) == (0, "Skipped", 3), result.stdout


@pytest.mark.parametrize("name", ["archlint.toml", ".archlint.toml"])
def test_a_change_of_the_configuration_is_checked(user: User, name: str) -> None:
    shop = user.with_hook({"id": "archlint"})
    assert shop.commit({"archlint.yaml": RISKY}, "--no-verify").returncode == 0
    result = shop.commit({name: 'fail-on = "error"\n'})
    assert (result.returncode, outcome(result.stdout), shop.commits) == (1, "Failed", 2), result.stdout
    assert "LAW020" in result.stdout


def test_the_hook_checks_every_manifest_when_one_changes(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    assert shop.commit({"archlint.yaml": RISKY}, "--no-verify").returncode == 0
    result = shop.commit({"depot/archlint.yaml": UNRELATED})
    assert (result.returncode, outcome(result.stdout)) == (1, "Failed"), result.stdout
    assert "checkout" in result.stdout


def test_the_hook_for_files_checks_what_changes_and_nothing_else(user: User) -> None:
    shop = user.with_hook({"id": "archlint-files"})
    assert shop.commit({"archlint.yaml": RISKY}, "--no-verify").returncode == 0
    safe = shop.commit({"depot/archlint.yaml": UNRELATED})
    assert (safe.returncode, outcome(safe.stdout)) == (0, "Passed"), safe.stdout
    risky = shop.commit({"archlint.yaml": RISKY + "    tier: important\n"})
    assert (risky.returncode, outcome(risky.stdout)) == (1, "Failed"), risky.stdout


def test_the_hook_for_drift_stops_a_commit_that_only_changes_what_is_deployed(user: User) -> None:
    (hook,) = yaml.safe_load(examples(GUIDE)["pre-commit with drift"])
    shop = user.with_hook(hook)
    manifest = "archlint: 1\nsystem: {name: shop}\nservices: {web: {replicas: 2}}\n"
    compose = "services: {web: {image: shop/web, deploy: {replicas: 2}}}\n"
    same = shop.commit({"archlint.yaml": manifest, "compose.yaml": compose})
    assert (same.returncode, outcome(same.stdout)) == (0, "Passed"), same.stdout
    changed = shop.commit({"compose.yaml": compose.replace("2", "1")})
    assert (changed.returncode, outcome(changed.stdout)) == (1, "Failed"), changed.stdout
    assert "`services.web.replicas` is 2 in the manifest but 1 in the source files" in changed.stdout
    unrelated = shop.commit({"README.md": "Shop, again\n", "compose.yaml": compose})
    assert unrelated.returncode == 0, unrelated.stdout


def test_the_hook_for_changes_stops_only_the_commit_that_adds_a_risk(user: User) -> None:
    shop = user.with_hook({"id": "archlint-changes"})
    manifest = "archlint: 1\nfrom: auto\nsystem: {name: shop, slo: 99.9%}\n"
    compose = "services: {web: {image: 'shop/web:1', ports: ['80:80'], deploy: {replicas: 4}}}\n"
    assert shop.commit({"compose.yaml": compose}, "--no-verify").returncode == 0
    adopted = shop.commit({"archlint.yaml": manifest})
    assert (adopted.returncode, outcome(adopted.stdout)) == (0, "Passed"), adopted.stdout
    unread = shop.commit({"prod.tfvars": "zones = 1\n"})
    assert (unread.returncode, "Not checked: prod.tfvars" in unread.stdout) == (0, True), unread.stdout
    stopped = shop.commit({"compose.yaml": compose.replace("4", "1")})
    assert (stopped.returncode, outcome(stopped.stdout)) == (1, "Failed"), stopped.stdout
    assert "changes from 4 to " in " ".join(stopped.stdout.split())


def test_the_hook_for_changes_follows_cited_code(user: User) -> None:
    shop = user.with_hook({"id": "archlint-changes"})
    assert shop.commit({"pay.py": PAY, "archlint.yaml": MANIFEST}, "--no-verify").returncode == 0
    shifted = "import os\n" + PAY
    assert shop.commit({"pay.py": shifted}).returncode == 0
    stopped = shop.commit({"pay.py": shifted.replace(KEY, "")})
    assert (stopped.returncode, outcome(stopped.stdout)) == (1, "Failed"), stopped.stdout
    assert "pay.py:12: Blocked: " in stopped.stdout
    assert "[CHG010]" in stopped.stdout
    named = shop.commit({"pay.py": shifted.replace("key=order.id", "key=key_of(order)")})
    assert (named.returncode, "Needs review" in named.stdout) == (0, True), named.stdout


def test_a_deletion_alone_runs_no_hook(user: User) -> None:
    shop = user.with_hook({"id": "archlint"})
    assert shop.commit({"archlint.yaml": RISKY, "depot/archlint.yaml": UNRELATED}, "--no-verify").returncode == 0
    (shop.folder / "depot" / "archlint.yaml").unlink()
    result = shop.commit({})
    assert (result.returncode, outcome(result.stdout)) == (0, "Skipped"), result.stdout
    assert shop.pre_commit("run", "--all-files").returncode == 1


def test_options_and_paths_of_the_configuration_reach_archlint(user: User) -> None:
    (hook,) = yaml.safe_load(examples(GUIDE)["pre-commit with options"])
    shop = user.with_hook(hook)
    quiet = shop.commit({"architecture/archlint.yaml": SAFE, "elsewhere/archlint.yaml": RISKY})
    assert (quiet.returncode, outcome(quiet.stdout)) == (0, "Passed"), quiet.stdout
    assert "1 file" in quiet.stdout  # verbose
    warned = shop.commit({"architecture/archlint.yaml": SAFE.replace("replicas: 20", "replicas: 12")})
    assert (warned.returncode, outcome(warned.stdout)) == (1, "Failed"), warned.stdout
    assert "warning" in warned.stdout


def test_pyproject_is_checked_where_the_configuration_says_so(user: User) -> None:
    (hook,) = yaml.safe_load(examples(GUIDE)["pre-commit with pyproject.toml"])
    shop = user.with_hook(hook)
    assert shop.commit({"archlint.yaml": RISKY}, "--no-verify").returncode == 0
    result = shop.commit({"pyproject.toml": '[tool.archlint]\nfail-on = "error"\n'})
    assert (result.returncode, outcome(result.stdout)) == (1, "Failed"), result.stdout


# archlint's own configuration


def test_archlint_uses_its_own_hook() -> None:
    own = {hook["id"]: hook for repo in loaded(ROOT / ".pre-commit-config.yaml")["repos"] for hook in repo["hooks"]}
    assert "archlint check" in own["archlint-files"]["entry"]
    for key in ("name", "types", "require_serial"):
        assert own["archlint-files"][key] == OFFERED["archlint-files"][key]


@pytest.mark.tier("all")
def test_its_own_hook_runs_on_a_clone_with_the_archlint_of_the_working_tree(archlint: Repository, home: Path) -> None:
    clone = Repository(home / "clone", environment(home) | {"PYTHON": sys.executable})
    archlint.git("clone", "--quiet", str(archlint.folder), str(clone.folder))
    result = clone.pre_commit("run", "archlint-files", "--all-files")
    assert (result.returncode, outcome(result.stdout)) == (0, "Passed"), result.stdout
    (clone.folder / "fixtures" / "systems" / "broken.archlint.yaml").write_text(RISKY, encoding="utf-8")
    clone.git("add", "--all")
    result = clone.pre_commit("run", "archlint-files")
    assert (result.returncode, outcome(result.stdout)) == (1, "Failed"), result.stdout
