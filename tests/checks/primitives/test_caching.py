"""What the fixtures of caches cannot say."""

from __future__ import annotations

import pytest

from archlint.testing import lint
from tests.support.checks.linting import HEAD, needs_of, of


def cached(cache: str, store: str) -> str:
    return HEAD + f"caches:\n  prices: {{backed_by: db, {cache}}}\ndatastores:\n  db: {{{store}}}\n"


WARM = "nodes: 4, replication: none, hit_ratio: 95%, load: {reads: 2000/s}"


@pytest.mark.parametrize(
    ("cache", "store", "needs"),
    [
        ("nodes: 3", "capacity: {reads: 500/s}", [("hit_ratio", "load.reads")]),
        ("hit_ratio: 90%", "nodes: 1", [("datastores.*.capacity.reads", "load.reads")]),
        (WARM, "capacity: {reads: 2500/s}", []),
    ],
)
def test_a_cache_whose_loss_cannot_be_computed_is_not_passed(
    cache: str, store: str, needs: list[tuple[str, ...]]
) -> None:
    assert needs_of(lint(cached(cache, store)), "PRM112") == needs


def test_misses_alone_decide_where_the_store_states_no_load() -> None:
    """The store derives its reads from the misses: 100/s of them, and 475/s more when a node is lost."""
    (found,) = of(lint(cached(WARM, "capacity: {reads: 500/s}")), "PRM112")
    assert found.severity.label == "error"
    assert found.exposure == pytest.approx(1.15)


@pytest.mark.parametrize(("capacity", "severities"), [(2000, []), (1999, ["warning"])])
def test_an_empty_cache_sends_on_all_its_reads_whatever_the_hit_ratio(capacity: int, severities: list[str]) -> None:
    report = lint(cached("nodes: 2, load: {reads: 2000/s}", f"capacity: {{reads: {capacity}/s}}"))
    assert [f.severity.label for f in of(report, "PRM112")] == severities
    assert needs_of(report, "PRM112") == ([] if severities else [("hit_ratio",)])


@pytest.mark.parametrize(
    ("capacity", "severities"),
    [(574, ["error"]), (575, ["warning"]), (1999, ["warning"]), (2000, [])],
)
def test_the_capacities_that_clear_are_exact(capacity: int, severities: list[str]) -> None:
    found = of(lint(cached(WARM, f"load: {{reads: 100/s}}, capacity: {{reads: {capacity}/s}}")), "PRM112")
    assert [f.severity.label for f in found] == severities
    assert all(row.value in ("575/s", "2000/s") for f in found for row in f.clears_when)


def test_two_caches_before_one_store_are_two_findings() -> None:
    text = cached(WARM, "load: {reads: 100/s}, capacity: {reads: 300/s}")
    text = text.replace("datastores:", f"  stocks: {{backed_by: db, {WARM}}}\ndatastores:")
    found = of(lint(text), "PRM112")
    assert len({f.fingerprint for f in found}) == 2


@pytest.mark.parametrize(
    ("failover", "severity"),
    [("failover: {automatic: true}", None), ("failover: {automatic: false}", "warning"), ("mode: cluster", "warning")],
)
def test_copies_survive_only_with_a_failover_that_acts_alone(failover: str, severity: str | None) -> None:
    cache = WARM.replace("replication: none", "replication: {factor: 2}") + f", zones: [a, b], {failover}"
    found = of(lint(cached(cache, "load: {reads: 100/s}, capacity: {reads: 600/s}")), "PRM112")
    by_a_loss = [f.severity.label for f in found if "flush" not in f.message]
    assert by_a_loss == ([] if severity is None else [severity])


@pytest.mark.parametrize(("profile", "severities"), [("starter", []), ("standard", []), ("strict", ["warning"])])
def test_profiles_weigh_a_missing_ttl(profile: str, severities: list[str]) -> None:
    report = lint(cached("strategy: aside", ""), profile=profile)
    assert [f.severity.label for f in of(report, "PRM110")] == severities


@pytest.mark.parametrize(("key", "is_enough"), [("{name: id}", True), ("{name: id, hottest: 20%}", False)])
def test_more_capacity_clears_a_cold_cache_only_without_a_full_hot_shard(key: str, is_enough: bool) -> None:
    # A shard serves 1k/s. The hot one gets 20% + 80% / 16 of the reads, so it is full at 4k/s.
    store = f"shards: 16, partition_key: {key}, capacity: {{reads: 16k/s}}, load: {{reads: 2400/s}}"
    (finding,) = of(lint(cached("hit_ratio: 90%, load: {reads: 24k/s}", store)), "PRM112")
    assert finding.path == "datastores.db.capacity.reads"
    assert [clear.value for clear in finding.clears_when] == (["24000/s"] if is_enough else [])
    assert bool(finding.alternatives[-1].edits) is is_enough
    assert ("of 4k/s" in finding.remedy) is not is_enough
