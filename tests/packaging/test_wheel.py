"""The wheel holds what git holds, brings one name, and works from an empty environment."""

from __future__ import annotations

import shutil
import subprocess
import sys
import zipfile
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.version import VERSION

if TYPE_CHECKING:
    from tests.packaging.conftest import Environment

pytestmark = pytest.mark.tier("ci")

LIGHT_PACKAGE_BYTES = 2_000_000
HEAVY_PACKAGE_BYTES = 10_000_000
"""Each CI job of a user installs every dependency, so only the `HEAVY_PACKAGES` may be this large."""
HEAVY_PACKAGES = {
    "pydantic": "validates manifests",
    "pydantic_core": "validates manifests",
    "gotpl": "renders Helm charts",
    "yaml": "parses manifests and deployment files",
    "tree_sitter": "parses Terraform and source code",
    "tree_sitter_c_sharp": "verifies cited code",
    "tree_sitter_php": "verifies cited code",
    "tree_sitter_ruby": "verifies cited code",
    "tree_sitter_typescript": "verifies cited code",
}
MANUAL_PAGE = f"archlint-{VERSION}.data/data/share/man/man1/archlint.1"  # not installed among the packages
FOLDERS = {"archlint": "archlint", "checks": "archlint/checks", "schemas": "archlint/schemas"}

RISKY = """\
archlint: 1
as_of: 2026-11-15
system: {name: shop}
services:
  checkout:
    replicas: 2
    load: {peak: 1000/s}
    capacity: {concurrency: 10, service_time: 100ms}
"""


def names_to_install(sources: Path) -> set[str]:
    """Every file that git knows under the package's folders, by the name under which a wheel installs it."""
    return {
        f"{installed}/{file.relative_to(sources / folder).as_posix()}"
        for folder, installed in FOLDERS.items()
        for file in (sources / folder).rglob("*")
        if file.is_file()
    }


def names_in(wheel: Path) -> list[str]:
    with zipfile.ZipFile(wheel) as archive:
        return archive.namelist()


def size_of(path: Path) -> int:
    files = (path, *path.rglob("*"))
    return sum(file.stat().st_size for file in files if file.is_file() and not file.is_symlink())


def test_the_wheel_holds_exactly_the_files_of_the_package(wheel: Path) -> None:
    packed = {name for name in names_in(wheel) if ".dist-info/" not in name}
    assert sorted(packed) == sorted({MANUAL_PAGE, *names_to_install(wheel.parent / "sources")})


def test_a_checkout_without_symbolic_links_gives_the_same_wheel(wheel: Path, tmp_path: Path) -> None:
    sources = tmp_path / "sources"
    shutil.copytree(wheel.parent / "sources", sources, symlinks=True, ignore=shutil.ignore_patterns("fixtures"))
    for name in ("checks", "schemas"):  # as git writes a link on Windows
        (sources / "archlint" / name).unlink()
        (sources / "archlint" / name).write_text(f"../{name}", encoding="utf-8")
    command = [sys.executable, "-m", "pip", "wheel", "--quiet", "--no-deps", "--wheel-dir", tmp_path, sources]
    subprocess.run(command, check=True)
    assert sorted(names_in(tmp_path / wheel.name)) == sorted(names_in(wheel))


def test_the_wheel_brings_no_top_level_name_but_archlint(wheel: Path) -> None:
    tops = {name.split("/")[0] for name in names_in(wheel) if name != MANUAL_PAGE}
    (information,) = tops - {"archlint"}
    assert information.startswith("archlint-")
    assert information.endswith(".dist-info")


def test_the_wheel_brings_no_unlisted_heavy_dependency(environment: Environment) -> None:
    sizes = {path.name: size_of(path) for path in environment.site_packages.iterdir() if path.name != "archlint"}
    assert HEAVY_PACKAGES.keys() <= sizes.keys()
    for name, size in sizes.items():
        assert size <= (HEAVY_PACKAGE_BYTES if name in HEAVY_PACKAGES else LIGHT_PACKAGE_BYTES), name


def test_pages_have_bold_headings_without_any_extra(environment: Environment, tmp_path: Path) -> None:
    result = environment.run("explain", "LAW120", "--color", "always", cwd=tmp_path)
    assert "\n\x1b[1mHow to fix\x1b[0m\n  Run at least two" in result.stdout


def test_the_command_tells_its_version(environment: Environment, tmp_path: Path) -> None:
    result = environment.run("--version", cwd=tmp_path)
    assert result.returncode == 0, result.stderr
    assert "archlint" in result.stdout


def test_folders_called_checks_and_schemas_of_a_user_shadow_nothing(environment: Environment, tmp_path: Path) -> None:
    for name in ("checks", "schemas"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "__init__.py").write_text("raise RuntimeError('imported from a user')\n")
    (tmp_path / "archlint.yaml").write_text(RISKY)
    result = environment.run("check", "archlint.yaml", cwd=tmp_path)
    assert result.returncode == 1, result.stderr
    assert "LAW020" in result.stdout
    module = subprocess.run(
        [str(environment.python), "-m", "archlint", "check", "archlint.yaml"],
        cwd=tmp_path,
        capture_output=True,
        text=True,
        timeout=120,
    )
    assert (module.returncode, module.stdout) == (1, result.stdout), module.stderr
