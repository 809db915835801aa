"""Retry amplification: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from tests.support.checks.linting import found, missing

R = "retries: {attempts: 3, on: [timeout], backoff: none}"


STORM = (
    "services: {{web: {{load: {{peak: {peak}/s}}, calls: [{{to: stock, access: read, timeout: 500ms, {call}}}]}}, "
    "stock: {{replicas: 10, {stock}}}}}"
)
CARRIES = "capacity: {per_replica: 100/s}, queue: "


@pytest.mark.parametrize(
    ("stock", "needs"),
    [
        ("queue: unbounded", ("capacity.per_replica",)),
        ("capacity: {per_replica: 100/s}", ("queue.depth", "queue.timeout")),
        (CARRIES + "{timeout: 9s}", ("queue.depth", "queue.timeout")),
    ],
)
def test_recovery_names_what_would_decide(stock: str, needs: tuple[str, ...]) -> None:
    text = STORM.format(peak=400, call=R, stock=stock)
    assert found("PRM083", text) == []
    assert missing("PRM083", text) == [needs]


@pytest.mark.parametrize(("depth", "severity"), [(9, []), (900, ["error"])])  # 90ms and 9s, against 500ms
def test_the_depth_of_a_queue_decides(depth: int, severity: list[str]) -> None:
    text = STORM.format(peak=400, call=R, stock=CARRIES + f"{{depth: {depth}}}")
    assert [f.severity.label for f in found("PRM083", text)] == severity
    assert missing("PRM083", text) == []


@pytest.mark.parametrize(("peak", "severity"), [(330, []), (334, ["error"]), (990, ["error"])])
def test_it_does_not_recover_from_capacity_over_tries_on(peak: int, severity: list[str]) -> None:
    text = STORM.format(peak=peak, call=R, stock=CARRIES + "unbounded")
    assert [f.severity.label for f in found("PRM083", text)] == severity


@pytest.mark.parametrize(("depth", "severity"), [(50, []), (51, ["warning"]), (100, ["warning"]), (101, ["error"])])
def test_the_queue_decides_between_recovery_chance_and_none(depth: int, severity: list[str]) -> None:
    text = STORM.format(peak=400, call=R, stock=CARRIES + f"{{depth: {depth}, timeout: 60s}}")
    assert [f.severity.label for f in found("PRM083", text)] == severity


def test_a_chain_of_retries_is_told_at_its_innermost_layer() -> None:
    calls = [f"s{i}: {{calls: [{{to: s{i + 1}, access: read, timeout: 1s, {R}}}]}}" for i in range(4)]
    text = f"services: {{{', '.join(calls)}, s4: {{}}}}"
    assert [(f.path, f.exposure) for f in found("PRM083", text)] == [("services.s3.calls[s4].retries.budget", 81 / 4)]
    assert found("PRM084", text) == []


def test_a_layer_with_a_budget_is_not_the_one_to_change() -> None:
    inner = R.replace("backoff", "budget: 100%, backoff")
    text = (
        f"services: {{a: {{calls: [{{to: b, access: read, timeout: 1s, {R}}}]}}, "
        f"b: {{calls: [{{to: c, access: read, timeout: 1s, {inner}}}]}}, c: {{}}}}"
    )
    assert [f.path for f in found("PRM083", text)] == ["services.a.calls[b].retries.budget"]


def test_the_budget_is_told_where_the_storm_does_no_harm() -> None:
    call = R.replace("attempts: 3", "attempts: 6")
    text = STORM.format(peak=400, call=call, stock=CARRIES + "{depth: 40, timeout: 100ms}")
    assert found("PRM083", text) == []
    assert [f.severity.label for f in found("PRM084", text, "strict")] == ["warning"]
    assert [f.severity.label for f in found("PRM084", text)] == ["info"]
    assert found("PRM084", text, "starter") == []


def test_endless_retries_are_told_as_endless() -> None:
    call = "retries: {attempts: unlimited, on: [timeout], backoff: none}"
    text = STORM.format(peak=400, call=call, stock=CARRIES + "unbounded")
    assert [f.severity.label for f in found("PRM082", text)] == ["error"]
    assert [found(code, text) for code in ("PRM083", "PRM084")] == [[], []]
