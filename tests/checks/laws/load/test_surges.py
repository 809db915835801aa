"""Waits and surges: what the fixtures cannot say."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, found


def test_waits_at_one_replica_and_over_all_are_told_once() -> None:
    text = (
        "services: {x: {replicas: 2, load: {peak: 37/s}, capacity: {concurrency: 2, service_time: 100ms}, "
        "slo: {latency_p99: 400ms}}}"
    )
    assert [f.severity.label for f in found("LAW131", text)] == ["error"]
    assert found("LAW130", text) == []
    apart = text.replace("replicas: 2", "replicas: 3").replace("400ms", "300ms")
    assert [len(found(code, apart)) for code in ("LAW131", "LAW130")] == [0, 1]


def test_overload_is_told_as_overload() -> None:
    text = (
        "services: {x: {replicas: 1, load: {peak: 37/s}, capacity: {concurrency: 2, service_time: 100ms}, "
        "slo: {latency_p99: 400ms}}}"
    )
    assert found("LAW131", text) == []
    assert [f.severity.label for f in found("LAW020", text)] == ["error"]


@pytest.mark.parametrize(
    ("body", "needs"),
    [
        ("services: {x: {load: {peak: 9/s}, capacity: {per_replica: 9/s}}}", ("replicas",)),
        ("services: {x: {replicas: 2, load: {peak: 9/s}}}", ("capacity.per_replica",)),
        ("services: {x: {replicas: 2, capacity: {per_replica: 9/s}}}", ("load.peak",)),
        ("datastores: {x: {load: {reads: 9/s, writes: 0/s}}}", ("capacity.reads",)),
    ],
)
def test_surges_name_what_would_decide(body: str, needs: tuple[str, ...]) -> None:
    report = lint("archlint: 1\nsystem: {name: shop, surge: 2x}\n" + body)
    assert [f for f in report.findings if f.code == "LAW135"] == []
    assert [tuple(g.needs) for g in report.not_evaluated if g.code == "LAW135"] == [needs]


def test_flows_are_weighed_by_their_peaks() -> None:
    """300/s that triple and 100/s that do not are 1,000/s."""
    text = (
        "services: {{x: {{replicas: {}, load: {{peak: 400/s}}, capacity: {{per_replica: 100/s}}}}}}\n"
        "flows: {{a: {{entry: x, peak: 300/s, surge: 3x}}, b: {{entry: x, peak: 100/s}}}}"
    )
    assert len(found("LAW135", text.format(9))) == 1
    assert found("LAW135", text.format(10)) == []


def test_overload_without_a_surge_is_not_a_surge() -> None:
    text = "services: {x: {replicas: 2, load: {peak: 400/s}, capacity: {per_replica: 100/s}}}"
    report = lint("archlint: 1\nsystem: {name: shop, surge: 2x}\n" + text)
    assert [f.code for f in report.findings if f.code in ("LAW130", "LAW135")] == ["LAW130"]


@pytest.mark.parametrize(("replicas", "peak"), [(2, 37), (1, 37), (1, 10**15 - 1)])
def test_waits_stay_within_the_most_servers_of_the_formula(replicas: int, peak: int) -> None:
    text = (
        f"services: {{x: {{replicas: {replicas}, load: {{peak: {peak}/s}}, "
        "capacity: {concurrency: 1000000000000000, service_time: 1s}, slo: {latency_p99: 2s}}}"
    )
    report = lint(HEAD + text, select=("LAW131",))
    assert not report.faults
    assert not report.findings


@pytest.mark.parametrize(("technology", "exposure"), [("dynamodb", 1.2), ("postgresql", 2.1)])
def test_reads_and_writes_add_up_in_a_surge_only_if_they_share_capacity(technology, exposure):
    text = f"""
flows: {{buy: {{entry: api, peak: 120/s, surge: 3x}}}}
services: {{api: {{calls: [{{to: db, access: read}}, {{to: db, access: write}}]}}}}
datastores: {{db: {{technology: {technology}, capacity: {{reads: 400/s, writes: 300/s}}}}}}
"""
    (finding,) = found("LAW135", text)
    assert finding.path == "datastores.db.capacity.writes"
    assert finding.exposure == pytest.approx(exposure)


@pytest.mark.parametrize("limit", ["rate_limit: 200/s", "capacity: {rate: 200/s}"])
def test_a_vendor_rejects_the_excess_of_a_surge(limit):
    text = f"""
flows: {{buy: {{entry: api, peak: 100/s, surge: 3x}}}}
services: {{api: {{calls: [{{to: bank}}]}}}}
externals: {{bank: {{{limit}}}}}
"""
    assert [finding.severity.label for finding in found("LAW135", text)] == ["warning"]
