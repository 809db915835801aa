"""How the CEL library is imported. Each test needs a process that has not imported it yet."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

pytestmark = pytest.mark.tier("ci")

COMPILE = """\
import sys
from archlint.engine.rule_files.expressions import compile_expression
program = compile_expression("1 + 1", {}).program
"""


def output_after_compiling(code: str, folder: Path) -> str:
    result = subprocess.run([sys.executable, "-c", COMPILE + code], cwd=folder, capture_output=True, text=True)
    assert result.returncode == 0, result.stderr
    return result.stdout.strip()


def test_a_rule_does_not_load_the_command_line_of_the_library(tmp_path: Path) -> None:
    code = "print(program.execute({}), sys.modules.keys() & {'cel.cli', 'prompt_toolkit', 'rich', 'typer'})"
    assert output_after_compiling(code, tmp_path) == "2 set()"


@pytest.mark.parametrize("statement", ["from cel import cli", "import cel.cli as cli"])
def test_a_plugin_still_gets_the_command_line(statement: str, tmp_path: Path) -> None:
    assert output_after_compiling(f"{statement}; print(cli.__file__)", tmp_path).endswith("cli.py")


@pytest.mark.parametrize("source", ["from .cli import compile", "from . import cli\ncompile = cli.compile"])
def test_a_version_of_the_library_that_needs_its_command_line_works(source: str, tmp_path: Path) -> None:
    (tmp_path / "cel").mkdir()
    (tmp_path / "cel" / "__init__.py").write_text(source, encoding="utf-8")
    (tmp_path / "cel" / "cli.py").write_text("def compile(source): return 'compiled'", encoding="utf-8")
    assert output_after_compiling("print(program)", tmp_path) == "compiled"
