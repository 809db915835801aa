"""Stampedes on a cache: what the fixtures cannot say."""

from __future__ import annotations

from tests.support.checks.linting import found, missing


def test_stampedes_name_what_would_decide() -> None:
    text = "caches: {c: {backed_by: d, ttl: 1m, hottest_key: 9/s}}\ndatastores: {d: {}}"
    assert found("PRM111", text) == []
    assert missing("PRM111", text) == [("regeneration",)]
