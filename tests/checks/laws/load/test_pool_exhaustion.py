"""The use of a pool: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing


def test_a_pool_counts_each_name_once() -> None:
    call = "{{to: y, access: {}, pool: {{size: 2, hold: 10ms, name: main}}}}"
    text = (
        "services: {x: {replicas: 1, load: {peak: 400/s}, calls: "
        f"[{call.format('read')}, {call.format('write')}]}}}}\ndatastores: {{y: {{}}}}"
    )
    (finding,) = found("LAW021", text)
    assert finding.path == "services.x.calls[y].pool.size"
    assert finding.exposure == pytest.approx(4.0)


@pytest.mark.parametrize(
    ("pool", "needs"), [("{hold: 5ms}", ("pool.size",)), ("{size: 4}", ("pool.hold",)), ("{size: 4, hold: 1ms}", None)]
)
def test_pools_name_what_would_decide(pool: str, needs: tuple[str, ...] | None) -> None:
    text = f"services: {{x: {{replicas: 1, load: {{peak: 9/s}}, calls: [{{to: y, pool: {pool}}}]}}}}"
    text += "\ndatastores: {y: {}}"
    assert found("LAW021", text) == []
    assert missing("LAW021", text) == ([] if needs is None else [needs])
