"""docs/tutorial.md, followed by somebody who has nothing but Git and Python: every command, in its order."""

from __future__ import annotations

import os
import re
import subprocess
from pathlib import Path

import pytest

from tests.support.tutorial import BLOCK, PRINTS, ROOT, TUTORIAL, assert_output_is_shown, script

pytestmark = pytest.mark.tier("ci")

TEXT = TUTORIAL.read_text(encoding="utf-8")


def test_each_block_is_a_step_a_file_or_their_output() -> None:
    assert PRINTS.sub("", TEXT).count("\n```") == 2 * len(BLOCK.findall(TEXT))


def test_each_step_that_runs_archlint_shows_its_output() -> None:
    for step in BLOCK.finditer(TEXT):
        if step[1] != "file" and re.search(r"(?m)^(archlint|git commit) ", step[5]):
            assert PRINTS.match(TEXT, step.end() + 1), step[2]


@pytest.mark.needs("sh")
def test_the_tutorial_works(tmp_path: Path) -> None:
    foreign = re.compile("GIT_|PRE_COMMIT|ARCHLINT_(?!TODAY)|VIRTUAL_ENV|PYTHONPATH$|COLUMNS$")
    environment = {name: value for name, value in os.environ.items() if not foreign.match(name)}
    environment |= {
        "HERE": str(tmp_path), "ARCHLINT": str(ROOT), "HOME": str(tmp_path), "PRE_COMMIT_HOME": str(tmp_path / "hooks"),
        "PIP_COMPILE": "0",  # most of an installation is never imported
        **{f"GIT_{role}_{what}": value for role in ("AUTHOR", "COMMITTER")
           for what, value in (("NAME", "reader"), ("EMAIL", "reader@example.org"))},
    }  # fmt: skip
    keyboard, terminal = os.openpty()  # the reader has one, so the gate offers ignore comments
    result = subprocess.run(
        ["bash", "-c", "".join(script(TUTORIAL))], cwd=tmp_path, env=environment, timeout=900,
        stdin=terminal, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
    )  # fmt: skip
    os.close(terminal)
    os.close(keyboard)
    assert result.returncode == 0, result.stdout[-4000:]
    assert_output_is_shown(TUTORIAL, tmp_path)
