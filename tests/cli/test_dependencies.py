"""A library that does not load is named with its reason, and is not called a defect of archlint."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.cli.dependencies import broken_dependency

pytestmark = pytest.mark.tier("ci")

BOOKSHOP = Path(__file__).resolve().parents[2] / "examples" / "bookshop"


@pytest.mark.parametrize(
    ("package", "code", "reason"),
    [
        ("yaml", "raise ImportError('libyaml-0.so.2: cannot open')", "libyaml-0.so.2: cannot open"),
        ("tree_sitter_hcl", "raise OSError('wrong ELF class')", "OSError: wrong ELF class"),
        ("gotpl", "import a_part_of_it", "No module named 'a_part_of_it'"),
    ],
)
def test_the_library_and_the_reason_are_named(package: str, code: str, reason: str, tmp_path: Path) -> None:
    (tmp_path / f"{package}.py").write_text(code, encoding="utf-8")
    command = [sys.executable, "-m", "archlint", "check", str(BOOKSHOP)]
    run = subprocess.run(command, env=os.environ | {"PYTHONPATH": str(tmp_path)}, capture_output=True, text=True)
    assert run.returncode == 2, run.stderr
    assert f"failed to import the Python package `{package}`" in run.stderr
    assert reason in run.stderr
    assert "a bug in archlint" not in run.stderr


def test_a_package_that_is_not_installed_is_named() -> None:
    assert "failed to import the Python package `yaml`" in str(
        broken_dependency(ModuleNotFoundError("No module", name="yaml.cyaml"))
    )


@pytest.mark.parametrize("error", [ModuleNotFoundError("No module", name="archlint.gone"), KeyError("a")])
def test_a_fault_of_archlint_is_no_broken_library(error: Exception) -> None:
    assert broken_dependency(error) is None
