"""The Fix for too many connections offers only what can work, and following it removes the finding."""

from __future__ import annotations

import re

import pytest

from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import WARNING
from archlint.testing import TODAY

HEAD = "archlint: 1\nsystem: {name: shop}\n"
POOLER = "Put a connection pooler"


def system(web: str, pool: str, store: str = "technology: postgresql") -> str:
    """The store accepts 100 connections."""
    return (
        f"{HEAD}services: {{web: {{{web}, calls: [{{to: db, access: read, pool: {pool}}}]}}}}\n"
        f"datastores: {{db: {{{store}, connections: {{max: 100, reserve: 0}}}}}}\n"
    )


def remedies(text: str, *codes: str) -> list[str]:
    report = run(Request(today=TODAY, paths=("-",), stdin=text.encode(), select=codes, tries_fixes=True))
    assert not report.faults
    return [finding.remedy for finding in report.findings if finding.severity >= WARNING]


THREADS = "replicas: 20, capacity: {concurrency: %d}"
SCALED = "replicas: {min: 2, max: 50}, load: {peak: %s}, capacity: {concurrency: 10, per_replica: 100/s}"
CASES = {
    "room above the threads": (
        system(THREADS % 4, "{size: 10}"),
        r"^Lower `pool.size` to 4 on the call from 'web' to 'db'\. Or put",
    ),
    "none above the threads": (system(THREADS % 6, "{size: 10}"), rf"^{POOLER}.* Or raise `connections.max` to 250"),
    "threads of a process": (system(f"{THREADS % 4}, processes: 2", "{size: 10}"), r"^Lower `pool.size` to 2 on "),
    "pool of one": (
        system("replicas: {max: 1000}", "{size: 1}"),
        "^Lower `replicas.max` on 'web' to 99,.* Or put a connection pooler",
    ),
    # 1,000/s x 90ms are 90 connections in use: 100 leave no headroom.
    "needed by the load": (system("replicas: 20, load: {peak: 1k/s}", "{size: 10, hold: 90ms}"), f"^{POOLER}"),
    "fewer replicas serve the peak": (system(SCALED % "600/s", "{size: 10}"), "`replicas.max` on 'web' to 9,"),
    "fewer replicas are too few": (
        system(SCALED % "900/s", "{size: 10}"),
        rf"^{POOLER}.* to the calls\. Caution: .* first\.$",
    ),
    "threads already share the pool": (
        system(THREADS % 200, "{size: 40}").replace("20,", "12,"),
        "^Lower `pool.size` to 8 ",
    ),
    "no pooler for it": (
        system(THREADS % 6, "{size: 10}", "technology: mongodb"),
        r"^Raise `connections.max` [^.]*\.$",
    ),
    "no pool": (system(f"{THREADS % 6}, load: {{peak: 10/s}}", "none"), "^Set a `pool.size` on each caller"),
}


@pytest.mark.parametrize(("text", "expected"), CASES.values(), ids=list(CASES))
def test_the_fix_offers_what_can_work(text: str, expected: str) -> None:
    (remedy,) = remedies(text, "LAW022")
    assert re.search(expected, remedy), remedy


def test_the_pooler_that_a_fix_spells_out_leaves_no_warning() -> None:
    text = system(THREADS % 6, "{size: 10}")
    (remedy,) = remedies(text, "LAW022")
    pooler, through = re.findall(r"`((?:pooler|through): [^`]+)`", remedy)
    followed = text.replace("to: db,", f"to: db, {through},") + f"networks: {{{pooler}}}\n"
    assert remedies(followed) == []


def test_more_replicas_name_the_pool_though_another_fix_adds_shards() -> None:
    web = "replicas: 4, load: {peak: 600/s}, capacity: {per_replica: 100/s}"
    store = "nodes: 2, replication: {mode: sync}, load: {writes: 900/s}, capacity: {writes: 100/s}"
    more_replicas, more_shards = remedies(system(web, "{size: 20}", store), "LAW130", "LAW041")
    # 600/s at 70% of 100/s need 9 replicas, and 100 connections give each 11.
    assert more_replicas == (
        "Run 9 replicas of 'web'. To stay within the connection limit, also lower `pool.size` to 11 "
        "on the call from 'web' to 'db' (LAW022)."
    )
    assert "`shards`" in more_shards


@pytest.mark.parametrize(("zones", "count"), [("[a]", 9), ("[a, b]", 14), ("[a, b, c]", 11)])  # 7 remain for 600/s
def test_the_advised_replicas_also_serve_the_peak_without_one_zone(zones: str, count: int) -> None:
    text = f"{HEAD}services: {{web: {{replicas: 4, zones: {zones}, capacity: {{per_replica: 100/s}}}}}}\n"
    text += "flows: {buy: {entry: web, peak: 600/s, slo: 99%}}\n"
    (remedy,) = remedies(text, "LAW130")
    assert remedy.startswith(f"Run {count} replicas")
    assert remedies(text.replace("replicas: 4", f"replicas: {count}"), "LAW130", "LAW125") == []
