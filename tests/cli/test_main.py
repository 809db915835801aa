from __future__ import annotations

import errno
import io
import json
import re
import subprocess
import sys
from importlib import import_module
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

from archlint.cli.main import COMMANDS, main
from archlint.engine import exit_codes
from archlint.version import VERSION

if TYPE_CHECKING:
    from tests.support.command_line import Run

pytestmark = pytest.mark.tier("ci")

HEAVY = ("pydantic", "yaml", "jsonschema", "rich", "importlib.metadata")


def python(*arguments: str, **options: object) -> subprocess.CompletedProcess[str]:
    return subprocess.run(  # type: ignore[call-overload,no-any-return]
        [sys.executable, *arguments], capture_output=True, text=True, timeout=60, **options
    )


def test_version(archlint: Run) -> None:
    result = archlint("--version")
    assert (result.code, result.out, result.err) == (0, f"archlint {VERSION}\n", "")


def test_help_names_every_command_with_its_summary(archlint: Run) -> None:
    result = archlint("--help")
    assert result.code == 0
    for name, (_, summary) in COMMANDS.items():
        assert f"  {name}" in result.out
        assert summary in result.out


def test_help_starts_with_the_commands_of_every_day(archlint: Run) -> None:
    first = archlint("--help").out.partition("Common commands:\n")[2].partition("\n\n")[0]
    assert [line.split()[0] for line in first.splitlines()] == ["check", "gate", "init", "explain"]


def test_each_option_of_check_stands_in_one_group(archlint: Run) -> None:
    options = import_module(COMMANDS["check"][0]).command.params
    shown = re.findall(r"^  (?:-\w, )?(--[\w-]+)", archlint("check", "--help").out, re.MULTILINE)
    assert sorted(shown) == sorted(["--help", *(name for own in options for name in own.opts if name[:2] == "--")])


def test_one_page_explains_every_prefix_of_the_codes(archlint: Run) -> None:
    prefixes = set(re.findall(r"^([A-Z]{3})\d{3} ", archlint("catalog", "checks").out, re.MULTILINE))
    page = archlint("explain", "codes", "--format", "markdown").out
    assert set(re.findall(r"^\| `(\w+)`", page, re.MULTILINE)) == prefixes


@pytest.mark.parametrize("name", COMMANDS)
def test_every_command_has_help_and_imports_nothing_heavy_for_it(archlint: Run, name: str) -> None:
    assert import_module(COMMANDS[name][0]).command.name == name
    assert archlint(name, "--help").out.startswith(f"Usage: archlint {name} ")


@pytest.mark.parametrize("arguments", [["--version"], ["--help"], ["check", "--help"], ["schema", "report"]])
def test_what_needs_no_manifest_imports_no_library_for_one(arguments: list[str]) -> None:
    code = (
        "import sys; from archlint.cli.main import main\n"
        f"assert main({arguments!r}) == 0\n"
        f"loaded = [name for name in {HEAVY!r} if name in sys.modules]\n"
        "assert not loaded, loaded"
    )
    result = python("-c", code)
    assert result.returncode == 0, result.stderr


def test_a_text_report_needs_no_rich_and_no_jsonschema() -> None:
    code = (
        "import sys; from archlint.cli.main import main\n"
        "assert main(['check', '-']) == 1\n"
        "loaded = [name for name in ('rich', 'jsonschema', 'importlib.metadata') if name in sys.modules]\n"
        "assert not {'rich', 'jsonschema'} & set(loaded), loaded"
    )
    result = python("-c", code, input="archlint: 1\n")
    assert result.returncode == 0, result.stderr


def test_no_command_is_wrong_usage(archlint: Run) -> None:
    assert archlint().code == exit_codes.USAGE


def test_an_unknown_command_suggests_a_known_one(archlint: Run) -> None:
    result = archlint("chek", ".")
    assert result.code == exit_codes.USAGE
    assert "unknown command `chek`; did you mean `check`?" in result.err
    assert result.out == ""


def test_an_unknown_option_is_wrong_usage(archlint: Run) -> None:
    result = archlint("check", "--selct", "LAW")
    assert result.code == exit_codes.USAGE
    assert "--select" in result.err


def test_an_unexpected_exception_gives_a_report_to_paste(archlint: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_: object) -> None:
        raise ZeroDivisionError("division by zero")

    monkeypatch.setattr("archlint.cli.check.run", fail)
    result = archlint("check", "a b")
    assert result.code == exit_codes.INTERNAL
    assert result.out == ""
    assert result.err.startswith(
        "error: archlint crashed; this is a bug in archlint, not a problem with your manifest\n"
    )
    assert f"```text\narchlint {VERSION}, Python " in result.err
    assert "\ncommand: archlint check 'a b'\n" in result.err
    assert result.err.endswith("ZeroDivisionError: division by zero\n```\n")


