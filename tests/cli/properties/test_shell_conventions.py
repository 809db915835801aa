"""What people expect of any tool at a shell: patterns in quotes, --quiet, completion, a sign of life, a manual page."""

from __future__ import annotations

import io
import runpy
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from archlint.cli.main import main
from archlint.cli.progress import progress
from archlint.importers.selection.files import Files

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).resolve().parents[3]
CLEAN = "archlint: 1\nsystem: {name: shop}\n"
RISKY = """
archlint: 1
system: {name: risky}
services:
  api: {calls: [{to: pay, access: write, timeout: 1s, retries: 3, idempotency: none}]}
  pay: {}
"""


@pytest.fixture
def systems(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    for name, text in (("clean", CLEAN), ("risky", RISKY)):
        (tmp_path / "services" / name).mkdir(parents=True)
        (tmp_path / "services" / name / "archlint.yaml").write_text(text)
    (tmp_path / "services" / "README.md").write_text("no manifest")
    monkeypatch.chdir(tmp_path)
    return tmp_path


@pytest.mark.parametrize("pattern", ["services/*", "services/**", "services/r*/archlint.y?ml", "**/risky"])
def test_a_pattern_in_quotes_means_its_files(pattern: str, systems: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", pattern]) == 1
    assert "PRM070" in capsys.readouterr().out


def test_a_pattern_without_a_match_is_said(systems: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "service/*"]) == 2
    assert "service/*: no matching file or folder" in capsys.readouterr().err


def test_a_file_may_be_named_like_a_pattern(systems: Path, capsys: pytest.CaptureFixture[str]) -> None:
    (systems / "[a].archlint.yaml").write_text(CLEAN)
    assert main(["check", "[a].archlint.yaml"]) == 0


@pytest.mark.parametrize("format", ["text", "full", "concise", "grouped"])
def test_quiet_prints_findings_only(format: str, systems: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "-q", "--format", format, "services/clean"]) == 0
    assert capsys.readouterr() == ("", "")
    assert main(["check", "-q", "--format", format, "services/risky"]) == 1
    said = capsys.readouterr().out
    assert "PRM070" in said
    assert "Not checked" not in said
    assert "Failed" not in said
    assert "Missing information" not in said
    assert "--show-unknown" not in said


def test_an_output_that_is_a_format_is_asked_about(systems: Path, capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["check", "-o", "sarif"]) == 2
    assert "use `--format sarif` or `-o sarif=FILE`" in " ".join(capsys.readouterr().err.split())
    assert not (systems / "sarif").exists()


@pytest.mark.parametrize(
    ("words", "expected"),
    [
        ("archlint check --select LAW02", "plain,LAW020"),
        ("archlint check --ignore PRM070,law02", "plain,PRM070,LAW020"),
        ("archlint explain dynamo", "plain,dynamodb"),
        ("archlint headr", "plain,headroom"),
    ],
)
def test_a_shell_completes(
    words: str, expected: str, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setenv("_ARCHLINT_COMPLETE", "bash_complete")
    monkeypatch.setenv("COMP_WORDS", words)
    monkeypatch.setenv("COMP_CWORD", str(len(words.split()) - 1))
    main([])
    assert expected in capsys.readouterr().out.splitlines()


class Terminal(io.StringIO):
    def isatty(self) -> bool:
        return True


@pytest.mark.parametrize(("stream", "shows"), [(Terminal, True), (io.StringIO, False)])
def test_a_long_run_shows_that_it_lives(
    stream: Callable[[], Any], shows: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("sys.stderr", terminal := stream())
    monkeypatch.setattr("archlint.cli.progress.QUIET", 0.01)
    monkeypatch.setenv("TERM", "xterm")
    with progress("checking"):
        until = time.monotonic() + 10
        while shows and not terminal.getvalue() and time.monotonic() < until:
            time.sleep(0.01)
    assert terminal.getvalue().startswith("\rchecking, 1s") is shows
    assert terminal.getvalue().endswith("\r\x1b[K") is shows


def test_a_long_run_names_the_file_that_it_reads(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    monkeypatch.setattr("archlint.cli.progress.QUIET", 0.01)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setenv("COLUMNS", "40")
    (file := tmp_path / "values-of-production.yaml").write_text("a: 1")
    with progress("checking"):
        Files().open(file)
        until = time.monotonic() + 10
        while "reading" not in terminal.getvalue() and time.monotonic() < until:
            time.sleep(0.01)
    assert "\rreading ...ues-of-production.yaml, " in terminal.getvalue()


def test_a_long_run_shows_its_step_in_place_of_the_file(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("sys.stderr", terminal := Terminal())
    monkeypatch.setattr("archlint.cli.progress.QUIET", 0.01)
    monkeypatch.setenv("TERM", "xterm")
    monkeypatch.setattr("archlint.files.activity.Activity.step", "comparing production 2 of 3")
    with progress("checking"):
        monkeypatch.setattr("archlint.files.activity.Activity.file", "values.yaml")
        until = time.monotonic() + 10
        while terminal.getvalue().count("\r") < 2 and time.monotonic() < until:
            time.sleep(0.01)
    assert "\rcomparing production 2 of 3, 2s" in terminal.getvalue()
    assert "reading" not in terminal.getvalue()


def test_the_manual_page_is_that_of_today() -> None:
    tool = runpy.run_path(str(ROOT / "tools" / "manual_page.py"))
    assert (ROOT / "share" / "archlint.1").read_text(encoding="utf-8") == tool["manual_page"](), "run `make schemas`"
