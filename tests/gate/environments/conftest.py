"""Runs the hook and records which environments it drafts."""

from __future__ import annotations

import pytest

from archlint.engine.live import comparable
from tests.support.gate.environments import HOOK


@pytest.fixture
def hook(archlint, monkeypatch):
    """Gives the exit code, and the additional environments that were drafted. `hook.result` has the output."""
    drafted = set()
    original = comparable.import_sources

    def noting(asked, **options):
        drafted.add(options["choice"].production)
        return original(asked, **options)

    monkeypatch.setattr(comparable, "import_sources", noting)

    def run(*options: str) -> tuple[int, list[str]]:
        drafted.clear()
        run.result = archlint(*HOOK, *options)
        return run.result.code, sorted(drafted - {""})

    return run