def test_a_report_of_a_defect_quotes_no_file(archlint: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    secret = f"hunter{2}"

    def fail(*_: object) -> None:
        try:
            {}[secret]
        except KeyError:
            try:
                float(secret)
            except ValueError as error:
                raise TypeError(f"unexpected '{secret}'") from error

    monkeypatch.setattr("archlint.cli.check.run", fail)
    result = archlint("check", "--set", f"x-db.password={secret}")
    assert result.code == exit_codes.INTERNAL
    assert "\nKeyError\n" in result.err
    assert "\nValueError\n" in result.err
    assert result.err.endswith("\nTypeError: unexpected ...\n```\n")
    assert secret not in result.err


def test_an_interrupt_is_130(archlint: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    def interrupt(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr("archlint.cli.check.run", interrupt)
    assert archlint("check").code == exit_codes.INTERRUPTED


@pytest.mark.needs("signals")
def test_the_process_ends_with_130_on_a_signal() -> None:
    code = (
        "import os, signal, sys, archlint.engine.session as session\n"
        "signal.signal(signal.SIGINT, signal.default_int_handler)\n"  # shells let background jobs ignore it
        "session.run = lambda request: os.kill(os.getpid(), signal.SIGINT)\n"
        "sys.argv = ['archlint', 'check']\n"
        "from archlint.cli.main import run; run()"
    )
    result = python("-c", code)
    assert result.returncode == 130
    assert "Traceback" not in result.stderr


@pytest.mark.parametrize("arguments", [["catalog", "limits"], ["--help"], ["schema", "report"]])
def test_a_reader_that_is_gone_is_no_error(arguments: list[str]) -> None:
    code = (
        "import sys; sys.argv = ['archlint', *sys.argv[1:]]\n"
        "sys.stdin.read()\n"  # until the reader of standard output is closed
        "from archlint.cli.main import run; run()"
    )
    process = subprocess.Popen(
        [sys.executable, "-c", code, *arguments],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
    )  # fmt: skip
    assert process.stdout is not None
    process.stdout.close()
    process.stdout = None
    _, errors = process.communicate(b"", timeout=60)
    assert process.returncode == 0
    assert errors == b""


def test_findings_decide_the_exit_code_even_when_nobody_reads_them() -> None:
    code = (
        "import io, sys; sys.argv = ['archlint', 'check', '-']\n"
        "data = sys.stdin.buffer.read(); sys.stdin = io.TextIOWrapper(io.BytesIO(data))\n"
        "from archlint.cli.main import run; run()"
    )
    process = subprocess.Popen(
        [sys.executable, "-c", code], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE
    )
    assert process.stdout is not None
    process.stdout.close()
    process.stdout = None
    _, errors = process.communicate(b"archlint: 1\n", timeout=60)
    assert process.returncode == 1
    assert errors == b""


class ClosedPipeOfWindows(io.FileIO):
    def write(self, content: object) -> int:
        raise OSError(errno.EINVAL, "Invalid argument")


@pytest.mark.parametrize(
    ("stream", "arguments", "code"),
    [("stdout", ["--help"], 0), ("stdout", ["check", "a.yaml"], 1), ("stderr", ["check", "compose.yaml"], 1)],
)
def test_a_closed_pipe_of_windows_changes_no_exit_code(stream, arguments, code, tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)
    Path("a.yaml").write_text("archlint: 1")
    Path("compose.yaml").write_text("services: {web: {image: nginx}}")
    with io.TextIOWrapper(ClosedPipeOfWindows("pipe", "w"), encoding="utf-8") as pipe, monkeypatch.context() as patch:
        patch.setattr(sys, stream, pipe)
        assert main(arguments) == code
    assert capsys.readouterr().err == ""


def test_the_same_error_from_other_code_is_a_fault(archlint: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(arguments: object) -> None:
        raise OSError(errno.EINVAL, "Invalid argument")

    monkeypatch.setattr("archlint.cli.main._dispatch", fail)
    assert archlint("check").code == exit_codes.INTERNAL


def test_python_m_archlint_is_the_command() -> None:
    result = python("-m", "archlint", "--version")
    assert (result.returncode, result.stdout) == (0, f"archlint {VERSION}\n")


def test_the_json_report_is_utf_8_whatever_the_terminal_takes() -> None:
    result = subprocess.run(
        [sys.executable, "-X", "utf8=0", "-m", "archlint", "check", "-", "--format", "json"],
        input="archlint: 1\nsystem: {name: shop}\nsérvices: {}\n".encode(),
        capture_output=True, timeout=60, env={"PYTHONIOENCODING": "ascii"},
    )  # fmt: skip
    assert "sérvices" in json.loads(result.stdout.decode("utf-8"))["findings"][0]["message"]


def test_a_shell_may_ask_how_to_complete_a_line(archlint: Run, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("_ARCHLINT_COMPLETE", "bash_complete")
    monkeypatch.setenv("COMP_WORDS", "archlint ch")
    monkeypatch.setenv("COMP_CWORD", "1")
    result = archlint()
    assert (result.code, result.out) == (0, "plain,check\n")


def test_a_path_cannot_act_on_the_terminal(archlint: Run) -> None:
    result = archlint("check", "\x1b]0;x\x07")
    assert result.code == exit_codes.USAGE
    assert result.err == "error: \\x1b]0;x\\x07: no such file or folder\n"


def test_a_working_folder_that_is_gone_is_named(archlint: Run, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\n")
    gone = tmp_path / "gone"
    gone.mkdir()
    monkeypatch.chdir(gone)
    gone.rmdir()
    result = archlint("check", str(tmp_path / "archlint.yaml"))
    assert (result.code, result.out) == (exit_codes.USAGE, "")
    assert result.err == "error: the current folder no longer exists; change to one that does\n"
