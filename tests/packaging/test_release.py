"""A release: its notes and checks, the pinned versions of CI, and recipes that install only what the user names."""

from __future__ import annotations

import re
import runpy
import subprocess
import sys
import tomllib
import zipfile
from pathlib import Path
from typing import TYPE_CHECKING

import pytest
from packaging.requirements import Requirement
from packaging.utils import canonicalize_name

from archlint.version import VERSION
from tests.support.packaging.pre_commit import new_repository

if TYPE_CHECKING:
    from tests.packaging.conftest import Environment

ROOT = Path(__file__).resolve().parents[2]
RELEASE = runpy.run_path(str(ROOT / "tools" / "release.py"))
ReleaseError = RELEASE["ReleaseError"]
CHANGELOG = "# Changelog\n\n## [Unreleased]\n\n- Next.\n\n## [1.2.0] - 2026-01-31\n\n### Checks\n\n- Now.\n\n## Older\n"
RECIPES = [ROOT / "docs/gate.md", ROOT / "docs/reference/ci.md", *sorted((ROOT / "templates").iterdir())]


def test_the_notes_are_the_section_of_the_tag_or_else_the_unreleased_one() -> None:
    assert RELEASE["notes_of"](CHANGELOG, "1.2.0", "v1.2.0") == "# archlint 1.2.0\n\n### Checks\n\n- Now.\n"
    assert RELEASE["notes_of"](CHANGELOG, "1.2.0", None) == "# archlint 1.2.0\n\n- Next.\n"
    assert RELEASE["notes_of"]((ROOT / "CHANGELOG.md").read_text(encoding="utf-8"), VERSION, None).count("\n") > 2


@pytest.mark.parametrize(
    ("version", "tag", "why"), [("1.2.0", "v1.3.0", "version.py"), ("1.3.0", "v1.3.0", "no notes")]
)
def test_tag_version_and_changelog_must_agree(version: str, tag: str, why: str) -> None:
    with pytest.raises(ReleaseError, match=why):
        RELEASE["notes_of"](CHANGELOG, version, tag)


def test_a_tag_is_built_only_from_its_commit(tmp_path: Path) -> None:
    sources = new_repository(tmp_path, tmp_path)
    sources.commit({"README.md": "One\n"})
    with pytest.raises(ReleaseError, match="does not have the tag"):
        RELEASE["check_tagged_commit"](tmp_path, "v1.2.0")
    sources.git("tag", "v1.2.0")
    RELEASE["check_tagged_commit"](tmp_path, "v1.2.0")
    (tmp_path / "new.py").touch()
    with pytest.raises(ReleaseError, match=r"new\.py"):
        RELEASE["check_tagged_commit"](tmp_path, "v1.2.0")


def test_a_wheel_without_a_file_of_the_package_is_refused(tmp_path: Path) -> None:
    (tmp_path / "checks").mkdir()
    (tmp_path / "checks" / "table.tsv").touch()
    zipfile.ZipFile(tmp_path / "empty.whl", "w").close()
    with pytest.raises(ReleaseError, match=r"archlint/checks/table\.tsv"):
        RELEASE["check_contents"](tmp_path / "empty.whl", tmp_path)


@pytest.mark.tier("ci")
def test_the_wheel_runs_the_examples_of_the_readme(wheel: Path, environment: Environment, tmp_path: Path) -> None:
    RELEASE["check_examples"](environment.python.with_name("archlint"), wheel.parent / "sources", tmp_path)
    assert "<svg" in (tmp_path / "payments.svg").read_text(encoding="utf-8")


@pytest.mark.tier("all")
def test_an_install_from_a_git_url_runs_the_examples_of_the_readme(tmp_path: Path) -> None:
    runpy.run_path(str(ROOT / "tools" / "wheel.py"))["copy_sources"](ROOT, tmp_path / "archlint")
    sources = new_repository(tmp_path / "archlint", tmp_path)
    sources.commit({})
    url = f"git+{sources.folder.as_uri()}@{sources.git('rev-parse', 'HEAD')}"
    RELEASE["check_examples"](RELEASE["install"](url, tmp_path / "environment"), sources.folder, tmp_path / "user")
    assert (tmp_path / "user" / "payments.svg").exists()


def test_ci_pins_each_requirement_within_its_range() -> None:
    lines = (ROOT / ".ci" / "constraints.txt").read_text(encoding="utf-8").splitlines()
    pins = {canonicalize_name(line.partition("==")[0]): line.partition("==")[2] for line in lines if line[0] != "#"}
    pyproject = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    extras = pyproject["project"]["optional-dependencies"]
    needed = [*pyproject["build-system"]["requires"], *pyproject["project"]["dependencies"]]
    needed += (line for name in extras.keys() - {"docs", "lab"} for line in extras[name])
    others = [requirement for requirement in map(Requirement, needed) if requirement.name != "archlint"]
    assert others
    for requirement in others:
        assert pins[canonicalize_name(requirement.name)] in requirement.specifier, requirement


@pytest.mark.tier("ci")
def test_the_workflows_are_valid() -> None:
    workflows = sorted((ROOT / ".github" / "workflows").iterdir())
    command = [sys.executable, "-m", "check_jsonschema", "--builtin-schema", "vendor.github-workflows", *workflows]
    result = subprocess.run(command, capture_output=True, text=True)
    assert result.returncode == 0, result.stdout


@pytest.mark.parametrize("file", RECIPES, ids=lambda file: file.name)
@pytest.mark.needs("sh")
def test_without_a_source_a_recipe_fails_before_pip_starts(file: Path) -> None:
    text = file.read_text(encoding="utf-8")
    for template in re.findall(r"file: (templates/gitlab-gate.yml)", text):
        text += (ROOT / template).read_text(encoding="utf-8")
    if "!reference [.install-archlint, script]" in text:
        text += (ROOT / "templates/gitlab-install.yml").read_text(encoding="utf-8")
    installs = set(re.findall(r"(?:pip\"? install|- install_packages) (.*)", text))
    # The function `install_packages` gets uv, and passes its own arguments on.
    installs = {arguments for arguments in installs if not re.search(r'uv==|--no-config|"\$@"', arguments)}
    assert installs
    for arguments in installs:
        result = subprocess.run(
            ["sh", "-c", f"unset ARCHLINT_SOURCE; echo {arguments}"], capture_output=True, text=True
        )
        assert (result.returncode != 0, result.stdout) == (True, "")
        assert "ARCHLINT_SOURCE" in result.stderr
