"""A process that skips the freeing of memory behaves like one that doesn't."""

from __future__ import annotations

import gc
import subprocess
import sys
from pathlib import Path

import pytest

from archlint.common.process import without_garbage_collection

MANIFEST = Path(__file__).parents[2] / "fixtures" / "systems" / "payments-risky.archlint.yaml"
CHECK = ["check", str(MANIFEST), "--format", "json", "--today", "2026-11-20"]


def python(script: str, *arguments: str) -> tuple[int, str, str]:
    run = subprocess.run([sys.executable, "-c", script, *arguments], capture_output=True, text=True)
    return run.returncode, run.stdout, run.stderr


@pytest.mark.tier("ci")
def test_a_process_that_frees_nothing_gives_the_same_output_and_exit_code() -> None:
    arguments = [*CHECK, "--fail-on", "info"]
    plain = python("import sys; from archlint.cli.main import main; sys.exit(main(sys.argv[1:]))", *arguments)
    assert (plain[0], plain[2]) == (1, "")
    assert python("from archlint.cli.main import run; run()", *arguments) == plain


def test_the_collector_is_left_as_it_was() -> None:
    assert gc.isenabled()
    with without_garbage_collection():
        with without_garbage_collection():
            assert not gc.isenabled()
        assert not gc.isenabled()
    assert gc.isenabled()
