"""Pasting the line of any question and running `--fix` gives the findings of `--set`, and loses nothing."""

import re
import shutil
from collections import Counter
from pathlib import Path

import pytest

from archlint.cli.main import main
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.manifest.pasted.answers import PLACEHOLDERS
from archlint.manifest.text.comments import all_comments
from archlint.manifest.text.reader import read
from archlint.manifest.text.short_forms import extendable
from archlint.manifest.text.tree import value_at
from archlint.testing import TODAY
from tests.support.trees import not_kept

ROOT = Path(__file__).parents[3]
FILE = Path("archlint.yaml")
SYSTEMS = [
    *sorted(ROOT.glob("fixtures/systems/*.archlint.yaml")),
    *sorted(ROOT.glob("fixtures/sound/*.archlint.yaml")),
    *(ROOT / "examples" / name for name in ("bookshop", "notes", "payments")),
]
SHARES = 8
"""Questions aren't known when tests are collected, so each case takes one share of them."""


@pytest.fixture(params=SYSTEMS, ids=lambda path: path.name.partition(".")[0])
def manifest(request, tmp_path, monkeypatch):
    """Copy a system to the current folder, and return the text of its manifest."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("ARCHLINT_TODAY", str(TODAY))
    Path(".git").mkdir()
    if request.param.is_dir():
        shutil.copytree(request.param, tmp_path, dirs_exist_ok=True)
    else:
        # Some fixtures end with data for other tests, which would swallow an indented line.
        FILE.write_bytes(request.param.read_bytes().partition(b"x-answers:")[0])
    if not FILE.exists():
        main(["init", "--live"])
    return FILE.read_text(encoding="utf-8")


def has_real_value(line):
    return line.partition(": ")[2] and PLACEHOLDERS.isdisjoint(re.findall(r"\w+", line))


def findings(*overrides):
    report = run(Request(TODAY, overrides=overrides))
    # `--fix` also removes the ignores that an answer leaves unused.
    kept = [finding for finding in report.findings if finding.code != "MAN014"]
    return Counter((finding.code, finding.severity, finding.path, bool(finding.suppressed)) for finding in kept)


def comments(document):
    return [comment.text for comment in all_comments(document) if "archlint: ignore" not in comment.text]


def assert_pasting_equals_set(manifest, lines, indent, capsys):
    FILE.write_bytes(manifest.encode())
    expected = findings(*(line.replace(": ", "=", 1) for line in lines))
    FILE.write_bytes((manifest + "".join(f"{indent}{line}\n" for line in lines)).encode())
    main(["check", "--fix", "--quiet", "--format", "full"])
    listed = capsys.readouterr().err
    assert findings() == expected, (lines, listed)
    # Without indentation, a whole section is already in place.
    assert listed.count("example") >= sum("." in line.partition(":")[0] for line in lines), (lines, listed)
    before = read(manifest.encode(), FILE.name)
    after = read(FILE.read_bytes(), FILE.name)
    assert not after.problems
    assert comments(after) == comments(before)
    for path, old in not_kept(before.data, after.data):
        new = value_at(after.data, path)
        if path[-1] == "technology":
            assert new.startswith(f"{old}@")
        else:
            assert extendable(path, old).items() <= new.items()


@pytest.mark.tier("ci", one_in=60)
@pytest.mark.parametrize("share", range(SHARES))
def test_each_question_alone(manifest, share, capsys):
    answers = [line for question in run(Request(TODAY)).questions for line in question.answer_lines]
    lines = sorted(filter(has_real_value, {f"{answer.route}: {answer.value}" for answer in answers}))
    for index, line in enumerate(lines[share::SHARES]):
        assert_pasting_equals_set(manifest, [line], "  " * (index % 3), capsys)


@pytest.mark.tier("ci", one_in=3)
def test_a_whole_screen(manifest, capsys):
    main(["check"])
    section = capsys.readouterr().out.partition("Missing information")[2]
    lines = list(filter(has_real_value, re.findall(r"^    (\S+: .+)", section, re.MULTILINE)))
    assert lines or not section
    assert_pasting_equals_set(manifest, lines, "    ", capsys)
